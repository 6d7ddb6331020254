//! Lets a VDA 5050 vehicle act as a robot's executor: translates the executor protocol into commands for the vehicle's
//! `Driver`, and the driver's reports back. The `Site` maps between PDDL and the vehicle's layout.
//!
//! A step's *closings* are the observations that mark its doors as closed again, in case the step fails.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use lamma_protocol::attempt::{FULL_BATTERY, LOW_BATTERY, OBSTRUCTED};
use lamma_robot::executor::wire::{Assignment, FromExecutor, Hello, LinkEvent, ToExecutor};
use lamma_vda5050::{Broker, Command, Driver, Failure, Login, Report, Step};

use super::site::Site;
use crate::permissions::Permissions;

const UNKNOWN_ACTION: &str = "this action means different things for different declared robots, so this robot \
    must be declared as well";

pub(in crate::executor) struct VehicleLink {
    robot: String,
    site: Arc<Site>,
    driver: Driver,
    ahead: u8,
    /// By the id of each open step: what to observe if it fails.
    closings: BTreeMap<String, Vec<String>>,
}

impl VehicleLink {
    /// Begins to connect. Certificates are relative to `directory`. The `pause_marker` exists while lamma has the vehicle paused.
    pub fn open(
        robot: &str,
        site: Arc<Site>,
        url: &str,
        directory: &Path,
        pause_marker: PathBuf,
    ) -> Result<VehicleLink, String> {
        let broker = url.parse::<Broker>().map_err(|error| error.to_string())?;
        let login = Login::from_environment(&broker, directory, Permissions::current().insecure)
            .map_err(|error| error.to_string())?;
        let driver = Driver::new(login, &site.vehicle(robot)).with_pause_marker(pause_marker);
        Ok(VehicleLink {
            robot: robot.into(),
            site,
            driver,
            ahead: broker.ahead(),
            closings: BTreeMap::new(),
        })
    }

    pub(crate) fn hello(&self) -> FromExecutor {
        let hello = Hello {
            stop: true,
            recover: true,
            hold: true,
            ahead: Some(self.ahead.into()),
            ..Hello::default()
        };
        FromExecutor::Hello(hello)
    }

    /// Gives an answer at once if the step cannot be passed on, or a door can no longer be taken for open.
    pub fn command(&mut self, command: ToExecutor) -> Option<FromExecutor> {
        let reason = || Some(UNKNOWN_ACTION.to_owned());
        let command = match command {
            ToExecutor::Start(assignment) => match self.step(assignment) {
                Ok(step) => Command::Start(step),
                Err(id) => {
                    return Some(FromExecutor::End { id, ok: false, reason: reason(), observations: vec![] });
                }
            },
            ToExecutor::Recover(assignment) => match self.step(assignment) {
                Ok(step) => Command::Recover(step),
                Err(id) => return Some(FromExecutor::Unknown { id, reason: reason() }),
            },
            ToExecutor::Watched { attempts, facts, others } => {
                let observations = self.closings_of_settled(&attempts);
                self.driver.command(Command::World(self.site.belief(&self.robot, attempts, &facts, &others)));
                return (!observations.is_empty()).then_some(FromExecutor::Observe { observations });
            }
            ToExecutor::Stop { id } => Command::Stop(id),
            ToExecutor::Hold => Command::Hold,
            ToExecutor::Proceed => Command::Proceed,
        };
        self.driver.command(command);
        None
    }

    /// The closings of the steps that are no longer `open`, although the vehicle has not ended them: a person may have
    /// resolved such a move as failed. Lists of open steps and the steps themselves arrive in the order of their world
    /// states, so a step is never missing merely because the list is older.
    fn closings_of_settled(&mut self, open: &[String]) -> Vec<String> {
        let (kept, settled): (BTreeMap<_, _>, _) =
            std::mem::take(&mut self.closings).into_iter().partition(|(id, _)| open.contains(id));
        self.closings = kept;
        settled.into_values().flatten().collect()
    }

    /// Translates an assignment into the vehicle's step, and notes its closings. If the vehicle has no such step, the
    /// error is the assignment's id.
    fn step(&mut self, Assignment { id, action, args, after, .. }: Assignment) -> Result<Step, String> {
        let Some(kind) = self.site.step_kind(&self.robot, &action, &args) else { return Err(id) };
        self.closings.insert(id.clone(), self.site.closings(&self.robot, &action, &args));
        Ok(Step { id, after, kind })
    }

    /// Waits for the vehicle's next report. The future may be dropped without losing a report.
    pub async fn event(&mut self) -> LinkEvent {
        let message = match self.driver.report().await {
            Report::Surveyed => return LinkEvent::Surveyed,
            Report::Held(result) => {
                FromExecutor::Held { ok: result.is_ok(), reason: result.err().map(|why| why.to_string()) }
            }
            Report::Ended { id, failure, reading } => {
                let mut observations = self.site.observations(&self.robot, &reading);
                observations
                    .extend(self.closings.remove(&id).filter(|_| failure.is_some()).unwrap_or_default());
                let reason = failure.map(|failure| match failure {
                    Failure::Blocked(_) => format!("{OBSTRUCTED}: {failure}"),
                    Failure::LowBattery(_) => format!("{LOW_BATTERY}: {failure}"),
                    Failure::FullBattery(_) => format!("{FULL_BATTERY}: {failure}"),
                    _ => failure.to_string(),
                });
                FromExecutor::End { id, ok: reason.is_none(), reason, observations }
            }
            Report::Running(id) => FromExecutor::Progress { id, text: None, fraction: None },
            Report::Unknown(id, trouble) => {
                tracing::warn!("{id} is in doubt: {trouble}");
                FromExecutor::Unknown { id, reason: Some(trouble.to_string()) }
            }
            Report::Observed(reading) => match self.site.observations(&self.robot, &reading) {
                // The world has no battery.
                observations if observations.is_empty() => FromExecutor::Heartbeat,
                observations => FromExecutor::Observe { observations },
            },
            Report::Available(trouble) => {
                FromExecutor::Available { ok: trouble.is_none(), reason: trouble.map(|it| it.to_string()) }
            }
        };
        LinkEvent::Message(message)
    }
}
