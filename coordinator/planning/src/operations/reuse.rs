//! Gives a job the recipes of another job of the same form, so that a large standing team need not bid for each order.
//!
//! A *recipe* is the work steps of a bid. Two jobs have the same *form* if their goals, and the kinds of fact about
//! their objects, differ only in the objects' names. A copied recipe is checked by the interpreter like any bid.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_planner::{GroundAct, GroundCondition};
use lamma_structure::{JobId, RobotId, requirements};

use super::analysis::{Analysis, Goal, conjuncts};
use super::catalogue::Catalogue;
use super::chain::{Chain, Work};

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Form<'a> {
    /// Each literal of the goal: its predicate, its value, and its arguments as positions in `objects`.
    literals: Vec<(&'a Name, bool, Vec<usize>)>,
    /// For each object of the goal: its types and, unless it is a place, the predicates of the facts about it.
    objects: Vec<(&'a [Name], Vec<&'a Name>)>,
}

/// The objects of a goal, in the order in which it first names them.
fn objects_of(goal: &Goal) -> Vec<&Name> {
    let mut objects = Vec::new();
    for arg in goal.lot.ground.literals().into_iter().flat_map(|literal| &literal.atom.args) {
        if !objects.contains(&arg) {
            objects.push(arg);
        }
    }
    objects
}

/// Whether two acts differ at most in their robots, and in what belongs to those.
fn is_same_work(analysis: &Analysis<'_>, one: &GroundAct, other: &GroundAct) -> bool {
    let is_same =
        |(a, b): (&Name, &Name)| a == b || analysis.owner(a).is_some() && analysis.owner(b).is_some();
    one.action == other.action && one.args.iter().zip(&other.args).all(is_same)
}

impl<'a> Catalogue<'a> {
    /// The jobs by their forms, without those that are tied to some robots or ask for more than facts.
    pub(crate) fn by_form(&self, jobs: &[JobId]) -> Vec<Vec<JobId>> {
        let mut classes: BTreeMap<Form<'a>, Vec<JobId>> = BTreeMap::new();
        for (form, job) in jobs.iter().filter_map(|&job| Some((self.form(job)?, job))) {
            classes.entry(form).or_default().push(job);
        }
        classes.into_values().collect()
    }

    fn form(&self, job: JobId) -> Option<Form<'a>> {
        let (analysis, goal) = (self.analysis, &self.goals[job]);
        let objects = objects_of(goal);
        let is_tied = goal.eligible.len() < analysis.members.len()
            || objects.iter().any(|object| analysis.owner(object).is_some())
            || !self.robots_near(job).is_empty();
        if is_tied {
            return None;
        }
        let literal = |part: &'a GroundCondition| {
            let GroundCondition::Literal(literal) = part else { return None };
            let args = literal.atom.args.iter().filter_map(|arg| objects.iter().position(|it| *it == arg));
            Some((&literal.atom.predicate, literal.holds, args.collect()))
        };
        let object = |object: &&Name| {
            let facts = if analysis.is_thing(object) { self.index.about(object) } else { &[] };
            (self.index.types_of(object), facts.iter().map(|fact| &fact.predicate).collect())
        };
        Some(Form {
            literals: conjuncts(&goal.lot.ground).into_iter().map(literal).collect::<Option<_>>()?,
            objects: objects.iter().map(object).collect(),
        })
    }

    /// Copies the first sample's recipes to the other jobs of its form, if copying also gives exactly what the robots
    /// have bid for the other samples. A job whose copies fail gets none, and is left to the robots.
    pub(crate) fn reuse(&mut self, samples: &[JobId], others: &[JobId]) {
        let Some((&first, rest)) = samples.split_first() else { return };
        if !rest.iter().all(|&sample| self.predicts(first, sample)) {
            return;
        }
        for &job in others {
            for chain in self.copies(first, job).unwrap_or_default() {
                // Robots that then have no recipe are asked as usual.
                let _refused = self.add(job, chain);
            }
        }
    }

    fn predicts(&mut self, template: JobId, job: JobId) -> bool {
        let Some(copies) = self.copies(template, job) else { return false };
        let is_same = |copy: &Chain, bid: &Chain| {
            copy.steps.len() == bid.steps.len()
                && copy.acts().zip(bid.acts()).all(|(a, b)| is_same_work(self.analysis, a, b))
        };
        let bids = || self.recipes[job].iter().map(|recipe| &recipe.chain);
        copies.iter().all(|copy| bids().any(|bid| is_same(copy, bid)))
            && bids().all(|bid| copies.iter().any(|copy| is_same(copy, bid)))
    }

    /// All recipes of the template, as chains for the job.
    fn copies(&mut self, template: JobId, job: JobId) -> Option<Vec<Chain>> {
        let goals = self.goals;
        let names =
            BTreeMap::from_iter(objects_of(&goals[template]).into_iter().zip(objects_of(&goals[job])));
        let renamed = |(robot, work): &(RobotId, Work)| {
            let Work::Act(act) = work else { return None };
            let args = act.args.iter().map(|arg| Name::clone(names.get(arg).unwrap_or(&arg)));
            Some((*robot, GroundAct { action: act.action.clone(), args: args.collect() }))
        };
        let mut copies = Vec::new();
        for recipe in 0..self.recipes[template].len() {
            let steps =
                self.recipes[template][recipe].chain.steps.iter().map(renamed).collect::<Option<_>>()?;
            let start = self.sandbox.log.len();
            let chain = self.fitted(&goals[job], steps);
            self.sandbox.roll_back(start);
            copies.push(chain?);
        }
        Some(copies)
    }

    /// Does one robot's acts in the sandbox, with the places and other objects that the goal's objects call for. `None`
    /// if the robot cannot get there, or has a choice that a bid would weigh, such as that of a station.
    fn fitted(&mut self, goal: &Goal, steps: Vec<(RobotId, GroundAct)>) -> Option<Chain> {
        let (analysis, robot) = (self.analysis, steps.first()?.0);
        let (mut chain, mut here) = (Chain::default(), analysis.map.starts[robot]);
        for (actor, act) in steps {
            // Any other step prepares something that this job may not need.
            let handles_goal = act.args.iter().any(|arg| goal.things.contains(arg));
            (actor == robot && handles_goal).then_some(())?;
            let acts = self.sandbox.instances(&act, robot, |arg| goal.lot.objects.contains(arg));
            acts.iter().all(|other| is_same_work(analysis, other, &acts[0])).then_some(())?;
            let mut actions = acts.iter().filter_map(|act| analysis.action(act, robot));
            let action = actions.find(|action| self.sandbox.apply(action).is_some())?;
            // The sandbox puts the robot wherever a step needs it, even off the map.
            let required = requirements(&action.precondition).into_iter().filter(|literal| literal.holds);
            for position in required.filter(|literal| analysis.traveller(&literal.atom).is_some()) {
                let place = analysis.place_in([position], robot)?;
                self.paths.to(analysis.map.graph_of[robot], place)(here.replace(place)?)?;
            }
            chain.steps.push((robot, Work::Act(action.act)));
        }
        Some(chain)
    }
}
