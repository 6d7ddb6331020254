//! From tasks with crews to steps with times: robots travel, join, work and leave.
//!
//! This is the last stage of scheduling crews. Each task is tried once more, with the crew that was chosen for it.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, GroundCondition};
use lamma_structure::RobotId;
use lamma_timeline::PlannedStep;

use super::actions::{Actions, fluents};
use super::declined::{Cause, Declined};
use super::project::Assignment;
use super::script::{Event, Script, Thousandths};
use super::tasks::Task;
use super::timing::{Spacing, tested, times};
use super::travel::Travel;
use super::trial::{Stop, Trial};

pub(super) struct Steps<'a> {
    actions: &'a Actions<'a>,
    /// By robot: when its next step can start.
    free: Vec<Thousandths>,
    /// By fact or number that is about no robot: when it can next be read, and changed.
    readable: BTreeMap<GroundAtom, Thousandths>,
    writable: BTreeMap<GroundAtom, Thousandths>,
    /// The starts and ends of all steps but moves. Those of different tasks never coincide.
    moments: BTreeSet<Thousandths>,
    steps: Vec<Timed>,
}

struct Timed {
    step: PlannedStep,
    reads: BTreeSet<GroundAtom>,
    /// What it changes, if it comes after the work of its task. It is then left out unless something reads that.
    optional: Option<Vec<GroundAtom>>,
}

fn planned(act: &GroundAct, start: Thousandths, length: Thousandths) -> PlannedStep {
    PlannedStep {
        action: act.action.clone(),
        args: act.args.clone(),
        start: start as f64 / 1e3,
        duration: (length > 0).then_some(length as f64 / 1e3),
    }
}

fn reads(event: &Event) -> BTreeSet<GroundAtom> {
    tested(event).into_iter().chain(fluents(&event.step.invariant)).collect()
}

impl<'a> Steps<'a> {
    /// The steps in the order of their starts.
    pub fn of(
        trial: &mut Trial<'a>,
        tasks: &[Task],
        assignments: &[Assignment],
        travel: &mut Travel<'_>,
        goal: &GroundCondition,
    ) -> Result<Vec<PlannedStep>, Declined> {
        let (actions, (readable, writable, moments, steps)) = (trial.actions, Default::default());
        let mut steps =
            Steps { actions, free: vec![0; actions.members.len()], readable, writable, moments, steps };
        trial.restart();
        for Assignment { task: id, crew } in assignments {
            let task = &tasks[*id];
            for &(robot, _) in crew {
                steps.drive(robot, travel.go_to_task(robot, *id))?;
            }
            // Who is there first joins first.
            let mut waiting = crew.clone();
            waiting.sort_by_key(|&(robot, _)| steps.free[robot]);
            let take = |need: &usize| Some(waiting.remove(waiting.iter().position(|it| it.1 == *need)?).0);
            let crew = Vec::from_iter(task.roles.iter().filter_map(take));
            match trial.run(&task.result, task.sequel.as_ref(), &crew) {
                Ok(script) if script.roles.iter().all(|role| crew.contains(&role.robot)) => {
                    steps.work(task, &script)?
                }
                Err(Stop::Declined(declined)) => return Err(declined),
                _ => return Err(Cause::DependsOnCrew.of(&task.action)),
            }
        }
        for robot in RobotId::all(steps.free.len()) {
            steps.drive(robot, travel.go_to_end(robot))?;
        }
        Ok(steps.needed_for(goal))
    }

    fn drive(&mut self, robot: RobotId, moves: Vec<GroundAct>) -> Result<(), Declined> {
        let model = self.actions.model;
        for act in moves {
            let unfit = || Cause::Travel.of(&act.action);
            let action = model.step(&act).ok_or_else(unfit)?.action;
            let mut length = 0;
            if model.timing.durative.iter().any(|durative| durative.name == act.action) {
                let duration = model.interpreter.duration(&model.start, &action).map_err(|_| unfit())?;
                length = ((duration * 1e3).round() as Thousandths).max(1);
            }
            let mut condition = action.precondition.clone();
            self.actions.define(&mut condition);
            let reads = fluents(&condition).into_iter().collect();
            self.steps.push(Timed { step: planned(&act, self.free[robot], length), reads, optional: None });
            let end = self.free[robot].checked_add(length).filter(|&end| end < Thousandths::MAX / 2);
            self.free[robot] = end.ok_or_else(unfit)? + 1;
        }
        Ok(())
    }

    fn work(&mut self, task: &Task, Script { events, roles }: &Script) -> Result<(), Declined> {
        let actions = self.actions;
        let reads = Vec::from_iter(events.iter().map(reads));
        // A step may need or free a robot of the crew that is none of its parameters.
        let involved = |(event, reads): (&Event, &BTreeSet<GroundAtom>)| {
            let named = reads.iter().chain(event.changed.keys()).filter_map(|it| actions.subject(it));
            let of_crew = named.filter(|&robot| roles.iter().any(|role| role.robot == robot));
            BTreeSet::from_iter(of_crew.chain(event.robots.iter().copied()))
        };
        let robots = Vec::from_iter(events.iter().zip(&reads).map(involved));
        let earliest = Vec::from_iter(events.iter().enumerate().map(|(index, event)| {
            let read = reads[index].iter().filter_map(|fluent| self.readable.get(fluent));
            let written = event.changed.keys().filter_map(|fluent| self.writable.get(fluent));
            read.chain(written)
                .chain(robots[index].iter().map(|&robot| &self.free[robot]))
                .copied()
                .fold(0, Ord::max)
        }));
        let mut spacings = [Spacing::All, Spacing::Dependent, Spacing::Interfering].into_iter();
        let times = spacings.find_map(|spacing| times(events, &earliest, &self.moments, spacing));
        let times = times.ok_or_else(|| Cause::Duration.of(&task.action))?;
        let result = events.iter().position(|event| event.changed.contains_key(&task.result.atom));
        for (index, (event, &time)) in events.iter().zip(&times).enumerate() {
            self.moments.insert(time);
            for &robot in &robots[index] {
                self.free[robot] = self.free[robot].max(time + 1);
            }
            let postpone = |table: &mut BTreeMap<GroundAtom, Thousandths>, fluent: &GroundAtom| {
                if actions.subject(fluent).is_none() {
                    let next = table.entry(fluent.clone()).or_default();
                    *next = (time + 1).max(*next);
                }
            };
            reads[index].iter().for_each(|fluent| postpone(&mut self.writable, fluent));
            event.changed.keys().for_each(|fluent| postpone(&mut self.readable, fluent));
            if event.start.is_none() {
                let end = events.iter().position(|other| other.start == Some(index)).unwrap_or(index);
                let changed = event.changed.keys().chain(events[end].changed.keys());
                self.steps.push(Timed {
                    step: planned(&event.step.start.act, time, times[end] - time),
                    reads: &reads[index] | &reads[end],
                    optional: result.filter(|&result| result < index).map(|_| changed.cloned().collect()),
                });
            }
        }
        Ok(())
    }

    /// Robots stay with their last task, unless the goal or another step needs them to leave.
    fn needed_for(self, goal: &GroundCondition) -> Vec<PlannedStep> {
        let mut read = BTreeSet::from_iter(fluents(goal));
        let mut needed = Vec::new();
        for Timed { step, reads, optional } in self.steps.into_iter().rev() {
            if optional.is_none_or(|changed| changed.iter().any(|fluent| read.contains(fluent))) {
                read.extend(reads);
                needed.push(step);
            }
        }
        needed.reverse();
        needed.sort_by(|a, b| a.start.total_cmp(&b.start));
        needed
    }
}
