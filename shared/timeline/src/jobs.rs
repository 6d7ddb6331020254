//! Cuts goals into jobs by their causal structure.
//!
//! [`cut`] runs once, before insertion plans one job after the other. A *part* is a conjunct of a goal. A *variable* is
//! a group of facts of which at most one holds, such as the places of a tote, and a *thing* is an object other than a
//! robot. A *changer* is a ground action that changes a given fact or number.

use crate::ground::Grounder;
use crate::ground::condition::Condition;
use crate::ground::operator::Operator;
use crate::ground::variables::Shape;
use crate::ids::{Fluent, Id, JobId, Map, RobotId, Set, Table, VariableId};
use crate::task::Task;
use crate::value::{Change, Range, Ticks};

/// The most parts of a goal that stay together in one job.
const MOST_PARTS: usize = 8;
/// A numeric goal is split into at most so many jobs.
const MOST_INCREMENTS: f64 = 256.0;
/// No more landmarks are sought after this effort. A step of three robots has thousands of operators for each fact.
const MOST_FOR_LANDMARKS: u64 = 5_000_000;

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
    /// The predecessors whose goals must also be reached earlier in time than this job's.
    pub follows: Vec<JobId>,
    /// The jobs that have this one in their `follows`.
    pub followers: Vec<JobId>,
    /// Whether the goal must still hold at the end.
    pub is_lasting: bool,
    /// Whether it only prepares the job that follows it.
    pub is_part: bool,
    /// Whether it is no goal of the task, but a fact that other jobs cannot do without.
    pub is_landmark: bool,
    /// The robots that may reach the goal. `None` for all.
    pub robots: Option<Vec<RobotId>>,
    /// What the goal reads.
    pub fluents: Set<Fluent>,
    /// What the goals in `follows` read that need not last. This job may undo those goals, but only after they are
    /// reached.
    fluents_before: Set<Fluent>,
}

impl Job {
    /// A required job for any robot at any time.
    pub fn new(ground: &Grounder, goal: Condition) -> Self {
        let (own, claims): (Vec<_>, Vec<_>) = prescribed(ground, &goal)
            .into_iter()
            .partition(|&variable| ground.variables.all[variable].robot.is_some());
        let mut fluents = Set::default();
        goal.visit_fluents(&mut |fluent| fluents.extend([fluent]));
        Job {
            goal,
            penalty: None,
            increment: None,
            claims,
            parks: own.first().and_then(|&variable| ground.variables.all[variable].robot),
            predecessors: Vec::new(),
            follows: Vec::new(),
            followers: Vec::new(),
            is_lasting: true,
            is_part: false,
            is_landmark: false,
            robots: None,
            fluents,
            fluents_before: Set::default(),
        }
    }

    /// The same job with a goal that may be undone later. A robot that it sends somewhere goes on working.
    pub(crate) fn passing(self) -> Self {
        let robots = self.parks.map(|robot| vec![robot]).or(self.robots);
        Job { is_lasting: false, parks: None, claims: Vec::new(), robots, ..self }
    }

    pub(crate) fn allows(&self, robot: RobotId) -> bool {
        self.robots.as_ref().is_none_or(|robots| robots.contains(&robot))
    }

    pub(crate) fn is_changed_by(&self, operator: &Operator) -> bool {
        operator.writes.iter().any(|write| self.fluents.contains(&write.fluent))
    }

    /// Whether a step of this job has to wait for the goals that it follows.
    pub(crate) fn holds_back(&self, operator: &Operator) -> bool {
        self.is_changed_by(operator)
            || operator.writes.iter().any(|write| self.fluents_before.contains(&write.fluent))
    }
}

/// Has one job reach its goal after another.
pub(crate) fn order(jobs: &mut Table<JobId, Job>, earlier: JobId, later: JobId) {
    jobs[earlier].followers.push(later);
    let is_passing = !jobs[earlier].is_lasting && !jobs[earlier].is_part;
    let passing = if is_passing { jobs[earlier].fluents.clone() } else { Set::default() };
    let job = &mut jobs[later];
    job.fluents_before.extend(passing);
    job.follows.push(earlier);
    job.predecessors.push(earlier);
}

