//! The record of a run and its report: what a person sees of it in a browser.

mod account;
mod attention;
mod handling;
mod live;
mod map;
mod pictures;
mod work;

use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use crate::browser::Browser;
use crate::tools::{Folder, README, json, output, run_args};

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const TASKS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/tasks/mat-thor.jsonl");

pub fn record(folder: &Path) -> Vec<Value> {
    let text = std::fs::read_to_string(folder.join("record.jsonl")).unwrap();
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn of<'a>(lines: &'a [Value], kind: &str) -> Vec<&'a Value> {
    lines.iter().filter(|line| line["kind"] == kind).collect()
}

/// Makes the report of a folder and gives the page.
fn report(folder: &Folder, run: &str) -> PathBuf {
    let done = output(folder, &["report", run]);
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    let page = folder.0.join(run).join("report.html");
    let size = std::fs::metadata(&page).unwrap().len();
    assert!(size < 300_000, "a report of {size} bytes");
    page
}

/// Keeps the picture as one of the documentation's, if `LAMMA_PICTURES` names the folder of those.
fn keep(name: &str, picture: &[u8]) {
    assert!(picture.starts_with(b"\x89PNG") && picture.len() > 10_000, "{name} is no picture of a page");
    keep_file(name, picture);
}

fn keep_file(name: &str, picture: &[u8]) {
    if let Some(folder) = std::env::var_os("LAMMA_PICTURES") {
        std::fs::write(Path::new(ROOT).join(folder).join(name), picture).unwrap();
    }
}

#[test]
#[ignore = "long"]
fn the_record_of_the_readmes_run_is_small_and_tells_all_of_it() {
    let folder = Folder::new("record");
    let args = run_args(README, "robot1,robot17,robot24", &["--run-dir", "run"]);
    let (_, result) = json(&output(&folder, &args));
    let run = folder.0.join("run");
    let size = std::fs::metadata(run.join("record.jsonl")).unwrap().len();
    assert!(size < 200_000, "a record of {size} bytes");
    let lines = record(&run);
    assert_eq!((&lines[0]["kind"], &lines[0]["record"]), (&"begin".into(), &1.into()));
    let applied = of(&lines, "applied");
    assert_eq!(applied.len(), result["plan"]["actions"].as_array().unwrap().len());
    assert_eq!(applied.len(), of(&lines, "requested").len(), "each was asked for by its robot");
    for step in &applied {
        let asked = of(&lines, "requested").into_iter().find(|asked| {
            asked["by"] == step["robot"] && asked["step"] == step["step"] && asked["epoch"] == step["epoch"]
        });
        assert!(asked.unwrap()["t"].as_u64() <= step["t"].as_u64(), "{step}: the clocks are one");
    }
    // The changes lead from the world at the start to that at the end.
    let mut world: std::collections::BTreeSet<String> = texts(&of(&lines, "world")[0]["facts"]).collect();
    let start = world.clone();
    for change in lines.iter().filter(|line| line["kind"] == "applied" || line["kind"] == "happened") {
        for fact in texts(&change["deleted"]) {
            world.remove(&fact);
        }
        world.extend(texts(&change["added"]));
    }
    let end = of(&lines, "world_end")[0];
    assert_eq!(
        world.difference(&start).cloned().collect::<Vec<_>>(),
        texts(&end["added"]).collect::<Vec<_>>()
    );
    assert_eq!(
        start.difference(&world).cloned().collect::<Vec<_>>(),
        texts(&end["deleted"]).collect::<Vec<_>>()
    );
    assert_eq!(of(&lines, "outcome")[0]["outcome"], "success");
    assert_eq!(lines.last().unwrap()["kind"], "end");
    let without = run_args(README, "robot1,robot17,robot24", &["--run-dir", "without", "--no-record"]);
    assert!(output(&folder, &without).status.success());
    assert!(!folder.0.join("without/record.jsonl").exists());
}

fn texts(list: &Value) -> impl Iterator<Item = String> + '_ {
    list.as_array().into_iter().flatten().map(|text| text.as_str().unwrap().to_string())
}

#[test]
#[ignore = "long"]
fn with_v_each_process_says_in_its_log_what_it_does() {
    let folder = Folder::new("logs");
    let args =
        ["run", README, "--scene", "FloorPlan6", "--team", "robot1,robot17,robot24", "--run-dir", "run"];
    assert!(output(&folder, &[&args[..], &["-v"]].concat()).status.success());
    for (name, words) in [("simulator", "applied"), ("coordinator", "awarded"), ("robot17", "requested")] {
        let log = std::fs::read_to_string(folder.0.join(format!("run/logs/{name}.log"))).unwrap();
        assert!(log.contains(words), "{name}: {log:?}");
        assert!(!log.contains('\u{1b}'), "colours are for terminals: {log:?}");
    }
}

