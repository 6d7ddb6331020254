//! Forward search alone, without insertion before or after it.

use lamma_pddl::Name;
use lamma_tiers::{Tier, in_both_tiers};

use super::*;
use crate::forward::ForwardSearch;
use crate::ground::Grounder;
use crate::ground::relaxation::Relaxation;
use crate::improve::Editor;

const WORK: Action = Action { head: "work r a", time: "4", holds: "at ?r ?a", ends: "key ?a", ..NONE };

fn forward(task: &Task, passes: usize) -> Result<Vec<PlannedStep>, Failure> {
    let cancel = false.into();
    let time_limit = crate::TimeLimit::new(&|| Duration::MAX);
    let mut editor = Editor::new(task, OPTIONS, &time_limit, &cancel)?;
    editor.allow(10_000_000);
    let search = editor.with_model(|model, is_late| {
        let mut search = ForwardSearch::new(task, model, OPTIONS)?;
        search.find_plan(model, is_late);
        search.improve(model, passes - 1, is_late);
        Some(search)
    });
    editor.consider_placed(search.as_ref().map_or(&[], ForwardSearch::steps));
    editor.solution()
}

fn plan(site: &Site, passes: usize) -> Vec<PlannedStep> {
    site.plan_by(|_| {}, |task| forward(task, passes)).unwrap()
}

fn keys(places: std::ops::Range<usize>) -> String {
    places.map(|at| format!("(key p{at})")).collect()
}

fn start_of(steps: &[PlannedStep], action: &str, place: &str) -> f64 {
    steps.iter().find(|step| step.action == action && step.args.last().unwrap() == place).unwrap().start
}

#[test]
fn goals_advance_side_by_side() {
    let steps = plan(&Site::new(&[WORK], 4, &[0; 4], &links("road", 0..3), &keys(0..4)), 8);
    assert_eq!(makespan(&steps), 10.0, "{steps:?}");
}

#[test]
#[ignore = "long"]
fn the_relaxation_of_a_step_of_three_robots_grows_with_their_number_and_not_with_its_cube() {
    let lift = Action {
        head: "lift r m n a",
        needs: "-= ?r ?m, -= ?r ?n, -= ?m ?n",
        holds: "at ?r ?a, at ?m ?a, at ?n ?a",
        ..WORK
    };
    let site = |robots: usize| Site::new(&[lift], 2, &vec![0; robots], &links("road", 0..1), &keys(0..2));
    let rules = |robots: usize| {
        let (task, _) = site(robots).task();
        Relaxation::new(&task, &mut Grounder::new(&task).unwrap(), u64::MAX).unwrap().rules.len()
    };
    assert!(rules(40) <= 4 * rules(10));
    assert_eq!(makespan(&plan(&site(40), 1)), 6.0);
}

#[test]
fn a_task_beyond_the_limit_of_effort_is_refused() {
    let (task, _) = Site::new(&[WORK], 4, &[0; 4], &links("road", 0..3), &keys(0..4)).task();
    assert!(Relaxation::new(&task, &mut Grounder::new(&task).unwrap(), 20).is_none());
}

#[test]
fn what_must_be_gone_in_the_end_is_removed_once() {
    let erect = Action {
        head: "erect r a",
        needs: ">= (riders) 1, -free ?a",
        starts: "decrease (riders) 1",
        ends: "free ?a",
        ..WORK
    };
    let strike = Action {
        head: "strike r a",
        needs: "free ?a",
        starts: "-free ?a",
        ends: "increase (riders) 1",
        ..WORK
    };
    let prime = Action { head: "prime r a", holds: "at ?r ?a, free ?a", ends: "socket ?a", ..WORK };
    let coat = Action { head: "coat r a", needs: "socket ?a", ends: "key ?a", ..prime };
    let goal = keys(0..3) + "(not (free p0)) (not (free p1)) (not (free p2))";
    let site = Site::new(
        &[erect, strike, prime, coat],
        3,
        &[0, 2],
        &(links("road", 0..2) + "(= (riders) 1)"),
        &goal,
    );
    assert_eq!(count(&plan(&site, 1), "erect"), 3);
}

