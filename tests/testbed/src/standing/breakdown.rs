//! The second part of a simulated standing team's run on a random site: after the first orders are served, something
//! breaks for good, and further orders come. `schedule` drives it, and asks for the verdict at the end.
//!
//! Once the team has come to rest, each order must be done if `lamma solve` can do it without the broken thing and
//! without what hung steps and those granted behind them hold. Any other order must name the broken thing as its reason, unless it would have no plan
//! even after a repair.

use lamma_coordinator::standing::internal::OpenMissions;
use lamma_coordinator::standing::{
    Answer, Objective, Rejection, Request, Standing, State, Submission, Ticket,
};
use lamma_pddl::parse_condition;
use lamma_planner::WorldState;
use lamma_protocol::Tick;

use super::executors::Executors;
use super::invariants::{Invariant, Violation};
use crate::sites::Fault;

const OBSERVE: Ticket = Ticket(5_000);
/// A team is at rest if no step has succeeded for so many microseconds. It is longer than any rest of a robot.
const REST_US: u64 = 35_000_000;
/// A failing step is tried again and again, so a team may never be at rest. It passes as soon as it is right in a pause of so
/// many microseconds.
const PAUSE_US: u64 = 2_000_000;

pub(super) struct Breakdown {
    pub fault: Fault,
    goals: Vec<String>,
    /// A team that takes more steps than this after the fault is taken to go round in circles.
    most_steps: usize,
    begun: Option<Begun>,
}

struct Begun {
    steps_before: usize,
    /// When the last step that succeeds ends.
    busy_until: Tick,
    /// The team has yet to confirm that it knows of the closed lane.
    is_reporting: bool,
    /// The number of steps at the last verdict in a pause.
    judged_at: Option<usize>,
    /// The number of orders that were not done when it passed in a pause.
    passed: Option<usize>,
}

fn id(number: usize) -> String {
    format!("back{number}")
}

impl Breakdown {
    pub fn new(fault: Fault, goals: Vec<String>, most_steps: usize) -> Breakdown {
        Breakdown { fault, goals, most_steps, begun: None }
    }

    pub fn begin(&mut self, now: Tick, steps: usize, truth: &mut WorldState) {
        if let Fault::Closed(_, lanes) = &self.fault {
            truth.facts.retain(|fact| lanes.iter().all(|lane| lane.atom != *fact));
        }
        let is_reporting = matches!(self.fault, Fault::Closed(..));
        self.begun =
            Some(Begun { steps_before: steps, busy_until: now, is_reporting, judged_at: None, passed: None });
    }

    pub fn has_begun(&self) -> bool {
        self.begun.is_some()
    }

    pub fn is_reporting(&self) -> bool {
        self.begun.as_ref().is_some_and(|begun| begun.is_reporting)
    }

    pub fn note_step(&mut self, ends_at: Tick) {
        self.begun.iter_mut().for_each(|begun| begun.busy_until = begun.busy_until.max(ends_at));
    }

    pub fn requests(&self, team: &Standing) -> Vec<(Ticket, Request)> {
        if let (Fault::Closed(_, lanes), true) = (&self.fault, self.is_reporting()) {
            let observations = lanes.iter().map(|lane| format!("(not {})", lane.atom)).collect();
            return vec![(OBSERVE, Request::Observe { observations })];
        }
        let is_new =
            |(number, _): &(usize, &String)| team.missions().all(|it| it.submission.id != id(*number));
        let submit = |(number, goal): (usize, &String)| {
            (Ticket(0), Request::Submit(Submission::new(id(number), Objective::Goal(goal.clone()))))
        };
        self.goals.iter().enumerate().filter(|_| self.has_begun()).filter(is_new).map(submit).collect()
    }

    pub fn hear(&mut self, ticket: Ticket, answer: &Result<Answer, Rejection>) {
        if let Some(begun) = self.begun.as_mut().filter(|_| ticket == OBSERVE && answer.is_ok()) {
            begun.is_reporting = false;
        }
    }