/// Must show: from a clean clone to a report with a fault in it, by the commands of the documentation as they stand.
#[test]
#[ignore = "needs Chromium"]
fn the_documented_commands_show_a_report_with_a_fault_in_it() {
    let folder = Folder::new("newcomer");
    let page = std::fs::read_to_string(Path::new(ROOT).join("docs/report.md")).unwrap();
    let commands = page.split("```sh\n").nth(1).and_then(|rest| rest.split("```").next()).unwrap();
    assert!(commands.lines().count() <= 5, "{commands}");
    // Cargo has built the command for this test already, and nobody is there to look at a browser's window.
    let bin = folder.0.join("bin");
    std::fs::create_dir_all(folder.0.join("target/release")).unwrap();
    std::fs::create_dir_all(&bin).unwrap();
    let stub = |name: &str, text: String| {
        let file = bin.join(name);
        std::fs::write(&file, text).unwrap();
        std::fs::set_permissions(&file, std::fs::Permissions::from_mode(0o755)).unwrap();
    };
    stub("cargo", format!("#!/bin/sh\nln -s '{}' target/release/lamma\n", env!("CARGO_BIN_EXE_lamma")));
    stub("xdg-open", format!("#!/bin/sh\necho \"$1\" > '{}'\n", folder.0.join("opened").display()));
    let path = format!("{}:{}", bin.display(), std::env::var("PATH").unwrap());
    let done = Command::new("sh")
        .args(["-ec", commands])
        .current_dir(&folder.0)
        .env("PATH", path)
        .env("DISPLAY", ":0")
        .output()
        .unwrap();
    let errors = String::from_utf8_lossy(&done.stderr);
    assert!(done.status.success(), "{}{errors}", String::from_utf8_lossy(&done.stdout));
    let opened = crate::tools::eventually(std::time::Duration::from_secs(10), "the report is opened", || {
        std::fs::read_to_string(folder.0.join("opened")).ok().filter(|text| text.ends_with('\n'))
    });
    let mut browser = Browser::start(&folder);
    browser.look(1440, false);
    browser.open(&folder.0.join(opened.trim()));
    assert!(browser.text("h1").contains("although robot17 was lost"), "{}", browser.text("h1"));
    let trouble = browser.text("#trouble");
    assert!(trouble.contains("robot17") && trouble.contains("replanned"), "{trouble}");
    assert!(
        trouble.contains("lamma run") && trouble.contains("--fault"),
        "the command that repeats it: {trouble}"
    );
    assert!(browser.ask("document.querySelectorAll('.mark.lost').length").as_u64() == Some(1));
    assert!(trouble.contains("Struck robot17 at 2."), "the time of the player: {trouble}");
    assert_eq!(pictures::chips(&mut browser, "lying"), ["Lettuce", "Tomato"]);
    assert_eq!(pictures::chips(&mut browser, "wanted"), ["Lettuce", "Tomato"]);
    pictures::assert_on_first_screen(&mut browser, &[".frame", ".chart", "#bottleneck", "#trouble"]);
    map::seek(&mut browser, 2.6);
    keep("report.png", &browser.picture(900));
    browser.look(1440, true);
    keep("report-dark.png", &browser.picture(900));
    browser.look(390, false);
    let wide = browser.ask("document.documentElement.scrollWidth");
    assert!(wide.as_u64().unwrap() <= 390, "on a phone the page is {wide} wide");
    keep("report-phone.png", &browser.picture(1100));
}

/// What a user writes stays text, whatever it is.
#[test]
#[ignore = "needs Chromium"]
fn what_users_write_is_shown_as_text() {
    let folder = Folder::new("markup");
    let mut browser = Browser::start(&folder);
    let said = "</script><script>document.title='x'</script> <img src=x onerror=\"document.title='x'\"> ' \" & \u{202e}\u{5e9}\u{5dc}\u{5d5}\u{5dd} \u{1} close the fridge";
    output(&folder, &run_args(said, "robot1", &["--run-dir", "run", "--assume"]));
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.ask("document.title"), "Run report · lamma");
    assert_eq!(browser.ask("document.querySelectorAll('img').length"), 0);
    assert_eq!(browser.text("blockquote"), said.replace('\u{1}', "\u{2401}"));
    assert_eq!(
        browser.ask("document.querySelector('blockquote bdi') !== null"),
        true,
        "its direction is its own"
    );
}

