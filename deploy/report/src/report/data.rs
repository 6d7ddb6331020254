//! Turns a replayed run into the JSON data of its HTML report, which `page/model.js` unpacks. What a run has thousands
//! of, such as steps, is stored as rows of numbers. The limits below trade detail for the page's size.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use lamma_protocol::record::JobResult;
use lamma_protocol::{is_channel, shell_word};
use lamma_team::account::{Kind, RunAccount, partners, words};
use lamma_team::standing::TeamDir;
use serde::Serialize;
use serde_json::{Value, json};

use super::account::{ShownAccount, ShownRobot};
use super::modules::{self, ShownModule};
use super::short::{Short, spans};
use super::tags::tags;
use crate::replay::Replay;
use crate::replay::analysis::{Analysis, Usage};
use crate::replay::deliveries::deliveries;
use crate::replay::jobs::{Known, Progress, are_timed, progress};
use crate::replay::missions::MissionTable;
use crate::replay::motion::{Holder, Motion, Thing};
use crate::replay::progress::{destination, targets, tools};
use crate::replay::run::Run;
use crate::replay::subjects::{HiddenFact, subjects};

/// Up to this many steps, the page has each one's effects and all plans.
const MOST_DETAILED: usize = 500;
const MOST_PLOTS: usize = 24;
const MOST_BOXES: usize = 120;
const MOST_HIDDEN_FACTS: usize = 4_000;

/// Robot, start, end, index of the action, wall time in ms, kind, time waited, how many rows back its cause is, and its
/// partners if it has any.
#[derive(Serialize)]
struct StepRow<'a>(
    usize,
    Short,
    Short,
    usize,
    u64,
    u8,
    Short,
    usize,
    #[serde(skip_serializing_if = "<[usize]>::is_empty")] Cow<'a, [usize]>,
);

/// Robot, start, end, whether it was executed, and for the equipment the action with its arguments.
#[derive(Serialize)]
struct PlannedRow(usize, Short, Short, bool, #[serde(skip_serializing_if = "Vec::is_empty")] Vec<String>);

/// Start, end, place, and for an aborted move the share of its way that it has covered.
#[derive(Serialize)]
struct MoveRow(Short, Short, usize, #[serde(skip_serializing_if = "Option::is_none")] Option<Short>);

#[derive(Serialize)]
struct Member<'a> {
    name: &'a str,
    /// What stands for it on the map.
    tag: String,
    track: Vec<MoveRow>,
    removed: Option<Short>,
    /// `None` for a channel of the equipment.
    #[serde(flatten)]
    account: Option<ShownRobot>,
    /// The key of its charge in `Data::numbers`.
    battery: Option<&'a str>,
    /// Each tool with the times at which the robot had it.
    tools: Vec<Value>,
}

#[derive(Serialize)]
pub(super) struct Data<'a> {
    /// Set for a live page. It changes when the data does.
    version: Option<u64>,
    running: bool,
    from: Short,
    length: Short,
    /// The command that starts a standing team again.
    resume: Option<String>,
    account: ShownAccount,
    lines: Vec<Cow<'a, Value>>,
    counts: &'a BTreeMap<String, usize>,
    phases: &'a [(String, u64)],
    missions: MissionTable<'a>,
    restrictions: Vec<Value>,
    team: Vec<Member<'a>>,
    handled: BTreeSet<&'a str>,
    /// Each ground action once: its name, then its arguments.
    acts: Vec<Vec<&'a str>>,
    steps: Vec<StepRow<'a>>,
    details: Vec<Value>,
    planned: Vec<PlannedRow>,
    map: Option<Value>,
    boxes: Vec<Value>,
    goals: Vec<Value>,
    /// Whether the rows of the jobs say when each was open.
    has_job_times: bool,
    hidden: Value,
    numbers: BTreeMap<&'a str, Vec<(Short, Short)>>,
    changing_numbers: usize,
    analysis: Value,
    modules: Vec<ShownModule>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    written: &'a BTreeMap<String, String>,
}

