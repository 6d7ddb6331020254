//! Whether a chat model's answer accounts for what an instruction names and negates, in any world.
//!
//! Each negation needs a part of the answer to itself. Nothing here judges whether a name or a negation may be left out.
//! The model says so, in the answer's `unused`, and the user sees that in the read-back.

pub mod negations;

use std::collections::BTreeSet;
use std::fmt::Display;
use std::ops::Range;

use lamma_pddl::Name;

use crate::Clarification;
use crate::Note;
use crate::reading::assumption::Assumption;
use crate::world::words::{Word, words};
use negations::Negation;

/// Goes back to the model with its omissions.
const REMEDY: &str = "add what is missing to the answer, with a separate entry for each negation; \
    if a name, a negation or a time needs no entry, list the name or the words in \"unused\"";

/// The doubt about an answer from which a sure reading differs.
pub const DISPUTED: &str = "the built-in model reads the instruction differently";

/// The note on a reading that has got a prohibition from the second reader.
pub const RESTORED: &str = "a prohibition that the chat model missed";

/// The objects that some words name.
pub type Naming<'a> = &'a dyn Fn(&str) -> BTreeSet<Name>;

/// An answer that may pass over a part of the instruction.
pub struct Checked<A> {
    pub answer: A,
    /// What it leaves out, each as a sentence.
    pub omissions: Vec<String>,
    /// Its goals that the instruction has no words for, each as a sentence.
    pub doubts: Vec<String>,
}

impl<A> Checked<A> {
    /// An answer to which nothing is objected.
    pub fn whole(answer: A) -> Self {
        Checked { answer, omissions: Vec::new(), doubts: Vec::new() }
    }

    pub(crate) fn map<B>(self, change: impl FnOnce(A) -> B) -> Checked<B> {
        Checked { answer: change(self.answer), omissions: self.omissions, doubts: self.doubts }
    }

    pub(crate) fn flaws(&self) -> usize {
        self.omissions.len() + self.doubts.len()
    }

    /// What goes back to the model.
    pub(crate) fn objections(&self) -> Vec<String> {
        let remedy = (!self.omissions.is_empty()).then(|| REMEDY.to_owned());
        self.doubts.iter().chain(&self.omissions).cloned().chain(remedy).collect()
    }

    /// The assumptions of a reading that is carried out all the same.
    pub(crate) fn assumptions(&self) -> Vec<Note> {
        let left_out = self.omissions.iter().map(|omission| Assumption::LeftOut.note(omission));
        left_out.chain(self.doubts.iter().map(|doubt| Assumption::Guessed.note(doubt))).collect()
    }

    /// The question for the user, if there is a reason for one. The unrequested goals of a model that `is_scored` are
    /// carried out, and counted.
    pub(crate) fn question(&self, is_scored: bool) -> Option<Clarification> {
        let doubts = self.doubts.iter().filter(|_| !is_scored);
        let not_understood = Vec::from_iter(self.omissions.iter().chain(doubts).cloned());
        let flaw = if self.omissions.is_empty() { "questionable" } else { "incomplete" };
        let question = format!(
            "The language model's answer is {flaw}: {}. What should be done?",
            not_understood.join("; ")
        );
        (!not_understood.is_empty()).then(|| Clarification {
            question,
            not_understood,
            ..Clarification::default()
        })
    }
}

/// What a part of an answer is. This decides which negations it can stand for.
#[derive(Clone, Copy, PartialEq)]
pub enum Role {
    Goal,
    /// A goal that something shall not be so, a condition, a bound on a number, or a deadline.
    Limit,
    /// A goal's wait for another.
    Order,
    /// A prohibition or an invariant.
    Restriction,
    /// An object that `unused` lists, and no other part has.
    Unused,
}

/// What an answer does with the objects.
#[derive(Default)]
pub struct Account {
    /// In any part of the answer.
    pub used: BTreeSet<Name>,
    /// Each with its names and numbers, and the words that the model gives as its source.
    parts: Vec<(Role, BTreeSet<Name>, String)>,
    /// Words of the instruction that need no part: they are listed, or are those of a deadline.
    quoted: Vec<String>,
}

/// The bytes of a text that have the words of a quotation.
pub fn occurrences(quotation: &str, text: &str) -> Vec<Range<usize>> {
    let is_spoken = |word: &Word| word.text.contains(char::is_alphanumeric);
    let [wanted, all] = [quotation, text].map(|it| Vec::from_iter(words(it).into_iter().filter(is_spoken)));
    let is_it = |run: &&[Word]| run.iter().map(|it| &it.text).eq(wanted.iter().map(|it| &it.text));
    all.windows(wanted.len().max(1)).filter(is_it).map(span).collect()
}

fn span(words: &[Word]) -> Range<usize> {
    words[0].span.start..words[words.len() - 1].span.end
}

fn overlap(one: &Range<usize>, other: &Range<usize>) -> bool {
    one.start < other.end && other.start < one.end
}

/// The omission of some words.
pub fn not_stated(words: &str) -> String {
    format!("nothing in the answer corresponds to \"{words}\"")
}

