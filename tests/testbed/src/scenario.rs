//! Small worlds for the testbed.

use std::sync::Arc;

use lamma_coordinator::{
    AllocationRule, Coordinator, CoordinatorConfig, GoalGroup, GoalItem, Member, Method, Mission, Patience,
    ScoreGoal, Subgoal, Team, Understanding,
};
use lamma_pddl::ast::{Condition, Domain, Effect, Init, TypedName};
use lamma_pddl::{Name, Source, parse_condition, parse_domain, parse_ground_atom};
use lamma_planner::interpreter::{GroundCondition, Interpreter, WorldState};
use lamma_planner::{GroundAct, MakespanLimits};
use lamma_protocol::{AgentId, Tick};
use lamma_robot::{Robot, RobotConfig};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig};

use crate::bugs::Bug;

const MINI: &str = include_str!("../domains/mini.pddl");

/// A world, a team and a goal.
pub struct Scenario {
    /// The team.
    pub team: Arc<Team>,
    world: Domain,
    init: Vec<Init>,
    understanding: Understanding,
    interpreter: Interpreter,
    goal: GroundCondition,
    /// What never holds if the order that was asked for is kept.
    forbidden: GroundCondition,
}

impl Scenario {
    /// All of them.
    pub fn all() -> Vec<Scenario> {
        vec![Scenario::hand_over(), Scenario::chain()]
    }

    /// Two things into a closed cupboard, then the light out. Nobody can do all of it: one opens, two
    /// carry, one switches.
    pub fn hand_over() -> Self {
        let robots: [(&str, &[&str]); 4] = [
            ("opener", &["Go", "Open"]),
            ("left", &["Go", "Pick", "Put"]),
            ("right", &["Go", "Pick", "Put"]),
            ("switcher", &["Go", "Darken"]),
        ];
        let objects = [
            ("apple", "item"),
            ("pear", "item"),
            ("table", "place"),
            ("cupboard", "door-place"),
            ("wall", "place"),
        ];
        let init = [
            "(in apple table)",
            "(in pear table)",
            "(open table)",
            "(open floor)",
            "(at opener wall)",
            "(at left wall)",
            "(at right table)",
            "(at switcher floor)",
            "(hand-free opener)",
            "(hand-free left)",
            "(hand-free right)",
            "(hand-free switcher)",
        ];
        let subgoals = [
            ("the apple into the cupboard", "(in apple cupboard)", vec![]),
            ("the pear into the cupboard", "(in pear cupboard)", vec![]),
            ("the light out", "(dark)", vec![0, 1]),
        ];
        let out_of_order = "(and (dark) (or (not (in apple cupboard)) (not (in pear cupboard))))";
        Scenario::build(&robots, &objects, &init, &subgoals, out_of_order)
    }

    /// One thing after the other, where the one in the middle needs nothing to be done: the order of the
    /// outer two must not get lost over it.
    pub fn chain() -> Self {
        let robots: [(&str, &[&str]); 2] =
            [("carrier", &["Go", "Open", "Pick", "Put"]), ("switcher", &["Go", "Darken"])];
        let objects = [("apple", "item"), ("table", "place"), ("cupboard", "door-place"), ("wall", "place")];
        let init = [
            "(in apple table)",
            "(open table)",
            "(open floor)",
            "(at carrier wall)",
            "(at switcher wall)",
            "(hand-free carrier)",
            "(hand-free switcher)",
        ];
        let subgoals = [
            ("the apple into the cupboard", "(in apple cupboard)", vec![]),
            ("a free hand", "(hand-free switcher)", vec![0]),
            ("the light out", "(dark)", vec![1]),
        ];
        Scenario::build(&robots, &objects, &init, &subgoals, "(and (dark) (not (in apple cupboard)))")
    }

    /// Two or three carriers without a goal of their own, for a standing team. Only the first opens the cupboard.
    pub(crate) fn carriers(count: usize) -> Self {
        let skills = ["Go", "Pick", "Put", "Open"];
        let robots = &[("ann", &skills[..]), ("bo", &skills[..3]), ("cy", &skills[..3])][..count];
        let objects = [("apple", "item"), ("pear", "item"), ("table", "place"), ("cupboard", "door-place")];
        let own =
            robots.iter().flat_map(|(name, _)| [format!("(at {name} table)"), format!("(hand-free {name})")]);
        let own: Vec<String> = own.collect();
        let mut init = vec!["(in apple table)", "(in pear table)", "(open table)", "(open floor)"];
        init.extend(own.iter().map(String::as_str));
        Scenario::build(robots, &objects, &init, &[], "(dark)")
    }

    pub(crate) fn interpreter(&self) -> &Interpreter {
        &self.interpreter
    }

    /// The order that was asked for is kept in this state.
    pub(crate) fn in_order(&self, state: &WorldState) -> bool {
        !self.interpreter.holds(state, &self.forbidden)
    }

