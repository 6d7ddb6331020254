//! How long executors' steps take on the wall clock, compared with what is usual in the team.
//!
//! The coordinator feeds in the attempts of each frame (a published version of the world state). Planning asks which
//! steps are overdue, which robots are slow, and when each will be free. A *rate* is wall time per unit of logical
//! time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::OnceLock;

use lamma_planning::plan::request::Overdue;
use lamma_planning::plan::team_plan::ground_act;
use lamma_protocol::status::Attempt;
use lamma_protocol::{AgentId, Stage, Status, Tick};

/// How many recent steps a median is taken over. A larger sample resists outliers, but follows a change of speed later.
const SAMPLES: usize = 31;
/// What a unit of logical time is taken to last before any step has ended, in microseconds, if the world does not say.
const FIRST_GUESS_US: f64 = 1e6;
/// A robot is slow once this many steps in a row took too long. A higher count ignores passing delays, but notices a
/// slow robot later.
const IN_A_ROW: usize = 3;
/// A delay up to this many microseconds counts as jitter.
const NOISE_US: f64 = 250_000.0;
/// A step is overdue after this multiple of its usual time and this grace, in microseconds.
const OVERDUE: f64 = 3.0;
const GRACE_US: f64 = 1e6;
/// If at least so many steps are late, and most of those that run, they have a common cause such as a stalled executor. No plan
/// gets round that, so for this long they are not overdue.
const LATE_TOGETHER: usize = 32;
const COMMON_DELAY_US: f64 = 30e6;
/// A robot is behind if its step takes this multiple of the usual time, and the noise.
const BEHIND: f64 = 1.5;
/// The longest that a step is expected to go on, in logical time.
const LONGEST: f64 = 10_000.0;

#[derive(Debug)]
struct Running {
    attempt: Attempt,
    since: Tick,
    /// How long it had run when a plan last allowed for it, in microseconds.
    allowed_us: f64,
    /// The logical time of the robot's steps that are granted to follow this attempt.
    queued: f64,
    /// Since when the operator's hold has stopped this step.
    held_since: Option<Tick>,
    /// It has been late together with most others.
    shares_delay: bool,
}

impl Running {
    /// How long it has run, without the time in which it was held.
    fn elapsed_us(&self, now: Tick) -> f64 {
        self.held_since.unwrap_or(now).since_us(self.since) as f64
    }

    fn set_held(&mut self, is_held: bool, now: Tick) {
        if is_held {
            self.held_since.get_or_insert(now);
        } else if let Some(held_since) = self.held_since.take() {
            self.since = self.since.after_us(now.since_us(held_since));
        }
    }
}

/// A frame's attempts, with the index of each robot's first and of each one's successor.
struct ByRobot<'a> {
    attempts: &'a [Attempt],
    first: Vec<Option<usize>>,
    next: Vec<Option<usize>>,
}

impl<'a> ByRobot<'a> {
    fn new(attempts: &'a [Attempt]) -> Self {
        let (mut first, mut next) = (Vec::new(), vec![None; attempts.len()]);
        for (index, attempt) in attempts.iter().enumerate().rev() {
            first.resize(first.len().max(attempt.agent.index() + 1), None);
            next[index] = first[attempt.agent.index()].replace(index);
        }
        ByRobot { attempts, first, next }
    }

    /// The present form of an attempt, if it is still open.
    fn find(&self, known: &Attempt) -> Option<&'a Attempt> {
        let own = std::iter::successors(*self.first.get(known.agent.index())?, |index| self.next[*index]);
        own.map(|index| &self.attempts[index]).find(|attempt| attempt.id == known.id)
    }
}

/// Wall times of a step and of a unit of logical time, in microseconds.
#[derive(Clone, Copy, Debug)]
pub struct Usual {
    pub step_us: f64,
    pub unit_us: f64,
}

/// How much sooner than the world declares a robot's steps have ended, in sum.
#[derive(Clone, Copy, Debug, Default)]
pub struct Gain {
    /// In logical time. It is negative for a slow robot.
    pub units: f64,
    /// When the last of them ended.
    pub at: Tick,
}

#[derive(Debug, Default)]
pub struct Tempo {
    /// The wall times of the team's latest steps, the newest first.
    latest: VecDeque<Usual>,
    /// Their medians, once somebody has asked.
    usual: OnceLock<Option<Usual>>,
    running: BTreeMap<AgentId, Running>,
    /// By action: the microseconds for a unit of logical time in its latest steps.
    rates: BTreeMap<String, VecDeque<f64>>,
    /// The median of `rates` for each action; `usual_rate` is the median over all actions.
    usual_rates: BTreeMap<String, f64>,
    usual_rate: Option<f64>,
    /// The `time_unit` of a standing team's world, in microseconds.
    pub declared_rate: Option<f64>,
    /// The multiples of the usual time that each robot's latest steps took.
    ratios: BTreeMap<AgentId, VecDeque<f64>>,
    /// The attempts that were overdue before this process started, each with since when.
    pub overdue_before: BTreeMap<String, Tick>,
    /// By robot, if there is a `declared_rate`.
    pub gains: BTreeMap<AgentId, Gain>,
    /// A robot has become slower.
    pub has_news: bool,
}

