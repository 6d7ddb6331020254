//! The interface of a build without MQTT. No login can be made, so nothing else is ever called.

use std::path::{Path, PathBuf};

use super::broker::Broker;
use super::error::EnvironmentError;
use crate::report::{Report, Trouble};
use crate::step::{Command, Vehicle};

pub enum Login {}

impl Login {
    pub fn from_environment(_: &Broker, _: &Path, _: bool) -> Result<Login, EnvironmentError> {
        Err(EnvironmentError::WithoutMqtt)
    }
}

pub struct Driver(Login);

impl Driver {
    pub fn new(login: Login, _: &Vehicle) -> Driver {
        Driver(login)
    }

    pub fn with_pause_marker(self, _: PathBuf) -> Driver {
        self
    }

    pub fn command(&mut self, _: Command) {}

    pub async fn report(&mut self) -> Report {
        match self.0 {}
    }
}

pub async fn survey(login: Login, _: &[Vehicle]) -> Vec<Result<Option<String>, Trouble>> {
    match login {}
}
