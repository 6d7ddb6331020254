//! Distances on the roadmap, by graph, with its present closures or without them.

use std::collections::BTreeSet;
use std::sync::{Arc, MutexGuard, PoisonError};

use lamma_roadmap::{Distances, Guide, Place, Segment};

use crate::effort::TABLE_ENTRY;
use crate::roadmap::{Cache, Closures, Link, LinkId, Roadmap, Time};

/// Whether the closures count.
#[derive(Clone, Copy, PartialEq)]
enum When {
    Now,
    Open,
}

impl Roadmap {
    fn cache(&self) -> MutexGuard<'_, Cache> {
        self.cache.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn ask<T>(&self, graph: usize, when: When, question: impl FnOnce(&mut Distances) -> T) -> T {
        let all = &mut self.cache().distances;
        all.resize_with(self.graphs.len(), Default::default);
        let distances = all[graph][when as usize].get_or_insert_with(|| self.new_distances(graph, when));
        let answer = question(distances);
        self.count_work(distances);
        answer
    }

    fn count_work(&self, distances: &mut Distances) {
        match distances.take_work() {
            0 => {}
            work => self.effort.add(TABLE_ENTRY * work),
        }
    }

    fn new_distances(&self, graph: usize, when: When) -> Distances {
        let own = &self.graphs[graph];
        let segment = |&Link { id, from, to, duration, energy, .. }: &Link| Segment {
            id,
            from,
            to,
            length: duration,
            energy,
        };
        let moves = own.moves.edges.iter().flatten().map(segment);
        let mut distances = Distances::new(self.places(), moves).one_of(2 * self.graphs.len());
        if when == When::Now {
            if own.battery.is_some() {
                distances = distances.counting_energy(&own.moves.turns);
            }
            self.apply_closures(&mut distances, &self.origins_of_changes(&Closures::default()));
        }
        distances
    }

    /// The places whose moves may have closed or opened since there were these closures.
    fn origins_of_changes(&self, before: &Closures) -> Vec<Place> {
        let places = before.places.symmetric_difference(&self.closed.places);
        let links = before.links.symmetric_difference(&self.closed.links);
        places.flat_map(|&place| self.neighbours(place)).copied().chain(links.map(|link| link.from)).collect()
    }

    fn apply_closures(&self, distances: &mut Distances, origins: &[Place]) {
        distances.close(origins, |&Segment { from, to, id, .. }| self.closed.bars(LinkId { from, to, id }));
        self.count_work(distances);
    }

    /// Brings the distances into line with new closures.
    pub(crate) fn repair_distances(&self, before: &Closures) {
        let origins = self.origins_of_changes(before);
        for distances in self.cache().distances.iter_mut().flat_map(|own| &mut own[When::Now as usize]) {
            self.apply_closures(distances, &origins);
        }
    }

    /// Forgets the distances to places that are of no interest any more.
    pub(crate) fn keep_distances(&mut self, targets: &BTreeSet<Place>) {
        for distances in self.cache().distances.iter_mut().flatten().flatten() {
            distances.retain(|place| targets.contains(&place));
        }
    }

    /// The time from one place to another without traffic. Without a target it is 0.
    pub(crate) fn distance(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> Time {
        match (from, to) {
            (_, None) => 0.0,
            (None, Some(_)) => Time::INFINITY,
            (Some(from), Some(to)) => self.ask(graph, When::Now, |it| it.way(from, to).length),
        }
    }

    /// What the quickest way uses of the battery of a robot that has one.
    pub(crate) fn energy(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> f64 {
        match (from, to) {
            (_, None) => 0.0,
            (None, Some(_)) => f64::INFINITY,
            (Some(from), Some(to)) => self.ask(graph, When::Now, |it| it.way(from, to).energy),
        }
    }

    /// Whether the distance is finite. On most maps that needs no search.
    pub(crate) fn connects(&self, graph: usize, from: Option<Place>, to: Option<Place>) -> bool {
        match from.zip(to) {
            Some((from, to)) => self.ask(graph, When::Now, |it| it.connects(from, to)),
            None => to.is_none(),
        }
    }

    /// Whether there is a way once all closures are lifted. False if nothing is closed.
    pub(crate) fn connects_when_open(&self, graph: usize, from: Place, to: Place) -> bool {
        self.closed != Closures::default() && self.ask(graph, When::Open, |it| it.connects(from, to))
    }

    /// By place: the time to a target. On a large map, that takes as long as a hundred single ways.
    pub(crate) fn distances(&self, graph: usize, to: Place) -> Arc<[Time]> {
        self.ask(graph, When::Now, |it| it.table(to))
    }

    /// Lower bounds of the times to a target that are good enough for a search from a place.
    pub(crate) fn guide(&self, graph: usize, from: Place, to: Place) -> Guide {
        self.ask(graph, When::Now, |it| it.guide(from, to))
    }

    /// Lower bounds of the times to a target, to choose the nearest of many places by. On a small map they are exact.
    pub(crate) fn bounds(&self, graph: usize, to: Place) -> Guide {
        self.ask(graph, When::Now, |it| it.bounds(to))
    }

    /// A shortest way; empty if there is none.
    pub(crate) fn path(&self, graph: usize, from: Place, to: Place) -> Vec<Link> {
        let link = |it: Segment| self.moves(graph, it.from).find(|link| (link.id, link.to) == (it.id, it.to));
        self.ask(graph, When::Now, |it| it.path(from, to)).into_iter().filter_map(link).copied().collect()
    }

    /// The last closed move on what would be the shortest way. Earlier ones may have a way round them.
    pub(crate) fn barrier(&self, graph: usize, from: Place, to: Place) -> Option<LinkId> {
        let way = self.ask(graph, When::Open, |it| it.path(from, to));
        let mut links = way.into_iter().map(|Segment { from, to, id, .. }| LinkId { from, to, id });
        links.rfind(|&link| {
            self.closed.bars(link) && self.distance(graph, Some(link.from), Some(to)).is_infinite()
        })
    }

    /// Visits the places around some roots, the nearest first, for as long as `visit` says so. `onward` gives the
    /// neighbours of a place, each with its distance from there.
    pub(crate) fn explore<E: Iterator<Item = (Place, Time)>>(
        &self,
        roots: impl IntoIterator<Item = Place>,
        onward: impl Fn(Place) -> E,
        mut visit: impl FnMut(Place, Time) -> bool,
    ) {
        // A visit may ask for distances, so the cache cannot stay locked.
        let mut search = std::mem::take(&mut self.cache().local);
        search.begin(self.places(), roots);
        while let Some((place, time)) = search.settle().filter(|&(place, time)| visit(place, time)) {
            onward(place).for_each(|(next, duration)| search.relax(next, time + duration));
        }
        self.cache().local = search;
    }

    /// The same along the open moves of a graph.
    pub(crate) fn explore_from(
        &self,
        graph: usize,
        from: Option<Place>,
        visit: impl FnMut(Place, Time) -> bool,
    ) {
        self.explore(from, |place| self.moves(graph, place).map(|link| (link.to, link.duration)), visit);
    }
}
