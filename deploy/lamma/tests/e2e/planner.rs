//! The planner and the validator alone.

use std::time::Duration;

use crate::tools::{Folder, SOON, eventually, finish, lamma, output, signal, start};

const DOMAIN: &str = "(define (domain ferry) (:requirements :strips :typing)
  (:types place car)
  (:predicates (at-ferry ?p - place) (at ?c - car ?p - place) (empty) (on ?c - car))
  (:action sail :parameters (?from ?to - place)
    :precondition (at-ferry ?from) :effect (and (at-ferry ?to) (not (at-ferry ?from))))
  (:action board :parameters (?c - car ?p - place)
    :precondition (and (at ?c ?p) (at-ferry ?p) (empty))
    :effect (and (on ?c) (not (at ?c ?p)) (not (empty))))
  (:action debark :parameters (?c - car ?p - place)
    :precondition (and (on ?c) (at-ferry ?p)) :effect (and (at ?c ?p) (not (on ?c)) (empty))))";

const PROBLEM: &str = "(define (problem two) (:domain ferry)
  (:objects a b - place red blue - car)
  (:init (at-ferry a) (at red a) (at blue a) (empty))
  (:goal (and (at red b) (at blue b))))";

#[test]
fn a_plan_that_plan_prints_is_one_that_validate_accepts() {
    let folder = Folder::new("ferry");
    let (domain, problem) = (folder.file("domain.pddl", DOMAIN), folder.file("problem.pddl", PROBLEM));
    let plan = folder.0.join("plan.txt").display().to_string();
    let out = output(&folder, &["plan", &domain, &problem, "--plan-file", &plan]);
    assert_eq!(out.status.code(), Some(0), "{}", String::from_utf8_lossy(&out.stderr));
    let printed = String::from_utf8_lossy(&out.stdout).into_owned();
    assert_eq!(printed, std::fs::read_to_string(&plan).unwrap());
    assert!(printed.trim_end().ends_with("; cost = 7 (unit cost)"), "{printed}");
    assert_eq!(output(&folder, &["validate", &domain, &problem, &plan]).status.code(), Some(0));
    // Without its first step the plan fails at a step that is named, with the fact that is missing.
    let cut: String = printed.lines().skip(1).map(|l| format!("{l}\n")).collect();
    let cut = folder.file("cut.txt", &cut);
    let out = output(&folder, &["validate", &domain, &problem, &cut]);
    assert_eq!(out.status.code(), Some(1));
    let text = String::from_utf8_lossy(&out.stdout).into_owned();
    assert!(text.contains("does not hold"), "{text}");
}

#[test]
fn what_can_never_be_is_said_with_its_cause() {
    let folder = Folder::new("no-way");
    let domain = folder
        .file("domain.pddl", &DOMAIN.replace("(at-ferry ?p) (empty))", "(at-ferry ?p) (afloat) (empty))"));
    let domain = folder.file(
        "domain.pddl",
        &std::fs::read_to_string(domain).unwrap().replace("(empty) (on", "(empty) (afloat) (on"),
    );
    let problem = folder.file("problem.pddl", PROBLEM);
    let out = output(&folder, &["plan", &domain, &problem, "--format", "json"]);
    assert_eq!(out.status.code(), Some(10), "{}", String::from_utf8_lossy(&out.stderr));
    let answer: serde_json::Value = serde_json::from_slice(&out.stdout).unwrap();
    assert_eq!(answer["outcome"], "infeasible");
    let reason = answer["reason"].as_str().unwrap();
    assert!(reason.contains("(at red b)"), "{reason}");
    assert!(reason.contains("(afloat) (no action adds it and it is not in `:init`)"), "{reason}");
}

#[test]
fn findings_are_data_where_data_is_asked_for() {
    let folder = Folder::new("findings");
    let domain = folder.file("domain.pddl", DOMAIN);
    let problem = folder.file("problem.pddl", &PROBLEM.replace("(at red a)", "(att red a)"));
    let out = output(&folder, &["plan", &domain, &problem, "--format", "json"]);
    assert_eq!(out.status.code(), Some(20));
    let answer: serde_json::Value = serde_json::from_slice(&out.stdout).unwrap();
    assert_eq!(answer["outcome"], "error");
    let found = &answer["diagnostics"][0];
    assert_eq!(found["code"], "pddl::unknown-predicate");
    assert_eq!((found["line"].as_u64(), found["severity"].as_str()), (Some(3), Some("error")));
    assert!(found["help"].as_str().unwrap().contains("`at`"), "{found}");
}

