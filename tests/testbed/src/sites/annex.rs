//! A test of editing a world's files while its standing team is down. The `Annex` adds one place to a randomly drawn
//! `Site`, and has the edited world with which the testbed restarts the team.

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::WorldState;

use super::Site;
use crate::scenario::Scenario;

/// A new place beside the first robot's start.
pub(crate) struct Annex {
    place: Name,
    /// The world with that place.
    vacant: Scenario,
    /// The world with that place, in whose file the first robot also starts there, as after a second import of a
    /// layout.
    with_start: Scenario,
    old_start: GroundAtom,
}

impl Site {
    pub(crate) fn add_annex(&mut self) -> Result<Annex, String> {
        let start = self.starts[0];
        let number = self.map.add_dead_end(start, 1);
        let vacant = Scenario::of_world(&self.world()?);
        self.starts[0] = number;
        let old_start = self.encoding.holds("robot-at", &["r0", &format!("p{start}")]);
        Ok(Annex {
            place: Name::new(format!("p{number}")),
            vacant,
            with_start: Scenario::of_world(&self.world()?),
            old_start: parse_ground_atom(&old_start).expect("the fact parses"),
        })
    }
}

impl Annex {
    /// The edited world. The first robot's start is changed only if the robot has left it, since otherwise the edit
    /// would mean that staff have moved the robot.
    pub(crate) fn scenario(&self, truth: &WorldState) -> &Scenario {
        if truth.facts.contains(&self.old_start) { &self.vacant } else { &self.with_start }
    }

    /// Adds the place to the true world, in which no robot moves by an edit.
    pub(crate) fn build(&self, truth: &mut WorldState) {
        let WorldState { facts, values, .. } = self.vacant.start();
        truth.facts.extend(facts.into_iter().filter(|fact| fact.args.contains(&self.place)));
        truth.values.extend(values.into_iter().filter(|(term, _)| term.args.contains(&self.place)));
    }
}
