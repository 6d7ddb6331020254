//! A prohibition forbids what it says, no less and no more, or lamma asks. The sentences are model-written.

use lamma_domains::seed::Seed;
use lamma_tiers::{Tier, in_both_tiers};
use serde_json::{Value, json};

use super::{generate, run, site, steps};
use crate::endpoint::model;
use crate::team::Team;
use crate::tools::output;

/// The short way from the store to the lab leads through the ward, and the long one through the yard.
const CLINIC: &str = r#"
lanes = [["store", "ward", "lab"], ["store", "yard", "lab"]]
[places]
store = [0, 0]
ward = [10, 0]
lab = [20, 0]
yard = [10, 30]
[kinds]
cart = { payload = 5 }
[jobs]
"carry acid" = { from = "store", to = "lab" }
"carry linen" = { from = "ward", to = "lab" }
[robots]
otto = { kind = "cart", at = "store" }
"#;
const GRAMMAR: &str = include_str!("../../../../../coordinator/lm/src/world/built_in/grammar/english.txt");
const LEXICON: &str = include_str!("../../../../../coordinator/lm/src/world/lexicon.txt");

/// What a preposition says of the ward.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Relation {
    Through,
    Inside,
    To,
    From,
    /// No step of the site stands in such a relation to a place.
    Other,
}

const PREPOSITIONS: [(Relation, &str); 5] = [
    (Relation::Through, "through, via, thru, across, by way of, passing through, going through, stopping at"),
    (Relation::Inside, "in, into, inside, inside of, at, on, within, upon, atop, over, aboard, on top of"),
    (Relation::To, "to, onto, over to, straight to, right to, back to, up to, down to, along to, as far as"),
    (Relation::From, "from, out of, off, away from"),
    (
        Relation::Other,
        "near, by, close to, next to, beside, adjacent to, alongside, next door to, round, around, toward, \
         towards, for, of, with, together with, using",
    ),
];

/// The verbs that say where something comes to rest.
const RESTING: &str = "put place drop set park store stow leave lay hang deposit stack position station stash plonk stick \
    tuck dump berth moor land dock load unload offload shelve rack file insert pile pack deliver serve supply provide give \
    hand finish end call stop stand sit wait report meet";

/// The steps at the ward that a sentence forbids.
#[derive(Clone, Copy, Debug)]
enum Banned {
    Entering,
    Leaving,
    PickingUp,
    PuttingDown,
}

/// What "do not VERB [the LOAD] PREPOSITION the ward" forbids. `None` if lamma must ask.
fn reading(verb: &str, has_load: bool, preposition: &str, relation: Relation) -> Option<Banned> {
    let rests = RESTING.split(' ').any(|it| it == verb);
    Some(match relation {
        Relation::Other => return None,
        Relation::Inside if verb == "load" && preposition != "into" => Banned::PickingUp,
        Relation::From if has_load || verb == "load" => Banned::PickingUp,
        Relation::From => Banned::Leaving,
        Relation::Through if rests => return None,
        Relation::Inside | Relation::To if rests => Banned::PuttingDown,
        Relation::To if has_load => Banned::PuttingDown,
        Relation::Through | Relation::Inside | Relation::To => Banned::Entering,
    })
}

/// Whether none of the steps is banned. With a load, only those count that handle or carry it.
fn obeys(steps: &[String], banned: Banned, load: Option<&str>) -> bool {
    let mut is_loaded = false;
    steps.iter().all(|step| {
        let words = Vec::from_iter(step.split(' '));
        let is_it = |item: &str| load.is_none_or(|load| load == item);
        if load == Some(words[2]) {
            is_loaded = words[0] == "pick-up";
        }
        match (banned, &words[..]) {
            (Banned::Entering, ["drive", _, _, "ward"]) => load.is_some() && !is_loaded,
            (Banned::Leaving, ["drive", _, "ward", _]) => false,
            (Banned::PickingUp, ["pick-up", _, item, "ward"]) => !is_it(item),
            (Banned::PuttingDown, ["put-down", _, item, "ward"]) => !is_it(item),
            _ => true,
        }
    })
}

fn lines_of<'a>(file: &'a str, names: &'a [&str]) -> impl Iterator<Item = &'a str> {
    file.lines().filter_map(|line| line.split_once(" = ")).filter(|it| names.contains(&it.0)).map(|it| it.1)
}

