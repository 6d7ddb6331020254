//! Small sites on a line or a grid, each with one twist. The validator judges every plan.

mod forward;

use std::time::Duration;

use lamma_pddl::ast::{Init, Problem};
use lamma_pddl::{Source, Timing, parse_condition, parse_timed_domain, parse_timed_problem};
use lamma_planner::timed::TimedInterpreter;
use lamma_planner::{GroundAct, TimedStep};
use lamma_roadmap::Random;
use lamma_tiers::{Tier, in_both_tiers};

use crate::{Failure, Goal, Options, PlannedStep, Prices, Robot, Start, Task, search};

/// A durative action. Conditions and effects are lists such as `at ?r ?a, -empty ?r`.
#[derive(Clone, Copy, Default)]
struct Action {
    head: &'static str,
    time: &'static str,
    needs: &'static str,
    holds: &'static str,
    finally: &'static str,
    starts: &'static str,
    ends: &'static str,
}

const OPTIONS: Options =
    Options { seed: 1, share: 1.0, limit: Some(1_000_000), keeps_reserve: false, uses_forward_search: true };

const NONE: Action = Action { head: "", time: "", needs: "", holds: "", finally: "", starts: "", ends: "" };
const MOVE: Action = Action {
    head: "move r a b",
    time: "2",
    needs: "at ?r ?a, road ?a ?b",
    starts: "-at ?r ?a",
    ends: "at ?r ?b",
    ..NONE
};
const PICK: Action = Action {
    head: "pick r i a",
    time: "1",
    needs: "empty ?r, lies ?i ?a",
    holds: "at ?r ?a",
    starts: "-empty ?r, -lies ?i ?a",
    ends: "has ?r ?i",
    ..NONE
};
const DROP: Action = Action {
    head: "drop r i a",
    time: "1",
    needs: "has ?r ?i",
    holds: "at ?r ?a",
    starts: "-has ?r ?i",
    ends: "empty ?r, lies ?i ?a",
    ..NONE
};
const PUSH: Action = Action {
    head: "push r a b",
    time: "3",
    needs: "door ?a ?b",
    holds: "at ?r ?a",
    ends: "open ?a ?b",
    ..NONE
};
const PASS: Action = Action {
    head: "pass r a b",
    needs: "at ?r ?a, door ?a ?b, open ?a ?b",
    ends: "at ?r ?b, -open ?a ?b",
    ..MOVE
};
const LIFT: [Action; 3] = [
    Action {
        head: "board r a",
        time: "1",
        needs: "at ?r ?a, < (riders) 3",
        holds: "cabin ?a",
        starts: "-at ?r ?a, increase (riders) 1",
        ends: "inside ?r",
        ..NONE
    },
    Action {
        head: "leave r a",
        time: "1",
        needs: "inside ?r",
        holds: "cabin ?a",
        starts: "-inside ?r",
        ends: "at ?r ?a, decrease (riders) 1",
        ..NONE
    },
    Action {
        head: "hoist r a b",
        time: "10",
        needs: "cabin ?a, shaft ?a ?b",
        starts: "-cabin ?a",
        ends: "cabin ?b",
        ..NONE
    },
];

const SYMBOLS: &str = "(:predicates (at ?r ?a) (road ?a ?b) (door ?a ?b) (open ?a ?b) (shaft ?a ?b) (cabin ?a) (inside ?r) (empty ?r)
    (has ?r ?i) (lies ?i ?a) (free ?a) (faces ?r ?d) (towards ?a ?b ?d) (key ?a) (keyed ?r) (red ?i) (socket ?a))
    (:functions (riders) (stock ?a) (pace ?r ?a) (charge ?r))";

#[derive(Clone)]
struct Site {
    actions: Vec<Action>,
    robots: usize,
    /// They are called p0, p1 and so on.
    places: usize,
    facts: String,
    goal: String,
    /// All durations are multiplied by it.
    scale: u32,
}

fn forms(list: &str, frame: &str) -> String {
    let form = |text: &str| match text.trim().strip_prefix('-') {
        Some(negated) => format!("({frame} (not ({negated})))"),
        None => format!("({frame} ({}))", text.trim()),
    };
    list.split(',').filter(|text| !text.is_empty()).map(form).collect()
}