impl Tempo {
    /// Takes the attempts of a new frame.
    pub fn follow(&mut self, status: &Status, now: Tick) {
        self.note_common_delay(now);
        let open = ByRobot::new(&status.attempts);
        let failed = BTreeSet::from_iter(status.failed.iter().map(|(it, _)| (it.agent, it.id.as_str())));
        let mut ended = Vec::new();
        self.running.retain(|&agent, running| match open.find(&running.attempt) {
            Some(attempt) => attempt.doubt.is_none(),
            None => {
                let has_failed = failed.contains(&(agent, running.attempt.id.as_str()));
                ended.extend((!has_failed).then(|| (running.attempt.clone(), running.elapsed_us(now))));
                false
            }
        });
        ended.retain(|(attempt, _)| !self.overdue_before.contains_key(&attempt.id));
        for (attempt, took_us) in &ended {
            self.ended(attempt, *took_us);
            if let Some(rate) = self.declared_rate {
                let gain = self.gains.entry(attempt.agent).or_default();
                *gain = Gain { units: gain.units + attempt.duration - took_us / rate, at: now };
            }
        }
        if !ended.is_empty() {
            self.usual_rate = median(self.rates.values().flatten().copied().collect());
        }
        let goes_on = |attempt: &&Attempt| attempt.doubt.is_none() && status.stage(attempt) != Stage::Void;
        for attempt in status.attempts.iter().filter(goes_on) {
            // A robot's first attempt is the one that runs, so a step is timed from the end of the one before.
            let new = || Running {
                attempt: attempt.clone(),
                since: self.overdue_before.get(&attempt.id).copied().unwrap_or(now),
                allowed_us: 0.0,
                queued: 0.0,
                held_since: None,
                shares_delay: false,
            };
            let running = self.running.entry(attempt.agent).or_insert_with(new);
            running.set_held(status.is_holding(attempt.agent), now);
            running.queued =
                if running.attempt.id == attempt.id { 0.0 } else { running.queued + units(attempt) };
        }
    }

    /// Leaves `us` microseconds, in which the coordinator did not run, out of the time of the running steps.
    pub fn skip(&mut self, us: u64) {
        for running in self.running.values_mut() {
            running.since = running.since.after_us(us);
            running.held_since = running.held_since.map(|since| since.after_us(us));
        }
    }

    fn ended(&mut self, attempt: &Attempt, took_us: f64) {
        let push = |list: &mut VecDeque<f64>, value: f64, most: usize| {
            list.push_front(value);
            list.truncate(most);
        };
        if self.rates.contains_key(&attempt.act.action) {
            let (usual, before) = (self.rate(attempt) * units(attempt), self.pace(attempt.agent));
            let ratio = if took_us > usual + NOISE_US { took_us / usual } else { 1.0 };
            push(self.ratios.entry(attempt.agent).or_default(), ratio, IN_A_ROW);
            self.has_news |= self.pace(attempt.agent) > before;
        }
        let rate = (took_us / units(attempt)).max(1.0);
        let rates = self.rates.entry(attempt.act.action.clone()).or_default();
        push(rates, rate, SAMPLES);
        self.usual_rates
            .extend(median(rates.iter().copied().collect()).map(|it| (attempt.act.action.clone(), it)));
        self.latest.push_front(Usual { step_us: took_us, unit_us: rate });
        self.latest.truncate(SAMPLES);
        self.usual.take();
    }

    /// The medians over all actions; `None` before any step has ended.
    pub fn usual(&self) -> Option<Usual> {
        *self.usual.get_or_init(|| {
            let step_us = median(self.latest.iter().map(|step| step.step_us).collect())?;
            Some(Usual { step_us, unit_us: median(self.latest.iter().map(|step| step.unit_us).collect())? })
        })
    }

    /// The logical time until the robot's open steps end. `None` if the robot is behind, in this step or in the last.
    pub fn time_left(&self, agent: AgentId, now: Tick) -> Option<f64> {
        if self.ratios.get(&agent).and_then(VecDeque::front).is_some_and(|ratio| *ratio > BEHIND) {
            return None;
        }
        let Some(running @ Running { attempt, queued, .. }) = self.running.get(&agent) else {
            return Some(0.0);
        };
        let (elapsed, rate) = (running.elapsed_us(now), self.rate(attempt));
        (elapsed <= BEHIND * rate * units(attempt) + NOISE_US)
            .then(|| (units(attempt) - elapsed / rate).max(0.0) + queued)
    }

    /// The usual microseconds for a unit of this action. For its first step, those of the other actions or the declared
    /// ones, whichever are fewer.
    fn rate(&self, attempt: &Attempt) -> f64 {
        let guess = || self.usual_rate.into_iter().chain(self.declared_rate).reduce(f64::min);
        self.usual_rates.get(&attempt.act.action).copied().or_else(guess).unwrap_or(FIRST_GUESS_US)
    }

