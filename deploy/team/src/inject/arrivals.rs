//! `--arrivals`: the logical time at which each sub-goal becomes known. The simulator and the coordinator both draw it from
//! the run's seed.

use std::str::FromStr;

use lamma_domains::seed::Seed;
use lamma_pddl::ast::Condition;
use lamma_planning::mission::Subjects;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::timing::Time;
use lamma_world::parse_goal;

use crate::error::Failure;
use crate::fault::rate::PoissonProcess;
use crate::run::spec::RunSpec;
use crate::run::world::{Task, World, WorldSource};

/// The latest arrival. Far beyond it, sums of times lose the thousandths that separate dependent steps.
const LATEST: f64 = 1e7;

/// How goals arrive.
#[derive(Clone, Debug, PartialEq)]
pub enum Arrivals {
    /// `all at 10`
    AllAt(f64),
    /// `at 0 4 4 17`: a time for each goal, in the problem's order.
    At(Vec<f64>),
    /// `poisson 0.5`: so many in a unit of time, on average.
    Poisson(f64),
    /// `5 every 20`, from time 0.
    Batches(usize, f64),
}

impl FromStr for Arrivals {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let number = |word: &str| word.parse().ok().filter(|it: &f64| it.is_finite() && *it >= 0.0);
        let positive = |word: &str| number(word).filter(|it| *it > 0.0);
        let times =
            |words: &[&str]| words.iter().map(|word| number(word)).collect::<Option<_>>().map(Arrivals::At);
        let text = text.to_ascii_lowercase();
        // Within a word, a comma may be a decimal one.
        let words = text.split(|it: char| it.is_whitespace() || it == ';').map(|word| word.trim_matches(','));
        let arrivals = match Vec::from_iter(words.filter(|word| !word.is_empty()))[..] {
            ["at", list] if list.matches(',').count() > 1 => times(&Vec::from_iter(list.split(','))),
            ["at", ref list @ ..] if !list.is_empty() => times(list),
            ["all", "at", time] => number(time).map(Arrivals::AllAt),
            ["poisson", rate] => positive(rate).map(Arrivals::Poisson),
            [size, "every", period] => {
                let size = size.parse().ok().filter(|size| *size > 0);
                size.zip(positive(period)).map(|(size, period)| Arrivals::Batches(size, period))
            }
            _ => None,
        };
        arrivals.ok_or(
            "write `at 0 4 17.5` (a non-negative arrival time for each \
            goal), `all at 0`, `poisson 0.5` (a \
            positive rate, in goals per time unit) or `5 every 20`",
        )
    }
}

impl Arrivals {
    /// Whether the seed has a part in the times.
    pub fn is_drawn(&self) -> bool {
        !matches!(self, Arrivals::AllAt(_) | Arrivals::At(_))
    }

    /// The time of each of a run's sub-goals. Empty without `--arrivals`.
    pub fn times(spec: &RunSpec, subgoals: usize) -> Result<Vec<Time>, Failure> {
        let Some(text) = &spec.options.arrivals else { return Ok(Vec::new()) };
        let wrong = |what: &str| Failure::bad_input(format!("--arrivals `{text}`: {what}"));
        let times = text.parse::<Arrivals>().map_err(wrong)?.draw(subgoals, spec.seed);
        if times.len() != subgoals {
            return Err(wrong(&format!(
                "got {} arrival times for {subgoals} goals: specify one time per \
                 goal (all facts about one object count as one goal)",
                times.len()
            )));
        }
        if times.iter().any(|time| *time > LATEST) {
            return Err(wrong(&format!(
                "a goal would arrive after time {LATEST}: use earlier times or a higher rate"
            )));
        }
        // Without durations, time passes in whole steps.
        let is_discrete = spec.timing()?.is_empty();
        let rounded = |time: f64| {
            let time = (time * 1e3).round() / 1e3;
            Time::from_units(if is_discrete { time.ceil() } else { time })
        };
        Ok(times.into_iter().map(rounded).collect())
    }

