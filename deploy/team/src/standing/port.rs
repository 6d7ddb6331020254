//! Connects a standing team's control socket to the coordinator's state machine, which does no I/O itself. It pairs
//! requests with answers, archives finished missions, tells the launcher which robots exist, and keeps the `tracing`
//! spans.

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, OnceLock, PoisonError, Weak};
use std::task::Waker;
use std::time::{Duration, Instant};

use lamma_bus::disk::free_bytes;
use lamma_bus::driver::Port;
use lamma_pddl::Name;
use lamma_planning::team::Team;
use lamma_protocol::Node;
use lamma_standing::{
    MissionStatus, Notice, Pause, Rejection, Request, Resume, Standing, StandingDone, Submission, Ticket,
};
use tokio::sync::{mpsc, oneshot};
use tracing::Span;

use super::archive::Archive;
use super::bulletin::SharedBulletin;
use super::folder::TeamDir;
use super::robots;
use super::rows::RowsDesk;
use super::server::{Call, serve};
use super::wire::Reply;
use crate::run::labels::WrittenNames;
use crate::team::roster::Roster;

/// With less free disk space no mission is accepted, so that the accepted ones can still be journalled and archived.
const MIN_FREE_MIB: u64 = 16;
/// How often the free disk space is checked for series, whose turns begin without a submission and may come this often.
const STORAGE_POLL: Duration = Duration::from_millis(100);

/// The team with its present objects, for the threads that read instructions. With a strong reference the coordinator
/// would have to copy the team for each new object. A change of the team voids the reference until the next flush.
pub(super) type Present = Arc<Mutex<Weak<Team>>>;

pub(super) struct ControlPort {
    present: Present,
    /// The robots that the supervisor has been told of.
    roster: Roster,
    roster_revision: Option<u64>,
    team: TeamDir,
    names: WrittenNames,
    bulletin: SharedBulletin,
    /// The log has been told of the present overload.
    is_overloaded: bool,
    calls: mpsc::Receiver<Call>,
    waker: Arc<OnceLock<Waker>>,
    next_ticket: u64,
    asked: BTreeMap<Ticket, Call>,
    /// Clients that wait for the outcome of a mission.
    waiting: Vec<(String, oneshot::Sender<Reply>)>,
    archive: Archive,
    rows: RowsDesk,
    /// For the state machine's next input.
    amendment: Option<StandingDone>,
    /// Finished missions that could not be archived yet. No mission is accepted meanwhile, which bounds them.
    unarchived: Vec<MissionStatus>,
    next_storage_poll: Instant,
    /// The span of each open mission, by id. `step_spans` has that of each running step, by robot.
    mission_spans: BTreeMap<String, Span>,
    step_spans: BTreeMap<String, Span>,
}

impl ControlPort {
    pub fn open(team: TeamDir, machine: &Standing, present: Present) -> io::Result<ControlPort> {
        let waker = Arc::new(OnceLock::new());
        let open = machine.missions().filter(|m| !m.state.is_final()).map(|mission| &mission.submission.id);
        let bulletin = SharedBulletin::new(machine.status(), Instant::now());
        Ok(ControlPort {
            present,
            roster: Roster::new(),
            roster_revision: None,
            is_overloaded: false,
            archive: Archive::open(team.path())?,
            rows: RowsDesk::new(team.path()),
            amendment: None,
            // The last process may have died between its journal and the archive.
            unarchived: machine.missions().filter(|mission| mission.state.is_final()).cloned().collect(),
            calls: serve(team.bind()?, waker.clone(), bulletin.clone())?,
            bulletin,
            names: WrittenNames::in_folder(team.path()),
            team,
            waker,
            next_ticket: 0,
            asked: BTreeMap::new(),
            waiting: Vec::new(),
            next_storage_poll: Instant::now(),
            mission_spans: open.map(|id| (id.clone(), mission_span(id))).collect(),
            step_spans: BTreeMap::new(),
        })
    }

    fn follow_objects(&mut self, machine: &Standing) {
        let Some(team) = machine.team() else { return };
        let mut present = self.present.lock().unwrap_or_else(PoisonError::into_inner);
        if std::ptr::eq(present.as_ptr(), Arc::as_ptr(team)) {
            return;
        }
        *present = Arc::downgrade(team);
        let revision = Some(machine.roster_revision());
        if std::mem::replace(&mut self.roster_revision, revision) == revision {
            return;
        }
        let agents = machine.robots();
        let named = agents.iter().map(|agent| (agent.0, team.members[agent.index()].name.as_str()));
        if named.ne(self.roster.iter().map(|(slot, name)| (*slot, name.as_str()))) {
            let roster = robots::roster_of(team, &agents);
            match robots::publish(self.team.path(), team, &roster) {
                Ok(()) => self.roster = roster,
                Err(failure) => {
                    self.roster_revision = None;
                    tracing::error!("cannot start or stop robot processes: {failure}");
                }
            }
        }
    }

