//! Whether a chat model's answer accounts for each object, negation and deadline of the instruction.
//!
//! `complete` is called on each understood answer in a PDDL world, and the omissions are sent back to the
//! model. The `Account` lists what the answer does with each object. `unused` and `unclear` are the model's
//! own lists of what it has passed over.

use lamma_pddl::Name;

use super::prompt::Prompt;
use crate::world::completeness::{Account, not_used};
use crate::world::dialogue::answers::{is_at_once, split};
use crate::world::dialogue::follow_up::only_names;
use crate::world::dialogue::reader::understood;
use crate::world::grammar::modifiers::{Modifier, modifiers};
use crate::world::grammar::{deadlines, is_same};
use crate::world::{Meaning, WorldRequest};

/// Gives a meaning what its answer lists as `unused`, and returns what the answer leaves out, each as a sentence.
pub fn complete(
    prompt: &Prompt<'_>,
    meaning: &mut Meaning,
    mut account: Account,
    unused: &[String],
    unclear: &[String],
) -> Vec<String> {
    let request = prompt.request;
    let named = |text: &str| request.vocabulary.objects_named(request.facts, text);
    let object =
        |entry: &str| Some(request.vocabulary.objects.types.get_key_value(&Name::new(entry))?.0.clone());
    meaning.unused = account.list(unused, request.instruction, &object, &named);
    // The unclear clauses are reported as ignored already, so they count as accounted for.
    account.list(unclear, request.instruction, &object, &named);

    let (texts, mut found) = (texts_in_force(request), Vec::new());
    for (at, &text) in texts.iter().enumerate() {
        let is_kept = |name: &&Name| !texts[at + 1..].iter().any(|later| may_replace(request, later, name));
        found.extend(named(&without_counts(text)).difference(&account.used).filter(is_kept).map(not_used));
    }
    // If the grammar, which accounts for every word, reads the same mission, a name that the answer lacks
    // only describes something.
    let is_grammars = |text: &str| {
        // The extent (repetitions and stays) is added later, so it is left out of the comparison.
        understood(request, text)
            .is_some_and(|own| is_same(meaning, &Meaning { extent: meaning.extent, ..own }))
    };
    if !found.is_empty() && !prompt.is_scored && matches!(texts[..], [text] if is_grammars(text)) {
        found.clear();
    }
    for text in texts {
        let due = deadlines(&WorldRequest { instruction: text, ..*request });
        found.extend(account.missing_deadlines(text, &due));
        found.extend(account.missing_negations(text, &named));
    }
    found
}

/// The text without its counts of repetitions: "keg 2 three times" names no third keg.
fn without_counts(text: &str) -> String {
    let mut rest = text.to_owned();
    for said in modifiers(text).into_iter().rev().filter(|said| matches!(said.modifier, Modifier::Times(_))) {
        rest.replace_range(said.bytes, "");
    }
    rest
}

/// The instruction and the user's answers about it, from the last of these that is a new instruction.
pub fn texts_in_force<'a>(request: &WorldRequest<'a>) -> Vec<&'a str> {
    let (instruction, answers) = split(request.instruction);
    match answers.iter().rposition(|answer| understood(request, answer).is_some()) {
        Some(at) => answers[at..].to_vec(),
        None => [vec![instruction], answers].concat(),
    }
}

/// Whether the user's answer may take back an object. An answer of names alone replaces only objects of the
/// same types, and "now" replaces nothing.
fn may_replace(request: &WorldRequest<'_>, answer: &str, object: &Name) -> bool {
    let types = &request.vocabulary.objects.types;
    match only_names(request, answer) {
        Some(names) => names.iter().any(|name| types.get(name) == types.get(object)),
        None => !is_at_once(answer),
    }
}
