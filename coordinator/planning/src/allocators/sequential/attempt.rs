//! One attempt of the sequential auction, and what it tells the next.

use std::collections::BTreeSet;

use super::sale::{Method, Reached, Unsold};
use crate::allocators::attempts::{Attempts, Failure, Sold};
use crate::allocators::report::{Report, Shape};
use crate::bidding::exchange::Course;
use crate::bidding::market::Market;
use crate::jobs::Cause;
use crate::mission::result::Origin;
use crate::plan::allocation::NoAllocation;
use crate::plan::eliminate::without_needless_steps;
use crate::plan::stages::PlanningStage;
use crate::plan::{Invalid, Plan};

impl<'a> Attempts<'a> {
    /// Sells all open lots one after the other.
    pub(crate) fn sell_in_turn(
        &mut self,
        market: Market<'a>,
        reached: Reached,
    ) -> Course<'_, Result<Sold<'a>, Failure>> {
        self.sell(market, Report::of(PlanningStage::Sequential.name()), reached, Method::Sequential)
    }

    /// Sells the lots that the market's steps do not reach yet, and makes a plan of all steps. `report` is
    /// about the steps that the market has already.
    pub(crate) fn sell(
        &mut self,
        mut market: Market<'a>,
        mut report: Report,
        reached: Reached,
        method: Method,
    ) -> Course<'_, Result<Sold<'a>, Failure>> {
        Box::pin(async move {
            let is_fresh = market.draft.steps.is_empty();
            let is_protected = reached == Reached::Protected;
            if is_protected && self.partial.is_none() {
                market.expansions = self.request.expansions;
            }
            let first = if is_protected { &[] } else { &self.failed[..] };
            let sold = market.sell_all(first, reached, method, &mut report).await;
            self.dead_end = market.barred.next.take();
            if let Err(Unsold::Unfit(unfit)) = sold {
                return Err(unfit.into());
            }
            let is_complete = self.note_left_out(&market, &report, sold.is_err())?;
            if sold.is_err() {
                return Err(self.declined());
            }
            // `bundle` has a robot plan all its lots together, and that plan ignores deadlines.
            if is_fresh
                && !report.is_scheduled()
                && self.request.is_unconstrained()
                && (0..self.lots.len()).all(|lot| market.turn(lot).is_none())
                && self.model.timing.literals.is_empty()
            {
                market.bundle().await;
            }
            // Recharging for later work is not needless.
            let may_be_shortened = market.draft.state.values.is_empty()
                && !report.is_scheduled()
                && !self.request.has_own_planner;
            let shortened =
                may_be_shortened.then(|| without_needless_steps(&market.task, market.draft.clone()));
            let origin = if market.joint { Origin::Joint } else { Origin::Robots };
            let plan = Plan::new(&market.task, shortened.as_ref().unwrap_or(&market.draft), origin);
            // A project keeps the order itself, and may set a robot up for a job before an earlier one.
            let is_project = report.is_scheduled_as(Shape::Project);
            let in_order = |plan: Plan| match (!is_project).then(|| market.broken_order(&plan)).flatten() {
                Some(why) => Err(Invalid { why, lots: BTreeSet::new() }),
                None => Ok(plan),
            };
            match plan.and_then(in_order) {
                Ok(plan) if is_complete => return Ok(Sold { market, plan, report }),
                Ok(plan) => self.keep_if_best(Sold { market, plan, report }),
                Err(invalid) => {
                    for &lot in invalid.lots.range(..self.lots.len()) {
                        self.fail(lot, "");
                    }
                    self.why = invalid.why;
                }
            }
            Err(self.declined())
        })
    }

    /// Keeps the incomplete plan that reaches most.
    fn keep_if_best(&mut self, mut sold: Sold<'a>) {
        let reached = |Sold { market: Market { task, .. }, report, .. }: &Sold<'_>| {
            let required = task.wanted().filter(|&lot| !task.worth(&task.lots[lot]).is_optional);
            (required.count(), report.has_chosen, task.wanted().count())
        };
        if self.partial.as_ref().is_none_or(|best| reached(best) < reached(&sold)) {
            // It has more required jobs than the scheduler's choice, so none has given way to a reward.
            sold.report.has_chosen |= self.partial.as_ref().is_some_and(|best| best.report.has_chosen);
            self.partial = Some(sold);
        }
    }

    /// Says whether all lots that were left out are proved unreachable, or withheld by the user's allocator. Where all are needed, such a proof is final.
    fn note_left_out(
        &mut self,
        market: &Market<'_>,
        report: &Report,
        are_needed: bool,
    ) -> Result<bool, Failure> {
        let mut is_complete = true;
        for (&lot, left_out) in market.task.left_out.range(..self.lots.len()).rev() {
            let is_settled = self.dropped.get(&lot).is_some_and(|it| it.cause == Cause::NotReplanned);
            if is_settled || report.passed_over().contains(&lot) {
                continue;
            } else if market.withheld(lot).is_some() {
                self.dropped.insert(lot, left_out.clone());
            } else if !left_out.proved {
                is_complete = false;
                self.fail(lot, &market.task.in_words(&self.lots[lot], &left_out.cause));
            } else if are_needed {
                let is_explained = matches!(left_out.cause, Cause::Explained { .. });
                let whole = is_explained.then(|| market.prover().refute_subgoal(&self.lots[lot])).flatten();
                let why = whole.unwrap_or_else(|| market.task.in_words(&self.lots[lot], &left_out.cause));
                return Err(Failure::Final(NoAllocation::Infeasible(why)));
            } else {
                self.dropped.insert(lot, left_out.clone());
            }
        }
        Ok(is_complete)
    }

    fn fail(&mut self, lot: usize, why: &str) {
        self.failed.retain(|other| *other != lot);
        self.failed.insert(0, lot);
        why.clone_into(&mut self.why);
    }
}
