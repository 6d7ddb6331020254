//! The texts that an answer may have beside the world's commands: "then", "by r1", "within 5 minutes", "avoid bay3". Each
//! stands for an entry of `entries.rs`. Only those are offered for which the instruction has words, since a small model
//! reaches for any other when it finds no command.

use std::ops::Range;

use lamma_pddl::Name;
use serde_json::{Value, json};

use super::arguments::Meant;
use super::commands::Kind;
use super::cues;
use super::objects::{shown, type_of};
use super::prompt::{Modifier, Prompt};
use crate::text::letter_case::strip_prefix;
use crate::text::quotations;
use crate::world::WorldRequest;
use crate::world::built_in::grammar::times::earliest_times;
use crate::world::words::words;

/// A schema lists at most so many of each kind.
const MOST: usize = 40;

impl Prompt<'_> {
    pub(super) fn offered_modifiers(&self) -> Vec<Modifier> {
        let vocabulary = self.request.vocabulary;
        let amounts = self.amounts(MOST).into_iter().map(|(text, goal)| (text, json!({"pddl": goal})));
        if self.profile.is_large() {
            return amounts.collect();
        }
        let mut bounds = vec![("then".to_owned(), json!({"then": true}))];
        let starts = earliest_times(self.request);
        for time in starts.iter().filter(|_| vocabulary.has_clock).take(MOST / 4) {
            let Some(value) = time.value else { continue };
            let seconds = vocabulary.time_unit.map_or(value, |unit| value * unit.as_secs_f64());
            bounds.push((format!("not before {seconds} seconds"), json!({"earliest": value})));
        }
        for time in cues::times(self.request).into_iter().take(MOST / 2) {
            let is_start = starts.iter().any(|start| start.bytes.contains(&time.bytes.start));
            let Some(value) = time.value.filter(|_| !is_start) else { continue };
            let about = Vec::from_iter(time.about(self.request).iter().map(ToString::to_string));
            let texts = [
                format!("within {}", time.text),
                format!("by {}", self.request.instruction[time.bytes].to_lowercase()),
            ];
            bounds.extend(
                texts
                    .into_iter()
                    .filter(|it| !it.contains(['"', '\\', '\n']))
                    .map(|it| (it, json!({"within": value, "about": about}))),
            );
        }
        for object in &self.named.objects {
            let (name, own) = (shown(vocabulary, object), object.as_str());
            if vocabulary.robots.contains(object) {
                bounds.push((format!("by {name}"), json!({"robots": [own]})));
                bounds.extend(
                    ["not", "not by"].map(|words| (format!("{words} {name}"), json!({"not by": [own]}))),
                );
            }
            if cues::has_exception(self.request.instruction) {
                bounds.push((format!("except {name}"), json!({"except": own})));
            }
        }
        let negated = (!self.negations.is_empty()).then(|| self.goals.within(1)).flatten();
        let mut negated = negated.unwrap_or_default();
        negated.sort_by_key(String::len);
        let never = negated.into_iter().map(|text| (format!("never {text}"), json!({"never": text})));
        let kinds = [bounds, self.other_robots(), self.avoidances(), amounts.collect(), never.collect()];
        kinds.into_iter().flat_map(|all| all.into_iter().take(MOST)).collect()
    }

    /// For "anyone but r1", a small model picks a robot. That only tells that the named one is out.
    fn other_robots(&self) -> Vec<Modifier> {
        let vocabulary = self.request.vocabulary;
        let (named, others): (Vec<_>, Vec<_>) =
            vocabulary.robots.iter().partition(|it| self.named.objects.contains(*it));
        let [named] = named[..] else { return Vec::new() };
        // "R1 sweeps the hall, and someone else …"
        let said = self.request.instruction;
        let has_work = |bytes: Range<usize>| {
            let names = self.names_in(&said[bytes.clone()]);
            let own = words(&said[bytes]);
            names.contains(named)
                && !own.iter().any(|it| it.is("than but except"))
                && (names.len() > 1 || own.len() <= 2)
        };
        if !self.mentions.iter().any(|it| it.word.is("other others another else anyone anybody"))
            || quotations::clauses(said).into_iter().any(has_work)
        {
            return Vec::new();
        }
        let others = ["someone else"].into_iter().chain(others.into_iter().map(|it| shown(vocabulary, it)));
        others.map(|other| (format!("by {other}"), json!({"not by": [named.as_str()]}))).collect()
    }

    /// For the named objects, and for the places near them, whose names may be translated.
    fn avoidances(&self) -> Vec<Modifier> {
        let vocabulary = &self.goals.vocabulary;
        let trips = Vec::from_iter(self.goals.commands.iter().filter(|(it, _)| it.kind == Kind::Travel));
        let places = trips.iter().filter_map(|(_, slots)| slots.get(1)).flatten();
        let places =
            places.filter_map(|it| if let Meant::One(object) = &it.meant { Some(object) } else { None });
        let avoidance =
            |object: &Name| (format!("avoid {}", shown(vocabulary, object)), self.avoidance(object));
        self.named.objects.iter().chain(places).take(MOST).map(avoidance).collect()
    }

    /// The entry that keeps a robot idle, or all robots away from a place or a thing.
    pub(super) fn avoidance(&self, object: &Name) -> Value {
        let vocabulary = &self.goals.vocabulary;
        let trips = self.goals.commands.iter().filter(|(it, _)| it.kind == Kind::Travel);
        let visits = trips.filter_map(|(it, _)| {
            Some(it.text(&[&format!("any {}", type_of(&it.slots.first()?.1)), shown(vocabulary, object)]))
        });
        let visits = Vec::from_iter(visits.filter(|text| self.goals.read(text).is_some()));
        if vocabulary.robots.contains(object) {
            json!({"idle": [object.as_str()]})
        } else if visits.is_empty() {
            json!({"never": self.uses_of(object)})
        } else {
            json!({"never": visits})
        }
    }

    /// The patterns of all actions that have an object.
    fn uses_of(&self, object: &Name) -> Vec<Value> {
        let (vocabulary, mut found) = (&self.goals.vocabulary, Vec::new());
        for action in &vocabulary.domain.actions {
            for at in (1..action.params.len()).filter(|at| vocabulary.fits(object, &action.params[*at])) {
                let args = [vec!["*"; at - 1], vec![object.as_str()]].concat();
                found.push(json!({"action": action.name.as_str(), "args": args}));
            }
        }
        found
    }

    /// Whether the instruction has the words for a modifier. Then it does no harm that the model would have said it otherwise.
    pub(super) fn has_words_for(&self, modifier: &str) -> bool {
        let WorldRequest { vocabulary, instruction, .. } = *self.request;
        let Some((_, entry)) = self.modifiers.iter().find(|(text, _)| text.eq_ignore_ascii_case(modifier))
        else {
            return false;
        };
        if let Some(object) = strip_prefix(modifier, "avoid ") {
            return self
                .negations
                .iter()
                .flat_map(|it| &it.about)
                .any(|it| shown(vocabulary, it).eq_ignore_ascii_case(object));
        }
        entry["within"].is_number()
            || entry["earliest"].is_number()
            || entry["then"] == true && cues::order(instruction).is_some()
    }
}
