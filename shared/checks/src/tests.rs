//! Each rule finds its mistake in several encodings, and is silent on the world without it.

use lamma_world::{Shipped, World};

/// The warnings about these files, each as `CODE FILE:LINE: TEXT`.
fn warnings(domain: &str, problem: &str) -> Vec<String> {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in [("domain.pddl", domain), ("problem.pddl", problem)] {
        std::fs::write(folder.path().join(name), text).expect("a file");
    }
    let world = World::load(folder.path()).unwrap_or_else(|error| panic!("{error}"));
    let prefix = format!("{}/", folder.path().display());
    let text = |warning: &crate::Warning| format!("{} {warning}", warning.check.code()).replace(&prefix, "");
    crate::warnings(&world).iter().map(text).collect()
}

/// Replaces a text that is once in the domain or the problem, and expects just one warning, which begins so.
fn assert_found(domain: &str, problem: &str, mistakes: &[(&str, &str, &str)]) {
    assert_eq!(warnings(domain, problem), [""; 0]);
    let mut failures = Vec::new();
    for (right, wrong, start) in mistakes {
        assert_eq!(domain.matches(right).count() + problem.matches(right).count(), 1, "{right}");
        let found = warnings(&domain.replace(right, wrong), &problem.replace(right, wrong));
        if !matches!(&found[..], [only] if only.starts_with(&format!("world::{start}"))) {
            failures.push(format!("{right} => {wrong}: {found:#?}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

const TIMED: &str = "(define (domain d) (:types robot box place)
    (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (free ?p - place) (lies ?b - box ?p - place)
      (holds ?r - robot ?b - box) (empty ?r - robot) (plug ?p - place) (idle ?p - place) (wrapped ?b - box))
    (:functions (charge ?r - robot) (length ?a ?b - place))
    (:durative-action drive :parameters (?r - robot ?a ?b - place) :duration (= ?duration (length ?a ?b))
      :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)) (at start (free ?b)) (at start (>= (charge ?r) 5)))
      :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b)) (at start (not (free ?b))) (at end (free ?a))
        (at end (decrease (charge ?r) 5))))
    (:durative-action load :parameters (?r - robot ?b - box ?p - place) :duration (= ?duration 1)
      :condition (and (over all (at ?r ?p)) (at start (lies ?b ?p)) (at start (empty ?r)))
      :effect (and (at start (not (lies ?b ?p))) (at start (not (empty ?r))) (at end (holds ?r ?b))))
    (:durative-action unload :parameters (?r - robot ?b - box ?q - place) :duration (= ?duration 1)
      :condition (and (over all (at ?r ?q)) (at start (holds ?r ?b)))
      :effect (and (at start (not (holds ?r ?b))) (at end (lies ?b ?q)) (at end (empty ?r))))
    (:durative-action wrap :parameters (?r - robot ?x - box ?s - place) :duration (= ?duration 9)
      :condition (and (over all (at ?r ?s)) (over all (holds ?r ?x)) (at start (idle ?s)))
      :effect (and (at start (not (idle ?s))) (at end (idle ?s)) (at end (wrapped ?x))))
    (:action recharge :parameters (?r - robot ?c - place) :precondition (and (at ?r ?c) (plug ?c))
      :effect (assign (charge ?r) 50)))";
const SITE: &str = "(define (problem p) (:domain d) (:objects r1 r2 - robot b1 b2 - box x y z - place)
    (:init (lane x y) (lane y x) (lane y z) (lane z y) (plug x) (idle y) (free y) (lies b1 z) (lies b2 x)
      (= (length x y) 1) (= (length y x) 1) (= (length y z) 1) (= (length z y) 1)
      (at r1 x) (empty r1) (= (charge r1) 9) (at r2 z) (empty r2) (= (charge r2) 9))
    (:goal (lies b1 x)))";

