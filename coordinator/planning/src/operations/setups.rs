//! Set-ups in traffic: steps that change only a state of their robot which work needs, such as its tool.
//!
//! A bid has the set-ups that lead from the bidder's initial state to its job. Once the scheduler has ordered a robot's
//! jobs, other set-ups are needed, so [`with_setups`] searches for them again before routing. A *stop* is a robot's
//! work at one place.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planner::GroundAction;
use lamma_structure::{Interval, Paths, Place, Time, requirements};

use super::analysis::{Analysis, Goal};
use super::robot_states::setup_actions;
use super::setup_rules::{Setup, SetupRules};
use super::stops::Stop;

/// The most states that are tried before one stop.
const MOST_STATES: usize = 256;

/// One robot's set-ups.
struct Mender<'a, 'p> {
    rules: SetupRules<'a>,
    paths: &'a mut Paths<'p>,
}

impl Mender<'_, '_> {
    fn after_stop(&self, setup: &Setup, stop: &Stop) -> Option<Setup> {
        let mut actions =
            stop.acts.iter().filter_map(|act| self.rules.analysis.action(act, self.rules.robot));
        actions.try_fold(setup.clone(), |setup, action| self.rules.after(&setup, &action))
    }

    fn travel(&mut self, from: Option<Place>, to: Option<Place>) -> Option<Time> {
        let Some((from, to)) = from.zip(to).filter(|(from, to)| from != to) else { return Some(0) };
        Some(self.paths.to(self.rules.analysis.map.graph_of[self.rules.robot], to)(from)?.time.into())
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
                let place = self
                    .rules
                    .analysis
                    .place_in(requirements(&action.precondition), self.rules.robot)
                    .or(here);
                let Some(after) = self.rules.after(&setup, action).filter(|after| *after != setup) else {
                    continue;
                };
                let Some(duration) = self.rules.analysis.world.ticks(action, self.rules.analysis.world.state)
                else {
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
        let mut setup = self.rules.start();
        if stops.iter().try_fold(setup.clone(), |setup, stop| self.after_stop(&setup, stop)).is_some() {
            return None;
        }
        let instances = self.rules.instances();
        let mut here = self.rules.analysis.map.starts[self.rules.robot]
            .filter(|_| self.rules.analysis.map.is_mobile(self.rules.robot));
        let (mut mended, mut positions) = (Vec::new(), Vec::new());
        for stop in stops {
            let is_setup =
                stop.acts.iter().any(|act| self.rules.actions.iter().any(|it| it.name == act.action));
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

/// Each robot's stops, with the set-ups that they need in this order. In a project, the scheduler has planned them.
pub(super) fn with_setups(
    analysis: &Analysis<'_>,
    goals: &[Goal],
    paths: &mut Paths<'_>,
    mut stops: Vec<Vec<Stop>>,
) -> Vec<Vec<Stop>> {
    if !analysis.map.has_traffic() || analysis.is_project {
        return stops;
    }
    let (actions, predicates) = setup_actions(analysis, goals);
    for robot in analysis.all_robots().filter(|_| !actions.is_empty()) {
        let mut mender = Mender {
            rules: SetupRules { analysis, robot, actions: &actions, predicates: &predicates },
            paths,
        };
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
