//! The work steps of a plan for one job, and their division into subjobs.
//!
//! A *chain* is a bid without its travel. It is replayed in a [`Sandbox`] to learn what each step changes, and then cut
//! into [`Part`]s. Each part becomes a *subjob*, which the scheduler gives to one robot. An *excerpt* is the part of
//! the world that the bidder was shown, and a *mark* is a lasting fact that arriving at a place brings about.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::Outline;
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Outcome;
use lamma_planner::{GroundAct, GroundAction, Literal};
use lamma_structure::{Place, RobotId, compared};

use super::analysis::{Analysis, Goal};
use super::outline::Excerpt;
use super::robot_states::tolerated_states;
use super::sandbox::{Delta, Sandbox};
use super::unfit::Unfit;

/// What a robot does for a job, apart from getting there.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Work {
    Act(GroundAct),
    /// Arriving is all the work: it leaves a mark, or brings a load.
    Visit(Place),
}

/// The steps for one job, each with its robot.
#[derive(Clone, Debug, Default)]
pub(crate) struct Chain {
    pub(super) steps: Vec<(RobotId, Work)>,
    /// How long the plan takes, travel included, or what it costs.
    pub cost: f64,
    /// For steps that are kept from the last plan: their positions in it.
    pub(super) kept: Vec<usize>,
}

/// A step as it was replayed.
#[derive(Clone)]
pub(super) struct Replayed {
    /// `None` for a visit.
    pub action: Option<GroundAction>,
    pub deltas: Vec<Delta>,
    /// The actor, and then the robots that take part.
    pub robots: Vec<RobotId>,
}

/// The name of a step's action, for a message.
pub(super) fn action_of(step: Option<&Replayed>) -> Name {
    let action = step.and_then(|step| step.action.as_ref());
    action.map_or_else(|| Name::new("a move"), |action| action.act.action.clone())
}

/// Steps of a chain that stay with one robot.
pub(super) struct Part {
    pub robot: RobotId,
    pub steps: Vec<usize>,
    /// Whether another robot could take over between two of the steps.
    pub is_divisible: bool,
}

/// A shared fact or number that one step takes and the same or a later one gives back.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Hold {
    pub resource: GroundAtom,
    pub taken: usize,
    pub given: usize,
}

impl Chain {
    /// The chain of a plan for an excerpt; `None` if the plan names an unknown robot or way.
    pub fn of(analysis: &Analysis<'_>, excerpt: &Excerpt, goal: &Goal, acts: &[GroundAct]) -> Option<Chain> {
        let mut chain = Chain::default();
        let wanted = goal.lot.ground.literals();
        let mut reached = BTreeMap::new();
        for act in acts {
            if let Some(way) = Outline::way_of(&act.action) {
                let &(robot, place) = excerpt.targets.get(way)?;
                reached.insert(robot, place);
                chain.cost += excerpt.outline.ways[way].cost;
                if analysis.marks(robot, place).iter().any(|mark| wanted.contains(&mark)) {
                    chain.steps.push((robot, Work::Visit(place)));
                }
                continue;
            } else if analysis.is_turn(act) {
                continue;
            }
            let robot = analysis.robot(act.args.first()?)?;
            let action = analysis.action(act, robot)?;
            let objective = &analysis.model.objective;
            let ticks = analysis.world.ticks(&action, analysis.world.state).unwrap_or(0);
            chain.cost += objective.cost(&action) + objective.time * analysis.map.clock.units(ticks);
            if !analysis.is_on_the_way(act) {
                let here = || reached.get(&robot).copied().or(analysis.map.starts[robot]);
                chain.push(analysis, goal, robot, act.clone(), here);
            }
        }
        Some(chain)
    }

    /// Adds an act, and before it the visit that it may need. `here` says where the robot does it.
    pub(super) fn push(
        &mut self,
        analysis: &Analysis<'_>,
        goal: &Goal,
        robot: RobotId,
        act: GroundAct,
        here: impl FnOnce() -> Option<Place>,
    ) {
        if analysis.needs_visit(goal, &act, robot) {
            self.steps.extend(here().map(|place| (robot, Work::Visit(place))));
        }
        self.steps.push((robot, Work::Act(act)));
    }

    /// Its acts, without the visits.
    pub fn acts(&self) -> impl Iterator<Item = &GroundAct> {
        self.steps.iter().filter_map(|(_, work)| match work {
            Work::Act(act) => Some(act),
            Work::Visit(_) => None,
        })
    }

    /// The robots that act in it.
    pub fn robots(&self) -> BTreeSet<RobotId> {
        self.steps.iter().map(|(robot, _)| *robot).collect()
    }

    /// Does the steps in the sandbox; `None` if one fails or the goal is missed. The sandbox is not restored.
    pub(super) fn replay(
        &self,
        analysis: &Analysis<'_>,
        sandbox: &mut Sandbox<'_>,
        goal: &Goal,
    ) -> Option<Vec<Replayed>> {
        let steps = self.steps.iter().map(|(robot, work)| replay(analysis, sandbox, *robot, work));
        let steps = steps.collect::<Option<Vec<_>>>()?;
        (!steps.is_empty() && goal.lot.holds(analysis.model, &sandbox.state)).then_some(steps)
    }
}