#[test]
fn positions_are_kept_by_durative_actions() {
    let mistakes = [
        (
            "(at start (not (at ?r ?a)))",
            "",
            "two-places domain.pddl:7: `drive` adds (at ?r ?b) and does not delete",
        ),
        ("(at start (at ?r ?a))", "", "origin-not-required domain.pddl:7: `drive`"),
        ("(at end (at ?r ?b))", "", "no-place domain.pddl:7: `drive`"),
        ("(at start (not (lies ?b ?p)))", "", "two-places domain.pddl:11: `load`"),
        ("(at start (lies ?b ?p))", "", "origin-not-required domain.pddl:11: `load`"),
        ("(at start (not (holds ?r ?b)))", "", "two-places domain.pddl:14: `unload`"),
        ("(at start (holds ?r ?b))", "", "origin-not-required domain.pddl:14: `unload`"),
        ("(at end (lies ?b ?q))", "", "no-place domain.pddl:14: `unload`"),
        ("(over all (at ?r ?p))", "", "work-from-afar domain.pddl:9: `load`"),
        ("(over all (at ?r ?q))", "", "work-from-afar domain.pddl:12: `unload`"),
        ("(over all (holds ?r ?x))", "", "work-from-afar domain.pddl:15: `wrap` can act on ?x"),
        (
            "(at end (at ?r ?b))",
            "(at start (at ?r ?b))",
            "two-places domain.pddl:7: `drive` adds (at ?r ?b) when it starts",
        ),
        ("(at start (at ?r ?a))", "(over all (at ?r ?a))", "never-possible domain.pddl:6: `drive`"),
        ("(plug ?c)", "(plug ?c) (not (plug ?c))", "never-possible domain.pddl:18: `recharge`"),
        ("(at ?r ?c)", "", "work-from-afar domain.pddl:18: `recharge`"),
    ];
    assert_found(TIMED, SITE, &mistakes);
}

#[test]
fn resources_are_required_taken_and_given_back() {
    let mistakes = [
        ("(at start (free ?b))", "", "resource-not-required domain.pddl:7: `drive`"),
        ("(at start (not (free ?b)))", "", "resource-not-taken domain.pddl:7: `drive`"),
        (
            "(at start (not (free ?b)))",
            "(at end (not (free ?b)))",
            "resource-not-taken domain.pddl:7: `drive`",
        ),
        ("(at end (free ?a))", "", "never-given-back domain.pddl:7: `drive`"),
        ("(at start (empty ?r))", "", "resource-not-required domain.pddl:11: `load`"),
        ("(at start (not (empty ?r)))", "", "resource-not-taken domain.pddl:11: `load`"),
        ("(at end (empty ?r))", "", "never-given-back domain.pddl:14: `unload`"),
        ("(at end (idle ?s))", "", "never-given-back domain.pddl:17: `wrap`"),
        ("(at start (>= (charge ?r) 5))", "", "resource-not-required domain.pddl:8: `drive`"),
        ("(at end (decrease (charge ?r) 5))", "", "resource-not-taken domain.pddl:6: `drive`"),
        ("(decrease (charge ?r) 5)", "(increase (charge ?r) 5)", "resource-not-taken domain.pddl:8: `drive`"),
    ];
    assert_found(TIMED, SITE, &mistakes);
}

#[test]
fn steps_can_overlap_only_where_robots_can_meet() {
    let mistakes = [
        ("(at start (not (lies ?b ?p)))", "(at end (not (lies ?b ?p)))", "two-places domain.pddl:11: `load`"),
        ("(at start (idle ?s))", "", "resource-not-required domain.pddl:17: `wrap`"),
        ("(at start (not (idle ?s)))", "", "resource-not-taken domain.pddl:16: `wrap`"),
    ];
    let wide = TIMED
        .replace("(at start (free ?b))", "")
        .replace("(at start (not (free ?b))) (at end (free ?a))", "");
    assert_found(&wide, &SITE.replace("(free y)", "").replace("(idle y)", "(idle x) (idle y)"), &mistakes);
    for (right, wrong, _) in mistakes {
        assert_eq!(warnings(&TIMED.replace(right, wrong), SITE), [""; 0]);
    }
}

#[test]
fn the_initial_state_is_checked() {
    let mistakes = [
        ("(lies b1 z)", "(lies b1 z) (lies b1 y)", "two-places problem.pddl:2: b1"),
        ("(empty r1)", "(holds r1 b1)", "two-places problem.pddl"),
        ("(lies b1 z)", "", "no-place problem.pddl:1: b1"),
        ("(at r2 z)", "(free z)", "no-place problem.pddl:1: r2"),
        ("(free y)", "", "never-available problem.pddl:1: (free y)"),
        ("(empty r2)", "", "never-available problem.pddl:1: (empty r2)"),
        (
            "(free y)",
            "(free y) (free x)",
            "resource-not-taken problem.pddl:2: `:init` contains both (free x)",
        ),
        ("(= (length y z) 1)", "", "missing-number problem.pddl:2: (length y z)"),
        ("(= (charge r2) 9)", "", "missing-number problem.pddl:1: (charge r2)"),
        ("(plug ?c)", "", "unused-fact problem.pddl:2: no action reads `plug`"),
        ("(plug x)", "(plug x) (= (diesel) 0)", "unused-fact problem.pddl:2: the domain does not declare"),
    ];
    assert_found(TIMED, SITE, &mistakes);
}

