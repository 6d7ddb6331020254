//! Exclusive places in their encodings, and robots that are slow, hang or stand dead in the way.

use serde_json::{Value, json};

use crate::timed_teams::{alone, entries, team};
use crate::tools::{Folder, json, output};
use crate::worlds::{in_world, shipped};

/// A way to say how many robots a cell holds.
#[derive(Clone, Copy)]
struct Encoding {
    /// Further sections of the domain.
    sections: &'static str,
    /// Of the move from `?a` to `?b`.
    parameters: &'static str,
    condition: &'static str,
    effect: &'static str,
    /// The initial facts of a cell `@` without a robot, and with one.
    init: [&'static str; 2],
}

const FREE: Encoding = Encoding {
    sections: "",
    parameters: "",
    condition: "(free ?b)",
    effect: "(not (free ?b)) (free ?a)",
    init: ["(free @)", ""],
};
const OCCUPIED: Encoding = Encoding {
    condition: "(not (taken ?b))",
    effect: "(taken ?b) (not (taken ?a))",
    init: ["", "(taken @)"],
    ..FREE
};

/// A grid of cells `cX-Y`, whose columns are zones. Robot `rN` starts at the first cell of its pair, and has to end at the second.
fn grid(test: &str, encoding: Encoding, [width, height]: [i32; 2], trips: &[[(i32, i32); 2]]) -> Folder {
    let Encoding { sections, parameters, condition, effect, init } = encoding;
    let folder = Folder::new(&format!("traffic-{test}"));
    folder.file(
        "domain.pddl",
        &format!(
            "(define (domain floor) (:requirements :adl :numeric-fluents :derived-predicates) (:types robot cell level zone)
              (:predicates (at ?r - robot ?c - cell) (link ?a ?b - cell) (free ?c - cell) (taken ?c - cell) (hub ?c - cell)
                           (count ?c - cell ?n - level) (above ?n ?m - level) (in ?c - cell ?z - zone))
              (:functions (robots ?c - cell) (crowd ?z - zone)) {sections}
              (:action go :parameters (?r - robot ?a ?b - cell {parameters})
                :precondition (and (at ?r ?a) (link ?a ?b) {condition})
                :effect (and (not (at ?r ?a)) (at ?r ?b) {effect})))"
        ),
    );
    let name = |(x, y): (i32, i32)| format!("c{x}-{y}");
    let cells = Vec::from_iter((0..width).flat_map(|x| (0..height).map(move |y| (x, y))));
    let (mut objects, mut facts, mut goal) = (String::new(), String::new(), String::new());
    for &a in &cells {
        objects += &format!("{} - cell ", name(a));
        facts += &format!("(in {} z{})", name(a), a.0);
        facts += &init[usize::from(trips.iter().any(|trip| trip[0] == a))].replace('@', &name(a));
        for &b in cells.iter().filter(|b| (a.0 - b.0).abs() + (a.1 - b.1).abs() == 1) {
            facts += &format!("(link {} {})", name(a), name(b));
        }
    }
    for x in 0..width {
        objects += &format!("z{x} - zone ");
        facts += &format!("(= (crowd z{x}) {})", trips.iter().filter(|trip| trip[0].0 == x).count());
    }
    for (robot, &[from, to]) in (1..).zip(trips) {
        objects += &format!("r{robot} - robot ");
        facts += &format!("(at r{robot} {})", name(from));
        goal += &format!("(at r{robot} {})", name(to));
    }
    folder.file(
        "problem.pddl",
        &format!(
            "(define (problem p) (:domain floor) (:objects {objects} none one - level)
              (:init {facts} (above one none) (hub c2-0)) (:goal (and {goal})))"
        ),
    );
    folder
}

fn run(folder: &Folder, command: &str, more: &[&str]) -> (i32, Value) {
    team(folder, command, &[&["--agent-type", "robot", "--bus", "inproc", "--no-improve"], more].concat())
}

fn makespan(result: &Value) -> f64 {
    result["plan"]["makespan"].as_f64().unwrap()
}

