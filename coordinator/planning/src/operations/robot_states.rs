//! Which states of a robot the scheduler can ignore, although jobs change them.
//!
//! A *set-up* is a step that changes only a state of its robot which work needs, such as its tool. `setups` inserts
//! them once a robot's jobs are ordered.

use std::collections::BTreeSet;

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, Term};
use lamma_structure::actions::{atoms, conjuncts, has_actor};
use lamma_structure::compared;

use super::analysis::{Analysis, Goal};
use super::tooling::Tooling;
use super::unfit::Unfit;

/// The actions that do nothing but change, and change back, facts of their robot that no goal asks for.
pub(super) fn setup_actions<'a>(
    analysis: &Analysis<'a>,
    goals: &[Goal],
) -> (Vec<&'a Action>, BTreeSet<&'a Name>) {
    let roles = &analysis.map.roles;
    let wanted = goals.iter().flat_map(|goal| goal.lot.ground.literals());
    let wanted = BTreeSet::from_iter(wanted.map(|literal| &literal.atom.predicate));
    let changes = |action: &'a Action| {
        let all = Vec::from_iter(action.effect.leaves().into_iter().filter_map(|effect| match effect {
            Effect::Add(atom) => Some((atom, true)),
            Effect::Delete(atom) => Some((atom, false)),
            _ => None,
        }));
        // What a step takes from its robot and gives back, such as its being free, is no change.
        let needed = conjuncts(&action.precondition);
        let is_borrowed = |&(atom, holds): &(&Atom, bool)| {
            let was_absent = || needed.contains(&&Condition::Not(Box::new(Condition::Atom(atom.clone()))));
            has_actor(action, &atom.args) && (all.contains(&(atom, !holds)) || !holds && was_absent())
        };
        let own = Vec::from_iter(all.iter().copied().filter(|change| !is_borrowed(change))).into_iter();
        own.map(move |(atom, holds)| (&atom.predicate, holds, has_actor(action, &atom.args)))
    };
    let may_change = |(predicate, _, is_own): (&Name, bool, bool)| {
        is_own && !wanted.contains(predicate) && !roles.positions.contains_key(predicate)
    };
    let counted = goals.iter().flat_map(|goal| compared(&goal.lot.ground));
    let counted = BTreeSet::from_iter(counted.map(|number| number.predicate));
    let produces = |action: &Action| {
        action.effect.leaves().into_iter().any(|effect| {
            matches!(effect, Effect::Assign(_, term, _) if counted.contains(&term.function)
                || !has_actor(action, &term.args) && analysis.relevant.contains(&term.function))
        })
    };
    let actions = analysis.world.domain.actions.iter().filter(|it| roles.is_work(&it.name) && !produces(it));
    let mut actions =
        Vec::from_iter(actions.filter(|it| changes(it).next().is_some() && changes(it).all(may_change)));
    let all =
        BTreeSet::from_iter(actions.iter().flat_map(|it| changes(it)).map(|(name, holds, _)| (name, holds)));
    actions.retain(|action| changes(action).all(|(predicate, holds, _)| all.contains(&(predicate, !holds))));
    let predicates =
        actions.iter().flat_map(|action| changes(action)).map(|(predicate, ..)| predicate).collect();
    (actions, predicates)
}

/// The predicates of a robot's state that a job may leave changed: those that set-ups mend, and those that only advance with the
/// goals, such as its next errand. Without traffic there are none, since insertion also groups the jobs by their set-ups.
pub(crate) fn tolerated_states(analysis: &Analysis<'_>, goals: &[Goal]) -> BTreeSet<Name> {
    let map = &analysis.map;
    if !map.has_traffic() {
        return BTreeSet::new();
    }
    let wanted = goals.iter().flat_map(|goal| goal.lot.ground.literals());
    let wanted = BTreeSet::from_iter(wanted.map(|literal| &literal.atom.predicate));
    let is_wanted = |predicate: &Name| wanted.contains(predicate);
    let advances = |state: &&Name| {
        let actions = analysis.world.domain.actions.iter();
        let mut writers = actions.filter(|action| adds(action, |predicate| predicate == *state));
        writers.all(|action| adds(action, is_wanted))
    };
    let mut states = BTreeSet::from_iter(map.roles.switched.iter().filter(advances).cloned());
    states.extend(setup_actions(analysis, goals).1.into_iter().cloned());
    // Set-ups are found for stops, and not for moves.
    for restriction in map.graphs.iter().flat_map(|graph| &graph.edges).flat_map(|edge| &edge.restrictions) {
        states.remove(&restriction.atom.predicate);
    }
    states
}

/// Those of the predicates that an action needs which is no set-up.
fn needed_by_work<'a>(
    analysis: &Analysis<'_>,
    setups: &[&Action],
    predicates: &BTreeSet<&'a Name>,
) -> Vec<&'a Name> {
    let others =
        analysis.world.domain.actions.iter().filter(|it| setups.iter().all(|setup| setup.name != it.name));
    let needed =
        BTreeSet::from_iter(others.flat_map(|it| atoms(&it.precondition)).map(|atom| &atom.predicate));
    predicates.iter().copied().filter(|predicate| needed.contains(predicate)).collect()
}

/// Outside a project: an action that changes a state of its robot which jobs need and nobody plans for, such as its tool.
/// The scheduler then knows only the robots that are in the right state already.
pub(crate) fn unplanned_setup(analysis: &Analysis<'_>, goals: &[Goal]) -> Option<Unfit> {
    let (actions, predicates) = setup_actions(analysis, goals);
    let tolerated = tolerated_states(analysis, goals);
    let predicate =
        needed_by_work(analysis, &actions, &predicates).into_iter().find(|it| !tolerated.contains(*it))?;
    let action = actions.into_iter().find(|action| adds(action, |added| added == predicate))?;
    Some(Unfit::RobotLeftChanged { action: action.name.clone(), predicate: predicate.clone() })
}

/// The set-ups that the scheduler of a project plans. There are none unless work needs them, or if a move does.
pub(crate) fn planned_tooling<'a>(analysis: &Analysis<'a>, goals: &[Goal]) -> Tooling<'a> {
    let (actions, predicates) = setup_actions(analysis, goals);
    let mut restrictions =
        analysis.map.graphs.iter().flat_map(|it| &it.edges).flat_map(|it| &it.restrictions);
    if needed_by_work(analysis, &actions, &predicates).is_empty()
        || restrictions.any(|it| predicates.contains(&it.atom.predicate))
    {
        return Tooling::default();
    }
    let mut tooling = Tooling { actions, ..Tooling::default() };
    for action in &tooling.actions {
        let actor = Term::Variable(action.params[0].name.clone());
        for effect in action.effect.leaves() {
            if let Effect::Add(atom) = effect
                && predicates.contains(&atom.predicate)
                && let Some(at) = atom.args.iter().position(|term| *term == actor)
            {
                tooling.predicates.insert(atom.predicate.clone(), at);
            }
        }
    }
    tooling
}

fn adds(action: &Action, is_meant: impl Fn(&Name) -> bool) -> bool {
    action
        .effect
        .leaves()
        .into_iter()
        .any(|effect| matches!(effect, Effect::Add(atom) if is_meant(&atom.predicate)))
}