    fn build(
        robots: &[(&str, &[&str])],
        objects: &[(&str, &str)],
        init: &[&str],
        subgoals: &[(&str, &str, Vec<usize>)],
        forbidden: &str,
    ) -> Self {
        let world = parse_domain(&Source::new("mini.pddl", MINI)).expect("the domain parses").value;
        let project = |skills: &[&str]| {
            let mut domain = world.clone();
            domain.actions.retain(|a| skills.iter().any(|s| a.name == *s));
            domain
        };
        let objects: Vec<TypedName> = robots
            .iter()
            .map(|(name, _)| TypedName::new(*name, "robot"))
            .chain(objects.iter().map(|(name, kind)| TypedName::new(*name, *kind)))
            .collect();
        let members = robots
            .iter()
            .map(|(name, skills)| Member { name: Name::new(name), domain: Arc::new(project(skills)) });
        let all: Vec<&str> = robots.iter().flat_map(|(_, skills)| skills.iter().copied()).collect();
        let team = Arc::new(Team {
            members: members.collect(),
            domain: Arc::new(project(&all)),
            objects: objects.clone(),
            relaxations: Vec::new(),
            numbers: Vec::new(),
            skill_facts: Default::default(),
            travel: None,
        });
        let condition = |text: &str| parse_condition(text).expect("the goal parses");
        let group = |(text, goal, _): &(&str, &str, Vec<usize>)| GoalGroup {
            items: vec![GoalItem { text: (*text).into(), condition: condition(goal) }],
            joint: condition(goal),
        };
        let understanding = Understanding {
            subgoals: subgoals
                .iter()
                .enumerate()
                .map(|(i, (text, goal, after))| Subgoal {
                    id: format!("s{}", i + 1),
                    text: (*text).into(),
                    goal: condition(goal),
                    after: after.clone(),
                    lasting: true,
                    advice: Vec::new(),
                    meant_for: Vec::new(),
                    words: Vec::new(),
                })
                .collect(),
            goal: ScoreGoal { groups: subgoals.iter().map(group).collect() },
            assumptions: Vec::new(),
            bans: Vec::new(),
        };
        let init = init.iter().map(|f| Init::Fact(parse_ground_atom(f).expect("the fact parses"))).collect();
        let interpreter = Interpreter::new(&world, &objects).expect("the domain makes sense");
        let ground = |condition: &Condition| interpreter.ground_condition(condition).expect("it makes sense");
        let (goal, forbidden) = (ground(&understanding.goal.joint()), ground(&condition(forbidden)));
        Scenario { team, world, init, understanding, interpreter, goal, forbidden }
    }

    pub(crate) fn robot(&self, index: usize) -> Robot {
        Robot::new(RobotConfig {
            id: AgentId(index as u16),
            pid: 1000 + index as u32,
            domain: Ok(self.team.members[index].domain.clone()),
            expansions: 20_000,
            share: None,
        })
    }

    /// The simulator that has kept these records.
    pub(crate) fn arbiter(&self, bug: Option<Bug>, records: &[String]) -> Result<Arbiter, String> {
        Arbiter::resume(self.world(bug), records.iter().map(String::as_str)).map_err(|e| e.to_string())
    }

    pub(crate) fn world(&self, bug: Option<Bug>) -> WorldConfig {
        let agents = self.team.members.iter().map(|m| AgentSpec {
            name: m.name.clone(),
            skills: m.domain.actions.iter().map(|a| a.name.clone()).collect(),
        });
        let mut domain = self.world.clone();
        if bug == Some(Bug::EffectLeftOut)
            && let Some(put) = domain.actions.iter_mut().find(|action| action.name == "Put")
            && let Effect::And(parts) = &mut put.effect
        {
            parts.pop();
        }
        WorldConfig {
            domain,
            objects: self.team.objects.clone(),
            init: self.init.clone(),
            agents: agents.collect(),
            on_lost: (bug != Some(Bug::LostHandsHold)).then(|| Name::new("Lost")),
            step_ms: 0,
            events: Vec::new(),
            travel: None,
        }
    }

    /// The coordinator that has kept these records.
    pub(crate) fn coordinator(&self, bug: Option<Bug>, records: &[String], now: Tick) -> Coordinator {
        Coordinator::resume(self.config(bug), records.iter().map(String::as_str), now)
            .expect("the team makes sense")
    }

    /// A coordinator that keeps no journal of its own.
    pub(crate) fn new_coordinator(&self) -> Coordinator {
        Coordinator::new(self.config(None)).expect("the team makes sense")
    }

    fn config(&self, bug: Option<Bug>) -> CoordinatorConfig {
        let patient = Patience { join_ms: u64::MAX / 2_000, stall_ms: u64::MAX / 2_000 };
        CoordinatorConfig {
            team: self.team.clone(),
            mission: Mission::Divide(None),
            score: None,
            reference: None,
            method: Method::default(),
            rule: AllocationRule::Shortest,
            solve_only: false,
            expansions: 20_000,
            makespan: MakespanLimits::default(),
            time_limit_ms: if bug == Some(Bug::EndlessPatience) { u64::MAX / 2_000 } else { 90_000 },
            step_ms: 0,
            patience: if bug == Some(Bug::EndlessPatience) { patient } else { Patience::default() },
        }
    }

    /// What the team is to do.
    pub(crate) fn understanding(&self) -> &Understanding {
        &self.understanding
    }

    /// The world at the start.
    pub(crate) fn start(&self) -> WorldState {
        self.interpreter.initial(&self.init).expect("the facts make sense")
    }

    /// Does an action, if it is possible.
    pub(crate) fn apply(&self, state: &mut WorldState, act: &GroundAct) -> Result<(), String> {
        let action = self.interpreter.instantiate(act).map_err(|e| e.to_string())?;
        self.interpreter.apply(state, &action).map(drop).map_err(|e| e.to_string())
    }

    pub(crate) fn goal_holds(&self, state: &WorldState) -> bool {
        self.interpreter.holds(state, &self.goal)
    }

    /// Whether the team without these could reach the goal from the start: then "infeasible" is a lie. Judged by what the
    /// skills allow, not by a planner: each skill that is needed must be left.
    pub(crate) fn is_feasible_without(&self, lost: &[AgentId]) -> bool {
        let left = (0..).map(AgentId).zip(&self.team.members).filter(|(agent, _)| !lost.contains(agent));
        let left: Vec<&Member> = left.map(|(_, member)| member).collect();
        self.team.domain.actions.iter().all(|action| left.iter().any(|member| member.can(&action.name)))
    }
}
