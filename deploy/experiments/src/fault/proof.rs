//! What was left of a mission after the faults, as one planning task for the survivors, and what the planner says of it.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::atomic::AtomicBool;

use lamma_coordinator::bans::as_planned;
use lamma_coordinator::{Team, Understanding, house};
use lamma_pddl::Name;
use lamma_pddl::ast::{
    Action, Atom, Condition, Decimal, Domain, Effect, GroundAtom, Init, Problem, Signature, Term, TypedName,
};
use lamma_planner::{GroundLimits, Limits, Outcome, SearchOptions, WorldState};
use lamma_protocol::message::Act;
use lamma_team::error::Failure;
use lamma_team::run::world::World;

use super::monitor::milestones;
use crate::result_log::write_file;

// No limit is a time, so that a verdict does not depend on the host's load.
const EXPANSIONS: u64 = 200_000;
const GROUND_ACTIONS: usize = 500_000;
/// Expansions times operators: large tasks get fewer expansions.
const WORK: u64 = 200_000_000;

const LOST: &str = "robot-was-lost";

/// What the planner says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// There is a plan, and what shows it.
    Possible(String),
    /// There is none, and why.
    Impossible(String),
    /// It found neither a plan nor a proof. Every limit ends here.
    Open(String),
}

/// Where the last fault left a run.
pub struct Situation {
    /// The world, after lost robots have released what they held.
    pub state: WorldState,
    /// The milestones reached so far.
    pub reached: BTreeSet<usize>,
    /// The robots that are gone for good.
    pub gone: BTreeSet<String>,
}

/// See the module.
pub struct Remaining<'a> {
    mission: &'a Understanding,
    domain: Domain,
    problem: Problem,
}

fn reached(milestone: usize) -> Atom {
    Atom { predicate: Name::new(format!("milestone-{}-reached", milestone + 1)), args: Vec::new() }
}

fn with_milestones(condition: &Condition, milestones: impl IntoIterator<Item = usize>) -> Condition {
    Condition::And(
        milestones.into_iter().map(|s| Condition::Atom(reached(s))).chain([condition.clone()]).collect(),
    )
}

impl<'a> Remaining<'a> {
    /// Lost robots take part in no action, prohibitions remove the facts that the forbidden actions need, and each
    /// milestone is an action that needs its goal and its predecessors.
    pub fn new(world: &World, mission: &'a Understanding, situation: &Situation) -> Result<Self, Failure> {
        let team = match world {
            World::Household(setup) => house::team(setup),
            World::Team(task) => {
                Team::of_task(task, &task.agents.iter().map(|agent| agent.name.clone()).collect::<Vec<_>>())
            }
        };
        let is_gone = |name: &Name| situation.gone.iter().any(|gone| *name == gone.as_str());
        let left: Vec<usize> = (0..team.members.len()).filter(|m| !is_gone(&team.members[*m].name)).collect();
        let (mut domain, mut facts) = team.joint(&left);
        facts.extend(as_planned(situation.state.facts.clone(), &mission.bans));

        let interpreter = team.interpreter().map_err(Failure::fault)?;
        domain.predicates.push(Signature {
            name: LOST.into(),
            params: vec![TypedName::new("r", "object")],
            private_to: None,
        });
        facts.extend(situation.gone.iter().map(|robot| GroundAtom::new(LOST, [robot.as_str()])));
        for action in &mut domain.actions {
            let may_be_lost = |param: &&TypedName| {
                param.types.is_empty() || param.types.iter().any(|of| interpreter.objects_of(of).any(is_gone))
            };
            let alive = action.params.iter().skip(1).filter(may_be_lost).map(|param| {
                let lost = Atom { predicate: LOST.into(), args: vec![Term::Variable(param.name.clone())] };
                Condition::Not(Box::new(Condition::Atom(lost)))
            });
            action.precondition = Condition::And(alive.chain([action.precondition.clone()]).collect());
            action.agent = None;
        }

        let mut objects = team.objects.clone();
        for (s, subgoal) in milestones(mission) {
            // These actions name objects, which PDDL allows of constants only.
            domain.constants.append(&mut objects);
            let name = reached(s).predicate;
            facts.extend(
                situation
                    .reached
                    .contains(&s)
                    .then(|| GroundAtom { predicate: name.clone(), args: Vec::new() }),
            );
            domain.predicates.push(Signature { name, params: Vec::new(), private_to: None });
            domain.actions.push(Action {
                name: Name::new(format!("reach-milestone-{}", s + 1)),
                agent: None,
                params: Vec::new(),
                precondition: with_milestones(&subgoal.goal, subgoal.after.iter().copied()),
                effect: Effect::Add(reached(s)),
                duration: None,
            });
        }
        if !domain.requirements.iter().any(|known| *known == ":adl") {
            domain.requirements.push(":adl".into());
        }
        let values = situation
            .state
            .values
            .iter()
            .map(|(function, value)| Init::Value(function.clone(), Decimal(value.to_string())));
        let problem = Problem {
            name: "after-the-faults".into(),
            domain: domain.name.clone(),
            objects,
            init: facts.into_iter().map(Init::Fact).chain(values).collect(),
            goal: with_milestones(&mission.goal.joint(), milestones(mission).map(|(s, _)| s)),
            metric: None,
        };
        Ok(Remaining { mission, domain, problem })
    }

    /// Whether the whole mission can be completed.
    pub fn whole(&self) -> Answer {
        self.solve(&self.problem)
    }

    /// Whether the condition can hold after these milestones.
    pub fn part(&self, condition: &Condition, milestones: &[usize]) -> Answer {
        self.solve(&Problem {
            goal: with_milestones(condition, milestones.iter().copied()),
            ..self.problem.clone()
        })
    }

    fn solve(&self, problem: &Problem) -> Answer {
        let size = GroundLimits { instances: GROUND_ACTIONS, ..GroundLimits::default() };
        let task = match lamma_planner::ground(&self.domain, problem, &size) {
            Ok(task) => task,
            Err(error) => return Answer::Open(error.to_string()),
        };
        let limits = Limits {
            expansions: Some(EXPANSIONS.min(WORK / task.operators.len().max(1) as u64)),
            ..Limits::default()
        };
        match lamma_planner::solve(&task, &SearchOptions::default(), &limits, &AtomicBool::new(false)) {
            Outcome::Found(plan) => {
                let steps: Vec<Act> = plan
                    .acts
                    .iter()
                    .filter(|act| !act.args.is_empty())
                    .map(|act| Act::new(&act.action, &act.args))
                    .collect();
                match steps.iter().find(|act| self.mission.bans.iter().any(|ban| ban.forbids(act))) {
                    Some(act) => Answer::Open(format!("the plan found has the prohibited step {act}")),
                    None => Answer::Possible(format!("a plan of {} steps was left", steps.len())),
                }
            }
            Outcome::Unsolvable(why) => Answer::Impossible(why.to_string()),
            Outcome::GaveUp(why) => Answer::Open(why.to_string()),
        }
    }

    /// Writes the task as PDDL, for another planner to check.
    pub fn export(&self, folder: &Path) -> Result<(), Failure> {
        write_file(folder, "domain.pddl", &self.domain.to_string())?;
        write_file(folder, "problem.pddl", &self.problem.to_string())
    }
}
