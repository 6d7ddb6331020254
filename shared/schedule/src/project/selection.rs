//! Chooses the jobs where time is short: as many required ones as possible, and then the greatest reward.
//!
//! Every timetable here is on time. A round removes some jobs, and offers their time to them and to jobs that are left out.
//! A job is placed together with those before it, or not at all.

use super::aim::Prices;
use super::model::Project;
use super::search::{STOP_INTERVAL, Search, Tier};
use super::timetable::Timetable;
use crate::ids::JobId;
use crate::problem::{Loss, Time, Worth};

/// The most of the effort that a selection takes.
const SHARE: f64 = 0.8;
/// A small project gets several coolings instead of a long one.
const COOLINGS: usize = 3;
/// The first and the last temperature, as shares of the mean value of a job.
const HOT: f64 = 0.7;
const COLD: f64 = 0.08;
/// Time that is used leaves less room for further jobs. The mean time of a job counts as this share of its value.
const ROOM: f64 = 0.5;
/// The most jobs that a round sets out to remove. It takes more than for the makespan to move a route to other jobs.
const MOST_REMOVED: usize = 16;
/// The most jobs that are left out and get a try in a round. Each is the nearest to a removed job of so many drawn ones.
const MOST_OFFERED: usize = 20;
const DRAWN: usize = 4;

/// What is chosen among, and the buffers of a round.
#[derive(Default)]
struct Selection {
    /// The jobs that are worth adding for their own sake, and by job what it counts for.
    wanted: Vec<JobId>,
    values: Vec<f64>,
    /// Those of them that the current timetable leaves out.
    left_out: Vec<JobId>,
    /// The jobs of a round, each with its rank.
    offered: Vec<(f64, JobId)>,
    /// A job, and the jobs before it that are not placed. Each comes after those that it waits for.
    bundle: Vec<JobId>,
}

