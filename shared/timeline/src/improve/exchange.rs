//! Plans as others write them: from steps with names and times onto the timelines, and back.

use std::rc::Rc;

use super::Editor;
use crate::ground::Scale;
use crate::ground::condition::Condition;
use crate::ground::lifted::Arguments;
use crate::ground::operator::Operator;
use crate::ids::{Fluent, Id, JobId, Map, Set, StepId};
use crate::jobs::Job;
use crate::plan::Work;
use crate::plan::retime::{Network, Spacing};
use crate::plan::timelines::Step;
use crate::search::{Search, Terms};
use crate::task::{Failure, PlannedStep};
use crate::value::NEVER;

impl Editor<'_> {
    /// Starts from these steps, in the order of their starts. Each job that they reach gets the steps that lead to it, and
    /// steps that lead to none are dropped. A job that they reach before its turn, or by another robot than
    /// the named ones, stays open.
    pub(crate) fn import(&mut self, steps: &[PlannedStep], is_fixed: bool) -> Result<(), Failure> {
        let mut placed = Vec::new();
        let outcome = self.place_all(steps, &mut placed);
        self.adopt(&placed, outcome.is_ok(), is_fixed);
        outcome
    }

    /// Goes on from steps that have their times, if they are better than the present plan, and says so.
    pub(crate) fn consider_placed(&mut self, steps: &[Step]) -> bool {
        self.compete(|editor| {
            steps.iter().for_each(|step| editor.plan.timelines.insert(&editor.model.ground, step));
            editor.adopt(steps, true, false);
            editor.spacing = Spacing::Tight;
            true
        })
    }

    /// Takes steps off the timelines, and gives them to their jobs if they are complete.
    fn adopt(&mut self, placed: &[Step], is_complete: bool, is_fixed: bool) {
        let reached = if is_complete { self.attribute(placed) } else { Vec::new() };
        for step in placed.iter().rev() {
            self.plan.timelines.remove(&self.model.ground, step);
        }
        let mut early = Vec::new();
        let reached_jobs = Set::from_iter(reached.iter().map(|(job, _)| *job));
        for (job, work) in reached {
            let own = &self.jobs[job];
            let is_foreign =
                |step: &Step| !own.allows(step.operator.actor()) && own.is_changed_by(&step.operator);
            // A job without steps comes up first, before those that it follows have their work.
            let is_in_turn =
                work.steps.is_empty() && own.follows.iter().all(|other| reached_jobs.contains(other));
            if !is_in_turn && self.is_early(job, &work) || work.steps.iter().any(is_foreign) {
                early.push(job);
            }
            self.is_fixed[job] = is_fixed;
            let work = self.in_order(job, work);
            self.plan.set(&self.model.ground, job, Some(work));
        }
        for (_, offer) in self.remove(&early) {
            self.is_fixed[offer.job] = false;
        }
        self.plan.commit();
    }

    /// Goes on from these steps, if they are better than the present plan.
    pub(crate) fn consider(&mut self, steps: &[PlannedStep]) {
        self.compete(|editor| editor.import(steps, false).is_ok());
    }

    /// Clears the plan and lets `make` enter another. Keeps that one if it is better, and says so.
    fn compete(&mut self, make: impl FnOnce(&mut Self) -> bool) -> bool {
        let (own, spacing) = (self.incumbent(), self.spacing);
        for (job, own) in self.jobs.iter() {
            // A part is done by its whole job.
            self.plan.set(&self.model.ground, job, own.is_part.then(Work::default));
        }
        // A step that no job was found to rely on may have been needed all the same.
        let is_made = make(self) && self.plan.timelines.is_consistent();
        self.compact();
        let is_better = is_made && self.score() < own.score;
        if !is_better {
            self.spacing = spacing;
            self.restore(&own);
        }
        is_better
    }

    fn place_all(&mut self, steps: &[PlannedStep], placed: &mut Vec<Step>) -> Result<(), Failure> {
        let claims = Map::default();
        let anything = Job::new(&self.model.ground, Condition::TRUE);
        // Durations are rounded up here, so steps fall behind their given times. Later ones do so too, to stay in order.
        let mut lag = 0;
        for (index, step) in steps.iter().enumerate() {
            let operator = Rc::new(self.operator_of(step).ok_or(Failure::Unplaced(index))?);
            let given = self.model.ground.scale.ticks(step.start);
            let terms = Terms::plain(&anything, operator.actor(), &claims);
            let search = Search::new(&mut self.model, &mut self.plan.timelines, terms);
            let step = search.step_at(&operator, given + lag).ok_or(Failure::Unplaced(index))?;
            lag = step.start - given;
            self.plan.timelines.insert(&self.model.ground, &step);
            placed.push(step);
        }
        Ok(())
    }

    fn operator_of(&mut self, step: &PlannedStep) -> Option<Operator> {
        let ground = &mut self.model.ground;
        let (schema, _) = ground.schemas.iter().find(|(_, schema)| schema.name == step.action)?;
        let args: Arguments =
            step.args.iter().map(|arg| ground.names.object(arg).ok()).collect::<Option<_>>()?;
        ground.instance(schema, &args)
    }

    /// Divides the steps among the jobs whose goals hold: the job that is done first gets all that it relies on.
    fn attribute(&self, steps: &[Step]) -> Vec<(JobId, Work)> {
        let timelines = &self.plan.timelines;
        let mut reached = Vec::new();
        let mut increments: Map<Fluent, Vec<JobId>> = Map::default();
        for (job, own) in self.jobs.iter().filter(|(_, own)| own.increment.is_some()) {
            own.fluents.iter().for_each(|&fluent| increments.entry(fluent).or_default().push(job));
        }
        for (job, own) in self.jobs.iter().filter(|(_, own)| !own.is_part) {
            let mut protected = Vec::new();
            if !own.goal.evaluate(&|fluent| timelines.final_value(fluent), &mut protected) {
                continue;
            }
            let mut last = Vec::from_iter(
                protected.iter().flat_map(|&(fluent, range)| timelines.of(fluent).suppliers(range, NEVER)),
            );
            if let (Condition::Within(fluent, _), Some(_)) = (&own.goal, own.increment) {
                // The increments of a total get its shifts in turn.
                let all = &increments[fluent];
                let position = all.binary_search(&job).unwrap_or(0);
                last = Vec::from_iter(last.into_iter().skip(position).step_by(all.len()));
            }
            reached.push((job, protected, last));
        }
        reached.sort_by_key(|(.., last)| last.iter().map(|(time, _)| *time).max());
        let mut unowned: Map<StepId, &Step> = steps.iter().map(|step| (step.id, step)).collect();
        let mut works = Vec::new();
        for (job, protected, last) in reached {
            let mut own = Vec::new();
            let mut open = last.clone();
            while let Some((_, id)) = open.pop() {
                let Some(step) = unowned.swap_remove(&id) else { continue };
                for need in &step.operator.needs {
                    let (first, last) = step.operator.span(need.phase);
                    for offset in [last].into_iter().chain((first < last).then_some(first)) {
                        open.extend(timelines.of(need.fluent).suppliers(need.range, step.start + offset));
                    }
                }
                own.push(Step {
                    job,
                    is_work: self.moves_thing(step) || last.iter().any(|(_, last)| *last == id),
                    ..step.clone()
                });
            }
            own.sort_by_key(|step| step.start);
            let lead = own.iter().find(|step| step.is_work).map(|step| step.operator.actor());
            works.push((job, Work { steps: own, protected, lead, ..Work::default() }));
        }
        works
    }

    /// Things that are made or used up have no variable. They pass between the world and a robot's hand.
    fn moves_thing(&self, step: &Step) -> bool {
        let ground = &self.model.ground;
        let written = || step.operator.writes.iter().map(|write| write.fluent);
        let mut variables = written().filter_map(|fluent| ground.graph_variable(fluent));
        let changes_fact = |of_robot: bool| {
            written().any(|fluent| {
                !ground.is_number(fluent)
                    && ground.graph_variable(fluent).is_none()
                    && ground.robot_in(fluent).is_some() == of_robot
            })
        };
        variables.any(|variable| ground.variables.all[variable].is_thing())
            || changes_fact(true) && changes_fact(false)
    }

    /// The plan with exact times, unless a required job is open.
    pub(crate) fn solution(&self) -> Result<Vec<PlannedStep>, Failure> {
        let ground = &self.model.ground;
        if let Some(job) = self.open_jobs().into_iter().find(|&job| self.jobs[job].penalty.is_none()) {
            let mut atoms = Vec::new();
            self.jobs[job].goal.visit_fluents(&mut |fluent| atoms.push(ground.atom(fluent).to_string()));
            return Err(Failure::Unreached(
                atoms.into_iter().next().unwrap_or_else(|| "the goal".to_owned()),
            ));
        }
        let exact = Scale::exact(ground.scale.is_temporal);
        let mut network = Network::new(&self.plan, ground, exact, Spacing::Exact);
        let starts = if exact.is_temporal { network.separated_starts() } else { network.earliest_starts() };
        let planned = network.steps.iter().enumerate().map(|(index, step)| {
            let schema = &ground.schemas[step.operator.schema];
            let args = step.operator.binding[..schema.parameters.len()].iter();
            PlannedStep {
                action: schema.name.clone(),
                args: args.map(|object| ground.names.objects[object.index()].clone()).collect(),
                // Where exact durations do not fit into each other, the search's own times may still be valid.
                start: starts
                    .as_ref()
                    .map_or_else(|| ground.scale.time(step.start), |starts| exact.time(starts[index])),
                duration: schema.duration.as_ref().map(|_| exact.time(network.durations[index])),
            }
        });
        let mut steps = Vec::from_iter(planned);
        steps.sort_by(|a, b| a.start.total_cmp(&b.start));
        Ok(steps)
    }
}
