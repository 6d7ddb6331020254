//! One job as a PDDL problem of its own, for the general planner: a small crew, the objects that matter, and the state
//! in which the plan so far ends.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::ast::{
    self, Atom, Decimal, Domain, FunctionTerm, GroundAtom, Init, NumericExpr, Problem, Signature, Term,
    TypedName,
};
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, Timing};
use lamma_planner::timed::{Constraints, TemporalOutcome, TemporalPlanner};
use lamma_planner::{GroundAct, Limits, Outcome, Unsolvable, WorldState};

use crate::ground::Grounder;
use crate::ground::condition::{Condition, Number};
use crate::ground::lifted::Schema;
use crate::ids::{Fluent, Id, Map, Object, RobotId, Set};
use crate::plan::timelines::Timelines;
use crate::task::{PlannedStep, Task};
use crate::value::{NEVER, Ticks};

/// The most robots of a crew.
const MOST_ROBOTS: usize = 12;
/// What the planner may use for one problem.
const EXPANSIONS: u64 = 20_000;
const MEMORY_BYTES: usize = 48 << 20;
/// Counted work ends nearly every call long before this.
const LONGEST: Duration = Duration::from_secs(5);

/// How much of the task the planner sees.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Extent {
    /// The same as `Narrow`, without the moves of robots and without enclosing steps. These make most of the states, and
    /// the search on timelines adds them well.
    Work,
    /// As many robots of each kind as one step can need, and no objects that only other jobs are about.
    Narrow,
    /// One more robot of each kind, and all other objects.
    Wide,
}

/// Why the planner has no steps. The problem is only a part of the task, so neither says anything about that.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum NoPlan {
    /// That was plain before any search.
    Unreachable,
    NotFound,
}

pub(crate) struct Subtask<'a> {
    pub task: &'a Task,
    pub ground: &'a Grounder,
    pub timelines: &'a Timelines,
    pub goal: &'a Condition,
    /// The robots that may reach the goal; `None` for all.
    pub robots: Option<&'a [RobotId]>,
    /// What the other jobs' goals are about.
    pub foreign: &'a Set<Object>,
    /// No step is later.
    pub now: Ticks,
}

