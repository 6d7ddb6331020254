//! What each process of a team is doing, for `lamma top`: rebuilt from the run's event log, with CPU and memory from
//! the system.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use lamma_protocol::record::{Begin, Entry, Line, Ordered, PlannedStep, RawLine};
use lamma_protocol::shell_word;
use lamma_standing::MissionStatus;
use serde::Serialize;

use super::lifecycle::Lifecycle;
use super::reader::Reader;
use super::usage::Process;
use super::wording;

/// How many finished missions stay in view.
const FINISHED_MISSIONS: usize = 5;

/// A run at one moment.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Team {
    /// Its id.
    pub run: String,
    /// What was asked for.
    pub task: String,
    /// The coordinator's phase.
    pub phase: String,
    /// How it ended, once it has.
    pub outcome: Option<String>,
    /// The time from the run's beginning to its latest event.
    pub elapsed_ms: f64,
    /// The robots, then the coordinator and the simulator.
    pub members: Vec<Member>,
    /// A standing team's open missions and its last finished ones.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub missions: Vec<MissionStatus>,
    #[serde(skip)]
    plan: BTreeMap<(String, u32), PlannedStep>,
    #[serde(skip)]
    plan_epoch: Option<u64>,
    #[serde(skip)]
    lifecycle: Lifecycle,
}

/// What a member does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Nothing has been heard from it yet.
    #[default]
    Joining,
    /// It has nothing to do for now.
    Idle,
    /// It plans its part.
    Planning,
    /// It carries out a step.
    Acting,
    /// Its next step cannot begin yet.
    Waiting,
    /// It has done its part.
    Done,
    /// It has left, as told.
    Left,
    /// It is counted as gone.
    Lost,
    /// It coordinates or simulates.
    Serving,
}

impl State {
    /// In a word.
    pub fn name(self) -> &'static str {
        match self {
            State::Joining => "joining",
            State::Idle => "idle",
            State::Planning => "planning",
            State::Acting => "acting",
            State::Waiting => "waiting",
            State::Done => "done",
            State::Left => "left",
            State::Lost => "lost",
            State::Serving => "serving",
        }
    }
}

/// A robot, the coordinator or the simulator.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Member {
    /// Its name, such as `robot1`.
    pub name: String,
    /// What it does.
    pub state: State,
    /// Steps of the present plan that it has done.
    pub step: u32,
    /// Steps of the present plan in all.
    pub steps: u32,
    /// What it does, or what it waits for.
    pub what: String,
    /// Its process, if it is on this host.
    pub pid: Option<u32>,
    /// How often its process was started again.
    pub restarts: u32,
    /// Its messages as the event log shows them: its own lines, and each of its steps that was applied or refused.
    pub messages: u64,
    /// Share of one processor, in percent: since the last look, or since its start.
    pub cpu_percent: Option<f64>,
    /// In bytes.
    pub memory: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    attempt_in_doubt: Option<String>,
    #[serde(skip)]
    epoch: u64,
    #[serde(skip)]
    planned: u32,
    #[serde(skip)]
    used: Duration,
}

impl Team {
    /// A team without members, to be filled by [`Team::learn`].
    pub fn new(run: &str) -> Team {
        Team { run: run.to_string(), ..Team::default() }
    }

    /// Updates the team with what has been written since.
    pub fn catch_up(&mut self, reader: &mut Reader) {
        self.learn(reader.raw_lines().into_iter().filter_map(RawLine::parse));
    }

    /// Whether one of the run's processes is alive.
    pub fn goes_on(&self, begin: &Begin) -> bool {
        self.lifecycle.goes_on(begin)
    }

    fn learn(&mut self, lines: impl Iterator<Item = Line>) {
        let mut missions = Vec::new();
        for line in lines {
            self.elapsed_ms = self.elapsed_ms.max(line.t as f64 / 1e3);
            self.lifecycle.learn(&line.entry);
            self.hear(&line);
            if let Entry::Mission(status) = &line.entry {
                missions.extend(status.read::<MissionStatus>());
            }
        }
        self.update(missions);
        let plan = std::mem::take(&mut self.plan);
        let done: BTreeMap<String, u32> = self.members.iter().map(|m| (m.name.clone(), m.step)).collect();
        self.members.iter_mut().for_each(|member| member.place(&plan, &done));
        self.plan = plan;
    }

