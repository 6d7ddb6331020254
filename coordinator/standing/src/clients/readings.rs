//! Starts the jobs in which the language model reads a standing team's instructions, several at a time, and decides
//! whether a finished reading is still valid.
//!
//! A reading takes effect when it ends. Admission keeps the missions in their order; see `missions::unread`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use lamma_machine::language::reference::ReadTurn;
use lamma_machine::language::turn::Verdict;
use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_protocol::{JobId, Output};

use super::dialogue::{Dialogue, full_text, unfree_robots};
use crate::context::Context;
use crate::jobs::FIRST_READING;
use crate::missions::{Key, Mission, Missions, Phase, Preview};
use crate::outbox::Outbox;

#[derive(Debug)]
struct Running {
    key: Key,
    /// The job began before the previous submission had been read.
    is_early: bool,
    /// The robots that were off duty, paused, staying or bound to a series when the job began. They are taken last
    /// where an instruction leaves a choice.
    unfree: BTreeSet<Name>,
}

#[derive(Debug, Default)]
pub(super) struct Readings {
    running: BTreeMap<JobId, Running>,
    /// The instructions that refer to the previous submission, and are read again once its meaning is known.
    postponed: BTreeSet<Key>,
    count: u64,
}

fn is_unread(mission: &Mission) -> bool {
    matches!(mission.phase(), Phase::Reading)
}

impl Readings {
    /// Starts jobs for the most urgent missions that wait to be read, or to have their robots chosen again by the
    /// model.
    pub fn start(&mut self, cx: &Context, missions: &mut Missions, outbox: &mut Outbox, dialogue: &Dialogue) {
        if cx.settings.has_slow_model {
            preview_new_instructions(missions, dialogue);
        }
        let follows_unread = |key: Key| {
            dialogue.conversation.before(key).is_some_and(|(before, _)| missions.is(before, is_unread))
        };
        self.postponed.retain(|key| follows_unread(*key));
        let free = cx.settings.parallel_readings.max(1).saturating_sub(self.running.len());
        if free == 0 || !cx.core.view().is_readable() {
            return;
        }
        let mut due = Vec::from_iter(missions.unusual(|mission| self.is_due(mission)));
        if due.is_empty() {
            return;
        }
        due.sort_by_key(|mission| Reverse(mission.status.submission.priority));
        let unfree = unfree_robots(&cx.core, missions);
        let jobs = due.into_iter().filter_map(|mission| {
            let job = dialogue.reading_job(cx, missions, mission, &unfree)?;
            Some((
                Running { key: mission.key, is_early: follows_unread(mission.key), unfree: unfree.clone() },
                job,
            ))
        });
        for (running, job) in Vec::from_iter(jobs.take(free)) {
            let id = JobId(FIRST_READING.0 + self.count);
            self.count += 1;
            self.running.insert(id, running);
            outbox.outputs.push_back(Output::Spawn(id, job));
        }
    }

    fn is_due(&self, mission: &Mission) -> bool {
        matches!(mission.phase(), Phase::Reading | Phase::Allocating(_))
            && !self.postponed.contains(&mission.key)
            && self.running.values().all(|running| running.key != mission.key)
    }

    /// The mission that a job has read, unless it has to be read again: with the meaning of the submission before it, or
    /// because another series may have taken its robot meanwhile.
    pub(crate) fn finish(
        &mut self,
        core: &ServiceView,
        missions: &Missions,
        job: JobId,
        read: &ReadTurn,
    ) -> Option<Key> {
        let Running { key, is_early, unfree } = self.running.remove(&job)?;
        if is_early && read.lacks_previous {
            self.postponed.insert(key);
            return None;
        }
        let task =
            if let Verdict::Act(directive) = &read.meaning { directive.mission.as_ref() } else { None };
        if task.is_some_and(|task| task.extent.times.is_some())
            && !unfree_robots(core, missions).is_subset(&unfree)
        {
            return None;
        }
        Some(key)
    }
}

/// Gives each unread instruction a `Preview` of the names and rules in its words, so that unrelated PDDL goals need not
/// wait for the model.
fn preview_new_instructions(missions: &mut Missions, dialogue: &Dialogue) {
    for key in missions.unusual_keys(|mission| is_unread(mission) && mission.preview.is_none()) {
        let sets_rule = dialogue.awaits_rule(key);
        missions.note(key, |mission| {
            mission.preview =
                Some(if sets_rule { Preview::Rule } else { Preview::of(&full_text(&mission.status)) });
        });
        missions.touch();
    }
}
