//! What a chat model decides besides the reading, questions of one's own, and results side by side.

mod right_answers;

use serde_json::{Value, json};

use crate::endpoint::{endpoint, last_said, model, response};
use crate::methods::{SUBTASKS, TASK};
use crate::tools::{Folder, json, output};

const PARTS: &str =
    r#"{"parts": [{"text": "Put the tomato in the fridge"}, {"text": "switch off the light"}]}"#;
const FACTS: &str =
    r#"{"1": [{"put": "Tomato", "in": "Fridge"}], "2": [{"make": "LightSwitch", "be": "off"}]}"#;

/// Two robots with a part each.
const TWO: &str = r#"{"id": "two", "category": "compound", "scene": "FloorPlan6", "instruction": "Put the tomato in the fridge and switch off the light.",
    "team": ["robot1", "robot2"], "goal": [{"object": "Fridge", "contains": ["Tomato"]}, {"object": "LightSwitch", "is": {"isToggled": false}}]}"#;

fn bench(folder: &Folder, task: &str, url: &str, more: &[&str]) -> Value {
    let tasks = folder.file("tasks.jsonl", &task.replace('\n', " "));
    let args = [
        "bench",
        "--tasks",
        &tasks,
        "--lm-url",
        url,
        "--lm-model",
        "tiny",
        "--bus",
        "inproc",
        "--format",
        "json",
    ];
    let (code, result) = json(&output(folder, &[&args[..], more].concat()));
    assert_eq!(code, 0, "{result:#}");
    result
}

#[test]
#[ignore = "long"]
fn a_model_combines_the_plans_and_is_corrected() {
    let folder = Folder::new("combiner");
    let url = model(|asked, body| match asked {
        "parts" => PARTS.into(),
        "facts" => FACTS.into(),
        _ if body["messages"].to_string().contains("circular wait") => r#"{"1": ["2"], "2": []}"#.into(),
        _ => r#"{"1": ["2"], "2": ["1"]}"#.into(),
    });
    let told = bench(&folder, TWO, &url, &["--combiner", "lm"]);
    let free = bench(&folder, TWO, &url, &[]);
    let makespan = |result: &Value| result["tasks"][0]["plan"]["makespan"].as_f64();
    assert_eq!(told["table"]["all"]["sr"], 1.0, "{told:#}");
    assert!(makespan(&told) > makespan(&free), "the tomato has waited for the light: {told:#}");
    assert_eq!((&told["model"]["requests"], &free["model"]["requests"]), (&json!(4), &json!(2)));
}

#[test]
#[ignore = "long"]
fn a_reading_that_is_out_of_reach_goes_back_to_the_model() {
    let folder = Folder::new("refined");
    let url = model(|asked, body| match asked {
        "parts" => r#"{"parts": [{"text": "Make it dark"}]}"#.into(),
        _ if body["messages"].to_string().contains("cannot be brought about") => {
            r#"{"1": [{"make": "LightSwitch", "be": "off"}]}"#.into()
        }
        // This robot carries nothing.
        _ => r#"{"1": [{"put": "Tomato", "in": "Fridge"}]}"#.into(),
    });
    let task = r#"{"id": "dark", "category": "vague", "scene": "FloorPlan6", "instruction": "Make it dark", "team": ["robot24"],
        "goal": [{"object": "LightSwitch", "is": {"isToggled": false}}]}"#;
    let result = bench(&folder, task, &url, &[]);
    assert_eq!(
        (&result["table"]["all"]["sr"], &result["model"]["requests"]),
        (&json!(1.0), &json!(3)),
        "{result:#}"
    );
    let result = bench(&folder, task, &url, &["--without", "V"]);
    let unchecked = &result["ablation"][1];
    assert_eq!(
        unchecked["tasks"][0]["outcome"], "infeasible",
        "nothing goes back without the validator: {unchecked:#}"
    );
}

/// The built-in questions, written to a folder.
fn prompts(folder: &Folder) -> String {
    let at = folder.0.join("questions").display().to_string();
    let done = output(folder, &["new", "--prompts", &at]);
    assert_eq!(done.status.code(), Some(0), "{done:?}");
    at
}

