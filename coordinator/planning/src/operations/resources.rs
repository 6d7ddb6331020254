//! The scheduler's numbers for what robots share. A counter with room for several robots is that many resources.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lamma_pddl::ast::GroundAtom;
use lamma_structure::Time;

use super::analysis::Analysis;
use super::modes::{Mode, Recipe};
use crate::plan::pending::pending;

/// The most resources that one counter becomes.
const MOST_UNITS: usize = 16;

/// The numbers of each shared fact or counter. They come after those of the vehicles.
pub(super) struct Resources<'a> {
    numbers: BTreeMap<&'a GroundAtom, Range<usize>>,
    /// For each number: when a running step gives that resource back.
    ready: BTreeMap<usize, Time>,
}

impl<'a> Resources<'a> {
    pub fn new(analysis: &'a Analysis<'a>, jobs: &'a [Vec<Recipe>]) -> Self {
        let map = &analysis.map;
        let returns = |resource: &GroundAtom| match pending(analysis.model).get(resource) {
            Some(available) if available.returns.is_empty() => vec![available.readable],
            Some(available) => available.returns.clone(),
            None => Vec::new(),
        };
        let mut users: BTreeMap<&GroundAtom, (BTreeSet<usize>, usize)> = BTreeMap::new();
        for (job, recipes) in jobs.iter().enumerate() {
            for mode in recipes.iter().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes) {
                let demands = || mode.operations.iter().map(|operation| &operation.demands);
                for (taker, resource) in demands().flat_map(|own| own.takes.iter().map(move |it| (own, it))) {
                    // What another subjob gives back must be the same unit, so there is only one.
                    let is_returned = demands().any(|own| own.gives.contains(resource));
                    let pool = taker.pools.iter().find(|(counter, _)| is_returned && counter == resource);
                    let (jobs, units) = users.entry(resource).or_insert((BTreeSet::new(), MOST_UNITS));
                    jobs.insert(job);
                    *units = pool.map_or(1, |(_, own)| *own).min(*units);
                }
            }
        }
        users.retain(|resource, (jobs, units)| jobs.len() + returns(resource).len() > *units);
        let batteries = map.graphs.iter().filter_map(|graph| graph.battery.as_ref());
        let chargers = batteries.flat_map(|battery| &battery.refills).flat_map(|refill| &refill.holds);
        users.extend(chargers.map(|resource| (resource, (BTreeSet::new(), 1))));
        let mut resources = Resources { numbers: BTreeMap::new(), ready: BTreeMap::new() };
        for (resource, (_, units)) in users {
            let first = map.vehicles.len() + resources.ready.len();
            let mut returns = returns(resource);
            for number in (first..first + units).rev() {
                resources.ready.insert(number, returns.pop().map_or(0, |time| map.clock.ticks(time)));
            }
            resources.numbers.insert(resource, first..first + units);
        }
        resources
    }

    pub(crate) fn ready(&self, resource: usize) -> Time {
        self.ready[&resource]
    }

    /// Those of all resources, in the order of their numbers.
    pub(crate) fn ready_times(&self) -> impl Iterator<Item = Time> {
        self.ready.values().copied()
    }

    /// In how many ways a mode can take its resources.
    pub(crate) fn choices(&self, mode: &Mode) -> usize {
        let taken = mode.operations.iter().flat_map(|operation| &operation.demands.takes);
        taken.filter_map(|resource| self.numbers.get(resource)).map(Range::len).max().unwrap_or(1)
    }

    /// The resources of these facts and counters in one of these ways.
    pub fn of(&self, atoms: &[GroundAtom], choice: usize) -> Vec<usize> {
        let units = atoms.iter().filter_map(|atom| self.numbers.get(atom));
        units.map(|units| units.start + choice % units.len()).collect()
    }
}
