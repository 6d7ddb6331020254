//! One pass of list scheduling: of all runs, the one whose next segment can begin soonest places it, until none is left.

use super::library::Teacher;
use super::policy::{Lessons, PatternId};
use super::run::{BROAD, NARROW, Run, Shop};
use super::targets::{Form, Target, missing, uses};
use crate::ground::condition::Condition;
use crate::ids::{Fluent, Id, JobId, Map, Set, VariableId};
use crate::plan::Work;
use crate::plan::timelines::Step;
use crate::search::segment::Priority;
use crate::value::{NEVER, Ticks};

/// A run that could not go on waits for at most so many segments of others before it tries again.
const LONGEST_WAIT: usize = 6;
/// It waits so many times as long if it knows what is in its way, but wakes as soon as that changes.
const WITH_OBSTACLES: usize = 8;
/// How often deferred goals are reached again at the end, where one undoes another.
const MOST_CLEANUPS: usize = 4;
/// After so many examples a run takes the next one as it is.
const MOST_EXAMPLES: usize = 3;
/// How many more a first pass seeks for each kind of job, as long as each takes less than this effort.
const FURTHER_EXAMPLES: usize = 3;
const CHEAP_EXAMPLE: u64 = 100_000;
/// With so many patterns for a kind of job, no more are sought unless all fail.
const MANY_PATTERNS: usize = 16;
/// For how many runs an example is sought where none can go on.
const MOST_RESCUED: usize = 2;

const UNRATED: Priority = Priority { now: -NEVER, least: -NEVER };

/// For each deferred target, the targets that need it undone. `None` while that is not known.
pub(super) type Users = Vec<Option<Vec<usize>>>;

#[derive(Clone, Copy, PartialEq)]
enum Status {
    Waiting,
    Active,
    Finished,
}

struct Entry {
    run: Run,
    /// Its priority, the least first, and how many segments had been placed when that was worked out. It seldom falls
    /// as the plan grows, so only the first run's is worked out again.
    priority: Priority,
    rated_at: Option<usize>,
    wakes_at: usize,
    failures: usize,
    examples: usize,
}

pub(super) struct Pass<'s, 'a> {
    shop: Shop<'s, 'a>,
    users: &'s Users,
    teachers: &'s [Teacher],
    /// The pass is given up once its plan is longer.
    horizon: Ticks,
    status: Vec<Status>,
    entries: Vec<Entry>,
    /// The steps of each target's finished runs, by job. They are on the timelines.
    done: Vec<Map<JobId, Vec<Step>>>,
    /// For each total: its rounds so far, and what the last one has added.
    rounds: Vec<(usize, f64)>,
    /// The pattern for each target's next run.
    patterns: Vec<Option<PatternId>>,
    /// The longest chain of work that waits for each target.
    tails: Vec<Ticks>,
    /// The goals of finished targets.
    protected: Vec<(JobId, Fluent)>,
    holders: usize,
    placed: usize,
    segments: Set<(PatternId, usize)>,
    /// For each kind of target, how many more examples are sought although it has a pattern.
    studies_left: Map<usize, usize>,
    lessons: Lessons,
}

impl<'s, 'a> Pass<'s, 'a> {
    pub fn new(shop: Shop<'s, 'a>, users: &'s Users, teachers: &'s [Teacher], horizon: Ticks) -> Self {
        let count = shop.targets.len();
        Pass {
            users,
            teachers,
            horizon,
            status: vec![Status::Waiting; count],
            entries: Vec::new(),
            done: vec![Map::default(); count],
            rounds: vec![(0, 0.0); count],
            patterns: shop.policy.patterns.clone(),
            tails: tails(&shop),
            protected: Vec::new(),
            holders: shop.editor.jobs.len(),
            placed: 0,
            segments: Set::default(),
            studies_left: Map::default(),
            lessons: Lessons { patterns: vec![None; count], ..Lessons::default() },
            shop,
        }
    }

