//! Steps that are granted ahead, and observations that meet open steps.

use lamma_pddl::{Name, Source, Timing, parse_problem, parse_timed_domain};
use lamma_protocol::attempt::{AttemptState, Ending, ExecutorReport};
use lamma_protocol::message::{Gate, Grant, OperatorInput, Request, Step};
use lamma_protocol::status::Session;
use lamma_protocol::timing::{Slot, Time};
use lamma_protocol::{
    Act, AgentId, Awaited, Envelope, Epoch, Frame, Input, Machine, Message, Output, Revision, Stage, Status,
    StepIndex, Tick, Waits,
};
use lamma_simulator::{AgentSpec, Arbiter, WorldConfig, WorldOptions};

const INSTANT: &str = "(:action go :parameters (?r ?a ?b) :precondition (and (on ?r ?a) (clear ?b))
  :effect (and (not (on ?r ?a)) (on ?r ?b) (not (clear ?b)) (clear ?a)))";
const DURATIVE: &str = "(:durative-action go :parameters (?r ?a ?b) :duration (= ?duration 2)
  :condition (and (at start (on ?r ?a)) (at start (clear ?b)))
  :effect (and (at start (not (on ?r ?a))) (at start (not (clear ?b))) (at end (on ?r ?b)) (at end (clear ?a))))";
const PROBLEM: &str = "(define (problem p) (:domain d) (:objects r s t a b c d v w y z)
  (:init (on r a) (on s z) (on t v) (clear w) (clear b) (clear c) (clear d) (clear y)) (:goal (and)))";
const NAMES: [&str; 3] = ["r", "s", "t"];
const R: AgentId = AgentId(0);
const S: AgentId = AgentId(1);
const T: AgentId = AgentId(2);

struct Run {
    go: &'static str,
    arbiter: Arbiter,
    revision: Revision,
    now: Tick,
    journal: Vec<String>,
    status: Status,
    /// How many steps each robot has been granted in this epoch.
    granted: [u32; 3],
}

fn arbiter(go: &str, journal: &[String]) -> Arbiter {
    let text = format!(
        "(define (domain d) (:requirements :durative-actions) (:predicates (on ?r ?p) (clear ?p) (waved ?r)) {go}
           (:action wave :parameters (?r) :effect (waved ?r)))"
    );
    let timed = parse_timed_domain(&Source::new("domain", text)).unwrap().value;
    let problem = parse_problem(&Source::new("problem", PROBLEM)).unwrap().value;
    let agents =
        NAMES.map(|name| AgentSpec { name: Name::new(name), skills: ["go", "wave"].map(Name::new).into() });
    let config = WorldConfig {
        domain: timed.domain,
        objects: problem.objects,
        init: problem.init,
        agents: agents.into(),
        on_lost: None,
        step_ms: 0,
        events: vec![],
        travel: None,
    };
    let options =
        WorldOptions::default().with_timing(Timing::new(timed.durative, vec![])).with_executors([R, S, T]);
    Arbiter::with_options(config, options).unwrap().replay(journal.iter().map(String::as_str)).unwrap()
}

impl Run {
    /// Without and with durations.
    fn both() -> [Run; 2] {
        [INSTANT, DURATIVE].map(|go| {
            let (revision, journal, status, granted) = Default::default();
            let mut run =
                Run { go, arbiter: arbiter(go, &[]), now: Tick(0), revision, journal, status, granted };
            run.next_epoch();
            run
        })
    }

    fn send(&mut self, message: Message) {
        self.revision = self.revision.next();
        let topic = message.topic();
        self.handle(Input::Message(topic, Envelope { revision: self.revision, message }));
    }

