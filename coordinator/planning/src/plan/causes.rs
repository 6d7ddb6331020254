//! The causes for which a task's lots are left out, as far as they follow from its robots.

use lamma_pddl::ast::{Action, Condition, Decimal, GroundAtom, NumericExpr};
use lamma_pddl::{Name, substitute};
use lamma_protocol::timing::Rounding;

use super::left_out::LeftOut;
use super::lots::Lot;
use super::model::Model;
use super::prerequisites::{bindings_achieving, is_possible};
use super::project::{Division, project_jobs};
use super::task::DecomposedTask;
use crate::jobs::index::{JobIndex, only_fact};
use crate::jobs::{Cause, Reason, Wording};

impl DecomposedTask<'_> {
    pub(crate) fn wording(&self) -> Wording<'_> {
        let rounding = Rounding { is_in_seconds: self.model.timing.is_in_seconds };
        Wording { jobs: &self.request.jobs, rounding, gap_allowance: self.model.timing.gap_allowance }
    }

    /// Why a lot is left out, for the end of an auction that has no plan.
    pub(crate) fn in_words(&self, lot: &Lot, cause: &Cause) -> String {
        self.wording().shortfall(
            &self.job_name(lot),
            &Reason::new(self.request.now, self.missed_final_place(lot).unwrap_or_else(|| cause.clone())),
        )
    }

    /// Leaves a lot out for a planner's reason, or for a plainer one.
    pub(crate) fn leave_out(&mut self, lot: usize, mut left_out: LeftOut) {
        left_out.cause = self.plainest(&self.lots[lot], left_out.cause);
        self.left_out.insert(lot, left_out);
    }

    /// A planner explains in the terms of the PDDL, which say nothing to a site's author.
    pub(crate) fn plainest(&self, lot: &Lot, cause: Cause) -> Cause {
        let is_planners = matches!(cause, Cause::Explained { .. }) && only_fact(&lot.goal).is_some();
        if !is_planners || !self.request.jobs.is_site() {
            return cause;
        }
        match self.unmanned_predecessor(lot).unwrap_or_else(|| self.no_robot(lot, false)) {
            // With no robot missing, only a search has failed.
            Cause::NoRobot { lost, shifts, .. } if lost.is_empty() && shifts.is_empty() => Cause::NoPlan,
            cause => cause,
        }
    }

    /// Whether all robots that could do a job are lost, or too near the ends of their shifts.
    pub(crate) fn is_unmanned(&self, lot: &Lot) -> bool {
        let Some(fact) = only_fact(&lot.goal) else { return false };
        let (model, index, earliest_end) = (self.model, self.index(), self.earliest_end(&fact));
        let has_time = |member| index.shift_end(model.name(member)).is_none_or(|end| end > earliest_end);
        !self.request.available.iter().any(|&member| has_time(member) && is_able(model, index, member, &fact))
    }

    fn earliest_end(&self, fact: &GroundAtom) -> f64 {
        self.request.now + self.index().least_work(fact, &self.request.state)
    }

    /// The cause for a job that has its robots, but follows one whose robots are all lost or at the ends of their shifts.
    fn unmanned_predecessor(&self, lot: &Lot) -> Option<Cause> {
        let (request, model) = (self.request, self.model);
        if self.is_unmanned(lot) {
            return None;
        }
        let jobs = project_jobs(model, &model.start, &request.subgoals, vec![lot.clone()], Division::All);
        let first = jobs.iter().map(|job| &job.lot).find(|lot| self.is_unmanned(lot))?;
        Some(Cause::Predecessor { name: self.job_name(first), cause: Box::new(self.no_robot(first, false)) })
    }

    /// The cause for a lot that is a final place, which replaces those that are meant for jobs. `None` for another lot, and where
    /// a planner's explanation says more.
    pub(crate) fn missed_final_place(&self, lot: &Lot) -> Option<Cause> {
        let robot = self.request.subgoals[lot.subgoal].final_place.as_ref()?;
        let (fact, shift_end) = (only_fact(&lot.goal)?, self.index().shift_end(robot));
        let place = Vec::from_iter(fact.args.iter().filter(|arg| *arg != robot).map(Name::as_str)).join(" ");
        let is_plainer = self.request.jobs.is_site() || shift_end.is_some();
        is_plainer.then(|| Cause::FinalPlace { robot: robot.clone(), place, shift_end })
    }

    /// The cause for a job that no available robot has a plan for.
    pub(crate) fn no_robot(&self, lot: &Lot, needs_crew: bool) -> Cause {
        let (mut lost, mut shifts) = (Vec::new(), Vec::new());
        let (request, model, index) = (self.request, self.model, self.index());
        let Some(fact) = only_fact(&lot.goal) else { return Cause::NoRobot { lost, shifts, needs_crew } };
        let earliest_end = self.earliest_end(&fact);
        for &member in &request.lost {
            if is_able(model, index, member, &fact) {
                lost.push(model.name(member).clone());
            }
        }
        for &member in &request.available {
            if let Some(end) = index.shift_end(model.name(member)).filter(|end| *end <= earliest_end)
                && is_able(model, index, member, &fact)
            {
                shifts.push((model.name(member).clone(), end));
            }
        }
        Cause::NoRobot { lost, shifts, needs_crew }
    }

    /// The cause for a job that some robot has steps for, but no time.
    pub(crate) fn does_not_fit(&self, lot: &Lot, is_tried_alone: bool) -> Cause {
        let deadline = self.deadline(lot).map(|it| it.time);
        let (model, index, mut shifts) = (self.model, self.index(), Vec::new());
        if let Some(fact) = only_fact(&lot.goal).filter(|_| model.has_shifts()) {
            for &member in self.request.available.iter().filter(|&&it| is_able(model, index, it, &fact)) {
                let robot = model.name(member);
                let Some(end) = index.shift_end(robot).filter(|end| deadline.is_none_or(|due| *end < due))
                else {
                    shifts.clear();
                    break;
                };
                shifts.push((robot.clone(), end));
            }
        }
        Cause::DoesNotFit { deadline, shifts, is_tried_alone }
    }
}

