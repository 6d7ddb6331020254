//! The arbiter between the begin and the end of a step, with requests that no correct plan would make.

use lamma_pddl::{Name, Source, Timing, parse_ground_atom, parse_problem, parse_timed_domain};
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::message::OperatorInput;
use lamma_protocol::message::Step;
use lamma_protocol::message::{Grant, Request};
use lamma_protocol::record::Entry;
use lamma_protocol::status::Session;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{
    Act, AgentId, Envelope, Epoch, Frame, Input, Machine, Message, Output, Revision, Status, Tick, Topic,
};
use lamma_simulator::{AgentSpec, Arbiter, Event, Happening, WorldConfig, WorldOptions};

const DOMAIN: &str = "(define (domain door) (:requirements :typing :durative-actions :numeric-fluents :continuous-effects)
  (:types robot box) (:predicates (ajar) (outside ?r - robot) (inside ?r - robot)) (:functions (wh ?r - robot))
  (:durative-action hold :parameters (?r - robot) :duration (= ?duration 8) :condition ()
    :effect (and (at start (ajar)) (at end (not (ajar)))))
  (:durative-action enter :parameters (?r - robot) :duration (= ?duration 8)
    :condition (and (at start (outside ?r)) (over all (ajar)))
    :effect (and (at start (not (outside ?r))) (decrease (wh ?r) (* #t 1)) (at end (inside ?r))))
  (:action slam :parameters (?r - robot) :effect (not (ajar)))
  (:action greet :parameters (?r ?mate - robot) :effect (inside ?r)))";
const PROBLEM: &str = "(define (problem p) (:domain door) (:objects a b c - robot crate - box)
  (:init (outside b) (= (wh b) 20)) (:goal (and)))";
const NAMES: [&str; 3] = ["a", "b", "c"];
const A: AgentId = AgentId(0);
const B: AgentId = AgentId(1);
const C: AgentId = AgentId(2);

fn arbiter(real: Option<AgentId>, journal: &[String]) -> Arbiter {
    arbiter_with_events(real, journal, vec![])
}

fn arbiter_with_events(real: Option<AgentId>, journal: &[String], events: Vec<Event>) -> Arbiter {
    let timed = parse_timed_domain(&Source::new("domain", DOMAIN)).unwrap().value;
    let problem = parse_problem(&Source::new("problem", PROBLEM)).unwrap().value;
    let skills = || timed.domain.actions.iter().map(|action| action.name.clone()).collect();
    let agents = NAMES.map(|name| AgentSpec { name: Name::new(name), skills: skills() }).into();
    let (domain, objects, init) = (timed.domain, problem.objects, problem.init);
    let config =
        WorldConfig { domain, objects, init, agents, on_lost: None, step_ms: 0, events, travel: None };
    let options =
        WorldOptions::default().with_timing(Timing::new(timed.durative, vec![])).with_executors(real);
    Arbiter::with_options(config, options).unwrap().replay(journal.iter().map(String::as_str)).unwrap()
}

struct Run {
    arbiter: Arbiter,
    real: Option<AgentId>,
    revision: Revision,
    journal: Vec<String>,
    status: Status,
    refusals: Vec<String>,
    now: Tick,
}

impl Run {
    fn new(real: Option<AgentId>) -> Run {
        let (revision, journal, status, refusals) = Default::default();
        let mut run =
            Run { arbiter: arbiter(real, &[]), real, revision, journal, status, refusals, now: Tick(0) };
        run.grant(&[]);
        run
    }

    /// At time 3, `a` holds the door and `b` is on its way in.
    fn at_the_door() -> Run {
        let mut run = Run::new(None);
        run.scheduled(A, "hold", (0.0, 8.0), 0.0);
        run.scheduled(B, "enter", (0.0, 8.0), 3.0);
        run
    }

    /// `b`'s executor is driving it in; gives the attempt's id.
    fn with_executor() -> (Run, String) {
        let mut run = Run::new(Some(B));
        run.observe(&["(ajar)"]);
        run.ask(B, Act::new("enter", ["b"]));
        let id = run.status.attempts[0].id.clone();
        (run, id)
    }

    fn send(&mut self, topic: Topic, message: Message) {
        self.revision = self.revision.next();
        self.handle(Input::Message(topic, Envelope { revision: self.revision, message }));
    }

    fn wait_until(&mut self, ms: u64) {
        self.now = Tick(0).after_ms(ms);
        self.handle(Input::Timeout);
    }

    fn handle(&mut self, input: Input<'_, ()>) {
        self.arbiter.handle(self.now, input);
        while let Some(output) = self.arbiter.poll_output() {
            match output {
                Output::Persist(record) => self.journal.push(record),
                Output::PublishFrame(words) => self.status = Frame::new(&words).unwrap().status(),
                Output::Record(entry) => {
                    if let Entry::Refused(refused) = *entry {
                        self.refusals.push(refused.reason);
                    }
                }
                _ => {}
            }
        }
    }

    fn restart(&mut self) {
        self.arbiter = arbiter(self.real, &self.journal);
    }

    fn grant(&mut self, lost: &[AgentId]) {
        self.send(
            Topic::Grant,
            Message::from(Grant { epoch: self.arbiter.epoch().next(), lost: lost.into() }),
        );
    }

    fn intervene(&mut self, what: OperatorInput) {
        let (grant, inputs) =
            (Grant { epoch: Epoch(0), lost: vec![] }, vec![(self.status.handled + 1, what)]);
        self.send(Topic::Grant, Message::Control { grant, carry_over: false, inputs });
    }

    fn observe(&mut self, texts: &[&str]) {
        self.intervene(OperatorInput::Observe(texts.iter().map(ToString::to_string).collect()));
    }

    fn report(&mut self, attempt: Option<(String, AttemptState)>, step: Option<Request>) {
        let report = ExecutorReport { session: Session(7), attempt, observations: vec![] };
        self.send(
            Topic::Request(B),
            Message::ExecutorReport { agent: B, report, step, after: None, readiness: None },
        );
    }

    fn ask(&mut self, agent: AgentId, act: Act) {
        self.ask_for(agent, Step::new(act, vec![]));
    }

    fn ask_for(&mut self, agent: AgentId, step: Step) {
        let request = Request::new(self.arbiter.epoch(), self.arbiter.progress()[agent.index()], step);
        match self.real == Some(agent) {
            true => self.report(None, Some(request)),
            false => self.send(Topic::Request(agent), Message::Request(agent, request)),
        }
    }

    fn scheduled(&mut self, agent: AgentId, action: &str, (start, duration): (f64, f64), next: f64) {
        let [start, duration, next] = [start, duration, next].map(Time::from_units);
        let slot = Slot {
            rank: agent.0.into(),
            start,
            duration,
            next: Some(next),
            overlapped: false,
            flexible: false,
        };
        let step = Step::new(Act::new(action, [NAMES[agent.index()]]), vec![]);
        self.ask_for(agent, Step { slot: Some(slot), ..step });
    }

    /// The facts, and `b`'s charge.
    fn world(&self) -> String {
        let state = self.arbiter.state();
        let facts: String = state.facts.iter().map(ToString::to_string).collect();
        format!("{facts} {}", state.values[&parse_ground_atom("(wh b)").unwrap()])
    }
}

#[test]
fn a_step_that_would_break_an_invariant_is_refused() {
    let mut run = Run::at_the_door();
    run.scheduled(C, "slam", (3.0, 0.0), 9.0);
    assert!(run.refusals[0].contains("over all"), "{:?}", run.refusals);
    assert_eq!(run.world(), "(ajar) 17");
    run.grant(&[]);
    assert_eq!((run.world().as_str(), run.status.makespan), ("(inside b) 12", 8.0));
}

#[test]
fn losing_the_door_holder_aborts_both_steps_also_after_a_snapshot() {
    for observations in [0, 510] {
        let mut run = Run::at_the_door();
        (0..observations).for_each(|_| run.observe(&["(not (inside c))"]));
        assert_eq!(run.journal.iter().any(|record| Arbiter::is_snapshot(record)), observations > 0);
        run.restart();
        run.grant(&[A]);
        assert_eq!(run.world(), "(outside b) 17");
        assert_eq!(run.status.numbers, [("(wh b)".to_string(), 17.0)]);
    }
}

#[test]
fn a_lost_robot_takes_no_part_in_the_step_of_another() {
    let mut run = Run::new(None);
    run.grant(&[A]);
    run.ask(B, Act::new("greet", ["b", "a"]));
    assert_eq!(run.refusals, ["a is considered lost"]);
}

#[test]
fn an_epoch_waits_for_a_running_executor() {
    let (mut run, id) = Run::with_executor();
    run.grant(&[]);
    run.intervene(OperatorInput::Resolve { attempt: id.clone(), done: false, observed: vec![] });
    assert_eq!((run.arbiter.epoch(), run.status.rejected.len()), (Epoch(1), 1));
    run.restart();
    run.report(Some((id, AttemptState::Ended(Ending::default()))), None);
    assert_eq!((run.arbiter.epoch(), run.world().as_str()), (Epoch(2), "(ajar)(inside b) 12"));
}

#[test]
fn a_step_in_doubt_keeps_its_reservations_until_it_is_settled() {
    for (resolution, world) in
        [(Some(true), "(inside b) 12"), (Some(false), "(outside b) 20"), (None, "(inside b) 12")]
    {
        let (mut run, attempt) = Run::with_executor();
        run.grant(&[B]);
        run.restart();
        run.ask(C, Act::new("slam", ["c"]));
        assert_eq!(run.world(), "(ajar) 20");
        match resolution {
            Some(done) => run.intervene(OperatorInput::Resolve { attempt, done, observed: vec![] }),
            None => run.observe(&["(INSIDE B)"]),
        }
        assert_eq!((run.world().as_str(), run.refusals.len()), (world, 0));
    }
}

#[test]
fn an_observation_is_applied_whole_or_not_at_all_and_stops_what_it_contradicts() {
    let (mut run, _) = Run::with_executor();
    let wrong =
        ["(inside crate)", "(inside z)", "(inside)", "(nope)", "(> (wh b) 1)", "(= (wh b) (/ 1 0))", "(ajar"];
    wrong.iter().for_each(|text| run.observe(&["(not (ajar))", text]));
    assert_eq!((run.world().as_str(), run.status.rejected.len()), ("(ajar) 20", wrong.len()));
    run.observe(&["(not (ajar))", "(= (wh b) -2.5)"]);
    assert_eq!((run.world().as_str(), run.status.attempts[0].stop), (" -2.5", true));
}

#[test]
fn an_event_waits_until_the_world_has_been_still() {
    let mut run = Run::new(None);
    run.arbiter = arbiter_with_events(None, &[], vec![Event { agent: A, step: 1, what: Happening::Fail }]);
    run.grant(&[]);
    run.ask(A, Act::new("slam", ["a"]));
    run.wait_until(200);
    run.ask(C, Act::new("slam", ["c"]));
    run.wait_until(400);
    assert!(run.refusals.is_empty(), "{:?}", run.refusals);
    run.wait_until(600);
    assert_eq!(run.refusals.len(), 1, "{:?}", run.refusals);
}
