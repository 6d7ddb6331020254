use lamma_pddl::ast::{GroundAtom, Init};
use lamma_pddl::{Assumption, Prior};

use super::*;
use crate::contingent::has_hidden_state;
use crate::world::{Sight, World};

const DOMAIN: &str = "(define (domain site) (:requirements :adl :numeric-fluents)
  (:types robot tote - thing place)
  (:predicates (at ?x - thing ?p - place) (ready ?r - robot) (tote-at ?t - tote ?p - place)
    (lane ?from ?to - place) (blocked ?from ?to - place) (near ?p - place))
  (:functions (odds ?t - tote ?p - place) (size ?t - tote))
  (:action drive :parameters (?r - robot ?from ?to - place)
    :precondition (and (at ?r ?from) (lane ?from ?to) (not (blocked ?from ?to)))
    :effect (and (not (at ?r ?from)) (at ?r ?to)))
  (:action load :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (at ?r ?p) (tote-at ?t ?p)) :effect (not (tote-at ?t ?p)))
  ;ACTIONS
)";
const PROBLEM: &str = "(define (problem p) (:domain site) (:objects r1 - robot t1 t2 - tote a b c - place)
  (:init (at r1 a) (lane a b) (= (odds t1 b) 2) (tote-at t1 b)
  ;INIT
  ) (:goal (at r1 b))
  ;END
)";
const TOTES: &str = "[hidden.tote-at]\none_of = '?p'\nprior = '(odds ?t ?p)'\nseen_when = '(at ?r ?p)'\n";
const LOOK: &str = "(:action look :parameters (?r - robot ?t - tote ?p - place)
    :precondition (at ?r ?p) :observe (tote-at ?t ?p))";
const PEEK: &str = "(:action peek :parameters (?r - robot ?x ?y - place) :observe (blocked ?x ?y) ; ä (
    :effect (ready ?r))";

/// The world with these settings, and with each edit made in whichever file has its text.
fn load(settings: &str, edits: &[(&str, &str)], sight: Sight) -> Result<World, WorldError> {
    let folder = tempfile::tempdir().unwrap();
    for (name, text) in [("domain.pddl", DOMAIN), ("problem.pddl", PROBLEM), ("world.toml", settings)] {
        let edited = edits.iter().fold(text.to_owned(), |text, (old, new)| text.replace(old, new));
        std::fs::write(folder.path().join(name), edited).unwrap();
    }
    World::load_seeing(folder.path(), &[], sight)
}

fn world(settings: &str, edits: &[(&str, &str)]) -> World {
    load(settings, edits, Sight::AsDeclared).unwrap_or_else(|error| panic!("{error}"))
}

#[track_caller]
fn refused(settings: &str, edits: &[(&str, &str)], expected: &str) {
    let message = load(settings, edits, Sight::AsDeclared).map(|world| world.hidden).unwrap_err().to_string();
    assert!(message.contains(expected), "{message}");
}

fn predicate<'a>(world: &'a World, name: &str) -> &'a HiddenPredicate {
    &world.hidden.0[&Name::new(name)]
}

fn truth(world: &World, predicate: &str) -> Vec<String> {
    let facts = world.task.init.iter().filter_map(|item| match item {
        Init::Fact(fact) if fact.predicate == predicate => Some(fact.to_string()),
        _ => None,
    });
    facts.collect()
}

#[test]
fn sections_give_groups_and_independent_facts() {
    let lanes = "[hidden.blocked]\namong = '(lane ?from ?to)'\nseen_when = '(and (at ?r ?from) (ready ?r))'";
    let world = world(&format!("{TOTES}{lanes}"), &[]);
    let (totes, lanes) = (predicate(&world, "tote-at"), predicate(&world, "blocked"));
    assert_eq!((totes.assumption, lanes.assumption), (Assumption::OneOf(1), Assumption::Each(false)));
    assert!(matches!(&totes.prior, Prior::Function(term) if term.to_string() == "(odds ?t ?p)"));
    assert_eq!(totes.seen_when.to_string(), "(exists (?r - thing) (at ?r ?p))");
    assert_eq!(lanes.seen_when.to_string(), "(exists (?r - robot) (and (at ?r ?from) (ready ?r)))");
    assert_eq!(lanes.among.to_string(), "(lane ?from ?to)");
    assert!(load(TOTES, &[], Sight::Revealed).unwrap().hidden.is_empty());
}

