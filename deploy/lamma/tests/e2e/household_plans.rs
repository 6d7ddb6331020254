//! The plan for an instruction in the household, for tests that judge its steps.

use serde_json::{Value, json};

use crate::endpoint::model;
use crate::tools::{Folder, json, output};

pub struct Solved {
    pub code: i32,
    pub result: Value,
    /// Each as `Action arguments`, in the order of their starts.
    pub steps: Vec<String>,
}

impl Solved {
    pub fn new(scene: &str, team: &str, instruction: &str) -> Self {
        Self::with_options(scene, team, instruction, &[])
    }

    /// For robot1, with a chat model that keeps the instruction as one part and always gives it these goals.
    pub fn by_chat_model(scene: &str, instruction: &'static str, goals: Value, more: &[&str]) -> Self {
        let url = model(move |asked, _| match asked {
            "parts" => json!({"parts": [{"text": instruction, "then": false, "after": []}]}).to_string(),
            _ => json!({"1": goals, "unused": []}).to_string(),
        });
        Self::with_options(
            scene,
            "robot1",
            instruction,
            &[&["--lm-url", &url, "--lm-model=tiny"], more].concat(),
        )
    }

    pub fn with_options(scene: &str, team: &str, instruction: &str, more: &[&str]) -> Self {
        let args = ["solve", instruction, "--scene", scene, "--team", team, "--bus=inproc", "--format=json"];
        let (code, result) = json(&output(&Folder::new("household-plan"), &[&args[..], more].concat()));
        let mut actions = result["plan"]["actions"].as_array().cloned().unwrap_or_default();
        actions.sort_by_key(|step| step["start"].as_f64().unwrap() as u64);
        let shown = |step: &Value| {
            let words = [&step["action"]].into_iter().chain(step["args"].as_array().unwrap());
            Vec::from_iter(words.map(|word| word.as_str().unwrap())).join(" ")
        };
        Solved { code, steps: actions.iter().map(shown).collect(), result }
    }

    /// For two robots with all usual skills in a kitchen.
    pub fn in_kitchen(instruction: &str) -> Self {
        Self::new("FloorPlan6", "robot1,robot2", instruction)
    }

    /// Requires success, and steps with these beginnings in this order.
    #[track_caller]
    pub fn has(&self, wanted: &[&str]) -> &Self {
        assert_eq!(self.code, 0, "{}", self.result["reason"]);
        let mut steps = self.steps.iter();
        let missing = wanted.iter().find(|start| !steps.any(|step| step.starts_with(**start)));
        assert_eq!(missing, None, "{} {:#?}", self.read_back(), self.steps);
        self
    }

    /// Requires a question with these words.
    #[track_caller]
    pub fn asks(&self, words: &str) {
        assert!(self.code == 12 && self.reason().contains(words), "{} {}", self.reason(), self.read_back());
    }

    /// The last argument of each step with this beginning.
    pub fn objects(&self, start: &str) -> Vec<&str> {
        self.steps
            .iter()
            .filter(|step| step.starts_with(start))
            .filter_map(|step| step.rsplit(' ').next())
            .collect()
    }

    pub fn read_back(&self) -> &str {
        self.result["understood"]["read_back"].as_str().unwrap_or_default()
    }

    pub fn reason(&self) -> &str {
        self.result["reason"].as_str().unwrap_or_default()
    }
}
