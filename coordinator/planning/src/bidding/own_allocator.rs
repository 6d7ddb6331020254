//! Lots that the user's allocator assigns. Its choice holds for the whole auction, whatever way to a plan is tried.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::WorldState;
use lamma_structure::RobotId;
use lamma_structure::{JobId, Time};

use super::exchange::{Assigned, Decision};
use super::market::{Market, View};
use crate::operations::{Analysis, Catalogue, Goal};
use crate::plan::Plan;
use crate::plan::draft::Draft;
use crate::plan::left_out::LeftOut;
use crate::plan::own_methods::{AllocatorRequest, OfferedRobot, OpenJob, Withheld, thousandths};
use crate::plan::request::Scope;
use crate::plan::running::occupying;

/// A lot, and each member's whole bid for it.
type Tabled = (usize, BTreeMap<usize, Draft>);

impl Market<'_> {
    /// The member that the user's allocator has given a lot to.
    pub(crate) fn assignee(&self, lot: usize) -> Option<usize> {
        Some(self.assigned(lot)?.member)
    }

    /// The lot's place in the order that the user's allocator has asked for, if it has.
    pub fn turn(&self, lot: usize) -> Option<usize> {
        self.assigned(lot)?.turn
    }

    pub(super) fn assigned(&self, lot: usize) -> Option<Assigned> {
        self.decision(lot)?.ok()
    }

    /// Why the user's allocator has given a lot, or one that must come before it, to no robot.
    pub fn withheld(&self, lot: usize) -> Option<Withheld> {
        self.request.allocator.as_ref()?;
        let (mut open, mut seen) = (vec![lot], BTreeSet::new());
        while let Some(lot) = open.pop() {
            if let Some(Err(withheld)) = self.decision(lot) {
                return Some(withheld);
            }
            open.extend(self.awaited_by(lot).filter(|&other| seen.insert(other)));
        }
        None
    }

    fn decision(&self, lot: usize) -> Option<Decision> {
        self.request.allocator.as_ref()?;
        let lot = &self.task.lots[lot];
        let was_declined = || self.request.declined_goals.contains(&lot.goal);
        self.exchange.assigned(lot).or_else(|| was_declined().then_some(Err(Withheld::Declined)))
    }

    /// Leaves out those of the lots that it has deferred or declined.
    pub(crate) fn leave_out_withheld(&mut self, lots: &[usize]) {
        for &lot in lots {
            if let Some(withheld) = self.withheld(lot) {
                self.task.left_out.insert(lot, LeftOut::new(withheld.cause(), false));
            }
        }
    }

    /// Why the plan does not keep that order. A job starts with the first step that serves it alone.
    pub(crate) fn broken_order(&self, plan: &Plan) -> Option<String> {
        let (mut started, mut latest) = (BTreeSet::new(), BTreeMap::new());
        for (step, lots) in plan.steps.iter().zip(&plan.trace.serves) {
            let Some(&lot) = lots.first().filter(|lot| lots.len() == 1 && !started.contains(*lot)) else {
                continue;
            };
            let Some(Assigned { member, turn: Some(turn), .. }) = self.assigned(lot) else { continue };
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
    pub(crate) fn assign_jobs(
        &self,
        catalogue: &mut Catalogue<'_>,
        lots: &[usize],
        deadlines: &[Option<Time>],
    ) {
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
            let names = |robots: &BTreeSet<RobotId>| {
                robots.iter().map(|&robot| analysis.name(robot).to_string()).collect()
            };
            let seats = catalogue.seats(job).iter().map(names).collect();
            jobs.insert(lot, OpenJob { details, carried, seats, ..self.open_job(lot, bids) });
        }
        self.ask_allocator(jobs, Some(&mut *catalogue));
        for (job, &lot) in JobId::each(lots) {
            let members = self.assigned(lot).into_iter().flat_map(Assigned::turns);
            catalogue
                .keep_to(job, &Vec::from_iter(members.filter_map(|(member, _)| analysis.robot_of(member))));
        }
    }

    /// Has those of the lots assigned that are not yet, from every robot's whole bid. A lot without a bid gets no robot.
    pub(crate) async fn assign_lots(&mut self, lots: &[usize]) {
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
        if !table.is_empty() {
            self.offer_table(&table);
        }
        self.leave_out_withheld(lots);
    }

    /// Asks the allocator about whole bids. They get their places from the map, if the world has one.
    fn offer_table(&self, table: &[Tabled]) {
        let has_map = self.request.knowledge.is_empty();
        let analysis =
            has_map.then(|| Analysis::new(self.request, self.model, &self.draft.state, &[]).ok()).flatten();
        let as_job = |&(lot, _): &Tabled| {
            Some((lot, analysis.as_ref()?.goal(&self.task.lots[lot], &self.request.available)?))
        };
        let (lots, goals): (Vec<usize>, Vec<Goal>) = table.iter().filter_map(as_job).unzip();
        let mut catalogue = analysis.as_ref().map(|analysis| Catalogue::new(analysis, &goals));
        let carriers = lots.iter().zip(catalogue.iter().flat_map(|catalogue| &catalogue.carriers));
        let carried =
            BTreeSet::from_iter(carriers.filter(|(_, carrier)| carrier.is_some()).map(|(lot, _)| lot));
        let mut jobs = BTreeMap::new();
        for (lot, bids) in table {
            let time =
                |member: usize, bid: &Draft| self.wait_of(member) + self.model.pace(member) * bid.work();
            let times = bids.iter().map(|(&member, bid)| (member, time(member, bid))).collect();
            let details = bids.iter().filter_map(|(&member, bid)| {
                catalogue.as_ref()?.details_of_bid(member, bid, self.request.now)
            });
            let details = details.min_by(|a, b| a.work.total_cmp(&b.work));
            jobs.insert(
                *lot,
                OpenJob { details, carried: carried.contains(lot), ..self.open_job(*lot, times) },
            );
        }
        self.ask_allocator(jobs, catalogue.as_mut());
    }

    /// Calls for bids on the lots that have none.
    async fn fill_in(&mut self, table: &mut [Tabled], view: View) {
        let rows = (0..table.len()).filter(|&row| table[row].1.is_empty());
        let (ordered, free): (Vec<usize>, Vec<usize>) =
            rows.partition(|&row| self.awaited_by(table[row].0).next().is_some());
        self.call_for(table, &free, self.draft.state.clone(), view).await;
        for row in ordered {
            let state = self.state_before(table[row].0);
            self.call_for(table, &[row], state, view).await;
        }
    }

    async fn call_for(&mut self, table: &mut [Tabled], rows: &[usize], state: WorldState, view: View) {
        let mut rows_and_members = Vec::new();
        for &row in rows {
            let lot = table[row].0;
            let (members, _) = self.named_among(lot, self.task.eligible(self.task.lots[lot].subgoal));
            rows_and_members.extend(members.into_iter().map(|member| (row, member)));
        }
        let calls = Vec::from_iter(
            rows_and_members.iter().map(|&(row, member)| (member, &self.task.lots[table[row].0])),
        );
        let answers = self.ask(&calls, &state, view).await;
        let start = Draft::at(&state);
        for ((row, member), answer) in rows_and_members.into_iter().zip(answers) {
            let (lot, bids) = &mut table[row];
            let reaches = |trial: &Draft| self.task.lots[*lot].holds(self.model, &trial.state);
            match answer.map(|acts| start.trial(self.model, &acts).filter(reaches)) {
                Ok(Some(mut trial)) => {
                    // The table has a bid of each robot for each lot, and needs none of their final states.
                    trial.state = WorldState::default();
                    bids.insert(member, trial);
                    self.bid_records[*lot].refusals.remove(&member);
                }
                Ok(None) => self.focus.all_robots = true,
                Err(why) => drop(self.bid_records[*lot].refusals.insert(member, why)),
            }
        }
    }

    /// The time until a member's running step ends.
    pub(super) fn wait_of(&self, member: usize) -> f64 {
        occupying(self.model, member).map(|(_, left)| left).fold(0.0, f64::max)
    }

    /// Has the jobs assigned, which are given by lot. The map is that of the catalogue.
    pub(crate) fn ask_allocator(
        &self,
        mut jobs: BTreeMap<usize, OpenJob>,
        mut catalogue: Option<&mut Catalogue<'_>>,
    ) {
        jobs.retain(|_, job| !job.bids.is_empty());
        if self.exchange.note_on_trial(&jobs) {
            return self.assign_on_trial(&jobs);
        }
        let loads = self.assign_held_jobs(&mut jobs);
        let load = |robot: &str| loads.get(robot).copied().unwrap_or(0.0);
        let offered = BTreeSet::from_iter(jobs.keys().copied());
        let required = self.required_lots();
        for (&lot, job) in &mut jobs {
            let mut earlier = Vec::from_iter(self.awaited_by(lot).filter(|other| offered.contains(other)));
            for subgoal in &self.request.subgoals[self.task.lots[lot].subgoal].after {
                earlier.extend(offered.iter().filter(|&&other| self.task.lots[other].subgoal == *subgoal));
            }
            job.after = earlier.into_iter().map(job_id).collect();
            job.bids.iter_mut().for_each(|(robot, bid)| *bid = thousandths(*bid + load(robot)));
            job.reward = (!required.contains(&lot)).then(|| self.task.worth(&self.task.lots[lot]).reward);
        }
        let Some(allocator) = &self.request.allocator else { return };
        if jobs.is_empty() || self.exchange.failure().is_some() {
            return;
        }
        let offered = |&member: &usize| OfferedRobot {
            name: self.model.name(member).to_string(),
            at: catalogue.as_ref().and_then(|catalogue| catalogue.place_of_member(member)),
            free_at: thousandths(
                self.request.now + self.wait_of(member) + load(self.model.name(member).as_str()),
            ),
        };
        let robots = self.request.available.iter().map(offered).collect();
        let (lots, jobs): (Vec<usize>, _) = jobs.into_iter().unzip();
        let (time, may_withhold) = (thousandths(self.request.now), self.request.may_withhold);
        let request = AllocatorRequest { why: self.request.why.clone(), time, robots, jobs, may_withhold };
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
                        Ok(robots) => {
                            let mut members = robots.into_iter().filter_map(|(robot, position)| {
                                Some((
                                    self.model.member(&Name::new(robot))?,
                                    chosen.is_ordered.then_some(earlier + position),
                                ))
                            });
                            let Some((member, turn)) = members.next() else { continue };
                            Ok(Assigned { member, turn, partners: members.collect() })
                        }
                        Err(withheld) => Err(withheld),
                    };
                    self.exchange.assign(&self.task.lots[*lot], decision);
                }
            }
            Err(why) => self.exchange.fail(why),
        }
    }

    /// The lots that are not optional, and all that must come before one of them.
    fn required_lots(&self) -> BTreeSet<usize> {
        let lots = &self.task.lots;
        let mut open =
            Vec::from_iter((0..lots.len()).filter(|&lot| !self.task.worth(&lots[lot]).is_optional));
        let mut required = BTreeSet::from_iter(open.iter().copied());
        while let Some(lot) = open.pop() {
            open.extend(self.awaited_by(lot).filter(|&earlier| required.insert(earlier)));
        }
        required
    }

    /// `bids` has the time that each member would take.
    fn open_job(&self, lot: usize, bids: BTreeMap<usize, f64>) -> OpenJob {
        let subgoal = &self.request.subgoals[self.task.lots[lot].subgoal];
        OpenJob {
            arrived: thousandths(self.request.arrived.get(&subgoal.id).copied().unwrap_or(0.0)),
            carried: false,
            after: Vec::new(),
            seats: Vec::new(),
            reward: None,
            id: job_id(lot),
            name: if self.request.asks_model() {
                self.task.job_name(&self.task.lots[lot])
            } else {
                String::new()
            },
            goal: self.task.lots[lot].goal.conjuncts().into_iter().map(ToString::to_string).collect(),
            bids: bids
                .iter()
                .map(|(&m, &time)| (self.model.name(m).to_string(), thousandths(time)))
                .collect(),
            details: None,
        }
    }
}

fn job_id(lot: usize) -> String {
    format!("j{}", lot + 1)
}
