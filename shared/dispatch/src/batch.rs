//! Further jobs for robots that are under way and have room, by cheapest insertion.
//!
//! A robot's *agenda* is the stops that it will visit, and its *trip* is the agenda up to the end of the jobs that it has begun.
//! Capacity is not modelled here: the *floor*, which the dispatcher's user supplies, says whether a robot can do an agenda.

use std::collections::BTreeSet;

use crate::assignment::{Search, Searches};
use crate::dispatcher::{Dispatcher, LARGE_TEAM, Prospect};
use crate::effort::OFFER;
use crate::floor::Floor;
use crate::ids::{JobId, RobotId};
use crate::job::{Purpose, Visit};
use crate::nearby::{JobsByPlace, Way};
use crate::roadmap::Time;
use crate::robot::{Duty, Robot};

/// A job is taken along if that adds at most this share of the time that it would add at the end of the trip. A larger share
/// saves more travel, and delays the loads aboard more.
const WORTH: Time = 0.6;
/// After so many refusals a robot counts as full until its next work. For each trial, the floor has to try out steps.
const MOST_REFUSALS: usize = 3;
/// Longer agendas get no further job, since the work of an insertion grows with the square of their length.
const MOST_VISITS: usize = 24;
/// Jobs are looked for among so many places around the robot and each of its stops. One that lies farther along its way is
/// found as it gets nearer.
const MOST_PLACES: usize = 512;

/// An agenda with one more job.
struct Insertion {
    job: JobId,
    agenda: Vec<Visit>,
    /// The share of its time that it adds.
    share: Time,
}

impl Dispatcher {
    /// Gives the robots whose search is left to another slice of the assignment.
    pub(crate) fn add_to_trips(&mut self, floor: &mut dyn Floor, searches: &mut Searches) -> Vec<RobotId> {
        let (mut index, mut left_out) = (None, Vec::new());
        for id in self.all_robots() {
            if self.is_on_trip(id) && !searches.admit(Search::Trip(id), &self.roadmap.effort) {
                left_out.push(id);
                continue;
            }
            while self.has_room(floor, id) {
                let waiting = self.jobs.iter().filter(|(_, entry)| !entry.has_begun).map(|(job, _)| *job);
                let index = index.get_or_insert_with(|| self.by_place(&Vec::from_iter(waiting)));
                if !self.take_one_along(floor, index, id) {
                    break;
                }
            }
        }
        left_out
    }

    /// Whether a robot is under way with an agenda that a job could be added to.
    fn is_on_trip(&self, id: RobotId) -> bool {
        let robot = &self.robots[id.0];
        // A recharge may be for no job, so the purposes are looked at first.
        robot.agenda.iter().all(|visit| matches!(visit.purpose, Purpose::Stop { .. }))
            && robot.agenda.first().is_some_and(|visit| self.jobs[&visit.job].has_begun)
            && robot.duty == Duty::Working
            && robot.agenda.len() < MOST_VISITS
    }

    fn has_room(&mut self, floor: &mut dyn Floor, id: RobotId) -> bool {
        if !self.is_on_trip(id) {
            return false;
        }
        let robot = &self.robots[id.0];
        // Most robots take one load at a time, which a few trials show sooner than the search for an insertion.
        let waiting = self.jobs.iter().filter(|(_, entry)| !entry.has_begun && entry.allows(id));
        let firsts = waiting.filter_map(|(&job, entry)| entry.visits(job, 0).first().copied());
        let trials = Vec::from_iter(firsts.take(MOST_REFUSALS.saturating_sub(robot.refusals)));
        let has_room = trials.iter().any(|first| self.can_do(floor, id, &[*first]));
        self.robots[id.0].refusals += if has_room { 0 } else { trials.len() };
        has_room
    }

