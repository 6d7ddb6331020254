//! Who is silent, and who counts as lost for it. The [`Sequencer`](crate::sequencer::Sequencer) tells the arbiter of an
//! outage only when it begins, so nothing that happens earlier can depend on it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::Request;
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, EndedStep, Holdup, Node, OutageCause, Outages};
use serde::{Deserialize, Serialize};

use super::Arbiter;

/// So many ended steps are listed in every frame. More would make the cost of a frame grow with the plan.
const ALWAYS_LISTED: usize = 200;

/// An outage that begins now.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Onset {
    /// The sequencer's number for the series of outages that it belongs to.
    pub series: usize,
    /// The number of its fault among the run's.
    pub fault: u32,
    pub member: Node,
    pub cause: OutageCause,
    pub end: Time,
}

/// A robot's outages that overlap or touch.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Silence {
    pub since: Time,
    pub until: Time,
    /// The fault that has killed it for good.
    pub death: Option<u32>,
}

/// The journalled state of a run with outages.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct OutageState {
    /// How many outages of each series have begun.
    counts: BTreeMap<usize, usize>,
    /// May have some that are over.
    silences: BTreeMap<AgentId, Silence>,
    coordinator_back_at: Time,
    absent: BTreeSet<AgentId>,
    /// `absent` has changed in this epoch, which stops the clock.
    pub has_team_changed: bool,
    pub has_postponed_news: bool,
    ended: Vec<EndedStep>,
    ended_in_last_epoch: Vec<EndedStep>,
    holdups: BTreeSet<Holdup>,
}

impl OutageState {
    pub fn open_epoch(&mut self) {
        (self.has_team_changed, self.has_postponed_news) = (false, false);
        self.ended_in_last_epoch = std::mem::take(&mut self.ended);
    }
}

impl Arbiter {
    pub(crate) fn has_outages(&self) -> bool {
        self.steps.outages.is_some()
    }

    /// How many outages of a series have begun, also before a restart.
    pub(crate) fn outages_begun(&self, series: usize) -> usize {
        self.steps.outages.as_ref().and_then(|it| it.counts.get(&series)).copied().unwrap_or(0)
    }

    /// The present silences, and some that are over.
    pub(crate) fn silences(&self) -> impl Iterator<Item = (AgentId, Silence)> {
        self.steps.outages.iter().flat_map(|it| &it.silences).map(|(agent, silence)| (*agent, *silence))
    }

    /// The first time from now on at which the robot is not silent, as far as its outages have begun.
    pub(crate) fn free_at(&self, agent: AgentId) -> Time {
        let silence = self.steps.outages.as_ref().and_then(|it| it.silences.get(&agent));
        silence.map_or(self.steps.time, |silence| silence.until.max(self.steps.time))
    }

    /// `None` unless the coordinator is silent now.
    pub(crate) fn coordinator_back_at(&self) -> Option<Time> {
        Some(self.steps.outages.as_ref()?.coordinator_back_at).filter(|end| *end > self.steps.time)
    }

    pub(crate) fn absent(&self) -> impl Iterator<Item = &AgentId> {
        self.steps.outages.iter().flat_map(|it| &it.absent)
    }

    pub(crate) fn is_return_due(&self) -> bool {
        self.absent().any(|agent| self.free_at(*agent) < Time::NEVER)
    }

    pub(crate) fn has_postponed_news(&self) -> bool {
        self.steps.outages.as_ref().is_some_and(|it| it.has_postponed_news)
    }

    pub(crate) fn is_held_up(&self, holdup: Holdup) -> bool {
        self.steps.outages.as_ref().is_some_and(|it| it.holdups.contains(&holdup))
    }

    pub(super) fn begin_outage(&mut self, onset: &Onset) {
        let (Onset { series, fault, member, cause, end }, now) = (*onset, self.steps.time);
        let outages = self.steps.outages.get_or_insert_default();
        *outages.counts.entry(series).or_default() += 1;
        outages.silences.retain(|_, silence| silence.until >= now);
        let name = if let Node::Robot(agent) = member {
            let new = Silence { since: now, until: end, death: None };
            let silence = outages.silences.entry(agent).or_insert(new);
            silence.until = silence.until.max(end);
            silence.death =
                silence.death.or((cause == OutageCause::Kill && end == Time::NEVER).then_some(fault));
            if cause != OutageCause::Cut {
                self.suspend(agent, end);
            }
            self.agents[agent.index()].name.to_string()
        } else {
            outages.coordinator_back_at = outages.coordinator_back_at.max(end);
            member.to_string()
        };
        let end = (end < Time::NEVER).then(|| end.units());
        self.write(Entry::Outage { member: name, cause, fault, start: now.units(), end });
    }

    pub(super) fn set_absent(&mut self, absent: &BTreeSet<AgentId>) {
        let (outages, time) = (self.steps.outages.get_or_insert_default(), self.steps.time.units());
        let before = std::mem::replace(&mut outages.absent, absent.clone());
        outages.has_team_changed = true;
        for agent in absent.symmetric_difference(&before) {
            let robot = self.agents[agent.index()].name.to_string();
            let is_lost = absent.contains(agent);
            self.write(if is_lost {
                Entry::Detected { robot, time }
            } else {
                Entry::Returned { robot, time }
            });
        }
    }

    pub(super) fn postpone_news(&mut self) {
        self.steps.outages.get_or_insert_default().has_postponed_news = true;
        self.paces.consider(self.steps.time);
    }

    pub(super) fn note_holdup(&mut self, holdup: Holdup) {
        if let Some(outages) = &mut self.steps.outages {
            outages.holdups.insert(holdup);
        }
    }

    pub(super) fn note_ended(&mut self, agent: AgentId, request: &Request, (start, end): (Time, Time)) {
        if let Some(outages) = &mut self.steps.outages {
            outages.ended.push(EndedStep { id: (agent, request.epoch, request.step), start, end });
        }
    }

    /// What frames show.
    pub(super) fn shown_outages(&self, is_under_way: bool, is_busy: bool) -> Option<Outages> {
        let outages = self.steps.outages.as_ref()?;
        let lists_all = outages.ended.len() <= ALWAYS_LISTED || !is_busy || self.is_stopped();
        let ended = outages.ended.iter().filter(|step| lists_all || step.id.1 != self.epoch);
        let closed = if is_under_way { &[][..] } else { &outages.ended_in_last_epoch };
        Some(Outages {
            absent: outages.absent.clone(),
            is_return_due: self.is_return_due(),
            ended: closed.iter().chain(ended).copied().collect(),
            holdups: outages.holdups.clone(),
        })
    }
}
