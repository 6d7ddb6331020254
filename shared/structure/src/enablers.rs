//! Steps that make a move possible: opening a door, calling a lift.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, GroundAction, Literal, WorldState};

use crate::clock::Time;
use crate::join::Join;
use crate::roles::Roles;
use crate::world::{Robot, World, anonymous, requirements};

/// The most instances of one action.
const MOST: usize = 200_000;

#[derive(Clone, Debug)]
struct Enabler {
    act: GroundAct,
    /// Where the robot must be, as an anonymous fact.
    place: Option<GroundAtom>,
    /// What it requires and changes, such as where the lift comes from.
    replaces: Option<Literal>,
    time: Time,
}

/// The enabling steps of one robot, by what they bring about.
#[derive(Clone, Debug, Default)]
pub struct Enablers {
    making: BTreeMap<Literal, Vec<Enabler>>,
}

impl Enablers {
    pub(crate) fn new(world: &World<'_>, roles: &Roles, robot: &Robot) -> Self {
        let mut making: BTreeMap<Literal, Vec<Enabler>> = BTreeMap::new();
        for action in roles.enablers.intersection(&robot.skills).filter_map(|name| world.action(name)) {
            let join = Join { world, action, state: None, positions: &roles.positions, most: MOST };
            for action in join.acts_of(&robot.name).iter().flatten().filter_map(|act| world.instantiate(act))
            {
                let Some(time) = world.ticks(&action, world.state) else { continue };
                let required = requirements(&action.precondition);
                let place = required.iter().find(|literal| roles.locates(&literal.atom, &robot.name));
                let place = place.map(|literal| anonymous(&literal.atom, &robot.name));
                for (_, made) in action.literal_effects().filter(|(_, made)| !required.contains(made)) {
                    let replaces = required
                        .iter()
                        .find(|other| other.atom.predicate == made.atom.predicate && other.atom != made.atom);
                    let replaces = replaces.map(|literal| (*literal).clone());
                    let enabler = Enabler { act: action.act.clone(), place: place.clone(), replaces, time };
                    making.entry(made.clone()).or_default().push(enabler);
                }
            }
        }
        Enablers { making }
    }

    /// Whether any step brings the literal about.
    pub fn can_make(&self, literal: &Literal) -> bool {
        self.making.contains_key(literal)
    }

    /// The quickest steps by which a robot at `place` brings `wanted` about, where `holds` says what is so, and their time.
    pub fn steps(
        &self,
        place: &GroundAtom,
        wanted: &Literal,
        holds: impl Fn(&Literal) -> bool,
    ) -> Option<(Vec<GroundAct>, Time)> {
        let mut found = None;
        self.search(place, wanted, |needed, time, steps| {
            let is_done = needed.is_none_or(&holds);
            if is_done {
                found = Some((steps.iter().rev().map(|&act| act.clone()).collect(), time));
            }
            is_done
        });
        found
    }

    /// The steps by which a robot at `place` brings about all that an action lacks in a state.
    pub fn for_action(
        &self,
        place: &GroundAtom,
        action: &GroundAction,
        state: &WorldState,
    ) -> Option<Vec<GroundAct>> {
        let holds = |literal: &Literal| state.facts.contains(&literal.atom) == literal.holds;
        let mut acts = Vec::new();
        // A durative action may ask for one fact at its start and over all.
        let mut seen = BTreeSet::new();
        for missing in
            requirements(&action.precondition).into_iter().filter(|it| !holds(it) && seen.insert(*it))
        {
            acts.extend(self.steps(place, missing, holds)?.0);
        }
        Some(acts)
    }

    /// The time in which a robot at `place` brings `wanted` about from each literal that can lead to it. The key `None`
    /// stands for any state.
    pub(crate) fn times(&self, place: &GroundAtom, wanted: &Literal) -> BTreeMap<Option<Literal>, Time> {
        let mut times = BTreeMap::new();
        self.search(place, wanted, |needed, time, _| {
            times.insert(needed.cloned(), time);
            false
        });
        times
    }

    /// Searches backwards, and tells `reached` what is needed for each way, quickest first, until that says to stop.
    fn search<'a>(
        &'a self,
        place: &GroundAtom,
        wanted: &'a Literal,
        mut reached: impl FnMut(Option<&Literal>, Time, &[&GroundAct]) -> bool,
    ) {
        let mut seen = Vec::new();
        let mut open = BinaryHeap::from([Reverse((0, Some(wanted), Vec::<&GroundAct>::new()))]);
        while let Some(Reverse((time, needed, steps))) = open.pop() {
            if seen.contains(&needed) {
                continue;
            }
            seen.push(needed);
            if reached(needed, time, &steps) {
                return;
            }
            let enablers = needed.and_then(|literal| self.making.get(literal)).into_iter().flatten();
            for enabler in enablers.filter(|enabler| enabler.place.as_ref().is_none_or(|own| own == place)) {
                let longer = steps.iter().copied().chain([&enabler.act]).collect();
                open.push(Reverse((time + enabler.time, enabler.replaces.as_ref(), longer)));
            }
        }
    }
}
