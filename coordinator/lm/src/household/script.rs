//! A plan of the whole team as a language model writes it, without a planner: what it is asked and how its answer is
//! read.
//!
//! This is how methods without a planner work (chain of thought, the ablation without G); they are here to be compared with. A
//! step says when it is done: steps of one number run side by side, and each number waits for all before it, as the
//! joined threads of such methods do. What the world allows is not asked here: the simulator judges.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;

use lamma_chat::json::json_part;
use lamma_chat::repair::wrong_format;
use lamma_domains::robots::{SKILLS, actions_of, union_domain};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::Request;
use crate::household::chat::prompts::{Prompts, Question};
use crate::household::chat::scene;
use crate::household::decode::{LONGEST, nearest, spelt};

/// The most steps that a written plan may have.
pub const MOST_STEPS: usize = 400;

/// A sub-task and who is to do it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Allotted {
    /// In words.
    pub text: String,
    /// The robots that do it; empty where the model is to choose.
    pub robots: Vec<String>,
}

/// What a model is asked to write a plan for.
#[derive(Clone, Debug, PartialEq)]
pub struct ScriptRequest {
    /// The instruction, the scene, the team.
    pub request: Request,
    /// The sub-tasks with their robots, if the method has decomposed the instruction first.
    pub parts: Vec<Allotted>,
}

/// A step of a plan.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScriptStep {
    /// When: after all steps with a smaller number.
    pub at: u32,
    /// The robot that takes the step.
    pub robot: String,
    /// The action's name.
    pub action: String,
    /// The action's arguments, without the robot.
    #[serde(default)]
    pub args: Vec<String>,
}

/// A plan.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// Each robot's steps are in its order.
    pub steps: Vec<ScriptStep>,
}

/// The messages of the first try.
pub(crate) fn messages(
    asked: &ScriptRequest,
    wording: &crate::Wording,
    prompts: &Prompts,
    knows_domains: bool,
) -> Vec<Value> {
    let objects = scene::objects(&asked.request, wording.bare);
    let team = if knows_domains { scene::team(&asked.request) } else { scene::robot_names(&asked.request) };
    let mut known = String::from("The actions, with what they are done to:");
    for (action, parameters) in actions(&asked.request) {
        let _ = write!(known, "\n{action} {}", parameters.join(" "));
    }
    if !wording.bare {
        let (places, loads) = (accepted(&asked.request), loads(&asked.request));
        let needs = if knows_domains { preconditions(&asked.request) } else { String::new() };
        // What depends least on the team comes first, so that a server can cache it.
        known = format!("What fits where:{places}{needs}\n{known}{loads}");
    }
    let mut said = asked.request.instruction.clone();
    for (number, part) in (1..).zip(&asked.parts) {
        let _ = write!(said, "\n{number}. {}", allotment(part));
    }
    let mut told = vec![("objects", objects.as_str()), ("team", &team), ("actions", &known)];
    told.extend(scene::cast(&asked.request));
    prompts.messages(Question::Steps, &told, |_| true, &said)
}

/// A sub-task in words, with its robots.
pub(crate) fn allotment(part: &Allotted) -> String {
    let who = if part.robots.is_empty() { "whoever can".to_string() } else { part.robots.join(", ") };
    format!("{} ({who})", part.text)
}

fn preconditions(request: &Request) -> String {
    let (mut text, known) = (String::from("\nThe actions' preconditions (PDDL):"), actions(request));
    for action in union_domain().actions.iter().filter(|action| known.contains_key(action.name.as_str())) {
        let _ = write!(text, "\n{}: {}", action.name, action.precondition);
    }
    text
}

/// What each receptacle of the scene accepts.
fn accepted(request: &Request) -> String {
    let mut text = String::new();
    let room = crate::household::built_in::room::Room::new(&request.objects);
    for place in room.kinds().filter(|kind| room.affords(kind, "receptacle")) {
        let (taken, refused): (Vec<_>, Vec<_>) = room
            .kinds()
            .filter(|kind| room.affords(kind, "pickupable"))
            .partition(|kind| room.accepts(place, kind));
        let _ = match (taken.len(), refused.len()) {
            (_, 0) => write!(text, "\n{place} accepts everything"),
            (0, _) => write!(text, "\n{place} accepts nothing"),
            (yes, no) if yes > no => write!(text, "\n{place} accepts all but {}", refused.join(", ")),
            _ => write!(text, "\n{place} accepts {}", taken.join(", ")),
        };
    }
    text
}

