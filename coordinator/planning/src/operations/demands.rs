//! What a work step asks of its robot: a place, time, a window, energy, and room for a load.
//!
//! A load is a number of the robot that steps compare, or facts about it that steps use up and restore: an empty hand, free
//! slots, a counter. How many of those a robot has is found by taking them until the step fails.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAction, Literal, WorldState};
use lamma_structure::{Interval, Place, RobotId, Time, anonymous, compared, margins, requirements, units};

use super::analysis::{Analysis, Goal};
use super::sandbox::{Delta, Sandbox};

/// With room for so many, a robot counts as having no limit.
const UNLIMITED: usize = 250;

/// One kind of load: an anonymous function, or a predicate without arguments.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Counter {
    Number(GroundAtom),
    Facts(Name),
}

/// A step can start while the counter, negated if it is a lower bound, is at most `most`.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Limit {
    pub counter: Counter,
    pub is_lower: bool,
    pub most: f64,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Demands {
    pub place: Option<Place>,
    pub exit: Option<Place>,
    pub duration: Time,
    pub cost: f64,
    /// When it can start.
    pub windows: Vec<Interval>,
    pub energy: f64,
    /// The least level of the battery at its start.
    pub least_level: f64,
    pub loads: Vec<(Counter, f64)>,
    pub limits: Vec<Limit>,
    /// Shared facts and numbers.
    pub takes: Vec<GroundAtom>,
    pub gives: Vec<GroundAtom>,
    /// Shared numbers that have room for several steps like it at once, and for how many.
    pub pools: Vec<(GroundAtom, usize)>,
    /// What it needs of the robot's set-up, as anonymous literals.
    pub setup: Vec<Literal>,
}

impl Demands {
    /// Being somewhere for a moment.
    pub(crate) fn presence(place: Option<Place>, exit: Option<Place>) -> Self {
        Demands {
            place,
            exit,
            duration: 1,
            cost: 0.0,
            windows: vec![Interval::ALWAYS],
            energy: 0.0,
            least_level: f64::NEG_INFINITY,
            loads: Vec::new(),
            limits: Vec::new(),
            takes: Vec::new(),
            gives: Vec::new(),
            pools: Vec::new(),
            setup: Vec::new(),
        }
    }
}

/// Measures the steps of one robot's subjob, in order.
#[derive(Clone)]
pub(super) struct Meter<'a> {
    pub analysis: &'a Analysis<'a>,
    pub goal: &'a Goal,
    pub robot: RobotId,
    /// Whether the robot holds the job's object at the start.
    pub is_loaded: bool,
    /// Its facts that the subjob has changed so far.
    pub changed: Vec<GroundAtom>,
}

/// How often an action can be repeated, by group, action and predicate.
pub(super) type Capacities = BTreeMap<(usize, Name, Name), usize>;

