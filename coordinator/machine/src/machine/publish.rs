//! The coordinator's outputs: events and the outcome for the supervisor (the launcher), epoch requests (*grants*) for
//! the arbiter, *directives* that tell a robot to plan or execute, and work for threads.
//!
//! Messages may be lost, so `repeat` publishes them again on a timer.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use lamma_lm::Note;
use lamma_pddl::ast::Condition;
use lamma_planning::jobs::index::JobIndex;
use lamma_planning::jobs::{self, Need, listed};
use lamma_planning::mission::Mission;
use lamma_planning::mission::result::{FaultResult, OutcomeKind};
use lamma_planning::plan::allocation::Allocation;
use lamma_protocol::message::{
    Directive, Event, EventKind, Grant, MAX_INTERVENTIONS, OperatorInput, Order, Outcome, Refusal,
};
use lamma_protocol::record::Entry;
use lamma_protocol::{AgentId, Epoch, JobId, Message, Output, SaidToEach, Tick};

use crate::fleet::receipts::Receipts;
use crate::language::question::Question;
use crate::machine::Coordinator;
use crate::machine::phase::Phase;
use crate::machine::phases::decomposing::shortened;
use crate::machine::work::Work;

/// The interval at which the grant, the outcome and due directives are repeated, in milliseconds. A shorter one makes
/// up for a lost message sooner, at the cost of more traffic.
const REPEAT_MS: u64 = 100;
/// A round of repeated directives passes over the team, so the pause after it has a millisecond for so many robots, up to
/// the longest.
const ROBOTS_PER_PAUSE_MS: u64 = 2;
const LONGEST_PAUSE_MS: u64 = 1_000;
/// Events kept for the supervisor.
const EVENT_WINDOW: usize = 400;
/// More robots than this are counted in an event, not named.
const MOST_NAMES: usize = 8;

/// Pending outputs, and what was published and has to be repeated.
pub(crate) struct Outbox {
    pub outputs: VecDeque<Output<Work>>,
    pub directives: SaidToEach<Directive>,
    pub events: VecDeque<Event>,
    pub events_dropped: u64,
    /// The outcome topic is out of date.
    pub untold: bool,
    pub repeat_at: Tick,
    /// When directives may next be repeated.
    directives_repeat_at: Tick,
    receipts: Receipts,
    /// For a standing team's scheduler: how the last plan ended, and the last refused step.
    pub ended: Option<(OutcomeKind, Option<String>)>,
    pub refused: Option<(Epoch, AgentId, Refusal)>,
    next_job: u64,
}

impl Outbox {
    pub fn new(members: usize) -> Self {
        Outbox {
            outputs: VecDeque::new(),
            directives: SaidToEach::nothing(members),
            events: VecDeque::new(),
            events_dropped: 0,
            untold: true,
            repeat_at: Tick(0),
            directives_repeat_at: Tick(0),
            receipts: Receipts::default(),
            ended: None,
            refused: None,
            next_job: 0,
        }
    }
}

impl Coordinator {
    pub(crate) fn event(&mut self, kind: EventKind, text: impl Into<String>) {
        let event = Event { tick_us: self.now.0, kind, text: text.into() };
        match kind {
            EventKind::Phase => self.write(Entry::Phase { phase: event.text.clone() }),
            EventKind::Note => self.write(Entry::Note { text: event.text.clone() }),
            // The simulator writes down the steps, and faults are told apart below.
            EventKind::Step { .. } | EventKind::Fault | EventKind::Progress => {}
        }
        // Nobody watches a standing team through its supervisor.
        if !self.fleet.policy.tells_supervisor {
            return;
        }
        self.outbox.events.push_back(event);
        if self.outbox.events.len() > EVENT_WINDOW {
            self.outbox.events.pop_front();
            self.outbox.events_dropped += 1;
        }
        self.outbox.untold = true;
    }

    /// Tells the user once how the instruction was taken, and adds the remark to the mission's assumptions.
    pub(crate) fn remark(&mut self, text: String) {
        let Some(understanding) = &mut self.mission.understanding else { return };
        let note = Note::remark(text.as_str());
        if !understanding.assumptions.contains(&note) {
            understanding.assumptions.push(note);
            self.event(EventKind::Note, text);
        }
    }

    /// Who does what, as it is going to be carried out. `earlier` has the robots of each job in the plan before.
    pub(crate) fn announce(
        &mut self,
        allocation: &Allocation,
        index: &JobIndex,
        earlier: &BTreeMap<jobs::JobId, BTreeSet<usize>>,
    ) {
        let Some(understanding) = &self.mission.understanding else { return };
        // The sub-tasks of an instruction were listed when it was understood.
        let is_listed = matches!(self.config.mission, Mission::Divide(None));
        let mut announced = Vec::new();
        let mut serving = allocation.workers_by_subgoal(&self.config.team, index);
        for (s, subgoal) in understanding.subgoals.iter().enumerate() {
            let members = Vec::from_iter(serving.remove(&s).unwrap_or_default());
            let names: Vec<String> = members.iter().map(|&m| self.name_of(AgentId(m as u16))).collect();
            if !members.is_empty() && self.mission.who.insert(s, members.clone()) != Some(members) {
                let who = match &names[..] {
                    _ if names.len() > MOST_NAMES => format!("{} robots", names.len()),
                    [others @ .., last] if !others.is_empty() => format!("{} and {last}", others.join(", ")),
                    _ => names.concat(),
                };
                let what = if is_listed { String::new() } else { format!(": {}", shortened(&subgoal.text)) };
                if is_listed || !self.is_site {
                    announced.push(format!("sub-task {} goes to {who}{what}", subgoal.id));
                }
            }
        }
        if self.is_site && !is_listed {
            for (&job, robots) in &self.mission.jobs.robots {
                let names = robots.iter().map(|&robot| &self.config.team.members[robot].name);
                if earlier.get(&job) != Some(robots) && !matches!(self.jobs()[job].need, Need::FinalPlace(_))
                {
                    announced.push(format!("{} goes to {}", self.jobs()[job].name, listed(names)));
                }
            }
        }
        announced.into_iter().for_each(|text| self.event(EventKind::Note, text));
    }

