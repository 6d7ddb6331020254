//! A sentence as tokens, with the terminals that the world finds in it.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::ops::Range;
use std::rc::Rc;

use lamma_pddl::Name;

use super::chart::{Chart, Edge, Input};
use super::group::Group;
use super::rules::ENGLISH;
use super::scope::Scope;
use super::tree::{Cost, Node};
use super::world::{Unread, World};
use crate::world::lexicon::items;
use crate::world::words::{Word, words};

/// A name that is also a word of the grammar, as `can` is, or a plural of a name.
const UNLIKELY_NAME: Cost = 3;

/// A remark, or what is not understood, spans at most so many clauses.
const MOST_PAUSES: usize = 3;

/// A longer sentence is refused without an attempt to parse it.
pub const MOST_WORDS: usize = 1_500;

/// A corrected typo.
pub struct Slip {
    /// The token.
    pub at: usize,
    pub typed: String,
    /// It may as well be another word: "deck 2" beside dock 2.
    pub is_doubtful: bool,
}

pub struct Sentence<'a> {
    world: &'a World<'a>,
    /// The whole instruction.
    source: &'a str,
    pub tokens: Vec<Word>,
    pub is_question: bool,
    pub slips: Vec<Slip>,
    terminals: RefCell<HashMap<(&'static str, usize), Vec<Edge>>>,
    /// What each phrase cost without its context, by its key.
    pub ratings: RefCell<HashMap<u64, Cost>>,
    /// The phrases that meant nothing, and why.
    failures: RefCell<Vec<(Range<usize>, String)>>,
    /// In the household, the lines `Island` from each token on, the longest first.
    islands: OnceCell<Vec<Vec<Rc<Node>>>>,
}

/// What it costs to leave tokens unread: more than any reading of them.
pub fn gap_cost(span: &Range<usize>) -> Cost {
    100 + 10 * span.len() as Cost
}

/// Text in backquotes is one token, and a row of dots is a pause.
pub fn tokens(text: &str) -> Vec<Word> {
    let mut found: Vec<Word> = Vec::new();
    let mut start = 0;
    for (at, part) in text.split('`').enumerate() {
        let end = start + part.len();
        if at % 2 == 1 && end < text.len() && part.contains(' ') | part.starts_with('(') {
            found.push(Word::new(&format!("`{part}"), start - 1..end + 1));
        } else {
            for mut word in words(part) {
                word.span = word.span.start + start..word.span.end + start;
                if word.text == "."
                    && (text[word.span.end..].starts_with('.') || text[..word.span.start].ends_with('.'))
                {
                    word = Word::new(",", word.span);
                }
                match items("respell").find(|item| item[0] == word.text) {
                    Some(item) => {
                        found.extend(item[1..].iter().map(|text| Word::new(text, word.span.clone())))
                    }
                    None if word.text == "," && found.last().is_some_and(|last| last.text == ",") => {}
                    None => found.push(word),
                }
            }
        }
        start = end + 1;
    }
    found
}

pub fn is_end(word: &Word) -> bool {
    word.is(". ; ! ? \n")
}

/// The words and numbers of a text's longest sentence.
pub fn most_words(text: &str) -> Option<usize> {
    tokens(text).split(is_end).map(|sentence| sentence.iter().filter(|it| it.text != ",").count()).max()
}

impl<'a> Sentence<'a> {
    pub fn split(world: &'a World<'a>, source: &'a str) -> Vec<Self> {
        let sentence = |part: &[Word]| {
            let is_question = part.last().is_some_and(|last| last.text == "?");
            let start = part.iter().position(|word| !is_end(word) && word.text != ",")?;
            let tokens = part[start..].iter().filter(|word| !is_end(word)).cloned().collect();
            Some(Sentence { is_question, ..Sentence::new(world, source, tokens) })
        };
        tokens(source).split_inclusive(is_end).filter_map(sentence).collect()
    }

    #[cfg(test)]
    pub fn whole(world: &'a World<'a>, source: &'a str) -> Self {
        Sentence::new(world, source, tokens(source))
    }