impl Meter<'_> {
    /// The demands that can be read before the step is done in this state.
    pub fn before(&self, action: &GroundAction, state: &WorldState) -> Option<Demands> {
        self.before_with_windows(action, state, |_| true)
    }

    /// The same, where only some timed facts count.
    pub fn before_with_windows(
        &self,
        action: &GroundAction,
        state: &WorldState,
        counts: impl Fn(&GroundAtom) -> bool,
    ) -> Option<Demands> {
        let analysis = self.analysis;
        let robot = self.robot;
        let name = self.analysis.name(self.robot);
        let place = analysis.place_in(requirements(&action.precondition), robot);
        let exit = analysis.place_in(action.literal_effects().map(|(_, literal)| literal), robot).or(place);
        let duration = analysis.world.ticks(action, state)?;
        let battery = analysis.map.graph(robot).battery.as_ref();
        let (energy, least_level) =
            battery.map_or((0.0, f64::NEG_INFINITY), |battery| battery.demand(name, action, state));
        let mut limits = Vec::new();
        for margin in margins(&action.precondition) {
            for (function, factor) in
                margin.factors.iter().filter(|(function, factor)| self.is_load(function) && **factor != 0.0)
            {
                let level = -factor.signum() * state.values.get(function)?;
                let most = level + margin.value(&state.values)? / factor.abs();
                limits.push(Limit {
                    counter: Counter::Number(anonymous(function, name)),
                    is_lower: *factor > 0.0,
                    most,
                });
            }
        }
        let windows = analysis.windows.starts(&analysis.world, action, duration, counts);
        let cost = analysis.model.objective.cost(action);
        let pool = |counter: GroundAtom| Some((units(action, &counter, &state.values)?, counter));
        let pools =
            compared(&action.precondition).filter(|counter| analysis.is_shared(counter)).filter_map(pool);
        let demands = Demands {
            pools: pools.map(|(units, counter)| (counter, units)).collect(),
            duration,
            cost,
            windows,
            energy,
            least_level,
            limits,
            setup: analysis.tooling.needs(action, name),
            ..Demands::presence(place, exit)
        };
        Some(demands).filter(|demands| !demands.windows.is_empty())
    }

    /// Adds the loads, from what the step has changed. `room` says how often it could have been done in a row.
    pub fn after(
        &mut self,
        demands: &mut Demands,
        action: &GroundAction,
        deltas: &[Delta],
        mut room: impl FnMut(&Self, &Name) -> usize,
    ) {
        let name = self.analysis.name(self.robot);
        for delta in deltas.iter().filter(|delta| delta.is_number && self.is_load(&delta.atom)) {
            demands.loads.push((Counter::Number(anonymous(&delta.atom, name)), delta.after - delta.before));
        }
        let read = action.precondition.literals().into_iter().map(|literal| &literal.atom);
        let written = || deltas.iter().filter(|delta| !delta.is_number).map(|delta| &delta.atom);
        let mut predicates: Vec<&Name> =
            read.chain(written()).filter(|fact| self.is_token(fact)).map(|fact| &fact.predicate).collect();
        predicates.sort();
        predicates.dedup();
        for predicate in predicates {
            let differing =
                |meter: &Self| meter.changed.iter().filter(|fact| fact.predicate == *predicate).count();
            let before = differing(self);
            let mut is_written = false;
            for fact in written().filter(|fact| fact.predicate == *predicate) {
                is_written = true;
                match self.changed.iter().position(|known| known == fact) {
                    Some(at) => drop(self.changed.remove(at)),
                    None => self.changed.push(fact.clone()),
                }
            }
            let counter = Counter::Facts(predicate.clone());
            let level = before.min(1) as f64;
            if !is_written {
                demands.limits.extend((!self.is_loaded).then_some(Limit {
                    counter,
                    is_lower: false,
                    most: level,
                }));
            } else if self.is_loaded || differing(self) <= before {
                demands.loads.push((counter, -1.0));
            } else {
                let count = room(self, predicate);
                let limit =
                    Limit { counter: counter.clone(), is_lower: false, most: level + count as f64 - 1.0 };
                demands.limits.extend((count < UNLIMITED).then_some(limit));
                demands.loads.push((counter, 1.0));
            }
        }
    }

    /// How often the step can be done in a row, if each time all is undone but the robot's facts of this predicate.
    pub fn room(&self, sandbox: &mut Sandbox<'_>, action: &GroundAction, predicate: &Name) -> usize {
        let start = sandbox.log.len();
        let is_fixed = |arg: &Name| self.goal.lot.objects.contains(arg) || self.analysis.places.contains(arg);
        let once = |_: &usize| {
            let length = sandbox.log.len();
            let Some(deltas) = sandbox.apply_like(&action.act, self.robot, is_fixed) else { return false };
            sandbox.roll_back(length);
            let used = deltas
                .iter()
                .filter(|delta| delta.atom.predicate == *predicate && self.is_token(&delta.atom));
            for delta in used {
                sandbox.redo(delta);
            }
            true
        };
        let count = (0..UNLIMITED).take_while(once).count();
        sandbox.roll_back(start);
        count.max(1)
    }

    fn is_load(&self, function: &GroundAtom) -> bool {
        let roles = &self.analysis.map.roles;
        self.analysis.is_own(function, self.robot)
            && !roles.batteries.contains_key(&function.predicate)
            && !roles.tallies.contains(&function.predicate)
    }

    /// Whether a fact is about the robot's readiness for any job, not about this one.
    fn is_token(&self, fact: &GroundAtom) -> bool {
        let analysis = self.analysis;
        let goal = self.goal;
        analysis.is_own(fact, self.robot)
            && !analysis.map.roles.is_monotone(&fact.predicate)
            && !analysis.tooling.has(&fact.predicate)
            && !analysis.map.roles.locates(fact, analysis.name(self.robot))
            && !fact.args.iter().any(|arg| goal.things.contains(arg))
            && goal.lot.ground.literals().iter().all(|literal| literal.atom.predicate != fact.predicate)
    }
}
