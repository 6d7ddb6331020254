//! One yard in several encodings, and facts that only look like positions or loads.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Atom, Condition, Domain, Effect, GroundAtom};
use lamma_pddl::{Name, Source, parse_ground_atom, parse_timed_domain};

use crate::{Role, Roles};

const DRIVE: &str =
    "(:action drive :parameters (?r - robot ?a ?b - bay) :precondition (and (at ?r ?a) (lane ?a ?b))
    :effect (and (not (at ?r ?a)) (at ?r ?b) RIDE))";

/// The roles need no declarations of predicates.
fn domain(actions: &str) -> Domain {
    let text = format!(
        "(define (domain d) (:types robot arm crate bay hand) (:constants nothing - crate) {actions})"
    );
    parse_timed_domain(&Source::new("d", text)).expect("the domain parses").value.domain
}

/// `load` asks for `needs`, and turns the facts `before` into those `after`. `unload` turns them back.
fn yard(needs: &str, before: &[&str], after: &[&str], ride: &str) -> Domain {
    let action = |name: &str, old: &[&str], new: &[&str]| {
        let deleted = String::from_iter(old.iter().flat_map(|fact| ["(not ", fact, ")"]));
        format!(
            "(:action {name} :parameters (?r - robot ?c - crate ?b - bay ?h - hand)
               :precondition (and (at ?r ?b) {needs} {}) :effect (and {deleted} {}))",
            old.concat(),
            new.concat()
        )
    };
    domain(
        &[DRIVE.replace("RIDE", ride), action("load", before, after), action("unload", after, before)]
            .concat(),
    )
}

/// Each encoding, with the facts that hold while r1 carries the crate, and the fact that it lies in a bay.
fn encodings() -> Vec<(&'static str, Domain, Vec<&'static str>, &'static str)> {
    let (lies, lying) = ("(lies ?c ?b)", "(lies crate bay1)");
    let ride = "(forall (?c - crate) (when (has ?r ?c) (and (not (lies ?c ?a)) (lies ?c ?b))))";
    vec![
        ("plain", yard("", &[lies, "(empty ?r)"], &["(has ?r ?c)"], ""), vec!["(has r1 crate)"], lying),
        ("shared", yard("", &["(at ?c ?b)"], &["(at ?c ?r)"], ""), vec!["(at crate r1)"], "(at crate bay1)"),
        (
            "named hand",
            yard("", &[lies, "(open ?r ?h)"], &["(has ?r ?h ?c)"], ""),
            vec!["(has r1 left crate)"],
            lying,
        ),
        (
            "own hand",
            yard("(part ?h ?r) (can-lift ?r ?c)", &[lies, "(open ?h)"], &["(grips ?h ?c)"], ""),
            vec!["(grips left crate)", "(part left r1)", "(part right r2)", "(can-lift r2 crate)"],
            lying,
        ),
        ("rides", yard(lies, &["(loose ?c)"], &["(has ?r ?c)"], ride), vec!["(has r1 crate)", lying], lying),
        (
            "blank",
            yard("", &[lies, "(has ?r nothing)"], &["(has ?r ?c)"], ""),
            vec!["(has r1 crate)", "(has r2 nothing)"],
            lying,
        ),
    ]
}

/// The same domain with the arguments of all atoms reversed.
fn reversed(mut domain: Domain) -> Domain {
    let flip = |atom: &Atom| Atom { args: atom.args.iter().rev().cloned().collect(), ..atom.clone() };
    let condition = |condition: &Condition| {
        condition.map_leaves(true, &|leaf, _| match leaf {
            Condition::Atom(atom) => Condition::Atom(flip(atom)),
            other => other.clone(),
        })
    };
    for action in &mut domain.actions {
        action.precondition = condition(&action.precondition);
        action.effect = action.effect.map(&condition, &|leaf| match leaf {
            Effect::Add(atom) => Effect::Add(flip(atom)),
            Effect::Delete(atom) => Effect::Delete(flip(atom)),
            other => other.clone(),
        });
    }
    domain
}