    fn new(world: &'a World<'a>, source: &'a str, tokens: Vec<Word>) -> Self {
        let apart = |word: Word| match world.compound(&word) {
            Some(parts) => parts.iter().map(|part| Word::new(&part.text, word.span.clone())).collect(),
            None => vec![word],
        };
        let mut tokens = Vec::from_iter(tokens.into_iter().flat_map(apart));
        let mut slips = Vec::new();
        for at in 0..tokens.len() {
            let is_before_number = tokens.get(at + 1).is_some_and(|next| next.number().is_some());
            let is_in_name = |from: usize| {
                world.names.own.beginning(&tokens[from..]).any(|(length, ..)| from + length > at)
            };
            if let Some(meant) = world.correction(&tokens[at], is_before_number)
                && !(at.saturating_sub(1)..=at).any(is_in_name)
            {
                let typed = tokens[at].text.clone();
                let is_doubtful =
                    typed.len() == meant.len() && world.correction(&tokens[at], false).is_none();
                slips.push(Slip { at, typed, is_doubtful });
                tokens[at] = Word::new(&meant, tokens[at].span.clone());
            }
        }
        let (terminals, ratings, failures, islands) = Default::default();
        Sentence { world, source, tokens, is_question: false, slips, terminals, ratings, failures, islands }
    }

    /// The readings, the cheapest first; `None` if the sentence takes too much work. That is added to `work`.
    pub fn parse(&self, work: &mut usize) -> Option<Vec<Edge>> {
        let mut chart = Chart::new(&ENGLISH, self);
        let found = chart.parse(&ENGLISH.category("Sentence"));
        if self.world.vocabulary.is_household() {
            let from = |at| {
                let mut edges = chart.edges_from(&ENGLISH.category("Island"), at);
                edges.sort_by_key(|edge| (std::cmp::Reverse(edge.end), edge.cost));
                edges.into_iter().filter_map(|edge| edge.nodes.first().cloned()).collect()
            };
            self.islands.get_or_init(|| (0..self.tokens.len()).map(from).collect());
        }
        *work += chart.work();
        (!chart.is_exhausted()).then_some(found)
    }

    pub fn islands(&self, at: usize) -> impl Iterator<Item = &Rc<Node>> {
        self.islands.get().into_iter().flat_map(move |all| &all[at])
    }

    pub fn bytes(&self, span: &Range<usize>) -> Range<usize> {
        let tokens = &self.tokens[span.clone()];
        tokens.first().zip(tokens.last()).map_or(0..0, |(first, last)| first.span.start..last.span.end)
    }