    /// Puts the mission that has changed last first. All changes are taken at once, since thousands may be open.
    fn update(&mut self, changed: Vec<MissionStatus>) {
        if changed.is_empty() {
            return;
        }
        let mut seen = BTreeSet::new();
        let newest_first = changed.into_iter().rev().chain(std::mem::take(&mut self.missions));
        self.missions = newest_first.filter(|mission| seen.insert(mission.submission.id.clone())).collect();
        self.missions.sort_by_key(|mission| mission.state.is_final());
        let open = self.missions.partition_point(|mission| !mission.state.is_final());
        self.missions.truncate(open + FINISHED_MISSIONS);
    }

    fn member(&mut self, name: &str) -> &mut Member {
        let at = self.members.iter().position(|member| member.name == name).unwrap_or_else(|| {
            self.members.push(Member { name: name.to_string(), ..Member::default() });
            self.members.len() - 1
        });
        &mut self.members[at]
    }

    fn hear(&mut self, line: &Line) {
        if self.members.iter().any(|member| member.name == line.by) {
            self.member(&line.by).messages += 1;
        }
        match &line.entry {
            Entry::Task(task) => {
                self.task = wording::task(task);
                for robot in &task.team {
                    self.member(&robot.name);
                }
            }
            Entry::Started { role, name, pid, restarts } if role != "bridge" => {
                self.outcome = None;
                let serves = role != "robot";
                let member = self.member(name);
                (member.pid, member.restarts, member.used) = (Some(*pid), *restarts, Duration::ZERO);
                member.state = if serves { State::Serving } else { State::Joining };
            }
            Entry::Phase { phase } => self.phase.clone_from(phase),
            Entry::Plan(plan) => {
                let key = |step: &PlannedStep| ((step.robot.clone(), step.step), step.clone());
                // A standing team may hand out the steps of one epoch in many parts.
                let is_further_part = self.plan_epoch.replace(plan.epoch) == Some(plan.epoch);
                if !is_further_part {
                    self.plan.clear();
                }
                self.plan.extend(plan.steps.iter().map(key));
                for member in &mut self.members {
                    let own = plan.steps.iter().filter(|step| step.robot == member.name);
                    let known = if is_further_part { member.steps } else { 0 };
                    member.steps = own.map(|step| step.step).fold(known, u32::max);
                    member.enter(plan.epoch);
                }
            }
            Entry::Ordered { order, .. } => {
                let member = self.member(&line.by);
                member.planned = 0;
                member.turn(match order {
                    Ordered::Stand => State::Idle,
                    Ordered::Plan => State::Planning,
                    Ordered::Execute => State::Waiting,
                    Ordered::Leave => State::Left,
                });
            }
            Entry::Planned { .. } => self.member(&line.by).planned += 1,
            Entry::Applied(applied) => {
                let member = self.member(&applied.robot);
                member.enter(applied.epoch);
                member.step = member.step.max(applied.step);
                member.messages += 1;
                member.attempt_in_doubt = None;
            }
            Entry::Aborted { step, .. } => self.member(&step.robot).attempt_in_doubt = None,
            Entry::InDoubt { robot, attempt, .. } => {
                self.member(robot).attempt_in_doubt = Some(attempt.clone())
            }
            Entry::Removed { name } => self.members.retain(|member| member.name != *name),
            Entry::Refused(refused) => self.member(&refused.robot).messages += 1,
            Entry::Heard { robot, .. } => {
                let member = self.member(robot);
                if member.state == State::Joining {
                    member.state = State::Idle;
                }
            }
            Entry::Lost { robot, .. } => self.member(robot).state = State::Lost,
            Entry::Died { name, .. } if name != "bridge" => self.member(name).state = State::Lost,
            Entry::End { outcome, .. } => self.outcome = Some(outcome.clone()),
            _ => {}
        }
    }

    /// Asks the system what the processes use; `since` is when it was asked last.
    pub fn measure(&mut self, since: Option<Duration>) {
        for member in &mut self.members {
            let Some(process) = member.pid.and_then(Process::of) else {
                (member.cpu_percent, member.memory) = (None, None);
                continue;
            };
            let (used, time) = match since {
                Some(since) => (process.cpu.saturating_sub(member.used), since),
                None => (process.cpu, process.age),
            };
            member.used = process.cpu;
            member.memory = Some(process.memory);
            member.cpu_percent = Some(100.0 * used.as_secs_f64() / time.as_secs_f64().max(0.01));
        }
    }
}

impl Member {
    /// Sets the state. A lost member stays lost until a process of its name is started again.
    fn turn(&mut self, state: State) {
        if self.state != State::Lost {
            self.state = state;
        }
    }

