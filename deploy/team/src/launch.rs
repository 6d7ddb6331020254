//! A run from start to end, seen from the outside: start the team, watch, tear down.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lamma_bus::driver::birth_by_clock;
use lamma_bus::{Bus, Received};
use lamma_planning::mission::result::{Deviation, DeviationCode, MemberLoss, OutcomeKind, RunResult};
use lamma_protocol::liveness::Liveness;
use lamma_protocol::message::Outcome;
use lamma_protocol::{Envelope, Message, Node, Revision, Topic};

use crate::Transport;
use crate::deviations;
use crate::error::Failure;
use crate::inject::evidence::{Evidence, injected};
use crate::inject::stage::{comebacks, restarts};
use crate::inject::wake::Waking;
use crate::record::ProcessRecord;
use crate::record::{Chronicle, put_aside};
use crate::run::labels::WrittenNames;
use crate::run::model_usage::ModelUsage;
use crate::run::spec::RunSpec;
use crate::run::world::World;
use crate::team::host::Host;
use crate::team::inproc::InprocHost;
use crate::team::large_result;
use crate::team::processes::ProcessHost;
use crate::watch::Watcher;

/// How long the team may take beyond its own limit before it counts as hung.
const OVERTIME: Duration = Duration::from_secs(10);
/// How often the supervisor repeats itself and looks for the dead when nothing wakes it.
const PULSE: Duration = Duration::from_millis(50);

/// How long the coordinator has for its last word after an interrupt.
const LAST_WORD: Duration = Duration::from_millis(500);

/// A wait for one pulse that takes this long shows that the launcher has not been running.
const SUSPENDED: Duration = Duration::from_secs(10);

/// A team of more robots than this repeats its messages less often, where none gets lost.
const LARGE_TEAM: u16 = 100;
/// The pause between two repetitions then, for each robot of the team, in milliseconds.
const REPEAT_MS_PER_ROBOT: u64 = 2;

/// What a run leaves.
#[derive(Debug)]
pub struct Launched {
    /// The outcome.
    pub result: RunResult,
    /// Who took part.
    pub processes: Vec<ProcessRecord>,
    /// Logs and artefacts.
    pub folder: PathBuf,
    /// From the call to the end of the teardown.
    pub elapsed: Duration,
    /// What is known of the faults that were asked for.
    pub injected: Vec<Evidence>,
}

/// Runs the spec. Whatever happens, nothing of the run is left when this returns.
pub fn launch(
    mut spec: RunSpec,
    world: Arc<World>,
    bus: Transport,
    folder: &Path,
    watcher: &mut dyn Watcher,
) -> Result<Launched, Failure> {
    let start = Instant::now();
    spec.lm.account = Some(ModelUsage::begin(folder));
    spec.lm.note_listed_model();
    spec.options.coordinator.repeat_ms = repeat_ms(&spec, bus);
    spec.write(folder, &world)?;
    let spec = Arc::new(spec);
    put_aside(folder);
    let chronicle = Chronicle::begin(&spec, &world, bus.name(), folder);
    if spec.workers.is_some() && bus != Transport::Iceoryx2 {
        return Err(Failure::bad_input("--workers needs --bus iceoryx2"));
    }
    let mut host: Box<dyn Host> = match bus {
        Transport::Inproc => Box::new(InprocHost::start(&spec, &world, folder)?),
        Transport::Iceoryx2 | Transport::Zenoh => Box::new(ProcessHost::start(&spec, bus, folder)?),
    };
    for (node, after) in comebacks(&spec) {
        host.bring_back(node, Some(after))?;
    }
    for (_, node) in restarts(&spec).into_iter().filter(|_| bus != Transport::Inproc) {
        host.bring_back(node, Some(Duration::ZERO))?;
    }
    let waking = Waking::start(&spec, folder)?;
    let (mut result, processes) = supervise_run(host, &spec, watcher, &chronicle)?;
    drop(waking);
    spec.source.unveil(&mut result)?;
    WrittenNames::of(&spec.source).show_in(&mut result);
    let injected = injected(&spec, folder, &chronicle)?;
    Ok(Launched { result, processes, folder: folder.to_path_buf(), elapsed: start.elapsed(), injected })
}

