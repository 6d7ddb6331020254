//! The rule that a robot does one thing at a time, for everything that searches for a team's timed plan or checks one.
//!
//! Two steps of a robot may overlap if their actions can need each other (`overlaps`), and the plan fails with the two in
//! turn however far its deadlines are put off (`in_turn`), for lack of something that one of them changes.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Decimal, Domain, Effect, Init, Problem};
use lamma_pddl::durative::Moment;
use lamma_pddl::multi_agent::is_solo;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::Unmet;
use lamma_planner::timed::{
    Constraints, Fault, Happening, SEPARATION, TemporalOutcome, TimedInterpreter, TimedVerdict,
};
use lamma_planner::{GroundAct, Literal, TimedStep, WorldState};

use crate::actions::needs_no_robot;
use crate::in_turn::delays;
use crate::overlaps::Overlaps;

/// How to lift the rule. A task that is given as PDDL files has no `world.toml` yet.
pub const ALLOW_OVERLAPS: &str =
    "if it can, pass --world with a folder whose world.toml has `overlapping_steps = true`";

/// How often steps are delayed, for each step of a plan, before it counts as one that cannot keep the rule.
const DELAYS_PER_STEP: usize = 4;

/// A step that starts while another of its robot is running.
#[derive(Debug)]
pub struct Overlap {
    /// The position of the step in the plan.
    pub step: usize,
    /// The position of the running one.
    pub during: usize,
    /// Who does both.
    pub robot: Name,
}

/// What the steps of a task take from their robots.
pub struct Occupancy<'a> {
    domain: &'a Domain,
    problem: Cow<'a, Problem>,
    /// Without the literals that have happened.
    timing: Cow<'a, Timing>,
    robots: BTreeSet<&'a Name>,
    /// The actions whose first argument only stands in for a robot.
    robotless: BTreeSet<&'a Name>,
    /// `None` if any steps may overlap.
    overlaps: Option<Overlaps>,
}

impl<'a> Occupancy<'a> {
    /// For plans from the problem's initial state. Without robots, the task has the full meaning of PDDL.
    pub fn new(
        domain: &'a Domain,
        problem: &'a Problem,
        timing: &'a Timing,
        robots: impl IntoIterator<Item = &'a Name>,
    ) -> Self {
        let robots = BTreeSet::from_iter(robots);
        let robotless = domain.actions.iter().filter(|action| needs_no_robot(action) || is_solo(action));
        let robotless = BTreeSet::from_iter(robotless.map(|action| &action.name));
        let is_free = timing.overlapping_steps || robots.is_empty();
        let overlaps = (!is_free).then(|| Overlaps::of(domain, timing));
        let (problem, timing) = (Cow::Borrowed(problem), Cow::Borrowed(timing));
        Occupancy { domain, problem, timing, robots, robotless, overlaps }
    }

    /// For plans from a state in which the timed literals before `now` have happened.
    pub fn starting(mut self, state: &WorldState, now: f64) -> Self {
        let values =
            state.values.iter().map(|(of, value)| Init::Value(of.clone(), Decimal(value.to_string())));
        self.problem.to_mut().init = state.facts.iter().cloned().map(Init::Fact).chain(values).collect();
        self.timing.to_mut().literals.retain(|literal| literal.time >= now);
        self
    }

    /// Whether no two steps with the same first argument can overlap.
    pub fn is_exclusive(&self) -> bool {
        self.robotless.is_empty() && self.overlaps.as_ref().is_some_and(Overlaps::is_empty)
    }

    /// What a step takes from its robots, for a scheduler. A plan that respects these locks has yet to be
    /// [`Occupancy::separated`].
    pub fn locks(&self, act: &GroundAct) -> Vec<Name> {
        let Some(overlaps) = &self.overlaps else { return Vec::new() };
        self.robots_of(act).iter().flat_map(|robot| overlaps.locks(&act.action, robot)).collect()
    }

