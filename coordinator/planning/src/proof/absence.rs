//! Names the robots whose absence puts a goal out of reach, and says what the team lacks without them.
//!
//! A chain of missing facts would end at such a robot's skill or place, and would read as a fault of the domain. So the
//! robots are given back to the relaxation instead: first only their moves, and then the least of their work.

use std::collections::BTreeSet;

use lamma_bidding::schema::named_objects;
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, GroundAtom, Term};
use lamma_roles::Role;
use lamma_structure::fillers;

use super::minimal_subset::minimal_subset;
use super::unreachable::has_relaxed_plan;
use crate::jobs::listed;
use crate::plan::focus::Focus;
use crate::plan::model::Model;
use crate::plan::request::Request;
use crate::team::skill_predicate;

/// A goal that the available robots cannot reach.
pub(super) struct Absence<'a> {
    pub request: &'a Request,
    pub model: &'a Model,
    pub focus: &'a Focus,
    pub goal: &'a Condition,
}

impl Absence<'_> {
    /// `None` if the relaxation does not show that a robot which is absent or off the map is the cause.
    pub fn cause(&self) -> Option<String> {
        let team = &self.model.team;
        let robots = (0..team.members.len())
            .filter(|&it| !team.is_channel(it) && !self.model.name(it).as_str().is_empty());
        let (present, absent): (Vec<usize>, Vec<usize>) =
            robots.partition(|robot| self.request.available.contains(robot));
        let positions = self.positions();
        let is_off_map = |robot: &usize| {
            self.model.roles.moves().iter().any(|action| self.is_able(*robot, action))
                && positions.iter().all(|(other, _)| other != robot)
                && !self.model.skills(*robot).any(|action| self.enters_map(action))
        };
        let off_map = Vec::from_iter(present.into_iter().filter(is_off_map));
        if absent.is_empty() && off_map.is_empty() || self.is_reachable_with(Vec::new()) != Some(false) {
            return None;
        }
        self.carrier(&absent)
            .or_else(|| self.blockers(&absent))
            .or_else(|| self.workers(&absent))
            .or_else(|| self.leavers(&off_map))
    }

    fn is_reachable_with(&self, facts: Vec<GroundAtom>) -> Option<bool> {
        let mut start = self.model.start.clone();
        start.facts.extend(facts);
        has_relaxed_plan(self.model, self.focus, &start, self.goal, &self.request.available)
    }

    /// Whether the goal may be reachable if these robots take these actions too.
    fn is_enough(&self, robots: &[usize], actions: &[&Name]) -> bool {
        let mut skills = Vec::new();
        for &robot in robots {
            let own = actions.iter().filter(|action| self.model.team.members[robot].can(action));
            skills
                .extend(own.map(|it| GroundAtom::new(skill_predicate(it), [self.model.name(robot).clone()])));
        }
        !skills.is_empty() && self.is_reachable_with(skills) == Some(true)
    }

    /// Each robot that has a place, with the name of that place.
    fn positions(&self) -> Vec<(usize, String)> {
        let roles = &self.model.roles;
        let all = roles.facts(&self.request.state.facts, |role| *role == Role::Position).filter_map(|fact| {
            let position = roles.position(fact, |name| self.model.member(name).is_some())?;
            let place = Vec::from_iter(position.place().into_iter().map(Name::as_str)).join(" ");
            Some((self.model.member(position.object())?, place))
        });
        all.collect()
    }

    /// Whether an action gives a robot a place without asking for one.
    fn enters_map(&self, action: &Action) -> bool {
        let is_position = |atom: &Atom| self.model.roles.is_position(&atom.predicate);
        let is_placed =
            |condition: &Condition| matches!(condition, Condition::Atom(atom) if is_position(atom));
        action
            .effect
            .leaves()
            .into_iter()
            .any(|effect| matches!(effect, Effect::Add(atom) if is_position(atom)))
            && !action.precondition.conjuncts().into_iter().any(is_placed)
    }

    /// Whether a robot has an action, is of its type, and has the fixed traits that it asks for.
    fn is_able(&self, robot: usize, action: &Name) -> bool {
        let name = self.model.name(robot);
        let fits = |action: &Action| {
            let Some(actor) = action.params.first() else { return false };
            let is_lacking = |condition: &Condition| {
                matches!(condition, Condition::Atom(atom) if atom.args == [Term::Variable(actor.name.clone())]
                    && !self.model.changing.contains(&atom.predicate)
                    && !self.model.statics.facts.contains(&GroundAtom::new(atom.predicate.clone(), [name.clone()])))
            };
            fillers(&self.model.interpreter, actor).contains(name)
                && !action.precondition.conjuncts().into_iter().any(is_lacking)
        };
        self.model.skills(robot).any(|it| it.name == *action && fits(it))
    }

    /// An absent robot carries an object of the goal, and its work is needed.
    fn carrier(&self, absent: &[usize]) -> Option<String> {
        let (roles, facts) = (&self.model.roles, &self.request.state.facts);
        let objects = named_objects(self.goal);
        let loads = roles.loads(facts, &roles.parts(facts), |name| self.model.member(name).is_some());
        let actions = Vec::from_iter(self.model.team.domain.actions.iter().map(|action| &action.name));
        loads.iter().filter(|load| objects.contains(load.object)).find_map(|load| {
            let robot = self.model.member(load.carrier).filter(|robot| absent.contains(robot))?;
            self.is_enough(&[robot], &actions)
                .then(|| format!("{}, and still carries {}", self.absence_of(&[robot]), load.object))
        })
    }

    /// The others could do the work if absent robots drove out of the way.
    fn blockers(&self, absent: &[usize]) -> Option<String> {
        let objects = named_objects(self.goal);
        // A move may be work too, as when it leaves a place surveyed. It then takes the robot that can make it.
        let is_common = |action: &&Name| self.request.available.iter().any(|&it| self.is_able(it, action));
        let moves = Vec::from_iter(self.model.roles.moves().iter().filter(is_common));
        if absent.iter().any(|&it| objects.contains(self.model.name(it))) || !self.is_enough(absent, &moves) {
            return None;
        }
        let robots = minimal_subset(&[], absent, &|robots| self.is_enough(robots, &moves));
        let positions = self.positions().into_iter().filter(|(robot, _)| robots.contains(robot));
        let places = Vec::from_iter(positions.map(|(_, place)| place));
        let verb = if robots.len() == 1 { "blocks" } else { "block" };
        (!places.is_empty())
            .then(|| format!("{}, and {verb} the way at {}", self.absence_of(&robots), listed(places)))
    }

    /// The goal needs work of absent robots.
    fn workers(&self, absent: &[usize]) -> Option<String> {
        let all = Vec::from_iter(self.model.team.domain.actions.iter().map(|action| &action.name));
        let is_common = |action: &Name| self.request.available.iter().any(|&it| self.is_able(it, action));
        let is_move = |action: &Name| self.model.roles.moves().contains(action);
        if !self.is_enough(absent, &all) {
            return None;
        }
        // The robots have to get to their work, so their moves are named only if no work is needed.
        let (moves, work): (Vec<usize>, Vec<usize>) = (0..all.len()).partition(|&at| is_move(all[at]));
        let is_enough =
            |actions: &[usize]| self.is_enough(absent, &Vec::from_iter(actions.iter().map(|&at| all[at])));
        let needed = if is_enough(&moves) {
            minimal_subset(&[], &moves, &is_enough)
        } else {
            minimal_subset(&moves, &work, &is_enough)
        };
        let needed = Vec::from_iter(needed.into_iter().map(|at| all[at]));
        let unique = Vec::from_iter(needed.iter().copied().filter(|action| !is_common(action)));
        let named = if unique.is_empty() { &needed } else { &unique };
        let robots = Vec::from_iter(
            absent.iter().copied().filter(|&it| named.iter().any(|action| self.is_able(it, action))),
        );
        let actions = Vec::from_iter(named.iter().map(|action| format!("`{action}`")));
        let lack = if unique.is_empty() {
            format!("take over the {} that {} needs", listed(actions), self.goal)
        } else {
            actions.join(" or ")
        };
        (!robots.is_empty()).then(|| format!("{}, and no other robot can {lack}", self.absence_of(&robots)))
    }

    /// Robots have taken a step that leaves them at no place, such as signing out.
    fn leavers(&self, off_map: &[usize]) -> Option<String> {
        let (roles, domain) = (&self.model.roles, &self.model.team.domain);
        let mut anywhere = Vec::new();
        for predicate in domain.predicates.iter().filter(|it| it.params.len() == 2) {
            let Some(subject) = roles.subject(&predicate.name, &Role::Position) else { continue };
            for place in fillers(&self.model.interpreter, &predicate.params[1 - subject]) {
                for &robot in off_map {
                    let mut args = vec![place.clone()];
                    args.insert(subject, self.model.name(robot).clone());
                    anywhere.push(GroundAtom { predicate: predicate.name.clone(), args });
                }
            }
        }
        let verb = if off_map.len() == 1 { "is" } else { "are" };
        (!anywhere.is_empty() && self.is_reachable_with(anywhere) == Some(true)).then(|| {
            format!(
                "{} {verb} not on the map, and no other robot can achieve {}",
                self.names(off_map),
                self.goal
            )
        })
    }

    /// `r1 was lost`
    fn absence_of(&self, robots: &[usize]) -> String {
        let are_lost = BTreeSet::from_iter(robots.iter().copied()).is_subset(&self.request.lost);
        let state = match (robots.len(), are_lost) {
            (1, true) => "was lost",
            (_, true) => "were lost",
            (1, false) => "is not available",
            (_, false) => "are not available",
        };
        format!("{} {state}", self.names(robots))
    }

    fn names(&self, robots: &[usize]) -> String {
        listed(robots.iter().map(|&robot| self.model.name(robot)))
    }
}
