//! The service times of a run: for each goal, the time from its arrival until all its jobs that were done hold for good.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::mission::Subjects;
use lamma_planning::mission::result::RunResult;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::timing::Time;
use lamma_team::account::RunAccount;
use lamma_team::error::Failure;
use lamma_team::inject::Arrivals;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

use crate::mission::given_task;
use crate::monitor::Part;

/// What the measures of a run are computed from.
pub struct EndedRun<'a> {
    pub spec: &'a RunSpec,
    pub world: &'a World,
    pub result: &'a RunResult,
    pub account: &'a RunAccount,
    pub mission: &'a MissionSpec,
    pub parts: &'a [Part],
    pub optional: &'a [Part],
}

#[derive(Clone, Copy)]
pub struct ServiceTimes {
    pub mean: f64,
    pub longest: f64,
}

impl ServiceTimes {
    /// A goal that holds when it arrives takes no time. `None` if nothing was reached.
    pub fn of(run: &EndedRun<'_>) -> Result<Option<ServiceTimes>, Failure> {
        let done = || run.parts.iter().chain(run.optional).filter(|part| part.reached);
        // A method that does not divide the task is judged by the same goals as the others.
        let goals = match (given_task(run.spec, run.world), &run.mission.subgoals[..], run.world) {
            (Some(task), ..) => MissionSpec::of_parts(&task.goal, &Subjects::of(&task.domain)).subgoals,
            (None, [whole], World::Team(task)) => {
                MissionSpec::of_parts(&whole.goal, &Subjects::of(&task.domain)).subgoals
            }
            (None, subgoals, _) => subgoals.to_vec(),
        };
        let arrivals = Arrivals::times(run.spec, goals.len())?;
        let since = BTreeMap::from_iter(done().map(|part| (part.condition.to_string(), part.since)));
        let (mut times, mut counted) = (Vec::new(), BTreeSet::new());
        let found_by = run.spec.found_by()?.0;
        let finders =
            BTreeMap::from_iter(found_by.iter().map(|(job, finder)| (job.to_string(), finder.to_string())));
        for (index, goal) in goals.iter().enumerate().filter(|(_, goal)| goal.lasting) {
            let arrival = arrivals.get(index).map_or(0.0, |time| time.units());
            let mut facts = Vec::new();
            for fact in goal.goal.conjuncts().into_iter().map(ToString::to_string) {
                // A hidden job is a goal of its own, which arrives when it is found.
                if let Some(finder) = finders.get(&fact) {
                    let found = since.get(finder).map_or(arrival, |time| time.max(arrival));
                    times.extend(since.get(&fact).map(|time| (time - found).max(0.0)));
                    counted.insert(fact);
                } else {
                    facts.push(fact);
                }
            }
            let reached = facts.iter().filter_map(|fact| since.get(fact).copied()).reduce(f64::max);
            times.extend(reached.map(|time| (time - arrival).max(0.0)));
            counted.extend(facts);
        }
        // These are the intermediate goals, and what a task file asks for beyond the instruction's reading.
        let others = done().filter(|part| !counted.contains(&part.condition.to_string()));
        times.extend(others.map(|part| part.since));

        let longest = times.iter().copied().reduce(f64::max);
        let rounded = |time: f64| Time::from_units(time).units();
        Ok(longest.map(|longest| ServiceTimes {
            mean: rounded(times.iter().sum::<f64>() / times.len() as f64),
            longest: rounded(longest),
        }))
    }
}
