//! Where robots and objects were over time.

use std::collections::BTreeMap;

use lamma_protocol::record::{Applied, Change};
use lamma_team::account::{Names, words};

use super::layout::Point;
use super::site::Site;
use super::ways::Floor;

/// A robot's way to a place. The first of a track is where it starts.
#[derive(Clone, Copy)]
pub(crate) struct Move {
    pub start: f64,
    pub end: f64,
    pub place: usize,
    /// The share of the way at which it was aborted. The next move then puts the robot back.
    pub aborted_at: Option<f64>,
}

impl Move {
    pub fn new(start: f64, end: f64, place: usize) -> Move {
        Move { start, end, place, aborted_at: None }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Holder {
    Place(usize),
    Robot(usize),
    Nowhere,
}

#[derive(Default)]
pub(crate) struct Thing {
    /// From when it was where.
    pub history: Vec<(f64, Holder)>,
    /// The things that are in it, and move with it.
    contents: Vec<usize>,
    container: Option<usize>,
}

/// The predicates that say where something is.
#[derive(Default)]
pub(crate) struct Predicates {
    /// With the index of the robot's argument.
    pub robot_at: BTreeMap<String, usize>,
    /// These relate an object to a place or a robot.
    pub object_at: Vec<String>,
    /// For those that say who carries a load, the index of the load's argument.
    pub load_at: BTreeMap<String, usize>,
    /// The robot of each gripper that they name in its place, by the gripper's name in lower case.
    pub grippers: BTreeMap<String, String>,
    /// Whether a carried load keeps a place, which follows its robot.
    pub loads_ride: bool,
    /// Whether they may also put their first argument into another object.
    pub nested: bool,
}

pub(crate) struct Motion {
    pub site: Site,
    predicates: Predicates,
    tracks: Vec<Vec<Move>>,
    pub thing_names: Names,
    pub things: Vec<Thing>,
}

impl Motion {
    pub fn new(site: Site, predicates: Predicates) -> Motion {
        Motion { site, predicates, tracks: Vec::new(), thing_names: Names::default(), things: Vec::new() }
    }

    pub(crate) fn track(&self, robot: usize) -> &[Move] {
        self.tracks.get(robot).map_or(&[], Vec::as_slice)
    }

    /// In a room, the corners of each way between two places that a robot takes. On lanes, ways are straight.
    pub fn ways(&self) -> BTreeMap<(usize, usize), Vec<Point>> {
        let site = &self.site;
        let mut ways = BTreeMap::new();
        if !site.is_grid && !site.tiles.is_empty() {
            let floor = Floor::new(&site.tiles, site.tile_side);
            for pair in self.tracks.iter().flat_map(|track| track.windows(2)) {
                let (from, to) = (pair[0].place, pair[1].place);
                ways.entry((from, to)).or_insert_with(|| floor.corners(site.stands[from], site.stands[to]));
            }
        }
        ways
    }

    pub(crate) fn place_of_robot(&self, robot: usize) -> Option<usize> {
        self.track(robot).last().map(|last| last.place)
    }

    /// The place of this name, or the one where the thing of this name lies.
    pub(crate) fn place_of(&self, name: &str) -> Option<usize> {
        match self.thing_names.find(name).map(|thing| self.holder(thing)) {
            Some(Holder::Place(place)) => Some(place),
            _ => self.site.places.find(name),
        }
    }

    pub(crate) fn move_robot(&mut self, robot: usize, to: Move) {
        if self.place_of_robot(robot) != Some(to.place) {
            self.tracks.resize_with(self.tracks.len().max(robot + 1), Vec::new);
            self.tracks[robot].push(to);
        }
    }

    /// A move that has covered a share of its way, after which its robot is back at its origin. It has changed no fact, so
    /// its destination is the last other place among its arguments.
    pub(crate) fn abort_move(&mut self, robot: usize, step: &Applied, share: f64) {
        let Some(origin) = self.place_of_robot(robot) else { return };
        let places = &self.site.places;
        let named = step.args.windows(places.all()[origin].split(' ').count());
        let Some(place) = named.filter_map(|name| places.find(&name.join(" "))).rfind(|it| *it != origin)
        else {
            return;
        };
        self.move_robot(robot, Move { aborted_at: Some(share), ..Move::new(step.start, step.end, place) });
        self.move_robot(robot, Move::new(step.end, step.end, origin));
    }

    /// A robot that is added to a standing team has its facts before its process, and was taken for a thing.
    pub(crate) fn becomes_robot(&mut self, name: &str, robot: usize, time: f64) {
        let Some(thing) = self.thing_names.find(name) else { return };
        if let Holder::Place(place) = self.holder(thing) {
            self.move_robot(robot, Move::new(time, time, place));
        }
        self.things[thing].history.clear();
    }

    /// Follows a change that took from `start` to `end`. A robot that is nowhere is still drawn where it was.
    pub fn apply(&mut self, start: f64, end: f64, change: &Change, robots: &Names) {
        let [deleted, added] = [&change.deleted, &change.added]
            .map(|facts| Vec::from_iter(facts.iter().filter_map(|fact| self.relation(fact, robots))));
        for (subject, _) in added.iter().filter(|(subject, _)| robots.find(subject).is_none()) {
            self.thing_names.insert(subject);
        }
        self.things.resize_with(self.thing_names.all().len(), Thing::default);
        for (subject, holder) in deleted {
            let Some(thing) = self.thing_names.find(subject) else { continue };
            match robots.find(&holder) {
                Some(robot) if self.predicates.loads_ride => {
                    self.put(
                        thing,
                        end,
                        self.place_of_robot(robot).map_or(Holder::Nowhere, Holder::Place),
                        None,
                    );
                }
                None if self.is_riding(thing) => {}
                _ => self.put(thing, end, Holder::Nowhere, None),
            }
        }
        for (subject, holder) in &added {
            let place = self.site.places.find(holder);
            if let (Some(robot), Some(place)) = (robots.find(subject), place) {
                self.move_robot(robot, Move::new(start, end, place));
            } else if let Some(thing) = self.thing_names.find(subject)
                && !(place.is_some() && self.is_riding(thing))
            {
                let direct = robots.find(holder).map(Holder::Robot).or(place.map(Holder::Place));
                let container = self.thing_names.find(holder).filter(|_| direct.is_none());
                let inherited = container.map_or(Holder::Nowhere, |container| self.holder(container));
                self.put(thing, end, direct.unwrap_or(inherited), container);
            }
        }
    }

    /// The object that this fact puts at a place, and that place.
    pub(crate) fn placing<'f>(&self, fact: &'f str, robots: &Names) -> Option<(&'f str, usize)> {
        let (thing, holder) = self.relation(fact, robots)?;
        Some((thing, self.site.places.find(&holder)?))
    }

    /// Who is in or at what, by this fact.
    pub(crate) fn relation<'f>(&self, fact: &'f str, robots: &Names) -> Option<(&'f str, String)> {
        let (predicate, args) = words(fact);
        let is = |name: &String| name.eq_ignore_ascii_case(predicate);
        let split = |at: usize| Some((*args.get(at)?, [&args[..at], &args[at + 1..]].concat().join(" ")));
        let robot_of = |arg: &&str| match self.predicates.grippers.get(&arg.to_lowercase()) {
            Some(robot) => Some(robot.clone()),
            None => robots.find(arg).map(|_| (*arg).to_owned()),
        };
        if let Some((_, at)) = self.predicates.load_at.iter().find(|(name, _)| is(name))
            && let Some(load) = args.get(*at).filter(|load| robots.find(load).is_none())
            && let Some(robot) = args.iter().find_map(robot_of)
        {
            return Some((*load, robot));
        }
        if let Some((_, at)) = self.predicates.robot_at.iter().find(|(name, _)| is(name)) {
            return split(*at);
        }
        if !self.predicates.object_at.iter().any(is) {
            return None;
        }
        let is_place = |name: &str| self.site.places.find(name).is_some();
        if let Some(robot) = args.iter().find(|arg| robots.find(arg).is_some()) {
            let load = args.iter().find(|arg| robots.find(arg).is_none() && !is_place(arg))?;
            return Some((load, (*robot).to_owned()));
        }
        let placed =
            (0..args.len()).filter_map(split).find(|(thing, place)| is_place(place) && !is_place(thing));
        placed.or_else(|| split(0).filter(|_| self.predicates.nested))
    }

    /// Whether a thing is on a robot, whose moves also change its place.
    fn is_riding(&self, thing: usize) -> bool {
        self.predicates.loads_ride && matches!(self.holder(thing), Holder::Robot(_))
    }

    fn holder(&self, thing: usize) -> Holder {
        self.things[thing].history.last().map_or(Holder::Nowhere, |(_, holder)| *holder)
    }

    fn put(&mut self, thing: usize, time: f64, holder: Holder, container: Option<usize>) {
        if let Some(old) = std::mem::replace(&mut self.things[thing].container, container) {
            self.things[old].contents.retain(|other| *other != thing);
        }
        if let Some(container) = container {
            self.things[container].contents.push(thing);
        }
        let mut moved = vec![thing];
        while let Some(next) = moved.pop() {
            if self.holder(next) != holder {
                let Thing { history, contents, .. } = &mut self.things[next];
                history.pop_if(|(since, _)| *since >= time);
                history.push((time, holder));
                moved.extend(contents.iter());
            }
        }
    }
}
