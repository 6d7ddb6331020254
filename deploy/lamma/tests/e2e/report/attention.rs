//! The live page and the report show what is wrong.

use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::live::Watched;
use super::map::{seek, succeed};
use super::{ROOT, keep, of, record, report};
use crate::browser::Browser;
use crate::tools::{Folder, output};
use crate::worlds::shipped;

/// On a loaded host, steps are slow, and one is overdue only after a multiple of their time.
const PATIENCE: Duration = Duration::from_secs(120);
const EXECUTOR: &str = "python3 executor.py";
const ROOMS: [&str; 9] =
    ["kitchen", "laundry", "reception", "pharmacy", "lounge", "office", "chapel", "gym", "terrace"];

/// Whether the sign of a cause is drawn halfway between two places.
const HAS_SIGN: &str = "(cause, ...ends) => {
  const [from, to] = ends.map(name => views.map.camera.project(views.map.run.map.places.find(place => place.name === name).at));
  const origin = views.map.floor.getBoundingClientRect();
  return [...document.querySelectorAll(`.frame [data-cause=${cause}] .halo`)].map(it => it.getBoundingClientRect()).some(box =>
    Math.hypot(box.x + box.width / 2 - origin.x - (from[0] + to[0]) / 2, box.y + box.height / 2 - origin.y - (from[1] + to[1]) / 2) < 1);
}";

fn has_sign(cause: &str, from: &str, to: &str) -> String {
    format!("({HAS_SIGN})('{cause}', '{from}', '{to}')")
}

fn has_text(selector: &str, text: &str) -> String {
    format!("[...document.querySelectorAll({selector:?})].some(it => it.textContent.includes({text:?}))")
}

fn wait_for(browser: &mut Browser, condition: &str) {
    let began = Instant::now();
    while browser.ask(condition) != true {
        assert!(began.elapsed() < PATIENCE, "{condition}\n{}", browser.text(".overview, #missions"));
        std::thread::sleep(Duration::from_millis(200));
    }
}

fn edge(browser: &mut Browser, selector: &str, side: &str) -> f64 {
    browser
        .ask(&format!("document.querySelector('{selector}').getBoundingClientRect().{side}"))
        .as_f64()
        .unwrap()
}

fn assert_lines(browser: &mut Browser, selector: &str, expected: &[&str]) {
    let text = browser.text(selector);
    for name in expected {
        assert!(text.lines().any(|line| line == *name), "{selector} lacks {name}: {text}");
    }
}

fn home(test: &str) -> Folder {
    let folder = Folder::new(test);
    folder.file("executor.py", include_str!("executor.py"));
    let map = folder.file("home.yaml", include_str!("home.yaml"));
    succeed(
        &folder,
        &["new", "--world", "w", "--map", &map, "--controlled", "--robots", "4", "--goals", "3"],
    );
    folder
}

fn check_restrictions(browser: &mut Browser) {
    wait_for(browser, &has_sign("overdue", "g6", "laundry"));
    wait_for(browser, &has_sign("closed", "f7", "f8"));
    wait_for(browser, &has_sign("rule", "gym", "gym"));
    for text in ["laundrydoor is overdue", "between f7 and f8 is closed", "wet-floor: No robot may enter gym"]
    {
        wait_for(browser, &has_text("#attention li", text));
    }
    for text in ["r4 is held", "r3 is staying for desk"] {
        wait_for(browser, &has_text(".roster li", text));
    }
    // On a phone the levels are below each other, and the first screen has only the upper ones.
    let is_phone = browser.ask("matchMedia('(max-width: 600px)').matches") == true;
    for selector in [if is_phone { "[data-cause=overdue]" } else { ".frame" }, "#attention"] {
        assert!(edge(browser, selector, "bottom") <= 900.0, "{selector} is not on the first screen");
    }
    assert_eq!(browser.ask("document.documentElement.scrollWidth <= innerWidth"), true);
}

