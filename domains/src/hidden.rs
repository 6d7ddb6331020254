//! What a team does not know of a household: where the items are, until a robot sees them.

use std::collections::BTreeMap;

use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Assumption, Hidden, HiddenPredicate, Name, Prior, parse_condition};

use crate::place;
use crate::thing::Thing;
use crate::world::WorldSetup;

type Weights = BTreeMap<GroundAtom, f64>;

/// Hides which furniture each item is in or on, and every fact that would betray it. What lies on the floor is in view.
///
/// The result is the same wherever in the furniture the items are.
pub fn hidden(setup: &WorldSetup) -> Hidden {
    let unseen = Vec::from_iter(setup.things.iter().filter(|thing| starts_unseen(setup, thing)));
    let (nested, loose): (Vec<&Thing>, Vec<&Thing>) =
        unseen.iter().partition(|item| vessels_around(setup, item).next().is_some());
    let vessels = Vec::from_iter(loose.iter().copied().filter(|item| item.can("receptacle")));
    let has = |affordance: &str| setup.things.iter().any(|thing| thing.can(affordance));
    // An event may put an unseen item into a vessel.
    let depth = nested.iter().map(|item| vessels_around(setup, item).count()).max().unwrap_or(1);
    let item_in_view = item_in_view("?x", depth);
    let own = |predicate: &str, items: &[&Thing]| -> Weights {
        items.iter().map(|item| (GroundAtom::new(predicate, [item.name.as_str()]), 1.0)).collect()
    };
    let mut predicates = vec![
        (places(setup, &loose), Assumption::OneOf(1), furniture_in_view("?c")),
        // Who goes to a closed cupboard is within reach of what it holds.
        (reach(setup, &unseen), Assumption::Each(false), item_in_view.clone()),
        (own("exposed", &loose), Assumption::Each(true), item_in_view.clone()),
        // The content of a vessel is known, but not the way to it.
        (own("placed", &nested), Assumption::Each(true), item_in_view.clone()),
    ];
    let vessel_in_view = self::item_in_view("?c", depth);
    if has("isColdSource") {
        predicates.push((own("cold", &unseen), Assumption::Each(false), item_in_view));
        predicates.push((own("cooling", &vessels), Assumption::Each(false), vessel_in_view.clone()));
    }
    if has("isHeatSource") {
        predicates.push((own("heating", &vessels), Assumption::Each(false), vessel_in_view));
    }
    let described = predicates
        .into_iter()
        .filter_map(|(facts, assumption, seen_when)| describe(setup, facts, assumption, &seen_when));
    Hidden(described.collect())
}

/// The predicate of these facts, if there are any. `seen_when` names its parameters as the domain does.
fn describe(
    setup: &WorldSetup,
    facts: Weights,
    assumption: Assumption,
    seen_when: &str,
) -> Option<(Name, HiddenPredicate)> {
    let name = facts.keys().next()?.predicate.clone();
    let declared = setup.domain.predicates.iter().find(|predicate| predicate.name == name)?;
    let predicate = HiddenPredicate {
        params: declared.params.clone(),
        among: Condition::TRUE,
        prior: Prior::Listed(facts),
        assumption,
        listed_groups: [].into(),
        seen_when: parse_condition(seen_when).expect("the conditions of this file are read by a test"),
    };
    Some((name, predicate))
}

/// A robot stands at the furniture, and no door shuts its content in.
fn furniture_in_view(place: &str) -> String {
    format!(
        "(and (or (not (encloses {place})) (open {place})) (exists (?viewer - robot) (at ?viewer {place})))"
    )
}

/// The item is in furniture that is in view, or is held, or one of the `depth` vessels around it is.
fn item_in_view(item: &str, depth: usize) -> String {
    let in_furniture =
        format!("(exists (?place - fixture) (and (in {item} ?place) {}))", furniture_in_view("?place"));
    let held = format!("(exists (?viewer - robot) (holding ?viewer {item}))");
    let in_vessel = depth.checked_sub(1).map(|inner| {
        let vessel = format!("?vessel{depth}");
        format!("(exists ({vessel} - vessel) (and (in {item} {vessel}) {}))", item_in_view(&vessel, inner))
    });
    format!("(or {in_furniture} {held} {})", in_vessel.unwrap_or_default())
}

