//! Parking places, and whether idle robots go there.

use std::collections::BTreeSet;

use super::draft::Draft;

impl Draft {
    pub(crate) fn parking_places(&self) -> Vec<usize> {
        (0..self.site.nodes.len()).filter(|&node| self.site.nodes[node].is_parking).collect()
    }

    /// Whether all robots can be parked at once. One that cannot be parked would try again and again.
    /// Fleets that share a place count as rivals for all of them.
    pub(crate) fn parks_idle_robots(&self) -> bool {
        let places = self.parking_places();
        let areas = Vec::from_iter((0..self.site.fleet_count()).map(|fleet| {
            let is_own = self.site.nodes_of(fleet);
            BTreeSet::from_iter(
                places.iter().filter(|&&node| is_own[node]).map(|&node| self.exclusion.area(node)),
            )
        }));
        let robots = &self.placement.robots;
        robots.iter().all(|robot| {
            let own = &areas[robot.fleet];
            robots.iter().filter(|rival| !own.is_disjoint(&areas[rival.fleet])).count() <= own.len()
                && !own.is_empty()
        })
    }
}
