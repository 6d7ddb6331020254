//! Groups the events of the log that belong to one outage, loss, failed step or change of the world.
//!
//! Logical times come from the events alone. An incident whose events have none has no time.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Entry, Happened, Injected};
use lamma_protocol::{OutageCause, is_channel};

use super::names::words;
use super::steps::SIMULTANEOUS;
use super::stored;

/// Who the channels are in an account. They are one process, and are lost together.
pub(super) const EQUIPMENT: &str = "equipment";
/// What the `happened` event of a step that is made to fail says.
const FAIL: &str = "fail";

/// A line of the log that belongs to a fault.
#[derive(Clone, Debug)]
pub struct FaultEvent {
    /// Microseconds from the start of the run.
    pub t: u64,
    /// Its logical time, if the log gives it.
    pub time: Option<f64>,
    pub entry: Entry,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Cause {
    /// With the number of its fault.
    Outage(u32, OutageCause),
    /// A process has died, or is not heard of.
    Loss,
    /// A step was refused or aborted, or is in doubt.
    Failure,
    /// The world has changed without the team.
    Change,
}

pub(super) struct Incident {
    pub cause: Cause,
    pub member: Option<String>,
    pub struck: Option<f64>,
    pub noticed: Option<f64>,
    pub ended: Option<f64>,
    /// The epochs that were opened because of it.
    pub epochs: Vec<u64>,
    pub events: Vec<FaultEvent>,
}

impl Incident {
    fn has(&self, kind: fn(&Entry) -> bool) -> bool {
        self.events.iter().any(|event| kind(&event.entry))
    }

    /// The change or the failure that was brought about on purpose.
    pub fn happened(&self) -> Option<&Happened> {
        self.events.iter().find_map(|event| match &event.entry {
            Entry::Happened { event, .. } => Some(event),
            _ => None,
        })
    }
}

#[derive(Default)]
pub(super) struct Incidents {
    pub all: Vec<Incident>,
    /// Each with its real time.
    pub injected: Vec<(u64, Injected)>,
    /// By member: its outages, and the incident for which it is or was last lost.
    outages: BTreeMap<String, Vec<usize>>,
    losses: BTreeMap<String, usize>,
    /// By robot: a failure that was injected into a step which has not ended.
    doomed: BTreeMap<String, usize>,
    /// The failures and changes since the last epoch, to which the next one may respond.
    unanswered: Vec<usize>,
    /// The members that the open epoch counts as lost.
    fenced: BTreeSet<String>,
    /// The robot and the reason of the last aborted step, which a refusal repeats.
    aborted: Option<(String, String)>,
}

fn member_of(name: &str) -> &str {
    if is_channel(name) { EQUIPMENT } else { name }
}

impl Incidents {
    pub fn learn(&mut self, t: u64, entry: &Entry) {
        let (incident, time) = match entry {
            Entry::Injected(injected) => return self.inject(t, injected),
            Entry::Epoch { epoch, lost, time } => return self.open_epoch(*epoch, lost, *time),
            Entry::Applied(step) => return self.recover(&step.robot),
            Entry::Outage { member, cause, fault, start, end } => {
                let incident = self.begin(Cause::Outage(*fault, *cause), Some(member), Some(*start));
                self.all[incident].ended = *end;
                self.outages.entry(member.clone()).or_default().push(incident);
                (Some(incident), Some(*start))
            }
            Entry::Detected { robot, time } => (self.detect(robot, *time), Some(*time)),
            Entry::Returned { robot, time } => (self.losses.get(robot).copied(), Some(*time)),
            Entry::Killed { robot, time } => {
                let incident = self.begin_loss(robot, Some(*time));
                self.all[incident].noticed = Some(*time);
                (Some(incident), Some(*time))
            }
            Entry::Died { name, .. } => {
                let incident = self.death(name);
                (Some(incident), self.all[incident].struck)
            }
            // Its time is that of the epoch that follows.
            Entry::Lost { robot, .. } => (self.loss(member_of(robot)), None),
            Entry::Started { name, restarts: 1.., .. } => (self.last_death(name), None),
            Entry::Aborted { step, reason } => {
                self.aborted = Some((step.robot.clone(), reason.clone()));
                let lost =
                    std::iter::once(&step.robot).chain(&step.args).find_map(|it| self.lasting_loss(it));
                (Some(lost.unwrap_or_else(|| self.failure(&step.robot, Some(step.end)))), Some(step.end))
            }
            Entry::Refused(refused) if !refused.is_transient() => {
                let is_repeated =
                    |(robot, reason): &mut _| *robot == refused.robot && *reason == refused.reason;
                if self.aborted.take_if(is_repeated).is_some() {
                    return;
                }
                (Some(self.failure(&refused.robot, refused.time)), refused.time)
            }
            Entry::InDoubt { robot, .. } => {
                (Some(self.lasting_loss(robot).unwrap_or_else(|| self.failure(robot, None))), None)
            }
            // A timed literal, `at 150 (…)`, is part of the task.
            Entry::Happened { event, time } if !event.what.starts_with("at ") => {
                (Some(self.happen(event, *time)), *time)
            }
            _ => return,
        };
        if let Some(incident) = incident {
            self.all[incident].events.push(FaultEvent { t, time, entry: entry.clone() });
        }
    }