/// The objects that some robot cannot lift, and the crews for them.
fn loads(request: &Request) -> String {
    let mut text = String::new();
    let room = crate::household::built_in::room::Room::new(&request.objects);
    let loads = request
        .objects
        .iter()
        .filter(|o| room.affords(&o.name, "pickupable"))
        .map(|o| (o.name.as_str(), o.mass_kg));
    let team: Vec<_> = request
        .robots
        .iter()
        .map(|r| r.skills.iter().any(|s| s == "PickupObject").then_some(r.capacity_kg))
        .collect();
    for (name, kg) in loads.clone().filter(|(_, kg)| team.iter().flatten().any(|most| most < kg)) {
        let _ = write!(text, "\n{name} weighs {kg} kg");
    }
    for crew in lamma_domains::crews::for_loads(loads, &team) {
        let members: Vec<&str> = crew.members.iter().map(|&at| request.robots[at].name.as_str()).collect();
        let _ = write!(text, "\n{} is {} and lifts {}", crew.name, members.join(", "), crew.lifts.join(", "));
    }
    text
}

/// The actions that somebody of the team has, with the names of their parameters after the robot.
fn actions(request: &Request) -> BTreeMap<&'static str, Vec<String>> {
    let skills: BTreeSet<&str> =
        request.robots.iter().flat_map(|r| r.skills.iter().map(String::as_str)).collect();
    let known = actions_of(SKILLS.into_iter().filter(|skill| skills.contains(skill)));
    let own = union_domain().actions.iter().filter(|action| known.contains(action.name.as_str()));
    own.map(|action| {
        let parameter = |p: &lamma_pddl::ast::TypedName| {
            let kind = p.types.first().map_or("object", |t| t.as_str());
            format!("{kind}:{}", p.name.as_str().trim_start_matches('?'))
        };
        (action.name.as_str(), action.params.iter().skip(1).map(parameter).collect())
    })
    .collect()
}

/// Whether a parameter is an object of the scene. Liquids, crews and the like are no objects: the simulator
/// checks those.
fn is_object(parameter: &str) -> bool {
    ["thing:", "item:"].iter().any(|kind| parameter.starts_with(kind))
}

/// The JSON schema of an answer, with the names that there are.
pub(crate) fn schema(request: &Request, prompts: &Prompts) -> Value {
    // A service may refuse a schema that asks for `reasoning`. A user's prompt may name that key.
    let asks_for_reasoning = prompts.names_key(Question::Steps, "reasoning");
    let mut schema = schema_with(if asks_for_reasoning { "reasoning" } else { "outline" });
    let robots: Vec<&String> = request.robots.iter().map(|robot| &robot.name).collect();
    // Strict mode allows no alternatives that begin with the same key.
    let step = &mut schema["properties"]["steps"]["items"]["properties"];
    step["robot"] = json!({"enum": robots});
    step["action"] = json!({"enum": actions(request).into_keys().collect::<Vec<_>>()});
    step["args"]["maxItems"] = actions(request).values().map(Vec::len).max().unwrap_or(1).into();
    schema["properties"]["steps"]["maxItems"] = MOST_STEPS.into();
    schema
}