    /// Lets the time pass, with a sign of life each second from the `living`.
    fn wait(&mut self, seconds: u64, living: &[AgentId]) {
        for _ in 0..seconds {
            self.now = self.now.after_ms(1_000);
            for &agent in living {
                let report = ExecutorReport { session: Session(7), attempt: None, observations: vec![] };
                self.send(Message::ExecutorReport {
                    agent,
                    report,
                    step: None,
                    after: None,
                    readiness: None,
                });
            }
            self.handle(Input::Timeout);
        }
    }

    fn doubts(&self) -> usize {
        self.status.attempts.iter().filter(|attempt| attempt.doubt.is_some()).count()
    }

    fn handle(&mut self, input: Input<'_, ()>) {
        self.arbiter.handle(self.now, input);
        while let Some(output) = self.arbiter.poll_output() {
            match output {
                Output::Persist(record) => self.journal.push(record),
                Output::PublishFrame(words) => self.status = Frame::new(&words).unwrap().status(),
                _ => {}
            }
        }
    }

    fn restart(&mut self) {
        self.arbiter = arbiter(self.go, &self.journal);
    }

    fn next_epoch(&mut self) {
        let grant = Grant { epoch: self.arbiter.epoch().next(), lost: vec![] };
        self.send(Message::Control { grant, carry_over: true, inputs: vec![] });
        self.granted = [0; 3];
    }

    fn input(&mut self, input: OperatorInput) {
        let (grant, inputs) =
            (Grant { epoch: Epoch(0), lost: vec![] }, vec![(self.status.handled + 1, input)]);
        self.send(Message::Control { grant, carry_over: true, inputs });
    }

    fn observe(&mut self, text: &str) {
        self.input(OperatorInput::Observe(vec![text.into()]));
    }

    fn add_rule(&mut self, id: &str, constraint: &str) {
        let (id, constraint) = (id.into(), constraint.into());
        self.input(OperatorInput::AddRule { id, constraint, source: None, prohibitions: vec![] });
    }

    /// Asks for a robot's first step of a timed plan, which may have to end after another robot's has begun.
    fn ask_timed(&mut self, agent: AgentId, way: [&str; 2], ends_after: Option<AgentId>) {
        let end = Vec::from_iter(ends_after.map(|agent| Awaited::Begin(Gate { agent, done: StepIndex(1) })));
        self.ask_with_waits(agent, way, Waits { begin: vec![], end });
    }

    fn ask_with_waits(&mut self, agent: AgentId, [from, to]: [&str; 2], waits: Waits) {
        let (start, duration) = (Time::from_units(0.0), Time::from_units(2.0));
        let slot =
            Slot { rank: agent.0.into(), start, duration, next: None, overlapped: false, flexible: true };
        let act = Act::new("go", [NAMES[agent.index()], from, to]);
        let step = Step { act, slot: Some(slot), waits, gates: vec![] };
        let step = Some(Request::new(self.arbiter.epoch(), StepIndex(0), step));
        let report = ExecutorReport { session: Session(7), attempt: None, observations: vec![] };
        self.send(Message::ExecutorReport { agent, report, step, after: None, readiness: None });
    }

    fn ids(&self, agent: AgentId) -> Vec<String> {
        self.status.attempts.iter().filter(|it| it.agent == agent).map(|it| it.id.clone()).collect()
    }

    fn stages(&self) -> Vec<Stage> {
        self.status.attempts.iter().map(|attempt| self.status.stage(attempt)).collect()
    }

    /// Whether the step is granted. If not, the request is withdrawn.
    fn ask_behind(&mut self, agent: AgentId, words: &str, gates: Vec<Gate>) -> bool {
        let mut words = words.split(' ');
        let act = Act::new(words.next().unwrap(), [NAMES[agent.index()]].into_iter().chain(words));
        let step =
            Request::new(self.arbiter.epoch(), StepIndex(self.granted[agent.index()]), Step::new(act, gates));
        let open = self.ids(agent);
        let report = ExecutorReport { session: Session(7), attempt: None, observations: vec![] };
        for step in [Some(step), None] {
            let (report, after) = (report.clone(), open.last().cloned());
            self.send(Message::ExecutorReport { agent, report, step, after, readiness: None });
        }
        let is_granted = self.ids(agent).len() > open.len();
        self.granted[agent.index()] += u32::from(is_granted);
        is_granted
    }

