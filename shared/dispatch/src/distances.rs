//! Distances on the roadmap. Only those to the targets that are in use are kept, since a table of all would not fit into memory.

use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap, VecDeque};
use std::sync::{Arc, MutexGuard, PoisonError};

use lamma_roadmap::{Dijkstra, Place};

use crate::distance_tables::{Distances, Entrance, Table, Ways};
use crate::effort::{ITEM, TABLE_ENTRY};
use crate::roadmap::{Closures, Link, LinkId, Roadmap, Time};

/// The most entries in all tables that are kept: half a GiB, or the targets of some hundred robots on the largest map.
const CACHED_ENTRIES: usize = 1 << 26;
/// A table is dropped instead of repaired if that would look at more than one of so many places.
const PLACES_PER_REPAIR: usize = 8;

impl Roadmap {
    pub(crate) fn cache(&self) -> MutexGuard<'_, Distances> {
        self.distances.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn with_ways<T>(&self, key: (usize, Place, bool), read: impl FnOnce(&Ways) -> T) -> T {
        let Distances { ways, uses, .. } = &mut *self.cache();
        *uses += 1;
        if ways.len() * self.places() > CACHED_ENTRIES && !ways.contains_key(&key) {
            let mut times = Vec::from_iter(ways.values().map(|it| it.used_at));
            let oldest_kept = *times.select_nth_unstable(ways.len() / 4).1;
            ways.retain(|_, it| it.used_at >= oldest_kept);
        }
        let (graph, to, is_closed) = key;
        let own =
            ways.entry(key).or_insert_with(|| self.search(graph, to, is_closed.then_some(&self.closed)));
        own.used_at = *uses;
        read(own)
    }

