//! The auction for the scheduler: robots bid for each lot on an outline of the map, and all lots are awarded at once.
//!
//! One bid stands for every robot that can do the same steps, so robots of another kind are asked only while they have no
//! part in a lot. Winners that have not bid, and those of a central plan's legs, then plan their subjob themselves.
//!
//! [`hold`] is the entry for the scheduler, [`recipes`] for the dispatcher, and [`preview`] for inspecting a world. A
//! *lot* is one job's part of the goal. An *excerpt* is the part of the world that a call shows, and an *outline* is
//! its map, reduced to direct ways between the places that matter. A *recipe* is a bid's work steps, cut into *subjobs*
//! for one robot each; the *catalogue* holds all recipes. Robots of one *kind* have the same actions, and those of one
//! *group* can also do the same work in the present state.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use lamma_bidding::price;
use lamma_bidding::schema::minimise_time;
use lamma_pddl::Urgency;
use lamma_pddl::ast::{Condition, Init};
use lamma_planner::{Countdown, GroundAct, GroundLimits, Limits, Outcome, SearchOptions};
use lamma_schedule::{Repair, Worth};
use lamma_structure::{Finding, JobId, RobotId};

use super::effort::{REPAIR, earned_effort, repair_share};
use super::final_places::{give_up_final_places, missed_final_places};
use super::lateness::{GivenUp, MOST_LATE_LOTS, Reasons};
use super::project::{Project, is_unrouted, project};
use super::setting_down::set_loads_down;
use crate::allocators::report::{Report, ScheduleReport, Shape};
use crate::bidding::exchange::Stage;
use crate::bidding::market::{BidRecord, Market};
use crate::jobs::Cause;
use crate::operations::{
    Analysis, Budget, Catalogue, Chain, Confirmation, Excerpt, Frame, Goal, Reserves, Solution, Tooling,
    Unfit, Whereabouts, crew_actions, crews, fit_alone, solve, tolerated_states, unplanned_setup,
};
use crate::plan::draft::Draft;
use crate::plan::keep::kept_plan;
use crate::plan::left_out::{LeftOut, refusal};
use crate::plan::request::{KeptStep, Scope};
use crate::plan::task::DecomposedTask;

/// Up to so many bids, everybody is asked.
const SMALL: usize = 32;
/// In a larger market: how many robots are asked for a lot in each round, and whether they see the wide excerpt.
const ROUNDS: [(usize, bool); 4] = [(1, false), (3, false), (12, false), (3, true)];
/// The scheduler declines if more than this share of the lots have only bids that it cannot represent.
const MOST_UNFIT: f64 = 0.25;
/// The scheduler also declines if this many lots have only bids that it cannot represent, while no lot has a recipe.
/// Planning the remaining lots centrally would take seconds and end alike. A lower value would decline worlds in which
/// only some jobs are odd.
const ENOUGH_UNFIT: usize = 3;
/// The largest task that is grounded for a coalition, in instances of actions and effects.
const INSTANCES: usize = 200_000;

/// A standing team of so many robots bids only for [`SAMPLES`] of an enquiry's jobs of one form, if their recipes serve
/// for the others. A smaller team has the time to bid for each.
const MANY_ROBOTS: usize = 100;
const SAMPLES: usize = 3;

/// The bids of one auction.
struct Tender<'a, 'm> {
    market: &'a Market<'m>,
    catalogue: Catalogue<'a>,
    /// For each job.
    bid_records: Vec<BidRecord>,
    /// Jobs that have only bids which the scheduler cannot represent.
    unfit: BTreeMap<JobId, Unfit>,
    /// Jobs whose bids fit no time window.
    without_time: BTreeSet<JobId>,
    /// Jobs that were planned centrally.
    central: BTreeSet<JobId>,
    /// The robots that have been sent a call.
    asked: BTreeSet<RobotId>,
    /// What still works of the last plan. Computed on demand.
    still_works: OnceLock<Draft>,
    /// How many kinds of robot there are, and how many groups.
    kinds: usize,
    groups: usize,
    /// Up to so many bids, everybody is asked.
    small: usize,
    /// Whether a job may get the recipes of another, instead of bids.
    reuses_recipes: bool,
    /// Whether nobody bids for a load that an unavailable robot holds. After the loss of a worker, there may be thousands.
    skips_held_loads: bool,
}

