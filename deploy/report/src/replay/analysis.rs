//! Why a run took as long as it did: each robot's time, the use of resources and places, and the critical path.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lamma_protocol::is_channel;

use super::resources::Resource;
use super::run::Run;
use super::steps::{Delay, Kind, SIMULTANEOUS, Step};

/// Resources and places that are listed.
const MOST_LISTED: usize = 5;
/// A resource is the bottleneck if it is held for this share of the critical path, by several robots.
const CRITICAL_SHARE: f64 = 0.4;
/// Waiting for each other is the bottleneck if it takes this share of the time in which robots have work.
const WAITING_SHARE: f64 = 0.2;

/// What limited the makespan most.
#[derive(Clone, Debug, PartialEq)]
pub enum Bottleneck {
    /// Something that robots use one at a time.
    Resource {
        /// Its object, or else its predicate.
        name: String,
        /// The share of the run in which it was held.
        busy: f64,
    },
    /// Robots that wait for each other.
    Waiting {
        /// Of the time in which they have work.
        share: f64,
        /// What most of the waiting is for, and its share of all waiting.
        longest: Option<(String, f64)>,
    },
    /// The robot with most of the critical path.
    Robot {
        /// Which.
        name: String,
        /// The share of the run in which it worked or drove.
        busy: f64,
        /// The same for the average robot.
        team_busy: f64,
    },
}

impl Bottleneck {
    /// A few words that stay the same between similar runs.
    pub fn label(&self) -> &str {
        match self {
            Bottleneck::Resource { name, .. } => name,
            Bottleneck::Waiting { .. } => "waiting for each other",
            Bottleneck::Robot { .. } => "the busiest robot",
        }
    }

    /// The share that its sentence gives.
    pub fn share(&self) -> f64 {
        match self {
            Bottleneck::Resource { busy: share, .. }
            | Bottleneck::Waiting { share, .. }
            | Bottleneck::Robot { busy: share, .. } => *share,
        }
    }
}

impl fmt::Display for Bottleneck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let share = percent(self.share());
        match self {
            Bottleneck::Resource { name, .. } => write!(f, "{name} is busy {share} of the time"),
            Bottleneck::Waiting { longest, .. } => {
                write!(f, "robots with tasks spend {share} of the time waiting")?;
                longest
                    .iter()
                    .try_for_each(|(what, part)| write!(f, "; {} of the waiting is {what}", percent(*part)))
            }
            Bottleneck::Robot { name, team_busy, .. } => {
                write!(
                    f,
                    "{name} is busy {share} of the time, while the team average is {}",
                    percent(*team_busy)
                )
            }
        }
    }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", 100.0 * share.max(0.0))
}

#[derive(Clone, Copy, Default)]
pub(crate) struct RobotTime {
    pub working: f64,
    pub driving: f64,
    pub waiting: f64,
}

/// Of a resource or a place.
#[derive(Clone)]
pub(crate) struct Usage {
    pub name: String,
    pub busy: f64,
    /// The steps that waited for another robot to be done with it.
    pub waits: Vec<usize>,
}

pub(crate) struct Analysis {
    /// The logical time that the shares are of.
    pub span: f64,
    pub delays: Vec<Delay>,
    pub robots: Vec<RobotTime>,
    /// The busiest, in order.
    pub resources: Vec<Usage>,
    pub places: Vec<Usage>,
    /// The steps of the critical path, in order.
    pub path: Vec<usize>,
    pub bottleneck: Option<Bottleneck>,
}

impl Analysis {
    pub fn of(run: &Run) -> Analysis {
        let delays = run.steps.delays(&run.robot_names);
        // Steps that end together are recorded in any order, which must not decide the critical path.
        let last = ended(run).max_by(|(_, a), (_, b)| {
            let by_robot = || (a.id.number, &b.applied.robot).cmp(&(b.id.number, &a.applied.robot));
            a.applied.end.total_cmp(&b.applied.end).then_with(by_robot)
        });
        let mut path: Vec<usize> =
            std::iter::successors(last.map(|(index, _)| index), |at| delays[*at].cause).collect();
        path.reverse();
        let now = run.steps.now();
        let resources = run.resources.all().map(|resource| Usage {
            name: resource.name.clone(),
            busy: union(resource.holds.iter().map(|hold| (hold.from, hold.to)).collect()),
            waits: waits_for(resource, &delays),
        });
        let (resources, places) = (resources.collect(), places(run, &delays));
        let span = now - run.start();
        let robots = robot_times(run, &delays);
        let mut analysis = Analysis { span, delays, robots, resources, places, path, bottleneck: None };
        if span > 0.0 {
            let limit = analysis.critical_resource(run).or_else(|| analysis.waiting(run));
            analysis.bottleneck = limit.or_else(|| analysis.critical_robot(run));
        }
        analysis.resources = busiest(analysis.resources);
        analysis.places = busiest(analysis.places);
        analysis
    }