    fn ask(&mut self, agent: AgentId, words: &str) -> bool {
        self.ask_behind(agent, words, vec![])
    }

    fn end(&mut self, agent: AgentId, ok: bool) {
        let ending = Ending { failure: (!ok).then(|| "no".into()), observed: vec![] };
        let attempt = Some((self.ids(agent).remove(0), AttemptState::Ended(ending)));
        let report = ExecutorReport { session: Session(7), attempt, observations: vec![] };
        self.send(Message::ExecutorReport { agent, report, step: None, after: None, readiness: None });
    }

    /// Where `r` is, and the places that are not clear.
    fn world(&self) -> String {
        let facts = self.arbiter.state().facts.iter().map(ToString::to_string).collect::<String>();
        let places = ["a", "b", "c", "d"].into_iter();
        let own: String = places.clone().filter(|at| facts.contains(&format!("(on r {at})"))).collect();
        let taken: String = places.filter(|at| !facts.contains(&format!("(clear {at})"))).collect();
        format!("{own}/{taken}")
    }
}

#[test]
fn a_step_is_granted_only_behind_a_move_and_if_it_needs_nothing_of_others() {
    for mut run in Run::both() {
        assert!(run.ask(S, "go z d") && run.ask(R, "go a b"));
        assert!(!run.ask(R, "go a c"), "it will have left");
        assert!(!run.ask(R, "go b d"), "another robot is on its way there");
        assert!(!run.ask(R, "go b z"), "that robot may never leave");
        assert!(!run.ask_behind(R, "go b c", vec![Gate { agent: S, done: StepIndex(1) }]));
        assert!(run.ask(R, "go b c") && run.ask(R, "wave") && !run.ask(R, "go c b"));
        run.next_epoch();
        assert_eq!((&run.status.carried_over[..], &run.status.refused[..]), (&[S, R, R, R][..], &[][..]));
    }
}

#[test]
fn a_step_that_is_asked_for_ahead_waits_for_its_gates_without_a_refusal() {
    for mut run in Run::both() {
        assert!(run.ask(S, "go z y") && run.ask(R, "go a b"));
        let gates = vec![Gate { agent: S, done: StepIndex(1) }];
        let step =
            Some(Request::new(Epoch(1), StepIndex(1), Step::new(Act::new("go", ["r", "b", "z"]), gates)));
        let id = run.ids(R).remove(0);
        let attempt = Some((id.clone(), AttemptState::Ended(Ending::default())));
        let report = ExecutorReport { session: Session(7), attempt, observations: vec![] };
        run.send(Message::ExecutorReport { agent: R, report, step, after: Some(id), readiness: None });
        assert_eq!(run.ids(R).len(), 0);
        run.end(S, true);
        assert_eq!(run.ids(R).len(), 1);
    }
}

#[test]
fn void_steps_keep_their_places_until_the_vehicle_stands_also_after_a_snapshot() {
    for mut run in Run::both() {
        assert!(run.ask(R, "go a b") && run.ask(R, "go b c"));
        (0..510).for_each(|_| run.observe("(not (waved s))"));
        assert!(run.journal.iter().any(|record| Arbiter::is_snapshot(record)));
        run.restart();
        run.end(R, false);
        assert_eq!((run.world().as_str(), run.stages()), ("a/a", vec![Stage::Void]));
        assert!(run.status.attempts[0].stop && !run.ask(S, "go z c") && !run.ask(S, "go z b"));
        run.end(R, false);
        assert_eq!((run.status.failed.len(), run.ask(S, "go z c")), (1, true));
    }
}