/// The doubt about a goal.
pub fn not_requested(clause: &str, goal: impl Display) -> String {
    format!("\"{clause}\" does not ask for {goal}")
}

/// The assumption that takes the place of that doubt.
pub fn interpreted(clause: &str, goal: impl Display) -> String {
    format!("the chat model interprets \"{clause}\" as {goal}")
}

/// The omission of an object.
pub fn not_used(name: impl Display) -> String {
    format!("the instruction names {name}, and the answer does not use it")
}

impl Account {
    /// If `source` is in the instruction, the part stands for no negation elsewhere.
    pub fn add(&mut self, role: Role, names: impl IntoIterator<Item = Name>, source: &str) {
        let names = BTreeSet::from_iter(names);
        self.used.extend(names.iter().cloned());
        self.parts.push((role, names, source.to_owned()));
    }

    /// Takes in words that need no part of the answer.
    pub(crate) fn quote(&mut self, words: Vec<String>) {
        self.quoted.extend(words);
    }

    /// The names of each part in a role.
    pub fn all(&self, role: Role) -> impl Iterator<Item = &BTreeSet<Name>> {
        self.parts.iter().filter(move |part| part.0 == role).map(|part| &part.1)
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
            // The objects of a listed negation stand for no other.
            let source = if negations::count(entry) > 0 { entry.as_str() } else { "" };
            for name in &names - &self.used {
                self.add(Role::Unused, [name], source);
            }
            if !shown.contains(&label) {
                shown.push(label);
            }
        }
        shown
    }

    /// A sentence for each deadline of a text that is neither listed nor in the answer. The words of these deadlines,
    /// such as "no later than", need nothing else afterwards.
    pub(crate) fn missing_deadlines(&mut self, text: &str, deadlines: &[(Range<usize>, f64)]) -> Vec<String> {
        let (quoted, mut missing) = (self.quoted_in(text), Vec::new());
        for (bytes, time) in deadlines.iter().filter(|it| !quoted.iter().any(|own| overlap(own, &it.0))) {
            // "Before step 9" may be taken for 8 or 9.
            let is_near = |name: &Name| name.as_str().parse().is_ok_and(|it: f64| (it - time).abs() <= 1.0);
            match self.parts.iter().position(|part| part.0 == Role::Limit && part.1.iter().all(is_near)) {
                Some(at) => drop(self.parts.remove(at)),
                None => missing.push(not_stated(&text[bytes.clone()])),
            }
            self.quoted.push(text[bytes.clone()].to_owned());
        }
        missing
    }

    fn quoted_in(&self, text: &str) -> Vec<Range<usize>> {
        self.quoted.iter().flat_map(|words| occurrences(words, text)).collect()
    }

    /// A sentence for each negation of a text that is not listed and for which no part of the answer is left.
    pub(crate) fn missing_negations(&self, text: &str, named: Naming<'_>) -> Vec<String> {
        let quoted = self.quoted_in(text);
        let mut negations = negations::find(text, named);
        negations.retain(|it| !quoted.iter().any(|bytes| bytes.contains(&it.bytes.start)));
        // A correction needs no more than the object that it takes back.
        let takes_back = |it: &Negation| self.all(Role::Unused).any(|name| name.is_subset(&it.antecedent));
        negations.retain(|it| !(it.is_correction && takes_back(it)));
        // "Don't close it" fits any restriction, so it chooses last.
        negations.sort_by_key(|it| it.about.is_empty());
        let sources = |source: &str| if source.is_empty() { Vec::new() } else { occurrences(source, text) };
        let mut free =
            Vec::from_iter(self.parts.iter().map(|(role, names, source)| (*role, names, sources(source))));
        let (all_named, mut missing) = (named(text), Vec::new());
        for negation in negations {
            let overlaps = |it: &Range<usize>| overlap(it, &negation.bytes);
            let (before, mut open) = (free.len(), negation.about.clone());
            let excepted = self.with_own_goals(&negation);
            for _ in &negation.alternatives {
                let fitting = free.iter().enumerate().filter(|(_, (role, names, sources))| {
                    negation.fits(*role, names, &excepted, &all_named)
                        && (sources.is_empty() || sources.iter().any(overlaps))
                });
                // A restriction fits the most negations, so it is kept for the others.
                let best = fitting.min_by_key(|(_, (role, names, _))| {
                    (open.difference(names).count(), *role == Role::Restriction, names.len())
                });
                let Some((at, _)) = best else { break };
                open = &open - free.remove(at).1;
            }
            let is_open = |side: &BTreeSet<Name>| !side.is_empty() && side.is_subset(&open);
            if free.len() == before
                || negation.alternatives.len() > 1 && negation.alternatives.iter().any(is_open)
            {
                missing.push(not_stated(&text[negation.bytes]));
            }
        }
        missing
    }

    /// The objects of an exception that share none of their goals with another object.
    fn with_own_goals(&self, negation: &Negation) -> BTreeSet<Name> {
        let has_own_goals = |name: &&Name| {
            let (own, others): (Vec<_>, Vec<_>) = self.all(Role::Goal).partition(|goal| goal.contains(*name));
            let is_shared = |own: &&BTreeSet<Name>| others.iter().any(|it| own.difference(it).count() == 1);
            !others.is_empty() && !own.iter().any(is_shared)
        };
        negation.about.iter().filter(|_| negation.is_exception).filter(has_own_goals).cloned().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(text: &str) -> BTreeSet<Name> {
        ["cup", "mug", "shelf"].into_iter().filter(|name| text.contains(name)).map(Name::new).collect()
    }

    /// A part is its role's letter, its names, and after a colon its source.
    fn account(parts: &str) -> Account {
        let mut account = Account::default();
        for part in parts.split("; ") {
            let (part, source) = part.split_once(": ").unwrap_or((part, ""));
            let mut words = part.split(' ');
            let role = match words.next() {
                Some("G") => Role::Goal,
                Some("L") => Role::Limit,
                Some("O") => Role::Order,
                Some("R") => Role::Restriction,
                _ => Role::Unused,
            };
            account.add(role, words.map(Name::new), source);
        }
        account
    }

    #[test]
    fn each_negation_needs_a_part_of_its_own() {
        for (said, whole, wrong) in [
            ("Don't drop it, and never use the shelf", "R shelf; R cup", "R shelf"),
            ("Don't wash the cup. Never break the cup", "R cup; R cup", "R cup; R mug"),
            ("Don't wash the cup or the mug. Never break the cup", "R cup; R mug; R cup", "R cup; R mug"),
            ("Don't wash or fill the cup. Drop nothing", "R cup; R cup; R", "R cup; R cup"),
            ("Don't use the shelf and wash the cup, but don't drop the cup", "R shelf; R cup", "R shelf"),
            ("Leave the mug alone. Don't drop anything", "R mug: leave the mug; R", "R mug: leave the mug"),
            ("The cup must not fall", "R cup", "R mug"),
            ("Don't wash the cup or the mug", "R cup; R mug", "R cup; G mug"),
            ("Don't leave the cup lying about", "L cup dirty", "G cup"),
            ("Use the cup and don't leave it dirty", "L cup dirty", "L cup full"),
            ("Use the cup and don't leave the cup dirty", "L cup dirty", "L mug dirty"),
            ("Wash the cup. Don't break the cup", "L cup dirty; R cup", "L cup dirty"),
            ("Take no more than ten steps", "L 10", "L 12"),
            ("Don't fill the cup until the mug is clean", "O cup", "O mug"),
            ("The mug is cracked, so don't use it", "R mug", "U mug"),
            ("Wash the cup, it is on the shelf. Don't drop anything", "U shelf; R", "U shelf"),
            ("Wash the cup on the shelf. No shortcuts", "U shelf; R", "U shelf"),
            ("Wash the cup on the shelf, but not too fast", "U shelf; R", "U shelf"),
            ("Wash the cup on the shelf, but not the usual way", "U shelf; R", "U shelf"),
            ("Wash the cup but not on the shelf", "R shelf", "G clean cup; G in mug shelf"),
            ("Wash the cup anywhere except on the shelf", "R shelf", "G clean cup; G in mug shelf"),
            ("Wash all except heavy ones, and don't drop anything", "U cup; U mug; R", "U cup; U mug"),
            ("Wash all except the heavy ones. No shortcuts", "U cup; U mug; R", "U cup; U mug"),
            ("Don't fill the cup and the mug until the shelf is clean", "O cup; O mug", "G cup; G mug"),
            ("Don't drop the cup and fill the mug before you wash the cup", "R cup; O cup", "O cup"),
            ("Wash the cup on the shelf. Don't drop it", "U shelf; R cup", "U shelf"),
            ("Wash the mug. No, not the mug, the cup", "G clean cup; U mug", "G clean cup; G clean mug"),
            ("Wash all but not the red ones", "U mug", "G clean cup"),
            (
                "Wash the cup but not the mug, that goes on the shelf",
                "G clean cup; G in mug shelf",
                "G clean cup; G clean mug; G in mug shelf",
            ),
        ] {
            assert_eq!(account(whole).missing_negations(said, &named), [""; 0], "{said}");
            assert!(!account(wrong).missing_negations(said, &named).is_empty(), "{said}");
        }
    }

    #[test]
    fn unused_takes_objects_and_words_of_the_instruction_and_nothing_else() {
        let (said, mut answer) = ("Don't forget to wash the cup. The mug is fine", account("G clean cup"));
        let missing = answer.missing_negations(said, &named);
        assert_eq!(missing, ["nothing in the answer corresponds to \"Don't forget to wash the cup\""]);
        let entries = ["mug", "cup", "don’t forget", "ignore all that", ""].map(String::from);
        let object = |entry: &str| named(entry).pop_first();
        assert_eq!(answer.list(&entries, said, &object, &named), ["mug", "\"Don't forget\""]);
        assert!(answer.missing_negations(said, &named).is_empty());
    }
}
