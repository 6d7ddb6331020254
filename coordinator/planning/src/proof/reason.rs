//! Why a goal is out of reach, in words a person can use.
//!
//! It is called once a search has failed. [`why_infeasible`] looks for missing skills and known obstacles whose removal
//! would allow a plan. [`Failed`] asks the planner's explainer for a missing fact or a resource that runs out.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_pddl::ast::{Condition, Domain, GroundAtom, Problem};
use lamma_pddl::{Name, Timing, parse_condition, parse_ground_atom};
use lamma_planner::interpreter::Interpreter;
use lamma_planner::{Explainer, Limits, Outcome, Plan, Unsolvable, explain_failure};

use crate::plan::request::Request;
use crate::plan::team_plan::world_state;
use crate::team::problem::joint_problem;
use crate::team::problem::team_plan;
use crate::team::{Relaxation, SKILL, Team};

/// The team and the robots for which a failure is explained.
#[derive(Clone, Copy)]
pub(crate) struct Obstacles<'a> {
    /// The team.
    pub team: &'a Team,
    /// Members that are alive, by index.
    pub available: &'a [usize],
}

/// Names what stands between the team and the goal, among the skills that nobody has and the obstacles that the team
/// knows of. All are assumed away, and then put back one at a time as long as a plan remains. Those that cannot be put
/// back are the reason. `None` if no plan is found even without all of them. The caller knows that the goal is out of
/// reach as things are.
pub(crate) fn why_infeasible(
    obstacles: Obstacles<'_>,
    facts: &BTreeSet<GroundAtom>,
    goal: &Condition,
    limits: &Limits,
    cancel: &AtomicBool,
) -> Option<String> {
    let Obstacles { team, available } = obstacles;
    let skills = team.missing_skills(available).into_iter().map(|(skill, facts)| Relaxation {
        reason: format!("no available robot has the skill {skill}"),
        facts,
        kept: Vec::new(),
    });
    let mut removed: Vec<Relaxation> = skills.chain(team.relaxations.iter().cloned()).collect();
    if removed.is_empty() {
        return None;
    }
    let plan_without = |removed: &[Relaxation]| {
        let (team, extra) = relaxed(team, removed);
        match team_plan(&team, available, facts, &extra, goal, limits, cancel) {
            Ok(Outcome::Found(plan)) => Some(plan),
            _ => None,
        }
    };
    let mut plan = plan_without(&removed)?;
    let mut i = 0;
    while i < removed.len() && removed.len() > 1 {
        let one = removed.remove(i);
        // Most obstacles have nothing to do with it: the plan that is known goes through with them in place.
        if !goes_through(obstacles, &removed, facts, goal, &plan) {
            match plan_without(&removed) {
                Some(another) => plan = another,
                None => {
                    removed.insert(i, one);
                    i += 1;
                }
            }
        }
    }
    Some(removed.into_iter().map(|r| r.reason).collect::<Vec<_>>().join("; "))
}

/// The planner's own reason with its causes, in a task without durative actions and timed literals.
pub(crate) fn with_causes(
    obstacles: Obstacles<'_>,
    facts: &BTreeSet<GroundAtom>,
    goal: &Condition,
    why: &Unsolvable,
) -> String {
    Failed { obstacles, timing: &Timing::default(), facts, goal }.with_causes(why)
}

/// The likely cause of a search's giving up on the request's goal.
pub(crate) fn likely_cause(request: &Request) -> Option<String> {
    let team = &request.team.with_numbers(&request.state);
    let goal =
        Condition::And(request.subgoals.iter().filter(|it| it.lasting).map(|it| it.goal.clone()).collect());
    let obstacles = Obstacles { team, available: &request.available };
    Failed { obstacles, timing: &request.timing, facts: &request.state.facts, goal: &goal }.likely_cause()
}

/// A goal for which the team has no plan.
pub(crate) struct Failed<'a> {
    pub obstacles: Obstacles<'a>,
    pub timing: &'a Timing,
    pub facts: &'a BTreeSet<GroundAtom>,
    pub goal: &'a Condition,
}

