//! One account for each fault: those that were injected, and each incident that none of them explains.

use std::collections::BTreeMap;

use lamma_protocol::record::{Applied, Entry, Injected, Refused};
use serde::Serialize;

use super::handovers::{Handover, Handovers};
use super::history::History;
use super::incidents::{Cause, EQUIPMENT, FaultEvent, Incident};
use super::stored;
use crate::fault::grammar::{Blow, Fault, Mishap, Weather};
use crate::inject::disturbance::is_logged_as;

/// A fault and what came of it. Times are logical.
#[derive(Clone, Debug, Default, Serialize)]
pub struct FaultAccount {
    /// As it was asked for, or `None` if nobody has injected it.
    pub fault: Option<String>,
    /// Its position among the run's faults, from 1.
    #[serde(skip)]
    pub number: Option<u32>,
    pub landed: bool,
    /// What happened, or why the fault had no effect.
    pub text: String,
    /// A rate or a fault of several robots has many.
    pub strikes: Vec<Strike>,
    pub handovers: Vec<Handover>,
    /// When the last plan that responded to it was to end.
    pub planned_end: Option<f64>,
    /// The coordinator's reason for the first such plan.
    #[serde(skip)]
    pub replanned: Option<String>,
    /// In the order of their real times.
    #[serde(skip)]
    pub events: Vec<FaultEvent>,
}

/// One time that a fault has struck. A time is `None` if that has not happened, or has no logical time.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Strike {
    /// The robot, `coordinator`, `simulator` or `equipment`.
    pub member: Option<String>,
    pub struck: Option<f64>,
    /// When the team learnt of it.
    pub noticed: Option<f64>,
    pub ended: Option<f64>,
}

/// Sorted by when they first struck. Those without a logical time follow in the order of the log.
pub(super) fn of(history: &History) -> Vec<FaultAccount> {
    // An epoch also lists the robots that were removed, which is no fault.
    let mut unclaimed = Vec::from_iter(history.incidents.all.iter().filter(|it| !it.events.is_empty()));
    let mut injected = Vec::new();
    for (t, line) in &history.incidents.injected {
        injected.push((*t, line, Fault::try_from(line.fault.clone()).ok()));
    }
    // These may explain nothing, or much, so the others choose first.
    injected.sort_by_key(|(_, _, fault)| {
        matches!(fault, Some(Fault::Failures(_) | Fault::Link(..) | Fault::Process(_, Blow::Pause(_), _)))
    });
    let (mut handovers, mut all) = (Handovers::new(history), Vec::new());
    for (t, line, fault) in injected {
        // A change of the world that was not possible has its event too.
        let fault = fault.filter(|fault| line.landed || matches!(fault, Fault::World(..)));
        let mut own = fault.as_ref().map(|fault| claim(&mut unclaimed, fault, line)).unwrap_or_default();
        own.retain(|_| line.landed);
        let mut account = account_of(history, &own, &mut handovers);
        (account.fault, account.number) = (Some(line.fault.clone()), line.number);
        (account.landed, account.text) = (line.landed, line.evidence.clone());
        fault.iter().for_each(|fault| add_injected_times(&mut account, fault, line, history.steps.now()));
        // The launcher writes some of these lines only at the end of the run.
        let t = account.events.first().map_or(t, |first| first.t.min(t));
        let time = account.strikes.first().and_then(|strike| strike.struck);
        account.events.insert(0, FaultEvent { t, time, entry: Entry::Injected(line.clone()) });
        all.push(account);
    }
    // Until the run ends, the log has only the numbers of its outages' faults.
    let mut groups: BTreeMap<(u32, usize), Vec<&Incident>> = BTreeMap::new();
    for (index, incident) in unclaimed.into_iter().enumerate() {
        let key = if let Cause::Outage(number, _) = incident.cause { (number, 0) } else { (0, index) };
        groups.entry(key).or_default().push(incident);
    }
    for own in groups.into_values() {
        all.push(FaultAccount { text: text_of(own[0]), ..account_of(history, &own, &mut handovers) });
    }
    all.sort_by_key(|fault| fault.events.first().map(|event| event.t));
    let time = |fault: &FaultAccount| fault.strikes.first().and_then(|it| it.struck.or(it.noticed));
    if all.iter().all(|fault| time(fault).is_some() || fault.strikes.is_empty()) {
        all.sort_by(|a, b| time(a).unwrap_or(f64::INFINITY).total_cmp(&time(b).unwrap_or(f64::INFINITY)));
    }
    all
}

