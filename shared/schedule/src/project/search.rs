//! The steps of the search: a first schedule of the required jobs, annealing for an aim, and leaving out what stays late.

use super::aim::{Aim, Score};
use super::insertion::Inserter;
use super::kept::{Kept, of_schedule, of_timetable};
use super::model::Project;
use super::ruin::{Order, Ruin};
use super::timetable::{Preference, Timetable};
use crate::Random;
use crate::effort::Effort;
use crate::ids::JobId;
use crate::problem::{NEVER, Time};
use crate::schedule::{NoSchedule, Schedule};

/// The default work for a hundred jobs, in nodes of a pass over the list, and how it grows with the jobs.
const WORK: f64 = 1.15e8;
const GROWTH: f64 = 0.72;
/// It grows no further than this, since a larger timetable is also slower to pass over.
const MOST_WORK: f64 = 1e9;
/// A cooling has at most so many rounds for each pair of jobs. A small project gets several coolings instead of a long one.
const ROUNDS_PER_PAIR: f64 = 40.0;
const COOLINGS: usize = 4;
/// The share of the effort that goes into travel and the jobs' ends, and the share of the temperature there.
const POLISH: f64 = 0.12;
const POLISH_HEAT: f64 = 0.1;
/// Another search's schedule is replaced if polishing brings its sum below this share.
const WORTHWHILE: f64 = 0.995;
/// Up to so many late jobs are worth a further search.
pub(super) const FEW_LATE: usize = 5;
/// If a greater share of the jobs is late in the first schedule, penalties would only spread the lateness.
const OVERLOADED: f64 = 0.4;
/// The first and the last temperature, as shares of one seat's part in the objective.
const HOT: f64 = 0.18;
const COLD: f64 = 0.035;
/// The share of these in a search that starts from an earlier schedule, which it would otherwise melt.
const WARM: f64 = 0.4;
/// The most jobs that a round sets out to remove.
const MOST_REMOVED: usize = 10;
/// Rounds between two looks at whether to stop.
pub(super) const STOP_INTERVAL: u64 = 16;

/// The jobs that a selection may add.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Tier {
    Required,
    All,
}

pub(super) struct Search<'a> {
    pub project: &'a Project<'a>,
    pub effort: Effort<'a>,
    pub random: Random,
    pub inserter: Inserter,
    pub ruin: Ruin,
    /// By job: whether it is kept from the initial routes, and whether no schedule can have it.
    pub is_fixed: Vec<bool>,
    pub is_impossible: Vec<bool>,
    /// Whether it has started from an earlier schedule, whose jobs may all move.
    pub is_warm: bool,
    /// It has its starts.
    pub best: Timetable,
}

/// Whether many jobs are late in a first schedule.
pub(super) fn is_overloaded<'a>(project: &'a Project<'a>, effort: Effort<'a>) -> bool {
    let mut search = Search::new(project, Kept::new(), effort);
    search.construct(&Aim::Makespan);
    search.is_overloaded()
}

/// Polishes another search's schedule. `None` unless that improves it: its order on the chargers may have been better.
pub(super) fn polish<'a>(
    project: &'a Project<'a>,
    schedule: &Schedule,
    effort: Effort<'a>,
) -> Option<Timetable> {
    let mut search = Search::new(project, of_schedule(project, schedule), effort);
    search.inserter.time(project, &mut search.best, false);
    let is_same = !search.is_fixed.contains(&false) && search.best.totals.makespan <= schedule.makespan;
    let aim = Aim::polish(project, &search.best);
    let before = Some(aim.score(project, &search.best)).filter(|score| is_same && score.is_feasible())?;
    search.is_fixed.fill(false);
    search.note_movable();
    search.polish(1.0);
    (aim.score(project, &search.best).guide < WORTHWHILE * before.guide).then_some(search.best)
}

/// It ends with its work or its rounds, or with a feasible makespan that meets the bound.
#[derive(Clone, Copy)]
struct Cooling {
    work: f64,
    rounds: f64,
    heat: f64,
    bound: Time,
}

impl<'a> Search<'a> {
    pub fn new(project: &'a Project<'a>, kept: Kept, effort: Effort<'a>) -> Self {
        let mut rank = vec![0; project.nodes.len()];
        for (own, &(node, _)) in (1..).zip(&kept) {
            rank[node] = own;
        }
        let mut search = Search {
            project,
            effort,
            random: Random::new(effort.seed),
            inserter: Inserter::default(),
            ruin: Ruin::default(),
            is_fixed: vec![false; project.jobs.len()],
            is_impossible: vec![false; project.jobs.len()],
            is_warm: false,
            best: Timetable::new(project, &rank),
        };
        let mut is_listed = vec![false; project.nodes.len()];
        for &node in &search.best.order {
            is_listed[node] = true;
        }
        for (node, fit) in kept.into_iter().filter(|&(node, _)| is_listed[node]) {
            search.is_fixed[project.nodes[node].job] = true;
            search.best.seat(project, node, fit, Preference::IfShortest);
        }
        for agent in 0..project.agents.len() {
            search.inserter.ways.plan(project, &mut search.best, agent);
        }
        for (job, spec) in JobId::each(&project.jobs) {
            if spec.nodes.is_empty() || !is_listed[spec.nodes.start] {
                search.rule_out(job);
            }
        }
        search
    }

