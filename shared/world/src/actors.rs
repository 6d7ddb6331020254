//! Who the robots are, and which action is whose.
//!
//! Loading a world builds a [`Roster`] from its objects and domain files. A domain file is common to all
//! robots, or has an *owner*: the robot or type that it is named after. A [`Skill`] is one definition of an
//! action; a robot gets the one from its most specific file.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Action, Condition, Init, Term, TypedName};
use lamma_pddl::multi_agent::{TeamAgent, variant_name};
use lamma_pddl::{DurativeAction, Name};

use crate::agent_types::changed;
use crate::files::DomainFile;
use crate::hierarchy::Hierarchy;
use crate::removal::removes_robot;

/// The objects of a world, and which of them are robots.
pub(crate) struct Roster<'a> {
    hierarchy: &'a Hierarchy,
    agent_types: &'a [Name],
    robots: Vec<&'a TypedName>,
    /// The types of everything else.
    other_types: BTreeSet<&'a [Name]>,
    /// The static predicates of one argument that hold of robots only, such as `forklift` in untyped PDDL.
    robot_kinds: Vec<Name>,
}

/// An action of the team, with its parameters as the user wrote them.
#[derive(Clone, Debug)]
pub(crate) struct Skill {
    pub action: Action,
    pub durative: Option<DurativeAction>,
    /// The position of the actor; `None` if the action does not name one.
    pub actor: Option<usize>,
    /// The index of the first domain file that defines it.
    pub file: usize,
    /// Whether the common domain defines the action, and not only the file of a robot or type.
    is_common: bool,
}

impl<'a> Roster<'a> {
    /// An agent type is a type, or in untyped PDDL a predicate of one argument.
    pub fn new(
        hierarchy: &'a Hierarchy,
        agent_types: &'a [Name],
        objects: &'a [TypedName],
        init: &[Init],
        files: &[DomainFile],
    ) -> Self {
        let by_fact = init.iter().filter_map(|item| match item {
            Init::Fact(fact) if agent_types.contains(&fact.predicate) => fact.args.first(),
            Init::Fact(_) | Init::Value(..) => None,
        });
        let named: BTreeSet<&Name> = by_fact.chain(files.iter().flat_map(|file| &file.owner)).collect();
        let mut seen = BTreeSet::new();
        let (robots, others): (Vec<_>, Vec<_>) =
            objects.iter().filter(|o| seen.insert(&o.name)).partition(|o| {
                named.contains(&o.name) || !agent_types.is_empty() && hierarchy.fits(&o.types, agent_types)
            });
        let robot_kinds = robot_kinds(&robots, init, files);
        let other_types = others.iter().map(|o| &o.types[..]).collect();
        Roster { hierarchy, agent_types, robots, other_types, robot_kinds }
    }

    /// All actions, and the robots that have any. `on_lost` is nobody's if its only parameter is the robot, and so is
    /// an action that takes its robot off the map.
    pub(crate) fn skills(&self, files: &[DomainFile], on_lost: Option<&str>) -> (Vec<Skill>, Vec<TeamAgent>) {
        let mut skills: Vec<Skill> = Vec::new();
        let mut variants: BTreeMap<&Name, Vec<usize>> = BTreeMap::new();
        // Per robot and action name: how specific the file is that defines it, and the skill.
        let mut own: Vec<BTreeMap<&Name, (usize, usize)>> = vec![BTreeMap::new(); self.robots.len()];
        let mut renamed = Vec::new();
        for (index, file) in files.iter().enumerate() {
            let owners = self.robots.iter().enumerate();
            let owners: Vec<_> =
                owners.filter_map(|(r, robot)| Some((r, self.specificity(file, robot)?))).collect();
            for action in &file.timed.domain.actions {
                let fills = |robot: usize, at: usize| {
                    self.hierarchy.fits(&self.robots[robot].types, &action.params[at].types)
                };
                let actor =
                    self.actor(action, |at| file.owner.is_none() || owners.iter().any(|o| fills(o.0, at)));
                let durative = file.timed.durative.iter().find(|d| d.name == action.name).cloned();
                let known = variants.entry(&action.name).or_default();
                let same = |&s: &usize| {
                    (&skills[s].action, &skills[s].durative, skills[s].actor) == (action, &durative, actor)
                };
                let skill = known.iter().copied().find(same).unwrap_or(skills.len());
                if skill == skills.len() {
                    if let Some(owner) = file.owner.as_ref().filter(|_| !known.is_empty()) {
                        renamed.push((skill, variant_name(&action.name, owner)));
                    }
                    known.push(skill);
                    skills.push(Skill {
                        action: action.clone(),
                        durative,
                        actor,
                        file: index,
                        is_common: false,
                    });
                }
                skills[skill].is_common |= file.owner.is_none();
                let is_on_lost = on_lost.is_some_and(|name| action.name == name) && action.params.len() == 1;
                // The moves may be in the common domain, which is the first file.
                let removes = |moves: &DomainFile| removes_robot(action, &moves.timed.domain.actions);
                if is_on_lost || removes(file) || removes(&files[0]) {
                    continue;
                }
                for &(robot, specificity) in owners.iter().filter(|o| actor.is_none_or(|at| fills(o.0, at))) {
                    let chosen = own[robot].entry(&action.name).or_insert((specificity, skill));
                    *chosen = (specificity, skill).max(*chosen);
                }
            }
        }
        for (skill, name) in renamed {
            skills[skill].durative.iter_mut().for_each(|durative| durative.name = name.clone());
            skills[skill].action.name = name;
        }
        let agents = self.robots.iter().zip(own).filter(|(_, own)| !own.is_empty()).map(|(robot, own)| {
            let own: BTreeSet<usize> = own.into_values().map(|(_, skill)| skill).collect();
            TeamAgent {
                name: robot.name.clone(),
                actions: own.iter().map(|&s| skills[s].action.name.clone()).collect(),
            }
        });
        let agents = agents.collect();
        (skills, agents)
    }