/// Extends the plan by a schedule for these lots, that keeps the work among the `kept` steps. The final places that the
/// `ending` lots state are part of it. Some lots may be left open; [`Report::unscheduled`] then says why.
pub(crate) async fn hold(
    market: &mut Market<'_>,
    lots: &[usize],
    ending: &[usize],
    kept: &[KeptStep],
    countdown: Countdown,
) -> Result<Report, Unfit> {
    let (mut given_up, steps_before) = (GivenUp::default(), market.draft.steps.len());
    loop {
        let state = market.draft.state.clone();
        let mut analysis = Analysis::new(market.request, market.model, &state, &market.task.lots)?;
        let (lots, mut goals) = jobs(market, &analysis, lots);
        given_up.mark(market, &mut goals);
        let late = goals.iter().filter(|goal| goal.is_given_up).map(|goal| &goal.lot);
        if market.request.scope == Scope::BestEffort && set_loads_down(market, late, &mut given_up) {
            continue;
        }
        let (mut failure, mut awarded) = (None, None);
        if let Some(Project { lots, mut goals, tooling }) = project(market, &analysis, &lots, &goals) {
            (analysis.is_project, analysis.tooling) = (true, tooling);
            given_up.mark(market, &mut goals);
            match Box::pin(award(
                market,
                &analysis,
                (&lots, &goals),
                ending,
                kept,
                (countdown, &mut given_up),
            ))
            .await
            {
                Ok(done) => awarded = Some(done),
                Err(late @ Unfit::Late { .. }) => return Err(late),
                // Whole bids may still serve, as where a job is handed over.
                Err(unfit) => failure = Some(unfit),
            }
            (analysis.is_project, analysis.tooling) = (false, Tooling::default());
        }
        let awaits_another = |&lot: &usize| market.awaited_by(lot).any(|other| lots.contains(&other));
        let awarded = match awarded {
            Some(done) => done,
            None if lots.iter().any(awaits_another) => return Err(failure.unwrap_or(Unfit::InvalidPlan)),
            None => {
                Box::pin(award(market, &analysis, (&lots, &goals), ending, kept, (countdown, &mut given_up)))
                    .await
                    .map_err(|unfit| failure.unwrap_or(unfit))?
            }
        };
        if let Awarded::All(mut report) = awarded {
            if let Some(schedule) = &mut report.schedule {
                let steps = market.draft.steps.len() - steps_before;
                (schedule.sets_loads_down, schedule.steps) = (steps > schedule.steps, steps);
            }
            return Ok(report);
        }
    }
}

enum Awarded {
    All(Report),
    /// A job has been given up whose load is on board. The others are scheduled once that is set down.
    NotYet,
}

/// [`hold`] for these jobs, each with its lot. The market stays as it is unless all are awarded.
async fn award(
    market: &mut Market<'_>,
    analysis: &Analysis<'_>,
    (lots, goals): (&[usize], &[Goal]),
    ending: &[usize],
    kept: &[KeptStep],
    (countdown, given_up): (Countdown, &mut GivenUp),
) -> Result<Awarded, Unfit> {
    let (request, model) = (market.request, market.model);
    let setup = unplanned_setup(analysis, goals);
    // The user's allocator must get a bid from every robot that can do a job, whatever its state.
    if let Some(setup) = setup.clone().filter(|_| request.allocator.is_some()) {
        return Err(setup);
    }
    let mut tender = Tender::new(market, analysis, goals);
    // If all jobs are open again, the last plan still gives their recipes, and a start for the search.
    let is_restart = kept.is_empty()
        && !request.routed.is_empty()
        && market.draft.steps.is_empty()
        && request.replanning.is_none()
        && is_unrouted(request, analysis);
    tender.collect(if is_restart { &request.routed } else { kept }).await?;
    // The scheduler only estimates the wait for a shared vehicle, such as a lift.
    let has_only_plain_jobs =
        setup.is_none() && analysis.map.vehicles.is_empty() && tender.catalogue.has_only_plain_jobs();
    let mut frame = tender.frame(lots, ending)?;
    tender.market.assign_jobs(&mut tender.catalogue, lots, &frame.deadlines);
    let mut notes = Vec::new();
    if analysis.is_project {
        (frame.follows, notes) = market.listed_order(lots, &frame.order);
    } else {
        frame.turns =
            lots.iter().map(|&lot| market.turn(lot).zip(analysis.robot_of(market.assignee(lot)?))).collect();
    }
    market.exchange.enter(Stage::Planning).await;
    let mut budget = Budget::new(request, countdown, market.task.cancel);
    if request.replanning.is_none() && (!kept.is_empty() || analysis.has_arrivals) {
        let share = repair_share(request.uncertainty.as_deref(), goals.len());
        if !frame.is_assigned {
            let earned = if request.may_revise { tender.revision_share() } else { share };
            frame.repair = Repair::Revise { factor: budget.factor * earned, may_improve: request.may_revise };
        }
        budget.factor *= share;
    }
    if is_restart {
        frame.repair = Repair::Restart;
    }
    let mut solution = match solve(&mut tender.catalogue, &frame, budget) {
        Err(_) if give_up_final_places(&mut tender.catalogue, &mut frame, request) => {
            solve(&mut tender.catalogue, &frame, budget)?
        }
        solved => solved?,
    };
    let missed_ends = missed_final_places(&market.task, analysis, ending, &frame);
    let fits_alone = tender.fit_alone(&solution, &frame);
    let relays = tender.relays(&fits_alone, &frame);
    let mut reasons = tender.reasons(&solution, fits_alone, lots, given_up);
    if request.scope == Scope::Everything {
        refuse_lateness(&market.task, goals, &reasons)?;
    }
    for &job in &solution.stuck {
        let unfit = || LeftOut::new(market.task.does_not_fit(&goals[job].lot, false), false);
        // The jobs after it inherit this reason, and they do need it.
        let reason = reasons.remove(&job).filter(|reason| reason.cause != Cause::Needless);
        given_up.insert(&goals[job].lot, reason.unwrap_or_else(unfit));
    }
    if !solution.stuck.is_empty() {
        return Ok(Awarded::NotYet);
    }
    let (steps, end) = (std::mem::take(&mut solution.steps), std::mem::take(&mut solution.end));
    let trial = market.draft.trial_of(model, steps, end).ok_or(Unfit::InvalidPlan)?;
    let is_confirmed = tender.confirm(&solution).await;
    let is_open = |job: &JobId| {
        !goals[*job].lot.holds(model, &trial.state)
            && tender.market.withheld(lots[job.0]).is_none()
            && !reasons.contains_key(job)
    };
    let unscheduled = tender.unscheduled(&Vec::from_iter(JobId::all(goals.len()).filter(is_open)));
    let mut records: BTreeMap<usize, BidRecord> = BTreeMap::new();
    // The last job of a lot completes it, and so stands for the others.
    for (&lot, mut record) in lots.iter().zip(tender.awarded(&solution)) {
        if let Some(earlier) = records.remove(&lot) {
            record.winners.extend(earlier.winners);
            (record.is_kept, record.has_crew) =
                (record.is_kept && earlier.is_kept, record.has_crew || earlier.has_crew);
        }
        records.insert(lot, record);
    }
    for (lot, record) in records {
        market.joint |= record.has_crew;
        market.bid_records[lot] = record;
    }
    market.leave_out_withheld(lots);
    market.task.notes.extend(notes);
    let mut passed_over = BTreeSet::from_iter(missed_ends.iter().map(|(lot, _)| *lot));
    market.task.left_out.extend(missed_ends);
    for (job, reason) in reasons {
        // An implied job that has no lot of its own is missed only through the jobs after it.
        if !goals[job].lot.is_implied || market.task.lots[lots[job]].is_implied {
            let own =
                goals[job].lot.goal.conjuncts().into_iter().map(|fact| (fact.clone(), reason.cause.clone()));
            let own = Vec::from_iter(own);
            market.task.left_out.entry(lots[job]).or_insert(reason).facts.extend(own);
            // Another allocator may fit the job in by letting steps overlap.
            passed_over.extend((!model.timing.overlapping_steps).then_some(lots[job]));
        }
    }
    if request.scope == Scope::BestEffort && !model.timing.literals.is_empty() {
        // A window that is no job's own, such as a place's opening hours, may be the cause too.
        let is_own_fault = |job: &&JobId| !goals[**job].lot.is_implied && goals[**job].after.is_empty();
        for lot in solution.left_out.iter().filter(is_own_fault).map(|&job| lots[job]) {
            let cause = market.task.does_not_fit(&market.task.lots[lot], false);
            market.task.left_out.entry(lot).or_insert(LeftOut::new(cause, false));
        }
    }
    let shape = match (analysis.is_project, has_only_plain_jobs) {
        (true, _) => Shape::Project,
        (false, true) => Shape::Plain,
        (false, false) => Shape::Other,
    };
    // Where several actions reach a goal, new bids may give a kept job other recipes.
    let is_revised =
        solution.is_revised && is_unrouted(request, analysis) && goals.iter().all(|it| it.action.is_some());
    let steps = trial.steps.len();
    let schedule = ScheduleReport { shape, steps, passed_over, relays, is_revised, sets_loads_down: false };
    market.joint |= !is_confirmed;
    market.draft.append(trial);
    let has_traffic = analysis.map.has_traffic();
    Ok(Awarded::All(Report { unscheduled, has_traffic, ..Report::of_schedule(schedule) }))
}

