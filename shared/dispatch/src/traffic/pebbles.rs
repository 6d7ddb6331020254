//! A way for one robot while the others are pushed aside, one move at a time: pebble motion with one marked pebble
//! (Papadimitriou, Raghavan, Sudan and Tamaki, FOCS 1994).
//!
//! The robot that needs the way is the *marked* one. Its place cuts the map into parts. Within a part the others can be
//! arranged at will, so only their number in each matters. The search therefore has one state for each place and each such
//! count, and reaches them all: before each of its moves, the robot has the others shifted between the parts around the next
//! place, by one more robot at a time. That is exact if lanes go both ways, all robots may use them all, and there are no
//! zones. Otherwise it is a heuristic. Every move is checked in any case.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use crate::dispatcher::Dispatcher;
use crate::effort::TABLE_ENTRY;
use crate::ids::{Place, RobotId};
use crate::roadmap::{Link, Resource, Time};

/// The places that one search may look at, counted with repetitions. More solves tighter jams, and blocks the caller for
/// longer where there is no way.
const EFFORT: usize = 4_000_000;
/// How much more the way that is left counts than the moves so far. More finds a way sooner, with more moves.
const GREED: f64 = 4.0;

/// Where the robots are, and the moves that have led there.
#[derive(Clone)]
struct Configuration {
    /// By robot.
    places: Vec<Option<Place>>,
    charges: Vec<f64>,
    /// By resource: how many robots are in it, without the marked one.
    others: Vec<u16>,
    moves: Vec<(RobotId, Link)>,
}

/// A place that the search for free room has reached.
#[derive(Clone, Copy)]
struct Push {
    /// The robot that would get there.
    mover: RobotId,
    place: Place,
    /// The resource that it has to leave for the robot before it.
    vacated: Option<Resource>,
    /// The push before, and the move from there.
    parent: Option<(usize, Link)>,
}

struct Search<'a> {
    dispatcher: &'a Dispatcher,
    marked: RobotId,
    effort: usize,
}

impl Dispatcher {
    /// Moves that take a robot to a target, from where all routes end, and that cut no robot off from the chargers.
    pub(super) fn pebble_motion(&self, marked: RobotId, target: Place) -> Option<Vec<(RobotId, Link)>> {
        self.uses_pebble_motion.then_some(())?;
        let start = self.final_configuration(marked);
        let end = Search { dispatcher: self, marked, effort: 0 }.run(start.clone(), target)?;
        let movers = BTreeSet::from_iter(end.moves.iter().map(|(mover, _)| *mover));
        (!movers.iter().any(|id| self.is_cut_off_between(&start, &end, *id))).then_some(end.moves)
    }

    /// The first of some robots that could no longer get past the others to a charger, if their committed steps were followed
    /// by steps that leave each at this place with this charge.
    pub fn first_cut_off(&self, ends: &[(RobotId, Place, f64)]) -> Option<RobotId> {
        let places = self.robots.iter().map(|robot| robot.place).collect();
        let charges = self.robots.iter().map(|robot| robot.charge).collect();
        let start = self.configuration(ends.first()?.0, places, charges);
        let mut end = start.clone();
        for &(id, place, charge) in ends {
            (end.places[id.0], end.charges[id.0]) = (Some(place), charge);
        }
        ends.iter().map(|(id, ..)| *id).find(|id| self.is_cut_off_between(&start, &end, *id))
    }

    fn is_cut_off_between(&self, start: &Configuration, end: &Configuration, id: RobotId) -> bool {
        !self.can_recharge_in(end, id) && self.can_recharge_in(start, id)
    }

    /// Whether a robot can get to a charger past the others. Its reserve covers only the way there, so a robot without its
    /// margin may be unable to back out of the only exit of an occupied charger. Neither robot would ever move again.
    fn can_recharge_in(&self, configuration: &Configuration, id: RobotId) -> bool {
        let (robot, charge) = (&self.robots[id.0], configuration.charges[id.0]);
        let place = configuration.places[id.0].filter(|&place| self.is_low(robot, place, charge));
        let Some(battery) = self.battery(robot).filter(|_| place.is_some()) else { return true };
        let mut start = self.configuration(id, configuration.places.clone(), configuration.charges.clone());
        // A robot at a charger can recharge before it makes way.
        for (other, (place, charge)) in self.robots.iter().zip(start.places.iter().zip(&mut start.charges)) {
            if self.battery(other).is_some_and(|it| it.chargers.contains(place)) {
                *charge = charge.max(self.range(other));
            }
        }
        let is_in_range = |charger: &&Option<Place>| {
            self.roadmap.policy.may_reach(charge, self.roadmap.energy(robot.graph, place, **charger))
        };
        battery.chargers.iter().filter(is_in_range).any(|charger| {
            let search = Search { dispatcher: self, marked: id, effort: 0 };
            charger.is_none_or(|charger| search.run(start.clone(), charger).is_some())
        })
    }