    /// With one seed, all rates and periods have the same order of the goals. A goal that is added to the end of the list
    /// changes no arrival before its own.
    fn draw(self, goals: usize, seed: u64) -> Vec<f64> {
        let mut random = Seed::new(seed, &["order of arrivals"]);
        let mut order = Vec::from_iter((0..goals).map(|goal| (random.next_u64(), goal)));
        order.sort_unstable();
        let mut process = PoissonProcess::new(1.0, Seed::new(seed, &["arrivals"]));
        let mut times = vec![0.0; goals];
        for (rank, (_, goal)) in order.into_iter().enumerate() {
            times[goal] = match self {
                Arrivals::At(given) => return given,
                Arrivals::AllAt(time) => time,
                Arrivals::Poisson(rate) => process.draw() / rate,
                Arrivals::Batches(size, period) => (rank / size) as f64 * period,
            };
        }
        times
    }
}

/// As [`Arrivals::times`], and refuses what arrivals cannot be combined with.
pub(crate) fn of_run(spec: &RunSpec, world: &World) -> Result<Vec<Time>, Failure> {
    if spec.options.arrivals.is_none() {
        return Ok(Vec::new());
    }
    let refusal = |what: &str| Err(Failure::bad_input(format!("--arrivals cannot be combined with {what}")));
    let (goal, domain) = match (&spec.source, spec.source.task(), world) {
        (_, Some(Task::Instruction { .. } | Task::Goal(_)), _) => {
            return refusal("an instruction: use --goal instead");
        }
        (WorldSource::Pddl(files), _, World::Team(task)) if files.world.is_some() => {
            (task.goal.clone(), &task.domain)
        }
        (_, Some(Task::Condition(goal)), World::Household(setup)) => {
            (parse_goal(goal, &setup.domain, &setup.objects)?, &setup.domain)
        }
        _ => {
            return refusal("a goal that cannot be split up: use --world, or --pddl with --agent-type");
        }
    };
    let conflicts = [
        (spec.solve_only, "`solve`, which does not simulate time: use `lamma run`"),
        (
            !spec.executors.is_empty(),
            "executors, which follow the wall clock: use `lamma up` and `submit --after`",
        ),
        (!spec.method.divide, "--without S, which merges all goals into one job: remove that option"),
        (!spec.hidden()?.is_empty(), "hidden state: pass --reveal, or remove --hide"),
        (
            !spec.source.has_at_most_rewards()?,
            "constraints, or preferences other than rewards, which are planned for the whole task: remove them",
        ),
        (
            goal.conjuncts().into_iter().any(|part| matches!(part, Condition::Forall(..))),
            "a `forall` goal, which would arrive all at once: list its facts",
        ),
    ];
    match conflicts.into_iter().find(|(applies, _)| *applies) {
        Some((_, what)) => refusal(what),
        None => Arrivals::times(spec, MissionSpec::of_parts(&goal, &Subjects::of(domain)).subgoals.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sorted(text: &str, goals: usize) -> Vec<f64> {
        let mut times = text.parse::<Arrivals>().unwrap().draw(goals, 3);
        times.sort_by(f64::total_cmp);
        times
    }

    #[test]
    fn each_form_gives_its_times() {
        assert_eq!(sorted(" All  at 2.5", 2), [2.5, 2.5]);
        assert_eq!(sorted("2 every 20", 5), [0.0, 0.0, 20.0, 20.0, 40.0]);
        assert!((19_300.0..20_700.0).contains(&sorted("poisson 0.5", 10_000)[9_999]));
        for listed in ["at 4 0 2.5", "AT 4, 0, 2.5", "at 4,0,2.5", "at\t4;0;2.5\n"] {
            assert_eq!(listed.parse::<Arrivals>().unwrap().draw(3, 7), [4.0, 0.0, 2.5], "{listed}");
        }
        for wrong in [
            "",
            "at",
            "at 1 -2",
            "at 1,5",
            "at 0 1,5",
            "poisson 0",
            "poisson nan",
            "0 every 2",
            "2 every",
            "all at -1",
        ] {
            assert!(wrong.parse::<Arrivals>().is_err(), "{wrong}");
        }
    }
}