#[test]
fn anytime_ends_with_a_proof_where_there_is_one() {
    let folder = Folder::new("anytime");
    let (domain, problem) = (folder.file("domain.pddl", DOMAIN), folder.file("problem.pddl", PROBLEM));
    let plan = folder.0.join("plan.txt").display().to_string();
    let args = ["plan", &domain, &problem, "--search", "anytime", "--format", "json", "--plan-file", &plan];
    let out = output(&folder, &args);
    assert_eq!(out.status.code(), Some(0), "{}", String::from_utf8_lossy(&out.stderr));
    let answer: serde_json::Value = serde_json::from_slice(&out.stdout).unwrap();
    assert_eq!(answer["optimal"], true);
    assert_eq!((answer["plan"]["length"].as_u64(), answer["plan"]["cost"].as_f64()), (Some(7), Some(7.0)));
    assert_eq!(output(&folder, &["validate", &domain, &problem, &plan]).status.code(), Some(0));
}

/// Counters that all have to be high at once, each step of one lowering another: too many states to see.
fn hard() -> (String, String) {
    let domain = "(define (domain counters) (:requirements :strips :typing :numeric-fluents)
      (:types counter) (:predicates (next ?a ?b - counter)) (:functions (value ?c - counter))
      (:action up :parameters (?a ?b - counter) :precondition (next ?a ?b)
        :effect (and (increase (value ?a) 2) (decrease (value ?b) 2))))";
    let names: Vec<String> = (0..9).map(|i| format!("c{i}")).collect();
    let facts: String = (0..9).map(|i| format!("(next c{i} c{}) (= (value c{i}) 0)", (i + 1) % 9)).collect();
    let goal: String = names.iter().map(|c| format!("(>= (value {c}) 1)")).collect();
    let problem = format!(
        "(define (problem all) (:domain counters) (:objects {} - counter) (:init {facts}) (:goal (and {goal})))",
        names.join(" ")
    );
    (domain.to_owned(), problem)
}

#[test]
#[ignore = "long"]
fn limits_end_a_search_without_a_claim() {
    let folder = Folder::new("limits");
    let (domain, problem) = hard();
    let (domain, problem) = (folder.file("domain.pddl", &domain), folder.file("problem.pddl", &problem));
    let time = output(&folder, &["plan", &domain, &problem, "--time-limit", "0.5"]);
    assert_eq!(time.status.code(), Some(11));
    let said = String::from_utf8_lossy(&time.stderr).into_owned();
    assert!(said.contains("the time limit was reached"), "{said}");
    let memory = output(&folder, &["plan", &domain, &problem, "--memory-limit", "60", "--time-limit", "60"]);
    assert_eq!(memory.status.code(), Some(11));
    let said = String::from_utf8_lossy(&memory.stderr).into_owned();
    assert!(said.contains("the memory limit was reached"), "{said}");
}

/// Whether the process catches SIGTERM, whose handler `plan` installs after that of SIGINT.
fn handles_signals(pid: u32) -> bool {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap();
    let caught = status.lines().find_map(|line| line.strip_prefix("SigCgt:")).unwrap();
    let sigterm = 1 << 14;
    u64::from_str_radix(caught.trim(), 16).unwrap() & sigterm != 0
}

/// Without limits nobody but the search itself looks for the signal.
#[test]
fn an_interrupted_search_says_so() {
    let folder = Folder::new("interrupted");
    let (domain, problem) = hard();
    let (domain, problem) = (folder.file("domain.pddl", &domain), folder.file("problem.pddl", &problem));
    for more in [&[][..], &["--search", "anytime"], &["--time-limit", "60"]] {
        let child = start(&folder, &[&["plan", &domain, &problem][..], more].concat());
        eventually(SOON, "the signal handlers", || handles_signals(child.id()).then_some(()));
        std::thread::sleep(Duration::from_millis(500));
        signal(child.id(), "INT");
        let out = finish(child, SOON / 4);
        let said = String::from_utf8_lossy(&out.stderr).into_owned();
        assert_eq!(
            (out.status.code(), said.as_str()),
            (Some(11), "gave up: the search was interrupted\n"),
            "{more:?}"
        );
    }
}