/// Two-way links between neighbouring places of a line.
fn links(predicate: &str, places: std::ops::Range<usize>) -> String {
    places.map(|at| format!("({predicate} p{at} p{0}) ({predicate} p{0} p{at})", at + 1)).collect()
}

impl Site {
    /// Robots with empty hands at these places.
    fn new(actions: &[Action], places: usize, robots: &[usize], facts: &str, goal: &str) -> Self {
        let own: String = robots
            .iter()
            .enumerate()
            .map(|(robot, at)| format!("(at r{robot} p{at}) (empty r{robot})"))
            .collect();
        let actions = [MOVE, PICK, DROP]
            .iter()
            .filter(|usual| actions.iter().all(|own| own.head[..4] != usual.head[..4]))
            .chain(actions);
        Site {
            actions: actions.copied().collect(),
            robots: robots.len(),
            places,
            facts: own + facts,
            goal: goal.into(),
            scale: 1,
        }
    }

    fn domain(&self) -> String {
        let action = |action: &Action| {
            let (name, letters) = action.head.split_once(' ').unwrap();
            let kind = |letter| match letter {
                "r" | "m" | "n" => "robot",
                "i" => "item",
                "d" | "e" => "way",
                _ => "place",
            };
            let parameters: String =
                letters.split(' ').map(|letter| format!(" ?{letter} - {}", kind(letter))).collect();
            let conditions = forms(action.needs, "at start")
                + &forms(action.holds, "over all")
                + &forms(action.finally, "at end");
            let effects = forms(action.starts, "at start") + &forms(action.ends, "at end");
            let duration = format!("(= ?duration (* {} {}))", self.scale, action.time);
            format!(
                "(:durative-action {name} :parameters ({parameters}) :duration {duration} :condition (and {conditions}) :effect (and {effects}))"
            )
        };
        let actions: String = self.actions.iter().map(action).collect();
        format!("(define (domain site) (:types robot place item way) {SYMBOLS} {actions})")
    }

    fn problem(&self) -> String {
        let named = |prefix: &str, count: usize| {
            (0..count).map(|index| format!("{prefix}{index} ")).collect::<String>()
        };
        let objects = format!(
            "{}- robot {}- place {}- item east west south north - way",
            named("r", self.robots),
            named("p", self.places),
            named("i", 8)
        );
        format!(
            "(define (problem day) (:domain site) (:objects {objects}) (:init {}) (:goal (and {})))",
            self.facts, self.goal
        )
    }

    fn task(&self) -> (Task, Problem) {
        let timed = parse_timed_domain(&Source::new("domain", self.domain())).unwrap().value;
        let parsed = parse_timed_problem(&Source::new("problem", self.problem())).unwrap().value;
        let problem = parsed.problem;
        let skills = Vec::from_iter(timed.domain.actions.iter().map(|action| action.name.clone()));
        let mut task = Task {
            invariants: lamma_structure::invariants(&timed.domain),
            timing: Timing::new(timed.durative, parsed.literals),
            domain: timed.domain,
            robots: problem.objects[..self.robots]
                .iter()
                .map(|robot| Robot {
                    name: robot.name.clone(),
                    skills: skills.clone(),
                    busy_for: 0.0,
                    pace: 1.0,
                })
                .collect(),
            objects: problem.objects.clone(),
            facts: Default::default(),
            values: Default::default(),
            now: 0.0,
            goals: vec![Goal::required(problem.goal.clone())],
            pending: Vec::new(),
            served: Vec::new(),
            prices: Prices::default(),
            partners_are_busy: true,
            equipment_actions: Vec::new(),
        };
        for item in &problem.init {
            match item {
                Init::Fact(fact) => task.facts.extend([fact.clone()]),
                Init::Value(function, value) => task.values.extend([(function.clone(), value.value())]),
            }
        }
        (task, problem)
    }

    /// A valid plan. `edit` changes the task first.
    fn plan_with(&self, start: &Start, edit: impl Fn(&mut Task)) -> Result<Vec<PlannedStep>, Failure> {
        self.plan_by(edit, |task| {
            search(task, start, OPTIONS, &crate::TimeLimit::new(&|| Duration::MAX), &false.into())
        })
    }

