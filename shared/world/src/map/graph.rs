//! A directed graph of places with positions.

const MAX_PLACES: usize = 20_000;
const MAX_LANES: usize = 200_000;

/// Places, and the lanes between them.
#[derive(Clone, Debug)]
pub struct Map {
    pub(super) places: Vec<Place>,
    /// From one place to another, by index.
    pub(super) lanes: Vec<(usize, usize)>,
    pub(super) travel: Travel,
}

#[derive(Clone, Debug)]
pub(super) struct Place {
    pub name: String,
    /// With y pointing up.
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
    /// The number of places.
    pub fn places(&self) -> usize {
        self.places.len()
    }

    /// The number of directed lanes.
    pub fn lanes(&self) -> usize {
        self.lanes.len()
    }

    pub(super) fn check_size(&self) -> Result<(), String> {
        check_size(self.places(), self.lanes())
    }

    pub(super) fn check_connected(&self) -> Result<(), String> {
        let inside = self.largest_component();
        let first = |wanted: bool| inside.iter().position(|is| *is == wanted);
        let (Some(main), Some(apart)) = (first(true), first(false)) else { return Ok(()) };
        let mut reached = vec![false; self.places()];
        finish_order(&self.neighbours(|lane| lane), main, &mut reached);
        let (from, to) = if reached[apart] { (apart, main) } else { (main, apart) };
        let name = |at: usize| format!("{} ({})", self.places[at].name, self.places[at].origin);
        let mut linked = vec![false; self.places()];
        let mut both_ways = self.neighbours(|lane| lane);
        self.lanes.iter().for_each(|&(from, to)| both_ways[to].push(from));
        finish_order(&both_ways, main, &mut linked);
        let remedy = match linked[apart] {
            true => "Each edge is one-way, and return edges are missing: add them",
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

    pub(super) fn largest_part(self) -> Map {
        let inside = self.largest_component();
        let (mut places, mut index) = (Vec::new(), Vec::new());
        for (place, inside) in self.places.into_iter().zip(inside) {
            index.push(inside.then_some(places.len()));
            places.extend(inside.then_some(place));
        }
        let lanes = self.lanes.iter().filter_map(|&(from, to)| index[from].zip(index[to])).collect();
        Map { places, lanes, travel: self.travel }
    }

    /// Which places are in the largest strongly connected component (Kosaraju's algorithm).
    fn largest_component(&self) -> Vec<bool> {
        let (forward, backward) = (self.neighbours(|lane| lane), self.neighbours(|(from, to)| (to, from)));
        let mut seen = vec![false; self.places()];
        let order: Vec<usize> =
            (0..self.places()).flat_map(|start| finish_order(&forward, start, &mut seen)).collect();
        seen.fill(false);
        let components = order.into_iter().rev().map(|start| finish_order(&backward, start, &mut seen));
        let mut inside = vec![false; self.places()];
        for place in components.max_by_key(Vec::len).unwrap_or_default() {
            inside[place] = true;
        }
        inside
    }

    fn neighbours(&self, direction: fn((usize, usize)) -> (usize, usize)) -> Vec<Vec<usize>> {
        let mut neighbours = vec![Vec::new(); self.places()];
        for (from, to) in self.lanes.iter().copied().map(direction) {
            neighbours[from].push(to);
        }
        neighbours
    }
}

pub(super) fn check_size(places: usize, lanes: usize) -> Result<(), String> {
    if places < 2 {
        Err(format!("a map needs at least 2 connected places, and this one has {places}"))
    } else if places > MAX_PLACES {
        Err(format!("the map has {places} places, and the limit is {MAX_PLACES}: import a part of it"))
    } else if lanes > MAX_LANES {
        Err(format!("the map has {lanes} lanes, and the limit is {MAX_LANES}: import a part of it"))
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