#[test]
fn a_vehicle_that_drives_on_after_a_failure_is_in_one_place() {
    for mut run in Run::both() {
        assert!(run.ask(R, "go a b") && run.ask(R, "go b c"));
        run.end(R, false);
        run.end(R, true);
        run.restart();
        assert_eq!(run.world(), "c/c");
    }
}

#[test]
fn a_step_follows_one_of_an_earlier_epoch_and_is_refused_if_that_fails() {
    for ok in [true, false] {
        for mut run in Run::both() {
            assert!(run.ask(R, "go a b"));
            run.next_epoch();
            assert!(run.ask(R, "go b c"));
            run.restart();
            run.end(R, ok);
            run.end(R, ok);
            assert_eq!(run.arbiter.progress()[0], StepIndex(ok.into()));
            run.next_epoch();
            assert_eq!(
                (run.world().as_str(), run.status.refused.len()),
                if ok { ("c/c", 0) } else { ("a/a", 1) }
            );
        }
    }
}

#[test]
fn a_doubt_shows_its_latest_reason_also_after_a_restart() {
    let [mut run, _] = Run::both();
    assert!(run.ask(R, "go a b") && run.ask(R, "go b c"));
    for reason in ["cut off", "between two nodes"] {
        let attempt = Some((run.ids(R).remove(0), AttemptState::InDoubt(reason.into())));
        let report = ExecutorReport { session: Session(7), attempt, observations: vec![] };
        run.send(Message::ExecutorReport { agent: R, report, step: None, after: None, readiness: None });
    }
    run.restart();
    let reasons = Vec::from_iter(run.arbiter.attempts().map(|attempt| attempt.doubt.as_deref()));
    assert_eq!(reasons, [Some("between two nodes"); 2]);
}

#[test]
fn a_place_at_which_two_robots_were_observed_is_free_only_when_both_have_left() {
    for mut run in Run::both() {
        let observations = vec![(1, vec!["(on s a)".into()])];
        let report = ExecutorReport { session: Session(7), attempt: None, observations };
        run.send(Message::ExecutorReport { agent: S, report, step: None, after: None, readiness: None });
        let is_free =
            |run: &Run| run.arbiter.state().facts.iter().any(|fact| fact.to_string() == "(clear a)");
        assert!(run.ask(R, "go a b"));
        run.end(R, true);
        assert!(!is_free(&run));
        assert!(run.ask(S, "go a c"));
        run.end(S, true);
        assert!(is_free(&run));
    }
}

#[test]
fn a_rule_holds_wherever_a_robot_stops_in_its_queue() {
    for mut run in Run::both() {
        run.add_rule("apart", "(always (not (and (on r c) (on s y))))");

        assert!(run.ask(R, "go a b") && run.ask(R, "go b c") && run.ask(R, "go c d"));
        assert!(!run.ask(S, "go z y"));
    }
}

#[test]
fn a_step_that_a_rule_allows_only_after_an_open_one_waits_for_it() {
    let [mut run, _] = Run::both();
    run.add_rule("apart", "(always (not (and (on r a) (on s y))))");
    assert!(run.ask(R, "go a b"));
    run.next_epoch();
    assert!(!run.ask(S, "go z y"));
    run.end(R, true);
    assert!(run.ask(S, "go z y"));
}

#[test]
fn a_step_whose_end_would_break_a_rule_waits_until_the_other_robot_has_set_off() {
    let [_, mut run] = Run::both();
    run.add_rule("apart", "(always (not (and (on r a) (on s y))))");
    run.ask_timed(S, ["z", "y"], Some(R));
    assert_eq!(run.status.attempts.len(), 0);
    run.ask_timed(R, ["a", "b"], None);
    assert_eq!(run.status.attempts.len(), 2);
}

