//! Other verbs for a command. A small model repeats the person's verb, and an action may have a name such as `uvCycle`.

use std::collections::BTreeSet;

use lamma_pddl::Name;

use super::commands::{Command, Kind};
use crate::world::Vocabulary;
use crate::world::words::{Word, words};

/// So many letters of a word may abbreviate it: "calib".
const SHORTEST_ABBREVIATION: usize = 5;

/// The world's words for a command, each with false if the command undoes what the word says.
fn own_words(command: &Command, vocabulary: &Vocabulary) -> Vec<(Word, bool)> {
    let comment = |name: &Name| words(vocabulary.comments.get(name).map_or("", String::as_str));
    let predicate = &command.atom.predicate;
    // With a negation, a comment's participle says the opposite.
    let described = Some(comment(predicate))
        .filter(|all| command.status().is_none() && !all.iter().any(|it| it.is_a("negation")));
    let participles = described.into_iter().flatten().filter(Word::is_past_participle);
    let name = words(&command.result());
    let is_plain = !name.iter().any(|it| it.is_a("negation"));
    let last = name.into_iter().rfind(|it| is_plain && !it.is_a("function") && !it.is_a("particle"));
    let states = last.into_iter().chain(participles).map(|word| (word, command.value));
    let verb = Some(words(&command.verb)).filter(|all| all.len() == 1).into_iter().flatten();
    verb.map(|word| (word, true)).chain(states).collect()
}

fn means(said: &Word, own: &[(Word, bool)]) -> bool {
    own.iter().any(|(word, sign)| {
        let is_abbreviated = word.text.len() >= SHORTEST_ABBREVIATION && said.text.starts_with(&word.text);
        said.agreement(word) == Some(*sign) || *sign && is_abbreviated
    })
}

/// What the infinitive of a word may be. A wrong one does no harm, since no model writes it.
fn infinitives(word: &Word) -> Vec<String> {
    let root =
        word.text.strip_suffix("ed").or(word.text.strip_suffix("ing")).filter(|_| word.is_participle());
    match root {
        Some(root) if root.len() > word.stem.len() => vec![root.to_owned(), word.stem.clone()],
        Some(root) => vec![root.to_owned(), format!("{root}e")],
        None => vec![word.text.clone()],
    }
}

/// Gives each command the words of the instruction that mean it, unless they mean another one for the same objects too.
pub fn add_synonyms(commands: &mut [Command], vocabulary: &Vocabulary, instruction: &str) {
    let said = Vec::from_iter(
        words(instruction).into_iter().filter(|it| !it.is_a("function") && !it.is_a("particle")),
    );
    let verbs = |command: &Command| match command.kind {
        Kind::Travel => BTreeSet::from([command.verb.replacen("send", "move", 1)]),
        Kind::Transport => BTreeSet::new(),
        _ => {
            let own = own_words(command, vocabulary);
            // The state shows the predicate, which a model may take for a command.
            let predicate = command.atom.predicate.to_string();
            let is_usable = command.kind == Kind::Work
                && command.value
                && command.status().is_none()
                && !predicate.starts_with(&command.verb);
            said.iter()
                .filter(|word| means(word, &own))
                .flat_map(infinitives)
                .chain(is_usable.then_some(predicate))
                .collect()
        }
    };
    let all = Vec::from_iter(commands.iter().map(verbs));
    for (at, own) in all.iter().enumerate() {
        let is_taken = |verb: &&String| {
            let mut others = commands.iter().zip(&all).enumerate();
            others.any(|(other, (command, verbs))| {
                (command.verb == **verb || other != at && verbs.contains(*verb))
                    && command.overlaps(&commands[at], vocabulary)
            })
        };
        commands[at].synonyms = own.iter().filter(|verb| !is_taken(verb)).cloned().collect();
    }
}

/// Whether a text has a word for a command.
pub fn is_said(command: &Command, vocabulary: &Vocabulary, text: &str) -> bool {
    let (own, verb) = (own_words(command, vocabulary), words(&command.verb));
    words(text).iter().any(|word| means(word, &own) || verb.first().is_some_and(|it| it.stem == word.stem))
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::TypedName;
    use lamma_pddl::{Source, parse_domain};

    use super::super::commands::commands;
    use super::*;

    #[test]
    fn a_verb_comes_from_a_predicate_or_its_comment_and_never_from_the_opposite() {
        let text = "(define (domain d) (:types tug boat)
            (:predicates (dirty ?b - boat)
              (ok ?b - boat) ; it has been inspected
            )
            (:action hose :parameters (?t - tug ?b - boat) :effect (not (dirty ?b)))
            (:action qa :parameters (?t - tug ?b - boat) :effect (ok ?b)))";
        let domain = parse_domain(&Source::new("d", text)).unwrap().value;
        let vocabulary = Vocabulary::new(&domain, &[TypedName::new("b1", "boat")], &[]).with_comments(text);
        let mut all = commands(&vocabulary);
        add_synonyms(&mut all, &vocabulary, "Wash the filthy boat and examine it");
        assert_eq!(Vec::from_iter(all.iter().map(|it| it.synonyms.join(" "))), ["wash", "examine ok"]);
    }
}