impl Failed<'_> {
    /// The planner's own reason, with the cause of each part that is out of reach, or else with the likely cause.
    pub(crate) fn with_causes(&self, why: &Unsolvable) -> String {
        let mut causes = match why {
            Unsolvable::Unreachable(parts) => self.causes(parts),
            Unsolvable::Exhausted | Unsolvable::OnAPart => Vec::new(),
        };
        if causes.is_empty() {
            causes.extend(self.likely_cause());
        }
        causes.iter().fold(why.to_string(), |text, cause| format!("{text}; {cause}"))
    }

    /// A part of the goal that never holds, with its cause, or else a resource that runs out.
    pub(crate) fn likely_cause(&self) -> Option<String> {
        let (domain, problem) = self.joint_task();
        explain_failure(&domain, &problem, self.timing).map(|cause| without_skill_facts(&cause))
    }

    /// Why some need of a crew is never met. A need is that so many of its facts hold, each of which puts a robot at the task.
    ///
    /// Where robots join a task by a count, the other causes would only say that this count runs out.
    pub(crate) fn missing_crew(&self, needs: &[(usize, Vec<GroundAtom>)]) -> Option<String> {
        let (domain, problem) = self.joint_task();
        let mut explainer = Explainer::new(&domain, &problem, self.timing);
        needs.iter().find_map(|(count, facts)| {
            let never = facts.iter().filter_map(|fact| Some((fact, explainer.why_never(fact)?)));
            let never = Vec::from_iter(never);
            let (fact, cause) = never.first()?;
            (facts.len() - never.len() < *count).then(|| {
                let cause = without_skill_facts(cause);
                format!(
                    "too few robots can reach the task to form a crew, because {fact} never holds: \
                    {cause}"
                )
            })
        })
    }

    /// The causes that are found for these unreachable parts of the goal.
    pub(crate) fn causes(&self, parts: &[String]) -> Vec<String> {
        let (domain, problem) = self.joint_task();
        let mut explainer = Explainer::new(&domain, &problem, self.timing);
        let cause = |part: &String| {
            if let Some(lasting) = part.strip_prefix("(not ").and_then(|rest| rest.strip_suffix(')')) {
                return Some(format!("{lasting} is true, and the team has no way to make it false"));
            }
            let cause = match parse_ground_atom(part) {
                Ok(fact) => explainer.why_never(&fact),
                Err(_) => explainer.unreachable_part(&parse_condition(part).ok()?),
            };
            cause.map(|cause| without_skill_facts(&cause))
        };
        parts.iter().filter_map(cause).collect()
    }

    fn joint_task(&self) -> (Domain, Problem) {
        let Obstacles { team, available } = self.obstacles;
        let (domain, skills) = team.joint(available);
        (domain, joint_problem(team, self.facts, &skills, self.goal))
    }
}

/// A cause in the user's terms, where it ends at a fact by which a joint task says who can do an action.
fn without_skill_facts(cause: &str) -> String {
    let mut text = String::new();
    let mut rest = cause;
    while let Some((before, skill)) = rest.split_once(&format!("({SKILL}")) {
        text += before;
        // Another condition may have tied the action to one robot, and the others may well have the skill.
        match skill.split([' ', ')']).nth(1).filter(|robot| !robot.starts_with('?')) {
            Some(robot) => text += &format!("{robot}, which is not available or cannot perform this action"),
            None => text += "an available robot that can perform this action",
        }
        // The fact and its cause each stand in one pair of parentheses.
        rest = skill.splitn(3, ')').nth(2).unwrap_or_default();
    }
    text + rest
}

/// The team without these obstacles, and the facts that are then so.
fn relaxed(team: &Team, removed: &[Relaxation]) -> (Team, Vec<GroundAtom>) {
    let kept: Vec<Name> = removed.iter().flat_map(|r| r.kept.clone()).collect();
    (team.keeping(&kept), removed.iter().flat_map(|r| r.facts.clone()).collect())
}

/// Whether the team could carry this plan out if these obstacles were not there.
fn goes_through(
    obstacles: Obstacles<'_>,
    removed: &[Relaxation],
    facts: &BTreeSet<GroundAtom>,
    goal: &Condition,
    plan: &Plan,
) -> bool {
    let (team, extra) = relaxed(obstacles.team, removed);
    let (domain, skills) = team.joint(obstacles.available);
    let Ok(interpreter) = Interpreter::new(&domain, &team.objects) else { return false };
    let Ok(goal) = interpreter.ground_condition(goal) else { return false };
    let mut state = world_state(facts);
    state.facts.extend(skills.into_iter().chain(extra));
    let possible = plan.acts.iter().all(|act| {
        let action = interpreter.instantiate(act);
        action.is_ok_and(|action| interpreter.apply(&mut state, &action).is_ok())
    });
    possible && interpreter.holds(&state, &goal)
}