#[test]
#[ignore = "long"]
fn every_encoding_of_limited_room_is_routed() {
    let counter = Encoding {
        condition: "(> (robots ?a) 0) (< (robots ?b) 1)",
        effect: "(decrease (robots ?a) 1) (increase (robots ?b) 1)",
        init: ["(= (robots @) 0)", "(= (robots @) 1)"],
        ..FREE
    };
    let derived = "(:derived (taken ?c - cell) (exists (?r - robot) (at ?r ?c)))";
    let encodings = [
        FREE,
        OCCUPIED,
        counter,
        Encoding { condition: "(< (robots ?b) 2)", ..counter },
        Encoding {
            condition: "(= (robots ?b) 0)",
            effect: "(assign (robots ?a) 0) (assign (robots ?b) 1)",
            ..counter
        },
        Encoding { condition: "(or (hub ?b) (free ?b))", ..FREE },
        Encoding { effect: "(when (not (hub ?b)) (not (free ?b))) (free ?a)", ..FREE },
        Encoding { sections: derived, effect: "", init: ["", ""], ..OCCUPIED },
        Encoding {
            sections: "",
            parameters: "?i ?j ?k ?l - level",
            condition: "(count ?b ?i) (above ?j ?i) (count ?a ?k) (above ?k ?l)",
            effect: "(not (count ?b ?i)) (count ?b ?j) (not (count ?a ?k)) (count ?a ?l)",
            init: ["(count @ none)", "(count @ one)"],
        },
    ];
    // Eight robots cross a square, each to the opposite side: 7 steps without traffic.
    let trips =
        Vec::from_iter((0..4).flat_map(|at| [[(0, at + 1), (5, 4 - at)], [(at + 1, 0), (at + 1, 5)]]));
    for (number, encoding) in encodings.into_iter().enumerate() {
        let folder = grid(&format!("encoding-{number}"), encoding, [6, 6], &trips);
        let (code, result) = run(&folder, "solve", &["--plan-file", "team.plan"]);
        assert!(code == 0 && makespan(&result) <= 10.0, "{}: {result}", encoding.condition);
        assert_eq!(alone(&folder, "validate", &["team.plan"]).0, 0);
    }
}

#[test]
#[ignore = "long"]
fn robots_take_turns_in_a_zone_of_several_places() {
    let zones = Encoding {
        sections: "(:action along :parameters (?r - robot ?a ?b - cell ?z - zone)
                     :precondition (and (at ?r ?a) (link ?a ?b) (in ?a ?z) (in ?b ?z) (free ?b))
                     :effect (and (not (at ?r ?a)) (at ?r ?b) (not (free ?b)) (free ?a)))",
        parameters: "?y ?z - zone",
        condition: "(free ?b) (in ?a ?y) (in ?b ?z) (not (= ?y ?z)) (< (crowd ?z) 3)",
        effect: "(not (free ?b)) (free ?a) (decrease (crowd ?y) 1) (increase (crowd ?z) 1)",
        ..FREE
    };
    let trips = Vec::from_iter((0..3).flat_map(|y| [[(0, y), (5, y)], [(5, y + 3), (0, y + 3)]]));
    let (code, result) = run(&grid("zones", zones, [6, 6], &trips), "run", &[]);
    assert!(code == 0 && makespan(&result) <= 10.0, "{result}");
}

#[test]
#[ignore = "long"]
fn robots_pass_a_slow_one_and_the_result_has_the_real_times() {
    for example in ["traffic", "hospital"] {
        let folder = shipped(&format!("pass-{example}"), example, 6, 6);
        let [waiting, passing] = ["retry", "repair"].map(|policy| {
            let options = ["--bus", "inproc", "--fault", "slow r1 at time 0 by 5", "--recovery", policy];
            let (code, result) = in_world(&folder, "run", &options);
            assert_eq!(code, 0, "{result}");
            let times = |steps: &[Value], end: fn(&Value) -> f64| {
                let mut times = Vec::from_iter(steps.iter().map(|step| {
                    format!("{} {:.4} {:.4}", step["robot"], step["start"].as_f64().unwrap(), end(step))
                }));
                times.sort();
                times
            };
            let end =
                |step: &Value| step["start"].as_f64().unwrap() + step["duration"].as_f64().unwrap_or(1.0);
            assert_eq!(
                times(result["plan"]["actions"].as_array().unwrap(), end),
                times(&entries(&folder, &result, "applied"), |step| step["end"].as_f64().unwrap())
            );
            makespan(&result)
        });
        assert!(passing < 0.75 * waiting, "{example}: {passing} against {waiting}");
    }
}

