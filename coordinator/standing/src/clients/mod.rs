//! A standing team's side towards its clients: requests, the dialogue, rules, objects, pauses and metrics.
//!
//! This file has the state; `requests` has the entry points that `Standing` calls.

pub(super) mod conversation;
mod dialogue;
mod finished_work;
mod gauges;
mod interventions;
mod meter;
pub(crate) mod objects;
mod open_jobs;
mod pauses;
mod readings;
mod requests;
mod restrictions;
mod robots;
mod rules;

use dialogue::Dialogue;
use interventions::Interventions;
use meter::Meter;
use open_jobs::OpenJobs;
use pauses::Pauses;
use readings::Readings;
use restrictions::RestrictionRecord;
use rules::RuleDesk;

use super::api::{Request, Ticket};

#[derive(Debug, Default)]
pub(super) struct Clients {
    /// Requests that wait for the arbiter's objects, for the removal of a robot, or for an earlier rule.
    deferred: Vec<(Ticket, Request)>,
    /// The revision of the roster whose removed robots have been forgotten.
    roster: Option<u64>,
    pauses: Pauses,
    interventions: Interventions,
    rules: RuleDesk,
    readings: Readings,
    pub dialogue: Dialogue,
    pub meter: Meter,
    pub open_jobs: OpenJobs,
    pub restrictions: RestrictionRecord,
}
