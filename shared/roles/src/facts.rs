//! Reads the facts of a state through the table of roles.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;

use crate::table::{Argument, Companion, Entry, Holder, Role, Roles};

/// An object on a robot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load<'f> {
    /// The robot.
    pub carrier: &'f Name,
    /// What it carries.
    pub object: &'f Name,
    /// The fact that says so.
    pub fact: &'f GroundAtom,
}

/// A fact that says where a robot is, or where a load lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Placed<'f> {
    /// The fact.
    pub fact: &'f GroundAtom,
    /// The index of the robot or load among its arguments.
    pub subject: usize,
}

impl<'f> Placed<'f> {
    /// The robot or load.
    pub fn object(&self) -> &'f Name {
        &self.fact.args[self.subject]
    }

    /// The objects that name the place; usually one.
    pub fn place(&self) -> Vec<&'f Name> {
        let args = self.fact.args.iter().enumerate();
        args.filter(|(at, _)| *at != self.subject).map(|(_, object)| object).collect()
    }
}

impl Roles {
    /// The fact as a robot's position.
    pub fn position<'f>(&self, fact: &'f GroundAtom, is_robot: impl Fn(&Name) -> bool) -> Option<Placed<'f>> {
        let subject = self.subject(&fact.predicate, &Role::Position)?;
        is_robot(fact.args.get(subject)?).then_some(Placed { fact, subject })
    }

    /// The fact as the place of a load.
    pub fn lying<'f>(&self, fact: &'f GroundAtom, is_robot: impl Fn(&Name) -> bool) -> Option<Placed<'f>> {
        let subject = self.subject(&fact.predicate, &Role::Lying)?;
        let is_load = !self.is_blank(fact, fact.args.get(subject)?) && !fact.args.iter().any(is_robot);
        is_load.then_some(Placed { fact, subject })
    }

    /// The facts of the predicates that have a role for which `is_wanted` holds.
    pub fn facts<'f>(
        &self,
        facts: &'f BTreeSet<GroundAtom>,
        is_wanted: impl Fn(&Role) -> bool,
    ) -> impl Iterator<Item = &'f GroundAtom> {
        let wanted = self.entries.iter().filter(|entry| is_wanted(&entry.role));
        let predicates = BTreeSet::from_iter(wanted.map(|entry| entry.predicate.clone()));
        predicates.into_iter().flat_map(move |predicate| facts_of(facts, predicate))
    }

    /// The robot of each gripper or other part that can hold a load. A part that several robots may use has none.
    pub fn parts<'f>(&self, facts: &'f BTreeSet<GroundAtom>) -> BTreeMap<&'f Name, &'f Name> {
        let mut owners: BTreeMap<&Name, BTreeSet<&Name>> = BTreeMap::new();
        for entry in &self.entries {
            let Role::Carried(Holder::Part { link, robot_in_link, .. }) = &entry.role else { continue };
            for fact in facts_of(facts, link.clone()).filter(|fact| fact.args.len() == 2) {
                owners.entry(&fact.args[1 - robot_in_link]).or_default().insert(&fact.args[*robot_in_link]);
            }
        }
        let own = owners.into_iter().filter(|(_, robots)| robots.len() == 1);
        own.filter_map(|(part, robots)| Some((part, *robots.first()?))).collect()
    }

    /// What the robots carry. `parts` is what [`Roles::parts`] gives.
    pub fn loads<'f>(
        &self,
        facts: &'f BTreeSet<GroundAtom>,
        parts: &BTreeMap<&'f Name, &'f Name>,
        is_robot: impl Fn(&Name) -> bool,
    ) -> Vec<Load<'f>> {
        let load = |fact: &'f GroundAtom, entry: &Entry| {
            let carrier = match &entry.role {
                Role::Carried(Holder::Robot(at)) => fact.args.get(*at)?,
                Role::Carried(Holder::Part { at, .. }) => parts.get(fact.args.get(*at)?).copied()?,
                _ => return None,
            };
            let object = fact.args.get(entry.subject)?;
            let is_load = is_robot(carrier) && !is_robot(object) && !self.is_blank(fact, object);
            is_load.then_some(Load { carrier, object, fact })
        };
        let held = self.facts(facts, |role| matches!(role, Role::Carried(_)));
        let all =
            held.filter_map(|fact| self.entries_of(&fact.predicate).find_map(|entry| load(fact, entry)));
        // A world may say it both of the robot and of the load.
        let mut seen = BTreeSet::new();
        all.filter(|load| seen.insert((load.carrier, load.object))).collect()
    }

    /// The facts that picking this load up has changed beside the hold itself, each with its value while the load is held.
    pub fn companions(&self, load: &Load<'_>) -> Vec<(GroundAtom, bool)> {
        let Load { fact, object, .. } = load;
        let ground = |companion: &Companion| {
            let args = companion.args.iter().map(|argument| match argument {
                Argument::OfHold(at) => fact.args[*at].clone(),
                Argument::Constant(name) => name.clone(),
            });
            (GroundAtom::new(companion.predicate.clone(), args), companion.holds)
        };
        let entries = self.entries_of(&fact.predicate).filter(|it| fact.args.get(it.subject) == Some(object));
        entries.filter_map(|entry| self.companions.get(entry)).flatten().map(ground).collect()
    }

    /// Whether an argument of a fact stands for no load.
    fn is_blank(&self, fact: &GroundAtom, object: &Name) -> bool {
        self.blanks.get(&fact.predicate).is_some_and(|blanks| blanks.contains(object))
    }
}

fn facts_of(facts: &BTreeSet<GroundAtom>, predicate: Name) -> impl Iterator<Item = &GroundAtom> {
    let first = GroundAtom { predicate: predicate.clone(), args: Vec::new() };
    facts.range(first..).take_while(move |fact| fact.predicate == predicate)
}