#[test]
fn an_envelope_that_cannot_be_repeated_waits_until_all_fits_into_it() {
    let warm = Action {
        head: "warm r a",
        time: "10",
        needs: "socket ?a",
        finally: "key ?a",
        starts: "-socket ?a, free ?a",
        ends: "-free ?a",
        ..NONE
    };
    let lay =
        Action { head: "lay r a", needs: "empty ?r", holds: "at ?r ?a, free ?a", ends: "cabin ?a", ..WORK };
    let roll = Action { head: "roll r a", needs: "keyed ?r, cabin ?a", ends: "key ?a", ..lay };
    let site = Site::new(
        &[warm, lay, roll],
        9,
        &[0, 0, 8],
        &(links("road", 0..8) + "(socket p0) (keyed r2)"),
        "(key p0)",
    );
    let steps = plan(&site, 1);
    assert_eq!(makespan(&steps), 20.0, "{steps:?}");
}

#[test]
fn a_robot_refills_before_a_job_from_which_it_could_not_come_back() {
    let drive = Action {
        needs: "at ?r ?a, road ?a ?b, >= (charge ?r) 1",
        starts: "-at ?r ?a, decrease (charge ?r) 1",
        ..MOVE
    };
    let refill = Action { head: "refill r a", needs: "socket ?a", ends: "assign (charge ?r) 4", ..WORK };
    let facts = links("road", 0..4) + "(socket p2) (= (charge r0) 2)";
    let steps = plan(&Site::new(&[drive, refill, WORK], 5, &[2], &facts, "(key p0) (key p4)"), 1);
    assert_eq!(count(&steps, "refill"), 2, "{steps:?}");
}

#[test]
fn a_stock_that_only_grows_from_itself_is_not_used_up() {
    let sow = Action {
        head: "sow r a",
        time: "9",
        needs: ">= (riders) 1",
        starts: "decrease (riders) 1",
        ends: "increase (riders) 3",
        ..WORK
    };
    let eat = Action { head: "eat r a", time: "1", ends: "key ?a", ..sow };
    let steps =
        plan(&Site::new(&[sow, eat], 3, &[0], &(links("road", 0..2) + "(= (riders) 1)"), &keys(0..3)), 1);
    assert_eq!(count(&steps, "sow"), 1, "{steps:?}");
}

#[test]
fn robots_are_woken_although_no_single_step_gains_by_it() {
    let wake = Action { head: "wake r m", time: "1", needs: "keyed ?r", ends: "keyed ?m", ..NONE };
    let dig = Action { head: "dig r", time: "9", needs: "keyed ?r", ends: "increase (riders) 1", ..NONE };
    let site = Site::new(&[wake, dig], 1, &[0; 4], "(keyed r0) (= (riders) 0)", "(>= (riders) 8)");
    assert!(makespan(&plan(&site, 8)) <= 21.0);
}

#[test]
fn the_order_of_goals_and_their_named_robots_are_kept() {
    let site = Site::new(&[WORK], 3, &[0, 2], &links("road", 0..2), "(key p0) (key p2)");
    let goal = |text: &str| Goal::required(parse_condition(text).unwrap());
    let first = Goal { robots: Some(vec![Name::new("r0")]), ..goal("(key p2)") };
    let goals = [first, Goal { after: vec![0], ..goal("(key p0)") }];
    let steps = site.plan_by(|task| task.goals = goals.to_vec(), |task| forward(task, 1)).unwrap();
    assert!(start_of(&steps, "work", "p2") >= 4.0 && start_of(&steps, "work", "p0") >= 8.0, "{steps:?}");
}

#[test]
#[ignore = "long"]
fn a_goal_that_undoes_itself_ends_in_a_failure() {
    let site =
        Site::new(&[], 3, &[0, 1], &(links("road", 0..2) + "(lies i0 p0)"), "(lies i0 p1) (lies i0 p2)");
    assert!(matches!(site.plan_by(|_| {}, |task| forward(task, 1)), Err(Failure::Unreached(_))));
}

#[test]
fn the_planned_duration_keeps_the_other_bounds() {
    let site = Site::new(&[WORK], 1, &[0, 0], "(= (pace r0 p0) 3) (= (pace r1 p0) 5)", "(key p0)");
    let domain =
        site.domain().replace("(= ?duration (* 1 4))", "(and (>= ?duration 4) (<= ?duration (pace ?r ?a)))");
    let durative = parse_timed_domain(&Source::new("domain", domain)).unwrap().value.durative;
    let steps =
        site.plan_by(|task| task.timing.durative.clone_from(&durative), |task| forward(task, 1)).unwrap();
    assert_eq!(steps[0].args[0], "r1");
}

in_both_tiers!(random_sites_get_valid_plans);
fn random_sites_get_valid_plans(tier: Tier) {
    for seed in 0..tier.pick(1, 24) {
        let steps = plan(&random_site(seed), 3);
        assert_eq!(steps, plan(&random_site(seed), 3), "seed {seed}");
    }
}
