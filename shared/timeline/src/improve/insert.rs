//! Inserts open jobs one after the other, each by the best of a few bids.

use smallvec::SmallVec;

use super::Editor;
use crate::ground::condition::Condition;
use crate::ids::{JobId, Map, RobotId, VariableId};
use crate::plan::Work;
use crate::search::bid::Refusal;
use crate::search::{Search, Terms};
use crate::value::{NEVER, Range, Ticks};

/// The most jobs among which a free robot chooses.
const MOST_OFFERED: usize = 64;
/// How many more robots are asked for a required job while nobody has bid.
const MOST_REFUSALS: usize = 3;

/// The search effort that a first plan may take on top, for each job that has got a bid.
const PATIENCE_PER_BID: u64 = 60_000;

/// How jobs are inserted.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Style {
    /// How many robots bid for a job.
    pub bidders: usize,
    /// By which share of the makespan estimates are blurred.
    pub noise: f64,
    pub horizon: Ticks,
    pub uses_own_gaps: bool,
    /// The plan is stretched by such gaps before each job.
    pub gap: Option<Ticks>,
    pub keeps_reserve: bool,
    /// Whether a second robot may take over on the way.
    pub has_helper: bool,
    /// Whether robots take jobs as they become free. Otherwise each job goes to its best bidder.
    pub is_chronological: bool,
    /// Whether to go on after a required job has found no bid.
    pub is_persistent: bool,
    /// The effort for one bid.
    pub budget: u64,
}

/// A job to insert.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Offer {
    pub job: JobId,
    /// Who did it before.
    pub lead: Option<RobotId>,
    /// It was removed only because it came after another job, so it stays with its robot if it can.
    pub is_displaced: bool,
}

/// The insertion of some jobs.
pub(super) struct Round {
    pub style: Style,
    pending: Map<JobId, Offer>,
    claims: Map<VariableId, JobId>,
    has_failed: bool,
}

