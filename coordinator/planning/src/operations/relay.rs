//! Whether robots that hand a load over could deliver it in time, if they had nothing else to do.

use std::collections::BTreeMap;

use lamma_structure::{JobId, Place, RobotId, Time};

use super::catalogue::Catalogue;
use super::demands::Demands;
use super::problem::Frame;

/// The most robots in one relay, and the most places at which it is looked for.
const MOST_LEGS: usize = 3;
const MOST_PLACES: usize = 200;

/// A robot that can pick the load up and put it down.
struct Carrier<'a> {
    robot: RobotId,
    loading: &'a Demands,
    unloading: &'a Demands,
}

impl Catalogue<'_> {
    /// False for any job but a delivery in two steps. Batteries are left aside.
    pub(crate) fn may_be_relayed(&mut self, job: JobId, frame: &Frame) -> bool {
        let Catalogue { analysis, recipes, paths, .. } = self;
        let (map, mut carriers) = (&analysis.map, Vec::new());
        for mode in recipes[job].iter().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes) {
            if let [first, last] = &mode.operations[..] {
                let (loading, unloading) = (&first.demands, &last.demands);
                carriers.extend(mode.robots.iter().map(|&robot| Carrier { robot, loading, unloading }));
            }
        }
        let ends = carriers.first().and_then(|it| it.loading.place.zip(it.unloading.place));
        let Some((origin, target)) = ends.filter(|_| carriers.len() > 1 && map.places.len() <= MOST_PLACES)
        else {
            return false;
        };
        let mut way = |robot: RobotId, from: Place, to: Place| {
            Some(Time::from(paths.to(map.graph_of[robot], to)(from)?.time))
        };
        // When the load can lie at each place.
        let mut lies = BTreeMap::from([(origin, 0)]);
        for _ in 0..MOST_LEGS {
            for (from, since) in lies.clone() {
                for &Carrier { robot, loading, unloading } in &carriers {
                    let Some(approach) = map.starts[robot].and_then(|start| way(robot, start, from)) else {
                        continue;
                    };
                    let arrival = analysis.first_start(robot, frame.ready[robot]) + approach;
                    let Some(loaded) = end_of(loading, arrival.max(since)) else { continue };
                    for to in map.all_places() {
                        let unloaded = way(robot, from, to).and_then(|time| end_of(unloading, loaded + time));
                        let home = frame.ends[robot].map_or(Some(0), |end| way(robot, to, end));
                        if let Some((unloaded, home)) = unloaded.zip(home)
                            && unloaded + home <= map.shifts[robot].until
                        {
                            lies.entry(to).and_modify(|time| *time = unloaded.min(*time)).or_insert(unloaded);
                        }
                    }
                }
            }
        }
        origin != target && lies.contains_key(&target)
    }
}

/// The earliest end of a step that can start at a time or later.
fn end_of(step: &Demands, time: Time) -> Option<Time> {
    let window = step.windows.iter().find(|window| time <= window.until)?;
    Some(time.max(window.from) + step.duration)
}
