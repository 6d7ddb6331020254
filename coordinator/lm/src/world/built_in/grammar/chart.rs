//! A top-down chart parser that keeps the cheapest readings of each category over each span.
//!
//! The world takes part in the parse: it supplies the terminals, and it rates each noun phrase and clause, so that
//! readings which mean nothing there do not crowd out the others.
//!
//! The patterns come from `english.txt`, and the [`Input`] is one sentence. A reading's *cost* says how
//! unlikely it is. A *role* labels a phrase in the tree, and a *mark* is a flag without words.

use std::collections::HashMap;
use std::rc::Rc;

use super::rules::{Pattern, Rules};
use super::tree::{Cost, Node, extended};
use crate::world::words::Word;

/// The most readings that are kept for one span. More would lose fewer right readings, and take longer.
const BEAM: usize = 32;
/// A reading is dropped if it costs more than this above the cheapest of its span.
const MARGIN: Cost = 16;
/// The deepest nesting of categories, which bounds the recursion.
const DEEPEST: usize = 40;
/// The limit on the work for one sentence, counted roughly in copied nodes. Reaching it takes about a second.
pub const MOST_WORK: usize = 20_000_000;

/// A way to read the tokens up to `end`.
#[derive(Clone, Debug, Default)]
pub struct Edge {
    pub end: usize,
    pub cost: Cost,
    pub nodes: Vec<Rc<Node>>,
    key: u64,
}

impl Edge {
    pub fn new(end: usize, cost: Cost, nodes: Vec<Rc<Node>>) -> Self {
        let key = nodes.iter().fold(0, |key, node| extended(key, node));
        Edge { end, cost, nodes, key }
    }

    fn followed_by(&self, next: &Edge) -> Edge {
        let key = next.nodes.iter().fold(self.key, |key, node| extended(key, node));
        let nodes = [&self.nodes[..], &next.nodes].concat();
        Edge { end: next.end, cost: self.cost + next.cost, nodes, key }
    }
}

/// What the parser asks of a sentence in its world.
pub trait Input {
    fn tokens(&self) -> &[Word];
    /// The readings of a terminal from a token on.
    fn terminal(&self, name: &'static str, at: usize) -> Vec<Edge>;
    /// The label of a category's phrases, such as `clause`, if the world rates them.
    fn rated_as(&self, category: &str) -> Option<&'static str>;
    /// A further cost, or `None` if the phrase means nothing.
    fn rate(&self, phrase: &Rc<Node>) -> Option<Cost>;
}

/// Words without a world, for the categories that need none.
impl Input for Vec<Word> {
    fn tokens(&self) -> &[Word] {
        self
    }

    fn terminal(&self, name: &'static str, at: usize) -> Vec<Edge> {
        if let ("number", Some(word)) = (name, self.get(at).filter(|word| word.value().is_some())) {
            return vec![Edge::new(
                at + 1,
                0,
                vec![Node::leaf(name, at..at + 1, word.clone(), Rc::default())],
            )];
        }
        let is_one = |word: &Word| match name {
            "any" => word.text.starts_with(char::is_alphanumeric),
            "numeral" => word.value().is_some(),
            "ended" => word.is_past() || word.is_a(name),
            class => word.is_a(class),
        };
        Vec::from_iter(self.get(at).is_some_and(is_one).then(|| Edge::new(at + 1, 0, Vec::new())))
    }

    fn rated_as(&self, _: &str) -> Option<&'static str> {
        None
    }

    fn rate(&self, _: &Rc<Node>) -> Option<Cost> {
        None
    }
}

pub struct Chart<'a> {
    rules: &'a Rules,
    input: &'a dyn Input,
    edges: HashMap<(usize, usize), Rc<[Edge]>>,
    last_starts: HashMap<*const Pattern, Option<usize>>,
    depth: usize,
    work: usize,
}

impl<'a> Chart<'a> {
    pub fn new(rules: &'a Rules, input: &'a dyn Input) -> Self {
        Chart { rules, input, edges: HashMap::new(), last_starts: HashMap::new(), depth: 0, work: 0 }
    }

