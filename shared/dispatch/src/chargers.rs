//! The chargers as robots choose among them: who is at each or on its way there, and which are near.

use std::collections::BTreeMap;

use lamma_roadmap::Distances;

use crate::dispatcher::Dispatcher;
use crate::ids::Place;
use crate::roadmap::Time;
use crate::robot::Robot;

/// On a large map, a robot chooses among so many chargers. Each one costs a search.
const NEAR_CHARGERS: usize = 12;

#[derive(Clone, Copy, Default)]
pub(crate) struct Queue {
    /// The robots whose next visit is a recharge there.
    pub coming: usize,
    /// If robots fill the place: when the committed steps of the first of them end.
    pub taken_until: Option<Time>,
}

/// By charger. `None` stands for anywhere.
pub(crate) struct Queues(BTreeMap<Option<Place>, Queue>);

impl Queues {
    pub fn at(&self, charger: Option<Place>) -> Queue {
        self.0.get(&charger).copied().unwrap_or_default()
    }

    pub fn join(&mut self, charger: Option<Place>) {
        self.0.entry(charger).or_default().coming += 1;
    }
}

impl Dispatcher {
    pub(crate) fn queues(&self) -> Queues {
        let chargers =
            self.roadmap.graphs.iter().flat_map(|graph| &graph.battery).flat_map(|it| &it.chargers);
        let mut inside = BTreeMap::from_iter(chargers.flatten().map(|&place| (place, Vec::new())));
        let mut queues = Queues(BTreeMap::new());
        for robot in &self.robots {
            if let Some(ends) = robot.place.and_then(|place| inside.get_mut(&place)) {
                ends.push(robot.ready);
            }
            if robot.is_recharging() {
                queues.join(robot.target());
            }
        }
        for (place, ends) in
            inside.into_iter().filter(|(place, ends)| ends.len() >= self.roadmap.capacity(*place))
        {
            queues.0.entry(Some(place)).or_default().taken_until =
                Some(ends.into_iter().reduce(Time::min).unwrap_or(0.0));
        }
        queues
    }

    /// Those of some chargers that are worth considering from a place. On a small map, that is all.
    pub(crate) fn chargers_near(
        &self,
        robot: &Robot,
        from: Option<Place>,
        mut chargers: Vec<Option<Place>>,
    ) -> Vec<Option<Place>> {
        if let Some(from) = from.filter(|_| Distances::is_large(self.roadmap.places())) {
            let way = |to: Place| self.roadmap.bounds(robot.graph, to).from(from);
            chargers.sort_by_cached_key(|charger| charger.map_or(0.0, way).to_bits());
            chargers.truncate(NEAR_CHARGERS);
        }
        chargers
    }
}