fn check_names_and_figures(browser: &mut Browser) {
    assert_lines(browser, ".place-name", &ROOMS);
    assert_lines(
        browser,
        ".place-name.equipment",
        &["laundrydoor", "kitchendoor", "gymdoor", "west", "east"],
    );
    assert!(!browser.text(".place-name.equipment").contains("ground"), "a level is no equipment");
    assert_lines(browser, ".gantt .name", &["laundrydoor", "kitchendoor"]);
    assert_eq!(browser.ask(r"page.textContent.match(/.{0,40}equipment\.\d.{0,40}/)"), Value::Null);
    assert!(edge(browser, "#missions", "top") < 1200.0);
    assert_eq!(browser.ask("document.querySelectorAll('#service .shares, #why .bars').length"), 1);
    wait_for(browser, &has_text("#service dt", "Service, mean"));
    assert_eq!(
        browser.ask("[...document.querySelectorAll('#service dd')].every(it => it.offsetHeight < 45)"),
        true
    );
}

#[test]
#[ignore = "needs Chromium"]
fn a_hung_door_a_closed_lane_a_rule_and_stopped_robots_are_on_the_first_screen() {
    let team = Watched::of(home("hung-door"), &["--executor", EXECUTOR, "--equipment", EXECUTOR]);
    let tell = |args: &[&str]| succeed(&team.folder, &[args, &["--run", "run"]].concat());
    let mut browser = Browser::start(&team.folder);
    browser.look(1440, false);
    tell(&["pause", "r4", "--now"]);
    tell(&["add", "meals", "tote", "(tote-at meals kitchen)"]);
    tell(&["add", "linen", "tote", "(tote-at linen kitchen)"]);
    tell(&["submit", "Bring meals to lounge", "--id", "lunch", "--wait"]);
    tell(&["submit", "--goal", "(robot-at r3 reception)", "--id", "desk", "--stay", "forever"]);
    tell(&["rule", "add", "No robot may enter gym", "--id", "wet-floor"]);
    tell(&["observe", "(not (lane f7 f8))", "(not (lane f8 f7))"]);
    browser.visit(&team.url);
    wait_for(&mut browser, &has_text("#attention", "r3 is staying"));
    let hang = team.folder.file("hang-laundrydoor", "");
    tell(&["submit", "Bring linen to laundry", "--id", "washing"]);
    check_restrictions(&mut browser);
    check_names_and_figures(&mut browser);
    let robots = "[...document.querySelectorAll('#missions tbody tr')]\
        .find(row => row.cells[0].textContent === 'washing').cells[4].textContent";
    assert_eq!(browser.ask(&format!("/^r\\d$/.test({robots})")), true, "a running mission names its robot");
    keep("hung-door.png", &browser.picture(1200));
    let page = report(&team.folder, "run");

    std::fs::remove_file(team.folder.0.join(hang)).unwrap();
    tell(&["observe", "(lane f7 f8)", "(lane f8 f7)"]);
    tell(&["rule", "remove", "wet-floor"]);
    tell(&["cancel", "desk"]);
    tell(&["resume"]);
    wait_for(
        &mut browser,
        "!document.querySelector('#attention li, .frame .restriction, .robot.restricted')",
    );
    assert!(browser.text("#trouble").contains("laundrydoor is overdue at real time"));
    assert!(browser.text("#trouble").contains("Resolved after"));

    for width in [390, 1300] {
        browser.visit(&team.url);
        browser.look(width, false);
        browser.open(&page);
        check_restrictions(&mut browser);
    }
    check_names_and_figures(&mut browser);
    let delivered = "document.querySelector('path.delivered').getAttribute('d').split('M').length - 1 \
        + document.querySelectorAll('.chip.delivered').length";
    assert_eq!(browser.ask(delivered), 1);
    seek(&mut browser, 0.0);
    assert_eq!(browser.ask(delivered), 0);
    assert_eq!(browser.ask(&has_sign("overdue", "g6", "laundry")), false);
}

