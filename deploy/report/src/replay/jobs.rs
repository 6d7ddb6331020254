//! When each job arrived, and when it was open, running and done.
//!
//! A run that has ended has a row for each job, and a job's index here is that of its row. Where the rows are missing or
//! lack times, as in a run that goes on or a standing team, the jobs are the literals of the goal.

use std::collections::HashMap;

use lamma_protocol::record::{Applied, JobResult, JobState};
use lamma_team::account::{Kind, Spans, words};

use super::run::Run;

pub(crate) struct Progress<'a> {
    /// Such as `wash panel1`, or `(washed panel1)`. The words after the first are its objects.
    pub name: &'a str,
    /// `None` if the team has not learnt of it.
    pub arrived: Option<f64>,
    /// Where the step that did it took place.
    pub done_at: Option<usize>,
    pub open: Spans,
    pub running: Spans,
    pub done: Spans,
}

/// Whether the rows say when each job was open. A row has no end if no step has done its job.
pub(crate) fn are_timed(rows: &[JobResult]) -> bool {
    !rows.is_empty() && rows.iter().all(|row| row.state != JobState::Done || row.end.is_some())
}

pub(crate) fn progress<'a>(run: &'a Run, rows: &'a [JobResult]) -> Vec<Progress<'a>> {
    if are_timed(rows) { of_rows(run, rows) } else { of_literals(run) }
}

fn of_rows<'a>(run: &Run, rows: &'a [JobResult]) -> Vec<Progress<'a>> {
    let thousandths = |time: f64| (time * 1e3).round() as i64;
    let mut places = HashMap::new();
    for (step, at) in run.history.steps.all.iter().zip(&run.whereabouts) {
        places.insert((step.id.robot, thousandths(step.applied.end)), at.place);
    }
    let since = |from: Option<f64>, to| from.map(|from| Spans::between(from, to)).unwrap_or_default();
    let mut jobs = Vec::new();
    for row in rows {
        let arrived = row.arrived.filter(|_| row.state != JobState::Undiscovered);
        let robot = row.robots.first().and_then(|name| run.history.names.find(name));
        jobs.push(Progress {
            name: &row.name,
            arrived,
            done_at: robot.zip(row.end).and_then(|(robot, end)| *places.get(&(robot, thousandths(end)))?),
            open: since(arrived, row.end),
            running: since(row.start, row.end),
            done: since(row.end, None),
        });
    }
    jobs
}

fn of_literals(run: &Run) -> Vec<Progress<'_>> {
    let all = &run.history.steps.all;
    let mut achievers: HashMap<String, Vec<usize>> = HashMap::new();
    for (index, step) in all.iter().enumerate().filter(|(_, step)| step.kind == Kind::Working) {
        for fact in &step.applied.change.added {
            achievers.entry(fact.to_lowercase()).or_default().push(index);
        }
    }
    // The effects of a step that is still running are not in the log.
    let mut begun: HashMap<String, Vec<&Applied>> = HashMap::new();
    for step in all.iter().filter(|it| it.kind == Kind::Open && !run.history.is_move(&it.applied.action)) {
        for arg in &step.applied.args {
            begun.entry(arg.to_lowercase()).or_default().push(&step.applied);
        }
    }
    let mut jobs = Vec::new();
    for (goal, open) in run.facts.goals().filter(|(goal, _)| goal.positive) {
        let indices = achievers.get(&goal.fact.to_lowercase()).map_or(&[][..], Vec::as_slice);
        let mut steps = Vec::from_iter(indices.iter().map(|&index| &all[index].applied));
        steps.extend(
            words(&goal.fact).1.first().and_then(|it| begun.get(&it.to_lowercase())).into_iter().flatten(),
        );
        let times = steps.iter().flat_map(|step| [step.start, step.end]);
        let is_running = |time| steps.iter().any(|step| (step.start..step.end).contains(&time));
        jobs.push(Progress {
            name: &goal.fact,
            arrived: run.facts.arrival(goal),
            done_at: indices.first().and_then(|&index| run.whereabouts[index].place),
            open,
            running: Spans::wherever(times, is_running),
            done: run.facts.held_on_request(goal),
        });
    }
    jobs
}

/// From when the map names each object, so that it does not give away a job that the team has yet to find.
pub(crate) struct Known(HashMap<String, Option<f64>>);

impl Known {
    pub fn of(jobs: &[Progress<'_>]) -> Known {
        let mut first: HashMap<String, Option<f64>> = HashMap::new();
        for job in jobs {
            for object in words(job.name).1 {
                let time = first.entry(object.to_lowercase()).or_default();
                *time = time.iter().copied().chain(job.arrived).reduce(f64::min);
            }
        }
        Known(first)
    }

    /// The arrival of the object's first job, or 0 if it has no job. `None` if none of its jobs has arrived.
    pub fn since(&self, object: &str) -> Option<f64> {
        self.0.get(&object.to_lowercase()).copied().unwrap_or(Some(0.0))
    }
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::RawLine;
    use serde_json::{Value, json};

    use super::*;

    fn replayed(lines: &[Value]) -> Run {
        let mut run = Run::default();
        for line in lines {
            let mut line = line.clone();
            line["t"] = json!(0);
            run.learn(&RawLine::new(&line.to_string()).unwrap()).unwrap();
        }
        run
    }

    fn goal(conditions: &[&str]) -> Value {
        let subtasks = conditions.iter().map(|goal| json!({"id": goal, "text": "", "goal": goal}));
        json!({"kind": "understood", "subtasks": Value::from_iter(subtasks)})
    }

    #[test]
    fn each_row_of_a_forall_goal_is_a_job() {
        let run = replayed(&[goal(&["(forall (?v - victim) (treated ?v))"])]);
        let rows = json!([
            {"name": "treat a", "state": "done", "robots": [], "arrived": 1, "start": 2, "end": 4},
            {"name": "treat b", "state": "missed", "robots": [], "arrived": 0},
            {"name": "treat c", "state": "undiscovered", "robots": [], "arrived": 0},
        ]);
        let rows: Vec<JobResult> = serde_json::from_value(rows).unwrap();
        let jobs = progress(&run, &rows);
        let at = |spans: &Spans| [0.0, 1.0, 3.0, 4.0].map(|time| spans.contains(time));
        assert_eq!(at(&jobs[0].open), [false, true, true, false]);
        assert_eq!(at(&jobs[0].running), [false, false, true, false]);
        assert_eq!(at(&jobs[0].done), [false, false, false, true]);
        assert_eq!([at(&jobs[1].open), at(&jobs[2].open)], [[true; 4], [false; 4]]);
        let known = Known::of(&jobs);
        assert_eq!(["a", "b", "c", "d"].map(|it| known.since(it)), [Some(1.0), Some(0.0), None, Some(0.0)]);
    }

    #[test]
    fn a_run_that_goes_on_knows_only_the_goals_that_have_arrived() {
        let arrival = |time, goal| json!({"kind": "arrived", "time": time, "subtask": goal, "goal": goal});
        let goals = goal(&["(surveyed d)", "(treated a)", "(treated b)"]);
        let run = replayed(&[goals.clone(), arrival(0, "(surveyed d)"), arrival(5, "(treated a)"), goals]);
        let jobs = progress(&run, &[]);
        assert_eq!(Vec::from_iter(jobs.iter().map(|job| job.open.contains(9.0))), [true, true, false]);
        let known = Known::of(&jobs);
        assert_eq!(["d", "a", "b"].map(|it| known.since(it)), [Some(0.0), Some(5.0), None]);
    }
}
