//! A step is *futile* if its executor reports it as done, and with the same message observes that it has changed nothing. Such
//! a step counts as failed. Otherwise the team would repeat it for ever.

use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::WorldState;
use lamma_planner::timed::{Target, Use};
use lamma_protocol::Stage;
use lamma_protocol::attempt::{Ending, FUTILE};

use super::Arbiter;
use crate::observation::Observation;
use crate::open_step::OpenStep;

/// A smaller share of a planned gain is a remainder of rounding.
const ROUNDING: f64 = 1e-9;

/// Whether an observation may undo a step. Most reports confirm it, and are not worth a copy of the state.
fn may_undo(open: &OpenStep, observation: &Observation, undo: &Observation) -> bool {
    let is_contradicted = |(target, how): &(Target, Use)| match (target, how) {
        (Target::Fact(fact), Use::Adds) => observation.facts.get(fact) == Some(&false),
        (Target::Fact(fact), _) => how.writes() && observation.facts.get(fact) == Some(&true),
        _ => false,
    };
    let only_gives_back = || open.adds().all(|fact| undo.facts.get(fact) == Some(&true));
    open.reserved.uses.iter().any(is_contradicted)
        || undo.facts.iter().any(|(fact, held)| observation.facts.get(fact) == Some(held))
        || !observation.values.is_empty() && only_gives_back()
}

/// Of the things that a step changes, those about its robot if there are any. An executor seldom reports the others.
fn main<'a>(
    changed: impl Iterator<Item = &'a GroundAtom>,
    is_own: impl Fn(&GroundAtom) -> bool,
) -> Vec<&'a GroundAtom> {
    let (own, others): (Vec<_>, Vec<_>) = changed.partition(|atom| is_own(atom));
    if own.is_empty() { others } else { own }
}

impl Arbiter {
    /// The ending that counts for an open step.
    pub(super) fn judged(&self, open: &OpenStep, mut ending: Ending) -> Ending {
        if ending.failure.is_none()
            && !ending.observed.is_empty()
            && self.is_futile(open, &ending.observed) == Some(true)
        {
            ending.failure = Some(FUTILE.into());
        }
        ending
    }

    fn is_futile(&self, open: &OpenStep, observed: &[String]) -> Option<bool> {
        let mut observation = self.observable.parse(&self.interpreter, observed).ok()?;
        let undo = open.begun.undo.in_state(&self.state);
        if open.begun.stage != Stage::Running || !may_undo(open, &observation, &undo) {
            return Some(false);
        }
        let (mut before, mut planned) = (self.state.clone(), self.state.clone());
        undo.apply(&mut before);
        // Continuous effects have been applied for a part of its time.
        let done = (open.begun.reached - open.begun.start).units() / open.duration();
        let running = [(&open.action, open.duration())];
        let flow = open
            .action
            .is_continuous()
            .then(|| self.timed.advance(&mut self.state.clone(), &running, open.duration()));
        for (term, value) in flow.and_then(Result::ok).unwrap_or_default().values {
            let whole = value - self.state.values.get(&term)?;
            *before.values.get_mut(&term)? -= done * whole;
            *planned.values.get_mut(&term)? += (1.0 - done) * whole;
        }
        self.timed.force(&mut planned, &open.action, open.last_moment(), open.duration()).ok()?;
        self.variables().complete(&mut observation, &planned.facts).ok()?;
        let mut real: WorldState = planned.clone();
        observation.apply(&mut real);

        let robot = &self.agents.get(open.begun.agent.index())?.name;
        let is_own = |atom: &GroundAtom| atom.args.contains(robot);
        let facts = main(before.facts.symmetric_difference(&planned.facts), is_own);
        if !facts.is_empty() {
            return Some(facts.iter().all(|fact| real.facts.contains(fact) == before.facts.contains(fact)));
        }
        let gain =
            |state: &WorldState, term: &GroundAtom| Some(state.values.get(term)? - before.values.get(term)?);
        let numbers = main(
            planned.values.keys().filter(|term| gain(&planned, term).is_some_and(|it| it != 0.0)),
            is_own,
        );
        let has_gained = |term: &&GroundAtom| {
            gain(&real, term).zip(gain(&planned, term)).is_some_and(|(a, b)| a / b > ROUNDING)
        };
        Some(!numbers.is_empty() && !numbers.iter().any(has_gained))
    }
}
