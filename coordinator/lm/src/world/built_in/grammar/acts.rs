//! [`Act`]: a clause of an instruction after its noun phrases have been resolved to objects, and before it is
//! matched with a predicate or action to give goals.
//!
//! A *role* says how a phrase belongs to the clause, such as `arg` (direct object), `to` or `from`. A *mark*
//! is a flag that a rule of `english.txt` has set on the clause. A `Group` is the objects that a phrase
//! stands for.

use std::rc::Rc;

use lamma_pddl::Name;

use super::group::{Group, only};
use super::tree::{Cost, Node};
use crate::world::words::Word;

#[derive(Clone, Debug)]
pub struct Argument {
    pub role: &'static str,
    pub group: Group,
}

#[derive(Clone, Debug, Default)]
pub struct Act {
    pub words: Vec<Word>,
    /// Direct objects come first.
    pub arguments: Vec<Argument>,
    pub amount: Option<Rc<Node>>,
    /// The object after "than".
    pub compared_with: Option<Name>,
    pub agent: Option<Group>,
    pub is_negated: bool,
    pub marks: Vec<&'static str>,
    pub cost: Cost,
    pub doubts: Vec<String>,
}

impl Act {
    pub fn has(&self, mark: &str) -> bool {
        self.marks.contains(&mark)
    }

    pub(crate) fn sole_robot(&self) -> Option<&Name> {
        only(self.agent.as_ref()?.objects.iter())
    }

    pub fn take(&mut self, role: &str) -> Option<Group> {
        let at = self.arguments.iter().position(|argument| argument.role == role)?;
        Some(self.arguments.remove(at).group)
    }

    /// The clause's only phrase, if it has no verb and no amount: "in the yard".
    pub(crate) fn relation(&self) -> Option<&Argument> {
        only(self.arguments.iter()).filter(|_| self.words.is_empty() && self.amount.is_none())
    }

    /// A description as a clause, with an empty first argument for what it describes.
    pub(crate) fn with_subject(&self) -> Act {
        let mut whole = self.clone();
        whole.arguments.insert(0, Argument { role: "arg", group: Group::default() });
        whole
    }

    /// Whether its amount counts from the present value: "by 20", "add 20", "halve".
    pub(crate) fn is_relative(&self) -> bool {
        let Some(amount) = &self.amount else { return false };
        let adds_or_takes =
            |word: &Word| word.is_a("add") || word.is_a("remove") || word.is("off out up down");
        let is_transfer = !self.has("state") && self.words.iter().any(adds_or_takes)
            || self.arguments.iter().any(|it| ["to", "from"].contains(&it.role));
        ["by", "more", "less", "half", "double"].iter().any(|mark| amount.has(mark))
            || !amount.has("to") && is_transfer
    }

    /// Whether its objects are to be dealt with in the order in which they are named.
    pub(crate) fn is_ordered(&self) -> bool {
        let is_patrol = self.words.iter().any(|word| word.is_form_of("patrol"));
        self.has("sequence") || is_patrol && self.arguments.iter().all(|it| !it.group.is_described)
    }

    pub(crate) fn only_moves(&self) -> bool {
        self.amount.is_none()
            && self.words.iter().all(|it| ["move", "halt", "particle"].iter().any(|class| it.is_a(class)))
    }
}