impl Editor<'_> {
    pub(super) fn round(&self, offers: &[Offer], style: Style) -> Round {
        let mut round = Round { style, pending: Map::default(), claims: Map::default(), has_failed: false };
        for offer in offers {
            let job = &self.jobs[offer.job];
            round.pending.insert(offer.job, *offer);
            // What a job follows may have to change the same thing first.
            if job.penalty.is_none() && job.follows.iter().all(|&other| self.jobs[other].is_part) {
                round.claims.extend(job.claims.iter().map(|&variable| (variable, offer.job)));
            }
        }
        round
    }

    /// Whether all required jobs have found a bid.
    pub(super) fn insert(&mut self, offers: &[Offer], style: Style) -> bool {
        let mut round = self.round(offers, style);
        if style.is_chronological {
            self.dispatch(&mut round);
        }
        let (parking, others): (Vec<&Offer>, _) =
            offers.iter().partition(|offer| self.jobs[offer.job].parks.is_some());
        for offer in others.into_iter().chain(parking) {
            self.insert_job(offer.job, &mut round);
        }
        !round.has_failed
    }

    /// Gives the robot that is free first a job that is near and of low rank, again and again.
    fn dispatch(&mut self, round: &mut Round) {
        let mut robots =
            Vec::from_iter(self.model.ground.robots.ids().filter(|&robot| !self.is_parked(robot)));
        let mut waiting = Vec::new();
        while let Some(robot) =
            robots.iter().copied().min_by_key(|&robot| self.plan.timelines.free_from(robot))
        {
            let is_ready = |job: &JobId| {
                let own = &self.jobs[*job];
                own.parks.is_none()
                    && own.penalty.is_none()
                    && own.allows(robot)
                    && !own.predecessors.iter().any(|job| round.pending.contains_key(job))
            };
            let ready = Vec::from_iter(round.pending.keys().copied().filter(is_ready).take(MOST_OFFERED));
            if round.pending.is_empty() || round.has_failed || self.is_over() {
                return;
            }
            let is_waiting = ready.is_empty();
            let rated = ready.into_iter().filter_map(|job| {
                let begun = Some(self.beginning(job, robot, round)).filter(|&begun| begun < NEVER)?;
                Some((begun + self.rank(job) / 2, job))
            });
            match rated.min() {
                Some((_, job)) => {
                    round.pending[&job] = Offer { job, lead: Some(robot), is_displaced: true };
                    self.insert_job(job, round);
                    // Their jobs may have waited for this one.
                    robots.append(&mut waiting);
                }
                None => {
                    robots.retain(|&other| other != robot);
                    waiting.extend(is_waiting.then_some(robot));
                }
            }
        }
    }

    /// Inserts a job that is pending, after those that it needs.
    fn insert_job(&mut self, job: JobId, round: &mut Round) {
        let mut begun = Vec::from_iter(self.begin(job, round));
        while let Some(&offer) = begun.last() {
            if round.has_failed && !round.style.is_persistent || self.is_over() {
                round.has_failed = true;
                return;
            }
            let mut predecessors = self.jobs[offer.job].predecessors.iter();
            if let Some(earlier) = predecessors.find_map(|&other| self.begin(other, round)) {
                begun.push(earlier);
                continue;
            }
            if self.release(offer.job).is_none() {
                round.has_failed = true;
                begun.pop();
                continue;
            }
            if let Some(gap) = round.style.gap {
                self.plan.stretch(&mut self.model.ground, gap);
            }
            match self.best_bid(offer, round) {
                Err(Refusal::After(other)) if round.pending.contains_key(&other) => {
                    self.jobs[offer.job].predecessors.push(other);
                }
                outcome => {
                    round.has_failed |= !self.award(offer.job, outcome.ok());
                    begun.pop();
                }
            }
        }
    }

    /// Takes a job from the pending ones. Those that it waits for may then change what it is about.
    fn begin(&self, job: JobId, round: &mut Round) -> Option<Offer> {
        let offer = round.pending.swap_remove(&job)?;
        for variable in &self.jobs[job].claims {
            round.claims.swap_remove(variable);
        }
        Some(offer)
    }

    /// Adds the work to the plan, unless the job is not worth it. `false` if a required job stays open.
    fn award(&mut self, job: JobId, work: Option<Work>) -> bool {
        let penalty = self.jobs[job].penalty;
        // An optional job may cost more than it is worth, since others may then join it for less.
        let worth =
            penalty.map_or(f64::INFINITY, |penalty| penalty as f64 * (1.0 + self.model.random.unit()));
        let makespan = self.plan.makespan();
        let cost = |work: &Work| {
            (work.end() - makespan).max(0) + work.steps.iter().map(|step| step.operator.cost).sum::<Ticks>()
        };
        let Some(work) = work.filter(|work| cost(work) as f64 <= worth) else { return penalty.is_some() };
        let work = self.in_order(job, work);
        self.plan.set(&self.model.ground, job, Some(work));
        true
    }

    pub(super) fn best_bid(&mut self, offer: Offer, round: &Round) -> Result<Work, Refusal> {
        self.model.limit_memory();
        let goal = self.goal_of(offer.job);
        let makespan = self.plan.makespan();
        let mut best: Option<(f64, Work)> = None;
        let mut refusal = Refusal::NoWay;
        let mut asked: SmallVec<RobotId, 8> = SmallVec::new();
        let keeper = offer.lead.filter(|&lead| offer.is_displaced && self.jobs[offer.job].allows(lead));
        let mut candidates = Vec::from_iter(keeper);
        let mut wanted = 1;
        let mut is_ranked = false;
        while asked.len() < wanted
            || best.is_none() && refusal != Refusal::Late && asked.len() < wanted + MOST_REFUSALS
        {
            if candidates.is_empty() && !std::mem::replace(&mut is_ranked, true) {
                candidates = self.candidates(offer, round, makespan);
                wanted = round.style.bidders;
            }
            let Some(lead) = candidates.pop() else { break };
            if asked.contains(&lead) {
                continue;
            }
            asked.push(lead);
            let helper = round.style.has_helper.then(|| self.helper_for(lead)).flatten();
            for helper in std::iter::once(None).chain(helper.map(Some)) {
                match self.search(offer.job, lead, helper, round).bid(&goal) {
                    Ok(work) if work.steps.is_empty() => return Ok(work),
                    Ok(work) => {
                        self.learn(offer.job, &work);
                        let price = self.scorer.price(&self.plan, makespan, &work);
                        if best.as_ref().is_none_or(|(other, _)| price < *other) {
                            best = Some((price, work));
                        }
                    }
                    Err(Refusal::After(other)) if best.is_none() => return Err(Refusal::After(other)),
                    Err(other) => refusal = other,
                }
            }
        }
        if let (Some(patience), Some(_)) = (&mut self.patience, &best) {
            *patience += PATIENCE_PER_BID;
        }
        best.map(|(_, work)| work).ok_or(refusal)
    }

    /// The search for a robot's bid.
    pub(super) fn search<'a>(
        &'a mut self,
        job: JobId,
        lead: RobotId,
        helper: Option<RobotId>,
        round: &'a Round,
    ) -> Search<'a> {
        let Style { horizon, uses_own_gaps, keeps_reserve, is_persistent, budget, .. } = round.style;
        let terms = Terms {
            job,
            demands: &self.jobs[job],
            release: self.release(job).unwrap_or(0),
            lead,
            helper,
            may_call_all: helper.is_none() && (is_persistent || self.experience[job].needs_others),
            horizon,
            claims: &round.claims,
            uses_own_gaps,
            keeps_reserve,
            spacing: self.spacing,
            noise: self.noise(round),
            budget,
        };
        Search::new(&mut self.model, &mut self.plan.timelines, terms)
    }

    pub(super) fn noise(&self, round: &Round) -> Ticks {
        (round.style.noise * self.scorer.reference) as Ticks
    }

    /// A job's goal, or the next increment of it. The last job of a number goes all the way.
    fn goal_of(&self, job: JobId) -> Condition {
        let own = &self.jobs[job];
        match (&own.goal, own.increment) {
            (&Condition::Within(fluent, range), Some(amount)) if self.has_open_sibling(job) => {
                let next = self.plan.timelines.final_value(fluent) + amount;
                Condition::Within(fluent, Range { low: range.low.min(next), high: range.high.max(next) })
            }
            (goal, _) => goal.clone(),
        }
    }

    /// Whether another increment of the same number is open.
    pub(super) fn has_open_sibling(&self, job: JobId) -> bool {
        let is_sibling = |other: JobId| {
            other != job
                && self.jobs[other].increment.is_some()
                && self.jobs[other].goal == self.jobs[job].goal
        };
        self.jobs[job].increment.is_some()
            && self.plan.jobs().iter().any(|(other, work)| work.is_none() && is_sibling(other))
    }
}
