//! The paper's modules, each with a question of its own, a schema for the answer, a check and a bounded number of repairs
//! (`ChatModel::insist`).
//!
//! | module | question | checked |
//! |---|---|---|
//! | Precondition Identifier | [`parts`]: what is to be done, part by part | form |
//! | Problem Generator | [`facts`]: what holds when a part is done | names, states and places that the room has; completeness |
//! | Task Allocator | [`robots`]: who does it, where the model decides that | by the planner |
//! | Sub-Plan Combiner | [`order_of_plans`]: which plan waits for which, where the model decides that | by the coordinator |
//!
//! A server caches the prefix that a prompt shares with an earlier one. So what never changes comes first,
//! then the room, and the instruction last.
//!
//! This file runs the first three for an instruction in the household, whose scene is the *room*. An
//! *objection* is the planner's reason for rejecting an earlier reading.

mod account;
mod coverage;
mod crews;
mod facts;
pub(crate) mod goals;
mod inventory;
mod mission;
pub(crate) mod numbers;
mod object_facts;
pub(crate) mod order_of_plans;
pub(crate) mod parts;
mod prohibitions;
pub(crate) mod prompts;
mod repairs;
mod requested;
mod retrieval;
mod robots;
pub(crate) mod scene;
mod second_reader;

pub use prompts::{Prompts, Question};

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use lamma_chat::probability::{FORCED, Probabilities};
use lamma_chat::question::Subject;
use serde_json::{Value, json};

use crate::Note;
use crate::chat::{Deadline, FACTS, Said, Transport};
use crate::household::built_in::room::Room;
use crate::household::built_in::states::{FURTHER_STATES, STATES};
use crate::household::{HouseholdRequest, decode};
use crate::prompting::checks::Check;
use crate::prompting::doubts::{self, TRANSLATED};
use crate::prompting::profile::Profile;
use crate::prompting::query::{Query, household_subject};
use crate::reading::assumption::Assumption;
use crate::reading::rejection::Rejection;
use crate::text::language::foreign;
use crate::world::completeness::{Checked, DISPUTED, interpreted, not_requested};
use crate::{Answer, ChatModel, Clarification, Decomposition, LmError, Request};
use numbers::{numbered, object};
use parts::Part;
use robots::Allocation;
use second_reader::SecondReader;

/// What comes of a question.
#[expect(clippy::large_enum_variant, reason = "one value for each question to a model")]
enum Told<A> {
    /// What was asked for.
    This(A),
    /// A question back, or sub-tasks with their goals at once.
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
        Err(errors) if object(text)?.contains("\"subtasks\"") => Err(errors),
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

/// One instruction on its way through the modules.
struct Inquiry<'a> {
    asked: &'a HouseholdRequest<'a>,
    prompts: &'a Prompts,
    deadline: Deadline,
    cancel: &'a AtomicBool,
    /// The model is told only the names of things.
    is_bare: bool,
    /// The model is scored alone.
    is_scored: bool,
    built_in: SecondReader<'a>,
}