    /// A request may name a robot or an object as the user wrote it.
    fn resolve_names(&self, request: &mut Request) {
        let names = match request {
            Request::Leave { robot: name } | Request::Join { robot: name } | Request::Remove { name } => {
                std::slice::from_mut(name)
            }
            Request::PauseRobots(Pause { robots, .. }) | Request::ResumeRobots(Resume { robots }) => robots,
            _ => return,
        };
        let Some(team) = self.present.lock().unwrap_or_else(PoisonError::into_inner).upgrade() else {
            return;
        };
        let exists =
            |name: &Name| team.objects.iter().chain(&team.domain.constants).any(|it| it.name == *name);
        names.iter_mut().for_each(|name| *name = self.names.resolved_object(name, exists));
    }

    fn archive_finished(&mut self) -> io::Result<()> {
        while let Some(mission) = self.unarchived.first() {
            self.archive.add(mission)?;
            self.unarchived.remove(0);
        }
        Ok(())
    }

    /// Why no further mission can be stored.
    fn storage_fault(&mut self) -> Option<String> {
        if let Err(error) = self.archive_finished() {
            return Some(error.to_string());
        }
        let is_full = free_bytes(self.team.path()).is_ok_and(|free| free >> 20 < MIN_FREE_MIB);
        is_full.then(|| format!("the disk is full (less than {MIN_FREE_MIB} MiB free)"))
    }

    /// The answer to a submission that the state machine must not see: an archived id, or no room on the disk.
    fn intercept(&mut self, submission: &Submission) -> Option<Reply> {
        let known = self.archive_finished().and_then(|()| self.archive.find(&submission.id));
        let why = match known {
            // Every open mission has a span.
            _ if self.mission_spans.contains_key(&submission.id) => return None,
            Ok(Some(mission)) => return Some(submission.repeating(mission)),
            Err(error) => error.to_string(),
            Ok(None) => self.storage_fault()?,
        };
        Some(Err(self.not_stored(&why)))
    }

    fn not_stored(&self, why: &str) -> Rejection {
        let folder = self.team.path().display();
        Rejection::Storage(format!(
            "the mission was not accepted: {folder}: {why}; free some disk space and submit it again"
        ))
    }

    fn take_rows(&mut self, machine: &Standing) {
        let storage = self.storage_fault().map(|why| self.not_stored(&why));
        self.next_ticket += 1;
        let ticket = Ticket(self.next_ticket);
        if let Some(amendment) = self.rows.next_amendment((machine, &self.archive, storage), ticket) {
            self.amendment = Some(StandingDone::Amendment(ticket, amendment));
            self.waker.get().into_iter().for_each(Waker::wake_by_ref);
        }
    }

    fn answer(&mut self, (request, client): Call, reply: Reply) {
        let reply = match (request, reply) {
            (
                Request::Status { id: Some(id) } | Request::Wait { id } | Request::Cancel { id },
                Err(unknown @ Rejection::NotFound(_)),
            ) => match self.archive.find(&id) {
                Ok(found) => found.map(Into::into).ok_or(unknown),
                Err(error) => Err(Rejection::Storage(format!("cannot read the mission archive: {error}"))),
            },
            (Request::Wait { id }, Ok(answer))
                if answer.missions.iter().all(|mission| mission.outcome.is_none()) =>
            {
                self.waiting.retain(|(_, client)| !client.is_closed());
                return self.waiting.push((id, client));
            }
            (Request::Status { .. }, Ok(mut answer)) => {
                answer.overload = answer.overload.or_else(|| self.bulletin.lock().overload(Instant::now()));
                Ok(answer)
            }
            (Request::Join { .. }, Ok(answer)) => {
                answer.robots.iter().for_each(|robot| robots::retry_executor(self.team.path(), &robot.name));
                Ok(answer)
            }
            (_, reply) => reply,
        };
        // A client that has left needs no answer.
        let _ = client.send(reply);
    }