/// A run lasts longer with each robot, so repetitions at a fixed pace would grow with the square of the team. Shared
/// memory loses nothing and the Zenoh transport repairs its own losses, unless faults are injected.
fn repeat_ms(spec: &RunSpec, bus: Transport) -> Option<u64> {
    let is_lossless = bus != Transport::Inproc && spec.fault_bus.is_none() && spec.inject.is_empty();
    lossless_repeat_ms(spec.team_size()).filter(|_| is_lossless && spec.executors.is_empty())
}

/// The least pause between two repetitions in a simulated team of this size, if it is large.
pub fn lossless_repeat_ms(robots: u16) -> Option<u64> {
    (robots > LARGE_TEAM).then(|| REPEAT_MS_PER_ROBOT * u64::from(robots))
}

/// Watches over a run that has been started, to its end, and ends everything whatever comes of it.
pub fn supervise(
    host: Box<dyn Host>,
    limit: Duration,
    watcher: &mut dyn Watcher,
    chronicle: &Chronicle,
) -> Result<(RunResult, Vec<ProcessRecord>), Failure> {
    supervise_with(host, limit, watcher, chronicle, &|noted, _| noted)
}

/// As [`supervise`], and completes the run's deviations.
pub fn supervise_run(
    host: Box<dyn Host>,
    spec: &RunSpec,
    watcher: &mut dyn Watcher,
    chronicle: &Chronicle,
) -> Result<(RunResult, Vec<ProcessRecord>), Failure> {
    supervise_with(host, limit(spec), watcher, chronicle, &|noted, processes| {
        let all = deviations::complete(noted, spec, chronicle.folder(), processes);
        all.iter().for_each(|deviation| chronicle.deviation(deviation));
        all
    })
}

fn supervise_with(
    mut host: Box<dyn Host>,
    limit: Duration,
    watcher: &mut dyn Watcher,
    chronicle: &Chronicle,
    complete: &dyn Fn(Vec<Deviation>, &[ProcessRecord]) -> Vec<Deviation>,
) -> Result<(RunResult, Vec<ProcessRecord>), Failure> {
    let started = host.processes();
    chronicle.started(&started);
    watcher.started(&started);
    let mut conversation = Conversation::new(limit);
    let watched = conversation.watch(host.as_mut(), watcher, chronicle);
    let processes = host.processes();
    let ended = host.end();
    let mut noted = watched
        .as_ref()
        .map_or_else(|failure| failure.deviations.clone(), |result| result.deviations.clone());
    noted.extend(conversation.suspension);
    let deviations = complete(noted, &processes);
    match &watched {
        Ok(result) => chronicle.end(result),
        Err(failure) => chronicle.end(&RunResult::unfinished(OutcomeKind::Error, &failure.text)),
    }
    let mut result = watched
        .and_then(|result| ended.map(|()| result))
        .map_err(|failure| failure.with_deviations(&deviations))?;
    result.deviations = deviations;
    result.is_interrupted = conversation.interrupted.is_some();
    Ok((result, processes))
}

/// How long a run may take in all.
pub fn limit(spec: &RunSpec) -> Duration {
    Duration::from_millis(spec.time_limit_ms) + OVERTIME
}

/// The launcher's side of what it and the coordinator tell each other.
struct Conversation {
    started: Instant,
    limit: Duration,
    stopping: bool,
    liveness: Liveness,
    revision: Revision,
    outcome: Option<(Revision, Outcome)>,
    next_event: u64,
    interrupted: Option<Instant>,
    /// Set if the launcher has stood still, which makes the run's times wrong.
    suspension: Option<Deviation>,
}

impl Conversation {
    fn new(limit: Duration) -> Self {
        Conversation {
            started: Instant::now(),
            limit,
            stopping: false,
            liveness: Liveness::default(),
            // Where the coordinator is started by hand, its launcher's part is started again with it.
            revision: birth_by_clock(),
            outcome: None,
            next_event: 0,
            interrupted: None,
            suspension: None,
        }
    }

