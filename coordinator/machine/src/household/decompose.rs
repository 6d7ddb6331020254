//! The Precondition Identifier: from a language model's reading to sub-goals in PDDL.
//!
//! The model is told what the scene is like now, and its answer is grounded in that scene; nothing it says
//! becomes a fact of the world.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_domains::condition::condition as goal;
use lamma_domains::view::views;
use lamma_domains::world::WorldSetup;
use lamma_lm::Note;
use lamma_lm::{
    Answer, Assumption, Clarification, Constraints, Decomposition, HouseholdRequest, LanguageModel, LmError,
    Request, RobotView, Script, ScriptRequest, completions, doubts, named_robots, split, with_common_sense,
};
use lamma_pddl::ast::GroundAtom;
use lamma_planner::Interpreter;

use super::fixtures::fixtures;
pub use super::grounding::{given, ground, score_goal};
use super::implied_order::add_implied_order;
use super::needs::TeamPlanner;
use super::placements;
use super::read_back::read_back;
use super::restrictions::{further_bans, keep_states};
use super::rinsing::with_rinsing;
use super::switches::with_paired_switches;
use super::unseen::Knowledge;
use super::worktops::with_worktops;
use crate::baselines::written::{NotWritten, WriteInput};
use crate::language::confirmation::CONFIRMATION;
use crate::language::interpreted::{Candidate, Interpreted};
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_planning::plan::team_plan::world_state;

/// Asks the model and grounds its answer in the scene. Markers among the facts say which are unknown.
/// A mission that `is_tidy` also has its items worked on in a fit place.
pub fn interpret_in_household(
    model: &mut dyn LanguageModel,
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    instruction: &Instruction,
    is_tidy: bool,
    cancel: &AtomicBool,
) -> Interpreted {
    let knowledge = Knowledge::of(facts);
    let alternatives = knowledge.alternatives(world, &instruction.text);
    let scene = |facts| Scene {
        world,
        facts,
        is_known: knowledge.is_complete(),
        adds_stages: is_tidy && knowledge.is_complete(),
    };
    if model.name() != "offline" {
        let mut request = request(world, &knowledge.known(), instruction);
        knowledge.label(&mut request.objects);
        let interpreted = read(model, scene(&knowledge.believed), request, instruction, cancel);
        return Interpreted { stand_in: model.stand_in(), ..interpreted };
    }
    // The built-in model takes every place for certain, so its reading must be the same wherever the unseen items are.
    let mut read_in =
        |facts| read(model, scene(facts), request(world, facts, instruction), instruction, cancel);
    let mut likeliest = read_in(&knowledge.believed);
    if alternatives.iter().all(|facts| means_the_same(&likeliest, &read_in(facts))) {
        return likeliest;
    }
    if let (Understood::Yes(mission), true) = (&mut likeliest.understood, instruction.assume) {
        mission.assumptions.push(Note::remark("items not seen yet are in their most likely locations"));
        return likeliest;
    }
    let question = "That depends on the locations of items that nobody has seen yet. Which items \
         do you mean? Please name them.";
    Interpreted::asking(Clarification { question: question.into(), ..Clarification::default() }, Vec::new())
}

/// Whether both are the same mission, or offer the same ones.
fn means_the_same(one: &Interpreted, other: &Interpreted) -> bool {
    match (&one.understood, &other.understood) {
        (Understood::Yes(one), Understood::Yes(other)) => one.asks_the_same(other),
        (Understood::Yes(_), _) | (_, Understood::Yes(_)) => false,
        _ => {
            let mut pairs = one.candidates.iter().zip(&other.candidates);
            one.candidates.len() == other.candidates.len()
                && pairs.all(|(one, other)| one.mission.asks_the_same(&other.mission))
        }
    }
}

/// What a reading is grounded in.
#[derive(Clone, Copy)]
struct Scene<'a> {
    world: &'a WorldSetup,
    facts: &'a BTreeSet<GroundAtom>,
    /// Whether every item has been seen, so that no place among the facts is only assumed.
    is_known: bool,
    /// Whether sub-tasks are added that a careful person would take for granted.
    adds_stages: bool,
}

