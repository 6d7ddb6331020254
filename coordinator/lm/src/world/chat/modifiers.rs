//! The texts that an answer may have beside the world's commands: "then", "by r1", "within 5 minutes", "avoid bay3". Each
//! stands for an entry of `entries.rs`. Only those are offered for which the instruction has words, since a small model
//! reaches for any other when it finds no command.

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use serde_json::{Value, json};

use super::arguments::Meant;
use super::commands::Kind;
use super::cues;
use super::objects::{joined, shown, type_of};
use super::prompt::Prompt;
use crate::world::completeness::negations;
use crate::world::effects::is_static;
use crate::world::words::words;

/// A schema lists at most so many of each kind.
const MOST: usize = 50;

type Modifier = (String, Value);

impl Prompt<'_> {
    pub(super) fn modifiers(&self) -> Vec<Modifier> {
        let vocabulary = self.request.vocabulary;
        let mut bounds = vec![("then".to_owned(), json!({"then": true}))];
        for time in cues::times(self.request) {
            let Some(value) = time.value else { continue };
            let texts = [
                format!("within {}", time.text),
                format!("by {}", self.request.instruction[time.bytes].to_lowercase()),
            ];
            bounds.extend(
                texts
                    .into_iter()
                    .filter(|it| !it.contains(['"', '\\', '\n']))
                    .map(|it| (it, json!({"within": value}))),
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
        let negated =
            (negations::count(self.request.instruction) > 0).then(|| self.goals.within(1)).flatten();
        let never =
            negated.into_iter().flatten().map(|text| (format!("never {text}"), json!({"never": text})));
        let kinds = [bounds, self.avoidances(), self.amounts(), never.collect()];
        kinds.into_iter().flat_map(|all| all.into_iter().take(MOST)).collect()
    }

    /// For the named objects, and for the places near them, whose names may be translated.
    fn avoidances(&self) -> Vec<Modifier> {
        let vocabulary = &self.goals.vocabulary;
        let trips = Vec::from_iter(self.goals.commands.iter().filter(|(it, _)| it.kind == Kind::Travel));
        let places = trips.iter().filter_map(|(_, slots)| slots.get(1)).flatten();
        let places =
            places.filter_map(|it| if let Meant::One(object) = &it.meant { Some(object) } else { None });
        let avoidance = |object: &Name| {
            let name = shown(vocabulary, object);
            let visits = trips.iter().filter_map(|(it, _)| {
                Some(it.text(&[&format!("any {}", type_of(&it.slots.first()?.1)), name]))
            });
            let visits = Vec::from_iter(visits.filter(|text| self.goals.read(text).is_some()));
            let entry = if vocabulary.robots.contains(object) {
                json!({"idle": [object.as_str()]})
            } else if visits.is_empty() {
                json!({"never": self.uses_of(object)})
            } else {
                json!({"never": visits})
            };
            (format!("avoid {name}"), entry)
        };
        self.named.objects.iter().chain(places).take(MOST).map(avoidance).collect()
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

    /// The numbers of objects that actions change, each with its words and its present value.
    pub(super) fn quantities(&self) -> impl Iterator<Item = (String, &GroundAtom, f64)> {
        let vocabulary = self.request.vocabulary;
        let changing = vocabulary
            .values
            .iter()
            .filter(|(it, _)| !it.args.is_empty() && !is_static(&vocabulary.domain, &it.predicate));
        changing.map(|(term, value)| {
            (
                format!("{} {}", joined(term.args.iter().map(|it| shown(vocabulary, it))), term.predicate),
                term,
                *value,
            )
        })
    }

    /// "Set tank2 level to 40", for the numbers that are said.
    fn amounts(&self) -> Vec<Modifier> {
        let words = words(self.request.instruction);
        let is_exact = words.iter().any(|word| word.is("set exactly"));
        // "Add 2" and "by 2" say no value.
        let said = words.windows(2).filter(|pair| !pair[0].is("add by another"));
        let said = Vec::from_iter(said.filter_map(|pair| Some((&pair[0], pair[1].value()?))));
        let mut quantities = Vec::from_iter(self.quantities());
        quantities.sort_by_key(|(_, term, _)| !term.args.iter().any(|it| self.named.objects.contains(it)));
        let mut found = Vec::new();
        for (text, term, now) in quantities.into_iter().take(MOST) {
            for &(before, wanted) in said.iter().take(MOST) {
                let comparison = match before.text.as_str() {
                    "least" => ">=",
                    "most" => "<=",
                    "above" | "over" => ">",
                    "below" | "under" => "<",
                    _ if is_exact => "=",
                    _ if wanted < now => "<=",
                    _ => ">=",
                };
                found.push((
                    format!("set {text} to {wanted}"),
                    json!({"pddl": format!("({comparison} {term} {wanted})")}),
                ));
            }
        }
        found
    }
}
