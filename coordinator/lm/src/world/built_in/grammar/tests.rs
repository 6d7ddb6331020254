//! The grammar's own examples, and the round trips between missions and English.

use std::collections::BTreeSet;
use std::time::Duration;

use lamma_domains::seed::Seed;
use lamma_pddl::ast::{Comparison, Condition, Decimal, FunctionTerm, GroundAtom, Init, NumericExpr, Term};
use lamma_pddl::{Name, Objects, Source, parse_domain, parse_problem};
use lamma_tiers::{Tier, in_both_tiers};

use super::chart::{Chart, Edge, Input};
use super::rules::ENGLISH;
use super::samples::any_of;
use super::sentence::Sentence;
use super::tree::{Cost, Node};
use super::world::World;
use super::{Heard, is_same, read, read_back, samples, sorts};
use crate::world::forbidden::Forbidden;
use crate::world::meaning::{Meaning, Step, Wanted, WorldRequest};
use crate::world::vocabulary::Vocabulary;
use crate::world::words::Word;

fn load(name: &str) -> (Vocabulary, BTreeSet<GroundAtom>) {
    let text = |file| {
        std::fs::read_to_string(format!("{}/tests/data/worlds/{name}/{file}", env!("CARGO_MANIFEST_DIR")))
            .unwrap()
    };
    world_of(&text("domain.pddl"), &text("problem.pddl"))
}

fn world_of(pddl: &str, problem: &str) -> (Vocabulary, BTreeSet<GroundAtom>) {
    let domain = parse_domain(&Source::new("domain", pddl)).unwrap().value;
    let problem = parse_problem(&Source::new("problem", problem)).unwrap().value;
    let mut facts = BTreeSet::new();
    let mut values = Vec::new();
    for init in problem.init {
        match init {
            Init::Fact(fact) => facts.extend([fact]),
            Init::Value(term, value) => values.push((term, value.value())),
        }
    }
    let objects = Objects::new(&domain.types, &problem.objects);
    let is_robot = |it: &&Name| {
        objects.types[*it].contains(&Name::new("robot"))
            || facts.contains(&GroundAtom::new("robot", [(*it).clone()]))
    };
    let robots = Vec::from_iter(objects.types.keys().filter(is_robot).cloned());
    let vocabulary = Vocabulary::new(&domain, &problem.objects, &robots).with_comments(pddl);
    (vocabulary.with_values(values.into_iter().collect()), facts)
}

/// A sentence whose phrases need not mean anything, and whether it is taken as said in the household.
struct Unrated<'a>(&'a Sentence<'a>, bool);

impl Input for Unrated<'_> {
    fn tokens(&self) -> &[Word] {
        self.0.tokens()
    }

    fn terminal(&self, name: &'static str, at: usize) -> Vec<Edge> {
        if name == "household" && self.1 || name == "listed" {
            vec![Edge::new(at, 0, Vec::new())]
        } else {
            self.0.terminal(name, at)
        }
    }

    fn rated_as(&self, _: &str) -> Option<&'static str> {
        None
    }

    fn rate(&self, _: &std::rc::Rc<Node>) -> Option<Cost> {
        Some(0)
    }
}

#[test]
fn each_line_of_the_grammar_parses_its_example() {
    let (vocabulary, facts) = load("brewery");
    let world = World::new(&vocabulary, &facts);
    let mut failed = Vec::new();
    for category in &ENGLISH.categories {
        assert!(!category.lines.is_empty(), "{} has no line", category.name);
        for line in &category.lines {
            let text = line.example.replace(" | ", " ");
            let own = line.example.split(" | ").next().unwrap();
            let sentence = Sentence::whole(&world, &text);
            let end = Sentence::whole(&world, own).tokens.len();
            let parses = |input: Unrated<'_>| {
                Chart::new(&ENGLISH, &input).edges_from(&line.pattern, 0).iter().any(|it| it.end == end)
            };
            if !parses(Unrated(&sentence, false)) && !parses(Unrated(&sentence, true)) {
                failed.push(format!("{}: {}", category.name, line.example));
            }
        }
    }
    assert!(failed.is_empty(), "{failed:#?}");
}

fn random_comparison(world: &World<'_>, random: &mut Seed) -> Option<Condition> {
    let function = any_of(&world.vocabulary.domain.functions, random)?;
    let term = FunctionTerm { args: world.random_terms(&function.params, random)?, function: function.name };
    let by = any_of(
        &[Comparison::Less, Comparison::LessEqual, Comparison::Equal, Comparison::GreaterEqual],
        random,
    )?;
    let value = Decimal((random.below(400) as f64 / 4.0 - 5.0).to_string());
    Some(Condition::Compare(by, NumericExpr::Function(term), NumericExpr::Number(value)))
}

fn random_condition(world: &World<'_>, random: &mut Seed) -> Condition {
    let found = match random.below(10) {
        0 => Some(Condition::Or(vec![random_condition(world, random), random_condition(world, random)])),
        1 | 2 => random_comparison(world, random),
        _ => world.random_goal(random),
    };
    found.unwrap_or_else(|| random_condition(world, random))
}

