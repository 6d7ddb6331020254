//! The patterns that are known, and the examples that give new ones.

use std::rc::Rc;

use super::policy::PatternId;
use super::targets::{Form, Target};
use crate::ground::condition::Condition;
use crate::ids::{Id, JobId, Map, Object, RobotId, Set, VariableId};
use crate::improve::Editor;
use crate::pattern::{Detail, Example, Pattern};
use crate::plan::retime::Spacing;
use crate::plan::timelines::Step;
use crate::search::{Search, Terms};
use crate::subtask::{Extent, NoPlan, Subtask};
use crate::value::Ticks;

/// The most patterns for one kind of job.
const MOST_PATTERNS: usize = 24;
/// So many jobs of a plan are looked at, and so many of their ways are kept for each kind.
const MOST_STUDIED: usize = 64;
const MOST_COMMON: usize = 3;
/// So many robots of different skills are asked for an example, each with so much effort.
const MOST_ASKED: usize = 3;
const BUDGET: u64 = 400_000;
/// What a call of the planner counts as, and one that searches in vain.
const CALL: u64 = 500_000;
const NOT_FOUND: u64 = 3_000_000;
/// What it counts as to know that a call would find nothing.
const REMEMBERED: u64 = 10_000;

/// Who gives examples.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Teacher {
    /// The search for a bid.
    Insertion,
    Planner,
}

#[derive(Default)]
pub(super) struct Library {
    pub patterns: Vec<Rc<Pattern>>,
    by_kind: Map<usize, Vec<PatternId>>,
    /// What the jobs' goals are about.
    objects: Set<Object>,
    /// The calls of the planner that have found nothing, each with the end of the plan at that time.
    refused: Set<(JobId, Extent, Ticks)>,
    pub has_planned: bool,
}

impl Library {
    pub fn new(targets: &[Target]) -> Self {
        // What only has to be put back in the end, such as a tool, is there for all jobs.
        let work = targets.iter().filter(|target| target.form != Form::Deferred);
        Library { objects: work.flat_map(|target| target.objects.clone()).collect(), ..Library::default() }
    }

    /// The same patterns, none of which is offered for a job.
    pub fn without_kinds(&self) -> Self {
        Library {
            patterns: self.patterns.clone(),
            by_kind: Map::default(),
            objects: self.objects.clone(),
            refused: self.refused.clone(),
            has_planned: self.has_planned,
        }
    }

    pub fn restore_kinds(&mut self, earlier: Library) {
        for (kind, ids) in earlier.by_kind {
            self.by_kind.entry(kind).or_default().splice(0..0, ids);
        }
    }

    pub fn of_kind(&self, kind: usize) -> &[PatternId] {
        self.by_kind.get(&kind).map_or(&[], Vec::as_slice)
    }

    /// Steps for a goal, which are not on the timelines.
    pub fn example(
        &mut self,
        editor: &mut Editor<'_>,
        job: JobId,
        goal: &Condition,
        teacher: Teacher,
    ) -> Option<Vec<Step>> {
        let mut steps = match teacher {
            Teacher::Insertion => bid(editor, job, goal),
            Teacher::Planner => [Extent::Work, Extent::Narrow, Extent::Wide]
                .into_iter()
                .find_map(|extent| self.plan(editor, job, goal, extent)),
        }?;
        steps.sort_by_key(|step| (step.start, step.id));
        Some(steps)
    }

    /// The patterns of an example, new or known.
    pub fn learn(
        &mut self,
        editor: &mut Editor<'_>,
        target: &Target,
        goal: &Condition,
        steps: &[Step],
    ) -> Vec<PatternId> {
        let (ground, timelines) = (&mut editor.model.ground, &mut editor.plan.timelines);
        ground.effort += (steps.len() * (50 + steps.len())) as u64;
        steps.iter().for_each(|step| timelines.insert(ground, step));
        let example = Example { steps, goal, objects: &target.objects };
        let patterns =
            [Detail::Work, Detail::Preparation].map(|detail| example.pattern(ground, timelines, detail));
        steps.iter().rev().for_each(|step| timelines.remove(ground, step));
        self.add(target.kind, patterns.into_iter().flatten())
    }