/// Does one step of a robot in the sandbox.
pub(super) fn replay(
    analysis: &Analysis<'_>,
    sandbox: &mut Sandbox<'_>,
    robot: RobotId,
    work: &Work,
) -> Option<Replayed> {
    match work {
        Work::Act(act) => {
            let action = analysis.action(act, robot)?;
            let partners = action.act.args[1..].iter().filter_map(|arg| analysis.robot(arg));
            let robots = [robot].into_iter().chain(partners.filter(|&partner| partner != robot)).collect();
            Some(Replayed { deltas: sandbox.apply(&action)?, action: Some(action), robots })
        }
        Work::Visit(place) => {
            let start = sandbox.log.len();
            sandbox.bring_loads(robot, *place);
            for mark in analysis.marks(robot, *place) {
                if sandbox.state.facts.contains(&mark.atom) != mark.holds {
                    sandbox.redo(&Delta::of(mark));
                }
            }
            Some(Replayed { action: None, deltas: sandbox.log[start..].to_vec(), robots: vec![robot] })
        }
    }
}

/// The shared facts and numbers that these steps take and give back. Taking may make a fact true or false.
pub(super) fn holds(analysis: &Analysis<'_>, steps: &[&Replayed]) -> Vec<Hold> {
    let mut holds: Vec<Hold> = Vec::new();
    for (taken, step) in steps.iter().enumerate() {
        let Some(action) = &step.action else { continue };
        let mut read: BTreeSet<GroundAtom> = compared(&action.precondition).collect();
        read.extend(action.precondition.literals().into_iter().map(|literal| literal.atom.clone()));
        for effect in &action.effects {
            let (Outcome::Literal(Literal { atom, .. }) | Outcome::Assign(_, atom, _)) = &effect.outcome;
            let is_known = holds.iter().any(|hold| hold.resource == *atom && hold.given >= taken);
            if is_known || !analysis.is_shared(atom) || !read.contains(atom) {
                continue;
            }
            let change = |step: &Replayed| {
                step.deltas.iter().find(|delta| delta.atom == *atom).map(|delta| (delta.before, delta.after))
            };
            let given = match change(step) {
                None => Some(taken),
                Some((before, _)) => (taken + 1..steps.len())
                    .find(|&at| change(steps[at]).is_some_and(|(_, after)| after == before)),
            };
            holds.extend(given.map(|given| Hold { resource: atom.clone(), taken, given }));
        }
    }
    holds
}

/// Cuts a chain into parts. A robot's part ends where the robot is as it was before and holds nothing, if another
/// robot's step comes next or the robot cannot move.
///
/// It fails if a robot is left changed, with another tool for example: then jobs depend on their order in a way that the
/// scheduler does not know. The [`tolerated_states`] are the exception. The `carrier` holds the job's object at the start.
pub(super) fn parts(
    analysis: &Analysis<'_>,
    goal: &Goal,
    steps: &[Replayed],
    carrier: Option<RobotId>,
) -> Result<Vec<Part>, Unfit> {
    let holds = holds(analysis, &Vec::from_iter(steps));
    let wanted = goal.lot.ground.literals();
    let mut parts: Vec<Part> = Vec::new();
    // For each robot: its latest part, and its facts that are not as they were.
    let mut open: BTreeMap<RobotId, (usize, BTreeSet<&GroundAtom>)> = BTreeMap::new();
    let mut carrier = carrier;
    for (at, step) in steps.iter().enumerate() {
        for &robot in &step.robots {
            let is_bound = open.get(&robot).is_some_and(|(part, changed)| {
                let last = parts[*part].steps[parts[*part].steps.len() - 1];
                let is_its = |step: usize| steps[step].robots.contains(&robot);
                let holding = holds.iter().any(|hold| {
                    (hold.taken..hold.given).contains(&last) && is_its(hold.taken) && is_its(hold.given)
                });
                !changed.is_empty() || carrier == Some(robot) || holding
            });
            let has_last_step = open
                .get(&robot)
                .is_some_and(|(part, _)| parts[*part].steps.last().is_some_and(|last| last + 1 == at));
            let goes_on = is_bound || has_last_step && analysis.map.is_mobile(robot);
            if !goes_on {
                open.insert(robot, (parts.len(), BTreeSet::new()));
                parts.push(Part { robot, steps: Vec::new(), is_divisible: false });
            }
            let (part, changed) = open.entry(robot).or_default();
            parts[*part].steps.push(at);
            parts[*part].is_divisible |= goes_on && !is_bound;
            let own =
                step.deltas.iter().filter(|delta| !delta.is_number && analysis.is_own(&delta.atom, robot));
            let mut lets_go = false;
            for Delta { atom, after, .. } in own {
                lets_go |= *after == 0.0 && atom.args.iter().any(|arg| goal.things.contains(arg));
                let is_progress = wanted.iter().any(|literal| literal.atom.predicate == atom.predicate);
                if !is_progress && !analysis.map.roles.is_monotone(&atom.predicate) && !changed.remove(atom) {
                    changed.insert(atom);
                }
            }
            if lets_go && carrier == Some(robot) {
                carrier = None;
                *changed = BTreeSet::new();
            }
        }
    }
    let is_named = |robot: RobotId| goal.lot.objects.contains(analysis.name(robot));
    let unnamed = open.iter().filter(|(robot, _)| !is_named(**robot));
    let mut left = Vec::from_iter(unnamed.flat_map(|(_, (_, changed))| changed.iter().copied()));
    if !left.is_empty() {
        let tolerated = tolerated_states(analysis, std::slice::from_ref(goal));
        left.retain(|atom| !tolerated.contains(&atom.predicate));
    }
    let Some(&atom) = left.first() else { return Ok(parts) };
    let cause = steps.iter().rfind(|step| step.deltas.iter().any(|delta| delta.atom == *atom));
    Err(Unfit::RobotLeftChanged { action: action_of(cause), predicate: atom.predicate.clone() })
}