/// Fails if time is the reason for which a required job is left out.
fn refuse_lateness(
    task: &DecomposedTask<'_>,
    goals: &[Goal],
    reasons: &BTreeMap<JobId, LeftOut>,
) -> Result<(), Unfit> {
    let mut missed = Vec::new();
    for (&job, reason) in reasons.iter().filter(|(job, _)| !goals[**job].worth.is_optional) {
        missed.push((task.in_words(&goals[job].lot, &reason.cause), reason.proved));
    }
    if missed.is_empty() {
        return Ok(());
    }
    Err(Unfit::Late { why: refusal(&missed), is_proved: missed.iter().any(|(_, proved)| *proved) })
}

fn count_groups(catalogue: &Catalogue<'_>) -> usize {
    BTreeSet::from_iter(catalogue.analysis.all_robots().map(|robot| catalogue.group(robot))).len()
}

/// What the scheduler makes of a world and of the bids for some lots.
pub(crate) struct Preview {
    pub findings: Vec<Finding>,
    /// The reasons why actions, or single jobs, do not fit the scheduler.
    pub unfit: Vec<Unfit>,
    /// Why some or all jobs would not be scheduled.
    pub unscheduled: Option<Unfit>,
}

/// Calls for the bids, and schedules nothing.
pub(crate) async fn preview(market: &Market<'_>, lots: &[usize]) -> Preview {
    let analysis = Analysis::new(market.request, market.model, &market.draft.state, &market.task.lots);
    if let Some(crews) = crews::finding(&market.task).filter(|_| crew_actions(market.model).is_empty()) {
        let findings = analysis.iter().flat_map(|analysis| analysis.findings(&analysis.world));
        return Preview { findings: findings.chain([crews]).collect(), unfit: Vec::new(), unscheduled: None };
    }
    let mut analysis = match analysis {
        Ok(analysis) => analysis,
        Err(unfit) => {
            return Preview { findings: Vec::new(), unfit: vec![unfit.clone()], unscheduled: Some(unfit) };
        }
    };
    let (lots, goals) = jobs(market, &analysis, lots);
    if let Some(Project { goals, tooling, .. }) = project(market, &analysis, &lots, &goals) {
        (analysis.is_project, analysis.tooling) = (true, tooling);
        let preview = Box::pin(preview_of(market, &analysis, &goals)).await;
        if matches!(preview.unscheduled, None | Some(Unfit::SomeJobs { .. })) {
            return preview;
        }
        (analysis.is_project, analysis.tooling) = (false, Tooling::default());
    }
    Box::pin(preview_of(market, &analysis, &goals)).await
}

