//! Draws the faults of a study's case in a worker process, before any method runs, so that all methods meet the same
//! faults.
//!
//! A `Subject` is a task with its seed. A `Course` has the steps and times from which a fault's `random` moment is
//! drawn. Here they are spread evenly, and are not those of any plan.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use lamma_planner::Interpreter;
use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_roles::Roles;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::fault::Robots;
use lamma_team::fault::grammar::Fault;
use lamma_team::fault::sweep::Course;
use lamma_team::inject::Arrivals;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{World, WorldSource};
use lamma_team::watch::Silent;
use serde::{Deserialize, Serialize};

use super::order::Subject;
use crate::engine::launch::measured;
use crate::fault::campaign::Resolve;
use crate::result_log::world_fingerprint;
use crate::study::design::{Design, ToDraw, is_random};

/// The options of the plan that tells how long a task takes. Its effort is counted, and its time limits are far off, so the
/// host has no part in the draw.
const ESTIMATE: [&str; 6] = [
    "--effort=quick",
    "--no-improve",
    "--assume",
    "--time-limit=3600",
    "--stall-limit=600",
    "--join-limit=600",
];

/// A longer task has its faults drawn from evenly spaced times.
const MOST_TIMES: u64 = 1000;

/// The faults of each level, with their robots and moments.
type Drawn = Vec<Vec<String>>;

/// What a seed has drawn.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Case {
    /// Equal for equal worlds.
    pub world: u64,
    pub robots: usize,
    /// The size of the map. None if the world has no type for places, or the log has no size.
    #[serde(default)]
    pub places: Option<usize>,
    pub faults: Drawn,
    /// The same for each of [`ToDraw::variants`]. None in a log whose runs have all met `faults`.
    #[serde(default)]
    pub variants: Option<Vec<(Vec<String>, Drawn)>>,
    /// A time limit has ended the plan that the faults were drawn from, so another host may draw others.
    #[serde(default)]
    pub is_cut_short: bool,
}

impl Case {
    /// The subject's world must have been written.
    pub(crate) fn draw(
        subject: &Subject,
        wanted: &ToDraw,
        seed: u64,
        resolve: Resolve,
    ) -> Result<Case, Failure> {
        let spec_with = |options: &[String]| {
            subject.spec(&[&ESTIMATE.map(String::from), options].concat(), resolve).map(|(spec, _)| spec)
        };
        let mut is_cut_short = false;
        let mut draw_levels = |spec: &RunSpec| {
            let has_random = wanted.faults.iter().flatten().any(|line| is_random(line));
            let (course, is_cut) = if has_random { estimate(spec)? } else { (None, false) };
            is_cut_short |= is_cut;
            let team = Robots::of(&spec.source);
            let levels = wanted.faults.iter().map(|lines| draw(lines, &team, course.as_ref(), seed));
            let written = |faults: Vec<Fault>| faults.into_iter().map(String::from).collect();
            levels.map(|faults| faults.map(written)).collect::<Result<Drawn, Failure>>()
        };
        let spec = spec_with(&[])?;
        let faults = draw_levels(&spec)?;
        let variant = |options: &Vec<String>| Ok((options.clone(), draw_levels(&spec_with(options)?)?));
        let variants = Some(wanted.variants.iter().map(variant).collect::<Result<_, Failure>>()?);
        let robots = spec.source.robot_names().len();
        let places = count_places(&spec.world()?);
        Ok(Case { world: world_fingerprint(&spec)?, robots, places, faults, variants, is_cut_short })
    }

    /// The faults of the runs in a cell.
    pub(crate) fn faults_in(&self, design: &Design, cell: &[usize]) -> &[String] {
        &self.variant(&design.lengthening(cell)).unwrap_or(&self.faults)[design.fault_level(cell)]
    }

    fn variant(&self, options: &[String]) -> Option<&Drawn> {
        self.variants.iter().flatten().find(|(own, _)| own == options).map(|(_, drawn)| drawn)
    }

    /// Takes over what an earlier form of the study has drawn, since another version may draw other faults. `levels` has
    /// the position that each of that form's levels has now.
    pub fn keep(&mut self, earlier: &Case, levels: &[Option<usize>]) {
        let copy = |own: &mut Drawn, earlier: &Drawn| {
            for (level, faults) in levels.iter().zip(earlier) {
                level.iter().for_each(|level| own[*level].clone_from(faults));
            }
        };
        copy(&mut self.faults, &earlier.faults);
        if earlier.variants.is_none() {
            self.variants = None;
        }
        for (options, own) in self.variants.iter_mut().flatten() {
            earlier.variant(options).into_iter().for_each(|drawn| copy(own, drawn));
        }
    }
}

