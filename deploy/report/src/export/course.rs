//! The steps of a run and what each had to wait for.

use std::collections::{BTreeMap, HashMap};

use lamma_protocol::record::{Entry, Line, Robot, Task};
use lamma_team::account::{History, Step, StepId};

/// What was done in a run; of a run that stopped at the plan, what was planned.
#[derive(Clone, Debug, Default)]
pub struct Course {
    /// What the run was about.
    pub task: Task,
    /// The steps, by when they began.
    pub steps: Vec<Deed>,
}

/// A step.
#[derive(Clone, Debug, PartialEq)]
pub struct Deed {
    /// Who, as a place in the team.
    pub robot: usize,
    /// What.
    pub action: String,
    /// With what; the robot itself is left out.
    pub args: Vec<String>,
    /// When it began and ended, in steps.
    pub time: (f64, f64),
    /// Steps of other robots, as places in the course, that it came after.
    pub after: Vec<usize>,
}

/// A step's id, times, action and arguments.
type Listed<'a> = (StepId, (f64, f64), &'a String, &'a Vec<String>);

/// The steps that were done or, if there are none, those of the last plan. They are sorted by when they began.
fn listed(history: &History) -> Vec<Listed<'_>> {
    let mut done = Vec::from_iter(history.steps.all.iter().filter(|step| step.is_done()));
    // What began at the same time is kept in the order in which it was done, which no gate contradicts.
    done.sort_by_key(|step| step.t);
    let mut steps = Vec::new();
    for Step { id, applied, .. } in done {
        steps.push((*id, (applied.start, applied.end), &applied.action, &applied.args));
    }
    if steps.is_empty() {
        for (id, step) in history.last_plan() {
            steps.push((id, (step.start, step.start + step.duration), &step.action, &step.args));
        }
    }
    steps.sort_by(|a, b| a.0.epoch.cmp(&b.0.epoch).then(a.1.0.total_cmp(&b.1.0)));
    steps
}

impl Course {
    /// The course of the run with these lines.
    pub fn of(lines: impl IntoIterator<Item = Line>) -> Course {
        let (lines, mut course) = (Vec::from_iter(lines), Course::default());
        for line in &lines {
            if let Entry::Task(task) = &line.entry {
                course.task = task.clone();
            }
        }
        let history = History::of(lines);
        let mut places: HashMap<StepId, usize> = HashMap::new();
        // The last step of each robot, with its plan.
        let mut last: BTreeMap<usize, (u64, usize)> = BTreeMap::new();
        for (id, time, action, args) in listed(&history) {
            let place = course.steps.len();
            let gates = history.steps.gates(id, &history.names);
            let mut after = Vec::from_iter(gates.filter_map(|gate| places.get(&gate).copied()));
            // A new plan begins where the one before had come to.
            if last.get(&id.robot).is_none_or(|(before, _)| *before < id.epoch) {
                let earlier =
                    last.iter().filter(|(other, (before, _))| **other != id.robot && *before < id.epoch);
                after.extend(earlier.map(|(_, (_, place))| *place));
            }
            after.sort_unstable();
            after.dedup();
            last.insert(id.robot, (id.epoch, place));
            let robot = course.place(&history.names.all()[id.robot]);
            course.steps.push(Deed { robot, action: action.clone(), args: args.clone(), time, after });
            places.insert(id, place);
        }
        course
    }

    /// The robot's place in the team.
    fn place(&mut self, name: &str) -> usize {
        let team = &mut self.task.team;
        team.iter().position(|robot| robot.name == name).unwrap_or_else(|| {
            team.push(Robot { name: name.into(), ..Default::default() });
            team.len() - 1
        })
    }

    /// The name of a step's robot.
    pub fn name(&self, step: &Deed) -> &str {
        &self.task.team[step.robot].name
    }

    /// The steps of one robot, with their places.
    pub fn part(&self, robot: usize) -> impl Iterator<Item = (usize, &Deed)> {
        self.steps.iter().enumerate().filter(move |(_, step)| step.robot == robot)
    }

    /// Whether somebody else waits for the step.
    pub(crate) fn is_awaited(&self, place: usize) -> bool {
        self.steps.iter().any(|step| step.after.contains(&place))
    }

    /// What was asked for, as one line.
    pub fn title(&self) -> String {
        crate::look::wording::task(&self.task)
    }
}

/// A run of two robots for the tests of the formats, with names that each format must escape.
#[cfg(test)]
pub mod sample {
    use lamma_protocol::record::RawLine;

    use super::*;

    /// What a person may type: quotes, markup, a line break, other scripts.
    pub const SAID: &str = "Put \"it\" <in> 'there' & \\n\n-->]]> {x} $(id) ünï \u{1b}[31m";

    /// The lines of the record.
    pub(crate) fn lines() -> Vec<Line> {
        let task = serde_json::json!({"t": 1, "by": "launcher", "kind": "task", "instruction": SAID, "seed": 0,
            "scene": "FloorPlan6", "team": [{"name": "a", "skills": ["GoToObject"], "capacity_kg": 2.5}, {"name": "b-2"}]});
        let text = r#"{"t":10,"by":"coordinator","kind":"plan","epoch":1,"makespan":2,"bound":2,"steps":[{"robot":"a","step":1,"start":0,"duration":1,"action":"OpenObject","args":["Fridge_1"]},{"robot":"b-2","step":1,"start":1,"duration":1,"action":"PutObject","args":["Egg_1","Fridge_1"],"after":[{"robot":"a","step":1}]}]}
{"t":20,"by":"a","kind":"requested","epoch":1,"step":1}
{"t":25,"by":"simulator","kind":"applied","robot":"a","epoch":1,"step":1,"action":"OpenObject","args":["Fridge_1"],"start":0,"end":1}
{"t":26,"by":"b-2","kind":"requested","epoch":1,"step":1}
{"t":27,"by":"simulator","kind":"refused","robot":"b-2","epoch":1,"step":1,"action":"PutObject","args":["Egg_1","Fridge_1"],"cause":"precondition","reason":"it \"slipped\""}
{"t":30,"by":"coordinator","kind":"plan","epoch":2,"makespan":1,"bound":1,"steps":[{"robot":"b-2","step":1,"start":0,"duration":1,"action":"PutObject","args":["Egg_1","Fridge_1"]}]}
{"t":31,"by":"b-2","kind":"requested","epoch":2,"step":1}
{"t":35,"by":"simulator","kind":"applied","robot":"b-2","epoch":2,"step":1,"action":"PutObject","args":["Egg_1","Fridge_1"],"start":1,"end":2}"#;
        std::iter::once(task.to_string())
            .chain(text.lines().map(String::from))
            .map(|line| RawLine::new(&line).and_then(RawLine::parse).expect("a line of a record"))
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_come_after_what_they_waited_for() {
        let mut lines = sample::lines();
        let course = Course::of(lines.clone());
        let order: Vec<(usize, Vec<usize>)> =
            course.steps.iter().map(|s| (s.robot, s.after.clone())).collect();
        assert_eq!(order, [(0, vec![]), (1, vec![0])], "the second plan begins behind the first");
        assert!(course.is_awaited(0) && !course.is_awaited(1));
        lines.retain(|line| !matches!(line.entry, Entry::Applied(_)));
        lines.retain(|line| !matches!(&line.entry, Entry::Plan(plan) if plan.epoch == 2));
        let planned = Course::of(lines.clone());
        assert_eq!(planned.steps[1].after, [0], "without a step done, it is the plan");
    }
}
