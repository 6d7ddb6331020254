//! Splits an instruction into clauses and finds what each refers to: "cabinet 5", "two vases", "the other", "it".

use std::ops::Range;

use super::nouns::{Noun, nouns};
use super::reading::Count;
use super::text::{listed, number, words};

pub const PREPOSITIONS: &str = "in into inside on onto to from off of with using";
const DETERMINERS: &str =
    "the a an my our that this all every each both any another other others rest remaining same";
const POLITE: &str = "please kindly also first now again can could would you should must have let";
const THEN: &str = "then afterwards finally lastly";

/// A noun phrase.
#[derive(Clone, Debug)]
pub struct Reference {
    /// With its determiners.
    pub span: Range<usize>,
    pub noun: Noun,
    pub count: Count,
    /// Not those that were spoken of before.
    pub other: bool,
    /// The noun stands in an earlier clause.
    pub implied: bool,
}

#[derive(Clone, Debug)]
pub enum Piece {
    Word(String),
    Objects(Vec<Reference>),
}

#[derive(Clone, Debug, Default)]
pub struct Clause {
    pub span: Range<usize>,
    pub pieces: Vec<Piece>,
    /// The words that it shares with the clause before: "put" in "put A on B and C on D".
    pub verb: String,
    /// Numbers of the robots named for it.
    pub robots: Vec<usize>,
    pub then: bool,
}

impl Clause {
    pub fn lists(&self) -> impl Iterator<Item = &Vec<Reference>> {
        self.pieces
            .iter()
            .filter_map(|piece| if let Piece::Objects(list) = piece { Some(list) } else { None })
    }

    pub(crate) fn references(&self) -> impl Iterator<Item = &Reference> {
        self.lists().flatten()
    }

    /// Its words, with `X` for each list of objects.
    pub(crate) fn pattern(&self) -> String {
        let words =
            self.pieces.iter().map(|piece| if let Piece::Word(word) = piece { word.as_str() } else { "X" });
        self.verb.split_whitespace().chain(words).collect::<Vec<_>>().join(" ")
    }
}

/// The stretches of a text between punctuation marks and conjunctions.
pub fn segments(text: &str) -> Vec<Range<usize>> {
    let (nouns, mut found, mut open) = (nouns(text), Vec::<Range<usize>>::new(), false);
    let mut last = String::new();
    for (from, to) in words(text) {
        let word = text[from..to].to_lowercase();
        let inside = nouns.iter().any(|noun| noun.span.start < from && from < noun.span.end);
        let joint = listed(THEN, &word)
            || listed("and before after once", &word)
            || last == "after" && word == "that";
        match found.last_mut() {
            _ if joint && !inside => {}
            Some(span)
                if inside || open && !text[span.end..from].contains([',', '.', ';', ':', '!', '?', '\n']) =>
            {
                span.end = to
            }
            _ => found.push(from..to),
        }
        (open, last) = (inside || !joint, word);
    }
    found
}

/// Whether a clause tells something and asks for nothing: "the guests are on the stairs".
pub fn is_remark(clause: &str) -> bool {
    let said: Vec<_> = words(clause).into_iter().map(|(from, to)| clause[from..to].to_lowercase()).collect();
    let has = |count: usize, list: &str| said.iter().take(count).any(|word| listed(list, word));
    (has(1, "i we he she they it there that") || has(5, "is are was were has s"))
        && !has(6, "you please want like need needs should must let sure")
}

/// The clauses, in the order in which they are to be carried out.
pub fn clauses(text: &str) -> Vec<Clause> {
    let (nouns, mut found) = (nouns(text), Vec::<Clause>::new());
    let (mut robots, mut end, mut then, mut addressing) = (Vec::new(), 0, false, false);
    // A sentence that opens with "before" (true) or "after" (false), and the clauses to swap with those before them.
    let (mut fronted, mut start, mut swaps) = (None, 0, Vec::new());
    for span in segments(text) {
        let joint = text[end..span.start].to_lowercase();
        let opens = end == 0 || joint.contains(['.', ';', '!', '?', '\n']);
        end = span.end;
        let mut clause = read(text, span, &nouns, &found);
        if opens && !addressing {
            (robots, start) = (Vec::new(), found.len());
        }
        if !clause.robots.is_empty() {
            // In "robot1, let robot2 do it" they are no list.
            let is_list = addressing && (clause.pieces.is_empty() || joint.contains("and"));
            robots = if is_list { [robots, clause.robots].concat() } else { clause.robots };
        }
        (clause.robots, addressing) = (robots.clone(), clause.pieces.is_empty());
        then |= THEN.split(' ').chain(["after that"]).any(|word| joint.contains(word));
        let (before, after) = (
            joint.contains("before"),
            joint.contains("once") || joint.contains("after ") && !joint.contains("that"),
        );
        if (before || after) && found.len() == start {
            fronted = Some(before);
        } else if let Some(swap) =
            fronted.take_if(|_| joint.contains(',')).or((before || after).then_some(after))
        {
            then = true;
            swaps.extend(swap.then_some(found.len()));
        }
        if addressing || found.last_mut().is_some_and(|last| !opens && continues(last, &mut clause, then)) {
            continue;
        }
        found.push(Clause { then: std::mem::take(&mut then), ..clause });
    }
    for at in swaps {
        if let Some([first, second]) = found.get_mut(at.saturating_sub(1)..=at) {
            std::mem::swap(&mut first.then, &mut second.then);
            std::mem::swap(first, second);
        }
    }
    found
}

