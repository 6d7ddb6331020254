//! What the arbiter keeps of a step between its begin and its end, including how to undo its start if it is
//! aborted. A step that is *granted ahead* is queued behind its robot's running step, and counts as open too.

use std::collections::BTreeMap;

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_pddl::parse_ground_atom;
use lamma_planner::GroundAct;
use lamma_planner::interpreter::{Change, WorldState};
use lamma_planner::timed::{Target, TimedAction, Use};
use lamma_protocol::attempt::AttemptState;
use lamma_protocol::message::Request;
use lamma_protocol::status::{Attempt, Session};
use lamma_protocol::timing::Time;
use lamma_protocol::{Act, AgentId, Epoch, Stage, StepIndex};
use serde::{Deserialize, Serialize};

use crate::observation::Observation;
use crate::reservation::Reservation;

/// A step that has begun or is granted ahead, with what can be derived from its journalled part.
pub(crate) struct OpenStep {
    pub begun: Begun,
    pub action: TimedAction,
    /// What it reads and writes.
    pub reserved: Reservation,
}

/// What the journal keeps of an open step.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Begun {
    pub agent: AgentId,
    pub request: Request,
    pub start: Time,
    pub end: Time,
    /// How far its continuous effects have been applied.
    pub reached: Time,
    /// It ends when the schedule's clock gets there. Otherwise it ends as soon as it is carried out.
    pub on_clock: bool,
    /// The robot's progress rises when it ends.
    pub awaited: bool,
    pub undo: Undo,
    /// Present until the executor's outcome is known.
    pub attempt: Option<Attempt>,
    /// What the executor observed, to be applied after the end effects.
    pub observed: Vec<String>,
    #[serde(default)]
    pub stage: Stage,
    /// The state has changed outside the plan since it was checked, so its effects may meet observed facts.
    #[serde(default)]
    pub is_disturbed: bool,
    /// For a step that encloses others: the steps that have failed meanwhile and were repeated, once for each
    /// repetition.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub repetitions: Vec<(AgentId, StepIndex)>,
    /// An injected failure aborts it at its end.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_doomed: bool,
    /// Present for a durative action in a run with outages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stretch: Option<Stretch>,
    /// If it occupies several robots: those with executors, for as long as it has an attempt.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub crew: Vec<Member>,
}

/// A robot whose executor takes part in a crew's attempt.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Member {
    pub agent: AgentId,
    /// `None` until it has answered the call.
    pub session: Option<Session>,
    pub state: AttemptState,
}

/// What decides the end of a step that outages may lengthen.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Stretch {
    /// How long it takes without outages.
    pub duration: Time,
    /// When its own work is done.
    pub own_end: Time,
    /// The end of its last suspension.
    pub resumes_at: Time,
    /// The steps that were open at its start, and must end before it.
    pub follows: Vec<(AgentId, Epoch, StepIndex)>,
}

impl Begun {
    /// Identifies the step in the whole run.
    pub fn id(&self) -> (AgentId, Epoch, StepIndex) {
        (self.agent, self.request.epoch, self.request.step)
    }

    /// Whether some member of its crew has yet to answer, so that none has started.
    pub(crate) fn is_gathering(&self) -> bool {
        self.crew.iter().any(|member| member.session.is_none())
    }

    /// The time for which it is suspended does not count.
    pub(crate) fn duration(&self) -> Time {
        self.stretch.as_ref().map_or(self.end - self.start, |stretch| stretch.duration)
    }
}

impl OpenStep {
    pub fn duration(&self) -> f64 {
        self.begun.duration().units()
    }

    pub(crate) fn is_in_doubt(&self) -> bool {
        self.begun.attempt.as_ref().is_some_and(|attempt| attempt.doubt.is_some())
    }

    /// Whether it is the step that this robot is carrying out.
    pub(crate) fn is_running_for(&self, robot: Option<AgentId>) -> bool {
        robot == Some(self.begun.agent) && self.begun.stage == Stage::Running
    }

    /// The facts that it makes true.
    pub fn adds(&self) -> impl Iterator<Item = &GroundAtom> {
        self.reserved.uses.iter().filter_map(|used| match used {
            (Target::Fact(fact), Use::Adds) => Some(fact),
            _ => None,
        })
    }

    pub(crate) fn ask_to_stop(&mut self) {
        self.begun.attempt.iter_mut().for_each(|attempt| attempt.stop = true);
    }

    /// The happening that completes it: an instantaneous action has only a start.
    pub fn last_moment(&self) -> Moment {
        if self.action.is_durative() { Moment::End } else { Moment::Start }
    }

    /// The happenings whose effects are still to come.
    pub(crate) fn moments_left(&self) -> &'static [Moment] {
        match (self.action.is_durative(), self.begun.stage) {
            (false, _) => &[Moment::Start],
            (true, Stage::Running) => &[Moment::End],
            (true, Stage::Queued | Stage::Void) => &[Moment::Start, Moment::End],
        }
    }
}

/// Whether the plan lets the step end as soon as it has begun, whatever else happens meanwhile.
pub(crate) fn ends_by_itself(request: &Request) -> bool {
    request.slot.is_none_or(|slot| slot.flexible) && request.waits.end.is_empty()
}

pub(crate) fn ground_act(act: &Act) -> GroundAct {
    GroundAct::new(act.action.as_str(), act.args.iter().map(String::as_str))
}

/// How to take back the start effects of a step.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Undo {
    /// Facts with their former truth values.
    facts: BTreeMap<String, bool>,
    /// What the start has added to each number, as the bits of an `f64`. Other steps may add to the number
    /// meanwhile.
    shifts: BTreeMap<String, u64>,
}

impl Undo {
    pub fn of(before: &WorldState, change: &Change) -> Undo {
        let facts = change.added.iter().chain(&change.deleted);
        let shifts = change.values.iter().filter_map(|(term, value)| {
            Some((term.to_string(), (value - before.values.get(term)?).to_bits()))
        });
        Undo {
            facts: facts.map(|fact| (fact.to_string(), before.facts.contains(fact))).collect(),
            shifts: shifts.collect(),
        }
    }

    /// The facts and numbers that it takes back.
    pub(crate) fn texts(&self) -> impl Iterator<Item = &String> {
        self.facts.keys().chain(self.shifts.keys())
    }

    pub(crate) fn has_fact(&self, text: &str) -> bool {
        self.facts.keys().any(|fact| fact.eq_ignore_ascii_case(text))
    }

    /// Leaves alone a fact or number that has been set by something else since.
    pub(crate) fn forget(&mut self, text: &str) {
        self.facts.retain(|fact, _| !fact.eq_ignore_ascii_case(text));
        self.shifts.retain(|term, _| !term.eq_ignore_ascii_case(text));
    }

    /// The values that undo the start effects in `state`.
    pub(crate) fn in_state(&self, state: &WorldState) -> Observation {
        let facts = self.facts.iter().filter_map(|(fact, held)| Some((parse_ground_atom(fact).ok()?, *held)));
        let values = self.shifts.iter().filter_map(|(term, shift)| {
            let term = parse_ground_atom(term).ok()?;
            let value = state.values.get(&term)? - f64::from_bits(*shift);
            Some((term, value))
        });
        Observation { facts: facts.collect(), values: values.collect() }
    }
}