    /// Resets the count of steps if the epoch is new. Plans and steps both call this, since a plan may be logged after
    /// its first steps.
    fn enter(&mut self, epoch: u64) {
        if epoch > self.epoch {
            (self.epoch, self.step) = (epoch, 0);
        }
    }

    /// Sets `state` and `what` from the member's next step in the plan, and from the steps that it waits for.
    fn place(&mut self, plan: &BTreeMap<(String, u32), PlannedStep>, done: &BTreeMap<String, u32>) {
        self.what.clear();
        if let Some(attempt) = &self.attempt_in_doubt {
            self.what = format!("in doubt: `lamma resolve {} done|failed`", shell_word(attempt));
            return self.turn(State::Waiting);
        }
        if !matches!(self.state, State::Waiting | State::Acting | State::Done) {
            if self.state == State::Planning && self.planned > 0 {
                self.what = format!("{} planned", self.planned);
            }
            return;
        }
        let Some(next) = plan.get(&(self.name.clone(), self.step + 1)) else {
            self.state = State::Done;
            return;
        };
        let act = wording::act(&next.action, &next.args);
        let open =
            next.after.iter().filter(|gate| done.get(&gate.robot).is_none_or(|done| *done < gate.step));
        let missing: Vec<String> = open
            .map(|gate| match plan.get(&(gate.robot.clone(), gate.step)) {
                Some(step) => format!("{} {}", gate.robot, wording::act(&step.action, &step.args)),
                None => format!("{} step {}", gate.robot, gate.step),
            })
            .collect();
        (self.state, self.what) = match missing.is_empty() {
            true => (State::Acting, act),
            false => (State::Waiting, format!("{} before {act}", some(&missing))),
        };
    }
}

/// The first of them, and how many more there are.
fn some(all: &[String]) -> String {
    match all {
        [first, _, _, ..] => format!("{first} and {} more", all.len() - 1),
        few => few.join(" and "),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(text: &str) -> impl Iterator<Item = Line> {
        text.lines().map(|line| RawLine::new(line).and_then(RawLine::parse).expect(line))
    }

    #[test]
    fn who_waits_for_whom_is_known_from_the_plan() {
        let mut team = Team::new("x");
        team.learn(lines(
            r#"{"t":1,"by":"launcher","kind":"task","instruction":"Cool it","seed":0,"team":[{"name":"a"},{"name":"b"}]}
{"t":2,"by":"launcher","kind":"started","role":"robot","name":"a","pid":1}
{"t":3,"by":"coordinator","kind":"phase","phase":"executing"}
{"t":4,"by":"coordinator","kind":"plan","epoch":1,"makespan":2,"bound":2,"steps":[{"robot":"a","step":1,"start":0,"duration":1,"action":"OpenObject","args":["Fridge_1"]},{"robot":"b","step":1,"start":1,"duration":1,"action":"PutObject","args":["Egg_1","Fridge_1"],"after":[{"robot":"a","step":1}]}]}
{"t":5,"by":"a","kind":"ordered","epoch":1,"order":"execute","count":1}
{"t":5,"by":"b","kind":"ordered","epoch":1,"order":"execute","count":1}"#,
        ));
        let states = |team: &Team| -> Vec<(State, String)> {
            team.members.iter().map(|member| (member.state, member.what.clone())).collect()
        };
        let open = "OpenObject(Fridge_1)";
        let put = "PutObject(Egg_1, Fridge_1)";
        assert_eq!(
            states(&team),
            [(State::Acting, open.into()), (State::Waiting, format!("a {open} before {put}"))]
        );
        team.learn(lines(
            r#"{"t":7,"by":"simulator","kind":"applied","robot":"a","epoch":1,"step":1,"action":"OpenObject","args":["Fridge_1"],"start":0,"end":1}"#,
        ));
        assert_eq!(states(&team), [(State::Done, String::new()), (State::Acting, put.into())]);
        team.learn(lines(
            r#"{"t":8,"by":"simulator","kind":"in_doubt","robot":"b","attempt":"x7","reason":""}"#,
        ));
        assert_eq!(states(&team)[1], (State::Waiting, "in doubt: `lamma resolve x7 done|failed`".into()));
        team.learn(lines(r#"{"t":9,"by":"coordinator","kind":"lost","robot":"b","why":"it was killed"}"#));
        assert_eq!((team.members[1].state, team.elapsed_ms), (State::Lost, 0.009));
    }
}
