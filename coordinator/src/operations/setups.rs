//! Set-ups: steps that change only a state of their robot which work needs, such as its tool.
//!
//! A bid has the set-ups that lead from the bidder's initial state to its job. Once the scheduler has ordered a robot's
//! jobs, other set-ups are needed, so [`with_setups`] searches for them again before routing. A *stop* is a robot's
//! work at one place.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Effect, GroundAtom};
use lamma_planner::{GroundAction, Literal};
use lamma_structure::actions::has_actor;
use lamma_structure::{Interval, Join, Paths, Place, RobotId, Time, compared, requirements};

use super::analysis::{Analysis, Goal};
use super::stops::Stop;

/// The most instances of one set-up action, and the most states that are tried before one stop.
const MOST_INSTANCES: usize = 5_000;
const MOST_STATES: usize = 256;

/// A robot's facts that set-ups change.
type Setup = BTreeSet<GroundAtom>;

/// The actions that do nothing but change, and change back, facts of their robot that no goal asks for.
fn setup_actions<'a>(analysis: &Analysis<'a>, goals: &[Goal]) -> (Vec<&'a Action>, BTreeSet<&'a Name>) {
    let roles = &analysis.map.roles;
    let wanted = goals.iter().flat_map(|goal| goal.lot.ground.literals());
    let wanted = BTreeSet::from_iter(wanted.map(|literal| &literal.atom.predicate));
    let changes = |action: &'a Action| {
        let own = action.effect.leaves().into_iter().filter_map(move |effect| match effect {
            Effect::Add(atom) => Some((atom, true)),
            Effect::Delete(atom) => Some((atom, false)),
            _ => None,
        });
        own.map(move |(atom, holds)| (&atom.predicate, holds, has_actor(action, &atom.args)))
    };
    let may_change = |(predicate, _, is_own): (&Name, bool, bool)| {
        is_own && !wanted.contains(predicate) && !roles.positions.contains_key(predicate)
    };
    let counted = goals.iter().flat_map(|goal| compared(&goal.lot.ground));
    let counted = BTreeSet::from_iter(counted.map(|number| number.predicate));
    let produces = |action: &Action| {
        action.effect.leaves().into_iter().any(|effect| {
            matches!(effect, Effect::Assign(_, term, _) if counted.contains(&term.function)
                || !has_actor(action, &term.args) && analysis.relevant.contains(&term.function))
        })
    };
    let actions = analysis.world.domain.actions.iter().filter(|it| roles.is_work(&it.name) && !produces(it));
    let mut actions =
        Vec::from_iter(actions.filter(|it| changes(it).next().is_some() && changes(it).all(may_change)));
    let all =
        BTreeSet::from_iter(actions.iter().flat_map(|it| changes(it)).map(|(name, holds, _)| (name, holds)));
    actions.retain(|action| changes(action).all(|(predicate, holds, _)| all.contains(&(predicate, !holds))));
    let predicates =
        actions.iter().flat_map(|action| changes(action)).map(|(predicate, ..)| predicate).collect();
    (actions, predicates)
}

/// The predicates of a robot's state that a job may leave changed: those that set-ups mend, and those that only advance with the
/// goals, such as its next errand. Without traffic there are none, since insertion also groups the jobs by their set-ups.
pub(crate) fn tolerated_states(analysis: &Analysis<'_>, goals: &[Goal]) -> BTreeSet<Name> {
    let map = &analysis.map;
    if !map.has_traffic() {
        return BTreeSet::new();
    }
    let wanted = goals.iter().flat_map(|goal| goal.lot.ground.literals());
    let wanted = BTreeSet::from_iter(wanted.map(|literal| &literal.atom.predicate));
    let is_wanted = |predicate: &Name| wanted.contains(predicate);
    let advances = |state: &&Name| {
        let actions = analysis.world.domain.actions.iter();
        let mut writers = actions.filter(|action| adds(action, |predicate| predicate == *state));
        writers.all(|action| adds(action, is_wanted))
    };
    let mut states = BTreeSet::from_iter(map.roles.switched.iter().filter(advances).cloned());
    states.extend(setup_actions(analysis, goals).1.into_iter().cloned());
    // Set-ups are found for stops, and not for moves.
    for restriction in map.graphs.iter().flat_map(|graph| &graph.edges).flat_map(|edge| &edge.restrictions) {
        states.remove(&restriction.atom.predicate);
    }
    states
}

fn adds(action: &Action, is_meant: impl Fn(&Name) -> bool) -> bool {
    action
        .effect
        .leaves()
        .into_iter()
        .any(|effect| matches!(effect, Effect::Add(atom) if is_meant(&atom.predicate)))
}

/// One robot's set-ups.
struct Mender<'a, 'p> {
    analysis: &'a Analysis<'a>,
    paths: &'a mut Paths<'p>,
    robot: RobotId,
    actions: &'a [&'a Action],
    predicates: &'a BTreeSet<&'a Name>,
}

impl Mender<'_, '_> {
    fn is_part(&self, fact: &GroundAtom) -> bool {
        self.predicates.contains(&fact.predicate) && fact.args.contains(self.analysis.name(self.robot))
    }

    /// The robot's set-up after a step; `None` if `setup` does not allow the step.
    fn after(&self, setup: &Setup, action: &GroundAction) -> Option<Setup> {
        let mut needed = requirements(&action.precondition).into_iter().filter(|it| self.is_part(&it.atom));
        let mut after = needed.all(|it| setup.contains(&it.atom) == it.holds).then(|| setup.clone())?;
        let made = || action.literal_effects().map(|(_, it)| it).filter(|it| self.is_part(&it.atom));
        after.retain(|fact| !made().any(|Literal { atom, holds }| !holds && atom == fact));
        after.extend(made().filter(|it| it.holds).map(|it| it.atom.clone()));
        Some(after)
    }

