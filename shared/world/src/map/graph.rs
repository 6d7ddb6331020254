//! The map of an imported site or grid: a directed graph of places with positions, with checks of its size
//! and connectivity. The importers build a [`Map`], from which a world's places and lanes are written.

/// The most places of a map. The facts of a grid of this size take at most half of the message that lists
/// them.
const MAX_PLACES: usize = 125_000;
/// The most directed lanes of a map. With a travel time for each, the problem stays within the parser's limit of tokens.
pub const MAX_LANES: usize = 500_000;

/// What to do with a map on which some place cannot be reached from another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disconnected {
    /// Fail, and name such a place.
    Refuse,
    /// Keep the largest strongly connected component.
    KeepLargestPart,
}

/// Places, and the lanes between them.
#[derive(Clone, Debug)]
pub struct Map {
    /// In the file's order.
    pub places: Vec<Place>,
    /// From one place to another, by index.
    pub lanes: Vec<(usize, usize)>,
    pub(super) travel: Travel,
}

/// A place of a map.
#[derive(Clone, Debug)]
pub struct Place {
    /// Its name in PDDL.
    pub name: String,
    /// Its x and y, with y pointing up.
    pub position: [f64; 2],
    /// How a message points to it in the map's file.
    pub origin: String,
}

/// How long a lane takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Travel {
    OneStep,
    /// One time unit for each unit of its length.
    Length,
}

impl Map {
    /// A map whose positions are metres.
    pub fn in_metres(places: Vec<Place>, lanes: Vec<(usize, usize)>) -> Map {
        Map { places, lanes, travel: Travel::Length }
    }

    /// Whether its positions are metres, and not the cells of a grid.
    pub fn is_in_metres(&self) -> bool {
        self.travel == Travel::Length
    }

    /// The number of places.
    pub fn places(&self) -> usize {
        self.places.len()
    }

    /// The number of directed lanes.
    pub fn lanes(&self) -> usize {
        self.lanes.len()
    }

    /// Checks the map's size, and says which places stay, so that each can be reached from every other.
    pub fn connected_places(&self, disconnected: Disconnected) -> Result<Vec<bool>, String> {
        check_size(self.places(), self.lanes())?;
        let inside = largest_component(self.places(), &self.lanes);
        if disconnected == Disconnected::Refuse || inside.iter().filter(|is| **is).count() < 2 {
            self.check_connected(&inside)?;
        }
        Ok(inside)
    }

    fn check_connected(&self, inside: &[bool]) -> Result<(), String> {
        let first = |wanted: bool| inside.iter().position(|is| *is == wanted);
        let (Some(main), Some(apart)) = (first(true), first(false)) else { return Ok(()) };
        let reached = reachable(self.places(), self.lanes.iter().copied(), main);
        let (from, to) = if reached[apart] { (apart, main) } else { (main, apart) };
        let name = |at: usize| format!("{} ({})", self.places[at].name, self.places[at].origin);
        let both_ways = self.lanes.iter().flat_map(|&(from, to)| [(from, to), (to, from)]);
        let linked = reachable(self.places(), both_ways, main);
        let remedy = match linked[apart] {
            true => "Edges are one-way, so add the missing return edges",
            false => "Connect them",
        };
        let option = match inside.iter().filter(|is| **is).count() {
            0 | 1 => String::new(),
            kept => format!(", or pass --largest-part to keep {kept} of the {} places", self.places()),
        };
        Err(format!(
            "the map is disconnected: no route leads from {} to {}. {remedy}{option}",
            name(from),
            name(to)
        ))
    }

    /// The distance between the ends of a lane.
    pub(super) fn length(&self, (from, to): (usize, usize)) -> f64 {
        let [x1, y1] = self.places[from].position;
        let [x2, y2] = self.places[to].position;
        (x2 - x1).hypot(y2 - y1)
    }

    /// The map with only the places that are marked.
    pub(super) fn part(self, kept: &[bool]) -> Map {
        let (mut places, mut index) = (Vec::new(), Vec::new());
        for (place, &inside) in self.places.into_iter().zip(kept) {
            index.push(inside.then_some(places.len()));
            places.extend(inside.then_some(place));
        }
        let lanes = self.lanes.iter().filter_map(|&(from, to)| index[from].zip(index[to])).collect();
        Map { places, lanes, travel: self.travel }
    }
}

/// For each place in `0..places`, whether it is in the largest strongly connected component (Kosaraju's
/// algorithm).
pub fn largest_component(places: usize, lanes: &[(usize, usize)]) -> Vec<bool> {
    let forward = neighbours(places, lanes.iter().copied());
    let backward = neighbours(places, lanes.iter().map(|&(from, to)| (to, from)));
    let mut seen = vec![false; places];
    let order: Vec<usize> = (0..places).flat_map(|start| finish_order(&forward, start, &mut seen)).collect();
    seen.fill(false);
    let components = order.into_iter().rev().map(|start| finish_order(&backward, start, &mut seen));
    let mut inside = vec![false; places];
    for place in components.max_by_key(Vec::len).unwrap_or_default() {
        inside[place] = true;
    }
    inside
}

/// For each place in `0..places`, whether these lanes lead to it from `start`.
pub fn reachable(places: usize, lanes: impl Iterator<Item = (usize, usize)>, start: usize) -> Vec<bool> {
    let mut reached = vec![false; places];
    finish_order(&neighbours(places, lanes), start, &mut reached);
    reached
}

fn neighbours(places: usize, lanes: impl Iterator<Item = (usize, usize)>) -> Vec<Vec<usize>> {
    let mut neighbours = vec![Vec::new(); places];
    for (from, to) in lanes {
        neighbours[from].push(to);
    }
    neighbours
}

pub(super) fn check_size(places: usize, lanes: usize) -> Result<(), String> {
    if places < 2 {
        Err(format!("a map needs at least 2 connected places, but this one has {places}"))
    } else if places > MAX_PLACES {
        Err(format!(
            "the map has {places} places, but the limit is {MAX_PLACES}: import only part of the map"
        ))
    } else if lanes > MAX_LANES {
        Err(format!("the map has {lanes} lanes, but the limit is {MAX_LANES}: import only part of the map"))
    } else {
        Ok(())
    }
}

/// The unseen places that a depth-first search from `start` reaches, in the order in which it leaves them.
fn finish_order(neighbours: &[Vec<usize>], start: usize, seen: &mut [bool]) -> Vec<usize> {
    let (mut order, mut stack) = (Vec::new(), Vec::new());
    if !std::mem::replace(&mut seen[start], true) {
        stack.push((start, neighbours[start].iter()));
    }
    while let Some((place, rest)) = stack.last_mut() {
        if let Some(&next) = rest.find(|next| !seen[**next]) {
            seen[next] = true;
            stack.push((next, neighbours[next].iter()));
        } else {
            order.push(*place);
            stack.pop();
        }
    }
    order
}
