//! `[idle]` in `world.toml`.

use std::collections::BTreeSet;

use lamma_pddl::multi_agent::TeamTask;
use serde::Deserialize;

use crate::goal::parse_goal;

/// What a robot `?r` without work does.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Idle {
    when: Option<String>,
    goal: String,
}

impl Idle {
    /// The PDDL condition under which this robot pursues the goal.
    pub fn when(&self, robot: &str) -> String {
        bind(self.when.as_deref().unwrap_or("(and)"), robot)
    }

    /// This robot's PDDL goal.
    pub fn goal(&self, robot: &str) -> String {
        bind(&self.goal, robot)
    }

    /// Checks that both conditions are valid for some type of robot.
    pub(crate) fn check(&self, task: &TeamTask) -> Result<(), String> {
        let robots = BTreeSet::from_iter(task.agents.iter().map(|agent| &agent.name));
        let objects = task.domain.constants.iter().chain(&task.objects);
        let mut types = BTreeSet::new();
        let mut first_error = None;
        for robot in objects.filter(|object| robots.contains(&object.name) && types.insert(&object.types)) {
            let parse = |key: &str, text: String| {
                parse_goal(&text, &task.domain, &task.objects)
                    .map_err(|error| format!("[idle] {key}: {error}"))
            };
            let name = robot.name.as_str();
            match parse("when", self.when(name)).and(parse("goal", self.goal(name))) {
                Ok(_) => return Ok(()),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        first_error.map_or(Ok(()), Err)
    }
}

fn bind(text: &str, robot: &str) -> String {
    let is_separator = |c: char| c.is_whitespace() || c == '(' || c == ')';
    let bind_word = |piece: &str| {
        let word = piece.trim_end_matches(is_separator);
        if word.eq_ignore_ascii_case("?r") { piece.replace(word, robot) } else { piece.to_owned() }
    };
    text.split_inclusive(is_separator).map(bind_word).collect()
}
