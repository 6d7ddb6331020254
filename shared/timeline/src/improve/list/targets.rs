//! What list scheduling works on: the open jobs, with the goals set apart that are best reached last.

use lamma_pddl::ast::{ArithmeticOp, Comparison};

use crate::ground::Grounder;
use crate::ground::condition::{Condition, Number};
use crate::ground::lifted::{Formula, Outcome, Term};
use crate::ground::operator::Operator;
use crate::ids::{Fluent, JobId, Map, Object, Set, Symbol, Table};
use crate::jobs::Job;
use crate::plan::timelines::Timelines;
use crate::value::{Change, Range};

/// A goal without its objects: each predicate or function, whether it is to be high, and which objects it has.
type Shape = Vec<(Symbol, bool, Vec<Option<usize>>)>;

pub(super) struct Target {
    /// One, or all increments of a total.
    pub jobs: Vec<JobId>,
    pub goal: Condition,
    /// Targets of one kind share their patterns.
    pub kind: usize,
    pub objects: Vec<Object>,
    /// The targets that are planned before it.
    pub after: Vec<usize>,
    pub form: Form,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Form {
    Once,
    /// A number that rounds add to. So much is missing at first.
    Total(f64),
    /// Other work needs it undone, as it needs a scaffold that must be gone in the end. It is reached after that work.
    Deferred,
}

/// For the open jobs that are required and are no robot's last.
pub(super) fn targets(
    ground: &mut Grounder,
    timelines: &Timelines,
    jobs: &Table<JobId, Job>,
    open: &[JobId],
) -> Vec<Target> {
    let mut successors: Map<JobId, Set<JobId>> = Map::default();
    for &job in open.iter().filter(|&&job| !jobs[job].is_landmark) {
        let mut chain = vec![job];
        while let Some(later) = chain.pop() {
            for &earlier in jobs[later].predecessors.iter().filter(|&&earlier| jobs[earlier].is_landmark) {
                let known = successors.entry(earlier).or_default();
                if known.len() < 2 && known.insert(job) {
                    chain.push(earlier);
                }
            }
        }
    }
    // A step of a chain that leads to one job only is in that job's pattern.
    let is_inner = |job: JobId| {
        jobs[job].is_part || jobs[job].is_landmark && successors.get(&job).is_none_or(|all| all.len() < 2)
    };
    let mut kinds: Set<Shape> = Set::default();
    let mut targets: Vec<Target> = Vec::new();
    let mut first_targets: Map<JobId, usize> = Map::default();
    for &id in
        open.iter().filter(|&&id| jobs[id].penalty.is_none() && jobs[id].parks.is_none() && !is_inner(id))
    {
        let job = &jobs[id];
        let is_sibling = |last: &&mut Target| {
            job.increment.is_some() && last.goal == job.goal && jobs[last.jobs[0]].follows == job.follows
        };
        if let Some(total) = targets.last_mut().filter(is_sibling) {
            total.jobs.push(id);
            first_targets.insert(id, targets.len() - 1);
            continue;
        }
        let is_free = job.is_lasting
            && job.followers.is_empty()
            && job.follows.iter().all(|&other| jobs[other].is_part);
        let (deferred, others): (Vec<_>, Vec<_>) = job
            .goal
            .conjuncts()
            .iter()
            .cloned()
            .partition(|part| is_free && is_deferred(ground, timelines, part));
        let mut own = Vec::new();
        for (mut parts, is_deferred) in [(others, false), (deferred, true)] {
            let goal = match parts.len() {
                0 => continue,
                1 => parts.remove(0),
                _ => Condition::All(parts),
            };
            let form = if is_deferred {
                Form::Deferred
            } else {
                total(ground, timelines, &goal).map_or(Form::Once, Form::Total)
            };
            let objects = Vec::from_iter(objects(ground, &goal));
            let mut shape = Shape::new();
            add_shape(ground, timelines, &goal, &objects, &mut shape);
            first_targets.entry(id).or_insert(targets.len());
            targets.push(Target {
                jobs: vec![id],
                goal,
                kind: kinds.insert_full(shape).0,
                objects,
                after: own.clone(),
                form,
            });
            own.push(targets.len() - 1);
        }
    }
    // Insertion plans a goal that holds before the jobs that undo it. Here it comes after them, and none waits for it.
    first_targets.retain(|_, &mut index| targets[index].form != Form::Deferred);
    for target in &mut targets {
        let mut earlier = Set::from_iter(jobs[target.jobs[0]].predecessors.iter().copied());
        let mut next = 0;
        while let Some(&job) = earlier.get_index(next) {
            next += 1;
            match first_targets.get(&job) {
                Some(&index) => target.after.push(index),
                None => earlier.extend(&jobs[job].predecessors),
            }
        }
    }
    targets
}

/// Before a pass has shown who needs a deferred target undone: the targets that are about one of its objects, if any is.
/// What the first pass leaves lying about would otherwise be pushed aside on demand, and end up in the examples.
pub(super) fn likely_users(ground: &Grounder, deferred: &Target, targets: &[Target]) -> Option<Vec<usize>> {
    // What a way is made of also serves the jobs beyond it.
    let mut is_way = false;
    deferred
        .goal
        .visit_fluents(&mut |fluent| is_way |= is_read_by_move(ground, ground.fluents[fluent].symbol));
    if deferred.form != Form::Deferred || is_way {
        return None;
    }
    let is_near = |other: &Target| {
        other.form != Form::Deferred && other.objects.iter().any(|object| deferred.objects.contains(object))
    };
    let users = Vec::from_iter((0..targets.len()).filter(|&index| is_near(&targets[index])));
    (!users.is_empty()).then_some(users)
}

/// Whether a predicate is read by an action that takes its robot from one fact of another predicate to the next.
fn is_read_by_move(ground: &Grounder, symbol: Symbol) -> bool {
    ground.schemas.values().any(|schema| {
        let of_actor = |is_up: bool| {
            let outcomes = schema.outcomes().filter(move |(_, atom, outcome)| {
                matches!(outcome, Outcome::Fact(holds) if *holds == is_up)
                    && atom.args.contains(&Term::Slot(0))
            });
            outcomes.map(|(_, atom, _)| atom)
        };
        let is_move =
            of_actor(true).any(|to| of_actor(false).any(|from| from.symbol == to.symbol && from != to));
        let mut is_read = false;
        schema.visit_read_symbols(&mut |other| is_read |= other == symbol);
        is_move && is_read
    })
}

/// Whether other work may have to undo a goal: it holds already, or some step needs the opposite and leaves it so.
fn is_deferred(ground: &mut Grounder, timelines: &Timelines, goal: &Condition) -> bool {
    let &Condition::Within(fluent, range) = goal else { return false };
    if range.contains(timelines.final_value(fluent)) {
        return ground.can_change(fluent, true) && ground.can_change(fluent, false);
    }
    let symbol = ground.fluents[fluent].symbol;
    let rivals = if range == Range::TRUE { ground.rival_symbols(fluent) } else { Vec::new() };
    ground.schemas.values().any(|schema| {
        schema.conditions.iter().any(|(_, formula)| {
            let Formula::Literal(atom, holds) = formula else { return false };
            let is_opposite = if atom.symbol == symbol {
                *holds != range.contains(1.0)
            } else {
                *holds && rivals.contains(&atom.symbol)
            };
            is_opposite
                && schema
                    .outcomes()
                    .all(|(_, changed, _)| changed.symbol != atom.symbol && changed.symbol != symbol)
        })
    })
}

/// What is missing of a goal that steps add to.
fn total(ground: &Grounder, timelines: &Timelines, goal: &Condition) -> Option<f64> {
    let mut is_shifted = false;
    goal.visit_fluents(&mut |fluent| is_shifted |= ground.is_shifted(ground.fluents[fluent].symbol));
    missing(timelines, goal).filter(|_| is_shifted)
}

/// How far a numeric goal is from holding. `None` for other goals.
pub(super) fn missing(timelines: &Timelines, goal: &Condition) -> Option<f64> {
    match goal {
        Condition::Within(fluent, range) => Some(range.distance(timelines.final_value(*fluent))),
        Condition::Compare(by, number) => {
            Some(Range::compared(*by, 0.0).distance(final_value(timelines, number)))
        }
        Condition::All(_) | Condition::Any(_) => None,
    }
}

/// That a total is nearer to its goal than it is now.
pub(super) fn one_round(timelines: &Timelines, goal: &Condition) -> Condition {
    match goal {
        &Condition::Within(fluent, range) => {
            let value = timelines.final_value(fluent);
            let nearer = Range::beyond(value, value < range.low);
            Condition::Within(
                fluent,
                Range { low: nearer.low.min(range.low), high: nearer.high.max(range.high) },
            )
        }
        Condition::Compare(by, number) => {
            let value = final_value(timelines, number);
            let by = if Range::compared(*by, 0.0).is_above(value) {
                Comparison::Greater
            } else {
                Comparison::Less
            };
            Condition::Compare(
                by,
                Number::Operation(ArithmeticOp::Subtract, vec![number.clone(), Number::Constant(value)]),
            )
        }
        other => other.clone(),
    }
}

fn final_value(timelines: &Timelines, number: &Number) -> f64 {
    number.evaluate(&|fluent| timelines.final_value(fluent), 0.0, &mut Vec::new())
}

/// The objects that a goal is about, whichever way it is met.
fn objects(ground: &Grounder, goal: &Condition) -> Set<Object> {
    let args = |fluent: Fluent| Set::from_iter(ground.fluents[fluent].args.iter().copied());
    let common = |all: Vec<Set<Object>>| all.into_iter().reduce(|a, b| &a & &b).unwrap_or_default();
    match goal {
        Condition::Within(fluent, _) => args(*fluent),
        Condition::All(parts) => parts.iter().flat_map(|part| objects(ground, part)).collect(),
        Condition::Any(parts) => common(parts.iter().map(|part| objects(ground, part)).collect()),
        Condition::Compare(..) => {
            let mut all = Vec::new();
            goal.visit_fluents(&mut |fluent| all.push(args(fluent)));
            common(all)
        }
    }
}

fn add_shape(
    ground: &Grounder,
    timelines: &Timelines,
    goal: &Condition,
    objects: &[Object],
    shape: &mut Shape,
) {
    let mut add = |fluent: Fluent, is_up: bool| {
        let info = &ground.fluents[fluent];
        let positions = info.args.iter().map(|arg| objects.iter().position(|object| object == arg));
        let part = (info.symbol, is_up, positions.collect());
        if !shape.contains(&part) {
            shape.push(part);
        }
    };
    match goal {
        &Condition::Within(fluent, range) => add(fluent, range.is_above(timelines.final_value(fluent))),
        Condition::Compare(..) => goal.visit_fluents(&mut |fluent| add(fluent, true)),
        Condition::All(parts) | Condition::Any(parts) => {
            parts.iter().for_each(|part| add_shape(ground, timelines, part, objects, shape));
        }
    }
}

/// Whether a step undoes this part of a deferred goal, or relies on its being undone.
pub(super) fn uses(ground: &Grounder, operator: &Operator, fluent: Fluent, range: Range) -> bool {
    let undoes = |change: Change| match change {
        Change::Set(value) => !range.contains(value),
        Change::Shift(amount) => {
            if amount > 0.0 {
                range.high.is_finite()
            } else {
                range.low.is_finite()
            }
        }
    };
    let variables = &ground.fluents[fluent].variables;
    operator.writes.iter().any(|write| write.fluent == fluent && undoes(write.change))
        || operator.needs.iter().any(|need| {
            let is_opposite = if need.fluent == fluent {
                need.range.low > range.high || need.range.high < range.low
            } else {
                need.range == Range::TRUE
                    && range == Range::TRUE
                    && ground.fluents[need.fluent].variables.iter().any(|it| variables.first() == Some(it))
            };
            is_opposite && operator.writes.iter().all(|write| write.fluent != need.fluent)
        })
}
