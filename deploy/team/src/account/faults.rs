//! One account for each fault: those that were injected, and each incident that none of them explains.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::record::{Applied, Entry, Injected, JobResult, JobState, Refused};
use serde::Serialize;

use super::answers::{self, Answers};
use super::handovers::{self, Handover};
use super::history::History;
use super::incidents::{Cause, EQUIPMENT, FaultEvent, Incident};
use super::reaction::{Reaction, Reactions};
use super::steps::SIMULTANEOUS;
use super::stored;
use crate::fault::grammar::{Blow, Fault, Mishap, Weather};
use crate::inject::disturbance::is_logged_as;
use crate::job_totals::JobTotals;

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
    /// When the plan that it ended was to end. `None` if other plans came between that and its last response.
    #[serde(skip)]
    pub planned_end_before: Option<f64>,
    /// The reward of the jobs that it has taken out of the plan for good. `None` unless the run has ended and has rewards.
    pub lost_reward: Option<f64>,
    /// The coordinator's reason for the first plan that responded to it.
    #[serde(skip)]
    pub replanned: Option<String>,
    /// `None` if it was never noticed.
    #[serde(skip)]
    pub reaction: Option<Reaction>,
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

/// A fault's account, before it is known what the other faults have caused.
struct Draft {
    account: FaultAccount,
    /// `None` unless it was injected and has landed.
    fault: Option<Fault>,
    answers: Answers,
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
    let mut all = Vec::new();
    for (t, line, fault) in injected {
        // A change of the world that was not possible has its event too.
        let fault = fault.filter(|fault| line.landed || matches!(fault, Fault::World(..)));
        let mut own = fault.as_ref().map(|fault| claim(&mut unclaimed, fault, line)).unwrap_or_default();
        own.retain(|_| line.landed);
        let mut account = account_of(history, &own);
        (account.fault, account.number) = (Some(line.fault.clone()), line.number);
        (account.landed, account.text) = (line.landed, line.evidence.clone());
        fault.iter().for_each(|fault| add_injected_times(&mut account, fault, line, history.steps.now()));
        // The launcher writes some of these lines only at the end of the run.
        let t = account.events.first().map_or(t, |first| first.t.min(t));
        let time = account.strikes.first().and_then(|strike| strike.struck);
        account.events.insert(0, FaultEvent { t, time, entry: Entry::Injected(line.clone()) });
        let fault = fault.filter(|_| line.landed);
        all.push(Draft { account, answers: answers::of(history, &own, fault.as_ref()), fault });
    }
    // Until the run ends, the log has only the numbers of its outages' faults.
    let mut groups: BTreeMap<(u32, usize), Vec<&Incident>> = BTreeMap::new();
    for (index, incident) in unclaimed.into_iter().enumerate() {
        let key = if let Cause::Outage(number, _) = incident.cause { (number, 0) } else { (0, index) };
        groups.entry(key).or_default().push(incident);
    }
    for own in groups.into_values() {
        let account = FaultAccount { text: text_of(own[0]), ..account_of(history, &own) };
        all.push(Draft { account, fault: None, answers: answers::of(history, &own, None) });
    }
    all.sort_by_key(|draft| draft.account.events.first().map(|event| event.t));
    let time = |draft: &Draft| draft.account.strikes.first().and_then(|it| it.struck.or(it.noticed));
    if all.iter().all(|draft| time(draft).is_some() || draft.account.strikes.is_empty()) {
        // The real times of faults at one logical time vary between runs.
        all.sort_by_key(|draft| draft.account.number.unwrap_or(u32::MAX));
        all.sort_by(|a, b| time(a).unwrap_or(f64::INFINITY).total_cmp(&time(b).unwrap_or(f64::INFINITY)));
    }
    with_consequences(history, all)
}

fn with_consequences(history: &History, drafts: Vec<Draft>) -> Vec<FaultAccount> {
    let explained = BTreeSet::from_iter(drafts.iter().flat_map(|draft| draft.answers.keys().copied()));
    let (unexplained, reactions) = (answers::unexplained(history, &explained), Reactions::new(history));
    let (mut accounts, mut all_answers) = (Vec::new(), Vec::new());
    for Draft { mut account, fault, mut answers } in drafts {
        if let Some(fault) = &fault {
            answers::add_indirect(&mut answers, history, &unexplained, fault, &account.events);
        }
        account.reaction = reactions.to_fault(fault.as_ref(), &account.events, &answers);
        add_plans(&mut account, history, &answers);
        accounts.push(account);
        all_answers.push(answers);
    }
    for (account, handovers) in accounts.iter_mut().zip(handovers::of(history, &all_answers)) {
        account.handovers = handovers;
    }
    accounts
}

fn add_plans(account: &mut FaultAccount, history: &History, answers: &Answers) {
    let Some((&first, &last)) = answers.keys().next().zip(answers.keys().next_back()) else { return };
    account.replanned =
        history.plans.get(&first).and_then(|plan| Some(plan.replanning.as_ref()?.why.clone()));
    account.planned_end = history.planned_end(last);
    if history.plans.range(first..=last).all(|(epoch, _)| answers.contains_key(epoch)) {
        let before = history.plans.range(..first).next_back();
        account.planned_end_before = before.and_then(|(&epoch, _)| history.planned_end(epoch));
    }
}

/// Gives their sum. A job that several faults have taken from its crew counts for the first.
pub(super) fn add_lost_rewards(accounts: &mut [FaultAccount], jobs: &[JobResult]) -> f64 {
    if jobs.iter().all(|job| job.reward.is_none()) {
        return 0.0;
    }
    let worth = |jobs: &[JobResult]| JobTotals::of(jobs).reward.map_or(0.0, |reward| reward.offered);
    let (mut undone, mut lost) =
        (Vec::from_iter(jobs.iter().filter(|job| job.state != JobState::Done)), Vec::new());
    for account in accounts {
        let dropped = account.handovers.iter().filter(|handover| handover.to.is_empty());
        let (dropped, earlier) = (BTreeSet::from_iter(dropped.map(|handover| &handover.job)), lost.len());
        lost.extend(undone.extract_if(.., |job| dropped.contains(&job.name)).cloned());
        account.lost_reward = Some(worth(&lost[earlier..]));
    }
    worth(&lost)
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
                // A rate of failures may have struck the robot earlier.
                let times = incident.struck.zip(fault.onset());
                member == Some(robot)
                    && times.is_none_or(|(struck, onset)| struck >= onset - SIMULTANEOUS)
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

fn account_of(history: &History, incidents: &[&Incident]) -> FaultAccount {
    let mut account = FaultAccount { landed: true, ..FaultAccount::default() };
    for incident in incidents {
        let Incident { struck, noticed, .. } = **incident;
        let ended = incident.ended.filter(|end| *end <= history.steps.now());
        account.strikes.push(Strike { member: incident.member.clone(), struck, noticed, ended });
        for event in &incident.events {
            let time = if matches!(event.entry, Entry::Lost { .. }) { noticed } else { event.time };
            account.events.push(FaultEvent { time, ..event.clone() });
        }
    }
    account.events.sort_by_key(|event| event.t);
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
