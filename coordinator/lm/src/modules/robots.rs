//! Who does a part, where a chat model decides that: the Task Allocator of the paper.

use std::collections::{BTreeMap, BTreeSet};

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use serde_json::{Value, json};

use super::numbers::{self, numbered};
use super::prompts::{Prompts, Question};
use super::scene;
use crate::decode::spelt;
use crate::{Request, RobotView, Subtask};

/// The question, with the skills that each part needs.
pub fn messages(subtasks: &[Subtask], request: &Request, prompts: &Prompts) -> Vec<Value> {
    let part = |subtask: &Subtask| {
        let needs: Vec<&str> = needs(&subtask.goal).into_iter().collect();
        format!("{} (needs {})", subtask.text, needs.join(", "))
    };
    let parts: Vec<String> = subtasks.iter().map(part).collect();
    let told = scene::team(request);
    prompts.messages(
        Question::Robots,
        &[("robots", told.as_str())],
        |_| true,
        &numbered(parts.iter().map(String::as_str)),
    )
}

/// The schema of its answer: for each part a closed list of those who can do it.
pub fn schema(subtasks: &[Subtask], request: &Request, v3: bool) -> Value {
    let of = |subtask: &Subtask| {
        let crews = crews(&to_be_had(subtask, request), &request.robots);
        let alone: Vec<&str> = crews.iter().filter(|crew| crew.len() == 1).flatten().copied().collect();
        match alone.len() {
            0 if v3 => json!({"enum": crews}),
            0 => {
                json!({"type": "array", "minItems": 1, "items": {"enum": crews.iter().flatten().collect::<BTreeSet<_>>()}})
            }
            count => json!({"type": "array", "minItems": 1, "maxItems": count, "items": {"enum": alone}}),
        }
    };
    numbers::schema_of(subtasks.iter().map(of).collect())
}

/// Each robot that has one of some skills, with the first of the team who have the others.
fn crews<'t>(skills: &[&str], team: &'t [RobotView]) -> BTreeSet<BTreeSet<&'t str>> {
    let crew = |robot: &'t RobotView| {
        let mut crew = vec![robot];
        for skill in skills {
            if !crew.iter().any(|robot| has(robot, skill)) {
                crew.extend(team.iter().find(|robot| has(robot, skill)));
            }
        }
        crew.iter().map(|robot| robot.name.as_str()).collect()
    };
    let helps = |robot: &&RobotView| skills.is_empty() || skills.iter().any(|skill| has(robot, skill));
    team.iter().filter(helps).map(crew).collect()
}

fn has(robot: &RobotView, skill: &str) -> bool {
    robot.skills.iter().any(|known| known == skill)
}

/// The skills that a part needs and somebody has. No allocation mends that nobody has one: the run says so.
fn to_be_had(subtask: &Subtask, request: &Request) -> Vec<&'static str> {
    let is_had = |skill: &&str| request.robots.iter().any(|robot| has(robot, skill));
    needs(&subtask.goal).into_iter().filter(is_had).collect()
}

/// The robots of each part, or what they cannot do.
pub fn read(body: &str, subtasks: &[Subtask], request: &Request) -> Result<Vec<Vec<String>>, Vec<String>> {
    let said: BTreeMap<String, Vec<String>> =
        serde_json::from_str(body).map_err(|error| vec![format!("not the format asked for: {error}")])?;
    let (mut all, mut errors) = (Vec::new(), Vec::new());
    for (number, subtask) in (1..).zip(subtasks) {
        let mut robots = said.get(&number.to_string()).cloned().unwrap_or_default();
        robots.iter_mut().for_each(|robot| spelt(robot, request.robots.iter().map(|r| r.name.as_str())));
        let mut named = BTreeSet::new();
        robots.retain(|robot| named.insert(robot.clone()));
        let team = || request.robots.iter().filter(|robot| robots.contains(&robot.name));
        let mut missing = to_be_had(subtask, request);
        missing.retain(|skill| !team().any(|robot| has(robot, skill)));
        if team().count() < robots.len().max(1) {
            errors.push(format!("\"{number}\": name robots of the team"));
        } else if !missing.is_empty() {
            errors.push(format!("\"{number}\": {} cannot do {}", robots.join(" and "), missing.join(", ")));
        }
        all.push(robots);
    }
    if errors.is_empty() { Ok(all) } else { Err(errors) }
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crews_have_every_skill_and_nobody_who_has_none() {
        let team = [("a", "Open"), ("b", "Put"), ("c", "Break"), ("d", "Open Put")].map(|(name, skills)| {
            let skills = skills.split(' ').map(str::to_owned).collect();
            RobotView { name: name.to_owned(), skills, ..RobotView::default() }
        });
        assert_eq!(json!(crews(&["Open", "Put"], &team)), json!([["a", "b"], ["d"]]));
        assert_eq!(json!(crews(&[], &team[..2])), json!([["a"], ["b"]]));
    }
}
