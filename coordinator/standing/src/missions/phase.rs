//! The phase of a standing team's mission, and the one function that changes it: [`Phase::after`]. The crate's README has
//! the picture. The other parts of the team send events through `Missions::apply`, which stores the result.
//!
//! A mission begins as `Reading`, or after a restart in the phase that its record gives. `Missions::end` ends it from any phase.

use std::collections::BTreeSet;
use std::sync::Arc;

use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::{AgentId, Tick};
use lamma_rolling::Outage;
use serde::{Deserialize, Serialize};

use super::prepared::Prepared;
use super::reason::Reason;
use crate::api::{State, Stay};

/// Where an open mission is. One that has ended has no phase: only its status is kept.
#[derive(Clone, Debug)]
pub(crate) enum Phase {
    /// It waits for its start time. A series with a period stays in this phase, also while its turns run.
    Dormant(Reason),
    /// A series whose turns follow each other. It has the outcome of its open turn, while that is blocked.
    Recurring { why: Reason, outcome: Option<OutcomeKind>, is_under_way: bool },
    /// Its instruction has not been read.
    Reading,
    /// Its work is to be done again, and the facts that record the last time have not been withdrawn. Or it
    /// waits until facts are restored that were withdrawn for another mission.
    Renewing(Option<Reason>),
    /// It may be given robots, and waits for that.
    Ready(Option<Reason>),
    /// It is part of the team's plan, or has the team to itself and is about to be.
    Running(Option<Reason>),
    /// Its goal is reached, and its robots stay there.
    Staying(Staying),
    /// A short search has to tell whether it is possible. After a search that has failed, it tells what is in the way.
    Checking(Option<Verdict>),
    /// It is in the queue of the planners. One that has the team to itself is shown as running.
    Planning { is_alone: bool },
    /// A planner has found a plan, which has not been handed out.
    Planned { plan: Arc<Prepared>, is_alone: bool, wait: Option<Reason> },
    /// The language model is asked for other robots, since these have no plan.
    Allocating(String),
    /// Its plan would stand still until this logical time, so other missions go first.
    Deferred(f64),
    /// It needs things that are unavailable for now, and keeps its turn until one of them is back.
    Obstructed { culprits: Vec<Outage>, why: Reason, is_stale: bool },
    /// A step of it is in doubt, or a vehicle does not confirm its goal.
    Unsettled { why: Reason, outcome: Option<OutcomeKind> },
    /// It has no plan as things are. The verdict is stale from a change of the world or the team until the next check.
    Blocked { why: Reason, is_proved: bool, outcome: Option<OutcomeKind>, is_stale: bool },
    /// It ends once no step of it is open: as failed if there is a reason, and else as cancelled.
    Withdrawing(Option<Reason>),
}

/// The robots that a mission keeps at its goal.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Staying {
    pub robots: BTreeSet<AgentId>,
    /// Their names, for the reason.
    pub names: String,
    pub stay: Stay,
    /// `None` for ever.
    pub until: Option<Tick>,
    /// Why it goes on after its time.
    #[serde(skip)]
    pub doubt: Option<Reason>,
}

/// What a search that has found no plan says.
#[derive(Clone, Debug)]
pub(crate) struct Verdict {
    pub kind: OutcomeKind,
    pub why: String,
    /// The generation of the circumstances when the search began.
    pub generation: u64,
    /// How many of the team's steps had ended by then.
    pub steps_ended: u64,
    /// A robot was out or a rule in force meanwhile.
    pub was_restricted: bool,
}

/// What can happen to an open mission.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// It starts later, or recurs.
    Postponed(Reason),
    /// Its time has come.
    Due { is_read: bool },
    /// Its instruction has been read.
    Understood,
    /// A turn of this series has begun, or the state of its open turn has changed.
    Recurs { why: Reason, outcome: Option<OutcomeKind>, is_under_way: bool },
    /// Its work is to be done again.
    Repeats,
    /// Its goal is reached, and robots are to stay there.
    Arrived(Staying),
    /// It has to wait for other missions or for a robot.
    Waits(Option<Reason>),
    /// It has got robots.
    Started,
    /// The reason that it shows while it runs has changed.
    Explained(Option<Reason>),
    /// It may be impossible.
    Suspected(Option<Verdict>),
    /// It needs a planner.
    NeedsPlan { is_alone: bool },
    /// The planner has found a plan.
    PlanFound(Arc<Prepared>),
    /// The robots that the language model has chosen have no plan, for this reason.
    Misallocated(String),
    /// Its plan is not due before this logical time.
    TooEarly(f64),
    /// It needs these things, which are unavailable.
    CutOff(Vec<Outage>, Reason),
    /// What one of its steps has done is not known.
    Doubted(Reason),
    /// No plan was found. The outcome is set if nothing is left to wait for.
    NoPlan { why: Reason, is_proved: bool, outcome: Option<OutcomeKind>, is_stale: bool },
    /// The world or the team has changed.
    CircumstancesChanged,
    /// Lost robots have had their time to return, so clients that wait for it are answered.
    WaitedOut,
    /// What its phase has waited for is over, or no longer needed.
    Released,
    /// It is cancelled, or with a reason aborted.
    Withdrawn(Option<Reason>),
}