async fn preview_of(market: &Market<'_>, analysis: &Analysis<'_>, goals: &[Goal]) -> Preview {
    let mut tender = Tender::new(market, analysis, goals);
    let unscheduled =
        tender.collect(&[]).await.err().or_else(|| tender.unscheduled(&tender.without_recipe()));
    let mut tolerated = tolerated_states(analysis, goals);
    tolerated.extend(analysis.tooling.predicates.keys().cloned());
    let is_scheduled = |unfit: &&lamma_structure::Unfit| matches!(unfit, lamma_structure::Unfit::SecondState { predicate, .. } if tolerated.contains(predicate));
    let actions = analysis.map.roles.unfit.iter().filter(|it| !is_scheduled(it)).cloned().map(Unfit::Action);
    Preview {
        findings: [analysis.findings(&analysis.world), tender.catalogue.findings()].concat(),
        unfit: actions.chain(tender.unfit.into_values()).collect(),
        unscheduled,
    }
}

/// Has one robot of each kind bid for the goals. Those that get no recipe are left for the caller to find.
pub(crate) async fn recipes<'a>(
    market: &'a Market<'_>,
    analysis: &'a Analysis<'a>,
    goals: &'a [Goal],
) -> Catalogue<'a> {
    // Only a bid takes the hints of constraints into account.
    let reuses_recipes = analysis.members.len() >= MANY_ROBOTS && market.request.hinted.is_none();
    let skips_held_loads = market.request.team.members.len() >= MANY_ROBOTS;
    let mut tender =
        Tender { small: 0, reuses_recipes, skips_held_loads, ..Tender::new(market, analysis, goals) };
    let _unfit = tender.collect(&[]).await;
    tender.catalogue
}

/// Those of the lots that need work, and the goal of each as a job.
pub(crate) fn jobs(market: &Market<'_>, analysis: &Analysis<'_>, lots: &[usize]) -> (Vec<usize>, Vec<Goal>) {
    let task = &market.task;
    let everybody = analysis.robots_of(&market.request.available);
    let goal = |&index: &usize| {
        let lot = Some(&task.lots[index]).filter(|lot| task.absent_in(lot).is_none())?;
        let goal = if task.is_open_to_all(lot.subgoal) {
            analysis.goal_for(lot, everybody.clone())?
        } else {
            analysis.goal(lot, &task.eligible(lot.subgoal))?
        };
        (!goal.lot.holds(market.model, analysis.world.state)).then_some((index, goal))
    };
    let mut jobs: Vec<(usize, Goal)> = lots.iter().filter_map(goal).collect();
    if jobs.len() > 1 && analysis.map.has_traffic() {
        // By their places, like the robots, so that names and the order of the goals do not decide ties.
        let whereabouts = Whereabouts::new(analysis);
        jobs.sort_by_cached_key(|(_, goal)| whereabouts.of(goal));
    }
    jobs.into_iter().unzip()
}

impl<'a, 'm> Tender<'a, 'm> {
    fn new(market: &'a Market<'m>, analysis: &'a Analysis<'a>, goals: &'a [Goal]) -> Self {
        let catalogue = Catalogue::new(analysis, goals);
        Tender {
            market,
            groups: count_groups(&catalogue),
            catalogue,
            bid_records: vec![BidRecord::default(); goals.len()],
            unfit: BTreeMap::new(),
            without_time: BTreeSet::new(),
            central: BTreeSet::new(),
            asked: BTreeSet::new(),
            still_works: OnceLock::new(),
            kinds: BTreeSet::from_iter(analysis.members.iter().map(|&member| market.kinds[member])).len(),
            small: SMALL,
            reuses_recipes: false,
            skips_held_loads: false,
        }
    }

    fn without_recipe(&self) -> Vec<JobId> {
        JobId::all(self.bid_records.len()).filter(|&job| !self.catalogue.has_recipe(job)).collect()
    }

    fn is_too_late(&self, job: JobId) -> bool {
        self.catalogue.goals[job].is_given_up || self.without_time.contains(&job)
    }

    /// Whether no earlier plan has left a job out.
    fn is_news(&self, job: JobId) -> bool {
        let (request, goal) = (self.market.request, &self.catalogue.goals[job]);
        let is_new = |part| request.jobs.find(part).is_none_or(|it| !request.given_up.contains(&it));
        goal.worth != Worth::IMPLIED && goal.lot.goal.conjuncts().into_iter().any(is_new)
    }

