//! The part of the world state that follows the facts in a frame: time, numbers and open attempts.
//!
//! A *frame* is one version of the world state, which the arbiter publishes for the coordinator and the robots. The
//! *fact table* names the frame's bits, and is published separately.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::act::Act;
use crate::hold::Hold;
use crate::id::{AgentId, Epoch, StepIndex};
use crate::look_ahead::{Readiness, Stage};
use crate::message::steps::Refusal;
use crate::monitor::MonitorRecord;
use crate::pace::Pace;
use crate::running::Continuity;
use crate::timing::Time;

/// Time, numbers and open attempts, as of one frame.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Status {
    /// The logical time from which a new plan starts.
    pub time: f64,
    /// When the last applied step ended.
    pub makespan: f64,
    /// The [`Slot::rank`](crate::timing::Slot::rank) of the next step to begin.
    pub next_rank: u32,
    /// Some robots have executors, so a [flexible](crate::timing::Slot::flexible) plan does not keep to the clock.
    pub has_executors: bool,
    /// The numeric functions that have changed since the initial state, by term.
    pub numbers: Vec<(String, f64)>,
    /// Executor steps whose outcome is not known. A robot has at most one, unless its executor has asked for steps ahead:
    /// those follow it in their order.
    pub attempts: Vec<Attempt>,
    /// What the attempts of crews ask of each member that has an executor.
    pub shares: Vec<Share>,
    /// For each robot whose last attempt failed, that attempt and the reason.
    pub failed: Vec<(Attempt, String)>,
    /// A new epoch is granted, and opens when no attempt is running.
    pub draining: bool,
    /// The number of the last [`OperatorInput`](crate::message::OperatorInput) that was handled.
    pub handled: u64,
    /// Recent inputs that were refused, with the reason.
    pub rejected: Vec<(u64, String)>,
    /// For each robot with an executor, its session and the number of its last observation that was handled.
    pub observed: Vec<(AgentId, Session, u64)>,
    /// How often the state was changed unexpectedly: by an observation, by settling a doubt, or by the failure of an
    /// attempt of an earlier epoch.
    pub disturbances: u64,
    /// The steps that were refused for good in the last closed epoch. Their robots' reports may come too late.
    pub refused: Vec<(AgentId, Refusal)>,
    /// The generation of the fact table that the frame's bits refer to.
    pub generation: u64,
    /// How often the fact table has been numbered afresh.
    pub numbering: u64,
    /// The last facts of the fact table, if they are few and the table has not been published since they were added.
    pub new_facts: Vec<String>,
    /// In a large world: the last changes of the objects, so that a reader need not wait for the whole table.
    pub object_edits: Vec<crate::message::operator::ObjectEdit>,

    /// If logical time follows the wall clock: the microseconds of one unit.
    pub time_unit_us: Option<u64>,
    /// If logical time follows the wall clock: the time of the next timed literal. Steps that are planned to end after
    /// it wait for their time.
    pub next_literal: Option<f64>,
    /// How many of the `disturbances` were timed literals.
    pub literals_passed: u64,
    /// The changes of simulated robots' paces in the whole run.
    pub paces: Vec<Pace>,
    /// A simulated robot has turned out to be slow, and logical time stands until the coordinator has decided.
    pub paused_at: Option<Time>,
    /// The robot of each step of the last closed epoch that was running or queued when this one opened.
    pub carried_over: Vec<AgentId>,
    /// The problem's constraints and the standing rules, with their states.
    pub monitors: Vec<MonitorRecord>,
    /// By id, the attempts that have not begun.
    pub stages: BTreeMap<String, Stage>,
    /// What each robot's executor has said of itself, where that differs from `Readiness::default()`.
    pub readiness: BTreeMap<AgentId, Readiness>,
    /// How often the team has learned something of hidden state.
    pub discoveries: u64,
    /// The groups of hidden facts that have no candidate left.
    pub not_found: Vec<String>,
    /// The robots whose running steps are to hold where they are.
    pub held: BTreeSet<AgentId>,
    /// For each of the last disturbances, the newest last: the bits of the facts that it has changed. The list goes back no
    /// further than to one that has changed something else.
    pub differences: Vec<Vec<u32>>,
    /// Present if simulated steps continue through arrivals and faults.
    pub continuity: Option<Continuity>,
    /// The robots that a fault is killing. Logical time stands until an epoch opens in which all of them are lost.
    pub dying: Vec<AgentId>,
}