    /// Enters the jobs whose goals it reaches into the plan. The users are known if it has reached all.
    pub fn run(mut self) -> (Lessons, Option<Users>) {
        let mut is_complete = self.dispatch();
        for _ in 0..MOST_CLEANUPS {
            let targets = self.shop.targets.iter().enumerate();
            let undone =
                targets.filter(|(_, target)| target.form == Form::Deferred && !self.shop.holds(&target.goal));
            let undone = Vec::from_iter(undone.map(|(index, _)| index));
            if !is_complete || undone.is_empty() {
                break;
            }
            undone.into_iter().for_each(|target| self.activate(target));
            is_complete = self.dispatch();
        }
        let is_reached = |target: &Target| target.form != Form::Deferred || self.shop.holds(&target.goal);
        is_complete &= self.shop.targets.iter().all(is_reached);
        let users = is_complete.then(|| self.find_users());
        (self.close_all(is_complete), users)
    }

    fn dispatch(&mut self) -> bool {
        let mut woken_at = None;
        let mut cleared_at = 0;
        loop {
            self.open_runs();
            if self.entries.is_empty() {
                // Targets that wait for each other, or for the end.
                let waiting = (0..self.status.len()).filter(|&target| self.status[target] == Status::Waiting);
                let (deferred, others): (Vec<_>, Vec<_>) =
                    waiting.partition(|&target| self.shop.targets[target].form == Form::Deferred);
                match others.into_iter().find(|&target| self.is_released(target)) {
                    Some(target) => self.activate(target),
                    None if deferred.is_empty() => {
                        return self.status.iter().all(|&status| status == Status::Finished);
                    }
                    None => deferred.into_iter().for_each(|target| self.activate(target)),
                }
            } else if self.shop.editor.is_over() || self.shop.editor.plan.makespan() > self.horizon {
                return false;
            } else if let Some(index) = self.first() {
                self.advance(index);
            } else if woken_at.replace(self.placed) != Some(self.placed) {
                self.entries.iter_mut().for_each(|entry| entry.wakes_at = 0);
            } else if cleared_at < self.finished_work() {
                // Once for each finished job, so that runs do not undo and redo the same things for ever.
                cleared_at = self.finished_work();
                self.clear_up();
            } else if !self.rescue() {
                return false;
            }
        }
    }

    /// How many targets are finished, apart from the deferred ones.
    fn finished_work(&self) -> usize {
        let all = self.shop.targets.iter().zip(&self.status);
        all.filter(|(target, status)| target.form != Form::Deferred && **status == Status::Finished).count()
    }

    /// Begins the deferred targets that are undone. What a finished job has left standing, such as a scaffold or a ship
    /// at a berth, may be what the others wait for.
    fn clear_up(&mut self) {
        for (index, target) in self.shop.targets.iter().enumerate() {
            if target.form == Form::Deferred
                && self.status[index] != Status::Active
                && target.after.iter().all(|&other| self.status[other] == Status::Finished)
                && self.is_released(index)
                && !self.shop.holds(&target.goal)
                && !self.is_in_use(target)
            {
                self.activate(index);
            }
        }
    }

    /// Whether an unfinished run has undone a deferred goal, or relies on its being undone.
    fn is_in_use(&self, target: &Target) -> bool {
        let ground = &self.shop.editor.model.ground;
        target.goal.conjuncts().iter().any(|part| {
            let &Condition::Within(fluent, range) = part else { return false };
            let mut steps = self.entries.iter().flat_map(|entry| &entry.run.steps);
            steps.any(|step| uses(ground, &step.operator, fluent, range))
        })
    }

    fn is_released(&self, target: usize) -> bool {
        let jobs = &self.shop.targets[target].jobs;
        self.shop.editor.release(jobs[0]).is_some()
    }

