//! A wrapper around a chat model: when that fails to read an instruction, the built-in model reads it
//! instead, and a note in the result says so. `from_spec` adds the wrapper unless the options turn it off.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_chat::usage::{Ledger, Usage};

use crate::Note;
use crate::household::HouseholdRequest;
use crate::prompting::setting::Setting;
use crate::reading::stand_in::StandIn;
use crate::site_draft::{SiteDraft, SiteRequest};
use crate::world::{Interpretation, Vocabulary, WorldRequest};
use crate::{Answer, Choices, LanguageModel, LmError, Offline, Script, ScriptRequest};

/// A model with the built-in model behind it.
pub struct Fallback<M> {
    model: M,
    offline: Offline,
    /// The note on the last reading, if the built-in model has made it.
    failure: Option<String>,
}

impl<M: LanguageModel> Fallback<M> {
    /// Puts the built-in model behind a model.
    pub fn new(model: M, offline: Offline) -> Self {
        Self { model, offline, failure: None }
    }

    /// The built-in model's answer, with a note that the model has failed.
    fn instead(&mut self, error: LmError, answer: Answer) -> Result<Answer, LmError> {
        // A cancellation or a wrong setting must reach the user, so there is no fallback for them.
        if matches!(error, LmError::Cancelled | LmError::Configuration(_)) {
            return Err(error);
        }
        let note = format!(
            "{} failed ({error}); the built-in model read the instruction instead",
            self.model.name()
        );
        Ok(match answer {
            Answer::Understood(mut decomposition) => {
                self.failure = Some(note.clone());
                decomposition.assumptions.insert(0, Note::remark(note));
                Answer::Understood(decomposition)
            }
            Answer::Clarify(mut clarification) => {
                let note = format!(
                    "{} failed ({}); the built-in model needs clarification",
                    self.model.name(),
                    error.briefly()
                );
                self.failure = Some(note.clone());
                clarification.not_understood.insert(0, note);
                Answer::Clarify(clarification)
            }
        })
    }
}

impl<M: LanguageModel> LanguageModel for Fallback<M> {
    fn name(&self) -> String {
        self.model.name()
    }

    fn decompose(&mut self, asked: &HouseholdRequest<'_>, cancel: &AtomicBool) -> Result<Answer, LmError> {
        self.failure = None;
        self.model
            .decompose(asked, cancel)
            .or_else(|error| self.instead(error, self.offline.read_with_restrictions(asked)))
    }

    fn interpret(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Interpretation, LmError> {
        self.failure = None;
        let error = match self.model.interpret(request, cancel) {
            Err(error) if !matches!(error, LmError::Cancelled | LmError::Configuration(_)) => error,
            result => return result,
        };
        let note = format!("{} failed ({error}); the built-in matcher was used", self.model.name());
        let mut answer = self.offline.interpret(request, cancel)?;
        self.failure = Some(note.clone());
        answer.note(note);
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
        self.failure.clone().map(StandIn::Reading).or_else(|| self.model.stand_in())
    }

    fn adjust(&mut self, setting: Setting) {
        self.model.adjust(setting);
    }

    fn object(&mut self, why: &str) {
        self.model.object(why);
    }

    /// There is no fallback here, since the built-in model writes no plans.
    fn write(
        &mut self,
        asked: &ScriptRequest,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, LmError> {
        self.model.write(asked, check, cancel)
    }

    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, LmError> {
        self.model.order(plans, check, time, cancel)
    }

    fn choose(
        &mut self,
        choices: &Choices,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Option<usize>>, LmError> {
        self.model.choose(choices, time, cancel)
    }

    fn usage(&self) -> Usage {
        self.model.usage()
    }

    fn ledger(&self) -> Ledger {
        self.model.ledger()
    }
}
