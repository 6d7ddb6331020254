//! The coordinator's bidding phase: carries the auction's calls to the robots, and their bids back.
//!
//! The auction is a coroutine that runs on a worker thread and stops for each round of calls. A `Package` is one call
//! for a bid.

use std::collections::BTreeMap;

use lamma_planning::auction::{Addressed, Auction, Progress, Request, Stage};
use lamma_planning::mission::result::DeviationCode;
use lamma_protocol::message::{Answer, Order, Package};
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, JobId, PackageId, Tick};

use crate::machine::phase::{Awaited, Bidding, CancelOnDrop, Phase};
use crate::machine::work::Work;
use crate::machine::{Coordinator, Objective};

/// How long a robot may plan for one round, at least.
const PLAN_MS: u64 = 60_000;
/// The robots' searches end at two thirds of the time limit. A robot that still reports has at least this much longer
/// to bid.
const ANSWER_MS: u64 = 10_000;
/// A robot repeats its report at least so often, also while it plans.
const REPORT_MS: u64 = 2_000;

impl Coordinator {
    pub(crate) fn start_auction(&mut self, request: Request) {
        let metric = self.metric.clone().filter(|_| self.options.objective == Objective::Metric);
        let mut request = Request {
            metric,
            channels: self.channels(),
            delays: self.allow_for_delays(),
            has_own_planner: !self.options.own_methods.planners.is_empty(),
            ..self.with_its_allocator(request)
        };
        // The old routes do not allow for a robot that has just become slow.
        if request.delays.values().any(|delay| delay.is_new) {
            request.routed.clear();
        }
        let cancel = CancelOnDrop::default();
        let auction = match self.pending_given_plan() {
            Some(plan) => Auction::of_given_plan(request, plan, cancel.0.clone()),
            None => Auction::new(request, cancel.0.clone()),
        };
        let stage_log = auction.stage_log();
        let job = self.hand_out(Work::Resume(auction, Vec::new()));
        let (stage, awaited) = (Stage::Allocating, Awaited::Worker(job));
        let bidding = Bidding {
            stage,
            awaited,
            round: 0,
            answered: 0,
            asked: BTreeMap::new(),
            stage_log,
            _cancel: cancel,
        };
        self.enter(Phase::Bidding(Box::new(bidding)));
    }

    /// The worker has come back with the auction.
    pub(crate) fn auction_stopped(&mut self, job: JobId, progress: Progress<'static>) {
        let mut bidding = match self.take_phase() {
            Phase::Bidding(bidding) if matches!(bidding.awaited, Awaited::Worker(id) if id == job) => bidding,
            other => return self.put_phase(other),
        };
        self.mission.details.plan.cut_short |= bidding.stage_log.cut_short.is_set();
        if self.follow_model() {
            self.call(&mut bidding, Vec::new());
            self.put_phase(Phase::Bidding(bidding));
            return self.allocate();
        }
        if let Some(why) = bidding.stage_log.method_failure.get() {
            self.deviate(DeviationCode::MethodFailed, why);
        }
        let stages = bidding.stage_log.take();
        // A standing team plans many times a second, and has no improvers.
        if self.fleet.policy.improves_plans {
            for stage in stages {
                self.write(Entry::Stage(stage));
            }
        }
        match progress {
            Progress::Calls(auction, calls) => {
                bidding.awaited =
                    Awaited::Bids { calls: self.call(&mut bidding, calls), auction, since: self.now };
                self.put_phase(Phase::Bidding(bidding));
            }
            Progress::Stage(auction, stage) => {
                bidding.awaited = Awaited::Worker(self.hand_out(Work::Resume(auction, Vec::new())));
                if std::mem::replace(&mut bidding.stage, stage) == stage {
                    return self.put_phase(Phase::Bidding(bidding));
                }
                self.enter(Phase::Bidding(bidding));
            }
            Progress::Done(planned) => {
                self.call(&mut bidding, Vec::new());
                self.put_phase(Phase::Bidding(bidding));
                self.auctioned(planned);
            }
        }
    }

