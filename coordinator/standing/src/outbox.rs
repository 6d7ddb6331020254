//! A standing team's pending outputs: jobs and journal records for the event loop, and notices for its clients.

use std::collections::VecDeque;

use lamma_machine::machine::work::Work;
use lamma_protocol::{JobId, Output};

use super::api::{Answer, Notice, Rejection, Ticket};
use super::jobs::StandingJob;

#[derive(Debug, Default)]
pub(super) struct Outbox {
    pub outputs: VecDeque<Output<StandingJob>>,
    pub notices: VecDeque<Notice>,
}

impl Outbox {
    pub(crate) fn spawn(&mut self, job: JobId, work: Work) {
        self.outputs.push_back(Output::Spawn(job, StandingJob::Core(work)));
    }

    pub fn cancel(&mut self, job: JobId) {
        self.outputs.push_back(Output::Cancel(job));
    }

    pub fn answer(&mut self, ticket: Ticket, answer: Result<Answer, Rejection>) {
        self.notices.push_back(Notice::Answer(ticket, answer));
    }
}
