//! Whether a goal could still be reached: asked of the planner, for those who were left, from where the world was.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_coordinator::bound::JointTask;
use lamma_coordinator::decompose::{decompose, given, score_goal};
use lamma_coordinator::{Team, Understanding, Understood, house};
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::{Limits, Outcome, SearchOptions};
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{Task, World, WorldSource};
use lamma_team::team::machines::language_model;

/// How long the planner may look for a plan before the question stays open.
const PATIENCE: Duration = Duration::from_secs(20);
/// What it may use: a small host has this beside a team.
const MEMORY: usize = 2 << 30;

/// What the planner says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    /// There is a plan, of so many steps.
    Possible(usize),
    /// There is none, and why.
    Impossible(String),
    /// It found neither a plan nor a proof.
    Open(String),
}

/// What a task is judged by, and who is there to reach it.
pub struct Quest {
    team: Team,
    goal: Option<Condition>,
}

impl Quest {
    /// Of a run. A sentence is read again by the embedded default; what a chat model made of it is not known here.
    pub fn of(spec: &RunSpec, world: &World) -> Result<Quest, Failure> {
        Ok(match world {
            World::Household(setup) => {
                let WorldSource::Household(household) = &spec.source else {
                    return Err(Failure::fault("a household's world without a household"));
                };
                let goal = match (&household.score, &household.task) {
                    (Some(entries), _) => {
                        Some(score_goal(setup, entries).map_err(Failure::bad_input)?.joint())
                    }
                    (None, Task::Goal(entries)) => {
                        Some(given(setup, entries).map_err(Failure::bad_input)?.final_goal())
                    }
                    (None, Task::Instruction { .. }) if spec.lm.is_built_in() => {
                        let mut model = language_model(&spec.lm, spec.seed)?;
                        let facts = setup.facts().cloned().collect();
                        let never = AtomicBool::new(false);
                        let read =
                            spec.instruction().map(|i| decompose(model.as_mut(), setup, &facts, &i, &never));
                        match read {
                            Some(Understood::Yes(understanding)) => Some(understanding.goal.joint()),
                            _ => None,
                        }
                    }
                    (None, Task::Instruction { .. }) => None,
                };
                Quest { team: house::team(setup), goal }
            }
            World::Team(task) => {
                let names: Vec<Name> = task.agents.iter().map(|agent| agent.name.clone()).collect();
                let goal = Understanding::of_goal(&task.goal).final_goal();
                Quest { team: Team::of_task(task, &names), goal: Some(goal) }
            }
        })
    }

    /// Whether those of the team that are not `gone` could reach the goal from these facts.
    pub fn ask(&self, gone: &BTreeSet<String>, facts: &BTreeSet<GroundAtom>) -> Answer {
        let Some(goal) = &self.goal else {
            return Answer::Open("what the language model understood is not known here".into());
        };
        let left = |(_, member): &(usize, &lamma_coordinator::Member)| !gone.contains(member.name.as_str());
        let left: Vec<usize> = self.team.members.iter().enumerate().filter(left).map(|(i, _)| i).collect();
        if left.is_empty() {
            return Answer::Impossible("nobody is left".into());
        }
        let joint = match JointTask::new(&self.team, &left, facts, goal) {
            Ok(joint) => joint,
            Err(why) => return Answer::Open(why),
        };
        let limits = Limits { time: Some(PATIENCE), memory_bytes: Some(MEMORY), ..Limits::default() };
        match lamma_planner::solve(&joint.task, &SearchOptions::default(), &limits, &AtomicBool::new(false)) {
            Outcome::Found(plan) => Answer::Possible(plan.acts.len()),
            Outcome::Unsolvable(why) => Answer::Impossible(why.to_string()),
            Outcome::GaveUp(why) => Answer::Open(why.to_string()),
        }
    }
}
