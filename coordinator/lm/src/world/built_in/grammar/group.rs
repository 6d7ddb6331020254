//! The objects that a phrase stands for, and how many of them are meant.

use std::collections::BTreeSet;
use std::rc::Rc;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::tree::Cost;
use crate::world::words::Word;

/// How many of a group's objects are meant.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Count {
    #[default]
    All,
    /// Any so many.
    Some(usize),
    /// A particular one, so there must be no other.
    One,
    /// The first that fits: a pronoun's candidates are in the order of their likelihood.
    First,
}

#[derive(Clone, Debug, Default)]
pub struct Group {
    pub objects: Vec<Name>,
    pub count: Count,
    /// The objects were not named one by one, so those that do not fit the clause are not meant.
    pub is_described: bool,
    /// Which objects it stands for in other states. Only a standing rule follows that.
    pub extension: Extension,
    /// The marks of its phrase: `none`, `different`, `exactly`, `only`, `bare`, `own`; `the` if any will do though one is spoken of.
    /// Also the prepositions of its descriptions, by their roles, and `sole` if one of these had only one object to choose from.
    pub marks: Vec<&'static str>,
    /// The kind from which they are taken.
    pub kind: Rc<[Name]>,
    pub excepted: Vec<Name>,
    /// In "the fork and the vase", the vases but one. Only a negation or an exception means them too.
    pub spare: Vec<Name>,
    /// For `own`: the relation that leads from each object to its own.
    pub relation: Vec<Word>,
    pub cost: Cost,
    pub doubt: Option<String>,
}

impl Group {
    pub fn of(objects: Vec<Name>) -> Self {
        Group { objects, ..Group::default() }
    }

    pub fn has(&self, mark: &str) -> bool {
        self.marks.contains(&mark)
    }

    pub(crate) fn described(objects: Vec<Name>, count: Count) -> Self {
        Group { kind: objects.clone().into(), objects, count, is_described: true, ..Group::default() }
    }

    pub fn without(&mut self, objects: &[Name]) {
        let gone = BTreeSet::from_iter(objects);
        self.objects.retain(|object| !gone.contains(object));
    }
}

/// Which objects a phrase stands for in other states.
#[derive(Clone, Debug, Default)]
pub enum Extension {
    /// Those that it names, or all of a kind.
    #[default]
    Listed,
    Described(Rc<Description>),
    /// The present state has chosen them in a way that no condition says, as in "the heaviest tote".
    Passing,
}

#[derive(Clone, Debug)]
pub struct Description {
    /// The present objects of the kinds that it is about, whether they fit or not.
    pub range: Vec<Name>,
    /// About the variable that stands for the object. See `extension.rs`.
    pub condition: Condition,
}

impl Extension {
    pub fn is_listed(&self) -> bool {
        matches!(self, Extension::Listed)
    }

    pub fn range(&self) -> &[Name] {
        if let Extension::Described(description) = self { &description.range } else { &[] }
    }

    /// After some of its present objects have been picked.
    pub(crate) fn narrowed(&self) -> Extension {
        if self.is_listed() { Extension::Listed } else { Extension::Passing }
    }
}

impl From<Option<Description>> for Extension {
    fn from(description: Option<Description>) -> Self {
        description.map_or(Extension::Passing, |it| Extension::Described(Rc::new(it)))
    }
}

pub fn listed(objects: &[Name]) -> String {
    const MOST: usize = 8;
    let shown = Vec::from_iter(objects.iter().take(MOST).map(Name::as_str)).join(", ");
    if objects.len() > MOST { format!("{shown}, …") } else { shown }
}

/// The one item, if there is no other.
pub fn only<T>(mut all: impl Iterator<Item = T>) -> Option<T> {
    all.next().filter(|_| all.next().is_none())
}
