//! The baseline SMART-LLM (Kannan, Venkatesh and Min, "SMART-LLM: Smart Multi-Agent Robot Task Planning using Large
//! Language Models", IROS 2024), in our own words. The model divides the task into Python functions, reasons about teams
//! for them, and writes the program with its robots and threads. No goal is stated, and no planner helps.
//!
//! The program is never run: `syntax` parses it, `program` follows its calls, and `steps` binds their types to objects.

mod program;
mod steps;
mod syntax;

use lamma_chat::json::{json_part, without_thoughts};
use lamma_chat::repair::wrong_format;
use lamma_domains::robots::SKILLS;
use serde_json::{Value, json};

use crate::household::built_in::room::Room;
use crate::prompting::schema::{list, object, text};
use crate::{Request, Script, ScriptStep};

/// Each has a task, its functions, the robots, the reasoning and the program.
const EXAMPLES: &str = include_str!("examples.txt");

/// What this simulator enforces beyond the original's.
const RULES: &str = "A robot holds one object at a time, slices with a knife in its hand, and opens a closed receptacle \
                     before it uses it.";

/// In characters.
const LONGEST_LINE: usize = 240;

/// The method's prompts, in their order.
#[derive(Clone, Copy, PartialEq)]
pub enum Stage {
    Decomposition,
    Coalitions,
    Program,
}

impl Stage {
    /// The name and the schema of its answer.
    pub(crate) fn schema(self) -> (&'static str, Value) {
        let (name, lines) = match self {
            Stage::Decomposition => ("functions", 100),
            Stage::Coalitions => ("coalitions", 20),
            Stage::Program => ("plan", 140),
        };
        (name, object(json!({"lines": list(&text(LONGEST_LINE), lines)})))
    }

    fn task(self) -> &'static str {
        match self {
            Stage::Decomposition => {
                "Divide the task into sub-tasks, each a Python function that calls skills. Say which can run at the same time."
            }
            Stage::Coalitions => {
                "Reason about who does each sub-task. Use as few robots as possible. Form a team where no robot has all \
                 skills or lifts the mass alone. Say what runs at the same time."
            }
            Stage::Program => {
                "Write the Python program for this allocation. A skill's first argument is a robot, or a team that lifts \
                 together. Use threads for what runs at the same time, and no loops or conditions."
            }
        }
    }

    fn question(self, [task, functions, robots, reasoning]: [&str; 4]) -> String {
        match self {
            Stage::Decomposition => format!("Task: {task}"),
            Stage::Coalitions => format!("Task: {task}\n{functions}\n{robots}"),
            Stage::Program => format!("Task: {task}\n{functions}\n{robots}\n{reasoning}"),
        }
    }

    /// What it is told of the scene. That follows the examples, so that a server can cache those for all scenes.
    fn objects(self, request: &Request) -> String {
        let room = Room::new(&request.objects);
        let portable = room.kinds().filter(|kind| room.affords(kind, "pickupable"));
        let masses = portable.map(|kind| format!("{kind} {}", room.all(kind)[0].mass_kg));
        match self {
            Stage::Decomposition => format!("Objects: {}\n", Vec::from_iter(room.kinds()).join(", ")),
            Stage::Coalitions => format!("Masses in kg: {}\n", Vec::from_iter(masses).join(", ")),
            Stage::Program => String::new(),
        }
    }

    /// The prompt, after the answers to the stages before.
    pub(crate) fn messages(self, request: &Request, [functions, reasoning]: &[String; 2]) -> Vec<Value> {
        let system = format!(
            "{} Answer with JSON: {{\"lines\": [LINE]}}\nSkills, each with an object: {}. PutObject also takes the \
             receptacle, and FillObject the liquid.\n{RULES}",
            self.task(),
            SKILLS.join(", "),
        );
        let mut messages = vec![json!({"role": "system", "content": system})];
        for example in EXAMPLES.split("===") {
            let sections = Vec::from_iter(example.split("---").map(str::trim));
            let [task, functions, robots, reasoning, program] = sections[..] else { continue };
            let answer =
                json!({"lines": Vec::from_iter([functions, reasoning, program][self as usize].lines())});
            messages.push(
                json!({"role": "user", "content": self.question([task, functions, robots, reasoning])}),
            );
            messages.push(json!({"role": "assistant", "content": answer.to_string()}));
        }
        let said = self.question([&request.instruction, functions, &robots(request), reasoning]);
        messages.push(json!({"role": "user", "content": self.objects(request) + &said}));
        messages
    }
}

