//! The invariants of a single run in the deterministic testbed. The testbed reports directives, requests, answers,
//! world states and journal writes to the `Checker`, which compares them with its own copy of the world state.
//!
//! The checker sees only what processes *keep* (write to their journals) and publish: what a process had only in memory
//! when it died has not happened. A *frame* is a published world state. Each violation's text begins with one of these
//! names.
//!
//! | name | what |
//! |---|---|
//! | PRE-HOLDS | an action is applied only where it is possible |
//! | EFFECT-EXACT | it does what the domain says, and nothing else changes the world |
//! | ONCE | a step is applied once, in order, without gaps |
//! | NO-PHANTOM | a robot has asked for it |
//! | AS-PLANNED | it is the step that the coordinator has given that robot |
//! | BARRIER | the steps it waits for are done |
//! | FENCE | it belongs to the open epoch |
//! | CAPABLE | the robot has the skill |
//! | ONE-PLACE | a thing is in one place or one hand, a hand holds one thing |
//! | EPOCH-RISES | no epoch is opened twice, whoever was started again |
//! | CAUSED-EPOCH | no epoch is opened without a reason that the person is told |
//! | GRANT-FIRST | nobody is given anything in an epoch that no frame has shown |
//! | ONE-PLAN | who is to act in an epoch is told the same steps each time |
//! | KEPT-FIRST | nothing is acknowledged or shown that is not in the journal |
//! | RESULT-STABLE | a step that was answered for good has that answer for ever |
//! | SAME-WORLD | a simulator that is started again knows exactly the world that it had kept, and shows the same belief |
//! | GOES-ON | a journal that only its writer's death has cut short is no obstacle, and a damaged one is |
//! | ASKED-ONCE | what a language model has answered is not asked again |
//! | CHECKSUM | what was changed on the way is noticed |
//! | NO-ERROR | no process calls the run's end a fault |
//! | TRUTHFUL | the goal is reached if the coordinator says so, and is out of reach if it says that |
//! | BLAMELESS | nobody is given up to whom nothing has happened |
//! | ENDS | the run ends, and soon after the last fault |

mod world;

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::mission::result::{FaultResult, OutcomeKind, RunResult};
use lamma_planning::team::Member;
use lamma_protocol::message::{Ack, Directive, Grant, Order, Request, Step, Verdict};
use lamma_protocol::{AgentId, Epoch, Frame, Node, StepIndex};
use lamma_simulator::Arbiter;
use serde_json::{Value, from_value};

use crate::faults::FaultPlan;
use crate::scenario::Scenario;
use world::World;

/// The input that the simulator was handling when it wrote to its journal.
#[derive(Clone, Debug)]
pub enum Given {
    /// A robot's request.
    Request(AgentId, Request),
    /// A request for a new epoch, with the robots that are lost in it.
    Grant(Epoch, Vec<AgentId>),
    /// Anything else.
    Other,
}

impl Given {
    /// `None` for a record that is neither a step nor an epoch.
    fn of_record(record: &str) -> Option<Given> {
        let mut record: Value = serde_json::from_str(record).ok()?;
        if let Some(judged) = record.get_mut("judged") {
            let agent = from_value(judged["agent"].take()).ok()?;
            return Some(Given::Request(agent, from_value(judged["request"].take()).ok()?));
        }
        let grant: Grant = from_value(record.get_mut("granted")?["grant"].take()).ok()?;
        Some(Given::Grant(grant.epoch, grant.lost))
    }
}

/// Watches a run, and remembers the first violation.
pub struct Checker<'a> {
    scenario: &'a Scenario,
    world: World<'a>,
    /// Steps that robots have asked for.
    asked: BTreeSet<(AgentId, Epoch, StepIndex)>,
    /// Steps that were answered for good, and whether they were applied.
    answered: BTreeMap<(AgentId, Epoch, StepIndex), bool>,
    /// The steps of each robot in each epoch.
    plans: BTreeMap<(Epoch, AgentId), Vec<Step>>,
    shown: Epoch,
    /// The newest frame, with its version.
    frame: (u64, Vec<u64>),
    opened: u32,
    understood: bool,
    violation: Option<String>,
}

impl<'a> Checker<'a> {
    /// A checker for a run that is about to begin.
    pub fn new(scenario: &'a Scenario) -> Self {
        Checker {
            scenario,
            world: World::new(scenario),
            asked: BTreeSet::new(),
            answered: BTreeMap::new(),
            plans: BTreeMap::new(),
            shown: Epoch(0),
            frame: (0, Vec::new()),
            opened: 0,
            understood: false,
            violation: None,
        }
    }

    /// The first violation, if there was one.
    pub(crate) fn violation(&self) -> Option<&str> {
        self.violation.as_deref()
    }

