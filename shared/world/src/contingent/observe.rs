//! `:observe` in actions. It becomes an effect on a new predicate, which says that the fact has been looked at.

use std::collections::BTreeMap;
use std::ops::Range;

use lamma_pddl::ast::{Atom, Condition, Domain, Effect, Signature, Term};
use lamma_pddl::suggest::did_you_mean;
use lamma_pddl::{Diagnostic, Name, Source, codes, parse_condition};

use super::text::{Item, blanked, reported, unsupported};
use crate::error::WorldError;

const KEYWORD: &str = ":observe";
const FORM: &str = "write `:observe (predicate ?x ...)`";

/// What the actions of a domain observe.
pub(crate) struct Observations {
    /// The domain without `:observe`.
    pub plain: Source,
    written: Source,
    /// Each with the place of its action in the text.
    atoms: Vec<(Range<usize>, Atom)>,
}

impl Observations {
    pub fn read(source: &Source) -> Result<Self, WorldError> {
        let (mut blanks, mut atoms) = (Vec::new(), Vec::new());
        for section in Item::sections(&source.text) {
            let items = section.items();
            if section.has_head(":requirements") {
                blanks.extend(items.iter().filter(|item| item.is(":contingent")).map(Item::range));
            }
            for (at, keyword) in items.iter().enumerate().filter(|(_, item)| item.is(KEYWORD)) {
                if !section.has_head(":action") {
                    let help = "add an effect here, and refer to it in `seen_when` in world.toml";
                    return Err(unsupported(
                        source,
                        keyword.span(),
                        "only `:action` allows `:observe`",
                        help,
                    ));
                }
                let Some(value) = items.get(at + 1).filter(|value| value.is_list()) else {
                    return Err(unsupported(source, keyword.span(), "`:observe` needs a fact", FORM));
                };
                atoms.extend(observed(source, value)?.into_iter().map(|atom| (section.range(), atom)));
                blanks.extend([keyword.range(), value.range()]);
            }
        }
        Ok(Observations { plain: blanked(source, &blanks), written: source.clone(), atoms })
    }

    /// Whether no action observes anything.
    pub(crate) fn is_empty(&self) -> bool {
        self.atoms.is_empty()
    }

    /// A beginning for the names of the new predicates that no name in these domains has.
    pub(crate) fn fresh_prefix<'a>(domains: impl IntoIterator<Item = &'a Source>) -> String {
        let texts = Vec::from_iter(domains.into_iter().map(|source| source.text.to_ascii_lowercase()));
        let mut prefix = String::from("seen-");
        let mut number = 1;
        while texts.iter().any(|text| text.contains(&prefix)) {
            number += 1;
            prefix = format!("seen{number}-");
        }
        prefix
    }

    /// Adds the effects and their predicates to the parsed domain. Returns the new predicate of each observed one.
    pub(crate) fn add_to(
        &self,
        domain: &mut Domain,
        prefix: &str,
    ) -> Result<BTreeMap<Name, Name>, WorldError> {
        let mut added: BTreeMap<Name, Signature> = BTreeMap::new();
        for (place, atom) in &self.atoms {
            let signature = self.signature(&atom.predicate, domain)?;
            let name = Name::at(format!("{prefix}{}", signature.name), atom.predicate.span());
            added.insert(signature.name.clone(), Signature { name: name.clone(), ..signature.clone() });
            let actions = domain.actions.iter_mut();
            for action in actions.filter(|action| place.contains(&(action.name.span().start as usize))) {
                let seen = Effect::Add(Atom { predicate: name.clone(), args: atom.args.clone() });
                action.effect =
                    Effect::And(action.effect.conjuncts().into_iter().cloned().chain([seen]).collect());
            }
        }
        domain.predicates.extend(added.values().cloned());
        Ok(added.into_iter().map(|(observed, seen)| (observed, seen.name)).collect())
    }

    fn signature<'a>(&self, name: &Name, domain: &'a Domain) -> Result<&'a Signature, WorldError> {
        domain.predicates.iter().find(|known| known.name == *name).ok_or_else(|| {
            let known = domain.predicates.iter().map(|known| &known.name);
            let help = did_you_mean(name.as_str(), known, "declare it in the domain's (:predicates ...)");
            let found = Diagnostic::error(
                codes::UNKNOWN_PREDICATE,
                name.span(),
                format!("unknown predicate `{name}`"),
            );
            reported(&self.written, [found.help(help)])
        })
    }
}

/// The facts after `:observe`.
fn observed(source: &Source, value: &Item<'_>) -> Result<Vec<Atom>, WorldError> {
    // With spaces in front, names have their positions in the file.
    let in_place = " ".repeat(value.start) + value.text();
    let condition =
        parse_condition(&in_place).map_err(|report| reported(source, report.errors().cloned()))?;
    let atom = |conjunct: &Condition| match conjunct {
        Condition::Atom(atom) => Ok(atom.clone()),
        _ => Err(unsupported(source, value.span(), "only facts can be observed", FORM)),
    };
    condition.conjuncts().into_iter().map(atom).collect()
}

/// That the fact over the parameters of `observed` has been looked at.
pub(crate) fn is_seen(seen: &Name, observed: &Signature) -> Condition {
    let args = observed.params.iter().map(|param| Term::Variable(param.name.clone())).collect();
    Condition::Atom(Atom { predicate: seen.clone(), args })
}

pub(super) fn occurs(file: &str) -> bool {
    Item::sections(file).iter().flat_map(Item::items).any(|item| item.is(KEYWORD))
}