fn robots(request: &Request) -> String {
    let lines = request.robots.iter().enumerate().map(|(at, robot)| {
        format!("robots[{at}] ({}): {}; lifts {} kg", robot.name, robot.skills.join(", "), robot.capacity_kg)
    });
    Vec::from_iter(lines).join("\n")
}

fn json_in(answer: &str) -> Value {
    json_part(answer).and_then(|part| serde_json::from_str(part).ok()).unwrap_or_default()
}

/// The text of an answer. Without a schema, a model may give it bare or in a code fence.
pub fn lines(answer: &str) -> String {
    if let Some(lines) = json_in(answer)["lines"].as_array() {
        return Vec::from_iter(lines.iter().filter_map(Value::as_str)).join("\n");
    }
    let said = without_thoughts(answer);
    let fenced = said.split("```").nth(1).and_then(|block| block.split_once('\n'));
    fenced.map_or(said, |(_, code)| code).to_owned()
}

/// The plan in the last answer: a program, or the list of steps that a user's `steps.txt` asks for.
pub fn script(answer: &str, request: &Request) -> Result<Script, String> {
    let mut steps = steps::Steps::new(request);
    match json_in(answer).get("steps") {
        Some(listed) => {
            let listed: Result<Vec<ScriptStep>, _> = serde_json::from_value(listed.clone());
            steps.add_listed(listed.map_err(wrong_format)?)?;
        }
        None => program::follow(&lines(answer), request, &mut steps)?,
    }
    steps.finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::household::chat::goals::tests::kitchen;

    fn shown(code: &str, request: &Request) -> Result<Vec<String>, String> {
        let step = |it: &ScriptStep| format!("{} {} {} {}", it.at, it.robot, it.action, it.args.join(" "));
        Ok(script(code, request)?.steps.iter().map(step).collect())
    }

    #[test]
    fn threads_run_side_by_side_and_a_robot_walks_to_its_object() {
        let program = EXAMPLES.split("===").next().unwrap().rsplit("---").next().unwrap();
        let steps = shown(
            &format!("```python{program}SwitchOn(robots[0],\n \"toaster\")  # last\n```"),
            &kitchen(""),
        )
        .unwrap();
        for step in [
            "3 robot2 PickupObject Egg_1 Fridge_1",
            "1 robot1 SwitchOff LightSwitch_1",
            "6 robot1 GoToObject Toaster_1",
        ] {
            assert!(steps.iter().any(|it| it == step), "{step}: {steps:#?}");
        }
    }

    #[test]
    fn a_team_lifts_together_what_is_too_heavy_for_one() {
        let mut request = kitchen("");
        let mass = request.objects.iter().find(|it| it.kind == "Bread").unwrap().mass_kg;
        request.robots.iter_mut().for_each(|robot| robot.capacity_kg = mass * 0.6);
        let code =
            "PickupObject(robots, 'Bread')\nGoToObject(robots, 'Plate')\nPutObject(robots, 'Bread', 'Plate')";
        let actions = Vec::from_iter(script(code, &request).unwrap().steps.into_iter().map(|it| it.action));
        assert_eq!(
            actions.join(" "),
            "GoToObject SupportObject GoToObject PickupTogether GoToObject PutTogether"
        );
    }

    #[test]
    fn other_code_is_refused_with_its_line() {
        let (request, deep) = (kitchen(""), "[".repeat(10_000));
        for (code, why) in [
            ("import os\nos.system('true')", "line 2: os.system is neither a skill"),
            ("def f():\n  f()\nf()", "too deeply"),
            ("while True:\n  pass", "line 1"),
            ("GoToObject(robots[2], 'Egg')", "no entry 2"),
            ("GoToObject(robots[0], 'Yacht')", "\"Yacht\" is not an object"),
            ("def f(team):\n  GoToObject(team, 'Egg')", "never calls a skill"),
            (&deep, "line 1"),
        ] {
            let error = shown(code, &request).unwrap_err();
            assert!(error.contains(why), "{error}");
        }
    }
}
