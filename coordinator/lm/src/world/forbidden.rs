//! Prohibitions as patterns over ground actions.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::{Atom, Condition, Effect, Term, TypedName};

use super::effects::{effects, literals};
use super::vocabulary::Vocabulary;

/// The variable that stands for the object in a description.
pub const SUBJECT: &str = "it";

/// The objects of a type that fit a description at the time.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Described {
    /// The type.
    pub object_type: Name,
    /// Objects of that type that are not meant.
    pub except: Vec<Name>,
    /// A PDDL condition about the variable [`SUBJECT`]; `None` if all are meant.
    pub condition: Option<String>,
}

/// Ground actions that must not occur.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Forbidden {
    /// The action schema.
    pub action: Name,
    /// Its arguments, the actor first; `None` matches any object.
    pub args: Vec<Option<Name>>,
    /// In a standing rule: by their positions, the arguments without an object that match only what is described.
    pub described: BTreeMap<usize, Described>,
    /// It stands for a forbidden effect that the action has only under a condition.
    pub(crate) is_too_wide: bool,
}

impl Forbidden {
    pub fn new(action: Name, args: Vec<Option<Name>>) -> Self {
        Forbidden { action, args, described: BTreeMap::new(), is_too_wide: false }
    }
}

/// A pattern for each of the robots in each seat of a crew, or the pattern itself if there are no robots.
pub fn for_robots(pattern: Forbidden, robots: &[Name], vocabulary: &Vocabulary) -> Vec<Forbidden> {
    if robots.is_empty() {
        return vec![pattern];
    }
    let mut patterns = Vec::new();
    for action in vocabulary.domain.actions.iter().filter(|action| action.name == pattern.action) {
        for seat in vocabulary.seats(action) {
            for robot in robots.iter().filter(|it| seat == 0 || vocabulary.fits(it, &action.params[seat])) {
                let mut own = pattern.clone();
                let seated = own.args.get_mut(seat).map(|arg| &*arg.get_or_insert_with(|| robot.clone()));
                if seated == Some(robot) {
                    patterns.push(own);
                }
            }
        }
    }
    patterns
}

/// Every action of these robots.
pub fn against_robots(robots: &[Name], vocabulary: &Vocabulary) -> Vec<Forbidden> {
    let actions = vocabulary.domain.actions.iter().filter(|_| !robots.is_empty());
    let any = actions.map(|action| Forbidden::new(action.name.clone(), vec![None; action.params.len()]));
    any.flat_map(|pattern| for_robots(pattern, robots, vocabulary)).collect()
}

/// Every action of the robots (of all, if none is named) that would bring a literal of the condition about.
pub fn against_effects(condition: &Condition, robots: &[Name], vocabulary: &Vocabulary) -> Vec<Forbidden> {
    let (variables, mut found) = (variables(condition), Vec::new());
    for (atom, value) in literals(condition) {
        for action in &vocabulary.domain.actions {
            for (effect, set) in effects(&action.effect) {
                let pairs = || effect.args.iter().zip(&atom.args);
                let differs =
                    pairs().any(|pair| matches!(pair, (Term::Constant(a), Term::Constant(b)) if a != b));
                if effect.predicate != atom.predicate || set != value || differs {
                    continue;
                }
                let mut patterns = vec![Vec::new()];
                for param in &action.params {
                    let said = pairs().find(|(own, _)| **own == Term::Variable(param.name.clone()));
                    let values = values(param, said.map(|(_, term)| term), &variables, vocabulary);
                    let longer = |args: &Vec<_>| {
                        Vec::from_iter(values.iter().map(|it| [&args[..], std::slice::from_ref(it)].concat()))
                    };
                    patterns = patterns.iter().flat_map(longer).collect();
                }
                let is_too_wide = is_conditional(&action.effect, effect);
                let patterns = patterns
                    .into_iter()
                    .map(|args| Forbidden { is_too_wide, ..Forbidden::new(action.name.clone(), args) });
                found.extend(patterns.flat_map(|pattern| for_robots(pattern, robots, vocabulary)));
            }
        }
    }
    found
}

/// Whether this very atom of an effect stands under a `when`.
fn is_conditional(effect: &Effect, atom: &Atom) -> bool {
    match effect {
        Effect::And(parts) => parts.iter().any(|part| is_conditional(part, atom)),
        Effect::Forall(_, inner) => is_conditional(inner, atom),
        Effect::When(_, inner) => effects(inner).iter().any(|(own, _)| std::ptr::eq(*own, atom)),
        _ => false,
    }
}

/// The values of a parameter for which an effect is the term of a prohibition. A variable keeps its type.
fn values(
    param: &TypedName,
    said: Option<&Term>,
    variables: &[&TypedName],
    vocabulary: &Vocabulary,
) -> Vec<Option<Name>> {
    let variable = match said {
        Some(Term::Constant(object)) if vocabulary.fits(object, param) => return vec![Some(object.clone())],
        Some(Term::Constant(_)) => return Vec::new(),
        Some(Term::Variable(name)) => variables.iter().find(|variable| variable.name == *name),
        None => None,
    };
    match variable
        .filter(|variable| !vocabulary.values(param).all(|object| vocabulary.fits(object, variable)))
    {
        Some(variable) => {
            vocabulary.values(param).filter(|it| vocabulary.fits(it, variable)).cloned().map(Some).collect()
        }
        None => vec![None],
    }
}

fn variables(condition: &Condition) -> Vec<&TypedName> {
    match condition {
        Condition::And(parts) => parts.iter().flat_map(variables).collect(),
        Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
            own.iter().chain(variables(inner)).collect()
        }
        _ => Vec::new(),
    }
}