    /// The readings of all the tokens, the cheapest first. There are none if the sentence takes too much work.
    pub(crate) fn parse(&mut self, pattern: &Pattern) -> Vec<Edge> {
        let mut found = self.edges_from(pattern, 0);
        found.retain(|edge| edge.end == self.input.tokens().len() && !self.is_exhausted());
        found
    }

    pub(crate) fn edges_from(&mut self, pattern: &Pattern, at: usize) -> Vec<Edge> {
        pruned(self.matches(pattern, at))
    }

    pub(crate) fn work(&self) -> usize {
        self.work
    }

    pub(crate) fn is_exhausted(&self) -> bool {
        self.work > MOST_WORK
    }

    fn matches(&mut self, pattern: &Pattern, at: usize) -> Vec<Edge> {
        let token = self.input.tokens().get(at);
        let empty_if = |holds: bool| Vec::from_iter(holds.then(|| Edge::new(at, 0, Vec::new())));
        match pattern {
            Pattern::Words(words) => {
                let is_here = token.is_some_and(|it| {
                    words.contains(&it.text.as_str()) || it.is_one() && words.contains(&"one")
                });
                Vec::from_iter(is_here.then(|| Edge::new(at + 1, 0, Vec::new())))
            }
            Pattern::Terminal(name) => self.input.terminal(name, at),
            Pattern::Category(category) => self.category(*category, at).to_vec(),
            Pattern::Sequence(parts) => self.sequence(parts, at),
            Pattern::Choice(options) => options.iter().flat_map(|option| self.matches(option, at)).collect(),
            Pattern::Optional(inner) => [empty_if(true), self.matches(inner, at)].concat(),
            Pattern::Repeated(inner) => self.repeated(inner, at),
            Pattern::Role(role, inner) => {
                let wrap = |edge: Edge| {
                    Edge::new(
                        edge.end,
                        edge.cost,
                        vec![Rc::new(Node::branch(role, at..edge.end, edge.nodes))],
                    )
                };
                self.matches(inner, at).into_iter().map(wrap).collect()
            }
            Pattern::Kept(inner) => {
                let keep = |edge: Edge| {
                    let word = Node::leaf("word", at..edge.end, token?.clone(), Rc::default());
                    Some(Edge::new(edge.end, edge.cost, vec![word]))
                };
                self.matches(inner, at).into_iter().filter_map(keep).collect()
            }
            Pattern::Ahead(follows, inner) => empty_if(self.matches(inner, at).is_empty() != *follows),
            Pattern::Mark(mark) => vec![Edge::new(at, 0, vec![Node::mark(mark)])],
            Pattern::Implied(text) => {
                let word = Word::new(text, 0..0);
                let label = if word.value().is_some() { "number" } else { "word" };
                vec![Edge::new(at, 0, vec![Node::leaf(label, 0..0, word, Rc::default())])]
            }
            Pattern::Cost(cost) => vec![Edge::new(at, *cost, Vec::new())],
            Pattern::Later(inner) => empty_if(self.last_start(inner).is_some_and(|last| last > at)),
            Pattern::End => empty_if(token.is_none()),
        }
    }

    fn last_start(&mut self, pattern: &Pattern) -> Option<usize> {
        if let Some(known) = self.last_starts.get(&std::ptr::from_ref(pattern)) {
            return *known;
        }
        let last = (0..self.input.tokens().len()).rfind(|at| !self.matches(pattern, *at).is_empty());
        self.last_starts.insert(pattern, last);
        last
    }

    fn sequence(&mut self, parts: &[Pattern], at: usize) -> Vec<Edge> {
        let Some((first, rest)) = parts.split_first() else { return Vec::new() };
        let mut edges = self.matches(first, at);
        for part in rest {
            if edges.is_empty() {
                break;
            }
            edges = self.advance(&pruned(edges), part);
        }
        edges
    }