    fn plan_by(
        &self,
        edit: impl Fn(&mut Task),
        search: impl Fn(&Task) -> Result<Vec<PlannedStep>, Failure>,
    ) -> Result<Vec<PlannedStep>, Failure> {
        let (mut task, problem) = self.task();
        edit(&mut task);
        let steps = search(&task)?;
        let timed = |step: &PlannedStep| {
            let act = GroundAct { action: step.action.clone(), args: step.args.clone() };
            TimedStep { start: step.start, act, duration: step.duration }
        };
        let interpreter = TimedInterpreter::new(&task.domain, &task.objects, &task.timing).unwrap();
        let verdict =
            interpreter.validate(&problem, &Vec::from_iter(steps.iter().map(timed)), 0.001).unwrap().verdict;
        assert!(verdict.is_valid(), "{verdict:?} in {}", self.problem());
        Ok(steps)
    }

    fn plan(&self) -> Vec<PlannedStep> {
        self.plan_with(&Start::Empty, |_| {})
            .unwrap_or_else(|failure| panic!("{failure} in {}", self.problem()))
    }
}

/// Without the thousandths between steps.
fn makespan(steps: &[PlannedStep]) -> f64 {
    steps.iter().map(|step| step.start + step.duration.unwrap_or(0.0)).fold(0.0, f64::max).floor()
}

fn count(steps: &[PlannedStep], action: &str) -> usize {
    steps.iter().filter(|step| step.action == action).count()
}

#[test]
#[ignore = "long"]
fn a_door_that_closes_again_is_served_on_arrival() {
    let facts = links("road", 0..5) + &links("door", 5..6) + "(lies i0 p0) (lies i1 p5)";
    let steps = Site::new(&[PUSH, PASS], 7, &[0, 5], &facts, "(lies i0 p6) (lies i1 p6)").plan();
    // The longer job alone takes as long: the other one passes the door before it comes.
    assert!(makespan(&steps) <= 17.0, "{steps:?}");
}

#[test]
#[ignore = "long"]
fn robots_share_a_ride_as_far_as_there_are_seats() {
    let site = |robots: usize| {
        let goal: String = (0..robots).map(|robot| format!("(at r{robot} p1)")).collect();
        Site::new(&LIFT, 2, &vec![0; robots], &(links("shaft", 0..1) + "(cabin p0) (= (riders) 0)"), &goal)
            .plan()
    };
    assert_eq!(count(&site(3), "hoist"), 1);
    assert_eq!(count(&site(4), "hoist"), 3);
}

#[test]
fn one_robot_holds_the_door_for_another() {
    let hold = Action { time: "4", starts: "open ?a ?b", ends: "-open ?a ?b", ..PUSH };
    let pass = Action { needs: "at ?r ?a, door ?a ?b", holds: "open ?a ?b", ends: "at ?r ?b", ..PASS };
    let facts = links("road", 0..1) + &links("door", 1..2) + "(lies i0 p0)";
    let steps = Site::new(&[hold, pass], 3, &[0, 0], &facts, "(lies i0 p2)").plan();
    assert_eq!(makespan(&steps), 6.0);
}

#[test]
fn a_key_is_fetched_before_the_door() {
    let take =
        Action { head: "take r a", time: "1", needs: "key ?a", holds: "at ?r ?a", ends: "keyed ?r", ..NONE };
    let pass = Action { needs: "at ?r ?a, door ?a ?b, keyed ?r", ends: "at ?r ?b", ..PASS };
    let facts = links("road", 0..2) + &links("door", 2..3) + "(key p0) (lies i0 p1)";
    assert_eq!(makespan(&Site::new(&[take, pass], 4, &[1], &facts, "(lies i0 p3)").plan()), 11.0);
}

#[test]
fn of_several_keys_the_nearest_is_taken_where_it_lies() {
    let take = Action { head: "take r i a", needs: "lies ?i ?a, red ?i", starts: "-lies ?i ?a", ..PICK };
    let pass = Action { head: "pass r i a b", needs: "at ?r ?a, door ?a ?b, has ?r ?i, red ?i", ..MOVE };
    let keys = "(red i0) (red i1) (red i2) (lies i0 p0) (lies i1 p3) (lies i2 p7)";
    let facts = links("road", 0..5) + &links("door", 5..6) + &links("road", 6..7) + keys;
    assert_eq!(makespan(&Site::new(&[take, pass], 8, &[4], &facts, "(at r0 p6)").plan()), 9.0);
}

