//! The single moves that robots can make on the ground and in the air.

mod earth;
mod spanner;
mod theta;

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::site::{Lane, Position, Site};

/// PDDL has no square root, so a world lists every distance between the places in use. Above this number of them, it lists
/// only those between neighbours, because the list would grow with the square of the site.
pub(crate) const MOST_PLACES_WITH_ALL_PAIRS: usize = 100;
/// A robot gets a straight line to a job whose deadline leaves less than this multiple of the time for that line.
const URGENT: f64 = 1.5;
const MOST_URGENT_LINES: usize = 5_000;
/// In metres. A move must take time.
pub(crate) const SHORTEST_MOVE: f64 = 0.01;

/// The moves of one way of travelling.
pub(crate) struct Moves {
    pub lanes: Vec<Lane>,
    /// Whether every place is connected to every other.
    pub is_complete: bool,
    /// Whether they are straight lines between coordinates.
    pub is_straight: bool,
    /// If lanes of a large table were left out: the most by which that multiplies the length of a way.
    pub stretch: Option<f64>,
    /// Whether some way between two places in use is longer than the site says.
    pub has_detours: bool,
}

/// The moves of the site's robots. A way of travelling that no robot uses is `None`.
pub(crate) struct Network {
    pub ground: Option<Rc<Moves>>,
    pub air: Option<Rc<Moves>>,
}

impl Network {
    /// Either all places have coordinates, or the site has `distances` and its `lanes` need none.
    pub fn of(site: &Site) -> Network {
        let is_used = |flies: bool| site.team().any(|(_, kind)| kind.flies == flies);
        let has_lanes = !site.lanes.is_empty() || !site.distances.is_empty();
        let has_coordinates = site.places.iter().all(|place| place.position.is_some());
        let is_straight = |flies: bool| has_coordinates && (flies || !has_lanes);
        let moves =
            |flies: bool| Rc::new(if is_straight(flies) { straight(site) } else { along_lanes(site) });
        let ground = is_used(false).then(|| moves(false));
        let shared = ground.clone().filter(|_| is_straight(false) == is_straight(true));
        Network { air: is_used(true).then(|| shared.unwrap_or_else(|| moves(true))), ground }
    }

    pub(crate) fn has_detours(&self) -> bool {
        self.ground.iter().chain(&self.air).any(|moves| moves.has_detours)
    }

    pub(crate) fn moves(&self, flies: bool) -> Option<&Moves> {
        if flies { self.air.as_deref() } else { self.ground.as_deref() }
    }
}

/// The coordinates of each place on a plane, in metres.
pub(crate) fn points(site: &Site) -> Vec<Option<[f64; 2]>> {
    let origin = site.places.iter().find_map(|place| place.position);
    let point = |position: Position| match (position, origin) {
        (Position::Degrees { lat, lon }, Some(Position::Degrees { lat: north, lon: east })) => {
            Some(earth::projected([north, east], [lat, lon]).map(centimetres))
        }
        (Position::Metres(point), _) => Some(point),
        (Position::Degrees { .. }, _) => None,
    };
    site.places.iter().map(|place| point(place.position?)).collect()
}

fn centimetres(metres: f64) -> f64 {
    // Adding zero turns -0 into 0.
    (metres * 100.0).round() / 100.0 + 0.0
}

/// The straight line between two places, in both directions. Nothing if one has no coordinates.
fn line(site: &Site, a: usize, b: usize) -> impl Iterator<Item = Lane> {
    let length = match (site.places[a].position, site.places[b].position) {
        (Some(Position::Metres([x1, y1])), Some(Position::Metres([x2, y2]))) => {
            Some((x1 - x2).hypot(y1 - y2))
        }
        (Some(Position::Degrees { lat, lon }), Some(Position::Degrees { lat: north, lon: east })) => {
            Some(earth::distance([lat, lon], [north, east]))
        }
        _ => None,
    };
    let length = length.map(|length| centimetres(length).max(SHORTEST_MOVE));
    length
        .into_iter()
        .flat_map(move |length| [Lane { from: a, to: b, length }, Lane { from: b, to: a, length }])
}

fn straight(site: &Site) -> Moves {
    let count = site.places.len();
    let is_complete = count <= MOST_PLACES_WITH_ALL_PAIRS;
    let direct = if is_complete { Vec::from_iter(0..count) } else { Vec::from_iter(site.used_places()) };
    let has_detours = direct.len() > MOST_PLACES_WITH_ALL_PAIRS;
    let mut pairs = BTreeSet::new();
    if !is_complete {
        pairs = theta::theta_graph(&Vec::from_iter(points(site).into_iter().flatten()));
    }
    if has_detours {
        pairs.extend(urgent_lines(site));
    } else {
        for (position, &a) in direct.iter().enumerate() {
            pairs.extend(direct[position + 1..].iter().map(|&b| (a, b)));
        }
    }
    let lanes = pairs.into_iter().flat_map(|(a, b)| line(site, a, b)).collect();
    Moves { lanes, is_complete, is_straight: true, stretch: None, has_detours }
}

/// The pairs of a robot's start and a job's place between which a detour could cost the deadline.
fn urgent_lines(site: &Site) -> BTreeSet<(usize, usize)> {
    let starts = BTreeSet::from_iter(site.team().map(|(robot, kind)| (robot.at, kind.speed.to_bits())));
    let mut pairs = BTreeSet::new();
    for job in &site.jobs {
        let Some(deadline) = job.deadline else { continue };
        let (left, places) = (deadline - job.takes.shortest(), site.places_of(job));
        for &(start, speed) in &starts {
            for &place in places.iter().filter(|&&place| place != start) {
                let time =
                    line(site, start, place).next().map_or(0.0, |it| it.length) / f64::from_bits(speed);
                if time <= left && left < URGENT * time && pairs.len() < MOST_URGENT_LINES {
                    pairs.insert((start.min(place), start.max(place)));
                }
            }
        }
    }
    pairs
}

fn along_lanes(site: &Site) -> Moves {
    let count = site.places.len();
    let pairs = site.lanes.iter().map(|&(a, b)| (a.min(b), a.max(b)));
    let pairs = BTreeSet::from_iter(pairs.filter(|&(a, b)| !site.has_distance(a, b)));
    let thinned = spanner::thinned(count, &site.distances);
    let stretch = thinned.as_ref().map(|(_, stretch)| *stretch);
    let mut lanes = thinned.map_or_else(|| site.distances.clone(), |(lanes, _)| lanes);
    lanes.extend(pairs.into_iter().flat_map(|(a, b)| line(site, a, b)));
    let is_complete = !site.distances.is_empty() && lanes.len() == count * (count - 1);
    Moves { lanes, is_complete, is_straight: false, stretch, has_detours: stretch.is_some_and(|it| it > 1.0) }
}