    /// Begins the targets whose turn has come, and the rounds that totals still need.
    fn open_runs(&mut self) {
        let mut has_changed = true;
        while std::mem::take(&mut has_changed) {
            self.shop.editor.model.ground.effort += self.status.len() as u64 / 4;
            for (index, target) in self.shop.targets.iter().enumerate() {
                let are_finished =
                    |all: &[usize]| all.iter().all(|&other| self.status[other] == Status::Finished);
                if self.status[index] == Status::Waiting
                    && are_finished(&target.after)
                    && (target.form != Form::Deferred
                        || self.users[index].as_deref().is_some_and(are_finished))
                    && self.is_released(index)
                {
                    self.activate(index);
                    has_changed |= self.status[index] == Status::Finished;
                } else if self.status[index] == Status::Active
                    && matches!(target.form, Form::Total(_))
                    && self.needs_round(index)
                {
                    self.activate(index);
                }
            }
        }
    }

    fn needs_round(&self, target: usize) -> bool {
        let runs =
            Vec::from_iter(self.entries.iter().map(|entry| &entry.run).filter(|run| run.target == target));
        let last_gain = self.rounds[target].1;
        let expected = |run: &&Run| {
            let of_pattern =
                run.pattern.and_then(|id| Some(self.shop.library.patterns[id].segments.last()?.gain));
            of_pattern.map_or(f64::INFINITY, |gain| gain.max(last_gain))
        };
        let lack = missing(&self.shop.editor.plan.timelines, &self.shop.targets[target].goal).unwrap_or(0.0);
        runs.is_empty()
            || runs.iter().all(|run| !run.steps.is_empty()) && runs.iter().map(expected).sum::<f64>() < lack
    }

    fn activate(&mut self, target: usize) {
        self.status[target] = Status::Active;
        let own = &self.shop.targets[target];
        let round = &mut self.rounds[target].0;
        let mut run = Run::new(target, own.jobs[(*round).min(own.jobs.len() - 1)], JobId::new(self.holders));
        *round += 1;
        self.holders += 1;
        if run.is_done(&self.shop) {
            return self.finish(run);
        }
        self.choose_pattern(&mut run, true);
        self.entries.push(Entry {
            run,
            priority: UNRATED,
            rated_at: None,
            wakes_at: 0,
            failures: 0,
            examples: 0,
        });
    }

    /// With `is_choosy`, only one from a job in the same state will do, since a new example is better.
    fn choose_pattern(&mut self, run: &mut Run, is_choosy: bool) {
        let known = self.shop.library.of_kind(self.shop.targets[run.target].kind).to_vec();
        let is_choosy = is_choosy && known.len() < MANY_PATTERNS;
        let (shop, preferred) = (&mut self.shop, self.patterns[run.target]);
        let fits = |id| run.follow(shop, id) && (!is_choosy || run.is_like_example(shop));
        if !preferred.into_iter().chain(known).any(fits) {
            run.release(shop);
            (run.pattern, run.progress) = (None, None);
        }
    }

    /// The runs that may go on. Deferred targets free what the others need, so they are counted apart from those.
    fn eligible(&self) -> Vec<usize> {
        let (policy, targets) = (self.shop.policy, self.shop.targets);
        let run = |index: usize| &self.entries[index].run;
        let has_begun = |index: &usize| !run(*index).steps.is_empty();
        let (mut deferred, mut eligible): (Vec<_>, Vec<_>) =
            (0..self.entries.len()).partition(|&index| targets[run(index).target].form == Form::Deferred);
        for runs in [&mut deferred, &mut eligible] {
            if runs.iter().filter(|index| has_begun(index)).count() >= policy.most_begun {
                runs.retain(has_begun);
            }
        }
        if policy.most_begun == 1 {
            // The newest target has waited for the last one, and uses what that has left behind.
            let rank = |&index: &usize| {
                let target = run(index).target;
                (-policy.leads[target], targets[target].after.is_empty(), target)
            };
            eligible = Vec::from_iter(eligible.into_iter().min_by_key(rank));
        }
        eligible.extend(deferred);
        eligible
    }

    fn begun(&self) -> usize {
        self.entries.iter().filter(|entry| !entry.run.steps.is_empty()).count()
    }

