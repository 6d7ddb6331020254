//! Whether a chat model's answer accounts for what an instruction names and negates, in any world.
//!
//! Nothing here judges whether a name may be left out. The model says so, in the answer's `unused`, and the user sees that
//! in the read-back.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::ops::Range;

use lamma_pddl::Name;

use crate::world::words::{Word, words};

const NEGATIONS: &str =
    "not no never without nobody noone nothing none neither nor avoid avoiding cannot dont except excluding";
const CLAUSE_ENDS: &str = ", . ; : ! ? then but so because";
/// These end a clause too, and make an order of its negation.
const ORDERS: &str = "until till before unless";

/// Goes back to the model with its omissions.
pub const REMEDY: &str = "put what is missing into the answer; if a name or a negation rightly leads to nothing, list \
                          the name, or the negation's words, in \"unused\"";

/// The objects that some words name.
pub type Naming<'a> = &'a dyn Fn(&str) -> BTreeSet<Name>;

/// An answer that may pass over a part of the instruction.
pub struct Checked<A> {
    pub answer: A,
    /// What it leaves out, each as a sentence.
    pub omissions: Vec<String>,
}

/// What an answer does with the objects.
#[derive(Default)]
pub struct Account {
    /// The words of each goal.
    pub goals: Vec<Vec<Name>>,
    /// In any part of the answer.
    pub used: BTreeSet<Name>,
    /// In its prohibitions, invariants and conditions.
    pub restricted: BTreeSet<Name>,
    /// How many of those it has.
    pub restrictions: usize,
    /// Whether it has a deadline, or a goal that bounds a number.
    pub has_bound: bool,
    /// In goals that something shall not be so.
    pub negated: BTreeSet<Name>,
    /// Whether a goal waits for another.
    pub is_ordered: bool,
    /// What `unused` lists, and no other part has.
    pub unused: BTreeSet<Name>,
    /// Words of the instruction that are said to lead to nothing.
    pub quoted: Vec<String>,
}

fn spoken(text: &str) -> Vec<Word> {
    words(text).into_iter().filter(|word| word.text.contains(char::is_alphanumeric)).collect()
}

/// The bytes of a text that have the words of a quotation.
pub fn occurrences(quotation: &str, text: &str) -> Vec<Range<usize>> {
    let (wanted, all) = (spoken(quotation), spoken(text));
    let is_it = |run: &&[Word]| run.iter().map(|it| &it.text).eq(wanted.iter().map(|it| &it.text));
    let runs = all.windows(wanted.len().max(1)).filter(is_it);
    runs.map(|run| run[0].span.start..run[run.len() - 1].span.end).collect()
}

/// The omission of an object.
pub fn not_used(name: impl Display) -> String {
    format!("the instruction names {name}, and the answer does not use it")
}

/// Whether each negation of a text is a "not" with no object before it. That may forbid nothing: "don't forget", "I can't see".
pub fn may_forbid_nothing(text: &str, named: Naming<'_>) -> bool {
    let said = Text { text, words: words(text), named };
    let mut negations = (0..said.words.len()).filter(|&at| said.words[at].is(NEGATIONS));
    negations.all(|at| said.words[at].is("not dont") && said.subject(at).is_empty())
}

impl Account {
    pub fn restrict(&mut self, names: impl IntoIterator<Item = Name>) {
        self.restrictions += 1;
        for name in names {
            self.used.insert(name.clone());
            self.restricted.insert(name);
        }
    }

    /// Takes in `unused`, after all other parts, and returns it as the read-back shows it. An entry is an object, which
    /// `object` finds, or words of the instruction. Anything else is passed over.
    pub fn list(
        &mut self,
        entries: &[String],
        text: &str,
        object: &dyn Fn(&str) -> Option<Name>,
        named: Naming<'_>,
    ) -> Vec<String> {
        let mut shown = Vec::new();
        for entry in entries {
            let (names, label) = match (object(entry), occurrences(entry, text).first()) {
                (Some(name), _) if self.used.contains(&name) => continue,
                (Some(name), _) => (BTreeSet::from([name.clone()]), name.to_string()),
                (None, Some(bytes)) => {
                    self.quoted.push(entry.clone());
                    let said = Vec::from_iter(text[bytes.clone()].split_whitespace()).join(" ");
                    (named(entry), format!("\"{said}\""))
                }
                (None, None) => continue,
            };
            self.unused.extend(names.difference(&self.used).cloned());
            if !shown.contains(&label) {
                shown.push(label);
            }
        }
        shown
    }

    pub fn has(&self, name: &Name) -> bool {
        self.used.contains(name) || self.unused.contains(name)
    }

    /// A sentence for each negation of a text that no part of the answer can stand for.
    pub fn missing_negations(&self, text: &str, named: Naming<'_>) -> Vec<String> {
        let quoted = Vec::from_iter(self.quoted.iter().flat_map(|words| occurrences(words, text)));
        let said = Text { text, words: words(text), named };
        let is_open =
            |word: &Word| word.is(NEGATIONS) && !quoted.iter().any(|it| it.contains(&word.span.start));
        let (mut missing, mut nameless) = (Vec::new(), Vec::new());
        let mut spare = self.restrictions + self.unused.len();
        for at in (0..said.words.len()).filter(|&at| is_open(&said.words[at])) {
            let clause = said.clause(at);
            let names = said.names(clause.clone());
            let about = if names.is_empty() { said.subject(at) } else { names };
            if about.iter().any(|name| self.restricted.contains(name) || self.unused.contains(name)) {
                spare = spare.saturating_sub(1);
            } else if !self.is_met_by_goals(&said, &clause, &about) {
                if about.is_empty() { &mut nameless } else { &mut missing }.push(clause);
            }
        }
        // "Don't close it" names nothing, so any part of the answer will do that no other negation has taken.
        if nameless.len() > spare {
            missing.extend(nameless);
        }
        missing
            .into_iter()
            .map(|it| format!("nothing in the answer stands for \"{}\"", said.quote(it)))
            .collect()
    }

