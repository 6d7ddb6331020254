//! Nouns for several types.

use crate::household::built_in::text::listed;

pub const FOOD: &str = "Apple Bread Egg Lettuce Potato Tomato";

/// The classes that mean the same wherever they are used. The grammar knows these too.
pub const CLASSES: [(&str, &str); 5] = [
    ("vegetable vegetables veg veggie veggies", "Lettuce Potato Tomato"),
    ("fruit fruits", "Apple"),
    ("food foods groceries", FOOD),
    ("cutlery silverware", "ButterKnife Fork Knife Spoon"),
    ("utensil utensils", "ButterKnife Fork Knife Ladle Spatula Spoon"),
];

/// The classes that are too wide to act on unless a place narrows them. The dishes in a sink include its cutlery.
const WIDE_CLASSES: [(&str, &str); 9] = [
    ("dishes", "Bowl ButterKnife Cup Fork Knife Ladle Mug Pan Plate Pot Spatula Spoon"),
    ("crockery dishware", "Bowl Cup Mug Plate"),
    ("tableware", "Bowl ButterKnife Cup Fork Knife Mug Plate Spoon"),
    ("cookware", "Kettle Pan Pot"),
    ("produce", "Apple Lettuce Potato Tomato"),
    ("electronics devices device gadgets gadget", "AlarmClock CellPhone Laptop RemoteControl"),
    ("stationery", "Pen Pencil"),
    ("laundry linen linens", "Cloth HandTowel Towel"),
    ("condiments seasonings spices", "PepperShaker SaltShaker"),
];

/// The words for any item.
pub const ANYTHING: &str =
    "everything anything whatever what something things thing stuff items item objects object clutter";

/// The types of a class, with spaces between them.
pub fn members(word: &str) -> Option<&'static str> {
    CLASSES.iter().chain(&WIDE_CLASSES).find(|(nouns, _)| listed(nouns, word)).map(|(_, kinds)| *kinds)
}

/// Whether the noun of a class means all of its objects, as "the food" does.
pub fn is_plural(word: &str) -> bool {
    !listed("vegetable veggie utensil device gadget", word)
}