#[test]
fn mistakes_in_a_section_say_what_to_write() {
    let names = "use the names that the domain declares: (tote-at ?t ?p)";
    for (old, new, expected) in [
        ("hidden.tote-at", "hidden.tote-att", "did you mean `tote-at`?"),
        ("hidden.tote-at", "hidden.size", "numbers cannot be hidden"),
        ("one_of", "oneof", "world.toml: [hidden.tote-at] has no key `oneof`; did you mean `one_of`?"),
        ("'?p'", "'?place'", names),
        ("'(odds ?t ?p)'", "'(odds ?tote ?p)'", names),
        ("'(at ?r ?p)'", "'(at ?r ?place)'", names),
        ("'(odds ?t ?p)'", "'(size ?t)'", "`?p` is missing"),
        ("'(odds ?t ?p)'", "'(odd ?t ?p)'", "did you mean `odds`?"),
        ("one_of = '?p'", "", "add `one_of`"),
        ("one_of", "assume = true\none_of", "remove `assume`"),
        ("seen_when = '(at ?r ?p)'", "", "needs `seen_when`"),
        ("'(at ?r ?p)'", "'(and (near ?p) (> (size ?t) 1))'", "cannot compare numbers"),
        ("'(at ?r ?p)'", "'(= ?p a)'", "uses no facts"),
        ("one_of", "among = '(tote-at ?t ?p)'\none_of", "among: `tote-at` is hidden"),
    ] {
        refused(TOTES, &[(old, new)], expected);
    }
}

#[test]
fn what_is_out_of_scope_is_refused() {
    let durative =
        "(:durative-action tip :parameters (?r - robot ?t - tote ?p - place) :duration (= ?duration 1)
        :condition (and) :effect (when (at start (tote-at ?t ?p)) (at end (ready ?r))))";
    let learning =
        "(:action learn :parameters (?r - robot ?t - tote ?p - place) :effect (increase (odds ?t ?p) 1))";
    for (old, new, expected) in [
        (";ACTIONS", durative, "conditional effect of a durative action, as in `tip`"),
        (";ACTIONS", learning, "`learn` changes `odds`"),
        (
            ";ACTIONS",
            "(:derived (near ?p - place) (exists (?t - tote) (tote-at ?t ?p)))",
            "derived predicate `near`",
        ),
        (";INIT", "(at 5 (tote-at t2 a))", "timed literal"),
        (";INIT", "(tote-at t1 c)", "(tote-at t1 b) and (tote-at t1 c)"),
        (";INIT", "(= (odds t1 c) -1)", "(odds t1 c) is -1"),
        (";END", "(:constraints (always (not (tote-at t1 a))))", "constraint or preference"),
    ] {
        refused(TOTES, &[(old, new)], expected);
    }
    let derived = (";ACTIONS", "(:derived (near ?p - place) (lane ?p ?p))");
    refused("[hidden.near]\nseen_when = '(at ?r ?p)'", &[derived], "is a derived predicate");
    refused(
        TOTES,
        &[derived, ("'(at ?r ?p)'", "'(near ?p)'")],
        "seen_when: the condition cannot use the derived",
    );
}

#[test]
fn too_many_combinations_are_refused_unless_facts_name_the_candidates() {
    let places = String::from_iter((0..1000).map(|number| format!("p{number} "))) + "a b c - place";
    let (edits, lanes) =
        ([("a b c - place", places.as_str())], "[hidden.blocked]\nseen_when = '(at ?r ?from)'");
    refused(lanes, &edits, "has 1006009 combinations");
    assert!(!world(&format!("{lanes}\namong = '(lane ?from ?to)'"), &edits).hidden.is_empty());
}

#[test]
fn a_lost_robots_action_and_a_truth_beyond_the_candidates_are_allowed() {
    let world = world(&format!("on_lost = 'load'\n{TOTES}"), &[("(tote-at t1 b)", "(tote-at t1 c)")]);
    assert_eq!(truth(&world, "tote-at"), ["(tote-at t1 c)"]);
    assert_eq!(world.on_lost.unwrap(), "load-when-lost");
}

#[test]
fn the_fields_notation_means_the_same() {
    let init = "(unknown (tote-at t1 b)) (oneof (tote-at t1 b) (tote-at t1 c))
        (ONEOF (tote-at t2 a) ; or else)
          (tote-at t2 c)) (unknown (blocked a b))";
    let actions = format!("{LOOK}{PEEK}");
    let edits = [(";ACTIONS", actions.as_str()), (";INIT", init), (":adl", ":adl :contingent")];
    let world = world("", &edits);
    let (totes, lanes) = (predicate(&world, "tote-at"), predicate(&world, "blocked"));
    assert_eq!((totes.assumption, lanes.assumption), (Assumption::OneOf(1), Assumption::Each(false)));
    assert!(matches!(&totes.prior, Prior::Listed(facts) if facts.len() == 4));
    assert_eq!(lanes.prior, Prior::Listed([(GroundAtom::new("blocked", ["a", "b"]), 1.0)].into()));
    assert_eq!(totes.seen_when.to_string(), "(seen-tote-at ?t ?p)");
    let effects = world.task.domain.actions[2..].iter().flat_map(|action| action.effect.leaves());
    let effects = Vec::from_iter(effects.map(ToString::to_string));
    assert_eq!(effects, ["(seen-tote-at ?t ?p)", "(ready ?r)", "(seen-blocked ?x ?y)"]);
    let [stated, drawn] = &truth(&world, "tote-at")[..] else { panic!("{:?}", world.task.init) };
    assert!(stated == "(tote-at t1 b)" && drawn.starts_with("(tote-at t2 "), "{stated} {drawn}");
    assert!(truth(&world, "blocked").is_empty());
    assert_eq!(load("", &edits, Sight::Revealed).unwrap().task.init, world.task.init);
    assert!(world.sources.iter().all(has_hidden_state));
}