    fn changed(&mut self, mission: MissionStatus) {
        self.bulletin.lock().note_change(mission.clone());
        let id = &mission.submission.id;
        let span = self.mission_spans.entry(id.clone()).or_insert_with(|| mission_span(id));
        tracing::info!(parent: &*span, reason = mission.reason, "{}", mission.state);
        for (_, client) in
            self.waiting.extract_if(.., |(awaited, _)| mission.outcome.is_some() && awaited == id)
        {
            let _ = client.send(Ok(mission.clone().into()));
        }
        if mission.state.is_final() {
            self.mission_spans.remove(id);
            self.unarchived.push(mission);
            if let Err(error) = self.archive_finished() {
                tracing::warn!("could not archive a finished mission (will retry): {error}");
            }
        }
    }

    /// Renews the bulletin if it is old or `is_outdated`, and logs the beginning of an overload.
    fn follow_load(&mut self, machine: &Standing, is_outdated: bool) {
        let now = Instant::now();
        if is_outdated || self.bulletin.lock().is_old(now) {
            let status = machine.status();
            self.bulletin.lock().renew(status, now);
        }
        let overload = machine.overload().or_else(|| self.bulletin.lock().overload(now));
        let was_overloaded = std::mem::replace(&mut self.is_overloaded, overload.is_some());
        if let Some(overload) = overload.filter(|_| !was_overloaded) {
            tracing::warn!("the team is overloaded: {}", overload.reason);
        }
    }

    fn stepped(&mut self, robot: String, step: Option<(String, String)>) {
        self.step_spans.remove(&robot);
        let Some((mission, action)) = step else { return };
        let parent = self.mission_spans.get(&mission).and_then(Span::id);
        let span = tracing::info_span!(parent: parent, "step", robot, action);
        tracing::info!(parent: &span, "dispatched");
        self.step_spans.insert(robot, span);
    }
}

/// Whether a request may change what `status` says of the whole team.
fn changes_team(request: &Request) -> bool {
    use Request::{AddRule, Pause, RemoveRule, Resume};
    matches!(request, Pause | Resume | AddRule { .. } | RemoveRule { .. })
}

fn mission_span(id: &str) -> Span {
    tracing::info_span!(parent: None, "mission", id)
}

impl Port<Standing> for ControlPort {
    fn connect(&mut self, waker: Waker) {
        self.waker.get_or_init(|| waker);
    }

    fn receive(&mut self) -> Vec<(Node, StandingDone)> {
        let mut inputs =
            Vec::from_iter(self.amendment.take().map(|amendment| (Node::Coordinator, amendment)));
        // Only those that are there now: a client that is answered here may call again at once.
        for _ in 0..self.calls.len() {
            let Ok((mut request, client)) = self.calls.try_recv() else { break };
            self.resolve_names(&mut request);
            if let Request::SubmitJobs(rows) = request {
                self.rows.push(rows, client);
                continue;
            }
            if let Request::Add { name, object_type, facts } = &mut request {
                self.rows.complete(name, object_type, facts);
            }
            // The socket has answered it from the bulletin.
            if matches!(request, Request::Status { .. }) && client.is_closed() {
                continue;
            }
            if let Request::Submit(submission) = &request
                && let Some(reply) = self.intercept(submission)
            {
                let _ = client.send(reply);
                continue;
            }
            self.next_ticket += 1;
            let ticket = Ticket(self.next_ticket);
            self.asked.insert(ticket, (request.clone(), client));
            inputs.push((Node::Coordinator, StandingDone::Request(ticket, request)));
        }
        inputs
    }

    fn flush(&mut self, _: Node, machine: &mut Standing) {
        self.bulletin.lock().note_pass(Instant::now());
        self.follow_objects(machine);
        if Instant::now() >= self.next_storage_poll {
            self.next_storage_poll = Instant::now() + STORAGE_POLL;
            machine.set_storage_fault(self.storage_fault());
        }
        let mut has_other_team = false;
        while let Some(notice) = machine.poll_notice() {
            match notice {
                Notice::Answer(ticket, reply) => {
                    if let Some(call) = self.asked.remove(&ticket) {
                        has_other_team |= changes_team(&call.0);
                        self.answer(call, reply);
                    } else {
                        self.rows.answered(ticket, reply, machine);
                    }
                }
                Notice::Mission(mission) => self.changed(mission),
                Notice::Step { robot, step } => self.stepped(robot, step),
            }
        }
        if self.rows.has_work() {
            self.take_rows(machine);
        }
        self.follow_load(machine, has_other_team);
    }
}
