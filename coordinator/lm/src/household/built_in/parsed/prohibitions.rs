//! The grammar's forbidden actions as skills, and the choice of objects that they leave.

use crate::Note;
use crate::Prohibition;
use lamma_domains::goal::PropertyValue;

use super::Constraints;
use crate::household::built_in::nouns::nouns;
use crate::household::built_in::reading::{Count, Reading, Wish};
use crate::household::built_in::room::{Room, last_word, spaced};
use crate::household::built_in::states::{States, holds};
use crate::reading::assumption::Assumption;
use crate::world::{Forbidden, Meaning};
use crate::{Ban, ObjectView};

/// The skills of each action of `household.pddl`. No skill only heats or chills, so the object is not to be taken.
const SKILLS: [(&str, &[&str]); 16] = [
    ("pick-up", &["PickupObject", "PushObject", "PullObject"]),
    ("put", &["PutObject"]),
    ("discard", &["PutObject"]),
    ("open", &["OpenObject"]),
    ("close", &["CloseObject"]),
    ("switch-on", &["SwitchOn"]),
    ("switch-off", &["SwitchOff"]),
    ("clean", &["CleanObject"]),
    ("slice", &["SliceObject"]),
    ("break", &["BreakObject", "ThrowObject"]),
    ("cook", &["PickupObject"]),
    ("heat", &["PickupObject"]),
    ("chill", &["PickupObject"]),
    ("fill", &["FillObject"]),
    ("empty", &["EmptyObject"]),
    ("push", &["PushObject", "PullObject"]),
];

impl Prohibition {
    /// `None` for one that [`Ban`] cannot express.
    pub(crate) fn as_ban(&self) -> Option<Ban> {
        let skill = self.skill.filter(|_| self.robots.is_empty())?;
        let (object, item) = match (&self.args[..], skill == "PutObject") {
            ([item, Some(place)], true) => (place.clone(), item.clone()),
            ([Some(object)], false) => (object.clone(), None),
            _ => return None,
        };
        Some(Ban { skill: skill.to_owned(), object, item })
    }
}

pub fn prohibitions(forbidden: &[Forbidden], room: &Room<'_>) -> Vec<Prohibition> {
    let mut found = Vec::new();
    for Forbidden { action, args, .. } in forbidden {
        let robots = Vec::from_iter(args[0].iter().map(ToString::to_string));
        let mut args = Vec::from_iter(args[1..].iter().map(|arg| arg.as_ref().map(ToString::to_string)));
        let mut add = |skill, args| found.push(Prohibition { robots: robots.clone(), skill, args });
        match (action.as_str(), args.last().cloned().flatten()) {
            ("go", None) if args[0].is_none() => add(None, Vec::new()),
            // Whoever stays away from something does nothing with it, though it may be within reach.
            ("go", place @ Some(_)) => {
                let skills = SKILLS.iter().flat_map(|(_, skills)| *skills).filter(|it| **it != "PutObject");
                skills.chain(&["GoToObject"]).for_each(|skill| add(Some(*skill), vec![place.clone()]));
                add(Some("PutObject"), vec![None, place]);
            }
            (action, _) => {
                if action == "discard" {
                    args.push(room.all("GarbageCan").first().map(|bin| bin.name.clone()));
                }
                for skill in SKILLS.iter().filter(|(name, _)| *name == action).flat_map(|(_, skills)| *skills)
                {
                    for object in with_substitutes(args[0].as_deref(), skill, !robots.is_empty(), room) {
                        add(Some(*skill), [vec![object], args[1..].to_vec()].concat());
                    }
                }
            }
        }
    }
    let idle = Vec::from_iter(found.iter().filter(|it| it.skill.is_none()).map(|it| it.robots.clone()));
    found.retain(|it| it.skill.is_none() || !idle.contains(&it.robots));
    found.sort();
    found.dedup();
    found
}

