//! How a plan was made: what `show` recognises in `domains/patterns`, and what a run says when the scheduler is missed.

use serde_json::Value;

use crate::tools::{Folder, json, output};

const PATTERNS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../domains/patterns");

/// A copy of a pattern's world, with these replacements in its domain.
fn world(test: &str, pattern: &str, edits: &[(&str, &str)]) -> Folder {
    let folder = Folder::new(&format!("patterns-{test}"));
    let read = |file: &str| std::fs::read_to_string(format!("{PATTERNS}/{pattern}/{file}")).unwrap();
    let mut domain = read("domain.pddl");
    for (old, new) in edits {
        assert!(domain.contains(old), "{old}");
        domain = domain.replace(old, new);
    }
    folder.file("domain.pddl", &domain);
    folder.file("problem.pddl", &read("problem.pddl"));
    folder
}

fn show(folder: &Folder) -> Value {
    json(&output(folder, &["show", "--world", ".", "--format", "json"])).1
}

/// The `plan` of a result that the validator accepts, and the notes about the scheduler.
fn solve(folder: &Folder, more: &[&str]) -> (Value, Vec<String>) {
    let args =
        ["solve", "--world", ".", "--bus", "inproc", "--plan-file", "team.plan", "--format", "json", "-v"];
    let solved = output(folder, &[&args, more].concat());
    let (code, result) = json(&solved);
    assert_eq!(code, 0, "{result}");
    assert!(output(folder, &["validate", "domain.pddl", "problem.pddl", "team.plan"]).status.success());
    let errors = String::from_utf8_lossy(&solved.stderr);
    let warnings = errors.lines().filter(|line| line.starts_with("note: the scheduler"));
    (result["plan"].clone(), warnings.map(String::from).collect())
}

#[test]
#[ignore = "long"]
fn each_pattern_is_shown_and_scheduled() {
    let patterns = [
        ("map", "places", 11.0),
        ("narrow-aisle", "exclusive places", 16.0),
        ("door", "doors", 14.0),
        ("lift", "lifts", 32.0),
        ("charger", "batteries", 26.0),
        ("loads", "loads", 12.0),
        ("station", "stations", 30.0),
        ("hand-over", "hand-overs", 18.0),
        ("deadline", "time windows", 23.0),
        ("turning", "postures", 10.0),
    ];
    for (pattern, kind, makespan) in patterns {
        let folder = world(pattern, pattern, &[]);
        let shown = show(&folder);
        assert!(shown["structure"].as_array().unwrap().iter().any(|found| found["kind"] == kind), "{shown}");
        assert_eq!(shown["unrecognised"], serde_json::json!([]), "{pattern}");
        let (plan, warnings) = solve(&folder, &[]);
        assert_eq!((&plan["allocator"], &plan["declined"]), (&"scheduler".into(), &serde_json::json!([])));
        assert!(plan["makespan"].as_f64().unwrap() < makespan + 0.1, "{pattern}: {plan}");
        assert_eq!(warnings, [""; 0]);
    }
}

#[test]
fn show_and_up_say_why_a_battery_has_no_reserve() {
    let warnings = |edits: &[(&str, &str)]| {
        let shown = show(&world("no-reserve", "charger", edits));
        let warnings = shown["warnings"].as_array().into_iter().flatten();
        Vec::from_iter(
            warnings.filter(|it| it["code"] == "world::no-reserve").map(|it| it["text"].to_string()),
        )
    };
    assert_eq!(warnings(&[]), [""; 0]);
    let occupies = [("(at end (charger-free ?p)) (at end (assign", "(at end (assign")];
    let by_level = [("(decrease (charge ?r) 10)", "(decrease (charge ?r) (/ (charge ?r) 10))")];
    let unchecked = [by_level[0], (" (at start (>= (charge ?r) 10))", "")];
    let cases: [(&[_], _); 3] =
        [(&occupies, "changes more than the battery"), (&by_level, "which changes"), (&unchecked, "charge")];
    for (edits, why) in cases {
        let found = warnings(edits);
        assert!(matches!(&found[..], [only] if only.contains(why)), "{found:?}");
    }

    let folder = world("no-reserve-up", "charger", &occupies);
    let up = output(&folder, &["up", "--world", ".", "--run-dir", "team"]);
    output(&folder, &["down", "--run", "team"]);
    assert!(String::from_utf8_lossy(&up.stderr).contains("cannot keep a reserve of `charge`"));
}

#[test]
fn a_door_that_closes_again_is_scheduled() {
    let closing = (
        "(over all (open ?d)))\n    :effect (and",
        "(at start (open ?d)))\n    :effect (and (at end (not (open ?d)))",
    );
    let (plan, warnings) = solve(&world("closing", "door", &[closing]), &[]);
    assert_eq!((&plan["allocator"], warnings), (&"scheduler".into(), Vec::new()));
}