    /// Notes a violation.
    pub(crate) fn violated(&mut self, name: &str, what: impl std::fmt::Display) {
        self.violation.get_or_insert_with(|| format!("{name}: {what}"));
    }

    fn must(&mut self, holds: bool, name: &str, what: impl FnOnce() -> String) {
        if !holds {
            self.violated(name, what());
        }
    }

    /// A robot asks for a step.
    pub(crate) fn asked(&mut self, agent: AgentId, request: &Request) {
        self.asked.insert((agent, request.epoch, request.step));
    }

    /// The coordinator tells a robot what to do.
    pub(crate) fn directed(&mut self, agent: AgentId, directive: &Directive) {
        let epoch = directive.epoch;
        match &directive.order {
            Order::Plan(_) | Order::Execute(_) if epoch > self.shown => {
                self.violated("GRANT-FIRST", format!("{epoch:?} is planned in before a frame shows it"));
            }
            Order::Execute(steps) => {
                let known = self.plans.entry((epoch, agent)).or_insert_with(|| steps.clone());
                let same = known == steps;
                self.must(same, "ONE-PLAN", || format!("{agent:?} is told other steps in {epoch:?}"));
            }
            Order::Continue { .. } => {
                self.violated("ONE-PLAN", format!("{agent:?} is told a part of its steps in {epoch:?}"));
            }
            Order::Plan(_) | Order::Stand | Order::Leave => {}
        }
    }

    /// The simulator has journalled the result of this input.
    pub(crate) fn kept(&mut self, given: &Given, arbiter: &Arbiter) {
        self.kept_all(std::slice::from_ref(given), arbiter);
    }

    /// The simulator has journalled these records, each of which says what it has handled.
    pub(crate) fn kept_records(&mut self, records: &[String], arbiter: &Arbiter) {
        self.kept_all(&Vec::from_iter(records.iter().filter_map(|record| Given::of_record(record))), arbiter);
    }

    fn kept_all(&mut self, inputs: &[Given], arbiter: &Arbiter) {
        let happened = inputs.iter().try_for_each(|given| match given {
            Given::Request(agent, request) => self.judged(*agent, request, arbiter),
            Given::Grant(epoch, lost) => {
                self.must(*epoch > self.world.epoch, "EPOCH-RISES", || format!("{epoch:?} is opened again"));
                self.opened += 1;
                self.world.open(*epoch, lost, arbiter)
            }
            Given::Other => Ok(()),
        });
        if let Err((name, what)) = happened.and_then(|()| self.world.is_that_of(arbiter, "EFFECT-EXACT")) {
            self.violated(name, what);
        }
    }

    fn judged(
        &mut self,
        agent: AgentId,
        request: &Request,
        arbiter: &Arbiter,
    ) -> Result<(), (&'static str, String)> {
        let before = self.world.progress(agent);
        if arbiter.progress().get(agent.index()).is_none_or(|now| *now == before) {
            return Ok(());
        }
        let say = |name, what: &str| Err((name, format!("{agent:?}, {}: {what}", request.act)));
        let (epoch, step) = (request.epoch, request.step);
        if epoch != self.world.epoch {
            return say("FENCE", "a request of another epoch was applied");
        }
        if step != before {
            return say("ONCE", "a step was skipped or applied twice");
        }
        if !self.asked.contains(&(agent, epoch, step)) {
            return say("NO-PHANTOM", "nobody has asked for it");
        }
        let Some(planned) = self.plans.get(&(epoch, agent)).and_then(|steps| steps.get(step.index())) else {
            return say("AS-PLANNED", "nobody has told it to do anything");
        };
        if (&planned.act, planned.slot, &planned.waits) != (&request.act, request.slot, &request.waits) {
            return say("AS-PLANNED", &format!("it was to do {}", planned.act));
        }
        if planned.gates.iter().any(|gate| self.world.progress(gate.agent) < gate.done) {
            return say("BARRIER", "a step it waits for is not done");
        }
        self.world.act(agent, &request.act)
    }

    /// The simulator has handled an input and journalled nothing, so its world must be unchanged.
    pub(crate) fn still(&mut self, arbiter: &Arbiter) {
        if let Err((name, what)) = self.world.is_that_of(arbiter, "KEPT-FIRST") {
            self.violated(name, what);
        }
    }

    /// The simulator was started again.
    pub fn restored(&mut self, arbiter: &Arbiter) {
        if let Err((name, what)) = self.world.is_that_of(arbiter, "SAME-WORLD") {
            self.violated(name, what);
        }
    }

    /// The simulator answers.
    pub(crate) fn answered(&mut self, agent: AgentId, ack: &Ack) {
        let key = (agent, ack.epoch, ack.step);
        let applied = match &ack.verdict {
            Verdict::Applied { .. } => true,
            Verdict::Refused(r) if r.cause.is_transient() => {
                return;
            }
            Verdict::Refused(_) => false,
        };
        let done = ack.epoch < self.world.epoch || self.world.progress(agent) > ack.step;
        self.must(!applied || done, "KEPT-FIRST", || format!("{key:?} is acknowledged before it is kept"));
        let before = *self.answered.entry(key).or_insert(applied);
        self.must(before == applied, "RESULT-STABLE", || format!("{key:?} is answered in two ways"));
    }