/// The assumptions by which a meaning's prohibitions may say more than their words.
pub fn guesses(meaning: &Meaning, room: &Room<'_>) -> Vec<Note> {
    // Open choices are about goals, and the household makes its own.
    let is_guess =
        |note: &&Note| note.kind.is_some_and(|kind| kind.narrows() && kind != Assumption::OpenChoice);
    let mut found = Vec::from_iter(meaning.assumptions.iter().filter(is_guess).cloned());
    let substitutes = meaning.forbidden.iter().find_map(|ban| {
        let [Some(_), Some(object), ..] = &ban.args[..] else { return None };
        let is_said = |name: &String| {
            meaning.forbidden.iter().any(|it| it.args.iter().flatten().any(|arg| *arg == name.as_str()))
        };
        with_substitutes(Some(object.as_str()), "", true, room).into_iter().flatten().find(|it| !is_said(it))
    });
    found.extend(substitutes.map(|object| Assumption::Widened.note(format!("the same with {object}"))));
    found
}

/// The actions that no skill does alone, each with the predicate that it makes true.
pub const STATES: [(&str, &str); 3] = [("cook", "cooked"), ("heat", "hot"), ("chill", "cold")];

/// Whether some prohibition of such an action is all that keeps a robot from taking the object.
pub fn is_widened(forbidden: &[Forbidden]) -> bool {
    let is_of_state = |ban: &&Forbidden| STATES.iter().any(|(action, _)| ban.action == *action);
    let covers = |other: &Forbidden, ban: &Forbidden| {
        let mut args = other.args.iter().zip(&ban.args).take(2);
        other.action == "pick-up" && args.all(|(own, arg)| own.is_none() || own == arg)
    };
    forbidden.iter().filter(is_of_state).any(|ban| !forbidden.iter().any(|other| covers(other, ban)))
}

/// The predicates and objects of what must not be cooked, heated or chilled, where nothing else forbids taking it. For a
/// goal that moves such an object, its prohibition is too strict.
pub fn avoided_states(forbidden: &[Forbidden]) -> Vec<(&'static str, String)> {
    let avoided = |ban: &Forbidden| {
        let (_, predicate) = STATES.iter().find(|(action, _)| ban.action == *action)?;
        let [None, Some(object), ..] = &ban.args[..] else { return None };
        let keeps_it_in_place = |other: &Forbidden| {
            (other.action == "pick-up" || other.action == "go") && other.args.contains(&Some(object.clone()))
        };
        (!forbidden.iter().any(keeps_it_in_place)).then(|| (*predicate, object.to_string()))
    };
    forbidden.iter().filter_map(avoided).collect()
}

/// A burner is switched by its knob, and a robot that must not take the knife must not take the butter knife.
fn with_substitutes(
    object: Option<&str>,
    skill: &str,
    is_for_robot: bool,
    room: &Room<'_>,
) -> Vec<Option<String>> {
    let Some(object) = object else { return vec![None] };
    let own = room.kind_of(object);
    let is_substitute = |kind: &&str| {
        *kind == "StoveKnob" && own == "StoveBurner" && skill.starts_with("Switch")
            || is_for_robot && *kind != own && last_word(kind) == own && room.affords(kind, "pickupable")
    };
    let others = room.kinds().filter(is_substitute).flat_map(|kind| room.all(kind));
    others.map(|it| it.name.as_str()).chain([object]).map(|name| Some(name.to_owned())).collect()
}

/// The skill that gives a property a value.
fn skill(property: &str, value: &PropertyValue) -> &'static str {
    let is_set = *value != PropertyValue::Flag(false);
    match (property, is_set) {
        ("isOpen", true) => "OpenObject",
        ("isOpen", false) => "CloseObject",
        ("isToggled", true) => "SwitchOn",
        ("isToggled", false) => "SwitchOff",
        ("isDirty", false) => "CleanObject",
        ("isSliced", _) => "SliceObject",
        ("isBroken", _) => "BreakObject",
        ("isFilledWithLiquid", false) => "EmptyObject",
        ("isFilledWithLiquid" | "fillLiquid", true) => "FillObject",
        ("isReached", _) => "GoToObject",
        _ => "PickupObject",
    }
}

