//! A shift on a drawn site: its rule, and the progress that the team has to make once the faults are over.
//!
//! Half of the orders come during the faults, and the others after them. From then on the team may take at most three times
//! the steps of the plan that `lamma solve` makes for the open missions. If that finds none, nothing is asked of it.

use lamma_coordinator::standing::internal::OpenMissions;
use lamma_coordinator::standing::{Answer, Rejection, Request, RuleText, Standing, Ticket};
use lamma_pddl::parse_condition;
use lamma_planner::{GroundCondition, Interpreter, WorldState};
use lamma_protocol::Tick;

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

    pub fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        self.is_rule_confirmed |= ticket == ADD_RULE && answer.is_ok();
    }

    pub fn keeps_rule(&self, interpreter: &Interpreter, truth: &WorldState) -> Result<(), Violation> {
        match &self.invariant {
            Some((text, condition)) if !interpreter.holds(truth, condition) => {
                Err((Invariant::RulesKept, format!("{text} does not hold")))
            }
            _ => Ok(()),
        }
    }

    /// Takes note of the open missions, the first time that all orders are in.
    pub fn begin_counting(&mut self, team: &Standing, steps: usize) {
        if self.reference.is_none() {
            self.reference =
                OpenMissions::of(team).map(|missions| Reference { missions, steps_before: steps });
        }
    }

    pub fn is_hopeless(&self, steps: usize) -> bool {
        self.reference.as_ref().is_some_and(|it| steps - it.steps_before > HOPELESS * (self.least_steps + 10))
    }

    /// The verdict at the end, with so many steps in all. `unfinished` describes the missions, unless they are done.
    pub fn judge(&self, steps: usize, unfinished: Option<String>) -> Result<(), Violation> {
        let Some(Reference { missions, steps_before }) = &self.reference else {
            return unfinished.map_or(Ok(()), |missions| Err((Invariant::Finishes, missions)));
        };
        let taken = steps - steps_before;
        // Planning takes longer than the whole shift, so it is left out where no plan could be short enough.
        if unfinished.is_none() && taken <= STEPS_PER_PLANNED_STEP * self.least_steps {
            return Ok(());
        }
        let may_be_short_enough = |hasty: usize| taken > STEPS_PER_HASTY_STEP * hasty;
        if unfinished.is_none() && !missions.in_haste().planned_steps().is_some_and(may_be_short_enough) {
            return Ok(());
        }
        match (missions.planned_steps(), unfinished) {
            (Some(planned), Some(missions)) => Err((
                Invariant::Finishes,
                format!("after {taken} steps, where a plan has {planned}: {missions}"),
            )),
            (Some(planned), None) if taken > STEPS_PER_PLANNED_STEP * planned => {
                Err((Invariant::Finishes, format!("{taken} steps, where a plan has {planned}")))
            }
            _ => Ok(()),
        }
    }
}