/// Appends a segment that goes on with the last clause's list. Otherwise lends it the verb, if it lacks one.
fn continues(last: &mut Clause, next: &mut Clause, then: bool) -> bool {
    let (pattern, own) = (last.pattern(), next.pattern());
    let verb = pattern.split('X').next().unwrap_or_default().to_owned();
    let places = |pattern: &str| {
        pattern.split(' ').rev().take(2).last().is_some_and(|word| listed(PREPOSITIONS, word))
    };
    let is_list =
        !then && last.robots == next.robots && (own == "X" || last.lists().count() == 1 && places(&own));
    match (last.pieces.last_mut(), next.pieces.as_slice()) {
        (Some(Piece::Objects(list)), [Piece::Objects(more), rest @ ..])
            if is_list && (rest.is_empty() || !listed("break open close slice wash", verb.trim())) =>
        {
            list.extend(more.iter().cloned());
            last.pieces.extend(rest.iter().cloned());
            last.span.end = next.span.end;
            return true;
        }
        (_, [Piece::Objects(_), ..])
            if own.matches('X').count() == pattern.matches('X').count() && (own == "X" || places(&own)) =>
        {
            next.verb = verb
        }
        (_, [Piece::Word(word), Piece::Objects(_)]) if then && listed(PREPOSITIONS, word) => {
            let at = next.span.start..next.span.start;
            let subject = last.lists().take(1).flatten().map(|known| again(known, &at)).collect();
            next.pieces.insert(0, Piece::Objects(subject));
            next.verb = verb;
        }
        _ => {}
    }
    false
}

pub fn again(known: &Reference, span: &Range<usize>) -> Reference {
    Reference { span: span.clone(), other: false, implied: true, ..known.clone() }
}

fn read(text: &str, span: Range<usize>, nouns: &[Noun], earlier: &[Clause]) -> Clause {
    let spans: Vec<_> =
        words(&text[span.clone()]).into_iter().map(|(from, to)| span.start + from..span.start + to).collect();
    let said: Vec<String> = spans.iter().map(|span| text[span.clone()].to_lowercase()).collect();
    let topic = earlier.iter().rev().find_map(|clause| clause.lists().next());
    let (mut clause, mut at) = (Clause { span, ..Clause::default() }, 0);
    while let Some(word) = said.get(at) {
        let determines = |(n, word): &(usize, &String)| {
            listed(DETERMINERS, word) || number(word).is_some() || *n > 0 && *word == "of"
        };
        let head = at + said[at..].iter().enumerate().take_while(determines).count();
        let has = |list: &str| said[at..head].iter().any(|word| listed(list, word));
        let (count, other) =
            (said[at..head].iter().find_map(|word| number(word)), has("another other others rest remaining"));
        let reference = |noun: Noun, end: usize, implied: bool| {
            let all = has("all every each both others rest") || noun.plural && noun.numbers.is_empty();
            let count = count.map_or(if all { Count::All } else { Count::Some(1) }, Count::Some);
            Reference { span: spans[at].start..end, noun, count, other, implied }
        };
        let noun = spans.get(head).and_then(|span| nouns.iter().find(|noun| noun.span.start == span.start));
        let headless = (other || count.is_some())
            && said.get(head).is_none_or(|next| listed(PREPOSITIONS, next))
            && clause.pieces.len() < 2
            && !has("all both");
        let objects = match (noun, topic.map(Vec::as_slice)) {
            (Some(noun), _) => vec![reference(noun.clone(), noun.span.end, false)],
            (_, Some([.., known])) if headless => {
                vec![reference(
                    Noun { plural: false, numbers: Vec::new(), ..known.noun.clone() },
                    spans[head - 1].end,
                    true,
                )]
            }
            (_, Some(list)) if word == "it" && list.len() == 1 || word == "them" && earlier.len() == 1 => {
                list.iter().map(|known| again(known, &spans[at])).collect()
            }
            _ => Vec::new(),
        };
        if let Some(end) = objects.last().map(|last| last.span.end) {
            clause.pieces.push(Piece::Objects(objects));
            at = spans.partition_point(|span| span.start < end);
        } else if let Some(robot @ 1..) =
            said.get(at + 1).and_then(|next| number(next)).filter(|_| word == "robot")
        {
            clause.robots.push(robot - 1);
            at += 2;
        } else {
            let is_filler = listed(POLITE, word) && (word != "first" || earlier.is_empty());
            clause.pieces.extend((!is_filler).then(|| Piece::Word(word.clone())));
            at += 1;
        }
    }
    clause
}