#[test]
fn a_step_still_waits_for_its_rule_when_a_third_robot_waits_for_it() {
    let [_, mut run] = Run::both();
    run.add_rule("one", "(always (not (and (on r a) (on s y))))");
    run.add_rule("other", "(always (not (and (on s z) (on t w))))");
    run.ask_timed(S, ["z", "y"], Some(R));
    run.ask_timed(T, ["v", "w"], Some(S));
    assert_eq!(run.status.attempts.len(), 0);
    run.ask_timed(R, ["a", "b"], None);
    assert_eq!(run.status.attempts.len(), 3);
}

#[test]
fn robots_that_wait_for_each_other_to_set_off_do_so_together() {
    let [_, mut run] = Run::both();
    run.add_rule("one", "(always (not (and (on r a) (on s y))))");
    run.add_rule("other", "(always (not (and (on s z) (on r b))))");
    run.ask_timed(S, ["z", "y"], Some(R));
    assert_eq!(run.status.attempts.len(), 0);
    run.ask_timed(R, ["a", "b"], Some(S));
    assert_eq!(run.status.attempts.len(), 2);
}

#[test]
fn a_robot_that_is_observed_during_a_step_ends_up_in_one_place() {
    for (ok, world) in [(true, "b/b"), (false, "d/d")] {
        for mut run in Run::both() {
            assert!(run.ask(R, "go a b"));
            run.observe("(on r d)");
            assert!(run.status.attempts[0].stop);
            run.end(R, ok);
            assert_eq!(run.world(), world);
        }
    }
}

#[test]
fn a_step_does_not_free_a_place_at_which_another_robot_was_observed() {
    let [_, mut run] = Run::both();
    assert!(run.ask(R, "go a b"));
    run.observe("(on s a)");
    run.end(R, true);
    assert_eq!(run.world(), "b/ab");
}

#[test]
fn the_observations_in_the_journal_of_a_release_stay_as_they_were() {
    let [mut run, _] = Run::both();
    run.observe("(on r d)");
    run.restart();
    assert_eq!(run.world(), "d/d");
    run.journal.iter_mut().for_each(|record| *record = record.replace(",\"completes\":true", ""));
    run.restart();
    assert_eq!(run.world(), "ad/a");
    run.observe("(on r d)");
    assert_eq!(run.world(), "d/d");
}

#[test]
fn a_step_that_awaits_anothers_begin_does_not_wait_for_its_end() {
    let [_, mut run] = Run::both();
    let begin = vec![Awaited::Begin(Gate { agent: R, done: StepIndex(1) })];
    run.ask_with_waits(S, ["z", "y"], Waits { begin, end: vec![] });
    assert_eq!(run.status.attempts.len(), 0);
    run.ask_timed(R, ["a", "b"], None);
    assert_eq!(run.status.attempts.len(), 2);
}

#[test]
fn a_robots_silence_counts_from_the_begin_of_its_step() {
    for mut run in Run::both() {
        assert!(run.ask(R, "go a b"));
        let step = Step::new(Act::new("go", ["s", "z", "a"]), vec![Gate { agent: R, done: StepIndex(1) }]);
        let step = Some(Request::new(run.arbiter.epoch(), StepIndex(0), step));
        let report = ExecutorReport { session: Session(7), attempt: None, observations: vec![] };
        run.send(Message::ExecutorReport {
            agent: S,
            report,
            step,
            after: Some("ended".into()),
            readiness: None,
        });
        run.wait(11, &[R]);
        run.end(R, true);
        run.wait(9, &[]);
        assert_eq!((run.ids(S).len(), run.doubts()), (1, 0));
        run.wait(2, &[]);
        assert_eq!(run.doubts(), 1);
    }
}

#[test]
fn the_arbiters_own_stall_is_no_robots_silence() {
    for mut run in Run::both() {
        assert!(run.ask(R, "go a b"));
        run.wait(1, &[R]);
        run.now = run.now.after_ms(60_000);
        run.wait(9, &[]);
        assert_eq!(run.doubts(), 0);
        run.wait(2, &[]);
        assert_eq!(run.doubts(), 1);
    }
}