#[test]
fn a_battery_is_recharged_as_often_as_the_way_takes() {
    let drive = Action {
        needs: "at ?r ?a, road ?a ?b, >= (charge ?r) 1",
        starts: "-at ?r ?a, decrease (charge ?r) 1",
        ..MOVE
    };
    let plug = Action {
        head: "plug r a",
        time: "5",
        needs: "socket ?a",
        holds: "at ?r ?a",
        ends: "assign (charge ?r) 4",
        ..NONE
    };
    let facts = links("road", 0..10) + "(= (charge r0) 4) (socket p3) (socket p7) (lies i0 p0)";
    assert_eq!(count(&Site::new(&[drive, plug], 11, &[0], &facts, "(lies i0 p10)").plan(), "plug"), 2);
}

#[test]
#[ignore = "long"]
fn a_numeric_goal_is_shared_out_in_increments() {
    let pick =
        Action { needs: "empty ?r, >= (stock ?a) 1", starts: "-empty ?r, decrease (stock ?a) 1", ..PICK };
    let drop = Action { ends: "empty ?r, increase (stock ?a) 1", ..DROP };
    let facts = links("road", 0..2) + "(= (stock p0) 5) (= (stock p1) 0) (= (stock p2) 0)";
    assert_eq!(makespan(&Site::new(&[pick, drop], 3, &[0, 0, 0], &facts, "(>= (stock p2) 3)").plan()), 6.0);
}

#[test]
fn existential_goals_get_distinct_witnesses() {
    let facts = links("road", 0..6) + "(red i0) (red i1) (lies i0 p1) (lies i1 p6) (lies i2 p2)";
    let goal = ["p0", "p2"].map(|at| format!("(exists (?i - item) (and (red ?i) (lies ?i {at})))")).concat();
    let steps = Site::new(&[], 7, &[1, 6], &facts, &goal).plan();
    assert_eq!((count(&steps, "pick"), makespan(&steps)), (2, 10.0));
}

#[test]
#[ignore = "long"]
fn an_optional_goal_is_reached_if_it_is_worth_its_time() {
    let site = Site::new(&[], 6, &[0], &(links("road", 0..5) + "(lies i0 p0) (lies i1 p1)"), "(lies i0 p1)");
    let with_penalty = |penalty: f64| {
        let optional = Goal::optional(parse_condition("(lies i1 p5)").unwrap(), penalty);
        makespan(&site.plan_with(&Start::Empty, |task| task.goals.push(optional.clone())).unwrap())
    };
    assert_eq!([with_penalty(8.0), with_penalty(12.0)], [4.0, 14.0]);
}

#[test]
fn a_load_is_handed_over_where_that_pays() {
    // Each robot is quick in its own half.
    let pace = |at: usize| {
        format!(
            "(= (pace r0 p{at}) {}) (= (pace r1 p{at}) {})",
            if at <= 4 { 1 } else { 9 },
            if at <= 3 { 9 } else { 1 }
        )
    };
    let facts = links("road", 0..8) + &(0..9).map(pace).collect::<String>() + "(lies i0 p0)";
    let steps =
        Site::new(&[Action { time: "(pace ?r ?b)", ..MOVE }], 9, &[0, 8], &facts, "(lies i0 p8)").plan();
    assert_eq!((count(&steps, "pick"), makespan(&steps)), (2, 12.0));
}

