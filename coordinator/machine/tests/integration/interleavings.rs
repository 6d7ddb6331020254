//! What the gates promise: however the robots' steps interleave, as long as the gates allow it, every step is
//! possible and the same goal is reached. Tried in full on teams' plans for made-up tasks of real scenes, and for
//! things that only several robots together can lift.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_domains::generate;
use lamma_domains::tasks::Task;
use lamma_machine::household::decompose::given;
use lamma_machine::household::team::team;
use lamma_pddl::ast::{GroundAtom, Init};
use lamma_pddl::{Name, Source, parse_domain, parse_problem};
use lamma_planner::MakespanLimits;
use lamma_planner::interpreter::{GroundCondition, Interpreter, WorldState};
use lamma_planning::auction::alone::plan;
use lamma_planning::mission::Subjects;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::allocation::NoAllocation;
use lamma_planning::plan::team_plan::{TeamPlan, ground_act};
use lamma_planning::team::{Member, Team};
use lamma_tiers::{Tier, in_both_tiers};

/// Of one plan, so many ways to be underway are looked at; generated tasks have fewer.
const WAYS: usize = 20_000;

/// A team's plan for a task.
struct Planned {
    interpreter: Interpreter,
    initial: WorldState,
    goal: GroundCondition,
    /// As the auction gives it, and after central improvement.
    plans: Vec<TeamPlan>,
}

/// Plans as a run does, with every robot's planning in this process. `None` where the team cannot do it.
fn planned(team: Team, facts: BTreeSet<GroundAtom>, understanding: &MissionSpec) -> Option<Planned> {
    let interpreter = team.interpreter().unwrap();
    let (initial, final_goal) = (team.state(facts), understanding.final_goal());
    let goal = interpreter.ground_condition(&final_goal).unwrap();
    let team = Arc::new(team);
    let improvement = MakespanLimits { conflicts: 1_000, size: 400_000, ..MakespanLimits::default() };
    let plans =
        [None, Some(improvement)].map(|limits| plan(&team, initial.clone(), &understanding.subgoals, limits));
    let [auctioned, improved] = match plans {
        [Err(NoAllocation::Infeasible(_)), _] => return None,
        plans => plans.map(Result::unwrap),
    };
    assert!(improved.makespan <= auctioned.makespan);
    Some(Planned { interpreter, initial, goal, plans: vec![auctioned, improved] })
}

/// Every way the steps can interleave: by how far everybody is, the states that the world can be in.
fn interleave(planned: &Planned, plan: &TeamPlan) -> Result<usize, String> {
    let Planned { interpreter, initial, goal, .. } = planned;
    let actions: Vec<Vec<_>> = plan
        .steps
        .iter()
        .map(|own| own.iter().map(|s| interpreter.instantiate(&ground_act(&s.act)).unwrap()).collect())
        .collect();
    let members = plan.steps.len();
    let mut seen: BTreeMap<Vec<usize>, Vec<WorldState>> = BTreeMap::new();
    let mut open = vec![(vec![0usize; members], initial.clone())];
    while let Some((done, state)) = open.pop() {
        let states = seen.entry(done.clone()).or_default();
        if states.contains(&state) {
            continue;
        }
        states.push(state.clone());
        let mut stuck = true;
        for member in 0..members {
            let Some(step) = plan.steps[member].get(done[member]) else { continue };
            if step.gates.iter().any(|gate| done[gate.agent.index()] < gate.done.index()) {
                continue;
            }
            stuck = false;
            let (mut after, mut further) = (state.clone(), done.clone());
            interpreter
                .apply(&mut after, &actions[member][done[member]])
                .map_err(|violation| format!("{} after {done:?}: {violation}", step.act))?;
            further[member] += 1;
            open.push((further, after));
        }
        let finished = done.iter().zip(&plan.steps).all(|(done, own)| *done == own.len());
        if stuck && !finished {
            return Err(format!("everybody waits after {done:?}"));
        }
        if finished && !interpreter.holds(&state, goal) {
            return Err(format!("the goal does not hold at some end: {goal}"));
        }
    }
    Ok(seen.values().map(Vec::len).sum())
}

fn check(task: &Task) -> bool {
    let (world, _) = task.world(0).unwrap();
    let understanding = given(&world, &task.goal).unwrap();
    let Some(planned) = planned(team(&world), world.facts().cloned().collect(), &understanding) else {
        return false;
    };
    for plan in &planned.plans {
        let ways: usize = plan.steps.iter().map(|own| own.len() + 1).product();
        assert!(ways < WAYS, "{}: {ways} ways to be underway", task.id);
        let tried = interleave(&planned, plan);
        assert!(tried.is_ok(), "{}: {tried:?}\n{:#?}", task.id, plan.timeline);
    }
    true
}

