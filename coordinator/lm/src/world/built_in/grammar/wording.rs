//! Builds the noun phrases of a *read-back*, the mission in English as the user is shown it. An object goes
//! by its PDDL name or by an alias that PDDL cannot spell, and a choice becomes "any porter" or "ada or bo".

use std::collections::BTreeMap;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Term, TypedName};

use super::generate::{branch, leaf};
use super::sentence::{is_end, tokens};
use super::tree::Node;
use super::world::World;
use crate::world::meaning::Step;

/// Whether a PDDL name is what is left of another name in ASCII. An import puts one letter before a name that has none.
fn is_remnant(name: &str, of: &str) -> bool {
    let letters =
        |text: &str| String::from_iter(text.chars().filter(char::is_ascii_alphabetic)).to_lowercase();
    letters(name).strip_suffix(&letters(of)).is_some_and(|prefix| prefix.len() <= 1)
}

impl World<'_> {
    /// The non-ASCII aliases by which objects are shown: one that the steps' text uses, or else the one from
    /// which the PDDL name was made.
    pub(crate) fn own_names(&self, steps: &[Step]) -> BTreeMap<Name, String> {
        let mut texts = Vec::from_iter(steps.iter().map(|step| step.text.to_lowercase()));
        texts.dedup();
        let mut found = BTreeMap::new();
        for (object, aliases) in &self.vocabulary.aliases {
            let mut usable = aliases.iter().filter(|alias| self.is_spoken_name(alias, object));
            let is_said = |alias: &&String| texts.iter().any(|text| text.contains(&alias.to_lowercase()));
            let said = usable.clone().find(is_said);
            let own = said.or_else(|| usable.find(|alias| is_remnant(object.as_str(), alias)));
            found.extend(own.map(|own| (object.clone(), own.trim().to_owned())));
        }
        found
    }

    /// Whether an alias is beyond ASCII, and is read as one object alone within a sentence.
    fn is_spoken_name(&self, alias: &str, object: &Name) -> bool {
        if alias.is_ascii() || alias.contains(|c: char| c.is_control() || c == '`') {
            return false;
        }
        let words = tokens(alias);
        let meant = self.names.own.beginning(&words).find(|(length, ..)| *length == words.len());
        !words.iter().any(is_end) && meant.is_some_and(|(.., objects)| objects[..] == [object.clone()])
    }

    pub fn name(&self, role: &'static str, object: &Name) -> Rc<Node> {
        branch(role, [leaf("name", self.shown.get(object).map_or(object.as_str(), String::as_str))])
    }

    /// The trees for a move of any of several robots, or to any of several places.
    pub(crate) fn choice_trees(&self, goal: &Condition) -> Option<[Vec<Rc<Node>>; 2]> {
        let (variables, body) = match goal {
            Condition::Exists(variables, body) => (&variables[..], body.as_ref()),
            Condition::Or(_) => (&[][..], goal),
            _ => return None,
        };
        let options =
            if let Condition::Or(options) = body { &options[..] } else { std::slice::from_ref(body) };
        let atoms = options.iter().map(|it| if let Condition::Atom(atom) = it { Some(atom) } else { None });
        let atoms: Vec<&Atom> = atoms.collect::<Option<_>>()?;
        let predicate = &atoms.first()?.predicate;
        if atoms.iter().any(|it| it.predicate != *predicate || it.args.len() != 2) {
            return None;
        }
        let theme = usize::from(self.vocabulary.has_place_first(predicate));
        let terms = |at: usize| {
            let mut distinct: Vec<&Term> = Vec::new();
            for term in atoms.iter().map(|atom| &atom.args[at]) {
                distinct.extend((!distinct.contains(&term)).then_some(term));
            }
            distinct
        };
        let is_thing = matches!(&atoms[0].args[theme], Term::Constant(it) if !self.is_robot(it));
        let tree = |is_nearest| {
            Some(vec![
                leaf("verb", if is_thing { "bring" } else { "send" }),
                self.one_of("arg", &terms(theme), variables, false)?,
                self.one_of("to", &terms(1 - theme), variables, is_nearest)?,
            ])
        };
        Some([tree(false)?, tree(true)?])
    }

    /// The phrase for one of several objects: "any porter", "ada or bo", "nearest cellar", "the nearest of
    /// hall and yard".
    fn one_of(
        &self,
        role: &'static str,
        terms: &[&Term],
        variables: &[TypedName],
        is_nearest: bool,
    ) -> Option<Rc<Node>> {
        let member = |term: &&Term| match term {
            Term::Constant(object) => Some(self.name("member", object)),
            Term::Variable(_) => None,
        };
        Some(match terms {
            [Term::Constant(object)] => self.name(role, object),
            [Term::Variable(name)] => {
                let kind = variables.iter().find(|it| it.name == *name)?.types.first()?;
                branch(
                    role,
                    [Node::mark(if is_nearest { "nearest" } else { "every" }), leaf("kind", kind.as_str())],
                )
            }
            _ => {
                let members: Vec<_> = terms.iter().map(member).collect::<Option<_>>()?;
                match is_nearest {
                    true => branch(role, [Node::mark("nearest"), branch("among", members)]),
                    false => branch(role, members.into_iter().chain([Node::mark("some")])),
                }
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::is_remnant;

    #[test]
    fn an_imported_name_is_told_from_a_translation() {
        assert!(is_remnant("k-che", "Küche") && is_remnant("n1-2", "出口1") && is_remnant("n-2", "Выход"));
        assert!(!is_remnant("store", "entrepôt") && !is_remnant("store", "склад"));
    }
}
