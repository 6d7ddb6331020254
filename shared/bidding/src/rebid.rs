//! A call to insert and re-bid jobs on the team's timelines, and its text: terms as comments, a PDDL problem, and the
//! actions of the team.
//!
//! The coordinator's insertion sends a [`Rebid`] to a few robots. Each runs the search of `lamma_timeline`, which
//! removes jobs and inserts them again, and answers with a plan for the whole team.

use std::fmt;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_pddl::ast::{Condition, Decimal, Init, Problem};
use lamma_pddl::{Name, Source, Timing, parse_condition, parse_domain, parse_ground_atom};
use lamma_planner::Countdown;
use lamma_protocol::internal::Answer;
use lamma_protocol::message::{Act, PlanResult};
use lamma_protocol::timing::{Slot, Time};
use lamma_timeline::{Goal, Options, Pending, PlannedStep, Prices, Robot, Start, Task, TimeLimit, search};

use crate::call::{Call, CallError, Terms};

const HEADER: &str = "; rebid\n";
const DOMAIN: &str = "\n; the actions of the team\n";

/// What a robot is asked.
#[derive(Clone, Debug)]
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
    pub(crate) fn is_one(text: &str) -> bool {
        text.starts_with(HEADER)
    }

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

    /// Reads what [`fmt::Display`] writes.
    pub(crate) fn parse(text: &str) -> Result<Self, CallError> {
        let (call, domain) =
            text.split_once(DOMAIN).ok_or_else(|| CallError::Term(HEADER.trim().to_owned()))?;
        let mut domain = parse_domain(&Source::new("the actions of the team", domain))?.value;
        let mut problem = Call::parse(&Source::new("call for bids", call))?.problem;
        let task = Task {
            timing: Timing::unpack(&mut domain, &mut problem.init),
            invariants: lamma_structure::invariants(&domain),
            domain,
            objects: problem.objects,
            robots: Vec::new(),
            facts: Default::default(),
            values: Default::default(),
            now: 0.0,
            pending: Vec::new(),
            goals: Vec::new(),
            served: Vec::new(),
            prices: Prices::default(),
            partners_are_busy: false,
            equipment_actions: Vec::new(),
        };
        let options =
            Options { seed: 0, share: 1.0, limit: None, keeps_reserve: false, uses_forward_search: true };
        let mut rebid = Rebid { task, start: Start::Empty, options, time: Duration::MAX };
        for item in problem.init {
            match item {
                Init::Fact(fact) => rebid.task.facts.extend([fact]),
                Init::Value(function, value) => rebid.task.values.extend([(function, value.value())]),
            }
        }
        for line in call.lines().map_while(|line| line.strip_prefix("; ")) {
            rebid.read_term(line).ok_or_else(|| CallError::Term(line.to_owned()))?;
        }
        Ok(rebid)
    }

    fn read_term(&mut self, line: &str) -> Option<()> {
        let Rebid { task, start, options, time } = self;
        let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
        let (first, others) = rest.split_once(' ').unwrap_or((rest, ""));
        let number = || first.parse().ok().filter(|number: &f64| number.is_finite());
        match name {
            "seed" => options.seed = first.parse().ok()?,
            "share" => options.share = number()?,
            "effort" => options.limit = Some(first.parse().ok()?),
            "reserve" => options.keeps_reserve = true,
            "without-forward-search" => options.uses_forward_search = false,
            "seconds" => *time = Duration::try_from_secs_f64(number()?).unwrap_or(Duration::MAX),
            "now" => task.now = number()?,
            "partners-are-busy" => task.partners_are_busy = true,
            "equipment" => task.equipment_actions.push(Name::new(rest)),
            "time-price" => task.prices.time = number()?,
            "function-price" => task.prices.functions.extend([(parse_ground_atom(others).ok()?, number()?)]),
            "goal" => task.goals.push(Goal::required(parse_condition(rest).ok()?)),
            "penalty" => task.goals.last_mut()?.penalty = Some(number()?),
            "after" => task.goals.last_mut()?.after.push(first.parse().ok()?),
            "passing" => task.goals.last_mut()?.is_lasting = false,
            "by" => task.goals.last_mut()?.robots = Some(names(rest)),
            "robot" => task.robots.push(Robot {
                name: Name::new(first),
                skills: names(others),
                busy_for: 0.0,
                pace: 1.0,
            }),
            "busy-for" => task.robots.last_mut()?.busy_for = number()?,
            "pace" => task.robots.last_mut()?.pace = number()?,
            "pending" => {
                let (writable, atom) = others.split_once(' ')?;
                let (atom, writable) = (parse_ground_atom(atom).ok()?, writable.parse().ok()?);
                task.pending.push(Pending { atom, readable: number()?, writable });
            }
            "served" => task.served.push(Vec::new()),
            "serves" => task.served.last_mut()?.push(parse_ground_atom(rest).ok()?),
            "kept" => *start = Start::Kept(Vec::new()),
            "rival" => *start = Start::Rival(Vec::new()),
            "step" => {
                let (Start::Kept(steps) | Start::Rival(steps)) = start else { return None };
                let (action, args) = others.split_once(' ')?;
                steps.push(PlannedStep {
                    action: Name::new(action),
                    args: names(args),
                    start: number()?,
                    duration: None,
                });
            }
            _ => {}
        }
        Some(())
    }

    fn write_terms(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Rebid { task, start, options, time } = self;
        // Every option is named, so that a new one does not compile until it reaches the robot.
        let Options { seed, share, limit, keeps_reserve, uses_forward_search } = *options;
        writeln!(f, "; seed {seed}\n; share {share}\n; seconds {}", time.as_secs_f64())?;
        limit.iter().try_for_each(|limit| writeln!(f, "; effort {limit}"))?;
        task.equipment_actions.iter().try_for_each(|action| writeln!(f, "; equipment {action}"))?;
        for (term, is_set) in [
            ("reserve", keeps_reserve),
            ("without-forward-search", !uses_forward_search),
            ("partners-are-busy", task.partners_are_busy),
        ] {
            if is_set {
                writeln!(f, "; {term}")?;
            }
        }
        writeln!(f, "; now {}\n; time-price {}", task.now, task.prices.time)?;
        for (function, price) in &task.prices.functions {
            writeln!(f, "; function-price {price} {function}")?;
        }
        task.goals.iter().try_for_each(|goal| write_goal(goal, f))?;
        for Pending { atom, readable, writable } in &task.pending {
            writeln!(f, "; pending {readable} {writable} {atom}")?;
        }
        for atoms in &task.served {
            writeln!(f, "; served")?;
            atoms.iter().try_for_each(|atom| writeln!(f, "; serves {atom}"))?;
        }
        for Robot { name, skills, busy_for, pace } in &task.robots {
            writeln!(f, "; robot {name} {}\n; pace {pace}", words(skills))?;
            if *busy_for > 0.0 {
                writeln!(f, "; busy-for {busy_for}")?;
            }
        }
        let (term, steps) = match start {
            Start::Empty => return Ok(()),
            Start::Kept(steps) => ("kept", steps),
            Start::Rival(steps) => ("rival", steps),
        };
        writeln!(f, "; {term}")?;
        steps
            .iter()
            .try_for_each(|step| writeln!(f, "; step {} {} {}", step.start, step.action, words(&step.args)))
    }
}

