//! A call to insert and re-bid jobs on the team's timelines.
//!
//! The coordinator's insertion sends a [`Rebid`] to a few robots. Each runs the search of `lamma_timeline`, which
//! removes jobs and inserts them again, and answers with a plan for the whole team.

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::ast::{Condition, Decimal, Init, Problem};
use lamma_pddl::{Name, Source, Timing, parse_domain};
use lamma_planner::Countdown;
use lamma_protocol::codec::{decode_value, encode_value};
use lamma_protocol::message::{Act, Answer, Call, PlanResult};
use lamma_protocol::timing::{Slot, Time};
use lamma_timeline::{Options, PlannedStep, Start, Task, TimeLimit, search};
use serde::{Deserialize, Serialize};

use crate::call::{CallError, Compact, problem_of};

/// What a robot is asked.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Rebid {
    /// The whole team's task, with each robot's skills.
    pub task: Task,
    /// The plan to edit.
    pub start: Start,
    /// The seed, and the effort in counted work.
    pub options: Options,
    /// The search's share of the user's time limit. After it, the best plan so far is the answer.
    pub time: Duration,
}

impl Rebid {
    /// The whole plan, each step with its time. The answer says whether the time has ended the search.
    pub fn answer(&self, cancel: &AtomicBool) -> Answer {
        let countdown = Countdown::from(self.time);
        let time_left = || countdown.left().unwrap_or(Duration::MAX);
        let time_limit = TimeLimit::new(&time_left);
        let answer = match search(&self.task, &self.start, self.options, &time_limit, cancel) {
            Ok(steps) => {
                let acts = steps.iter().map(|step| Act::new(&step.action, &step.args)).collect();
                let slots = steps.iter().enumerate().map(slot).collect();
                Answer { slots, ..Answer::new(PlanResult::Found(acts)) }
            }
            Err(failure) => Answer::new(PlanResult::GaveUp(failure.to_string())),
        };
        if time_limit.has_ended_a_stage() { answer.cut_short() } else { answer }
    }

    /// The inverse of [`Rebid::call`].
    pub(crate) fn of(call: &Call) -> Result<Self, CallError> {
        let Call::Team { terms, domain, .. } = call else { return Err(CallError::Terms) };
        let mut rebid: Rebid = decode_value(terms).ok_or(CallError::Terms)?;
        let (task, mut problem) = (&mut rebid.task, problem_of(call)?);
        task.domain = parse_domain(&Source::new("the actions of the team", domain.as_str()))?.value;
        task.timing = Timing::unpack(&mut task.domain, &mut problem.init);
        task.invariants = lamma_structure::invariants(&task.domain);
        task.objects = problem.objects;
        for item in problem.init {
            match item {
                Init::Fact(fact) => task.facts.extend([fact]),
                Init::Value(function, value) => task.values.extend([(function, value.value())]),
            }
        }
        Ok(rebid)
    }

    pub fn call(&self) -> Call {
        let task = &self.task;
        let values = task
            .values
            .iter()
            .map(|(function, value)| Init::Value(function.clone(), Decimal(value.to_string())));
        let mut problem = Problem {
            name: Name::new("rebid"),
            domain: task.domain.name.clone(),
            objects: task.objects.clone(),
            init: task.facts.iter().cloned().map(Init::Fact).chain(values).collect(),
            goal: Condition::TRUE,
            metric: None,
        };
        let mut domain = task.domain.clone();
        task.timing.pack(&mut domain, &mut problem.init);
        let mut terms = Vec::new();
        encode_value(self, &mut terms);
        Call::Team { terms, problem: Compact(&problem).to_string(), domain: domain.to_string() }
    }
}

fn slot((rank, step): (usize, &PlannedStep)) -> Slot {
    Slot {
        rank: rank as u32,
        start: Time::from_units(step.start),
        duration: Time::from_units(step.duration.unwrap_or(0.0)),
        next: None,
        overlapped: false,
        flexible: false,
    }
}

