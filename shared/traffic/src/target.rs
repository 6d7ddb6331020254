//! The distances to the places that are stops or ends, from the roadmap's [`Distances`].
//!
//! The router's searches use them as heuristics. A *stop* is work that a robot does at a place, and its *end* is its
//! final place. A *link* is an edge of the graph.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use lamma_roadmap::{Distances, Guide, Segment, round_down};

use crate::action::Link;
use crate::work::Work;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Metric {
    Time,
    Cost,
    Energy,
}

/// The distances to the place where a leg ends: infinite without a path, and rounded down.
#[derive(Clone)]
pub(crate) struct Target {
    guide: Guide,
    /// The exact distance from the leg's origin.
    pub length: f64,
    /// The place and its graph, if the guide gives only bounds.
    inexact: Option<(usize, Rc<RefCell<Distances>>)>,
    table: OnceCell<Arc<[f64]>>,
}

impl Target {
    /// At most the distance from a place. On a small map, it is the distance.
    pub(crate) fn bound(&self, place: usize) -> f64 {
        rounded(self.guide.from(place))
    }

    /// The distance from a place. On a large map, the first call takes a search of the whole map.
    pub(crate) fn distance(&self, place: usize) -> f64 {
        let Some((target, distances)) = &self.inexact else { return self.bound(place) };
        rounded(self.table.get_or_init(|| distances.borrow_mut().table(*target))[place])
    }
}

/// Single precision absorbs the rounding in sums, so that equally long ways compare as equal.
fn rounded(distance: f64) -> f64 {
    f64::from(round_down(distance))
}

/// Makes the targets of all legs.
pub(crate) struct Targets<'a> {
    graphs: &'a [Vec<Vec<Link>>],
    distances: BTreeMap<(usize, Metric), Rc<RefCell<Distances>>>,
    /// For a leg that may end anywhere.
    pub anywhere: Target,
}

impl<'a> Targets<'a> {
    pub fn new(graphs: &'a [Vec<Vec<Link>>], places: usize) -> Self {
        let guide = Guide::exact(vec![0.0; places].into());
        let anywhere = Target { guide, length: 0.0, inexact: None, table: OnceCell::new() };
        Targets { graphs, distances: BTreeMap::new(), anywhere }
    }

    pub(crate) fn of_leg(
        &mut self,
        graph: usize,
        metric: Metric,
        (from, to): (usize, usize),
        work: &Work,
    ) -> Target {
        let new = || Rc::new(RefCell::new(distances_of(&self.graphs[graph], metric)));
        let shared = self.distances.entry((graph, metric)).or_insert_with(new);
        let mut distances = shared.borrow_mut();
        // A mere bound of the energy would let a robot park where its charge does not suffice to go on.
        let guide = match metric {
            Metric::Energy => Guide::exact(distances.table(to)),
            Metric::Time | Metric::Cost => distances.guide(from, to),
        };
        let length = rounded(distances.way(from, to).length);
        work.spend(distances.take_work());
        let inexact = (!guide.is_exact()).then(|| (to, shared.clone()));
        Target { guide, length, inexact, table: OnceCell::new() }
    }
}

fn distances_of(graph: &[Vec<Link>], metric: Metric) -> Distances {
    let segment = |(id, link): (usize, &Link)| {
        let length = match metric {
            Metric::Time => link.duration as f64,
            Metric::Cost => link.cost,
            Metric::Energy => link.energy,
        };
        Segment { id, from: link.from, to: link.to, length, energy: 0.0 }
    };
    Distances::new(graph.len(), graph.iter().flatten().enumerate().map(segment))
}