pub(crate) fn cut(task: &Task, ground: &mut Grounder) -> Table<JobId, Job> {
    let mut jobs = Table::default();
    let mut landmarks = Map::default();
    // For each goal, the jobs after which it is reached.
    let mut last_jobs: Vec<Vec<JobId>> = Vec::new();
    for (goal, condition) in task.goals.iter().zip(ground.goals.clone()) {
        let earlier = goal.after.iter().filter_map(|&index| last_jobs.get(index));
        let earlier = Vec::from_iter(earlier.flatten().copied());
        let robots = goal.robots.as_ref().map(|names| {
            let is_named = |&robot: &RobotId| names.contains(&task.robots[robot.index()].name);
            Vec::from_iter(ground.robots.ids().filter(is_named))
        });
        let is_free = goal.penalty.is_none() && earlier.is_empty() && robots.is_none();
        let mut own = Vec::new();
        for job in jobs_of(ground, &condition, goal.penalty) {
            let fact = fact_of(&job.goal).filter(|_| is_free);
            let job = Job { robots: robots.clone(), ..job };
            let id = jobs.push(if goal.is_lasting { job } else { job.passing() });
            landmarks.extend(fact.map(|fact| (fact, id)));
            for &other in &earlier {
                order(&mut jobs, other, id);
            }
            own.push(id);
        }
        last_jobs.push(if own.is_empty() { earlier } else { own });
    }
    add_landmarks(ground, &mut jobs, landmarks);
    jobs
}

fn jobs_of(ground: &mut Grounder, goal: &Condition, penalty: Option<f64>) -> Vec<Job> {
    let mut parts = goal.conjuncts().to_vec();
    for part in &mut parts {
        order_alternatives(ground, part);
    }
    if let Some(penalty) = penalty {
        let parts = ordered(ground, parts);
        return vec![Job { penalty: Some(ground.cost(penalty)), ..job(ground, parts) }];
    }
    let mut jobs = Vec::new();
    for parts in grouped(ground, parts) {
        let job = job(ground, parts);
        match increments(ground, &job.goal) {
            Some((count, amount)) => jobs.extend(vec![Job { increment: Some(amount), ..job }; count]),
            None => jobs.push(job),
        }
    }
    jobs
}

fn job(ground: &Grounder, mut parts: Vec<Condition>) -> Job {
    Job::new(ground, if parts.len() == 1 { parts.remove(0) } else { Condition::All(parts) })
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

/// The variables of things that must have some value for a fact or number without a variable to change: an item is baked
/// where it is in an oven.
fn premises(ground: &mut Grounder, part: &Condition) -> Vec<VariableId> {
    let &Condition::Within(fluent, range) = part else { return Vec::new() };
    if range == Range::TRUE && ground.graph_variable(fluent).is_some() {
        return Vec::new();
    }
    let changers = ground.sample_changers(fluent, range.is_above(ground.fluents[fluent].initial));
    common(changers.iter().map(|operator| {
        let facts = operator.needs.iter().filter(|need| need.range == Range::TRUE);
        facts.flat_map(|need| things_of(ground, need.fluent)).collect()
    }))
}

/// The other facts that come about with a fact, whichever step adds it.
fn by_products(ground: &mut Grounder, part: &Condition) -> Vec<Fluent> {
    let Some(fact) = fact_of(part) else { return Vec::new() };
    let changers = ground.sample_changers(fact, true);
    common(changers.iter().map(|operator| {
        let adds = operator.writes.iter().filter(|write| write.change == Change::ADD);
        adds.map(|write| write.fluent).filter(|&fluent| fluent != fact).collect()
    }))
}

/// What is done to a thing comes before where it ends up. A by-product of another part comes last: if putting an item
/// down anywhere marks it as delivered, a search for that mark would choose the wrong place.
fn ordered(ground: &mut Grounder, mut parts: Vec<Condition>) -> Vec<Condition> {
    if parts.len() < 2 {
        return parts;
    }
    let incidental = Vec::from_iter(parts.iter().flat_map(|part| by_products(ground, part)));
    parts.sort_by_cached_key(|part| {
        let is_incidental = fact_of(part).is_some_and(|fact| incidental.contains(&fact));
        (is_incidental, premises(ground, part).is_empty())
    });
    parts
}

/// Orders the conjunctions in a disjunction like the first of them. They mostly come from one `exists`, and are too many
/// to look at each.
fn order_alternatives(ground: &mut Grounder, condition: &mut Condition) {
    let Condition::Any(alternatives) = condition else { return };
    let Some(first) = alternatives.iter().find(|it| matches!(it, Condition::All(_))) else { return };
    let first = ordered(ground, first.conjuncts().to_vec());
    let symbol = |part: &Condition| match part {
        Condition::Within(fluent, _) => Some(ground.fluents[*fluent].symbol),
        _ => None,
    };
    for alternative in alternatives {
        if let Condition::All(parts) = alternative {
            parts.sort_by_key(|part| first.iter().position(|other| symbol(other) == symbol(part)));
        }
    }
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
    groups.into_iter().map(|group| ordered(ground, group)).collect()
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
        if ground.effort > MOST_FOR_LANDMARKS {
            return ground.forget_changers();
        } else if ground.graph_variable(fact).is_some() || ground.fluents[fact].initial == 1.0 {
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
                let earlier = *known
                    .entry(landmark)
                    .or_insert_with(|| jobs.push(Job { is_landmark: true, ..job(ground, vec![goal]) }));
                jobs[id].predecessors.push(earlier);
            }
        }
    }
}
