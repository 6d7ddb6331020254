//! Translates an `Outage`, something that a standing team cannot use now, into a `Hindrance` for a search: what the
//! search must do without. `searches` and `checks` use it.

use lamma_machine::machine::service::ServiceView;
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Effect, GroundAtom, Term};
use lamma_planner::{GroundAct, Literal, WorldState};
use lamma_planning::mission::bans::Ban;
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::proof::culprits::Hindrance;
use lamma_rolling::{FailingStep, Outage};
use lamma_structure::requirements;

use crate::context::Context;
use crate::dispatching::Dispatching;
use crate::missions::Missions;

/// The hindrance for a search that starts from `state`, in which open steps count as done.
pub(super) fn hindrance(
    cx: &Context,
    missions: &Missions,
    dispatching: &mut Dispatching,
    outage: &Outage,
    state: &WorldState,
) -> Hindrance {
    let team = cx.core.team();
    match outage {
        Outage::Hung(act) | Outage::InDoubt(act) | Outage::Held(act) => {
            let mut bans = dispatching.moves_closed_by(cx, missions, outage);
            bans.extend(steps_against(&cx.core, act, state));
            // A robot's own step stays done: its place would be unknown otherwise.
            if !team.is_equipment_action(&act.action) {
                return Hindrance::banning(bans);
            }
            bans.push(FailingStep::by_anyone(act).ban());
            Hindrance { lacking: awaited_effects(&cx.core, act, state), ..Hindrance::banning(bans) }
        }
        Outage::Charger(step) => Hindrance::banning([step.ban()]),
        // No other robot is sent to try a refill: it might not get away again.
        Outage::Failing(step) if dispatching.plan().is_some_and(|plan| plan.is_refill(&step.action)) => {
            Hindrance::banning([FailingStep { actor: None, ..step.clone() }.ban()])
        }
        Outage::Failing(step) => {
            // Another mission may be trying it at this moment, and the door would then seem to be open.
            let open = cx.core.running_attempts().map(|attempt| ground_act(&attempt.act));
            let tries = open.filter(|act| step.is(act) && team.is_equipment_action(&act.action));
            let lacking = tries.flat_map(|act| awaited_effects(&cx.core, &act, state)).collect();
            Hindrance { lacking, ..Hindrance::banning([step.ban()]) }
        }
        Outage::Equipment => {
            let any: &[Option<&str>] = &[None];
            let bans = team.equipment_actions().map(|action| Ban::matching(action.as_str(), any));
            Hindrance::banning(bans)
        }
        Outage::Halted(agent) => {
            let robot = cx.core.name_of(*agent);
            let own = team.domain.actions.iter().filter(|action| !team.is_equipment_action(&action.name));
            let bans = own.map(|action| Ban::matching(action.name.as_str(), &[Some(robot.as_str())]));
            Hindrance::banning(bans)
        }
        Outage::Closed(literal) => Hindrance { lacking: vec![literal.clone()], ..Hindrance::default() },
        Outage::Resting(agent) | Outage::OffDuty(agent) => {
            let absent = Some(agent.index()).filter(|member| !team.is_channel(*member));
            Hindrance { absent, ..Hindrance::default() }
        }
        Outage::Busy(_) | Outage::Robot(_) => Hindrance::default(),
    }
}

/// The hindrance for a check of what can be done while an outage lasts. A robot whose step is stuck counts as absent
/// here, whereas a plan may wait for it.
pub(super) fn lasting_hindrance(
    cx: &Context,
    missions: &Missions,
    dispatching: &mut Dispatching,
    outage: &Outage,
    state: &WorldState,
) -> Hindrance {
    let team = cx.core.team();
    let own_step = outage.stuck_step().filter(|act| !team.is_equipment_action(&act.action));
    let stuck = own_step.and_then(|act| team.member(act.args.first()?));
    let hindrance = hindrance(cx, missions, dispatching, outage, state);
    Hindrance { absent: hindrance.absent.or(stuck), ..hindrance }
}

/// The steps that would take away what an open step holds, such as the plate in a hung centrifuge.
fn steps_against(core: &ServiceView, act: &GroundAct, state: &WorldState) -> Vec<Ban> {
    let Ok(open) = core.interpreter().instantiate(act) else { return Vec::new() };
    let is_held = |it: &&Literal| {
        it.holds
            && state.facts.contains(&it.atom)
            && it.atom.args.iter().all(|arg| core.team().member(arg).is_none())
    };
    let held = requirements(&open.precondition).into_iter().filter(is_held);
    held.flat_map(|it| core.team().domain.actions.iter().flat_map(|action| deleting(action, &it.atom)))
        .collect()
}

/// The instances of an action that are sure to delete a fact.
fn deleting(action: &Action, fact: &GroundAtom) -> Vec<Ban> {
    let instances = |effect: &Effect| {
        let Effect::Delete(atom) = effect else { return None };
        let mut args = vec![None; action.params.len()];
        let fits = atom.args.iter().zip(&fact.args).all(|(term, object)| match term {
            Term::Constant(name) => name == object,
            Term::Variable(name) => action
                .params
                .iter()
                .position(|param| param.name == *name)
                .is_some_and(|at| *args[at].get_or_insert(object) == object),
        });
        let is_it = atom.predicate == fact.predicate && fits;
        is_it.then(|| {
            Ban::matching(action.name.as_str(), &Vec::from_iter(args.iter().map(|arg| arg.map(Name::as_str))))
        })
    };
    action.effect.conjuncts().into_iter().filter_map(instances).collect()
}

/// The effects of an open step that hold in `state`, but not yet in the present world state.
fn awaited_effects(core: &ServiceView, act: &GroundAct, state: &WorldState) -> Vec<Literal> {
    let Ok(action) = core.interpreter().instantiate(act) else { return Vec::new() };
    let present = core.view().last_known_facts();
    let is_awaited =
        |it: &&Literal| state.facts.contains(&it.atom) == it.holds && present.contains(&it.atom) != it.holds;
    action.literal_effects().map(|(_, literal)| literal).filter(is_awaited).cloned().collect()
}