#[test]
fn a_oneof_is_any_listed_set_of_one_predicate() {
    let groups = |init: &str| {
        let hidden = world("", &[(";ACTIONS", LOOK), (";INIT", init)]).hidden;
        let facts = [["t1", "a"], ["t1", "c"], ["t2", "a"], ["t2", "c"]];
        let name =
            |args| hidden.group(&GroundAtom::new("tote-at", args)).inspect(|it| assert!(hidden.is_group(it)));
        facts.map(|args| name(args).map_or("-".into(), |group| group.to_string())).join(" ")
    };
    let one_of = "(oneof (tote-at t2 a) (tote-at t2 c))";
    assert_eq!(groups(&one_of.repeat(2)), "(tote-at t1 ?p) (tote-at t1 ?p) (tote-at t2 ?p) (tote-at t2 ?p)");
    let listed = "- - (tote-at t2 ?oneof-1) (tote-at t2 ?oneof-1)";
    assert_eq!(groups(&format!("{one_of} (unknown (tote-at t1 c))")), listed);
    assert_eq!(groups(&format!("{one_of} (tote-at t2 b)")), listed);
    assert_eq!(
        groups("(oneof (tote-at t1 a) (tote-at t2 a)) (oneof (tote-at t1 c) (tote-at t2 b))"),
        "(tote-at ?oneof-1 a) (tote-at ?oneof-2 ?oneof-2) (tote-at ?oneof-1 a) -"
    );
}

#[test]
fn statements_that_share_facts_get_a_truth_that_satisfies_all_and_make_no_group() {
    let statements = "(oneof (tote-at t2 a) (tote-at t2 b)) (oneof (tote-at t2 b) (blocked a b))
        (or (not (tote-at t2 a)) (blocked b a) (not (blocked a b)))";
    let actions = format!("{LOOK} {PEEK}");
    for (stated, totes, blocked) in [
        ("(tote-at t2 b)", "(tote-at t2 b)", vec![]),
        ("(blocked a b)", "(tote-at t2 a)", vec!["(blocked a b)", "(blocked b a)"]),
    ] {
        let world = world("", &[(";ACTIONS", &actions), (";INIT", &format!("{stated} {statements}"))]);
        assert_eq!(truth(&world, "tote-at"), ["(tote-at t1 b)", totes]);
        assert_eq!(truth(&world, "blocked"), blocked);
        assert_eq!(world.hidden.group(&GroundAtom::new("tote-at", ["t2", "a"])), None);
    }
}

#[test]
fn a_contingent_domain_need_not_declare_a_type_that_has_objects() {
    let undeclared = ("- thing place)", "- thing)");
    world("", &[undeclared, (";ACTIONS", LOOK)]);
    refused("", &[undeclared], "place");
    refused("", &[(";ACTIONS", &LOOK.replace("- place", "- plaec"))], "plaec");
}

#[test]
fn a_section_may_say_when_listed_facts_are_seen() {
    let edits = [
        ("(:init", "(:init (and"),
        (";INIT", "(unknown (tote-at t2 a)))"),
        (";ACTIONS", LOOK),
        ("near", "seen-by"),
    ];
    let world = world("[hidden.tote-at]\nseen_when = '(at r1 ?p)'", &edits);
    let totes = predicate(&world, "tote-at");
    assert_eq!(totes.assumption, Assumption::Each(true));
    assert_eq!(totes.seen_when.to_string(), "(or (at r1 ?p) (seen2-tote-at ?t ?p))");
    refused(TOTES, &edits, "but so does the problem's :init");
}

#[test]
fn notation_that_is_out_of_scope_is_refused_where_it_stands() {
    let group = "(oneof (tote-at t2 a) (tote-at t2 b))";
    for (init, expected) in [
        (format!("{group} (or (near a) (near b))"), "`near`, unknown in :init, can never be observed"),
        (format!("{group} (or (not (tote-at t2 a))) (or (not (tote-at t2 b)))"), "no state satisfies"),
        (format!("{group} (tote-at t2 a) (tote-at t2 b)"), "allows only one"),
        ("(oneof (near a) (and (near b) (near c)))".into(), "only facts and negated facts"),
        ("(unknown (near a))".into(), "`near`, unknown in :init, can never be observed"),
        ("(unknown (tote-at t2 nowhere))".into(), "problem.pddl:3:24"),
    ] {
        refused("", &[(";ACTIONS", LOOK), (";INIT", &init)], expected);
    }
    refused("", &[(";ACTIONS", &LOOK.replace("(tote-at", "(tote-a"))], "did you mean `tote-at`?");
    refused("", &[(";ACTIONS", &LOOK.replace("(tote-at ?t", "(tote-at ?u"))], "unknown variable `?u`");
}
