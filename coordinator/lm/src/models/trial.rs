//! Tries a chat model on five sentences in a small world, to choose its profile and its time limit. The sentences are
//! model-written and model-labelled.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use lamma_pddl::ast::GroundAtom;
use lamma_pddl::{Name, Source, parse_domain};

use crate::models::spec::{Options, chat, http, prompts_of, variable};
use crate::prompting::profile::{self, Profile};
use crate::world::{Interpretation, Step, Vocabulary, WorldRequest};
use crate::{LanguageModel, LmError};

/// Each with its sub-goals in the form of [`label`]. The one without any must be refused.
const SENTENCES: [(&str, &[&str]); 5] = [
    ("Paint crate 1 green", &[]),
    ("Seal all the crates except crate 2", &["(sealed crate1)", "(sealed crate3)"]),
    ("Crate 2 is needed in the yard", &["(crate-at crate2 yard)"]),
    ("Have Bo sweep the store", &["(swept store) by bo"]),
    ("Sweep the dock, then take crate 3 to the yard", &["(swept dock)", "(crate-at crate3 yard) later"]),
];

/// How a model has done in one profile.
#[derive(Clone, Debug)]
pub struct Trial {
    /// The profile.
    pub profile: Profile,
    /// How many of the sentences it has read rightly.
    pub right: usize,
    /// How many it was given.
    pub tried: usize,
    /// The longest time that it has taken for one.
    pub slowest: Duration,
}

fn label(step: &Step) -> String {
    let robots = String::from_iter(step.robots.iter().map(|robot| format!(" by {robot}")));
    format!("{}{robots}{}", step.goal, if step.after.is_empty() { "" } else { " later" })
}

/// The trial of the profile that is set, or else of `large` and, after its first mistake, of `small`. The last is the
/// one to use. `patience` is for each sentence.
pub fn trials(options: &Options, patience: Duration) -> Result<Vec<Trial>, LmError> {
    if let Some(name) = variable(profile::VARIABLE) {
        let profile = Profile::named(Some(&name)).map_err(LmError::Configuration)?;
        return Ok(vec![trial(options, profile, patience, false)?]);
    }
    let mut all = vec![trial(options, Profile::Large, patience, true)?];
    if all[0].right < SENTENCES.len() {
        all.push(trial(options, Profile::Small, patience, false)?);
    }
    Ok(all)
}

fn trial(options: &Options, profile: Profile, patience: Duration, is_strict: bool) -> Result<Trial, LmError> {
    let domain =
        parse_domain(&Source::new("trial.pddl", include_str!("trial.pddl"))).expect("it is built in").value;
    let vocabulary = Vocabulary::new(&domain, &[], &["ada", "bo"].map(Name::new));
    let mut facts = BTreeSet::from(["ada", "bo"].map(|robot| GroundAtom::new("at", [robot, "dock"])));
    facts.extend(["crate1", "crate2", "crate3"].map(|load| GroundAtom::new("crate-at", [load, "store"])));
    // Neither the grammar nor a second try may hide a mistake.
    let alone = Options { fallback: false, repairs: 0, ..options.clone() };
    let mut model = chat(http(&alone)?, &alone, prompts_of(&alone, profile)?)?;
    let mut trial = Trial { profile, right: 0, tried: 0, slowest: Duration::ZERO };
    for (instruction, wanted) in SENTENCES {
        let request = WorldRequest {
            vocabulary: &vocabulary,
            facts: &facts,
            instruction,
            assume: false,
            deadline: patience,
        };
        let start = Instant::now();
        let is_right = match model.interpret(&request, &AtomicBool::new(false)) {
            Ok(Interpretation::Understood(meaning)) => {
                let read = BTreeSet::from_iter(meaning.steps.iter().map(label));
                meaning.forbidden.is_empty() && read == wanted.iter().map(ToString::to_string).collect()
            }
            Ok(Interpretation::Clarify(..)) => wanted.is_empty(),
            Err(LmError::Unusable { .. }) => false,
            Err(error) => return Err(error),
        };
        trial.slowest = trial.slowest.max(start.elapsed());
        trial.tried += 1;
        trial.right += usize::from(is_right);
        if is_strict && !is_right {
            break;
        }
    }
    Ok(trial)
}
