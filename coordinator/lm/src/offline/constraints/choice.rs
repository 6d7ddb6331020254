//! Where an instruction leaves open which objects are meant, takes those that no prohibition or exception rules out.

use lamma_domains::goal::PropertyValue;

use super::Constraints;
use super::text::Text;
use crate::ObjectView;
use crate::offline::reading::{Count, Reading, Wish};
use crate::offline::room::spaced;
use crate::offline::states::{States, holds};

/// The skill that gives a property a value, where only one does.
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
        let is_everywhere = of_object.iter().any(|it| it.args.get(1).is_none_or(Option::is_none));
        let is_there = !places.is_empty()
            && places.iter().all(|place| of_object.iter().any(|it| is(it.args.get(1), &place.name)));
        is_everywhere || is_there || self.excepted.contains(&object.name)
    }

    /// What may be done of a wish with one object.
    fn allowed(&self, wish: &Wish, object: &ObjectView, text: &Text<'_>) -> Wish {
        let mut own = wish.clone();
        let is_allowed = |property: &String, value: &mut PropertyValue| {
            let is_so = holds(object, &States::from([(property.clone(), value.clone())]));
            !self.forbids(skill(property, value), object, &[])
                || is_so && !self.excepted.contains(&object.name)
        };
        own.states.retain(is_allowed);
        own.first.retain(is_allowed);
        let source = object.parents.first().map_or(&[][..], |place| text.room.all(place));
        own.place.take_if(|place| {
            self.forbids("PickupObject", object, source)
                || self.forbids("PutObject", object, text.room.all(place))
        });
        own
    }

    /// An object that is asked for by name stays a goal, and the planner reports the conflict.
    pub(super) fn choose(&self, text: &Text<'_>, reading: &mut Reading) {
        let is_named = |object: &ObjectView| {
            let mut nouns = text.nouns.iter().filter(|(_, noun)| !noun.plural || !noun.numbers.is_empty());
            !self.members.contains(&object.name)
                && !self.excepted.contains(&object.name)
                && nouns.any(|(_, noun)| {
                    text.objects(noun, false) == [object]
                        || !noun.numbers.is_empty() && text.objects(noun, false).contains(&object)
                })
        };
        let mut origins = Vec::new();
        for (at, wish) in std::mem::take(&mut reading.wishes).into_iter().enumerate() {
            let objects = text.room.all(&wish.kind);
            let allowed = |object: &ObjectView| {
                if is_named(object) { wish.clone() } else { self.allowed(&wish, object, text) }
            };
            let is_untouchable = |object: &&&ObjectView| {
                ["PickupObject", "CleanObject"].iter().all(|skill| self.forbids(skill, object, &[]))
            };
            if let Some(object) = objects
                .iter()
                .filter(is_untouchable)
                .find(|it| is_named(it) && self.allowed(&wish, it, text) != wish)
            {
                reading.gaps.push(format!(
                    "\"{}\" (it is asked for, and is to be left alone)",
                    text.names(&[object])
                ));
            }
            let mut each = Vec::from_iter(objects.iter().map(|object| (*object, allowed(object))));
            if each.iter().all(|(_, own)| *own == wish) {
                reading.wishes.push(wish);
            } else {
                if let (Count::Some(count), 2..) = (wish.count, objects.len()) {
                    each.retain(|(_, own)| *own == wish);
                    each.sort_by_key(|(object, _)| holds(object, &wish.states));
                    each.truncate(count);
                    if each.len() < count {
                        reading
                            .gaps
                            .push(format!("\"{}\" (too few are left that may be used)", spaced(&wish.kind)));
                    }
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
        reading.others.iter_mut().for_each(|other| self.choose(text, other));
    }
}