    /// Learns the most common ways in which the editor's plan does each kind of job.
    pub fn learn_from_plan(&mut self, editor: &mut Editor<'_>, targets: &[Target]) {
        let mut ways: Vec<(usize, Pattern, usize)> = Vec::new();
        for target in targets.iter().filter(|target| target.form == Form::Once).take(MOST_STUDIED) {
            let Some(work) = &editor.plan.jobs()[target.jobs[0]] else { continue };
            let parts = editor.jobs[target.jobs[0]].follows.iter().filter(|&&job| editor.jobs[job].is_part);
            let parts = parts.filter_map(|&job| editor.plan.jobs()[job].as_ref());
            let mut steps = Vec::from_iter(parts.chain([work]).flat_map(|work| work.steps.clone()));
            steps.sort_by_key(|step| (step.start, step.id));
            editor.model.ground.effort += 20 * steps.len() as u64;
            let example = Example { steps: &steps, goal: &target.goal, objects: &target.objects };
            let Some(pattern) = example.pattern(&editor.model.ground, &editor.plan.timelines, Detail::Work)
            else {
                continue;
            };
            match ways.iter_mut().find(|(kind, other, _)| *kind == target.kind && other.is_like(&pattern)) {
                Some((.., count)) => *count += 1,
                None => ways.push((target.kind, pattern, 1)),
            }
        }
        ways.sort_by_key(|&(kind, _, count)| (kind, std::cmp::Reverse(count)));
        for of_kind in ways.chunk_by(|a, b| a.0 == b.0) {
            let common = of_kind.iter().take(MOST_COMMON).map(|(_, pattern, _)| pattern.clone());
            self.add(of_kind[0].0, common);
        }
    }

    fn add(&mut self, kind: usize, patterns: impl Iterator<Item = Pattern>) -> Vec<PatternId> {
        let known = self.by_kind.entry(kind).or_default();
        let mut ids = Set::default();
        for pattern in patterns {
            if let Some(&id) = known.iter().find(|&&id| self.patterns[id].is_like(&pattern)) {
                ids.insert(id);
            } else if known.len() < MOST_PATTERNS {
                known.push(self.patterns.len());
                ids.insert(self.patterns.len());
                self.patterns.push(Rc::new(pattern));
            }
        }
        ids.into_iter().collect()
    }

    fn plan(
        &mut self,
        editor: &mut Editor<'_>,
        job: JobId,
        goal: &Condition,
        extent: Extent,
    ) -> Option<Vec<Step>> {
        if editor.is_over() {
            return None;
        }
        let now = editor.plan.makespan();
        if self.refused.contains(&(job, extent, now)) {
            editor.model.ground.effort += REMEMBERED;
            return None;
        }
        let subtask = Subtask {
            task: editor.task,
            ground: &editor.model.ground,
            timelines: &editor.plan.timelines,
            goal,
            robots: editor.jobs[job].robots.as_deref(),
            foreign: &self.objects,
            now,
        };
        let plan = subtask.solve(extent, (editor.time_left)() / 2, editor.cancel);
        self.has_planned |= plan.is_ok();
        if plan.is_err() {
            self.refused.insert((job, extent, now));
        }
        editor.model.ground.effort += if plan == Err(NoPlan::NotFound) { NOT_FOUND } else { CALL };
        let mut steps = Vec::new();
        for step in plan.ok()? {
            steps.push((
                Rc::new(editor.operator_of(&step)?),
                now + editor.model.ground.scale.ticks(step.start),
            ));
        }
        let lead = steps.first()?.0.actor();
        editor.search_alone(job, lead, &Map::default(), 0).replay(&steps, goal)
    }
}

/// The first bid of the robots that are free first, one for each set of skills.
fn bid(editor: &mut Editor<'_>, job: JobId, goal: &Condition) -> Option<Vec<Step>> {
    let mut robots =
        Vec::from_iter(editor.model.ground.robots.ids().filter(|&robot| editor.jobs[job].allows(robot)));
    robots.sort_by_key(|&robot| editor.plan.timelines.free_from(robot));
    let (task, mut skills) = (editor.task, Set::default());
    robots.retain(|robot| skills.insert(&task.robots[robot.index()].skills));
    let work = robots
        .into_iter()
        .take(MOST_ASKED)
        .find_map(|lead| editor.search_alone(job, lead, &Map::default(), 0).bid(goal).ok());
    Some(work?.steps)
}

impl Editor<'_> {
    /// A search outside a round of insertion.
    pub(super) fn search_alone<'s>(
        &'s mut self,
        job: JobId,
        lead: RobotId,
        claims: &'s Map<VariableId, JobId>,
        noise: Ticks,
    ) -> Search<'s> {
        let terms = Terms {
            job,
            release: self.release(job).unwrap_or(0),
            may_call_all: true,
            keeps_reserve: true,
            spacing: Spacing::Tight,
            noise,
            budget: BUDGET,
            appends: true,
            ..Terms::plain(&self.jobs[job], lead, claims)
        };
        Search::new(&mut self.model, &mut self.plan.timelines, terms)
    }
}