/// The steps of an answer to a [`Rebid`]. `None` if one has no time.
pub fn planned_steps(acts: &[Act], slots: &[Slot]) -> Option<Vec<PlannedStep>> {
    let step = |(act, slot): (&Act, &Slot)| PlannedStep {
        action: Name::new(&act.action),
        args: act.args.iter().map(Name::new).collect(),
        start: slot.start.units(),
        duration: Some(slot.duration.units()).filter(|duration| *duration > 0.0),
    };
    (acts.len() == slots.len()).then(|| acts.iter().zip(slots).map(step).collect())
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;
    use lamma_pddl::{parse_condition, parse_timed_domain, parse_timed_problem};
    use lamma_timeline::{Goal, Prices, Robot};

    use super::*;

    fn names(text: &str) -> Vec<Name> {
        text.split(' ').map(Name::new).collect()
    }

    fn rebid() -> Rebid {
        let domain = "(define (domain d) (:predicates (lit ?l) (day)) (:functions (used))
            (:durative-action light :parameters (?r ?l) :duration (= ?duration 2)
              :condition (at start (day)) :effect (and (at end (lit ?l)) (at end (increase (used) 1)))))";
        let problem =
            "(define (problem p) (:domain d) (:objects ada a b) (:init (at 5 (day))) (:goal (lit a)))";
        let timed = parse_timed_domain(&Source::new("d", domain)).unwrap().value;
        let parsed = parse_timed_problem(&Source::new("p", problem)).unwrap().value;
        let used = GroundAtom::new("used", [""; 0]);
        let optional = Goal::optional(parse_condition("(lit b)").unwrap(), 0.5);
        let again = Goal {
            after: vec![0],
            is_lasting: false,
            robots: Some(names("ada")),
            ..Goal::required(parsed.problem.goal.clone())
        };
        let task = Task {
            domain: timed.domain,
            timing: Timing::new(timed.durative, parsed.literals),
            objects: parsed.problem.objects,
            robots: vec![Robot { name: Name::new("ada"), skills: names("light"), busy_for: 2.5, pace: 1.0 }],
            pending: Vec::new(),
            served: Vec::new(),
            facts: Default::default(),
            values: [(used.clone(), 0.0)].into(),
            now: 1.5,
            goals: vec![Goal::required(parsed.problem.goal), optional, again],
            prices: Prices { time: 0.25, functions: [(used, 3.0)].into() },
            partners_are_busy: true,
            equipment_actions: vec![Name::new("bake")],
            invariants: Vec::new(),
        };
        let step =
            PlannedStep { action: Name::new("light"), args: names("ada a"), start: 4.0, duration: None };
        let options = Options {
            seed: 7,
            share: 0.5,
            limit: Some(9_000),
            keeps_reserve: true,
            uses_forward_search: false,
        };
        Rebid { task, start: Start::Rival(vec![step]), options, time: Duration::from_secs(600) }
    }

    #[test]
    fn a_call_is_read_as_it_was_written() {
        let written = rebid();
        let read = Rebid::of(&written.call()).unwrap();
        assert_eq!((&read.start, read.options, read.time), (&written.start, written.options, written.time));
        assert_eq!((&read.task.robots, &read.task.prices), (&written.task.robots, &written.task.prices));
        assert_eq!(read.task.goals, written.task.goals);
        assert_eq!(read.task.timing.literals, written.task.timing.literals);
        let Answer { result: PlanResult::Found(acts), slots, .. } = read.answer(&false.into()) else {
            panic!("no plan")
        };
        let [step] = &planned_steps(&acts, &slots).unwrap()[..] else { panic!("{acts:?}") };
        assert_eq!((&step.args, step.start, step.duration), (&names("ada a"), 3.501, Some(2.0)));
    }

    #[test]
    fn an_answer_says_whether_the_time_has_ended_its_search() {
        for (time, is_cut_short) in [(Duration::ZERO, true), (Duration::MAX, false)] {
            let answer = Rebid { time, ..rebid() }.answer(&false.into());
            assert_eq!(answer.is_cut_short, is_cut_short);
        }
    }

    #[test]
    fn a_damaged_call_is_refused() {
        let Call::Team { terms, problem, domain } = rebid().call() else { panic!("it is for the team") };
        for terms in [&terms[1..], &terms[..terms.len() - 1], &[&terms[..], &[0]].concat()] {
            let call = Call::Team { terms: terms.to_vec(), problem: problem.clone(), domain: domain.clone() };
            assert!(Rebid::of(&call).is_err());
        }
    }
}