/// `outline` is the key of the text that comes before the steps.
fn schema_with(outline: &str) -> Value {
    let step = json!({
        "type": "object",
        "additionalProperties": false,
        "required": ["at", "robot", "action", "args"],
        "properties": {
            "at": {"type": "integer"},
            "robot": {"type": "string"},
            "action": {"type": "string"},
            "args": {"type": "array", "items": {"type": "string"}}
        }
    });
    json!({
        "type": "object",
        "additionalProperties": false,
        "required": [outline, "steps"],
        "properties": {outline: {"type": "string"}, "steps": {"type": "array", "items": step}}
    })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Wire {
    #[serde(default, rename = "outline", alias = "reasoning")]
    _outline: Option<String>,
    steps: Vec<ScriptStep>,
}

/// The plan in a text, or everything that is wrong with its form, in words a model can act on.
pub fn decode(text: &str, request: &Request) -> Result<Script, Vec<String>> {
    if text.len() > LONGEST {
        return Err(vec![format!("the answer is {} bytes long, but the limit is {LONGEST}", text.len())]);
    }
    let body = json_part(text).ok_or_else(|| vec!["the answer contains no JSON object".to_owned()])?;
    let mut wire: Wire = serde_json::from_str(body).map_err(|error| vec![wrong_format(error)])?;
    if wire.steps.len() > MOST_STEPS {
        return Err(vec![format!("steps: found {}, but the limit is {MOST_STEPS}", wire.steps.len())]);
    }
    let mut errors = Vec::new();
    let actions = actions(request);
    let robots: BTreeSet<&str> = request.robots.iter().map(|r| r.name.as_str()).collect();
    let objects: BTreeSet<&str> = request.objects.iter().map(|o| o.name.as_str()).collect();
    let names: BTreeSet<&str> = actions.keys().copied().collect();
    for step in &mut wire.steps {
        spelt(&mut step.robot, robots.iter().copied());
        spelt(&mut step.action, names.iter().copied());
        step.args.iter_mut().for_each(|arg| spelt(arg, objects.iter().copied()));
    }
    for (index, step) in wire.steps.iter().enumerate() {
        let place = format!("steps[{index}]");
        if !robots.contains(step.robot.as_str()) {
            let hint = nearest(&step.robot, &robots);
            errors.push(format!("{place}.robot: {:?} is not in the team{hint}", step.robot));
        }
        match actions.get(step.action.as_str()) {
            None => {
                let hint = nearest(&step.action, &names);
                errors.push(format!(
                    "{place}.action: {:?} is not one of the team's \
                    actions{hint}",
                    step.action
                ));
            }
            Some(parameters) if parameters.len() != step.args.len() => errors.push(format!(
                "{place}.args: {} takes {} ({}), not {}",
                step.action,
                parameters.len(),
                parameters.join(" "),
                step.args.len()
            )),
            Some(parameters) => {
                for (arg, _) in step.args.iter().zip(parameters).filter(|(_, p)| is_object(p)) {
                    if !objects.contains(arg.as_str()) {
                        let hint = nearest(arg, &objects);
                        errors.push(format!("{place}.args: {arg:?} is not an object in this scene{hint}"));
                    }
                }
            }
        }
    }
    if errors.is_empty() { Ok(Script { steps: wire.steps }) } else { Err(errors) }
}

#[cfg(test)]
mod tests {
    use crate::Profile;
    use std::time::Duration;

    use super::*;
    use crate::{ObjectView, RobotView};

    fn request() -> Request {
        let object = |name: &str, kind: &str| ObjectView {
            name: name.into(),
            kind: kind.into(),
            ..ObjectView::default()
        };
        Request {
            instruction: "Put the apple in the fridge".into(),
            objects: vec![object("Apple_1", "Apple"), object("Fridge_1", "Fridge")],
            robots: vec![RobotView {
                name: "robot1".into(),
                skills: ["GoToObject", "PickupObject", "PutObject", "FillObject"].map(String::from).to_vec(),
                capacity_kg: 1.0,
            }],
            assume: false,
            deadline: Duration::from_secs(1),
        }
    }

    #[test]
    fn a_plan_is_read_and_what_is_wrong_with_it_is_said() {
        let good = r#"Sure: {"reasoning": "go", "steps": [{"at": 0, "robot": "robot1", "action": "GoToObject", "args": ["Apple_1"]},
            {"at": 1, "robot": "robot1", "action": "FillObject", "args": ["Apple_1", "water"]}]}"#;
        assert_eq!(decode(good, &request()).map(|s| s.steps.len()), Ok(2));
        for (from, to, wanted) in [
            (
                "robot1\", \"action\": \"GoTo",
                "robot2\", \"action\": \"GoTo",
                "steps[0].robot: \"robot2\" is not in the team; did you mean \"robot1\"?",
            ),
            ("GoToObject", "GotoObjekt", "did you mean \"GoToObject\"?"),
            ("GoToObject", "OpenObject", "is not one of the team's actions"),
            ("[\"Apple_1\"]", "[\"Apple_2\"]", "did you mean \"Apple_1\"?"),
            ("[\"Apple_1\"]", "[]", "GoToObject takes 1 (thing:x), not 0"),
            ("\"at\": 0", "\"when\": 0", "unknown field"),
            ("\"at\": 0", "\"at\": -1", "not in the requested format"),
        ] {
            let text = good.replacen(from, to, 1);
            assert_ne!(text, good, "{from}");
            let errors = decode(&text, &request()).expect_err(wanted).join("\n");
            assert!(errors.contains(wanted), "{from} -> {to}: {errors}");
        }
    }

    #[test]
    fn the_model_is_told_the_parts_the_actions_and_on_wish_how_things_are() {
        let parts = vec![Allotted { text: "store the apple".into(), robots: vec!["robot1".into()] }];
        let mut asked = ScriptRequest { request: request(), parts };
        asked.request.objects[1].states.push("isOpen".to_owned());
        let prompts = Prompts::built_in(Profile::Large);
        let told = |bare| {
            let wording = crate::Wording { bare, ..Default::default() };
            messages(&asked, &wording, &prompts, true)
                .iter()
                .map(|m| m["content"].to_string())
                .collect::<String>()
        };
        for text in [told(false), told(true)] {
            assert!(text.contains("1. store the apple (robot1)"), "{text}");
            assert!(text.contains("PutObject item:x thing:c") && !text.contains("OpenObject"), "{text}");
        }
        assert!(told(false).contains("(can-lift ?r ?x)") && told(false).contains("needs a knife"));
        assert!(told(false).contains("isOpen") && !told(true).contains("isOpen"));
    }
}