    /// Lets all jobs move, and takes up again those that only the fixed ones have ruled out.
    pub fn warmed(self, effort: Effort<'a>) -> Self {
        let mut search = Search::new(self.project, of_timetable(&self.best), effort);
        search.is_fixed.fill(false);
        Search { is_warm: true, ..search }
    }

    /// Leaves out a job and those that come after it, for good.
    fn rule_out(&mut self, job: JobId) {
        let project = self.project;
        let mut open = vec![job];
        while let Some(job) = open.pop() {
            if !std::mem::replace(&mut self.is_impossible[job], true) {
                self.inserter.give_up(project, &mut self.best, job);
                open.extend(&project.jobs[job].dependants);
            }
        }
    }

    /// The jobs that some schedule may have.
    pub fn open_jobs(&self) -> impl Iterator<Item = JobId> {
        JobId::all(self.project.jobs.len()).filter(|&job| !self.is_impossible[job])
    }

    /// By job: whether it is required, or comes before one that is.
    pub fn needed(&self) -> Vec<bool> {
        let jobs = &self.project.problem.jobs;
        let mut is_needed = vec![false; jobs.len()];
        let mut open = Vec::from_iter(self.open_jobs().filter(|&job| !jobs[job].worth.is_optional));
        while let Some(job) = open.pop() {
            if !std::mem::replace(&mut is_needed[job], true) {
                open.extend(&jobs[job].after);
            }
        }
        is_needed
    }

    /// Lets the rounds remove the placed jobs that are not fixed.
    pub fn note_movable(&mut self) {
        let Search { project, best, is_fixed, ruin, .. } = self;
        ruin.keep_to(
            project,
            JobId::all(project.jobs.len()).filter(|&job| !is_fixed[job] && best.has(project, job)),
        );
    }

    pub fn late_jobs(&self) -> usize {
        (0..self.best.slots.len()).filter(|&node| self.best.is_late(self.project, node)).count()
    }

    pub fn is_overloaded(&self) -> bool {
        let with_deadlines =
            self.best.slots.iter().filter(|slot| slot.filled > 0 && slot.due < NEVER).count();
        self.late_jobs() > FEW_LATE.max((OVERLOADED * with_deadlines as f64) as usize)
    }

    /// Inserts every needed job that is not placed. Returns a lower bound of the makespan.
    pub fn construct(&mut self, aim: &Aim) -> Time {
        let (project, is_needed) = (self.project, self.needed());
        for job in JobId::all(project.jobs.len()).filter(|&job| !is_needed[job]) {
            if !self.best.has(project, job) {
                self.inserter.give_up(project, &mut self.best, job);
            }
        }
        self.inserter.time(project, &mut self.best, true);
        let bound = self.best.slots.iter().map(|slot| slot.end).max().unwrap_or(0);
        let mut work = 0;
        for node in project.nodes.iter().filter(|node| is_needed[node.job]) {
            work += node.duration * project.jobs[node.job].variants[0].seats.len() as Time;
        }
        // Travel is expected to add half as much again.
        let prices = aim.prices(bound.max(3 * work / (2 * project.robots().max(1) as Time)));
        self.ruin.removed =
            self.open_jobs().filter(|&job| is_needed[job] && !self.best.has(project, job)).collect();
        self.ruin.sort(project, &self.best, Some(Order::LeastSlackFirst), &mut self.random);
        for job in std::mem::take(&mut self.ruin.removed) {
            if !self.is_impossible[job]
                && !self.inserter.insert(project, &mut self.best, job, prices, &mut self.random)
            {
                self.rule_out(job);
            }
        }
        self.inserter.give_up_needless(project, &mut self.best, JobId::all(project.jobs.len()));
        self.note_movable();
        self.inserter.time(project, &mut self.best, false);
        if self.is_impossible.contains(&true) || project.has_urgency { 0 } else { bound }
    }

    /// Anneals for the aim with a share of the effort, or until a schedule that is on time meets the bound.
    pub fn improve(&mut self, aim: &Aim, bound: Time, share: f64) {
        let whole = Cooling { bound, ..self.cooling(aim, share) };
        let until = self.inserter.work() as f64 + (1.0 - POLISH) * whole.work;
        for _ in 0..COOLINGS {
            let work = until - self.inserter.work() as f64;
            // A cooling on the last crumbs of the effort would end where it has begun.
            if work > POLISH * whole.work {
                self.anneal(aim, Cooling { work, ..whole });
            }
        }
    }

    /// The default work and rounds for so many jobs.
    pub fn effort_for(&self, jobs: usize) -> (f64, f64) {
        let (factor, jobs) = (self.effort.factor, jobs as f64);
        (factor * (WORK * (jobs / 100.0).powf(GROWTH)).min(MOST_WORK), factor * ROUNDS_PER_PAIR * jobs * jobs)
    }

