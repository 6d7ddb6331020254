//! A shift on a drawn site: its rule, and the progress that the team has to make once the faults are over.
//!
//! Half of the orders come during the faults, and the others after them. From then on the team may take at most three times
//! the steps of the plan that `lamma solve` makes for the open missions. If that finds none, they are undecided.

use lamma_pddl::parse_condition;
use lamma_planner::{GroundCondition, Interpreter, WorldState};
use lamma_protocol::Tick;
use lamma_standing::{Answer, OpenMissions, Rejection, Request, RuleText, Standing, State, Ticket};

use super::invariants::{Invariant, Violation};
use crate::sites::Site;

const ADD_RULE: Ticket = Ticket(4_000);
const STEPS_PER_PLANNED_STEP: usize = 3;
/// A team that has finished is compared with a full plan only if it has taken so many times the steps of a hasty one.
const STEPS_PER_HASTY_STEP: usize = 2;
/// With so many times the least steps for the late orders, a team is taken to go round in circles.
const HOPELESS: usize = 50;

/// What was open when the last order had been accepted.
struct Reference {
    missions: OpenMissions,
    /// How many steps executors had been given.
    steps_before: usize,
    /// How many missions were not done.
    open: usize,
}

pub(super) struct Shift {
    /// What the rule wants to hold always: as a text, and for the true world.
    invariant: Option<(String, GroundCondition)>,
    is_rule_confirmed: bool,
    /// No plan has fewer steps for the orders that come after the faults.
    least_steps: usize,
    reference: Option<Reference>,
    /// When the faults are over, and the team knows it.
    pub calm: Tick,
}

impl Shift {
    pub fn new(site: &Site, interpreter: &Interpreter, calm: Tick) -> Shift {
        let ground = |text: String| {
            let condition = parse_condition(&text).expect("the rule parses");
            (text, interpreter.ground_condition(&condition).expect("the rule makes sense"))
        };
        let invariant = site.invariant().map(ground);
        let least_steps = site.goals().into_iter().skip(1).step_by(2).map(|(_, steps)| steps).sum();
        Shift { is_rule_confirmed: invariant.is_none(), invariant, least_steps, reference: None, calm }
    }

    /// The request for the rule, until it is confirmed. No order is submitted before.
    pub fn request(&self) -> Option<(Ticket, Request)> {
        let (condition, _) = self.invariant.as_ref().filter(|_| !self.is_rule_confirmed)?;
        let text = RuleText::Constraint(format!("(always {condition})"));
        Some((ADD_RULE, Request::AddRule { id: "ward".into(), text }))
    }

    pub(crate) fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        self.is_rule_confirmed |= ticket == ADD_RULE && answer.is_ok();
    }

    pub(crate) fn keeps_rule(&self, interpreter: &Interpreter, truth: &WorldState) -> Result<(), Violation> {
        match &self.invariant {
            Some((text, condition)) if !interpreter.holds(truth, condition) => {
                Err((Invariant::RulesKept, format!("{text} does not hold")))
            }
            _ => Ok(()),
        }
    }

    /// Takes note of the open missions, the first time that all orders are in.
    pub(crate) fn begin_counting(&mut self, team: &Standing, steps: usize) {
        if self.reference.is_none() {
            let open = team.missions().filter(|mission| mission.state != State::Done).count();
            self.reference =
                OpenMissions::of(team).map(|missions| Reference { missions, steps_before: steps, open });
        }
    }

    pub(crate) fn is_hopeless(&self, steps: usize) -> bool {
        self.reference.as_ref().is_some_and(|it| steps - it.steps_before > HOPELESS * (self.least_steps + 10))
    }

    /// The verdict at the end, with so many steps in all. `unfinished` describes the missions, unless they are done.
    /// Gives the number of missions that are undecided.
    pub(crate) fn judge(&self, steps: usize, unfinished: Option<String>) -> Result<usize, Violation> {
        let violation = |how: String| (Invariant::Finishes, how);
        let Some(Reference { missions, steps_before, open }) = &self.reference else {
            return Err(violation(unfinished.unwrap_or("the team's state could never be read".into())));
        };
        let taken = steps - steps_before;
        let hasty = || missions.in_haste().planned_steps();
        if unfinished.is_none() && is_plainly_short(taken, self.least_steps, hasty) {
            return Ok(0);
        }
        match missions.planned_steps() {
            Some(planned) => compare(taken, planned, unfinished).map(|()| 0).map_err(violation),
            None => Ok(*open),
        }
    }
}

/// Whether a team that has finished needs no comparison with a full plan, which takes longer than the whole shift.
fn is_plainly_short(taken: usize, least_steps: usize, hasty: impl FnOnce() -> Option<usize>) -> bool {
    taken <= STEPS_PER_PLANNED_STEP * least_steps
        || hasty().is_some_and(|hasty| taken <= STEPS_PER_HASTY_STEP * hasty)
}

fn compare(taken: usize, planned: usize, unfinished: Option<String>) -> Result<(), String> {
    match unfinished {
        Some(missions) => Err(format!("after {taken} steps, where a plan has {planned}: {missions}")),
        None if taken > STEPS_PER_PLANNED_STEP * planned => {
            Err(format!("{taken} steps, where a plan has {planned}"))
        }
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;
    use crate::scenario::Scenario;

    #[test]
    fn a_hasty_search_that_gives_up_lets_no_team_pass() {
        assert!(is_plainly_short(30, 10, || None));
        assert!(!is_plainly_short(31, 10, || None));
        assert!(is_plainly_short(40, 10, || Some(20)));
        assert!(!is_plainly_short(41, 10, || Some(20)));
    }

    #[test]
    fn a_team_must_finish_within_three_times_the_planned_steps() {
        assert_eq!(compare(30, 10, None), Ok(()));
        assert!(compare(31, 10, None).is_err());
        assert!(compare(1, 10, Some("m0".into())).is_err());
    }

    #[test]
    fn a_sites_rule_is_requested_before_its_orders() {
        let site = (0..)
            .map(|seed| Site::draw(&mut Rng::new(seed)))
            .find(|site| site.invariant().is_some())
            .unwrap();
        let shift = Shift::new(&site, Scenario::of_world(&site.world().unwrap()).interpreter(), Tick(0));
        assert!(matches!(shift.request(), Some((ADD_RULE, Request::AddRule { .. }))));
    }
}