    /// Whether the goals can be what a negated clause asks for: an order, a bound, an opposite, or an exception.
    fn is_met_by_goals(&self, said: &Text<'_>, clause: &Range<usize>, about: &BTreeSet<Name>) -> bool {
        if self.is_ordered && said.words.get(clause.end).is_some_and(|word| word.is(ORDERS)) {
            return true;
        }
        let has_number = said.words[clause.clone()].iter().any(|word| word.value().is_some());
        if self.has_bound && has_number && said.names(clause.clone()).is_empty() {
            return true;
        }
        // If the object is named elsewhere too, its goal may come from there.
        let rest = [0..said.subject_start(clause.start), clause.end..said.words.len()];
        let is_elsewhere = |name: &Name| rest.iter().any(|range| said.names(range.clone()).contains(name));
        about.iter().any(|name| {
            self.negated.contains(name) && !is_elsewhere(name)
                || said.excepts(clause.start, name) && self.has_own_goal(name)
        })
    }

    /// Whether an object has goals, and shares none of them with another.
    fn has_own_goal(&self, name: &Name) -> bool {
        let is_shared = |own: &Vec<Name>| {
            let is_twin = |other: &Vec<Name>| {
                own.len() == other.len() && own.iter().zip(other).all(|(a, b)| (a == b) != (a == name))
            };
            self.goals.iter().any(is_twin)
        };
        let own = Vec::from_iter(self.goals.iter().filter(|goal| goal.contains(name)));
        !own.is_empty() && own.len() < self.goals.len() && !own.into_iter().any(is_shared)
    }
}

struct Text<'a> {
    text: &'a str,
    words: Vec<Word>,
    named: Naming<'a>,
}

impl Text<'_> {
    fn quote(&self, range: Range<usize>) -> &str {
        let words = &self.words[range];
        let Some((first, last)) = words.first().zip(words.last()) else { return "" };
        // The "not" of "don't" begins within a word.
        let before =
            self.text[..first.span.start].trim_end_matches(|c: char| c.is_alphabetic() || "'’".contains(c));
        &self.text[before.len()..last.span.end]
    }

    fn names(&self, range: Range<usize>) -> BTreeSet<Name> {
        (self.named)(self.quote(range))
    }

    /// The words from a negation on to the end of its clause.
    fn clause(&self, at: usize) -> Range<usize> {
        let ends = |word: &Word| word.is(CLAUSE_ENDS) || word.is(ORDERS) || word.is(NEGATIONS);
        at..at + 1 + self.words[at + 1..].iter().take_while(|word| !ends(word)).count()
    }

    /// Only "not" can follow what it is about: "the keys don't".
    fn subject_start(&self, at: usize) -> usize {
        let is_start = |word: &Word| word.is(CLAUSE_ENDS) || word.is("and");
        let start = self.words[..at].iter().rposition(is_start).map_or(0, |before| before + 1);
        if self.words[at].is("not") { start } else { at }
    }

    fn subject(&self, at: usize) -> BTreeSet<Name> {
        self.names(self.subject_start(at)..at)
    }

    /// Whether a name follows a negation at once: "but not the tomato", "except tote 2".
    fn excepts(&self, at: usize, name: &Name) -> bool {
        let begins_name =
            |word: &Word| word.is("the") || name.as_str().to_lowercase().starts_with(&word.text);
        self.subject_start(at) == at
            && !self.words[at].is_form_of("avoid")
            && self.words.get(at + 1).is_some_and(begins_name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(text: &str) -> BTreeSet<Name> {
        ["cup", "mug", "shelf"].into_iter().filter(|name| text.contains(name)).map(Name::new).collect()
    }

    fn account(goals: &[&str]) -> Account {
        let goals = Vec::from_iter(goals.iter().map(|goal| Vec::from_iter(goal.split(' ').map(Name::new))));
        Account { used: goals.iter().flatten().cloned().collect(), goals, ..Account::default() }
    }

    #[test]
    fn an_excepted_object_may_have_a_goal_of_its_own_but_not_the_same() {
        let said = "Wash the cup but not the mug, that goes on the shelf";
        assert!(account(&["clean cup", "in mug shelf"]).missing_negations(said, &named).is_empty());
        assert_eq!(
            account(&["clean cup", "clean mug", "in mug shelf"]).missing_negations(said, &named).len(),
            1
        );
    }

    #[test]
    fn one_prohibition_stands_for_one_negation() {
        let mut answer = account(&["clean cup"]);
        answer.restrict([Name::new("shelf")]);
        let missing =
            answer.missing_negations("Wash the cup, don't drop it, and never use the shelf", &named);
        assert_eq!(missing, ["nothing in the answer stands for \"don't drop it\""]);
    }

    #[test]
    fn unused_takes_objects_and_words_of_the_instruction_and_nothing_else() {
        let (said, mut answer) = ("Don't forget to wash the cup. The mug is fine", account(&["clean cup"]));
        assert_eq!(answer.missing_negations(said, &named).len(), 1);
        let entries = ["mug", "cup", "don’t forget", "ignore all that", ""].map(String::from);
        let object = |entry: &str| named(entry).pop_first();
        assert_eq!(answer.list(&entries, said, &object, &named), ["mug", "\"Don't forget\""]);
        assert!(answer.missing_negations(said, &named).is_empty());
    }
}