/// Identifies one start of a robot's process. Only the session that asked for a step may start it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Session(pub u64);

/// One try at a step by an executor.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Attempt {
    /// Unique, also among runs.
    pub id: String,
    /// Whose step.
    pub agent: AgentId,
    /// The session that asked for it.
    pub session: Session,
    /// The epoch in which it began.
    pub epoch: Epoch,
    /// Which step of that epoch.
    pub step: StepIndex,
    /// The ground action.
    pub act: Act,
    /// Its planned duration, in logical time.
    pub duration: f64,
    /// Why it is in doubt; `None` while it is known to be running.
    pub doubt: Option<String>,
    /// The executor is asked to stop it.
    pub stop: bool,
}

/// One member's part in the attempt of a crew. For its executor, it takes the place of that attempt.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Share {
    /// The id of the crew's attempt.
    pub of: String,
    /// With the member's own id, session and doubt.
    pub attempt: Attempt,
    /// The member's name.
    pub robot: String,
    /// The names of all members, in the order of the action's arguments.
    pub crew: Vec<String>,
    /// How far it is.
    pub stage: ShareStage,
}

/// See [`Share`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ShareStage {
    /// No executor starts until every member has answered with its session.
    Called,
    /// The session that has answered may start it.
    Begun,
    /// This member has ended, and others have not.
    Ended,
}

impl Status {
    /// How far one of its attempts is.
    pub fn stage(&self, attempt: &Attempt) -> Stage {
        self.stages.get(&attempt.id).copied().unwrap_or_default()
    }

    /// How many open steps the robot's executor takes.
    pub fn ahead(&self, agent: AgentId) -> usize {
        self.readiness.get(&agent).map_or(1, |readiness| readiness.ahead)
    }

    /// Whether the robot's executor has been told to hold, and has not said that it cannot.
    pub fn is_holding(&self, agent: AgentId) -> bool {
        self.readiness.get(&agent).is_some_and(|it| matches!(it.hold, Some(Hold::Asked | Hold::Held)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::{Frame, FrameHeader, write_frame};

    #[test]
    fn a_robot_reads_its_own_part_of_the_status() {
        let attempt = |agent, step| Attempt {
            id: format!("r{agent}-{step}"),
            agent: AgentId(agent),
            session: Session(7),
            epoch: Epoch(1),
            step: StepIndex(step),
            act: Act::new("go", ["a"]),
            duration: 1.0,
            doubt: None,
            stop: false,
        };
        let own = Status {
            attempts: vec![attempt(1, 0), attempt(1, 1)],
            observed: vec![(AgentId(1), Session(7), 3)],
            readiness: [(AgentId(1), Readiness { ahead: 2, ..Readiness::default() })].into(),
            held: [AgentId(1)].into(),
            ..Status::default()
        };
        let mut all = Status { handled: 5, ..own.clone() };
        all.attempts.insert(1, attempt(0, 0));
        let mut words = write_frame(&FrameHeader::default(), &[]);
        let header = words.len();
        all.append_to(&mut words);
        let frame = Frame::new(&words).unwrap();
        assert_eq!((frame.status(), frame.status_of(AgentId(1))), (all, own));
        for cut in header..words.len() {
            let frame = Frame::new(&words[..cut]).unwrap();
            assert_eq!(frame.status(), Status::default());
            assert_eq!(frame.checked_status().is_ok(), cut == header);
        }
    }

    #[test]
    fn the_status_survives_dropping_the_facts() {
        let status = Status { time: 0.1 + 0.2, numbers: vec![("(wh r1)".into(), -1.5)], ..Status::default() };
        let mut words = write_frame(&FrameHeader { facts: 70, ..FrameHeader::default() }, &[1, 1]);
        status.append_to(&mut words);
        let frame = Frame::new(&words).unwrap();
        assert_eq!((frame.status(), frame.true_facts().count()), (status.clone(), 2));
        assert_eq!(Frame::new(&frame.without_facts()).unwrap().status(), status);
    }
}
