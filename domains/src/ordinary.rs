//! Places where people put things although the placement table does not list them, such as a sofa for a watch.
//!
//! The table is that of AI2-THOR and of the benchmarks on it. A world gets further pairs only where an instruction names them.

use std::collections::BTreeSet;

use lamma_pddl::ast::{GroundAtom, Init};

use crate::kinds::Kinds;
use crate::world::WorldSetup;

/// Furniture that has space for any item.
const SPACIOUS: &str = "ArmChair Bed Cabinet Chair CoffeeTable CounterTop Desk DiningTable Dresser Footstool Ottoman \
                        Shelf SideTable Sofa Stool TVStand";
/// Containers that have space for any item that is not bulky.
const NARROW: &str = "Box Drawer Safe";
const BULKY: &str =
    "BaseballBat BasketBall Boots Box Footstool Kettle Pillow Plunger Pot TennisRacket WateringCan";
/// Places for things that are washed, and those things.
const WET: &str = "Bathtub BathtubBasin LaundryHamper SinkBasin";
const TEXTILES: &str = "Cloth HandTowel Towel";
const BASINS: &str = "BathtubBasin SinkBasin";
const WASHED: &str = "Bottle Bowl Cup Plunger SoapBottle SprayBottle Vase WateringCan WineBottle";

/// Whether a type of receptacle is an ordinary place for a type of item, and the placement table lacks the pair.
pub fn is_unlisted_place(place: &str, item: &str) -> bool {
    let is = |list: &str, kind: &str| list.split(' ').any(|listed| listed == kind);
    let is_ordinary = is(SPACIOUS, place)
        || is(NARROW, place) && !is(BULKY, item)
        || is(WET, place) && is(TEXTILES, item)
        || is(BASINS, place) && is(WASHED, item);
    let kinds = Kinds::get();
    let is_item = kinds.find(item).is_some_and(|kind| kind.is("pickupable"));
    is_ordinary && is_item && place != item && !kinds.accepts(place, item)
}

/// Lets places accept items. Each pair has the type of a place and that of an item.
pub fn allow_placements(setup: &mut WorldSetup, pairs: &BTreeSet<(String, String)>) {
    for (place, item) in pairs {
        for place in setup.things.iter().filter(|it| it.kind == *place && it.can("receptacle")) {
            for item in setup.things.iter().filter(|it| it.kind == *item && it.can("pickupable")) {
                setup
                    .init
                    .push(Init::Fact(GroundAtom::new("accepts", [place.name.as_str(), item.name.as_str()])));
            }
        }
    }
}

/// Whether a world lets a type of place accept a type of item beyond the placement table.
pub fn is_allowed_beyond_table(setup: &WorldSetup, place: &str, item: &str) -> bool {
    let first = |kind: &str| setup.things.iter().find(|it| it.kind == kind).map(|it| it.name.as_str());
    let (true, Some(place), Some(item)) = (is_unlisted_place(place, item), first(place), first(item)) else {
        return false;
    };
    let accepts = GroundAtom::new("accepts", [place, item]);
    setup.facts().any(|fact| *fact == accepts)
}
