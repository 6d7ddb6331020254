//! Jobs whose robots are chosen outside the scheduler: what each robot would take, and the recipes that are left for one.
//!
//! Where a job needs several robots, the choice is that of the leading one, and the scheduler chooses its helpers.

use std::collections::BTreeMap;
use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_planner::partial_order::TeamStep;
use lamma_structure::{Interval, JobId, Map, Paths, Place, RobotId, Time};

use super::analysis::Analysis;
use super::catalogue::Catalogue;
use super::modes::Subjob;
use super::modes::{Mode, Recipe};
use crate::plan::draft::Draft;
use crate::plan::own_methods::{JobDetails, TimeMatrix, thousandths};

/// A window that ends later than this has no end.
const OPEN_END: Time = Interval::ALWAYS.until / 2;

/// A robot's way through a job, from where it is, without traffic and waiting.
#[derive(Clone, Copy)]
struct Itinerary {
    /// The job's first place, and the time that it takes to get there.
    from: Option<Place>,
    approach: Time,
    /// Where the robot is in the end. A robot without a place does not travel.
    here: Option<Place>,
    /// The time after the approach.
    work: Time,
    /// When the work can begin so that each step is in its window.
    window: Interval,
}

impl Catalogue<'_> {
    /// For each robot that can lead a job: how long that takes from where it is, without traffic and waiting for others.
    pub fn durations(&mut self, job: JobId) -> BTreeMap<RobotId, f64> {
        let Catalogue { analysis, recipes, paths, .. } = self;
        let shortest = |robot: RobotId| {
            let ticks = quickest(analysis, paths, &recipes[job], robot)?.total();
            let running = analysis.running(robot).map_or(0, |(_, left)| left);
            Some((robot, analysis.map.clock.units(running + ticks)))
        };
        analysis.all_robots().filter_map(shortest).collect()
    }

    /// The places and times of a job that is due by `deadline`, in a plan that starts at the logical time `now`.
    pub fn details(&mut self, job: JobId, deadline: Option<Time>, now: f64) -> Option<JobDetails> {
        let Catalogue { analysis, recipes, paths, .. } = self;
        let all = analysis.all_robots().filter_map(|robot| quickest(analysis, paths, &recipes[job], robot));
        Some(all.min_by_key(|it| (it.work, it.approach))?.details(&analysis.map, deadline, now))
    }

    /// The same for a job without a recipe, from a member's whole bid. `None` if the bid has no work.
    pub(crate) fn details_of_bid(&self, member: usize, bid: &Draft, now: f64) -> Option<JobDetails> {
        let (analysis, map) = (self.analysis, &self.analysis.map);
        let robot = analysis.robot_of(member)?;
        let first = bid.steps.iter().position(|step| map.roles.is_work(&step.action.act.action))?;
        let place_after = |steps: &[TeamStep]| {
            let reached = steps.iter().rev().find_map(|step| analysis.target_of(&step.action.act, robot));
            reached.or(map.starts[robot]).filter(|_| map.is_mobile(robot))
        };
        let windows = analysis.windows.starts(
            &analysis.world,
            &bid.steps[first].action,
            map.clock.ticks(bid.durations[first]),
            |_| true,
        );
        let itinerary = Itinerary {
            from: place_after(&bid.steps[..first]),
            approach: 0,
            here: place_after(&bid.steps),
            work: map.clock.ticks(bid.durations[first..].iter().sum()),
            window: Interval { from: windows.first()?.from, until: windows.last()?.until },
        };
        Some(itinerary.details(map, None, now))
    }

    /// The name of the place at which a member is.
    pub(crate) fn place_of_member(&self, member: usize) -> Option<String> {
        let map = &self.analysis.map;
        Some(place_name(map, map.starts[self.analysis.robot_of(member)?]?))
    }

    /// See [`TravelTimes`](crate::plan::own_methods::TravelTimes).
    pub(crate) fn travel_times(&mut self, robot: &str, names: &[String]) -> Result<TimeMatrix, String> {
        let map = &self.analysis.map;
        let robot = self.analysis.robot(&Name::new(robot)).ok_or(robot)?;
        let mut by_name: BTreeMap<String, Vec<Place>> = BTreeMap::new();
        for place in map.all_places() {
            by_name.entry(place_name(map, place).to_ascii_lowercase()).or_default().push(place);
        }
        // Kinds of robot that have a predicate each for their position have a place each of one name.
        let predicate = map.starts[robot].map(|start| &map.places[start].predicate);
        let place = |name: &String| {
            let all = by_name.get(&name.to_ascii_lowercase()).ok_or_else(|| name.clone())?;
            let own = all.iter().find(|&&place| Some(&map.places[place].predicate) == predicate);
            Ok(*own.unwrap_or(&all[0]))
        };
        let places = names.iter().map(place).collect::<Result<Vec<Place>, String>>()?;
        let mut times = vec![vec![None; places.len()]; places.len()];
        for (column, &target) in places.iter().enumerate() {
            let way_from = map.is_mobile(robot).then(|| self.paths.to(map.graph_of[robot], target));
            for (row, &origin) in times.iter_mut().zip(&places) {
                let way = way_from.as_ref().and_then(|way_from| way_from(origin));
                let time = way.map(|way| thousandths(map.clock.units(Time::from(way.time))));
                row[column] = if origin == target { Some(0.0) } else { time };
            }
        }
        Ok(times)
    }

    /// For a job that a crew does in one step: the robots that can fill each seat.
    pub(crate) fn seats(&self, job: JobId) -> Vec<BTreeSet<RobotId>> {
        let Some(recipe) = self.recipes[job].first().filter(|recipe| recipe.is_crew) else {
            return Vec::new();
        };
        let able = |seat: &Subjob| seat.modes.iter().flat_map(|mode| mode.robots.iter().copied()).collect();
        recipe.subjobs.iter().map(able).collect()
    }

    /// Leaves only the ways in which the first robot leads the job, and the others fill the next seats; without a robot, none.
    pub(crate) fn keep_to(&mut self, job: JobId, robots: &[RobotId]) {
        let Catalogue { analysis, recipes, paths, .. } = self;
        let Some(&robot) = robots.first() else { return recipes[job].clear() };
        recipes[job].retain(|recipe| itinerary(analysis, paths, recipe, robot).is_some());
        for recipe in &mut recipes[job] {
            let leader = leader(analysis, recipe);
            for (seat, subjob) in recipe.subjobs.iter_mut().enumerate() {
                let chosen = if recipe.is_crew {
                    robots.get(seat)
                } else {
                    (Some(subjob.robot) == leader).then_some(&robot)
                };
                let Some(&robot) = chosen else { continue };
                subjob.modes.retain(|mode| mode.robots.contains(&robot));
                subjob.modes.iter_mut().for_each(|mode| mode.robots = [robot].into());
            }
        }
    }
}