    /// Judges a team that has paused with each order done or naming the broken thing, once in each pause.
    pub fn judge_pause(&mut self, team: &Standing, executors: &Executors, now: Tick, steps: usize) {
        let is_new = |it: &Begun| now > it.busy_until.after_us(PAUSE_US) && it.judged_at != Some(steps);
        let is_settled = |number: usize| {
            team.missions().find(|it| it.submission.id == id(number)).is_some_and(|it| {
                it.state == State::Done || self.is_named_in(it.reason.as_deref().unwrap_or_default())
            })
        };
        if self.begun.as_ref().is_some_and(is_new) && (0..self.goals.len()).all(is_settled) {
            let passed = self.judge(team, executors, steps).ok();
            self.begun = self.begun.take().map(|begun| Begun { judged_at: Some(steps), passed, ..begun });
        }
    }

    /// Whether it is time for the verdict.
    pub fn is_over(&self, team: &Standing, now: Tick, steps: usize) -> bool {
        let Some(begun) = &self.begun else { return false };
        let is_done =
            |number| team.missions().any(|it| it.submission.id == id(number) && it.state == State::Done);
        begun.passed.is_some()
            || now > begun.busy_until.after_us(REST_US)
            || steps - begun.steps_before > self.most_steps
            || (0..self.goals.len()).all(is_done)
    }

    /// Gives the number of orders that the fault has kept from being done.
    pub fn judge(&self, team: &Standing, executors: &Executors, steps: usize) -> Result<usize, Violation> {
        if let Some(undone) = self.begun.as_ref().and_then(|begun| begun.passed) {
            return Ok(undone);
        }
        let violation = |how: String| Err((Invariant::Finishes, format!("after {:?}: {how}", self.fault)));
        let taken = steps - self.begun.as_ref().map_or(0, |begun| begun.steps_before);
        if taken > self.most_steps {
            return violation(format!("the team is not at rest after {taken} steps"));
        }
        let truth = &executors.truth;
        let hung = truth.running.values().flat_map(|step| step.act.args.iter().map(ToString::to_string));
        let granted =
            executors.queued.values().flat_map(|step| step.args.iter().chain([&step.robot]).cloned());
        let (mut unusable, mut repaired) = (Vec::from_iter(hung.chain(granted)), truth.state.clone());
        match &self.fault {
            Fault::Closed(_, lanes) => repaired.facts.extend(lanes.iter().map(|lane| lane.atom.clone())),
            other => unusable.extend(other.names()),
        }
        let mut undone = 0;
        for (number, goal) in self.goals.iter().enumerate() {
            let Some(mission) = team.missions().find(|it| it.submission.id == id(number)) else {
                return violation(format!("{} was not accepted", id(number)));
            };
            if mission.state == State::Done {
                continue;
            }
            undone += 1;
            let goal = parse_condition(goal).expect("the goal parses");
            let plan = |state: &WorldState, unusable: &[String]| {
                OpenMissions::of_goal(team, &goal, state.clone(), unusable).planned_steps()
            };
            let reason = mission.reason.as_deref().unwrap_or_default();
            let status = format!("{} is {:?} ({reason})", id(number), mission.state);
            // A hung step may still end, and take its robot to where a rule counts it.
            let planned = plan(&truth.state, &unusable);
            if let Some(planned) = planned.and_then(|_| plan(&executors.state_after_open_steps(), &unusable))
            {
                return violation(format!("{status}, although a plan has {planned} steps"));
            }
            if !self.is_named_in(reason) && plan(&repaired, &[]).is_some() {
                return violation(format!("{status}, and does not name what is broken"));
            }
        }
        Ok(undone)
    }

    fn is_named_in(&self, reason: &str) -> bool {
        let names = self.fault.names();
        reason.split(|c: char| !c.is_alphanumeric()).any(|word| names.iter().any(|name| name == word))
    }
}
