//! Inserts open jobs one after the other, each by the best of a few bids.

use std::rc::Rc;

use smallvec::SmallVec;

use super::Editor;
use crate::ground::condition::Condition;
use crate::ground::lifted::Arguments;
use crate::ground::operator::Operator;
use crate::ids::{Id, JobId, Map, RobotId, VariableId};
use crate::plan::Work;
use crate::search::bid::Refusal;
use crate::search::{Search, Terms};
use crate::value::{NEVER, Range, Ticks};

/// The most robots whose bids are estimated for one job.
const MOST_ESTIMATES: usize = 64;
/// How many more robots are asked for a required job while nobody has bid.
const MOST_REFUSALS: usize = 3;
const HELPERS_DRAWN: usize = 4;
/// The first steps of so many ways to do a job are remembered.
const MOST_OPENINGS: usize = 3;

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

/// What has been learnt about a job.
#[derive(Clone, Default)]
pub(crate) struct Experience {
    /// The first steps of its work. With another actor, they tell how soon that one could begin.
    openings: SmallVec<[Rc<Operator>; MOST_OPENINGS]>,
    /// From the end of that step to the end of the job.
    pub length: Ticks,
}

struct Round {
    style: Style,
    pending: Map<JobId, Offer>,
    claims: Map<VariableId, JobId>,
    has_failed: bool,
}

