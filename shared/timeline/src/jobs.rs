//! Cuts goals into jobs by their causal structure.

use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::variables::Shape;
use crate::ids::{Fluent, JobId, Map, RobotId, Set, Table, VariableId};
use crate::task::Task;
use crate::value::{Change, Range, Ticks};

/// No more parts than this stay together.
const MOST_PARTS: usize = 8;
/// A numeric goal is split into at most so many jobs.
const MOST_INCREMENTS: f64 = 256.0;

/// A part of the goal that one robot bids for.
#[derive(Clone, Debug)]
pub(crate) struct Job {
    pub goal: Condition,
    /// What leaving it open costs. `None` if it is required.
    pub penalty: Option<Ticks>,
    /// The job takes a number so much nearer to the goal. Other jobs with the same goal do the rest.
    pub increment: Option<f64>,
    /// The variables of things that the goal gives a value.
    pub claims: Vec<VariableId>,
    /// The robot whose final place or state the goal is. Such a job comes after the robot's others.
    pub parks: Option<RobotId>,
    /// Jobs that are planned before this one. The search finds more.
    pub predecessors: Vec<JobId>,
}

pub(crate) fn cut(task: &Task, ground: &mut Grounder) -> Table<JobId, Job> {
    let mut jobs = Table::default();
    let mut required = Vec::new();
    for (goal, condition) in task.goals.iter().zip(ground.goals.clone()) {
        match goal.penalty {
            Some(penalty) => {
                let parts = ordered(ground, condition.conjuncts().to_vec());
                jobs.push(Job { penalty: Some(ground.cost(penalty)), ..job(ground, parts) });
            }
            None => required.extend_from_slice(condition.conjuncts()),
        }
    }
    let mut landmarks = Map::default();
    for parts in grouped(ground, required) {
        let job = job(ground, parts);
        if let Some((count, amount)) = increments(ground, &job.goal) {
            for _ in 0..count {
                jobs.push(Job { increment: Some(amount), ..job.clone() });
            }
            continue;
        }
        let fact = fact_of(&job.goal);
        let id = jobs.push(job);
        landmarks.extend(fact.map(|fact| (fact, id)));
    }
    add_landmarks(ground, &mut jobs, landmarks);
    jobs
}

fn job(ground: &Grounder, mut parts: Vec<Condition>) -> Job {
    let goal = if parts.len() == 1 { parts.remove(0) } else { Condition::All(parts) };
    let (own, claims): (Vec<_>, Vec<_>) = prescribed(ground, &goal)
        .into_iter()
        .partition(|&variable| ground.variables.all[variable].robot.is_some());
    let parks = own.first().and_then(|&variable| ground.variables.all[variable].robot);
    Job { goal, penalty: None, increment: None, claims, parks, predecessors: Vec::new() }
}

fn fact_of(condition: &Condition) -> Option<Fluent> {
    if let Condition::Within(fluent, Range::TRUE) = condition { Some(*fluent) } else { None }
}

/// The variables to which a condition gives a value, whichever way it is met.
fn prescribed(ground: &Grounder, condition: &Condition) -> Vec<VariableId> {
    match condition {
        Condition::All(parts) => parts.iter().flat_map(|part| prescribed(ground, part)).collect(),
        Condition::Any(parts) => common(parts.iter().map(|part| prescribed(ground, part))),
        other => fact_of(other).and_then(|fact| ground.graph_variable(fact)).into_iter().collect(),
    }
}

fn common<T: PartialEq>(lists: impl Iterator<Item = Vec<T>>) -> Vec<T> {
    let intersection = |mut kept: Vec<T>, next: Vec<T>| {
        kept.retain(|item| next.contains(item));
        kept
    };
    lists.reduce(intersection).unwrap_or_default()
}

/// The variables of things, as opposed to robots, that a fact is a value of.
fn things_of(ground: &Grounder, fact: Fluent) -> impl Iterator<Item = VariableId> {
    let is_thing = |&variable: &VariableId| ground.variables.all[variable].is_thing();
    // A fact's other variables are those of what it occupies, such as a machine.
    let count = if ground.graph_variable(fact).is_some() { 1 } else { usize::MAX };
    ground.fluents[fact].variables.iter().copied().take(count).find(is_thing).into_iter()
}