#[test]
#[ignore = "long"]
fn robots_that_must_turn_pass_each_other_among_exclusive_cells() {
    let forward = Action {
        head: "move r a b d",
        needs: "at ?r ?a, towards ?a ?b ?d, free ?b",
        holds: "faces ?r ?d",
        starts: "-at ?r ?a, -free ?b",
        ends: "at ?r ?b, free ?a",
        ..MOVE
    };
    let turn = Action {
        head: "turn r d e",
        time: "1",
        needs: "faces ?r ?d",
        starts: "-faces ?r ?d",
        ends: "faces ?r ?e",
        ..NONE
    };
    // An aisle from p0 to p4, and beside its middle a second one from p5 to p7.
    let link = |from: usize, to: usize, [there, back]: [&str; 2]| {
        format!("(towards p{from} p{to} {there}) (towards p{to} p{from} {back})")
    };
    let along: String = [0, 1, 2, 3, 5, 6].map(|at| link(at, at + 1, ["east", "west"])).concat();
    let across: String = [1, 3].map(|at| link(at, at + 4, ["south", "north"])).concat();
    let free: String = [1, 2, 3, 5, 6, 7].map(|at| format!("(free p{at})")).concat();
    let facts = along + &across + &free + "(faces r0 east) (faces r1 west) (lies i0 p0) (lies i1 p4)";
    let steps = Site::new(&[forward, turn], 8, &[0, 4], &facts, "(lies i0 p3) (lies i1 p1)").plan();
    assert!(makespan(&steps) <= 16.0, "{steps:?}");
}

#[test]
fn a_time_window_is_waited_for_and_not_missed() {
    let pass = Action { ends: "at ?r ?b", ..PASS };
    let site = |closes: u32| {
        let facts = links("door", 0..1)
            + &format!("(lies i0 p0) (at 7.5 (open p0 p1)) (at {closes} (not (open p0 p1)))");
        Site::new(&[pass], 2, &[0], &facts, "(lies i0 p1)").plan_with(&Start::Empty, |_| {})
    };
    assert_eq!(makespan(&site(9).unwrap()), 10.0);
    let mut shut = Site::new(
        &[pass],
        2,
        &[0],
        &(links("door", 0..1) + "(lies i0 p0) (open p0 p1) (at 0.5 (not (open p0 p1)))"),
        "(lies i0 p1)",
    );
    assert_eq!(shut.plan_with(&Start::Empty, |_| {}), Err(Failure::Unreached("(lies i0 p1)".into())));
    shut.goal.clear();
    assert_eq!(shut.plan(), []);
}

#[test]
fn of_many_steps_that_assign_a_number_the_one_with_the_wanted_value_is_taken() {
    let tune = Action { head: "tune r a", time: "1", ends: "assign (riders) (pace ?r ?a)", ..NONE };
    let settings: String = (0..12).map(|at| format!("(= (pace r0 p{at}) {})", 20 - at)).collect();
    let steps = Site::new(&[tune], 12, &[0], &(settings + "(= (riders) 0)"), "(= (riders) 9)").plan();
    assert_eq!(steps.len(), 1, "{steps:?}");
}

#[test]
#[ignore = "long"]
fn kept_steps_stay_with_their_robot() {
    let facts = links("road", 0..3) + "(lies i0 p3) (lies i1 p3)";
    let mut alone = Site::new(&[], 4, &[0, 3], &facts, "(lies i0 p2)");
    let kept = alone.plan_with(&Start::Empty, |task| task.robots.truncate(1)).unwrap();
    alone.goal += "(lies i1 p2)";
    let steps = alone.plan_with(&Start::Kept(kept.clone()), |_| {}).unwrap();
    assert!(kept.iter().all(|step| steps.contains(step)), "{steps:?}");
    alone.goal = "(lies i0 p2)".into();
    assert_eq!(makespan(&alone.plan_with(&Start::Rival(kept), |_| {}).unwrap()), 4.0);
}

fn ends(steps: &[PlannedStep], action: &str, item: &str) -> Vec<f64> {
    let own = steps.iter().filter(|step| step.action == action && step.args[1] == item);
    own.map(|step| (step.start + step.duration.unwrap_or(0.0)).floor()).collect()
}

#[test]
fn of_a_later_goal_only_the_last_step_waits() {
    let facts = links("road", 0..6) + "(lies i0 p0) (lies i1 p5)";
    let later = Goal { after: vec![0], ..Goal::required(parse_condition("(lies i1 p6)").unwrap()) };
    let site = Site::new(&[], 7, &[0, 5], &facts, "(lies i0 p4)");
    let steps = site.plan_with(&Start::Empty, |task| task.goals.push(later.clone())).unwrap();
    assert_eq!([ends(&steps, "drop", "i0"), ends(&steps, "drop", "i1")], [[10.0], [11.0]]);
}

