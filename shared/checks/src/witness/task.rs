//! A harm as a planning task. Beside the world's actions it has a copy of the suspected one, which notes its arguments,
//! and a last action that is possible where the harm shows.
//!
//! Durative actions are taken whole, one after the other. Timed literals happen in their order, whenever it suits.

use std::collections::BTreeSet;

use lamma_pddl::ast::{
    Action, Atom, Comparison, Condition, Decimal, Domain, Effect, GroundAtom, Init, NumericExpr, Problem,
    Signature, Term, TypedName,
};
use lamma_pddl::{Name, all, durative, terms};

use crate::harm::{Harm, Moment, OCCUPANT, is};
use crate::schema::{Schema, variable};
use crate::site::Site;

/// No name in a file has a space.
pub(super) const SUSPECT: &str = "the suspect";
pub(super) const LAST: &str = "the harm";

pub(super) struct Task {
    pub domain: Domain,
    pub problem: Problem,
}

impl Task {
    /// No step names one of the `resting` objects.
    pub fn new(site: &Site<'_>, schemas: &[&Schema<'_>], harm: &Harm<'_>, resting: &BTreeSet<&Name>) -> Self {
        let given = &site.world.task;
        let domain = Domain { actions: Vec::new(), ..given.domain.clone() };
        let mut task = Task { domain, problem: Problem { metric: None, ..given.problem() } };
        for schema in schemas {
            let action = task.action(site, schema, resting);
            task.domain.actions.push(action);
        }
        task.add_timed_literals(site);
        if let Some(occupants) = harm.occupants {
            let any = TypedName { name: Name::new("x"), types: Vec::new(), private_to: None };
            task.mark(OCCUPANT, &any, site.kinds.objects(occupants));
        }
        let taken = task.declare("suspect taken", &[]);
        for action in task.domain.actions.iter_mut().filter(|_| harm.moment != Moment::Later) {
            action.precondition = all([action.precondition.clone(), is(&taken, false)]);
        }
        let action = task.action(site, harm.schema, resting);
        task.add_harm(site, harm, action, taken);
        task
    }

    fn declare(&mut self, name: &str, params: &[TypedName]) -> Atom {
        let name = Name::new(name);
        if self.domain.predicates.iter().all(|known| known.name != name) {
            self.domain.predicates.push(Signature {
                name: name.clone(),
                params: params.to_vec(),
                private_to: None,
            });
        }
        Atom { predicate: name, args: params.iter().map(variable).collect() }
    }

    /// Declares a static predicate of one argument, which holds of these objects.
    fn mark<'o>(&mut self, name: &str, param: &TypedName, objects: impl Iterator<Item = &'o Name>) -> Atom {
        let atom = self.declare(name, std::slice::from_ref(param));
        let facts = objects.map(|it| Init::Fact(GroundAtom::new(atom.predicate.clone(), [it.clone()])));
        self.problem.init.extend(facts);
        atom
    }

    /// An action for those robots that have it, where its duration has a value.
    fn action(&mut self, site: &Site<'_>, schema: &Schema<'_>, resting: &BTreeSet<&Name>) -> Action {
        let mut action = schema.action.clone();
        let zero = NumericExpr::Number(Decimal("0".to_owned()));
        let mut conditions = vec![action.precondition];
        conditions.extend(
            action.duration.take().map(|time| Condition::Compare(Comparison::GreaterEqual, time, zero)),
        );
        for (index, param) in action.params.iter().enumerate() {
            let kinds = if index == 0 {
                site.kinds.able_to(&action.name)
            } else {
                site.kinds.of_variable(param, &[], &[])
            };
            if index > 0 && !site.kinds.objects(&kinds).any(|object| resting.contains(object)) {
                continue;
            }
            // Any one robot stands in for the equipment.
            let most = if index == 0 && schema.actor.is_none() { 1 } else { usize::MAX };
            let objects = site.kinds.objects(&kinds).filter(|object| !resting.contains(object)).take(most);
            let usable = self.mark(&format!("{} {index}", action.name), param, objects);
            conditions.push(Condition::Atom(usable));
        }
        Action { precondition: all(conditions), ..action }
    }

    /// Adds an action for each time at which literals happen.
    fn add_timed_literals(&mut self, site: &Site<'_>) {
        let mut literals = Vec::from_iter(&site.world.timing.literals);
        literals.sort_by(|a, b| a.time.total_cmp(&b.time));
        let mut earlier = Condition::TRUE;
        for together in literals.chunk_by(|a, b| a.time == b.time) {
            let past = self.declare(&format!("wait until {}", together[0].time), &[]);
            let effects = together.iter().map(|literal| {
                let args = literal.atom.args.iter().cloned().map(Term::Constant).collect();
                let atom = Atom { predicate: literal.atom.predicate.clone(), args };
                if literal.holds { Effect::Add(atom) } else { Effect::Delete(atom) }
            });
            self.domain.actions.push(Action {
                name: past.predicate.clone(),
                agent: None,
                params: Vec::new(),
                precondition: all([std::mem::replace(&mut earlier, is(&past, true)), is(&past, false)]),
                effect: Effect::And(effects.chain([Effect::Add(past)]).collect()),
                duration: None,
            });
        }
    }

    fn add_harm(&mut self, site: &Site<'_>, harm: &Harm<'_>, action: Action, taken: Atom) {
        let named = match &harm.moment {
            Moment::Twice(shared) => Vec::from_iter(shared),
            _ => Vec::from_iter(terms(&harm.then)),
        };
        let mut params = action.params.clone();
        params.retain(|param| named.contains(&&variable(param)));
        let noted = self.declare("suspect arguments", &params);
        let mut conditions = vec![is(&noted, true), harm.then.clone()];
        let mut effects = vec![Effect::Add(noted), Effect::Add(taken.clone())];
        let durative = site.world.timing.durative.iter().find(|durative| durative.name == action.name);
        match durative.filter(|_| matches!(harm.moment, Moment::During | Moment::Twice(_))) {
            Some(durative) => {
                let at_start = durative
                    .with_planned_duration()
                    .effects
                    .into_iter()
                    .filter(|it| it.at == durative::Moment::Start);
                effects.extend(
                    at_start.map(|it| it.around.iter().rfold(it.effect, |inner, around| around.wrap(inner))),
                );
            }
            None => effects.push(action.effect.clone()),
        }
        if matches!(harm.moment, Moment::Twice(_)) {
            // The equipment has no robot to tell its steps apart, so any other argument may differ.
            let differing =
                if harm.schema.actor.is_some() { &action.params[..1] } else { &action.params[..] };
            let first = self.declare("suspect actor", differing);
            conditions.extend([is(&first, false), action.precondition.clone()]);
            effects.push(Effect::Add(first));
            params.clone_from(&action.params);
        }
        let shown = self.declare("harm shown", &[]);
        self.problem.goal = is(&shown, true);
        let last = Action {
            name: Name::new(LAST),
            params,
            precondition: all(conditions),
            effect: Effect::Add(shown),
            ..action.clone()
        };
        let precondition = all([action.precondition, harm.before.clone(), is(&taken, false)]);
        let suspect =
            Action { name: Name::new(SUSPECT), precondition, effect: Effect::And(effects), ..action };
        self.domain.actions.extend([suspect, last]);
    }
}