/// Plans, validates and runs a task as a team. Returns the plan and the warnings of `plan` and of `run`.
fn plan_and_run(test: &str, domain: &str, problem: &str) -> (String, [String; 2]) {
    let folder = Folder::new(test);
    let files = [folder.file("domain.pddl", domain), folder.file("problem.pddl", problem)];
    let succeeds = |args: &[&str]| {
        let out = output(&folder, args);
        assert!(out.status.success(), "{args:?}: {out:?}");
        String::from_utf8(out.stderr).unwrap()
    };
    let planned = succeeds(&["plan", &files[0], &files[1], "--plan-file", "plan"]);
    succeeds(&["validate", &files[0], &files[1], "plan"]);
    let run = succeeds(&["run", "--pddl", &files[0], &files[1], "--agent-type", "auto", "--bus", "inproc"]);
    (std::fs::read_to_string(folder.0.join("plan")).unwrap(), [planned, run])
}

const DOCKS: &str = "(define (problem swap) (:domain docks) (:objects r1 r2 - robot north south - dock)
  (:init (at r1 north) (at r2 south) (joins north south)) (:goal (and (at r1 south) (at r2 north))))";

/// A domain with a one-way `travel`, and this action.
fn docks(action: &str) -> String {
    format!(
        "(define (domain docks) (:requirements :strips :typing) (:types robot dock)
          (:predicates (at ?r - robot ?d - dock) (joins ?a ?b - dock) (tired ?r - robot))
          (:action travel :parameters (?r - robot ?a ?b - dock) :precondition (and (at ?r ?a) (joins ?a ?b))
            :effect (and (not (at ?r ?a)) (at ?r ?b)))
          {action})"
    )
}

#[test]
fn two_actions_of_one_name_are_both_used_with_a_warning() {
    for (more, step) in [("", "(travel r2 south north)"), ("(tired ?x)", "(travel-2 r2 south north)")] {
        let back = format!(
            "(:action travel :parameters (?x - robot ?b ?a - dock) :precondition (and (at ?x ?b) (joins ?a ?b))
              :effect (and (not (at ?x ?b)) (at ?x ?a) {more}))"
        );
        let (plan, warnings) = plan_and_run("same-name", &docks(&back), DOCKS);
        assert!(plan.contains("(travel r1 north south)") && plan.contains(step), "{plan}");
        assert!(warnings.iter().all(|text| text.matches("is declared twice").count() == 1), "{warnings:?}");
    }
}

#[test]
fn a_domain_may_name_objects_of_the_problem_with_a_warning() {
    let home = "(:action home :parameters (?r - robot) :precondition (and (at ?r south) (at r1 south))
        :effect (and (not (at ?r south)) (at ?r north)))";
    let (plan, warnings) = plan_and_run("problem-object", &docks(home), DOCKS);
    assert!(plan.contains("(home r2)"), "{plan}");
    assert!(warnings.iter().all(|text| text.contains("`north` is an object of the problem")), "{warnings:?}");
}

#[test]
fn a_robot_whose_name_is_a_path_is_refused() {
    let folder = Folder::new("robot-path");
    folder.file("domain.pddl", &docks(""));
    folder.file("problem.pddl", &DOCKS.replace("r1", "floor/2"));
    let out = output(&folder, &["run", "--world", "."]);
    let said = String::from_utf8_lossy(&out.stderr);
    assert!(out.status.code() == Some(20) && said.contains("rename the robot `floor/2`"), "{out:?}");
}

#[test]
fn escape_sequences_in_an_instruction_do_not_reach_the_terminal() {
    let folder = Folder::new("escapes");
    let args = [
        "solve",
        "Frobnicate the \u{1b}]0;title\u{7}widget",
        "--scene=FloorPlan6",
        "--team=robot1",
        "--bus=inproc",
    ];
    let out = lamma(&folder, &args).env("CLICOLOR_FORCE", "1").output().unwrap();
    let said = String::from_utf8([out.stdout, out.stderr].concat()).unwrap();
    assert!(out.status.code() == Some(12) && said.contains("widget"), "{said}");
    assert!(!said.contains("\u{1b}]") && !said.contains('\u{7}'), "{said:?}");
}
