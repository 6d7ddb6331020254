//! A call's map, reduced to the places that matter and the ways between them.
//!
//! The robot plans without its own moves. Each way becomes an action instead, so a bid takes the same time on any map.

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Decimal, Domain, Effect, NumericExpr, Term, TypedName};
use serde::{Deserialize, Serialize};

use crate::schema::conjuncts;

/// What the names of the ways' actions begin with.
const WAY: &str = "lamma-way-";

/// What replaces the map. An empty outline changes nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Outline {
    /// The actions that the coordinator plans itself: moves, and what prepares them.
    pub without: Vec<Name>,
    /// The ways between the places of the call.
    pub ways: Vec<Way>,
    /// Whether the call shows only the objects that matter, so that the conditions for the others can be dropped.
    pub is_excerpt: bool,
}

/// A robot's best way from one place to another.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Way {
    /// The robot that can take the way.
    pub robot: Name,
    /// Its duration, or its price under a metric.
    pub cost: f64,
    /// The fact that puts the robot at its origin.
    pub from: Atom,
    /// The literals that hold on arrival.
    pub arrival: Condition,
}

impl Outline {
    /// Replaces the actions in a domain.
    pub fn apply(&self, domain: &mut Domain) {
        domain.actions.retain(|action| !self.without.contains(&action.name));
        domain.actions.extend(self.ways.iter().enumerate().map(|(number, way)| way.action(number)));
    }

    /// The name of the action that stands for a way.
    pub fn action_of(way: usize) -> Name {
        Name::new(format!("{WAY}{way}"))
    }

    /// The number of the way that an action stands for.
    pub fn way_of(action: &Name) -> Option<usize> {
        action.as_str().strip_prefix(WAY)?.parse().ok()
    }
}

impl Way {
    fn action(&self, number: usize) -> Action {
        let actor = TypedName::new("robot", "object");
        let is_actor =
            Condition::Equal(Term::Variable(actor.name.clone()), Term::Constant(self.robot.clone()));
        let arrival = conjuncts(&self.arrival).into_iter().filter_map(|literal| match literal {
            Condition::Atom(atom) => Some(Effect::Add(atom.clone())),
            Condition::Not(inner) => match &**inner {
                Condition::Atom(atom) => Some(Effect::Delete(atom.clone())),
                _ => None,
            },
            _ => None,
        });
        Action {
            name: Outline::action_of(number),
            agent: None,
            params: vec![actor],
            precondition: Condition::And(vec![is_actor, Condition::Atom(self.from.clone())]),
            effect: Effect::And(arrival.chain([Effect::Delete(self.from.clone())]).collect()),
            duration: Some(NumericExpr::Number(Decimal(self.cost.to_string()))),
        }
    }
}
