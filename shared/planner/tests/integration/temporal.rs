//! Temporal semantics and planning through the public interface.

use lamma_pddl::ast::{Domain, Problem};
use lamma_pddl::multi_agent::{Part, Veil, union};
use lamma_pddl::{
    Source, Timing, check_timed_problem, parse_domain, parse_problem, parse_timed_domain, parse_timed_problem,
};
use lamma_planner::timed::{
    Constraints, Event, SEPARATION, TemporalOutcome, TemporalPlanner, TimedInterpreter,
};
use lamma_planner::{GroundAct, Limits, WorldState, read_timed_plan};
use lamma_tiers::{Tier, in_both_tiers};
use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng, SeedableRng};

#[derive(Clone, Debug, PartialEq)]
struct Task {
    domain: Domain,
    problem: Problem,
    timing: Timing,
}

fn parse(domain: &str, problem: &str) -> Task {
    let (domain, source) = (Source::new("domain", domain), Source::new("problem", problem));
    let domain = parse_timed_domain(&domain).unwrap_or_else(|report| panic!("{report}")).value;
    let problem = parse_timed_problem(&source).unwrap_or_else(|report| panic!("{report}")).value;
    let report = check_timed_problem(&domain.domain, &problem, &source);
    assert!(!report.has_errors(), "{report}");
    Task {
        domain: domain.domain,
        problem: problem.problem,
        timing: Timing::new(domain.durative, problem.literals),
    }
}

fn task(domain: &str, problem: &str) -> Task {
    parse(&format!("(define (domain d) {domain})"), &format!("(define (problem p) (:domain d) {problem})"))
}

fn solve(planner: TemporalPlanner<'_>) -> TemporalOutcome {
    let limits = Limits { expansions: Some(20_000), ..Limits::default() };
    planner.plan(&limits, &false.into()).expect("a meaningful task")
}

fn makespan(planner: TemporalPlanner<'_>) -> f64 {
    match solve(planner) {
        TemporalOutcome::Found(plan) => plan.makespan,
        other => panic!("{other:?}"),
    }
}

impl Task {
    fn planner(&self) -> TemporalPlanner<'_> {
        TemporalPlanner::new(&self.domain, &self.problem, &self.timing)
    }

    fn start(&self) -> (TimedInterpreter, WorldState) {
        let timed =
            TimedInterpreter::new(&self.domain, &self.problem.objects, &self.timing).expect("a domain");
        let state = timed.interpreter().initial(&self.problem.init).expect("a state");
        (timed, state)
    }

    fn verdict(&self, plan: &str) -> String {
        let steps = read_timed_plan(&Source::new("plan", plan)).expect("a plan").expect("times");
        self.start().0.validate(&self.problem, &steps, SEPARATION).expect("a verdict").to_string()
    }
}

fn names(prefix: &str, count: usize, suffix: &str) -> String {
    (0..count).map(|at| format!("{prefix}{at}{suffix} ")).collect()
}