#[test]
fn lanes_are_checked_where_a_robot_can_go() {
    let site = SITE.replace("(at r2 z)", "(at r2 y)").replace("(free y)", "(free z) (= (length x z) 1)");
    let mistakes = [
        ("(lane z y)", "", "dead-end problem.pddl:2: (lane y z)"),
        ("(at start (lane ?a ?b))", "", "unused-fact problem.pddl:2: no action reads `lane`"),
    ];
    assert_found(TIMED, &site, &mistakes);
}

#[test]
fn untyped_pddl_with_one_predicate_for_all_places_and_reversed_arguments_is_checked_alike() {
    let domain = "(define (domain d) (:predicates (robot ?r) (box ?b) (has ?p ?x) (way ?a ?b) (busy ?p) (on ?b ?r))
        (:functions (load ?r))
        (:action go :parameters (?to ?from ?r) :precondition (and (robot ?r) (has ?from ?r) (way ?from ?to) (not (busy ?to)))
          :effect (and (has ?to ?r) (not (has ?from ?r)) (busy ?to) (not (busy ?from))))
        (:action get :parameters (?r ?b ?p) :precondition (and (robot ?r) (box ?b) (has ?p ?r) (has ?p ?b) (< (load ?r) 2))
          :effect (and (on ?b ?r) (not (has ?p ?b)) (increase (load ?r) 1)))
        (:action put :parameters (?r ?b ?q) :precondition (and (robot ?r) (box ?b) (has ?q ?r) (on ?b ?r))
          :effect (and (has ?q ?b) (not (on ?b ?r)) (decrease (load ?r) 1))))";
    let problem = "(define (problem p) (:domain d) (:objects r1 r2 b1 b2 x y z)
        (:init (robot r1) (box b1) (way x y) (way y x) (has x r1) (busy x) (has y b1) (= (load r1) 0)
          (robot r2) (box b2) (way y z) (way z y) (has z r2) (busy z) (has y b2) (= (load r2) 0)) (:goal (has x b1)))";
    let mistakes = [
        ("(not (has ?from ?r))", "", "two-places domain.pddl:4: `go`"),
        ("(robot ?r) (has ?from ?r)", "(robot ?r)", "origin-not-required domain.pddl:4: `go`"),
        ("(not (has ?p ?b))", "", "two-places domain.pddl:6: `get`"),
        ("(has ?q ?r)", "", "work-from-afar domain.pddl:7: `put`"),
        ("(not (busy ?to))", "", "resource-not-required domain.pddl:4: `go`"),
        ("(not (busy ?from))", "", "never-given-back domain.pddl:4: `go`"),
        ("(busy x)", "", "resource-not-taken problem.pddl:2: `:init` contains (has x r1)"),
        ("(< (load ?r) 2)", "", "resource-not-required domain.pddl:6: `get`"),
        ("(increase (load ?r) 1)", "", "resource-not-taken domain.pddl:5: `get`"),
        ("(decrease (load ?r) 1)", "", "never-given-back domain.pddl:6: `get`"),
    ];
    assert_found(domain, problem, &mistakes);
}

#[test]
fn loads_that_travel_by_a_conditional_effect_are_checked() {
    let domain = "(define (domain d) (:types robot box place)
        (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (lies ?x - box ?p - place) (on ?x - box ?r - robot) (empty ?r - robot))
        (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
          :effect (and (not (at ?r ?a)) (at ?r ?b) (forall (?x - box) (when (on ?x ?r) (and (not (lies ?x ?a)) (lies ?x ?b))))))
        (:action get :parameters (?r - robot ?y - box ?p - place) :precondition (and (at ?r ?p) (lies ?y ?p) (empty ?r))
          :effect (and (on ?y ?r) (not (empty ?r))))
        (:action put :parameters (?r - robot ?z - box) :precondition (on ?z ?r) :effect (and (empty ?r) (not (on ?z ?r)))))";
    let problem = "(define (problem p) (:domain d) (:objects r1 - robot b1 b2 - box x y - place)
        (:init (lane x y) (lane y x) (at r1 x) (empty r1) (lies b1 y) (lies b2 y)) (:goal (lies b1 x)))";
    let mistakes = [
        ("(not (lies ?x ?a))", "", "two-places domain.pddl:4: `go`"),
        ("(lies ?x ?b)", "", "no-place domain.pddl:4: `go`"),
        ("(lies ?y ?p) (empty ?r)", "(lies ?y ?p)", "resource-not-required domain.pddl:6: `get`"),
        ("(empty ?r) (not (on ?z ?r))", "(not (on ?z ?r))", "never-given-back domain.pddl:7: `put`"),
        ("(at ?r ?p) (lies ?y ?p)", "(at ?r ?p)", "work-from-afar domain.pddl:5: `get`"),
    ];
    assert_found(domain, problem, &mistakes);
}