    fn begin(&mut self, cause: Cause, member: Option<&str>, struck: Option<f64>) -> usize {
        let member = member.map(|name| member_of(name).to_owned());
        let (epochs, events) = Default::default();
        self.all.push(Incident { cause, member, struck, noticed: None, ended: None, epochs, events });
        self.all.len() - 1
    }

    fn begin_loss(&mut self, member: &str, struck: Option<f64>) -> usize {
        let incident = self.begin(Cause::Loss, Some(member), struck);
        self.losses.insert(member.to_owned(), incident);
        incident
    }

    /// Each process that a fault of the links reaches writes its event.
    fn inject(&mut self, t: u64, injected: &Injected) {
        let is_known = |(_, it): &(u64, Injected)| it.number.is_some() && it.number == injected.number;
        if !self.injected.iter().any(is_known) {
            self.injected.push((t, injected.clone()));
        }
        if let Some((robot, time)) = stored::timed_kill(injected).filter(|_| self.outages.is_empty()) {
            let incident = self.lasting_loss(robot).unwrap_or_else(|| self.begin_loss(robot, None));
            self.all[incident].struck = Some(time);
        }
    }

    /// The incident for which a member is lost now.
    fn lasting_loss(&self, member: &str) -> Option<usize> {
        let incident = *self.losses.get(member_of(member))?;
        let is_over = |entry: &Entry| matches!(entry, Entry::Returned { .. });
        let is_restarted = |entry: &Entry| matches!(entry, Entry::Started { .. });
        let own = &self.all[incident];
        let is_back = match own.cause {
            Cause::Loss if own.epochs.is_empty() => own.has(is_restarted) && !own.has(is_loss),
            Cause::Loss => !self.fenced.contains(member_of(member)),
            _ => own.has(is_over),
        };
        (!is_back).then_some(incident)
    }

    /// All outages that the robot is in are noticed together. The loss is told with the first.
    fn detect(&mut self, robot: &str, time: f64) -> Option<usize> {
        let mut lasting = self.outages.get(robot)?.clone();
        lasting.retain(|&it| self.all[it].ended.is_none_or(|end| time < end));
        lasting.iter().for_each(|&it| self.all[it].noticed = self.all[it].noticed.or(Some(time)));
        let first = *lasting.first().or(self.outages[robot].last())?;
        self.losses.insert(robot.to_owned(), first);
        Some(first)
    }

    /// An outage kills its process only to make the fault real.
    fn killing_outage(&self, name: &str, is_dead: bool) -> Option<usize> {
        let is_kill = |it: &&usize| matches!(self.all[**it].cause, Cause::Outage(_, OutageCause::Kill));
        let mut kills = self.outages.get(name)?.iter().filter(is_kill).copied();
        kills.rfind(|&it| self.all[it].has(is_death) == is_dead)
    }

