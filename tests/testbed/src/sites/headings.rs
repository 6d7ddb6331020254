//! Adds headings to a testbed's random site: its robots then move only the way that they face, and turn on the spot.

use super::Site;
use super::map::Passage;
use crate::rng::Rng;

/// The headings are numbered clockwise.
pub(super) const HEADINGS: usize = 4;

#[derive(Debug)]
pub(super) struct Headings {
    /// For each place: the heading of the ways to it from places with a lower number.
    arrivals: Vec<usize>,
    /// The heading of each robot at the start.
    initial: Vec<usize>,
    /// How long a quarter turn takes.
    pub turn_time: u64,
    /// A turn has the robot's place as a parameter.
    pub turn_names_place: bool,
}

impl Headings {
    /// The way back has the opposite heading. A place that was added later has no drawn one.
    fn of_way(&self, from: usize, to: usize) -> usize {
        let outward = self.arrivals.get(from.max(to)).copied().unwrap_or(0);
        if from < to { outward } else { (outward + HEADINGS / 2) % HEADINGS }
    }
}

fn heading(number: usize) -> String {
    format!("h{}", number % HEADINGS)
}

impl Site {
    /// Makes the site's robots turn. Given a separate `rng`, the rest of the site is drawn as it would be without
    /// headings.
    pub(crate) fn draw_headings(&mut self, rng: &mut Rng) {
        let draw = |rng: &mut Rng| rng.range(0, HEADINGS as u64) as usize;
        let mut arrivals = vec![draw(rng)];
        for place in 1..self.map.places {
            // Corridors have consecutive numbers, and mostly run straight on.
            let arrival = if rng.chance(0.6) { arrivals[place - 1] } else { draw(rng) };
            arrivals.push(arrival);
        }
        self.headings = Some(Headings {
            arrivals,
            initial: self.starts.iter().map(|_| draw(rng)).collect(),
            turn_time: rng.range(1, 4),
            turn_names_place: rng.chance(0.5),
        });
        self.encoding.add_headings(rng);
    }

    pub(super) fn heading_facts(&self) -> Vec<Option<String>> {
        let Some(headings) = &self.headings else { return Vec::new() };
        let fact = |predicate: &str, args: &[String]| self.encoding.initially(predicate, args, true);
        let mut facts = Vec::new();
        for number in 0..HEADINGS {
            facts.push(fact("beside", &[heading(number), heading(number + 1)]));
            facts.push(fact("beside", &[heading(number + 1), heading(number)]));
        }
        for (robot, &number) in headings.initial.iter().enumerate() {
            facts.push(fact("faces", &[format!("r{robot}"), heading(number)]));
        }
        for way in self.map.ways.iter().filter(|way| !matches!(way.passage, Passage::Lift(_))) {
            let bearing = heading(headings.of_way(way.from, way.to));
            facts.push(fact("bearing", &[format!("p{}", way.from), format!("p{}", way.to), bearing]));
        }
        facts
    }
}