/// Must show: the page answers who did what when, why that robot, what was refused and why, and what has changed.
#[test]
#[ignore = "needs Chromium"]
fn a_report_answers_for_any_task() {
    let folder = Folder::new("answers");
    let mut browser = Browser::start(&folder);
    // All seventy with LAMMA_TASKS="".
    let only = std::env::var("LAMMA_TASKS").unwrap_or_else(|_| "07".into());
    let args =
        ["bench", "--tasks", TASKS, "--only", &only, "--jobs", "2", "--out", "out", "--random-events", "1"];
    assert!(output(&folder, &args).status.success());
    let page = report(&folder, "out");
    browser.look(1200, false);
    browser.open(&page);
    let read = |name: &str| -> Value {
        serde_json::from_slice(&std::fs::read(folder.0.join("out").join(name)).unwrap()).unwrap()
    };
    let (results, timings) = (read("results.json"), read("timings.json"));
    let tasks = results["tasks"].as_array().unwrap();
    assert_eq!(browser.ask("document.querySelectorAll('#all tbody tr').length"), tasks.len());
    keep("suite.png", &browser.picture(1250));
    let first = "document.querySelector('#all tbody th').textContent";
    browser.click("#all thead th:nth-child(1) button");
    let up = browser.ask(first);
    browser.click("#all thead th:nth-child(1) button");
    assert!(tasks.len() < 2 || browser.ask(first) != up, "the table sorts both ways");
    let name = tasks[0]["id"].as_str().unwrap();
    browser.ask(&format!("(s => {{ s.value = {name:?}; s.dispatchEvent(new Event('input')); }})(document.querySelector('#search'))"));
    assert_eq!(browser.ask("document.querySelectorAll('#all tbody tr').length"), 1, "the table filters");
    let mut steps = 0;
    for (task, timing) in tasks.iter().zip(timings["tasks"].as_array().unwrap()) {
        let Some(run) = timing["run_dir"].as_str() else { continue };
        let link = page.with_extension("runs").join(format!("{}.html", task["id"].as_str().unwrap()));
        browser.open(&link);
        steps += answers(&mut browser, task, &record(Path::new(run)));
    }
    assert!(steps > 0);
}

/// Asks the page of one task, and compares with its result.
fn answers(browser: &mut Browser, task: &Value, lines: &[Value]) -> usize {
    let id = &task["id"];
    // Who did what when.
    let actions = task["plan"]["actions"].as_array().unwrap();
    let rows = browser.ask(
        "[...document.querySelectorAll('#steps tbody tr')].filter(r => !r.querySelector('.no')).map(r => [...r.cells].map(c => c.textContent))",
    );
    let done = rows.as_array().cloned().unwrap_or_default();
    assert_eq!(done.len(), actions.len(), "{id}: each step has its row");
    for action in actions {
        let thing = action["args"][0].as_str().unwrap_or_default();
        let told =
            done.iter().any(|row| row[2] == action["robot"] && row[3].as_str().unwrap().contains(thing));
        assert!(told, "{id}: {action} is not on the page");
    }
    // Why that robot.
    let awards = browser.text("#awards");
    for award in of(lines, "awarded") {
        let (winner, why) = (award["winner"].as_str().unwrap(), &award["why"].as_str().unwrap()[1..]);
        assert!(awards.contains(winner) && awards.contains(why), "{id}: {award}\n{awards}");
    }
    // What was refused, and why.
    let trouble = browser.text("#trouble");
    for refused in of(lines, "refused").into_iter().filter(|line| line["cause"] == "precondition") {
        assert!(trouble.contains(refused["reason"].as_str().unwrap()), "{id}: {refused}\n{trouble}");
    }
    // What has changed in the world: at the least, where things are now.
    let world = browser.text("#world");
    for fact in of(lines, "world_end").iter().flat_map(|end| texts(&end["added"])) {
        if let Some((thing, place)) =
            fact.strip_prefix("(in ").and_then(|f| f.strip_suffix(')')?.split_once(' '))
        {
            assert!(world.contains(&format!("{thing} is in or on {place}")), "{id}: {fact}\n{world}");
        }
    }
    actions.len()
}

