//! Takes rows of jobs and shifts for a team on a site, one request at a time, and turns each into an amendment for the
//! coordinator. The coordinator itself knows only PDDL.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};

use lamma_protocol::codec::{MAX_MESSAGE_BYTES, encode_value};
use lamma_protocol::message::{Amendment, Book};
use lamma_protocol::shell_word;
use lamma_protocol::timing::Time;
use lamma_site::{Accepted, Ended, KEPT_SITE_FILE, Rows, Service};
use lamma_standing::{Answer, Desk, JobRows, Receipt, Rejection, Standing, State, Ticket, ended_undone};
use tokio::sync::oneshot::Sender;

use super::archive::Archive;
use super::wire::{Reply, fresh_id};
use crate::error::Failure;
use crate::run::spec::{RunSpec, stored_world};
use crate::run::world::WorldSource;

/// The rows in a file as a request. Without a file, it stands for the site's own jobs.
pub fn rows_in(file: Option<&Path>) -> Result<JobRows, Failure> {
    let Rows { jobs, robots, origins } = file.map(Rows::read).transpose()?.unwrap_or_default();
    Ok(JobRows { jobs, robots, origins, again: false, id: Some(fresh_id()) })
}

/// A request whose amendment is with the arbiter.
struct Sent {
    ticket: Ticket,
    serial: u64,
    receipt: Receipt,
    call: (JobRows, Sender<Reply>),
}

pub(super) struct RowsDesk {
    folder: PathBuf,
    /// Read when it is first needed. The error says why the team takes no rows.
    site: Option<Result<Service, String>>,
    waiting: VecDeque<(JobRows, Sender<Reply>)>,
    sent: Option<Sent>,
}

impl RowsDesk {
    pub fn new(folder: &Path) -> RowsDesk {
        RowsDesk { folder: folder.into(), site: None, waiting: VecDeque::new(), sent: None }
    }

    pub fn push(&mut self, rows: JobRows, client: Sender<Reply>) {
        self.waiting.push_back((rows, client));
    }

    pub fn has_work(&self) -> bool {
        self.sent.is_none() && !self.waiting.is_empty()
    }

    fn site(&mut self) -> Result<&mut Service, Rejection> {
        let folder = &self.folder;
        let site = self.site.get_or_insert_with(|| {
            let kept = std::fs::read_to_string(folder.join(stored_world::FOLDER).join(KEPT_SITE_FILE));
            Service::open(&kept.map_err(|_| why_no_rows(folder))?).map_err(|error| error.to_string())
        });
        site.as_mut().map_err(|why| Rejection::BadRequest(why.clone()))
    }

    /// Puts the facts that a site's world needs of any such object before those of `lamma add`, which override them.
    pub fn complete(&mut self, name: &str, object_type: &str, facts: &mut Vec<String>) {
        if let Ok(site) = self.site() {
            facts.splice(..0, site.facts_of_added(name, object_type));
        }
    }

    /// Answers the waiting requests up to the first that changes something, and gives its amendment. That is to go to the
    /// coordinator with this ticket. `storage` says why no mission can be stored.
    pub fn next_amendment(
        &mut self,
        (machine, archive, storage): (&Standing, &Archive, Option<Rejection>),
        ticket: Ticket,
    ) -> Option<Box<Amendment>> {
        let desk = machine.desk().filter(|_| self.sent.is_none())?;
        while let Some((rows, client)) = self.waiting.pop_front() {
            match storage.clone().map_or_else(|| self.accept(&rows, &desk, archive), Err) {
                Ok((Some(amendment), receipt)) => {
                    self.sent =
                        Some(Sent { ticket, serial: amendment.serial, receipt, call: (rows, client) });
                    return Some(Box::new(amendment));
                }
                // A client that has left needs no answer.
                other => drop(client.send(other.map(|(_, receipt)| answer(receipt)))),
            }
        }
        None
    }