impl Data<'_> {
    pub fn of(replay: &Replay, version: Option<u64>) -> Data<'_> {
        let run = &replay.run;
        let (mut account, running) = (RunAccount::of(&run.history), replay.is_running());
        let analysis = Analysis::of(run, &account);
        let (acts, steps) = steps(run, &analysis, running);
        let (team, analysis) = (team(run, &account), findings(run, &analysis));
        let (from, length) = (Short(account.start), Short(account.end));
        let map = run.motion.as_ref().map(|motion| map(run, motion, &account.jobs));
        let has_job_times = are_timed(&account.jobs);
        // With executors, these rows have real times, and the map has logical ones.
        if !run.missions.is_empty() {
            account.jobs = run.missions.jobs();
        }
        let (account, events) = ShownAccount::of(account);
        let notes = run.notes.lines().into_iter().map(Cow::Borrowed);
        let changes = |samples: &[(f64, f64)]| samples.iter().any(|(_, value)| *value != samples[0].1);
        let changing =
            || run.numbers.iter().filter(|(_, samples)| changes(samples)).map(|(term, _)| term.as_str());
        let shown = changing().take(MOST_PLOTS).chain(team.iter().filter_map(|member| member.battery));
        let numbers = shown.map(|term| (term, samples(&run.numbers[term]))).collect();
        Data {
            version,
            running,
            from,
            length,
            resume: resume(replay),
            account,
            lines: notes.chain(events.into_iter().map(Cow::Owned)).collect(),
            counts: &run.notes.counts,
            phases: &run.phases,
            missions: run.missions.table(&run.history.steps),
            restrictions: restrictions(run),
            team,
            handled: handled(run),
            acts,
            steps,
            details: details(run),
            planned: planned(run),
            map,
            boxes: if run.motion.is_none() { boxes(run) } else { Vec::new() },
            goals: goals(run),
            has_job_times,
            hidden: hidden(run),
            numbers,
            changing_numbers: changing().count(),
            analysis,
            written: &replay.written,
            // A live page is sent anew several times a second, so it leaves out the modules' long texts.
            modules: if version.is_none() { modules::of_run(&replay.folder) } else { Vec::new() },
        }
    }
}

fn resume(replay: &Replay) -> Option<String> {
    let folder = std::path::absolute(TeamDir::at(&replay.folder)?.path()).ok()?;
    Some(format!("lamma up --run-dir {}", shell_word(folder.display())))
}

fn samples(samples: &[(f64, f64)]) -> Vec<(Short, Short)> {
    let mut sorted: Vec<_> = samples.iter().map(|&(time, value)| (Short(time), Short(value))).collect();
    sorted.sort_by(|a, b| a.0.0.total_cmp(&b.0.0));
    sorted
}

fn restrictions(run: &Run) -> Vec<Value> {
    let rows = run.restrictions.all().map(|(restriction, from, to)| {
        let mut row = json!(restriction);
        row["robot"] = json!(restriction.robot);
        row["span"] = json!((Short(from.logical), to.map(|to| Short(to.logical))));
        row["t"] = json!(from.wall_us);
        row["ended"] = json!(to.map(|to| to.wall_us));
        row
    });
    rows.collect()
}

/// The objects that robots have held or been at. In a step of the equipment, these are not the machine.
fn handled(run: &Run) -> BTreeSet<&str> {
    if !run.history.names.all().iter().any(|name| is_channel(name)) {
        return BTreeSet::new();
    }
    let arguments = run.facts.all().map(|(fact, _)| words(fact).1);
    arguments.filter(|args| args.iter().any(|arg| run.history.names.find(arg).is_some())).flatten().collect()
}

