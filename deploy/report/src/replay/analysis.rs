//! Why a run took as long as it did: the use of resources and places, and the critical path.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lamma_protocol::is_channel;
use lamma_team::account::{Activity, Delay, Kind, RobotAccount, RunAccount, SIMULTANEOUS, Spans, Step};

use super::resources::Resource;
use super::run::Run;

/// Resources and places that are listed.
const MOST_LISTED: usize = 5;
/// A resource is the bottleneck if it is held for this share of the critical path, by several robots.
const CRITICAL_SHARE: f64 = 0.4;
/// Waiting for each other is the bottleneck if it takes this share of the time in which robots have work.
const WAITING_SHARE: f64 = 0.2;
/// A robot's outages are the bottleneck if they hold the critical path up for this share of the run.
const OUTAGE_SHARE: f64 = 0.2;

/// What limited the makespan most.
#[derive(Clone, Debug, PartialEq)]
pub enum Bottleneck {
    /// The outages of a robot.
    Outage {
        /// Whose.
        name: String,
        /// The share of the run in which they held the critical path up.
        share: f64,
    },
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
            Bottleneck::Outage { .. } => "an outage",
            Bottleneck::Resource { name, .. } => name,
            Bottleneck::Waiting { .. } => "waiting for each other",
            Bottleneck::Robot { .. } => "the busiest robot",
        }
    }

    /// The share that its sentence gives.
    pub fn share(&self) -> f64 {
        match self {
            Bottleneck::Outage { share, .. }
            | Bottleneck::Resource { busy: share, .. }
            | Bottleneck::Waiting { share, .. }
            | Bottleneck::Robot { busy: share, .. } => *share,
        }
    }
}

