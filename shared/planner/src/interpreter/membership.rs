//! Which objects are of which types. A standing team works this out again for each object that comes or goes.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use lamma_pddl::Name;
use lamma_pddl::ast::TypedName;

use super::InterpretError;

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