/// Takes the incidents that a fault has caused.
fn claim<'a>(unclaimed: &mut Vec<&'a Incident>, fault: &Fault, line: &Injected) -> Vec<&'a Incident> {
    let target = line.target.as_deref();
    let is_own = |incident: &Incident| {
        let member = incident.member.as_deref();
        match (incident.cause, fault) {
            (Cause::Outage(number, cause), _) => line.number.map_or_else(
                || {
                    stored::may_cause(
                        fault,
                        target,
                        member.unwrap_or_default(),
                        cause,
                        incident.struck.unwrap_or(0.0),
                    )
                },
                |own| own == number,
            ),
            (Cause::Loss, Fault::Process(..) | Fault::Link(Some(_), Weather::Cut, ..)) => member == target,
            (Cause::Failure, Fault::Failures(_)) => incident.happened().is_some(),
            (Cause::Failure | Cause::Change, Fault::World(robot, _, mishap)) => {
                member == Some(robot)
                    && incident.happened().is_some_and(|it| {
                        it.impossible.is_none() == line.landed && is_logged_as(mishap, line.number, &it.what)
                    })
            }
            _ => false,
        }
    };
    let most = if fault.is_ongoing() { usize::MAX } else { 1 };
    unclaimed.extract_if(.., |incident| is_own(incident)).take(most).collect()
}

fn account_of(history: &History, incidents: &[&Incident], handovers: &mut Handovers<'_>) -> FaultAccount {
    let mut account = FaultAccount { landed: true, ..FaultAccount::default() };
    let mut epochs = Vec::new();
    for incident in incidents {
        let Incident { struck, noticed, .. } = **incident;
        let ended = incident.ended.filter(|end| *end <= history.steps.now());
        account.strikes.push(Strike { member: incident.member.clone(), struck, noticed, ended });
        epochs.extend(&incident.epochs);
        for event in &incident.events {
            let time = if matches!(event.entry, Entry::Lost { .. }) { noticed } else { event.time };
            account.events.push(FaultEvent { time, ..event.clone() });
        }
    }
    account.events.sort_by_key(|event| event.t);
    epochs.sort_unstable();
    epochs.dedup();
    account.handovers = handovers.over(&epochs);
    let plan = |epoch: Option<&u64>| history.plans.range(*epoch?..).next();
    account.replanned = plan(epochs.first()).and_then(|(_, plan)| plan.why.clone());
    account.planned_end = plan(epochs.last()).and_then(|(&epoch, _)| history.planned_end(epoch));
    account
}

/// A fault that names a logical time strikes then, although it may show only in a later step.
fn add_injected_times(account: &mut FaultAccount, fault: &Fault, line: &Injected, run_end: f64) {
    if let Fault::Slowdown(slowdown) = fault {
        let ended = Some(slowdown.starts().end).filter(|end| *end <= run_end);
        account.strikes.push(Strike { member: line.target.clone(), ended, ..Strike::default() });
    }
    if let Some(time) = fault.onset() {
        account.strikes.iter_mut().for_each(|strike| strike.struck = Some(time));
    }
    // Only the robot of a failed step is struck. Other changes are merely timed by a robot's steps.
    if matches!(fault, Fault::World(_, _, Mishap::Move(..) | Mishap::Close(_))) {
        account.strikes.iter_mut().for_each(|strike| strike.member = None);
    }
}

/// What happened, by the most telling of an incident's events.
fn text_of(incident: &Incident) -> String {
    let member = incident.member.as_deref().unwrap_or_default();
    let member = if member == EQUIPMENT { "the equipment" } else { member };
    let act = |action: &str, args: &[String]| format!("{action}({})", args.join(", "));
    let mut text = None;
    for event in &incident.events {
        match &event.entry {
            Entry::Outage { cause, .. } => return format!("{member} fell silent ({})", cause.name()),
            Entry::Lost { why, .. } => return format!("{member} {why}"),
            Entry::Killed { .. } => text = Some(format!("{member} was killed")),
            Entry::Died { how, .. } => text = Some(format!("{member} {how}")),
            _ if incident.cause == Cause::Loss => {}
            Entry::Aborted { step: Applied { action, args, .. }, .. } => {
                return format!("{member} did not finish {}", act(action, args));
            }
            Entry::Refused(Refused { action, args, .. }) => {
                return format!("{member} could not {}", act(action, args));
            }
            Entry::InDoubt { attempt, .. } => return format!("the outcome of attempt {attempt} was unknown"),
            Entry::Happened { .. } if incident.cause == Cause::Failure => {
                text = Some(format!("a step of {member} was made to fail"));
            }
            Entry::Happened { event, .. } => text = Some(event.what.clone()),
            _ => {}
        }
    }
    text.unwrap_or_else(|| format!("{member} was lost"))
}
