//! One robot's bid for one job: steps that reach its goal and leave nothing owed.

use std::rc::Rc;

use super::{Debt, Obstacles, Search, Want};
use crate::ground::condition::Condition;
use crate::ground::operator::Operator;
use crate::ids::JobId;
use crate::plan::Work;
use crate::plan::timeline::Violation;
use crate::plan::timelines::Step;
use crate::value::{NEVER, Ticks};

/// How often a job is searched for, each time with what the last search has learnt.
const MOST_SEARCHES: usize = 8;
/// After so many debts that were not repaid, nothing more is borrowed.
const MOST_BANS: usize = 3;
/// How often the goal is reached again after repaying debts has undone it.
const MOST_PASSES: usize = 3;
const MOST_REPAYMENTS: usize = 32;

/// Why there is no bid.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Refusal {
    /// This open job has to be planned first.
    After(JobId),
    Late,
    NoWay,
}

impl Search<'_> {
    /// The timelines stay as they are.
    pub fn bid(mut self, goal: &Condition) -> Result<Work, Refusal> {
        let mut preparation: Option<Want> = None;
        for _ in 0..MOST_SEARCHES {
            self.obstacles = Obstacles::default();
            let is_prepared =
                preparation.is_none_or(|want| self.achieve(Want { from: NEVER, length: 0, ..want }));
            if is_prepared && self.complete(goal) {
                return Ok(self.work(goal));
            }
            self.take_back(0);
            let Obstacles { shortage, claimant, overdue, has_hit_goal, has_hit_horizon, has_missed_window } =
                self.obstacles;
            let liberties = &mut self.liberties;
            if let Some(job) = claimant {
                return Err(Refusal::After(job));
            } else if let Some(debt) = overdue.filter(|_| !liberties.borrows_nothing) {
                liberties.bans.push(debt);
                liberties.borrows_nothing = liberties.bans.len() >= MOST_BANS;
            } else if has_hit_horizon {
                return Err(Refusal::Late);
            } else if has_hit_goal && !liberties.borrows_goals {
                liberties.borrows_goals = true;
            } else if shortage.is_some() && !self.terms.keeps_reserve && preparation.is_none() {
                self.terms.keeps_reserve = true;
            } else if shortage.is_some() && preparation.is_none() {
                preparation = shortage;
            } else if !liberties.uses_all_robots && !has_missed_window && self.terms.may_call_all {
                liberties.uses_all_robots = true;
                preparation = None;
            } else {
                break;
            }
            if self.is_exhausted() {
                break;
            }
        }
        Err(Refusal::NoWay)
    }

    /// When the lead could have done this step.
    pub(crate) fn estimate_step(&mut self, operator: &Operator) -> Ticks {
        self.estimate(operator, 0, 0)
    }

    /// The step at the first time from `from` on at which it fits as it is, and breaks nothing.
    pub(crate) fn step_at(mut self, operator: &Rc<Operator>, from: Ticks) -> Option<Step> {
        self.liberties.borrows_nothing = true;
        self.place(operator, from).ok()?;
        self.take_back(0).pop().map(|placed| placed.step)
    }

    fn complete(&mut self, goal: &Condition) -> bool {
        for _ in 0..MOST_PASSES {
            if !self.establish(goal, NEVER, self.terms.lead) || !self.repay_all() {
                return false;
            }
            if self.holds_at(goal, NEVER) {
                return true;
            }
        }
        false
    }

    fn repay_all(&mut self) -> bool {
        for _ in 0..MOST_REPAYMENTS {
            let Some(&debt) = self.debts().iter().min_by_key(|debt| debt.violation.time) else { return true };
            if !self.repay(debt) {
                return false;
            }
        }
        false
    }

    pub(super) fn repay(&mut self, debt: Debt) -> bool {
        let Violation { read, time } = debt.violation;
        let want = Want {
            fluent: debt.fluent,
            range: read.range,
            from: time,
            length: read.until - time,
            agent: self.terms.lead,
        };
        let is_repaid = self.achieve(want) && !self.debts().contains(&debt);
        if !is_repaid {
            self.obstacles.overdue = Some(debt);
        }
        is_repaid
    }

    fn work(&mut self, goal: &Condition) -> Work {
        let mut protected = Vec::new();
        goal.evaluate(&|fluent| self.timelines.final_value(fluent), &mut protected);
        let steps = Vec::from_iter(self.take_back(0).into_iter().map(|placed| placed.step));
        let first = steps.iter().find(|step| step.is_work).or(steps.last());
        Work {
            has_called_all: self.liberties.uses_all_robots,
            lead: first.map(|step| step.operator.actor()),
            steps,
            protected,
            orderings: Vec::new(),
        }
    }
}