    /// The time from one place to another without traffic. Without a target it is 0.
    pub(crate) fn distance(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> Time {
        match (from, to) {
            (_, None) => 0.0,
            (None, Some(_)) => Time::INFINITY,
            (Some(from), Some(to)) => self.with_ways((graph, to, true), |ways| ways.times[from]),
        }
    }

    /// The time between two stops of a job. It is asked for as long as the job waits, so it is kept apart from the tables.
    pub(crate) fn leg(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> Time {
        let Some(key) = to.zip(from).map(|(to, from)| (graph, to, from)) else {
            return self.distance(graph, from, to);
        };
        let known = self.cache().legs.get(&key).copied();
        known.unwrap_or_else(|| {
            let time = self.distance(graph, from, to);
            self.cache().legs.insert(key, time);
            time
        })
    }

    /// Whether the distance is finite. On most maps that needs no table.
    pub(crate) fn connects(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> bool {
        let is_sure = from.zip(to).filter(|(_, to)| !self.is_closed(*to)).is_some_and(|(from, to)| {
            let connected = &mut self.cache().connected;
            let part = connected.entry(graph).or_insert_with(|| self.part_around(graph, to));
            part[from] && part[to]
        });
        is_sure || self.distance(graph, from, to).is_finite()
    }

    /// By place: whether there are ways from it to this one, and back.
    fn part_around(&self, graph: usize, centre: Place) -> Vec<bool> {
        let moves = |place| self.moves(graph, place).map(|link| (link.to, link.duration));
        let outward = lamma_roadmap::distances(self.places(), [centre], moves);
        let inward = self.search(graph, centre, Some(&self.closed)).times;
        outward.iter().zip(&*inward).map(|(there, back)| (there + back).is_finite()).collect()
    }

    /// What the quickest way uses of the battery of a robot that has one.
    pub(crate) fn energy(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> f64 {
        match (from, to) {
            (_, None) => 0.0,
            (None, Some(_)) => f64::INFINITY,
            (Some(from), Some(to)) => self.with_ways((graph, to, true), |ways| ways.energies[from]),
        }
    }

    pub(crate) fn distances(&self, graph: usize, to: Place) -> Table {
        self.with_ways((graph, to, true), |ways| ways.times.clone())
    }

    /// By place: the time to a target once all closures are lifted.
    pub(crate) fn distances_when_open(&self, graph: usize, to: Place) -> Table {
        self.with_ways((graph, to, false), |ways| ways.times.clone())
    }

    /// Forgets the distances to places that are of no interest any more.
    pub(crate) fn keep_distances(&mut self, targets: &BTreeSet<Place>) {
        let mut cache = self.cache();
        cache.ways.retain(|(_, target, _), _| targets.contains(target));
        cache.legs.retain(|(_, to, from), _| targets.contains(to) && targets.contains(from));
    }

    /// Brings the tables into line with new closures. Without this, one robot that stops would have all of them made anew.
    pub(crate) fn repair_distances(&self, before: &Closures) {
        let origins = Vec::from_iter(self.graphs.iter().map(|graph| {
            let places = before.places.symmetric_difference(&self.closed.places);
            let entrances = places.flat_map(|&place| &graph.incoming.moves[place]);
            let links = before.links.symmetric_difference(&self.closed.links);
            Vec::from_iter(entrances.map(|it| it.from as Place).chain(links.map(|link| link.from)))
        }));
        let Distances { ways, legs, connected, .. } = &mut *self.cache();
        legs.clear();
        connected.clear();
        ways.retain(|&(graph, to, is_closed), ways| {
            !is_closed
                || !self.graphs[graph].turns_use_energy
                    && self.repair(graph, to, ways, &origins[graph]).is_some()
        });
    }

    /// Repairs a table after moves from the `origins` have closed or opened, by the method of Ramalingam and Reps. `None` if it
    /// has given up, which leaves the table useless.
    fn repair(&self, graph: usize, to: Place, ways: &mut Ways, origins: &[Place]) -> Option<()> {
        let (times, energies) = (Arc::make_mut(&mut ways.times), &mut ways.energies);
        let entrances = &self.graphs[graph].incoming.moves;
        let mut left = self.places() / PLACES_PER_REPAIR;
        let mut spend = || {
            self.effort.add(ITEM);
            left = left.checked_sub(1)?;
            Some(())
        };
        // First the places lose their ways that relied on a closed move, and then they take the best that a neighbour has.
        let (mut suspects, mut changed) = (origins.to_vec(), origins.to_vec());
        while let Some(place) = suspects.pop() {
            let is_its_way = |link: &Link| {
                times[link.to] + link.duration == times[place]
                    && times[link.to] < times[place]
                    && (energies.is_empty() || energies[link.to] + link.energy == energies[place])
            };
            if place != to && times[place].is_finite() && !self.moves(graph, place).any(is_its_way) {
                spend()?;
                times[place] = Time::INFINITY;
                if let Some(energy) = energies.get_mut(place) {
                    *energy = f64::INFINITY;
                }
                changed.push(place);
                suspects.extend(entrances[place].iter().map(|it| it.from as Place));
            }
        }
        let mut open = BinaryHeap::from_iter(changed.into_iter().map(|place| Reverse((0, place))));
        while let Some(Reverse((_, place))) = open.pop() {
            let time = |link: &Link| times[link.to] + link.duration;
            let best = self.moves(graph, place).min_by(|a, b| time(a).total_cmp(&time(b)));
            let Some(link) = best.filter(|link| time(link) < times[place]) else { continue };
            spend()?;
            times[place] = time(link);
            if !energies.is_empty() {
                energies[place] = energies[link.to] + link.energy;
            }
            // The bits of numbers that are not negative are ordered as the numbers are.
            let key = |it: &Entrance| Reverse(((times[place] + it.duration).to_bits(), it.from as Place));
            open.extend(entrances[place].iter().map(key));
        }
        Some(())
    }

    /// The quickest ways from all places, by a search backwards from the target.
    fn search(&self, graph: usize, to: Place, closed: Option<&Closures>) -> Ways {
        self.effort.add(TABLE_ENTRY * self.places());
        let own = &self.graphs[graph];
        let closed = closed.filter(|closed| **closed != Closures::default());
        let mut search = Dijkstra::new(self.places(), [to]);
        let mut energies = if own.battery.is_some() { search.distances.clone() } else { Vec::new() };
        let mut queue = VecDeque::from([(to, 0.0)]);
        while let Some((place, time)) =
            if own.incoming.is_uniform { queue.pop_front() } else { search.settle() }
        {
            for &Entrance { from, id, duration, energy } in &own.incoming.moves[place] {
                let (from, time) = (from as Place, time + duration);
                let is_barred = |closed: &Closures| closed.bars(LinkId { from, to: place, id: id as usize });
                if time >= search.distances[from] || closed.is_some_and(is_barred) {
                    continue;
                }
                if own.incoming.is_uniform {
                    search.distances[from] = time;
                    queue.push_back((from, time));
                } else {
                    search.relax(from, time);
                }
                if let Some(&onward) = energies.get(place) {
                    energies[from] = onward + energy;
                }
            }
        }
        if own.turns_use_energy {
            own.add_turns(&mut energies, to, closed);
        }
        Ways { times: search.distances.into(), energies, used_at: 0 }
    }
}

#[cfg(test)]
mod tests {
    use lamma_roadmap::Random;

    use super::*;
    use crate::roadmap::{Battery, Graph};

    #[test]
    fn a_repaired_table_is_what_a_new_search_finds() {
        let (side, mut random) = (16, Random::new(1));
        let pairs = (0..side * side).flat_map(|place| [(place, place + 1), (place, place + side)]);
        let pairs = pairs.filter(|(_, other)| *other < side * side).flat_map(|(a, b)| [(a, b), (b, a)]);
        let link = |(id, (from, to))| {
            let duration = (1 + random.below(2)) as Time;
            Link { id, from, to, duration, energy: 2.0 * duration, ..Link::default() }
        };
        let links = Vec::from_iter(pairs.enumerate().map(link));
        let battery = Battery { reserves: vec![0.0; side * side], ..Battery::default() };
        let mut roadmap =
            Roadmap::new(vec![1; side * side], vec![Graph::new(side * side, &links, Some(battery))]);
        let mut repaired = 0;
        for _ in 0..100 {
            let places = (0..random.below(3)).map(|_| random.below(side * side)).collect();
            let closed =
                (0..random.below(3)).map(|_| LinkId::from(&links[random.below(links.len())])).collect();
            roadmap.close(Closures { places, links: closed, ..Closures::default() });
            repaired += roadmap.cache().ways.len();
            for target in [0, 77, 200] {
                let new = roadmap.search(0, target, Some(&roadmap.closed));
                let is_same = |own: &Ways| own.times == new.times && own.energies == new.energies;
                assert!(roadmap.with_ways((0, target, true), is_same));
            }
        }
        assert!(repaired > 150, "{repaired}");
    }

    #[test]
    fn places_that_reach_each_other_need_no_table_and_the_others_get_one() {
        let link = |from, to| Link { from, to, duration: 1.0, ..Link::default() };
        let links = [link(0, 1), link(1, 2), link(2, 0), link(2, 3)];
        let roadmap = Roadmap::new(vec![1; 4], vec![Graph::new(4, &links, None)]);
        assert!(roadmap.connects(0, Some(2), Some(1)) && roadmap.connects(0, Some(1), Some(0)));
        assert!(roadmap.cache().ways.is_empty());
        assert!(roadmap.connects(0, Some(0), Some(3)) && !roadmap.connects(0, Some(3), Some(0)));
    }
}