    /// The share of the effort for searching on from the kept jobs. Arrivals are many, and so earn no least share.
    fn revision_share(&self) -> f64 {
        let jobs = JobId::all(self.bid_records.len());
        let new = jobs.filter(|&job| !self.bid_records[job].is_kept && self.is_news(job)).count();
        let least = if self.catalogue.analysis.has_arrivals { 0.0 } else { REPAIR };
        earned_effort(new, self.bid_records.len()).max(least)
    }

    /// For the jobs that are left out for the first time: whether a schedule exists that has no other job.
    fn fit_alone(&mut self, solution: &Solution, frame: &Frame) -> BTreeMap<JobId, bool> {
        let new = Vec::from_iter(solution.left_out.iter().copied().filter(|&job| self.is_news(job)));
        fit_alone(&mut self.catalogue, frame, &new)
    }

    /// The goals of those of them that do not, but that a hand-over may reach.
    fn relays(&mut self, fits_alone: &BTreeMap<JobId, bool>, frame: &Frame) -> Vec<Condition> {
        let (goals, mut relays) = (self.catalogue.goals, Vec::new());
        let is_small = self.market.task.lots.len() <= MOST_LATE_LOTS;
        for (&job, _) in fits_alone.iter().filter(|(_, fits)| is_small && !**fits) {
            if let [goal] = goals[job].lot.goal.conjuncts()[..]
                && self.catalogue.may_be_relayed(job, frame)
            {
                relays.push(goal.clone());
            }
        }
        relays
    }

    /// Why jobs are left out, where the cause is time or their worth. `lots` is by job.
    fn reasons(
        &mut self,
        solution: &Solution,
        fits_alone: BTreeMap<JobId, bool>,
        lots: &[usize],
        given_up: &GivenUp,
    ) -> BTreeMap<JobId, LeftOut> {
        let left_out = BTreeSet::from_iter(solution.left_out.iter().copied().chain(self.without_recipe()));
        let open = JobId::all(lots.len()).filter(|&job| left_out.contains(&self.catalogue.doer(job)));
        let open = BTreeSet::from_iter(open);
        let explained =
            Vec::from_iter(open.iter().copied().filter(|&job| self.market.withheld(lots[job]).is_none()));
        let Tender { market, catalogue, without_time, unfit, .. } = self;
        let unfit = unfit.keys().copied().collect();
        let mut reasons =
            Reasons { market, catalogue, given_up, without_time, unfit, open, fits_alone, proofs: 0 };
        explained.into_iter().filter_map(|job| Some((job, reasons.of(job)?))).collect()
    }

    /// Why a job is not scheduled.
    fn cause(&self, job: JobId) -> Unfit {
        let analysis = self.catalogue.analysis;
        let goal = self.catalogue.goals[job].text();
        if self.catalogue.has_recipe(job) {
            return Unfit::LeftOut { goal };
        }
        // Without a bid, the likely cause is an action that bids may not use, or one that has cut the map.
        let actions =
            analysis.omitted.iter().chain(analysis.map.roles.unfit.iter().map(|unfit| unfit.action()));
        self.unfit
            .get(&job)
            .cloned()
            .or_else(|| analysis.unfit_among(actions))
            .unwrap_or(Unfit::NoBid { goal })
    }

    /// Why these jobs are left open while the others are scheduled. Those that no allocator could do are not counted.
    fn unscheduled(&self, open: &[JobId]) -> Option<Unfit> {
        let mut open = open.to_vec();
        open.retain(|&job| !self.catalogue.goals[job].is_statically_false());
        let cause = Box::new(self.cause(*open.first()?));
        Some(Unfit::SomeJobs { count: open.len(), total: self.bid_records.len(), cause })
    }

    /// Fails if too many jobs have bids that the scheduler cannot represent.
    fn check_fit(&self) -> Result<(), Unfit> {
        let jobs = self.bid_records.len();
        // The jobs of a standing team belong to different missions, so some say nothing about the others.
        let may_generalise = !self.market.request.is_provisional();
        let is_hopeless = may_generalise
            && self.unfit.len() >= ENOUGH_UNFIT
            && !JobId::all(jobs).any(|job| self.catalogue.has_recipe(job));
        match self.unfit.values().next() {
            Some(first) if is_hopeless || self.unfit.len() as f64 > MOST_UNFIT * jobs as f64 => {
                Err(first.clone())
            }
            _ => Ok(()),
        }
    }

    /// The jobs' records with their winners. A job that another includes is won with it.
    fn awarded(self, solution: &Solution) -> Vec<BidRecord> {
        let mut bid_records = self.bid_records;
        for (id, robot) in &solution.subjobs {
            bid_records[id.job].is_kept &= self.catalogue.has_in_chain(*id, *robot);
        }
        for (id, robot) in &solution.subjobs {
            let record = &mut bid_records[id.job];
            record.winners.extend((!record.is_kept).then_some(self.catalogue.analysis.members[*robot]));
        }
        for job in JobId::all(bid_records.len()) {
            bid_records[job].winners = bid_records[self.catalogue.doer(job)].winners.clone();
        }
        bid_records
    }