    /// How long these steps waited, in all.
    pub(crate) fn waited(&self, steps: &[usize]) -> f64 {
        steps.iter().map(|index| self.delays[*index].waited).fold(0.0, |sum, waited| sum + waited)
    }

    /// The critical path in a sentence.
    pub(crate) fn path_summary(&self, run: &Run) -> String {
        let steps = || self.path.iter().map(|index| &run.steps.all[*index]);
        let share = |kind: Kind| {
            steps().filter(|step| step.kind == kind).map(Step::duration).sum::<f64>() / self.span
        };
        let (channels, robots): (BTreeSet<&str>, BTreeSet<&str>) =
            steps().map(|step| step.applied.robot.as_str()).partition(|name| is_channel(name));
        let equipment = if channels.is_empty() { "" } else { " and the equipment" };
        let whose = match robots.first() {
            None => "the equipment".to_owned(),
            Some(only) if robots.len() == 1 => format!("{only}{equipment}"),
            Some(_) => format!("{} robots{equipment}", robots.len()),
        };
        let (driving, working) = (share(Kind::Driving), share(Kind::Working) + share(Kind::Aborted));
        let parts = [
            (driving, "driving"),
            (working, "working"),
            (1.0 - driving - working, "waiting for a scheduled time"),
        ];
        let parts: Vec<String> = parts
            .iter()
            .filter(|(share, _)| *share >= 0.01)
            .map(|(share, what)| format!("{} {what}", percent(*share)))
            .collect();
        let count = if self.path.len() == 1 { "1 step".into() } else { format!("{} steps", self.path.len()) };
        format!(
            "The critical path (the chain of steps that determines the makespan) consists of {count} \
             performed by {whose}: {}",
            parts.join(", ")
        )
    }

    /// The resource that several robots hold for the largest part of the critical path.
    fn critical_resource(&self, run: &Run) -> Option<Bottleneck> {
        let on_path: BTreeSet<usize> = self.path.iter().copied().collect();
        let shares = run.resources.all().filter_map(|resource| {
            let critical = || resource.holds.iter().filter(|hold| on_path.contains(&hold.step));
            let robots: BTreeSet<usize> = critical().map(|hold| run.steps.all[hold.step].id.robot).collect();
            let share = critical().map(|hold| hold.to - hold.from).sum::<f64>() / self.span;
            (robots.len() > 1 && share >= CRITICAL_SHARE).then_some((resource, share))
        });
        let (resource, _) = shares.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let busy = union(resource.holds.iter().map(|hold| (hold.from, hold.to)).collect());
        Some(Bottleneck::Resource { name: resource.name.clone(), busy: busy / self.span })
    }

    fn waiting(&self, run: &Run) -> Option<Bottleneck> {
        let waiting: f64 = self.robots.iter().map(|time| time.waiting).sum();
        let share =
            waiting / self.robots.iter().map(|time| time.working + time.driving + time.waiting).sum::<f64>();
        let path_waits = self.path.iter().any(|index| self.delays[*index].waited > 0.0);
        (path_waits && share >= WAITING_SHARE)
            .then(|| Bottleneck::Waiting { share, longest: self.longest_wait(run) })
    }

    /// What robots wait for longest, with its share of all their waits: a resource, a place, or a step that must come
    /// before one of their own.
    fn longest_wait(&self, run: &Run) -> Option<(String, f64)> {
        let applied = |index: usize| &run.steps.all[index].applied;
        let is_wait = |index: &usize| self.delays[*index].waited > 0.0 && !is_channel(&applied(*index).robot);
        let waits = Vec::from_iter(ended(run).map(|(index, _)| index).filter(is_wait));
        let usages = || self.resources.iter().chain(&self.places);
        let shared = usages().map(|usage| {
            let own = Vec::from_iter(usage.waits.iter().copied().filter(is_wait));
            (format!("for {}", usage.name), self.waited(&own))
        });
        let explained = BTreeSet::from_iter(usages().flat_map(|usage| &usage.waits));
        let ordered = waits.iter().filter(|index| !explained.contains(index)).filter_map(|&index| {
            let (step, before) = (applied(index), applied(self.delays[index].cause?));
            let other = if is_channel(&before.robot) { "the equipment" } else { &before.robot };
            let act = [std::slice::from_ref(&step.action), &step.args[..]].concat().join(" ");
            let text = format!("{} waiting for {other} before {act}", step.robot);
            (step.robot != before.robot).then_some((text, self.delays[index].waited))
        });
        // Of equal waits the first counts, so that a resource is named rather than its place.
        let (what, waited) = shared.chain(ordered).min_by(|a, b| b.1.total_cmp(&a.1))?;
        (waited > 0.0).then(|| (what, waited / self.waited(&waits)))
    }