fn read(
    model: &mut dyn LanguageModel,
    scene: Scene<'_>,
    mut request: Request,
    instruction: &Instruction,
    cancel: &AtomicBool,
) -> Interpreted {
    let Scene { world, facts, .. } = scene;
    let (said, answers) = split(&instruction.text);
    if let Some(last) = answers.last().filter(|_| model.name() == "offline") {
        let completed = completed(model, &request, cancel);
        let rivals = distinct_missions(scene, &completed);
        if rivals.len() > 1 && !instruction.assume {
            let question = format!("Where does \"{last}\" belong?");
            return Interpreted::asking(Clarification { question, ..Clarification::default() }, rivals);
        }
        request.instruction = completed.first().map_or(said, |(best, _)| &best.instruction).to_owned();
    }
    let (constraints, fixtures) = (Constraints::of(&request), fixtures(world));
    let planner = TeamPlanner { world, facts, cancel };
    let asked = HouseholdRequest {
        request: &request,
        constraints: &constraints,
        fixtures: &fixtures,
        planner: Some(&planner),
    };
    let answer = model.decompose(&asked, cancel);
    // A chat model may have read the deadline that the grammar could not.
    let read = answer.as_ref().ok().and_then(|answer| Some(&answer.readings().first()?.restrictions));
    let has_deadline = read.is_some_and(|it| !it.deadlines.is_empty() || it.deadline != constraints.deadline);
    let unread = read.map_or(&constraints.unread_deadline, |it| &it.unread_deadline);
    if let Some(gap) = unread.clone().filter(|_| !instruction.assume && !has_deadline) {
        let question = format!("I cannot act on {gap}. Within how many steps should the whole task be done?");
        let question = Clarification { question, not_understood: vec![gap], ..Clarification::default() };
        return Interpreted::asking(question, Vec::new());
    }
    let answer = match answer {
        Ok(answer) => answer,
        Err(error) => return Understood::from(error).into(),
    };
    let candidate = |reading: &Decomposition| candidate(scene, &request, reading);
    let mut decomposition = match answer {
        Answer::Understood(decomposition) => decomposition,
        Answer::Clarify(question) => {
            let fitting = question.readings.iter().filter_map(|reading| candidate(reading).ok());
            let candidates = fitting.filter(|it| !it.mission.subgoals.is_empty()).collect();
            return Interpreted::asking(question, candidates);
        }
    };
    if instruction.assume {
        drop_unfit(world, &mut decomposition);
    }
    // Who hints wants something changed, so a guess whose goals hold already is wrong.
    let is_hint = |note: &Note| note.kind == Some(Assumption::Hint);
    let is_guess = decomposition.provenance.is_inferred || decomposition.assumptions.iter().any(is_hint);
    let doubts = doubts(&asked, &decomposition, scene.is_known);
    if instruction.assume {
        decomposition.assumptions.extend(doubts.iter().map(|doubt| Assumption::Guessed.note(doubt)));
    }
    match candidate(&decomposition) {
        Ok(candidate) if candidate.mission.subgoals.is_empty() => {
            Interpreted::asking(nothing_to_do(instruction, &decomposition), Vec::new())
        }
        Ok(candidate) if is_guess && !instruction.assume && holds(world, facts, &candidate.mission) => {
            Interpreted::asking(already_so(instruction, &candidate.mission), Vec::new())
        }
        Ok(candidate) if !doubts.is_empty() && !instruction.assume => {
            let question = format!("I am not sure about this: {}. {CONFIRMATION}", doubts.join("; "));
            let question = Clarification { question, not_understood: doubts, ..Clarification::default() };
            Interpreted::asking(question, vec![candidate])
        }
        Ok(candidate) => {
            let is_parsed =
                decomposition.provenance.is_parsed && answers.is_empty() && model.name() == "offline";
            Interpreted { is_parsed, ..Interpreted::sure(candidate) }
        }
        Err(why) => {
            let question = format!("That does not fit the scene: {why}. What should be done instead?");
            let question = Clarification { question, not_understood: vec![why], ..Clarification::default() };
            Interpreted::asking(question, Vec::new())
        }
    }
}