/// Among the robots of a recipe's chain: the one that holds the load, else the first that moves, else the first.
/// A crew is led from its first seat.
fn leader(analysis: &Analysis<'_>, recipe: &Recipe) -> Option<RobotId> {
    let rank =
        |subjob: &&Subjob| (!subjob.is_loaded, !recipe.is_crew && !analysis.map.is_mobile(subjob.robot));
    let first = recipe.subjobs.iter().min_by_key(rank);
    first.map(|subjob| subjob.robot)
}

/// As in the event log: a place of several objects, such as a column and a row, has spaces in its name.
fn place_name(map: &Map, place: Place) -> String {
    Vec::from_iter(map.objects(place).map(Name::as_str)).join(" ")
}

fn quickest(
    analysis: &Analysis<'_>,
    paths: &mut Paths<'_>,
    recipes: &[Recipe],
    robot: RobotId,
) -> Option<Itinerary> {
    recipes.iter().filter_map(|recipe| itinerary(analysis, paths, recipe, robot)).min_by_key(Itinerary::total)
}

/// Of a recipe with this robot in the leader's place. `None` if it cannot take that place.
fn itinerary(
    analysis: &Analysis<'_>,
    paths: &mut Paths<'_>,
    recipe: &Recipe,
    robot: RobotId,
) -> Option<Itinerary> {
    let leader = leader(analysis, recipe)?;
    let here = analysis.map.starts[robot].filter(|_| analysis.map.is_mobile(robot));
    // A job whose load is on board has begun.
    let from = here.filter(|_| recipe.subjobs.iter().any(|subjob| subjob.is_loaded));
    let mut so_far = Itinerary { from, approach: 0, here, work: 0, window: Interval::ALWAYS };
    for subjob in &recipe.subjobs {
        if subjob.robot != leader {
            // The members of a crew work at the same time.
            so_far.work += if recipe.is_crew { 0 } else { subjob.modes.iter().map(work).min()? };
            continue;
        }
        let own = subjob.modes.iter().filter(|mode| mode.robots.contains(&robot));
        let extended = own.filter_map(|mode| so_far.through(mode, paths, analysis.map.graph_of[robot]));
        so_far = extended.min_by_key(|it| (it.total(), it.here))?;
    }
    Some(so_far)
}

fn work(mode: &Mode) -> Time {
    mode.operations.iter().map(|operation| operation.demands.duration).sum()
}

impl Itinerary {
    fn total(&self) -> Time {
        self.approach + self.work
    }

    fn details(self, map: &Map, deadline: Option<Time>, now: f64) -> JobDetails {
        let Itinerary { from, here, work, window, .. } = self;
        let latest = deadline.map_or(window.until, |deadline| window.until.min(deadline - work));
        let time = |ticks: Time| thousandths(now + map.clock.units(ticks));
        let end = (latest < OPEN_END).then(|| time(latest));
        JobDetails {
            from: from.map(|place| place_name(map, place)),
            to: from.and(here).map(|place| place_name(map, place)),
            work: thousandths(map.clock.units(work)),
            window: (window.from > 0 || end.is_some()).then(|| (time(window.from.min(latest)), end)),
        }
    }

    /// Goes on through a mode's operations. `None` if there is no way.
    fn through(mut self, mode: &Mode, paths: &mut Paths<'_>, graph: usize) -> Option<Itinerary> {
        for demands in mode.operations.iter().map(|operation| &operation.demands) {
            if let Some(here) = self.here {
                let place = demands.place.unwrap_or(here);
                let way = Time::from(paths.to(graph, place)(here)?.time);
                match self.from {
                    Some(_) => self.work += way,
                    None => (self.from, self.approach) = (demands.place, way),
                }
                self.here = Some(demands.exit.unwrap_or(place));
            }
            if let Some((first, last)) = demands.windows.first().zip(demands.windows.last()) {
                self.window.from = self.window.from.max(first.from - self.work);
                self.window.until = self.window.until.min(last.until - self.work);
            }
            self.work += demands.duration;
        }
        Some(self)
    }
}