const FERRY: &str =
    "(:types robot) (:predicates (open) (across ?r - robot) (seen ?r - robot)) (:functions (wh ?r - robot))
    (:durative-action charge :parameters (?r - robot) :duration (and (>= ?duration 1) (<= ?duration 60))
      :condition (over all (<= (wh ?r) 25)) :effect (increase (wh ?r) (* #t 1)))
    (:durative-action cross :parameters (?r - robot) :duration (= ?duration 8)
      :condition (and (over all (open)) (over all (>= (wh ?r) 5)))
      :effect (and (decrease (wh ?r) (* #t 2)) (at end (across ?r))
                   (forall (?o - robot) (when (at start (across ?o)) (at end (seen ?o))))))";

fn ferry(charge: u32, init: &str) -> Task {
    task(FERRY, &format!("(:objects r - robot) (:init (= (wh r) {charge}) {init}) (:goal (across r))"))
}

const WINDOWS: &str = "(at 2 (open)) (at 9 (not (open))) (at 20 (open)) (at 28 (not (open)))";

#[test]
fn continuous_effects_add_up_and_invariants_hold_in_between() {
    assert!(ferry(21, "(open)").verdict("0: (cross r) [8]").contains("is valid"));
    assert!(ferry(20, "(open)").verdict("0: (cross r) [8]").contains("(>= (wh r) 5) does not hold"));
    assert!(ferry(13, "(open)").verdict("0: (cross r) [8]\n0: (charge r) [8]").contains("is valid"));
    let gap = FERRY.replace("(>= (wh ?r) 5)", "(or (> (wh ?r) 19) (< (wh ?r) 19))");
    let gap = task(&gap, "(:objects r - robot) (:init (= (wh r) 21) (open)) (:goal (across r))");
    assert!(gap.verdict("0: (cross r) [8]").contains("at some time between"));
}

#[test]
fn non_linear_change_is_refused() {
    for (old, new) in [("(* #t 2)", "(* #t #t)"), ("(* #t 2)", "(* #t (wh ?r))"), ("25", "(/ 1 (wh ?r))")] {
        let text = format!("(define (domain d) {})", FERRY.replace(old, new));
        let report = parse_timed_domain(&Source::new("domain", text)).expect_err(new);
        assert!(report.render().contains("non-linear"), "{report}");
    }
}

#[test]
fn a_robot_charges_no_longer_than_it_must() {
    assert!(makespan(ferry(10, "(open)").planner()) < 19.01);
    assert!(makespan(ferry(10, "(open) (at 19.5 (not (open)))").planner()) < 19.01);
}

#[test]
fn steps_wait_for_a_window_that_is_long_enough() {
    let task = ferry(25, WINDOWS);
    let (timed, state) = task.start();
    assert_eq!(makespan(task.planner()), 28.0);
    assert_eq!(makespan(task.planner().from_state(&state, 10.0)), 28.0);
    assert!(matches!(solve(task.planner().from_state(&state, 30.0)), TemporalOutcome::Unsolvable(_)));
    assert!(task.verdict("2: (cross r) [8]").contains("violated after 9.000"));
    let free = Constraints::default();
    let steps = timed.schedule(&state, 0.0, &[(GroundAct::new("cross", ["r"]), None)], &free).unwrap();
    let order = timed.happenings(&state, 0.0, &steps, &free).unwrap();
    let events: Vec<Event> = order[2..].iter().map(|happening| happening.event).collect();
    assert_eq!(events, [Event::Literal(2), Event::Start(0), Event::End(0), Event::Literal(3)]);
    assert_eq!(order[3].after, [2]);
}

#[test]
fn an_invariant_does_not_depend_on_what_a_static_fact_exempts() {
    let domain = "(:types job post) (:predicates (needs ?j - job ?p - post) (manned ?p - post) (done ?j - job))
        (:durative-action work :parameters (?j - job) :duration (= ?duration 5)
          :condition (over all (forall (?p - post) (imply (needs ?j ?p) (manned ?p)))) :effect (at end (done ?j)))
        (:action leave :parameters (?p - post) :effect (not (manned ?p)))";
    let problem = "(:objects j - job a b - post) (:init (needs j a) (manned a) (manned b)) (:goal (done j))";
    let assign = "(:action assign :parameters (?j - job ?p - post) :effect (needs ?j ?p))";
    for (more, post, waits) in [("", "a", true), ("", "b", false), (assign, "b", true)] {
        let task = task(&format!("{domain} {more}"), problem);
        let (timed, state) = task.start();
        let acts = [(GroundAct::new("work", ["j"]), None), (GroundAct::new("leave", [post]), None)];
        let steps = timed.schedule(&state, 0.0, &acts, &Constraints::default()).unwrap();
        assert_eq!(steps[1].start >= 5.0, waits, "{more} {post}");
        let verdict = task.verdict(&format!("0: (work j) [5]\n1: (leave {post})"));
        assert_eq!(verdict.starts_with("the plan is valid"), post == "b", "{verdict}");
    }
}

#[test]
fn timing_survives_printing_renaming_and_merging() {
    let task = ferry(25, WINDOWS);
    assert_eq!(parse(&task.timing.domain_text(&task.domain), &task.timing.problem_text(&task.problem)), task);
    let Task { mut domain, mut problem, timing } = task;
    timing.pack(&mut domain, &mut problem.init);
    let mut domain = parse_domain(&Source::new("domain", domain.to_string())).unwrap().value;
    let mut problem = parse_problem(&Source::new("problem", problem.to_string())).unwrap().value;
    let part = Part::new(&"r".into(), &domain, &problem);
    assert_eq!(Timing::unpack(&mut domain, &mut problem.init), timing);
    let mut team = union(&[Veil::of(&part).over(&part)]).unwrap();
    let timing = Timing::unpack(&mut team.domain, &mut team.init);
    assert_eq!(makespan(TemporalPlanner::new(&team.domain, &team.problem(), &timing)), 28.0);
}

#[test]
#[ignore = "long"]
fn fifty_robots_share_the_work_one_step_at_a_time() {
    let domain = "(:types robot row) (:predicates (sown ?x - row)) (:functions (seeds ?r - robot))
        (:action sow :parameters (?r - robot ?x - row) :precondition (>= (seeds ?r) 1)
          :effect (and (decrease (seeds ?r) 1) (sown ?x)))";
    let objects = format!("{} - robot {} - row", names("r", 50, ""), names("x", 100, ""));
    let (init, goal) = (names("(= (seeds r", 50, ") 400)"), names("(sown x", 100, ")"));
    let task = task(domain, &format!("(:objects {objects}) (:init {init}) (:goal (and {goal}))"));
    let actor = |act: &GroundAct| vec![act.args[0].clone()];
    let team = Constraints::default().actors(&actor).instant(1.0);
    assert_eq!(makespan(task.planner().constraints(team)), 1.0, "the last steps start at 1");
    let (timed, state) = task.start();
    let long: Vec<_> =
        (0..20_000).map(|at| (GroundAct::new("sow", [format!("r{}", at % 50), "x0".into()]), None)).collect();
    let steps = timed.schedule(&state, 0.0, &long, &team).unwrap();
    assert_eq!(steps[19_999].start, 399.0);
    assert!(timed.happenings(&state, 0.0, &steps, &team).unwrap().iter().all(|step| step.after.len() <= 1));
}

#[test]
fn an_effect_over_all_tuples_of_a_large_team_is_expanded_only_where_it_fires() {
    let domain = "(:predicates (helps ?a ?b) (free ?a))
        (:action lose :parameters (?r) :effect (forall (?a ?b ?c ?d)
          (when (and (helps ?r ?a) (helps ?a ?b) (helps ?b ?c) (helps ?c ?d)) (free ?d))))";
    let objects = names("r", 100, "");
    let (timed, mut state) =
        task(domain, &format!("(:objects {objects}) (:init (helps r0 r7) (helps r7 r7)) (:goal (and))"))
            .start();
    let action = timed.interpreter().instantiate_in(&state, &GroundAct::new("lose", ["r0"])).unwrap();
    assert_eq!(action.effects.len(), 1);
    assert_eq!(timed.interpreter().apply(&mut state, &action).unwrap().added[0].to_string(), "(free r7)");
}

#[test]
fn object_may_be_a_subtype() {
    let domain = "(:types place object - place box - object) (:predicates (seen ?p - place))
        (:action look :parameters (?p - place) :effect (seen ?p))";
    let task = task(domain, "(:objects b - box) (:init) (:goal (seen b))");
    assert!(matches!(solve(task.planner()), TemporalOutcome::Found(plan) if plan.steps.len() == 1));
}

struct Dice(SplitMix64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        self.0.next_u64() % bound
    }

    fn literal(&mut self) -> String {
        let atom = format!("(p{})", self.below(4));
        if self.below(3) == 0 { format!("(not {atom})") } else { atom }
    }

    fn action(&mut self, number: u64) -> String {
        let conditions = ["at start", "over all", "at end"].map(|time| match self.below(6) {
            0 | 1 => format!("({time} {})", self.literal()),
            2 => format!("({time} (>= (x) {}))", self.below(8)),
            _ => String::new(),
        });
        let changes = [
            "",
            "",
            "(decrease (x) (* #t 1))",
            "(at end (increase (x) ?duration))",
            "(at start (decrease (x) 2))",
        ];
        format!(
            "(:durative-action a{number} :parameters () :duration ({} ?duration {}) :condition (and {})
               :effect (and (at start {}) (at end {}) (at end (g{number})) {}))\n",
            ["=", "=", "<="][self.below(3) as usize],
            number + 2,
            conditions.concat(),
            self.literal(),
            self.literal(),
            changes[self.below(5) as usize]
        )
    }
}

in_both_tiers!(a_task_with_a_valid_plan_is_never_called_unsolvable);
fn a_task_with_a_valid_plan_is_never_called_unsolvable(tier: Tier) {
    let (mut solvable, mut missed) = (0, Vec::new());
    for seed in 0..tier.pick(8, 300) {
        let mut dice = Dice(SplitMix64::seed_from_u64(seed));
        let actions: String = (0..3).map(|number| dice.action(number)).collect();
        let domain =
            format!("(:predicates {} (g0) (g1) (g2)) (:functions (x)) {actions}", names("(p", 4, ")"));
        let literal = format!("(at {}.25 {})", dice.below(9), dice.literal());
        let task =
            task(&domain, &format!("(:init (p0) (p1) (= (x) 6) {literal}) (:goal (and (g0) (g1) (g2)))"));
        let mut guess =
            || (0..3).map(|a| format!("{}.{a}: (a{a}) [{}]\n", dice.below(8), a + 2)).collect::<String>();
        if !(0..40).any(|_| task.verdict(&guess()).contains("is valid")) {
            continue;
        }
        solvable += 1;
        match solve(task.planner()) {
            TemporalOutcome::Found(_) => {}
            TemporalOutcome::Unsolvable(reason) => panic!("seed {seed}: {reason}\n{domain}\n{literal}"),
            _ => missed.push(format!("{actions}{literal}")),
        }
    }
    println!("{} of {solvable} not solved:\n{}", missed.len(), missed.join("\n\n"));
    assert!(tier.is_quick() || solvable >= 80 && missed.len() * 20 <= solvable);
}