    /// Finds recipes for the jobs.
    async fn collect(&mut self, kept: &[KeptStep]) -> Result<(), Unfit> {
        let mut chains = self.catalogue.kept_chains(kept);
        let (carried, mut others): (Vec<JobId>, Vec<JobId>) =
            JobId::all(self.bid_records.len()).partition(|&job| self.catalogue.carriers[job].is_some());
        others.retain(|&job| !self.is_too_late(job));
        if self.skips_held_loads {
            others.retain(|&job| !self.catalogue.has_absent_carrier(job, &self.market.request.available));
        }
        for jobs in [carried, others] {
            let (for_crews, mut jobs): (Vec<JobId>, Vec<JobId>) =
                jobs.into_iter().partition(|&job| self.catalogue.needs_crew(job));
            for job in for_crews {
                let is_kept = self.catalogue.add_crews(job, chains.get(&job))?;
                self.bid_records[job] = BidRecord { is_kept, has_crew: true, ..BidRecord::default() };
            }
            for &job in &jobs {
                let Some(chain) = chains.remove(&job) else { continue };
                let last = chain.acts().last().cloned();
                match self.catalogue.add(job, chain) {
                    Ok(()) => self.bid_records[job].is_kept = true,
                    Err(unfit) if last.is_some_and(|act| self.must_be_kept(&act)) => return Err(unfit),
                    Err(_) => {}
                }
            }
            jobs.retain(|&job| !self.bid_records[job].is_kept);
            if self.reuses_recipes {
                self.ask_for_samples(&jobs).await;
            }
            for (round, (most, is_wide)) in ROUNDS.into_iter().enumerate() {
                // Jobs that need several robots are commoner than those that need more of the world.
                if is_wide {
                    self.plan_centrally(&jobs, false);
                }
                self.ask(&jobs, most, is_wide, round == 0).await;
                self.check_fit()?;
            }
            self.plan_centrally(&jobs, true);
            self.catalogue.unload();
            self.groups = count_groups(&self.catalogue);
        }
        self.check_fit()?;
        // Fails if no job has a recipe, except in traffic: there the router still brings robots to their final places.
        let mut open = self.without_recipe();
        let Market { request, task, .. } = self.market;
        let is_hopeless = |goal: &Goal| {
            request.scope == Scope::BestEffort && request.jobs.is_site() && task.is_unmanned(&goal.lot)
        };
        open.retain(|&job| {
            let goal = &self.catalogue.goals[job];
            !self.is_too_late(job) && !goal.worth.is_optional && !is_hopeless(goal)
        });
        match open.first() {
            Some(&job)
                if open.len() == self.bid_records.len() && !self.catalogue.analysis.map.has_traffic() =>
            {
                Err(self.cause(job))
            }
            _ => Ok(()),
        }
    }

    /// Has the robots bid for a few jobs of each form, and gives the others their recipes where those work.
    async fn ask_for_samples(&mut self, jobs: &[JobId]) {
        let mut classes = self.catalogue.by_form(jobs);
        classes.retain(|class| class.len() > SAMPLES);
        let samples = Vec::from_iter(classes.iter().flat_map(|class| &class[..SAMPLES]).copied());
        for (most, _) in ROUNDS.into_iter().filter(|(_, is_wide)| !is_wide) {
            self.ask(&samples, most, false, false).await;
        }
        for (samples, others) in classes.iter().map(|class| class.split_at(SAMPLES)) {
            self.catalogue.reuse(samples, others);
        }
    }

    /// Whether a kept step still works, and is better kept by another allocator than bid for again, which would change
    /// the work of robots that the event does not concern. In traffic, only the scheduler finds good routes.
    fn must_be_kept(&self, act: &GroundAct) -> bool {
        let Market { request, model, task, .. } = self.market;
        let still_works = || kept_plan(request, model, &task.lots, &BTreeSet::new());
        !self.catalogue.analysis.is_project
            && request.uncertainty.is_none()
            && !self.catalogue.analysis.map.has_traffic()
            && self.still_works.get_or_init(still_works).acts().any(|other| other == act)
    }

    /// The robots that are asked for a job in a round: one of each class that has not answered. In a large team of few
    /// kinds, this looks at few robots.
    fn bidders(&mut self, job: JobId, most: usize, is_wide: bool, is_first: bool) -> Vec<RobotId> {
        let (analysis, goals, kinds) = (self.catalogue.analysis, self.catalogue.goals, &self.market.kinds);
        let eligible = &goals[job].eligible[..];
        debug_assert!(eligible.is_sorted(), "eligible robots are found by binary search");
        let has_recipe = self.catalogue.has_recipe(job);
        if is_wide && has_recipe || self.catalogue.included_in[job].is_some() {
            return Vec::new();
        }
        let named = goals[job].lot.objects.iter().filter_map(|object| analysis.robot(object));
        let named = named.filter(|robot| eligible.binary_search(robot).is_ok());
        let tied = Vec::from_iter(self.catalogue.carriers[job].into_iter().chain(named));
        if tied.is_empty() && is_first && self.bid_records.len() * eligible.len() <= self.small {
            return eligible.to_vec();
        }
        let may_bid = |robot: &RobotId| {
            if tied.is_empty() { eligible.binary_search(robot).is_ok() } else { tied.contains(robot) }
        };
        let is_by_kind = has_recipe || is_wide;
        let class = |catalogue: &Catalogue<'_>, robot: RobotId| {
            if is_by_kind { kinds[analysis.members[robot]] } else { catalogue.group(robot) }
        };