impl Search<'_> {
    /// Adds and exchanges jobs. Returns the share of the effort that it has spent.
    pub fn select(&mut self, tier: Tier) -> f64 {
        let mut selection = self.selection(tier);
        let (work, rounds) = self.effort_for(self.open_jobs().filter(|&job| !self.is_kept(job)).count());
        let begun = self.inserter.work();
        self.fill(&mut selection);
        for _ in 0..COOLINGS {
            let left = SHARE * work - (self.inserter.work() - begun) as f64;
            if left > 0.1 * SHARE * work {
                self.cool(&mut selection, left, rounds);
            }
        }
        self.fill(&mut selection);
        // A small project is limited by its rounds, and spends little of its work.
        (self.inserter.work() - begun) as f64 / work.max(1.0)
    }

    /// Adds every job that fits as things are.
    pub fn fill_up(&mut self) {
        self.fill(&mut self.selection(Tier::All));
    }

    /// For each job: whether it fits into a timetable that has no others. The search must have placed none.
    pub fn fit_alone(&mut self, jobs: &[JobId]) -> Vec<bool> {
        let project = self.project;
        for job in JobId::all(project.jobs.len()) {
            self.inserter.give_up(project, &mut self.best, job);
        }
        self.inserter.is_thorough = true;
        let (mut selection, mut timetable, mut fits) =
            (Selection::default(), Timetable::default(), Vec::new());
        for &job in jobs {
            if self.is_impossible[job] {
                fits.push(false);
                continue;
            }
            timetable.adopt(&self.best);
            self.inserter.time(project, &mut timetable, true);
            let prices = Prices::on_time(project, &mut self.random);
            for is_first_last in [false, true] {
                self.add(&mut selection, &mut timetable, (job, is_first_last), prices);
            }
            fits.push(timetable.has(project, job));
        }
        fits
    }

    fn is_kept(&self, job: JobId) -> bool {
        self.is_fixed[job] && self.best.has(self.project, job)
    }

    fn selection(&self, tier: Tier) -> Selection {
        let jobs = &self.project.problem.jobs;
        let rewards: f64 = jobs.iter().map(|job| job.worth.reward).sum();
        let value = |worth: Worth| match (tier, worth.is_optional) {
            (Tier::Required, is_optional) => f64::from(!is_optional) + worth.precedence,
            (Tier::All, true) => worth.reward,
            (Tier::All, false) => (2.0 * rewards + 1.0) * (1.0 + worth.precedence),
        };
        let values = Vec::from_iter(jobs.iter().map(|job| value(job.worth)));
        let wanted = self.open_jobs().filter(|&job| values[job] > 0.0).collect();
        Selection { wanted, values, ..Selection::default() }
    }

    /// Tries each job that is left out once, the most valuable for its time first.
    fn fill(&mut self, selection: &mut Selection) {
        let project = self.project;
        let mut timetable = std::mem::take(&mut self.best);
        self.inserter.time(project, &mut timetable, true);
        let mut jobs = selection.wanted.clone();
        jobs.sort_by(|&a, &b| self.density(selection, b).total_cmp(&self.density(selection, a)));
        self.inserter.is_thorough = true;
        for job in jobs {
            let prices = Prices::on_time(project, &mut self.random);
            for is_first_last in [false, true] {
                self.add(selection, &mut timetable, (job, is_first_last), prices);
            }
        }
        self.inserter.is_thorough = false;
        self.best = timetable;
        self.note_movable();
    }

    fn density(&self, selection: &Selection, job: JobId) -> f64 {
        let (project, spec) = (self.project, &self.project.jobs[job]);
        let work: Time = project.nodes[spec.nodes.clone()].iter().map(|node| node.duration).sum();
        let seats = &spec.variants[0].seats;
        let way = 0.25 / project.travel_of(seats[0][0].agent).distance_per_tick;
        selection.values[job] / ((work as f64 + way) * seats.len() as f64)
    }

    /// What a timetable forgoes, the sum of those jobs' values, and the robots' time on the way and at work.
    fn measure(&self, selection: &Selection, timetable: &Timetable) -> (Loss, f64, Time) {
        let project = self.project;
        let left_out = || selection.wanted.iter().copied().filter(|&job| !timetable.has(project, job));
        let mut time: Time = timetable.routes[..project.robots()].iter().map(|route| route.on_the_way).sum();
        for slot in &timetable.slots[..project.nodes.len()] {
            time += slot.duration * slot.filled as Time;
        }
        (project.problem.loss(left_out()), left_out().map(|job| selection.values[job]).sum(), time)
    }

    fn cool(&mut self, selection: &mut Selection, work: f64, rounds: f64) {
        let project = self.project;
        let (mut current, mut candidate) = (Timetable::default(), Timetable::default());
        current.adopt(&self.best);
        current.find_tails(project);
        self.survey(selection, &current);
        let (loss, value, time) = self.measure(selection, &current);
        let is_optional = |job: &&JobId| project.problem.jobs[**job].worth.is_optional;
        let rewards =
            Vec::from_iter(selection.wanted.iter().filter(is_optional).map(|&job| selection.values[job]));
        let mean = if rewards.is_empty() { 1.0 } else { rewards.iter().sum::<f64>() / rewards.len() as f64 };
        let placed = selection.wanted.len() - selection.left_out.len();
        let per_tick = ROOM * mean * placed as f64 / time.max(1) as f64;
        let (mut least, mut guide) = ((loss, time), value + per_tick * time as f64);
        let begun = self.inserter.work();
        for round in 0_u64.. {
            let progress = (round as f64 / rounds).max((self.inserter.work() - begun) as f64 / work);
            if progress >= 1.0
                || selection.left_out.is_empty()
                || self.ruin.jobs() == 0
                || round % STOP_INTERVAL == 0 && (self.effort.stop)()
            {
                break;
            }
            candidate.adopt(&current);
            if !self.exchange(selection, &mut candidate) {
                continue;
            }
            let (loss, value, time) = self.measure(selection, &candidate);
            if (loss, time) < least {
                least = (loss, time);
                self.best.adopt(&candidate);
            }
            let (own, temperature) =
                (value + per_tick * time as f64, mean * HOT * (COLD / HOT).powf(progress));
            if own < guide + self.random.tolerance(temperature) || value == 0.0 {
                guide = own;
                std::mem::swap(&mut current, &mut candidate);
                self.survey(selection, &current);
            }
        }
    }

    /// Notes which jobs the next rounds can remove, and which they can add.
    fn survey(&mut self, selection: &mut Selection, timetable: &Timetable) {
        let Search { project, ruin, is_fixed, .. } = self;
        ruin.keep_to(
            project,
            JobId::all(project.jobs.len()).filter(|&job| !is_fixed[job] && timetable.has(project, job)),
        );
        selection.left_out.clear();
        selection.left_out.extend(selection.wanted.iter().filter(|&&job| !timetable.has(project, job)));
    }

    /// One round. Says whether the timetable is valid afterwards. It needs and keeps the starts and the tails.
    fn exchange(&mut self, selection: &mut Selection, timetable: &mut Timetable) -> bool {
        let project = self.project;
        let prices = Prices::on_time(project, &mut self.random);
        self.ruin.choose(project, timetable, MOST_REMOVED, false, &mut self.random);
        self.offer(selection, timetable);
        let removed = std::mem::take(&mut self.ruin.removed);
        self.inserter.remove(project, timetable, &removed);
        // Only a job that a placed one waits for keeps its claim on the timetable.
        let is_awaited =
            |job: &&JobId| project.jobs[**job].dependants.iter().any(|&it| timetable.has(project, it));
        let mut awaited = std::mem::take(&mut selection.bundle);
        awaited.clear();
        awaited.extend(removed.iter().filter(is_awaited));
        add_missing_predecessors(project, timetable, &mut awaited);
        for &job in removed.iter().filter(|job| !awaited.contains(job)) {
            timetable.give_up(project, job);
        }
        self.inserter.time(project, timetable, true);
        let fits = awaited
            .iter()
            .all(|&job| self.inserter.insert_on_time(project, timetable, job, prices, &mut self.random));
        (selection.bundle, self.ruin.removed) = (awaited, removed);
        // Giving up the jobs after one that no longer fits would seldom pay.
        if !fits {
            return false;
        }
        for index in 0..selection.offered.len() {
            let (job, is_first_last) = (selection.offered[index].1, self.random.one_in(2));
            self.add(selection, timetable, (job, is_first_last), prices);
        }
        let earlier = self.ruin.removed.iter().flat_map(|&job| &project.problem.jobs[job].after).copied();
        if self.inserter.give_up_needless(project, timetable, earlier) {
            self.inserter.time(project, timetable, true);
        }
        // Removing a job can move a recharge or a changeover to a worse time.
        timetable.totals.lateness == 0 && timetable.faults() == 0
    }

    /// Lists the removed jobs and some that are left out, in the order in which a round tries them.
    fn offer(&mut self, selection: &mut Selection, timetable: &Timetable) {
        let (project, removed) = (self.project, &self.ruin.removed);
        let site = |job: JobId| project.stages[project.jobs[job].variants[0].seats[0][0].stage].spec.site;
        selection.offered.clear();
        selection.offered.extend(removed.iter().map(|&job| (1.0, job)));
        let count = 1 + self.random.below(MOST_OFFERED.min(4 * removed.len()).max(1));
        // In some rounds the new jobs go first, or they could never displace a more valuable one.
        let bias = self.random.pick(&[1.0, 1.0, 2.0, 10.0]);
        for _ in 0..count {
            let near = self.random.pick(removed);
            let slot = &timetable.slots[project.jobs[near].nodes.start];
            let seat = &timetable.seats[slot.first_seat];
            let distance = |&job: &JobId| {
                let node = &project.nodes[project.jobs[job].nodes.start];
                let outside = (node.earliest - slot.end).max(slot.start - node.due).max(0);
                project.travel_of(seat.agent).from(seat.site, site(job)) + outside
            };
            let draws = 1 + self.random.below(DRAWN * DRAWN);
            let drawn = (0..draws.min(1 + selection.left_out.len() / DRAWN))
                .map(|_| self.random.pick(&selection.left_out));
            if let Some(job) =
                drawn.min_by_key(distance).filter(|job| selection.offered.iter().all(|it| it.1 != *job))
            {
                selection.offered.push((bias, job));
            }
        }
        let rule = self.random.below(4);
        for index in 0..selection.offered.len() {
            let (bias, job) = selection.offered[index];
            let is_required = !project.problem.jobs[job].worth.is_optional;
            let rank = match rule {
                0 => selection.values[job],
                1 => self.density(selection, job),
                2 => 1.0 / (1 + project.nodes[project.jobs[job].nodes.end - 1].due) as f64,
                _ => self.random.unit(),
            };
            let noise = 1.0 + 0.5 * self.random.unit();
            selection.offered[index].0 = bias * rank * noise * if is_required { 1e12 } else { 1.0 };
        }
        selection.offered.retain(|&(_, job)| selection.values[job] > 0.0);
        selection.offered.sort_unstable_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(&b.1)));
    }

    /// Places a job and those before it if all of them fit, in their order or else the first last.
    fn add(
        &mut self,
        selection: &mut Selection,
        timetable: &mut Timetable,
        (job, is_first_last): (JobId, bool),
        prices: Prices,
    ) {
        let (project, bundle) = (self.project, &mut selection.bundle);
        if timetable.has(project, job) {
            return;
        }
        bundle.clear();
        bundle.push(job);
        add_missing_predecessors(project, timetable, bundle);
        bundle.iter().for_each(|&job| timetable.take_up(project, job));
        // Most jobs do not fit, and this finds out without placing those before them.
        let mut fits =
            bundle.len() == 1 || self.inserter.may_fit(project, timetable, job, prices, &mut self.random);
        if fits && bundle.len() > 1 {
            self.inserter.time(project, timetable, true);
            if is_first_last {
                bundle.reverse();
            }
        }
        let is_timed = bundle.len() == 1 || !fits;
        for &job in bundle.iter() {
            fits = fits && self.inserter.insert_on_time(project, timetable, job, prices, &mut self.random);
        }
        if fits {
            return;
        }
        for &job in bundle.iter() {
            self.inserter.give_up(project, timetable, job);
        }
        if !is_timed {
            self.inserter.time(project, timetable, true);
        }
    }
}

/// Adds the jobs before these that are not placed, and sorts all so that each comes after those that it waits for.
fn add_missing_predecessors(project: &Project<'_>, timetable: &Timetable, jobs: &mut Vec<JobId>) {
    let mut next = 0;
    while let Some(&later) = jobs.get(next) {
        for &first in &project.problem.jobs[later].after {
            if !timetable.has(project, first) && !jobs.contains(&first) {
                jobs.push(first);
            }
        }
        next += 1;
    }
    jobs.sort_unstable_by_key(|&job| timetable.slots[project.jobs[job].nodes.start].position);
}
