//! Local recovery: what still works of the last plan is kept, job by job.

use std::collections::BTreeSet;

use super::draft::Draft;
use super::lots::Lot;
use super::model::Model;
use super::request::{KeptStep, Request};
use super::trace::Trace;
use crate::plan::team_plan::ground_act;

/// A dropped job's first steps may be in the way of later jobs, so the replay starts over; but only so often.
const RESTARTS: usize = 64;

/// The plan of the kept jobs. A job is dropped if its robot is gone, if a step of it is no longer possible, if it serves
/// nothing that is still wanted, or if it would come before a sub-goal that it must follow.
pub(crate) fn kept_plan(request: &Request, model: &Model, lots: &[Lot], given_up: &BTreeSet<usize>) -> Draft {
    let mut kept: Vec<&KeptStep> = request.kept.iter().collect();
    kept.retain(|step| request.available.binary_search(&step.member).is_ok());
    let mut restarts = 0..RESTARTS;
    loop {
        let (mut state, mut steps, mut dropped) = (model.start.clone(), Vec::new(), BTreeSet::new());
        for step in &kept {
            let possible = model.step(&ground_act(&step.act)).filter(|_| !dropped.contains(&step.job));
            match possible.filter(|s| model.interpreter.apply(&mut state, &s.action).is_ok()) {
                Some(step) => steps.push(step),
                None => drop(dropped.insert(step.job)),
            }
            if !dropped.is_empty() && restarts.next().is_some() {
                break;
            }
        }
        if dropped.is_empty() && !kept.is_empty() {
            let trace = Trace::new(model, &request.subgoals, lots, &steps);
            let open = lots.iter().zip(&trace.achievers).filter(|(_, achievers)| achievers.is_none());
            let open: BTreeSet<usize> = open.map(|(lot, _)| lot.subgoal).collect();
            let waits =
                |s: &usize| request.subgoals.get(*s).is_none_or(|s| s.after.iter().any(|p| open.contains(p)));
            let useful = kept.iter().zip(&trace.serves).filter(|(_, serves)| !serves.is_subset(given_up));
            let useful: BTreeSet<usize> = useful.map(|(step, _)| step.job).collect();
            let needless = |step: &&&KeptStep| {
                step.subgoals.is_empty() || step.subgoals.iter().any(waits) || !useful.contains(&step.job)
            };
            dropped.extend(kept.iter().filter(needless).map(|step| step.job));
        }
        if dropped.is_empty() {
            return Draft::of(model, steps.iter().map(|step| &step.action.act))
                .unwrap_or_else(|| Draft::start(model));
        }
        kept.retain(|step| !dropped.contains(&step.job));
    }
}