/// The instructions that the user's answers make and the built-in model understands, the likeliest first. A chat model gets
/// the whole exchange instead.
fn completed(
    model: &mut dyn LanguageModel,
    request: &Request,
    cancel: &AtomicBool,
) -> Vec<(Request, Decomposition)> {
    let is_named = |text: &str| {
        let text = text.to_lowercase().replace(' ', "");
        request.objects.iter().any(|object| text.contains(&object.kind.to_lowercase()))
    };
    let (_, answers) = split(&request.instruction);
    // A name alone would be taken for a hint.
    let is_name = answers.last().is_some_and(|answer| answer.split_whitespace().count() <= 2);
    let mut understood = Vec::new();
    for group in completions(&request.instruction, &is_named).into_iter().skip(usize::from(is_name)) {
        for instruction in group {
            let request = Request { instruction, assume: false, ..request.clone() };
            let constraints = Constraints::of(&request);
            if let Ok(Answer::Understood(reading)) =
                model.decompose(&HouseholdRequest::new(&request, &constraints), cancel)
            {
                understood.push((request, reading));
            }
        }
        if !understood.is_empty() {
            break;
        }
    }
    understood.sort_by(|(_, a), (_, b)| b.confidence.total_cmp(&a.confidence));
    understood
}

fn distinct_missions(scene: Scene<'_>, readings: &[(Request, Decomposition)]) -> Vec<Candidate> {
    let mut distinct: Vec<Candidate> = Vec::new();
    for (request, reading) in readings {
        let Ok(next) = candidate(scene, request, reading) else {
            continue;
        };
        let is_known = distinct.iter().any(|known| known.mission.asks_the_same(&next.mission));
        if !is_known && !next.mission.subgoals.is_empty() {
            distinct.push(next);
        }
    }
    distinct
}

fn candidate(
    Scene { world, facts, adds_stages, .. }: Scene<'_>,
    request: &Request,
    decomposition: &Decomposition,
) -> Result<Candidate, String> {
    let Decomposition { restrictions, provenance, .. } = decomposition;
    let (decomposition, instruments) = with_common_sense(request, decomposition);
    let mut decomposition = with_paired_switches(world, facts, &request.instruction, &decomposition);
    add_implied_order(world, facts, &mut decomposition);
    decomposition.assumptions.extend(placements::notes(world, &decomposition).into_iter().map(Note::remark));
    // Further steps could break these.
    let is_restricted = restrictions.has_deadline()
        || !restrictions.prohibitions.is_empty()
        || !restrictions.avoided.is_empty();
    if adds_stages && !is_restricted {
        decomposition = with_rinsing(world, facts, &request.instruction, &decomposition);
        decomposition = with_worktops(world, facts, &decomposition);
    }
    let decomposition = &decomposition;
    let mut mission = ground(world, decomposition)?;
    let team = Vec::from_iter(request.robots.iter().map(|robot| robot.name.clone()));
    let named = [named_in(&request.instruction, &team), named_robots(request)].concat();
    for subgoal in &mut mission.subgoals {
        subgoal.meant_for = subgoal.advice.iter().filter(|robot| named.contains(robot)).cloned().collect();
    }
    super::same_robot::link_trips(&mut mission.subgoals, &request.instruction);
    mission.bans.extend(further_bans(world, restrictions, &mission.subgoals));
    keep_states(&mut mission, restrictions, facts);
    let (read_back, implied_bans) = read_back(world, decomposition, &mission, &instruments);
    Ok(Candidate { implied_bans, ..Candidate::new(read_back, mission, &provenance.unused) })
}

/// Whether a mission takes no step.
fn holds(world: &WorldSetup, facts: &BTreeSet<GroundAtom>, mission: &MissionSpec) -> bool {
    let Ok(interpreter) = Interpreter::new(&world.domain, &world.objects) else { return false };
    let state = world_state(facts);
    let mut goals = mission.subgoals.iter().map(|subgoal| interpreter.ground_condition(&subgoal.goal));
    goals.all(|goal| goal.is_ok_and(|goal| interpreter.holds(&state, &goal)))
}

