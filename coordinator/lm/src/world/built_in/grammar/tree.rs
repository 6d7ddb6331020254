//! The parse tree of a sentence, which the chart parser builds and the rest of the grammar reads. It keeps
//! only what the rules of `english.txt` name, in the order of the sentence: *roles* (labelled phrases, such
//! as `to`), *marks* (flags without words, such as `not`) and words.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::Name;

use crate::world::words::Word;

/// How unlikely a reading is. The cheapest reading wins.
pub type Cost = u32;

/// A role with its phrase, a mark, or a word.
#[derive(Debug, Default)]
pub struct Node {
    pub label: &'static str,
    /// The tokens that the node covers.
    pub span: Range<usize>,
    pub word: Option<Word>,
    /// What a name or a kind stands for.
    pub objects: Rc<[Name]>,
    pub children: Vec<Rc<Node>>,
    /// For a clause, the cost of its cheapest reading. For one of its readings, the cost above the cheapest.
    pub cost: Cost,
    /// A hash that is equal for nodes that mean the same.
    pub key: u64,
}

pub fn key_of(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// The key of a sequence that goes on with a node.
pub fn extended(key: u64, node: &Node) -> u64 {
    (key.rotate_left(7) ^ node.key).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}

impl Node {
    pub(crate) fn branch(label: &'static str, span: Range<usize>, children: Vec<Rc<Node>>) -> Self {
        let key = children.iter().fold(key_of(label), |key, child| extended(key, child));
        Node { label, span, children, key, ..Node::default() }
    }

    pub(crate) fn mark(label: &'static str) -> Rc<Self> {
        Rc::new(Node::branch(label, 0..0, Vec::new()))
    }

    pub(crate) fn leaf(label: &'static str, span: Range<usize>, word: Word, objects: Rc<[Name]>) -> Rc<Self> {
        // Keys order the readings that tie, so they must not change with the way in which a `Name` is hashed.
        let first = objects.first().map(|name| name.as_str().to_ascii_lowercase());
        let key = key_of((label, &span, &word.text, first, objects.len()));
        Rc::new(Node { label, span, word: Some(word), objects, key, ..Node::default() })
    }

    pub fn all<'a>(&'a self, label: &'a str) -> impl Iterator<Item = &'a Rc<Node>> {
        self.children.iter().filter(move |child| child.label == label)
    }

    pub(crate) fn get(&self, label: &str) -> Option<&Rc<Node>> {
        self.children.iter().find(|child| child.label == label)
    }

    pub fn has(&self, label: &str) -> bool {
        self.get(label).is_some()
    }

    /// Whether it has such a node at any depth.
    pub fn contains(&self, label: &str) -> bool {
        self.children.iter().any(|child| child.label == label || child.contains(label))
    }

    /// Whether it has an odd number of negations.
    pub(crate) fn is_negated(&self) -> bool {
        self.all("not").count() % 2 == 1
    }

    pub(crate) fn words(&self) -> impl Iterator<Item = &Word> {
        self.all("word").filter_map(|child| child.word.as_ref())
    }

    pub(crate) fn numbers(&self) -> impl Iterator<Item = f64> {
        self.all("number").filter_map(|child| child.word.as_ref()?.value())
    }

    /// The length of its unit of time, if that is one of the wall clock.
    pub(crate) fn seconds_per_unit(&self) -> Option<f64> {
        let units = [("seconds", 1.0), ("minutes", 60.0), ("hours", 3600.0)];
        units.into_iter().find(|(mark, _)| self.has(mark)).map(|(_, seconds)| seconds)
    }

    /// One node for each `each` among the children, with what they share: "seal and label keg 2" is two clauses.
    pub(crate) fn conjuncts(self: &Rc<Self>) -> Vec<Rc<Node>> {
        if !self.has("each") {
            return vec![self.clone()];
        }
        let with = |chosen: &Rc<Node>| {
            let part = |child: &Rc<Node>| match child.label {
                "each" if Rc::ptr_eq(child, chosen) => child.children.clone(),
                "each" => Vec::new(),
                _ => vec![child.clone()],
            };
            let children = self.children.iter().flat_map(part).collect();
            Rc::new(Node::branch(self.label, self.span.clone(), children)).conjuncts()
        };
        self.all("each").flat_map(with).collect()
    }
}