    fn critical_robot(&self, run: &Run) -> Option<Bottleneck> {
        let mut on_path: BTreeMap<usize, f64> = BTreeMap::new();
        let names = run.robot_names.all();
        let path = self.path.iter().map(|index| &run.steps.all[*index]);
        for step in path.filter(|step| !is_channel(&names[step.id.robot])) {
            *on_path.entry(step.id.robot).or_default() += step.duration();
        }
        let (robot, _) =
            on_path.into_iter().max_by(|a, b| a.1.total_cmp(&b.1).then(names[b.0].cmp(&names[a.0])))?;
        let busy = |time: &RobotTime| (time.working + time.driving) / self.span;
        Some(Bottleneck::Robot {
            name: run.robot_names.all()[robot].clone(),
            busy: busy(&self.robots[robot]),
            team_busy: self.robots.iter().map(busy).sum::<f64>()
                / names.iter().filter(|name| !is_channel(name)).count() as f64,
        })
    }
}

fn ended(run: &Run) -> impl Iterator<Item = (usize, &Step)> {
    run.steps.all.iter().enumerate().filter(|(_, step)| step.kind != Kind::Open)
}

fn robot_times(run: &Run, delays: &[Delay]) -> Vec<RobotTime> {
    let mut times = vec![RobotTime::default(); run.robots.len()];
    // Time in other robots' steps since the robot's own last one: it was not waiting then.
    let mut helped = vec![0.0; run.robots.len()];
    for (index, step) in ended(run) {
        let actor = step.id.robot;
        if is_channel(&run.robot_names.all()[actor]) {
            continue;
        }
        times[actor].waiting += (delays[index].waited - std::mem::take(&mut helped[actor])).max(0.0);
        let partners = step.applied.args.iter().filter_map(|arg| run.robot_names.find(arg));
        for robot in partners.chain([actor]).collect::<BTreeSet<usize>>() {
            match step.kind {
                Kind::Driving => times[robot].driving += step.duration(),
                _ => times[robot].working += step.duration(),
            }
            helped[robot] += if robot == actor { 0.0 } else { step.duration() };
        }
    }
    times
}

fn waits_for(resource: &Resource, delays: &[Delay]) -> Vec<usize> {
    let handed_on =
        resource.holds.windows(2).filter(|pair| delays[pair[1].step].cause == Some(pair[0].last_step));
    handed_on.map(|pair| pair[1].step).collect()
}

/// A place is busy while a robot drives to it or works there.
fn places(run: &Run, delays: &[Delay]) -> Vec<Usage> {
    let Some(motion) = &run.motion else { return Vec::new() };
    let mut steps: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (index, step) in ended(run) {
        if let Some(place) = step.place {
            steps.entry(place).or_default().push(index);
        }
    }
    let interval = |index: &usize| (run.steps.all[*index].applied.start, run.steps.all[*index].applied.end);
    let follows_at = |index: usize, place: usize| {
        let cause = delays[index].cause.map(|cause| &run.steps.all[cause]);
        cause.is_some_and(|cause| [cause.origin, cause.place].contains(&Some(place)))
    };
    let usage = |(place, steps): (usize, Vec<usize>)| Usage {
        name: motion.site.places.all()[place].clone(),
        busy: union(steps.iter().map(interval).collect()),
        waits: steps.iter().copied().filter(|index| follows_at(*index, place)).collect(),
    };
    steps.into_iter().map(usage).collect()
}

fn busiest(mut usages: Vec<Usage>) -> Vec<Usage> {
    usages.retain(|usage| usage.busy > SIMULTANEOUS);
    usages.sort_by(|a, b| b.busy.total_cmp(&a.busy));
    usages.truncate(MOST_LISTED);
    usages
}

/// The time that the intervals cover.
fn union(mut intervals: Vec<(f64, f64)>) -> f64 {
    intervals.sort_by(|a, b| a.0.total_cmp(&b.0));
    let (mut covered, mut until) = (0.0, f64::NEG_INFINITY);
    for (from, to) in intervals {
        covered += (to - from.max(until)).max(0.0);
        until = until.max(to);
    }
    covered
}