    fn watch(
        &mut self,
        host: &mut dyn Host,
        watcher: &mut dyn Watcher,
        chronicle: &Chronicle,
    ) -> Result<RunResult, Failure> {
        loop {
            let received = self.receive(host.bus());
            self.tell(watcher);
            if let Some(result) = self.result(chronicle.folder())? {
                self.stopping = true;
                self.say(host.bus())?;
                return Ok(result);
            }
            // Who was told to stop may end.
            let deaths = if self.stopping { Vec::new() } else { host.deaths() };
            if let Some(failure) = host.failure() {
                return Err(failure);
            }
            // The robots of a worker die and return together, and one message tells of all.
            for of_process in deaths.chunk_by(|a, b| a.name == b.name) {
                chronicle.died(&of_process[0].name, &of_process[0].how);
                of_process.iter().try_for_each(|death| self.died(death.node, &death.how))?;
            }
            if !deaths.is_empty() {
                self.say(host.bus())?;
            }
            let returned = BTreeSet::from_iter(host.returned());
            if !returned.is_empty() {
                self.liveness.dead.retain(|agent| !returned.contains(&Node::Robot(*agent)));
                self.say(host.bus())?;
            }
            let paused = host.paused();
            if paused != self.liveness.paused {
                self.liveness.paused = paused;
                self.say(host.bus())?;
            }
            if host.interrupted() && self.interrupted.is_none() {
                self.interrupted = Some(Instant::now());
                self.stopping = true;
                self.say(host.bus())?;
            }
            // The coordinator says how far the run had come, if it still can.
            if self.interrupted.is_some_and(|at| at.elapsed() > LAST_WORD) {
                return Ok(RunResult::unfinished(OutcomeKind::GaveUp, "interrupted"));
            }
            if self.started.elapsed() > self.limit {
                return Err(Failure::of(Deviation::of_loss(
                    MemberLoss::Silence(Node::Coordinator.to_string()),
                    "the coordinator did not answer within the time limit; see its log in the run folder",
                )));
            }
            if !received {
                watcher.pulse();
                let before = Instant::now();
                host.bus().wait(Some(PULSE)).map_err(Failure::fault)?;
                if before.elapsed() > SUSPENDED {
                    let text = format!("the launcher was suspended for {} s", before.elapsed().as_secs());
                    self.suspension = Some(Deviation::new(DeviationCode::Host, text));
                }
            }
        }
    }

    fn died(&mut self, node: Node, how: &str) -> Result<(), Failure> {
        match node {
            Node::Robot(agent) => {
                self.liveness.dead.insert(agent);
                Ok(())
            }
            Node::Coordinator | Node::Simulator | Node::Supervisor => Err(Failure::of(Deviation::of_loss(
                MemberLoss::Process(node.to_string()),
                format!("the {node} ended unexpectedly ({how}); see its log in the run folder"),
            ))),
        }
    }

    fn say(&mut self, bus: &mut dyn Bus) -> Result<(), Failure> {
        let liveness = self.liveness.clone();
        let message = if self.stopping { Message::Stop(liveness) } else { Message::Liveness(liveness) };
        self.revision = self.revision.next();
        bus.publish(Topic::Command, &Envelope { revision: self.revision, message }).map_err(Failure::fault)
    }

    /// Takes what has come; false if nothing has.
    fn receive(&mut self, bus: &mut dyn Bus) -> bool {
        let newest = &mut self.outcome;
        bus.receive(&mut |received| {
            if let Received::Message(_, envelope) = received
                && let Message::Outcome(outcome) = envelope.message
                && newest.as_ref().is_none_or(|(seen, _)| envelope.revision > *seen)
            {
                *newest = Some((envelope.revision, outcome));
            }
        }) > 0
    }

    fn tell(&mut self, watcher: &mut dyn Watcher) {
        let Some((_, outcome)) = &self.outcome else { return };
        for (number, event) in (outcome.first_event..).zip(&outcome.events) {
            if number >= self.next_event {
                watcher.event(event);
                self.next_event = number + 1;
            }
        }
    }

    fn result(&self, folder: &Path) -> Result<Option<RunResult>, Failure> {
        let Some(json) = self.outcome.as_ref().and_then(|(_, outcome)| outcome.result.as_ref()) else {
            return Ok(None);
        };
        serde_json::from_str(&large_result::take(json, folder)?)
            .map(Some)
            .map_err(|e| Failure::fault(format!("the coordinator's result: {e}")))
    }
}
