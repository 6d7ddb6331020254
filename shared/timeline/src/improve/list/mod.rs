//! List scheduling by patterns, for jobs in which several robots or machines take turns.
//!
//! Insertion plans a whole job at once, so its robots wait for each other, and it finds nothing where its rules for
//! bringing conditions about end. Here one job of each kind is solved once, by insertion or else by the general planner,
//! and its pattern serves the others. All jobs then advance segment by segment in the order of time, each with the robots
//! that are ready first. A hill climber varies the priority rule from pass to pass.

mod library;
mod pass;
mod policy;
mod run;
mod targets;

use lamma_roadmap::Random;

use super::construct::{BY_BIDS, offers};
use super::{Editor, Incumbent};
use crate::ids::{JobId, Map, Set};
use crate::pattern::progress::Claims;
use crate::plan::Work;
use crate::plan::retime::Spacing;
use crate::value::NEVER;
use library::{Library, Teacher};
use pass::{Pass, Users};
use policy::{Lessons, Policy};
use run::Shop;
use targets::{Target, likely_users, targets};

/// The search ends after so many passes in a row that have not reached the goal, unless one has before.
const MOST_FAILURES: usize = 6;
/// So many patterns of each kind are tried before the rule is varied.
const FIRST_PATTERNS: usize = 7;
/// A pass may take so many times the effort of the cheapest one with a plan, or of the costliest, and this much more.
const TIMES_CHEAPEST: u64 = 8;
const TIMES_COSTLIEST: u64 = 2;
const LEAST_PASS: u64 = 1_000_000;
const COSTLY_PASS: u64 = 10_000_000;
/// What a pass counts as, beside its searches.
const PER_PASS: u64 = 1_000;
/// The chance that a pass tries another pattern for a kind of job.
const OTHER_PATTERN: f64 = 0.12;

pub(crate) struct ListScheduler {
    targets: Vec<Target>,
    library: Library,
    users: Users,
    /// The rule of the best pass, and what that has shown.
    policy: Policy,
    lessons: Lessons,
    pub best: Option<Incumbent>,
    passes: usize,
    /// The least and the most effort that a pass with a plan has taken.
    pass_efforts: Option<(u64, u64)>,
    /// Its own, so that insertion makes the same choices with and without it.
    random: Random,
    /// Whether the general planner is asked.
    may_plan: bool,
    /// Whether its first plan has teamwork.
    has_teamwork: bool,
}

impl ListScheduler {
    pub fn new(editor: &mut Editor<'_>, seed: u64) -> Self {
        let open = editor.clear();
        let targets = targets(&mut editor.model.ground, &editor.plan.timelines, &editor.jobs, &open);
        editor.plan.roll_back(&editor.model.ground);
        ListScheduler {
            library: Library::new(&targets),
            users: targets
                .iter()
                .map(|target| likely_users(&editor.model.ground, target, &targets))
                .collect(),
            policy: Policy::sequential(targets.len()),
            lessons: Lessons::default(),
            best: None,
            passes: 0,
            pass_efforts: None,
            random: Random::new(seed),
            may_plan: false,
            has_teamwork: false,
            targets,
        }
    }

    /// One pass that learns the patterns, and the first ones in the order of time. The editor's plan stays as it is.
    pub fn construct(&mut self, editor: &mut Editor<'_>, may_plan: bool) {
        self.may_plan = may_plan;
        let robots = editor.model.ground.robots.len();
        if self.targets.is_empty() || robots == 0 {
            return;
        }
        while self.best.is_none() && self.passes < MOST_FAILURES && !editor.is_over() {
            let mut policy = self.policy.clone();
            // What has failed comes first.
            self.lessons.order.last().into_iter().for_each(|&target| policy.leads[target] += 1);
            if self.passes % 2 == 1 {
                policy.most_begun = usize::MAX;
            }
            self.try_policy(editor, policy.clone(), None);
            self.policy.leads = policy.leads;
        }
        // Where a pass is costly, the effort is better spent on other patterns first.
        if self.pass_efforts.is_none_or(|(least, _)| least > COSTLY_PASS) {
            return;
        }
        for most_begun in [usize::MAX, (robots / 2).max(2)] {
            self.try_policy(editor, Policy { most_begun, ..self.policy.clone() }, None);
        }
    }

