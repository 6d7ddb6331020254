//! The report's map and its account of where the time went.

use std::time::Instant;

use serde_json::{Value, json};

use super::{of, record, report, texts};
use crate::browser::Browser;
use crate::tools::{Folder, output, workspace_data};
use crate::worlds::shipped;

/// Three robots share one press, and have no places.
const PRESS: &str = "(define (domain d) (:requirements :typing :durative-actions)
  (:types robot part) (:predicates (press-free) (holds ?r - robot ?p - part) (pressed ?p - part))
  (:durative-action press :parameters (?r - robot ?p - part) :duration (= ?duration 10)
    :condition (and (at start (press-free)) (at start (holds ?r ?p)))
    :effect (and (at start (not (press-free))) (at end (press-free)) (at end (not (holds ?r ?p))) (at end (pressed ?p)))))";
const PARTS: &str = "(define (problem p) (:domain d) (:objects a b c - robot x y z - part)
  (:init (press-free) (holds a x) (holds b y) (holds c z)) (:goal (and (pressed x) (pressed y) (pressed z))))";

pub fn succeed(folder: &Folder, args: &[&str]) -> String {
    let done = output(folder, args);
    assert!(done.status.success(), "{args:?}: {done:?}");
    String::from_utf8(done.stdout).unwrap()
}

pub fn run(folder: &Folder, more: &[&str]) -> String {
    succeed(folder, &[&["run", "--world", "w", "--run-dir", "run"], more].concat())
}

pub fn seek(browser: &mut Browser, time: f64) {
    browser.ask(&format!("moment.value = {time}; moment.dispatchEvent(new Event('input'))"));
}

/// By the event log alone: each robot with the place that it left, the one that it reaches, and how far along it is.
fn positions(lines: &[Value], time: f64) -> Value {
    let located = |fact: String| {
        let (robot, place) = fact.strip_prefix("(robot-at ")?.strip_suffix(')')?.split_once(' ')?;
        Some((robot.to_owned(), place.to_owned()))
    };
    let mut robots = json!({});
    for (robot, place) in texts(&of(lines, "world")[0]["facts"]).filter_map(located) {
        robots[robot] = json!([place, place, 1]);
    }
    for step in of(lines, "applied") {
        let [start, end] = ["start", "end"].map(|key| step[key].as_f64().unwrap());
        for (robot, place) in texts(&step["added"]).filter_map(located).filter(|_| start < time) {
            robots[&robot] = json!([robots[&robot][1], place, ((time - start) / (end - start)).min(1.0)]);
        }
    }
    robots
}

/// The robots that are drawn elsewhere. Those that meet are drawn side by side.
const MISPLACED: &str = "expected => {
  const { camera, frame } = views.map;
  const point = name => camera.project(record.map.places.find(place => place.name === name).at);
  const wanted = Object.entries(expected).map(([robot, [from, to, part]]) =>
    [robot, ...point(from).map((value, axis) => value + (point(to)[axis] - value) * part)]);
  return wanted.filter(([robot, x, y]) => {
    const [box, origin] = [frame.querySelector(`[data-robot=${robot}] .body`), frame.firstChild].map(e => e.getBoundingClientRect());
    const near = wanted.filter(([, x2, y2]) => Math.hypot(x2 - x, y2 - y) < 5 * camera.radius).length - 1;
    return !(Math.hypot(box.x + box.width / 2 - origin.x - x, box.y + box.height / 2 - origin.y - y) < 1 + near * 1.5 * camera.radius);
  });
}";

fn check_map(browser: &mut Browser, folder: &Folder) {
    run(folder, &["--bus", "inproc", "--no-improve"]);
    let lines = record(&folder.0.join("run"));
    let makespan = of(&lines, "outcome")[0]["makespan"].as_f64().unwrap();
    browser.open(&report(folder, "run"));
    let moments = [0.0, 0.43 * makespan, makespan].map(|time| (time, positions(&lines, time)));
    assert!(moments[0].1 != moments[1].1 && moments[1].1 != moments[2].1);
    for (time, expected) in moments {
        seek(browser, time);
        assert_eq!(
            browser.ask(&format!("({MISPLACED})({expected})")),
            json!([]),
            "{}: at {time}",
            folder.0.display()
        );
        let summary = browser.text("#map-now");
        assert_eq!(summary.contains(": 0 of"), time == makespan, "{summary}");
    }
}

