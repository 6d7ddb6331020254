//! The pairs of a robot and a job that are worth an offer. In a large team those are only the near ones, so that the work of a
//! matching grows with its robots, and not with robots times jobs.

use std::collections::BTreeMap;

use lamma_roadmap::Dijkstra;

use crate::dispatcher::Dispatcher;
use crate::effort::{ITEM, TABLE_ENTRY};
use crate::ids::{JobId, Place, RobotId};
use crate::roadmap::Time;

/// How many jobs a robot is offered, or how many robots a job. With more, a matching takes longer and its pairs are
/// hardly better.
pub(crate) const NEAREST: usize = 32;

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
        let mut search = Dijkstra::new(self.roadmap.places(), from);
        // It fills a table too, but in one go.
        self.roadmap.effort.add(TABLE_ENTRY * self.roadmap.places() / 16);
        let mut unseen = index.placed.len();
        for _ in 0..most_places {
            let Some((place, time)) = search.settle() else { break };
            self.roadmap.effort.add(ITEM);
            if let Some(here) = index.placed.get(&place) {
                let priced = here.iter().filter_map(|&job| Some((job, cost(job, Some((place, time)))?)));
                near.extend(priced.take(NEAREST));
                unseen -= 1;
            }
            if near.len() >= most || unseen == 0 {
                break;
            }
            for link in self.roadmap.moves(robot.graph, place) {
                search.relax(link.to, time + link.duration);
            }
        }
        near
    }

    /// Of some robots, each with when and where it is free, the positions of those that can be at a job first.
    pub(crate) fn robots_near(&self, job: JobId, robots: &[(RobotId, Time, Option<Place>)]) -> Vec<usize> {
        let entry = &self.jobs[&job];
        self.roadmap.effort.add(ITEM * robots.len());
        let mut tables = BTreeMap::new();
        let mut arrivals = Vec::new();
        for (position, &(id, free, place)) in robots.iter().enumerate().filter(|(_, it)| entry.allows(it.0)) {
            let robot = &self.robots[id.0];
            let tables: &Vec<_> = tables.entry(robot.graph).or_insert_with(|| {
                self.first_places(job).map(|first| self.roadmap.distances(robot.graph, first)).collect()
            });
            let way = tables.iter().filter_map(|table| Some(table[place?])).reduce(Time::min).unwrap_or(0.0);
            let is_refused = robot.unable.iter().any(|(refused, ..)| *refused == job);
            // A robot whose own work is out of reach may put it off.
            let free = if free.is_finite() { free.max(0.0) } else { 0.0 };
            arrivals.push((is_refused, (free + way * robot.pace).to_bits(), position));
        }
        if arrivals.len() > NEAREST {
            arrivals.select_nth_unstable(NEAREST);
        }
        arrivals.into_iter().take(NEAREST).map(|(.., position)| position).collect()
    }
}
