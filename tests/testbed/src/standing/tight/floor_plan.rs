//! The map of a tight site: a ring corridor with a room in a dead end at each cell. Its shortest ways share no code with
//! the team's.

use crate::rng::Rng;

/// The most energy of one lane.
pub(super) const LONGEST_MOVE: f64 = 3.0;

/// Places are numbered: first the cells of the ring, then the rooms, then the cells in front of deep rooms.
pub(super) struct FloorPlan {
    /// The number of cells in the ring, which is also that of the rooms.
    pub ring: usize,
    /// Both ends and the energy of each two-way lane.
    pub lanes: Vec<(usize, usize, f64)>,
    pub chargers: Vec<usize>,
    pub washer: usize,
    /// The rooms where carts may stand.
    pub stops: Vec<usize>,
    /// The least energy from each place to each other.
    energies: Vec<Vec<f64>>,
}

pub(super) fn name(place: usize) -> String {
    format!("p{place}")
}

pub(super) fn number(name: &str) -> usize {
    name[1..].parse().expect("the name is that of a place")
}

impl FloorPlan {
    pub(crate) fn draw(rng: &mut Rng) -> FloorPlan {
        let ring = rng.range(8, 13) as usize;
        let mut ends = Vec::from_iter((0..ring).map(|cell| (cell, (cell + 1) % ring)));
        if rng.chance(0.3) {
            ends.push((0, ring / 2));
        }
        let mut places = 2 * ring;
        for cell in 0..ring {
            if rng.chance(0.15) {
                ends.extend([(cell, places), (places, ring + cell)]);
                places += 1;
            } else {
                ends.push((cell, ring + cell));
            }
        }
        let is_uneven = rng.chance(0.3);
        let mut energy = || if is_uneven { rng.range(1, LONGEST_MOVE as u64 + 1) as f64 } else { 2.0 };
        let lanes = Vec::from_iter(ends.into_iter().map(|(a, b)| (a, b, energy())));
        let mut stops = rng.shuffled(ring..2 * ring);
        let chargers = Vec::from_iter(stops.drain(..if rng.chance(0.2) { 3 } else { 2 }));
        FloorPlan { energies: least_energies(places, &lanes), ring, lanes, chargers, washer: stops[0], stops }
    }

    pub(crate) fn places(&self) -> usize {
        self.energies.len()
    }

    /// The least energy for a way through these places.
    pub(crate) fn way(&self, places: &[usize]) -> f64 {
        places.windows(2).map(|leg| self.energies[leg[0]][leg[1]]).sum()
    }

    pub(crate) fn to_nearest(&self, from: usize, chargers: impl IntoIterator<Item = usize>) -> f64 {
        chargers.into_iter().map(|charger| self.energies[from][charger]).fold(f64::INFINITY, f64::min)
    }

    /// The least energy to reach a charger and, if that turns out to be dead, a second one.
    pub(crate) fn with_fallback(&self, from: usize) -> f64 {
        let others = |first: usize| self.chargers.iter().copied().filter(move |other| *other != first);
        let through = |&first: &usize| self.energies[from][first] + self.to_nearest(first, others(first));
        self.chargers.iter().map(through).fold(f64::INFINITY, f64::min)
    }
}

/// By the algorithm of Floyd and Warshall.
fn least_energies(places: usize, lanes: &[(usize, usize, f64)]) -> Vec<Vec<f64>> {
    let row = |from| Vec::from_iter((0..places).map(|to| if from == to { 0.0 } else { f64::INFINITY }));
    let mut least = Vec::from_iter((0..places).map(row));
    for &(a, b, energy) in lanes {
        (least[a][b], least[b][a]) = (energy, energy);
    }
    for via in 0..places {
        let onward = least[via].clone();
        for own in &mut least {
            let first = own[via];
            own.iter_mut().zip(&onward).for_each(|(known, rest)| *known = known.min(first + rest));
        }
    }
    least
}

#[test]
fn the_shorter_way_round_counts() {
    let least = least_energies(4, &[(0, 1, 1.0), (1, 2, 1.0), (0, 2, 3.0)]);
    assert_eq!(least[2], [2.0, 1.0, 0.0, f64::INFINITY]);
}
