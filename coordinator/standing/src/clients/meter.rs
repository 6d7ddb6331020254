//! Measures how well the team serves: throughput, the missions' times and the robots' shares of their time, over the last hour.
//!
//! The figures about missions come from the events and the finished missions, and so survive a restart. The robots'
//! times are counted from the coordinator's start.

use std::collections::{BTreeMap, VecDeque};

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_protocol::message::Act;
use lamma_protocol::record::{ApiObject, Entry};
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Stage, Tick};

use crate::api::{EventKind, MissionStatus, State};
use crate::context::Context;
use crate::metrics::{Metrics, Shares, Times};
use crate::missions::Missions;

const WINDOW_MS: u64 = 3_600_000;
/// The robots' times are summed in buckets of this length. Shorter buckets follow the window more exactly, but take
/// more memory.
const BUCKET_MS: u64 = 300_000;
/// The robots are looked at with each frame (a new version of the world state), and at least this often.
const LOOK_MS: u64 = 100;
/// The record gets the figures this often while the team works, and more rarely while they only age.
const RECORD_MS: u64 = 2_000;
const RECORD_IDLE_MS: u64 = 300_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Doing {
    Working,
    Driving,
    Waiting,
    Idle,
    Unavailable,
}

/// Microseconds for each kind of [`Doing`].
#[derive(Clone, Copy, Debug, Default)]
struct Spent([u64; 5]);

impl Spent {
    fn add(&mut self, other: Spent) {
        for (own, other) in self.0.iter_mut().zip(other.0) {
            *own += other;
        }
    }

    fn shares(self) -> Shares {
        let all = self.0.iter().sum::<u64>().max(1) as f64;
        let share = |doing: Doing| (self.0[doing as usize] as f64 / all * 1e4).round() / 1e4;
        Shares {
            working: share(Doing::Working),
            driving: share(Doing::Driving),
            waiting: share(Doing::Waiting),
            idle: share(Doing::Idle),
            unavailable: share(Doing::Unavailable),
        }
    }
}

/// One robot's time, in buckets by their number since the team's first start.
#[derive(Debug)]
struct Timesheet {
    name: Name,
    doing: Doing,
    since: Tick,
    buckets: VecDeque<(u64, Spent)>,
}

impl Timesheet {
    fn new(name: Name, now: Tick) -> Timesheet {
        Timesheet { name, doing: Doing::Unavailable, since: now, buckets: VecDeque::new() }
    }

    fn note(&mut self, doing: Doing, now: Tick) {
        let number = now.0 / 1_000 / BUCKET_MS;
        if self.buckets.back().is_none_or(|(last, _)| *last != number) {
            self.buckets.retain(|(old, _)| old + WINDOW_MS / BUCKET_MS > number);
            self.buckets.push_back((number, Spent::default()));
        }
        if let Some((_, spent)) = self.buckets.back_mut() {
            spent.0[self.doing as usize] += now.since_us(self.since);
        }
        self.doing = doing;
        self.since = now;
    }

    fn spent(&self) -> Spent {
        let mut all = Spent::default();
        for (_, spent) in &self.buckets {
            all.add(*spent);
        }
        all
    }
}

#[derive(Debug, Default)]
pub(crate) struct Meter {
    timesheets: BTreeMap<AgentId, Timesheet>,
    looked_at: Tick,
    /// The frame's version at `looked_at`.
    version: u64,
    /// When the record last got the figures, and the frame's version and the events' cursor then.
    recorded_at: Tick,
    recorded: (u64, u64),
    /// The figures in the record still show some activity.
    is_ageing: bool,
}

impl Times {
    fn of(times: impl Iterator<Item = f64>) -> Option<Times> {
        let mut times: Vec<f64> = times.collect();
        times.sort_by(f64::total_cmp);
        let max = *times.last()?;
        let rank = |percent: usize| times[(times.len() * percent).div_ceil(100) - 1];
        let mean = times.iter().sum::<f64>() / times.len() as f64;
        Some(Times { mean: (mean * 1e3).round() / 1e3, median: rank(50), p95: rank(95), max })
    }
}

fn doings(cx: &Context, missions: &Missions) -> BTreeMap<AgentId, Doing> {
    let view = cx.core.view();
    let of_act = |act: &Act| {
        if cx.vocabulary.is_move(&act.action) { Doing::Driving } else { Doing::Working }
    };
    let mut doings: BTreeMap<_, _> =
        cx.core.agents().into_iter().map(|agent| (agent, Doing::Unavailable)).collect();
    for member in cx.core.roster().available() {
        let agent = AgentId(member as u16);
        let simulated = cx.core.next_step(agent).filter(|_| !view.status().has_executors);
        let doing = match simulated {
            Some(step) if view.is_ready(step) => of_act(&step.act),
            Some(_) => Doing::Waiting,
            None if cx.progress.steps_ahead(missions, agent).next().is_some()
                || cx.progress.has_work(missions, agent) =>
            {
                Doing::Waiting
            }
            None => Doing::Idle,
        };
        doings.entry(agent).and_modify(|known| *known = doing);
    }
    let runs = |attempt: &&Attempt| view.status().stage(attempt) == Stage::Running;
    for attempt in cx.core.running_attempts().filter(runs) {
        doings.entry(attempt.agent).and_modify(|known| *known = of_act(&attempt.act));
    }
    doings
}

