//! From household instructions to PDDL sub-goals, by the built-in model and by a scripted chat model.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_lm::Profile;
use lamma_lm::chat::{Reply, Transport, TransportError};
use lamma_lm::{ChatModel, LanguageModel, Offline, Prompts};
use lamma_machine::household::decompose::interpret_in_household;
use lamma_pddl::ast::Condition;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use serde_json::{Value, json};

fn understand(
    model: &mut dyn LanguageModel,
    scene: u32,
    text: &str,
    assume: bool,
) -> Result<MissionSpec, String> {
    let team = ["robot1", "robot2"].map(|name| lamma_domains::robots::find(name).expect("a robot").clone());
    let world = lamma_domains::setup(&format!("FloorPlan{scene}"), &team, None, 0).expect("a scene");
    let instruction = Instruction { text: text.into(), assume, deadline: Duration::from_secs(20) };
    let (facts, never) = (world.facts().cloned().collect(), AtomicBool::new(false));
    match interpret_in_household(model, &world, &facts, &instruction, false, &never).into_understood() {
        Understood::Yes(understanding) => Ok(understanding),
        Understood::Ask(asked) => Err(asked.question),
        Understood::NoAnswer(why) | Understood::Failed(why) => Err(why),
    }
}

fn read(scene: u32, text: &str, assume: bool) -> Result<MissionSpec, String> {
    understand(&mut Offline::new().expect("it is built in"), scene, text, assume)
}

/// `~` marks an intermediate goal, and `then` one that waits for the one before it.
fn shown(answer: Result<MissionSpec, String>) -> String {
    let goal = |(at, s): (usize, &lamma_planning::mission::understand::Subgoal)| {
        let mut goal = s.goal.clone();
        if let Condition::And(parts) = &mut goal {
            // That two named objects differ goes without saying.
            parts.retain(|part| !part.to_string().starts_with("(not (= "));
        }
        let then = if s.after.iter().any(|earlier| earlier + 1 == at) { "then " } else { "" };
        format!("{then}{}{}{}", s.meant_for.concat(), if s.lasting { "" } else { "~" }, goal)
    };
    answer.map_or_else(
        |question| question,
        |u| u.subgoals.iter().enumerate().map(goal).collect::<Vec<_>>().join(" "),
    )
}

#[test]
#[ignore = "long"]
fn goals_are_about_the_objects_that_were_named() {
    let cases = [
        (6, "Open Drawer_2", "(open Drawer_2)"),
        (6, "I'd like drawer number 2 pulled open", "(open Drawer_2)"),
        (6, "open cabinets 2 and 4", "(and (open Cabinet_2) (open Cabinet_4))"),
        (6, "open cabinet 5 and put the mug in cabinet 7", "(open Cabinet_5) (in Mug_1 Cabinet_7)"),
        (
            6,
            "stash the mug in cabinet 7 and the cup in cabinet 2",
            "(in Mug_1 Cabinet_7) (in Cup_1 Cabinet_2)",
        ),
        (
            209,
            "Put one vase on the coffee table and the other on the floor",
            "(in Vase_1 CoffeeTable_1) (in Vase_2 Floor_1)",
        ),
        (6, "If the fridge is closed, switch off the light", "(not (toggled LightSwitch_1))"),
        (6, "If the fridge is open, slice the apple, otherwise slice the bread", "(sliced Bread_1)"),
        (6, "if the toaster is off turn it on", "(toggled Toaster_1)"),
        (6, "Close the fridge if it's open", "(not (open Fridge_1))"),
        (6, "Make the plate dirty and toggle on the toaster", "(dirty Plate_1) (toggled Toaster_1)"),
        (
            6,
            "Prepare a snack by placing the apple and the tomato on the plate",
            "(and (in Apple_1 Plate_1) (in Tomato_1 Plate_1))",
        ),
        (6, "robot2, go to the fridge", "robot2(at robot2 Fridge_1)"),
        (6, "Slice the apple after you open the fridge", "(open Fridge_1) then (sliced Apple_1)"),
    ];
    let got = cases.map(|(scene, said, wanted)| (said, shown(read(scene, said, false)), wanted));
    assert_eq!(got.iter().filter(|(_, got, wanted)| got != wanted).collect::<Vec<_>>(), Vec::<&_>::new());
}

#[test]
#[ignore = "long"]
fn what_leads_to_no_goal_is_asked_about_or_listed_as_ignored() {
    for (scene, said, gap, rest) in [
        (
            6,
            "Put the apple and the banana in the fridge",
            "there is no banana",
            Some("(in Apple_1 Fridge_1)"),
        ),
        (6, "Slice the tomato and mop the floor", "\"mop the floor\"", Some("(sliced Tomato_1)")),
        (
            401,
            "open the shower curtain and fold the towel",
            "\"fold the towel\"",
            Some("(open ShowerCurtain_1)"),
        ),
        (201, "put my reading glasses and the book on the sofa", "glasses", Some("(in Book_1 Sofa_1)")),
        (6, "Slice the tomato and open drawer 40", "there is no drawer 40", Some("(sliced Tomato_1)")),
        (6, "Slice the tomato. If it rains, open the fridge.", "cannot check", Some("(sliced Tomato_1)")),
        (6, "If the fridge is open, switch off the light", "not so now", None),
        (6, "Is the fridge open?", "Fridge_1 is closed", None),
        (303, "Put one pillow on the bed and the other on the desk", "only 1", Some("(in Pillow_1 Bed_1)")),
    ] {
        let question = read(scene, said, false).expect_err(said);
        assert!(question.contains(gap), "{said}: {question}");
        let assumed = read(scene, said, true).ok();
        assert!(assumed.iter().all(|rest| rest.ignored().concat().contains(gap)), "{assumed:?}");
        assert_eq!(assumed.map(|rest| shown(Ok(rest))).as_deref(), rest, "{said}");
    }
}

