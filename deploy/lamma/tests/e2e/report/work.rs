//! The map of a world whose goals are work rather than deliveries.

use serde_json::{Value, json};

use super::map::{run, seek, succeed};
use super::{keep_file, of, record, report};
use crate::browser::Browser;
use crate::sites::WORKSHOP;
use crate::tools::{Folder, output};

/// Written by hand, in other words and argument orders than a site's world. A cart has paths, and a gantry has rails.
const ORCHARD: &str = "(define (domain orchard) (:requirements :typing :fluents)
  (:types place tree robot - object cart gantry - robot)
  (:predicates (in ?r - robot ?p - place) (path ?a ?b - place) (rail ?a ?b - place) (grows ?p - place ?t - tree)
    (tap ?p - place) (lawn ?p - place) (watered ?t - tree) (mowed ?p - place))
  (:functions (water ?r - cart))
  (:action roll :parameters (?r - cart ?a ?b - place)
    :precondition (and (in ?r ?a) (path ?a ?b)) :effect (and (not (in ?r ?a)) (in ?r ?b)))
  (:action slide :parameters (?r - gantry ?a ?b - place)
    :precondition (and (in ?r ?a) (rail ?a ?b)) :effect (and (not (in ?r ?a)) (in ?r ?b)))
  (:action fill :parameters (?r - cart ?p - place) :precondition (and (in ?r ?p) (tap ?p)) :effect (assign (water ?r) 2))
  (:action mow :parameters (?r - cart ?p - place) :precondition (and (in ?r ?p) (lawn ?p)) :effect (mowed ?p))
  (:action sprinkle :parameters (?r - cart ?t - tree ?p - place)
    :precondition (and (in ?r ?p) (grows ?p ?t) (>= (water ?r) 1)) :effect (and (watered ?t) (decrease (water ?r) 1))))";
const TREES: &str =
    "(define (problem p) (:domain orchard) (:objects a b c - place pear - tree c1 - cart g1 - gantry)
  (:init (in c1 a) (in g1 c) (= (water c1) 0) (lawn a) (tap b) (grows c pear)
    (path a b) (path b a) (path b c) (path c b) (rail a c) (rail c a))
  (:goal (and (watered pear) (mowed a))))";

fn all(browser: &mut Browser, selector: &str, value: &str) -> Value {
    browser.ask(&format!("[...document.querySelectorAll('.frame {selector}')].map(it => {value}).sort()"))
}

/// The middle of the first step of this action.
fn during(lines: &[Value], action: &str) -> f64 {
    let step = of(lines, "applied").into_iter().find(|step| step["action"] == action).unwrap();
    (step["start"].as_f64().unwrap() + step["end"].as_f64().unwrap()) / 2.0
}

#[test]
fn the_map_event_describes_a_world_that_was_written_by_hand() {
    let folder = Folder::new("map-orchard");
    std::fs::create_dir(folder.0.join("w")).unwrap();
    folder.file("w/domain.pddl", ORCHARD);
    folder.file("w/problem.pddl", TREES);
    run(&folder, &["--bus", "inproc", "--no-improve"]);
    let lines = record(&folder.0.join("run"));
    let map = of(&lines, "map")[0];
    assert_eq!(map["places"], json!(["a", "b", "c"]));
    assert_eq!(map["move_lanes"], json!({"roll": [[0, 1], [1, 2]], "slide": [[0, 2]]}));
    assert_eq!((&map["targets"], &map["place_marks"]), (&json!({"pear": 2}), &json!({"refill": [1]})));
}

#[test]
#[ignore = "needs Chromium"]
fn the_solar_farm_shows_its_lanes_flights_charger_and_the_state_of_each_goal() {
    let folder = Folder::new("map-solar");
    succeed(&folder, &["new", "--world", "w", "--example", "solar"]);
    run(&folder, &["--bus", "inproc"]);
    succeed(&folder, &["report", "run", "--out", "solar.svg"]);
    let image = std::fs::read_to_string(folder.0.join("solar.svg")).unwrap();
    assert!(image.contains(">panel4<") && image.contains(">charger<"));
    keep_file("solar.svg", image.as_bytes());

    let mut browser = Browser::start(&folder);
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    let segments = "it.getAttribute(`d`).split(`M`).length - 1";
    assert_eq!(all(&mut browser, ".lanes", segments), json!([4]));
    assert_eq!(all(&mut browser, ".place-mark", "it.dataset.mark"), json!(["charger"]));
    seek(&mut browser, 1.0);
    assert_eq!(all(&mut browser, ".trail", segments), json!([1]));
    assert_eq!(all(&mut browser, ".goal-mark.waiting", "1").as_array().unwrap().len(), 4);
    seek(&mut browser, during(&record(&folder.0.join("run")), "repair"));
    let states = all(&mut browser, ".goal-mark", "it.textContent").to_string();
    assert!(states.contains("repair panel4: running"), "{states}");

    output(&folder, &["run", "--world", "w", "--run-dir", "lost", "--fault", "kill spot at time 90"]);
    browser.open(&report(&folder, "lost"));
    seek(&mut browser, 1000.0);
    assert_eq!(all(&mut browser, ".goal-mark.missed", "it.textContent"), json!(["repair panel4: missed"]));
}

#[test]
#[ignore = "needs Chromium"]
fn a_workshop_shows_its_stations_rack_tools_and_crews() {
    let folder = Folder::new("map-workshop");
    folder.file("site.toml", WORKSHOP);
    succeed(&folder, &["new", "--world", "w", "--site", "site.toml"]);
    run(&folder, &["--bus", "inproc", "--effort", "quick"]);
    let lines = record(&folder.0.join("run"));
    let mut browser = Browser::start(&folder);
    browser.look(1200, false);
    browser.open(&report(&folder, "run"));
    assert_eq!(
        all(&mut browser, ".place-mark", "it.dataset.mark"),
        json!(["station", "station", "tool rack"])
    );
    let has_link = "it.getAttribute(`d`) !== ``";
    seek(&mut browser, 0.0);
    assert_eq!(all(&mut browser, ".crew", has_link), json!([false]));
    assert_eq!(all(&mut browser, ".chip.tool", "it.textContent"), json!([]));
    seek(&mut browser, during(&lines, "install"));
    assert_eq!(all(&mut browser, ".crew", has_link), json!([true]));
    seek(&mut browser, during(&lines, "polish"));
    assert_eq!(all(&mut browser, ".chip.tool", "it.textContent")[0], "buffer");
}
