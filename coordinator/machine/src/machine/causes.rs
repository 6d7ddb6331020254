//! What has happened since the last plan, in the words in which an allocator or a language model is told.
//!
//! The words and their order do not depend on the transport or the host, so that a cassette finds its question again.

use std::collections::BTreeSet;

use lamma_protocol::message::{Cause, Refusal};
use serde::{Deserialize, Serialize};

use crate::machine::Coordinator;

/// So many causes are told one by one.
const MOST_TOLD: usize = 5;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Causes {
    /// Their time is known only when the next epoch opens.
    undated: BTreeSet<String>,
    told: Vec<String>,
    untold: usize,
}

impl Causes {
    pub fn is_empty(&self) -> bool {
        self.undated.is_empty() && self.told.is_empty()
    }

    pub fn add(&mut self, text: String) {
        if self.told.len() < MOST_TOLD {
            self.told.push(text);
        } else {
            self.untold += 1;
        }
    }
}

impl Coordinator {
    /// Notes an event that leads to a new epoch.
    pub(crate) fn note_cause(&mut self, text: impl Into<String>) {
        if self.has_allocator() || self.config.method.model_combines || self.rewrites_plans() {
            self.mission.causes.undated.insert(text.into());
        }
    }

    pub(crate) fn note_refusal(&mut self, refusal: &Refusal) {
        let step = self.config.team.describe(&refusal.act);
        self.note_cause(match refusal.cause {
            Cause::Failed => format!("{step} failed"),
            _ => format!("{step} was refused ({})", refusal.reason()),
        });
    }

    /// Gives them the time of the epoch that has opened.
    pub(crate) fn date_causes(&mut self) {
        let time = (self.fleet.view.time() * 100.0).round() / 100.0;
        for text in std::mem::take(&mut self.mission.causes.undated) {
            self.mission.causes.add(format!("{text} at time {time}"));
        }
    }

    /// Why a plan is made now.
    pub(crate) fn why(&self) -> String {
        let Causes { told, untold, .. } = &self.mission.causes;
        match (told.join("; "), untold) {
            (text, 0) if !text.is_empty() => text,
            (text, 1..) => format!("{text}; and {untold} more"),
            _ if self.mission.first_plan.is_none() && self.fleet.policy.gives_result => {
                "the run has begun".into()
            }
            _ => "jobs are waiting for robots".into(),
        }
    }
}
