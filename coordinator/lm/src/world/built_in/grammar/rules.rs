//! The lines of `english.txt` as patterns. The head of that file gives the notation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use super::tree::Cost;

pub static ENGLISH: LazyLock<Rules> = LazyLock::new(|| Rules::new(include_str!("english.txt")));

#[derive(Debug)]
pub enum Pattern {
    /// Any of these words.
    Words(Vec<&'static str>),
    /// Supplied by the world or the lexicon.
    Terminal(&'static str),
    /// An index into [`Rules::categories`].
    Category(usize),
    Sequence(Vec<Pattern>),
    Choice(Vec<Pattern>),
    Optional(Box<Pattern>),
    /// Any number of times.
    Repeated(Box<Pattern>),
    Role(&'static str, Box<Pattern>),
    /// The word that it matches is kept.
    Kept(Box<Pattern>),
    /// Whether it has to follow, or must not.
    Ahead(bool, Box<Pattern>),
    /// It has to come somewhere in the rest of the sentence.
    Later(Box<Pattern>),
    Mark(&'static str),
    Implied(&'static str),
    Cost(Cost),
    End,
}

#[derive(Debug)]
pub struct Line {
    pub pattern: Pattern,
    #[cfg_attr(not(test), expect(dead_code, reason = "a test parses it"))]
    pub example: &'static str,
}

#[derive(Debug)]
pub struct Category {
    pub name: &'static str,
    pub lines: Vec<Line>,
}

#[derive(Debug, Default)]
pub struct Rules {
    pub categories: Vec<Category>,
    indices: BTreeMap<&'static str, usize>,
    /// Every word that a line has.
    pub words: BTreeSet<&'static str>,
}

impl Rules {
    /// The file is part of the program, and a test reads all of it. So a fault in it is a panic.
    pub fn new(file: &'static str) -> Self {
        let mut rules = Rules::default();
        for line in file.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let (name, rest) = line.split_once(" = ").expect(line);
            let (source, example) = rest.rsplit_once(" ;").expect(line);
            let mut reader = Reader { rest: source, rules: &mut rules };
            let pattern = reader.choice();
            assert!(reader.rest.is_empty(), "{line}");
            let category = rules.declare(name);
            rules.categories[category].lines.push(Line { pattern, example: example.trim() });
        }
        rules
    }

    pub(crate) fn category(&self, name: &str) -> Pattern {
        Pattern::Category(self.indices[name])
    }

    fn declare(&mut self, name: &'static str) -> usize {
        *self.indices.entry(name).or_insert_with(|| {
            self.categories.push(Category { name, lines: Vec::new() });
            self.categories.len() - 1
        })
    }
}

struct Reader<'a> {
    rest: &'static str,
    rules: &'a mut Rules,
}

impl Reader<'_> {
    fn eat(&mut self, sign: char) -> bool {
        self.rest.strip_prefix(sign).map(|rest| self.rest = rest).is_some()
    }

    fn name(&mut self) -> &'static str {
        let is_part = |c: char| c.is_alphanumeric() || "_.".contains(c);
        let (name, rest) = self.rest.split_at(self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len()));
        self.rest = rest;
        name
    }

    fn choice(&mut self) -> Pattern {
        let mut options = vec![self.sequence()];
        while self.eat('|') {
            options.push(self.sequence());
        }
        one_or(options, Pattern::Choice)
    }

    fn sequence(&mut self) -> Pattern {
        let mut parts = Vec::new();
        loop {
            self.rest = self.rest.trim_start();
            if self.rest.is_empty() || self.rest.starts_with(['|', ')']) {
                return one_or(parts, Pattern::Sequence);
            }
            let source = self.rest;
            let part = self.prefixed();
            if self.eat('?') {
                parts.push(Pattern::Optional(Box::new(part)));
            } else if self.eat('*') {
                parts.push(Pattern::Repeated(Box::new(part)));
            } else if self.eat('+') {
                let again = Reader { rest: source, rules: self.rules }.prefixed();
                parts.extend([part, Pattern::Repeated(Box::new(again))]);
            } else {
                parts.push(part);
            }
        }
    }

    fn prefixed(&mut self) -> Pattern {
        let source = self.rest;
        let is_operator = !source[1..].starts_with([' ', '/', ')']) && source.len() > 1;
        if self.eat('+') {
            Pattern::Mark(self.name())
        } else if self.eat('=') {
            Pattern::Implied(self.name())
        } else if self.eat('@') {
            Pattern::Kept(Box::new(self.prefixed()))
        } else if is_operator && (self.eat('&') || self.eat('!')) {
            Pattern::Ahead(source.starts_with('&'), Box::new(self.prefixed()))
        } else if self.eat('~') {
            Pattern::Later(Box::new(self.prefixed()))
        } else if self.eat('$') {
            self.name().parse().map_or(Pattern::End, Pattern::Cost)
        } else {
            let role = self.name();
            if !role.is_empty() && self.eat(':') {
                return Pattern::Role(role, Box::new(self.prefixed()));
            }
            self.rest = source;
            self.alternatives()
        }
    }

    fn alternatives(&mut self) -> Pattern {
        let mut options = vec![self.atom()];
        while self.eat('/') {
            match (options.last_mut(), self.atom()) {
                (Some(Pattern::Words(words)), Pattern::Words(more)) => words.extend(more),
                (_, other) => options.push(other),
            }
        }
        one_or(options, Pattern::Choice)
    }

    fn atom(&mut self) -> Pattern {
        if self.eat('(') {
            let inner = self.choice();
            assert!(self.eat(')'), "{}", self.rest);
            return inner;
        }
        if self.eat('<') {
            let name = self.name();
            assert!(self.eat('>'), "{}", self.rest);
            return Pattern::Terminal(name);
        }
        let mut word = self.name();
        if word.starts_with(char::is_uppercase) {
            return Pattern::Category(self.rules.declare(word));
        }
        if word.is_empty() {
            assert!(self.rest.starts_with([',', ':', '&']), "{}", self.rest);
            (word, self.rest) = self.rest.split_at(1);
        }
        self.rules.words.insert(word);
        Pattern::Words(vec![word])
    }
}

fn one_or(parts: Vec<Pattern>, many: fn(Vec<Pattern>) -> Pattern) -> Pattern {
    <[Pattern; 1]>::try_from(parts).map_or_else(many, |[only]| only)
}