    /// Calls `search` for a plan in which each robot does one step at a time, and then for one with necessary overlaps.
    pub fn search<E>(
        &self,
        mut search: impl FnMut(Constraints<'_>) -> Result<TemporalOutcome, E>,
    ) -> Result<TemporalOutcome, E> {
        let Some(overlaps) = &self.overlaps else { return search(Constraints::default()) };
        let robots = |act: &GroundAct| Vec::from_iter(self.robots_of(act));
        let first = search(Constraints::default().actors(&robots))?;
        if overlaps.is_empty() || matches!(first, TemporalOutcome::Found(_) | TemporalOutcome::Unsolvable(_))
        {
            return Ok(first);
        }
        let locks = |act: &GroundAct| self.locks(act);
        let mut second = search(Constraints::default().actors(&locks))?;
        if let TemporalOutcome::Found(plan) = &mut second {
            let Some(steps) = self.separated(&plan.steps) else { return Ok(first) };
            let Some((cost, makespan)) = self.value(&self.timing, &steps) else { return Ok(first) };
            (plan.steps, plan.cost, plan.makespan) = (steps, cost, makespan);
        }
        Ok(second)
    }

    /// All overlaps in a valid plan, in the order of time.
    pub fn overlaps(&self, steps: &[TimedStep]) -> Result<Vec<Overlap>, String> {
        Ok(self.overlaps_in(steps, &self.happenings(steps, &Constraints::default())?))
    }

    /// The first overlap in a valid plan that breaks the rule.
    pub fn forbidden(&self, steps: &[TimedStep]) -> Result<Option<Overlap>, String> {
        self.forbidden_except(steps, &mut BTreeSet::new())
    }

    /// A valid plan with its steps delayed until it keeps the rule. `None` if they are then too late.
    pub fn separated(&self, steps: &[TimedStep]) -> Option<Vec<TimedStep>> {
        let (mut steps, mut needed) = (steps.to_vec(), BTreeSet::new());
        let locks = |act: &GroundAct| self.locks(act);
        for _ in 0..=DELAYS_PER_STEP * steps.len() {
            let Some(overlap) = self.forbidden_except(&steps, &mut needed).ok()? else {
                steps.sort_by(|a, b| a.start.total_cmp(&b.start));
                return Some(steps);
            };
            // If the robot's later steps move too, fewer new overlaps arise.
            let mut all = Vec::new();
            for constraints in [Constraints::default().actors(&locks), Constraints::default()] {
                all.extend(delays(
                    &self.happenings(&steps, &constraints).ok()?,
                    overlap.step,
                    overlap.during,
                ));
            }
            let mut delayed = all.iter().map(|delay| delay.steps(&steps));
            steps = delayed.find(|delayed| self.value(&self.timing, delayed).is_some())?;
        }
        None
    }

    /// `needed` has the pairs of steps that are known to need each other.
    fn forbidden_except(
        &self,
        steps: &[TimedStep],
        needed: &mut BTreeSet<(usize, usize)>,
    ) -> Result<Option<Overlap>, String> {
        let Some(overlaps) = &self.overlaps else { return Ok(None) };
        let happenings = self.happenings(steps, &Constraints::default())?;
        let mut literals = self.timing.literals.clone();
        // In the order of the interpreter, to which the happenings refer.
        literals.sort_by(|a, b| a.time.total_cmp(&b.time));
        let mut timing = Timing::clone(&self.timing);
        let mut are_needed = |pair: [usize; 2]| {
            let mut is_their_doing = false;
            for delay in delays(&happenings, pair[0], pair[1]) {
                timing.literals = delay.literals(&literals, &happenings);
                match self.verdict(&timing, &delay.steps(steps)) {
                    Some(TimedVerdict::Valid { .. }) => return false,
                    // Another robot's step that ends too soon is only a deadline.
                    Some(TimedVerdict::Impossible { fault: Fault::Unmet(_, unmet), .. }) => {
                        let acts = pair.map(|step| &steps[step].act);
                        is_their_doing |=
                            unmet.iter().any(|it| acts.iter().any(|act| self.may_cause(act, it)));
                    }
                    _ => is_their_doing = true,
                }
            }
            is_their_doing
        };
        for overlap @ Overlap { step, during, .. } in self.overlaps_in(steps, &happenings) {
            if needed.insert((step, during))
                && !(overlaps.allow(&steps[step].act.action, &steps[during].act.action)
                    && are_needed([step, during]))
            {
                needed.remove(&(step, during));
                return Ok(Some(overlap));
            }
        }
        Ok(None)
    }

    /// Whether a step's effects can have a part in a condition that does not hold.
    fn may_cause(&self, act: &GroundAct, unmet: &Unmet) -> bool {
        let Unmet::Literal(Literal { atom: fact, .. }) = unmet else { return true };
        let changes = |effect: &Effect| matches!(effect, Effect::Add(atom) | Effect::Delete(atom) if atom.predicate == fact.predicate);
        let mut own = self.domain.actions.iter().filter(|action| action.name == act.action);
        own.any(|action| action.effect.leaves().into_iter().any(changes))
            || self.domain.axioms.iter().any(|axiom| axiom.head.name == fact.predicate)
    }

    fn overlaps_in(&self, steps: &[TimedStep], happenings: &[Happening]) -> Vec<Overlap> {
        let (mut running, mut found) = (BTreeMap::<Name, BTreeSet<usize>>::new(), Vec::new());
        for (step, moment) in happenings.iter().filter_map(|happening| happening.event.step()) {
            let act = &steps[step].act;
            for robot in self.robots_of(act) {
                let own = running.entry(robot.clone()).or_default();
                if moment == Moment::End {
                    own.remove(&step);
                    continue;
                }
                found.extend(own.iter().map(|&during| Overlap { step, during, robot: robot.clone() }));
                if self.timing.durative.iter().any(|durative| durative.name == act.action) {
                    own.insert(step);
                }
            }
        }
        found
    }

    fn robots_of(&self, act: &GroundAct) -> BTreeSet<Name> {
        let args = act.args.iter().skip(usize::from(self.robotless.contains(&act.action)));
        args.filter(|arg| self.robots.contains(arg)).cloned().collect()
    }

    fn happenings(
        &self,
        steps: &[TimedStep],
        constraints: &Constraints<'_>,
    ) -> Result<Vec<Happening>, String> {
        let timed = TimedInterpreter::new(self.domain, &self.problem.objects, &self.timing)
            .map_err(|error| error.to_string())?;
        let start = timed.interpreter().initial(&self.problem.init).map_err(|error| error.to_string())?;
        timed.happenings(&start, 0.0, steps, constraints).map_err(|fault| fault.to_string())
    }

    /// The cost and the makespan of a plan, if it is valid.
    fn value(&self, timing: &Timing, steps: &[TimedStep]) -> Option<(f64, f64)> {
        match self.verdict(timing, steps)? {
            TimedVerdict::Valid { cost, makespan, .. } => Some((cost, makespan)),
            _ => None,
        }
    }

    fn verdict(&self, timing: &Timing, steps: &[TimedStep]) -> Option<TimedVerdict> {
        let timed = TimedInterpreter::new(self.domain, &self.problem.objects, timing).ok()?;
        Some(timed.validate(&self.problem, steps, SEPARATION).ok()?.verdict)
    }
}
