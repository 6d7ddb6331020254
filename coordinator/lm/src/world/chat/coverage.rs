//! Whether a chat model's answer accounts for each object, negation and deadline of the instruction.
//!
//! `complete` is called on each understood answer in a PDDL world, and the omissions are sent back to the
//! model. The `Account` lists what the answer does with each object. `unused` and `unclear` are the model's
//! own lists of what it has passed over.

use std::collections::BTreeSet;
use std::ops::Range;

use lamma_pddl::Name;

use super::arguments::Meant;
use super::commands::Kind;
use super::cues;
use super::prompt::Prompt;
use super::verbs::is_said;
use super::verification::Trust;
use super::wording::{Wording, objects};
use crate::text::quotations;
use crate::world::built_in::grammar::mentions::Sense;
use crate::world::built_in::grammar::modifiers::{Modifier, modifiers};
use crate::world::built_in::grammar::times::earliest_times;
use crate::world::built_in::grammar::{deadlines, is_same};
use crate::world::completeness::negations::Negation;
use crate::world::completeness::{Account, not_used};
use crate::world::dialogue::answers::{is_at_once, split};
use crate::world::dialogue::follow_up::only_names;
use crate::world::dialogue::reader::understood;
use crate::world::words::words;
use crate::world::{Meaning, WorldRequest};

/// A negation after one of these verbs states a fact, unless its clause has one of the other words.
const STATING: &str = "is are was were s has have had does did can nobody";
const RESTRICTING: &str =
    "be need want allow permit suppose must should may use touch require necessary safe ready urgent";

/// With one of these, a statement asks for something or forbids it.
const DIRECTING: &str =
    "please need want allow permit suppose must should may could would never avoid except until unless";

/// "No rush" and "I don't care which" restrict nothing.
const INDIFFERENT: &str = "matter care mind rush hurry";