impl Phase {
    /// The phase after an event; `None` if the event means nothing in this phase.
    pub fn after(&self, event: Event) -> Option<Phase> {
        use Phase::*;
        let is_under_way = self.competes() && !matches!(self, Reading | Renewing(_));
        let may_be_judged = is_under_way || matches!(self, Blocked { .. });
        Some(match (self.clone(), event) {
            (Withdrawing(_), _) => return None,
            (_, Event::Withdrawn(why)) => Withdrawing(why),

            (Dormant(_) | Ready(_) | Recurring { .. }, Event::Recurs { why, outcome, is_under_way }) => {
                Recurring { why, outcome, is_under_way }
            }
            (Ready(_), Event::Repeats) => Renewing(None),
            (Renewing(_), Event::Waits(why)) => Renewing(why),
            (Running(_), Event::Arrived(stay)) => Staying(stay),
            (Staying(mut stay), Event::Explained(why)) => {
                stay.doubt = why;
                Staying(stay)
            }
            (Recurring { .. } | Staying(_), _) => return None,

            (Reading | Ready(_) | Dormant(_), Event::Postponed(why)) => Dormant(why),
            (Dormant(_), Event::Due { is_read: false }) => Reading,
            (Dormant(_), Event::Due { is_read: true }) | (Reading, Event::Understood) => Ready(None),

            (Ready(_) | Running(_), Event::Waits(why)) => Ready(why),
            (Planned { plan, .. }, Event::Waits(wait)) => Planned { plan, is_alone: false, wait },
            (Ready(_) | Planned { .. }, Event::Started) => Running(None),
            (Running(_), Event::Explained(why)) => Running(why),

            (_, Event::Suspected(verdict)) if is_under_way => Checking(verdict),
            (_, Event::NeedsPlan { is_alone }) if may_be_judged => Planning { is_alone },
            (Planning { is_alone }, Event::PlanFound(plan)) => Planned { plan, is_alone, wait: None },
            (_, Event::Misallocated(why)) if is_under_way => Allocating(why),
            (_, Event::TooEarly(time)) if is_under_way => Deferred(time),

            (_, Event::CutOff(culprits, why)) if may_be_judged => {
                Obstructed { culprits, why, is_stale: false }
            }
            (Unsettled { why: known, outcome }, Event::Doubted(why)) if known == why => {
                Unsettled { why, outcome }
            }
            (Dormant(_) | Reading, Event::Doubted(_)) => return None,
            (_, Event::Doubted(why)) => Unsettled { why, outcome: None },
            (_, Event::NoPlan { why, is_proved, outcome, is_stale }) if may_be_judged => {
                Blocked { why, is_proved, outcome, is_stale }
            }
            (Blocked { why, is_proved, .. }, Event::CircumstancesChanged) => {
                Blocked { why, is_proved, outcome: None, is_stale: true }
            }
            // Another way may have opened. A machine's cycle and a robot's rest end by themselves.
            (Obstructed { culprits, why, .. }, Event::CircumstancesChanged) => {
                Obstructed { is_stale: culprits.iter().any(Outage::is_fault), culprits, why }
            }
            (Blocked { why, is_proved, outcome: None, is_stale: false }, Event::WaitedOut) => {
                Blocked { why, is_proved, outcome: Some(OutcomeKind::GaveUp), is_stale: false }
            }
            (Unsettled { why, outcome: None }, Event::WaitedOut) => {
                Unsettled { why, outcome: Some(OutcomeKind::GaveUp) }
            }

            (Planning { is_alone: true } | Planned { is_alone: true, .. }, Event::Released) => Running(None),
            (Dormant(_) | Reading | Ready(_) | Running(_), Event::Released) => return None,
            (_, Event::Released) => Ready(None),
            _ => return None,
        })
    }