impl fmt::Display for Rebid {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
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
        f.write_str(HEADER)?;
        self.write_terms(f)?;
        write!(f, "{}{DOMAIN}{domain}", Call::new(Terms::default(), problem))
    }
}

/// Writes a `goal` line, and then a line for each of that goal's properties.
fn write_goal(goal: &Goal, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    writeln!(f, "; goal {}", goal.condition.to_string().replace('\n', " "))?;
    goal.penalty.iter().try_for_each(|penalty| writeln!(f, "; penalty {penalty}"))?;
    goal.after.iter().try_for_each(|earlier| writeln!(f, "; after {earlier}"))?;
    goal.robots.iter().try_for_each(|robots| writeln!(f, "; by {}", words(robots)))?;
    if goal.is_lasting { Ok(()) } else { writeln!(f, "; passing") }
}

fn names(text: &str) -> Vec<Name> {
    text.split_whitespace().map(Name::new).collect()
}

fn words(names: &[Name]) -> String {
    Vec::from_iter(names.iter().map(Name::as_str)).join(" ")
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
    use lamma_pddl::{parse_timed_domain, parse_timed_problem};

    use super::*;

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
        let read = Rebid::parse(&written.to_string()).unwrap();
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
        let text = rebid().to_string();
        for (old, new) in
            [("; seed 7", "; seed x"), ("; rival\n", ""), (DOMAIN, ""), ("; now 1.5", "; now inf")]
        {
            assert!(Rebid::parse(&text.replace(old, new)).is_err(), "{old}");
        }
    }
}
