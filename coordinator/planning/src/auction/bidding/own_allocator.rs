//! Lots that the user's allocator assigns. Its choice holds for the whole auction, whatever way to a plan is tried.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_structure::{JobId, Time};

use super::exchange::{Assigned, Decision};
use super::market::{Market, View};
use crate::operations::Catalogue;
use crate::plan::Plan;
use crate::plan::own_methods::{AllocatorRequest, OfferedRobot, OpenJob, Withheld, thousandths};
use crate::plan::request::{LeftOut, Scope};
use crate::plan::running::occupying;

/// A lot, and by member how long it would take.
type Tabled = (usize, BTreeMap<usize, f64>);

impl Market<'_> {
    /// The member that the user's allocator has given a lot to.
    pub fn assignee(&self, lot: usize) -> Option<usize> {
        Some(self.assigned(lot)?.member)
    }

    /// The lot's place in the order that the user's allocator has asked for, if it has.
    pub fn turn(&self, lot: usize) -> Option<usize> {
        self.assigned(lot)?.turn
    }

    fn assigned(&self, lot: usize) -> Option<Assigned> {
        self.decision(lot)?.ok()
    }

    /// Why the user's allocator has given a lot to no robot.
    pub fn withheld(&self, lot: usize) -> Option<Withheld> {
        self.decision(lot)?.err()
    }

    fn decision(&self, lot: usize) -> Option<Decision> {
        self.request.allocator.as_ref()?;
        let lot = &self.task.lots[lot];
        let was_declined = || self.request.declined_goals.contains(&lot.goal.to_string());
        self.exchange.assigned(lot).or_else(|| was_declined().then_some(Err(Withheld::Declined)))
    }

    /// Leaves out those of the lots that it has deferred or declined.
    pub fn leave_out_withheld(&mut self, lots: &[usize]) {
        for &lot in lots {
            if let Some(withheld) = self.withheld(lot) {
                let why = withheld.reason(&self.task.lots[lot].goal.to_string());
                self.task.left_out.insert(lot, LeftOut { why, proved: false });
            }
        }
    }

    /// Why the plan does not keep that order. A job starts with the first step that serves it alone.
    pub fn broken_order(&self, plan: &Plan) -> Option<String> {
        let (mut started, mut latest) = (BTreeSet::new(), BTreeMap::new());
        for (step, lots) in plan.steps.iter().zip(&plan.trace.serves) {
            let Some(&lot) = lots.first().filter(|lot| lots.len() == 1 && !started.contains(*lot)) else {
                continue;
            };
            let Some(Assigned { member, turn: Some(turn) }) = self.assigned(lot) else { continue };
            if member != step.agent || self.model.is_move(&step.action.act) {
                continue;
            }
            started.insert(lot);
            if let Some((_, before)) = latest.insert(member, (turn, lot)).filter(|(other, _)| *other > turn) {
                let (robot, first, second) =
                    (self.model.name(member), &self.task.lots[lot], &self.task.lots[before]);
                return Some(format!(
                    "no plan was found in which {robot} starts {} before {}, as the allocator requires",
                    first.goal, second.goal
                ));
            }
        }
        None
    }

    /// Who may be awarded a lot as a whole.
    pub fn contenders(&self, lot: usize) -> Vec<usize> {
        match self.request.allocator {
            Some(_) => Vec::from_iter(self.assignee(lot)),
            None => {
                let mut eligible = self.task.eligible(self.task.lots[lot].subgoal);
                eligible.retain(|member| !self.barred.idle.contains(member));
                eligible
            }
        }
    }

    /// Has the scheduler's jobs assigned, and keeps each to its robot. `lots` and `deadlines` are by job.
    pub fn assign_jobs(&self, catalogue: &mut Catalogue<'_>, lots: &[usize], deadlines: &[Option<Time>]) {
        if self.request.allocator.is_none() {
            return;
        }
        let analysis = catalogue.analysis;
        let mut jobs = BTreeMap::new();
        for (job, &lot) in JobId::each(lots).filter(|(_, lot)| self.decision(**lot).is_none()) {
            let durations = catalogue.durations(job).into_iter();
            let bids = durations.map(|(robot, time)| (analysis.members[robot], time)).collect();
            let details = catalogue.details(job, deadlines[job.0], self.request.now);
            let carried = catalogue.carriers[job].is_some();
            jobs.insert(lot, OpenJob { details, carried, ..self.open_job(&(lot, bids)) });
        }
        self.ask_allocator(jobs, Some(&mut *catalogue));
        for (job, &lot) in JobId::each(lots) {
            catalogue.keep_to(job, self.assignee(lot).and_then(|member| analysis.robot_of(member)));
        }
    }

    /// Has those of the lots assigned that are not yet, from every robot's whole bid. A lot without a bid gets no robot.
    pub async fn assign_lots(&mut self, lots: &[usize]) {
        if self.request.allocator.is_none() || self.request.scope == Scope::KeptOnly {
            return;
        }
        let open = lots.iter().copied().filter(|&lot| self.decision(lot).is_none());
        let mut table: Vec<Tabled> = open.map(|lot| (lot, BTreeMap::new())).collect();
        for view in [View::Focused, View::Whole] {
            let showed_all = self.focus.all_robots;
            self.fill_in(&mut table, view).await;
            if self.focus.all_robots != showed_all {
                // A bid has failed for a robot that its call did not show.
                table.iter_mut().for_each(|(_, bids)| bids.clear());
                self.fill_in(&mut table, view).await;
            }
        }
        self.ask_allocator(table.iter().map(|row| (row.0, self.open_job(row))).collect(), None);
        self.leave_out_withheld(lots);
    }

    /// Calls for bids on the lots that have none.
    async fn fill_in(&mut self, table: &mut [Tabled], view: View) {
        let mut rows_and_members = Vec::new();
        for (row, &(lot, _)) in table.iter().enumerate().filter(|(_, (_, bids))| bids.is_empty()) {
            let (members, _) = self.named_among(lot, self.task.eligible(self.task.lots[lot].subgoal));
            rows_and_members.extend(members.into_iter().map(|member| (row, member)));
        }
        let calls = Vec::from_iter(
            rows_and_members.iter().map(|&(row, member)| (member, &self.task.lots[table[row].0])),
        );
        let answers = self.ask(&calls, &self.draft.state, view).await;
        for ((row, member), answer) in rows_and_members.into_iter().zip(answers) {
            let (lot, bids) = &mut table[row];
            match answer.map(|acts| self.trial(&self.task.lots[*lot], &acts)) {
                Ok(Some(trial)) => {
                    bids.insert(member, self.wait_of(member) + trial.work());
                    self.bid_records[*lot].refusals.remove(&member);
                }
                Ok(None) => self.focus.all_robots = true,
                Err(why) => drop(self.bid_records[*lot].refusals.insert(member, why)),
            }
        }
    }

    /// The time until a member's running step ends.
    fn wait_of(&self, member: usize) -> f64 {
        occupying(self.model, member).map(|(_, left)| left).fold(0.0, f64::max)
    }

    /// Has the jobs assigned, which are given by lot. The map is that of the catalogue.
    fn ask_allocator(&self, mut jobs: BTreeMap<usize, OpenJob>, mut catalogue: Option<&mut Catalogue<'_>>) {
        jobs.retain(|_, job| !job.bids.is_empty());
        let Some(allocator) = &self.request.allocator else { return };
        if jobs.is_empty() || self.exchange.failure().is_some() {
            return;
        }
        let offered = |&member: &usize| OfferedRobot {
            name: self.model.name(member).to_string(),
            at: catalogue.as_ref().and_then(|catalogue| catalogue.place_of_member(member)),
            free_at: thousandths(self.request.now + self.wait_of(member)),
        };
        let robots = self.request.available.iter().map(offered).collect();
        let (lots, jobs): (Vec<usize>, _) = jobs.into_iter().unzip();
        let (time, may_withhold) = (thousandths(self.request.now), self.request.may_withhold);
        let request = AllocatorRequest { time, robots, jobs, may_withhold };
        let mut travel = |robot: &str, places: &[String]| match &mut catalogue {
            Some(catalogue) => catalogue.travel_times(robot, places),
            None => places.first().cloned().map_or(Ok(Vec::new()), Err),
        };
        match allocator.assign(&request, &mut travel, self.request.time / 2, self.task.cancel) {
            Ok(chosen) => {
                // The jobs of a later request follow those of the earlier ones.
                let earlier = self.exchange.assigned_count();
                for (lot, choice) in lots.iter().zip(chosen.jobs) {
                    let decision = match choice {
                        Ok((robot, position)) => {
                            let Some(member) = self.model.member(&Name::new(robot)) else { continue };
                            Ok(Assigned { member, turn: chosen.is_ordered.then_some(earlier + position) })
                        }
                        Err(withheld) => Err(withheld),
                    };
                    self.exchange.assign(&self.task.lots[*lot], decision);
                }
            }
            Err(why) => self.exchange.fail(why),
        }
    }

    fn open_job(&self, (lot, bids): &Tabled) -> OpenJob {
        let subgoal = &self.request.subgoals[self.task.lots[*lot].subgoal];
        OpenJob {
            arrived: thousandths(self.request.arrived.get(&subgoal.id).copied().unwrap_or(0.0)),
            carried: false,
            id: format!("j{}", lot + 1),
            goal: self.task.lots[*lot].goal.conjuncts().into_iter().map(ToString::to_string).collect(),
            bids: bids
                .iter()
                .map(|(&m, &time)| (self.model.name(m).to_string(), thousandths(time)))
                .collect(),
            details: None,
        }
    }
}
