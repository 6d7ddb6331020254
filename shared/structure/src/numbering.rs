//! Numbers places by what the map is like around them (colour refinement: Weisfeiler & Leman, 1968).
//!
//! Searches break ties by these numbers, and in traffic a tie decides much. So a plan does not depend on what places are
//! called or in which order they are declared, unless they look exactly alike.

use crate::ids::Place;
use crate::map::Map;

/// How many moves far a place's surroundings count.
const ROUNDS: usize = 16;

impl Map {
    #[must_use]
    pub(crate) fn renumbered(mut self) -> Map {
        let colours = self.colours();
        let mut order = Vec::from_iter(self.all_places());
        order.sort_by_key(|&place| colours[place]);
        let mut number = vec![Place(0); order.len()];
        for (new, &old) in Place::each(&order) {
            number[old] = new;
        }
        self.places = order.iter().map(|&old| self.places[old].clone()).collect();
        for place in self.numbers.values_mut().chain(self.starts.iter_mut().flatten()) {
            *place = number[*place];
        }
        self.room =
            std::mem::take(&mut self.room).into_iter().map(|(old, room)| (number[old], room)).collect();
        for zone in &mut self.zones {
            zone.places = zone.places.iter().map(|&old| number[old]).collect();
        }
        for graph in self.graphs.iter_mut().map(std::sync::Arc::make_mut) {
            for edge in &mut graph.edges {
                edge.from = number[edge.from];
                edge.to = number[edge.to];
            }
            graph.edges.sort_by_key(|edge| (edge.from, edge.to, edge.time));
            if let Some(battery) = &mut graph.battery {
                battery.reserves = order.iter().map(|&old| battery.reserves[old]).collect();
                battery
                    .refills
                    .sort_by_key(|refill| refill.place.as_ref().and_then(|fact| self.numbers.get(fact)));
            }
        }
        self.link();
        self
    }

    fn colours(&self) -> Vec<u64> {
        let mut robots = vec![0_u64; self.places.len()];
        for &start in self.starts.iter().flatten() {
            robots[start] += 1;
        }
        let own = |place: Place| {
            mix(robots[place], self.room.get(&place).map_or(0, |(_, room)| u64::from(*room) + 1))
        };
        let mut colours = Vec::from_iter(self.all_places().map(own));
        for _ in 0..ROUNDS {
            let mut next = Vec::from_iter(colours.iter().map(|&colour| mix(colour, 0)));
            for edge in self.graphs.iter().flat_map(|graph| &graph.edges) {
                // A sum does not depend on the order of the edges.
                next[edge.from] = next[edge.from].wrapping_add(mix(colours[edge.to], edge.time as u64));
            }
            colours = next;
        }
        colours
    }
}

/// SplitMix64's finaliser. The standard library's hash may change from one Rust version to the next, and plans with it.
fn mix(a: u64, b: u64) -> u64 {
    let x = a.wrapping_add(b.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    let x = (x ^ (x >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let x = (x ^ (x >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    x ^ (x >> 31)
}