    /// Moves that would take a robot to a target if batteries never ran out. `None` also if no robot has a battery.
    pub(super) fn pebble_motion_without_batteries(
        &self,
        marked: RobotId,
        target: Place,
    ) -> Option<Vec<(RobotId, Link)>> {
        self.uses_pebble_motion.then_some(())?;
        let mut start = self.final_configuration(marked);
        start.charges.iter().any(|charge| charge.is_finite()).then_some(())?;
        start.charges.fill(f64::INFINITY);
        Search { dispatcher: self, marked, effort: 0 }.run(start, target).map(|end| end.moves)
    }

    /// The robots whose routes end on a robot's shortest way to a target.
    pub(super) fn blockers(&self, id: RobotId, target: Place) -> Vec<(RobotId, Place)> {
        let search = Search { dispatcher: self, marked: id, effort: 0 };
        let last = self.final_configuration(id);
        let Some(place) = last.places[id.0] else { return Vec::new() };
        let needed = search.resources_of(&self.roadmap.path(self.robots[id.0].open_graph, place, target));
        let blockers = search.in_the_way(&last, &needed).into_iter();
        blockers.filter_map(|other| Some((other, last.places[other.0]?))).collect()
    }

    fn final_configuration(&self, marked: RobotId) -> Configuration {
        let places = self.robots.iter().map(|robot| robot.last_place());
        let charges = self.robots.iter().map(|robot| self.charge_after_route(robot));
        self.configuration(marked, places.collect(), charges.collect())
    }

    fn configuration(&self, marked: RobotId, places: Vec<Option<Place>>, charges: Vec<f64>) -> Configuration {
        let mut others = vec![0; self.roadmap.resource_count()];
        for (id, place) in self.all_robots().zip(&places) {
            for &resource in place.iter().filter(|_| id != marked).flat_map(|&it| self.roadmap.resources(it))
            {
                others[resource] += 1;
            }
        }
        Configuration { places, charges, others, moves: Vec::new() }
    }
}