    /// A cooling with a share of the effort.
    fn cooling(&self, aim: &Aim, share: f64) -> Cooling {
        let (project, best) = (self.project, &self.best);
        let placed = || {
            best.slots[..project.nodes.len()].iter().zip(&project.nodes).filter(|(slot, _)| slot.filled > 0)
        };
        let seats: usize = placed().map(|(slot, _)| slot.filled).sum();
        let objective = match aim {
            Aim::Makespan => best.totals.makespan as f64 * (project.robots() as f64).sqrt(),
            Aim::Sum { .. } => {
                let on_the_way: Time = best.routes.iter().map(|route| route.on_the_way).sum();
                (on_the_way + placed().map(|(_, node)| node.duration).sum::<Time>()) as f64
            }
        };
        let (work, rounds) = self.effort_for(self.ruin.jobs());
        Cooling {
            work: share * work,
            rounds: share * rounds,
            heat: objective / seats.max(1) as f64 * if self.is_warm { WARM } else { 1.0 },
            bound: 0,
        }
    }

    pub fn polish(&mut self, share: f64) {
        let whole = self.cooling(&Aim::Makespan, share);
        let cooling = Cooling { work: POLISH * whole.work, heat: POLISH_HEAT * whole.heat, ..whole };
        self.anneal(&Aim::polish(self.project, &self.best), cooling);
    }

    fn anneal(&mut self, aim: &Aim, cooling: Cooling) {
        let project = self.project;
        let (mut current, mut candidate) = (Timetable::default(), Timetable::default());
        current.adopt(&self.best);
        current.find_tails(project);
        let mut least = aim.score(project, &self.best);
        let (mut guide, begun) = (least.guide, self.inserter.work());
        for round in (0_u64..).take_while(|_| cooling.rounds > 0.0) {
            let spent = (self.inserter.work() - begun) as f64;
            let progress = (round as f64 / cooling.rounds).max(spent / cooling.work);
            let is_optimal =
                least.is_feasible() && least.haste == 0 && self.best.totals.makespan <= cooling.bound;
            if progress >= 1.0
                || is_optimal
                || self.ruin.jobs() == 0
                || round % STOP_INTERVAL == 0 && (self.effort.stop)()
            {
                break;
            }
            candidate.adopt(&current);
            let Some(score) = self.round(aim, &mut candidate) else { continue };
            if score < least {
                least = score;
                self.best.adopt(&candidate);
            }
            let temperature = cooling.heat * HOT * (COLD / HOT).powf(progress);
            if score.guide < guide + self.random.tolerance(temperature) {
                guide = score.guide;
                std::mem::swap(&mut current, &mut candidate);
                current.find_tails(project);
            }
        }
    }

    /// Removes some jobs and inserts them again. `None` if one of them fits nowhere.
    fn round(&mut self, aim: &Aim, timetable: &mut Timetable) -> Option<Score> {
        let Search { project, random, inserter, ruin, best, .. } = self;
        let prices = aim.drawn_prices(timetable.totals.makespan.min(best.totals.makespan), random);
        ruin.choose(project, timetable, MOST_REMOVED, matches!(aim, Aim::Makespan), random);
        ruin.sort(project, timetable, None, random);
        inserter.remove(project, timetable, &ruin.removed);
        for &job in &ruin.removed {
            inserter.insert(project, timetable, job, prices, random).then_some(())?;
        }
        inserter.time(project, timetable, false);
        Some(aim.score(project, timetable))
    }

    /// Leaves out the first late job, or the last job of a late robot, until the others are on time.
    pub fn leave_out_late_jobs(&mut self, aim: &Aim) -> Result<(), NoSchedule> {
        let project = self.project;
        while !aim.score(project, &self.best).is_feasible() {
            let best = &self.best;
            // Leaving out kept jobs would be a poor repair. The caller tries again without keeping them.
            if best.faults() > 0
                || JobId::all(project.jobs.len()).any(|job| self.is_fixed[job] && best.has(project, job))
            {
                return Err(NoSchedule::ImpossibleRoute);
            }
            let is_late = |&node: &usize| best.is_late(project, node);
            let finishes = (0..project.robots()).map(|robot| project.origin_node(robot) + 1);
            let late = best.order.iter().copied().chain(finishes).find(is_late).ok_or(NoSchedule::Late)?;
            let last = || project.nodes.get(best.seats[best.slots[late].first_seat].previous_node);
            let job = project.nodes.get(late).or_else(last).ok_or(NoSchedule::ImpossibleRoute)?.job;
            self.inserter.give_up(project, &mut self.best, job);
            self.inserter.time(project, &mut self.best, false);
        }
        self.inserter.give_up_needless(project, &mut self.best, JobId::all(project.jobs.len()));
        self.inserter.time(project, &mut self.best, false);
        self.note_movable();
        Ok(())
    }
}