in_both_tiers!(any_interleaving_of_a_generated_tasks_plan_reaches_the_goal);
fn any_interleaving_of_a_generated_tasks_plan_reaches_the_goal(tier: Tier) {
    let scenes = ["FloorPlan6", "FloorPlan201", "FloorPlan301", "FloorPlan401"];
    let tasks = scenes.iter().flat_map(|scene| generate::tasks(scene, 2, 11).unwrap());
    let done = tasks.take(tier.pick(1, 8)).filter(check).count();
    assert!(done >= tier.pick(1, 6), "only {done} tasks were planned for");
}

#[test]
#[ignore = "long"]
fn any_interleaving_of_a_joint_lift_reaches_the_goal() {
    let robot = |name: &str, kg: f64| {
        format!(
            r#"{{"name": "{name}", "capacity_kg": {kg}, "hands": 1,
                "skills": ["GoToObject", "PickupObject", "PutObject", "OpenObject", "CloseObject"]}}"#
        )
    };
    let objects = r#"[{"type": "Mug", "count": 1, "in": "CounterTop", "is": {}},
        {"type": "Apple", "count": 1, "in": "CounterTop", "is": {}}]"#;
    for (kilos, goal) in [
        (vec![0.6, 0.6], r#"[{"object": "Sink", "contains": ["Mug"]}]"#),
        (vec![0.4, 0.4, 0.4], r#"[{"object": "Sink", "contains": ["Mug"]}]"#),
        (vec![0.6, 0.6], r#"[{"object": "Fridge", "contains": ["Mug", "Apple"]}]"#),
    ] {
        let team: Vec<String> =
            kilos.iter().enumerate().map(|(i, kg)| robot(&format!("r{}", i + 1), *kg)).collect();
        let text = format!(
            r#"{{"id": "lift {kilos:?}", "scene": "FloorPlan6", "instruction": "-", "team": [{}],
                "objects": {objects}, "goal": {goal}}}"#,
            team.join(", ")
        );
        let task: Task = serde_json::from_str(&text).unwrap();
        assert!(check(&task), "{}: no plan", task.id);
    }
}

/// A cost that every step adds to orders nothing.
#[test]
fn any_interleaving_of_traffic_in_a_corridor_reaches_the_goal() {
    for cost in ["", "(increase (driven) 1)"] {
        let domain = format!(
            "(define (domain aisle) (:requirements :typing :numeric-fluents) (:types cart cell)
               (:predicates (on ?r - cart ?c - cell) (clear ?c - cell) (link ?a ?b - cell)) (:functions (driven))
               (:action roll :parameters (?r - cart ?a ?b - cell)
                 :precondition (and (on ?r ?a) (clear ?b) (or (link ?a ?b) (link ?b ?a)))
                 :effect (and (not (on ?r ?a)) (on ?r ?b) (clear ?a) (not (clear ?b)) {cost})))"
        );
        let problem = "(define (problem swap) (:domain aisle) (:objects a b c - cart c1 c2 c3 c4 c5 bay dock - cell)
            (:init (link c1 c2) (link c2 c3) (link c3 c4) (link c4 c5) (link c3 bay) (link bay dock) (= (driven) 0)
                   (on a c1) (on b c5) (on c c3) (clear c2) (clear c4) (clear bay) (clear dock))
            (:goal (and (on a c5) (on b c1) (on c c3))))";
        let domain = Arc::new(parse_domain(&Source::new("domain", domain)).unwrap().value);
        let problem = parse_problem(&Source::new("problem", problem)).unwrap().value;
        let mut team = Team::of_names([]);
        team.members =
            ["a", "b", "c"].map(|name| Member { name: Name::new(name), domain: domain.clone() }).into();
        (team.domain, team.objects) = (domain, problem.objects);
        let (mut facts, mut numbers) = (BTreeSet::new(), Vec::new());
        for item in problem.init {
            match item {
                Init::Fact(fact) => facts.extend([fact]),
                Init::Value(..) => numbers.extend((!cost.is_empty()).then_some(item)),
            }
        }
        team.numbers = numbers.into_iter().collect();
        let planned =
            planned(team, facts, &MissionSpec::of_parts(&problem.goal, &Subjects::default())).unwrap();
        for plan in &planned.plans {
            assert!(plan.makespan < plan.timeline.len() as f64, "the carts move one after the other");
            assert!(interleave(&planned, plan).unwrap() > plan.timeline.len());
        }
    }
}
