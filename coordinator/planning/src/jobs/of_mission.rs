//! Builds the table from a mission's goal, the task's rewards and the robots' final places.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Domain, GroundAtom};
use lamma_pddl::{Name, TaskConstraints};
use lamma_planner::{GroundCondition, Interpreter, Literal, WorldState};
use lamma_protocol::timing::Time;
use lamma_structure::Statics;

use super::index::{JobIndex, only_fact, only_literal};
use super::table::{Job, Jobs, Need};
use crate::mission::parts::{condition_from, condition_of};
use crate::mission::understand::{ScoreGoal, Subgoal};

/// The world in which goals are read.
pub struct Scene<'a> {
    pub interpreter: &'a Interpreter,
    pub index: &'a JobIndex,
    /// Any state of the world. Only its static facts are read, and only for a `forall` with a guard.
    pub state: &'a dyn Fn() -> Option<WorldState>,
    /// The predicates whose facts the team may not know.
    pub hidden: BTreeSet<Name>,
}

impl Scene<'_> {
    fn ground(&self, goal: &Condition) -> GroundCondition {
        self.interpreter.ground_condition(goal).unwrap_or(GroundCondition::FALSE)
    }

    /// The conjuncts of a goal, with a part for each instance of a `forall` that asks for anything.
    fn parts(&self, goal: &Condition) -> Vec<Condition> {
        let state = LazyCell::new(self.state);
        let changing = LazyCell::new(|| self.index.changing() | &self.hidden);
        let mut parts = Vec::new();
        for conjunct in goal.conjuncts() {
            let ground = matches!(conjunct, Condition::Forall(..))
                .then(|| self.interpreter.ground_condition(conjunct));
            let Some(Ok(ground)) = ground else {
                parts.push(conjunct.clone());
                continue;
            };
            let mut open = vec![ground];
            while let Some(mut instance) = open.pop() {
                if matches!(instance, GroundCondition::Or(_))
                    && let Some(state) = &*state
                {
                    let mut folded = instance.clone();
                    Statics { state, changing: &changing }.fold(&mut folded);
                    // An instance that can never hold is shown as it is written.
                    if !folded.is_false() {
                        instance = folded;
                    }
                }
                match instance {
                    GroundCondition::And(inner) => open.extend(inner.into_iter().rev()),
                    GroundCondition::Or(inner) if inner.len() == 1 => open.extend(inner),
                    other => parts.push(condition_from(&other)),
                }
            }
        }
        parts
    }

    fn job(&self, goal: Condition, need: Need) -> Job {
        Job {
            name: only_literal(&goal).map_or_else(|| goal.to_string(), |literal| self.index.name(&literal)),
            ground: self.ground(&goal),
            goal,
            subgoal: None,
            need,
            reward: None,
            arrives: Time::default(),
            found_by: None,
        }
    }
}

impl Jobs {
    /// The required jobs in the order of their goal, and then the optional ones.
    pub fn of(scene: &Scene<'_>, required: &ScoreGoal, rewards: Option<&TaskConstraints>) -> Jobs {
        let mut jobs = Jobs::default();
        for item in required.groups.iter().flat_map(|group| &group.items) {
            if item.is_in_words() {
                jobs.add(Job {
                    name: item.text.clone(),
                    ..scene.job(item.condition.clone(), Need::Required)
                });
                continue;
            }
            for part in scene.parts(&item.condition) {
                jobs.add(scene.job(part, Need::Required));
            }
        }
        let Some(constraints) = rewards.filter(|it| it.has_only_rewards()) else { return jobs };
        let prices = constraints.prices();
        for (variables, name, formula) in constraints.formulas.iter().flat_map(|it| it.preferences()) {
            let (Some(mut goal), Some(&price)) = (formula.as_goal(), prices.get(name)) else { continue };
            if !variables.is_empty() {
                goal = Condition::Forall(variables, Box::new(goal));
            }
            for part in scene.parts(&goal) {
                jobs.add(Job { reward: Some(price), ..scene.job(part, Need::Optional) });
            }
        }
        jobs
    }

    /// Gives each job its sub-goal and that sub-goal's time of arrival, and adds the final places.
    #[must_use]
    pub fn planned_as(mut self, scene: &Scene<'_>, subgoals: &[Subgoal], arrivals: &[Time]) -> Jobs {
        let mut by_part: BTreeMap<Condition, usize> = BTreeMap::new();
        let mut by_literal: BTreeMap<Literal, usize> = BTreeMap::new();
        let work = subgoals.iter().enumerate().filter(|(_, it)| it.lasting && it.final_place.is_none());
        for (at, subgoal) in work {
            for part in scene.parts(&subgoal.goal) {
                by_part.entry(part).or_insert(at);
            }
        }
        // A goal in words, or a benchmark's own, need not have the form of any sub-goal.
        if self.iter().any(|(_, job)| job.need == Need::Required && !by_part.contains_key(&job.goal)) {
            for (part, &at) in &by_part {
                for literal in scene.ground(part).literals() {
                    let first = by_literal.entry(literal.clone()).or_insert(at);
                    *first = at.min(*first);
                }
            }
        }
        for job in self.rows_mut() {
            let shared = || job.ground.literals().into_iter().find_map(|it| by_literal.get(it));
            job.subgoal = by_part.get(&job.goal).or_else(shared).copied();
            job.arrives = job.subgoal.and_then(|at| arrivals.get(at).copied()).unwrap_or_default();
        }
        for (at, subgoal) in subgoals.iter().enumerate() {
            if let Some(robot) = &subgoal.final_place {
                let job = scene.job(subgoal.goal.clone(), Need::FinalPlace(robot.clone()));
                self.add(Job { subgoal: Some(at), ..job });
            }
        }
        self
    }

    /// Hides each job whose fact has a finder in the table.
    #[must_use]
    pub fn found_by(mut self, finders: &BTreeMap<GroundAtom, GroundAtom>) -> Jobs {
        let mut hidden = Vec::new();
        for (id, job) in self.iter().filter(|_| !finders.is_empty()) {
            if let Some(finder) = only_fact(&job.goal).and_then(|fact| finders.get(&fact)) {
                hidden.push((id, self.find(&condition_of(&Literal { atom: finder.clone(), holds: true }))));
            }
        }
        for (id, finder) in hidden {
            self.rows_mut()[id.0].found_by = finder;
        }
        self
    }

    /// Marks the jobs as those of a site, whose PDDL is this generated domain.
    #[must_use]
    pub fn of_site(mut self, domain: &Domain) -> Jobs {
        let predicates = domain.predicates.iter().map(|it| it.name.clone());
        self.generated = Some(predicates.chain(domain.functions.iter().map(|it| it.name.clone())).collect());
        self
    }
}