#[test]
fn a_passing_goal_is_reached_before_it_is_undone() {
    let site = Site::new(&[], 3, &[0, 2], &(links("road", 0..2) + "(lies i0 p0)"), "(lies i0 p0)");
    let steps = site.plan_with(&Start::Empty, |task| {
        let back = Goal { after: vec![0], ..task.goals[0].clone() };
        let away = Goal { is_lasting: false, ..Goal::required(parse_condition("(lies i0 p2)").unwrap()) };
        task.goals = vec![away, back];
    });
    assert_eq!(ends(&steps.unwrap(), "drop", "i0"), [6.0, 12.0]);
}

#[test]
#[ignore = "long"]
fn given_steps_do_not_bring_a_goal_forward_past_a_passing_one() {
    let facts = links("road", 0..6) + "(lies i0 p0) (lies i1 p5)";
    let site = Site::new(&[], 7, &[0, 5], &facts, "(lies i0 p0) (lies i1 p6)");
    let in_order = |task: &mut Task| {
        let goal = |text| Goal::required(parse_condition(text).unwrap());
        task.goals = vec![
            Goal { is_lasting: false, ..goal("(lies i0 p3)") },
            Goal { after: vec![0], ..goal("(lies i1 p6)") },
            Goal { after: vec![1], ..goal("(lies i0 p0)") },
        ];
    };
    let ordered = site.plan_with(&Start::Empty, in_order).unwrap();
    for given in [ordered, site.plan()] {
        for start in [Start::Kept(given.clone()), Start::Rival(given)] {
            let steps = site.plan_with(&start, in_order).unwrap();
            let [first, second] = ["i0", "i1"].map(|item| ends(&steps, "drop", item));
            assert!(first[0] < second[0] && second[0] < first[1], "{start:?}: {steps:?}");
        }
    }
}

#[test]
fn a_named_robot_does_its_job_although_another_is_nearer() {
    let site = Site::new(&[], 5, &[0, 4], &(links("road", 0..4) + "(lies i0 p0)"), "(lies i0 p1)");
    let steps = site.plan_with(&Start::Empty, |task| task.goals[0].robots = Some(vec!["r1".into()])).unwrap();
    assert!(steps.iter().any(|step| step.action == "drop" && step.args == ["r1", "i0", "p1"]), "{steps:?}");
}

#[test]
fn what_is_done_to_a_load_joins_its_delivery_in_either_polarity() {
    let paint =
        Action { head: "paint r i a", time: "1", needs: "socket ?a", holds: "at ?r ?a, has ?r ?i", ..NONE };
    let facts = links("road", 0..4) + "(socket p2) (lies i0 p0) (lies i1 p0)";
    for (ends, facts, goal) in [("red ?i", "", "(red i0)"), ("-red ?i", "(red i0)", "(not (red i0))")]
        .map(|(ends, more, goal)| (ends, facts.clone() + more, format!("(lies i0 p4) {goal}")))
    {
        let steps = Site::new(&[Action { ends, ..paint }], 5, &[0, 4], &facts, &goal).plan();
        assert_eq!(makespan(&steps), 11.0, "{goal}: {steps:?}");
    }
}

#[test]
#[ignore = "long"]
fn several_robots_bring_what_one_step_needs() {
    let feed = Action {
        head: "feed r i a",
        needs: "has ?r ?i, socket ?a",
        ends: "empty ?r, increase (stock ?a) 1",
        ..DROP
    };
    let start = Action {
        head: "start r a",
        time: "1",
        needs: ">= (stock ?a) 3",
        holds: "at ?r ?a",
        ends: "key ?a",
        ..NONE
    };
    let facts = links("road", 0..4) + "(socket p4) (= (stock p4) 0) (lies i0 p0) (lies i1 p0) (lies i2 p0)";
    assert_eq!(makespan(&Site::new(&[feed, start], 5, &[0, 0, 0], &facts, "(key p4)").plan()), 11.0);
}

