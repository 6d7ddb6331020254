//! Zones and pockets: who may enter one, and who has to leave.

use std::collections::{BTreeMap, BTreeSet};

use crate::dispatcher::Dispatcher;
use crate::ids::{JobId, Place, RobotId};
use crate::roadmap::{Area, Link, Time};
use crate::robot::Escape;

/// A robot gets its permit for a pocket within so many mean moves of the entrance.
const NEAR: Time = 4.0;

/// How many robots count against the capacity of each area.
#[derive(Default)]
pub(crate) struct Census(BTreeMap<Area, usize>);

impl Dispatcher {
    pub(crate) fn census(&self, has_work: impl Fn(RobotId) -> bool) -> Census {
        let mut census = Census::default();
        self.all_robots().for_each(|id| self.count(&mut census, id, has_work(id), 1));
        census
    }

    /// Adds a robot to the areas that it is in or has a permit for, or takes it off them.
    pub(crate) fn count(&self, census: &mut Census, id: RobotId, has_work: bool, change: isize) {
        let Some(place) = self.robots[id.0].place else { return };
        let permitted =
            self.robots[id.0].permit.into_iter().flat_map(|it| self.roadmap.pockets.entered(place, it));
        let areas = self.roadmap.areas(place).chain(permitted.map(Area::Pocket));
        for area in areas.filter(|&area| self.counts(area, has_work)) {
            let count = census.0.entry(area).or_default();
            *count = count.saturating_add_signed(change);
        }
    }

    /// In a pocket with room to pass, an idle robot is simply pushed aside.
    fn counts(&self, area: Area, has_work: bool) -> bool {
        has_work || matches!(area, Area::Zone(_)) || self.roadmap.room(area) == 1
    }

    fn is_full(&self, census: &Census, area: Area) -> bool {
        census.0.get(&area).is_some_and(|&count| count >= self.roadmap.room(area))
    }

    /// An area that a move would enter, and that has no room for the robot.
    pub(crate) fn full_area(&self, census: &Census, id: RobotId, link: &Link) -> Option<Area> {
        let permit = self.robots[id.0].permit;
        let is_permitted = |area| {
            matches!(area, Area::Pocket(_)) && permit.is_some_and(|it| self.roadmap.contains(area, it))
        };
        self.roadmap
            .entered(link.from, link.to)
            .find(|&area| !is_permitted(area) && self.is_full(census, area))
    }

    /// Gives a robot the permit for the next pocket on its way, once it is near and there is room. With it, its priority
    /// stays the same whatever is pushed in and out. Says whether it has to wait.
    pub(crate) fn admit(
        &mut self,
        census: &mut Census,
        id: RobotId,
        is_idle: impl Fn(RobotId) -> bool,
    ) -> bool {
        let robot = &self.robots[id.0];
        let (Some(place), Some(target), Some(job)) = (robot.place, robot.target(), robot.cause()) else {
            return false;
        };
        let pockets = &self.roadmap.pockets;
        let Some(pocket) = pockets.entered(place, target).last() else { return false };
        let area = Area::Pocket(pocket);
        if robot.permit.is_some_and(|permit| self.roadmap.contains(area, permit)) {
            return false;
        }
        let entrance = pockets.entrance(pocket);
        let distances = self.roadmap.distances(robot.open_graph, target);
        let is_near = distances[place] - distances[entrance] <= NEAR * self.roadmap.step;
        let is_full = self.is_full(census, area);
        if is_full {
            self.clear(area, job, is_idle);
        } else if is_near {
            self.count(census, id, true, -1);
            self.robots[id.0].permit = Some(entrance);
            self.count(census, id, true, 1);
        }
        // One that takes up room in another pocket has to get out of that first.
        is_full && self.roadmap.pockets.entered(target, place).next().is_none()
    }

    /// Sends the idle robots out of an area, for the sake of a job.
    pub(crate) fn clear(&mut self, area: Area, job: JobId, is_idle: impl Fn(RobotId) -> bool) {
        for id in self.robots_in(area) {
            if is_idle(id) && self.counts(area, false) {
                self.send_out(id, area, job);
            }
        }
    }

    pub(crate) fn robots_in(&self, area: Area) -> Vec<RobotId> {
        let is_inside =
            |id: &RobotId| self.robots[id.0].place.is_some_and(|at| self.roadmap.contains(area, at));
        self.all_robots().filter(is_inside).collect()
    }

    /// Gives a robot the right of way until it has left an area or done some work.
    pub(crate) fn send_out(&mut self, id: RobotId, area: Area, job: JobId) {
        if self.robots[id.0].escape.is_none()
            && let Some(exit) = self.way_out(id, area, |_| true)
        {
            self.begin_escape(id, Escape { area, exit, job, is_retreat: false });
        }
    }

    /// Has a robot leave a zone before its own work, by another way than the place of the robot that needs the zone.
    /// It does not go into a pocket, where it would be in the way again.
    pub(crate) fn send_back(&mut self, id: RobotId, area: Area, job: JobId, avoided: Place) {
        let is_open = |link: &Link| {
            link.to != avoided && self.roadmap.pockets.entered(link.from, link.to).next().is_none()
        };
        if !self.robots[id.0].escape.is_some_and(|escape| escape.is_retreat)
            && let Some(exit) = self.way_out(id, area, is_open)
        {
            self.begin_escape(id, Escape { area, exit, job, is_retreat: true });
        }
    }

    fn begin_escape(&mut self, id: RobotId, escape: Escape) {
        self.robots[id.0].escape = Some(escape);
        // It has got something to do, so the robots are not at a standstill.
        self.steps += 1;
    }

    /// The place outside an area that a robot reaches in the fewest moves.
    fn way_out(&self, id: RobotId, area: Area, is_open: impl Fn(&Link) -> bool) -> Option<Place> {
        let robot = &self.robots[id.0];
        let mut queue = vec![robot.place?];
        let mut seen = BTreeSet::from_iter(queue.iter().copied());
        let mut next = 0;
        while let Some(&place) = queue.get(next) {
            if !self.roadmap.contains(area, place) {
                return Some(place);
            }
            let moves = self.roadmap.moves(robot.open_graph, place).filter(|link| is_open(link));
            queue.extend(moves.map(|link| link.to).filter(|to| seen.insert(*to)));
            next += 1;
        }
        None
    }

    /// Ends a robot's escape once it is outside, or the job for which it was sent out is gone.
    pub(crate) fn check_escape(&mut self, id: RobotId) {
        let robot = &mut self.robots[id.0];
        let is_inside = |area| robot.place.is_some_and(|place| self.roadmap.contains(area, place));
        if robot.escape.is_some_and(|it| !is_inside(it.area) || !self.jobs.contains_key(&it.job)) {
            robot.escape = None;
        }
    }
}