impl fmt::Display for Bottleneck {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let share = percent(self.share());
        match self {
            Bottleneck::Outage { name, .. } => {
                write!(f, "{name} is silent, and holds up the critical path, for {share} of the time")
            }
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
    /// The busiest, in order.
    pub resources: Vec<Usage>,
    pub places: Vec<Usage>,
    /// The steps of the critical path, in order.
    pub path: Vec<usize>,
    pub bottleneck: Option<Bottleneck>,
}

impl Analysis {
    pub fn of(run: &Run, account: &RunAccount) -> Analysis {
        let delays = run.history.delays();
        // Steps that end together are recorded in any order, which must not decide the critical path.
        let last = ended(run).max_by(|(_, a), (_, b)| {
            let by_robot = || (a.id.number, &b.applied.robot).cmp(&(b.id.number, &a.applied.robot));
            a.applied.end.total_cmp(&b.applied.end).then_with(by_robot)
        });
        let mut path: Vec<usize> =
            std::iter::successors(last.map(|(index, _)| index), |&at| predecessor(run, &delays, at))
                .collect();
        path.reverse();
        let resources = run.resources.all().map(|resource| Usage {
            name: resource.name.clone(),
            busy: union(resource.holds.iter().map(|hold| (hold.from, hold.to)).collect()),
            waits: waits_for(resource, &delays),
        });
        let (resources, places) = (resources.collect(), places(run, &delays));
        let span = account.end - account.start;
        let mut analysis = Analysis { span, delays, resources, places, path, bottleneck: None };
        if span > 0.0 {
            let limit = analysis.critical_outage(run).or_else(|| analysis.critical_resource(run));
            let limit = limit.or_else(|| analysis.waiting(run, account));
            analysis.bottleneck = limit.or_else(|| analysis.critical_robot(run, account));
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
        let steps = || self.path.iter().map(|index| &run.history.steps.all[*index]);
        let share = |kind: Kind| {
            steps().filter(|step| step.kind == kind).map(Step::active_time).sum::<f64>() / self.span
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
        let parts = [(driving, "driving"), (working, "working"), (1.0 - driving - working, "waiting")];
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

    /// The robot whose outages have suspended steps of the critical path, or kept them from beginning, for longest.
    fn critical_outage(&self, run: &Run) -> Option<Bottleneck> {
        let history = &run.history;
        let (mut delays, mut ready) = (BTreeMap::<usize, f64>::new(), history.start());
        for step in self.path.iter().map(|index| &history.steps.all[*index]) {
            let (start, end) = (step.applied.start, step.applied.end);
            let mut add = |robot: usize, spans: &Spans, from: f64, to: f64| {
                *delays.entry(robot).or_default() += spans.within(from, to).map(|(a, b)| b - a).sum::<f64>();
            };
            if start > ready + SIMULTANEOUS
                && let Some(robot) = history.returning(start)
            {
                add(robot, &history.members[robot].silences, ready, start);
            }
            step.crew().for_each(|robot| add(robot, &history.members[robot].standstills, start, end));
            ready = end;
        }
        let (robot, delay) = delays.into_iter().max_by(|a, b| a.1.total_cmp(&b.1))?;
        let share = delay / self.span;
        (share >= OUTAGE_SHARE)
            .then(|| Bottleneck::Outage { name: history.names.all()[robot].clone(), share })
    }

    /// The resource that several robots hold for the largest part of the critical path.
    fn critical_resource(&self, run: &Run) -> Option<Bottleneck> {
        let on_path: BTreeSet<usize> = self.path.iter().copied().collect();
        let shares = run.resources.all().filter_map(|resource| {
            let critical = || resource.holds.iter().filter(|hold| on_path.contains(&hold.step));
            let robots: BTreeSet<usize> =
                critical().map(|hold| run.history.steps.all[hold.step].id.robot).collect();
            let share = critical().map(|hold| hold.to - hold.from).sum::<f64>() / self.span;
            (robots.len() > 1 && share >= CRITICAL_SHARE).then_some((resource, share))
        });
        let (resource, _) = shares.max_by(|a, b| a.1.total_cmp(&b.1))?;
        let busy = union(resource.holds.iter().map(|hold| (hold.from, hold.to)).collect());
        Some(Bottleneck::Resource { name: resource.name.clone(), busy: busy / self.span })
    }

    fn waiting(&self, run: &Run, account: &RunAccount) -> Option<Bottleneck> {
        let waiting: f64 = account.robots.iter().map(|robot| robot.time(Activity::Waiting)).sum();
        let share = waiting / (waiting + account.robots.iter().map(busy_time).sum::<f64>());
        let path_waits = self.path.iter().any(|index| self.delays[*index].waited > 0.0);
        (path_waits && share >= WAITING_SHARE)
            .then(|| Bottleneck::Waiting { share, longest: self.longest_wait(run) })
    }

    /// What robots wait for longest, with its share of all their waits: a resource, a place, or a step that must come
    /// before one of their own.
    fn longest_wait(&self, run: &Run) -> Option<(String, f64)> {
        let applied = |index: usize| &run.history.steps.all[index].applied;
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

    fn critical_robot(&self, run: &Run, account: &RunAccount) -> Option<Bottleneck> {
        let mut on_path: BTreeMap<usize, f64> = BTreeMap::new();
        let names = run.history.names.all();
        let path = self.path.iter().map(|index| &run.history.steps.all[*index]);
        for step in path.filter(|step| !is_channel(&names[step.id.robot])) {
            *on_path.entry(step.id.robot).or_default() += step.duration();
        }
        let (robot, _) =
            on_path.into_iter().max_by(|a, b| a.1.total_cmp(&b.1).then(names[b.0].cmp(&names[a.0])))?;
        let own = account.robots.iter().find(|it| it.member == robot)?;
        let of_team: f64 = account.robots.iter().map(busy_time).sum();
        Some(Bottleneck::Robot {
            name: own.name.clone(),
            busy: busy_time(own) / self.span,
            team_busy: of_team / self.span / account.robots.len() as f64,
        })
    }
}

/// The step before this one on the critical path. A step that has waited for a robot's return follows the last one that
/// the robot took before.
fn predecessor(run: &Run, delays: &[Delay], index: usize) -> Option<usize> {
    let (steps, cause) = (&run.history.steps.all, delays[index].cause);
    let start = steps[index].applied.start;
    let has_slack = cause.is_none_or(|cause| steps[cause].applied.end < start - SIMULTANEOUS);
    if has_slack && let Some(robot) = run.history.returning(start) {
        let is_earlier = |step: &Step| step.applied.end <= start && step.crew().any(|it| it == robot);
        return steps[..index].iter().rposition(is_earlier);
    }
    cause
}

fn busy_time(robot: &RobotAccount) -> f64 {
    robot.time(Activity::Working) + robot.time(Activity::Driving)
}

fn ended(run: &Run) -> impl Iterator<Item = (usize, &Step)> {
    run.history.steps.all.iter().enumerate().filter(|(_, step)| step.kind != Kind::Open)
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
    for (index, _) in ended(run) {
        if let Some(place) = run.whereabouts[index].place {
            steps.entry(place).or_default().push(index);
        }
    }
    let interval = |index: &usize| {
        (run.history.steps.all[*index].applied.start, run.history.steps.all[*index].applied.end)
    };
    let follows_at = |index: usize, place: usize| {
        let cause = delays[index].cause.map(|cause| run.whereabouts[cause]);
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
