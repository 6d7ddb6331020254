//! The room as the reader needs it: its types of things, and what they can be and hold.

use std::collections::BTreeMap;

use lamma_domains::property::Property;

use crate::{Ban, ObjectView, Request, RobotView};

const SLICED: &str = "Sliced";

/// The objects of a request by type.
pub struct Room<'a> {
    kinds: BTreeMap<&'a str, Vec<&'a ObjectView>>,
    /// Empty where it is not known.
    team: &'a [RobotView],
}

impl<'a> Room<'a> {
    /// Sorts the objects.
    pub fn new(objects: &'a [ObjectView]) -> Self {
        let mut kinds: BTreeMap<&str, Vec<&ObjectView>> = BTreeMap::new();
        for object in objects {
            kinds.entry(&object.kind).or_default().push(object);
        }
        for list in kinds.values_mut() {
            // `Book_10` after `Book_2`
            list.sort_by_key(|object| (object.name.len(), object.name.as_str()));
        }
        Self { kinds, team: &[] }
    }

    /// The same with the team, whose abilities guide the choice among the objects of a type.
    pub fn of(request: &'a Request) -> Self {
        Self { team: &request.robots, ..Self::new(&request.objects) }
    }

    /// Whether something may keep the team from working on an object, so that another of its type is the better choice.
    pub(crate) fn is_obstructed(&self, object: &ObjectView, is_carried: bool, bans: &[Ban]) -> bool {
        let has = |robot: &RobotView, skill: &str| robot.skills.iter().any(|known| known == skill);
        let is_so = |object: &ObjectView, state: &str| object.states.iter().any(|known| known == state);
        let stays_shut = |place: &&ObjectView| {
            let is_banned =
                |ban: &Ban| ban.skill == "OpenObject" && [&place.name, &place.kind].contains(&&ban.object);
            let can_be_opened =
                self.team.iter().any(|it| has(it, "OpenObject")) && !bans.iter().any(is_banned);
            self.affords(&place.name, "openable") && !is_so(place, "isOpen") && !can_be_opened
        };
        let lifts = |robot: &RobotView| has(robot, "PickupObject") && robot.capacity_kg >= object.mass_kg;
        let is_banned = |ban: &Ban| *ban.item.as_ref().unwrap_or(&ban.object) == object.name;
        bans.iter().any(is_banned)
            || is_so(object, "isBroken")
            || object.parents.iter().flat_map(|parent| self.all(parent)).any(stays_shut)
            || is_carried && !self.team.iter().any(lifts)
    }

    /// Whether some robot has a skill.
    pub(crate) fn has_skill(&self, skill: &str) -> bool {
        self.team.iter().flat_map(|robot| &robot.skills).any(|known| known == skill)
    }

    /// The types there are.
    pub fn kinds(&self) -> impl Iterator<Item = &'a str> {
        self.kinds.keys().copied()
    }

    /// The objects of a type, or the one of that name.
    pub fn all(&self, name: &str) -> &[&'a ObjectView] {
        let named = || {
            self.kinds
                .get(name.rsplit_once('_')?.0)?
                .iter()
                .find(|object| object.name == name)
                .map(std::slice::from_ref)
        };
        self.kinds.get(name).map(Vec::as_slice).or_else(named).unwrap_or_default()
    }

    /// Says that there are fewer objects of a type than are wanted.
    pub(crate) fn shortage(&self, kind: &str, wanted: usize) -> String {
        format!("{}: {} found here, but {wanted} requested", spaced(kind), self.all(kind).len())
    }

    /// The type of an object; a type's own name.
    pub(crate) fn kind_of<'n>(&'n self, name: &'n str) -> &'n str {
        self.all(name).first().map_or(name, |object| &object.kind)
    }

    /// Whether things of a type can be in some state of this property.
    pub fn has(&self, kind: &str, property: &str) -> bool {
        let can = |what: &str| self.affords(kind, what);
        match property {
            "isReached" => true,
            "isMoved" => can("pickupable") || can("moveable"),
            _ => Property::parse(property).is_ok_and(|property| property.applies(self.kind_of(kind), can)),
        }
    }

    /// Whether a thing of a type affords something.
    pub(crate) fn affords(&self, kind: &str, affordance: &str) -> bool {
        self.all(kind).iter().any(|object| object.affordances.iter().any(|known| known == affordance))
    }

    /// Whether an object lies right in or on one of a type.
    pub(crate) fn lies_in(&self, object: &ObjectView, kind: &str) -> bool {
        let parent = object.parents.first();
        parent.is_some_and(|parent| self.all(kind).iter().any(|place| place.name == *parent))
    }

    /// Whether a type holds a type, whole or sliced. Of what nothing is known, it may.
    pub fn accepts(&self, place: &str, kind: &str) -> bool {
        let kind = self.kind_of(kind);
        let takes = |accepted: &String| {
            accepted == kind
                || accepted.len() == kind.len() + SLICED.len() && accepted.strip_suffix(SLICED) == Some(kind)
        };
        self.affords(place, "receptacle")
            && self.all(place).iter().any(|place| place.accepts.is_empty() || place.accepts.iter().any(takes))
    }
}

/// `PaperTowelRoll` -> `paper towel roll`
pub fn spaced(kind: &str) -> String {
    let mut words = String::new();
    let mut before = ' ';
    for letter in kind.chars() {
        if letter.is_uppercase() && before.is_lowercase() {
            words.push(' ');
        }
        words.extend(letter.to_lowercase());
        before = letter;
    }
    words
}

/// `PaperTowelRoll` -> `Roll`
pub fn last_word(kind: &str) -> &str {
    let letters = kind.as_bytes();
    let begins = |at: &usize| letters[*at].is_ascii_uppercase() && letters[at - 1].is_ascii_lowercase();
    &kind[(1..letters.len()).rfind(begins).unwrap_or(0)..]
}