    fn death(&mut self, name: &str) -> usize {
        let own = self
            .lasting_loss(name)
            .filter(|&it| self.all[it].cause == Cause::Loss && !self.all[it].has(is_death));
        own.or_else(|| self.killing_outage(name, false)).unwrap_or_else(|| self.begin_loss(name, None))
    }

    fn last_death(&self, name: &str) -> Option<usize> {
        let loss = self.losses.get(name).copied().filter(|&it| self.all[it].has(is_death));
        loss.max(self.killing_outage(name, true))
    }

    /// `None` for a further channel of the equipment.
    fn loss(&mut self, member: &str) -> Option<usize> {
        match self.lasting_loss(member) {
            Some(incident) if self.all[incident].has(is_loss) && member == EQUIPMENT => None,
            Some(incident) => Some(incident),
            None => Some(self.begin_loss(member, None)),
        }
    }

    fn failure(&mut self, robot: &str, time: Option<f64>) -> usize {
        let incident =
            self.doomed.remove(robot).unwrap_or_else(|| self.begin(Cause::Failure, Some(robot), None));
        let own = &mut self.all[incident];
        (own.struck, own.noticed) = (own.struck.or(time), time);
        self.unanswered.push(incident);
        incident
    }

    /// A robot that goes on after a failure has needed no new plan.
    fn recover(&mut self, robot: &str) {
        let all = &self.all;
        self.unanswered
            .retain(|&it| all[it].cause != Cause::Failure || all[it].member.as_deref() != Some(robot));
    }

    fn happen(&mut self, event: &Happened, time: Option<f64>) -> usize {
        let robot = event.before.as_deref();
        if event.what == FAIL {
            // A step that runs until it fails is aborted first.
            let is_cause = |it: &Incident| {
                it.member.as_deref() == robot && it.noticed == time && it.happened().is_none()
            };
            if self
                .all
                .last()
                .is_some_and(|last| last.cause == Cause::Failure && time.is_some() && is_cause(last))
            {
                return self.all.len() - 1;
            }
            let incident = self.begin(Cause::Failure, robot, time);
            self.doomed.extend(robot.map(|robot| (robot.to_owned(), incident)));
            return incident;
        }
        // What `on_lost` does is a part of its robot's loss.
        let lost =
            words(&event.what).1.first().filter(|_| robot.is_none()).and_then(|it| self.lasting_loss(it));
        lost.unwrap_or_else(|| {
            self.unanswered.push(self.all.len());
            self.begin(Cause::Change, robot, time)
        })
    }

    fn open_epoch(&mut self, epoch: u64, lost: &[String], time: Option<f64>) {
        for index in std::mem::take(&mut self.unanswered) {
            let incident = &mut self.all[index];
            // The team learns of some changes only later, or never.
            let is_at_once =
                incident.struck.zip(time).is_some_and(|(struck, time)| time - struck < SIMULTANEOUS);
            if incident.cause == Cause::Failure || is_at_once {
                incident.noticed = incident.noticed.or(incident.struck.filter(|_| is_at_once));
                incident.epochs.push(epoch);
            }
        }
        let lost = BTreeSet::from_iter(lost.iter().map(|name| member_of(name).to_owned()));
        for member in Vec::from_iter(lost.symmetric_difference(&self.fenced).cloned()) {
            let is_lost = lost.contains(&member);
            // The coordinator's `lost` event may be logged after the epoch.
            let known = if is_lost { self.lasting_loss(&member) } else { self.losses.get(&member).copied() };
            let index = known.unwrap_or_else(|| self.begin_loss(&member, None));
            let incident = &mut self.all[index];
            let moment = if is_lost { &mut incident.noticed } else { &mut incident.ended };
            *moment = moment.or(time);
            incident.epochs.push(epoch);
        }
        self.fenced = lost;
    }
}

fn is_death(entry: &Entry) -> bool {
    matches!(entry, Entry::Died { .. })
}

fn is_loss(entry: &Entry) -> bool {
    matches!(entry, Entry::Lost { .. })
}