/// Gives a meaning what its answer lists as `unused`, and returns what the answer leaves out, each as a sentence.
pub fn complete(
    prompt: &Prompt<'_>,
    meaning: &mut Meaning,
    mut account: Account,
    unused: &[String],
    unclear: &[String],
    trust: Trust,
) -> Vec<String> {
    let request = prompt.request;
    let named = |text: &str| request.vocabulary.objects_named(request.facts, text);
    let object =
        |entry: &str| Some(request.vocabulary.objects.types.get_key_value(&Name::new(entry))?.0.clone());
    meaning.unused = account.list(unused, request.instruction, &object, &named);
    // The unclear clauses are reported as ignored already, so they count as accounted for.
    account.list(unclear, request.instruction, &object, &named);

    account.used.extend(describing(prompt, meaning));
    // The read-back shows them like those that the model has listed.
    let reasons = if trust == Trust::Verified && is_complaint(prompt, meaning) {
        Vec::from_iter(prompt.negations.iter().map(|it| request.instruction[it.bytes.clone()].to_owned()))
    } else {
        reasons(prompt, meaning)
    };
    let new = reasons.iter().filter(|words| unused.iter().all(|it| !it.contains(words.as_str())));
    meaning.unused.extend(new.map(|words| format!("\"{words}\"")));
    account.quote(reasons);
    let kept = earliest_times(request).into_iter().filter(|time| time.is_kept(meaning));
    account.quote(Vec::from_iter(kept.map(|time| request.instruction[time.bytes].to_owned())));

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

/// The named objects by which the instruction selects those of its goals: the "bistro" of "the bistro's orders".
fn describing(prompt: &Prompt<'_>, meaning: &Meaning) -> Vec<Name> {
    let used = BTreeSet::from_iter(meaning.steps.iter().flat_map(|step| objects(&step.goal)));
    let WorldRequest { vocabulary, instruction, .. } = *prompt.request;
    // In a single clause, or as in "the tote in bay 3", a place is no goal that has been lost.
    let is_single = quotations::clauses(instruction).len() == 1;
    let is_in_conjunct = |word: &Range<usize>| {
        let earlier = prompt.mentions.iter().filter(|it| it.bytes.end <= word.start);
        earlier.rev().find(|it| it.word.is("and then , . :")).is_some_and(|it| it.word.is("and then"))
    };
    let places = prompt.names_after("from in on at by").into_iter().filter(|(word, _)| !is_in_conjunct(word));
    let places = BTreeSet::from_iter(places.flat_map(|(_, names)| names));
    let is_counted = cues::count(&prompt.mentions, instruction).is_some();
    let is_ordered = cues::order(instruction).is_some();
    let arguments = prompt.goals.commands.iter().flat_map(|(_, slots)| slots).flatten();
    let selecting = arguments.filter_map(|argument| {
        let Meant::Selected { by, objects } = &argument.meant else { return None };
        let (named, unnamed): (Vec<_>, Vec<_>) =
            objects.iter().partition(|it| prompt.named.objects.contains(*it));
        let taken = unnamed.iter().filter(|it| used.contains(**it)).count();
        // No goal can be about a customer or a colour.
        let is_in_no_goal = prompt
            .goals
            .commands
            .iter()
            .flat_map(|(it, _)| &it.slots)
            .all(|(_, param)| !prompt.goals.vocabulary.fits(by, param));
        let is_attribute = is_single || is_in_no_goal || places.contains(by) && !is_ordered;
        // A single object may have been hit by chance.
        let selects = taken > 0
            && (is_counted && is_attribute || taken == unnamed.len())
            && (objects.len() > 1 || is_attribute);
        let locates =
            (is_single || is_in_no_goal) && !prompt.is_scored && named.iter().any(|it| used.contains(it));
        ((selects || locates) && !vocabulary.robots.contains(by)).then(|| by.clone())
    });
    selecting.collect()
}

/// The negations that only tell how things are: "the owl hasn't eaten". Beside several goals, one about an object may be an
/// exception.
pub fn reasons(prompt: &Prompt<'_>, meaning: &Meaning) -> Vec<String> {
    let WorldRequest { vocabulary, instruction, .. } = *prompt.request;
    let is_reason = |negation: &Negation| {
        let (before, own) =
            (words(&instruction[..negation.bytes.start]), words(&instruction[negation.bytes.clone()]));
        let states = before.last().into_iter().chain(own.first()).any(|it| it.is(STATING));
        let restricts = own.iter().any(|it| it.is_form_of(RESTRICTING) || it.is_a("move"));
        // "The owl is not hungry" and "the goat can't eat" may speak against the work, unlike "the owl still isn't fed".
        let is_present = before.last().into_iter().chain(own.first()).any(|it| it.is("is are can does"));
        let names_work =
            prompt.wanted(meaning).any(|it| is_said(it, vocabulary, &instruction[negation.bytes.clone()]));
        let is_lack = names_work || before.iter().chain(&own).any(|it| it.is("still yet"));
        let is_objection = is_present && !is_lack && has_named_subject(prompt, negation);
        let is_about_goal = (meaning.steps.len() == 1 || names_work && negation.about.is_empty())
            && negation.about.is_disjoint(&vocabulary.robots);
        // "…, no earlier"
        let repeats_order = matches!(&own[..], [_, last] if last.is("earlier sooner"))
            && meaning.steps.iter().any(|it| !it.after.is_empty());
        repeats_order
            || negation.about.is_empty() && own.iter().any(|it| it.is(INDIFFERENT))
            || states && !restricts && !is_objection && is_about_goal
    };
    prompt
        .negations
        .iter()
        .filter(|it| is_reason(it))
        .map(|it| instruction[it.bytes.clone()].to_owned())
        .collect()
}

/// "The goat can't eat", "the owl is not hungry"
fn has_named_subject(prompt: &Prompt<'_>, negation: &Negation) -> bool {
    let before = prompt.mentions.iter().filter(|it| it.bytes.end <= negation.bytes.start);
    before.rev().take(2).take_while(|it| !it.word.is(", with")).any(|it| it.sense == Sense::Name)
}

/// Whether the instruction only names the problem that one goal solves: "I can't use the tin like this". It has no command
/// that its negations could restrict.
fn is_complaint(prompt: &Prompt<'_>, meaning: &Meaning) -> bool {
    let WorldRequest { vocabulary, instruction, .. } = *prompt.request;
    let [step] = &meaning.steps[..] else { return false };
    let commands = Wording::new(prompt).has_imperative()
        || prompt.mentions.iter().any(|it| it.word.is_form_of(DIRECTING))
        || !prompt.names_after("to into onto").is_empty()
        || prompt.wanted(meaning).any(|it| it.kind == Kind::Work && is_said(it, vocabulary, instruction));
    let own = BTreeSet::from_iter(objects(&step.goal).cloned());
    !commands && prompt.negations.iter().all(|it| it.about.is_subset(&own) && !has_named_subject(prompt, it))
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
