//! The Precondition Identifier: from a language model's reading to sub-goals in PDDL.
//!
//! The model is told what the scene is like now, and its answer is grounded in that scene; nothing it says
//! becomes a fact of the world.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_domains::condition::{Goal, condition as goal};
use lamma_domains::goal::{Content, GoalEntry};
use lamma_domains::view::views;
use lamma_domains::world::{Thing, WorldSetup};
use lamma_lm::answer::LEFT_OUT;
use lamma_lm::internal::{Constraints, Prohibition, completions, named_robots, split};
use lamma_lm::{
    Answer, Clarification, Decomposition, LanguageModel, LmError, Request, RobotView, Script, ScriptRequest,
    Subtask,
};
use lamma_pddl::ast::GroundAtom;

use super::read_back::read_back;
use super::unseen::Knowledge;
use crate::baselines::written::{NotWritten, WriteInput};
use crate::language::interpreted::{Candidate, Interpreted};
use crate::mission::bans::Ban;
use crate::mission::constraints::MissionConstraint;
use crate::mission::instruction::Instruction;
use crate::mission::understand::{GoalGroup, GoalItem, ScoreGoal, Subgoal, Understanding, Understood};

/// Asks the model and grounds its answer in the scene.
pub fn decompose(
    model: &mut dyn LanguageModel,
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    instruction: &Instruction,
    cancel: &AtomicBool,
) -> Understood {
    interpret_in_household(model, world, facts, instruction, cancel).into_understood()
}

