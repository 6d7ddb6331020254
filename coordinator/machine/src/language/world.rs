//! Turns an instruction into a mission in any PDDL world: asks `lamma_lm`, and converts between its `Meaning` and the
//! coordinator's `MissionSpec`. The household has a reader of its own.
//!
//! A *reading* is one mission that the instruction may mean, and a *read-back* states a mission in English.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_lm::world::{Interpretation, Meaning, Vocabulary, WorldRequest};
use lamma_lm::{Clarification, Heard, LanguageModel};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planning::mission::bans::{Ban, deadlines};
use lamma_planning::mission::constraints::MissionConstraint;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::{GoalGroup, GoalItem, MissionSpec, ScoreGoal, Subgoal, Understood};

use super::interpreted::{Candidate, Interpreted};

/// Reads an instruction with a chat model or, if the model is the built-in one, with the grammar.
pub fn interpret(
    model: &mut dyn LanguageModel,
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    instruction: &Instruction,
    cancel: &AtomicBool,
) -> Interpreted {
    interpret_as(model, vocabulary, facts, instruction, cancel, &|it| Ok(candidate(it, vocabulary, facts)))
}

/// Makes a mission of a meaning, or a question if it cannot be carried out.
type Conversion<'a> = &'a dyn Fn(Meaning) -> Result<Candidate, String>;

pub(super) fn interpret_as(
    model: &mut dyn LanguageModel,
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
    instruction: &Instruction,
    cancel: &AtomicBool,
    convert: Conversion<'_>,
) -> Interpreted {
    let Instruction { text, assume, deadline } = instruction;
    let request = WorldRequest { vocabulary, facts, instruction: text, assume: *assume, deadline: *deadline };
    match model.interpret(&request, cancel) {
        Ok(interpretation) => Interpreted {
            stand_in: model.stand_in(),
            is_parsed: model.name() == "offline" && is_parsed(&interpretation, &request),
            ..converted(interpretation.extended(&request), convert)
        },
        Err(error) => Understood::from(error).into(),
    }
}

/// Whether the built-in model's reading is the grammar's own. It may be a proposal that was assumed, or depend on where
/// an answer was put into the instruction.
fn is_parsed(interpretation: &Interpretation, request: &WorldRequest<'_>) -> bool {
    let Interpretation::Understood(meaning) = interpretation else { return false };
    let (instruction, answers) = lamma_lm::split(request.instruction);
    if answers.is_empty() && !request.assume {
        return true;
    }
    let instruction = answers.last().copied().unwrap_or(instruction);
    let alone = lamma_lm::read(&WorldRequest { instruction, assume: false, ..*request });
    matches!(alone, Heard::Sure(own) if own == *meaning)
}

pub(super) fn interpreted(
    interpretation: Interpretation,
    vocabulary: &Vocabulary,
    facts: &BTreeSet<GroundAtom>,
) -> Interpreted {
    converted(interpretation, &|meaning| Ok(candidate(meaning, vocabulary, facts)))
}

fn candidate(mut meaning: Meaning, vocabulary: &Vocabulary, facts: &BTreeSet<GroundAtom>) -> Candidate {
    let (read_back, unused) =
        (lamma_lm::read_back(&meaning, vocabulary, facts), std::mem::take(&mut meaning.unused));
    Candidate::new(read_back, understanding(meaning), &unused)
}

fn converted(interpretation: Interpretation, convert: Conversion<'_>) -> Interpreted {
    match interpretation {
        Interpretation::Understood(meaning) => match convert(meaning) {
            Ok(candidate) => Interpreted::sure(candidate),
            Err(question) => {
                Interpreted::asking(Clarification { question, ..Clarification::default() }, Vec::new())
            }
        },
        Interpretation::Clarify(question, readings) => {
            Interpreted::asking(question, readings.into_iter().filter_map(|it| convert(it).ok()).collect())
        }
    }
}

/// The reverse of [`understanding`], without the user's words. Of the assumptions, only those stay that keep a failed
/// search from being a proof.
pub(super) fn meaning_of(mission: &MissionSpec) -> Meaning {
    let mut meaning = Meaning::default();
    meaning.assumptions.extend(mission.assumptions.iter().filter(|note| note.narrows()).cloned());
    meaning.extent = mission.extent;
    let deadlines = deadlines(&mission.bans);
    for subgoal in &mission.subgoals {
        let mut step = lamma_lm::step(subgoal.goal.clone());
        step.after.clone_from(&subgoal.after);
        step.lasting = subgoal.lasting;
        step.robots = subgoal.meant_for.iter().map(Name::new).collect();
        step.deadline = deadlines.iter().find(|(_, goal)| *goal == subgoal.goal).map(|(time, _)| *time);
        let mut earliest = mission.bans.iter().filter_map(Ban::earliest);
        step.earliest = earliest.find(|(_, goal)| **goal == subgoal.goal).map(|(time, _)| time);
        meaning.steps.push(step);
    }
    meaning.invariants.extend(mission.bans.iter().filter_map(Ban::invariant).cloned());
    for ban in mission.bans.iter().filter_map(Ban::action) {
        let args = ban.pattern().into_iter().map(|arg| arg.map(Name::new)).collect();
        meaning.forbidden.push(lamma_lm::world::Forbidden::new(Name::new(&ban.skill), args));
    }
    meaning
}

pub(super) fn understanding(meaning: Meaning) -> MissionSpec {
    let (mut subgoals, mut groups) = (Vec::new(), Vec::new());
    for (number, step) in (1..).zip(&meaning.steps) {
        let robots: Vec<String> = step.robots.iter().map(Name::to_string).collect();
        let shares_clause = meaning.steps.iter().filter(|other| other.text == step.text).nth(1).is_some();
        if step.lasting {
            let item = GoalItem { text: step.goal.to_string(), condition: step.goal.clone() };
            groups.push(GoalGroup { items: vec![item], joint: step.goal.clone() });
        }
        subgoals.push(Subgoal {
            id: format!("s{number}"),
            text: if shares_clause { format!("{}: {}", step.text, step.goal) } else { step.text.clone() },
            goal: step.goal.clone(),
            after: step.after.clone(),
            lasting: step.lasting,
            advice: if robots.is_empty() {
                step.allocated.iter().map(Name::to_string).collect()
            } else {
                robots.clone()
            },
            meant_for: robots,
            words: Vec::new(),
            final_place: None,
        });
    }
    let deadlines = meaning
        .steps
        .iter()
        .filter_map(|step| Some(MissionConstraint::Within { time: step.deadline?, goal: step.goal.clone() }));
    let earliest = meaning.steps.iter().filter_map(|step| {
        Some(MissionConstraint::NotBefore { time: step.earliest?, goal: step.goal.clone() })
    });
    let constraints = deadlines
        .chain(earliest)
        .chain(meaning.invariants.iter().cloned().map(|condition| MissionConstraint::Always { condition }));
    let forbidden = meaning.forbidden.iter().map(|ban| Ban::matching(ban.action.as_str(), &ban.args));
    let bans = forbidden.chain(constraints.map(Ban::from)).collect();
    MissionSpec {
        subgoals,
        goal: ScoreGoal { groups },
        assumptions: meaning.assumptions,
        bans,
        preferences: Vec::new(),
        extent: meaning.extent,
    }
}