/// The number of objects between which the robots move.
fn count_places(world: &World) -> Option<usize> {
    let World::Team(task) = world else { return None };
    let roles = Roles::of(&task.domain);
    let interpreter = Interpreter::new(&task.domain, &task.objects).ok()?;
    let types = roles.place_types().iter().filter(|name| **name != "object");
    let places = BTreeSet::from_iter(types.flat_map(|name| interpreter.objects_of(name)));
    (!places.is_empty()).then_some(places.len())
}

/// Settles the robots and moments of faults that come together. Without an estimate, `random` is among the first six steps.
pub fn draw(
    lines: &[String],
    team: &Robots<'_>,
    estimate: Option<&Course>,
    seed: u64,
) -> Result<Vec<Fault>, Failure> {
    let unknown = Course::unknown(team.names().iter().copied());
    let mut drawn: Vec<Fault> = Vec::new();
    for line in lines {
        let course = estimate.filter(|_| is_random(line)).unwrap_or(&unknown);
        let choices = course.faults(line, team, seed, &drawn).map_err(Failure::bad_input)?;
        drawn.extend(choices.into_iter().take(1).flatten());
    }
    Ok(drawn)
}

/// Plans the task quickly, and gives the course from which random moments are drawn. None if no plan is found. The flag
/// is [`Case::is_cut_short`].
fn estimate(spec: &RunSpec) -> Result<(Option<Course>, bool), Failure> {
    let folder =
        tempfile::tempdir().map_err(|e| Failure::io("create a folder in", &std::env::temp_dir(), &e))?;
    let mut solve = RunSpec { id: "estimate".into(), solve_only: true, unrecorded: true, ..spec.clone() };
    solve.options.arrivals = None;
    if let (WorldSource::Pddl(files), false) = (&mut solve.source, spec.found_by()?.0.is_empty()) {
        files.world = files.world.take().map(|world| world.revealing(true));
    }
    let launched =
        measured(solve, Arc::new(spec.world()?), Transport::Inproc, folder.path(), &mut Silent)?.launched?;
    let deviations = &launched.result.deviations;
    // The engine draws again after such a failure.
    if let Some(deviation) = deviations.iter().find(|deviation| deviation.is_external()) {
        return Err(Failure::of(deviation.clone()));
    }
    let plan = &launched.result.plan;
    let mut course = None;
    if launched.result.outcome == OutcomeKind::Success {
        let arrivals = Arrivals::times(spec, launched.result.understood.subtasks.len())?;
        let [first, last] =
            [arrivals.iter().min(), arrivals.iter().max()].map(|it| it.map_or(0.0, |it| it.units()));
        let task = first..last.max(first + plan.makespan);
        course = Some(first_half(&spec.source.robot_names(), task, plan.actions.len()));
    }
    Ok((course, deviations.iter().any(|deviation| deviation.code == DeviationCode::CutShort)))
}

/// A course in which every robot is busy alike through the first half of the task. It takes only two totals from a plan,
/// since a fault drawn from that plan's own steps would strike lamma's allocation harder than another. And a method
/// must be twice as fast as the plan to be done before the fault.
fn first_half(team: &[&str], task: Range<f64>, steps: usize) -> Course {
    let (start, half) = (task.start as u64, (((task.end - task.start) / 2.0) as u64).max(1));
    let times = Vec::from_iter((start + 1..=start + half).step_by(half.div_ceil(MOST_TIMES) as usize));
    let own_steps = (steps / team.len().max(1) / 2).max(1) as u64;
    Course {
        steps: team.iter().map(|robot| (robot.to_string(), own_steps)).collect(),
        starts: team.iter().map(|robot| (robot.to_string(), times.clone())).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_robot_and_every_time_of_the_first_half_is_drawn() {
        let (team, kill) = (["a", "b"], ["kill any at time random".to_string()]);
        let course = first_half(&team, 0.0..7.0, 10);
        let drawn = BTreeSet::from_iter(
            (0..100)
                .flat_map(|seed| draw(&kill, &Robots::named(&team), Some(&course), seed).unwrap())
                .map(String::from),
        );
        let all = team.map(|robot| [1, 2, 3].map(|time| format!("kill {robot} at time {time}"))).concat();
        assert_eq!(Vec::from_iter(drawn), all);
    }
}
