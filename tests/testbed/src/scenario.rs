//! The small worlds of the deterministic testbed. A `Scenario` is a world, a team and a goal; it builds the state
//! machines of a simulated run, optionally with a seeded `Bug`, and tells the checker what is true.

mod hidden;
mod turning;

use std::sync::Arc;

use lamma_machine::fleet::patience::Patience;
use lamma_machine::machine::{Coordinator, CoordinatorConfig, Options};
use lamma_pddl::ast::{Condition, Domain, Effect, Init, Problem, TypedName};
use lamma_pddl::{Hidden, Name, Source, parse_condition, parse_domain, parse_ground_atom, parse_problem};
use lamma_planner::interpreter::{GroundCondition, Interpreter, WorldState};
use lamma_planner::{GroundAct, MakespanLimits};
use lamma_planning::mission::Mission;
use lamma_planning::mission::method::Method;
use lamma_planning::mission::understand::{GoalGroup, GoalItem, MissionSpec, ScoreGoal, Subgoal};
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::team::{Member, Team};
use lamma_protocol::{AgentId, Tick};
use lamma_robot::{Robot, RobotConfig};
use lamma_simulator::{AgentSpec, Arbiter, Simulator, TimedFaults, WorldConfig, WorldOptions};
use lamma_world::traffic_texts;

use crate::bugs::Bug;

const MINI: &str = include_str!("../domains/mini.pddl");
const WORKSHOP: &str = include_str!("../domains/workshop.pddl");

/// The places of [`Scenario::grid`], named by column and row.
pub(crate) const CELLS: [&str; 12] = ["a1", "a2", "a3", "b1", "b2", "b3", "c1", "c2", "c3", "d1", "d2", "d3"];

/// A world, a team and a goal.
pub struct Scenario {
    /// The team.
    pub team: Arc<Team>,
    world: Domain,
    init: Vec<Init>,
    /// What happens to a lost robot.
    pub(crate) on_lost: Name,
    /// Whether the coordinator searches for shorter plans.
    improves: bool,
    /// The time limit of planning, by the wall clock.
    time_limit_ms: u64,
    /// What the team does not know at the start.
    hidden: Hidden,
    understanding: MissionSpec,
    interpreter: Interpreter,
    goal: GroundCondition,
    /// What never holds if the order that was asked for is kept.
    forbidden: GroundCondition,
}

/// The robots stand at these places in turn, with free hands.
fn own_facts(robots: &[(&str, &[&str])], places: &[&str]) -> Vec<String> {
    let placed = robots.iter().zip(places.iter().cycle());
    placed
        .flat_map(|((name, _), place)| [format!("(at {name} {place})"), format!("(hand-free {name})")])
        .collect()
}

/// The domain's text and the problem of [`Scenario::traffic`].
fn traffic_problem() -> (&'static str, Problem) {
    let (domain, problem) = traffic_texts(5, 2, 0);
    (domain, parse_problem(&Source::new("traffic", problem)).expect("the problem parses").value)
}

impl Scenario {
    /// The scenarios from which a seed draws: three worlds with two to eight robots, and two of the worlds with hidden
    /// state too.
    pub fn all() -> Vec<Scenario> {
        let workshops = [2, 3, 5, 8].map(Scenario::workshop);
        [Scenario::hand_over(), Scenario::chain(), Scenario::cupboard(6)]
            .into_iter()
            .chain(workshops)
            .chain([Scenario::traffic()])
            .chain(Scenario::with_hidden_state())
            .collect()
    }

    /// The shipped world with exclusive cells: five robots and two totes between shelves.
    fn traffic() -> Self {
        let (domain, problem) = traffic_problem();
        Scenario::on_map(domain, &problem, &["drive", "load", "unload"])
    }

