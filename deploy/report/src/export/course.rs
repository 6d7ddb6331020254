//! The steps of a run and what each had to wait for.

use std::collections::BTreeMap;

use lamma_protocol::record::{Entry, Gate, Line, Plan, PlannedStep, Robot, Task};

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

/// A step by its plan, its robot and its number.
type Key = (u64, String, u32);

impl Course {
    /// The course of the run with these lines.
    pub fn of(lines: impl IntoIterator<Item = Line>) -> Course {
        let mut course = Course::default();
        let mut plans: Vec<Plan> = Vec::new();
        let mut done = Vec::new();
        for line in lines {
            match line.entry {
                Entry::Task(task) => course.task = task,
                Entry::Plan(plan) => plans.push(plan),
                Entry::Applied(applied) => done.push(applied),
                _ => {}
            }
        }
        let mut steps: Vec<(Key, (f64, f64), &String, &Vec<String>)> = done
            .iter()
            .map(|a| ((a.epoch, a.robot.clone(), a.step), (a.start, a.end), &a.action, &a.args))
            .collect();
        if let (true, Some(plan)) = (steps.is_empty(), plans.last()) {
            let key = |s: &PlannedStep| (plan.epoch, s.robot.clone(), s.step);
            let planned = plan.steps.iter();
            steps = planned.map(|s| (key(s), (s.start, s.start + s.duration), &s.action, &s.args)).collect();
        }
        // What began at the same time is kept in the order in which it was done, which no gate contradicts.
        steps
            .sort_by(|a, b| (a.0.0, a.1.0).partial_cmp(&(b.0.0, b.1.0)).unwrap_or(std::cmp::Ordering::Equal));
        let key = |plan: &Plan, s: &PlannedStep| (plan.epoch, s.robot.clone(), s.step);
        let waits: BTreeMap<Key, &[Gate]> = plans
            .iter()
            .flat_map(|plan| plan.steps.iter().map(move |s| (key(plan, s), s.after.as_slice())))
            .collect();
        let mut places: BTreeMap<Key, usize> = BTreeMap::new();
        // The last step of each robot, with its plan.
        let mut last: BTreeMap<String, (u64, usize)> = BTreeMap::new();
        for (key, time, action, args) in steps {
            let place = course.steps.len();
            let (epoch, robot, _) = &key;
            let gates = waits.get(&key).copied().unwrap_or_default();
            let mut after: Vec<usize> = gates
                .iter()
                .filter_map(|gate| places.get(&(*epoch, gate.robot.clone(), gate.step)).copied())
                .collect();
            // A new plan begins where the one before had come to.
            if last.get(robot).is_none_or(|(before, _)| before < epoch) {
                let earlier = last.iter().filter(|(other, (before, _))| *other != robot && before < epoch);
                after.extend(earlier.map(|(_, (_, place))| *place));
            }
            after.sort_unstable();
            after.dedup();
            last.insert(robot.clone(), (*epoch, place));
            let robot = course.place(robot);
            course.steps.push(Deed { robot, action: action.clone(), args: args.clone(), time, after });
            places.insert(key, place);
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