#[test]
fn doors_limits_and_robots_that_never_move_are_checked() {
    let domain = "(define (domain d) (:types cart arm - robot place)
        (:predicates (at ?r - cart ?p - place) (lane ?a ?b - place) (open ?p - place) (stands ?m - arm ?p - place) (oiled ?r - cart))
        (:functions (width ?r - cart) (oil ?m - arm))
        (:action go :parameters (?r - cart ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b) (open ?b) (< (width ?r) 2))
          :effect (and (not (at ?r ?a)) (at ?r ?b)))
        (:action unlock :parameters (?r - cart ?p ?q - place) :precondition (and (at ?r ?p) (lane ?p ?q)) :effect (open ?q))
        (:action grease :parameters (?m - arm ?r - cart ?s - place) :precondition (and (stands ?m ?s) (at ?r ?s) (>= (oil ?m) 3))
          :effect (and (oiled ?r) (decrease (oil ?m) 3))))";
    let problem = "(define (problem p) (:domain d) (:objects r1 - cart m1 - arm x y - place)
        (:init (lane x y) (lane y x) (at r1 x) (stands m1 y) (= (width r1) 1) (= (oil m1) 9)) (:goal (oiled r1)))";
    let mistakes = [
        ("(open ?b)", "", "unused-fact domain.pddl:6: `unlock` changes (open ?q)"),
        ("(< (width ?r) 2)", "", "unused-fact problem.pddl:2: no action reads `width`"),
        ("(at ?r ?s)", "", "work-from-afar domain.pddl:7: `grease`"),
        ("(decrease (oil", "(increase (oil", "resource-not-taken domain.pddl:8: `grease`"),
    ];
    assert_found(domain, problem, &mistakes);
}

#[test]
fn a_lift_that_is_no_object_and_a_move_beside_the_lanes_are_checked() {
    let domain = "(define (domain d) (:types robot place)
        (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (shaft ?a ?b - place) (lift ?p - place))
        (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
          :effect (and (not (at ?r ?a)) (at ?r ?b)))
        (:action call :parameters (?r - robot ?p ?q - place) :precondition (and (at ?r ?q) (lift ?p) (shaft ?p ?q))
          :effect (and (not (lift ?p)) (lift ?q)))
        (:action ride :parameters (?r - robot ?c ?d - place) :precondition (and (at ?r ?c) (lift ?c) (shaft ?c ?d))
          :effect (and (not (at ?r ?c)) (at ?r ?d) (not (lift ?c)) (lift ?d))))";
    let problem = "(define (problem p) (:domain d) (:objects r1 - robot x y z - place)
        (:init (lane x y) (lane y x) (shaft y z) (shaft z y) (at r1 x) (lift z) (shaft x z) (shaft z x)) (:goal (at r1 z)))";
    let mistakes = [
        ("(not (lift ?p))", "", "two-places domain.pddl:6: `call`"),
        ("(at ?r ?q) (lift ?p)", "(at ?r ?q)", "origin-not-required domain.pddl:6: `call`"),
        ("(shaft ?c ?d)", "", "unused-fact domain.pddl:8: `ride` can move ?r to any place"),
    ];
    assert_found(domain, problem, &mistakes);
}

