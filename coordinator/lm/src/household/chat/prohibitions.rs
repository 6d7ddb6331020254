//! Translates a prohibition in a chat model's answer about the household, such as
//! `{"never": "open", "object": "Fridge"}`, into what it forbids: skills, or states that no skill alone
//! brings about. `facts.rs` checks the names and builds a [`Never`].

use crate::household::built_in::parsed::FORBIDDEN_STATES;
use crate::household::built_in::room::Room;
use crate::household::built_in::states::FORBIDDEN;
use crate::reading::assumption::Assumption;
use crate::{Ban, Note, Prohibition};

/// The `object` of a prohibition that applies to every object.
pub const ANYTHING: &str = "anything";

/// Verbs that the built-in model has no label for. Without them, an answer would have to forbid more than was said.
const FURTHER_VERBS: [(&str, &[&str]); 5] = [
    ("switch on", &["SwitchOn"]),
    ("switch off", &["SwitchOff"]),
    ("push", &["PushObject", "PullObject"]),
    ("throw", &["ThrowObject"]),
    ("empty", &["EmptyObject"]),
];

/// The verbs that an answer may use.
pub fn verbs() -> Vec<&'static str> {
    let mut verbs = Vec::from(FORBIDDEN.map(|(verb, _)| verb));
    verbs.extend(FURTHER_VERBS.map(|(verb, _)| verb));
    verbs.extend(FORBIDDEN_STATES.map(|(verb, _)| verb));
    verbs
}

/// A prohibition whose names have been checked.
pub struct Never {
    pub verb: &'static str,
    /// A type or an object; `None` for anything.
    pub object: Option<String>,
    /// What must not be put there.
    pub item: Option<String>,
    /// The robots that it binds; empty for all robots.
    pub robots: Vec<String>,
}

impl Never {
    /// The predicate that the verb makes true, if no skill does that alone.
    fn state(&self) -> Option<&'static str> {
        FORBIDDEN_STATES.iter().find(|(verb, _)| *verb == self.verb).map(|(_, predicate)| *predicate)
    }

    fn skills(&self) -> &'static [&'static str] {
        match FORBIDDEN.iter().chain(&FURTHER_VERBS).find(|(verb, _)| *verb == self.verb) {
            Some((_, skills)) => skills,
            None if self.robots.is_empty() => &[],
            // A state cannot be forbidden to single robots, so they are forbidden to pick the object up.
            None => &["PickupObject"],
        }
    }

    /// The names in it, once for each robot that it binds: "neither robot1 nor robot2" is two negations.
    pub(crate) fn names(&self) -> Vec<Vec<String>> {
        let things = Vec::from_iter(self.object.iter().chain(&self.item).cloned());
        if self.robots.is_empty() {
            return vec![things];
        }
        self.robots.iter().map(|robot| things.iter().chain([robot]).cloned().collect()).collect()
    }

    /// The forbidden skills as bans, if the prohibition binds all robots and names an object.
    pub(crate) fn bans(&self) -> Vec<Ban> {
        let Some(object) = self.object.as_ref().filter(|_| self.robots.is_empty()) else { return Vec::new() };
        let ban = |skill: &&str| Ban {
            skill: (*skill).to_owned(),
            object: object.clone(),
            item: self.item.clone().filter(|_| *skill == "PutObject"),
        };
        self.skills().iter().map(ban).collect()
    }

    /// The forbidden skills for each object concerned, if the prohibition binds only some robots or applies
    /// to anything.
    pub(crate) fn prohibitions(&self, room: &Room<'_>) -> Vec<Prohibition> {
        if self.object.is_some() && self.robots.is_empty() {
            return Vec::new();
        }
        let each = |name: &Option<String>| match name {
            Some(name) => Vec::from_iter(room.all(name).iter().map(|object| Some(object.name.clone()))),
            None => vec![None],
        };
        let mut found = Vec::new();
        for &skill in self.skills() {
            for object in each(&self.object) {
                let patterns = match skill {
                    "PutObject" => {
                        each(&self.item).into_iter().map(|item| vec![item, object.clone()]).collect()
                    }
                    _ => vec![vec![object]],
                };
                let prohibition =
                    |args| Prohibition { robots: self.robots.clone(), skill: Some(skill), args };
                found.extend(patterns.into_iter().map(prohibition));
            }
        }
        found
    }

    /// The states that it forbids, each a predicate and an object.
    pub(crate) fn avoided(&self, room: &Room<'_>) -> Result<Vec<(&'static str, String)>, String> {
        let Some(predicate) = self.state().filter(|_| self.robots.is_empty()) else { return Ok(Vec::new()) };
        let can_be = |name: &&str| {
            if self.verb == "cook" { room.has(name, "isCooked") } else { room.affords(name, "pickupable") }
        };
        let names = self.object.as_deref().map_or(room.kinds().collect(), |name| vec![name]);
        let objects = names.into_iter().filter(can_be).flat_map(|name| room.all(name));
        let found = Vec::from_iter(objects.map(|object| (predicate, object.name.clone())));
        match &self.object {
            Some(name) if found.is_empty() => Err(format!("never: nobody can {} {name}", self.verb)),
            _ => Ok(found),
        }
    }

    /// The note for the user, if the forbidden skills rule out more than the prohibition says.
    pub(crate) fn widening(&self) -> Option<Note> {
        let object = self.object.as_deref().unwrap_or(ANYTHING);
        if self.state().is_some() {
            return (!self.robots.is_empty()).then(|| Assumption::Widened.note(format!("taking {object}")));
        }
        let item = self.item.as_ref().filter(|_| self.verb != "put")?;
        Some(Assumption::Widened.note(format!(
            "\"{}\" for {object} in all cases, \
                     not only with {item}",
            self.verb
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_is_forbidden_as_such_unless_only_some_robots_are_bound() {
        let world = lamma_domains::setup("FloorPlan6", &[], None, 0).unwrap();
        let objects = lamma_domains::view::views(&world, world.facts());
        let room = Room::new(&objects);
        let all = Never { verb: "cook", object: Some("Egg".into()), item: None, robots: Vec::new() };
        assert_eq!(all.avoided(&room), Ok(vec![("cooked", "Egg_1".to_owned())]));
        assert!(all.bans().is_empty() && all.widening().is_none());
        let one = Never { robots: vec!["robot1".into()], ..all };
        assert_eq!(one.prohibitions(&room)[0].skill, Some("PickupObject"));
        assert!(one.widening().is_some() && one.avoided(&room) == Ok(Vec::new()));
    }
}