fn random_mission(world: &World<'_>, random: &mut Seed) -> Meaning {
    let mut mission = Meaning::default();
    for at in 0..1 + random.below(4) {
        let robots = Vec::from_iter(world.robots().into_iter().filter(|_| random.below(8) == 0));
        let after = Vec::from_iter((0..at).filter(|_| random.below(3) == 0));
        let deadline = (random.below(5) == 0).then(|| random.below(90) as f64 / 2.0);
        let wanted = Wanted { robots: &robots, after: &after, deadline, ..Wanted::default() };
        mission
            .steps
            .push(Step { lasting: random.below(8) > 0, ..wanted.step(random_condition(world, random)) });
    }
    for _ in 0..random.below(3) {
        let action = any_of(&world.vocabulary.domain.actions, random).unwrap();
        let terms = world.random_terms(&action.params, random).unwrap_or_default();
        let arg = |term| {
            if let (Term::Constant(object), 0) = (term, random.below(3)) { Some(object) } else { None }
        };
        let args = Vec::from_iter(terms.into_iter().map(arg));
        mission
            .forbidden
            .extend((args.len() == action.params.len()).then_some(Forbidden::new(action.name, args)));
    }
    mission.invariants.extend((random.below(4) == 0).then(|| random_condition(world, random)));
    mission
}

in_both_tiers!(the_read_back_of_a_mission_is_read_as_that_mission);
fn the_read_back_of_a_mission_is_read_as_that_mission(tier: Tier) {
    let cases = std::env::var("PROPTEST_CASES").map_or(tier.pick(1, 25), |cases| cases.parse().unwrap());
    for name in ["brewery", "farm", "observatory", "recycling"] {
        let (vocabulary, facts) = load(name);
        let typed = sorts::typed(&vocabulary, &facts);
        let world = World::new(&typed, &facts);
        for seed in 0..cases {
            let mission = random_mission(&world, &mut Seed::from(seed));
            let instruction = &read_back(&mission, &vocabulary, &facts);
            let request = WorldRequest {
                vocabulary: &vocabulary,
                facts: &facts,
                instruction,
                assume: false,
                deadline: Duration::ZERO,
            };
            let heard = read(&request);
            assert!(
                matches!(&heard, Heard::Sure(read) if is_same(read, &mission)),
                "{name} {seed}: {instruction}\n{mission:?}\n{heard:?}"
            );
        }
    }
}

#[test]
fn read_backs_are_plain_english() {
    let (vocabulary, facts) = load("brewery");
    let world = World::new(&vocabulary, &facts);
    for (said, back) in [
        ("keg 1 -> hall, then label it", "Bring keg1 to hall. Then label keg1."),
        (
            "bo should seal keg 3 within 4 steps, and nobody enters the yard",
            "Seal keg3 with bo within 4 steps. Do not enter yard.",
        ),
        ("bo must not enter the yard", "Make sure bo does not enter yard."),
        ("send the nearest porter to the taproom", "Send any porter to taproom."),
        ("keg 1 to the hall or the taproom", "Bring keg1 to hall or taproom."),
        ("patrol the taproom and cellar 1", "Go to taproom. Then go to cellar1."),
        ("if keg 1 is not sealed, label keg 3", "Do nothing."),
        ("fill vat 1 to 40 without ada", "vat1 level must be at least 40. Do not use ada."),
    ] {
        assert_eq!(read_back(&world.sure(said).expect(said), &vocabulary, &facts), back);
    }
}

#[test]
fn a_name_in_any_script_is_read_back_where_it_was_said() {
    let (vocabulary, facts) = load("brewery");
    let names = [("hall", "Зал"), ("taproom", "酒吧1"), ("cellar1", "Kühlkeller")];
    let names = names.map(|(object, name)| (object.to_owned(), vec![name.to_owned()]));
    let vocabulary = vocabulary.with_names(&names.into()).unwrap();
    let world = World::new(&vocabulary, &facts);
    for (said, back) in [
        ("keg 1 to зал, then to 酒吧1", "Bring keg1 to Зал. Then bring keg1 to 酒吧1."),
        ("keg 1 to the Kühlkeller", "Bring keg1 to Kühlkeller."),
        ("keg 1 to the hall", "Bring keg1 to hall."),
    ] {
        assert_eq!(read_back(&world.sure(said).expect(said), &vocabulary, &facts), back);
    }
}

#[test]
fn a_deadline_is_read_back_in_the_units_of_a_clock() {
    let (vocabulary, facts) = load("brewery");
    let vocabulary = vocabulary.at_start(Some(Duration::from_millis(2500)));
    let world = World::new(&vocabulary, &facts);
    for (said, back) in
        [("18 s", "18 seconds"), ("120 s", "2 minutes"), ("a minute and a half", "90 seconds")]
    {
        let mission = world.sure(&format!("seal keg 3 within {said}")).expect(said);
        assert_eq!(read_back(&mission, &vocabulary, &facts), format!("Seal keg3 within {back}."));
    }
}

