//! Follows a run against its whole mission: final goal, intermediate goals, ordering and prohibitions.

use std::collections::BTreeSet;

use lamma_coordinator::{Subgoal, Understanding};
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundCondition, Interpreter, WorldState};

/// A unit of the goal share: a fact of the final goal, or an intermediate goal.
pub struct Part {
    /// In words.
    pub text: String,
    /// What holds at the end.
    pub condition: Condition,
    /// Sub-goals that are reached on the way.
    pub milestones: Vec<usize>,
    /// Whether the run achieved it.
    pub reached: bool,
    /// What the final state lacks of its condition.
    pub unmet: Vec<String>,
}

/// The sub-goals of which the final state does not tell: intermediate and ordered ones.
pub fn milestones(mission: &Understanding) -> impl Iterator<Item = (usize, &Subgoal)> {
    let before: BTreeSet<usize> =
        mission.subgoals.iter().flat_map(|subgoal| &subgoal.after).copied().collect();
    mission
        .subgoals
        .iter()
        .enumerate()
        .filter(move |(s, subgoal)| !subgoal.lasting || !subgoal.after.is_empty() || before.contains(s))
}

/// See the module.
pub struct Monitor<'a> {
    mission: &'a Understanding,
    /// Milestones with their conditions, and whether these held in the previous state.
    watched: Vec<(usize, GroundCondition, bool)>,
    /// Milestones that held at some moment after all their predecessors.
    pub reached: BTreeSet<usize>,
    /// Milestones that a robot achieved before their predecessors, and that were not done again.
    pub early: BTreeSet<usize>,
}

impl<'a> Monitor<'a> {
    /// Before the first state.
    pub fn new(mission: &'a Understanding, interpreter: &Interpreter) -> Result<Self, InterpretError> {
        let watched = milestones(mission)
            .map(|(s, subgoal)| Ok((s, interpreter.ground_condition(&subgoal.goal)?, false)));
        Ok(Monitor {
            mission,
            watched: watched.collect::<Result<_, _>>()?,
            reached: BTreeSet::new(),
            early: BTreeSet::new(),
        })
    }

    /// The next state, which a robot's step led to or something else.
    pub fn observe(&mut self, interpreter: &Interpreter, state: &WorldState, by_robot: bool) {
        for (s, condition, held) in &mut self.watched {
            let holds = interpreter.holds(state, condition);
            if !holds {
                self.early.remove(s);
            } else if self.mission.subgoals[*s].after.iter().all(|before| self.reached.contains(before)) {
                self.reached.insert(*s);
            } else if by_robot && !*held {
                self.early.insert(*s);
            }
            *held = holds;
        }
    }

    /// The parts of the mission, judged in the final state.
    pub fn parts(&self, interpreter: &Interpreter, state: &WorldState) -> Result<Vec<Part>, InterpretError> {
        let atoms = |condition: &GroundCondition| -> BTreeSet<GroundAtom> {
            condition.literals().iter().map(|literal| literal.atom.clone()).collect()
        };
        let subgoals = &self.mission.subgoals;
        let mut parts = Vec::new();
        for group in &self.mission.goal.groups {
            let first = parts.len();
            for item in &group.items {
                let ground = interpreter.ground_condition(&item.condition)?;
                let owner = self
                    .watched
                    .iter()
                    .find(|(s, goal, _)| subgoals[*s].lasting && atoms(&ground).is_subset(&atoms(goal)));
                parts.push(Part {
                    text: item.text.clone(),
                    condition: item.condition.clone(),
                    milestones: owner.map(|(s, ..)| subgoals[*s].after.clone()).unwrap_or_default(),
                    reached: interpreter.holds(state, &ground),
                    unmet: interpreter.missing(state, &ground).iter().map(ToString::to_string).collect(),
                });
            }
            // Facts that hold, but not of the same objects, count one less.
            if parts[first..].iter().all(|part| part.reached)
                && !interpreter.holds(state, &interpreter.ground_condition(&group.joint)?)
                && let Some(part) = parts.get_mut(first)
            {
                (part.condition, part.reached) = (group.joint.clone(), false);
            }
        }
        parts.extend(subgoals.iter().enumerate().filter(|(_, subgoal)| !subgoal.lasting).map(
            |(s, subgoal)| Part {
                text: subgoal.text.clone(),
                condition: Condition::TRUE,
                milestones: vec![s],
                reached: self.reached.contains(&s),
                unmet: Vec::new(),
            },
        ));
        Ok(parts)
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_condition, parse_domain, parse_ground_atom};

    use super::*;

    /// What "(a) on the way, then (b)" makes of these states: its parts, and whether the order was broken.
    fn follow(states: &[&[&str]]) -> (Vec<bool>, bool) {
        let domain =
            parse_domain(&Source::new("d", "(define (domain d) (:predicates (a) (b)))")).unwrap().value;
        let interpreter = Interpreter::new(&domain, &[]).unwrap();
        let mut mission = Understanding::of_goal(&parse_condition("(b)").unwrap());
        let first =
            Subgoal { goal: parse_condition("(a)").unwrap(), lasting: false, ..mission.subgoals[0].clone() };
        mission.subgoals[0].after = vec![0];
        mission.subgoals.insert(0, first);
        let mut monitor = Monitor::new(&mission, &interpreter).unwrap();
        let mut state = interpreter.initial(&[]).unwrap();
        for facts in states {
            state.facts = facts.iter().map(|fact| parse_ground_atom(fact).unwrap()).collect();
            monitor.observe(&interpreter, &state, true);
        }
        (
            monitor.parts(&interpreter, &state).unwrap().iter().map(|part| part.reached).collect(),
            !monitor.early.is_empty(),
        )
    }

    #[test]
    fn the_final_state_is_not_the_whole_mission() {
        assert_eq!(follow(&[&["(a)"], &["(b)"]]), (vec![true, true], false));
        assert_eq!(follow(&[&["(b)"]]), (vec![true, false], true));
        assert_eq!(follow(&[&["(b)"], &["(a)", "(b)"]]), (vec![true, true], true));
        assert_eq!(follow(&[&["(b)"], &["(a)"], &["(b)"]]), (vec![true, true], false));
    }
}