fn is_robot(name: &Name) -> bool {
    *name == "r1" || *name == "r2"
}

#[test]
fn equivalent_encodings_give_the_same_answers() {
    for (name, domain, aboard, lying) in encodings() {
        for is_reversed in [false, true] {
            let roles = Roles::of(&if is_reversed { reversed(domain.clone()) } else { domain.clone() });
            let fact = |text: &str| -> GroundAtom {
                let mut fact = parse_ground_atom(text).expect("the fact parses");
                if is_reversed {
                    fact.args.reverse();
                }
                fact
            };
            let context = format!("{name}, reversed: {is_reversed}, {roles:?}");
            let (position, lying) = (fact("(at r1 bay2)"), fact(lying));
            let state = BTreeSet::from_iter(aboard.iter().map(|text| fact(text)).chain([position.clone()]));
            let loads = roles.loads(&state, &roles.parts(&state), is_robot);
            let loads = Vec::from_iter(loads.iter().map(|it| (it.carrier.as_str(), it.object.as_str())));
            assert_eq!(loads, [("r1", "crate")], "{context}");
            let placed = roles.lying(&lying, is_robot).expect(&context);
            assert_eq!(
                (placed.object().as_str(), placed.place()[0].as_str()),
                ("crate", "bay1"),
                "{context}"
            );
            assert_eq!(roles.position(&position, is_robot).expect(&context).place()[0], "bay2", "{context}");
            assert_eq!(roles.lying(&position, is_robot), None, "{context}");
            assert_eq!(roles.position(&lying, is_robot), None, "{context}");
            assert_eq!(Vec::from_iter(roles.moves()), [&Name::new("drive")], "{context}");
            let picked =
                ["drive", "load", "unload"].map(|it| roles.handling(&Name::new(it)).map(|it| it.picked));
            assert_eq!(picked, [None, Some(1), Some(0)], "{context}");
            assert_eq!(roles.riding().is_empty(), name != "rides", "{context}");
        }
    }
}

/// The roles of a predicate in a yard where robots drive and sweep, and have these further actions.
fn roles_of(predicate: &str, actions: &str) -> Vec<Role> {
    let sweep =
        "(:action sweep :parameters (?r - robot ?b - bay) :precondition (at ?r ?b) :effect (swept ?b))";
    let roles = Roles::of(&domain(&[&DRIVE.replace("RIDE", ""), sweep, actions].concat()));
    assert!(roles.is_position(&Name::new("at")), "{roles:?}");
    roles.entries_of(&Name::new(predicate)).map(|entry| entry.role.clone()).collect()
}

#[test]
fn a_heading_is_no_position_and_a_lift_is_no_load() {
    let turn = "(:action turn :parameters (?r - robot ?x ?y) :precondition (and (faces ?r ?x) (next ?x ?y))
        :effect (and (not (faces ?r ?x)) (faces ?r ?y)))";
    assert_eq!(roles_of("faces", turn), [Role::RobotState]);
    let lift = "(:action call :parameters (?r - robot ?l - hand ?a ?b - bay) :precondition (and (at ?r ?b) (cab ?l ?a))
          :effect (and (not (cab ?l ?a)) (cab ?l ?b) (booked ?r ?l)))
        (:action ride :parameters (?r - robot ?l - hand ?a ?b - bay) :precondition (and (at ?r ?a) (cab ?l ?a))
          :effect (and (not (cab ?l ?a)) (cab ?l ?b) (not (at ?r ?a)) (at ?r ?b) (not (booked ?r ?l))))";
    assert_eq!(roles_of("cab", lift), [Role::ObjectState]);
    assert_eq!(roles_of("booked", lift), []);
}

