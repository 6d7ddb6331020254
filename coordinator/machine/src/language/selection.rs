//! A run's instruction as a selection from the world's jobs. Those with a reward stay optional unless it names them, and
//! those that the team has yet to discover join the mission when they are found.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use lamma_lm::LanguageModel;
use lamma_lm::world::{Meaning, Undiscovered, Vocabulary};
use lamma_pddl::ast::{Condition, GroundAtom};
use lamma_pddl::{Formula, Name, TaskConstraints};
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::MissionSpec;

use super::interpreted::{Candidate, Interpreted};
use super::world::{interpret_as, understanding};

const FOUND_LATER: &str = " Undiscovered jobs are done when they are found.";
const OPTIONAL: &str = " Jobs with a reward are optional unless you name them.";

/// What a world says about its jobs.
pub struct Listing<'a> {
    /// The finder of each hidden job.
    pub found_by: &'a BTreeMap<GroundAtom, GroundAtom>,
    /// The problem's preferences, if they are the rewards of jobs.
    pub rewards: Option<&'a TaskConstraints>,
}

type Preferences = BTreeMap<Condition, Vec<(Name, Formula)>>;

impl Listing<'_> {
    fn preferences(&self) -> Preferences {
        let mut all = Preferences::new();
        let formulas = self.rewards.iter().flat_map(|it| &it.formulas);
        for (variables, name, formula) in formulas.flat_map(Formula::preferences) {
            if let Some(goal) = formula.as_goal().filter(|_| variables.is_empty()) {
                all.entry(goal).or_default().push((name.clone(), formula.clone()));
            }
        }
        all
    }

    /// Reads an instruction as [`interpret`](super::world::interpret) does.
    pub fn interpret(
        &self,
        model: &mut dyn LanguageModel,
        vocabulary: Vocabulary,
        facts: &BTreeSet<GroundAtom>,
        instruction: &Instruction,
        cancel: &AtomicBool,
    ) -> Interpreted {
        let preferences = self.preferences();
        let is_plain = preferences.is_empty() && self.found_by.is_empty();
        let named = if is_plain { BTreeSet::new() } else { vocabulary.named_in(&instruction.text) };
        let undiscovered = Undiscovered::new(&vocabulary, self.found_by, &named);
        let (vocabulary, facts) = undiscovered.veil(vocabulary, facts);
        let candidate = |mut meaning: Meaning| {
            let finders = undiscovered.complete(&mut meaning)?;
            let mut read_back = lamma_lm::read_back(&meaning, &vocabulary, &facts);
            if undiscovered.are_selected(&meaning) {
                read_back += FOUND_LATER;
            }
            undiscovered.unveil(&mut meaning);
            let is_required = |goal: &Condition| {
                finders.contains(goal) || vocabulary.subject_of(goal).is_some_and(|it| named.contains(it))
            };
            let (unused, optional) =
                (meaning.unused.clone(), optional_goals(&meaning, &preferences, is_required));
            if !optional.is_empty() {
                read_back += OPTIONAL;
            }
            let mission = with_optional(understanding(meaning), &optional, &preferences);
            Ok(Candidate::new(read_back, mission, &unused))
        };
        interpret_as(model, &vocabulary, &facts, instruction, cancel, &candidate)
    }
}

/// A job that has a time of its own in the instruction, or that other work follows, is required too.
fn optional_goals(
    meaning: &Meaning,
    preferences: &Preferences,
    is_required: impl Fn(&Condition) -> bool,
) -> BTreeSet<Condition> {
    let awaited = BTreeSet::from_iter(meaning.steps.iter().flat_map(|step| &step.after).copied());
    let (mut optional, mut required) = (BTreeSet::new(), BTreeSet::new());
    for (at, step) in meaning.steps.iter().enumerate().filter(|(_, it)| preferences.contains_key(&it.goal)) {
        let is_bound = awaited.contains(&at) || step.deadline.is_some() || !step.lasting;
        if is_bound || is_required(&step.goal) { &mut required } else { &mut optional }
            .insert(step.goal.clone());
    }
    &optional - &required
}

fn with_optional(
    mut mission: MissionSpec,
    optional: &BTreeSet<Condition>,
    preferences: &Preferences,
) -> MissionSpec {
    mission.goal.groups.retain(|group| !optional.contains(&group.joint));
    mission.preferences = optional.iter().flat_map(|goal| &preferences[goal]).cloned().collect();
    mission
}