    /// Every robot of the problem has all these skills, and each part of its goal is a subgoal.
    fn on_map(domain: &str, problem: &Problem, skills: &[&str]) -> Self {
        let typed = problem.objects.iter().map(|object| (object.name.as_str(), object.types[0].as_str()));
        let (robots, objects): (Vec<_>, Vec<_>) = typed.partition(|(_, kind)| *kind == "robot");
        let robots = Vec::from_iter(robots.iter().map(|(name, _)| (*name, skills)));
        let goals = Vec::from_iter(problem.goal.conjuncts().iter().map(ToString::to_string));
        let subgoals = Vec::from_iter(goals.iter().map(|goal| (goal.as_str(), goal.as_str(), Vec::new())));
        Scenario {
            init: problem.init.clone(),
            on_lost: Name::new("clear-away"),
            // On a map, improving the plan would take ten times as long as the rest of a run.
            improves: false,
            ..Scenario::build(domain, &robots, &objects, &[], &subgoals, "(or)")
        }
    }

    /// Carts and painters take turns in the roster. Two parts are painted in the booth and brought to the dock, and then
    /// a painter signs.
    fn workshop(size: usize) -> Self {
        let (cart, painter) = (["Drive", "Load", "Unload"], ["Drive", "Paint", "Sign"]);
        let places = ["store", "booth", "dock"];
        let names: Vec<String> =
            (0..size).map(|at| format!("{}{}", ["cart", "painter"][at % 2], at / 2 + 1)).collect();
        let robots = names.iter().zip([&cart[..], &painter[..]].into_iter().cycle());
        let robots: Vec<(&str, &[&str])> = robots.map(|(name, skills)| (name.as_str(), skills)).collect();
        let objects =
            [&places.map(|place| (place, "place"))[..], &[("lid", "item"), ("door", "item")]].concat();
        let own = own_facts(&robots, &places);
        let mut init = vec!["(in lid store)", "(in door store)", "(booth booth)"];
        init.extend(["(next store booth)", "(next booth store)", "(next booth dock)", "(next dock booth)"]);
        init.extend(own.iter().map(String::as_str));
        let subgoals = [
            ("the lid painted and at the dock", "(and (painted lid) (in lid dock))", vec![]),
            ("the door painted and at the dock", "(and (painted door) (in door dock))", vec![]),
            ("signed", "(signed)", vec![0, 1]),
        ];
        let out_of_order = "(and (signed) (not (and (painted lid) (painted door))))";
        Scenario::build(WORKSHOP, &robots, &objects, &init, &subgoals, out_of_order)
    }

    /// The task of [`Scenario::hand_over`] for a team in which every skill is there more than once.
    fn cupboard(size: usize) -> Self {
        let kinds: [&[&str]; 3] =
            [&["Go", "Pick", "Put"], &["Go", "Open", "Darken"], &["Go", "Open", "Pick", "Put"]];
        let names: Vec<String> = (1..=size).map(|number| format!("r{number}")).collect();
        let robots: Vec<(&str, &[&str])> =
            names.iter().map(String::as_str).zip(kinds.into_iter().cycle()).collect();
        Scenario::two_into_the_cupboard(&robots, &own_facts(&robots, &["wall", "table", "floor"]))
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
        Scenario::two_into_the_cupboard(&robots, &own_facts(&robots, &["wall", "wall", "table", "floor"]))
    }

    fn two_into_the_cupboard(robots: &[(&str, &[&str])], own: &[String]) -> Self {
        let objects = [
            ("apple", "item"),
            ("pear", "item"),
            ("table", "place"),
            ("cupboard", "door-place"),
            ("wall", "place"),
        ];
        let mut init = vec!["(in apple table)", "(in pear table)", "(open table)", "(open floor)"];
        init.extend(own.iter().map(String::as_str));
        let subgoals = [
            ("the apple into the cupboard", "(in apple cupboard)", vec![]),
            ("the pear into the cupboard", "(in pear cupboard)", vec![]),
            ("the light out", "(dark)", vec![0, 1]),
        ];
        let out_of_order = "(and (dark) (or (not (in apple cupboard)) (not (in pear cupboard))))";
        Scenario::build(MINI, robots, &objects, &init, &subgoals, out_of_order)
    }

