//! Follows a run against its whole mission: final goal, intermediate goals, ordering and prohibitions.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::{GroundCondition, Interpreter, WorldState};
use lamma_planning::mission::understand::{MissionSpec, Subgoal};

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
    /// If it was achieved, the logical time from which it held to the end, or at which an intermediate goal first held.
    pub since: f64,
    /// The facts that it is about.
    pub atoms: BTreeSet<GroundAtom>,
}

/// The parts by which the goal share is counted: the optional jobs only where nothing is required.
pub fn scored<'p>(required: &'p [Part], optional: &'p [Part]) -> &'p [Part] {
    if required.is_empty() { optional } else { required }
}

/// The facts that a condition is about.
pub fn atoms(condition: &GroundCondition) -> BTreeSet<GroundAtom> {
    condition.literals().iter().map(|literal| literal.atom.clone()).collect()
}

/// The sub-goals of which the final state does not tell: intermediate and ordered ones.
pub fn milestones(mission: &MissionSpec) -> impl Iterator<Item = (usize, &Subgoal)> {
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
    mission: &'a MissionSpec,
    /// The facts of the optional jobs.
    optional: &'a [&'a Condition],
    /// Milestones with their conditions, and whether these held in the previous state.
    watched: Vec<(usize, GroundCondition, bool)>,
    /// Milestones that held at some moment after all their predecessors.
    pub reached: BTreeSet<usize>,
    /// Milestones that a robot achieved before their predecessors, and that were not done again.
    pub early: BTreeSet<usize>,
    /// The logical time of the next state.
    pub now: f64,
    /// When each milestone was reached.
    reached_at: BTreeMap<usize, f64>,
    /// The facts of the final goal and then the optional ones, each with the time since which it holds.
    finals: Vec<(GroundCondition, Option<f64>)>,
    /// By fact: the positions in `finals` of those that read it.
    readers: BTreeMap<GroundAtom, Vec<usize>>,
}

