//! The paper's modules, each with a question of its own, a schema for the answer, a check and a bounded number of repairs
//! (`ChatModel::insist`).
//!
//! | module | question | checked |
//! |---|---|---|
//! | Precondition Identifier | [`parts`]: what is to be done, part by part | form |
//! | Problem Generator | [`facts`]: what holds when a part is done | names, states and places that the room has |
//! | Task Allocator | [`robots`]: who does it, where the model decides that | the skills that a part needs |
//! | Sub-Plan Combiner | [`order_of_plans`]: which plan waits for which, where the model decides that | by the coordinator |
//!
//! The room comes first and the instruction last, so that servers keep what they have read of the room.

mod coverage;
mod facts;
mod numbers;
pub(crate) mod order_of_plans;
pub(crate) mod parts;
pub(crate) mod prompts;
mod robots;
pub(crate) mod scene;
mod v3;

pub use prompts::{Prompts, Question};

use std::sync::atomic::AtomicBool;

use crate::chat::{Deadline, Said, Transport};
use crate::offline::answer::answer;
use crate::offline::room::Room;
use crate::offline::states::{FURTHER_STATES, STATES};
use crate::{Answer, ChatModel, Clarification, LmError, Request, decode};
use numbers::{numbered, object};
use parts::Part;

/// What comes of a question.
enum Told<A> {
    /// What was asked for.
    This(A),
    /// A question back, or sub-tasks with their goals at once, as a model may answer that knows the earlier question.
    All(Answer),
}

/// The answer in a text, in either form.
fn told<A>(
    text: &str,
    request: &Request,
    read: impl FnOnce(&str) -> Result<A, Vec<String>>,
) -> Result<Told<A>, Vec<String>> {
    match decode::decode(text, request) {
        Ok(answer) => Ok(Told::All(answer)),
        Err(_) => match facts::question(object(text)?).filter(|_| !request.assume) {
            Some(question) => Ok(Told::All(Answer::Clarify(Clarification {
                question,
                not_understood: vec![request.instruction.clone()],
                ..Clarification::default()
            }))),
            None => read(object(text)?).map(Told::This),
        },
    }
}

impl<T: Transport> ChatModel<T> {
    /// Has the modules read an instruction, one after the other.
    pub(crate) fn by_modules(
        &mut self,
        prompts: &Prompts,
        request: &Request,
        deadline: Deadline,
        cancel: &AtomicBool,
    ) -> Result<Said<Answer>, LmError> {
        let room = Room::new(&request.objects);
        let here = |kind: &str| !room.all(kind).is_empty();
        let (mut things, mut states) =
            (scene::room(request, self.wording.bare), scene::states(request, &STATES));
        if !prompts.v3 && !self.wording.bare {
            things.push_str(&scene::details(request));
            states = scene::states(request, &[&STATES[..], &FURTHER_STATES[..1]].concat());
        }
        let known = [("room", things.as_str()), ("states", if self.wording.bare { "" } else { &states })];

        if self.divided.take_if(|(before, _)| *before != request.instruction).is_some() {
            self.objections.clear();
        }
        let parts = if let Some((_, parts)) = self.divided.take().filter(|_| !self.objections.is_empty()) {
            parts
        } else if self.wording.whole {
            vec![Part::whole(request)]
        } else {
            let first = prompts.messages(Question::Parts, &known, here, &request.instruction);
            let read = |text: &str| told(text, request, |body| parts::read(body, request));
            match self.insist(
                &first,
                &("parts", parts::schema(request, prompts.v3)),
                deadline,
                cancel,
                &read,
            )? {
                Said::Answer(Told::This(parts)) => parts,
                Said::Answer(Told::All(answer)) => return Ok(Said::Answer(answer)),
                Said::No(words) => return Ok(Said::No(words)),
            }
        };
        self.divided = Some((request.instruction.clone(), parts.clone()));

        let mut said = numbered(parts.iter().map(|part| part.text.as_str()));
        if !prompts.v3 && parts.len() > 1 {
            said = format!("The whole instruction: {}\n{said}", request.instruction);
        }
        for why in &self.objections {
            said.push_str("\nYour last answer cannot be brought about, so take it otherwise: ");
            said.push_str(why);
        }
        let first = prompts.messages(Question::Facts, &known, here, &said);
        let read = |text: &str| told(text, request, |body| facts::read(body, &parts, request, prompts.v3));
        let schema = if prompts.v3 { v3::facts_schema } else { facts::schema };
        let schema = ("facts", schema(request, parts.len()));
        let reading = match self.insist(&first, &schema, deadline, cancel, &read)? {
            Said::Answer(Told::This(reading)) => reading,
            Said::Answer(Told::All(answer)) => return Ok(Said::Answer(answer)),
            Said::No(words) => return Ok(Said::No(words)),
        };

        let names: Vec<String> = request.robots.iter().map(|robot| robot.name.clone()).collect();
        let mut answer = answer(reading, Vec::new(), request, &names, &room);
        if let (true, Answer::Understood(told)) = (self.wording.allocate, &mut answer) {
            let first = robots::messages(&told.subtasks, request, prompts);
            let read = |text: &str| robots::read(object(text)?, &told.subtasks, request);
            let schema = ("robots", robots::schema(&told.subtasks, request, prompts.v3));
            match self.insist(&first, &schema, deadline, cancel, &read)? {
                Said::Answer(robots) => {
                    told.subtasks
                        .iter_mut()
                        .zip(robots)
                        .for_each(|(subtask, robots)| subtask.robots = robots);
                }
                Said::No(words) => return Ok(Said::No(words)),
            }
        }
        Ok(Said::Answer(if prompts.v3 { answer } else { coverage::checked(request, answer) }))
    }
}