fn team<'a>(run: &'a Run, account: &RunAccount) -> Vec<Member<'a>> {
    let mut batteries = HashMap::new();
    // A number that starts at 0 counts what is used, so as a battery it would look empty when it is full.
    for (term, _) in run.numbers.iter().filter(|(_, samples)| samples[0].1 > 0.0) {
        let (function, args) = words(term);
        if let [robot] = args[..]
            && run.batteries.iter().any(|battery| battery.eq_ignore_ascii_case(function))
        {
            batteries.entry(run.history.names.find(robot)).or_insert(term.as_str());
        }
    }
    let tools = run.motion.as_ref().map(|motion| tools(run, motion)).unwrap_or_default();
    let mut robots = account.robots.iter().peekable();
    let names = run.history.names.all();
    let members = names.iter().zip(tags(names)).enumerate().map(|(index, (name, tag))| {
        let own = robots.next_if(|robot| robot.member == index);
        let track = run.motion.iter().flat_map(|motion| motion.track(index));
        Member {
            name,
            tag,
            track: track
                .map(|to| MoveRow(Short(to.start), Short(to.end), to.place, to.aborted_at.map(Short)))
                .collect(),
            removed: run.removals[index].map(Short),
            account: own.map(|robot| ShownRobot::of(robot, &run.history.members[index])),
            battery: batteries.get(&Some(index)).copied(),
            tools: tools
                .get(index)
                .into_iter()
                .flatten()
                .map(|(tool, held)| json!([tool, spans(held)]))
                .collect(),
        }
    });
    members.collect()
}

/// A run that goes on also has a row for each step that is being taken and has not been logged yet.
fn steps<'a>(run: &'a Run, analysis: &Analysis, is_running: bool) -> (Vec<Vec<&'a str>>, Vec<StepRow<'a>>) {
    const OPEN: u8 = 3;
    let (mut acts, mut known, mut rows) = (Vec::new(), HashMap::new(), Vec::new());
    let mut act = |action: &'a String, args: &'a Vec<String>| {
        *known.entry((action, args)).or_insert_with(|| {
            acts.push(std::iter::once(action).chain(args).map(String::as_str).collect());
            acts.len() - 1
        })
    };
    for (index, (step, delay)) in run.history.steps.all.iter().zip(&analysis.delays).enumerate() {
        let kind = match step.kind {
            Kind::Working => 0,
            Kind::Driving => 1,
            Kind::Aborted => 2,
            Kind::Open => OPEN,
        };
        let (applied, back) = (&step.applied, delay.cause.map_or(0, |cause| index - cause));
        let (start, end, act) =
            (Short(applied.start), Short(applied.end), act(&applied.action, &applied.args));
        let (ms, waited, partners) = (step.t / 1000, Short(delay.waited), step.partners.as_slice().into());
        rows.push(StepRow(step.id.robot, start, end, act, ms, kind, waited, back, partners));
    }
    for robot in (0..run.history.members.len()).filter(|_| is_running) {
        if let Some((step, start)) = run.history.held_step(robot) {
            let (end, act) = (Short(start + step.duration), act(&step.action, &step.args));
            let partners = partners(&step.args, robot, &run.history.names).into();
            rows.push(StepRow(robot, Short(start), end, act, 0, OPEN, Short(0.0), 0, partners));
        }
    }
    (acts, rows)
}

fn details(run: &Run) -> Vec<Value> {
    let steps = run.history.steps.all.iter().filter(|_| run.history.steps.all.len() <= MOST_DETAILED);
    let details = steps.map(|step| {
        let subtasks = run.history.steps.planned.get(&step.id).map_or(&[][..], |planned| &planned.subtasks);
        let change = &step.applied.change;
        json!({"added": change.added, "deleted": change.deleted, "subtasks": subtasks})
    });
    details.collect()
}