impl<'a> Monitor<'a> {
    /// Before the first state.
    pub fn new(
        mission: &'a MissionSpec,
        optional: &'a [&'a Condition],
        interpreter: &Interpreter,
    ) -> Result<Self, InterpretError> {
        let watched = milestones(mission)
            .map(|(s, subgoal)| Ok((s, interpreter.ground_condition(&subgoal.goal)?, false)));
        let items = mission.goal.groups.iter().flat_map(|group| &group.items);
        let facts = items.map(|item| &item.condition).chain(optional.iter().copied());
        let finals = facts.map(|fact| Ok((interpreter.ground_condition(fact)?, None)));
        let finals: Vec<(GroundCondition, Option<f64>)> = finals.collect::<Result<_, InterpretError>>()?;
        let mut readers: BTreeMap<GroundAtom, Vec<usize>> = BTreeMap::new();
        for (position, (condition, _)) in finals.iter().enumerate() {
            for fact in atoms(condition) {
                readers.entry(fact).or_default().push(position);
            }
        }
        Ok(Monitor {
            mission,
            optional,
            watched: watched.collect::<Result<_, InterpretError>>()?,
            reached: BTreeSet::new(),
            early: BTreeSet::new(),
            now: 0.0,
            reached_at: BTreeMap::new(),
            finals,
            readers,
        })
    }

    /// The next state, which a robot's step led to or something else.
    pub fn observe(&mut self, interpreter: &Interpreter, state: &WorldState, by_robot: bool) {
        self.observe_milestones(interpreter, state, by_robot);
        for (condition, since) in &mut self.finals {
            *since = interpreter.holds(state, condition).then(|| since.unwrap_or(self.now));
        }
    }

    /// The same where only these facts have changed, and no goal reads a number or a derived fact.
    pub fn observe_facts(
        &mut self,
        interpreter: &Interpreter,
        state: &WorldState,
        by_robot: bool,
        changed: &[GroundAtom],
    ) {
        self.observe_milestones(interpreter, state, by_robot);
        for &position in changed.iter().filter_map(|fact| self.readers.get(fact)).flatten() {
            let (condition, since) = &mut self.finals[position];
            *since = interpreter.holds(state, condition).then(|| since.unwrap_or(self.now));
        }
    }

    fn observe_milestones(&mut self, interpreter: &Interpreter, state: &WorldState, by_robot: bool) {
        for (s, condition, held) in &mut self.watched {
            let holds = interpreter.holds(state, condition);
            if !holds {
                self.early.remove(s);
            } else if self.mission.subgoals[*s].after.iter().all(|before| self.reached.contains(before)) {
                self.reached.insert(*s);
                self.reached_at.entry(*s).or_insert(self.now);
            } else if by_robot && !*held {
                self.early.insert(*s);
            }
            *held = holds;
        }
    }

    /// The parts of the mission, judged in the final state.
    pub fn parts(&self, interpreter: &Interpreter, state: &WorldState) -> Result<Vec<Part>, InterpretError> {
        let subgoals = &self.mission.subgoals;
        let mut parts = Vec::new();
        for group in &self.mission.goal.groups {
            let first = parts.len();
            for item in &group.items {
                let (ground, _) = &self.finals[parts.len()];
                let owner = self
                    .watched
                    .iter()
                    .find(|(s, goal, _)| subgoals[*s].lasting && atoms(ground).is_subset(&atoms(goal)));
                parts.push(Part {
                    text: item.text.clone(),
                    milestones: owner.map(|(s, ..)| subgoals[*s].after.clone()).unwrap_or_default(),
                    ..self.final_part(parts.len(), &item.condition, interpreter, state)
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
        let intermediate = self.watched.iter().filter(|(s, ..)| !subgoals[*s].lasting);
        parts.extend(intermediate.map(|(s, goal, _)| Part {
            text: subgoals[*s].text.clone(),
            condition: Condition::TRUE,
            milestones: vec![*s],
            reached: self.reached.contains(s),
            unmet: Vec::new(),
            since: self.reached_at.get(s).copied().unwrap_or(self.now),
            atoms: atoms(goal),
        }));
        Ok(parts)
    }

    /// The optional jobs, judged in the final state.
    pub fn optional_parts(&self, interpreter: &Interpreter, state: &WorldState) -> Vec<Part> {
        let first = self.finals.len() - self.optional.len();
        let facts = (first..).zip(self.optional);
        facts.map(|(position, fact)| self.final_part(position, fact, interpreter, state)).collect()
    }

    fn final_part(
        &self,
        position: usize,
        fact: &Condition,
        interpreter: &Interpreter,
        state: &WorldState,
    ) -> Part {
        let (ground, since) = &self.finals[position];
        Part {
            text: fact.to_string(),
            condition: fact.clone(),
            milestones: Vec::new(),
            reached: interpreter.holds(state, ground),
            unmet: interpreter.missing(state, ground).iter().map(ToString::to_string).collect(),
            since: since.unwrap_or(self.now),
            atoms: atoms(ground),
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_condition, parse_domain, parse_ground_atom};

    use super::*;

    /// What "(a) on the way, then (b)" makes of these states, at times from 1: its parts, and whether the order was broken.
    fn judge(states: &[&[&str]]) -> (Vec<Part>, bool) {
        let domain =
            parse_domain(&Source::new("d", "(define (domain d) (:predicates (a) (b)))")).unwrap().value;
        let interpreter = Interpreter::new(&domain, &[]).unwrap();
        let mut mission = MissionSpec::of_goal(&parse_condition("(b)").unwrap());
        let first =
            Subgoal { goal: parse_condition("(a)").unwrap(), lasting: false, ..mission.subgoals[0].clone() };
        mission.subgoals[0].after = vec![0];
        mission.subgoals.insert(0, first);
        let mut monitor = Monitor::new(&mission, &[], &interpreter).unwrap();
        let mut state = interpreter.initial(&[]).unwrap();
        for facts in states {
            state.facts = facts.iter().map(|fact| parse_ground_atom(fact).unwrap()).collect();
            monitor.now += 1.0;
            monitor.observe(&interpreter, &state, true);
        }
        (monitor.parts(&interpreter, &state).unwrap(), !monitor.early.is_empty())
    }

    fn follow(states: &[&[&str]]) -> (Vec<bool>, bool) {
        let (parts, early) = judge(states);
        (parts.iter().map(|part| part.reached).collect(), early)
    }

    #[test]
    fn a_final_goal_dates_from_its_last_achievement_and_an_intermediate_one_from_its_first() {
        let (parts, _) = judge(&[&["(a)"], &["(b)"], &["(a)"], &["(b)"], &["(b)"]]);
        assert_eq!(Vec::from_iter(parts.iter().map(|part| part.since)), [4.0, 1.0]);
    }

    #[test]
    fn the_final_state_is_not_the_whole_mission() {
        assert_eq!(follow(&[&["(a)"], &["(b)"]]), (vec![true, true], false));
        assert_eq!(follow(&[&["(b)"]]), (vec![true, false], true));
        assert_eq!(follow(&[&["(b)"], &["(a)", "(b)"]]), (vec![true, true], true));
        assert_eq!(follow(&[&["(b)"], &["(a)"], &["(b)"]]), (vec![true, true], false));
    }
}