impl Inquiry<'_> {
    fn subject(&self) -> Subject {
        household_subject(self.asked.request, self.is_bare)
    }

    /// The messages of a question about the room.
    fn messages(&self, question: Question, said: &str) -> Vec<Value> {
        let request = self.asked.request;
        let (mut things, mut states) = (scene::room(request, self.is_bare), scene::states(request, &STATES));
        if self.is_bare {
            states.clear();
        } else {
            things.push_str(&scene::details(request));
            // Robots matter here only if the person speaks of them. Without them, a server can keep the prompt for any team.
            if !parts::named(request).is_empty() {
                things = format!("{things}\n{}", scene::members(request));
            }
            states = scene::states(request, &[&STATES[..], &FURTHER_STATES[..1]].concat());
            if question == Question::Facts {
                things.push_str(&scene::particulars(request, self.asked.fixtures));
            }
        }
        let room = Room::new(&request.objects);
        let named = parts::named(request).first().map_or("", |&robot| request.robots[robot].name.as_str());
        let (types, cast) = (scene::types(request, self.is_bare), scene::example_types(request));
        let verbs = prohibitions::verbs().join(", ");
        let mut known = vec![("room", things.as_str()), ("states", &states), ("named", named)];
        if self.prompts.is_short(question) {
            known.extend([("types", types.as_str()), ("verbs", &verbs)]);
            known.extend(cast.iter().map(|(name, value)| (*name, value.as_str())));
        }
        self.prompts.messages(question, &known, |kind| !room.all(kind).is_empty(), said)
    }

    /// The Problem Generator's messages, with the examples and the details that fit the instruction.
    fn messages_for_goals(&self, said: &str, goals: &BTreeSet<String>) -> Vec<Value> {
        let request = self.asked.request;
        let (inventory, details) = match self.prompts.profile {
            _ if self.is_bare => Default::default(),
            Profile::Large => (inventory::inventory(request, self.asked.fixtures), String::new()),
            Profile::Small => (String::new(), scene::relevant_details(request, self.asked.fixtures)),
        };
        let mut messages = self.messages(Question::Facts, &format!("{details}{said}"));
        if let Some(Value::String(system)) = messages.first_mut().map(|it| &mut it["content"]) {
            system.push_str(&inventory);
        }
        let question = messages.pop();
        for (said, answer) in retrieval::examples(&request.instruction, goals) {
            messages.push(json!({"role": "user", "content": said}));
            messages.push(json!({"role": "assistant", "content": answer}));
        }
        messages.extend(question);
        messages
    }

    /// Adds the doubts that come from the server's probabilities and from the schema's bounds, and the notes on a translation.
    fn weigh(
        &self,
        checked: &mut Checked<Answer>,
        text: &str,
        probabilities: &Probabilities,
        goals: &BTreeSet<String>,
        is_paraphrase: bool,
    ) {
        let (request, profile) = (self.asked.request, self.prompts.profile);
        let is_foreign = foreign(&request.instruction).is_some();
        // No schema forces a large model's goals, so an unlikely one matters only where no words support it.
        if !profile.is_large() || is_paraphrase || is_foreign {
            let needed = |entry: &str| {
                if goals.iter().any(|it| it.eq_ignore_ascii_case(entry)) { FORCED } else { 0.0 }
            };
            checked.doubts.extend(doubts::unsure(probabilities, needed));
        }
        if !profile.is_large() {
            let lists: BTreeMap<String, Value> =
                object(text).ok().and_then(|it| serde_json::from_str(it).ok()).unwrap_or_default();
            let most = goals::most_facts(request);
            checked.doubts.extend(lists.values().find_map(|list| doubts::full_list(list, most)));
        }
        if let Answer::Understood(reading) = &mut checked.answer
            && is_foreign
        {
            if profile.is_large() {
                reading.assumptions.push(Note::remark(TRANSLATED));
            } else if !probabilities.is_reliable() {
                reading.assumptions.push(Note::remark(
                    "the server returned no probabilities, so the translation was not checked".to_owned(),
                ));
            }
        }
    }

    /// Withdraws the objections to an answer with which the built-in model agrees.
    fn unless_confirmed(&self, mut checked: Checked<Answer>) -> Checked<Answer> {
        if !self.is_scored
            && checked.flaws() > 0
            && let Answer::Understood(reading) = &mut checked.answer
            && let Some(remarks) = self.built_in.confirmation(reading)
        {
            reading.assumptions.extend(remarks);
            return Checked::whole(checked.answer);
        }
        checked
    }
}