    /// As it was typed.
    pub fn text(&self, span: &Range<usize>) -> &'a str {
        self.source[self.bytes(span)].trim_matches([',', ' '])
    }

    /// Why the longest phrase within a span meant nothing.
    pub fn failure(&self, span: &Range<usize>) -> Option<String> {
        let failures = self.failures.borrow();
        let within = failures.iter().filter(|(own, _)| span.start <= own.start && own.end <= span.end);
        within.min_by_key(|(own, _)| span.len() - own.len()).map(|(_, why)| why.clone())
    }

    /// Whether a number is written together with the word before it, as in "keg1".
    fn is_suffix(&self, at: usize) -> bool {
        self.tokens[..at].last().is_some_and(|last| {
            last.span.end == self.tokens[at].span.start
                && self.source[..last.span.end].ends_with(char::is_alphabetic)
        })
    }

    fn is_slip(&self, at: usize) -> bool {
        self.slips.iter().any(|slip| slip.at == at)
    }

    /// The longest name or kind that begins at a token, and its objects.
    pub fn named(&self, at: usize) -> Option<Rc<Node>> {
        let edges = [self.terminal("kind", at), self.terminal("name", at)].concat();
        let likely = edges.into_iter().filter(|edge| edge.cost < UNLIKELY_NAME && !self.is_slip(at));
        likely.max_by_key(|edge| (edge.end, Cost::MAX - edge.cost)).map(|edge| edge.nodes[0].clone())
    }

    /// What the names and kinds in it stand for, with their tokens, even if the sentence is not understood.
    pub fn heads(&self) -> Vec<(Range<usize>, Group)> {
        let mut chart = Chart::new(&ENGLISH, self);
        let mut found = Vec::new();
        let mut at = 0;
        while at < self.tokens.len() {
            let edges = chart
                .edges_from(&ENGLISH.category("Named"), at)
                .into_iter()
                .filter(|edge| edge.cost < UNLIKELY_NAME);
            let group = |edge: Edge| {
                Some((
                    edge.end,
                    self.world.group(&Node::branch("", 0..0, edge.nodes), &Scope::default()).ok()?,
                ))
            };
            let longest = edges.filter_map(group).min_by_key(|(end, _)| std::cmp::Reverse(*end));
            let end = longest.as_ref().map_or(at + 1, |(end, _)| *end);
            found.extend(longest.map(|(_, group)| (at..end, group)));
            at = end;
        }
        found
    }

    pub fn is_term(&self, at: usize) -> bool {
        !self.is_slip(at) && self.world.is_term(&self.tokens[at])
    }

    fn leaf(&self, label: &'static str, span: Range<usize>, cost: Cost, objects: Rc<[Name]>) -> Edge {
        let last = self.tokens[span.end - 1].clone();
        Edge::new(span.end, cost, vec![Node::leaf(label, span, last, objects)])
    }

    fn names(&self, at: usize) -> Vec<Edge> {
        let names = &self.world.names;
        let edge = |(length, cost, objects): (usize, Cost, &Rc<[Name]>)| {
            let last = &self.tokens[at + length - 1];
            let is_inflected =
                (last.is_plural() || last.is_participle()) && !names.spelt.contains(&last.text);
            let is_unlikely = is_inflected || length == 1 && last.is_a("function");
            self.leaf(
                "name",
                at..at + length,
                cost + UNLIKELY_NAME * Cost::from(is_unlikely),
                objects.clone(),
            )
        };
        names.own.beginning(&self.tokens[at..]).map(edge).collect()
    }

    fn kinds(&self, at: usize) -> Vec<Edge> {
        let names = &self.world.names;
        let is_noun = |length: usize| {
            let last = &self.tokens[at + length - 1];
            !last.is_participle() || names.spelt.contains(&last.text)
        };
        let kinds = names.kinds.beginning(&self.tokens[at..]).filter(|(length, ..)| is_noun(*length));
        let mut found = Vec::from_iter(
            kinds.map(|(length, cost, all)| self.leaf("kind", at..at + length, cost, all.clone())),
        );
        let is_numbered =
            self.tokens.get(at + 1).is_some_and(|next| next.number().is_some() && self.is_suffix(at + 1));
        let initial = names.initials.get(&self.tokens[at..=at]).filter(|_| is_numbered);
        found.extend(initial.map(|(_, all)| self.leaf("kind", at..at + 1, 2, all.clone())));
        found
    }

    fn is_plain(&self, at: usize) -> bool {
        let word = &self.tokens[at];
        let is_shift = self.tokens.get(at + 1).is_some_and(|next| next.is_a("harmless"));
        let classes = ["loaded", "withheld", "boundary", "someday", "finite", "hazard", "unusable"];
        word.text.chars().all(char::is_alphabetic)
            && !classes.iter().any(|class| word.is_a(class))
            && (!word.is_a("period") || is_shift)
            && !self.is_term(at)
            && self.named(at).is_none()
    }

    /// Where a part that begins at a token may end: at the next comma at the latest.
    fn pauses(&self, at: usize) -> Vec<usize> {
        let mut ends = Vec::new();
        for end in at + 1..=self.tokens.len() {
            let next = self.tokens.get(end);
            ends.extend(next.is_none_or(|next| next.is_a("pause")).then_some(end));
            if next.is_some_and(|next| next.is(", :")) || ends.len() == MOST_PAUSES {
                break;
            }
        }
        ends
    }

    /// A remark has a finite verb or a harmless word, or it gives a reason. It does not begin with a command.
    fn remarks(&self, at: usize) -> Vec<Edge> {
        let rest = &self.tokens[at..];
        let is_subject =
            rest.get(1).is_some_and(|next| next.is_a("finite") || next.is_a("harmless") || next.is("of"));
        if rest[0].is_a("boundary")
            || rest[0].is_a("function") && !rest[0].is("the a an it its")
            || self.world.is_verb(&rest[0]) && !is_subject
        {
            return Vec::new();
        }
        let mut ends = self.pauses(at);
        let runs_on =
            |end: &usize| self.tokens[end - 1].is_a("harmless") && !self.terminal("verb", *end).is_empty();
        ends.extend((at + 2..ends[0]).filter(runs_on));
        let is_remark = |end: &usize| {
            self.tokens[at..*end]
                .iter()
                .any(|word| ["finite", "harmless", "hazard"].iter().any(|it| word.is_a(it)))
                || self.world.vocabulary.has_jobs()
                    && self.tokens[at + 1..*end].iter().any(|word| word.is_a("telling") || word.is_past())
                || self.tokens[*end..].iter().take(2).any(|next| next.text == "so")
        };
        ends.into_iter()
            .filter(is_remark)
            .map(|end| Edge::new(end, 3 * (end - at) as Cost, Vec::new()))
            .collect()
    }

    /// Whether a token is a word of a terminal that takes one.
    fn is_one_of(&self, terminal: &str, at: usize) -> bool {
        let (world, word) = (self.world, &self.tokens[at]);
        let is_gerund = word.is_participle() && word.text.ends_with("ing");
        let is_past = word.is_past_participle();
        match terminal {
            "verb" => !is_gerund && !is_past && world.is_verb(word),
            "gerund" => is_gerund && world.is_verb(word),
            "participle" => (is_past || word.is("put set run shut cut")) && world.is_verb(word),
            "noun" => !is_past && world.is_word(word),
            "word" => world.is_word(word),
            "task" => !is_past && world.is_task(word),
            "tasked" => is_past && world.is_task(word),
            "plural" => word.is_plural(),
            "ing" => word.text.ends_with("ing"),
            "sort" => world.is_sort(word),
            "comparative" => word.is_degree() && !word.text.ends_with("st"),
            "superlative" => word.is_degree() && word.text.ends_with("st"),
            "numeral" => word.value().is_some(),
            "number" => word.value().is_some() && !self.is_suffix(at),
            "counted" => word.is_plural() && self.is_plain(at),
            "plain" => self.is_plain(at),
            "any" => word.text.starts_with(char::is_alphanumeric),
            "ended" => (is_past || word.is_a("ended")) && !word.is_a("wishing") && !word.is("put"),
            "unnamed" => {
                word.text.starts_with(char::is_alphabetic)
                    && !word.is_a("function")
                    && !word.is_a("boundary")
                    && !world.is_verb(word)
                    && self.named(at).is_none()
            }
            "stranger" => world.is_unknown(word) && !word.text.ends_with("ly") && at == 0,
            "formula" => word.text.starts_with('`'),
            class => word.is_a(class),
        }
    }

    fn edges(&self, terminal: &'static str, at: usize) -> Vec<Edge> {
        let word = &self.tokens[at];
        let one = |label, objects| vec![self.leaf(label, at..at + 1, 0, objects)];
        match terminal {
            "name" => self.names(at),
            "kind" => self.kinds(at),
            // The "tote" of `tote3` tells no tote from another.
            "label"
                if self
                    .world
                    .names
                    .kinds
                    .get(&self.tokens[at..=at])
                    .is_some_and(|(_, all)| all.len() > 1)
                    && self.tokens.get(at + 1).is_some_and(|next| next.number().is_some()) =>
            {
                Vec::new()
            }
            "label" => match self.world.names.labels.get(&self.tokens[at..=at]) {
                Some((_, objects)) => one("label", objects.clone()),
                None if word.number().is_some() => one("label", Rc::default()),
                None => Vec::new(),
            },
            "dash" => {
                let between = at
                    .checked_sub(1)
                    .and_then(|it| self.source.get(self.tokens[it].span.end..word.span.start));
                Vec::from_iter(
                    matches!(between, Some("-" | "–")).then(|| Edge::new(at, 0, vec![Node::mark("dash")])),
                )
            }
            "numbered" => {
                let is_name =
                    self.tokens.get(at..at + 2).is_some_and(|two| self.world.names.own.get(two).is_some());
                Vec::from_iter(is_name.then(|| Edge::new(at + 2, 0, Vec::new())))
            }
            "remark" => self.remarks(at),
            "household" => {
                Vec::from_iter(self.world.vocabulary.is_household().then(|| Edge::new(at, 0, Vec::new())))
            }
            "listed" => {
                Vec::from_iter(self.world.vocabulary.has_jobs().then(|| Edge::new(at, 0, Vec::new())))
            }
            "told" => {
                let end = self.pauses(at)[0];
                let is_told =
                    !word.is_a("pause") && !self.tokens[at..end].iter().any(|it| it.is_a("wishing"));
                Vec::from_iter(is_told.then(|| Edge::new(end, 0, Vec::new())))
            }
            _ if !self.is_one_of(terminal, at) => Vec::new(),
            "number" | "formula" | "ordinal" => one(terminal, Rc::default()),
            "task" | "tasked" => one("word", Rc::default()),
            "verb" | "gerund" | "participle" | "noun" | "word" | "sort" | "comparative" | "superlative" => {
                // In "supply 3" and "the ripe beds" the word is rather a noun for objects.
                let names = &self.world.names;
                let kind = names.kinds.get(&self.tokens[at..=at]).filter(|(cost, _)| *cost < UNLIKELY_NAME);
                let number = self.tokens.get(at + 1..at + 2).filter(|next| next[0].number().is_some());
                let numbered =
                    number.and_then(|number| names.labels.get(number)).map_or(&[][..], |(_, all)| all);
                let is_name = kind.is_some_and(|(_, all)| numbered.iter().take(8).any(|it| all.contains(it)));
                let cost = Cost::from(kind.is_some() && terminal != "verb");
                Vec::from_iter((!is_name).then(|| self.leaf("word", at..at + 1, cost, Rc::default())))
            }
            _ => vec![Edge::new(at + 1, 0, Vec::new())],
        }
    }
}

