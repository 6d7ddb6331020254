//! Which missions wait for an earlier instruction that has not been read.
//!
//! What an unread instruction contradicts is not known, so later instructions wait. A PDDL goal needs no model and may
//! overtake an instruction that a slow model is reading, unless the instruction's words show that their order matters.
//! Admission fills an `Unread` as it goes through a standing team's missions in order.

use std::collections::BTreeSet;

use lamma_lm::Turn;

use crate::api::Objective;

/// A name may be written as so many words: `tote_a1` as "tote A 1".
const MOST_WORDS_OF_A_NAME: usize = 3;

/// What the words of an instruction show before it is read.
#[derive(Clone, Debug)]
pub(crate) enum Preview {
    /// It sets a standing rule, which may bind any later mission.
    Rule,
    /// Its runs of words, [`squashed`], among which are the names that it uses.
    Names(BTreeSet<String>),
}

fn squashed(name: &str) -> String {
    name.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "")
}

impl Preview {
    pub fn of(text: &str) -> Preview {
        if Turn::of(text).rule.is_some() {
            return Preview::Rule;
        }
        let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
        let words = Vec::from_iter(words.map(squashed));
        let runs = (1..=MOST_WORDS_OF_A_NAME).flat_map(|length| words.windows(length));
        Preview::Names(runs.map(<[String]>::concat).collect())
    }
}

/// The unread instructions so far, in the order of admission.
#[derive(Default)]
pub(super) struct Unread<'a> {
    holds_instructions: bool,
    holds_goals: bool,
    names: BTreeSet<&'a str>,
}

impl<'a> Unread<'a> {
    /// Adds an unread instruction. Nothing overtakes an instruction without a preview, whose model is expected to
    /// answer at once.
    pub fn add(&mut self, preview: Option<&'a Preview>) {
        self.holds_instructions = true;
        match preview {
            Some(Preview::Names(names)) => self.names.extend(names.iter().map(String::as_str)),
            Some(Preview::Rule) | None => self.holds_goals = true,
        }
    }

    /// Whether a mission has to wait. `variables` are the state variables that its goal prescribes.
    pub(crate) fn holds(&self, objective: &Objective, variables: &BTreeSet<String>) -> bool {
        if !matches!(objective, Objective::Goal(_)) || self.names.is_empty() {
            return self.holds_instructions;
        }
        // A variable's name begins with the things that it is about, as in "tote1 (tote-at, carries)".
        let mut things =
            variables.iter().flat_map(|name| name.split(' ').take_while(|it| !it.starts_with('(')));
        self.holds_goals || things.any(|thing| self.names.contains(squashed(thing).as_str()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_goal_passes_an_instruction_that_is_no_rule_and_does_not_name_its_thing() {
        let variables = ["(tote-at tote_1 bay3)", "tote_1 (tote-at, carries)"].map(String::from).into();
        let [goal, instruction] = [Objective::Goal, Objective::Instruction].map(|kind| kind(String::new()));
        assert!(!Unread::default().holds(&instruction, &variables));
        for (text, is_held) in [
            (Some("Bringe tote_12 nach bay3"), false),
            (Some("Bringe Tote 1 nach bay4"), true),
            (Some("From now on nobody enter bay 3"), true),
            (None, true),
        ] {
            let (preview, mut unread) = (text.map(Preview::of), Unread::default());
            unread.add(preview.as_ref());
            assert_eq!(unread.holds(&goal, &variables), is_held, "{text:?}");
            assert!(unread.holds(&instruction, &variables));
        }
    }
}
