//! The paper's Task Allocator in the household, where a chat model chooses the robots for each sub-task: the
//! prompt, the answer's schema, and the check that the chosen robots can do the work.

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use serde_json::{Value, json};

use super::format::Format;
use super::numbers::{self, numbered};
use super::prompts::{Prompts, Question};
use crate::decode::spelt;
use crate::household::{Needs, SubtaskPlanner, Supplement};
use crate::offline::subtasks::entry_in_short;
use crate::{Decomposition, Request, RobotView, Subtask};

/// The question about the sub-tasks of one reading.
pub struct Allocation<'a> {
    request: &'a Request,
    reading: &'a Decomposition,
    supplement: &'a Supplement,
    planner: Option<&'a dyn SubtaskPlanner>,
    /// What each sub-task needs, if the planner has a plan for it.
    planned: Vec<Option<Needs>>,
}

impl<'a> Allocation<'a> {
    pub fn new(
        request: &'a Request,
        reading: &'a Decomposition,
        supplement: &'a Supplement,
        planner: Option<&'a dyn SubtaskPlanner>,
    ) -> Self {
        let mut planned = planner.map(|planner| planner.needs(reading, supplement)).unwrap_or_default();
        planned.resize(reading.subtasks.len(), None);
        Allocation { request, reading, supplement, planner, planned }
    }

    /// The skills and loads that a sub-task needs: from its plan, or else from its goal. In the second case a
    /// skill that no robot has is left out, since no allocation could mend that.
    fn needs(&self, at: usize) -> Needs {
        let is_had = |skill: &&str| self.request.robots.iter().any(|robot| has(robot, skill));
        let by_goal = || needs(&self.reading.subtasks[at].goal).into_iter().filter(is_had).map(String::from);
        self.planned[at].clone().unwrap_or_else(|| Needs { skills: by_goal().collect(), ..Needs::default() })
    }

    fn mass(&self, name: &str) -> f64 {
        self.request.objects.iter().find(|object| object.name == name).map_or(0.0, |object| object.mass_kg)
    }

    /// `team` describes the robots, and `failures` say why the plan for an earlier allocation has failed.
    pub fn messages(&self, prompts: &Prompts, team: &str, failures: &[String]) -> Vec<Value> {
        // Sub-tasks are told by their goals: several may come from the same words.
        let line = |(at, subtask): (usize, &Subtask)| {
            let goal = Vec::from_iter(subtask.goal.iter().map(entry_in_short)).join("; ");
            let Needs { skills, carried } = self.needs(at);
            let loads = carried.iter().map(|name| format!("{name} {} kg", self.mass(name)));
            let lists = [
                ("needs", Vec::from_iter(skills)),
                ("lifts", loads.collect()),
                ("the person names", subtask.robots.clone()),
            ];
            let told = lists.iter().filter(|(_, list)| !list.is_empty());
            let told = Vec::from_iter(told.map(|(title, list)| format!("{title} {}", list.join(", "))));
            format!("{goal} ({})", if told.is_empty() { "needs nothing".to_owned() } else { told.join("; ") })
        };
        let lines = Vec::from_iter(self.reading.subtasks.iter().enumerate().map(line));
        let mut said =
            format!("The job: {}\n{}", self.request.instruction, numbered(lines.iter().map(String::as_str)));
        said.extend(failures.iter().map(|why| format!("\nAllocate otherwise, since {why}")));
        prompts.messages(Question::Robots, &[("robots", team)], |_| true, &said)
    }

    /// Any robots of the team for each sub-task.
    pub fn schema(&self, format: Format) -> Value {
        let names = Vec::from_iter(self.request.robots.iter().map(|robot| robot.name.clone()));
        numbers::schema_of_lists(self.planned.len(), json!({"type": "array", "minItems": 1}), &names, format)
    }

    /// The reading with the robots of an answer, or what they cannot do.
    pub fn read(&self, body: &str) -> Result<Decomposition, Vec<String>> {
        let said: BTreeMap<String, Vec<String>> =
            serde_json::from_str(body).map_err(|error| vec![format!("not the format asked for: {error}")])?;
        let mut allocated = self.reading.clone();
        for (number, subtask) in (1..).zip(&mut allocated.subtasks) {
            let mut robots = said.get(&number.to_string()).cloned().unwrap_or_default();
            robots
                .iter_mut()
                .for_each(|robot| spelt(robot, self.request.robots.iter().map(|r| r.name.as_str())));
            let mut named = BTreeSet::new();
            robots.retain(|robot| named.insert(robot.clone()));
            subtask.robots = robots;
        }
        let is_beyond =
            self.planner.map(|it| it.is_beyond_crew(&allocated, self.supplement)).unwrap_or_default();
        let error = |(at, subtask): (usize, &Subtask)| {
            let why = self.objection(at, &subtask.robots, is_beyond.get(at) == Some(&true))?;
            Some(format!("\"{}\": {why}", at + 1))
        };
        let errors = Vec::from_iter(allocated.subtasks.iter().enumerate().filter_map(error));
        if errors.is_empty() { Ok(allocated) } else { Err(errors) }
    }

    fn objection(&self, at: usize, robots: &[String], is_beyond: bool) -> Option<String> {
        let crew = Vec::from_iter(self.request.robots.iter().filter(|robot| robots.contains(&robot.name)));
        if crew.len() < robots.len().max(1) {
            return Some("name robots of the team".to_owned());
        }
        let Needs { mut skills, carried } = self.needs(at);
        skills.retain(|skill| !crew.iter().any(|robot| has(robot, skill)));
        // A crew may have another way than the team's plan, so only the planner can rule it out.
        let is_unable = if self.planned[at].is_some() { is_beyond } else { !skills.is_empty() };
        if !is_unable {
            return None;
        }
        let lifted: f64 = crew.iter().filter(|it| has(it, "PickupObject")).map(|it| it.capacity_kg).sum();
        let what = match carried.iter().find(|name| self.mass(name) > lifted) {
            _ if !skills.is_empty() => format!("do {}", Vec::from_iter(skills).join(", ")),
            Some(name) => format!("lift {name}, which weighs {} kg", self.mass(name)),
            None => "do it: name others, or more".to_owned(),
        };
        Some(format!("{} cannot {what}", robots.join(" and ")))
    }
}

pub fn has(robot: &RobotView, skill: &str) -> bool {
    robot.skills.iter().any(|known| known == skill)
}

/// The skills without which a goal cannot be brought about, unless it is so already.
pub fn needs(goal: &[GoalEntry]) -> BTreeSet<&'static str> {
    let mut skills = BTreeSet::new();
    for entry in goal {
        for (property, value) in &entry.is {
            let on = *value == PropertyValue::Flag(true);
            skills.extend(match (property.as_str(), on) {
                ("isToggled", true) => Some("SwitchOn"),
                ("isToggled", false) => Some("SwitchOff"),
                ("isOpen", true) => Some("OpenObject"),
                ("isOpen", false) => Some("CloseObject"),
                ("isSliced", _) => Some("SliceObject"),
                ("isBroken", _) => Some("BreakObject"),
                ("isDirty", false) => Some("CleanObject"),
                ("isPickedUp" | "isCooked", _) | ("temperature", _) => Some("PickupObject"),
                ("isFilledWithLiquid", true) => Some("FillObject"),
                _ => None,
            });
        }
        if !entry.contains.is_empty() {
            skills.extend(["PickupObject", "PutObject"]);
        }
        for content in &entry.contains {
            if let Content::With(inner) = content {
                skills.extend(needs(std::slice::from_ref(inner)));
            }
        }
    }
    skills
}