#[test]
fn each_preposition_of_the_grammar_has_a_reading_in_the_property() {
    let known = Vec::from_iter(PREPOSITIONS.iter().flat_map(|(_, all)| all.split([' ', ','])));
    for line in lines_of(GRAMMAR, &["Oblique", "To"]) {
        let tokens = line.split(" ;").next().unwrap().split([' ', '/', '(', ')', '?', '|', '&', '!']);
        let mut words = tokens.filter(|it| !it.is_empty() && it.chars().all(|c| c.is_ascii_lowercase()));
        let is_no_preposition =
            |word: &str| ["and", "home", "it", "them", "there", "everywhere", "anywhere"].contains(&word);
        assert_eq!(words.find(|word| !known.contains(word) && !is_no_preposition(word)), None, "{line}");
    }
}

in_both_tiers!(the_executed_steps_obey_a_prohibition_or_lamma_asks);
fn the_executed_steps_obey_a_prohibition_or_lamma_asks(tier: Tier) {
    let folder = site("prohibitions-property", CLINIC);
    let missions = [("acid", "lab"), ("acid", "ward"), ("linen", "lab")].map(|(load, place)| {
        let command = format!("Bring the {load} to the {place}");
        let free = steps(&run(&folder, &command, &[]).1);
        (load, command, free)
    });
    let verbs = Vec::from_iter(lines_of(LEXICON, &["move", "halt"]).flat_map(|line| line.split(' ')));
    let common = ["carry", "bring", "take", "move", "put", "drive", "go", "load", "unload"];
    let prepositions = PREPOSITIONS.iter().flat_map(|(it, all)| all.split(", ").map(move |word| (word, *it)));
    let prepositions = Vec::from_iter(prepositions);
    let (mut wrong, mut acted) = (Vec::new(), 0);
    // Each verb is used with a drawn preposition, and each preposition with a drawn common verb.
    let rounds = std::env::var("PROPTEST_CASES").map_or(1, |rounds| rounds.parse().unwrap());
    for case in 0..tier.pick(8, verbs.len() + rounds * prepositions.len()) {
        let seed = &mut Seed::from(case as u64);
        let (verb, (preposition, relation)) = match case.checked_sub(rounds * prepositions.len()) {
            None => (common[seed.below(common.len())], prepositions[case % prepositions.len()]),
            Some(at) => (verbs[at], prepositions[seed.below(prepositions.len())]),
        };
        let (load, command, free) = &missions[seed.below(missions.len())];
        let load = (seed.below(3) > 0).then_some(*load);
        let object = load.map(|load| format!("the {load} ")).unwrap_or_default();
        let opening = ["Do not", "Never", "otto must not", "No robot may"][seed.below(4)];
        let said = format!("{command}. {opening} {verb} {object}{preposition} the ward");
        let (code, result) = run(&folder, &said, &[]);
        let taken = if code == 0 { steps(&result) } else { Vec::new() };
        let is_right = code == 12
            || reading(verb, load.is_some(), preposition, relation).is_some_and(|banned| {
                let is_no_more = !obeys(free, banned, load) || taken == *free;
                [0, 10, 11].contains(&code) && obeys(&taken, banned, load) && is_no_more
            });
        acted += usize::from(code != 12);
        if !is_right {
            wrong.push(format!("{said}: {code} {} {taken:?}", result["understood"]["read_back"]));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(acted >= tier.pick(3, 30), "only {acted} sentences were acted on");
}

#[test]
fn a_load_takes_the_long_way_round_a_forbidden_place() {
    let folder = site("load-passage", CLINIC);
    let (code, result) = run(&folder, "Bring the acid to the lab, but do not carry it through the ward", &[]);
    assert_eq!(code, 0, "{result}");
    assert_eq!(result["understood"]["read_back"], "Bring acid to lab. Do not carry acid through ward.");
    assert_eq!(steps(&result)[1..3], ["drive otto store yard", "drive otto yard lab"]);

    let team = Team::up(&folder, &["--world", "w"]);
    team.ok(&["rule", "add", "Never carry the acid through the ward"]);
    assert_eq!(team.achieve("(item-at acid lab)")["state"], "done");
    let record = std::fs::read_to_string(folder.0.join("run/record.jsonl")).unwrap();
    assert!(record.contains(r#""yard","lab""#) && !record.contains(r#""store","ward""#), "{record}");
    assert_eq!(team.achieve("(item-at linen lab)")["state"], "done");
}

#[test]
#[ignore = "long"]
fn a_rule_about_any_load_covers_one_that_is_added() {
    let folder = site("any-load", &CLINIC.replace(r#"from = "ward""#, r#"from = "yard""#));
    let team = Team::up(&folder, &["--world", "w"]);
    team.ok(&["rule", "add", "Never carry anything through the ward"]);
    team.ok(&["add", "soap", "item", "(item-at soap store)", "(= (weight soap) 1)"]);
    assert_eq!(team.achieve("(item-at soap ward)")["state"], "blocked");
    assert_eq!(team.achieve("(robot-at otto ward)")["state"], "done");
}

#[test]
fn a_rule_about_work_at_a_place_or_about_a_pair_lets_one_robot_in() {
    let folder = site("narrow-rules", &format!("{CLINIC}pia = {{ kind = \"cart\", at = \"store\" }}"));
    let team = Team::up(&folder, &["--world", "w"]);
    let forbids = |text: &str| team.ok(&["rule", "add", text])["forbids"].take();
    assert_eq!(forbids("Do not unload at the ward"), json!(["(put-down * * ward)", "(set-down * * ward)"]));
    assert_eq!(forbids("Do not load in the ward"), json!(["(pick-up * * ward)"]));
    forbids("otto and pia must never both be in the ward");
    assert!(team.refused(&["rule", "add", "Do not park in the ward"]).contains("passing through"));
    assert_eq!(team.achieve("(robot-at otto ward)")["state"], "done");
    assert_eq!(team.achieve("(and (robot-at otto ward) (robot-at pia ward))")["state"], "blocked");
}

#[test]
fn a_chat_model_does_not_make_a_passage_a_mere_destination() {
    let folder = site("chat-passage", CLINIC);
    let never = json!([{"facts": [{"pddl": "(item-at acid ward)"}]}]);
    let answer =
        json!({"steps": [{"text": "acid", "goal": [{"pddl": "(item-at acid lab)"}]}], "never": never});
    let url = model(move |_, _| answer.to_string());
    let ask = |said: &str| run(&folder, said, &["--lm-url", &url, "--lm-model", "tiny"]);
    let (code, result) = ask("Bring the acid to the lab, but do not carry it through the ward");
    assert!(code == 0 && obeys(&steps(&result), Banned::Entering, Some("acid")), "{result}");
    let (code, result) = ask("Bring the acid to the lab, but never schlep the acid through the ward");
    assert!(code == 12 && result["reason"].as_str().unwrap().contains("only work at ward"), "{result}");
}

const PIT: &str = r#"
lanes = [["yard", "hall", "pit"]]
[places]
yard = [0, 0]
hall = [10, 0]
pit = [20, 0]
[kinds]
rover = { skills = ["inspect"] }
drone = { flies = true, speed = 5, skills = ["inspect"] }
[jobs]
"inspect pump" = { at = "pit", takes = 5 }
[robots]
ada = { kind = "rover", at = "yard" }
"#;
const DRONE: &str = r#"dee = { kind = "drone", at = "yard" }"#;

fn forbidden(rules: &Value) -> &Value {
    &rules["rules"][0]["forbids"]
}

#[test]
fn a_rule_covers_an_action_that_is_added_later() {
    let folder = site("later-action", PIT);
    Team::up(&folder, &["--world", "w"]).ok(&["rule", "add", "No robot may enter the pit"]);
    generate(&folder, &format!("{PIT}{DRONE}"));
    let team = Team::resume(&folder, "run");
    assert_eq!(*forbidden(&team.ok(&["rule", "list"])), json!(["(drive * * pit)", "(fly * * pit)"]));
    let mission = team.achieve("(inspected pump)");
    assert!(mission["state"] == "blocked" && mission["steps"] == 0, "{mission}");
}

#[test]
#[ignore = "long"]
fn an_edit_is_refused_if_a_rule_may_or_may_not_cover_its_action() {
    let folder = site("unclear-action", PIT);
    Team::up(&folder, &["--world", "w"]).ok(&["rule", "add", "Do not drive into the pit", "--id", "pit"]);
    generate(&folder, &format!("{PIT}{DRONE}"));
    let out = output(&folder, &["up", "--run-dir", "run"]);
    let _team = Team::at(&folder, "run");
    let refusal = String::from_utf8_lossy(&out.stderr);
    assert!(
        out.status.code() == Some(20) && refusal.contains("(fly)") && refusal.contains("rule pit"),
        "{out:?}"
    );
}
