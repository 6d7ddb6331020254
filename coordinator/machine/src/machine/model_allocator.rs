//! `--allocator lm`: when the language model is asked for robots, and what becomes of its answers and failures.
//!
//! The auction calls the model as it calls a user's allocator. Each answer is journalled until its plan is handed out, so a
//! restarted coordinator, which holds the auction again, does not ask again.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use lamma_planning::auction::{Planned, Request};
use lamma_planning::mission::result::DeviationCode;
use lamma_planning::plan::allocation::{AllocationRule, NoAllocation};
use lamma_planning::plan::own_methods::{AllocatorRequest, Assignment, OwnAllocator, TravelTimes};
use lamma_protocol::message::EventKind;
use serde::{Deserialize, Serialize};

use crate::machine::Coordinator;
use crate::machine::phases::decomposing::shortened;

/// A language model that chooses robots.
#[derive(Clone, Debug)]
pub struct ModelAllocator {
    pub model: Arc<dyn OwnAllocator>,
    /// It has chosen the robots of the first plan while it read the instruction.
    pub advises: bool,
}

/// Each with the hash of its question.
type Answers = Vec<(u64, Assignment)>;

/// What the journal keeps of the questions.
#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Asked {
    answers: Answers,
    /// How often an assignment for the next plan has been sent back.
    objections: u32,
    /// The model has failed, and the auction allocates from now on.
    is_replaced: bool,
}

impl Asked {
    pub fn is_empty(&self) -> bool {
        *self == Asked::default()
    }

    /// A plan has been handed out.
    pub fn close(&mut self) {
        *self = Asked { is_replaced: self.is_replaced, ..Asked::default() };
    }
}

/// The model during one auction.
#[derive(Debug)]
pub(crate) struct Questions {
    model: Arc<dyn OwnAllocator>,
    answers: Mutex<Answers>,
    failure: OnceLock<String>,
}

impl Questions {
    fn answers(&self) -> MutexGuard<'_, Answers> {
        self.answers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl OwnAllocator for Questions {
    fn assign(
        &self,
        request: &AllocatorRequest,
        travel: &mut TravelTimes<'_>,
        limit: Duration,
        cancel: &AtomicBool,
    ) -> Result<Assignment, String> {
        let mut hasher = DefaultHasher::new();
        // Serialising names and numbers cannot fail.
        serde_json::to_string(&(&request.robots, &request.jobs)).unwrap_or_default().hash(&mut hasher);
        let question = hasher.finish();
        if let Some((_, answer)) = self.answers().iter().find(|(asked, _)| *asked == question) {
            return Ok(answer.clone());
        }
        let answer = self.model.assign(request, travel, limit, cancel);
        let answer = answer.map_err(|why| self.failure.get_or_init(|| why).clone())?;
        self.answers().push((question, answer.clone()));
        Ok(answer)
    }

    fn is_model(&self) -> bool {
        true
    }
}

impl Coordinator {
    /// Sets the model of `--allocator lm`, before the first input.
    #[must_use]
    pub fn with_model_allocator(self, model: Option<ModelAllocator>) -> Self {
        Coordinator { model, ..self }
    }

    /// Whether the user's program or a language model is asked for robots.
    pub(crate) fn has_allocator(&self) -> bool {
        self.allocator.is_some() || self.model.is_some() && !self.mission.asked.is_replaced
    }

    /// Whether the next plan keeps to the robots that the model has named in its reading.
    pub(crate) fn follows_advice(&self) -> bool {
        if self.fleet.policy.plans_projects && self.model.is_some() {
            return false;
        } else if self.config.rule != AllocationRule::AsAdvised || !self.fleet.policy.gives_result {
            return self.config.rule == AllocationRule::AsAdvised;
        }
        let (members, lost) = (&self.config.team.members, self.fleet.roster.lost());
        let has_lost = |advice: &[String]| lost.iter().any(|agent| members[agent.index()].is_one_of(advice));
        self.mission.first_plan.is_none()
            && self.model.as_ref().is_none_or(|model| model.advises)
            && !self.subgoals().iter().any(|subgoal| has_lost(&subgoal.advice))
    }

    /// The request with whoever chooses its robots.
    pub(crate) fn with_its_allocator(&mut self, mut request: Request) -> Request {
        (request.allocator, request.why, self.questions) = (self.allocator.clone(), self.why(), None);
        if request.rule == AllocationRule::Shortest || self.follows_advice() {
            return request;
        }
        request.rule = AllocationRule::Shortest;
        if let Some(ModelAllocator { model, .. }) = self.model.clone().filter(|_| self.has_allocator()) {
            let answers = Mutex::new(self.mission.asked.answers.clone());
            let questions = Arc::new(Questions { model, answers, failure: OnceLock::new() });
            request.allocator = Some(questions.clone());
            self.questions = Some(questions);
        }
        request
    }

    /// Journals what the model has answered while the auction ran. True if it has failed, and the auction takes its place.
    pub(crate) fn follow_model(&mut self) -> bool {
        let Some(questions) = self.questions.clone() else { return false };
        if questions.answers().len() > self.mission.asked.answers.len() {
            self.mission.asked.answers = questions.answers().clone();
            self.journal.dirty = true;
        }
        let Some(why) = questions.failure.get().filter(|_| !self.options.is_model_alone) else {
            return false;
        };
        let text = format!("{why}; the auction allocates from now on");
        self.mission.asked.is_replaced = true;
        self.deviate(DeviationCode::ModelReplaced, &text);
        self.event(EventKind::Note, text);
        true
    }

    /// Whether the model is asked again, since its assignment leaves out required work that other robots might do.
    pub(crate) fn objects_to_model(&mut self, planned: &Result<Box<Planned>, NoAllocation>) -> bool {
        let has_answered = self.questions.is_some() && !self.mission.asked.answers.is_empty();
        // The model may take half of the time limit.
        let has_time = self.now < self.mission.began.after_ms(self.config.time_limit_ms / 2);
        let may_ask = self.mission.asked.objections < self.config.method.refinements
            && self.fleet.roster.available().len() > 1
            && !self.has_method_failed();
        if !(has_answered && has_time && may_ask) {
            return false;
        }
        let objection = match planned {
            Ok(planned) => {
                let was_left_out = |job: &_| self.mission.jobs.given_up.contains_key(job);
                let is_new = |(fact, _): &(_, _)| !self.jobs().find(fact).as_ref().is_some_and(was_left_out);
                let mut missed = planned.left_out.iter().filter(|it| !it.is_optional && !it.proved);
                let Some(part) = missed.find(|it| it.facts.iter().any(is_new)) else { return false };
                format!("your last assignment gave no plan for {}", part.name)
            }
            Err(NoAllocation::GaveUp(why) | NoAllocation::NotThisWay(why)) if !self.is_busy() => {
                format!("your last assignment gave no plan: {}", shortened(&self.wording().explanation(why)))
            }
            Err(_) => return false,
        };
        self.event(EventKind::Note, format!("asking the language model again: {objection}"));
        self.mission.causes.add(objection);
        self.mission.asked.objections += 1;
        self.mission.asked.answers.clear();
        // The jobs that robots have kept may be in the way.
        if !self.drops_faulted_jobs() {
            self.mission.kept.clear();
        }
        true
    }
}