    /// In a site, the names of the jobs that make up a goal.
    pub(crate) fn site_jobs_of(&self, goal: &Condition) -> Option<String> {
        let jobs = self.is_site.then(|| self.jobs())?;
        let names: Option<Vec<&String>> =
            goal.conjuncts().into_iter().map(|part| Some(&jobs[jobs.find(part)?].name)).collect();
        names.map(listed)
    }

    pub(crate) fn fault(&mut self, text: impl Into<String>) {
        let text = text.into();
        self.write(Entry::Fault { text: text.clone() });
        self.mission.faults.push(FaultResult { at_ms: self.now.0 as f64 / 1e3, text: text.clone() });
        self.event(EventKind::Fault, text);
    }

    pub(crate) fn recovery(&mut self, text: impl Into<String>) {
        let text = text.into();
        self.mission.recoveries.push(FaultResult { at_ms: self.now.0 as f64 / 1e3, text: text.clone() });
        self.event(EventKind::Fault, text);
    }

    pub(crate) fn say_outcome(&mut self) {
        self.outbox.untold = false;
        let outcome = Outcome {
            phase: self.phase.label().into(),
            first_event: self.outbox.events_dropped,
            events: self.outbox.events.iter().cloned().collect(),
            result: self.mission.result.clone(),
        };
        self.outbox.outputs.push_back(Message::Outcome(outcome).publish());
    }

    pub(crate) fn say_grant(&mut self) {
        let grant = Grant { epoch: self.fleet.epoch, lost: self.fleet.granted_lost.clone() };
        let control = Message::Control {
            grant,
            carry_over: self.fleet.policy.always_carries_over || self.fleet.carries_over,
            inputs: self.fleet.interventions.clone(),
        };
        self.outbox.outputs.push_back(control.publish());
    }

    /// Sends input to the arbiter and returns its number; `None` if too much is waiting.
    pub(crate) fn intervene(&mut self, intervention: OperatorInput) -> Option<u64> {
        let pending = &mut self.fleet.interventions;
        if pending.len() >= MAX_INTERVENTIONS {
            return None;
        }
        // Numbering by the clock avoids the numbers of an earlier process, whose inputs may still be in transit.
        let last = pending.last().map_or(self.fleet.view.status().handled, |(number, _)| *number);
        let number = self.now.0.max(last + 1);
        pending.push((number, intervention));
        self.say_grant();
        Some(number)
    }

    pub(crate) fn direct(&mut self, agent: AgentId, order: Order) {
        let directive = Directive { epoch: self.fleet.epoch, order };
        if self.outbox.directives.last(agent) == Some(&directive) {
            return;
        }
        self.outbox.directives.news(agent, directive.clone(), self.now);
        self.outbox.outputs.push_back(Message::Directive(agent, directive).publish());
    }

    pub(crate) fn spawn(&mut self, job: Question) -> JobId {
        self.hand_out(Work::Ask(job))
    }

    pub(crate) fn hand_out(&mut self, work: Work) -> JobId {
        let id = JobId(self.outbox.next_job);
        self.outbox.next_job += 1;
        self.outbox.outputs.push_back(Output::Spawn(id, work));
        id
    }

    pub(crate) fn repeat(&mut self) {
        self.outbox.repeat_at = self.now.after_ms(REPEAT_MS);
        if self.fleet.epoch > Epoch(0) {
            self.say_grant();
        }
        if self.now >= self.outbox.directives_repeat_at {
            let pause_ms = LONGEST_PAUSE_MS.min(self.outbox.directives.agents() as u64 / ROBOTS_PER_PAUSE_MS);
            self.outbox.directives_repeat_at = self.now.after_ms(pause_ms.max(self.repeat_pause_ms()));
            self.repeat_directives();
        }
        self.say_outcome();
    }

    /// How much later than usual a message to or from a robot may be repeated.
    pub(crate) fn repeat_pause_ms(&self) -> u64 {
        self.options.repeat_ms.unwrap_or(0)
    }

    fn repeat_directives(&mut self) {
        // Dispatched steps are not repeated to a working robot. If it has missed some, it gets them once it stands
        // still.
        let attempts =
            self.fleet.view.status().attempts.iter().filter(|_| matches!(self.phase, Phase::Dispatching(_)));
        let mut is_working = vec![false; self.outbox.directives.agents()];
        for attempt in attempts {
            is_working.get_mut(attempt.agent.index()).into_iter().for_each(|it| *it = true);
        }
        let is_needed = |(agent, said): &(AgentId, &Directive)| match &said.order {
            Order::Execute(steps) | Order::Continue { steps, .. } => {
                let done = self.fleet.view.progress(*agent);
                !is_working[agent.index()] && self.outbox.receipts.needs_repetition(*agent, steps.len(), done)
            }
            _ => true,
        };
        let due = self.outbox.directives.due(self.now).filter(is_needed);
        self.outbox.outputs.extend(due.map(|(agent, d)| Message::Directive(agent, d.clone()).publish()));
    }
}
