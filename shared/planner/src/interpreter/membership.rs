//! Which objects are of which types. In a standing team, objects come and go.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use lamma_pddl::Name;
use lamma_pddl::ast::{Domain, TypedName};

use super::axioms::Axioms;
use super::{InterpretError, Interpreter};

/// Pairs of an object and a type it is of.
const MAX_MEMBERS: usize = 16 << 20;

pub(super) struct Membership {
    /// The objects of each type, those of its subtypes included, in the order of declaration.
    pub types: BTreeMap<Name, Vec<Name>>,
    /// Each object with all types it is of, sorted.
    pub objects: BTreeMap<Name, Vec<Name>>,
}

impl Membership {
    pub fn of(types: &[TypedName], objects: &[&TypedName]) -> Result<Membership, InterpretError> {
        let hierarchy = Hierarchy::new(types);
        let mut by_type = BTreeMap::from_iter(hierarchy.0.keys().map(|name| (name.clone(), Vec::new())));
        let mut ancestors: BTreeMap<&[Name], Vec<Name>> = BTreeMap::new();
        let mut by_object: Vec<(Name, Vec<Name>)> = Vec::with_capacity(objects.len());
        let mut positions: HashMap<&Name, usize> = HashMap::with_capacity(objects.len());
        let mut members = 0;
        for object in objects {
            let all = match ancestors.entry(&object.types) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => unknown.insert(hierarchy.ancestors(&object.types)?),
            };
            let position = *positions.entry(&object.name).or_insert_with(|| {
                by_object.push((object.name.clone(), Vec::new()));
                by_object.len() - 1
            });
            // An object may be declared more than once.
            let (_, own) = &mut by_object[position];
            for name in all.iter() {
                if let Err(at) = own.binary_search(name) {
                    own.insert(at, name.clone());
                    by_type.entry(name.clone()).or_default().push(object.name.clone());
                    members += 1;
                }
            }
            if members > MAX_MEMBERS {
                return Err(InterpretError::TooLarge);
            }
        }
        Ok(Membership { types: by_type, objects: by_object.into_iter().collect() })
    }
}

impl Interpreter {
    /// Whether there is such an object or constant.
    pub fn has_object(&self, name: &Name) -> bool {
        self.objects.contains_key(name)
    }

    /// Whether an object or constant is of a type, or of one of its subtypes.
    pub fn is_of_type(&self, name: &Name, kind: &Name) -> bool {
        self.objects.get(name).is_some_and(|types| types.contains(kind))
    }

    /// Removes objects, and declares others behind the rest. `domain` has this interpreter's types and axioms.
    /// After an error nothing has changed.
    pub fn change_objects(
        &mut self,
        domain: &Domain,
        removed: &[Name],
        added: &[TypedName],
    ) -> Result<(), InterpretError> {
        let added = Membership::of(&domain.types, &Vec::from_iter(added))?;
        self.relations = domain.relations.clone();
        let constants = BTreeSet::from_iter(domain.constants.iter().map(|constant| &constant.name));
        let removed = BTreeSet::from_iter(removed.iter().filter(|name| !constants.contains(name)));
        let kinds =
            BTreeSet::from_iter(removed.iter().filter_map(|name| self.objects.remove(name)).flatten());
        for kind in kinds {
            self.types.entry(kind).or_default().retain(|name| !removed.contains(name));
        }
        for (kind, names) in added.types {
            for name in names {
                let own = self.objects.entry(name.clone()).or_default();
                if let Err(at) = own.binary_search(&kind) {
                    own.insert(at, kind.clone());
                    self.types.entry(kind.clone()).or_default().push(name);
                }
            }
        }
        // Their rules range over numbered objects.
        if self.has_axioms() {
            self.axioms = Axioms::new(&domain.axioms, self)?;
        }
        Ok(())
    }
}

/// Each type with its direct supertypes.
struct Hierarchy(BTreeMap<Name, Vec<Name>>);

impl Hierarchy {
    fn new(types: &[TypedName]) -> Hierarchy {
        let mut supertypes = BTreeMap::from([(Name::new("object"), Vec::new())]);
        for declared in types {
            supertypes.entry(declared.name.clone()).or_default().extend(declared.types.iter().cloned());
            // A supertype that is not declared itself is declared by this.
            for name in &declared.types {
                supertypes.entry(name.clone()).or_default();
            }
        }
        Hierarchy(supertypes)
    }

    /// These types and all above them, sorted.
    fn ancestors(&self, types: &[Name]) -> Result<Vec<Name>, InterpretError> {
        let root = Name::new("object");
        let mut open = Vec::from_iter(types.iter().chain([&root]));
        let mut found = BTreeSet::new();
        while let Some(name) = open.pop() {
            let Some((declared, above)) = self.0.get_key_value(name) else {
                return Err(InterpretError::UnknownType { name: name.clone() });
            };
            // Also what ends the walk in a circle of types.
            if found.insert(declared) {
                open.extend(above);
            }
        }
        Ok(found.into_iter().cloned().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changing_the_objects_gives_the_interpreter_of_the_new_ones() {
        let text = "(define (domain d) (:requirements :typing :derived-predicates :universal-preconditions)
          (:types truck - vehicle depot) (:constants home - depot) (:predicates (ready ?v - vehicle) (all-ready))
          (:derived (all-ready) (forall (?v - vehicle) (ready ?v))))";
        let domain = lamma_pddl::parse_domain(&lamma_pddl::Source::new("domain", text)).unwrap().value;
        let [a, b, c] = ["a", "b", "c"].map(|name| TypedName::new(name, "truck"));
        let mut changed = Interpreter::new(&domain, &[a.clone(), b.clone()]).unwrap();
        let removed = [a.name.clone()];
        assert!(changed.change_objects(&domain, &removed, &[TypedName::new("x", "ship")]).is_err());
        assert!(changed.has_object(&a.name));
        let added = [c.clone(), TypedName::new("a", "depot")];
        changed.change_objects(&domain, &removed, &added).unwrap();
        let new = Interpreter::new(&domain, &[&[b][..], &added].concat()).unwrap();
        assert_eq!((&changed.types, &changed.objects), (&new.types, &new.objects));
        let all_ready = lamma_pddl::parse_condition("(all-ready)").unwrap();
        let holds_with = |ready: &[&str]| {
            let facts = ready.iter().map(|name| lamma_pddl::ast::GroundAtom::new("ready", [*name])).collect();
            let state = crate::WorldState { facts, ..Default::default() };
            changed.holds(&state, &changed.ground_condition(&all_ready).unwrap())
        };
        assert!(holds_with(&["b", "c"]) && !holds_with(&["b"]));
    }

    #[test]
    fn an_object_that_is_declared_twice_is_of_both_types_and_counts_once() {
        let types = [("truck", "vehicle"), ("depot", "place")].map(|(name, of)| TypedName::new(name, of));
        let objects =
            [("b", "truck"), ("a", "depot"), ("B", "place")].map(|(name, of)| TypedName::new(name, of));
        let membership = Membership::of(&types, &Vec::from_iter(&objects)).unwrap();
        assert_eq!(membership.objects[&Name::new("b")], ["object", "place", "truck", "vehicle"]);
        assert_eq!(membership.types[&Name::new("object")], ["b", "a"]);
        assert_eq!(membership.types[&Name::new("place")], ["a", "b"]);
        assert!(Membership::of(&types, &[&TypedName::new("c", "ship")]).is_err());
    }
}
