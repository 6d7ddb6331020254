//! When each robot may move at all.

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_planner::Literal;

use crate::actions::atoms;
use crate::map::Map;
use crate::windows::{Interval, Windows};
use crate::world::{World, personal};

impl Map {
    /// Enters the shifts of the world's robots, which must be in the map's order.
    pub fn find_shifts(&mut self, world: &World<'_>, windows: &Windows) {
        let mut shifts = Vec::new();
        for (robot, &graph) in world.robots.iter().zip(&self.graph_of) {
            let mut open = vec![Interval::ALWAYS];
            for gate in &self.graphs[graph].gates {
                let gate = Literal { atom: personal(&gate.atom, &robot.name), ..*gate };
                open = Interval::intersect(&open, &self.hours(world, windows, &gate));
            }
            shifts.push(match (open.first(), open.last()) {
                (Some(first), Some(last)) => Interval { from: first.from, until: last.until },
                _ => Interval { from: 0, until: 0 },
            });
        }
        self.shifts = shifts;
    }

    /// When a literal allows moves.
    fn hours(&self, world: &World<'_>, windows: &Windows, gate: &Literal) -> Vec<Interval> {
        let is_over = !windows.changes(&gate.atom)
            && world.state.facts.contains(&gate.atom) != gate.holds
            && world.timing.literals.iter().any(|timed| timed.atom == gate.atom)
            && !self.roles.can_make(&gate.atom.predicate, gate.holds);
        let mut hours = if is_over { Vec::new() } else { windows.holding(gate) };
        // An invariant need not hold at either end of its step, and the gap after the last step may lie beyond it.
        if windows.changes(&gate.atom) && self.is_only_invariant(world, &gate.atom.predicate) {
            for interval in &mut hours {
                *interval = Interval { from: interval.from - 1, until: interval.until + 2 };
            }
        }
        hours
    }

    fn is_only_invariant(&self, world: &World<'_>, predicate: &Name) -> bool {
        let reads = |condition: &Condition| atoms(condition).any(|atom| atom.predicate == *predicate);
        self.roles.moves.iter().all(|name| {
            let durative = world.timing.durative.iter().find(|action| action.name == *name);
            durative.is_some_and(|action| !reads(&action.at_start) && !reads(&action.at_end))
        })
    }
}
