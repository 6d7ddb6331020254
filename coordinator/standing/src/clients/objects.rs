//! What added and removed objects mean for a standing team's missions, and whether a client may remove an object. The
//! arbiter keeps the objects themselves.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_protocol::AgentId;
use lamma_protocol::message::Act;

use super::robots::hint;
use crate::api::Rejection;
use crate::commands::Commands;
use crate::context::Context;
use crate::epochs::Cause;
use crate::lifecycle::endings::withdraw;
use crate::lifecycle::goals::note_subjects;
use crate::missions::{Chore, Mission, Missions};
use crate::robots::Robots;

/// Forgets the robots that have been removed.
pub(super) fn forget_removed_robots(
    core: &ServiceView,
    robots: &mut Robots,
    missions: &mut Missions,
) -> Commands {
    let mut commands = Commands::default();
    // The journal may name a robot whose place the team no longer has.
    let remembered = [&robots.paused, &robots.held, &robots.leaving].into_iter().flatten().copied();
    for agent in Vec::from_iter((0..core.team().members.len() as u16).map(AgentId).chain(remembered)) {
        if core.roster().is_vacant(agent) {
            commands.append(forget_robot(robots, missions, agent));
        }
    }
    commands
}

/// After a change of the objects: grounds the goals again that may now mean something else, such as quantified goals.
pub(super) fn ground_goals_again(cx: &Context, missions: &mut Missions, is_first_look: bool) -> Commands {
    let mut commands = Commands::default();
    // An object that a mission names is not removed, unless the world's files were edited while the team was down.
    let is_quantified = |it: &Mission| it.subgoals().any(|subgoal| subgoal.goal.has_quantifier());
    let may_differ = match is_first_look {
        true => Vec::from_iter(missions.open()),
        false => missions.unusual(is_quantified).chain(missions.chores()).collect(),
    };
    for key in Vec::from_iter(may_differ.iter().filter(|it| !it.is_withdrawing()).map(|it| it.key)) {
        if let Err(why) = note_subjects(&cx.core, &cx.vocabulary, missions, key) {
            commands.append(withdraw(&cx.core, &cx.progress, missions, key, Some(why)));
        }
    }
    commands
}

/// Forgets a removed robot, so that the next robot in its slot inherits nothing.
fn forget_robot(robots: &mut Robots, missions: &mut Missions, agent: AgentId) -> Commands {
    let mut commands = Commands::default();
    robots.pardon(agent);
    missions.leftovers.setbacks.remove(&agent);
    robots.paused.remove(&agent);
    robots.held.remove(&agent);
    robots.ranges.forget(agent);
    for chore in [Chore::Idle(agent), Chore::SetDown(agent)] {
        if missions.is(chore.key(), Mission::is_running) {
            commands.request_epoch(Cause::Team);
        }
        missions.end_chore(chore);
    }
    commands
}

/// Refuses to remove what a mission, a step or a robot needs.
pub(crate) fn may_remove(cx: &Context, missions: &Missions, text: &str) -> Result<(), Rejection> {
    let name = Name::new(text);
    let team = cx.core.team();
    let refuse = |why: String| Err(Rejection::BadRequest(format!("{text} cannot be removed: {why}")));
    if !cx.core.interpreter().has_object(&name) {
        let hint = hint(text, team.objects.iter().map(|object| &object.name));
        return Err(Rejection::NotFound(format!("the world has no object {text:?}{hint}")));
    }
    if let Some(mission) = missions.naming(&name).next() {
        return refuse(format!(
            "mission {} refers to it; wait for that mission to end, or cancel it",
            mission.id()
        ));
    }
    if let Some(mission) = team.member(&name).and_then(|member| missions.keeping(AgentId(member as u16))) {
        return refuse(format!(
            "it is staying in place for mission {}; wait for that mission to end, or cancel it",
            mission.id()
        ));
    }
    let uses_it = |step: &Act| step.args.iter().any(|arg| arg.eq_ignore_ascii_case(text));
    let mut steps = (0..team.members.len() as u16)
        .map(AgentId)
        .filter(|agent| cx.progress.rest(*agent).iter().any(|step| uses_it(&step.act)))
        .flat_map(|agent| cx.progress.steps_ahead(missions, agent));
    if let Some(step) = steps.find(|step| uses_it(step)) {
        return refuse(format!(
            "the step {step} is planned; wait for it to end (for a robot, run `lamma leave` first)"
        ));
    }
    // An open step might end before the arbiter has the request, and leave a load that this check has not seen.
    let mut open = cx.core.view().status().attempts.iter().map(|attempt| &attempt.act);
    if let Some(step) = open.find(|step| uses_it(step)) {
        return refuse(format!("the step {step} has not ended yet"));
    }
    let facts = cx.core.view().last_known_facts();
    if let Some(robot) = cx.vocabulary.occupant(team, facts, &name) {
        return refuse(format!(
            "{robot} is there; send it elsewhere, or report its location with `lamma observe`"
        ));
    }
    let loads = cx.loads(facts);
    match loads.iter().find(|load| load.object == name || team.members[load.carrier.index()].name == name) {
        Some(load) => refuse(format!(
            "{} is carrying {}; have it put the load down, or report its location with `lamma observe`",
            cx.core.name_of(load.carrier),
            load.object
        )),
        None => Ok(()),
    }
}