impl<T: Transport> ChatModel<T> {
    /// Has the modules read an instruction, one after the other.
    pub(crate) fn by_modules(
        &mut self,
        prompts: &Prompts,
        asked: &HouseholdRequest<'_>,
        deadline: Deadline,
        cancel: &AtomicBool,
    ) -> Result<Said<Answer>, LmError> {
        let built_in = SecondReader::new(asked, self.built_in.clone());
        let (is_bare, is_scored) = (self.wording.bare, self.is_scored);
        let inquiry = Inquiry { asked, prompts, deadline, cancel, is_bare, is_scored, built_in };
        let told = match self.parts(&inquiry)? {
            Said::Answer(Told::This(parts)) => self.facts(&inquiry, &parts)?,
            Said::Answer(Told::All(answer)) => {
                let checked = mission::of_subtasks(answer, asked, is_scored);
                Said::Answer(inquiry.unless_confirmed(checked).map(|answer| (answer, true)))
            }
            Said::No(words) => Said::No(words),
        };
        let Checked { answer: (answer, is_allocated), omissions, mut doubts } = match told {
            Said::Answer(checked) => checked,
            Said::No(words) => return Ok(Said::No(words)),
        };
        let second = self.built_in.is_some().then_some(&inquiry.built_in);
        let mut reading = match answer {
            Answer::Understood(reading) => reading,
            Answer::Clarify(mut question) => {
                if let Some(second) = second {
                    question.readings.iter_mut().for_each(|it| second.restore_prohibitions(it));
                    question.readings.extend(second.sure().cloned());
                }
                return Ok(Said::Answer(Answer::Clarify(question)));
            }
        };
        let rival = second.and_then(|second| second.rival(&reading, prompts.profile));
        if rival.is_some() {
            doubts.push(DISPUTED.to_owned());
        }
        if let Some(second) = second {
            second.restore_prohibitions(&mut reading);
            if second.sure().is_none() {
                doubts.extend(Check::Unkept.run(|| second.shortfalls(&reading)));
            }
        }
        if self.wording.allocate && !is_allocated {
            reading = match self.robots(&inquiry, &reading)? {
                Said::Answer(allocated) => allocated,
                Said::No(words) => return Ok(Said::No(words)),
            };
        }
        let checked = Checked { answer: reading, omissions, doubts };
        Ok(Said::Answer(mission::offered(checked, rival, second.is_none(), asked.request)))
    }

    /// Asks for the parts of the instruction. After an objection to the same instruction, the earlier parts
    /// are reused.
    fn parts(&mut self, inquiry: &Inquiry<'_>) -> Result<Said<Told<Vec<Part>>>, LmError> {
        let request = inquiry.asked.request;
        self.divided.take_if(|(before, _)| *before != request.instruction);
        // Drop the objections that belong to an earlier mission: a standing team reads other instructions in
        // between, and may get the same words for a new mission.
        let earlier = self.told.min(self.objections.len());
        if self.divided.is_none() || earlier == self.objections.len() {
            self.objections.drain(..earlier);
        }
        self.told = self.objections.len();
        let said = if let Some((_, parts)) = self.divided.take().filter(|_| !self.objections.is_empty()) {
            Said::Answer(Told::This(parts))
        } else if self.wording.whole {
            Said::Answer(Told::This(vec![Part::whole(request)]))
        } else {
            let messages = inquiry.messages(Question::Parts, &request.instruction);
            let read = |text: &str| told(text, request, |body| parts::read(body, request));
            let schema = match inquiry.prompts.profile {
                Profile::Large => parts::schema(request),
                Profile::Small => parts::bounded_schema(request, inquiry.prompts.is_short(Question::Parts)),
            };
            let query = Query { messages, schema: ("parts", schema), subject: inquiry.subject() };
            self.insist(query, inquiry.deadline, inquiry.cancel, &read)?
        };
        if let Said::Answer(Told::This(parts)) = &said {
            self.divided = Some((request.instruction.clone(), parts.clone()));
        }
        Ok(said)
    }

