//! What the domain's predicates say about robots: where each is, and what it carries.
//!
//! A standing team derives this once from its domain, and uses it to find loads and positions among the facts.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Condition, Domain, GroundAtom, Term};
use lamma_planner::GroundCondition;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::team::Team;
use lamma_protocol::AgentId;
use lamma_structure::DomainStructure;
use lamma_structure::actions::{atoms, destinations, own_changes};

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
    /// The predicates that say where a robot is.
    positions: BTreeSet<Name>,
    /// The predicates that some action requires and does not change for its actor. Moves change both a robot's place
    /// and its charge. Only the place is in this set: work requires it, whereas the charge is read only to be changed.
    pub required: BTreeSet<Name>,
    /// The types of the objects that robots move between.
    pub place_types: BTreeSet<Name>,
}

fn facts_of<'a>(
    facts: &'a BTreeSet<GroundAtom>,
    predicates: &'a BTreeSet<Name>,
) -> impl Iterator<Item = &'a GroundAtom> {
    predicates.iter().flat_map(|predicate| {
        let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
        facts.range(first..).take_while(move |fact| fact.predicate == *predicate)
    })
}

impl Vocabulary {
    pub fn of(domain: &Domain) -> Vocabulary {
        let mut positions = BTreeSet::new();
        let mut place_types = BTreeSet::new();
        let mut required = BTreeSet::new();
        for action in &domain.actions {
            let (deleted, _) = own_changes(action);
            let read = atoms(&action.precondition).map(|atom| &atom.predicate);
            required.extend(read.filter(|name| deleted.iter().all(|it| it.predicate != **name)).cloned());
            for atom in destinations(action) {
                positions.insert(atom.predicate.clone());
                let others = action.params.iter().skip(1);
                for place in others.filter(|it| atom.args.contains(&Term::Variable(it.name.clone()))) {
                    place_types.insert(place.types.first().cloned().unwrap_or_else(|| Name::new("object")));
                }
            }
        }
        Vocabulary { structure: DomainStructure::of(domain), positions, required, place_types }
    }

    /// A goal as a task, with a sub-task for each thing that it is about.
    pub fn parts_task(&self, goal: &Condition) -> MissionSpec {
        MissionSpec::of_parts(goal, &self.structure.variables.subjects)
    }

    /// The state variables that a goal prescribes. A call for any robot to a place prescribes no robot's position.
    pub fn subjects_of(&self, goal: &GroundCondition) -> BTreeSet<String> {
        let is_about_places = || {
            let literals = goal.literals();
            !literals.is_empty()
                && literals.iter().all(|it| it.holds && self.positions.contains(&it.atom.predicate))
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

    pub fn is_move(&self, action: &str) -> bool {
        self.structure.moves.contains(&Name::new(action))
    }

    pub fn loads(&self, team: &Team, facts: &BTreeSet<GroundAtom>) -> Vec<Load> {
        let robots = BTreeMap::from_iter(team.members.iter().map(|it| &it.name).zip((0..).map(AgentId)));
        let mut loads = Vec::new();
        for fact in facts_of(facts, &self.structure.carrying) {
            for &carrier in fact.args.iter().filter_map(|arg| robots.get(arg)) {
                let objects = fact.args.iter().filter(|arg| !robots.contains_key(arg));
                loads.extend(objects.map(|object| Load {
                    carrier,
                    object: object.clone(),
                    fact: fact.clone(),
                }));
            }
        }
        loads
    }

    /// The facts about a robot that its moves replace.
    pub fn positions_of(&self, facts: &BTreeSet<GroundAtom>, robot: &Name) -> Vec<GroundAtom> {
        facts_of(facts, &self.positions).filter(|fact| fact.args.contains(robot)).cloned().collect()
    }

    /// A robot that is at a place.
    pub fn occupant<'a>(
        &'a self,
        team: &Team,
        facts: &'a BTreeSet<GroundAtom>,
        place: &Name,
    ) -> Option<&'a Name> {
        let there = facts_of(facts, &self.positions).filter(|fact| fact.args.contains(place));
        there.flat_map(|fact| &fact.args).find(|arg| *arg != place && team.member(arg).is_some())
    }
}
