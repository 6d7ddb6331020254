//! A rule that describes objects covers those that fit it later.

use serde_json::json;

use super::{chat, submit, worlds};
use crate::team::Team;
use crate::tools::Folder;

/// The warehouse, in which r1 is the only robot on duty that can lift a heavy tote.
fn warehouse<'a>(folder: &'a Folder, options: &[&str]) -> Team<'a> {
    let team = Team::up(folder, &[&["--world", "warehouse"], options].concat());
    team.ok(&["leave", "r3"]);
    team
}

fn is_kept_from(team: &Team<'_>, tote: &str) -> bool {
    let mission = team.achieve(&format!("(tote-at {tote} bay3)"));
    mission["state"] == "blocked" && mission["steps"] == 0
}

#[test]
#[ignore = "long"]
fn a_rule_covers_an_object_that_is_added_or_observed_to_fit_it() {
    for method in [&[][..], &["--allocator=lm"]] {
        let folder = worlds("later-objects", 2);
        let team = warehouse(&folder, method);
        let rule = team.ok(&["rule", "add", "r1 must not carry heavy totes"]);
        assert_eq!(rule["forbids"], json!(["(load r1 [any tote with (heavy ?it)] *)"]));
        team.ok(&["add", "tote9", "tote", "(tote-at tote9 bay16)", "(heavy tote9)"]);
        assert!(is_kept_from(&team, "tote9"));
        assert_eq!(team.achieve("(tote-at tote2 bay2)")["state"], "done");
        team.ok(&["observe", "(heavy tote2)"]);
        assert!(is_kept_from(&team, "tote2"));

        drop(team);
        let team = Team::resume(&folder, "run");
        assert!(is_kept_from(&team, "tote9"));
        team.ok(&["observe", "(not (heavy tote9))"]);
        assert_eq!(team.achieve("(tote-at tote9 bay3)")["state"], "done");
    }
}

#[test]
#[ignore = "long"]
fn each_kind_of_description_is_kept_although_nothing_fits_it_yet() {
    let folder = worlds("described-rules", 2);
    let team = warehouse(&folder, &[]);
    team.ok(&["observe", "(not (heavy tote4))"]);
    for (text, forbids) in [
        ("r1 must not carry a heavy tote", "(load r1 [any tote with (heavy ?it)] *)"),
        ("Never bring heavy totes to bay 3", "(unload * [any tote with (heavy ?it)] bay3)"),
        ("No strong robot may enter bay 3", "(drive [any robot with (strong ?it)] * bay3)"),
        ("Only strong robots may enter bay 3", "(drive [any robot with (not (strong ?it))] * bay3)"),
        ("r1 must not carry any tote except the heavy ones", "(load r1 [any tote with (not (heavy ?it))] *)"),
        (
            "r1 must not carry heavy totes or tote2",
            "(load r1 [any tote with (or (heavy ?it) (= ?it tote2))] *)",
        ),
        ("r1 must not carry totes in bay 3", "(load r1 [any tote with (tote-at ?it bay3)] *)"),
        (
            "Unload only in bays next to bay 7",
            "(unload * * [any bay with (and (not (next ?it bay7)) (not (next bay7 ?it)))])",
        ),
    ] {
        assert_eq!(team.ok(&["rule", "add", text])["forbids"], json!([forbids]), "{text}");
    }
    assert!(team.refused(&["remove", "tote2"]).contains("remove the rule first"));
}

/// Without types, and with numbers. The robot fills kegs, so its own steps make them fit a description.
fn cellar(name: &str) -> Folder {
    let folder = Folder::new(name);
    std::fs::create_dir(folder.0.join("cellar")).unwrap();
    folder.file(
        "cellar/domain.pddl",
        "(define (domain cellar) (:requirements :strips :numeric-fluents)
           (:predicates (robot ?r) (keg ?k) (full ?k) (sealed ?k)) (:functions (charge ?r) (weight ?k))
           (:action fill :parameters (?r ?k) :precondition (and (robot ?r) (keg ?k))
             :effect (and (full ?k) (decrease (charge ?r) 1)))
           (:action seal :parameters (?r ?k) :precondition (and (robot ?r) (keg ?k)) :effect (sealed ?k)))",
    );
    folder.file(
        "cellar/problem.pddl",
        "(define (problem day) (:domain cellar) (:objects r1 keg1 keg2)
           (:init (robot r1) (keg keg1) (keg keg2) (= (charge r1) 50) (= (weight keg1) 5) (= (weight keg2) 9))
           (:goal (and)))",
    );
    folder.file("cellar/world.toml", "version = 1\nagent_types = [\"robot\"]\n");
    folder
}

#[test]
#[ignore = "long"]
fn a_description_is_evaluated_for_each_step_also_without_types() {
    let folder = cellar("described-steps");
    let team = Team::up(&folder, &["--world", "cellar"]);
    assert!(team.refused(&["rule", "add", "Never seal the heaviest keg"]).contains("name the objects"));
    let bound = team.ok(&["rule", "add", "Every robot's charge must stay above 20"]);
    assert!(bound["constraint"].as_str().unwrap().contains("forall"), "{bound}");
    team.ok(&["rule", "add", "Never seal full kegs"]);
    team.ok(&["add", "keg3", "object", "(keg keg3)"]);
    let mission = submit(&folder, "both", "Fill keg3, then seal keg3");
    assert_eq!((&mission["state"], &mission["steps"]), (&json!("blocked"), &json!(1)), "{mission}");
    assert_eq!(team.achieve("(sealed keg1)")["state"], "done");
}

#[test]
#[ignore = "long"]
fn a_chat_model_cannot_turn_a_description_into_a_list() {
    let folder = worlds("described-chat", 2);
    let never = json!([{"robots": ["r1"], "actions": [{"action": "load", "args": ["tote4"]}]}]);
    let (url, _) = chat(move |_| json!({"steps": [], "never": never}).to_string());
    let team = warehouse(&folder, &["--lm-url", &url, "--lm-model=tiny"]);
    let rule = team.ok(&["rule", "add", "r1 must not carry heavy totes"]);
    assert_eq!(rule["forbids"], json!(["(load r1 [any tote with (heavy ?it)] *)"]));
    for rule in ["r1 shall never lug hefty totes", "r1 darf keine schweren Kisten tragen"] {
        let refusal = team.refused(&["rule", "add", rule]);
        assert!(refusal.contains("cover tote4"), "{refusal}");
    }
}
