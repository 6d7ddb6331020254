//! The paper's Task Allocator in the household, where a chat model chooses the robots for each sub-task: the
//! prompt, the answer's schema, and the check that the chosen robots can do the work.

use std::collections::{BTreeMap, BTreeSet};

use lamma_chat::repair::wrong_format;
use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use serde_json::{Value, json};

use super::crews::Demand;
use super::numbers::{self, numbered};
use super::prompts::{Prompts, Question};
use crate::household::built_in::subtasks::entry_in_short;
use crate::household::decode::spelt;
use crate::household::{Needs, SubtaskPlanner};
use crate::prompting::schema::name_among;
use crate::{Decomposition, Request, RobotView, Subtask};

/// Stands between the robots of a crew.
const AND: &str = " + ";

/// A schema lists at most so many crews, for all sub-tasks together.
const MOST_LISTED: usize = 900;

/// The question about the sub-tasks of one reading.
pub struct Allocation<'a> {
    request: &'a Request,
    reading: &'a Decomposition,
    planner: Option<&'a dyn SubtaskPlanner>,
    /// What each sub-task needs, if the planner has a plan for it.
    planned: Vec<Option<Needs>>,
    /// The crews that each sub-task may be given to. Empty if the model names any robots.
    crews: Vec<Vec<Vec<String>>>,
}

impl<'a> Allocation<'a> {
    pub fn new(
        request: &'a Request,
        reading: &'a Decomposition,
        planner: Option<&'a dyn SubtaskPlanner>,
    ) -> Self {
        let mut planned = planner.map(|planner| planner.needs(reading)).unwrap_or_default();
        planned.resize(reading.subtasks.len(), None);
        Allocation { request, reading, planner, planned, crews: Vec::new() }
    }

    /// Limits the choice to able crews. The whole team is one where no other is known, or an allocation `has_failed`.
    pub(crate) fn offer_crews(&mut self, has_failed: bool) {
        let team = &self.request.robots;
        let of_subtask = |(at, subtask): (usize, &Subtask)| {
            let Needs { skills, carried } = self.needs(at);
            let load_kg = carried.iter().map(|name| self.mass(name)).fold(0.0, f64::max);
            let named = (0..team.len()).filter(|&robot| subtask.robots.contains(&team[robot].name)).collect();
            let crews = Demand { skills: &skills, load_kg, named }.crews(at, team);
            crews.iter().map(|crew| crew.iter().map(|&robot| team[robot].name.clone()).collect()).collect()
        };
        self.crews = self.reading.subtasks.iter().enumerate().map(of_subtask).collect();
        let everybody = Vec::from_iter(team.iter().map(|robot| robot.name.clone()));
        // Skills do not show that one robot must both hold the knife and slice, nor what a robot is forbidden.
        if !self.reading.restrictions.prohibitions.is_empty()
            || self.crews.iter().flatten().any(|crew| crew.len() > 1)
        {
            self.drop_unable_crews(&everybody);
        }
        for crews in &mut self.crews {
            if (has_failed || crews.is_empty()) && !crews.contains(&everybody) {
                crews.push(everybody.clone());
            }
        }
    }

    fn drop_unable_crews(&mut self, everybody: &[String]) {
        let Some(planner) = self.planner else { return };
        for turn in (0..self.crews.iter().map(Vec::len).max().unwrap_or(0)).rev() {
            let tried = self.with_crews(|crews| crews.get(turn).map_or(everybody, Vec::as_slice).to_vec());
            for (crews, is_beyond) in self.crews.iter_mut().zip(planner.is_beyond_crew(&tried)) {
                if is_beyond && turn < crews.len() {
                    crews.remove(turn);
                }
            }
        }
    }

    fn with_crews(&self, choose: impl Fn(&[Vec<String>]) -> Vec<String>) -> Decomposition {
        let mut allocated = self.reading.clone();
        allocated
            .subtasks
            .iter_mut()
            .zip(&self.crews)
            .for_each(|(subtask, crews)| subtask.robots = choose(crews));
        allocated
    }

    /// The allocation, if there is only one to choose.
    pub(crate) fn only_choice(&self) -> Option<Decomposition> {
        let is_forced = !self.crews.is_empty() && self.crews.iter().all(|crews| crews.len() == 1);
        is_forced.then(|| self.with_crews(|crews| crews[0].clone()))
    }