impl Search<'_> {
    fn pass_over_map(&mut self) {
        let roadmap = &self.dispatcher.roadmap;
        self.effort += roadmap.places();
        roadmap.effort.add(TABLE_ENTRY * roadmap.places());
    }

    fn run(mut self, start: Configuration, target: Place) -> Option<Configuration> {
        let roadmap = &self.dispatcher.roadmap;
        let graph = self.dispatcher.robots[self.marked.0].open_graph;
        let distances = roadmap.distances(graph, target);
        let mut seen = BTreeSet::new();
        // By their estimated cost, as bits, and then by age.
        let mut open = BTreeMap::from([((0, 0), start)]);
        while let Some((_, configuration)) = open.pop_first().filter(|_| self.effort < EFFORT) {
            let place = configuration.places[self.marked.0]?;
            let way = roadmap.path(graph, place, target);
            if way.last().map_or(place, |link| link.to) == target
                && let Some(end) = self.cleared(&configuration, &way).and_then(|it| self.driven(it, &way))
            {
                return Some(end);
            }
            for link in roadmap.moves(graph, place).filter(|link| distances[link.to].is_finite()) {
                let parts = self.parts_around(link.to);
                for next in self.arrangements(&configuration, link, &parts) {
                    let Some(next) = self.driven(next, &[*link]) else { continue };
                    let mut counts = vec![0_u16; roadmap.neighbours(link.to).len()];
                    next.places
                        .iter()
                        .flatten()
                        .filter_map(|&it| parts[it])
                        .for_each(|part| counts[part] += 1);
                    if seen.insert((link.to, counts)) {
                        let driving: Time = next.moves.iter().map(|(_, link)| link.duration).sum();
                        open.insert(((driving + GREED * distances[link.to]).to_bits(), seen.len()), next);
                    }
                }
            }
        }
        None
    }

    /// By place: the part that it is in if this one is taken out, numbered by the first neighbour in that part.
    fn parts_around(&mut self, cut: Place) -> Vec<Option<usize>> {
        let roadmap = &self.dispatcher.roadmap;
        self.pass_over_map();
        let mut parts = vec![None; roadmap.places()];
        for (part, &first) in roadmap.neighbours(cut).iter().enumerate() {
            let mut open = vec![first];
            while let Some(place) = open.pop() {
                if place != cut && parts[place].is_none() && !roadmap.is_closed(place) {
                    parts[place] = Some(part);
                    open.extend(roadmap.neighbours(place));
                }
            }
        }
        parts
    }

    /// Configurations in which a move is possible: one for each number of robots that can be in each part beyond it.
    fn arrangements(
        &mut self,
        from: &Configuration,
        link: &Link,
        parts: &[Option<usize>],
    ) -> Vec<Configuration> {
        let Some(first) = self.cleared(from, &[*link]) else { return Vec::new() };
        let needed = self.resources_of(&[*link]);
        let numbers =
            BTreeSet::from_iter(self.dispatcher.roadmap.neighbours(link.to).iter().map(|&it| parts[it]));
        let mut all = vec![first];
        for &part in numbers.iter().filter(|_| numbers.len() > 1) {
            for is_emptied in [true, false] {
                let is_source = |place: Place| (parts[place] == part) == is_emptied;
                let mut last = all[0].clone();
                // With zones, a push may leave the count as it is.
                for _ in 0..from.places.len() {
                    let sources = self.others_at(&last, is_source);
                    let Some(next) = self.pushed(&last, &sources, &needed, |it| !is_source(it)) else {
                        break;
                    };
                    all.push(next.clone());
                    last = next;
                }
            }
        }
        all
    }

    fn resources_of(&self, way: &[Link]) -> BTreeSet<Resource> {
        way.iter().flat_map(|link| self.dispatcher.roadmap.resources(link.to)).copied().collect()
    }

    fn others_at(&self, configuration: &Configuration, is_wanted: impl Fn(Place) -> bool) -> Vec<RobotId> {
        let others = self.dispatcher.all_robots().filter(|&id| id != self.marked);
        others.filter(|id| configuration.places[id.0].is_some_and(&is_wanted)).collect()
    }

    /// The robots that leave the marked one no room in some of these resources.
    fn in_the_way(&self, configuration: &Configuration, needed: &BTreeSet<Resource>) -> Vec<RobotId> {
        let roadmap = &self.dispatcher.roadmap;
        let is_full = |it: &Resource| usize::from(configuration.others[*it]) >= roadmap.capacity(*it);
        self.others_at(configuration, |at| {
            roadmap.resources(at).iter().any(|it| is_full(it) && needed.contains(it))
        })
    }

    /// The configuration with the others pushed off a way.
    fn cleared(&mut self, from: &Configuration, way: &[Link]) -> Option<Configuration> {
        let needed = self.resources_of(way);
        let mut configuration = from.clone();
        for _ in 0..2 * from.places.len() {
            let blockers = self.in_the_way(&configuration, &needed);
            if blockers.is_empty() {
                return Some(configuration);
            }
            configuration = self.pushed(&configuration, &blockers, &needed, |_| true)?;
        }
        None
    }

    /// The configuration after one of the `sources` has gone towards the nearest free place that is a sink, and leaves room
    /// in the `needed` resources. Each robot on the way moves on to the place of the next.
    fn pushed(
        &mut self,
        from: &Configuration,
        sources: &[RobotId],
        needed: &BTreeSet<Resource>,
        is_sink: impl Fn(Place) -> bool,
    ) -> Option<Configuration> {
        let Dispatcher { roadmap, robots, .. } = self.dispatcher;
        self.pass_over_map();
        let first = |&mover: &RobotId| {
            Some(Push { mover, place: from.places[mover.0]?, vacated: None, parent: None })
        };
        let mut pushes = Vec::from_iter(sources.iter().filter_map(first));
        let mut open = BinaryHeap::from_iter((0..pushes.len()).map(|index| Reverse((0_u64, index))));
        let mut is_reached = vec![false; roadmap.places()];
        while let Some(Reverse((bits, index))) = open.pop() {
            let Push { mover, place, vacated, .. } = pushes[index];
            if std::mem::replace(&mut is_reached[place], true) || !robots[mover.0].duty.moves() {
                continue;
            }
            let is_outside = |&resource: &Resource| {
                let leaves_room = self.count_without(from, resource, mover) + 1 < roadmap.capacity(resource);
                Some(resource) != vacated && (leaves_room || !needed.contains(&resource))
            };
            if Some(place) != from.places[mover.0]
                && is_sink(place)
                && roadmap.resources(place).iter().all(is_outside)
                && let Some(next) = self.carried_out(from, &pushes, index)
            {
                return Some(next);
            }
            for link in
                roadmap.moves(robots[mover.0].open_graph, place).filter(|it| robots[mover.0].may_take(it))
            {
                let parent = Some((index, *link));
                let time = (f64::from_bits(bits) + link.duration).to_bits();
                let mut push = |next: Push| {
                    open.push(Reverse((time, pushes.len())));
                    pushes.push(next);
                };
                match roadmap.taken(link).find(|&resource| !self.has_room(from, resource, mover)) {
                    None => push(Push { mover, place: link.to, vacated, parent }),
                    Some(full) => {
                        for next in self.others_at(from, |at| roadmap.resources(at).contains(&full)) {
                            push(Push { vacated: Some(full), parent, ..first(&next)? });
                        }
                    }
                }
            }
        }
        None
    }

    /// The configuration after the pushes that lead to this one. The robot that is pushed last moves first.
    fn carried_out(&self, from: &Configuration, pushes: &[Push], last: usize) -> Option<Configuration> {
        let parents = std::iter::successors(pushes[last].parent, |(parent, _)| pushes[*parent].parent);
        let backwards = Vec::from_iter(parents.map(|(parent, link)| (pushes[parent].mover, link)));
        let mut configuration = from.clone();
        for own in backwards.chunk_by(|a, b| a.0 == b.0) {
            own.iter().rev().try_for_each(|(mover, link)| self.apply(&mut configuration, *mover, link))?;
        }
        Some(configuration)
    }

    /// The configuration after the marked robot has driven a way.
    fn driven(&self, mut configuration: Configuration, way: &[Link]) -> Option<Configuration> {
        way.iter().try_for_each(|link| self.apply(&mut configuration, self.marked, link))?;
        Some(configuration)
    }

    fn is_inside(&self, configuration: &Configuration, id: RobotId, resource: Resource) -> bool {
        configuration.places[id.0].is_some_and(|at| self.dispatcher.roadmap.resources(at).contains(&resource))
    }

    /// The robots in a resource, other than this one and the marked one.
    fn count_without(&self, configuration: &Configuration, resource: Resource, id: RobotId) -> usize {
        let is_counted = id != self.marked && self.is_inside(configuration, id, resource);
        usize::from(configuration.others[resource]) - usize::from(is_counted)
    }

    fn has_room(&self, configuration: &Configuration, resource: Resource, id: RobotId) -> bool {
        let marked = id != self.marked && self.is_inside(configuration, self.marked, resource);
        let count = self.count_without(configuration, resource, id) + usize::from(marked);
        count < self.dispatcher.roadmap.capacity(resource)
    }

    /// Makes a move, unless it is impossible.
    fn apply(&self, configuration: &mut Configuration, id: RobotId, link: &Link) -> Option<()> {
        let Dispatcher { roadmap, robots, .. } = self.dispatcher;
        let is_possible = configuration.places[id.0] == Some(link.from)
            && robots[id.0].may_take(link)
            && self.dispatcher.keeps_reserve(
                &robots[id.0],
                configuration.charges[id.0],
                lamma_roadmap::ANY_POSE,
                link,
            )
            && roadmap.taken(link).all(|resource| self.has_room(configuration, resource, id));
        if !is_possible {
            return None;
        }
        if id != self.marked {
            roadmap.taken(link).for_each(|resource| configuration.others[resource] += 1);
            roadmap.released(link).for_each(|resource| configuration.others[resource] -= 1);
        }
        configuration.places[id.0] = Some(link.to);
        configuration.charges[id.0] -= link.energy;
        configuration.moves.push((id, *link));
        Some(())
    }
}