    /// What clients are shown.
    pub fn state(&self) -> State {
        match self {
            Phase::Running(_)
            | Phase::Staying(_)
            | Phase::Recurring { outcome: None, is_under_way: true, .. }
            | Phase::Planning { is_alone: true }
            | Phase::Planned { is_alone: true, .. } => State::Running,
            Phase::Unsettled { .. } | Phase::Blocked { .. } | Phase::Recurring { outcome: Some(_), .. } => {
                State::Blocked
            }
            Phase::Withdrawing(_) => State::Cancelling,
            _ => State::Queued,
        }
    }

    pub fn reason(&self) -> Option<Reason> {
        match self {
            Phase::Reading | Phase::Planning { is_alone: true } => None,
            Phase::Checking(_) => Some(Reason::Unchecked),
            Phase::Planning { is_alone: false } => Some(Reason::Planning),
            Phase::Allocating(why) => Some(Reason::Reallocating(why.clone())),
            Phase::Deferred(time) => Some(Reason::TimedLiteral(*time)),
            Phase::Staying(it) if it.doubt.is_some() => it.doubt.clone(),
            Phase::Staying(it) => Some(Reason::Stays { robots: it.names.clone(), stay: it.stay }),
            Phase::Ready(why)
            | Phase::Renewing(why)
            | Phase::Running(why)
            | Phase::Withdrawing(why)
            | Phase::Planned { wait: why, .. } => why.clone(),
            Phase::Dormant(why)
            | Phase::Recurring { why, .. }
            | Phase::Obstructed { why, .. }
            | Phase::Unsettled { why, .. }
            | Phase::Blocked { why, .. } => Some(why.clone()),
        }
    }

    pub fn outcome(&self) -> Option<OutcomeKind> {
        match self {
            Phase::Unsettled { outcome, .. }
            | Phase::Blocked { outcome, .. }
            | Phase::Recurring { outcome, .. } => *outcome,
            _ => None,
        }
    }

    /// Whether the mission has a place in the order of missions, so that later ones about the same things wait for it.
    pub(crate) fn competes(&self) -> bool {
        !matches!(
            self,
            Phase::Dormant(_)
                | Phase::Recurring { .. }
                | Phase::Staying(_)
                | Phase::Unsettled { .. }
                | Phase::Blocked { .. }
                | Phase::Withdrawing(_)
        )
    }

    /// Whether the team has anything to do for the mission now.
    pub(crate) fn is_active(&self) -> bool {
        self.competes() && !matches!(self, Phase::Obstructed { .. })
    }

    /// Whether only other missions can keep it from robots.
    pub(crate) fn is_admissible(&self) -> bool {
        matches!(self, Phase::Ready(_) | Phase::Running(_) | Phase::Planned { .. })
    }

    /// Whether it cannot go on until something changes.
    pub(crate) fn is_halted(&self) -> bool {
        matches!(self, Phase::Obstructed { .. } | Phase::Blocked { .. })
    }

    /// Whether it waits for something that is unavailable, or for a step of its own that hangs or is held.
    pub(crate) fn awaits_repair(&self) -> bool {
        use Reason::{BehindOverdueStep, OwnStepOverdue, StepHeld, Unavailable};
        matches!(
            self,
            Phase::Obstructed { .. }
                | Phase::Ready(Some(Unavailable(_)))
                | Phase::Running(Some(OwnStepOverdue(_) | BehindOverdueStep(_) | StepHeld(_)))
        )
    }

    pub(crate) fn needs_check(&self) -> bool {
        matches!(
            self,
            Phase::Checking(_)
                | Phase::Obstructed { is_stale: true, .. }
                | Phase::Blocked { is_stale: true, .. }
        )
    }
}

#[cfg(test)]
mod tests {
    use lamma_planner::WorldState;

    use super::*;
    use lamma_planning::plan::team_plan::TeamPlan;

    fn plan_found() -> Event {
        let plan = TeamPlan { steps: Vec::new(), timeline: Vec::new(), ends: Vec::new(), makespan: 0.0 };
        Event::PlanFound(Arc::new(Prepared { plan, state: WorldState::default() }))
    }

    fn no_plan(outcome: Option<OutcomeKind>) -> Event {
        Event::NoPlan { why: Reason::NoPlan("no way".into()), is_proved: true, outcome, is_stale: false }
    }

    fn cut_off(outage: Outage) -> Event {
        Event::CutOff(vec![outage], Reason::Unavailable("it is out".into()))
    }