fn already_so(instruction: &Instruction, mission: &MissionSpec) -> Clarification {
    let facts = mission.goal.groups.iter().flat_map(|group| &group.items).map(|item| item.text.as_str());
    let facts = Vec::from_iter(facts).join(" and ");
    Clarification {
        question: format!(
            "My best guess is to make sure that {facts}, but that is already the case. What should be done?"
        ),
        not_understood: vec![instruction.text.clone()],
        ..Clarification::default()
    }
}

/// Leaves out the sub-tasks that do not fit the scene, unless none would remain.
fn drop_unfit(world: &WorldSetup, decomposition: &mut Decomposition) {
    let Decomposition { subtasks, assumptions, .. } = decomposition;
    if subtasks.iter().all(|subtask| goal(&subtask.goal, world).is_err()) {
        return;
    }
    while let Some((at, error)) =
        subtasks.iter().enumerate().find_map(|(at, s)| Some((at, goal(&s.goal, world).err()?)))
    {
        let dropped = subtasks.remove(at);
        assumptions.push(Assumption::LeftOut.note(format!("\"{}\" ({})", dropped.text, error.in_words())));
        for later in subtasks.iter_mut().filter(|later| later.after.contains(&dropped.id)) {
            later.after.extend(dropped.after.iter().cloned());
        }
    }
}

/// Those of the robots that the person names: what a model advises beyond that binds nobody.
fn named_in(instruction: &str, robots: &[String]) -> Vec<String> {
    const NUMBERS: [&str; 10] =
        ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];
    let words = |text: &str| -> Vec<String> {
        let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
        let digits =
            |word: String| NUMBERS.iter().position(|n| *n == word).map_or(word, |at| (at + 1).to_string());
        words.map(str::to_lowercase).map(digits).collect()
    };
    let said = words(instruction);
    let is_named = |robot: &&String| {
        let name = words(robot).concat();
        // "robot 2" and "Robot_2" are robot2, and robot12 is not.
        let from = |start: usize| {
            (start + 1..=said.len().min(start + 4)).any(|end| said[start..end].concat() == name)
        };
        (0..said.len()).any(from)
    };
    robots.iter().filter(is_named).cloned().collect()
}

/// Has the model write the plan itself.
pub fn write(
    model: &mut dyn LanguageModel,
    world: &WorldSetup,
    input: &WriteInput,
    instruction: &Instruction,
    check: &dyn Fn(&Script) -> Vec<String>,
    cancel: &AtomicBool,
) -> Result<Script, NotWritten> {
    let mut request = request(world, &input.facts, instruction);
    if let Some(why) = &input.why {
        super::progress::tell(&mut request, world, input, why);
    }
    let asked = ScriptRequest { request, parts: input.parts.clone() };
    model.write(&asked, check, cancel).map_err(|error| match error {
        LmError::Unusable { .. } | LmError::Deadline(_) | LmError::Budget(_) => {
            NotWritten::Unusable(error.to_string())
        }
        other => NotWritten::Failed(other.to_string()),
    })
}

fn nothing_to_do(instruction: &Instruction, decomposition: &Decomposition) -> Clarification {
    Clarification {
        question: format!("I found nothing to do in \"{}\". What should be done?", instruction.text),
        understood: Vec::new(),
        not_understood: vec![instruction.text.clone()],
        readings: vec![decomposition.clone()],
    }
}

fn request(world: &WorldSetup, facts: &BTreeSet<GroundAtom>, instruction: &Instruction) -> Request {
    let robots = world.members.iter().map(|m| RobotView {
        name: m.name.clone(),
        skills: m.skills.clone(),
        capacity_kg: m.capacity_kg,
    });
    let mut objects = views(world, facts);
    placements::offer_named(world, &instruction.text, &mut objects);
    Request {
        instruction: instruction.text.clone(),
        objects,
        robots: robots.collect(),
        assume: instruction.assume,
        deadline: instruction.deadline,
    }
}
