//! The states that the network speaks of, in the words of goals.

use std::collections::BTreeMap;

use lamma_domains::goal::PropertyValue;

/// Properties and their values.
pub type States = BTreeMap<String, PropertyValue>;

/// States that things can have, in the words of the questions, by the property they are of.
pub const STATES: [(&str, &[&str]); 9] = [
    ("isToggled", &["on", "off"]),
    ("isOpen", &["open", "closed"]),
    ("isDirty", &["clean", "dirty"]),
    ("isSliced", &["sliced"]),
    ("isCooked", &["cooked"]),
    ("temperature", &["hot", "cold"]),
    ("isFilledWithLiquid", &["full of water", "full of coffee", "full of wine", "empty"]),
    ("isBroken", &["broken"]),
    ("isPickedUp", &["held"]),
];

/// The goal property for going somewhere.
pub const REACHED: &str = "isReached";

/// Goals that the network has no label for.
pub const FURTHER_STATES: [(&str, &[&str]); 3] =
    [("isUsedUp", &["used up"]), ("isMoved", &["moved"]), (REACHED, &["reached"])];

/// The properties that a word sets: two for "full of water", none for an unknown word.
pub fn states_of(word: &str) -> States {
    word.split(" of ").filter_map(state_of).map(|(property, value)| (property.to_owned(), value)).collect()
}

/// A property's value in plain words.
pub fn in_words(property: &str, value: &PropertyValue) -> String {
    let mut words = STATES
        .iter()
        .chain(&FURTHER_STATES)
        .flat_map(|(_, words)| *words)
        .flat_map(|word| word.split(" of "));
    match value {
        PropertyValue::Word(robot) if property == REACHED => format!("reached by {robot}"),
        PropertyValue::Word(liquid) if property == "fillLiquid" => format!("filled with {liquid}"),
        _ => {
            words.find(|word| states_of(word).get(property) == Some(value)).unwrap_or("as it was").to_owned()
        }
    }
}

/// What a label of the network means.
#[derive(Clone, Debug, PartialEq)]
pub enum Label {
    /// It is to be so.
    State(&'static str, PropertyValue),
    /// It was to be so on the way.
    First(&'static str, PropertyValue),
    /// So many of them; 0 is all.
    Count(usize),
    /// What must not be done to it: in a word, and the skills.
    Never(&'static str, &'static [&'static str]),
}

/// Skills by what people say. `put` is about a place; who may not touch a thing may do nothing with it.
pub const FORBIDDEN: [(&str, &[&str]); 11] = [
    ("open", &["OpenObject"]),
    ("close", &["CloseObject"]),
    ("switch", &["SwitchOn", "SwitchOff"]),
    ("pick", &["PickupObject"]),
    ("put", &["PutObject"]),
    ("slice", &["SliceObject"]),
    ("break", &["BreakObject", "ThrowObject"]),
    ("clean", &["CleanObject"]),
    ("fill", &["FillObject"]),
    ("use", &["SwitchOn", "PickupObject", "PutObject"]),
    (
        "touch",
        &[
            "BreakObject",
            "CleanObject",
            "CloseObject",
            "OpenObject",
            "PickupObject",
            "SliceObject",
            "SwitchOff",
            "SwitchOn",
        ],
    ),
];

impl Label {
    /// From its name in the network's file; none for a name that this program does not know.
    pub(crate) fn parse(name: &str) -> Option<Self> {
        if let Some(verb) = name.strip_prefix("never ") {
            return FORBIDDEN
                .iter()
                .find(|(known, _)| *known == verb)
                .map(|&(verb, skills)| Label::Never(verb, skills));
        }
        if let Some(state) = name.strip_prefix("first ") {
            return state_of(state).map(|(property, value)| Label::First(property, value));
        }
        match name {
            "two" => Some(Label::Count(2)),
            "three" => Some(Label::Count(3)),
            "all" => Some(Label::Count(0)),
            state => state_of(state).map(|(property, value)| Label::State(property, value)),
        }
    }

    /// Labels of one group exclude each other.
    pub(crate) fn group(&self) -> (u8, &'static str) {
        match self {
            Label::State(property, _) => (0, property),
            Label::First(property, _) => (1, property),
            Label::Count(_) => (2, ""),
            Label::Never(verb, _) => (3, verb),
        }
    }
}

fn state_of(word: &str) -> Option<(&'static str, PropertyValue)> {
    let flag = |property, value| Some((property, PropertyValue::Flag(value)));
    let named = |property, value: &str| Some((property, PropertyValue::Word(value.to_owned())));
    match word {
        "on" => flag("isToggled", true),
        "off" => flag("isToggled", false),
        "open" => flag("isOpen", true),
        "closed" => flag("isOpen", false),
        "clean" => flag("isDirty", false),
        "dirty" => flag("isDirty", true),
        "full" => flag("isFilledWithLiquid", true),
        "empty" => flag("isFilledWithLiquid", false),
        "sliced" => flag("isSliced", true),
        "cooked" => flag("isCooked", true),
        "broken" => flag("isBroken", true),
        "held" => flag("isPickedUp", true),
        "used up" => flag("isUsedUp", true),
        "moved" => flag("isMoved", true),
        "reached" => flag(REACHED, true),
        "hot" => named("temperature", "Hot"),
        "cold" => named("temperature", "Cold"),
        "water" | "coffee" | "wine" => named("fillLiquid", word),
        _ => None,
    }
}

/// Whether an object is in these states now.
pub fn holds(object: &crate::ObjectView, states: &States) -> bool {
    states.iter().all(|(property, value)| {
        let has = |state: &str| object.states.iter().any(|known| known == state);
        match value {
            PropertyValue::Flag(flag) => has(property) == *flag,
            PropertyValue::Word(word) => has(&format!("{property}:{word}")),
        }
    })
}