/// An executor whose robot `r1` hangs until another robot is told a step with `$1` in it.
const HANGING: &str = r#"while read -r line; do
    id=${line#*\"id\":\"}
    case $LAMMA_ROBOT:$line in
        r1:*) for _ in $(seq 200); do [ -e passed ] || sleep 0.1; done; [ -e passed ] || exit ;;
        *"$1"*) touch passed ;;
    esac
    echo "{\"type\":\"end\",\"id\":\"${id%%\"*}\",\"ok\":true}"
done"#;

#[test]
fn a_robot_drives_round_a_real_one_that_hangs() {
    // r1 steps out of the row along which r2 is to drive.
    let folder = grid("hanging", FREE, [5, 3], &[[(2, 0), (2, 1)], [(0, 0), (4, 0)]]);
    folder.file("executor.sh", HANGING);
    let (code, result) =
        run(&folder, "run", &["--executor", "sh executor.sh c4-0", "--plan-file", "team.plan"]);
    assert_eq!(code, 0, "{result}");
    assert!(result["faults"][0]["text"].as_str().unwrap().contains("overdue"), "{result}");
    assert_eq!(alone(&folder, "validate", &["team.plan"]).0, 0, "{result}");
}

#[test]
fn a_real_step_waits_only_for_the_steps_and_timed_literals_that_it_needs() {
    let folder = Folder::new("traffic-literals");
    folder.file("executor.sh", HANGING);
    folder.file(
        "domain.pddl",
        "(define (domain shops) (:requirements :typing :durative-actions :timed-initial-literals) (:types robot shop)
          (:predicates (open ?s - shop) (near ?r - robot ?s - shop) (porter ?r - robot ?s - shop) (ajar ?s - shop) (served ?s - shop))
          (:durative-action hold :parameters (?r - robot ?s - shop) :duration (= ?duration 4)
            :condition (at start (porter ?r ?s)) :effect (and (at start (ajar ?s)) (at end (not (ajar ?s)))))
          (:durative-action serve :parameters (?r - robot ?s - shop) :duration (= ?duration 2)
            :condition (and (at start (near ?r ?s)) (over all (open ?s)) (over all (ajar ?s))) :effect (at end (served ?s))))",
    );
    folder.file(
        "problem.pddl",
        "(define (problem p) (:domain shops) (:objects r1 r2 r3 - robot early late - shop)
          (:init (near r1 early) (ajar early) (open early) (at 50000 (not (open early)))
                 (near r2 late) (porter r3 late) (at 10 (open late)) (at 60000 (not (open late))))
          (:goal (and (served early) (served late))))",
    );
    folder.file("world.toml", "agent_types = [\"robot\"]\ntime_unit = \"10ms\"");
    let args = "run --world . --bus inproc --no-improve --format json --executor".split(' ');
    let (code, result) = json(&output(&folder, &Vec::from_iter(args.chain(["sh executor.sh serve"]))));
    assert_eq!((code, &result["faults"]), (0, &json!([])), "{result}");
    assert_eq!(entries(&folder, &result, "begun").len(), 3, "{result}");
}

#[test]
#[ignore = "long"]
fn a_dead_robot_is_driven_round_or_proved_to_be_in_the_way() {
    for (number, encoding) in [FREE, OCCUPIED].into_iter().enumerate() {
        for (rows, expected) in [(2, 0), (1, 10)] {
            let folder = grid(
                &format!("dead-{number}-{rows}"),
                encoding,
                [9, rows],
                &[[(0, 0), (7, 0)], [(4, 0), (4, 0)]],
            );
            let (code, result) =
                run(&folder, "run", &["--goal", "(at r1 c7-0)", "--fault", "kill r2 at time 0"]);
            assert_eq!(code, expected, "{result}");
        }
    }
}