const STORE: &str = "(define (domain d) (:types robot crate content person place)
    (:predicates (at ?x - object ?p - place) (has ?x ?y - object) (lane ?a ?b - place)
      (pair ?r ?q - robot) (bare ?p - place))
    (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
      :effect (and (not (at ?r ?a)) (at ?r ?b)))
    (:action lift :parameters (?r ?q - robot ?c - crate ?p - place) :precondition (and (pair ?r ?q) (at ?r ?p) (at ?q ?p) (at ?c ?p))
      :effect (and (not (at ?c ?p)) (has ?r ?c) (has ?q ?c) (bare ?p)))
    (:action lower :parameters (?r ?q - robot ?c - crate ?p - place)
      :precondition (and (pair ?r ?q) (at ?r ?p) (at ?q ?p) (has ?r ?c) (has ?q ?c) (bare ?p))
      :effect (and (not (has ?r ?c)) (not (has ?q ?c)) (at ?c ?p) (not (bare ?p))))
    (:action pass :parameters (?r ?s - robot ?c - crate ?p - place) :precondition (and (at ?r ?p) (at ?s ?p) (has ?r ?c))
      :effect (and (has ?s ?c) (not (has ?r ?c))))
    (:action serve :parameters (?r - robot ?c - crate ?k - content ?m - person ?p - place)
      :precondition (and (at ?r ?p) (at ?m ?p) (has ?r ?c) (has ?c ?k)) :effect (has ?m ?k)))";
const CAMP: &str = "(define (problem p) (:domain d) (:objects r1 r2 - robot c1 - crate rice - content m1 - person x y - place)
    (:init (lane x y) (lane y x) (pair r1 r2) (at r1 x) (at r2 x) (at c1 x) (bare y) (has c1 rice) (at m1 y))
    (:goal (and (has m1 rice) (at c1 y))))";

#[test]
fn a_predicate_that_serves_several_types_is_an_invariant_for_each_apart() {
    // What a crate contains is no load, and a robot beside the only crate is no second crate.
    assert_eq!(warnings(STORE, CAMP), [""; 0]);
    let careless = STORE.replace("(has ?q ?c) (bare ?p))\n      :effect", "(has ?q ?c))\n      :effect");
    assert_eq!(warnings(&careless, CAMP), [""; 0]);
    let two = CAMP.replace("c1 - crate", "c1 c2 - crate").replace("(bare y)", "(at c2 y)");
    let found = warnings(&careless, &two);
    assert!(
        matches!(&found[..], [only] if only.contains("`lower` adds (at ?c ?p) but does not require (bare ?p)")),
        "{found:?}"
    );
}

#[test]
fn the_search_decides_wherever_a_step_is_not_balanced() {
    let leaving = "(not (at ?r ?a))";
    let mistakes = [
        (
            leaving,
            "(at ?r ?a)",
            "two-places domain.pddl:5: `go` adds (at ?r ?b) and does not delete (at ?r ?a)",
        ),
        (
            leaving,
            "(when (bare ?a) (not (at ?r ?a)))",
            "two-places domain.pddl:5: `go` adds (at ?r ?b) but does not always",
        ),
        (
            "(not (has ?q ?c))",
            "",
            "two-places domain.pddl:10: `lower` adds (at ?c ?p) and does not delete (has ?q ?c)",
        ),
    ];
    assert_found(STORE, CAMP, &mistakes);
    assert_eq!(warnings(&STORE.replace(leaving, "(when (lane ?b ?a) (not (at ?r ?a)))"), CAMP), [""; 0]);
}

#[test]
fn a_load_is_a_stock_only_if_the_goal_wants_it_delivered_twice() {
    let domain = TIMED
        .replace("(at start (not (lies ?b ?p)))", "")
        .replace("(wrapped ?b - box)", "(wrapped ?b - box ?p - place)");
    let domain = domain.replace("(wrapped ?x)", "(wrapped ?x ?s)");
    let twice = |predicate: &str| {
        SITE.replace("(lies b1 x)", &format!("(and ({predicate} b1 x) ({predicate} b1 y))"))
    };
    let shipping = domain
        .replace("(at end (lies ?b ?q))", "(at end (shipped ?b ?q))")
        .replace("(plug ?p - place)", "(plug ?p - place) (shipped ?b - box ?p - place)");
    let is_copied = |domain: &str, problem: &str| {
        warnings(domain, problem).iter().any(|it| it.starts_with("world::two-places domain.pddl:11: `load`"))
    };
    assert!(!is_copied(&shipping, &twice("shipped")));
    assert!(is_copied(&domain, &twice("lies")));
    assert!(is_copied(&domain, &twice("wrapped")));
}

