//! Pockets: the parts of a map that have a single way in and out, such as a dead-end aisle or a room with one door.
//!
//! Robots that crowd into a pocket trap those that want to leave it. So only a few with work are let in at a time.

use crate::ids::Place;

/// A pocket admits one robot for so many of its places, and at least one.
const PLACES_PER_ROBOT: usize = 5;

#[derive(Clone, Copy, Debug, PartialEq)]
struct Pocket {
    /// The pocket that it lies in.
    outer: Option<usize>,
    /// Its first place.
    entrance: Place,
    /// How many robots its places hold.
    places: usize,
}

#[derive(Debug, Default)]
pub(crate) struct Pockets {
    pockets: Vec<Pocket>,
    /// By place.
    innermost: Vec<Option<usize>>,
}

/// A depth-first spanning forest of an undirected graph.
struct Forest {
    /// Each place comes after its parent.
    order: Vec<Place>,
    parents: Vec<Option<Place>>,
    /// By place: whether the edge from its parent is a bridge, and so the only way to it.
    is_behind_bridge: Vec<bool>,
}

impl Forest {
    /// Finds the bridges by Tarjan's method. The trees grow from the first of the `roots` in each.
    fn of(neighbours: &[Vec<Place>], roots: impl Iterator<Item = Place>) -> Forest {
        let count = neighbours.len();
        let mut order = Vec::new();
        let mut parents = vec![None; count];
        let mut numbers: Vec<Option<usize>> = vec![None; count];
        let mut open = Vec::new();
        for root in roots {
            open.push((root, None));
            while let Some((place, parent)) = open.pop() {
                if numbers[place].is_none() {
                    numbers[place] = Some(order.len());
                    order.push(place);
                    parents[place] = parent;
                    open.extend(neighbours[place].iter().map(|&next| (next, Some(place))));
                }
            }
        }
        // The earliest place that each subtree reaches without the edge from its parent.
        let mut earliest = numbers.clone();
        for &place in order.iter().rev() {
            for &next in neighbours[place].iter().filter(|&&next| Some(next) != parents[place]) {
                let reached = if parents[next] == Some(place) { earliest[next] } else { numbers[next] };
                earliest[place] = earliest[place].min(reached);
            }
        }
        let is_behind_bridge =
            (0..count).map(|at| parents[at].is_some() && earliest[at] == numbers[at]).collect();
        Forest { order, parents, is_behind_bridge }
    }

    /// By place: the first place of the part without bridges that it lies in.
    fn parts(&self) -> Vec<Place> {
        let mut parts = Vec::from_iter(0..self.parents.len());
        for &place in self.order.iter().filter(|&&place| !self.is_behind_bridge[place]) {
            parts[place] = self.parents[place].map_or(place, |parent| parts[parent]);
        }
        parts
    }
}

impl Pockets {
    /// Those of a map on which these places are neighbours, seen from its largest part without bridges.
    pub fn of(neighbours: &[Vec<Place>], capacity: &[u32]) -> Pockets {
        let count = neighbours.len();
        let mut sizes = vec![0_usize; count];
        Forest::of(neighbours, 0..count).parts().into_iter().for_each(|part| sizes[part] += 1);
        let mut roots = Vec::from_iter(0..count);
        roots.sort_by_key(|&place| std::cmp::Reverse((sizes[place], neighbours[place].len())));
        let forest = Forest::of(neighbours, roots.into_iter());
        let mut this = Pockets { pockets: Vec::new(), innermost: vec![None; count] };
        for &place in &forest.order {
            let Some(parent) = forest.parents[place] else { continue };
            this.innermost[place] = this.innermost[parent];
            let is_in_corridor = forest.is_behind_bridge[parent] && neighbours[parent].len() == 2;
            if forest.is_behind_bridge[place] && !is_in_corridor {
                this.innermost[place] = Some(this.pockets.len());
                this.pockets.push(Pocket { outer: this.innermost[parent], entrance: place, places: 0 });
            }
            for pocket in Vec::from_iter(this.around(place)) {
                let places = &mut this.pockets[pocket].places;
                *places = places.saturating_add(capacity[place] as usize);
            }
        }
        this
    }

    pub fn entrance(&self, pocket: usize) -> Place {
        self.pockets[pocket].entrance
    }

    /// The pockets that a place lies in, from the inside out.
    pub fn around(&self, place: Place) -> impl Iterator<Item = usize> {
        std::iter::successors(self.innermost.get(place).copied().flatten(), |&pocket| {
            self.pockets[pocket].outer
        })
    }

    /// The pockets that a robot enters on its way from one place to another.
    pub fn entered(&self, from: Place, to: Place) -> impl Iterator<Item = usize> {
        self.around(to).filter(move |&pocket| self.around(from).all(|other| other != pocket))
    }

    /// How many robots with work a pocket admits.
    pub fn capacity(&self, pocket: usize) -> usize {
        (self.pockets[pocket].places / PLACES_PER_ROBOT).max(1)
    }
}

#[cfg(test)]
mod tests {
    use crate::tests::grid;

    #[test]
    fn a_room_behind_a_corridor_and_its_dead_end_are_nested_pockets() {
        let roadmap = grid(&["...##....", "...##..##", ".......##"]);
        let pockets = &roadmap.pockets;
        let sizes =
            |place| Vec::from_iter(pockets.around(place).map(|pocket| pockets.pockets[pocket].places));
        assert_eq!(sizes(0), [0; 0]);
        assert_eq!(sizes(21), [10]);
        assert_eq!(sizes(8), [2, 10]);
        assert_eq!(pockets.entered(5, 8).count(), 1);
    }
}