impl Meter {
    /// Counts the robots' time, and now and then gives the figures as an entry of the record, for the report.
    pub(crate) fn measure(&mut self, cx: &Context, missions: &Missions) -> Option<Entry> {
        let now = cx.now();
        let version = cx.core.view().frame()?.version();
        if version == self.version && now < self.looked_at.after_ms(LOOK_MS) {
            return None;
        }
        self.looked_at = now;
        self.version = version;
        let doings = doings(cx, missions);
        let members = &cx.core.team().members;
        // An added robot may have the slot of a removed one.
        let is_present =
            |agent: &AgentId, name: &Name| doings.contains_key(agent) && members[agent.index()].name == *name;
        self.timesheets.retain(|agent, timesheet| is_present(agent, &timesheet.name));
        for (agent, doing) in doings {
            let new = || Timesheet::new(members[agent.index()].name.clone(), now);
            self.timesheets.entry(agent).or_insert_with(new).note(doing, now);
        }
        self.next_entry(cx, missions, version)
    }

    fn next_entry(&mut self, cx: &Context, missions: &Missions, version: u64) -> Option<Entry> {
        let now = cx.now();
        let present = (version, missions.events.last_cursor());
        let has_news = present != self.recorded && present.1 > 0;
        let pause = match has_news {
            true if cx.stopping.is_some() => 0,
            true => RECORD_MS,
            false => RECORD_IDLE_MS,
        };
        if !(has_news || self.is_ageing) || now < self.recorded_at.after_ms(pause) {
            return None;
        }
        let metrics = Metrics { robots: BTreeMap::new(), ..self.metrics(&cx.core, missions) };
        self.recorded_at = now;
        self.recorded = present;
        self.is_ageing = metrics.done + metrics.done_without_steps + metrics.failed > 0
            || metrics.shares.working + metrics.shares.driving > 0.0;
        Some(Entry::Metrics(ApiObject::of(&metrics)))
    }

    pub fn metrics(&self, core: &ServiceView, missions: &Missions) -> Metrics {
        let now_ms = core.now().0 / 1_000;
        let from_ms = now_ms.saturating_sub(WINDOW_MS).max(missions.events.complete_since_ms());
        // The turns of a series are counted, and the series itself is not.
        let ends = Vec::from_iter(missions.events.since(from_ms).filter_map(|kind| match kind {
            EventKind::Mission { state, steps, turns: None, .. } => Some((*state, *steps == Some(0))),
            _ => None,
        }));
        let count = |state: State, is_idle: bool| ends.iter().filter(|end| **end == (state, is_idle)).count();
        let done = count(State::Done, false);
        let is_work =
            |it: &&MissionStatus| it.state == State::Done && it.steps != Some(0) && it.turns.is_none();
        let newest = missions.all().rev().filter(is_work).take(done);
        let newest: Vec<&MissionStatus> = newest.collect();
        let mut all = Spent::default();
        let mut robots = BTreeMap::new();
        for timesheet in self.timesheets.values() {
            let spent = timesheet.spent();
            all.add(spent);
            robots.insert(timesheet.name.to_string(), spent.shares());
        }
        let window_ms = now_ms.saturating_sub(from_ms);
        Metrics {
            window_ms,
            done,
            done_without_steps: count(State::Done, true),
            late: missions
                .events
                .since(from_ms)
                .filter(|it| matches!(it, EventKind::Mission { late: true, .. }))
                .count(),
            failed: count(State::Failed, false),
            throughput_per_hour: (done as f64 * 3.6e8 / window_ms.max(1) as f64).round() / 1e2,
            waiting_ms: Times::of(newest.iter().filter_map(|mission| mission.first_step_ms)),
            service_ms: Times::of(newest.iter().filter_map(|mission| mission.total_ms)),
            shares: all.shares(),
            robots,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_are_times_that_occurred() {
        assert_eq!(Times::of([].into_iter()), None);
        assert_eq!(Times::of([7.0].into_iter()), Some(Times { mean: 7.0, median: 7.0, p95: 7.0, max: 7.0 }));
        let times = Times::of((1..=40).rev().map(f64::from));
        assert_eq!(times, Some(Times { mean: 20.5, median: 20.0, p95: 38.0, max: 40.0 }));
    }

    #[test]
    fn a_timesheet_forgets_what_is_older_than_an_hour() {
        let minute = |number: u64| Tick(number * 60_000_000);
        let mut timesheet = Timesheet::new(Name::new("r1"), minute(0));
        timesheet.note(Doing::Working, minute(0));
        timesheet.note(Doing::Driving, minute(1));
        timesheet.note(Doing::Idle, minute(4));
        assert_eq!(timesheet.spent().shares(), Shares { working: 0.25, driving: 0.75, ..Shares::default() });
        for number in 5..10_000 {
            timesheet.note(Doing::Idle, minute(number));
        }
        assert_eq!(timesheet.spent().shares(), Shares { idle: 1.0, ..Shares::default() });
        assert_eq!(timesheet.buckets.len(), 12);
    }
}