#[test]
fn other_sound_ways_to_move_get_no_warning() {
    let problem = "(define (problem p) (:domain d) (:objects r1 - robot x y - place)
        (:init (lane x y) (lane y x) (at r1 x) (dirty y)) (:goal (at r1 y)))";
    let drive =
        "(:action drive :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))";
    for actions in [
        format!(
            "{drive} :effect (and (forall (?p - place) (when (not (= ?p ?b)) (not (at ?r ?p)))) (at ?r ?b)))"
        ),
        format!("{drive} :effect (and (not (at ?r ?a)) (at ?r ?b) (seen ?r ?b) (not (dirty ?b))))"),
        format!(
            "{drive} :effect (and (not (at ?r ?a)) (bound ?r ?b)))
            (:action arrive :parameters (?r - robot ?b - place) :precondition (bound ?r ?b)
              :effect (and (not (bound ?r ?b)) (at ?r ?b)))"
        ),
    ] {
        let domain = format!(
            "(define (domain d) (:types robot place) (:predicates (lane ?a ?b - place) (dirty ?p - place)
              (at ?r - robot ?p - place) (seen ?r - robot ?p - place) (bound ?r - robot ?p - place)) {actions})"
        );
        assert_eq!(warnings(&domain, problem), [""; 0], "{actions}");
    }
}

#[test]
fn a_place_whose_room_is_taken_only_if_it_is_narrow_may_start_free_with_a_robot() {
    let domain =
        TIMED.replace("(at start (not (free ?b)))", "(when (at start (plug ?b)) (at start (not (free ?b))))");
    assert_eq!(warnings(&domain, &SITE.replace("(free y)", "(free y) (free z)")), [""; 0]);
}

#[test]
fn a_robot_type_that_only_helps_others_is_named() {
    let domain = "(define (domain d) (:types robot beam - object welder lifter - robot)
      (:predicates (ready ?r - robot) (fitted ?b - beam))
      (:action wake :parameters (?r - robot) :effect (ready ?r))
      (:action fit :parameters (?w - welder ?l - lifter ?b - beam) :precondition (and (ready ?w) (ready ?l))
        :effect (fitted ?b)))";
    let problem = "(define (problem p) (:domain d) (:objects w1 - welder l1 l2 - lifter b1 - beam)
      (:init (ready l1)) (:goal (fitted b1)))";
    let mistakes = [("(?r - robot)", "(?r - welder)", "no-action problem.pddl:1: l1 (and 1 more) has")];
    assert_found(domain, problem, &mistakes);
}

const QUARRY: &str = "(define (domain d) (:types robot key place - object sweeper - robot)
    (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (lies ?k - key ?p - place) (has ?r - robot ?k - key)
      (fits ?k - key ?p - place) (dirty ?p - place) (swept ?p - place) (sealed ?p - place))
    (:functions (cargo ?r - robot) (heap ?p - place))
    (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
      :effect (and (not (at ?r ?a)) (at ?r ?b)))
    (:action fetch :parameters (?r - robot ?k - key ?p - place) :precondition (and (at ?r ?p) (lies ?k ?p))
      :effect (and (not (lies ?k ?p)) (has ?r ?k)))
    (:action sweep :parameters (?r - sweeper ?p - place) :precondition (and (at ?r ?p) (dirty ?p))
      :effect (and (not (dirty ?p)) (swept ?p)))
    (:action seal :parameters (?r - robot ?k - key ?p - place)
      :precondition (and (at ?r ?p) (swept ?p) (has ?r ?k) (fits ?k ?p)) :effect (sealed ?p))
    (:action scoop :parameters (?r - robot) :precondition (< (cargo ?r) 3) :effect (increase (cargo ?r) 1))
    (:action tip :parameters (?r - robot ?p - place) :precondition (and (at ?r ?p) (>= (cargo ?r) 1))
      :effect (and (increase (heap ?p) (cargo ?r)) (assign (cargo ?r) 0))))";
const PIT: &str = "(define (problem p) (:domain d) (:objects r1 - sweeper k1 - key x y - place)
    (:init (lane x y) (lane y x) (at r1 x) (lies k1 x) (fits k1 y) (dirty y) (= (cargo r1) 0) (= (heap x) 0) (= (heap y) 0))
    (:goal (and (sealed y) (>= (heap y) 4))))";

#[test]
fn what_a_robot_fetches_must_be_read_unless_taking_it_is_the_goal() {
    let (right, wrong) = ("(swept ?p) (has ?r ?k)", "(swept ?p)");
    let start = "unused-fact domain.pddl:8: `fetch` consumes (lies ?k ?p) to add (has ?r ?k)";
    assert_found(QUARRY, PIT, &[(right, wrong, start)]);
    for goal in ["(has r1 k1)", "(not (lies k1 x))"] {
        assert_eq!(warnings(&QUARRY.replace(right, wrong), &PIT.replace("(sealed y)", goal)), [""; 0]);
    }
}