impl Constraints {
    /// Whether no robot may use a skill on an object, or put it in any of these places.
    fn forbids(&self, skill: &str, object: &ObjectView, places: &[&ObjectView]) -> bool {
        let is = |arg: Option<&Option<String>>, name: &str| {
            arg.and_then(Option::as_deref).is_none_or(|own| own == name)
        };
        let general = self.prohibitions.iter().filter(|it| it.robots.is_empty() && it.skill == Some(skill));
        let of_object = Vec::from_iter(general.filter(|it| is(it.args.first(), &object.name)));
        let is_barred = |place: &&ObjectView| of_object.iter().any(|it| is(it.args.get(1), &place.name));
        !of_object.is_empty() && places.iter().all(is_barred) || self.excepted.contains(&object.name)
    }

    /// What may be done of a wish with one object.
    fn allowed(&self, wish: &Wish, object: &ObjectView, room: &Room<'_>) -> Wish {
        let mut own = wish.clone();
        let is_allowed = |property: &String, value: &mut PropertyValue| {
            let is_so = holds(object, &States::from([(property.clone(), value.clone())]));
            !self.forbids(skill(property, value), object, &[])
                || is_so && !self.excepted.contains(&object.name)
        };
        own.states.retain(is_allowed);
        own.first.retain(is_allowed);
        own.place.take_if(|place| {
            self.forbids("PickupObject", object, &[]) || self.forbids("PutObject", object, room.all(place))
        });
        own
    }

    /// Takes forbidden and excepted objects out of plurals and choices. One that `text` asks for by name stays a goal,
    /// and the planner reports the conflict.
    pub(super) fn choose(&self, reading: &mut Reading, text: &str, room: &Room<'_>) {
        let named =
            Vec::from_iter(nouns(text).iter().filter(|noun| !noun.plural).filter_map(|noun| noun.kind(room)));
        let last = |object: &String| {
            reading.wishes.iter().rposition(|wish| room.all(&wish.kind).iter().any(|it| it.name == *object))
        };
        let continued = Vec::from_iter(self.continued.iter().filter_map(last));
        let mut origins = Vec::new();
        for (at, wish) in std::mem::take(&mut reading.wishes).into_iter().enumerate() {
            let objects = room.all(&wish.kind);
            let mut each = Vec::from_iter(objects.iter().map(|it| (*it, self.allowed(&wish, it, room))));
            let is_named = matches!(objects, [one] if named.contains(&one.kind.as_str()) && !self.excepted.contains(&one.name));
            if is_named || continued.contains(&at) || each.iter().all(|(_, own)| *own == wish) {
                reading.wishes.push(wish);
            } else {
                if let (Count::Some(count), 2..) = (wish.count, objects.len()) {
                    each.retain(|(_, own)| *own == wish);
                    each.sort_by_key(|(object, _)| holds(object, &wish.states));
                    if each.len() > count {
                        each.truncate(count);
                        let chosen = Vec::from_iter(each.iter().map(|(object, _)| object.name.as_str()));
                        reading
                            .notes
                            .push(Assumption::OpenChoice.note(format!("{} taken", chosen.join(", "))));
                    }
                    let gap = format!("\"{}\" (too few permitted objects remain)", spaced(&wish.kind));
                    reading.gaps.extend((each.len() < count).then_some(gap));
                }
                each.retain(|(_, own)| own.place.is_some() || !own.states.is_empty());
                let one = |(object, own): (&ObjectView, Wish)| Wish {
                    kind: object.name.clone(),
                    count: Count::Some(1),
                    ..own
                };
                reading.wishes.extend(each.into_iter().map(one));
            }
            origins.resize(reading.wishes.len(), at);
        }
        reading.renumber(&origins);
        reading.others.iter_mut().for_each(|other| self.choose(other, text, room));
    }
}