    /// Continues edges, which are sorted by their ends.
    fn advance(&mut self, edges: &[Edge], pattern: &Pattern) -> Vec<Edge> {
        let mut longer = Vec::new();
        for alike in edges.chunk_by(|one, other| one.end == other.end) {
            let nexts = pruned(self.matches(pattern, alike[0].end));
            for ending_alike in nexts.chunk_by(|one, other| one.end == other.end) {
                for (rank, next) in ending_alike.iter().enumerate() {
                    // Both lists are sorted by cost, so the other pairs would fall out of the beam.
                    for edge in alike.iter().take(BEAM / (rank + 1)) {
                        self.work += 8 + edge.nodes.len();
                        longer.extend((!self.is_exhausted()).then(|| edge.followed_by(next)));
                    }
                }
            }
        }
        longer
    }

    fn repeated(&mut self, pattern: &Pattern, at: usize) -> Vec<Edge> {
        let mut done = Vec::new();
        let mut open = vec![Edge::new(at, 0, Vec::new())];
        while let Some(nearest) = open.iter().map(|edge| edge.end).min() {
            let here = pruned(open.extract_if(.., |edge| edge.end == nearest).collect());
            open.extend(self.advance(&here, pattern).into_iter().filter(|edge| edge.end > nearest));
            done.extend(here);
        }
        done
    }

    fn category(&mut self, index: usize, at: usize) -> Rc<[Edge]> {
        if let Some(known) = self.edges.get(&(index, at)) {
            return known.clone();
        }
        if self.depth > DEEPEST || self.is_exhausted() {
            return Rc::default();
        }
        // The empty entry stops left recursion: a rule that begins with its own category finds nothing.
        self.edges.insert((index, at), Rc::default());
        let category = &self.rules.categories[index];
        self.depth += 1;
        let mut found =
            Vec::from_iter(category.lines.iter().flat_map(|line| self.matches(&line.pattern, at)));
        self.depth -= 1;
        if let Some(label) = self.input.rated_as(category.name) {
            found = self.rated(label, distinct(found), at);
        }
        let found: Rc<[Edge]> = pruned(found).into();
        self.edges.insert((index, at), found.clone());
        found
    }

    /// Drops what means nothing. The readings of a clause become one node, since only its context can tell them apart.
    fn rated(&mut self, label: &'static str, edges: Vec<Edge>, at: usize) -> Vec<Edge> {
        let rate = |mut edge: Edge| {
            self.work += 1000 + 10 * (edge.end - at);
            let phrase = Rc::new(Node::branch(label, at..edge.end, edge.nodes.clone()));
            edge.cost += (!self.is_exhausted()).then_some(&phrase).and_then(|it| self.input.rate(it))?;
            Some(edge)
        };
        let edges = pruned(edges.into_iter().filter_map(rate).collect());
        if label != "clause" {
            return edges;
        }
        let pack = |alike: &[Edge]| {
            let Edge { end, cost, .. } = alike[0];
            let reading = |edge: &Edge| {
                Rc::new(Node { cost: edge.cost - cost, ..Node::branch(label, at..end, edge.nodes.clone()) })
            };
            let clause = Node { cost, ..Node::branch(label, at..end, alike.iter().map(reading).collect()) };
            Edge::new(end, cost, vec![Rc::new(clause)])
        };
        edges.chunk_by(|one, other| one.end == other.end).map(pack).collect()
    }
}

/// The cheapest of the edges that mean the same, sorted by end and cost.
fn distinct(mut edges: Vec<Edge>) -> Vec<Edge> {
    if edges.len() > 1 {
        edges.sort_by_key(|edge| (edge.end, edge.key, edge.cost));
        edges.dedup_by_key(|edge| (edge.end, edge.key));
        edges.sort_by_key(|edge| (edge.end, edge.cost));
    }
    edges
}

fn pruned(edges: Vec<Edge>) -> Vec<Edge> {
    let mut edges = distinct(edges);
    let mut rank = 0;
    let mut cheapest = (usize::MAX, 0);
    edges.retain(|edge| {
        rank += 1;
        if edge.end != cheapest.0 {
            rank = 0;
            cheapest = (edge.end, edge.cost);
        }
        rank < BEAM && edge.cost <= cheapest.1 + MARGIN
    });
    edges
}
