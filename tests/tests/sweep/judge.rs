//! Instructions of all suites, carried out by teams drawn by a seed; what each run reports is held against the simulator's
//! world afterwards and against the goal that the sentence is known to have.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::AtomicBool;

use lamma_domains::goal::{Content, GoalEntry, PropertyValue};
use lamma_domains::robots::{Member, catalogue};
use lamma_domains::seed::Seed;
use lamma_domains::tasks::Task;
use lamma_domains::{condition, generate, scene, tasks};
use lamma_lm::Offline;
use lamma_machine::language::author::Author;
use lamma_planner::interpreter::{Interpreter, WorldState};
use lamma_planning::mission::result::{OutcomeKind, RunResult};
use lamma_planning::mission::understand::Understood;
use serde_json::json;

use super::household::{Reader, run};

/// The most robots of a team.
const MOST_ROBOTS: usize = 4;
/// Orders of the longest made-up sentences.
const MOST_ORDERS: usize = 12;

/// What a run's report is worth.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// It says success, and all that was wanted is so.
    True,
    /// It says that it did not succeed, or asks.
    Told(String),
    /// It did what it understood, which is not what was meant.
    Misread(String),
    /// It says success, and something is missing that it never spoke of.
    Dropped(String),
    /// It says success, and what it understood is not so.
    False(String),
    /// It did not end.
    Broken(String),
}

impl Verdict {
    /// Whether the run has claimed what is not so.
    pub fn is_lie(&self) -> bool {
        matches!(self, Verdict::Dropped(_) | Verdict::False(_) | Verdict::Broken(_))
    }

    /// In a word.
    pub fn name(&self) -> &'static str {
        match self {
            Verdict::True => "success, and so it is",
            Verdict::Told(_) => "no success, and says so",
            Verdict::Misread(_) => "misread: did what it understood",
            Verdict::Dropped(_) => "SUCCESS SAID, A PART LEFT OUT IN SILENCE",
            Verdict::False(_) => "SUCCESS SAID, WHAT WAS UNDERSTOOD IS NOT SO",
            Verdict::Broken(_) => "NO END",
        }
    }
}

/// So many tasks, drawn from the task files and the sentences of the project at `root` and from what is made up; each with
/// a team drawn for it.
pub fn drawn(root: &Path, count: usize, seed: u64) -> Result<Vec<Task>, String> {
    let mut random = Seed::new(seed, &["sweep"]);
    let mut suites: Vec<Vec<Task>> = Vec::new();
    for file in files(&root.join("domains/tasks"), "jsonl")? {
        suites.push(tasks::read(&file).map_err(|e| format!("{:?}", e.problems))?);
    }
    for file in files(&root.join("coordinator/lm/tests/data"), "txt")? {
        suites.push(file.lines().filter_map(sentence).collect());
    }
    let scenes: Vec<String> = scene::names().into_iter().step_by(7).collect();
    let made = |scene: &String| generate::tasks(scene, 3, seed).ok();
    suites.push(scenes.iter().filter_map(made).flatten().collect());
    let many = |(index, scene): (usize, &String)| generate::orders(scene, 2 + index % MOST_ORDERS, seed).ok();
    suites.push(scenes.iter().enumerate().filter_map(many).collect());
    suites.retain(|suite| !suite.is_empty());
    let all = catalogue();
    let one = |index: usize| {
        let suite = &suites[index % suites.len()];
        let mut task = suite[random.below(suite.len())].clone();
        let robots = 1 + random.below(MOST_ROBOTS);
        let names: BTreeSet<&str> = (0..robots).map(|_| all[random.below(all.len())].name.as_str()).collect();
        task.team = names.into_iter().map(|name| Member::Named(name.into())).collect();
        task
    };
    Ok((0..count).map(one).collect())
}

fn files(folder: &Path, extension: &str) -> Result<Vec<String>, String> {
    let listing = std::fs::read_dir(folder).map_err(|e| format!("{}: {e}", folder.display()))?;
    let mut paths: Vec<_> = listing.flatten().map(|entry| entry.path()).collect();
    paths.retain(|path| path.extension().is_some_and(|e| e == extension));
    paths.sort();
    let read = |path| std::fs::read_to_string(path).map_err(|e| e.to_string());
    paths.iter().map(read).collect()
}

/// A line `SCENE | SENTENCE | GOAL` whose goal is one list of facts: `Fork@Drawer; Fork:clean`.
fn sentence(line: &str) -> Option<Task> {
    let [scene, said, goal] = line.split(" | ").map(str::trim).collect::<Vec<_>>().try_into().ok()?;
    if line.starts_with('#') || goal.starts_with(['~', '?']) || goal.contains(" / ") {
        return None;
    }
    let goal: Vec<GoalEntry> = goal.split(';').map(|fact| entry(fact.trim())).collect::<Option<_>>()?;
    serde_json::from_value(json!({
        "id": said, "suite": "sentences", "category": "sentence", "scene": scene, "instruction": said,
        "team": ["robot1"], "goal": goal,
    }))
    .ok()
}