    /// Tries each kind's first patterns, with those of the editor's plan.
    pub fn compare_patterns(&mut self, editor: &mut Editor<'_>) {
        let robots = editor.model.ground.robots.len();
        let known = self.library.patterns.len();
        self.library.learn_from_plan(editor, &self.targets);
        for kind in Set::from_iter(self.targets.iter().map(|target| target.kind)) {
            let mut positions = Vec::from_iter(0..self.library.of_kind(kind).len());
            positions.sort_by_key(|&position| self.library.of_kind(kind)[position] < known);
            for position in positions.into_iter().take(FIRST_PATTERNS) {
                let policy = self.with_pattern(kind, position);
                if policy.patterns == self.policy.patterns {
                    continue;
                }
                // Jobs that advance side by side may block each other in one pattern, and not in another.
                let side_by_side =
                    if policy.most_begun == 1 { (robots / 2).max(2) } else { policy.most_begun };
                for most_begun in [1, side_by_side] {
                    self.try_policy(editor, Policy { most_begun, ..policy.clone() }, None);
                }
            }
        }
    }

    /// Asks the planner for patterns too, and tries the usual rules.
    pub fn explore(&mut self, editor: &mut Editor<'_>) {
        self.may_plan = true;
        // The steps of insertion may be poor ones, so the planner has its say too.
        let known = std::mem::take(&mut self.library);
        self.library = known.without_kinds();
        let policy =
            Policy { patterns: vec![None; self.targets.len()], most_begun: 1, ..self.policy.clone() };
        let learnt = self.try_policy(editor, policy, Some(Teacher::Planner));
        self.library.restore_kinds(known);
        if let Some(patterns) = learnt {
            self.try_policy(
                editor,
                Policy { patterns, most_begun: self.policy.most_begun.max(2), ..self.policy.clone() },
                None,
            );
        }
        let robots = editor.model.ground.robots.len();
        for (most_begun, thrift) in [(robots, 0.5), (robots / 4, 0.5), (robots / 2, 2.0), (usize::MAX, 2.0)] {
            self.try_policy(
                editor,
                Policy { most_begun: most_begun.max(2), thrift, ..self.policy.clone() },
                None,
            );
        }
    }

    /// Varies the best rule until the effort is spent.
    pub fn improve(&mut self, editor: &mut Editor<'_>) {
        let robots = editor.model.ground.robots.len();
        let kinds = Set::from_iter(self.targets.iter().map(|target| target.kind));
        while !editor.is_over() {
            let mut policy = self.policy.clone();
            if self.random.unit() < OTHER_PATTERN {
                let kind = kinds[self.random.below(kinds.len())];
                let position = self.random.below(self.library.of_kind(kind).len());
                policy = self.with_pattern(kind, position);
            }
            if policy.most_begun == 1 && self.random.one_in(2) {
                policy.most_begun = robots;
            }
            for _ in 0..1 + self.random.below(2) {
                policy.vary(&self.lessons, robots, &mut self.random);
            }
            self.try_policy(editor, policy, None);
        }
    }

    /// Whether it has a plan, and the task is of a kind in which insertion is unlikely to find a better one.
    pub fn suits_task(&self) -> bool {
        self.best.is_some() && (self.library.has_planned || self.has_teamwork)
    }

    /// How many times as much as the editor's plan its best one costs; 0 if only it has a complete one.
    pub fn ratio(&self, editor: &Editor<'_>) -> f64 {
        if self.best.is_some() && editor.score().missing > 0 {
            return 0.0;
        }
        let objective = editor.score().objective.max(1) as f64;
        self.best.as_ref().map_or(f64::INFINITY, |best| best.score.objective as f64 / objective)
    }

    /// Replaces the editor's plan if its best one is better, and says so.
    pub fn offer(&self, editor: &mut Editor<'_>) -> bool {
        let better = self.best.as_ref().filter(|best| best.score.beats(editor.score()));
        better.inspect(|best| editor.restore(best)).is_some()
    }

    fn with_pattern(&self, kind: usize, position: usize) -> Policy {
        let mut policy = self.policy.clone();
        for (pattern, _) in
            policy.patterns.iter_mut().zip(&self.targets).filter(|(_, target)| target.kind == kind)
        {
            *pattern = self.library.of_kind(kind).get(position).copied();
        }
        policy
    }