impl Subtask<'_> {
    /// Steps in the order of their starts, which count from `now`.
    pub fn solve(
        &self,
        extent: Extent,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<PlannedStep>, NoPlan> {
        let mut state = self.state();
        let own = self.own_objects();
        let crew = self.crew(&state, &own, extent);
        let absent = self.absent(&state, &own, &crew, extent);
        let is_present = |atom: &GroundAtom| !atom.args.iter().any(|arg| absent.contains(arg));
        state.facts.retain(is_present);
        state.values.retain(|atom, _| is_present(atom));
        let (domain, mut timing) = self.domain(&crew, extent, &mut state);
        timing.literals.retain(|literal| is_present(&literal.atom));
        let mut goals = vec![self.condition(self.goal)];
        for fluent in self.ground.fluents.ids().filter(|&fluent| is_present(&self.ground.atom(fluent))) {
            let protected =
                self.timelines.of(fluent).reads().iter().rev().take_while(|read| read.until == NEVER);
            goals.extend(protected.map(|read| self.condition(&Condition::Within(fluent, read.range))));
        }
        let values =
            state.values.iter().map(|(atom, value)| Init::Value(atom.clone(), Decimal(value.to_string())));
        let problem = Problem {
            name: Name::new("job"),
            domain: domain.name.clone(),
            objects: self
                .task
                .objects
                .iter()
                .filter(|object| !absent.contains(&object.name))
                .cloned()
                .collect(),
            init: state.facts.iter().cloned().map(Init::Fact).chain(values).collect(),
            goal: ast::Condition::And(goals),
            metric: None,
        };
        let limits = Limits {
            expansions: Some(EXPANSIONS),
            time: Some(time.min(LONGEST)),
            memory_bytes: Some(MEMORY_BYTES),
        };
        let step =
            |act: GroundAct, start| PlannedStep { action: act.action, args: act.args, start, duration: None };
        if self.task.timing.is_empty() {
            return match lamma_planner::plan(&domain, &problem, &limits, cancel) {
                Ok(Outcome::Found(plan)) => Ok(plan
                    .acts
                    .into_iter()
                    .zip(0..)
                    .map(|(act, start)| step(act, f64::from(start)))
                    .collect()),
                Ok(Outcome::Unsolvable(Unsolvable::Unreachable(_))) => Err(NoPlan::Unreachable),
                _ => Err(NoPlan::NotFound),
            };
        }
        let now = self.task.now + self.ground.scale.time(self.now);
        let occupied = |act: &GroundAct| self.occupied(act);
        let planner = TemporalPlanner::new(&domain, &problem, &timing)
            .from_state(&state, now)
            .constraints(Constraints::default().actors(&occupied));
        match planner.plan(&limits, cancel) {
            Ok(TemporalOutcome::Found(plan)) => Ok(plan
                .steps
                .into_iter()
                .map(|timed| step(timed.act, (timed.start - now).max(0.0)))
                .collect()),
            Ok(TemporalOutcome::Unsolvable(Unsolvable::Unreachable(_))) => Err(NoPlan::Unreachable),
            _ => Err(NoPlan::NotFound),
        }
    }

    fn name(&self, object: Object) -> &Name {
        &self.ground.names.objects[object.index()]
    }

    fn robot(&self, name: &Name) -> Option<RobotId> {
        self.ground.robot_of[self.ground.names.object(name).ok()?]
    }

    fn occupied(&self, act: &GroundAct) -> Vec<Name> {
        let first = usize::from(self.task.equipment_actions.contains(&act.action));
        let count = if self.task.partners_are_busy { act.args.len() } else { 1 };
        act.args.iter().take(count).skip(first).filter(|name| self.robot(name).is_some()).cloned().collect()
    }

    fn state(&self) -> WorldState {
        let mut state = WorldState { facts: self.task.facts.clone(), values: self.task.values.clone() };
        for fluent in
            self.ground.fluents.ids().filter(|&fluent| !self.timelines.of(fluent).writes().is_empty())
        {
            let (atom, value) = (self.ground.atom(fluent), self.timelines.of(fluent).value_at(self.now));
            if self.ground.is_number(fluent) {
                state.values.insert(atom, value);
            } else if value == 1.0 {
                state.facts.insert(atom);
            } else {
                state.facts.remove(&atom);
            }
        }
        state
    }

    fn own_objects(&self) -> BTreeSet<Name> {
        let mut own = BTreeSet::new();
        self.goal.visit_fluents(&mut |fluent| own.extend(self.ground.atom(fluent).args));
        own
    }

    /// Robots that the goal names or that have its objects, and of each kind those that are free first.
    fn crew(&self, state: &WorldState, own: &BTreeSet<Name>, extent: Extent) -> Vec<RobotId> {
        let ground = self.ground;
        let mut crew = Set::from_iter(own.iter().filter_map(|name| self.robot(name)));
        crew.extend(self.robots.into_iter().flatten().take(1));
        // Robots are of one kind if they are in the same state, apart from their places and from the sizes of numbers.
        let mut traits: BTreeMap<RobotId, BTreeSet<(&Name, Vec<&Name>)>> = BTreeMap::new();
        let amounts = state.values.iter().filter(|(_, value)| **value != 0.0).map(|(atom, _)| atom);
        for atom in state.facts.iter().chain(amounts) {
            let Some(robot) = atom.args.iter().find_map(|name| self.robot(name)) else { continue };
            let fluent = ground.known_fluent(atom);
            if fluent.is_some_and(|fluent| ground.is_place(fluent)) {
                continue;
            }
            if fluent.is_some() && atom.args.iter().any(|name| own.contains(name)) {
                crew.insert(robot);
            }
            let others = atom.args.iter().filter(|name| self.robot(name).is_none());
            traits.entry(robot).or_default().insert((&atom.predicate, others.collect()));
        }
        let mut robots = Vec::from_iter(ground.robots.ids());
        robots.sort_by_key(|&robot| self.timelines.free_from(robot));
        let mut kinds = Map::default();
        let mut ranked = Vec::new();
        for robot in robots {
            let slots = Vec::from_iter(ground.schemas.values().map(|schema| {
                let fits = |slot: &usize| {
                    schema.parameters[*slot].objects.binary_search(&ground.robots[robot]).is_ok()
                        && (*slot > 0 || schema.is_skill_of[robot] && !schema.is_equipment)
                };
                (0..schema.parameters.len()).filter(fits).count()
            }));
            let needed = slots.iter().copied().fold(1, usize::max) + usize::from(extent == Extent::Wide);
            let of_type: &mut usize = kinds.entry((slots.clone(), None)).or_default();
            *of_type += 1;
            let of_type = *of_type;
            let of_kind = kinds.entry((slots, Some(traits.get(&robot)))).or_default();
            *of_kind += 1;
            if of_type <= needed || *of_kind <= needed && (extent == Extent::Wide || *of_kind == 1) {
                ranked.push((of_type, robot));
            }
        }
        ranked.sort_by_key(|(rank, _)| *rank);
        crew.into_iter()
            .chain(ranked.into_iter().map(|(_, robot)| robot))
            .collect::<Set<_>>()
            .into_iter()
            .take(MOST_ROBOTS)
            .collect()
    }

    /// The objects that the problem leaves out.
    fn absent(
        &self,
        state: &WorldState,
        own: &BTreeSet<Name>,
        crew: &[RobotId],
        extent: Extent,
    ) -> BTreeSet<Name> {
        let types = BTreeMap::from_iter(self.task.objects.iter().map(|object| (&object.name, &object.types)));
        let foreign = self.foreign.iter().map(|&object| self.name(object));
        let mut absent =
            BTreeSet::from_iter(foreign.filter(|name| extent != Extent::Wide && !own.contains(*name)));
        for atom in state.facts.iter().chain(state.values.keys()) {
            // An object stays if it is linked to a robot, to this job or to its like, as a place is by a road.
            let is_near = atom.args.iter().any(|name| own.contains(name) || self.robot(name).is_some());
            for name in &atom.args {
                if is_near
                    || atom.args.iter().any(|other| other != name && types.get(other) == types.get(name))
                {
                    absent.remove(name);
                }
            }
        }
        for (robot, &object) in self.ground.robots.iter() {
            if crew.contains(&robot) {
                absent.remove(self.name(object))
            } else {
                absent.insert(self.name(object))
            };
        }
        absent.into_iter().filter(|name| types.contains_key(name)).cloned().collect()
    }

    /// The team's actions, each for the robots of the crew that have it. Adds the facts that say so to the state.
    fn domain(&self, crew: &[RobotId], extent: Extent, state: &mut WorldState) -> (Domain, Timing) {
        let (mut domain, mut timing) = (self.task.domain.clone(), self.task.timing.clone());
        domain.actions.retain(|action| !action.params.is_empty());
        for (action, schema) in domain.actions.iter_mut().zip(self.ground.schemas.values()) {
            let skill = Name::new(format!("lamma-can-{}", action.name));
            let params = vec![TypedName::new("robot", "object")];
            domain.predicates.push(Signature { name: skill.clone(), params, private_to: None });
            let able = crew.iter().filter(|&&robot| schema.is_skill_of[robot]);
            for &robot in able.take(if schema.is_equipment { 1 } else { crew.len() }) {
                state
                    .facts
                    .insert(GroundAtom::new(skill.clone(), [self.name(self.ground.robots[robot]).clone()]));
            }
            let params = &action.params;
            let is_able = ast::Condition::Atom(Atom {
                predicate: skill,
                args: vec![Term::Variable(params[0].name.clone())],
            });
            let rewrite = |condition: &mut ast::Condition, more: Option<&ast::Condition>| {
                let mut parts = condition.conjuncts();
                parts.retain(|part| extent != Extent::Work || !self.is_met_on_demand(part, params, schema));
                *condition = ast::Condition::And(parts.into_iter().chain(more).cloned().collect());
            };
            rewrite(&mut action.precondition, Some(&is_able));
            if let Some(durative) = timing.durative.iter_mut().find(|durative| durative.name == action.name) {
                rewrite(&mut durative.at_start, Some(&is_able));
                rewrite(&mut durative.over_all, None);
                rewrite(&mut durative.at_end, None);
            }
        }
        (domain, timing)
    }

    /// Whether a condition of an action says where one of its robots is, or asks for a step that encloses it.
    fn is_met_on_demand(&self, condition: &ast::Condition, params: &[TypedName], schema: &Schema) -> bool {
        let ast::Condition::Atom(atom) = condition else { return false };
        let Ok(symbol) = self.ground.names.symbol(&atom.predicate) else { return false };
        let is_robot = |term: &Term| {
            let slot =
                params.iter().position(|param| matches!(term, Term::Variable(name) if *name == param.name));
            slot.is_some_and(|slot| slot == 0 || self.ground.is_for_robots(&schema.parameters[slot]))
        };
        let encloses = |other: &Schema| {
            let has = |at: Moment, holds: bool| {
                other
                    .outcomes()
                    .any(|(own, atom, outcome)| *own == at && atom.symbol == symbol && outcome.moves(holds))
            };
            has(Moment::Start, true) && has(Moment::End, false)
        };
        self.ground.schemas.values().any(encloses)
            || matches!(self.ground.graph_key(symbol), Some(&[position]) if is_robot(&atom.args[position]))
    }

    fn condition(&self, condition: &Condition) -> ast::Condition {
        let all = |parts: &[Condition]| parts.iter().map(|part| self.condition(part)).collect();
        let constant = |value: f64| self.number(&Number::Constant(value));
        match *condition {
            Condition::All(ref parts) => ast::Condition::And(all(parts)),
            Condition::Any(ref parts) => ast::Condition::Or(all(parts)),
            Condition::Compare(by, ref number) => {
                ast::Condition::Compare(by, self.number(number), constant(0.0))
            }
            Condition::Within(fluent, range) if self.ground.is_number(fluent) => {
                let bounds =
                    [(ast::Comparison::GreaterEqual, range.low), (ast::Comparison::LessEqual, range.high)];
                let compare = |(by, bound)| {
                    ast::Condition::Compare(by, self.number(&Number::Fluent(fluent)), constant(bound))
                };
                ast::Condition::And(
                    bounds.into_iter().filter(|(_, bound)| bound.is_finite()).map(compare).collect(),
                )
            }
            Condition::Within(fluent, range) => {
                let (predicate, args) = self.terms(fluent);
                let atom = ast::Condition::Atom(Atom { predicate, args });
                if range.contains(1.0) { atom } else { ast::Condition::Not(Box::new(atom)) }
            }
        }
    }

    fn number(&self, number: &Number) -> NumericExpr {
        match number {
            Number::Constant(value) => NumericExpr::Number(Decimal(value.to_string())),
            // No goal has it.
            Number::Duration => self.number(&Number::Constant(0.0)),
            Number::Fluent(fluent) => {
                let (function, args) = self.terms(*fluent);
                NumericExpr::Function(FunctionTerm { function, args })
            }
            Number::Operation(op, operands) => {
                NumericExpr::Operation(*op, operands.iter().map(|it| self.number(it)).collect())
            }
        }
    }

    fn terms(&self, fluent: Fluent) -> (Name, Vec<Term>) {
        let atom = self.ground.atom(fluent);
        (atom.predicate, atom.args.into_iter().map(Term::Constant).collect())
    }
}
