//! How many robots are at work at once.
//!
//! Beyond some number, a further robot costs the others more than it delivers. That number depends on the map and on where the
//! jobs are, so it is controlled by the share of their time that robots lose to traffic. The others stay parked.

use crate::dispatcher::Dispatcher;
use crate::job::{Purpose, Tier};
use crate::roadmap::Time;
use crate::robot::Robot;

/// The limit begins with one robot for so many places, and is never below this.
const PLACES_PER_ROBOT: f64 = 5.0;
const LEAST: f64 = 4.0;
/// The share of lost time at which it stays as it is.
const TARGET: f64 = 0.4;
/// By what part of itself it changes in a typical move, for each unit that the share is off.
const GAIN: f64 = 0.03;
/// In typical moves: a robot whose committed steps take longer is no part of the traffic.
const LONG: Time = 12.0;

impl Dispatcher {
    fn is_under_way(&self, robot: &Robot) -> bool {
        robot.agenda.first().is_some_and(|visit| visit.purpose != Purpose::Recharge)
            && robot.duty.moves()
            && robot.place.is_some()
            && robot.ready <= self.traffic.now + LONG * self.roadmap.step
            && self.roadmap.distance(robot.graph, robot.place, robot.target()).is_finite()
    }

    pub(crate) fn adjust_admission(&mut self) {
        let lost_share = |robot: &Robot| match robot.route.visits().count().min(robot.agenda.len()) {
            0 => f64::from(u8::from(robot.waits_since.is_some())),
            count => {
                let delay = self.delay(robot, count);
                let whole = delay + self.travel(robot, robot.place, &robot.agenda[..count]).0;
                if whole > 0.0 { delay / whole } else { 0.0 }
            }
        };
        let shares = Vec::from_iter(self.robots.iter().filter(|it| self.is_under_way(it)).map(lost_share));
        let lost = shares.iter().sum::<f64>() / shares.len().max(1) as f64;
        let now = self.traffic.now;
        let (limit, since) = self.admitted.unwrap_or_else(|| {
            let room: f64 = (0..self.roadmap.places()).map(|place| self.roadmap.capacity(place) as f64).sum();
            (room / PLACES_PER_ROBOT, now)
        });
        let factor = 1.0 + GAIN * ((now - since) / self.roadmap.step).min(LONG) * (TARGET - lost);
        self.admitted = Some(((limit * factor).min(self.robots.len() as f64).max(LEAST), now));
    }

    /// How many more robots may set out for jobs of a tier. Less urgent ones do not count against it.
    pub(crate) fn vacancies(&self, tier: Tier) -> usize {
        let Some((limit, _)) = self.admitted.filter(|_| self.has_traffic) else { return usize::MAX };
        let rivals = self.robots.iter().filter(|it| self.is_under_way(it) && self.tier_of(it) >= Some(tier));
        (limit.ceil() as usize).saturating_sub(rivals.count())
    }
}