    /// Makes a pass, and keeps it if it is no worse than the best. Returns its patterns if it has reached the goal.
    fn try_policy(
        &mut self,
        editor: &mut Editor<'_>,
        mut policy: Policy,
        first: Option<Teacher>,
    ) -> Option<Vec<Option<usize>>> {
        if editor.is_over() {
            return None;
        }
        self.passes += 1;
        editor.model.ground.effort += PER_PASS + 8 * editor.jobs.len() as u64;
        std::mem::swap(&mut self.random, &mut editor.model.random);
        for job in editor.clear() {
            if editor.jobs[job].is_part {
                editor.plan.set(&editor.model.ground, job, Some(Work::default()));
            }
        }
        let teachers: &[Teacher] = match first {
            Some(Teacher::Planner) => &[Teacher::Planner, Teacher::Insertion],
            _ if self.may_plan => &[Teacher::Insertion, Teacher::Planner],
            _ => &[Teacher::Insertion],
        };
        // Compacting gains little, so a pass that falls behind the best is lost. One that learns goes on all the same.
        let best = self.best.as_ref().filter(|_| first.is_none());
        let horizon = best.map_or(NEVER, |best| best.score.objective + best.score.objective / 16);
        let (began, limit) = (editor.effort(), editor.model.effort_limit);
        if let Some((least, most)) = self.pass_efforts.filter(|_| first.is_none()) {
            // A pass that keeps failing would take the effort of many.
            let allowed = (TIMES_CHEAPEST * least).max(TIMES_COSTLIEST * most) + LEAST_PASS;
            editor.model.effort_limit = limit.min(began + allowed);
        }
        let shop = Shop {
            editor,
            library: &mut self.library,
            targets: &self.targets,
            policy: &policy,
            claims: Claims::default(),
            queues: Map::default(),
        };
        let (lessons, users) = Pass::new(shop, &self.users, teachers, horizon).run();
        let plan = users.is_some().then(|| editor.complete()).filter(|plan| plan.score.missing == 0);
        editor.model.effort_limit = limit;
        if plan.is_some() && first.is_none() {
            let effort = editor.effort() - began;
            let (least, most) = self.pass_efforts.unwrap_or((effort, effort));
            self.pass_efforts = Some((least.min(effort), most.max(effort)));
        }
        if plan.is_some() && self.best.is_none() {
            self.has_teamwork = editor.has_teamwork();
        }
        editor.plan.roll_back(&editor.model.ground);
        std::mem::swap(&mut self.random, &mut editor.model.random);
        let (Some(plan), Some(users)) = (plan, users) else {
            if self.best.is_none() {
                self.lessons = lessons;
                // The guess may be what has failed.
                self.users.fill(None);
            }
            return None;
        };
        for (own, used) in policy.patterns.iter_mut().zip(&lessons.patterns) {
            *own = used.or(*own);
        }
        let patterns = policy.patterns.clone();
        if self.best.as_ref().is_none_or(|best| plan.score <= best.score) {
            (self.best, self.policy, self.lessons, self.users) = (Some(plan), policy, lessons, users);
        }
        Some(patterns)
    }
}

impl Editor<'_> {
    /// Opens all jobs that are not fixed, and returns them.
    fn clear(&mut self) -> Vec<JobId> {
        for job in self.jobs.ids().filter(|&job| !self.is_fixed[job]) {
            self.plan.set(&self.model.ground, job, None);
        }
        self.open_jobs()
    }

    /// Appends the steps to a robot's final place or state, if it is such a job and no optional one may still come first.
    fn park(&mut self, job: JobId) -> bool {
        let own = &self.jobs[job];
        let is_last = self.jobs.values().all(|other| other.penalty.is_none()) && self.release(job).is_some();
        let Some(robot) = own.parks.filter(|_| is_last && !self.is_over()) else { return false };
        let goal = own.goal.clone();
        let Ok(work) = self.search_alone(job, robot, &Map::default(), 0).bid(&goal) else {
            return false;
        };
        let work = self.in_order(job, work);
        self.plan.set(&self.model.ground, job, Some(work));
        true
    }

    /// The plan with the jobs inserted that a pass leaves open.
    fn complete(&mut self) -> Incumbent {
        for job in self.open_jobs() {
            let mut protected = Vec::new();
            let own = &self.jobs[job];
            if own.is_landmark
                && own.goal.evaluate(&|fluent| self.plan.timelines.final_value(fluent), &mut protected)
            {
                self.plan.set(&self.model.ground, job, Some(Work { protected, ..Work::default() }));
            }
        }
        // One robot may be able to leave for its final place only after another has.
        while self.open_jobs().into_iter().filter(|&job| self.park(job)).count() > 0 {}
        self.insert(&offers(&self.open_jobs()), BY_BIDS);
        self.plan.compact(&mut self.model.ground, Spacing::Tight);
        self.incumbent()
    }
}
