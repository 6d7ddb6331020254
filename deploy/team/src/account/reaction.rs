//! How the team reacted to a fault in real time: what noticed it, and when there was a new plan and a first step of it.

use std::collections::BTreeMap;

use lamma_protocol::record::Entry;
use serde::{Deserialize, Serialize};

use super::answers::Answers;
use super::history::History;
use super::incidents::FaultEvent;
use crate::fault::grammar::{Blow, Fault};

/// What first noticed a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Detector {
    /// The launcher learned from the kernel that a process had ended.
    ProcessExit,
    /// The launcher read from the kernel that a process was stopped.
    ProcessState,
    /// The coordinator waited for a robot in vain.
    Silence,
    /// The simulator refused a step.
    RefusedStep,
    /// A member reported an error.
    Report,
    /// The coordinator saw that the plan was late, or no longer fitted the world.
    PlanMonitor,
    /// Nothing noticed the fault: repeated messages or waiting made up for it.
    None,
}

impl Detector {
    pub fn name(self) -> &'static str {
        match self {
            Detector::ProcessExit => "process exit",
            Detector::ProcessState => "process state",
            Detector::Silence => "silence",
            Detector::RefusedStep => "refused step",
            Detector::Report => "error report",
            Detector::PlanMonitor => "plan monitor",
            Detector::None => "none",
        }
    }
}

/// Times are microseconds from the start of the run.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reaction {
    pub detector: Detector,
    pub noticed: u64,
    /// When the first plan that answered the fault was made.
    pub replanned: Option<u64>,
    /// When a step of that plan, or of a later one, was first done.
    pub resumed: Option<u64>,
}

pub(super) struct Reactions<'a> {
    history: &'a History,
    /// By epoch: the real time at which its first step was done.
    first_steps: BTreeMap<u64, u64>,
}

impl<'a> Reactions<'a> {
    pub fn new(history: &'a History) -> Self {
        let mut first_steps = BTreeMap::new();
        for step in history.steps.all.iter().filter(|step| step.is_done()) {
            let first = first_steps.entry(step.id.epoch).or_insert(step.t);
            *first = step.t.min(*first);
        }
        Reactions { history, first_steps }
    }

    /// `None` if the fault was never noticed.
    pub fn to_fault(
        &self,
        fault: Option<&Fault>,
        events: &[FaultEvent],
        answers: &Answers,
    ) -> Option<Reaction> {
        let is_pause = matches!(fault, Some(Fault::Process(_, Blow::Pause(_), _)));
        let plan = answers.keys().next().copied();
        let mut notices = Vec::new();
        for &FaultEvent { t, ref entry, .. } in events {
            match entry {
                Entry::Died { .. } if is_pause => notices.push((t, Detector::ProcessState)),
                Entry::Died { .. } => notices.push((t, Detector::ProcessExit)),
                // Had the launcher noticed the loss, the process's death would come before this line.
                Entry::Lost { .. } => notices.push((t, Detector::Silence)),
                // The team knows of a failed step when the coordinator does.
                Entry::Refused(_) | Entry::Aborted { .. } | Entry::InDoubt { .. } => {
                    let heard = self.history.errors.iter().find(|it| it.is_of_coordinator && it.t >= t);
                    notices.extend(heard.map(|error| (error.t, Detector::RefusedStep)));
                }
                _ => {}
            }
        }
        let monitored = plan.and_then(|epoch| self.history.replanning(epoch));
        notices.extend(monitored.map(|replanning| (replanning.t, Detector::PlanMonitor)));
        let (noticed, detector) = notices.into_iter().min()?;
        Some(self.reaction(detector, noticed, plan))
    }

    fn reaction(&self, detector: Detector, noticed: u64, plan: Option<u64>) -> Reaction {
        let plan = plan.and_then(|epoch| self.history.plans.get_key_value(&epoch));
        let resumed = plan.and_then(|(epoch, _)| self.first_steps.range(epoch..).map(|(_, t)| *t).min());
        Reaction { detector, noticed, replanned: plan.map(|(_, plan)| plan.t), resumed }
    }

    /// The reaction to the first error that is reported from that time on, which no incident need explain.
    pub fn to_error(&self, from: u64, counts_coordinator: bool) -> Option<Reaction> {
        let mut errors = self.history.errors.iter().filter(|it| counts_coordinator || !it.is_of_coordinator);
        let noticed = errors.find(|error| error.t >= from)?.t;
        let plan = self.history.plans.iter().find(|(_, plan)| plan.t >= noticed);
        Some(self.reaction(Detector::Report, noticed, plan.map(|(&epoch, _)| epoch)))
    }
}