#[test]
#[ignore = "needs Chromium"]
fn the_timeline_answers_to_the_mouse_and_the_keyboard() {
    let folder = Folder::new("keys");
    let mut browser = Browser::start(&folder);
    output(&folder, &run_args(README, "robot1,robot17,robot24", &["--run-dir", "run"]));
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    browser.click(".done");
    let first = browser.text(".panel");
    assert!(first.contains("in time step 1") && first.contains("after the start"), "{first}");
    browser.press("ArrowRight");
    let second = browser.text(".panel");
    assert!(second != first && second.contains("in time step"), "{second}");
    let place = "[...document.querySelectorAll('.robot')].map(r => r.getAttribute('transform')).join()";
    // Choosing a step has set the time, perhaps to the end: who acts first differs from run to run.
    let [before, after] = [0, 1000].map(|time| {
        browser.ask(&format!(
            "(s => {{ s.value = {time}; s.dispatchEvent(new Event('input')); }})(document.querySelector('#moment'))"
        ));
        browser.ask(place)
    });
    assert_ne!(after, before, "the robots move with the time");
    // What a screen reader needs: names for what can be used, one heading of the first level, none left out.
    let nameless = browser.ask(
        "[...document.querySelectorAll('button, input, select, [role=button], [role=img]')]\
         .filter(e => !(e.textContent.trim() || e.getAttribute('aria-label') || e.getAttribute('aria-labelledby') || e.closest('label'))).length",
    );
    assert_eq!(nameless, 0);
    let levels = browser.ask("[...document.querySelectorAll('h1, h2, h3')].map(h => Number(h.tagName[1]))");
    let levels: Vec<i64> = levels.as_array().unwrap().iter().filter_map(Value::as_i64).collect();
    assert!(levels[0] == 1 && levels.windows(2).all(|pair| pair[1] <= pair[0] + 1), "{levels:?}");
}

#[test]
fn what_is_no_run_is_said() {
    let folder = Folder::new("no-run");
    for (args, words) in [(vec!["report", "."], "record.jsonl"), (vec!["report"], ".lamma/runs")] {
        let done = output(&folder, &args);
        let errors = String::from_utf8_lossy(&done.stderr).into_owned();
        assert_eq!(done.status.code(), Some(20), "{errors}");
        assert!(errors.contains(words), "{errors}");
    }
    folder.file("record.jsonl", "{\"kind\":\"begin\",\"record\":99}\n");
    let done = output(&folder, &["report", "."]);
    assert!(String::from_utf8_lossy(&done.stderr).contains("version 99"));
}

#[test]
#[ignore = "needs Chromium"]
fn a_temporal_run_shows_durations_deadlines_and_numbers_and_exports_them() {
    let folder = Folder::new("temporal-report");
    folder.file(
        "domain.pddl",
        "(define (domain d) (:requirements :typing :durative-actions :fluents :timed-initial-literals)
           (:types robot) (:predicates (open) (done ?r - robot)) (:functions (charge ?r - robot) (load ?r - robot))
           (:durative-action deliver :parameters (?r - robot) :duration (= ?duration (load ?r))
             :condition (and (at start (>= (charge ?r) 10)) (over all (open)))
             :effect (and (at end (done ?r)) (at end (decrease (charge ?r) 10)))))",
    );
    folder.file(
        "problem.pddl",
        "(define (problem p) (:domain d) (:objects a b - robot)
           (:init (open) (at 40 (not (open))) (= (charge a) 50) (= (charge b) 20) (= (load a) 10) (= (load b) 30))
           (:goal (and (done a) (done b))))",
    );
    let (code, result) =
        json(&output(&folder, &["run", "--world", ".", "--run-dir", "run", "--format", "json"]));
    assert_eq!(code, 0, "{result:#}");
    assert!(output(&folder, &["export", "run", "--to", "mapddl", "--out", "x"]).status.success());
    assert!(std::fs::read_to_string(folder.0.join("x/problem.pddl")).unwrap().contains("(at 40"));
    let (_, again) =
        json(&output(&folder, &["run", "--pddl", "x/domain.pddl", "x/problem.pddl", "--format", "json"]));
    assert_eq!(again["plan"]["makespan"].as_f64().map(f64::round), Some(30.0), "{again:#}");

    let mut browser = Browser::start(&folder);
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.text("#deadlines"), "deliver a: due 40, done 10deliver b: due 40, done 30");
    assert_eq!(browser.text("#numbers figcaption"), "(charge a): 50 to 40\n(charge b): 20 to 10");
    let ratio = "{ const w = [...document.querySelectorAll('.done rect')].map(bar => bar.getBBox().width); \
                 Math.round(Math.max(...w) / Math.min(...w)) }";
    assert_eq!(browser.ask(ratio), 3);
}

#[test]
#[ignore = "needs Chromium"]
fn missions_appear_in_logs_top_and_the_report() {
    let folder = Folder::new("mission-views");
    let printed = |args: &[&str]| String::from_utf8(output(&folder, args).stdout).unwrap();
    printed(&["up", "--scene", "FloorPlan6", "--team", "robot24", "--run-dir", "run"]);
    printed(&["submit", "Switch off the light", "--id", "dark", "--wait", "--run", "run"]);
    printed(&["down", "--run", "run"]);
    for view in [printed(&["logs", "run", "--robot", "robot24"]), printed(&["top", "run", "--once"])] {
        assert!(view.contains("mission dark done: Switch off the light"), "{view}");
    }
    let mut browser = Browser::start(&folder);
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.text("h1"), "1 of 1 mission done.");
    assert!(browser.text("#missions").contains("Switch off the light"));
}
