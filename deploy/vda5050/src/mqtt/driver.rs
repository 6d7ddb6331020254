//! Connects the master control's state machine, which does no I/O, to an MQTT broker and the clock.
//! `lamma-team` runs a [`Driver`] as the executor of each vehicle; [`survey`] only asks vehicles where they
//! stand. Both need a tokio runtime.

use std::fs;
use std::hash::{BuildHasher, RandomState};
use std::path::PathBuf;
use std::time::{Duration, Instant, UNIX_EPOCH};

use tokio::time::timeout;

use super::login::Login;
use super::session::Session;
use crate::machine::{Input, Master, STARTUP, Setup};
use crate::report::{Report, Trouble};
use crate::step::{Command, Vehicle};

/// A survey tries the broker for this long, since a script may have started it just before.
const BROKER_START: Duration = Duration::from_secs(1);

/// The master control of one vehicle.
pub struct Driver {
    master: Master,
    session: Session,
    start: Instant,
    /// The file that exists while the vehicle's pause is this master control's, and whether it does.
    pause_marker: Option<(PathBuf, bool)>,
}

impl Driver {
    /// Begins to connect.
    pub fn new(login: Login, vehicle: &Vehicle) -> Driver {
        let master = Master::new(vehicle, setup(&login));
        // A broker closes the connection that had the same id, so no order of a dead process arrives after this one's.
        let names = [login.broker.interface.as_ref(), vehicle.manufacturer.as_ref(), Some(&vehicle.serial)];
        let client_id =
            names.into_iter().flatten().fold("lamma".to_owned(), |id, name| format!("{id}-{name}"));
        Driver {
            master,
            // The session serves one vehicle.
            session: Session::open(login, client_id, 1),
            start: Instant::now(),
            pause_marker: None,
        }
    }

    /// Remembers in a file that it has paused the vehicle, so that it can end that pause after a restart.
    #[must_use]
    pub fn with_pause_marker(mut self, path: PathBuf) -> Driver {
        let exists = path.exists();
        if exists {
            self.master.inherit_pause();
        }
        Driver { pause_marker: Some((path, exists)), ..self }
    }

    /// Creates or removes the marker file. A failure is ignored, so that it delays no hold. Without the file,
    /// a restart leaves the vehicle paused and off duty.
    fn update_pause_marker(&mut self) {
        let owns_pause = self.master.owns_pause();
        let Some((path, exists)) = self.pause_marker.as_mut().filter(|(_, exists)| *exists != owns_pause)
        else {
            return;
        };
        let changed = if owns_pause {
            path.parent().map_or(Ok(()), fs::create_dir_all).and_then(|()| fs::write(&path, ""))
        } else {
            fs::remove_file(&path)
        };
        *exists = if changed.is_ok() { owns_pause } else { path.exists() };
    }

    /// Passes a command to the master control. Its messages are sent during [`Driver::report`].
    pub fn command(&mut self, command: Command) {
        self.master.command(self.start.elapsed(), command);
    }

    /// Works until there is something to report. It may be cancelled without loss.
    pub async fn report(&mut self) -> Report {
        loop {
            self.update_pause_marker();
            while let Some(output) = self.master.poll_output() {
                self.session.send(output);
            }
            if let Some(report) = self.master.poll_report() {
                return report;
            }
            // `pause` is the time until the next tick is due, and has nothing to do with pausing the vehicle.
            match timeout(self.master.pause(self.start.elapsed()), self.session.receive()).await {
                Ok(input) => self.master.handle(self.start.elapsed(), &input),
                Err(_) => self.master.tick(self.start.elapsed()),
            }
        }
    }
}

/// Asks each vehicle for the place at which it stands; `None` if it is still driving. No order is sent.
pub async fn survey(login: Login, vehicles: &[Vehicle]) -> Vec<Result<Option<String>, Trouble>> {
    let setup = setup(&login);
    let mut masters = Vec::from_iter(vehicles.iter().map(|vehicle| Master::new(vehicle, setup.clone())));
    let mut session = Session::open(login, format!("lamma-{:08x}", setup.session), vehicles.len());
    let start = Instant::now();
    let is_awaited = |master: &Master| {
        use Trouble::{NoBroker, NotFound, Offline, Silent};
        matches!(
            master.standing(start.elapsed()),
            Ok(None) | Err(NoBroker(_) | NotFound { .. } | Offline | Silent)
        )
    };
    while start.elapsed() < STARTUP && masters.iter().any(is_awaited) {
        let input = timeout(Duration::from_millis(50), session.receive()).await;
        let mut outputs = Vec::new();
        for master in &mut masters {
            match &input {
                Ok(input) => master.handle(start.elapsed(), input),
                Err(_) => master.tick(start.elapsed()),
            }
            // Duplicates are dropped: each subscription to all vehicles' `connection` topics would deliver
            // their retained messages again.
            while let Some(output) = master.poll_output() {
                if !outputs.contains(&output) {
                    outputs.push(output);
                }
            }
        }
        outputs.into_iter().for_each(|output| session.send(output));
        if matches!(input, Ok(Input::Disconnected(_))) && start.elapsed() >= BROKER_START {
            break;
        }
    }
    masters.iter().map(|master| master.standing(start.elapsed())).collect()
}

fn setup(login: &Login) -> Setup {
    Setup {
        interface: login.broker.interface.clone().unwrap_or("+".into()),
        // The standard library seeds its hashers from the operating system's randomness.
        session: RandomState::new().hash_one(0) as u32,
        epoch: UNIX_EPOCH.elapsed().unwrap_or_default(),
    }
}