impl Editor<'_> {
    /// Whether all required jobs have found a bid.
    pub(super) fn insert(&mut self, offers: &[Offer], style: Style) -> bool {
        let mut round = Round { style, pending: Map::default(), claims: Map::default(), has_failed: false };
        for offer in offers {
            let job = &self.jobs[offer.job];
            round.pending.insert(offer.job, *offer);
            if job.penalty.is_none() {
                round.claims.extend(job.claims.iter().map(|&variable| (variable, offer.job)));
            }
        }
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

    /// Gives the robot that is free first a job that is near and long, again and again.
    fn dispatch(&mut self, round: &mut Round) {
        let mut robots =
            Vec::from_iter(self.model.ground.robots.ids().filter(|&robot| !self.is_parked(robot)));
        while let Some(robot) =
            robots.iter().copied().min_by_key(|&robot| self.plan.timelines.free_from(robot))
        {
            let is_ready = |job: &JobId| {
                let own = &self.jobs[*job];
                own.parks.is_none()
                    && own.penalty.is_none()
                    && !own.predecessors.iter().any(|job| round.pending.contains_key(job))
            };
            let ready = Vec::from_iter(round.pending.keys().copied().filter(is_ready).take(MOST_ESTIMATES));
            if ready.is_empty() || round.has_failed || self.is_over() {
                return;
            }
            let rated = ready.into_iter().filter_map(|job| {
                let begun = Some(self.beginning(job, robot, round)).filter(|&begun| begun < NEVER)?;
                Some((begun - self.experience[job].length / 2, job))
            });
            match rated.min() {
                Some((_, job)) => {
                    round.pending[&job] = Offer { job, lead: Some(robot), is_displaced: true };
                    self.insert_job(job, round);
                }
                None => robots.retain(|&other| other != robot),
            }
        }
    }

    /// When a robot could have done the first step of a job's work, with noise. At least `NEVER` if that is not known.
    fn beginning(&mut self, job: JobId, robot: RobotId, round: &Round) -> Ticks {
        let terms = self.terms(job, robot, round);
        let blur = (self.model.random.unit() * terms.noise as f64) as Ticks;
        let openings = self.experience[job].openings.clone();
        let steps: SmallVec<[_; MOST_OPENINGS]> =
            openings.iter().filter_map(|opening| self.with_actor(opening, robot)).collect();
        let mut search = Search::new(&mut self.model, &mut self.plan.timelines, terms);
        steps.iter().map(|step| search.estimate_step(step)).fold(NEVER, Ticks::min) + blur
    }

    /// Inserts a job that is pending, after those that it needs.
    fn insert_job(&mut self, job: JobId, round: &mut Round) {
        let Some(offer) = round.pending.swap_remove(&job) else { return };
        if round.has_failed && !round.style.is_persistent || self.is_over() {
            round.has_failed = true;
            return;
        }
        for variable in &self.jobs[job].claims {
            round.claims.swap_remove(variable);
        }
        for predecessor in self.jobs[job].predecessors.clone() {
            self.insert_job(predecessor, round);
        }
        if let Some(gap) = round.style.gap {
            self.plan.stretch(&mut self.model.ground, gap);
        }
        let best = loop {
            match self.best_bid(offer, round) {
                Err(Refusal::After(other)) if round.pending.contains_key(&other) => {
                    self.jobs[job].predecessors.push(other);
                    self.insert_job(other, round);
                }
                outcome => break outcome.ok(),
            }
        };
        let penalty = self.jobs[job].penalty;
        // An optional job may cost more than it is worth, since others may then join it for less.
        let worth =
            penalty.map_or(f64::INFINITY, |penalty| penalty as f64 * (1.0 + self.model.random.unit()));
        let makespan = self.plan.makespan();
        let cost = |work: &Work| {
            (work.end() - makespan).max(0) + work.steps.iter().map(|step| step.operator.cost).sum::<Ticks>()
        };
        match best.filter(|(_, work)| cost(work) as f64 <= worth) {
            Some((_, work)) => drop(self.plan.set(&self.model.ground, job, Some(work))),
            None => round.has_failed |= penalty.is_none(),
        }
    }

    fn best_bid(&mut self, offer: Offer, round: &Round) -> Result<(f64, Work), Refusal> {
        let goal = self.goal_of(offer.job);
        let makespan = self.plan.makespan();
        let mut best: Option<(f64, Work)> = None;
        let mut refusal = Refusal::NoWay;
        let mut asked: SmallVec<[RobotId; 8]> = SmallVec::new();
        let mut candidates = Vec::from_iter(offer.lead.filter(|_| offer.is_displaced));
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
                let terms = Terms { helper, ..self.terms(offer.job, lead, round) };
                match Search::new(&mut self.model, &mut self.plan.timelines, terms).bid(&goal) {
                    Ok(work) if work.steps.is_empty() => return Ok((0.0, work)),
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
        best.ok_or(refusal)
    }

    fn terms<'a>(&self, job: JobId, lead: RobotId, round: &'a Round) -> Terms<'a> {
        let Style { horizon, uses_own_gaps, keeps_reserve, budget, noise, .. } = round.style;
        let noise = (noise * self.scorer.reference) as Ticks;
        Terms {
            job,
            lead,
            helper: None,
            horizon,
            claims: &round.claims,
            uses_own_gaps,
            keeps_reserve,
            spacing: self.spacing,
            noise,
            budget,
        }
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

    pub(super) fn any_robot(&mut self) -> RobotId {
        RobotId::new(self.model.random.below(self.model.ground.robots.len()))
    }

    /// Of a few robots, the one that could be somewhere soonest.
    fn helper_for(&mut self, lead: RobotId) -> Option<RobotId> {
        let robots: SmallVec<[_; HELPERS_DRAWN]> = (0..HELPERS_DRAWN).map(|_| self.any_robot()).collect();
        let others = robots.into_iter().filter(|&robot| robot != lead && !self.is_parked(robot));
        others.min_by_key(|&robot| self.plan.timelines.free_from(robot) + self.model.usual_travel(robot))
    }

    /// The robots to ask, the most promising one last.
    fn candidates(&mut self, offer: Offer, round: &Round, makespan: Ticks) -> Vec<RobotId> {
        if let Some(robot) = self.jobs[offer.job].parks {
            return vec![robot];
        }
        let mut robots =
            Vec::from_iter(self.model.ground.robots.ids().filter(|&robot| !self.is_parked(robot)));
        self.model.random.shuffle(&mut robots);
        robots.truncate(MOST_ESTIMATES);
        if self.experience[offer.job].openings.is_empty() {
            robots.sort_by_key(|&robot| {
                std::cmp::Reverse((Some(robot) != offer.lead, self.plan.timelines.free_from(robot)))
            });
            return robots;
        }
        let length = self.experience[offer.job].length;
        let mut ranked = Vec::new();
        for robot in robots {
            let end = self.beginning(offer.job, robot, round) + length;
            ranked.push((self.scorer.extension(&self.plan, makespan, robot, end), robot));
        }
        ranked.sort_by(|a, b| b.0.total_cmp(&a.0));
        let able = ranked.iter().filter(|(price, _)| *price < NEVER as f64 / 2.0).count();
        let mut robots = Vec::from_iter(ranked.into_iter().map(|(_, robot)| robot));
        let unable = robots.len() - able;
        // A robot of another kind may do the job in another way, of which the estimates know nothing.
        if round.style.noise > 0.0 && robots.len() > 1 && self.model.random.one_in(8) {
            let outsider = robots.remove(self.model.random.below(robots.len() - 1));
            robots.push(outsider);
            return robots;
        }
        robots.split_off(if able > 0 { unable } else { 0 })
    }

    /// Whether a robot has gone to its final place.
    fn is_parked(&self, robot: RobotId) -> bool {
        self.parking[robot].iter().any(|&job| self.plan.jobs()[job].is_some())
    }

    fn with_actor(&mut self, step: &Operator, actor: RobotId) -> Option<Operator> {
        let ground = &mut self.model.ground;
        let old = step.binding[0];
        let new = ground.robots[actor];
        let args = &step.binding[..ground.schemas[step.schema].parameters.len()];
        let args: Arguments = args
            .iter()
            .map(|&arg| {
                if arg == old {
                    new
                } else if arg == new {
                    old
                } else {
                    arg
                }
            })
            .collect();
        ground.instance(step.schema, &args)
    }

    fn learn(&mut self, job: JobId, work: &Work) {
        let Some(first) = work.steps.iter().find(|step| step.is_work) else { return };
        let experience = &mut self.experience[job];
        let length = work.end() - first.end();
        experience.length =
            if experience.openings.is_empty() { length } else { length.min(experience.length) };
        experience.openings.retain(|opening| opening.schema != first.operator.schema);
        experience.openings.truncate(MOST_OPENINGS - 1);
        experience.openings.insert(0, first.operator.clone());
    }

    /// Lets one robot plan a job as if there were no other, to learn how it begins and how long it takes. Returns its end.
    pub(super) fn survey(&mut self, job: JobId, style: Style) -> Ticks {
        let round = Round {
            style: Style { bidders: 1, ..style },
            pending: Map::default(),
            claims: Map::default(),
            has_failed: false,
        };
        // A robot like those that have done other jobs is likely to be able to do this one.
        if self.model.ground.robots.len() == 0 || self.is_over() {
            return 0;
        }
        let known = self
            .experience
            .values()
            .filter_map(|experience| experience.openings.first())
            .next_back()
            .cloned();
        let mut robots = Vec::from_iter((0..4).map(|_| self.any_robot()));
        robots
            .sort_by_key(|&robot| known.as_ref().is_some_and(|step| self.with_actor(step, robot).is_none()));
        let lead = robots.first().copied();
        self.best_bid(Offer { job, lead, is_displaced: true }, &round).map_or(0, |(_, work)| work.end())
    }
}
