//! Whether a chat model's answer accounts for each object and each negation of the instruction.

use std::collections::BTreeSet;

use lamma_pddl::Name;

use crate::completeness::{Account, not_used};
use crate::world::dialogue::answers::{is_at_once, split};
use crate::world::dialogue::follow_up::only_names;
use crate::world::dialogue::reader::understood;
use crate::world::{Meaning, Step, WorldRequest};

/// The words of a PDDL text, among which are its objects.
pub fn names_in(pddl: &str) -> impl Iterator<Item = Name> {
    pddl.split(['(', ')', ' ', '\n']).filter(|word| !word.is_empty()).map(Name::new)
}

/// Gives a meaning what its answer lists as `unused`, and returns what the answer leaves out, each as a sentence.
pub fn complete(
    request: &WorldRequest<'_>,
    meaning: &mut Meaning,
    mut account: Account,
    unused: &[String],
    unclear: &[String],
) -> Vec<String> {
    for step in &meaning.steps {
        account.goals.push(names_in(&step.goal.to_string()).collect());
        account.used.extend(step.robots.iter().cloned());
        account.is_ordered |= !step.after.is_empty();
    }
    account.used.extend(account.goals.concat());
    let named = |text: &str| request.vocabulary.objects_named(request.facts, text);
    let object =
        |entry: &str| Some(request.vocabulary.objects.types.get_key_value(&Name::new(entry))?.0.clone());
    meaning.unused = account.list(unused, request.instruction, &object, &named);
    // These are reported as ignored already.
    account.list(unclear, request.instruction, &object, &named);

    let (texts, mut found) = (texts_in_force(request), Vec::new());
    for (at, &text) in texts.iter().enumerate() {
        for name in named(text).into_iter().filter(|name| !account.has(name)) {
            if !texts[at + 1..].iter().any(|later| may_replace(request, later, &name)) {
                found.push(not_used(name));
            }
        }
        found.extend(account.missing_negations(text, &named));
    }
    // The grammar has accounted for every word of a reading that it is sure of, so it can vouch for the same one.
    let is_vouched =
        || matches!(texts[..], [text] if understood(request, text).is_some_and(|own| agrees(meaning, &own)));
    if found.is_empty() || is_vouched() { Vec::new() } else { found }
}

/// Whether an answer has the goals of the grammar's reading, and is at least as strict.
fn agrees(answer: &Meaning, own: &Meaning) -> bool {
    let goals = |step: &Step| BTreeSet::from_iter(step.goal.conjuncts().into_iter().map(ToString::to_string));
    let all_goals = |meaning: &Meaning| BTreeSet::from_iter(meaning.steps.iter().flat_map(goals));
    let is_as_strict = |step: &Step, own: &Step| {
        let keeps_robots = !step.robots.is_empty() && step.robots.iter().all(|it| own.robots.contains(it));
        (own.robots.is_empty() || keeps_robots)
            && (own.after.is_empty() || !step.after.is_empty())
            && own.deadline.is_none_or(|due| step.deadline.is_some_and(|it| it <= due))
    };
    let is_kept = |own: &Step| {
        let mut same = answer.steps.iter().filter(|step| !goals(step).is_disjoint(&goals(own)));
        same.all(|step| is_as_strict(step, own))
    };
    all_goals(answer) == all_goals(own)
        && own.steps.iter().all(is_kept)
        && own
            .forbidden
            .iter()
            .all(|ban| answer.forbidden.iter().any(|it| (&it.action, &it.args) == (&ban.action, &ban.args)))
        && own.invariants.iter().all(|it| answer.invariants.contains(it))
}

/// The instruction and the user's answers about it, from the last of these that is a new instruction.
fn texts_in_force<'a>(request: &WorldRequest<'a>) -> Vec<&'a str> {
    let (instruction, answers) = split(request.instruction);
    match answers.iter().rposition(|answer| understood(request, answer).is_some()) {
        Some(at) => answers[at..].to_vec(),
        None => [vec![instruction], answers].concat(),
    }
}

/// Whether the user's answer may take back an object. Names alone replace only their like, and "now" nothing.
fn may_replace(request: &WorldRequest<'_>, answer: &str, object: &Name) -> bool {
    let types = &request.vocabulary.objects.types;
    match only_names(request, answer) {
        Some(names) => names.iter().any(|name| types.get(name) == types.get(object)),
        None => !is_at_once(answer),
    }
}