    /// The mission, and whether it came with its robots.
    fn facts(
        &mut self,
        inquiry: &Inquiry<'_>,
        parts: &[Part],
    ) -> Result<Said<Checked<(Answer, bool)>>, LmError> {
        let (asked, request) = (inquiry.asked, inquiry.asked.request);
        let mut said = numbered(parts.iter().map(|part| part.text.as_str()));
        let needs_whole = if inquiry.prompts.is_short(Question::Facts) {
            !parts::are_whole(parts, &request.instruction)
        } else {
            parts.len() > 1 || parts[0].text != request.instruction.trim()
        };
        if needs_whole {
            said = format!("The whole instruction: {}\n{said}", request.instruction);
        }
        let mut subject = inquiry.subject();
        subject.items = parts.iter().map(|part| part.text.clone()).collect();
        for why in self.objections.iter().filter(|why| Rejection::of(why) == Rejection::Goals) {
            subject.objections += 1;
            said.push_str("\nYour last answer cannot be brought about, so take it otherwise: ");
            said.push_str(why);
        }
        let goals = inquiry.prompts.is_short(Question::Facts).then(|| goals::offered(request));
        let profile = inquiry.prompts.profile;
        let read = |text: &str, probabilities: &Probabilities| {
            let (mut checked, unrequested, is_allocated) =
                match told(text, request, |body| facts::read(body, parts, request))? {
                    Told::This(facts) => {
                        (mission::of_facts(&facts, asked, inquiry.is_scored), facts.unrequested, false)
                    }
                    Told::All(answer) => {
                        (mission::of_subtasks(answer, asked, inquiry.is_scored), Vec::new(), true)
                    }
                };
            if let Answer::Understood(reading) = &mut checked.answer {
                if doubts::may_paraphrase(profile, probabilities) {
                    let notes = unrequested
                        .iter()
                        .map(|(part, goal)| Assumption::Guessed.note(interpreted(part, goal)));
                    reading.assumptions.extend(notes);
                } else {
                    checked
                        .doubts
                        .splice(0..0, unrequested.iter().map(|(part, goal)| not_requested(part, goal)));
                }
            }
            if let Some(goals) = &goals {
                inquiry.weigh(&mut checked, text, probabilities, goals, !unrequested.is_empty());
            }
            Ok(inquiry.unless_confirmed(checked).map(|answer| (answer, is_allocated)))
        };
        let (messages, schema) = if let Some(goals) = &goals {
            let schema = match profile {
                Profile::Large => {
                    goals::open_schema(parts.len(), inquiry.prompts.names_key(Question::Facts, "which"))
                }
                Profile::Small => goals::schema(request, goals, parts.len()),
            };
            (inquiry.messages_for_goals(&said, goals), schema)
        } else {
            (inquiry.messages(Question::Facts, &said), object_facts::schema(request, parts.len()))
        };
        let query = Query { messages, schema: (FACTS, schema), subject };
        let (deadline, cancel) = (inquiry.deadline, inquiry.cancel);
        let merge = |earlier: &str, later: &str| repairs::merged(earlier, later, request);
        self.insist_on_complete(query, deadline, cancel, &read, &merge)
    }

    fn robots(
        &mut self,
        inquiry: &Inquiry<'_>,
        reading: &Decomposition,
    ) -> Result<Said<Decomposition>, LmError> {
        let (request, prompts) = (inquiry.asked.request, inquiry.prompts);
        // Without the domains, the objections to an answer must not give them away either.
        let (request, mut team) = match self.knows_domains {
            true => (request.clone(), scene::team(request)),
            false => (scene::with_all_skills(request), scene::robot_names(request)),
        };
        let planner = inquiry.asked.planner.filter(|_| self.knows_domains);
        let mut allocation = Allocation::new(&request, reading, planner);
        let failures = self.objections.iter().filter(|why| Rejection::of(why) == Rejection::Allocation);
        let failures = Vec::from_iter(failures.cloned());
        if self.knows_domains && prompts.is_short(Question::Robots) {
            allocation.offer_crews(!failures.is_empty());
            if failures.is_empty() {
                team = scene::team(&allocation.with_needed_skills());
            }
        }
        if let Some(allocated) = allocation.only_choice() {
            return Ok(Said::Answer(allocated));
        }
        let query = Query {
            messages: allocation.messages(prompts, &team, &failures),
            schema: ("robots", allocation.schema()),
            subject: Subject {
                items: reading.subtasks.iter().map(robots::goal_in_short).collect(),
                objections: failures.len(),
                ..household_subject(&request, inquiry.is_bare)
            },
        };
        let read = |text: &str, _: &Probabilities| allocation.read(object(text)?);
        let read_leniently = |text: &str| allocation.read_leniently(object(text).ok()?);
        self.insist_with(query, inquiry.deadline, inquiry.cancel, (&read, &read_leniently))
    }
}