    /// The simulator shows the world.
    pub(crate) fn shown(&mut self, frame: &Frame<'_>) {
        let kept = frame.epoch() <= self.world.epoch
            && (frame.epoch() < self.world.epoch || self.world.has_done_at_least(frame));
        self.must(kept, "KEPT-FIRST", || format!("version {} is shown before it is kept", frame.version()));
        self.shown = self.shown.max(frame.epoch());
    }

    /// A version of the world is shown in one way, and none is taken back, however often the simulator is started again.
    pub(crate) fn published(&mut self, version: u64, words: &[u64]) {
        let (last, shown) = std::mem::replace(&mut self.frame, (version, words.to_vec()));
        let follows = version > last || version == last && shown == words;
        self.must(follows, "SAME-WORLD", || {
            format!("version {version} is shown after another version {last}")
        });
    }

    /// The language model is asked.
    pub(crate) fn model_asked(&mut self) {
        self.must(!self.understood, "ASKED-ONCE", || "the language model is asked again".into());
    }

    /// The coordinator has kept something; `answered` if it had the language model's answer by then.
    pub(crate) fn coordinator_kept(&mut self, answered: bool) {
        self.understood |= answered;
    }

    /// Who is lost at the end, as the coordinator tells it, and whether it had just not answered.
    fn lost(&self, result: &RunResult) -> Vec<(AgentId, bool)> {
        let about = |list: &[FaultResult], name: &str, what: &str| {
            list.iter()
                .filter(|f| f.text.strip_prefix(name).is_some_and(|rest| rest.starts_with(what)))
                .count()
        };
        let lost = |(agent, member): (AgentId, &Member)| {
            let name = member.name.as_str();
            let silent = about(&result.faults, name, " does not answer");
            let lost = silent + about(&result.faults, name, " went offline");
            (lost > about(&result.recoveries, name, " is back")).then_some((agent, silent > 0))
        };
        (0..).map(AgentId).zip(&self.scenario.team.members).filter_map(lost).collect()
    }

    /// The run has ended.
    pub(crate) fn ended(&mut self, result: &RunResult, faults: &FaultPlan) {
        let lost = self.lost(result);
        let hit = |agent| faults.hit(Node::Robot(agent));
        if let Some((agent, _)) = lost.iter().find(|(agent, silent)| *silent && !hit(*agent)) {
            self.violated("BLAMELESS", format!("{agent:?} was given up, and nothing had happened to it"));
        }
        let lost: Vec<AgentId> = lost.into_iter().map(|(agent, _)| agent).collect();
        let reason = result.reason.clone().unwrap_or_default();
        match result.outcome {
            OutcomeKind::Success => {
                let reached = self.scenario.goal_holds(self.world.state());
                self.must(reached, "TRUTHFUL", || "success is claimed and the goal does not hold".into());
            }
            OutcomeKind::Infeasible => {
                let feasible = self.scenario.is_feasible_without(&lost, self.world.state());
                self.must(!feasible, "TRUTHFUL", || format!("called infeasible without {lost:?}: {reason}"));
            }
            // After steps on assumptions nothing is proved.
            OutcomeKind::GaveUp
                if self.scenario.has_hidden_state()
                    && !self.scenario.is_feasible_without(&lost, self.world.state()) => {}
            OutcomeKind::GaveUp => self.violated("ENDS", format!("given up: {reason}")),
            OutcomeKind::Error | OutcomeKind::GoalNotReached | OutcomeKind::NeedsClarification => {
                self.violated("NO-ERROR", format!("{:?}: {reason}", result.outcome));
            }
        }
        let told = result.recoveries.iter().filter(|r| !r.text.starts_with("the coordinator")).count();
        // The first epoch needs no reason. Up to two more may come from decomposing the work more coarsely, which is
        // only a note.
        let opened = self.opened as usize;
        // A discovery of a hidden fact also opens an epoch without being listed as a recovery.
        let frame = Frame::new(&self.frame.1).ok();
        let discoveries = frame.map_or(0, |frame| frame.status().discoveries) as usize;
        self.must(opened <= 1 + told + 2 + discoveries, "CAUSED-EPOCH", || {
            format!("{opened} epochs and {told} reasons")
        });
    }

    /// Whether the sub-tasks have been done in the order that was asked for, so far.
    pub(crate) fn order(&mut self) {
        let kept = self.scenario.in_order(self.world.state());
        self.must(kept, "TRUTHFUL", || "a sub-task was done before what it was asked to follow".into());
    }
}
