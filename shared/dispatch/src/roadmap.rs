//! The dispatcher's map: places, the moves between them, and what is closed for now.
//!
//! Robots that move alike share a *graph*. A move takes `Resource`s at its start and gives others back at its end.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

pub use lamma_roadmap::Zone;
use lamma_roadmap::energy::EnergyPolicy;
use lamma_roadmap::{Distances, LocalSearch, Place, Pose, Turn, Turns, UNLIMITED, turn_from};

use crate::effort::Effort;
use crate::reserves::Reserves;

/// In the world's own unit.
pub type Time = f64;

/// A place, lane or zone that holds only so many robots, by number.
pub(crate) type Resource = usize;

/// A move.
pub type Link = lamma_roadmap::Edge<Time>;

/// Names a move in all graphs that have it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkId {
    /// Its origin.
    pub from: Place,
    /// Its target.
    pub to: Place,
    /// Tells parallel moves apart, such as the rides of two lifts.
    pub id: usize,
}

impl From<&Link> for LinkId {
    fn from(link: &Link) -> LinkId {
        LinkId { from: link.from, to: link.to, id: link.id }
    }
}

/// What no robot may use for now.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Closures {
    /// Places that may be left, but not entered.
    pub places: BTreeSet<Place>,
    /// Single moves, such as those through a door that does not open.
    pub links: BTreeSet<LinkId>,
    /// Chargers that hang, or have just failed.
    pub chargers: BTreeSet<Place>,
    /// Chargers that have not worked since they failed, and may be tried again.
    pub doubtful_chargers: BTreeMap<Place, Retry>,
}

/// Who tries a charger again that has failed. A robot that reaches no other charger may always do so.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Retry {
    /// A robot that stands there, and needs charge.
    InPlace,
    /// Also one that needs charge, and could go on to another charger.
    OnOccasion,
    /// Any robot without work that could go on, since a mission or the operator waits for the result.
    Awaited,
}

impl Closures {
    pub(crate) fn is_reliable(&self, charger: Place) -> bool {
        !self.chargers.contains(&charger) && !self.doubtful_chargers.contains_key(&charger)
    }

    pub(crate) fn bars(&self, link: LinkId) -> bool {
        self.places.contains(&link.to) || self.links.contains(&link)
    }
}

/// Where some robots recharge.
#[derive(Clone, Debug, Default)]
pub struct Battery {
    /// The places; `None` for anywhere.
    pub chargers: Vec<Option<Place>>,
    /// For each place: the least energy that takes a robot to a charger, if turns are free and nothing is closed.
    pub reserves: Vec<f64>,
    /// The energy of a full battery.
    pub range: f64,
    /// How long recharging takes.
    pub duration: Time,
}

/// The moves of some robots.
#[derive(Debug)]
pub struct Graph {
    pub(crate) moves: lamma_roadmap::Graph<Time>,
    pub(crate) battery: Option<Battery>,
    /// The median of what its moves use.
    pub(crate) typical_energy: f64,
    pub(crate) usual_reserves: Reserves,
    /// While moves or chargers are out: those for the open ways to the reliable chargers.
    pub(crate) present_reserves: Option<Reserves>,
    /// Those with the fallback allowance, if the policy asks for it and two chargers work.
    pub(crate) fallback_reserves: Option<Reserves>,
}

impl Graph {
    /// The graph of these moves among so many places.
    pub fn new(places: usize, links: &[Link], battery: Option<Battery>) -> Graph {
        let moves = lamma_roadmap::Graph::new(places, links.iter().copied());
        let typical_energy = median(links.iter().map(|link| link.energy)).unwrap_or(0.0);
        let usual_reserves =
            Reserves::by_place(battery.as_ref().map(|it| it.reserves.clone()).unwrap_or_default());
        Graph {
            moves,
            battery,
            typical_energy,
            usual_reserves,
            present_reserves: None,
            fallback_reserves: None,
        }
    }

    /// Adds the turns that robots have to make before the moves. `turns` is indexed by the moves' ids.
    #[must_use]
    pub fn with_turns(mut self, turns: Vec<Turns<Time>>) -> Graph {
        let turns_use_energy = turns.iter().flat_map(|it| it.iter().flatten()).any(|turn| turn.energy > 0.0);
        self.moves.turns = turns;
        if turns_use_energy && let Some(reserves) = self.reserves_under(&Closures::default()) {
            self.usual_reserves = reserves;
        }
        self
    }

    /// The reliable chargers and the open moves; `None` if a robot needs no reserve. Closed places do not count, since most are
    /// soon open again.
    fn ways_to_chargers(&self, closed: &Closures) -> Option<(Vec<Place>, lamma_roadmap::Graph<Time>)> {
        let mut chargers: Vec<Place> =
            self.battery.as_ref()?.chargers.iter().copied().collect::<Option<_>>()?;
        chargers.retain(|&charger| closed.is_reliable(charger));
        Some((chargers, self.moves_without(|link| closed.links.contains(&link))))
    }

    fn reserves_under(&self, closed: &Closures) -> Option<Reserves> {
        let (chargers, moves) = self.ways_to_chargers(closed)?;
        Some(self.usual_reserves.towards(&chargers, &moves))
    }