/// The variables of things that must have some value for a fact without a variable to become true: an item is baked where
/// it is in an oven.
fn premises(ground: &mut Grounder, part: &Condition) -> Vec<VariableId> {
    let Some(fact) = fact_of(part).filter(|&fact| ground.graph_variable(fact).is_none()) else {
        return Vec::new();
    };
    let changers = ground.sample_changers(fact, true);
    common(changers.iter().map(|operator| {
        let facts = operator.needs.iter().filter(|need| need.range == Range::TRUE);
        facts.flat_map(|need| things_of(ground, need.fluent)).collect()
    }))
}

/// What is done to a thing comes before where it ends up.
fn ordered(ground: &mut Grounder, mut parts: Vec<Condition>) -> Vec<Condition> {
    parts.sort_by_cached_key(|part| premises(ground, part).is_empty());
    parts
}

/// Parts stay together if one prescribes a variable that the other has to change.
fn grouped(ground: &mut Grounder, parts: Vec<Condition>) -> Vec<Vec<Condition>> {
    let mut owners: Map<VariableId, usize> = Map::default();
    for (index, part) in parts.iter().enumerate() {
        let of_fact = fact_of(part).into_iter().flat_map(|fact| things_of(ground, fact));
        for variable in of_fact.chain(prescribed(ground, part)) {
            owners.entry(variable).or_insert(index);
        }
    }
    let mut groups = vec![Vec::new(); parts.len()];
    for (index, part) in parts.into_iter().enumerate() {
        let mut owning =
            premises(ground, &part).into_iter().filter_map(|variable| owners.get(&variable).copied());
        let group = owning.find(|&owner| groups[owner].len() < MOST_PARTS).unwrap_or(index);
        groups[group].push(part);
    }
    groups.retain(|group| !group.is_empty());
    groups.into_iter().map(|group| if group.len() > 1 { ordered(ground, group) } else { group }).collect()
}

/// Into how many jobs a numeric goal is split, and what each adds. `None` unless it takes several steps.
fn increments(ground: &mut Grounder, goal: &Condition) -> Option<(usize, f64)> {
    let &Condition::Within(fluent, range) = goal else { return None };
    let initial = ground.fluents[fluent].initial;
    let missing = if initial < range.low { range.low - initial } else { (range.high - initial).min(0.0) };
    let changers = ground.sample_changers(fluent, missing > 0.0);
    let writes = changers.iter().flat_map(|operator| &operator.writes).filter(|write| write.fluent == fluent);
    let amounts = writes
        .map(|write| if let Change::Shift(amount) = write.change { amount.abs() } else { f64::INFINITY });
    let amount = amounts.reduce(f64::max).filter(|amount| *amount > 0.0)?;
    let steps = (missing.abs() / amount).ceil();
    let steps_per_job = (steps / MOST_INCREMENTS).ceil();
    (steps > 1.0)
        .then(|| ((steps / steps_per_job).ceil() as usize, (amount * steps_per_job).copysign(missing)))
}

/// A fact that a job cannot do without, and that stays true, is a job of its own: one step of a chain.
fn add_landmarks(ground: &mut Grounder, jobs: &mut Table<JobId, Job>, mut known: Map<Fluent, JobId>) {
    let mut next = 0;
    while let Some((&fact, &id)) = known.get_index(next) {
        next += 1;
        if ground.graph_variable(fact).is_some() || ground.fluents[fact].initial == 1.0 {
            continue;
        }
        let changers = ground.changers(fact, true);
        let needed = common(changers.iter().map(|operator| {
            let facts = operator
                .needs
                .iter()
                .filter(|need| need.range == Range::TRUE && operator.required(need).is_some());
            facts.map(|need| need.fluent).collect()
        }));
        for landmark in Set::from_iter(needed) {
            let goal = Condition::Within(landmark, Range::TRUE);
            let info = &ground.fluents[landmark];
            let is_lasting = info.initial == 0.0 && !info.is_timed && !ground.can_change(landmark, false);
            // What a robot must know or carry, or a thing must have undergone, is left to the job that needs it.
            let moves_thing = premises(ground, &goal)
                .into_iter()
                .any(|variable| ground.variables.all[variable].shape == Shape::Graph);
            if is_lasting && landmark != fact && ground.robot_in(landmark).is_none() && !moves_thing {
                let earlier = *known.entry(landmark).or_insert_with(|| jobs.push(job(ground, vec![goal])));
                jobs[id].predecessors.push(earlier);
            }
        }
    }
}