    /// The run that goes next.
    fn first(&mut self) -> Option<usize> {
        let eligible = self.eligible();
        let leads = &self.shop.policy.leads;
        loop {
            self.shop.editor.model.ground.effort += 1 + eligible.len() as u64 / 16;
            let awake = eligible.iter().copied().filter(|&index| self.entries[index].wakes_at <= self.placed);
            let index = awake.min_by_key(|&index| self.entries[index].key(self.placed))?;
            let entry = &mut self.entries[index];
            if entry.rated_at == Some(self.placed)
                || entry.run.pattern.is_none()
                || entry.run.is_done(&self.shop)
            {
                return Some(index);
            }
            let target = entry.run.target;
            let ahead = leads[target] + (self.shop.policy.urgency * self.tails[target] as f64) as Ticks;
            match entry.run.rate(&mut self.shop) {
                Some(start) => (entry.priority, entry.rated_at) = (start.shifted(-ahead), Some(self.placed)),
                None => entry.wait(self.placed),
            }
        }
    }

    fn advance(&mut self, index: usize) {
        let mut entry = self.entries.remove(index);
        if entry.run.pattern.is_none() {
            self.choose_pattern(&mut entry.run, true);
        }
        self.study(&mut entry.run);
        let has_advanced = entry.run.is_done(&self.shop)
            || match entry.run.pattern {
                Some(_) => entry
                    .run
                    .advance(&mut self.shop, NARROW)
                    .map(|segment| self.segments.insert(segment))
                    .is_some(),
                None => entry.failures == 0 && entry.run.learn(&mut self.shop, self.teachers[0], false),
            };
        if !has_advanced && entry.run.pattern.is_none() {
            self.choose_pattern(&mut entry.run, false);
        }
        self.put_back(index, entry, has_advanced);
    }

    /// Until a pass has a plan, has a few more jobs of each kind solved, for later passes to choose from. The very first example
    /// finds nothing set up, and so cannot show a way that uses what earlier jobs have left, such as a machine's tool.
    fn study(&mut self, run: &mut Run) {
        let has_no_plan = self.horizon == NEVER && self.teachers[0] == Teacher::Insertion;
        let target = &self.shop.targets[run.target];
        let is_ready = run.pattern.is_some() && run.steps.is_empty() && !run.is_done(&self.shop);
        if !has_no_plan || !is_ready || target.form != Form::Once || self.shop.library.has_planned {
            return;
        }
        let left = self.studies_left.entry(target.kind).or_insert(FURTHER_EXAMPLES);
        if *left > 0 {
            let began = self.shop.editor.effort();
            let is_found = run.study(&mut self.shop, Teacher::Insertion).is_some();
            let is_cheap = self.shop.editor.effort() - began < CHEAP_EXAMPLE;
            *left = if is_found && is_cheap { *left - 1 } else { 0 };
        }
    }

    fn put_back(&mut self, index: usize, mut entry: Entry, has_advanced: bool) {
        if !has_advanced {
            entry.wait(self.placed);
            return self.entries.insert(index, entry);
        }
        self.placed += 1;
        let timelines = &self.shop.editor.plan.timelines;
        let has_changed =
            |&(fluent, changes): &(Fluent, usize)| timelines.of(fluent).writes().len() != changes;
        for other in self.entries.iter_mut().filter(|other| other.run.obstacles.iter().any(has_changed)) {
            other.run.obstacles.clear();
            other.wakes_at = 0;
        }
        let target = entry.run.target;
        self.lessons.patterns[target] = self.lessons.patterns[target].or(entry.run.pattern);
        self.patterns[target] = entry.run.pattern;
        if entry.run.is_done(&self.shop) {
            return self.finish(entry.run);
        }
        self.entries
            .insert(index, Entry { priority: UNRATED, rated_at: None, wakes_at: 0, failures: 0, ..entry });
    }

