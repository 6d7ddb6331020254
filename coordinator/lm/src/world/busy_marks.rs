//! Effects that only mark a robot as busy.

use lamma_pddl::ast::{Action, Domain, Effect, Term, TypedName};

/// The domain without the effects by which an action marks its robots as busy while it runs. They are no result of the
/// action, so "wash r1" does not ask for them.
pub fn without_busy_marks(domain: &Domain) -> Domain {
    let mut domain = domain.clone();
    for Action { params, effect, .. } in &mut domain.actions {
        let Some(actor) = params.first() else { continue };
        let is_robot = |param: &&TypedName| {
            param.name == actor.name || !param.types.is_empty() && param.types == actor.types
        };
        let robots =
            Vec::from_iter(params.iter().filter(is_robot).map(|it| [Term::Variable(it.name.clone())]));
        let parts = effect.conjuncts();
        let is_mark = |part: &Effect| {
            let (Effect::Add(atom) | Effect::Delete(atom)) = part else { return false };
            robots.iter().any(|robot| atom.args == *robot)
                && parts.contains(&&Effect::Add(atom.clone()))
                && parts.contains(&&Effect::Delete(atom.clone()))
        };
        let kept = Vec::from_iter(parts.iter().copied().filter(|part| !is_mark(part)).cloned());
        if kept.len() < parts.len() {
            *effect = Effect::And(kept);
        }
    }
    domain
}
