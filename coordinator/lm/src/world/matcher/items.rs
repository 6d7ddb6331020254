//! What a sentence is made of once its names and numbers are read.

use std::ops::Range;

use lamma_pddl::Name;
use lamma_pddl::ast::Comparison;

use crate::world::words::Word;

/// Why a clause is not understood.
pub type Unread = String;

/// How many of a mention's objects are meant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quantity {
    Each,
    /// This many that no earlier clause has named.
    Any(usize),
    /// A pronoun for this many that an earlier clause has chosen.
    Same(usize),
    /// "The tote", "both totes": ambiguous unless this many are left.
    The(usize),
    /// Another one for each goal of the clause, or this many if it has one goal.
    Different(usize),
    /// "No robot": each, with the clause negated.
    No,
}

/// A noun phrase, as the objects that it may stand for in the current state.
#[derive(Clone, Debug, PartialEq)]
pub struct Mention {
    pub objects: Vec<Name>,
    pub quantity: Quantity,
    /// Named by a type or a description.
    pub by_type: bool,
    /// "Everything": those objects of which the clause makes sense.
    pub generic: bool,
    /// Not those that earlier clauses have named.
    pub other: bool,
    /// It was said with "any".
    pub free_choice: bool,
    /// Those that an exception took out.
    pub excepted: Vec<Name>,
    /// It was said with "each" or "every".
    pub distributive: bool,
    /// It was said with "exactly".
    pub exact: bool,
    /// "Its destination": the one that this predicate gives the object of the clause.
    pub own_by: Option<Name>,
    /// The words of a superlative, which is applied after all other descriptions.
    pub superlative: Vec<Word>,
}

impl Mention {
    pub fn new(objects: Vec<Name>, quantity: Quantity) -> Self {
        Mention {
            objects,
            quantity,
            by_type: false,
            generic: false,
            other: false,
            free_choice: false,
            excepted: Vec::new(),
            distributive: false,
            exact: false,
            own_by: None,
            superlative: Vec::new(),
        }
    }

    pub fn of_type(objects: Vec<Name>, quantity: Quantity) -> Self {
        Mention { by_type: true, ..Mention::new(objects, quantity) }
    }

    /// What a pronoun for it stands for.
    pub fn again(&self) -> Self {
        let quantity = match self.quantity {
            Quantity::Any(count) => Quantity::Same(count),
            Quantity::Each if self.by_type => Quantity::Same(usize::MAX),
            definite => definite,
        };
        Mention { quantity, other: false, ..self.clone() }
    }
}

/// "At least 90 percent", "between 2 and 5".
#[derive(Clone, Debug, PartialEq)]
pub struct Amount {
    /// Without a comparison, the verb or the current value gives the direction.
    pub bounds: Vec<(Option<Comparison>, f64)>,
    /// Its unit and its comparative, which hint at the function.
    pub hints: Vec<Word>,
    /// The word before it: "to" marks a target and "by" a change.
    pub preposition: String,
}

impl Amount {
    /// The number, if it may count objects.
    pub fn count(&self) -> Option<usize> {
        let [(None | Some(Comparison::Equal | Comparison::GreaterEqual), count)] = self.bounds[..] else {
            return None;
        };
        (self.hints.is_empty() && count.fract() == 0.0 && count >= 1.0).then_some(count as usize)
    }
}

/// A statement that asks for nothing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Remark {
    pub mentions: Vec<Mention>,
    /// Those that the world has too.
    pub words: Vec<Word>,
    /// "So" or "because" ties it to a command.
    pub is_reason: bool,
    /// It says that something is blocked or broken.
    pub warns: bool,
    /// "The ferry leaves in 90 seconds"
    pub time: Option<f64>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Kind {
    Word,
    Objects(Mention),
    Amount(Amount),
    /// In the world's unit of time.
    Deadline(f64),
    Remark(Remark),
}

/// A word, or a phrase with its span, its first stem and no text.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    pub word: Word,
    pub kind: Kind,
}

impl Item {
    pub fn word(word: Word) -> Self {
        Item { word, kind: Kind::Word }
    }

    pub fn new(kind: Kind, stem: &str, span: Range<usize>) -> Self {
        Item { word: Word { text: String::new(), stem: stem.to_owned(), span }, kind }
    }

    /// A word that stands for this item.
    pub fn as_word(&self, text: &str) -> Item {
        Item::word(Word::new(text, self.word.span.clone()))
    }

    pub fn is(&self, list: &str) -> bool {
        self.word.is(list)
    }

    pub fn mention(&self) -> Option<&Mention> {
        if let Kind::Objects(mention) = &self.kind { Some(mention) } else { None }
    }

    pub fn mention_mut(&mut self) -> Option<&mut Mention> {
        if let Kind::Objects(mention) = &mut self.kind { Some(mention) } else { None }
    }

    pub fn is_amount(&self) -> bool {
        matches!(self.kind, Kind::Amount(_))
    }
}

/// Whether there is an item at this position, and it is a word of the list.
pub fn is_at(items: &[Item], at: usize, list: &str) -> bool {
    items.get(at).is_some_and(|item| item.is(list))
}

/// Where some items stand in the text.
pub fn span(items: &[Item]) -> Range<usize> {
    let spans = || items.iter().map(|item| &item.word.span);
    spans().map(|span| span.start).min().unwrap_or(0)..spans().map(|span| span.end).max().unwrap_or(0)
}