    /// Sends a round of calls, and withdraws those of the last round.
    fn call(&mut self, bidding: &mut Bidding, calls: Vec<Addressed>) -> Vec<(AgentId, PackageId)> {
        bidding.round += 1;
        bidding.answered = 0;
        let asked_before = std::mem::take(&mut bidding.asked).into_keys();
        let mut orders: BTreeMap<AgentId, Vec<Package>> =
            asked_before.map(|agent| (agent, Vec::new())).collect();
        let mut ids = Vec::with_capacity(calls.len());
        for (member, call) in calls {
            let package = Package::new(call, bidding.round);
            let agent = AgentId(member as u16);
            ids.push((agent, package.id));
            orders.entry(agent).or_default().push(package);
            bidding.asked.insert(agent, self.now);
        }
        orders.into_iter().for_each(|(agent, packages)| self.direct(agent, Order::Plan(packages)));
        ids
    }

    pub(crate) fn bid(&self, &(agent, id): &(AgentId, PackageId)) -> Option<&Answer> {
        let report = self.fleet.roster.report(agent).filter(|report| report.epoch == self.fleet.epoch)?;
        report.plans.iter().find(|plan| plan.id == id).map(|plan| &plan.answer)
    }

    /// Resumes the auction once all bids of the round are in.
    pub(crate) fn collect_bids(&mut self) {
        let Phase::Bidding(mut bidding) = self.take_phase() else { return };
        if let Awaited::Bids { calls, .. } = &bidding.awaited {
            // This runs for each bid, so the count resumes where it stopped. A full count is checked from the start,
            // since a restarted robot has withdrawn its bids.
            let answered_from =
                |first: usize| first + calls[first..].iter().map_while(|call| self.bid(call)).count();
            bidding.answered = answered_from(bidding.answered);
            if bidding.answered == calls.len() {
                bidding.answered = answered_from(0);
            }
        }
        bidding.awaited = match bidding.awaited {
            Awaited::Bids { auction, calls, .. } if bidding.answered == calls.len() => {
                let bids = calls.iter().filter_map(|call| self.bid(call).cloned()).collect();
                Awaited::Worker(self.hand_out(Work::Resume(auction, bids)))
            }
            other => other,
        };
        self.put_phase(Phase::Bidding(bidding));
    }

    /// Whether the time limit has ended a search that no auction reports: the whole auction, or the choice of preferences.
    pub(crate) fn has_time_limit_ended_planning(&self) -> bool {
        let is_time_up = self.time_limit().is_some_and(|limit| self.now >= limit);
        // The choice may take half of the user's limit, and the coordinator's limit is the rest.
        let is_choice_cut_short = self.options.choice_ms.is_some_and(|ms| ms >= self.config.time_limit_ms);
        is_time_up && matches!(self.phase, Phase::Bidding(_)) || is_choice_cut_short
    }

    /// How long a robot that is there may go without a report.
    pub(crate) fn longest_silence_ms(&self) -> u64 {
        self.config.patience.stall_ms.saturating_add(3 * REPORT_MS.max(self.repeat_pause_ms()))
    }

    /// The robots whose bids are missing, and when each counts as lost: after silence, or after planning too long.
    pub(crate) fn bid_deadlines(&self, bidding: &Bidding) -> BTreeMap<AgentId, Tick> {
        let Awaited::Bids { calls, since, .. } = &bidding.awaited else { return BTreeMap::new() };
        let silence = self.longest_silence_ms();
        let planning = PLAN_MS.max(silence).max(self.config.time_limit_ms / 3 * 2 + ANSWER_MS);
        let deadline = |agent| bidding.asked[&agent].after_ms(silence).min(since.after_ms(planning));
        calls
            .iter()
            .filter(|call| self.bid(call).is_none())
            .map(|&(agent, _)| (agent, deadline(agent)))
            .collect()
    }
}