    /// A robot's own file overrides that of its type, which overrides those of supertypes and the common one.
    fn specificity(&self, file: &DomainFile, robot: &TypedName) -> Option<usize> {
        match file.owner.as_slice() {
            [owner] if *owner == robot.name => Some(usize::MAX),
            owner => self.hierarchy.fits(&robot.types, owner).then(|| self.hierarchy.above(owner).len()),
        }
    }

    fn actor(&self, action: &Action, owner_fills: impl Fn(usize) -> bool) -> Option<usize> {
        if let Some(agent) = &action.agent {
            return action.params.iter().position(|param| param.name == agent.name);
        }
        let mut robots = (0..action.params.len()).filter(|&at| {
            let param = &action.params[at];
            let fits = |types: &[Name]| self.hierarchy.fits(types, &param.types);
            let only_robots =
                self.robots.iter().any(|r| fits(&r.types)) && !self.other_types.iter().any(|t| fits(t));
            only_robots || demands(action, param, self.agent_types)
        });
        robots.clone().find(|&at| owner_fills(at)).or_else(|| robots.next()).or_else(|| {
            // No parameter is for the team's robots alone. The actor may still be of a robot type without
            // objects, and then no robot gets the action.
            let typed = |param: &TypedName| {
                self.agent_types.iter().any(|t| self.hierarchy.above(&param.types).contains(t))
            };
            let guarded = |param: &TypedName| demands(action, param, &self.robot_kinds);
            action.params.iter().position(typed).or_else(|| action.params.iter().position(guarded))
        })
    }
}

/// Whether an action's precondition demands one of these predicates of a parameter.
fn demands(action: &Action, param: &TypedName, predicates: &[Name]) -> bool {
    action.precondition.conjuncts().into_iter().any(|condition| {
        matches!(condition, Condition::Atom(atom)
            if predicates.contains(&atom.predicate) && atom.args == [Term::Variable(param.name.clone())])
    })
}

fn robot_kinds(robots: &[&TypedName], init: &[Init], files: &[DomainFile]) -> Vec<Name> {
    let robots: BTreeSet<&Name> = robots.iter().map(|robot| &robot.name).collect();
    let mut kinds: BTreeMap<&Name, bool> = BTreeMap::new();
    for item in init {
        if let Init::Fact(fact) = item
            && let [object] = &fact.args[..]
        {
            *kinds.entry(&fact.predicate).or_insert(true) &= robots.contains(object);
        }
    }
    for atom in files.iter().flat_map(|file| &file.timed.domain.actions).flat_map(changed) {
        kinds.remove(&atom.predicate);
    }
    kinds.into_iter().filter(|(_, only_robots)| *only_robots).map(|(kind, _)| kind.clone()).collect()
}

impl Skill {
    /// The action and its durative form with these parameters, and without `:agent`.
    pub(crate) fn with_params(&self, params: Vec<TypedName>) -> (Action, Option<DurativeAction>) {
        let durative =
            self.durative.clone().map(|d| DurativeAction { agent: None, params: params.clone(), ..d });
        (Action { agent: None, params, ..self.action.clone() }, durative)
    }

    /// The parameters with the actor in front; one of `robot_types` is added where there is none.
    pub(crate) fn actor_first(&self, robot_types: &[Name]) -> Vec<TypedName> {
        let mut params = self.action.params.clone();
        // The name tells the equipment's actions from those that a robot's own file makes that robot's.
        let name = if self.is_common { "lamma-actor" } else { "lamma-owner" };
        let implied = || TypedName { name: Name::new(name), types: robot_types.to_vec(), private_to: None };
        let actor = self.actor.map_or_else(implied, |at| params.remove(at));
        params.insert(0, actor);
        params
    }
}