#[test]
fn a_correction_is_told_from_an_addition() {
    for said in ["Actually, keg 2 to the hall", "oh, no wait, seal keg 2", "seal keg 2 instead"] {
        assert!(super::is_correction(said), "{said}");
    }
    for said in [
        "Actually, seal keg 2 too",
        "Sorry, and keg 2",
        "seal keg 2 instead of keg 1",
        "seal keg 2, sorry, 3",
    ] {
        assert!(!super::is_correction(said), "{said}");
    }
}

#[test]
fn a_robot_that_must_not_be_where_it_is_has_to_leave() {
    let (vocabulary, facts) = world_of(
        "(define (domain ward) (:requirements :typing) (:types robot room - object porter cleaner - robot)
           (:predicates (in ?r - robot ?p - room))
           (:action drive :parameters (?r - robot ?a ?b - room) :precondition (in ?r ?a)
             :effect (and (not (in ?r ?a)) (in ?r ?b))))",
        "(define (problem day) (:domain ward) (:objects p1 p2 - porter c1 - cleaner hall lab store - room)
           (:init (in p1 hall) (in p2 lab) (in c1 lab)) (:goal (and)))",
    );
    for vocabulary in [vocabulary.clone(), vocabulary.for_rule()] {
        let world = World::new(&vocabulary, &facts);
        for (said, bans) in [
            ("p1 must not be in the hall", 0),
            ("p1 should never be in the hall", 0),
            ("p1 may not be in the hall", 0),
            ("porters must not be in the hall", 1),
            ("robots must not be in the hall", 2),
            ("no robot may be in the hall", 2),
        ] {
            let mission = world.sure(said).expect(said);
            let goals = Vec::from_iter(mission.steps.iter().map(|step| step.goal.to_string()));
            assert_eq!(goals, ["(not (in p1 hall))"], "{said}");
            assert_eq!(mission.forbidden.len(), bans, "{said}");
        }
        for said in
            ["p1 must not be in the lab", "p1 must not enter the hall", "no robot may be in the store"]
        {
            let mission = world.sure(said).expect(said);
            assert_eq!((mission.steps.len(), mission.forbidden.len()), (0, 1), "{said}");
        }
        let mission = world.sure("p1 must not be in the hall").unwrap();
        assert_eq!(read_back(&mission, &vocabulary, &facts), "p1 must not be in hall.");
    }
}

#[test]
fn a_thing_is_read_back_before_its_place_whatever_the_order_of_the_parameters() {
    let (plain, facts) = world_of(
        "(define (domain yard) (:requirements :typing :durative-actions) (:types robot box place)
           (:predicates (at ?r - robot ?p - place) (stored ?p - place ?b - box) (loaded ?r - robot ?b - box))
           (:action move :parameters (?r - robot ?a ?b - place) :precondition (at ?r ?a)
             :effect (and (not (at ?r ?a)) (at ?r ?b)))
           (:action lift :parameters (?r - robot ?b - box ?p - place) :precondition (and (at ?r ?p) (stored ?p ?b))
             :effect (and (not (stored ?p ?b)) (loaded ?r ?b)))
           (:durative-action lower :parameters (?r - robot ?p - place ?b - box) :duration (= ?duration 1)
             :condition (and (over all (at ?r ?p)) (at start (loaded ?r ?b)))
             :effect (and (at start (not (loaded ?r ?b))) (at end (stored ?p ?b)))))",
        "(define (problem site) (:domain yard) (:objects c1 c2 - robot b1 b2 - box p0 p1 p5 - place)
           (:init (at c1 p0) (at c2 p0) (stored p0 b1) (stored p1 b2)) (:goal (and)))",
    );
    let phrases = [("stored".to_owned(), vec!["bring {1} to {0}".to_owned()])].into();
    for vocabulary in [plain.clone().with_phrases(&phrases).unwrap(), plain] {
        let world = World::new(&vocabulary, &facts);
        for (said, back) in [
            ("Bring b2 to p5", "Bring b2 to p5."),
            ("Bring the box in p1 to p5", "Bring b2 to p5."),
            ("Do not bring b2 to p5", "Do not bring b2 to p5."),
        ] {
            assert_eq!(read_back(&world.sure(said).expect(said), &vocabulary, &facts), back);
        }
    }
}

#[test]
#[ignore = "long"]
fn generated_sentences_are_many_and_depend_on_the_seed_alone() {
    let (vocabulary, facts) = load("farm");
    let texts =
        |seed| Vec::from_iter(samples(&vocabulary, &facts, seed, 20).into_iter().map(|(text, _)| text));
    let first = texts(1);
    assert!(BTreeSet::from_iter(&first).len() >= 18, "{first:?}");
    assert_eq!(first, texts(1));
    assert_ne!(first, texts(2));
}
