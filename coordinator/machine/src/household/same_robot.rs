//! Gives "…, then go to the sofa" to the robot that has done the sub-task before it, whichever reader has read it.

use lamma_lm::{Follows, has_no_subject};
use lamma_pddl::ast::Condition;
use lamma_planning::mission::understand::Subgoal;

const PARALLEL: [&str; 4] = ["meanwhile", "meantime", "while", "simultaneously"];

pub(super) fn link_trips(subgoals: &mut [Subgoal], instruction: &str) {
    let mut words = instruction.split(|c: char| !c.is_alphabetic());
    let may_order = !words.any(|word| PARALLEL.contains(&&*word.to_lowercase()));
    for (at, subgoal) in subgoals.iter_mut().enumerate().skip(1) {
        let is_free = subgoal.meant_for.is_empty() && (may_order || !subgoal.after.is_empty());
        let Some(goal) = for_same_robot(&subgoal.goal).filter(|_| is_free && has_no_subject(&subgoal.text))
        else {
            continue;
        };
        subgoal.goal = goal;
        if may_order && !subgoal.after.contains(&(at - 1)) {
            subgoal.after.push(at - 1);
        }
    }
}

/// `None` unless the goal only wants any robot at an object.
fn for_same_robot(goal: &Condition) -> Option<Condition> {
    match goal {
        Condition::And(parts) if parts.len() == 1 => for_same_robot(&parts[0]),
        Condition::Exists(variables, body) => match &variables[..] {
            [robot] if robot.types.iter().any(|kind| kind == "robot") => Follows::LastWork.in_goal(goal),
            // "The counter" is any of several. The robot's variable has to come first.
            _ => {
                let Condition::Exists(robot, trip) = for_same_robot(body)? else { return None };
                Some(Condition::Exists(robot, Box::new(Condition::Exists(variables.clone(), trip))))
            }
        },
        _ => None,
    }
}