    fn all_events() -> Vec<Event> {
        vec![
            Event::Postponed(Reason::StartsAfter(100)),
            Event::Recurs {
                why: Reason::AtTurn { number: 1, times: None, blocked: None },
                outcome: None,
                is_under_way: true,
            },
            Event::Repeats,
            Event::Arrived(Staying {
                robots: BTreeSet::new(),
                names: "r1".into(),
                stay: Stay::Forever,
                until: None,
                doubt: None,
            }),
            Event::Due { is_read: false },
            Event::Due { is_read: true },
            Event::Understood,
            Event::Waits(Some(Reason::FreeRobot)),
            Event::Started,
            Event::Explained(None),
            Event::Suspected(None),
            Event::NeedsPlan { is_alone: false },
            Event::NeedsPlan { is_alone: true },
            plan_found(),
            Event::Misallocated("no plan".into()),
            Event::TooEarly(9.0),
            cut_off(Outage::Equipment),
            Event::Doubted(Reason::InDoubt("a step".into())),
            no_plan(None),
            Event::CircumstancesChanged,
            Event::WaitedOut,
            Event::Released,
            Event::Withdrawn(None),
        ]
    }

    fn all_phases() -> Vec<Phase> {
        let mut phases = vec![Phase::Reading];
        let mut next = 0;
        while let Some(phase) = phases.get(next).cloned() {
            for after in all_events().into_iter().filter_map(|event| phase.after(event)) {
                if phases.iter().all(|known| format!("{known:?}") != format!("{after:?}")) {
                    phases.push(after);
                }
            }
            next += 1;
        }
        phases
    }

    fn after(events: impl IntoIterator<Item = Event>) -> Phase {
        events.into_iter().fold(Phase::Ready(None), |phase, event| phase.after(event).unwrap())
    }

    #[test]
    fn every_phase_can_be_withdrawn_and_nothing_takes_that_back() {
        for phase in all_phases() {
            let withdrawn = phase.after(Event::Withdrawn(None)).unwrap_or(phase);
            assert_eq!(withdrawn.state(), State::Cancelling);
            assert!(all_events().into_iter().all(|event| withdrawn.after(event).is_none()));
        }
    }

    #[test]
    fn every_phase_that_waits_has_a_reason_and_a_way_out() {
        let waits = |phase: &Phase| {
            let only_ends =
                matches!(phase, Phase::Withdrawing(_) | Phase::Recurring { .. } | Phase::Staying(_));
            !phase.is_admissible() && !only_ends && !matches!(phase, Phase::Reading | Phase::Renewing(None))
        };
        for phase in all_phases().into_iter().filter(waits) {
            assert!(phase.reason().is_some() || phase.state() == State::Running, "{phase:?}");
            let next = phase.after(Event::Released).or(phase.after(Event::Due { is_read: true }));
            assert!(next.unwrap().is_admissible(), "{phase:?}");
        }
    }

    #[test]
    fn only_an_admissible_mission_starts() {
        for phase in all_phases() {
            assert!(phase.after(Event::Started).is_none() || phase.is_admissible(), "{phase:?}");
        }
    }

    #[test]
    fn an_unread_mission_is_neither_planned_nor_judged() {
        let next = Vec::from_iter(all_events().into_iter().filter_map(|event| Phase::Reading.after(event)));
        assert!(matches!(next[..], [Phase::Dormant(_), Phase::Ready(None), Phase::Withdrawing(None)]));
    }

    #[test]
    fn a_mission_that_is_planned_alone_runs_until_it_has_to_wait() {
        let planned = after([Event::NeedsPlan { is_alone: true }, plan_found()]);
        assert_eq!(planned.state(), State::Running);
        let waiting = planned.after(Event::Waits(Some(Reason::FreeRobot))).unwrap();
        assert!(matches!(waiting, Phase::Planned { .. }) && waiting.state() == State::Queued);
    }

    #[test]
    fn a_change_takes_back_the_outcome_of_a_blocked_mission_until_it_is_checked() {
        let blocked = after([no_plan(Some(OutcomeKind::Infeasible))]);
        assert_eq!((blocked.outcome(), blocked.needs_check()), (Some(OutcomeKind::Infeasible), false));
        let stale = blocked.after(Event::CircumstancesChanged).unwrap();
        assert_eq!((stale.state(), stale.outcome(), stale.needs_check()), (State::Blocked, None, true));
        assert!(stale.after(Event::WaitedOut).is_none());
        assert_eq!(after([no_plan(None), Event::WaitedOut]).outcome(), Some(OutcomeKind::GaveUp));
    }

    #[test]
    fn an_obstructed_mission_keeps_its_turn_and_is_checked_again_only_for_a_fault() {
        let after_change = |outage| after([cut_off(outage), Event::CircumstancesChanged]);
        let [broken, resting] = [Outage::Equipment, Outage::Resting(AgentId(0))].map(after_change);
        assert!(broken.competes() && !broken.is_active() && broken.needs_check());
        assert!(!resting.needs_check());
    }
}
