//! A wrapper around a language model that reports each call to a callback, and each reading to an observer.
//! `lamma-team` uses it to record a run's use of the model.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_chat::usage::{Ledger, Usage};

use crate::household::HouseholdRequest;
use crate::household::built_in::subtasks::entry_in_short;
use crate::prompting::setting::Setting;
use crate::prompting::transcript::{Event, Observer, ReadSubtask, Reading};
use crate::reading::stand_in::StandIn;
use crate::site_draft::{SiteDraft, SiteRequest};
use crate::world::{Interpretation, Step, Vocabulary, WorldRequest};
use crate::{Answer, Choices, Clarification, LanguageModel, LmError, Script, ScriptRequest, Subtask};

/// A call that has been answered, or has failed.
#[derive(Clone, Copy, Debug)]
pub struct Call {
    /// What the model was asked to do: `decompose`, `allocate`, `write` or `order`.
    pub asked_to: &'static str,
    /// How long that took.
    pub took: Duration,
    /// What the model had used before.
    pub before: Usage,
}

/// Hands everything on to the model, and tells of each call.
pub struct Overheard<F> {
    model: Box<dyn LanguageModel>,
    tell: F,
    observer: Option<Observer>,
}

impl<F: FnMut(&dyn LanguageModel, Call) + Send> Overheard<F> {
    /// `tell` is called after each call, with the model and what it was.
    pub fn new(model: Box<dyn LanguageModel>, tell: F) -> Self {
        Self { model, tell, observer: None }
    }

    /// Adds an observer of each reading and, for a chat model, of each prompt and answer.
    #[must_use]
    pub fn observed_by(mut self, observer: Observer) -> Self {
        self.model.adjust(Setting::Observer(observer.clone()));
        Self { observer: Some(observer), ..self }
    }

    fn report(
        &self,
        instruction: &str,
        subtasks: Vec<ReadSubtask>,
        question: Option<&str>,
        notes: &[impl ToString],
    ) {
        let Some(observer) = &self.observer else { return };
        let name = self.model.name();
        let is_replaced = matches!(self.model.stand_in(), Some(StandIn::Reading(_)));
        let chat_model = name.strip_prefix("openai ").filter(|_| !is_replaced);
        observer(&Event::Reading(&Reading {
            chat_model: chat_model.map(String::from),
            instruction: instruction.to_owned(),
            subtasks,
            question: question.map(String::from),
            notes: notes.iter().map(ToString::to_string).collect(),
        }));
    }

    fn report_question(&self, instruction: &str, asked: &Clarification) {
        self.report(instruction, Vec::new(), Some(&asked.question), &asked.not_understood);
    }

    fn call<A>(&mut self, asked_to: &'static str, ask: impl FnOnce(&mut dyn LanguageModel) -> A) -> A {
        let (start, before) = (Instant::now(), self.model.usage());
        let answer = ask(self.model.as_mut());
        (self.tell)(self.model.as_ref(), Call { asked_to, took: start.elapsed(), before });
        answer
    }
}

fn of_household(subtask: &Subtask) -> ReadSubtask {
    ReadSubtask {
        id: subtask.id.clone(),
        text: subtask.text.clone(),
        goal: Vec::from_iter(subtask.goal.iter().map(entry_in_short)).join("; "),
        after: subtask.after.clone(),
    }
}

fn of_world((index, step): (usize, &Step)) -> ReadSubtask {
    let id = |index: &usize| format!("s{}", index + 1);
    ReadSubtask {
        id: id(&index),
        text: step.text.clone(),
        goal: step.goal.to_string(),
        after: step.after.iter().map(id).collect(),
    }
}

impl<F: FnMut(&dyn LanguageModel, Call) + Send> LanguageModel for Overheard<F> {
    fn name(&self) -> String {
        self.model.name()
    }

    fn decompose(&mut self, asked: &HouseholdRequest<'_>, cancel: &AtomicBool) -> Result<Answer, LmError> {
        let answer = self.call("decompose", |model| model.decompose(asked, cancel))?;
        let instruction = &asked.request.instruction;
        match &answer {
            Answer::Understood(reading) => {
                let subtasks = reading.subtasks.iter().map(of_household).collect();
                self.report(instruction, subtasks, None, &reading.assumptions);
            }
            Answer::Clarify(question) => self.report_question(instruction, question),
        }
        Ok(answer)
    }

    fn interpret(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Interpretation, LmError> {
        let answer = self.call("decompose", |model| model.interpret(request, cancel))?;
        match &answer {
            Interpretation::Understood(meaning) => {
                let subtasks = meaning.steps.iter().enumerate().map(of_world).collect();
                self.report(request.instruction, subtasks, None, &meaning.assumptions);
            }
            Interpretation::Clarify(question, _) => self.report_question(request.instruction, question),
        }
        Ok(answer)
    }

    fn glossary(
        &mut self,
        vocabulary: &Vocabulary,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<String, LmError> {
        self.model.glossary(vocabulary, time, cancel)
    }

    fn site(
        &mut self,
        request: &SiteRequest<'_>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<SiteDraft, LmError> {
        self.model.site(request, time, cancel)
    }

    fn stand_in(&self) -> Option<StandIn> {
        self.model.stand_in()
    }

    fn adjust(&mut self, setting: Setting) {
        self.model.adjust(setting);
    }

    fn object(&mut self, why: &str) {
        self.model.object(why);
    }

    fn write(
        &mut self,
        asked: &ScriptRequest,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, LmError> {
        self.call("write", |model| model.write(asked, check, cancel))
    }

    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, LmError> {
        self.call("order", |model| model.order(plans, check, time, cancel))
    }

    fn choose(
        &mut self,
        choices: &Choices,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Option<usize>>, LmError> {
        self.call("allocate", |model| model.choose(choices, time, cancel))
    }

    fn usage(&self) -> Usage {
        self.model.usage()
    }

    fn ledger(&self) -> Ledger {
        self.model.ledger()
    }
}