    fn fallback_under(&self, policy: EnergyPolicy, closed: &Closures) -> Option<Reserves> {
        let (chargers, moves) = policy.has_fallback.then(|| self.ways_to_chargers(closed))??;
        self.usual_reserves.with_fallback(&chargers, &moves)
    }

    fn moves_without(&self, is_closed: impl Fn(LinkId) -> bool) -> lamma_roadmap::Graph<Time> {
        let open = self.moves.edges.iter().flatten().filter(|link| !is_closed(LinkId::from(*link)));
        let mut moves = lamma_roadmap::Graph::new(self.moves.edges.len(), open.copied());
        moves.turns.clone_from(&self.moves.turns);
        moves
    }
}

fn median(values: impl Iterator<Item = f64>) -> Option<f64> {
    let mut values = Vec::from_iter(values);
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied()
}

/// A corridor without a branch, which robots can leave only the way that they have come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DeadEnd {
    end: Place,
    /// The junction from which it is entered.
    pub mouth: Place,
    /// The moves from its end to there.
    length: usize,
}

/// By place: the dead end that it is in.
fn dead_ends(neighbours: &[Vec<Place>]) -> Vec<Option<DeadEnd>> {
    let onward = |&(before, place): &(Place, Place)| match neighbours[place][..] {
        [first, second] => Some((place, if first == before { second } else { first })),
        _ => None,
    };
    let mut all = vec![None; neighbours.len()];
    for (end, own) in neighbours.iter().enumerate().filter(|(_, own)| own.len() == 1) {
        let way_out = Vec::from_iter(std::iter::successors(Some((end, own[0])), onward));
        let dead_end = way_out.last().map(|&(_, mouth)| DeadEnd { end, mouth, length: way_out.len() });
        for &(place, _) in &way_out {
            all[place] = dead_end;
        }
    }
    all
}

/// What the roadmap's searches keep.
#[derive(Debug, Default)]
pub(crate) struct Cache {
    /// By graph, with the present closures and without any, from when they are first asked for.
    pub distances: Vec<[Option<Distances>; 2]>,
    pub local: LocalSearch,
}

/// The map of all robots.
#[derive(Debug)]
pub struct Roadmap {
    /// By resource: the places, then the lanes, then the zones.
    capacity: Vec<u32>,
    /// By place: the resources that a robot there takes room in.
    resources: Vec<Vec<Resource>>,
    /// By place: the places that a move of any robot leads to or comes from.
    neighbours: Vec<Vec<Place>>,
    pub(crate) graphs: Vec<Graph>,
    /// The median duration of a move. A mean would follow a few very slow lanes.
    pub(crate) step: Time,
    /// By place.
    pub(crate) dead_ends: Vec<Option<DeadEnd>>,
    /// The most moves from a dead end to the first junction.
    pub(crate) longest_dead_end: usize,
    /// The most poses at one place, and the longest time that a robot turns before a move.
    pub(crate) poses: usize,
    pub(crate) longest_turn: Time,
    pub(crate) closed: Closures,
    pub(crate) policy: EnergyPolicy,
    /// The mutex keeps a coordinator `Sync`.
    pub(crate) cache: Mutex<Cache>,
    /// All work on this map, of which its tables are a part.
    pub(crate) effort: Effort,
}

impl Roadmap {
    /// `capacity` says for each place how many robots it holds, up to [`UNLIMITED`].
    pub fn new(mut capacity: Vec<u32>, graphs: Vec<Graph>) -> Roadmap {
        let links = || graphs.iter().flat_map(|graph| graph.moves.edges.iter().flatten());
        let step = median(links().map(|link| link.duration)).unwrap_or(1.0);
        let mut neighbours = vec![Vec::new(); capacity.len()];
        for link in links() {
            neighbours[link.from].push(link.to);
            neighbours[link.to].push(link.from);
        }
        for own in &mut neighbours {
            own.sort_unstable();
            own.dedup();
        }
        let dead_ends = dead_ends(&neighbours);
        // Nobody ever waits for a place that holds any number of robots, so it needs no reservations.
        let own = |(place, &room): (Place, &u32)| if room < UNLIMITED { vec![place] } else { Vec::new() };
        let resources = capacity.iter().enumerate().map(own).collect();
        let lanes = links().filter_map(|link| link.lane).max().map_or(0, |last| last as usize + 1);
        capacity.resize(capacity.len() + lanes, 1);
        let turns = || graphs.iter().flat_map(|graph| &graph.moves.turns);
        Roadmap {
            poses: turns().map(|turns| turns.len()).fold(1, usize::max),
            longest_turn: turns()
                .flat_map(|it| it.iter().flatten())
                .map(|it| it.duration)
                .fold(0.0, Time::max),
            longest_dead_end: dead_ends.iter().flatten().map(|it| it.length).max().unwrap_or(0),
            dead_ends,
            capacity,
            resources,
            neighbours,
            graphs,
            step,
            closed: Closures::default(),
            policy: EnergyPolicy::EXACT,
            cache: Mutex::default(),
            effort: Effort::default(),
        }
    }

