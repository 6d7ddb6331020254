//! A household's mission in English, generated from its goals.

use std::collections::BTreeSet;

use lamma_domains::condition::condition;
use lamma_domains::world::WorldSetup;
use lamma_lm::{Decomposition, Instrument, Subtask};
use lamma_planning::mission::bans::{Ban, in_words};
use lamma_planning::mission::same_robot::is_open;
use lamma_planning::mission::understand::MissionSpec;

use super::grounding::bans;

/// The read-back, and the bans that it gives as an instrument. `mission` is what `decomposition` was grounded to, with a
/// sub-goal for each sub-task.
pub(super) fn read_back(
    world: &WorldSetup,
    decomposition: &Decomposition,
    mission: &MissionSpec,
    instruments: &[Instrument],
) -> (String, Vec<Ban>) {
    // The instruments of all readings of a question come together.
    let is_enforced =
        |instrument: &&Instrument| instrument.bans.iter().all(|ban| decomposition.bans.contains(ban));
    let mut unnamed = Vec::from_iter(instruments.iter().filter(is_enforced));
    let mut implied = Vec::new();
    let facts = Vec::from_iter(decomposition.subtasks.iter().map(|subtask| {
        let goal = condition(&subtask.goal, world).unwrap_or_default();
        Vec::from_iter(goal.facts().map(|fact| fact.text.as_str())).join(" and ")
    }));
    let mut sentences = Vec::new();
    for (at, (subgoal, own)) in mission.subgoals.iter().zip(&facts).enumerate() {
        let order = match subgoal.after[..] {
            [] => String::new(),
            [earlier] if earlier + 1 == at => "then ".to_owned(),
            _ => {
                let earlier = Vec::from_iter(subgoal.after.iter().map(|&earlier| facts[earlier].as_str()));
                format!("once {}, ", earlier.join(" and "))
            }
        };
        let who = match &subgoal.meant_for[..] {
            [] if is_open(subgoal) => "have the same robot ".to_owned(),
            [] => String::new(),
            robots => format!("have {} ", robots.join(" and ")),
        };
        let used = Vec::from_iter(unnamed.extract_if(.., |it| serves(it, &decomposition.subtasks[at])));
        implied.extend(used.iter().flat_map(|it| &it.bans).flat_map(|ban| bans(world, ban)));
        sentences.push(format!("{order}{who}make sure that {own}{}", using(&used)));
    }
    let stated = Vec::from_iter(mission.bans.iter().filter(|ban| !implied.contains(ban)).cloned());
    sentences.extend(in_words(&stated, &world.domain));
    (Vec::from_iter(sentences.iter().map(|sentence| as_sentence(sentence))).join(" "), implied)
}

fn serves(instrument: &Instrument, subtask: &Subtask) -> bool {
    subtask.goal.iter().any(|entry| instrument.serves(entry))
}

/// ", using the microwave"
fn using(instruments: &[&Instrument]) -> String {
    let names = BTreeSet::from_iter(instruments.iter().map(|instrument| instrument.in_words()));
    if names.is_empty() { String::new() } else { format!(", using {}", Vec::from_iter(names).join(" and ")) }
}

fn as_sentence(text: &str) -> String {
    let mut characters = text.chars();
    let first = characters.next().map(|first| first.to_ascii_uppercase());
    first.into_iter().chain(characters).chain(['.']).collect()
}
