//! The missions of the jobs in the *book*, in which the arbiter keeps the rows that clients have handed in. Each job is a
//! mission whose id is its name.

use lamma_machine::machine::service::ServiceView;
use lamma_protocol::message::BookedJob;
use lamma_protocol::timing::Time;

use super::endings::withdraw;
use super::goals::{parse_goal, understand};
use super::submission::store;
use crate::api::{JobRow, Objective, State, Submission};
use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::{Event, Key, Mission, Missions, Phase, Reason};

/// Opens and changes the missions of the rows that have been accepted since the last call.
pub(crate) fn follow_book(cx: &Context, missions: &mut Missions) -> Commands {
    let mut commands = Commands::default();
    let Some(book) = cx.core.book().filter(|_| cx.core.view().is_readable()) else { return commands };
    let followed = missions.followed_book();
    if followed == book.serial {
        return commands;
    }
    for (id, job) in book.jobs.iter().filter(|(_, job)| job.revised > followed) {
        let key = match missions.with_id(id) {
            Some(mission) => {
                if mission.is_running() {
                    commands.request_epoch(Cause::Observation);
                }
                Some(mission.key)
            }
            None if job.opened > followed => {
                let submission = Submission::new(id, Objective::Goal(job.goal.clone()));
                store(&cx.core, &cx.vocabulary, missions, submission).ok()
            }
            None => None,
        };
        key.into_iter().for_each(|key| adopt(cx, missions, key, job));
    }
    // The robots of a running plan may have other shifts.
    if book.shifts != missions.followed_shifts {
        missions.followed_shifts.clone_from(&book.shifts);
        commands.request_epoch(Cause::Team);
    }
    missions.follow_book(book.serial);
    commands
}

/// Makes a mission what its row says.
fn adopt(cx: &Context, missions: &mut Missions, key: Key, job: &BookedJob<Time>) {
    let is_other_goal = missions.is(key, |mission| mission.status.submission.objective.text() != job.goal);
    let left_ms = |due: Time| (due.units() - cx.core.site_time()) * cx.core.site_unit_ms();
    missions.edit(key, |mission| {
        // A project reads that from the book.
        if !cx.core.is_project() {
            let age_ms = mission.age_ms(cx.now());
            mission.status.submission.deadline_ms = job.due.map(|due| (age_ms + left_ms(due)) as u64);
        }
        let row = serde_json::from_str(&job.row).unwrap_or_default();
        mission.status.row = Some(JobRow { row, opened: job.opened, request: job.request.clone() });
        mission.status.submission.objective = Objective::Goal(job.goal.clone());
        mission.status.submission.priority = job.priority;
        mission.history.is_overdue = false;
    });
    match parse_goal(&cx.core, &job.goal) {
        Ok(goal) if is_other_goal => {
            understand(&cx.core, &cx.vocabulary, missions, key, cx.vocabulary.parts_task(&goal));
        }
        _ => super::jobs::list(&cx.core, missions, key),
    }
    missions.apply(key, Event::CircumstancesChanged);
}

/// Ends the jobs that have missed their deadlines, and those that come after a job that has ended undone. A plan would
/// otherwise do that job for their sake.
pub(crate) fn end_lapsed_jobs(cx: &Context, missions: &mut Missions) -> Commands {
    let mut commands = Commands::default();
    let Some(book) = cx.core.book().filter(|book| !book.jobs.is_empty()) else { return commands };
    let is_blocked = |it: &Mission| it.status.row.is_some() && matches!(it.phase(), Phase::Blocked { .. });
    for key in missions.unusual_keys(is_blocked) {
        let Some(mission) = missions.get(key) else { continue };
        let deadline = book.jobs.get(mission.id()).and_then(|job| job.deadline);
        if deadline.is_some_and(|deadline| deadline.units() < cx.core.site_time()) {
            let why = Reason::Stored(mission.status.reason.clone().unwrap_or_default());
            commands.append(withdraw(&cx.core, &cx.progress, missions, key, Some(why)));
        }
    }
    for (first, state) in std::mem::take(&mut missions.leftovers.undone) {
        let later = book.jobs.iter().filter(|(_, job)| job.after.contains(&first));
        let keys = later.filter_map(|(id, _)| missions.with_id(id)).filter(|it| !it.is_withdrawing());
        for key in Vec::from_iter(keys.map(|mission| mission.key)) {
            let why = Reason::Stored(format!("it comes after {first}, which {}", ended_undone(state)));
            commands.append(withdraw(&cx.core, &cx.progress, missions, key, Some(why)));
        }
    }
    commands
}

/// The rest of a sentence about a job that has ended in this state, and is not done.
pub fn ended_undone(state: State) -> &'static str {
    if state == State::Cancelled { "was cancelled" } else { "has failed" }
}

/// Whether the missions are those of the newest book.
pub(crate) fn has_followed(core: &ServiceView, missions: &Missions) -> bool {
    core.view().is_readable() && core.book().is_some_and(|book| book.serial == missions.followed_book())
}