    /// Says how much charge the robots keep.
    pub fn set_policy(&mut self, policy: EnergyPolicy) {
        self.policy = policy;
        for graph in &mut self.graphs {
            graph.fallback_reserves = graph.fallback_under(policy, &self.closed);
        }
    }

    /// Zones may overlap.
    pub fn add_zone(&mut self, zone: &Zone) {
        for &place in &zone.places {
            self.resources[place].push(self.capacity.len());
        }
        self.capacity.push(zone.capacity as u32);
    }

    pub(crate) fn places(&self) -> usize {
        self.resources.len()
    }

    pub(crate) fn resource_count(&self) -> usize {
        self.capacity.len()
    }

    pub(crate) fn capacity(&self, resource: Resource) -> usize {
        self.capacity[resource] as usize
    }

    /// Whether so many robots can be in each other's way.
    pub(crate) fn has_traffic(&self, robots: usize) -> bool {
        self.resources.iter().flatten().any(|&resource| self.capacity(resource) < robots)
    }

    pub(crate) fn neighbours(&self, place: Place) -> &[Place] {
        &self.neighbours[place]
    }

    /// The resources that a robot at a place takes room in.
    pub(crate) fn resources(&self, place: Place) -> &[Resource] {
        &self.resources[place]
    }

    pub(crate) fn lane(&self, link: &Link) -> Option<Resource> {
        link.lane.map(|lane| self.places() + lane as usize)
    }

    /// The resources that a move takes at its start.
    pub(crate) fn taken(&self, link: &Link) -> impl Iterator<Item = Resource> + use<'_> {
        self.difference(link.to, link.from).chain(self.lane(link))
    }

    /// The resources that a move gives back at its end.
    pub(crate) fn released(&self, link: &Link) -> impl Iterator<Item = Resource> + use<'_> {
        self.difference(link.from, link.to).chain(self.lane(link))
    }

    fn difference(&self, place: Place, other: Place) -> impl Iterator<Item = Resource> + use<'_> {
        self.resources[place]
            .iter()
            .copied()
            .filter(move |resource| !self.resources[other].contains(resource))
    }

    /// Replaces the closures, and says whether they have changed.
    pub(crate) fn close(&mut self, closures: Closures) -> bool {
        if closures == self.closed {
            return false;
        }
        let lasting = |all: &Closures| Closures { places: BTreeSet::new(), ..all.clone() };
        let outages = lasting(&closures);
        if outages != lasting(&self.closed) {
            for graph in &mut self.graphs {
                graph.present_reserves =
                    if outages == Closures::default() { None } else { graph.reserves_under(&outages) };
                graph.fallback_reserves = graph.fallback_under(self.policy, &outages);
            }
        }
        let before = std::mem::replace(&mut self.closed, closures);
        self.repair_distances(&before);
        true
    }

    pub(crate) fn is_closed(&self, place: Place) -> bool {
        self.closed.places.contains(&place)
    }

    pub(crate) fn is_open(&self, link: &Link) -> bool {
        !self.closed.bars(link.into())
    }

    pub(crate) fn moves(&self, graph: usize, place: Place) -> impl Iterator<Item = &Link> {
        self.graphs[graph].moves.edges[place].iter().filter(|link| self.is_open(link))
    }

    /// What a robot has to do on the spot before a move, if it can make that from this pose.
    pub(crate) fn turn(&self, graph: usize, link: &Link, pose: Pose) -> Option<Turn<Time>> {
        turn_from(self.graphs[graph].moves.turns_before(link), pose)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_closed_place_can_be_left_but_not_entered() {
        let link = |from, to| Link { from, to, duration: 2.0, ..Link::default() };
        let graph = Graph::new(3, &[link(0, 1), link(1, 2)], None);
        let mut roadmap = Roadmap::new(vec![1; 3], vec![graph]);
        assert_eq!(*roadmap.distances(0, 2), [4.0, 2.0, 0.0]);
        assert!(roadmap.close(Closures { places: [1].into(), ..Closures::default() }));
        assert_eq!(*roadmap.distances(0, 2), [Time::INFINITY, 2.0, 0.0]);
    }

    #[test]
    fn a_closed_move_leaves_its_parallel_open_and_is_named_once_it_cuts_a_way_off() {
        let link = |id, from, to, duration| Link { id, from, to, duration, ..Link::default() };
        let links = [link(0, 0, 1, 1.0), link(1, 1, 2, 1.0), link(2, 1, 2, 5.0)];
        let mut roadmap = Roadmap::new(vec![1; 3], vec![Graph::new(3, &links, None)]);
        let closing = |links: &[Link]| Closures {
            links: links.iter().map(LinkId::from).collect(),
            ..Closures::default()
        };
        roadmap.close(closing(&links[1..2]));
        assert_eq!(*roadmap.distances(0, 2), [6.0, 5.0, 0.0]);
        roadmap.close(closing(&links[1..]));
        assert!(roadmap.distances(0, 2)[0].is_infinite() && roadmap.connects_when_open(0, 0, 2));
        assert_eq!(roadmap.barrier(0, 0, 2), Some(LinkId::from(&links[1])));
    }
}