    /// Three ordered sub-goals, of which the second holds from the start. The order of the first and the third must be
    /// kept all the same.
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
        Scenario::build(MINI, &robots, &objects, &init, &subgoals, "(and (dark) (not (in apple cupboard)))")
    }

    /// Up to four carriers without a goal of their own, for a standing team. Only the first opens the cupboard.
    pub(crate) fn carriers(count: usize, items: &[&str]) -> Self {
        let skills = ["Go", "Pick", "Put", "Open"];
        let robots =
            &[("ann", &skills[..]), ("bo", &skills[..3]), ("cy", &skills[..3]), ("di", &skills[..3])]
                [..count];
        let mut objects = Vec::from_iter(items.iter().map(|item| (*item, "item")));
        objects.extend([("table", "place"), ("cupboard", "door-place")]);
        let mut own = own_facts(robots, &["table"]);
        own.extend(items.iter().map(|item| format!("(in {item} table)")));
        let mut init = vec!["(open table)", "(open floor)"];
        init.extend(own.iter().map(String::as_str));
        Scenario::build(MINI, robots, &objects, &init, &[], "(dark)")
    }

    /// A world without a goal of its own, for a standing team.
    pub(crate) fn of_world(world: &lamma_world::World) -> Self {
        let task = &world.task;
        Scenario {
            team: Arc::new(Team::of_world(task)),
            world: task.domain.clone(),
            init: task.init.clone(),
            on_lost: world.on_lost.clone().expect("the world says what happens to a lost robot"),
            interpreter: Interpreter::new(&task.domain, &task.objects).expect("the domain makes sense"),
            // While lost robots bar the way, a search may be in vain, and no virtual time passes meanwhile.
            time_limit_ms: 10_000,
            ..Scenario::carriers(1, &[])
        }
    }

    /// Three robots and two totes on a grid of exclusive cells, for a standing team.
    pub(crate) fn grid() -> Self {
        let starts = [("ann", "a1"), ("bo", "d3"), ("cy", "b3")];
        let robots = starts.map(|(name, _)| (name, &["drive", "load", "unload"][..]));
        let mut objects = Vec::from(CELLS.map(|cell| (cell, "place")));
        objects.extend([("apple", "tote"), ("pear", "tote")]);
        let mut init = vec!["(tote-at apple d1)".to_owned(), "(tote-at pear a3)".to_owned()];
        for (name, cell) in starts {
            init.extend([format!("(robot-at {name} {cell})"), format!("(empty {name})")]);
        }
        let distance = |a: &str, b: &str| a.bytes().zip(b.bytes()).map(|(a, b)| a.abs_diff(b)).sum::<u8>();
        for cell in CELLS {
            let neighbours = CELLS.iter().filter(|other| distance(cell, other) == 1);
            init.extend(neighbours.map(|other| format!("(lane {cell} {other})")));
            init.extend(starts.iter().all(|(_, taken)| *taken != cell).then(|| format!("(free {cell})")));
        }
        let init = Vec::from_iter(init.iter().map(String::as_str));
        let domain = traffic_texts(1, 0, 0).0;
        Scenario {
            on_lost: Name::new("clear-away"),
            ..Scenario::build(domain, &robots, &objects, &init, &[], "(or)")
        }
    }

    pub(crate) fn interpreter(&self) -> &Interpreter {
        &self.interpreter
    }

    /// The order that was asked for is kept in this state.
    pub(crate) fn in_order(&self, state: &WorldState) -> bool {
        !self.interpreter.holds(state, &self.forbidden)
    }

    fn build(
        domain: &str,
        robots: &[(&str, &[&str])],
        objects: &[(&str, &str)],
        init: &[&str],
        subgoals: &[(&str, &str, Vec<usize>)],
        forbidden: &str,
    ) -> Self {
        let world =
            parse_domain(&Source::new("the testbed's domain", domain)).expect("the domain parses").value;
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
            numbers: Default::default(),
            skill_facts: Default::default(),
            travel: None,
        });
        let condition = |text: &str| parse_condition(text).expect("the goal parses");
        let group = |(text, goal, _): &(&str, &str, Vec<usize>)| GoalGroup {
            items: vec![GoalItem { text: (*text).into(), condition: condition(goal) }],
            joint: condition(goal),
        };
        let understanding = MissionSpec {
            preferences: Vec::new(),
            extent: Default::default(),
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
                    final_place: None,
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
        Scenario {
            team,
            world,
            init,
            on_lost: Name::new("Lost"),
            improves: true,
            time_limit_ms: 90_000,
            hidden: Hidden::default(),
            understanding,
            interpreter,
            goal,
            forbidden,
        }
    }

    pub(crate) fn robot(&self, index: usize) -> Robot {
        Scenario::robot_of(index, &self.team.members[index])
    }

    pub(crate) fn robot_of(index: usize, member: &Member) -> Robot {
        Robot::new(RobotConfig {
            id: AgentId(index as u16),
            pid: 1000 + index as u32,
            domain: Ok(member.domain.clone()),
            expansions: 20_000,
            share: None,
        })
    }

    /// The simulator, restored from these records of its journal.
    pub(crate) fn arbiter(&self, bug: Option<Bug>, records: &[String]) -> Result<Simulator, String> {
        let sequenced = |arbiter| match self.has_hidden_state() {
            true => Simulator::halting(arbiter, TimedFaults::default()),
            false => Simulator::unsequenced(arbiter),
        };
        Arbiter::with_options(self.world(bug), WorldOptions::default().with_hidden(self.hidden.clone()))
            .and_then(|new| new.replay(records.iter().map(String::as_str)))
            .map(sequenced)
            .map_err(|e| e.to_string())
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
            on_lost: (bug != Some(Bug::LostHandsHold)).then(|| self.on_lost.clone()),
            step_ms: 0,
            events: Vec::new(),
            travel: None,
        }
    }

    /// The coordinator, restored from these records of its journal.
    pub(crate) fn coordinator(&self, bug: Option<Bug>, records: &[String], now: Tick) -> Coordinator {
        let options = Options { improve: self.improves, ..Options::default() };
        Coordinator::resume(self.config(bug), records.iter().map(String::as_str), now)
            .expect("the team makes sense")
            .with_options(options)
            .with_hidden(self.hidden.clone())
    }

    /// A coordinator that keeps no journal of its own.
    pub(crate) fn new_coordinator(&self, rule: AllocationRule, time_limit_ms: Option<u64>) -> Coordinator {
        let time_limit_ms = time_limit_ms.unwrap_or(self.time_limit_ms);
        Coordinator::new(CoordinatorConfig { rule, time_limit_ms, ..self.config(None) })
            .expect("the team makes sense")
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
            time_limit_ms: if bug == Some(Bug::EndlessPatience) {
                u64::MAX / 2_000
            } else {
                self.time_limit_ms
            },
            step_ms: 0,
            patience: if bug == Some(Bug::EndlessPatience) { patient } else { Patience::default() },
        }
    }

    /// What the team is to do.
    pub(crate) fn understanding(&self) -> &MissionSpec {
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

    /// Whether the team without the `lost` robots could reach the goal from the start, so that "infeasible" would be
    /// false. It is judged by skills, not by a planner: each skill that is needed must be left. A robot that was
    /// cleared away, and is in no fact with a place any more, is of no use when it returns.
    pub(crate) fn is_feasible_without(&self, lost: &[AgentId], state: &WorldState) -> bool {
        let is_placed = |member: &&Member| {
            state.facts.iter().any(|fact| fact.args.len() == 2 && fact.args[0] == member.name)
        };
        let left = (0..).map(AgentId).zip(&self.team.members).filter(|(agent, _)| !lost.contains(agent));
        let left: Vec<&Member> = left.map(|(_, member)| member).filter(is_placed).collect();
        self.team.domain.actions.iter().all(|action| left.iter().any(|member| member.can(&action.name)))
    }
}