/// The planned steps. For a large run, only the steps of the last plan that were not executed.
fn planned(run: &Run) -> Vec<PlannedRow> {
    let steps = &run.history.steps;
    let last_epoch = steps.planned.keys().map(|id| id.epoch).max();
    let is_small = steps.all.len() <= MOST_DETAILED && steps.planned.len() <= 4 * MOST_DETAILED;
    let rows = steps.planned.iter().filter_map(|(id, planned)| {
        let executed = steps.find(*id).is_some();
        let start = steps.epoch_start(id.epoch) + planned.start;
        let shown = is_small || !executed && Some(id.epoch) == last_epoch;
        let is_equipment = is_channel(&planned.robot);
        let act = std::iter::once(&planned.action).chain(&planned.args).filter(|_| is_equipment).cloned();
        shown.then(|| {
            PlannedRow(id.robot, Short(start), Short(start + planned.duration), executed, act.collect())
        })
    });
    let mut rows: Vec<PlannedRow> = rows.collect();
    rows.sort_by(|a, b| {
        a.0.cmp(&b.0).then(a.1.0.total_cmp(&b.1.0)).then(a.2.0.total_cmp(&b.2.0)).then(a.3.cmp(&b.3))
    });
    rows
}

fn map(run: &Run, motion: &Motion, rows: &[JobResult]) -> Value {
    let (site, jobs) = (&motion.site, progress(run, rows));
    let known = Known::of(&jobs);
    let steps = run.history.steps.all.iter().zip(&run.whereabouts);
    let worked = steps.filter(|(step, _)| step.kind == Kind::Working || run.history.is_household);
    let used: BTreeSet<usize> = worked.filter_map(|(_, at)| at.place).collect();
    let places = site.places.all().iter().enumerate().map(|(index, name)| {
        let (at, stand) = (site.positions[index], site.stands[index]);
        let mut place = json!({"name": name, "at": at.map(Short), "used": used.contains(&index)});
        if stand != at {
            place["stand"] = json!(stand.map(Short));
        }
        place
    });
    let code = |holder: Holder| match holder {
        Holder::Place(place) => place as i64,
        Holder::Nowhere => -1,
        Holder::Robot(robot) => -2 - robot as i64,
    };
    let goals = run.facts.goals().flat_map(|(goal, _)| words(&goal.fact).1);
    let in_goals = BTreeSet::from_iter(goals.filter_map(|name| motion.thing_names.find(name)));
    // A room has dozens of things that the task is not about. What is never at a place is a part of its robot.
    let is_shown = |index: usize, thing: &Thing| {
        let is_placed = thing.history.iter().any(|(_, holder)| matches!(holder, Holder::Place(_)));
        is_placed && (!run.history.is_household || thing.history.len() > 1 || in_goals.contains(&index))
    };
    let things = motion.thing_names.all().iter().zip(&motion.things).zip(deliveries(run, motion));
    let things = things.enumerate().filter(|(index, ((_, thing), _))| is_shown(*index, thing));
    let things = things.map(|(_, ((name, thing), delivered))| {
        let history: Vec<_> =
            thing.history.iter().map(|&(time, holder)| (Short(time), code(holder))).collect();
        let known = known.since(name).map(Short);
        json!({"name": name, "known": known, "history": history, "delivered": spans(&delivered)})
    });
    let ways = motion.ways().into_iter().map(|((from, to), corners)| {
        (format!("{from},{to}"), json!(Vec::from_iter(corners.iter().map(|corner| corner.map(Short)))))
    });
    let job = |job: &Progress<'_>| {
        let [open, running, done] = [&job.open, &job.running, &job.done].map(spans);
        json!({"text": job.name, "open": open, "running": running, "done": done})
    };
    let targets = targets(run, motion, jobs).into_iter().map(|target| {
        let jobs = Value::from_iter(target.jobs.iter().map(job));
        json!({"name": target.name, "place": target.place, "known": target.known.map(Short), "goals": jobs})
    });
    json!({
        "ways": Value::Object(ways.collect()), "targets": Value::from_iter(targets),
        "places": Value::from_iter(places), "things": Value::from_iter(things),
        "lanes": Vec::from_iter(site.lanes.iter().map(|lane| (lane.from, lane.to, lane.both_ways))),
        "tiles": Vec::from_iter(site.tiles.iter().map(|tile| tile.map(Short))), "tile": site.tile_side,
        "household": run.history.is_household, "grid": site.is_grid, "spacing": site.spacing, "bounds": site.bounds(), "legend": site.legend,
    })
}