    fn take_one_along(&mut self, floor: &mut dyn Floor, index: &JobsByPlace, id: RobotId) -> bool {
        let robot = &self.robots[id.0];
        // A tier is a job's priority, then its urgency. A robot takes along no job below the highest tier that it has.
        let tier = self.tier_of(robot);
        let places =
            BTreeSet::from_iter(robot.agenda.iter().map(|visit| visit.stop.place).chain([robot.place]));
        let cost = |job: JobId, _: Option<Way>| {
            let entry = &self.jobs[&job];
            (entry.allows(id) && Some(entry.tier()) >= tier && !self.is_taken_along(job)).then_some(0.0)
        };
        let near = places.into_iter().flat_map(|place| self.jobs_near(index, id, place, MOST_PLACES, cost));
        let jobs = BTreeSet::from_iter(near.map(|(job, _)| job)).into_iter();
        let mut insertions = Vec::from_iter(jobs.filter_map(|job| self.insertion(robot, job)));
        insertions.sort_by(|a, b| a.share.total_cmp(&b.share));
        let tried = insertions.len().min(MOST_REFUSALS);
        let mut best = insertions.into_iter().take(tried);
        let Some(Insertion { job, agenda, .. }) = best.find(|it| self.can_do(floor, id, &it.agenda)) else {
            // A full robot passes `has_room` if a waiting job's first stop needs no room, and then repeats this search
            // at every assignment. Only in a large team is that costly enough to count these failures as refusals.
            if self.robots.len() >= LARGE_TEAM {
                self.robots[id.0].refusals += tried;
            }
            return false;
        };
        if let Some(other) = self.jobs.get_mut(&job).and_then(|entry| entry.robot.replace(id)) {
            self.robots[other.0].drop_job(job);
        }
        self.robots[id.0].agenda = agenda;
        true
    }

    /// Whether a job comes before the end of one that its robot has begun.
    fn is_taken_along(&self, job: JobId) -> bool {
        let agenda = self.jobs[&job].robot.map_or(&[][..], |robot| &self.robots[robot.0].agenda);
        agenda.iter().skip_while(|visit| visit.job != job).any(|visit| self.jobs[&visit.job].has_begun)
    }

    /// The job's first stop goes into the trip, and its others follow together, each where that adds least.
    fn insertion(&self, robot: &Robot, job: JobId) -> Option<Insertion> {
        let time = |agenda: &[Visit]| {
            self.roadmap.effort.add(OFFER);
            self.travel(robot, robot.place, agenda).0
        };
        let visits = self.jobs[&job].visits(job, 0);
        let (first, rest) = visits.split_at_checked(1)?;
        let trip = Vec::from_iter(robot.agenda.iter().filter(|visit| visit.job != job).copied());
        let trip_end = trip.iter().rposition(|visit| self.jobs[&visit.job].has_begun)?;
        let cheapest = |agenda: &[Visit], new: &[Visit], positions: std::ops::RangeInclusive<usize>| {
            let with = |at: usize| [&agenda[..at], new, &agenda[at..]].concat();
            let at = positions.map(|at| (time(&with(at)), at)).min_by(|a, b| a.0.total_cmp(&b.0))?.1;
            Some((with(at), at))
        };
        let (agenda, at) = cheapest(&trip, first, 0..=trip_end)?;
        let (agenda, _) = cheapest(&agenda, rest, at + 1..=agenda.len())?;
        let at_the_end = time(&[&trip[..=trip_end], &visits].concat()) - time(&trip[..=trip_end]);
        let share = (time(&agenda) - time(&trip)) / at_the_end;
        let last = agenda.iter().rposition(|visit| visit.job == job)?;
        let is_sooner = match self.jobs[&job].robot.map(|_| self.prospect(job)) {
            Some(Prospect::Assigned(_, end)) => time(&agenda[..=last]) < end,
            _ => true,
        };
        // A job with a deadline that is at risk is not delayed for another one.
        let delays_urgent = share > 0.0 && trip.iter().any(|visit| self.jobs[&visit.job].is_at_risk);
        (share <= WORTH && is_sooner && !delays_urgent).then_some(Insertion { job, agenda, share })
    }
}
