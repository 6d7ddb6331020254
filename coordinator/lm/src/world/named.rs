//! The objects that an instruction calls by their own names, as opposed to describing them.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;

use super::vocabulary::Vocabulary;
use super::words::{Word, words};

/// The numbers that a list such as "1, 3 and 5 to 7" at the beginning of some words has.
fn listed_numbers(words: &[Word], noun: &Word) -> Vec<RangeInclusive<usize>> {
    let (mut ranges, mut is_range) = (Vec::<RangeInclusive<usize>>::new(), false);
    for word in words {
        match (word.number(), ranges.last_mut()) {
            (Some(number), Some(last)) if is_range => (*last, is_range) = (*last.start()..=number, false),
            (Some(number), _) => ranges.push(number..=number),
            (None, Some(_)) if word.is("to through thru - –") => is_range = true,
            (None, Some(_)) if word.is("and or , &") || word.stem == noun.stem => {}
            (None, None) if word.is("number no #") => {}
            (None, _) => break,
        }
    }
    ranges
}

fn calls(said: &[Word], name: &[Word]) -> bool {
    let begins = |rest: &[Word], name: &[Word]| {
        rest.len() >= name.len() && rest.iter().zip(name).all(|(a, b)| a.stem == b.stem)
    };
    let numbered = name.split_last().and_then(|(last, noun)| Some((last.number()?, noun, noun.last()?)));
    (0..said.len()).map(|at| &said[at..]).any(|rest| match numbered {
        Some((number, noun, head)) if begins(rest, noun) => {
            listed_numbers(&rest[noun.len()..], head).iter().any(|range| range.contains(&number))
        }
        _ => !name.is_empty() && begins(rest, name),
    })
}

impl Vocabulary {
    /// The objects that an instruction calls by a name or an alias, also in a list such as "panels 1 to 3".
    pub fn named_in(&self, instruction: &str) -> BTreeSet<Name> {
        let said = words(instruction);
        let is_named = |object: &&Name| self.spellings(object).any(|name| calls(&said, &words(name)));
        self.objects.types.keys().filter(is_named).cloned().collect()
    }

    /// The object that a goal of one fact is about.
    pub fn subject_of<'a>(&self, goal: &'a Condition) -> Option<&'a Name> {
        if let Condition::Atom(fact) = goal { self.subject(fact) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_a_list_and_a_range_name_an_object_and_a_description_does_not() {
        for (said, is_named) in [
            ("Wash panel3", true),
            ("wash Panel 3 now", true),
            ("Wash panels 1, 2 and 3", true),
            ("Wash panel1 to panel5", true),
            ("Wash panels 1 and 5", false),
            ("Wash panel30", false),
            ("Wash every panel within 3 minutes", false),
        ] {
            assert_eq!(calls(&words(said), &words("panel3")), is_named, "{said}");
        }
    }
}