    /// The multiple of the usual times that a robot takes. It is a power of two, since each pace needs a map of its own.
    pub fn pace(&self, agent: AgentId) -> f64 {
        let ratios = self.ratios.get(&agent).filter(|ratios| ratios.len() == IN_A_ROW);
        ratios
            .into_iter()
            .flatten()
            .copied()
            .reduce(f64::min)
            .map_or(1.0, |least| least.log2().round().exp2())
    }

    /// The steps that take too long, each with how long it has run.
    fn delayed(&self, now: Tick) -> Vec<(&Running, f64)> {
        let all = self.running.values().filter(|running| running.held_since.is_none());
        let all = all.map(move |running| (running, running.elapsed_us(now)));
        let delayed = all.filter(|(Running { attempt, .. }, elapsed)| {
            let allowed = || OVERDUE * self.pace(attempt.agent) * self.rate(attempt) * units(attempt);
            *elapsed > GRACE_US && *elapsed > GRACE_US + allowed()
                || self.overdue_before.contains_key(&attempt.id)
        });
        delayed.collect()
    }

    fn is_common(&self, delayed: usize) -> bool {
        delayed >= LATE_TOGETHER && 2 * delayed > self.running.len()
    }

    /// After a common delay the ends arrive one by one, and the last would otherwise seem to be late by themselves.
    fn note_common_delay(&mut self, now: Tick) {
        let delayed = Vec::from_iter(self.delayed(now).iter().map(|(running, _)| running.attempt.agent));
        if self.is_common(delayed.len()) {
            for agent in delayed {
                self.running.entry(agent).and_modify(|running| running.shares_delay = true);
            }
        }
    }

    /// The steps that are overdue, each with how long it has run.
    fn late(&self, now: Tick) -> impl Iterator<Item = (&Running, f64)> {
        let delayed = self.delayed(now);
        let is_common = self.is_common(delayed.len());
        delayed.into_iter().filter(move |(running, elapsed)| {
            !(is_common || running.shares_delay) || *elapsed > COMMON_DELAY_US
        })
    }

    pub fn overdue(&self, now: Tick) -> impl Iterator<Item = &Attempt> {
        self.late(now).map(|(running, _)| &running.attempt)
    }

    /// The overdue steps that have outlasted what the plan allows for.
    pub(crate) fn outlasting(&self, now: Tick) -> impl Iterator<Item = &Attempt> {
        let late = self.late(now).filter(|(running, elapsed)| *elapsed > 2.0 * running.allowed_us);
        late.map(|(running, _)| &running.attempt)
    }

    /// The overdue steps, for a plan that allows for them. Each is expected to go on for as long as it has run.
    pub(crate) fn allow_for_overdue(&mut self, now: Tick) -> BTreeMap<AgentId, Overdue> {
        let late: Vec<(Attempt, f64)> =
            self.late(now).map(|(running, elapsed)| (running.attempt.clone(), elapsed)).collect();
        let overdue = |(attempt, elapsed): (Attempt, f64)| {
            self.running.entry(attempt.agent).and_modify(|running| running.allowed_us = elapsed);
            let left = (elapsed / self.rate(&attempt)).min(LONGEST);
            (attempt.agent, Overdue { act: ground_act(&attempt.act), left })
        };
        late.into_iter().map(overdue).collect()
    }
}

fn median(mut values: Vec<f64>) -> Option<f64> {
    let middle = values.len().checked_sub(1)? / 2;
    Some(*values.select_nth_unstable_by(middle, f64::total_cmp).1)
}

/// An instantaneous action counts as one unit.
fn units(attempt: &Attempt) -> f64 {
    if attempt.duration > 0.0 { attempt.duration } else { 1.0 }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::message::Act;
    use lamma_protocol::status::Session;
    use lamma_protocol::{Epoch, StepIndex};

    use super::*;

    fn running(robots: u16) -> Status {
        let mut status = Status::default();
        status.attempts.extend((0..robots).map(|robot| Attempt {
            id: robot.to_string(),
            agent: AgentId(robot),
            session: Session(0),
            epoch: Epoch(1),
            step: StepIndex(0),
            // The first has an action of its own, whose usual time the others' ends do not raise.
            act: Act::new(if robot == 0 { "load" } else { "drive" }, ["r"]),
            duration: 1.0,
            doubt: None,
            stop: false,
        }));
        status
    }

    #[test]
    fn the_first_step_is_overdue_by_the_worlds_time_unit() {
        let (mut tempo, mut status) = (Tempo::default(), running(1));
        status.attempts[0].duration = 100.0;
        tempo.declared_rate = Some(10_000.0);
        tempo.follow(&status, Tick(0));
        assert_eq!([3_900, 4_100].map(|ms| tempo.overdue(Tick(0).after_ms(ms)).count()), [0, 1]);
    }

    #[test]
    fn the_last_step_of_a_common_delay_is_not_overdue_by_itself() {
        let (mut tempo, second) = (Tempo::default(), |count: u64| Tick(0).after_ms(1_000 * count));
        for (robots, at) in [(64, 0), (0, 1), (64, 1), (1, 10)] {
            tempo.follow(&running(robots), second(at));
        }
        assert_eq!([10, 40].map(|at| tempo.overdue(second(at)).count()), [0, 1]);
    }
}