#[test]
fn a_load_that_is_counted_into_a_total_must_fall_unless_it_is_counted_once() {
    let start = "resource-not-taken domain.pddl:15: `tip` adds (cargo ?r) to (heap ?p)";
    let mistakes = [("(assign (cargo ?r) 0)", "", start), ("(cargo ?r)) (assign (cargo ?r) 0)", "1)", start)];
    assert_found(QUARRY, PIT, &mistakes);
    let once = QUARRY.replace("(>= (cargo ?r) 1)", "(not (sealed ?p))");
    assert_eq!(warnings(&once.replace("(assign (cargo ?r) 0)", "(sealed ?p)"), PIT), [""; 0]);
}

#[test]
fn a_type_without_objects_is_named_if_the_goal_needs_its_action() {
    let (right, wrong) = ("r1 - sweeper", "r1 - robot");
    let start = "never-possible domain.pddl:9: the goal needs `sweep`, but no object has the type `sweeper`";
    for goal in ["(sealed y)", "(swept y)", "(not (dirty y))"] {
        assert_found(QUARRY, &PIT.replace("(sealed y)", goal), &[(right, wrong, start)]);
    }
    for goal in ["(at r1 y)", "(not (dirty x))"] {
        assert_eq!(warnings(QUARRY, &PIT.replace(right, wrong).replace("(sealed y)", goal)), [""; 0]);
    }
}

#[test]
fn a_goal_may_offer_two_places_but_not_ask_for_both() {
    let start = "two-places problem.pddl:5: the goal requires";
    let mistakes = [
        ("(lies b1 x)", "(and (lies b1 y) (lies b1 x))", start),
        ("(lies b1 x)", "(and (holds r1 b1) (lies b1 x))", start),
        ("(lies b1 x)", "(and (at r1 y) (at r1 z))", start),
    ];
    assert_found(TIMED, SITE, &mistakes);
    for goal in ["(or (lies b1 y) (lies b1 x))", "(and (at r1 y) (at r2 z) (at r1 y))"] {
        assert_eq!(warnings(TIMED, &SITE.replace("(lies b1 x)", goal)), [""; 0]);
    }
}

/// A ferry whose steps of boarding and leaving have these further conditions and effects.
fn ferry(condition: &str, boarding: &str, leaving: &str, more: &str) -> String {
    format!(
        "(define (domain d) (:types robot guest place)
    (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (waits ?g - guest ?p - place)
      (aboard ?g - guest ?r - robot) (used ?r - robot) (full ?r - robot) (noted ?p - place))
    (:action sail :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b))
      :effect (and (not (at ?r ?a)) (at ?r ?b)))
    (:action board :parameters (?r - robot ?g - guest ?p - place) :precondition (and (at ?r ?p) (waits ?g ?p) {condition})
      :effect (and (not (waits ?g ?p)) (aboard ?g ?r) {boarding}))
    (:action leave :parameters (?r - robot ?g - guest ?p - place) :precondition (and (at ?r ?p) (aboard ?g ?r))
      :effect (and (not (aboard ?g ?r)) (waits ?g ?p) {leaving})) {more})"
    )
}
const RIVER: &str = "(define (problem p) (:domain d) (:objects r1 - robot g1 g2 - guest x y - place)
    (:init (lane x y) (lane y x) (at r1 x) (waits g1 x) (waits g2 x)) (:goal (waits g1 y)))";

#[test]
fn flags_that_count_to_two_are_no_room_for_one() {
    let boarding = "(used ?r) (when (used ?r) (full ?r))";
    let leaving = "(not (full ?r)) (when (not (full ?r)) (not (used ?r))) (when (full ?r) (used ?r))";
    assert_eq!(warnings(&ferry("(not (full ?r))", boarding, leaving, ""), RIVER), [""; 0]);
}

#[test]
fn a_flag_that_most_actions_ignore_is_no_room() {
    let with_luggage = "(:action board-laden :parameters (?r - robot ?g - guest ?p - place)
      :precondition (and (at ?r ?p) (waits ?g ?p)) :effect (and (not (waits ?g ?p)) (aboard ?g ?r) (used ?r)))
    (:action leave-laden :parameters (?r - robot ?g - guest ?p - place)
      :precondition (and (at ?r ?p) (aboard ?g ?r)) :effect (and (not (aboard ?g ?r)) (waits ?g ?p) (not (used ?r))))";
    let domain = ferry("", "", "", with_luggage).replace("(lane ?a ?b))", "(lane ?a ?b) (not (used ?r)))");
    assert_eq!(warnings(&domain, RIVER), [""; 0]);
}