#[test]
#[ignore = "needs Chromium, third-party data"]
fn robots_are_drawn_where_the_event_log_has_them() {
    let home = Folder::new("map-browser");
    let mut browser = Browser::start(&home);
    browser.look(1200, false);
    for example in ["warehouse", "assembly", "hospital"] {
        check_map(&mut browser, &shipped("map", example, 4, 4));
    }
    assert_eq!(browser.ask("document.querySelectorAll('.robot .charge').length"), 4);
    assert_eq!(browser.text("#trouble"), "", "a deadline that was met is no fault");
    let fits = "(box => box.scrollWidth <= box.clientWidth)(document.querySelector('.rows'))";
    assert_eq!(browser.ask(fits), true);
    let ticks = browser.text(".axis-row");
    browser.click("[aria-label='Zoom into the timeline']");
    assert_ne!(browser.text(".axis-row"), ticks);
    browser.click(".frame");
    browser.press("ArrowLeft");
    assert_eq!(browser.ask("Number(moment.value) < Number(moment.max)"), true);

    let data = workspace_data();
    let map = data.join("maps/nav2/depot_graph.geojson");
    succeed(&home, &["new", "--world", "w", "--map", map.to_str().unwrap(), "--robots", "2"]);
    check_map(&mut browser, &home);
    let graph: Value = serde_json::from_slice(&std::fs::read(map).unwrap()).unwrap();
    let node = &graph["features"][0];
    let drawn = browser.ask(&format!(
        "record.map.places.find(place => place.name === 'n{}').at[0]",
        node["properties"]["id"]
    ));
    assert!((drawn.as_f64().unwrap() - node["geometry"]["coordinates"][0].as_f64().unwrap()).abs() < 1e-3);
}

#[test]
#[ignore = "needs Chromium"]
fn a_death_is_one_card_and_names_with_markup_stay_text() {
    let folder = shipped("map-markup", "warehouse", 3, 4);
    run(&folder, &["--fault", "kill r1 before 2"]);
    let mut log = std::fs::read_to_string(folder.0.join("run/record.jsonl")).unwrap();
    let markup = "</script><img/src=x/onerror=document.title=1>&";
    for name in ["r1", "bay2", "tote1"] {
        log = log.replace(name, &format!("{markup}{name}"));
    }
    folder.file("run/record.jsonl", &log);
    succeed(&folder, &["report", "run", "--out", "map.svg"]);
    let image = std::fs::read_to_string(folder.0.join("map.svg")).unwrap();
    let mut browser = Browser::start(&folder);
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    seek(&mut browser, 1000.0);
    assert_eq!(browser.ask("[document.images.length, document.title]"), json!([0, "Run report · lamma"]));
    assert_eq!(browser.text(".robot.lost title"), format!("{markup}r1"));
    assert!(browser.text(".roster").contains(&format!("{markup}r1 lost")));
    assert_eq!(browser.ask("document.querySelectorAll('.trouble > li').length"), 1);
    let parsed = format!("new DOMParser().parseFromString({}, 'image/svg+xml')", json!(image));
    assert_eq!(browser.ask(&format!("{parsed}.querySelectorAll('parsererror, img').length")), 0);
    assert_eq!(browser.ask(&format!("{parsed}.querySelectorAll('animateTransform').length")), 3);
}

#[test]
#[ignore = "needs Chromium"]
fn the_timeline_shows_outages_with_their_detection_and_return() {
    let folder = shipped("map-outages", "warehouse", 3, 4);
    let faults = ["--fault=pause r1 at time 1 for 4", "--fault=cut coordinator at time 6 for 1"];
    run(&folder, &[&faults[..], &["--detection-delay=2", "--bus=inproc", "--no-improve"]].concat());
    let mut browser = Browser::start(&folder);
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    let titles = "[...document.querySelectorAll('.silent > title, .mark.lost title, .mark.returned title')]";
    let expected = [
        "coordinator was silent from 6 to 7 (cut)",
        "r1 was silent from 1 to 5 (pause)",
        "r1 was lost at 3",
        "r1 returned at 5",
    ];
    assert_eq!(browser.ask(&format!("{titles}.map(it => it.textContent)")), json!(expected));
}