#[test]
#[ignore = "needs Chromium"]
fn a_released_record_names_its_equipment_and_does_not_count_it_as_robots() {
    let folder = Folder::new("equipment-names");
    let log =
        std::fs::read_to_string(format!("{ROOT}/deploy/lamma/tests/released/aeeae38f/run/record.jsonl"))
            .unwrap();
    std::fs::create_dir(folder.0.join("run")).unwrap();
    folder.file("run/record.jsonl", &log);
    let mut browser = Browser::start(&folder);
    browser.look(1300, false);
    browser.open(&report(&folder, "run"));
    assert_lines(&mut browser, ".gantt .name", &["kitchen-door", "lift-a"]);
    assert!(browser.text("#why").contains("by 2 robots and the equipment"), "{}", browser.text("#why"));
    assert_eq!(browser.text(".roster strong, #attention"), "r1\nr2");

    // The same run, if it had ended while the door was opening.
    let until_door =
        Vec::from_iter(log.lines().take_while(|line| !line.contains(r#""kind":"applied","robot":"equip"#)));
    std::fs::create_dir(folder.0.join("cut")).unwrap();
    folder.file("cut/record.jsonl", &until_door.join("\n"));
    browser.open(&report(&folder, "cut"));
    assert!(browser.text("#attention").contains("did not finish open-door kitchen-door"));
}

#[test]
#[ignore = "long"]
fn the_map_names_the_doors_and_lifts_that_robots_operate() {
    let folder = Folder::new("map-equipment");
    for (pattern, name) in [("door", "store-door"), ("lift", "lift1")] {
        let world = format!("{ROOT}/domains/patterns/{pattern}");
        succeed(
            &folder,
            &["run", "--world", &world, "--bus", "inproc", "--no-improve", "--run-dir", pattern],
        );
        let lines = record(&folder.0.join(pattern));
        let map = of(&lines, "map")[0];
        assert_eq!(map["equipment"], json!({name: map["lane_marks"][pattern]}));
    }
}

#[test]
#[ignore = "needs Chromium"]
fn a_runs_deviations_are_on_the_first_screen() {
    let folder = shipped("page-deviations", "warehouse", 2, 2);
    let args =
        ["run", "--world", "w", "--run-dir", "run", "--allocator", "command:false", "--format", "json"];
    let (_, result) = crate::tools::json(&output(&folder, &args));
    let deviations = result["deviations"].as_array().unwrap();
    assert!(deviations.iter().any(|deviation| deviation["code"] == "method-failed"), "{result:#}");
    let mut browser = Browser::start(&folder);
    browser.look(1300, false);
    browser.open(&report(&folder, "run"));
    let shown = browser.ask("document.querySelector('.deviations').innerText");
    for deviation in deviations {
        let [code, text] = ["code", "text"].map(|key| deviation[key].as_str().unwrap());
        assert!(shown.as_str().unwrap().contains(&format!("Deviation ({code}): {text}")), "{shown}");
    }
    assert!(edge(&mut browser, ".deviations", "bottom") < 900.0);
}

#[test]
#[ignore = "needs Chromium"]
fn each_arrival_is_marked_and_its_goal_is_open_only_from_then() {
    let folder = shipped("page-arrivals", "warehouse", 2, 2);
    succeed(
        &folder,
        &["run", "--world", "w", "--run-dir", "run", "--bus", "inproc", "--arrivals", "1 every 50"],
    );
    let mut browser = Browser::start(&folder);
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.text("#arrivals tbody th"), "0\n50");
    assert_eq!(browser.ask("document.querySelectorAll('line.arrival').length"), 1, "the start has no line");
    for (time, open) in [(0.0, 1), (49.0, 0), (50.0, 1)] {
        seek(&mut browser, time);
        let summary = browser.text("#map-now");
        assert!(summary.contains(&format!("Open jobs: {open} of 2")), "at {time}: {summary}");
        assert_eq!(summary.contains("2 idle"), open == 0, "at {time}: {summary}");
    }
}