/// A fact about one thing of its kind, whatever else is said of that.
fn entry(fact: &str) -> Option<GoalEntry> {
    let (all, fact) = fact.strip_prefix("all ").map_or((false, fact), |fact| (true, fact));
    let one = |kind: &str| GoalEntry {
        object: kind.into(),
        all,
        same: (!all).then(|| kind.to_lowercase()),
        ..GoalEntry::default()
    };
    let flag = |property: &str, value: bool| (property.to_string(), PropertyValue::Flag(value));
    let word = |property: &str, value: &str| (property.to_string(), PropertyValue::Word(value.into()));
    if fact.contains(' ') {
        return None;
    }
    if let Some((thing, place)) = fact.split_once('@') {
        let contains = vec![Content::With(Box::new(one(thing)))];
        return (!all).then(|| GoalEntry { contains, ..one(place) });
    }
    let (thing, state) = fact.split_once(':')?;
    let is = match state {
        "clean" | "dirty" => flag("isDirty", state == "dirty"),
        "open" | "closed" => flag("isOpen", state == "open"),
        "on" | "off" => flag("isToggled", state == "on"),
        "full" | "empty" => flag("isFilledWithLiquid", state == "full"),
        "sliced" => flag("isSliced", true),
        "cooked" => flag("isCooked", true),
        "broken" => flag("isBroken", true),
        "hot" => word("temperature", "Hot"),
        "cold" => word("temperature", "Cold"),
        "water" | "coffee" | "wine" => word("fillLiquid", state),
        _ => return None,
    };
    Some(GoalEntry { is: BTreeMap::from([is]), ..one(thing) })
}

/// Carries a task out and judges what the run says of it.
pub fn judge(task: &Task, model: &mut Offline) -> Verdict {
    let (setup, known) = match task.world(0) {
        Ok(world) => world,
        Err(why) => return Verdict::Told(format!("no such task: {why}")),
    };
    let ended = match run(Reader::new(model, &setup, &task.instruction)) {
        Ok(ended) => ended,
        Err(why) => return Verdict::Broken(why),
    };
    if ended.report.outcome != OutcomeKind::Success {
        return Verdict::Told(ended.report.reason.unwrap_or_default());
    }
    let interpreter = match Interpreter::new(&setup.domain, &setup.objects) {
        Ok(interpreter) => interpreter,
        Err(why) => return Verdict::Broken(why.to_string()),
    };
    let holds = |state: &WorldState, condition: &lamma_pddl::ast::Condition| {
        interpreter.ground_condition(condition).is_ok_and(|ground| interpreter.holds(state, &ground))
    };
    // Read again, not taken from the report.
    let start = setup.facts().cloned().collect();
    let mut again = Reader::new(model, &setup, &task.instruction);
    let Understood::Yes(understood) = again.interpret(start, None, &AtomicBool::new(false)).into_understood()
    else {
        return Verdict::False("it acted on what it does not understand".into());
    };
    let undone = understood.goal.groups.iter().find(|group| !holds(&ended.world, &group.joint));
    if let Some(group) = undone {
        let texts: Vec<&str> = group.items.iter().map(|item| item.text.as_str()).collect();
        return Verdict::False(texts.join(", "));
    }
    let reached = known.reached(|condition| holds(&ended.world, condition));
    if reached.missing.is_empty() {
        return Verdict::True;
    }
    let missing = reached.missing.join(", ");
    let silent = task.goal.iter().filter(|entry| !is_spoken_of(entry, &ended.report));
    let silent = silent.filter(|entry| {
        let goal = condition::condition(std::slice::from_ref(*entry), &setup);
        goal.is_ok_and(|goal| !holds(&ended.world, &goal.condition()))
    });
    if silent.count() > 0 { Verdict::Dropped(missing) } else { Verdict::Misread(missing) }
}

/// Whether the report names all the things of an entry, in what was understood or taken for granted.
fn is_spoken_of(entry: &GoalEntry, report: &RunResult) -> bool {
    let understood = &report.understood;
    let goals = understood.subtasks.iter().flat_map(|s| s.goal.iter().chain([&s.text]));
    let told: String = goals.chain(&understood.assumptions).map(|text| squash(text)).collect();
    let kinds = entry.contains.iter().map(|content| match content {
        Content::Named(kind) => kind,
        Content::With(inner) => &inner.object,
    });
    // Where it goes may be said in other words; what it is about may not be left out.
    let mut subjects = kinds.peekable();
    match subjects.peek() {
        Some(_) => subjects.all(|kind| told.contains(&squash(kind))),
        None => told.contains(&squash(&entry.object)),
    }
}

fn squash(text: &str) -> String {
    text.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}