#[test]
#[ignore = "needs Chromium"]
fn a_world_without_places_has_boxes_and_its_bottleneck_is_named() {
    let folder = Folder::new("map-boxes");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", PRESS);
    folder.file("w/problem.pddl", PARTS);
    let table = succeed(&folder, &["scale", "--world", "w", "--agents", "3", "--repeats", "1"]);
    assert!(table.contains("the press, 100 %"), "{table}");
    run(&folder, &[]);
    let mut browser = Browser::start(&folder);
    browser.open(&report(&folder, "run"));
    assert_eq!(browser.text("#bottleneck"), "Bottleneck: the press is busy 100 % of the time.");
    assert!(browser.text("#why").contains("consists of 3 steps performed by 3 robots: 100 % working"));
    assert_eq!(
        browser.ask("document.querySelector('.uses').ariaLabel"),
        "33 % working, 0 % driving, 33 % waiting, 33 % idle"
    );
    assert_eq!(browser.text(".boxes span"), "holds x\nholds y\nholds z");
    assert!(browser.text("#map-now").contains("1 working, 2 waiting"));
    seek(&mut browser, 1000.0);
    assert_eq!(browser.text(".boxes span"), "press-free\npressed\npressed\npressed");
}

#[test]
#[ignore = "long"]
fn a_large_run_prints_a_bar_and_a_summary_unless_asked_for_its_steps() {
    let folder = shipped("summary", "warehouse", 14, 20);
    let brief = run(&folder, &["--bus", "inproc", "--no-improve"]);
    assert!(brief.lines().count() <= 30 && !brief.contains("drive"), "{brief}");
    for part in [" steps\n", "notes are omitted", "success", "makespan", "of the time", "report.html"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
    assert!(folder.0.join("run/report.html").is_file());
    let whole = succeed(&folder, &["run", "--world", "w", "--bus", "inproc", "--no-improve", "-v"]);
    assert!(whole.contains("timeline") && whole.matches(" drive ").count() > 40, "{whole}");
}

#[test]
#[ignore = "needs Chromium"]
fn a_building_shows_its_levels_equipment_and_kinds_of_robot_and_its_times_are_seconds() {
    let folder = Folder::new("map-building");
    let mut browser = Browser::start(&folder);
    let map = concat!(env!("CARGO_MANIFEST_DIR"), "/../../shared/layout/tests/data/tower.building.yaml");
    succeed(&folder, &["new", "--world", "w", "--map", map, "--fleet", "all", "--goals", "1"]);
    run(&folder, &["--bus", "inproc", "--no-improve"]);
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    let mut all = |selector: &str, value: &str| {
        browser.ask(&format!("[...document.querySelectorAll('{selector}')].map(it => {value})"))
    };
    assert_eq!(all(".level text", "it.textContent"), json!(["L1", "L2"]));
    let marks = json!(["charger", "parking", "station", "station", "station"]);
    assert_eq!(all(".floor .place-mark", "it.dataset.mark"), marks);
    assert_eq!(
        all(".floor .doors, .floor .rides", "it.getAttribute(`d`).split(`M`).length - 1"),
        json!([1, 1])
    );
    assert_eq!(all(".robot .body", "it.tagName").to_string().matches("path").count(), 1);
    let verdict = browser.text(".verdict");
    assert!(verdict.contains(" min") && !verdict.contains("time unit"), "{verdict}");
}

/// Prints the size and speed of large reports.
#[test]
#[ignore = "on demand: a measurement"]
fn page_size_and_speed() {
    let home = Folder::new("map-speed");
    let mut browser = Browser::start(&home);
    browser.look(1200, false);
    for (robots, goals) in [(100, 1000), (1000, 1000)] {
        let folder = shipped("speed", "warehouse", robots, goals);
        run(&folder, &["--bus", "inproc", "--no-improve", "--time-limit", "600", "--format", "json"]);
        succeed(&folder, &["report", "run"]);
        let page = folder.0.join("run/report.html");
        let started = Instant::now();
        browser.open(&page);
        browser.ask("new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))");
        let opened = started.elapsed().as_secs_f64();
        let steps = of(&record(&folder.0.join("run")), "applied").len();
        assert_eq!(browser.ask("record.steps.length"), steps, "every step is replayed");
        let frames = browser.ask(
            "new Promise(done => { map.scrollIntoView(); play.click(); const times = [];
               const tick = now => times.push(now) < 120 ? requestAnimationFrame(tick)
                 : done(times.slice(1).map((time, i) => Math.round(time - times[i])).sort((a, b) => a - b));
               requestAnimationFrame(tick); })",
        );
        let megabytes = std::fs::metadata(&page).unwrap().len() as f64 / 1e6;
        println!(
            "{robots} robots, {steps} steps: {megabytes:.2} MB, opens in {opened:.2} s; between frames: median {} ms, 95th percentile {} ms",
            frames[59], frames[113]
        );
    }
}
