//! What later missions do with the results of finished ones.

use lamma_testbed::Setup;
use lamma_testbed::worlds::{assay, lab};

use crate::operator::Team;

/// plate1 and plate2 lie in the two readers, and plate3 needs one. Missions have asked for the `finished` ones to be there.
fn measure_third_plate(finished: &[u64]) -> Team {
    let mut team = Team::up(lab(3));
    for n in [1, 2] {
        let facts = ["(not (on plateN inN))", "(vacant inN)", "(not (vacant trayN))", "(on plateN trayN)"];
        team.observe(&facts.map(|fact| fact.replace('N', &n.to_string())).each_ref().map(String::as_str));
    }
    let missions = team.submit_all(finished.iter().map(|n| format!("(on plate{n} tray{n})")));
    team.done(&missions);
    team.submit("third", &assay(3));
    team.done(&["third"]);
    team
}

#[test]
#[ignore = "long"]
fn a_finished_plate_stays_if_another_can_make_room() {
    for plate in [1, 2] {
        assert!(measure_third_plate(&[plate]).taken(&format!("plate{plate}")).is_empty());
    }
}

#[test]
#[ignore = "long"]
fn a_finished_plate_is_moved_if_nothing_else_helps() {
    let team = measure_third_plate(&[1, 2]);
    assert_ne!(team.taken("take plate1").len() + team.taken("take plate2").len(), 0);
}

#[test]
#[ignore = "long"]
fn orders_that_overlap_leave_each_plate_at_its_output() {
    let mut team = Team::up(lab(6));
    let missions = team.submit_all((1..=6).map(assay));
    team.done_within(200, &missions);
    for n in 1..=6 {
        assert_eq!(team.taken(&format!("plate{n}")).pop(), Some(format!("arm2 put plate{n} out{n}")));
    }
}

/// loaf1 and loaf2 lie in the two ovens, and loaf3 needs one. Missions have asked for the `finished` ones to be there.
fn bake_third_loaf(has_rounds: bool, finished: &[u64]) -> Team {
    let mut domain = include_str!("../../domains/bakery.pddl").to_owned();
    if has_rounds {
        // The dispatcher declines a world whose moves take loads along.
        let along = "(forall (?l - loaf) (when (holds ?r ?l) (and (not (above ?l ?a)) (above ?l ?b))))";
        domain = domain.replace("(at ?r ?b)", &format!("(at ?r ?b) {along}"));
        domain = domain.replace("(holds ?r ?l) (vacant ?p)", "(holds ?r ?l) (above ?l ?p) (vacant ?p)");
    }
    let ways = ["table", "shelf", "oven1", "oven2"].map(|it| format!("(way hall {it}) (way {it} hall)"));
    let loaves = [(1, "oven1"), (2, "oven2"), (3, "table")];
    let loaves = loaves.map(|(n, place)| format!("(lies loaf{n} {place}) (above loaf{n} {place})"));
    let problem = format!(
        "(define (problem day) (:domain bakery)
          (:objects r1 - robot loaf1 loaf2 loaf3 - loaf hall table shelf oven1 oven2 - place)
          (:init (at r1 hall) (unladen r1) (vacant shelf) (oven oven1) (oven oven2) {} {}))",
        ways.concat(),
        loaves.concat()
    );
    let mut team = Team::up(Setup::of_texts(&domain, &problem, "agent_types = ['robot']"));
    let missions = team.submit_all(finished.iter().map(|n| format!("(lies loaf{n} oven{n})")));
    team.done(&missions);
    team.submit("third", "(baked loaf3)");
    team.done(&["third"]);
    assert_eq!(team.status().rounds.is_some(), has_rounds);
    team
}

#[track_caller]
fn moves_a_finished_loaf_only_if_it_must(has_rounds: bool) {
    for loaf in [1, 2] {
        assert_eq!(bake_third_loaf(has_rounds, &[loaf]).taken(&format!("loaf{loaf}")), [""; 0]);
    }
    assert_eq!(bake_third_loaf(has_rounds, &[1, 2]).taken("take").len(), 2);
}

#[test]
fn bids_spare_finished_work() {
    moves_a_finished_loaf_only_if_it_must(false);
}

#[test]
fn rounds_spare_finished_work() {
    moves_a_finished_loaf_only_if_it_must(true);
}