    fn accept(
        &mut self,
        rows: &JobRows,
        desk: &Desk<'_>,
        archive: &Archive,
    ) -> Result<(Option<Amendment>, Receipt), Rejection> {
        let JobRows { jobs, robots, again, id, origins } = rows.clone();
        let team = Present { desk, archive, fault: RefCell::default() };
        let accepted =
            self.site()?.accept(&Rows { jobs, robots, origins }, again, &id.unwrap_or_else(fresh_id), &team);
        if let Some(error) = team.fault.take() {
            return Err(Rejection::Storage(format!("cannot read the mission archive: {error}")));
        }
        let Accepted { amendment, added, changed, unchanged, finished, shifts } =
            accepted.map_err(|error| Rejection::BadRequest(error.to_string()))?;
        desk.check_room(added.len())?;
        let requested = (!desk.is_simulated()).then(|| desk.now());
        let amendment = amendment.map(|amendment| Amendment { requested, ..amendment });
        if amendment.as_ref().is_some_and(|it| !fits_a_message(it)) {
            return Err(Rejection::BadRequest(
                "these rows come to too many facts for one request: send them in parts".into(),
            ));
        }
        Ok((amendment, Receipt { added, changed, unchanged, finished, shifts }))
    }

    /// Passes on the coordinator's answer, if it is about an amendment.
    pub fn answered(&mut self, ticket: Ticket, reply: Reply, machine: &Standing) {
        let Some(Sent { serial, receipt, call, .. }) = self.sent.take_if(|sent| sent.ticket == ticket) else {
            return;
        };
        // An amendment of the last process has arrived first.
        if reply.is_err() && machine.desk().is_some_and(|desk| desk.book.serial >= serial) {
            return self.waiting.push_front(call);
        }
        let _ = call.1.send(reply.map(|_| answer(receipt)));
    }
}

/// Whether an amendment leaves room for the rest of the message that carries it.
fn fits_a_message(amendment: &Amendment) -> bool {
    let mut bytes = Vec::new();
    encode_value(amendment, &mut bytes);
    bytes.len() <= MAX_MESSAGE_BYTES / 4 * 3
}

fn answer(receipt: Receipt) -> Answer {
    Answer { receipt: Some(receipt), ..Answer::default() }
}

fn why_no_rows(folder: &Path) -> String {
    let world = match RunSpec::read_as_written(folder).map(|spec| spec.source) {
        Ok(WorldSource::Pddl(files)) => {
            stored_world::folder_of(&files).map(|world| shell_word(world.display()))
        }
        _ => None,
    };
    let is_site = RunSpec::read(folder).is_ok_and(|spec| spec.source.is_site().unwrap_or(false));
    match world.filter(|_| is_site) {
        Some(world) => format!(
            "this team's world takes no rows, because it has no copy of its site, or its PDDL has been edited, or it \
             has hidden state or is too large. Run `lamma down`, then `lamma new --world {world} --site FILE`, and then \
             `lamma up`"
        ),
        None => {
            "only a team on a site file takes rows of jobs: submit an instruction or a goal instead".into()
        }
    }
}

struct Present<'a> {
    desk: &'a Desk<'a>,
    archive: &'a Archive,
    /// A finished job that cannot be looked up must not pass for a new one.
    fault: RefCell<Option<io::Error>>,
}

impl lamma_site::Team for Present<'_> {
    fn book(&self) -> &Book {
        self.desk.book
    }

    fn now(&self) -> Time {
        self.desk.now()
    }

    fn unit_s(&self) -> f64 {
        self.desk.unit_s()
    }

    fn is_open(&self, id: &str) -> bool {
        self.desk.is_open(id)
    }

    fn ended(&self, id: &str) -> Option<Ended> {
        let mission = self.archive.find(id).map_err(|error| self.fault.replace(Some(error))).ok()??;
        let row = mission.row.map(|row| (serde_json::Value::from(row.row).to_string(), row.request));
        Some(Ended { row, undone: (mission.state != State::Done).then(|| ended_undone(mission.state)) })
    }

    fn exists(&self, object: &str) -> bool {
        self.desk.exists(object)
    }

    fn needs(&self, object: &str) -> bool {
        self.desk.needs(object)
    }
}
