//! Finds the items that an instruction sends to a place which the placement table does not list for them.

use std::collections::BTreeSet;

use lamma_domains::is_unlisted_place;

use crate::ObjectView;
use crate::household::built_in::descriptions::{descriptions, places};
use crate::household::built_in::idioms;
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::room::Room;
use crate::household::built_in::sentence::DESTINATIONS;
use crate::household::built_in::text::{follows, has_word};

/// With these, a destination is given by an item that lies there.
const BY_ITEM: &str = "where next beside same swap exchange";

/// The pairs of an ordinary place and an item, by their types, that an instruction names and the table lacks.
pub fn named_placements(text: &str, objects: &[ObjectView]) -> BTreeSet<(String, String)> {
    let mut pairs = BTreeSet::new();
    if crate::reading::answer::too_long(text).is_some() {
        return pairs;
    }
    let room = Room::new(objects);
    let text = &idioms::reworded(text, &room).0;
    let mut add = |place: &str, items: &[&str]| {
        let place = room.kind_of(place);
        let unlisted = items.iter().filter(|item| is_unlisted_place(place, item));
        pairs.extend(unlisted.map(|item| (place.to_owned(), (*item).to_owned())));
    };
    let (nouns, descriptions) = (nouns(text), descriptions(text, &room));
    // The items since the last destination. They stay for the next one if no others come: "then put it on the bed".
    let (mut items, mut are_placed, mut all) = (Vec::new(), false, Vec::new());
    let mut last_end = 0;
    for noun in &nouns {
        // In "the watch too, but the card goes on the sofa", the sofa is not for the watch.
        if has_word(text.get(last_end..noun.span.start).unwrap_or_default(), "but not except") {
            items.clear();
        }
        last_end = noun.span.end;
        let description = descriptions.iter().find(|it| it.place.contains(&noun.span.start));
        let is_destination =
            description.is_none() && follows(text, noun.span.start, &format!("{DESTINATIONS} of"));
        if is_destination && !places(noun, &room).is_empty() {
            places(noun, &room).into_iter().for_each(|place| add(place, &items));
            are_placed = true;
            continue;
        }
        let mut named = match description {
            Some(description) => description.objects().iter().map(|object| object.kind.as_str()).collect(),
            None => noun
                .kind(&room)
                .filter(|_| !noun.plural)
                .map_or_else(|| noun.candidates(&room), |kind| vec![kind]),
        };
        named.retain(|kind| room.affords(kind, "pickupable"));
        if !named.is_empty() && std::mem::take(&mut are_placed) {
            items.clear();
        }
        items.extend(&named);
        all.extend(named);
    }
    if has_word(text, BY_ITEM) {
        for object in all.iter().flat_map(|kind| room.all(kind)) {
            let others = Vec::from_iter(all.iter().copied().filter(|kind| *kind != object.kind));
            object.parents.iter().take(1).for_each(|place| add(place, &others));
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_item_is_paired_only_with_its_own_destination() {
        let world = lamma_domains::setup("FloorPlan203", &[], None, 0).unwrap();
        let objects = lamma_domains::view::views(&world, world.facts());
        let pairs = |text: &str| Vec::from_iter(named_placements(text, &objects));
        assert_eq!(pairs("Put the watch on the sofa"), [("Sofa".to_owned(), "Watch".to_owned())]);
        assert_eq!(pairs("Put the watch in a drawer and the book on the sofa"), []);
        assert_eq!(pairs("Keys go in the box, the watch too, but the book goes on the sofa"), []);
        assert_eq!(pairs("Put the boots in the bowl"), []);
    }
}
