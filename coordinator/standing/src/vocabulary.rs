//! What the domain's predicates say about robots: where each is, and what it carries.
//!
//! A standing team takes the table of roles from its domain once, and uses it to find loads and positions among the facts.

use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, GroundAtom};
use lamma_planner::GroundCondition;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::team::Team;
use lamma_protocol::AgentId;
use lamma_roles::{Role, Roles};
use lamma_structure::DomainStructure;

/// An object on a robot.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Load {
    pub carrier: AgentId,
    pub object: Name,
    /// The fact that says so.
    pub fact: GroundAtom,
}

pub(super) struct Vocabulary {
    pub structure: DomainStructure,
    pub roles: Roles,
}

impl Vocabulary {
    pub fn of(domain: &Domain) -> Vocabulary {
        Vocabulary { structure: DomainStructure::of(domain), roles: Roles::of(domain) }
    }

    /// A goal as a task, with a sub-task for each thing that it is about.
    pub(crate) fn parts_task(&self, goal: &Condition) -> MissionSpec {
        MissionSpec::of_parts(goal, &self.structure.variables.subjects)
    }

    /// The state variables that a goal prescribes. A call for any robot to a place prescribes no robot's position.
    pub(crate) fn subjects_of(&self, goal: &GroundCondition) -> BTreeSet<String> {
        let is_about_places = || {
            let literals = goal.literals();
            !literals.is_empty()
                && literals.iter().all(|it| it.holds && self.roles.is_position(&it.atom.predicate))
        };
        let mut names = BTreeSet::new();
        match goal {
            GroundCondition::And(parts) => names.extend(parts.iter().flat_map(|part| self.subjects_of(part))),
            GroundCondition::Or(parts) if is_about_places() => {
                names = parts
                    .iter()
                    .map(|part| self.subjects_of(part))
                    .reduce(|a, b| &a & &b)
                    .unwrap_or_default();
                names.extend(goal.literals().iter().map(|it| it.atom.to_string().to_lowercase()));
            }
            _ => self.structure.variables.collect(goal, &mut names),
        }
        names
    }

    pub(crate) fn is_move(&self, action: &str) -> bool {
        self.roles.moves().contains(&Name::new(action))
    }

    /// The loads among some facts. Those may lack the static ones, so the grippers' robots are taken from the last state.
    pub(crate) fn loads(&self, core: &ServiceView, facts: &BTreeSet<GroundAtom>) -> Vec<Load> {
        let robots =
            BTreeMap::from_iter(core.team().members.iter().map(|it| &it.name).zip((0..).map(AgentId)));
        let parts = self.roles.parts(core.view().last_known_facts());
        let loads = self.roles.loads(facts, &parts, |name| robots.contains_key(name)).into_iter();
        loads
            .map(|it| Load { carrier: robots[it.carrier], object: it.object.clone(), fact: it.fact.clone() })
            .collect()
    }

    /// The facts that say where a robot is, and those about its heading or another state.
    pub(crate) fn positions_of(&self, facts: &BTreeSet<GroundAtom>, robot: &Name) -> Vec<GroundAtom> {
        let is_own = |role: &Role| matches!(role, Role::Position | Role::RobotState);
        let is_about_robot = |fact: &&GroundAtom| {
            self.roles
                .entries_of(&fact.predicate)
                .any(|it| is_own(&it.role) && fact.args.get(it.subject) == Some(robot))
        };
        self.roles.facts(facts, is_own).filter(is_about_robot).cloned().collect()
    }

    /// A robot that is at a place.
    pub(crate) fn occupant<'a>(
        &self,
        team: &Team,
        facts: &'a BTreeSet<GroundAtom>,
        place: &Name,
    ) -> Option<&'a Name> {
        let there =
            self.roles.facts(facts, |role| *role == Role::Position).filter(|fact| fact.args.contains(place));
        let positions =
            there.filter_map(|fact| self.roles.position(fact, |name| team.member(name).is_some()));
        positions.map(|position| position.object()).find(|robot| *robot != place)
    }
}