/// The same, with the read-back or the readings that a question offers. Markers among the facts say which are unknown.
#[doc(hidden)]
pub fn interpret_in_household(
    model: &mut dyn LanguageModel,
    world: &WorldSetup,
    facts: &BTreeSet<GroundAtom>,
    instruction: &Instruction,
    cancel: &AtomicBool,
) -> Interpreted {
    let knowledge = Knowledge::of(facts);
    if model.name() != "offline" {
        let mut request = request(world, &knowledge.known(), instruction);
        knowledge.label(&mut request.objects);
        return read(model, world, request, instruction, cancel);
    }
    // The built-in model takes every place for certain, so its reading must be the same wherever the unseen items are.
    let mut read_in = |facts| read(model, world, request(world, facts, instruction), instruction, cancel);
    let mut likeliest = read_in(&knowledge.believed);
    let alternatives = knowledge.alternatives(world, &instruction.text);
    if alternatives.iter().all(|facts| means_the_same(&likeliest, &read_in(facts))) {
        return likeliest;
    }
    if let (Understood::Yes(mission), true) = (&mut likeliest.understood, instruction.assume) {
        mission.assumptions.push("the items that nobody has seen are at their likeliest places".into());
        return likeliest;
    }
    let question =
        "That depends on where items are that nobody has seen yet. Which items are meant, by name?";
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

fn read(
    model: &mut dyn LanguageModel,
    world: &WorldSetup,
    mut request: Request,
    instruction: &Instruction,
    cancel: &AtomicBool,
) -> Interpreted {
    let (said, answers) = split(&instruction.text);
    if let Some(last) = answers.last().filter(|_| model.name() == "offline") {
        let completed = completed(model, &request, cancel);
        let rivals = distinct_missions(world, &completed);
        if rivals.len() > 1 && !instruction.assume {
            let question = format!("Where does \"{last}\" belong?");
            return Interpreted::asking(Clarification { question, ..Clarification::default() }, rivals);
        }
        request.instruction = completed.first().map_or(said, |(best, _)| &best.instruction).to_owned();
    }
    // No model's answer has a place for a deadline, or for a prohibition on one robot.
    let constraints = Constraints::of(&request);
    if let Some(gap) = constraints.unread_deadline.clone().filter(|_| !instruction.assume) {
        let question = format!("I cannot act on {gap}. Within how many steps shall all of it be done?");
        let question = Clarification { question, not_understood: vec![gap], ..Clarification::default() };
        return Interpreted::asking(question, Vec::new());
    }
    let candidate = |decomposition: &Decomposition| candidate(world, &request, &constraints, decomposition);
    let mut decomposition = match model.decompose(&request, cancel) {
        Ok(Answer::Understood(decomposition)) => decomposition,
        Ok(Answer::Clarify(question)) => {
            let fitting = question.readings.iter().filter_map(|reading| candidate(reading).ok());
            let candidates = fitting.filter(|it| !it.mission.subgoals.is_empty()).collect();
            return Interpreted::asking(question, candidates);
        }
        Err(error) => return Understood::from(error).into(),
    };
    if instruction.assume {
        drop_unfit(world, &mut decomposition);
    }
    match candidate(&decomposition) {
        Ok(candidate) if candidate.mission.subgoals.is_empty() => {
            Interpreted::asking(nothing_to_do(instruction, &decomposition), Vec::new())
        }
        Ok(candidate) => Interpreted::sure(candidate),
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
            if let Ok(Answer::Understood(reading)) = model.decompose(&request, cancel) {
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

fn distinct_missions(world: &WorldSetup, readings: &[(Request, Decomposition)]) -> Vec<Candidate> {
    let mut distinct: Vec<Candidate> = Vec::new();
    for (request, reading) in readings {
        let Ok(next) = candidate(world, request, &Constraints::of(request), reading) else { continue };
        let is_known = distinct.iter().any(|known| known.mission.asks_the_same(&next.mission));
        if !is_known && !next.mission.subgoals.is_empty() {
            distinct.push(next);
        }
    }
    distinct
}

fn candidate(
    world: &WorldSetup,
    request: &Request,
    constraints: &Constraints,
    decomposition: &Decomposition,
) -> Result<Candidate, String> {
    let mut mission = ground(world, decomposition)?;
    let team = Vec::from_iter(request.robots.iter().map(|robot| robot.name.clone()));
    let named = [named_in(&request.instruction, &team), named_robots(request)].concat();
    for subgoal in &mut mission.subgoals {
        subgoal.meant_for = subgoal.advice.iter().filter(|robot| named.contains(robot)).cloned().collect();
    }
    mission.bans.extend(further_bans(world, constraints, &mission.subgoals));
    Ok(Candidate { read_back: read_back(world, decomposition, &mission), mission })
}

fn further_bans(world: &WorldSetup, constraints: &Constraints, subgoals: &[Subgoal]) -> Vec<Ban> {
    let mut bans = Vec::new();
    for Prohibition { robots, skill, args } in
        constraints.prohibitions.iter().filter(|it| it.as_ban().is_none())
    {
        let actions = world.domain.actions.iter().map(|action| action.name.as_str());
        for action in actions.filter(|action| skill.is_none_or(|skill| skill == *action)) {
            let actors = robots.iter().cloned().map(Some).chain(robots.is_empty().then_some(None));
            bans.extend(actors.map(|actor| Ban::matching(action, &[vec![actor], args.clone()].concat())));
        }
    }
    let due = |time: f64| {
        subgoals.iter().map(move |subgoal| {
            Ban::carrying(&MissionConstraint::Within { time, goal: subgoal.goal.clone() })
        })
    };
    bans.extend(constraints.deadline.into_iter().flat_map(due));
    bans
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
        assumptions.push(format!("{LEFT_OUT}\"{}\" ({})", dropped.text, error.in_words()));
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
    let asked =
        ScriptRequest { request: request(world, &input.facts, instruction), parts: input.parts.clone() };
    model.write(&asked, check, cancel).map_err(|error| match error {
        LmError::Unusable { .. } | LmError::Deadline(_) | LmError::Budget(_) => {
            NotWritten::Unusable(error.to_string())
        }
        other => NotWritten::Failed(other.to_string()),
    })
}

fn nothing_to_do(instruction: &Instruction, decomposition: &Decomposition) -> Clarification {
    Clarification {
        question: format!("What should be done? \"{}\" names nothing to do.", instruction.text),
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
    Request {
        instruction: instruction.text.clone(),
        objects: views(world, facts),
        robots: robots.collect(),
        assume: instruction.assume,
        deadline: instruction.deadline,
    }
}

/// Grounds a reading: every goal entry becomes a closed PDDL condition over the scene's objects.
pub fn ground(world: &WorldSetup, decomposition: &Decomposition) -> Result<Understanding, String> {
    let subtasks = &decomposition.subtasks;
    let index = |id: &str| subtasks.iter().position(|s| s.id == id);
    let mut subgoals = Vec::with_capacity(subtasks.len());
    for (i, subtask) in subtasks.iter().enumerate() {
        let after: Vec<usize> = subtask.after.iter().filter_map(|id| index(id)).collect();
        if after.iter().any(|&p| p >= i) {
            return Err(format!("\"{}\" is ordered after a later sub-task", subtask.text));
        }
        let entries = with_tied(subtask, &subtasks[..i]);
        subgoals.push(Subgoal {
            id: subtask.id.clone(),
            text: subtask.text.clone(),
            goal: goal(&entries, world)
                .map_err(|e| format!("\"{}\": {}", subtask.text, e.in_words()))?
                .condition(),
            after,
            lasting: subtask.lasting,
            advice: subtask.robots.clone(),
            meant_for: Vec::new(),
            words: subtask.words.clone(),
        });
    }
    let lasting: Vec<GoalEntry> =
        subtasks.iter().filter(|s| s.lasting).flat_map(|s| s.goal.iter().cloned()).collect();
    Ok(Understanding {
        goal: match lasting.as_slice() {
            [] => ScoreGoal::default(),
            lasting => scored(goal(lasting, world).map_err(|e| e.in_words())?),
        },
        subgoals,
        assumptions: decomposition.assumptions.clone(),
        bans: decomposition.bans.iter().flat_map(|ban| bans(world, ban)).collect(),
    })
}

/// A ban on a type or an object, for each object it is about.
fn bans(world: &WorldSetup, ban: &lamma_lm::Ban) -> Vec<Ban> {
    let named = |said: &str| -> Vec<String> {
        let is_meant = |thing: &&Thing| thing.name.eq_ignore_ascii_case(said) || thing.kind == said;
        world.things.iter().filter(is_meant).map(|thing| thing.name.clone()).collect()
    };
    let items: Vec<Option<String>> = match &ban.item {
        Some(item) => named(item).into_iter().map(Some).collect(),
        None => vec![None],
    };
    let of = |object: String| {
        items.iter().map(move |item| Ban {
            skill: ban.skill.clone(),
            object: object.clone(),
            item: item.clone(),
        })
    };
    let mut bans: Vec<Ban> = named(&ban.object).into_iter().flat_map(of).collect();
    // What one robot may not carry, a crew may not either.
    let has_crews = world.objects.iter().any(|object| object.types.iter().any(|kind| kind == "crew"));
    if let Some(verb @ ("Pickup" | "Put")) = ban.skill.strip_suffix("Object").filter(|_| has_crews) {
        let together =
            |ban: &Ban| Ban::matching(&format!("{verb}Together"), &[vec![None], ban.pattern()].concat());
        bans.extend(bans.iter().map(together).collect::<Vec<_>>());
    }
    bans
}

/// The goal of a sub-task with what earlier ones demand of the same objects: "wash the fork, put it in the
/// bowl" is about one fork, and the robot that puts it must know which.
fn with_tied(subtask: &Subtask, earlier: &[Subtask]) -> Vec<GoalEntry> {
    let marks: BTreeSet<&str> = subtask.goal.iter().flat_map(marks).collect();
    let tied = |entry: &&GoalEntry| self::marks(entry).iter().any(|m| marks.contains(m));
    let mut entries = subtask.goal.clone();
    for entry in earlier.iter().filter(|s| s.lasting).flat_map(|s| &s.goal).filter(tied) {
        if !entries.contains(entry) {
            entries.push(entry.clone());
        }
    }
    entries
}

/// All marks of an entry, those of what it contains included.
fn marks(entry: &GoalEntry) -> Vec<&str> {
    let inner = entry.contains.iter().flat_map(|content| match content {
        Content::Named(_) => Vec::new(),
        Content::With(inner) => marks(inner),
    });
    entry.same.as_deref().into_iter().chain(inner).collect()
}

/// A task's goal entries as what an outcome is judged by.
pub fn score_goal(world: &WorldSetup, entries: &[GoalEntry]) -> Result<ScoreGoal, String> {
    goal(entries, world).map(scored).map_err(|e| e.to_string())
}

fn scored(goal: Goal) -> ScoreGoal {
    ScoreGoal { groups: goal.groups.into_iter().map(score_group).collect() }
}

fn score_group(group: lamma_domains::condition::GoalGroup) -> GoalGroup {
    let items = group.facts.into_iter().map(|fact| GoalItem { text: fact.text, condition: fact.condition });
    GoalGroup { items: items.collect(), joint: group.joint }
}

/// An understanding from goal entries alone: each independent part is a sub-task, and none has to wait.
pub fn given(world: &WorldSetup, entries: &[GoalEntry]) -> Result<Understanding, String> {
    let goal = score_goal(world, entries)?;
    let subgoals = goal.groups.iter().enumerate().map(|(i, group)| Subgoal {
        id: format!("s{}", i + 1),
        text: group.items.iter().map(|item| item.text.as_str()).collect::<Vec<_>>().join(", "),
        goal: group.joint.clone(),
        after: Vec::new(),
        lasting: true,
        advice: Vec::new(),
        meant_for: Vec::new(),
        words: Vec::new(),
    });
    Ok(Understanding { subgoals: subgoals.collect(), goal, assumptions: Vec::new(), bans: Vec::new() })
}