#[test]
fn a_named_instrument_rules_out_the_others() {
    let bans = read(6, "Heat the potato in the microwave", false).expect("a command").bans;
    let domain =
        lamma_planning::mission::bans::restrict(lamma_domains::robots::union_domain(), &bans).to_string();
    assert!(
        domain.contains("(not (= ?x StoveKnob_1))") && domain.contains("(not (= ?c StoveBurner_4))"),
        "{bans:?}"
    );
    assert!(!domain.contains("Microwave_1"));
}

/// Answers the prompt for the parts, then every other with the facts.
struct Scripted(Option<Value>, Value);

impl Transport for Scripted {
    fn send(&mut self, _: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        Ok(Reply { content: self.0.take().unwrap_or_else(|| self.1.clone()).to_string(), usage: None })
    }
}

/// Each part between commas gets one fact.
fn by_chat(scene: u32, said: &str, facts: &Value) -> Result<MissionSpec, String> {
    let part = |text: &str| {
        let robots: Vec<&str> = text.split(' ').filter(|word| word.starts_with("robot")).collect();
        json!({"text": text, "then": text.starts_with("then"), "robots": robots})
    };
    let parts: Vec<Value> = said.split(", ").map(part).collect();
    let facts = (0..parts.len()).map(|at| ((at + 1).to_string(), json!([facts[at]]))).collect();
    let mut model = ChatModel::new(
        Scripted(Some(json!({"parts": parts})), facts),
        "scripted".into(),
        0,
        0,
        Prompts::built_in(Profile::Large),
    );
    understand(&mut model, scene, said, false)
}

#[test]
fn clauses_about_one_type_keep_their_counts_order_and_robots() {
    let make = |object: &str, state: &str| json!({"make": object, "be": state});
    let put = |object: &str, place: &str| json!({"put": object, "in": place});
    for (scene, said, facts, wanted) in [
        (
            209,
            "all vases on the coffee table, and break one",
            json!([{"put": "Vase", "in": "CoffeeTable", "many": "all"}, make("Vase", "broken")]),
            "(and (in Vase_1 CoffeeTable_1) (in Vase_2 CoffeeTable_1) (in Vase_3 CoffeeTable_1) (in Vase_4 CoffeeTable_1)) then (broken Vase_1)",
        ),
        (
            209,
            "break one vase, two others on the coffee table",
            json!([make("Vase", "broken"), {"put": "Vase", "in": "CoffeeTable", "many": "2", "other": true}]),
            "(broken Vase_1) (and (in Vase_2 CoffeeTable_1) (in Vase_3 CoffeeTable_1))",
        ),
        (
            6,
            "open the fridge, then light off, then close the fridge",
            json!([make("Fridge", "open"), make("LightSwitch", "off"), make("Fridge", "closed")]),
            "~(open Fridge_1) then (not (toggled LightSwitch_1)) then (not (open Fridge_1))",
        ),
        (
            6,
            "slice the apple, then light off, then apple in the fridge",
            json!([make("Apple", "sliced"), make("LightSwitch", "off"), put("Apple", "Fridge")]),
            "(sliced Apple_1) then (not (toggled LightSwitch_1)) then (in Apple_1 Fridge_1)",
        ),
        (
            6,
            "robot1 slices the tomato, then robot2 puts it in the fridge",
            json!([make("Tomato", "sliced"), put("Tomato", "Fridge")]),
            "robot1(sliced Tomato_1) then robot2(in Tomato_1 Fridge_1)",
        ),
        (
            6,
            "potato in the microwave, then on the plate",
            json!([put("Potato", "Microwave"), put("Potato", "Plate")]),
            "~(in Potato_1 Microwave_1) then (in Potato_1 Plate_1)",
        ),
        (
            6,
            "open a drawer, and another drawer",
            json!([make("Drawer", "open"), {"make": "Drawer", "be": "open", "other": true}]),
            "(and (open Drawer_1) (open Drawer_2))",
        ),
    ] {
        assert_eq!(shown(by_chat(scene, said, &facts)), wanted, "chat model: {said}");
        assert_eq!(shown(read(scene, said, false)), wanted, "built-in model: {said}");
    }
}

#[test]
fn a_chat_model_can_name_instances_ban_one_item_and_pass_over_small_talk() {
    let facts = json!([{"make": "Drawer_3", "be": "open"}, {"never": "put", "object": "Fridge", "item": "Egg"}, {"note": "thanks"}]);
    let understood =
        by_chat(6, "third drawer, no egg in the fridge, thanks", &facts).expect("a right answer");
    assert_eq!(understood.bans[0].to_string(), "PutObject Egg_1 Fridge_1");
    assert_eq!(shown(Ok(understood)), "(open Drawer_3)");
    let huge = json!([{"put": "Egg", "in": "Sink", "many": u64::MAX.to_string()}]);
    assert!(shown(by_chat(6, "eggs", &huge)).contains("from 1 to 1000"));
}
