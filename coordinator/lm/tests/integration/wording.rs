//! A chat model's goals against the words of the instruction. Sentences and answers are model-written.

use lamma_lm::{LanguageModel, Setting};
use serde_json::json;

use crate::completeness::model;
use crate::worlds::World;

/// What is doubted in an answer with these goals, without the grammar's help.
fn doubts(world: &World, said: &str, goals: &str) -> Vec<String> {
    let mut model = model(json!({"steps": [{"text": said, "goal": Vec::from_iter(goals.split("; "))}]}));
    model.adjust(Setting::WithoutSecondReader);
    let mut notes = world.ask(&mut model, said, true).expect(said).assumptions;
    notes
        .retain(|note| note.text.contains("does not ask for") || note.text.contains("nothing in this world"));
    notes.into_iter().map(String::from).collect()
}

fn warehouse() -> World {
    World::in_folder("../../tests/chat/cases/worlds/warehouse")
}

#[test]
#[ignore = "long"]
fn what_the_world_lacks_is_not_replaced_or_dropped() {
    let world = warehouse();
    let cases = [
        ("Bring the piano to bay 3", "tote-at tote1 bay3"),
        ("Bring the piano to bay 3", "tote-at any tote bay3"),
        ("r2, bring the piano to bay 3", "robot-at r2 bay3"),
        ("The piano has to go to bay 3", "robot-at r1 bay3"),
        ("Piano to bay 3", "tote-at tote3 bay3"),
        ("Bring the heavy piano to bay 3", "tote-at tote4 bay3"),
        ("Bring champagne from bay 9 to bay 3", "tote-at tote3 bay3"),
        ("The nearest piano goes to bay 3", "tote-at tote1 bay3"),
        ("Bring two pianos to bay 3", "tote-at tote2 bay3"),
        ("Bring piano 2 to bay 3", "tote-at tote2 bay3"),
        ("Bring tote 1 and the piano to bay 3", "tote-at tote1 bay3"),
        ("Bring tote 1 to bay 3 and feed the cat", "tote-at tote1 bay3"),
        ("Bring tote 1 to the roof", "tote-at tote1 bay16"),
        ("Bring all totes to Berlin", "tote-at all tote bay1"),
        ("Bring tote 9 to bay 9", "tote-at tote1 bay9"),
        ("Bring totes 1 and 77 to bay 3", "tote-at tote1 bay3"),
        ("Bring tote 1 to bay 3 and avoid bay 40", "tote-at tote1 bay3"),
        ("Bring the red tote to bay 3", "tote-at tote1 bay3"),
        ("Bring all red totes to bay 3", "tote-at all tote bay3"),
        ("Bring the tote to bay 3", "tote-at tote1 bay3"),
        ("Bring tote 1 to bay 3 if it starts snowing", "tote-at tote1 bay3"),
        ("Paint tote 1", "tote-at tote1 bay10"),
        ("Bring das Klavier nach Bucht 3", "tote-at tote3 bay3"),
        ("Bring Kiste 77 nach Bucht 9", "tote-at tote1 bay9"),
    ];
    let bent =
        Vec::from_iter(cases.into_iter().filter(|(said, goals)| doubts(&world, said, goals).is_empty()));
    assert_eq!(bent, []);
}

#[test]
#[ignore = "long"]
fn objects_may_be_described_implied_or_numbered_in_another_language() {
    let world = warehouse();
    let cases = [
        ("Schlep ye olde tote 3 to bay 2, the boss is fuming", "tote-at tote3 bay2"),
        ("We need the heavy one over at bay 6", "tote-at tote4 bay6"),
        ("Totes 1 and 2 should trade places", "tote-at tote1 bay6; tote-at tote2 bay10"),
        ("Lug tote 1 to bay 3 when you get a chance", "tote-at tote1 bay3"),
        ("Tote 1 to the far end", "tote-at tote1 bay16"),
        ("The second one over yonder", "tote-at tote2 bay16"),
        ("Swap tote 1 and tote 2", "tote-at tote1 bay6; tote-at tote2 bay10"),
        ("Clear bay 9 out to bay 13", "tote-at tote3 bay13; tote-at tote6 bay13"),
        ("Whisk a couple of totes off to bay 3", "tote-at tote1 bay3; tote-at tote5 bay3"),
        ("Lug the tote nearest to r2 to bay 3", "tote-at tote7 bay3"),
        ("Lug everything to bay 3 within 90 steps", "tote-at all tote bay3"),
        ("Somebody scoot to bay 3", "robot-at any robot bay3"),
        ("Scoot to bay 3", "robot-at r1 bay3"),
        ("Bring Kiste 2 nach Bucht 2", "tote-at tote2 bay2"),
        ("Lleva todas las cajas a la zona 5", "tote-at all tote bay5"),
    ];
    let doubted = Vec::from_iter(cases.into_iter().flat_map(|(said, goals)| doubts(&world, said, goals)));
    assert_eq!(doubted, [""; 0]);
}

#[test]
fn the_grammars_agreement_waives_nothing_for_a_model_that_is_scored() {
    let (world, said) = (warehouse(), "Move tote 1 from bay 10 to bay 3");
    let mut model = model(json!({"steps": [{"text": said, "goal": ["tote-at tote1 bay3"]}]}));
    assert!(world.ask(&mut model, said, false).is_ok());
    model.adjust(Setting::WithoutSecondReader);
    assert!(world.ask(&mut model, said, false).expect_err(said).contains("names bay10"));
}