impl Input for Sentence<'_> {
    fn tokens(&self) -> &[Word] {
        &self.tokens
    }

    fn terminal(&self, name: &'static str, at: usize) -> Vec<Edge> {
        if at >= self.tokens.len() {
            return Vec::new();
        }
        if name == "gap" {
            let is_start =
                !self.tokens[at].is_a("pause") && self.tokens[..at].last().is_none_or(|it| it.is_a("pause"));
            let ends = self.pauses(at).into_iter().filter(|_| is_start);
            return ends.map(|end| Edge::new(end, gap_cost(&(at..end)), Vec::new())).collect();
        }
        if let Some(known) = self.terminals.borrow().get(&(name, at)) {
            return known.clone();
        }
        let found = self.edges(name, at);
        self.terminals.borrow_mut().insert((name, at), found.clone());
        found
    }

    fn rated_as(&self, category: &str) -> Option<&'static str> {
        match category {
            "Clause" | "Dependent" => Some("clause"),
            "NP" | "Single" => Some("phrase"),
            "Agent" => Some("crew"),
            "Statement" => Some("statements"),
            _ => None,
        }
    }

    fn rate(&self, phrase: &Rc<Node>) -> Option<Cost> {
        let scope = Scope { is_trial: true, ..Scope::default() };
        let cost = match phrase.label {
            "clause" => self.world.clause(phrase, &scope).map(|effects| effects.cost),
            "phrase" => self.world.group(phrase, &scope).map(|_| 0),
            "crew" => {
                self.world.group(phrase, &scope).and_then(|group| self.world.crew(group)).map(|it| it.cost)
            }
            _ => self.world.is_true(phrase, &scope).map(|_| 0),
        };
        match cost {
            Ok(cost) => {
                self.ratings.borrow_mut().insert(phrase.key, cost);
                Some(cost)
            }
            Err(Unread::Context) => Some(0),
            Err(Unread::Unlikely) => None,
            Err(Unread::Because(why)) => {
                self.failures
                    .borrow_mut()
                    .extend((phrase.label != "crew").then(|| (phrase.span.clone(), why)));
                None
            }
        }
    }
}