#[test]
fn a_total_of_what_robots_hold_is_shared_out_in_full_loads() {
    let scoop = Action {
        head: "scoop r a",
        time: "1",
        needs: "key ?a, < (charge ?r) 3",
        holds: "at ?r ?a",
        ends: "increase (charge ?r) 1",
        ..NONE
    };
    let tip = Action {
        head: "tip r a",
        needs: "socket ?a",
        ends: "increase (riders) (charge ?r), assign (charge ?r) 0",
        ..scoop
    };
    let facts =
        links("road", 0..2) + "(key p0) (socket p2) (= (riders) 0) (= (charge r0) 0) (= (charge r1) 0)";
    let steps = Site::new(&[scoop, tip], 3, &[0, 0], &facts, "(>= (riders) 6)").plan();
    assert_eq!((count(&steps, "tip"), makespan(&steps)), (2, 8.0), "{steps:?}");
}

#[test]
#[ignore = "long"]
fn rounds_are_repeated_until_each_job_has_the_amount_that_it_needs() {
    let fill = Action {
        head: "fill r a",
        time: "1",
        needs: "socket ?a",
        holds: "at ?r ?a",
        ends: "assign (charge ?r) 2",
        ..NONE
    };
    let pour = Action {
        head: "pour r a",
        needs: "",
        ends: "increase (stock ?a) (charge ?r), assign (charge ?r) 0",
        ..fill
    };
    let seal = Action { head: "seal r a", needs: ">= (stock ?a) (pace ?r ?a)", ends: "key ?a", ..fill };
    let numbers = "(= (charge r0) 0) (= (stock p0) 0) (= (stock p2) 0) (= (pace r0 p0) 4) (= (pace r0 p2) 7)";
    let facts = links("road", 0..2) + "(socket p1)" + numbers;
    assert_eq!(
        count(&Site::new(&[fill, pour, seal], 3, &[1], &facts, "(key p0) (key p2)").plan(), "pour"),
        6
    );
}

#[test]
fn a_start_is_kept_apart_from_an_end_that_may_not_come_before_it() {
    let wait = Action { head: "wait r a", time: "4", holds: "at ?r ?a", ends: "free ?a", ..NONE };
    let sweep = Action {
        head: "sweep r a",
        time: "2",
        needs: "free ?a, forall (?p - place) (imply (door ?a ?p) (key ?p))",
        starts: "increase (riders) 1",
        ends: "key ?a, decrease (riders) 1",
        ..wait
    };
    let site = Site::new(
        &[wait, sweep],
        2,
        &[0, 1],
        "(free p0) (= (riders) 0)",
        "(key p0) (key p1) (<= (riders) 0)",
    );
    let step = |action: &str, args: [&str; 2], start| PlannedStep {
        action: action.into(),
        args: args.map(Into::into).into(),
        start,
        duration: None,
    };
    let kept = vec![
        step("wait", ["r1", "p1"], 0.0),
        step("sweep", ["r0", "p0"], 3.0),
        step("sweep", ["r1", "p1"], 4.1),
    ];
    assert_eq!(makespan(&site.plan_with(&Start::Kept(kept), |_| {}).unwrap()), 6.0);
}

/// Three rooms in a row. Between them is a road, a door or the lift.
fn random_site(seed: u64) -> Site {
    let mut random = Random::new(seed);
    let mut facts =
        links("road", 0..2) + &links("road", 3..5) + &links("road", 6..8) + "(= (riders) 0) (cabin p2)";
    facts += &links(["road", "door", "shaft"][random.below(3)], 2..3);
    facts += &links(["road", "door"][random.below(2)], 5..6);
    let mut goal = String::new();
    for item in 0..2 + random.below(6) {
        facts += &format!("(lies i{item} p{})", random.below(9));
        goal += &format!("(lies i{item} p{})", random.below(9));
    }
    let robots = Vec::from_iter((0..1 + random.below(5)).map(|_| random.below(9)));
    Site::new(&[&LIFT[..], &[PUSH, PASS]].concat(), 9, &robots, &facts, &goal)
}

in_both_tiers!(random_sites_get_valid_plans_that_depend_on_neither_the_run_nor_the_unit_of_time);
fn random_sites_get_valid_plans_that_depend_on_neither_the_run_nor_the_unit_of_time(tier: Tier) {
    for seed in 0..tier.pick(1, 8) {
        let site = random_site(seed);
        let steps = site.plan();
        assert_eq!(steps, site.plan(), "seed {seed}");
        let scaled = Site { scale: 100_000, ..site }.plan();
        assert_eq!((makespan(&scaled) / 100_000.0).floor(), makespan(&steps), "seed {seed}");
    }
}
