//! Keeps robots from being stranded. The relaxation does not count what their moves use up.

use super::carry_out::{Builder, Obstacle};
use super::cast::Cast;
use super::exploration::Exploration;
use crate::ids::{Fluent, RuleId, Set};

pub(super) enum Added {
    Step,
    /// A robot has refilled instead, by this rule.
    Refill(RuleId),
}

impl Builder<'_> {
    /// Carries out a step, unless a robot runs out on the way or, with `keeps_reserve`, could not refill afterwards.
    pub(crate) fn carry_out_or_refill(&mut self, cast: Cast, keeps_reserve: bool) -> Result<Added, Obstacle> {
        let (graph, ground, mark) = (self.state.graph, &self.state.model.ground, self.state.mark());
        let refillable = graph.refills.iter().filter(|(_, refill)| self.exploration.is_reached(**refill));
        let fuels = Set::from_iter(refillable.map(|(fuel, _)| *fuel));
        let is_theirs = |fuel: &Fluent| {
            ground.robot_in(*fuel).is_some_and(|robot| cast.binding.contains(&ground.robots[robot]))
        };
        let of_robots = Vec::from_iter(fuels.iter().copied().filter(is_theirs));
        let outcome = self.carry_out(cast);
        let used = self.state.written_since(mark).into_iter().filter(|fluent| fuels.contains(fluent));
        let short: Set<Fluent> = match outcome {
            Ok(()) => used.filter(|&fuel| keeps_reserve && !self.has_reserve(fuel)).collect(),
            Err(Obstacle::Other) => used.rev().chain(of_robots).collect(),
            Err(Obstacle::Late(..)) => Set::default(),
        };
        if short.is_empty() {
            return outcome.map(|()| Added::Step);
        }
        let refill = short.into_iter().find_map(|fuel| {
            // The place that is free first may be too far.
            [Exploration::run, Exploration::run_without_waits].into_iter().find_map(|explore| {
                self.state.go_back(mark);
                explore(&mut self.exploration, &mut self.state);
                self.refill(fuel)
            })
        });
        refill.map(Added::Refill).ok_or(Obstacle::Other)
    }

    fn has_reserve(&mut self, fuel: Fluent) -> bool {
        let mark = self.state.mark();
        self.exploration.run_without_waits(&mut self.state);
        let has_reserve = self.refill(fuel).is_some();
        self.state.go_back(mark);
        has_reserve
    }

    /// Adds the steps, and returns the rule of the last one if it has made a difference.
    fn refill(&mut self, fuel: Fluent) -> Option<RuleId> {
        let before = self.state.value(fuel);
        self.reach(self.state.graph.refills[&fuel]).filter(|_| self.state.value(fuel) != before)
    }
}
