//! The robots that can take a mission in a standing team's round. A busy robot that is about to finish counts too,
//! since it may reach the work sooner than a free robot.
//!
//! A mission that is given to a busy robot is taken back if that robot falls behind, so that it does not wait for a
//! slow or hanging step.

use std::collections::BTreeSet;

use lamma_machine::fleet::tempo::Usual;
use lamma_machine::machine::service::ServiceView;
use lamma_protocol::{AgentId, Tick};

use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::{Chore, Event, Key, Mission, Missions};
use crate::progress::Progress;

/// A robot will soon be free if its work takes no longer than this many usual steps. A longer horizon offers more
/// robots, but binds missions earlier, on less certain times.
const HORIZON_STEPS: f64 = 8.0;
/// Where a usual step is shorter, in microseconds, planning takes longer than looking ahead saves.
const SHORTEST_STEP_US: f64 = 50_000.0;

fn usual_steps(core: &ServiceView) -> Option<Usual> {
    core.tempo().usual().filter(|usual| usual.step_us >= SHORTEST_STEP_US)
}

/// The missions for which the robot has steps left or running.
fn commitments(
    core: &ServiceView,
    progress: &Progress,
    missions: &Missions,
    agent: AgentId,
) -> BTreeSet<Key> {
    let attempt = core.running_attempts().find(|attempt| attempt.agent == agent);
    let running = missions.submitted().filter(|it| attempt.is_some_and(|own| it.attempts.contains(&own.id)));
    progress.missions_of(missions, agent).chain(running).map(|mission| mission.key).collect()
}

/// Whether a robot could begin a mission now. An idle job does not count as work.
fn is_free(core: &ServiceView, progress: &Progress, missions: &Missions, agent: AgentId) -> bool {
    let idle_job = missions.get(Chore::Idle(agent).key());
    let mut own = core.running_attempts().filter(|attempt| attempt.agent == agent);
    // An ordered mission leaves the plan while its step runs.
    progress.missions_of(missions, agent).all(Mission::awaits_own_step)
        && own.all(|attempt| idle_job.is_some_and(|job| job.attempts.contains(&attempt.id)))
}

/// The robots that could take another mission: those that are free, and those that soon will be.
pub(super) fn takers(cx: &Context, missions: &Missions) -> Vec<AgentId> {
    let usual = usual_steps(&cx.core);
    let is_soon_free = |agent: AgentId| {
        let Some((usual, running)) = usual.zip(cx.core.tempo().time_left(agent, cx.now())) else {
            return false;
        };
        (running + cx.progress.work_left(agent)) * usual.unit_us <= HORIZON_STEPS * usual.step_us
            && commitments(&cx.core, &cx.progress, missions, agent).len() <= 1
    };
    let available = cx.core.roster().available().into_iter().map(|member| AgentId(member as u16));
    let staying = available.filter(|agent| !cx.robots.leaving.contains(agent));
    staying.filter(|&agent| is_free(&cx.core, &cx.progress, missions, agent) || is_soon_free(agent)).collect()
}

/// Queues a mission again that has not begun, if its robot is behind or another mission is due earlier.
pub(super) fn release_waiting(cx: &Context, missions: &mut Missions) -> Commands {
    let mut commands = Commands::default();
    let may_wait = |it: &&Mission| it.is_running() && !it.has_begun() && it.history.retry.may_be_released();
    if usual_steps(&cx.core).is_none() || !missions.submitted().any(|mission| may_wait(&mission)) {
        return commands;
    }
    let has_takers = !takers(cx, missions).is_empty();
    let queued = missions.submitted().filter(|it| it.phase().is_admissible() && !it.is_running());
    let first_due = queued.filter_map(Mission::due).min();
    let released = cx.core.agents().into_iter().find_map(|agent| {
        let own = commitments(&cx.core, &cx.progress, missions, agent);
        let mission =
            cx.progress.missions_of(missions, agent).filter(may_wait).last().filter(|_| own.len() > 1)?;
        let is_behind = cx.core.tempo().time_left(agent, cx.now()).is_none();
        let is_passed = first_due.is_some_and(|due| due < mission.due().unwrap_or(Tick(u64::MAX)));
        (if has_takers { is_behind } else { is_passed }).then_some(mission.key)
    });
    if let Some(key) = released {
        missions.apply(key, Event::Waits(None));
        missions.edit(key, |mission| mission.history.retry.note_release());
        commands.request_epoch(Cause::Admission);
    }
    commands
}