/// Each item in each piece of furniture that takes it, weighed by the rules of placement.
fn places(setup: &WorldSetup, items: &[&Thing]) -> Weights {
    let furniture = setup.things.iter().filter(|thing| is_furniture(thing) && thing.can("receptacle"));
    let pairs = furniture.flat_map(|place| items.iter().map(move |item| (item, place)));
    let weighed = pairs.filter_map(|(item, place)| {
        let fact = GroundAtom::new("in", [item.name.as_str(), place.name.as_str()]);
        Some((fact, place::prior(&place.kind, &item.kind)?))
    });
    weighed.collect()
}

/// Each robot within reach of each item.
fn reach(setup: &WorldSetup, items: &[&Thing]) -> Weights {
    let pairs = setup.members.iter().flat_map(|robot| items.iter().map(move |item| (robot, item)));
    pairs
        .map(|(robot, item)| (GroundAtom::new("at", [robot.name.as_str(), item.name.as_str()]), 1.0))
        .collect()
}

fn is_furniture(thing: &Thing) -> bool {
    !thing.can("pickupable") && thing.kind != "Floor"
}

/// Whether it is an item that starts in or on furniture, alone or in a vessel.
fn starts_unseen(setup: &WorldSetup, thing: &Thing) -> bool {
    let outermost = vessels_around(setup, thing).last().unwrap_or(thing);
    thing.can("pickupable") && parent(setup, outermost).is_some_and(is_furniture)
}

/// The vessels that a thing starts in, nearest first.
fn vessels_around<'a>(setup: &'a WorldSetup, thing: &Thing) -> impl Iterator<Item = &'a Thing> {
    let around = std::iter::successors(parent(setup, thing), |inner| parent(setup, inner));
    around.take_while(|outer| outer.can("pickupable"))
}

fn parent<'a>(setup: &'a WorldSetup, thing: &Thing) -> Option<&'a Thing> {
    setup.thing(thing.parent.as_deref()?)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "a test that cannot go on says so by panicking")]

    use std::collections::BTreeSet;

    use super::*;
    use crate::robots::team;
    use crate::world::{ObjectSpec, setup};

    /// A kitchen with an apple and a bowl.
    fn kitchen(apple_in: &str, bowl_in: &str) -> WorldSetup {
        let object = |kind: &str, place: &str| ObjectSpec {
            kind: kind.into(),
            count: 1,
            place: Some(place.into()),
            is: BTreeMap::new(),
        };
        let robots = team(&[serde_json::from_str("\"robot1\"").unwrap()]).unwrap();
        setup("FloorPlan6", &robots, Some(&[object("Apple", apple_in), object("Bowl", bowl_in)]), 0).unwrap()
    }

    fn weight(hidden: &Hidden, fact: &GroundAtom) -> f64 {
        hidden.of(fact).map_or(0.0, |predicate| predicate.weight(fact, &BTreeMap::new()))
    }

    #[test]
    fn nothing_that_is_shown_tells_where_the_items_are() {
        let (one, other) = (kitchen("Fridge", "Fridge"), kitchen("CounterTop", "Cabinet_3"));
        let unknown = hidden(&one);
        assert_eq!(unknown, hidden(&other));
        let shown = |world: &WorldSetup| {
            BTreeSet::from_iter(world.facts().filter(|fact| weight(&unknown, fact) <= 0.0).cloned())
        };
        assert_ne!(one.init, other.init);
        assert_eq!(shown(&one), shown(&other));
    }

    #[test]
    fn the_floor_is_in_view_and_a_vessel_hides_the_way_to_its_content() {
        let placed = GroundAtom::new("placed", ["Apple_1"]);
        let in_fridge = GroundAtom::new("in", ["Apple_1", "Fridge_1"]);
        let unknown = hidden(&kitchen("Bowl", "Fridge"));
        assert!(weight(&unknown, &placed) > 0.0 && weight(&unknown, &in_fridge) <= 0.0);
        assert!(hidden(&kitchen("Bowl", "Floor")).is_empty());
    }

    #[test]
    fn in_every_scene_each_item_is_at_one_of_its_candidates() {
        for name in crate::scene::names() {
            let world = setup(&name, &[], None, 0).unwrap();
            let unknown = hidden(&world);
            for fact in world.facts().filter(|fact| fact.predicate == *"in") {
                let is_hidden = world.thing(fact.args[1].as_str()).is_some_and(is_furniture);
                assert_eq!(weight(&unknown, fact) > 0.0, is_hidden, "{name}: {fact}");
            }
        }
    }
}