    fn after_stop(&self, setup: &Setup, stop: &Stop) -> Option<Setup> {
        let mut actions = stop.acts.iter().filter_map(|act| self.analysis.action(act, self.robot));
        actions.try_fold(setup.clone(), |setup, action| self.after(&setup, &action))
    }

    fn instances(&self) -> Vec<GroundAction> {
        let (world, positions) = (&self.analysis.world, &self.analysis.map.roles.positions);
        let acts = self.actions.iter().filter_map(|action| {
            Join { world, action, state: None, positions, most: MOST_INSTANCES }
                .acts_of(self.analysis.name(self.robot))
        });
        acts.flatten().filter_map(|act| self.analysis.action(&act, self.robot)).collect()
    }

    fn travel(&mut self, from: Option<Place>, to: Option<Place>) -> Option<Time> {
        let Some((from, to)) = from.zip(to).filter(|(from, to)| from != to) else { return Some(0) };
        Some(self.paths.to(self.analysis.map.graph_of[self.robot], to)(from)?.time.into())
    }

    /// The quickest set-ups on the way from a place to a stop, and the set-up after that stop.
    fn before(
        &mut self,
        instances: &[GroundAction],
        (setup, here): (Setup, Option<Place>),
        stop: &Stop,
    ) -> Option<(Vec<Stop>, Setup)> {
        let mut open = BTreeMap::from([((0, setup, here), (0, Vec::new()))]);
        let mut seen = BTreeSet::new();
        while let Some(((_, setup, here), (time, stops))) =
            open.pop_first().filter(|_| seen.len() < MOST_STATES)
        {
            if let Some(after) = self.after_stop(&setup, stop) {
                return Some((stops, after));
            } else if !seen.insert((setup.clone(), here)) {
                continue;
            }
            for action in instances {
                let place = self.analysis.place_in(requirements(&action.precondition), self.robot).or(here);
                let Some(after) = self.after(&setup, action).filter(|after| *after != setup) else {
                    continue;
                };
                let Some(duration) = self.analysis.world.ticks(action, self.analysis.world.state) else {
                    continue;
                };
                // The way back stands for the way there, which needs no search from each place that a set-up can be done at.
                let Some((there, onward)) = self.travel(place, here).zip(self.travel(place, stop.place))
                else {
                    continue;
                };
                let own = Stop { acts: vec![action.act.clone()], duration, ..pause(place, stop.start) };
                let time = time + there + duration;
                open.entry((time + onward, after, place))
                    .or_insert_with(|| (time, [&stops[..], &[own]].concat()));
            }
        }
        None
    }

    /// The stops with the set-ups that they need, and the new index of each given stop. `None` if the stops work as
    /// they are, or if no set-ups are found.
    fn mend(&mut self, stops: &[Stop]) -> Option<(Vec<Stop>, Vec<usize>)> {
        let mut setup =
            Setup::from_iter(self.analysis.world.state.facts.iter().filter(|it| self.is_part(it)).cloned());
        if stops.iter().try_fold(setup.clone(), |setup, stop| self.after_stop(&setup, stop)).is_some() {
            return None;
        }
        let instances = self.instances();
        let mut here =
            self.analysis.map.starts[self.robot].filter(|_| self.analysis.map.is_mobile(self.robot));
        let (mut mended, mut positions) = (Vec::new(), Vec::new());
        for stop in stops {
            let is_setup = stop.acts.iter().any(|act| self.actions.iter().any(|it| it.name == act.action));
            // A set-up from a bid is dropped. Other stops may wait for it, so an empty stop takes its place.
            let stop = match is_setup {
                true => {
                    Stop { operation: stop.operation, after: stop.after.clone(), ..pause(here, stop.start) }
                }
                false => stop.clone(),
            };
            let (setups, after) = self.before(&instances, (setup, here), &stop)?;
            (setup, here) = (after, stop.exit);
            mended.extend(setups);
            positions.push(mended.len());
            mended.push(stop);
        }
        Some((mended, positions))
    }
}

fn pause(place: Option<Place>, start: Time) -> Stop {
    Stop {
        place,
        exit: place,
        acts: Vec::new(),
        operation: None,
        start,
        duration: 1,
        window: Interval::ALWAYS,
        after: Vec::new(),
        energy: 0.0,
        refill: None,
    }
}

/// Each robot's stops, with the set-ups that they need in this order. Without traffic, jobs leave their robots as they were.
pub(super) fn with_setups(
    analysis: &Analysis<'_>,
    goals: &[Goal],
    paths: &mut Paths<'_>,
    mut stops: Vec<Vec<Stop>>,
) -> Vec<Vec<Stop>> {
    if !analysis.map.has_traffic() {
        return stops;
    }
    let (actions, predicates) = setup_actions(analysis, goals);
    for robot in analysis.all_robots().filter(|_| !actions.is_empty()) {
        let mut mender = Mender { analysis, paths, robot, actions: &actions, predicates: &predicates };
        let Some((mended, positions)) = mender.mend(&stops[robot]) else { continue };
        stops[robot] = mended;
        for awaited in
            stops.iter_mut().flatten().flat_map(|stop| &mut stop.after).filter(|it| it.robot == robot)
        {
            awaited.index = positions[awaited.index];
        }
    }
    stops
}
