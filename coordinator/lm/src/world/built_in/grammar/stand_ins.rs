//! Which readings may be offered for an instruction that is understood but for one unknown object.
//!
//! Such an instruction says what is to be done, and a reading may only put a known object, the *stand-in*, in the unknown
//! one's place.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Term};

use super::Parsed;
use super::advice::MOST_TERMS;
use super::world::World;
use crate::world::effects::literals;
use crate::world::meaning::Meaning;
use crate::world::words::{Word, stems};

/// The goals of an instruction with each sort of object in the place of the unknown one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StandIns(Vec<Variant>);

#[derive(Clone, Debug, PartialEq)]
struct Variant {
    /// The first is the one in the goals.
    objects: Vec<Name>,
    goals: Vec<(Atom, bool)>,
}

impl StandIns {
    /// Whether a reading asks for nothing but what the instruction would with some stand-ins.
    pub fn admit(&self, reading: &Meaning) -> bool {
        let is_asked = |(atom, set): (&Atom, bool)| self.0.iter().any(|variant| variant.has(atom, set));
        self.0.is_empty() || reading.steps.iter().flat_map(|step| literals(&step.goal)).all(is_asked)
    }
}

impl Variant {
    fn has(&self, atom: &Atom, set: bool) -> bool {
        let fits = |terms: (&Term, &Term)| match terms {
            (Term::Constant(own), Term::Constant(object)) => {
                own == object || *own == self.objects[0] && self.objects.contains(object)
            }
            _ => true,
        };
        let mut alike =
            self.goals.iter().filter(|(own, value)| own.predicate == atom.predicate && *value == set);
        alike.any(|(own, _)| own.args.iter().zip(&atom.args).all(fits))
    }
}

impl World<'_> {
    /// Empty unless an object in the place of the first unknown name is all that the instruction lacks.
    pub(super) fn stand_ins(&self, parsed: &Parsed<'_>) -> StandIns {
        let mut sentences = parsed.sentences.iter().filter(|_| parsed.is_quick());
        let Some((bytes, candidates)) = sentences.find_map(|(it, _)| self.unknown_name(&it.tokens)) else {
            return StandIns::default();
        };
        let goals_with = |name: &str| {
            let text = format!("{}{name}{}", &parsed.text[..bytes.start], &parsed.text[bytes.end..]);
            let draft = Parsed::new(self, &text).reading(0).draft;
            let goals = draft.meaning.steps.iter().flat_map(|step| literals(&step.goal));
            let goals = Vec::from_iter(goals.map(|(atom, set)| (atom.clone(), set)));
            Some(goals).filter(|goals| draft.gaps.is_empty() && !goals.is_empty())
        };
        let mut sorts: BTreeMap<usize, Vec<Name>> = BTreeMap::new();
        for object in candidates {
            sorts.entry(self.names.sort(object)).or_default().push(object.clone());
        }
        // A word that can be left out may only describe another.
        if sorts.len() > MOST_TERMS || goals_with("").is_some() {
            return StandIns::default();
        }
        let variant = |objects: Vec<Name>| Some(Variant { goals: goals_with(objects[0].as_str())?, objects });
        StandIns(sorts.into_values().filter_map(variant).collect())
    }

    /// The bytes of the first name that no object has, and the objects that may be meant. For "keg 9" these are the kegs.
    fn unknown_name(&self, tokens: &[Word]) -> Option<(Range<usize>, BTreeSet<&Name>)> {
        for (at, word) in tokens.iter().enumerate() {
            let number = tokens.get(at + 1).filter(|next| next.number().is_some());
            let bytes = word.span.start..number.unwrap_or(word).span.end;
            if self.is_unknown(word) {
                return Some((bytes, self.objects().collect()));
            }
            let Some(number) = number else { continue };
            let label = |object: &Name| match &stems(object.as_str())[..] {
                [kind, label] if *kind == word.stem => Some(label.clone()),
                _ => None,
            };
            let namesakes = BTreeSet::from_iter(self.objects().filter(|it| label(it).is_some()));
            if !namesakes.is_empty() && namesakes.iter().all(|it| label(it).as_ref() != Some(&number.stem)) {
                return Some((bytes, namesakes));
            }
        }
        None
    }
}
