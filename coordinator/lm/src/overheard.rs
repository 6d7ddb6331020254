//! A language model whose calls somebody hears of.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use crate::household::{HouseholdAnswer, HouseholdRequest};
use crate::usage::{Ledger, Usage};
use crate::world::dialogue::Ranked;
use crate::world::{Interpretation, Vocabulary, WorldRequest};
use crate::{Answer, LanguageModel, LmError, Request, Script, ScriptRequest};

/// A call that has been answered, or has failed.
#[derive(Clone, Copy, Debug)]
pub struct Call {
    /// What the model was asked to do: `decompose`, `write` or `order`.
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
}

impl<F: FnMut(&dyn LanguageModel, Call) + Send> Overheard<F> {
    /// `tell` is called after each call, with the model and what it was.
    pub fn new(model: Box<dyn LanguageModel>, tell: F) -> Self {
        Self { model, tell }
    }

    fn call<A>(&mut self, asked_to: &'static str, ask: impl FnOnce(&mut dyn LanguageModel) -> A) -> A {
        let (start, before) = (Instant::now(), self.model.usage());
        let answer = ask(self.model.as_mut());
        (self.tell)(self.model.as_ref(), Call { asked_to, took: start.elapsed(), before });
        answer
    }
}

impl<F: FnMut(&dyn LanguageModel, Call) + Send> LanguageModel for Overheard<F> {
    fn name(&self) -> String {
        self.model.name()
    }

    fn decompose(&mut self, request: &Request, cancel: &AtomicBool) -> Result<Answer, LmError> {
        self.call("decompose", |model| model.decompose(request, cancel))
    }

    fn read_household(
        &mut self,
        asked: &HouseholdRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<HouseholdAnswer, LmError> {
        self.call("decompose", |model| model.read_household(asked, cancel))
    }

    fn interpret(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Interpretation, LmError> {
        self.rank(request, cancel).map(Into::into)
    }

    fn rank(&mut self, request: &WorldRequest<'_>, cancel: &AtomicBool) -> Result<Ranked, LmError> {
        self.call("decompose", |model| model.rank(request, cancel))
    }

    fn glossary(
        &mut self,
        vocabulary: &Vocabulary,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<String, LmError> {
        self.model.glossary(vocabulary, time, cancel)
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

    fn usage(&self) -> Usage {
        self.model.usage()
    }

    fn ledger(&self) -> Ledger {
        self.model.ledger()
    }
}
