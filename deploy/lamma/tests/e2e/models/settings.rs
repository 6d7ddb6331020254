//! Which chat model is asked if the user names none, and what may be added to its requests.

use std::process::Output;
use std::sync::{Arc, Mutex};

use serde_json::json;

use crate::endpoint::{endpoint_with_list, response};
use crate::team::Team;
use crate::tools::{Folder, SOON, eventually, output, pid_of, signal};

/// The models that a server lists. None while it is loading one.
type Loaded = Arc<Mutex<Option<Vec<&'static str>>>>;

/// A server that has loaded the model `first`, and the option that names the server.
fn server() -> (Loaded, String) {
    let loaded = Loaded::new(Some(vec!["first"]).into());
    let shown = loaded.clone();
    let list = move || match &*shown.lock().unwrap() {
        Some(names) => {
            response("200 OK", &json!({"data": Vec::from_iter(names.iter().map(|id| json!({"id": id})))}))
        }
        None => response("503 Service Unavailable", &json!({})),
    };
    let content = json!({"steps": ["move tote1 to bay3"]}).to_string();
    let answer = response("200 OK", &json!({"choices": [{"message": {"content": content}}]}));
    (loaded, format!("--lm-url={}", endpoint_with_list(list, move |_, _| answer.clone())))
}

fn with_world(name: &str) -> Folder {
    let folder = Folder::new(name);
    assert!(output(&folder, &["new", "--world=w", "--robots=2", "--goals=2"]).status.success());
    folder
}

fn printed(out: &Output) -> String {
    String::from_utf8_lossy(&[out.stdout.as_slice(), &out.stderr].concat()).into_owned()
}

#[test]
fn a_team_restarts_while_its_server_is_loading() {
    let (folder, (loaded, url)) = (with_world("unnamed-model"), server());
    let team = Team::up(&folder, &["--world=w", &url]);
    *loaded.lock().unwrap() = None;
    let coordinator = eventually(SOON, "a coordinator", || pid_of(&folder, "coordinator", None));
    signal(coordinator, "KILL");
    eventually(SOON, "its restart", || pid_of(&folder, "coordinator", None).filter(|it| *it != coordinator));
    assert_eq!(team.achieve("(tote-at tote1 bay3)")["state"], "done");
    drop(team);
    drop(Team::resume(&folder, "run"));

    *loaded.lock().unwrap() = Some(vec!["second"]);
    drop(Team::resume(&folder, "run"));
    assert!(std::fs::read_to_string(folder.0.join("run/run.json")).unwrap().contains("\"second\""));
}

#[test]
fn the_refusal_says_why_the_server_names_no_model() {
    let (folder, (loaded, url)) = (with_world("no-model"), server());
    for (models, why) in [(None, "still loading"), (Some(vec!["first", "second"]), "lists 2 models")] {
        *loaded.lock().unwrap() = models;
        let out = output(&folder, &["solve", "--world=w", &url]);
        assert!(out.status.code() == Some(20) && printed(&out).contains(why), "{out:?}");
    }
}

#[test]
#[ignore = "long"]
fn a_study_reports_that_its_server_has_changed_models() {
    let (folder, (loaded, url)) = (with_world("mixed-models"), server());
    let study = |seeds: u32| {
        let task = "task = { world = 'w', instruction = 'Bring tote1 to bay3' }";
        folder.file(
            "study.toml",
            &format!("seeds = {seeds}\n{task}\nmethods.chat = ['{url}', '--bus=inproc']"),
        );
        printed(&output(&folder, &["study", "study.toml", "--out=out"]))
    };
    assert!(!study(1).contains("different chat models"));
    *loaded.lock().unwrap() = Some(vec!["second"]);
    let summary = study(2);
    assert!(summary.contains("different chat models (first, second)"), "{summary}");
    let table = std::fs::read_to_string(folder.0.join("out/runs.csv")).unwrap();
    let last = Vec::from_iter(table.lines().filter_map(|line| line.rsplit(',').next()));
    assert_eq!(last, ["answered_by", "first", "second"]);
}

#[test]
fn a_key_among_the_extra_fields_is_refused_and_not_repeated() {
    let (folder, (_, url)) = (with_world("extra-key"), server());
    let solve =
        |fields: &str| output(&folder, &["solve", "--world=w", "--run-dir=run", &url, "--lm-extra", fields]);
    for fields in [
        r#"{"api_key": "sk-made-up"}"#,
        r#"{"extra_headers": {"Authorization": "Bearer sk-made-up"}}"#,
        r#"{"fallbacks": [{"api_base": "https://me:sk-made-up@model.invalid"}]}"#,
    ] {
        let out = solve(fields);
        let said = printed(&out);
        assert!(out.status.code() == Some(20) && said.contains("OPENAI_API_KEY"), "{out:?}");
        assert!(!said.contains("sk-made-up") && !folder.0.join("run").exists(), "{out:?}");
    }
    let harmless = solve(r#"{"prompt_cache_key": "lab", "add_bos_token": true}"#);
    assert!(harmless.status.success(), "{harmless:?}");
}
