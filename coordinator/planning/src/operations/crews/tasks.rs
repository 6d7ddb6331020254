//! Reads a goal as tasks with precedences and needs, by trying one task after the other with any robots that qualify.
//!
//! A *task* is a script of steps that brings about a fact and leaves its robots as they were. It follows the tasks
//! whose results it reads, and must share nothing else with the others but robots.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundCondition, Literal};
use lamma_structure::{JobId, RobotId, anonymous};

use super::actions::{fluents, parts};
use super::declined::{Cause, Declined};
use super::script::Script;
use super::timing::{Spacing, times};
use super::trial::{Stop, Trial};

/// More tasks than this take too long to read, and one list of them too long to improve.
pub(super) const MOST_TASKS: usize = 1_000;

pub(super) struct Task {
    /// The action that brings `result` about.
    pub action: Name,
    pub result: Literal,
    /// What the crew brings about afterwards, as by signing the work off.
    pub sequel: Option<Literal>,
    /// The distinct sets of robots that qualify for its roles.
    pub needs: Vec<Vec<RobotId>>,
    /// The need of each role.
    pub roles: Vec<usize>,
    /// Where all its robots must be: a position fact with the robot's name left empty.
    pub place: Option<GroundAtom>,
    /// From the first step to join until the last to leave.
    pub duration: f64,
    pub after: BTreeSet<JobId>,
    /// By earlier task: whether this one follows it, directly or not.
    follows: Vec<bool>,
}

/// A goal that consists of tasks and of the robots' final places.
#[derive(Default)]
pub(super) struct Tasks {
    pub all: Vec<Task>,
    /// The facts that say where robots must be in the end.
    pub final_places: Vec<GroundAtom>,
    /// By fact or number that is about no robot.
    uses: BTreeMap<GroundAtom, Uses>,
}

#[derive(Default)]
struct Uses {
    readers: BTreeSet<JobId>,
    writers: BTreeSet<JobId>,
    /// The writers that leave it changed.
    producers: BTreeSet<JobId>,
}

impl Tasks {
    pub fn of(trial: &mut Trial<'_>, goal: &GroundCondition) -> Result<Self, Declined> {
        let (mut tasks, mut results) = (Tasks::default(), Vec::new());
        for part in parts(goal) {
            match part {
                GroundCondition::Literal(Literal { atom, holds: true })
                    if trial.actions.is_position(atom) =>
                {
                    tasks.final_places.push(atom.clone());
                }
                _ if trial.actions.holds_at_start(part) => {}
                GroundCondition::Literal(literal) => results.push(literal),
                _ => return Err(trial.declined(Cause::Alternatives)),
            }
        }
        trial.memory.results = results.iter().map(|it| (it.atom.predicate.clone(), it.holds)).collect();
        for result in results {
            // Each waits for the next.
            let mut agenda = vec![result.clone()];
            let mut crew = Vec::new();
            while let Some(result) = agenda.pop() {
                if trial.holds(&result) {
                    continue;
                } else if tasks.all.len() + agenda.len() >= MOST_TASKS {
                    return Err(trial.declined(Cause::TooLarge));
                }
                let tried = std::mem::take(&mut crew);
                match trial.run(&result, agenda.last(), &tried) {
                    Ok(script) => {
                        let sequel = agenda.last().filter(|sequel| trial.holds(sequel)).cloned();
                        tasks.add(trial, &script, result, sequel)?;
                    }
                    // What holds without the task, the task itself has used up.
                    Err(Stop::After(first)) if agenda.contains(&first) || trial.holds(&first) => {
                        return Err(trial.declined(Cause::Unmet(GroundCondition::Literal(first).to_string())));
                    }
                    Err(Stop::After(first)) => agenda.extend([result, first]),
                    Err(Stop::Recast(larger)) if larger.len() > tried.len() => {
                        crew = larger;
                        agenda.push(result);
                    }
                    Err(Stop::Recast(_)) => return Err(trial.declined(Cause::DependsOnCrew)),
                    Err(Stop::Declined(declined)) => return Err(declined),
                }
            }
        }
        Ok(tasks)
    }

    fn add(
        &mut self,
        trial: &Trial<'_>,
        script: &Script,
        result: Literal,
        sequel: Option<Literal>,
    ) -> Result<(), Declined> {
        let (mut needs, mut roles, mut places) = (Vec::new(), Vec::new(), BTreeSet::new());
        for role in &script.roles {
            let robots = Vec::from_iter(role.qualified.iter().copied());
            let need = needs.iter().position(|need| *need == robots).unwrap_or(needs.len());
            if need == needs.len() {
                needs.push(robots);
            }
            roles.push(need);
            places.insert(role.position.as_ref().map(|fact| anonymous(fact, trial.actions.name(role.robot))));
        }
        if places.len() > 1 {
            return Err(trial.declined(Cause::SeveralPlaces));
        }
        let times = times(&script.events, &vec![0; script.events.len()], &BTreeSet::new(), Spacing::None);
        let length = times.ok_or_else(|| trial.declined(Cause::Duration))?.into_iter().max().unwrap_or(0);
        let after = self.predecessors(trial, script);
        let mut follows = vec![false; self.all.len()];
        for &earlier in &after {
            follows[earlier] = true;
            follows.iter_mut().zip(&self.all[earlier].follows).for_each(|(own, inherited)| *own |= inherited);
        }
        self.note_uses(trial, script, &follows)?;
        let (action, place, duration) =
            (trial.action().clone(), places.pop_first().flatten(), length as f64 / 1e3);
        self.all.push(Task { action, result, sequel, needs, roles, place, duration, after, follows });
        Ok(())
    }

    fn predecessors(&self, trial: &Trial<'_>, script: &Script) -> BTreeSet<JobId> {
        let conditions = script.steps().flat_map(|step| step.conditions());
        let read = conditions.filter(|part| !trial.actions.holds_at_start(part)).flat_map(fluents);
        read.filter_map(|fluent| self.uses.get(&fluent)).flat_map(|uses| &uses.producers).copied().collect()
    }

    /// Fails if the next task reads what another writes, or the reverse, and does not follow that one.
    fn note_uses(&mut self, trial: &Trial<'_>, script: &Script, follows: &[bool]) -> Result<(), Declined> {
        let id = JobId(self.all.len());
        let lasting = script.net_changes(&trial.state);
        for event in &script.events {
            let read = event.step.conditions().flat_map(fluents).map(|fluent| (fluent, false));
            let all = read.chain(event.changed.keys().map(|fluent| (fluent.clone(), true)));
            for (fluent, is_written) in all.filter(|(fluent, _)| trial.actions.subject(fluent).is_none()) {
                let Uses { readers, writers, producers } = self.uses.entry(fluent.clone()).or_default();
                let (own, others) = if is_written { (writers, readers) } else { (readers, writers) };
                if others.iter().any(|&other| other != id && !follows[other]) {
                    return Err(Cause::Shared(fluent).of(event.step.name()));
                }
                own.insert(id);
                if lasting.contains_key(&fluent) {
                    producers.insert(id);
                }
            }
        }
        Ok(())
    }
}
