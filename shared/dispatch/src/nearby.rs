//! The pairs of a robot and a job that are worth an offer. In a large team those are only the near ones, so that the work of a
//! matching grows with its robots, and not with robots times jobs.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use lamma_roadmap::Guide;

use crate::dispatcher::Dispatcher;
use crate::effort::ITEM;
use crate::ids::{JobId, Place, RobotId};
use crate::roadmap::Time;

/// How many jobs a robot is offered, or how many robots a job. With more, a matching takes longer and its pairs are
/// hardly better.
pub(crate) const NEAREST: usize = 32;

/// From so many robots on, those near a job are looked for on the map, instead of going through all.
const MANY_ROBOTS: usize = 1_024;

/// Some robots, each with when and where it is free.
pub(crate) struct RobotsByPlace {
    all: Vec<(RobotId, Time, Option<Place>)>,
    /// Their positions by place and by robot, from when those are first needed.
    placed: OnceCell<BTreeMap<Option<Place>, Vec<usize>>>,
    positions: OnceCell<BTreeMap<RobotId, usize>>,
}

impl RobotsByPlace {
    pub fn new(robots: impl Iterator<Item = (RobotId, Time, Option<Place>)>) -> RobotsByPlace {
        RobotsByPlace { all: robots.collect(), placed: OnceCell::new(), positions: OnceCell::new() }
    }

    fn at(&self, place: Option<Place>) -> &[usize] {
        let placed = self.placed.get_or_init(|| {
            let mut placed: BTreeMap<_, Vec<usize>> = BTreeMap::new();
            self.all
                .iter()
                .enumerate()
                .for_each(|(position, it)| placed.entry(it.2).or_default().push(position));
            placed
        });
        placed.get(&place).map_or(&[], |here| here)
    }

    fn position(&self, robot: RobotId) -> Option<usize> {
        self.positions.get_or_init(|| self.all.iter().map(|it| it.0).zip(0..).collect()).get(&robot).copied()
    }
}

/// Jobs by where they begin.
#[derive(Default)]
pub(crate) struct JobsByPlace {
    placed: BTreeMap<Place, Vec<JobId>>,
    /// Those that are offered to a robot wherever it is: jobs for one robot, due first, or without a place.
    always: Vec<JobId>,
}

/// One of a job's first places, and the distance to it.
pub(crate) type Way = (Place, Time);

impl Dispatcher {
    fn first_places(&self, job: JobId) -> impl Iterator<Item = Place> {
        self.jobs[&job].job.recipes.iter().filter_map(|stops| stops.iter().find_map(|stop| stop.place))
    }

    pub(crate) fn by_place(&self, jobs: &[JobId]) -> JobsByPlace {
        self.roadmap.effort.add(ITEM * jobs.len());
        let mut index = JobsByPlace::default();
        let (mut due, mut anywhere) = (Vec::new(), Vec::new());
        for &job in jobs {
            let entry = &self.jobs[&job];
            let is_personal = entry.job.robots.as_ref().is_some_and(|robots| robots.len() == 1);
            if jobs.len() <= NEAREST || is_personal {
                index.always.push(job);
                continue;
            }
            anywhere.extend(self.first_places(job).next().is_none().then_some(job));
            self.first_places(job).for_each(|place| index.placed.entry(place).or_default().push(job));
            due.extend(
                entry.job.urgency.time_left.filter(|_| entry.tier().is_pressed).map(|time| (time, job)),
            );
        }
        due.sort_by(|a, b| a.0.total_cmp(&b.0));
        index.always.extend(due.into_iter().take(NEAREST).map(|(_, job)| job));
        index.always.extend(anywhere);
        index
    }

    /// The jobs that a robot is nearest to from a place, of those that have a `cost`, with that cost. One may come twice.
    /// The search ends after `most_places`, or at the last place that has a job.
    pub(crate) fn jobs_near(
        &self,
        index: &JobsByPlace,
        id: RobotId,
        from: Option<Place>,
        most_places: usize,
        cost: impl Fn(JobId, Option<Way>) -> Option<Time>,
    ) -> Vec<(JobId, Time)> {
        let robot = &self.robots[id.0];
        let always = index.always.iter().filter_map(|&job| Some((job, cost(job, None)?)));
        let mut near = Vec::from_iter(always.take(2 * NEAREST));
        if index.placed.is_empty() {
            return near;
        }
        let most = near.len() + NEAREST;
        let (mut unseen, mut places_left) = (index.placed.len(), most_places);
        self.roadmap.explore_from(robot.graph, from, |place, time| {
            self.roadmap.effort.add(ITEM);
            if let Some(here) = index.placed.get(&place) {
                let priced = here.iter().filter_map(|&job| Some((job, cost(job, Some((place, time)))?)));
                near.extend(priced.take(NEAREST));
                unseen -= 1;
            }
            places_left -= 1;
            near.len() < most && unseen > 0 && places_left > 0
        });
        near
    }

    /// Of some robots, the positions of those that can be at a job first.
    pub(crate) fn robots_near(&self, job: JobId, robots: &RobotsByPlace) -> Vec<usize> {
        let entry = &self.jobs[&job];
        let mut guides: BTreeMap<usize, Vec<Guide>> = BTreeMap::new();
        let mut arrivals = Vec::new();
        // Says whether the robot is a good candidate.
        let mut consider = |position: usize| {
            let (id, free, place) = robots.all[position];
            self.roadmap.effort.add(ITEM);
            if !entry.allows(id) {
                return false;
            }
            let robot = &self.robots[id.0];
            let guides = guides.entry(robot.graph).or_insert_with(|| {
                self.first_places(job).map(|first| self.roadmap.bounds(robot.graph, first)).collect()
            });
            let way =
                guides.iter().filter_map(|guide| Some(guide.from(place?))).reduce(Time::min).unwrap_or(0.0);
            let is_refused = robot.unable.iter().any(|(refused, ..)| *refused == job);
            // A robot whose own work is out of reach may put it off.
            let free = if free.is_finite() { free.max(0.0) } else { 0.0 };
            arrivals.push((is_refused, (free + way * robot.pace).to_bits(), position));
            !is_refused && way.is_finite()
        };
        let few = entry.job.robots.as_ref().filter(|own| own.len() < MANY_ROBOTS);
        if robots.all.len() < MANY_ROBOTS || few.is_none() && self.first_places(job).next().is_none() {
            (0..robots.all.len()).for_each(|position| _ = consider(position));
        } else if let Some(few) = few {
            few.iter().filter_map(|&id| robots.position(id)).for_each(|position| _ = consider(position));
        } else {
            robots.at(None).iter().for_each(|&position| _ = consider(position));
            // The nearest by any robot's moves need not be the first to arrive, so more are taken than are wanted.
            let mut found = 0;
            let neighbours = |place: Place| self.roadmap.neighbours(place).iter().map(|&next| (next, 1.0));
            self.roadmap.explore(self.first_places(job), neighbours, |place, _| {
                self.roadmap.effort.add(ITEM);
                found += robots.at(Some(place)).iter().filter(|&&position| consider(position)).count();
                found < 2 * NEAREST
            });
        }
        if arrivals.len() > NEAREST {
            arrivals.select_nth_unstable(NEAREST);
        }
        arrivals.into_iter().take(NEAREST).map(|(.., position)| position).collect()
    }
}