/// For a run without a map: a box for each robot or object, with its facts over time. A fact belongs to its robot, or
/// else to its last argument.
fn boxes(run: &Run) -> Vec<Value> {
    let mut contents: BTreeMap<&str, Vec<Value>> = BTreeMap::new();
    for (fact, held) in run.facts.all() {
        let (predicate, mut args) = words(fact);
        let robot = args.iter().position(|arg| run.history.names.find(arg).is_some());
        let owner = robot.or(args.len().checked_sub(1)).map_or("the world", |at| args.remove(at));
        args.insert(0, predicate);
        let items = spans(held).into_iter().map(|(from, to)| json!([args.join(" "), from, to]));
        contents.entry(owner).or_default().extend(items);
    }
    let robots = run.history.names.all().iter().filter(|name| !is_channel(name)).take(MOST_BOXES / 2);
    let mut boxes: Vec<_> =
        robots.map(|name| (name.as_str(), contents.remove(name.as_str()).unwrap_or_default())).collect();
    let mut others: Vec<_> =
        contents.into_iter().filter(|(name, _)| run.history.names.find(name).is_none()).collect();
    // s2 comes before s10.
    others.sort_by_key(|(name, _)| (name.trim_end_matches(|c: char| c.is_ascii_digit()), name.len()));
    boxes.extend(others);
    let boxes = boxes.into_iter().take(MOST_BOXES).filter(|_| run.facts.all().next().is_some());
    boxes.map(|(name, contents)| json!({"name": name, "contents": contents})).collect()
}

fn goals(run: &Run) -> Vec<Value> {
    let goals = run.facts.goals().map(|(goal, open)| {
        let place = run.motion.as_ref().and_then(|motion| destination(run, motion, goal));
        let text = if goal.positive { goal.fact.clone() } else { format!("(not {})", goal.fact) };
        json!({"text": text, "place": place, "open": spans(&open)})
    });
    goals.collect()
}

/// The hidden facts, with truth and belief over time. If there are too many, those that the team was ever wrong about
/// come first.
fn hidden(run: &Run) -> Value {
    let mut subjects = subjects(run);
    subjects.sort_by_cached_key(|subject| !subject.was_ever_wrong());
    let fact = |fact: &HiddenFact<'_>| {
        let [held, believed, unknown] = [fact.held, fact.believed, fact.unknown].map(spans);
        json!({"place": fact.place, "held": held, "believed": believed, "unknown": unknown})
    };
    let (mut shown, mut count) = (Vec::new(), 0);
    for subject in &subjects {
        if count >= MOST_HIDDEN_FACTS {
            break;
        }
        count += subject.facts.len();
        shown.push(json!({"name": subject.name, "facts": Value::from_iter(subject.facts.iter().map(fact))}));
    }
    json!({"subjects": shown, "total": subjects.len()})
}

fn findings(run: &Run, analysis: &Analysis) -> Value {
    let usage = |usage: &Usage| json!({"name": usage.name, "busy": Short(usage.busy), "waited": Short(analysis.waited(&usage.waits))});
    json!({
        "span": analysis.span, "path": analysis.path,
        "resources": Value::from_iter(analysis.resources.iter().map(usage)),
        "places": Value::from_iter(analysis.places.iter().map(usage)),
        "bottleneck": analysis.bottleneck.as_ref().map(ToString::to_string),
        "path_summary": analysis.path_summary(run),
    })
}