    /// Where no run can go on as usual: more casts, other patterns, new examples, and then the same without regard to
    /// what the others keep.
    fn rescue(&mut self) -> bool {
        let begun = self.begun();
        let mut order = self.eligible();
        order.sort_by_key(|&index| {
            (
                self.entries[index].run.steps.is_empty(),
                self.entries[index].failures == 0,
                self.entries[index].priority.now,
            )
        });
        order.truncate(4 * MOST_RESCUED);
        for is_reckless in [false, true] {
            if is_reckless && self.entries.len() == 1 {
                break;
            }
            for teacher in std::iter::once(None).chain(self.teachers.iter().map(Some)) {
                for &index in order.iter().take(if teacher.is_some() { MOST_RESCUED } else { order.len() }) {
                    if is_reckless {
                        self.entries.iter_mut().for_each(|entry| entry.run.release(&mut self.shop));
                    }
                    let mut entry = self.entries.remove(index);
                    let run = &mut entry.run;
                    let has_advanced = if let Some(&teacher) = teacher {
                        entry.examples += 1;
                        // The planner is asked only once the others keep nothing, since it takes long to fail.
                        (teacher == Teacher::Insertion || is_reckless || begun < 2)
                            && run.learn(&mut self.shop, teacher, entry.examples > MOST_EXAMPLES)
                    } else {
                        let mut others =
                            self.shop.library.of_kind(self.shop.targets[run.target].kind).to_vec();
                        others.retain(|&id| Some(id) != run.pattern && entry.examples <= MOST_EXAMPLES);
                        run.review(&mut self.shop, false);
                        run.advance(&mut self.shop, BROAD).is_some()
                            || run.switch(&mut self.shop, &others).inspect(|_| entry.examples += 1).is_some()
                    };
                    self.put_back(index, entry, has_advanced);
                    if has_advanced {
                        self.entries
                            .iter_mut()
                            .filter(|_| is_reckless)
                            .for_each(|entry| entry.run.review(&mut self.shop, false));
                        return true;
                    }
                }
            }
        }
        self.lessons.order.extend(order.first().map(|&index| self.entries[index].run.target));
        false
    }

    fn finish(&mut self, mut run: Run) {
        let index = run.target;
        let target = &self.shop.targets[index];
        run.release(&mut self.shop);
        self.rounds[index].1 = run.gain;
        self.done[index].entry(run.job).or_default().append(&mut run.steps);
        let Some(reasons) = self.shop.reasons(&target.goal) else { return };
        // Rounds that are still under way are of no more use, but others may rely on their steps.
        for mut entry in Vec::from_iter(self.entries.extract_if(.., |entry| entry.run.target == index)) {
            entry.run.release(&mut self.shop);
            self.done[index].entry(entry.run.job).or_default().append(&mut entry.run.steps);
        }
        self.status[index] = Status::Finished;
        let job = &self.shop.editor.jobs[target.jobs[0]];
        if !job.followers.is_empty() || !job.is_lasting {
            self.close(&[index]);
        } else if target.form != Form::Deferred {
            for (fluent, range) in reasons {
                self.shop.editor.plan.timelines.protect(run.job, fluent, range);
                self.protected.push((run.job, fluent));
            }
        }
    }

    /// Enters the work of these targets' jobs into the plan.
    fn close(&mut self, targets: &[usize]) {
        for &job in &self.shop.targets[targets[0]].jobs {
            let mut steps = Vec::from_iter(
                targets.iter().flat_map(|&target| self.done[target].get(&job)).flatten().cloned(),
            );
            steps.sort_by_key(|step| (step.start, step.id));
            let protected = self.shop.reasons(&self.shop.editor.jobs[job].goal).unwrap_or_default();
            let editor = &mut *self.shop.editor;
            steps.iter().for_each(|step| editor.plan.timelines.remove(&editor.model.ground, step));
            let lead = steps.iter().find(|step| step.is_work).map(|step| step.operator.actor());
            let work = editor.in_order(job, Work { steps, protected, lead, ..Work::default() });
            editor.plan.set(&editor.model.ground, job, Some(work));
        }
    }

