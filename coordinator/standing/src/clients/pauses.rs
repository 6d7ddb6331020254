//! A standing team's `pause` and `resume` requests, for the whole team or single robots, and the hold of running steps.
//!
//! `requests` calls `pause`. The client is answered from `Pauses::answer`, once no further step can begin.

use std::collections::BTreeSet;

use lamma_machine::machine::service::{Activity, Service, ServiceView};
use lamma_protocol::message::OperatorInput;
use lamma_protocol::{AgentId, Hold, Tick};

use super::interventions::list_rules;
use super::robots::{find_robot, hold_of, robot_statuses};
use crate::api::{Answer, Pause, Rejection, Ticket};
use crate::context::Context;
use crate::epochs::Cause;
use crate::missions::Missions;
use crate::outbox::Outbox;
use crate::robots::Robots;

/// How long the answer to a hold waits for the executors to confirm it. `status` shows those that take longer.
const CONFIRMATION_MS: u64 = 1_000;

/// A client that is answered once no step of its robots can begin.
#[derive(Debug)]
struct Pausing {
    ticket: Ticket,
    /// The robots that the answer lists.
    robots: Vec<AgentId>,
    is_of_team: bool,
    since: Tick,
}

#[derive(Debug, Default)]
pub(super) struct Pauses {
    waiting: Vec<Pausing>,
}

fn find_robots(core: &ServiceView, names: &[String]) -> Result<Vec<AgentId>, Rejection> {
    let robots: Result<BTreeSet<AgentId>, _> = names.iter().map(|name| find_robot(core, name)).collect();
    Ok(robots?.into_iter().collect())
}

impl Pauses {
    /// The client is answered once the pause of these robots, or of the whole team, has taken effect.
    pub(crate) fn await_effect(
        &mut self,
        ticket: Ticket,
        robots: Vec<AgentId>,
        is_of_team: bool,
        since: Tick,
    ) {
        self.waiting.push(Pausing { ticket, robots, is_of_team, since });
    }

    /// Answers the clients whose pause has taken effect: a new epoch has taken back the steps that had not begun, and
    /// holds are confirmed or overdue. While the team is paused, no plan is made in that epoch.
    pub fn answer(&mut self, cx: &Context, missions: &Missions, outbox: &mut Outbox) {
        let is_fenced = |it: &Pausing| match it.is_of_team {
            true => !missions.is_paused() || cx.core.activity() == Activity::Idle,
            false => cx.core.activity() != Activity::Granting,
        };
        let is_confirmed = |it: &Pausing| {
            let is_asked = |agent: &AgentId| hold_of(&cx.core, &cx.robots, *agent) == Some(Hold::Asked);
            !it.robots.iter().any(is_asked) || it.since.after_ms(CONFIRMATION_MS) <= cx.now()
        };
        let answered = Vec::from_iter(self.waiting.extract_if(.., |it| is_fenced(it) && is_confirmed(it)));
        for Pausing { ticket, robots, .. } in answered {
            let answer =
                Answer { robots: robot_statuses(cx, missions, &robots), ..list_rules(&cx.core, missions) };
            outbox.answer(ticket, Ok(answer));
        }
    }
}

/// Pauses the named robots, or without names the whole team. Gives the robots that the answer lists.
pub(super) fn pause(
    cx: &mut Context,
    missions: &mut Missions,
    request: &Pause,
) -> Result<Vec<AgentId>, Rejection> {
    let mut listed = find_robots(&cx.core, &request.robots)?;
    if request.robots.is_empty() {
        missions.set_paused(true);
        listed = if request.now { cx.core.agents() } else { Vec::new() };
    } else if !listed.iter().all(|agent| cx.robots.paused.contains(agent)) {
        cx.robots.paused.extend(&listed);
        cx.core.set_halted(cx.robots.halted(cx.core.roster(), missions));
        cx.epochs.request(&mut cx.core, Cause::Team);
    }
    if request.now {
        cx.robots.held.extend(&listed);
        ask_executors(&mut cx.core, &cx.robots);
    }
    Ok(listed)
}

/// Ends the pause of the named robots, or without names every pause. With names, the other robots of a paused team stay
/// paused.
pub(super) fn resume(
    core: &mut Service,
    robots: &mut Robots,
    missions: &mut Missions,
    names: &[String],
) -> Result<Vec<AgentId>, Rejection> {
    let named = find_robots(core, names)?;
    if missions.is_paused() {
        robots.paused.extend(core.agents());
    }
    let is_left_alone = |agent: &AgentId| !named.is_empty() && !named.contains(agent);
    robots.paused.retain(is_left_alone);
    robots.held.retain(is_left_alone);
    missions.set_paused(false);
    core.set_halted(robots.halted(core.roster(), missions));
    Ok(named)
}

/// Tells the arbiter which robots are to hold, unless it already shows that set or has been sent it.
pub(super) fn ask_executors(core: &mut Service, robots: &Robots) {
    let asked = core.pending_inputs().filter_map(|input| match input {
        OperatorInput::Hold(held) => Some(held),
        _ => None,
    });
    let shown = core.view().frame().map(|_| &core.view().status().held);
    if asked.last().or(shown).is_some_and(|held| *held != robots.held) {
        // If the list of inputs is full, this is tried again at the next turn.
        core.intervene(OperatorInput::Hold(robots.held.clone()));
    }
}
