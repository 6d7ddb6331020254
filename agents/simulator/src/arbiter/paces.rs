//! Simulated robots that are slow: how long their steps take, and the pause in which the coordinator hears of it.
//!
//! A fault experiment injects a slowdown; a *pace* is the factor on a robot's durations from one of its steps
//! on, and a crew has the pace of its slowest member. A *draw* is a further factor on a single step, and no pace.
//! When the first step at a new, slow pace has ended, or a hidden fact was discovered, `pauses_at` has
//! the sequencer hold back further steps until the coordinator has decided whether to replan.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_protocol::message::{Act, Request};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, Pace};
use serde::{Deserialize, Serialize};

use super::Arbiter;
use super::inputs::Injection;
use crate::open_step::Begun;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Paces {
    /// The factor on each robot's next steps.
    pub injected: BTreeMap<AgentId, f64>,
    pub changes: Vec<Pace>,
    pub paused_at: Option<Time>,
    /// The coordinator has considered the paces that were known by then.
    pub considered: Time,
    /// The team has seen something that the coordinator has not considered.
    pub has_discovery: bool,
    /// The ends of steps at which the coordinator is to look at the state.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub reviews: BTreeSet<Time>,
    /// The draw of each robot's latest step.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub draws: BTreeMap<AgentId, f64>,
    /// The task of the step that was last drawn for, until it begins.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_task: Option<String>,
    /// How many steps of each task have begun.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    repetitions: BTreeMap<String, u32>,
}

impl Paces {
    /// The value for a snapshot without paces. The team may have made a discovery just before that snapshot.
    pub(crate) fn unrecorded(has_hidden_state: bool) -> Paces {
        Paces { has_discovery: has_hidden_state, ..Paces::default() }
    }

    fn factor(&self, agent: AgentId) -> f64 {
        self.injected.get(&agent).copied().unwrap_or(1.0)
    }

    pub(super) fn draw(&self, agent: AgentId) -> f64 {
        self.draws.get(&agent).copied().unwrap_or(1.0)
    }

    /// The coordinator has considered all news up to this time.
    pub(super) fn consider(&mut self, time: Time) {
        (self.considered, self.has_discovery) = (time, false);
        self.reviews.retain(|review| *review > time);
    }

    /// The end of an aborted step never comes. Its pace is known now if it has outlasted its planned duration, and
    /// else not at all.
    pub(super) fn cut_short(&mut self, begun: &Begun) {
        let is_its = |pace: &Pace| (pace.agent, pace.from.0, pace.from.1) == begun.id();
        let Some(position) = self.changes.iter().rposition(is_its) else { return };
        let pace = &mut self.changes[position];
        let planned = Time::from_units(begun.duration().units() / pace.factor);
        if begun.reached - begun.start > planned {
            pace.known_at = pace.known_at.min(begun.reached);
        } else if pace.known_at > begun.reached {
            self.changes.remove(position);
        }
    }

    pub(crate) fn go_on(&mut self, from: Time) {
        if self.paused_at.take_if(|at| *at == from).is_some() {
            self.consider(from);
        }
    }
}

/// The robot that sets a step's pace.
pub(super) struct Slowest {
    robot: AgentId,
    pub factor: f64,
}

impl Arbiter {
    /// A step takes as long as its slowest robot needs.
    pub(super) fn pace_in(&self, agent: AgentId, act: &Act) -> Slowest {
        let mut slowest = Slowest { robot: agent, factor: self.paces.factor(agent) };
        if !self.paces.injected.is_empty() {
            for robot in self.members_in(agent, act) {
                let factor = self.paces.factor(robot);
                if factor > slowest.factor {
                    slowest = Slowest { robot, factor };
                }
            }
        }
        slowest
    }

    /// How many times as long as planned the agent's next step takes.
    pub(super) fn factor_of(&self, agent: AgentId, act: &Act) -> f64 {
        self.pace_in(agent, act).factor * self.paces.draw(agent)
    }

    pub(crate) fn repetitions_of(&self, task: &str) -> u32 {
        self.paces.repetitions.get(task).copied().unwrap_or(0)
    }

    /// Has the clock stop at the end of a step, if its action is one of the reviewed ones.
    pub(super) fn note_review(&mut self, act: &Act, end: Time) {
        if !self.reviewed.is_empty() && self.reviewed.contains(&Name::new(&act.action)) {
            self.paces.reviews.insert(end);
        }
    }

    /// Records a change of pace for a step that begins at `start`. The team knows of it only at the step's
    /// `end`.
    pub(super) fn note_pace(&mut self, agent: AgentId, request: &Request, start: Time, end: Time) {
        if let Some(task) = self.paces.next_task.take() {
            *self.paces.repetitions.entry(task).or_default() += 1;
        }
        let Slowest { robot, factor } = self.pace_in(agent, &request.act);
        let (from, changes) = ((request.epoch, request.step), &mut self.paces.changes);
        let known = changes.iter().rfind(|pace| pace.slowest() == robot).map_or(1.0, |pace| pace.factor);
        if start < end && (factor != known || factor != Pace::of(changes, agent, from)) {
            let partner = (robot != agent).then_some(robot);
            changes.push(Pace { agent, from, factor, known_at: end, partner });
        }
    }

    /// The agent's steps that begin from now on take `factor` times as long.
    pub fn set_slowdown(&mut self, agent: AgentId, factor: f64) {
        if self.paces.factor(agent) != factor {
            self.submit_injection(Injection::Slowdown(agent, factor));
        }
    }

    /// When the coordinator next has something to consider: a discovery, a review, or the first step of a slow robot.
    pub(crate) fn next_news(&self) -> Option<Time> {
        let paces = &self.paces;
        let slow = paces.changes.iter().filter(|pace| pace.factor > 1.0 && pace.known_at > paces.considered);
        let discovery = paces.has_discovery.then(|| self.time());
        slow.map(|pace| pace.known_at).chain(discovery).chain(paces.reviews.first().copied()).min()
    }

    /// Whether steps that begin at this logical time must wait, because a robot has turned out to be slow by
    /// then, or the team has made a discovery. They wait until the coordinator goes on or opens an epoch, so
    /// that a repair takes no logical time.
    pub fn pauses_at(&mut self, time: f64) -> bool {
        let (time, paces) = (Time::from_units(time), &self.paces);
        let is_news = |pace: &Pace| {
            pace.from.0 == self.epoch
                && pace.factor > 1.0
                && paces.considered < pace.known_at
                && pace.known_at <= time
        };
        if paces.paused_at.is_none() && (paces.has_discovery || paces.changes.iter().any(is_news)) {
            self.submit_injection(Injection::Pause(time));
        }
        self.paces.paused_at.is_some()
    }
}
