//! A simulated robot that was lost and is back. If `on_lost` has taken it off the map, it returns to its last place, or to
//! the nearest one that has room. Its load stays where it was put down.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_pddl::ast::{Action, Effect, GroundAtom};
use lamma_pddl::{Name, parse_ground_atom};
use lamma_planner::GroundAct;
use lamma_planner::interpreter::Change;
use lamma_protocol::AgentId;
use lamma_protocol::record::Entry;
use lamma_roles::Role;
use lamma_structure::actions::effects;

use super::Arbiter;
use super::journal::Recording;
use crate::observation::Observation;
use crate::record;

impl Arbiter {
    /// What a lost simulated robot held is put down, if the domain says how. A dead process opens no real gripper.
    pub(super) fn let_go(&mut self, recording: &Recording, agent: AgentId) {
        let (Some(action), Some(spec)) = (&self.on_lost, self.agents.get(agent.index())) else { return };
        if self.executors.contains(&agent) || self.is_channel(agent) {
            return;
        }
        let robot = spec.name.clone();
        let Some(change) = self.befall(recording, &GroundAct::new(action.clone(), [robot.clone()]), None)
        else {
            return;
        };
        let deleted = change.deleted.iter().map(|fact| (fact, true));
        let mut earlier = BTreeMap::new();
        for (fact, held) in deleted.chain(change.added.iter().map(|fact| (fact, false))) {
            if held && self.is_position_of(&robot, fact) || self.is_mark_of_loss(&robot, fact) {
                earlier.insert(fact.to_string(), held);
            }
        }
        // A world that says what a return resets needs no guess.
        if !earlier.is_empty() && self.reset_on_return.is_empty() {
            self.steps.before_loss.insert(agent, earlier);
        }
    }

    /// Lets a robot work again. See also [`WorldOptions::with_reset_on_return`](crate::WorldOptions::with_reset_on_return).
    pub(super) fn reset(&mut self, agent: AgentId) {
        let before_loss = self.steps.before_loss.remove(&agent).filter(|_| self.undoes_losses);
        let Some(spec) = self.agents.get(agent.index()).filter(|_| !self.executors.contains(&agent)) else {
            return;
        };
        let robot = &spec.name;
        let is_own = |fact: &&GroundAtom| {
            self.reset_on_return.contains(&fact.predicate) && fact.args.first() == Some(robot)
        };
        let own = self.state.facts.iter().chain(&self.start.facts).filter(is_own);
        let facts = own.map(|fact| (fact.clone(), self.start.facts.contains(fact))).collect();
        let mut observation = Observation { facts, ..Observation::default() };
        for (text, held) in before_loss.unwrap_or_default() {
            let Ok(fact) = parse_ground_atom(&text) else { continue };
            if self.is_mark_of_loss(robot, &fact) {
                observation.facts.entry(fact).or_insert(held);
            } else if self.is_position_of(robot, &fact) {
                observation.facts.extend(self.placement(robot, &fact).unwrap_or_default().facts);
            }
        }
        let source = robot.to_string();
        let change = self.impose(&observation);
        if change != Change::default() {
            self.write(Entry::Observed { source, change: record::change(&change) });
        }
    }

    fn is_position_of(&self, robot: &Name, fact: &GroundAtom) -> bool {
        let subject = self.variables().roles.subject(&fact.predicate, &Role::Position);
        subject.and_then(|at| fact.args.get(at)) == Some(robot)
    }

    /// Whether a fact is about the robot alone and no skill changes it, as with `(broken r1)`.
    fn is_mark_of_loss(&self, robot: &Name, fact: &GroundAtom) -> bool {
        let changes_it = |action: &Action| {
            let is_it = |effect: &Effect| matches!(effect, Effect::Add(atom) | Effect::Delete(atom) if atom.predicate == fact.predicate);
            effects(&action.effect).into_iter().any(is_it)
                && self.on_lost.as_ref() != Some(&action.name)
                && self.agents.iter().any(|spec| spec.skills.contains(&action.name))
        };
        fact.args == std::slice::from_ref(robot) && !self.domain.actions.iter().any(changes_it)
    }

    /// The facts that put a robot back near its `last` position. `None` if it is on the map, or no place has room.
    fn placement(&self, robot: &Name, last: &GroundAtom) -> Option<Observation> {
        let (variables, facts) = (self.variables(), &self.state.facts);
        let positions = variables.roles.entries().filter(|entry| entry.role == Role::Position);
        let mut present = positions.flat_map(|entry| {
            let first = GroundAtom { predicate: entry.predicate.clone(), args: Vec::new() };
            facts.range(first..).take_while(|fact| fact.predicate == entry.predicate)
        });
        if present.any(|fact| self.is_position_of(robot, fact)) {
            return None;
        }
        // A position of several coordinates has no known neighbours.
        let at = last.args.iter().position(|arg| arg != robot).filter(|_| last.args.len() == 2);
        let neighbours = LazyCell::new(|| self.neighbours());
        let (mut open, mut seen) = (VecDeque::from([last.clone()]), BTreeSet::from([last.clone()]));
        while let Some(position) = open.pop_front() {
            if position.args.iter().all(|arg| self.interpreter.has_object(arg))
                && variables.has_room(robot, &position, facts)
            {
                let mut observation = Observation::default();
                observation.imply(&position);
                if variables.complete(&mut observation, facts).is_ok() {
                    return Some(observation);
                }
            }
            let at = at?;
            for &place in neighbours.get(&position.args[at]).into_iter().flatten() {
                let mut next = position.clone();
                next.args[at] = place.clone();
                if seen.insert(next.clone()) {
                    open.push_back(next);
                }
            }
        }
        None
    }

    /// For each place, those that a fact such as a lane connects it to.
    fn neighbours(&self) -> BTreeMap<&Name, BTreeSet<&Name>> {
        let types = self.variables().roles.place_types();
        let places = BTreeSet::from_iter(types.iter().flat_map(|name| self.interpreter.objects_of(name)));
        let mut neighbours = BTreeMap::<_, BTreeSet<_>>::new();
        for fact in &self.state.facts {
            let mut named =
                fact.args.iter().filter(|arg| places.contains(arg) && !self.ids.contains_key(*arg));
            if let (Some(from), Some(to)) = (named.next(), named.next()) {
                neighbours.entry(from).or_default().insert(to);
            }
        }
        neighbours
    }
}