        let mut classes = BTreeSet::new();
        let record = &self.bid_records[job];
        let asked =
            record.bids.keys().chain(record.refusals.keys()).filter_map(|&member| analysis.robot_of(member));
        if !is_wide {
            for robot in asked.filter(may_bid).chain(self.catalogue.able(job, may_bid)) {
                classes.insert(class(&self.catalogue, robot));
                if is_by_kind && classes.len() == self.kinds {
                    return Vec::new();
                }
            }
        }

        let (first, others) = if tied.is_empty() {
            // The robots take turns, so that they plan in parallel. Those near the job come first.
            let (earlier, later) = eligible.split_at(job.0 % eligible.len().max(1));
            let mut near = Vec::from_iter(self.catalogue.robots_near(job).into_iter().filter(may_bid));
            near.sort_by_key(|robot| Some(robot) < later.first());
            (near, [later, earlier])
        } else {
            (tied.clone(), [&[][..]; 2])
        };
        let all_classes = if is_by_kind { self.kinds } else { self.groups };
        let mut chosen = Vec::new();
        // A robot that cannot get to the job says nothing about its class.
        for must_reach in [true, false] {
            for &robot in first.iter().chain(others.into_iter().flatten()) {
                if chosen.len() == most || classes.len() == all_classes {
                    return chosen;
                }
                let own = class(&self.catalogue, robot);
                if !classes.contains(&own) && (!must_reach || self.catalogue.reaches(robot, job)) {
                    classes.insert(own);
                    chosen.push(robot);
                }
            }
        }
        chosen
    }

    async fn ask(&mut self, jobs: &[JobId], most: usize, is_wide: bool, is_first: bool) {
        let mut calls: Vec<(JobId, RobotId, Excerpt)> = Vec::new();
        for &job in jobs {
            for robot in self.bidders(job, most, is_wide, is_first) {
                calls.push((job, robot, self.catalogue.excerpt(job, &[robot], is_wide)));
            }
        }
        let bids = self.send(calls.iter().map(|(_, robot, excerpt)| (*robot, excerpt)).collect()).await;
        let analysis = self.catalogue.analysis;
        let goals = self.catalogue.goals;
        for ((job, robot, excerpt), bid) in calls.into_iter().zip(bids) {
            let record = &mut self.bid_records[job];
            let member = analysis.members[robot];
            match bid.and_then(|acts| {
                Chain::of(analysis, &excerpt, &goals[job], &acts)
                    .ok_or_else(|| "its plan is not valid".to_owned())
            }) {
                Ok(chain) => {
                    record.refusals.remove(&member);
                    // Rounded, since the ticks between dependent steps are not part of a bid.
                    record.bids.insert(
                        member,
                        (chain.acts().cloned().collect(), (chain.cost * 10.0).round() / 10.0),
                    );
                    self.enter(job, chain);
                }
                Err(why) => drop(record.refusals.insert(member, why)),
            }
        }
    }

    fn enter(&mut self, job: JobId, chain: Chain) {
        match self.catalogue.add(job, chain) {
            Ok(()) => drop(self.unfit.remove(&job)),
            Err(Unfit::NoMode { .. })
                if self.market.task.deadline(&self.catalogue.goals[job].lot).is_some()
                    || self.catalogue.analysis.model.has_shifts() =>
            {
                self.without_time.insert(job);
            }
            Err(unfit) if !self.catalogue.has_recipe(job) => drop(self.unfit.insert(job, unfit)),
            Err(_) => {}
        }
    }

    async fn send(&mut self, calls: Vec<(RobotId, &Excerpt)>) -> Vec<Result<Vec<GroundAct>, String>> {
        let market = self.market;
        let members = &self.catalogue.analysis.members;
        self.asked.extend(calls.iter().map(|call| call.0));
        let call = |at: usize| {
            let (robot, excerpt) = calls[at];
            let mut terms = market.terms(members[robot], &excerpt.problem);
            terms.reserve = false;
            terms.outline = excerpt.outline.clone();
            terms.effects.extend(excerpt.effects.iter().cloned());
            Ok(terms.call(&excerpt.problem))
        };
        market.exchange_calls(&Vec::from_iter(calls.iter().map(|call| members[call.0])), call).await
    }

    /// Plans the jobs without a recipe for several robots together.
    fn plan_centrally(&mut self, jobs: &[JobId], is_wide: bool) {
        // Goals tend to be listed in the order of work, and a later one may include the earlier.
        for &job in jobs.iter().rev() {
            if self.check_fit().is_err() {
                return;
            } else if self.catalogue.has_recipe(job) || self.unfit.contains_key(&job) || self.is_too_late(job)
            {
                continue;
            }
            let (each, all) = self.catalogue.coalitions(job);
            each.iter().for_each(|robots| self.plan_for(job, robots, is_wide));
            if !self.catalogue.has_recipe(job) && all.len() > 1 && each.len() != 1 {
                self.plan_for(job, &all, is_wide);
            }
        }
    }

    fn plan_for(&mut self, job: JobId, robots: &[RobotId], is_wide: bool) {
        let market = self.market;
        let analysis = self.catalogue.analysis;
        let excerpt = self.catalogue.excerpt(job, robots, is_wide);
        let members: Vec<usize> = robots.iter().map(|&robot| analysis.members[robot]).collect();
        let (mut domain, skills) = market.model.joint_in(&members, &excerpt.problem);
        price(&mut domain, &market.model.objective.by_name());
        excerpt.apply(&mut domain);
        let mut problem = excerpt.problem.clone();
        problem.init.extend(skills.into_iter().map(Init::Fact));
        problem.metric = minimise_time(&mut domain);
        let time_limit = market.model.time_limit;
        let grounding = GroundLimits { instances: INSTANCES, ..time_limit.for_grounding(market.task.cancel) };
        let Ok(task) = lamma_planner::ground(&domain, &problem, &grounding) else { return };
        let limits =
            Limits { expansions: Some(market.expansions), time: time_limit.left(), ..Limits::default() };
        if let Outcome::Found(plan) =
            lamma_planner::solve(&task, &SearchOptions::default(), &limits, market.task.cancel)
            && let Some(chain) = Chain::of(analysis, &excerpt, &self.catalogue.goals[job], &plan.acts)
        {
            self.central.insert(job);
            self.enter(job, chain);
        }
    }

    fn frame(&mut self, lots: &[usize], ending: &[usize]) -> Result<Frame, Unfit> {
        let market = self.market;
        let analysis = self.catalogue.analysis;
        let ready = |member: &usize| {
            let running = market.request.busy_for.get(member).copied().unwrap_or(0.0);
            analysis.map.clock.ticks(market.draft.free(*member).max(running))
        };
        let ready = Vec::from_iter(analysis.members.iter().map(ready));
        let (mut ends, mut homeward) = (vec![None; analysis.members.len()], Vec::new());
        for (robot, place) in ending.iter().flat_map(|&lot| analysis.ends(&market.task.lots[lot])) {
            // Any other final place that is out of reach, or taken, is left to the sequential auction, which reports why.
            let is_taken = analysis.map.room.contains_key(&place) && ends.contains(&Some(place));
            if !is_taken && self.catalogue.can_end_at(robot, place, ready[robot]) {
                ends[robot].get_or_insert(place);
            } else if !is_taken && market.request.scope == Scope::BestEffort && market.model.has_shifts() {
                homeward.push((robot, place));
            }
        }
        let request = market.request;
        let deadlines = crate::mission::bans::deadlines(&market.request.bans);
        let deadline = |&lot: &usize| {
            let goal = &request.subgoals[market.task.lots[lot].subgoal].goal;
            let own = deadlines.iter().filter(|(_, due)| due == goal);
            own.map(|(time, _)| analysis.map.clock.ticks(time - request.now)).min()
        };
        let urgency = |goal: &Goal| {
            let Urgency { priority, due } = market.task.urgency(&goal.lot);
            (
                priority,
                due.map(|time| analysis.map.clock.ticks((time + Urgency::GRACE - request.now).max(0.0))),
            )
        };
        let ending = Vec::from_iter(ending.iter().map(|&lot| &market.task.lots[lot]));
        Ok(Frame {
            is_final: is_unrouted(request, analysis) && !request.is_provisional(),
            order: self.catalogue.order(),
            worths: self.catalogue.worths(),
            urgencies: self.catalogue.goals.iter().map(urgency).collect(),
            follows: Vec::new(),
            changeovers: self.catalogue.changeovers()?,
            reserves: Reserves::new(analysis, &mut self.catalogue.paths, &ending, request),
            ready,
            ends,
            homeward,
            repair: Repair::Extend,
            spread: request.spread,
            to_beat: request.to_beat.map(|time| analysis.map.clock.ticks(time)),
            deadlines: lots.iter().map(deadline).collect(),
            kept_first: market.request.scope == Scope::Everything,
            is_assigned: request.allocator.is_some(),
            turns: Vec::new(),
        })
    }

    /// Asks the winners to plan their own parts: each subjob of a centrally planned job, and the first subjob or
    /// journey of a robot that has had no call. Returns whether all found a plan.
    async fn confirm(&mut self, solution: &Solution) -> bool {
        let mut calls: Vec<Confirmation> = Vec::new();
        let mut busy = BTreeSet::new();
        for &(id, robot) in solution.subjobs.iter().filter(|(id, _)| !self.bid_records[id.job].is_kept) {
            busy.insert(robot);
            if self.central.contains(&id.job) || !self.asked.contains(&robot) {
                let call = self.catalogue.confirmation(id.job, id.recipe, id.subjob, robot);
                self.asked.extend(call.as_ref().map(|call| call.robot));
                calls.extend(call);
            }
        }
        for (robot, &target) in
            RobotId::each(&solution.targets).filter(|(robot, _)| !self.asked.contains(robot))
        {
            let is_new = busy.contains(&robot) || self.market.request.kept.is_empty();
            let target = target.filter(|_| {
                is_new && (busy.contains(&robot) || target != self.catalogue.analysis.map.starts[robot])
            });
            calls.extend(target.map(|place| self.catalogue.journey(robot, place)));
        }
        let bids = self.send(calls.iter().map(|call| (call.robot, &call.excerpt)).collect()).await;
        bids.iter().all(Result::is_ok)
    }
}