/// Whether a robot's type and fixed traits let it take part in a step that achieves a fact. For a load, it must also be able
/// to pick that up.
fn is_able(model: &Model, index: &JobIndex, member: usize, fact: &GroundAtom) -> bool {
    let robot = model.name(member);
    let takes_part = |action: &Action| {
        bindings_achieving(action, fact, true).into_iter().any(|binding| {
            model.seats(action).into_iter().any(|seat| {
                let mut values = binding.clone();
                (seat > 0 || model.team.members[member].can(&action.name))
                    && values[seat].get_or_insert_with(|| robot.clone()) == robot
                    && is_possible(model, action, &values)
            })
        })
    };
    model.team.domain.actions.iter().any(takes_part)
        && index.load(fact).is_none_or(|load| can_pick_up(model, member, load))
}

fn can_pick_up(model: &Model, member: usize, load: &Name) -> bool {
    let robot = model.name(member);
    let picks_up = |action: &&Action| model.roles.handling(&action.name).is_some_and(|it| it.picked > 0);
    for action in model.skills(member).filter(picks_up) {
        for position in 1..action.params.len() {
            let mut values = vec![None; action.params.len()];
            (values[0], values[position]) = (Some(robot.clone()), Some(load.clone()));
            let holds = |condition: &Condition| {
                let bound = substitute(condition, &action.params[0].name, robot);
                let bound = substitute(&bound, &action.params[position].name, load);
                let Ok(mut ground) = model.interpreter.ground_condition(&bound) else { return true };
                model.statics().fold(&mut ground);
                model.interpreter.holds(&model.start, &ground)
            };
            let is_too_heavy = |limit: &Condition| !holds(limit) && !holds(&when_empty(model, limit));
            let mut limits = action.precondition.conjuncts();
            limits.retain(|condition| matches!(condition, Condition::Compare(..)));
            if is_possible(model, action, &values) && !limits.into_iter().any(is_too_heavy) {
                return true;
            }
        }
    }
    false
}

/// A limit with 0 for each number that changes, such as the weight that a robot carries now.
fn when_empty(model: &Model, limit: &Condition) -> Condition {
    let Condition::Compare(comparison, left, right) = limit else { return limit.clone() };
    let [left, right] = [left, right].map(|side| {
        side.substitute(&|term| {
            model.changing.contains(&term.function).then(|| NumericExpr::Number(Decimal("0".into())))
        })
    });
    Condition::Compare(*comparison, left, right)
}