    /// The request in which the robots have only the skills that some sub-task needs. The others cost tokens, and do not
    /// bear on a choice among able crews.
    pub(crate) fn with_needed_skills(&self) -> Request {
        let needed = BTreeSet::from_iter((0..self.planned.len()).flat_map(|at| self.needs(at).skills));
        let mut request = self.request.clone();
        request.robots.iter_mut().for_each(|robot| robot.skills.retain(|skill| needed.contains(skill)));
        request
    }

    fn offered(&self, at: usize) -> Vec<String> {
        self.crews.get(at).into_iter().flatten().map(|crew| crew.join(AND)).collect()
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
    pub(crate) fn messages(&self, prompts: &Prompts, team: &str, failures: &[String]) -> Vec<Value> {
        // Sub-tasks are told by their goals: several may come from the same words.
        let line = |(at, subtask): (usize, &Subtask)| {
            let goal = goal_in_short(subtask);
            let Needs { skills, carried } = self.needs(at);
            let loads = carried.iter().map(|name| format!("{name} {} kg", self.mass(name)));
            let lists = [
                ("needs", Vec::from_iter(skills)),
                ("lifts", loads.collect()),
                ("the person names", subtask.robots.clone()),
                ("able crews:", self.offered(at)),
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

    /// One of its crews for each sub-task, or else any robots of the team.
    pub(crate) fn schema(&self) -> Value {
        if let count @ 1.. = self.crews.len() {
            let one = |at| {
                let crew = name_among(self.offered(at), MOST_LISTED / count);
                json!({"type": "array", "minItems": 1, "maxItems": 1, "items": crew})
            };
            return numbers::schema_of((0..count).map(one).collect());
        }
        let names = Vec::from_iter(self.request.robots.iter().map(|robot| robot.name.clone()));
        numbers::schema_of_lists(
            self.planned.len(),
            json!({"type": "array", "minItems": 1, "maxItems": names.len().max(1)}),
            &names,
        )
    }

    /// The reading with the robots of an answer.
    fn allocated(&self, body: &str) -> Result<Decomposition, Vec<String>> {
        let said: BTreeMap<String, Vec<String>> =
            serde_json::from_str(body).map_err(|error| vec![wrong_format(error)])?;
        let mut allocated = self.reading.clone();
        for (number, subtask) in (1..).zip(&mut allocated.subtasks) {
            let crews = said.get(&number.to_string()).into_iter().flatten();
            let mut robots = Vec::from_iter(crews.flat_map(|crew| crew.split(AND)).map(String::from));
            robots
                .iter_mut()
                .for_each(|robot| spelt(robot, self.request.robots.iter().map(|r| r.name.as_str())));
            let mut named = BTreeSet::new();
            robots.retain(|robot| named.insert(robot.clone()));
            subtask.robots = robots;
        }
        Ok(allocated)
    }

    /// The same, if all sub-tasks have robots of the team, whatever those can do.
    pub(crate) fn read_leniently(&self, body: &str) -> Option<Decomposition> {
        let is_member = |name: &String| self.request.robots.iter().any(|robot| robot.name == *name);
        let is_staffed =
            |subtask: &Subtask| !subtask.robots.is_empty() && subtask.robots.iter().all(is_member);
        self.allocated(body).ok().filter(|allocated| allocated.subtasks.iter().all(is_staffed))
    }

    /// The reading with the robots of an answer, or what they cannot do.
    pub fn read(&self, body: &str) -> Result<Decomposition, Vec<String>> {
        let allocated = self.allocated(body)?;
        let is_beyond = self.planner.map(|it| it.is_beyond_crew(&allocated)).unwrap_or_default();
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
            return Some("name at least one robot, and only robots that are in the team".to_owned());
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
            None => "do this sub-task: choose different robots, or add more".to_owned(),
        };
        Some(format!("{} cannot {what}", robots.join(" and ")))
    }
}

pub fn goal_in_short(subtask: &Subtask) -> String {
    Vec::from_iter(subtask.goal.iter().map(entry_in_short)).join("; ")
}

pub fn has(robot: &RobotView, skill: &str) -> bool {
    robot.skills.iter().any(|known| known == skill)
}

/// The skills without which a goal cannot be brought about, unless it is so already.
fn needs(goal: &[GoalEntry]) -> BTreeSet<&'static str> {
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