#[test]
fn two_places_that_an_action_requires_together_are_meant() {
    let gangway = "(:action step-out :parameters (?r - robot ?g - guest ?p - place)
      :precondition (and (at ?r ?p) (aboard ?g ?r)) :effect (waits ?g ?p))
    (:action let-go :parameters (?r - robot ?g - guest ?q - place)
      :precondition (and (at ?r ?q) (aboard ?g ?r) (waits ?g ?q)) :effect (and (not (aboard ?g ?r)) (noted ?q)))";
    let problem = RIVER.replace("(waits g1 y)", "(noted y)");
    assert_found(&ferry("", "", "", gangway), &problem, &[("(waits ?g ?q)", "", "two-places")]);
}

#[test]
fn a_guest_works_without_the_robot_that_the_action_names() {
    let note =
        "(:action note :parameters (?r - robot ?g - guest ?q - place) :precondition (and (waits ?g ?q))
      :effect (noted ?q))";
    let problem = RIVER.replace("(waits g1 y)", "(noted y)");
    assert_found(&ferry("", "", "", note), &problem, &[("(waits ?g ?q)", "", "work-from-afar")]);
}

#[test]
fn a_robot_that_works_beside_its_place_is_not_advised_to_be_at_both() {
    let lower = TIMED
        .replace("?b - box ?q - place)", "?b - box ?p ?q - place)")
        .replace("(over all (at ?r ?q))", "(over all (at ?r ?p)) (over all (lane ?p ?q))");
    assert_eq!(warnings(&lower, SITE), [""; 0]);
    let found = warnings(&lower.replace("(over all (lane ?p ?q))", ""), SITE);
    assert!(matches!(&found[..], [only] if only.contains("require a fact that links ?q to ?p")), "{found:?}");
}

#[test]
fn data_goes_by_radio_but_a_load_does_not() {
    let radio = "(:action look :parameters (?r - robot ?p - place) :precondition (at ?r ?p) :effect (seen ?r ?p))
    (:action tell :parameters (?r - robot ?g - guest ?x - place) :precondition (seen ?r ?x) :effect (got ?g ?x))";
    let domain = ferry("", "", "", radio).replace("(noted ?p - place)", "(seen ?r ?p) (got ?g ?x)");
    let problem = RIVER.replace("(waits g1 y)", "(and (got g1 y) (seen r1 y))");
    let (data, load) = ("place) :precondition (seen ?r ?x)", "guest) :precondition (aboard ?x ?r)");
    assert_found(&domain, &problem, &[(data, load, "work-from-afar")]);
}

#[test]
fn a_robot_that_is_launched_needs_no_place_at_the_start() {
    let launch = "(:action launch :parameters (?r - robot ?p - place) :precondition (not (used ?r))
      :effect (and (used ?r) (at ?r ?p)))";
    let problem = RIVER.replace("r1 - robot", "r1 r2 - robot").replace("(at r1 x)", "(at r1 x) (used r1)");
    assert_eq!(warnings(&ferry("", "", "", launch), &problem), [""; 0]);
}

#[test]
fn a_depot_keeps_its_room_with_loads_in_it() {
    let alight = "(:action alight :parameters (?r - robot ?g - guest ?p - place)
      :precondition (and (at ?r ?p) (aboard ?g ?r) (jetty ?p) (free ?p))
      :effect (and (not (aboard ?g ?r)) (waits ?g ?p) (not (free ?p))))";
    let domain = ferry("", "(free ?p)", "", alight)
        .replace("(noted ?p - place)", "(jetty ?p - place) (depot ?p - place) (free ?p - place)")
        .replace("(at ?r ?p) (aboard ?g ?r))", "(at ?r ?p) (aboard ?g ?r) (depot ?p))");
    let problem = RIVER.replace("(at r1 x)", "(at r1 x) (depot x) (jetty y) (free x) (free y)");
    assert!(warnings(&domain, &problem).iter().all(|it| !it.contains("problem.pddl")));
}

#[test]
fn shipped_worlds_get_no_warning() {
    for shipped in [Shipped::Warehouse, Shipped::Hospital, Shipped::Assembly, Shipped::Traffic] {
        for (robots, seed) in [(4, 0), (7, 1), (40, 2)] {
            let folder = tempfile::tempdir().expect("a folder");
            shipped.write(folder.path(), robots, 2 * robots, seed).expect("a world");
            assert_eq!(crate::warnings(&World::load(folder.path()).expect("a world")), []);
        }
    }
}