#[test]
fn loads_that_moves_take_along_are_scheduled() {
    let arriving = "(at end (robot-at ?r ?to))";
    let along = "(at end (robot-at ?r ?to)) (forall (?t - tote) (and
        (at start (when (carries ?r ?t) (not (tote-at ?t ?from))))
        (at end (when (carries ?r ?t) (tote-at ?t ?to)))))";
    let keeping = ("(at start (not (tote-at ?t ?p)))", "");
    let silent = ("(at end (tote-at ?t ?p))", "");
    let held = "(at start (carries ?r ?t)) (over all (robot-at ?r ?p))";
    let asking = (held, "(at start (carries ?r ?t)) (at start (tote-at ?t ?p)) (over all (robot-at ?r ?p))");
    let placeless = [
        (held, "(at start (carries ?r ?t))"),
        (
            "put-down\n    :parameters (?r - robot ?t - tote ?p - place)",
            "put-down :parameters (?r - robot ?t - tote)",
        ),
    ];
    for (name, pattern, makespan, more) in [
        ("asking", "map", 11.0, &[asking][..]),
        ("placeless", "map", 11.0, &placeless),
        ("riding", "lift", 32.0, &[]),
    ] {
        let folder = world(name, pattern, &[&[(arriving, along), keeping, silent][..], more].concat());
        if name == "asking" {
            // A goal that names every robot ties the job to none.
            let problem = std::fs::read_to_string(format!("{PATTERNS}/map/problem.pddl")).unwrap();
            let nobody = |tote| format!("(not (exists (?r - robot) (carries ?r {tote})))");
            let goal = format!("(:goal (and {} {}", nobody("tote1"), nobody("tote2"));
            folder.file("problem.pddl", &problem.replace("(:goal (and", &goal));
        }
        let (plan, warnings) = solve(&folder, &["--no-improve"]);
        assert_eq!((&plan["allocator"], warnings), (&"scheduler".into(), Vec::new()), "{name}");
        assert!(plan["makespan"].as_f64().unwrap() < makespan + 0.1, "{name}: {plan}");
    }
}

#[test]
#[ignore = "long"]
fn a_missed_scheduler_is_told_with_the_action_that_is_the_cause() {
    let marking = (
        "(over all (open ?d)))\n    :effect (and",
        "(over all (open ?d)))\n    :effect (and (at end (seen ?r))",
    );
    let forgetting = (
        "(at end (tote-at ?t ?p))",
        "(at end (tote-at ?t ?p)) (forall (?o - tote) (at end (not (seen ?o))))",
    );
    let soiling = ("(at end (carries ?r ?t))", "(at end (carries ?r ?t)) (at end (seen ?r))");
    let cleaning = (
        "(:durative-action drive",
        "(:action wipe :parameters (?r - robot ?o) :precondition (seen ?o) :effect (not (seen ?o)))\n(:durative-action drive",
    );
    let declared = ("(:predicates", "(:predicates (seen ?o)");
    let cases = [
        ("door", "pass", vec![declared, marking, cleaning]),
        ("map", "put-down", vec![declared, forgetting]),
        ("map", "pick-up", vec![declared, soiling, cleaning]),
    ];
    for (pattern, action, edits) in cases {
        let folder = world(action, pattern, &edits);
        assert_eq!(show(&folder)["unrecognised"][0]["action"], action);
        let (plan, warnings) = solve(&folder, &[]);
        let named = format!("`{action}`");
        assert_ne!(plan["allocator"], "scheduler");
        assert_eq!(plan["declined"][0]["allocator"], "scheduler");
        assert!(plan["declined"][0]["reason"].as_str().unwrap().contains(&named), "{plan}");
        assert!(matches!(&warnings[..], [line] if line.contains(&named)), "{warnings:?}");
    }
}

#[test]
#[ignore = "long"]
fn effort_is_an_option_that_the_run_keeps() {
    let folder = world("effort", "station", &[]);
    for effort in ["quick", "thorough"] {
        solve(&folder, &["--effort", effort, "--run-dir", effort]);
        let settings = std::fs::read_to_string(folder.0.join(effort).join("run.json")).unwrap();
        assert_eq!(serde_json::from_str::<Value>(&settings).unwrap()["options"]["effort"], effort);
    }
    let refused = output(&folder, &["solve", "--world", ".", "--effort", "huge"]);
    assert_eq!(refused.status.code(), Some(20));
    assert!(String::from_utf8_lossy(&refused.stderr).contains("thorough"));
}

#[test]
#[ignore = "long"]
fn robots_on_a_crowded_map_hand_totes_over_instead_of_passing_each_other() {
    let folder = Folder::new("patterns-crowded");
    let map = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cases/fleets/crowded-map/map.geojson");
    let new = ["new", "--world", "site", "--map", map, "--robots", "9", "--goals", "20", "--seed", "1"];
    assert!(output(&folder, &new).status.success());
    let (plan, _) = solve(&Folder(folder.0.join("site")), &[]);
    // A script that delivers the totes in turn, and pushes robots aside or hands over, takes 831.
    assert!(plan["makespan"].as_f64().unwrap() < 831.0, "{}", plan["makespan"]);
}