#[test]
fn a_passenger_is_a_load_and_a_charger_is_not() {
    let pair = |leaves_at: &str| {
        format!(
            "(:action join :parameters (?r - robot ?c - crate ?b - bay) :precondition (and (at ?r ?b) (from ?c ?b))
               :effect (with ?r ?c))
             (:action part :parameters (?r - robot ?c - crate ?b - bay)
               :precondition (and (at ?r ?b) (with ?r ?c) ({leaves_at} ?c ?b)) :effect (not (with ?r ?c)))"
        )
    };
    assert!(matches!(roles_of("with", &pair("to"))[..], [Role::Carried(_)]));
    assert_eq!(roles_of("with", &pair("from")), []);
    assert!(Roles::of(&domain(&pair("from"))).unknown().contains(&Name::new("with")));
}

#[test]
fn a_tray_on_a_mobile_robot_carries_and_a_shelf_beside_a_fixed_arm_does_not() {
    let stowing = |robot: &str| {
        format!(
            "(:action grip :parameters (?r - robot ?c - crate ?b - bay) :precondition (and (at ?r ?b) (lies ?c ?b))
               :effect (and (not (lies ?c ?b)) (has ?r ?c)))
             (:action stow :parameters (?r - {robot} ?c - crate ?t - hand) :precondition (and (has ?r ?c) (own ?t ?r))
               :effect (and (not (has ?r ?c)) (on ?c ?t)))
             (:action unstow :parameters (?r - {robot} ?c - crate ?t - hand) :precondition (and (on ?c ?t) (own ?t ?r))
               :effect (and (not (on ?c ?t)) (has ?r ?c)))"
        )
    };
    assert!(matches!(roles_of("on", &stowing("robot"))[..], [Role::Carried(_)]));
    assert_eq!(roles_of("on", &stowing("arm")), [Role::Lying]);
    let roles = Roles::of(&domain(&(DRIVE.replace("RIDE", "") + &stowing("robot"))));
    assert_eq!(roles.handling(&Name::new("stow")), None);
}

#[test]
fn a_negation_is_no_place_and_a_dock_is() {
    let tow = "(:action tow :parameters (?r - robot ?c - crate ?a ?b - bay) :precondition (and (at ?r ?a) (lies ?c ?a))
        :effect (and (not (at ?r ?a)) (at ?r ?b) (not (lies ?c ?a)) (lies ?c ?b) (away ?c ?a) (not (away ?c ?b))))";
    assert_eq!((roles_of("lies", tow), roles_of("away", tow)), (vec![Role::Lying], vec![]));
    let build = "(:action build :parameters (?r - robot ?c - crate ?b - bay) :precondition (and (at ?r ?b) (unbuilt ?c ?b))
        :effect (and (not (unbuilt ?c ?b)) (built ?b ?c)))";
    assert_eq!(roles_of("unbuilt", build), []);
    let dock = "(:action dock :parameters (?r - robot ?b - bay) :precondition (at ?r ?b)
          :effect (and (not (at ?r ?b)) (docked ?r ?b)))
        (:action undock :parameters (?r - robot ?b - bay) :precondition (docked ?r ?b)
          :effect (and (not (docked ?r ?b)) (at ?r ?b)))";
    assert_eq!(roles_of("docked", dock), [Role::Position]);
}

#[test]
fn a_move_may_take_two_steps() {
    let actions =
        "(:action depart :parameters (?r - robot ?a ?b - bay) :precondition (and (at ?r ?a) (lane ?a ?b))
          :effect (and (not (at ?r ?a)) (bound-for ?r ?b)))
        (:action arrive :parameters (?r - robot ?b - bay) :precondition (bound-for ?r ?b)
          :effect (and (not (bound-for ?r ?b)) (at ?r ?b)))
        (:action sweep :parameters (?r - robot ?b - bay) :precondition (at ?r ?b) :effect (swept ?b))";
    let roles = Roles::of(&domain(actions));
    assert!(["at", "bound-for"].iter().all(|name| roles.is_position(&Name::new(name))), "{roles:?}");
    assert_eq!(Vec::from_iter(roles.moves().iter().map(Name::as_str)), ["arrive", "depart"]);
}
