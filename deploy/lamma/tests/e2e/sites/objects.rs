//! A robot that joins or leaves a standing team brings and frees what it must.

use std::fs;

use crate::team::Team;
use crate::tools::{Folder, output};

#[test]
fn an_added_robot_is_idle() {
    let folder = Folder::new("site-added");
    let site = "places = { shed = [0, 0], roof = [9, 0] }\nkinds.washer.skills = 'wash'\n\
                robots.husky = { kind = 'washer', at = 'shed' }\njobs.'wash panel1' = { at = 'roof', takes = 5 }";
    folder.file("site.toml", site);
    let team = Team::up(&folder, &["--world", "site.toml"]);
    team.ok(&["leave", "husky"]);
    team.ok(&["add", "bear", "washer", "(robot-at bear shed)", "(can-wash bear)", "(= (speed bear) 1)"]);
    let mission = team.ok(&["submit", "--goal", "(washed panel1)", "--id", "wash"]);
    assert_eq!(team.until_done("wash")["state"], "done", "{mission}");
}

/// Takes `r2` out of the team in the world `w`, and sends `r1` to its place.
fn replace_r2(folder: &Folder, place: &str) {
    let team = Team::up(folder, &["--world", "w"]);
    team.ok(&["leave", "r2"]);
    team.ok(&["remove", "r2"]);
    let mission = team.achieve(&format!("(robot-at r1 {place})"));
    assert_eq!(mission["state"], "done", "{mission}");
}

#[test]
fn a_removed_robot_frees_its_cell() {
    let folder = Folder::new("removed-cell");
    let made =
        output(&folder, &["new", "--world", "w", "--example", "traffic", "--robots", "3", "--goals", "2"]);
    assert!(made.status.success(), "{made:?}");
    let problem = fs::read_to_string(folder.0.join("w/problem.pddl")).unwrap();
    replace_r2(&folder, problem.split("(robot-at r2 ").nth(1).unwrap().split(')').next().unwrap());
}

#[test]
fn a_removed_robot_no_longer_counts_towards_a_capacity() {
    let folder = Folder::new("removed-count");
    fs::create_dir(folder.0.join("w")).unwrap();
    let domain = "(define (domain d) (:requirements :typing :fluents) (:types robot place)
      (:predicates (robot-at ?r - robot ?p - place)) (:functions (room ?p - place))
      (:action go :parameters (?r - robot ?a ?b - place) :precondition (and (robot-at ?r ?a) (>= (room ?b) 1))
        :effect (and (not (robot-at ?r ?a)) (robot-at ?r ?b) (decrease (room ?b) 1) (increase (room ?a) 1))))";
    let problem = "(define (problem p) (:domain d) (:objects r1 r2 - robot a b - place)
      (:init (robot-at r1 a) (robot-at r2 b) (= (room a) 0) (= (room b) 0)) (:goal (and)))";
    folder.file("w/domain.pddl", domain);
    folder.file("w/problem.pddl", problem);
    replace_r2(&folder, "b");
}