    fn close_all(mut self, is_complete: bool) -> Lessons {
        for (job, fluent) in std::mem::take(&mut self.protected) {
            self.shop.editor.plan.timelines.unprotect(job, fluent);
        }
        for mut entry in std::mem::take(&mut self.entries) {
            entry.run.release(&mut self.shop);
            self.done[entry.run.target].entry(entry.run.job).or_default().append(&mut entry.run.steps);
        }
        let all = Vec::from_iter(0..self.status.len());
        let end = |target: &usize| self.done[*target].values().flatten().map(Step::end).max().unwrap_or(0);
        let mut order = all.clone();
        order.sort_by_cached_key(end);
        order.append(&mut self.lessons.order);
        let (targets, plan) = (self.shop.targets, &self.shop.editor.plan);
        let mut open = all;
        open.retain(|&target| plan.jobs()[targets[target].jobs[0]].is_none());
        let makespan = plan.makespan();
        if is_complete {
            open.chunk_by(|&a, &b| targets[a].jobs == targets[b].jobs).for_each(|of_job| self.close(of_job));
        } else {
            let editor = &mut *self.shop.editor;
            for step in open.iter().flat_map(|&target| self.done[target].values().flatten()) {
                editor.plan.timelines.remove(&editor.model.ground, step);
            }
        }
        let has_rounds = targets.iter().any(|target| matches!(target.form, Form::Total(_)));
        Lessons { makespan, order, segments: self.segments.into_iter().collect(), has_rounds, ..self.lessons }
    }

    fn find_users(&mut self) -> Users {
        let ground = &mut self.shop.editor.model.ground;
        // A step can only be at odds with a fact that it reads or writes, or with another value of such a fact's variable.
        let mut steps: Map<Result<VariableId, Fluent>, Vec<(usize, &Step)>> = Map::default();
        let key = |fluent: Fluent| ground.fluents[fluent].variables.first().copied().ok_or(fluent);
        for (target, jobs) in self.done.iter().enumerate() {
            for step in jobs.values().flatten() {
                let needs = step.operator.needs.iter().map(|need| need.fluent);
                for fluent in needs.chain(step.operator.writes.iter().map(|write| write.fluent)) {
                    steps.entry(key(fluent)).or_default().push((target, step));
                }
            }
        }
        let users = self.shop.targets.iter().enumerate().map(|(index, target)| {
            (target.form == Form::Deferred).then_some(())?;
            let mut users = Set::default();
            for part in target.goal.conjuncts() {
                let &Condition::Within(fluent, range) = part else { continue };
                // Which jobs a robot gets differs from pass to pass.
                ground.robot_in(fluent).is_none().then_some(())?;
                let near = steps.get(&key(fluent)).into_iter().flatten();
                users.extend(
                    near.filter(|(user, step)| *user != index && uses(ground, &step.operator, fluent, range))
                        .map(|(user, _)| *user),
                );
            }
            Some(users.into_iter().collect())
        });
        users.collect()
    }
}

impl Entry {
    fn key(&self, placed: usize) -> (Ticks, bool) {
        if self.rated_at == Some(placed) { (self.priority.now, false) } else { (self.priority.least, true) }
    }

    fn wait(&mut self, placed: usize) {
        self.failures += 1;
        let factor = if self.run.obstacles.is_empty() { 1 } else { WITH_OBSTACLES };
        self.wakes_at = placed + factor * self.failures.min(LONGEST_WAIT);
        self.rated_at = None;
    }
}

fn tails(shop: &Shop<'_, '_>) -> Vec<Ticks> {
    /// Longer chains count as this long.
    const LONGEST_CHAIN: usize = 32;
    let mut tails = vec![0; shop.targets.len()];
    for _ in 0..LONGEST_CHAIN {
        for (index, target) in shop.targets.iter().enumerate() {
            let work = shop.policy.patterns[index].map_or(0, |id| shop.library.patterns[id].work_from(0));
            for &earlier in &target.after {
                tails[earlier] = (tails[index] + work).clamp(tails[earlier], NEVER);
            }
        }
    }
    tails
}