#[test]
#[ignore = "long"]
fn questions_can_be_replaced_and_their_version_is_recorded() {
    let folder = Folder::new("prompts");
    let at = prompts(&folder);
    let again = output(&folder, &["new", "--prompts", &at]);
    assert_eq!(again.status.code(), Some(20), "nobody's changes are overwritten");
    let file = folder.0.join("questions/parts.txt");
    let text = std::fs::read_to_string(&file)
        .unwrap()
        .replace("version 8", "version mine")
        .replace("Divide the instruction", "Cut it up");
    std::fs::write(&file, text).unwrap();
    let url = model(|asked, body| match asked {
        "parts" if body["messages"].to_string().contains("Cut it up") => PARTS.into(),
        "parts" => "?".into(),
        _ => FACTS.into(),
    });
    let recorded = bench(&folder, TWO, &url, &["--lm-prompts", &at, "--lm", "record:c.jsonl"]);
    assert_eq!(recorded["table"]["all"]["sr"], 1.0, "{recorded:#}");
    assert!(std::fs::read_to_string(folder.0.join("c.jsonl")).unwrap().contains(r#""prompts":"8, mine""#));
    bench(&folder, TWO, &url, &["--lm-prompts", &at, "--lm", "record:c.jsonl.gz"]);
    let size = |name: &str| std::fs::metadata(folder.0.join(name)).unwrap().len();
    assert!(size("c.jsonl.gz") * 2 < size("c.jsonl"));
    for cassette in ["replay:c.jsonl", "replay:c.jsonl.gz"] {
        let replayed = bench(&folder, TWO, "", &["--lm-prompts", &at, "--lm", cassette]);
        assert_eq!(replayed["tasks"][0]["plan"], recorded["tasks"][0]["plan"], "{cassette}");
    }
    std::fs::write(&file, "hello").unwrap();
    let done = output(
        &folder,
        &[
            "run",
            "x",
            "--scene",
            "FloorPlan6",
            "--team",
            "robot1",
            "--lm-url",
            &url,
            "--lm-model",
            "m",
            "--lm-prompts",
            &at,
        ],
    );
    let errors = String::from_utf8_lossy(&done.stderr);
    assert!(
        done.status.code() == Some(20) && errors.contains("parts.txt") && errors.contains("version"),
        "{errors}"
    );
}

/// Recorded by the first release, whose one question had goals in goals.
#[test]
#[ignore = "long"]
fn a_cassette_of_the_first_release_is_replayed() {
    let folder = Folder::new("first-release");
    let cassette = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cassettes/first-release.jsonl");
    let replay = format!("replay:{cassette}");
    for method in ["lamma-p", "cot"] {
        let result = bench(&folder, TASK, "", &["--lm", &replay, "--method", method]);
        assert_eq!(result["table"]["all"]["sr"], 1.0, "{method}: {result:#}");
    }
}

#[test]
#[ignore = "long"]
fn results_stand_side_by_side() {
    let folder = Folder::new("compare");
    let url = model(|_, _| SUBTASKS.into());
    for (out, more) in [("good", &[][..]), ("bad", &["--lm-budget", "1"])] {
        bench(&folder, TASK, &url, &[&["--out", out], more].concat());
    }
    let done = output(&folder, &["compare", "good", "bad", "--out", "tables"]);
    let text = String::from_utf8_lossy(&done.stdout);
    assert_eq!(done.status.code(), Some(0), "{done:?}");
    assert!(text.contains("lamma-p, tiny") && text.contains("1 of 1") && text.contains("0 of 1"), "{text}");
    assert!(text.contains("-1.00") && text.contains("1, 0"), "{text}");
    assert!(text.contains("1.00 (0.21 to 1.00)") && text.contains("0.00 (0.00 to 0.79)"), "{text}");
    for (file, mark) in [("table.md", "| compound: SR | RU |"), ("table.tex", "\\toprule")] {
        let table = std::fs::read_to_string(folder.0.join("tables").join(file)).unwrap();
        assert!(table.contains(mark), "{table}");
    }
    let (_, value) = json(&output(&folder, &["compare", "good", "bad", "--format", "json"]));
    assert_eq!(
        (&value["pairs"][0]["tasks"], &value["pairs"][0]["only_first"]),
        (&json!(1), &json!(1)),
        "{value:#}"
    );
    let wrong = output(&folder, &["compare", "nowhere"]);
    assert_eq!(wrong.status.code(), Some(20));
    assert!(String::from_utf8_lossy(&wrong.stderr).contains("lamma bench --out"), "{wrong:?}");
}

fn cassette(name: &str) -> String {
    format!("replay:{}/tests/cassettes/{name}.jsonl.gz", env!("CARGO_MANIFEST_DIR"))
}

/// The answers are those of SmolLM2-1.7B-Instruct, and the counts those of the runs that recorded them.
#[test]
#[ignore = "long"]
fn cassettes_of_version_3_are_replayed() {
    let folder = Folder::new("version-3");
    let tasks = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/tasks/mat-thor.jsonl");
    for (name, options, wanted) in [
        ("lamma-p", &["--scene", "FloorPlan15,FloorPlan414"][..], (20, 8)),
        ("ablation", &["--scene", "FloorPlan414", "--without", "P"], (5, 2)),
        ("smart-llm", &["--scene", "FloorPlan414", "--method", "smart-llm"], (2, 0)),
        ("cot", &["--scene", "FloorPlan414", "--method", "cot"], (2, 0)),
    ] {
        let replay = cassette(&format!("v3/{name}"));
        let args = ["bench", "--tasks", tasks, "--lm", &replay, "--lm-max-tokens", "700", "--bus", "inproc"];
        let (code, all) =
            json(&output(&folder, &[&args[..], &["--no-improve", "--format", "json"], options].concat()));
        let result = all["ablation"].get(1).unwrap_or(&all);
        let successes = result["tasks"].as_array().unwrap().iter().filter(|it| it["outcome"] == "success");
        assert_eq!(
            (code, &result["model"]["answered"], successes.count()),
            (0, &json!(wanted.0), wanted.1),
            "{name}"
        );
        // Two of its answers fail a check that was added later.
        assert!(name != "smart-llm" || result.to_string().contains("objection-waived"), "{result:#}");
    }
}

/// Recorded by e10efd25 from a scripted endpoint. Its answers have no `unused`.
#[test]
#[ignore = "long"]
fn a_cassette_of_version_4_is_replayed() {
    let (folder, replay) = (Folder::new("version-4"), cassette("v4"));
    let warehouse = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/chat/cases/worlds/warehouse");
    for (said, options, wanted) in [
        (
            "I'm at the sink, so put the tomato in the fridge and switch off the light",
            &["--scene", "FloorPlan6", "--team", "robot24,robot1", "--allocator", "lm"][..],
            0,
        ),
        ("Rather than the tomato, slice the potato", &["--scene", "FloorPlan6", "--team", "robot1"], 0),
        ("Whisk tote 1 or tote 2 off to bay 3", &["--world", warehouse], 0),
    ] {
        let args = ["solve", said, "--lm", &replay, "--bus", "inproc", "--no-improve", "--format", "json"];
        let (code, result) = json(&output(&folder, &[&args[..], options].concat()));
        assert_eq!(code, wanted, "{said}: {result}");
    }
}

/// Recorded by aeeae38f from a scripted endpoint, with each prompt of the household and the one of other worlds.
#[test]
#[ignore = "long"]
fn a_cassette_of_version_5_is_replayed() {
    let (folder, replay) = (Folder::new("version-5"), cassette("v5"));
    for (options, requests) in [
        (&["--allocator", "lm", "--combiner", "lm"][..], 4),
        (&["--method", "smart-llm"], 4),
        (&["--method", "cot"], 1),
    ] {
        let result = bench(&folder, TWO, "", &[&["--lm", &replay, "--no-improve"], options].concat());
        let found = (&result["table"]["all"]["sr"], &result["model"]["requests"]);
        assert_eq!(found, (&json!(1.0), &json!(requests)), "{options:?}: {result:#}");
    }
    let warehouse = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/chat/cases/worlds/warehouse");
    let args = ["solve", "Bringe tote1 nach bay3", "--world", warehouse, "--lm", &replay, "--bus", "inproc"];
    assert_eq!(output(&folder, &args).status.code(), Some(0));
}

/// A task's own goal, in the format that a chat model answers in.
fn facts_of(goal: &Value) -> Vec<Value> {
    let fact = |thing: &Value, predicate: &str, many: &str| {
        let goal = format!("{} {predicate}", thing.as_str().unwrap());
        json!(if many == "1" { goal } else { format!("{many} {goal}") })
    };
    let mut facts = Vec::new();
    for entry in goal.as_array().unwrap() {
        let (object, many) = (&entry["object"], if entry["all"] == true { "all" } else { "1" });
        for (at, item) in entry["contains"].as_array().into_iter().flatten().enumerate() {
            let other = at > 0 && entry["contains"][at - 1] == *item;
            facts.extend(facts_of(&json!([item])));
            let item = item.get("object").unwrap_or(item);
            facts.push(fact(
                item,
                &format!("at {}", object.as_str().unwrap()),
                if other { "another" } else { many },
            ));
        }
        for (property, value) in entry["is"].as_object().into_iter().flatten() {
            let state = match (property.as_str(), value.as_str()) {
                ("fillLiquid", Some(liquid)) => format!("full of {liquid}"),
                (_, Some(temperature)) => temperature.to_lowercase(),
                ("isToggled", _) => if value == true { "on" } else { "off" }.to_owned(),
                ("isOpen", _) if value == false => "closed".to_owned(),
                _ => property["is".len()..].to_lowercase(),
            };
            facts.push(fact(object, &state, many));
        }
    }
    facts
}

/// Whether a value satisfies a schema. Panics on an object schema that strict mode would reject.
fn conforms(value: &Value, schema: &Value, root: &Value) -> bool {
    if let Some(path) = schema["$ref"].as_str() {
        return conforms(value, root.pointer(&path[1..]).unwrap(), root);
    }
    if let Some(choices) = schema["anyOf"].as_array() {
        return choices.iter().any(|choice| conforms(value, choice, root));
    }
    match (schema["type"].as_str().unwrap(), value) {
        ("object", Value::Object(given)) => {
            let keys = schema["properties"].as_object().unwrap();
            assert!(
                schema["additionalProperties"] == false
                    && schema["required"].as_array().unwrap().len() == keys.len()
            );
            given.len() == keys.len()
                && keys.iter().all(|(key, of)| given.get(key).is_some_and(|v| conforms(v, of, root)))
        }
        ("array", Value::Array(items)) => items.iter().all(|item| conforms(item, &schema["items"], root)),
        ("string", Value::String(_)) => schema["enum"].as_array().is_none_or(|all| all.contains(value)),
        ("boolean", Value::Bool(_)) | ("null", Value::Null) => true,
        _ => false,
    }
}

#[test]
#[ignore = "long"]
fn correct_answers_solve_all_70_tasks_and_need_no_schema() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/tasks/mat-thor.jsonl");
    // The schema changes only how an answer is asked for, so every fifth task is enough without it.
    for (enforces, step) in [(true, 1), (false, 5)] {
        let folder = Folder::new("correct-answers");
        // Some instructions occur in several scenes, so the endpoint is given each task's id in their place.
        let mut tasks: Vec<Value> = std::fs::read_to_string(file)
            .unwrap()
            .lines()
            .step_by(step)
            .map(|line| serde_json::from_str(line).unwrap())
            .collect();
        tasks.iter_mut().for_each(|task| task["instruction"] = task["id"].clone());
        let file =
            folder.file("tasks.jsonl", &tasks.iter().map(Value::to_string).collect::<Vec<_>>().join("\n"));
        let url = endpoint(move |_, body| {
            if !enforces && body.get("response_format").is_some() {
                return response("400 Bad Request", &json!({"error": "response_format is not supported"}));
            }
            let said = last_said(body);
            let task = tasks.iter().find(|task| said.contains(task["id"].as_str().unwrap())).expect(said);
            let answer = if said.contains("1. ") {
                json!({"1": facts_of(&task["goal"]), "unused": []})
            } else {
                json!({"parts": [{"text": task["id"], "then": false, "after": []}]})
            };
            let format = &body["response_format"]["json_schema"];
            assert!(
                !enforces
                    || format["strict"] == true && conforms(&answer, &format["schema"], &format["schema"]),
                "{answer}"
            );
            response("200 OK", &json!({"choices": [{"message": {"content": answer.to_string()}}]}))
        });
        let args = [
            "bench",
            "--tasks",
            &file,
            "--lm-url",
            &url,
            "--lm-model",
            "tiny",
            "--bus",
            "inproc",
            "--makespan-limit",
            "0.01",
            "--format",
            "json",
        ];
        let (_, result) = json(&output(&folder, &args));
        let failed: Vec<_> =
            result["tasks"].as_array().unwrap().iter().filter(|task| task["outcome"] != "success").collect();
        assert!(
            result["table"]["all"]["sr"] == 1.0 && result["model"]["answered"] == 70 / step,
            "{failed:?}"
        );
    }
}

#[test]
#[ignore = "long"]
fn the_built_in_model_reports_what_it_leaves_out_and_keeps_to_a_named_instrument() {
    let folder = Folder::new("left-out");
    let run = |said: &str, more: &[&str]| {
        json(&output(
            &folder,
            &[&["run", said, "--scene", "FloorPlan6", "--bus", "inproc", "--format", "json"], more].concat(),
        ))
    };
    let said = "Slice the tomato and mop the floor";
    assert_eq!(run(said, &["--team", "robot1"]).0, 12);
    let (code, result) = run(said, &["--team", "robot1", "--assume"]);
    assert!(
        code == 0 && result["understood"]["ignored"][0].as_str().unwrap().contains("mop the floor"),
        "{result}"
    );
    let said = "Heat the potato in the microwave";
    assert_eq!(run(said, &["--team", "robot13"]).1["outcome"], "infeasible");
    assert_eq!(run(said, &["--team", "robot1"]).0, 0);
    assert_eq!(run("robot2, go to the fridge", &["--team", "robot1,robot2"]).0, 0);
}
