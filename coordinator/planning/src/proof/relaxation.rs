//! The relaxed tasks with which [`super::unreachable`] proves that goals are unreachable.
//!
//! The task is relaxed: deletes, changing numbers and time are ignored, and a negative condition counts as true unless
//! it is static. Robots that look alike are merged into one, and so are objects that the goal has nothing to do with.
//! Every plan maps to a plan of the relaxed task, so what is unreachable there is unreachable.
//!
//! A lost robot may block a way. For that, a second relaxation keeps the map and negative conditions on single objects.
//! A third also keeps the robots apart: a merged one would be on both sides of a closed lane, and carry loads across it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicBool;

use lamma_bidding::schema::{conjuncts, effects, functions, named_objects, objects_in, tests};
use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Condition, Effect, GroundAtom, Init, Signature, Term, TypedName};
use lamma_pddl::durative::{DurativeAction, Moment};
use lamma_planner::{GroundLimits, Literal, Task, WorldState, ground};
use lamma_structure::fillers;

use crate::plan::focus::{Focus, problem};
use crate::plan::model::Model;

/// The largest relaxed task that is grounded, in instances of actions and effects.
const INSTANCES: usize = 1_000_000;
const INSTANCES_WITH_MAP: usize = 200_000;

/// What the relaxed task keeps. The variants are the first, second and third relaxation described above.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Detail {
    Goal,
    Map,
    Robots,
}

/// What a relaxed task starts from.
#[derive(Clone, Copy)]
pub(super) struct Query<'a> {
    pub model: &'a Model,
    pub focus: &'a Focus,
    pub start: &'a WorldState,
    /// The members who act.
    pub acting: &'a [usize],
    /// Effects with the predicate and the value of this literal also add its [`witness`].
    pub watched: Option<&'a Literal>,
}

/// The relaxed task of reaching the goal, or `None` if it is too large.
pub(super) fn relaxed_task(query: Query<'_>, goal: &Condition, detail: Detail) -> Option<Task> {
    let Query { model, focus, start, acting, watched } = query;
    let (mut domain, skills) = model.team.joint(acting);
    let is_complemented = |predicate: &&Signature| {
        detail != Detail::Goal
            && predicate.params.len() == 1
            && model.changing.contains(&predicate.name)
            && !model.derived.contains(&predicate.name)
            && model.timing.literals.iter().all(|literal| literal.atom.predicate != predicate.name)
    };
    let complemented: Vec<Signature> = domain.predicates.iter().filter(is_complemented).cloned().collect();
    let names = complemented.iter().map(|own| own.name.clone()).collect();
    let relax = Relax { model, complemented: names, exact: exact_predicates(model, detail), watched };
    if let Some(literal) = watched {
        let signature = domain.predicates.iter().find(|it| it.name == literal.atom.predicate)?.clone();
        domain.predicates.push(Signature { name: witness(&signature.name), ..signature });
    }
    domain.actions = domain.actions.iter().flat_map(|action| relax.action(action)).collect();
    domain.axioms.iter_mut().for_each(|axiom| axiom.body = relax.condition(&axiom.body, true));
    let mut problem = problem(model, start, &relax.condition(goal, true), &BTreeSet::new());
    problem.init.extend(skills.into_iter().map(Init::Fact));
    for predicate in complemented {
        let any = TypedName::new("x", "object");
        let objects = fillers(&model.interpreter, &any).into_iter();
        let lacking = objects
            .filter(|it| !start.facts.contains(&GroundAtom::new(predicate.name.clone(), [it.clone()])));
        let name = complement(&predicate.name);
        problem.init.extend(lacking.map(|object| Init::Fact(GroundAtom::new(name.clone(), [object]))));
        domain.predicates.push(Signature { name, params: vec![any], private_to: None });
    }
    // Only objects are merged that agree in all that the relaxed task tests exactly.
    let mut compared = BTreeSet::new();
    let conditions =
        domain.actions.iter().flat_map(|action| effects(&action.effect)).filter_map(|effect| match effect {
            Effect::When(condition, _) => Some(condition),
            _ => None,
        });
    let conditions = conditions.chain(domain.actions.iter().map(|action| &action.precondition));
    for test in
        conditions.chain(domain.axioms.iter().map(|axiom| &axiom.body)).chain([&problem.goal]).flat_map(tests)
    {
        if let Condition::Compare(_, left, right) = test {
            compared.extend([left, right].into_iter().flat_map(functions).map(|term| term.function.clone()));
        }
    }
    problem
        .init
        .retain(|item| !matches!(item, Init::Value(function, _) if !compared.contains(&function.predicate)));
    let mut traits: BTreeMap<&Name, BTreeSet<(&Name, &str)>> = BTreeMap::new();
    for item in &problem.init {
        let (atom, value) = match item {
            Init::Fact(fact) => (fact, ""),
            Init::Value(function, value) => (function, value.0.as_str()),
        };
        if atom.args.len() == 1 && !model.changing.contains(&atom.predicate) {
            traits.entry(&atom.args[0]).or_default().insert((&atom.predicate, value));
        }
    }
    for object in domain.constants.iter().chain(&problem.objects) {
        traits.entry(&object.name).or_default().extend(object.types.iter().map(|name| (name, "type")));
    }
    let objects = named_objects(goal);
    let named = &objects_in(&domain) | &objects;
    let mut unrelated = focus.unrelated(model, start, &objects, &[]);
    if detail != Detail::Goal {
        let links = model.statics.facts.iter().filter(|fact| fact.args.len() > 1);
        unrelated = &unrelated - &links.flat_map(|fact| &fact.args).collect();
    }
    let (mut first, mut merged) = (BTreeMap::new(), BTreeMap::new());
    for name in problem.objects.iter().map(|object| &object.name).filter(|name| !named.contains(*name)) {
        let is_merged = match model.member(name) {
            Some(_) => detail != Detail::Robots,
            None => unrelated.contains(name),
        };
        if is_merged {
            merged.insert(name.clone(), Name::clone(first.entry(&traits[name]).or_insert(name)));
        }
    }
    problem.objects.retain(|object| merged.get(&object.name).is_none_or(|into| *into == object.name));
    for Init::Fact(atom) | Init::Value(atom, _) in &mut problem.init {
        atom.args.iter_mut().for_each(|arg| *arg = merged.get(arg).unwrap_or(arg).clone());
    }
    let instances = if detail == Detail::Goal { INSTANCES } else { INSTANCES_WITH_MAP };
    let cancel = AtomicBool::new(false);
    ground(&domain, &problem, &GroundLimits { instances, ..model.time_limit.for_grounding(&cancel) }).ok()
}

/// The static predicates none of whose objects are merged, so that their negations can be kept. Without that, a plain move
/// that is only for lanes without a door would pass every door.
fn exact_predicates(model: &Model, detail: Detail) -> BTreeSet<Name> {
    let links = || model.statics.facts.iter().filter(|fact| fact.args.len() > 1 && detail != Detail::Goal);
    let mut exact = BTreeSet::from_iter(links().map(|fact| fact.predicate.clone()));
    for fact in links().filter(|fact| detail == Detail::Map && model.members_in(&fact.args).next().is_some())
    {
        exact.remove(&fact.predicate);
    }
    exact
}

/// The name of the predicate that holds where `predicate` does not.
fn complement(predicate: &Name) -> Name {
    Name::new(format!("not {predicate}"))
}

/// The name of the predicate that records the watched effects on `predicate`.
pub(super) fn witness(predicate: &Name) -> Name {
    Name::new(format!("effect on {predicate}"))
}

/// All that a durative action does at one of its ends.
pub(super) fn effect_at(action: &DurativeAction, at: Moment) -> Effect {
    let timed = action.effects.iter().filter(|effect| effect.at == at);
    let effects =
        timed.map(|e| e.around.iter().rev().fold(e.effect.clone(), |inner, around| around.wrap(inner)));
    Effect::And(effects.collect())
}

pub(super) struct Relax<'a> {
    model: &'a Model,
    /// The predicates that have a [`complement`].
    complemented: BTreeSet<Name>,
    /// The static symbols of several arguments that no merging of objects changes.
    exact: BTreeSet<Name>,
    /// See [`Query::watched`].
    watched: Option<&'a Literal>,
}

impl<'a> Relax<'a> {
    /// A relaxation that keeps all tests of the `exact` symbols.
    pub(super) fn keeping(model: &'a Model, exact: BTreeSet<Name>) -> Self {
        Relax { model, complemented: BTreeSet::new(), exact, watched: None }
    }

    /// A durative action becomes its start and its end: others may use what holds only while it runs.
    fn action(&self, flat: &Action) -> Vec<Action> {
        let relaxed = |name, precondition: &Condition, effect: &Effect| Action {
            name,
            agent: None,
            params: flat.params.clone(),
            precondition: self.condition(precondition, true),
            effect: self.effect(effect),
            duration: None,
        };
        let Some(durative) = self.model.timing.durative.iter().find(|durative| durative.name == flat.name)
        else {
            return vec![relaxed(flat.name.clone(), &flat.precondition, &flat.effect)];
        };
        // `Team::joint` has put the skill first.
        let start = Condition::And(vec![conjuncts(&flat.precondition)[0].clone(), durative.at_start.clone()]);
        let end = Condition::And(vec![start.clone(), durative.over_all.clone(), durative.at_end.clone()]);
        let half = |(at, precondition): (Moment, Condition)| {
            relaxed(Name::new(format!("{} {at:?}", flat.name)), &precondition, &effect_at(durative, at))
        };
        [(Moment::Start, start), (Moment::End, end)].map(half).into()
    }

    pub(super) fn effect(&self, effect: &Effect) -> Effect {
        let relaxed = self.without_deletes(effect);
        match (effect, self.watched) {
            (Effect::Add(atom) | Effect::Delete(atom), Some(literal))
                if atom.predicate == literal.atom.predicate
                    && matches!(effect, Effect::Add(_)) == literal.holds =>
            {
                let witness = Atom { predicate: witness(&atom.predicate), args: atom.args.clone() };
                Effect::And(vec![relaxed, Effect::Add(witness)])
            }
            _ => relaxed,
        }
    }

    fn without_deletes(&self, effect: &Effect) -> Effect {
        match effect {
            Effect::And(parts) => Effect::And(parts.iter().map(|part| self.effect(part)).collect()),
            Effect::Forall(params, inner) => Effect::Forall(params.clone(), Box::new(self.effect(inner))),
            Effect::When(condition, inner) => {
                Effect::When(self.condition(condition, true), Box::new(self.effect(inner)))
            }
            Effect::Add(_) => effect.clone(),
            Effect::Delete(atom) if self.complemented.contains(&atom.predicate) => {
                Effect::Add(Atom { predicate: complement(&atom.predicate), args: atom.args.clone() })
            }
            Effect::Delete(_) | Effect::Assign(..) => Effect::And(Vec::new()),
        }
    }

    /// A relaxed condition that is implied by `condition` if `holds` is true, and by its negation otherwise.
    pub(super) fn condition(&self, condition: &Condition, holds: bool) -> Condition {
        use Condition as C;
        let is_exact = |symbol: &Name, args: &[Term]| {
            (args.len() <= 1 || self.exact.contains(symbol))
                && !self.model.changing.contains(symbol)
                && !symbol.as_str().starts_with(['?', '#'])
        };
        let kept = match condition {
            C::And(parts) | C::Or(parts) => {
                let parts = parts.iter().map(|part| self.condition(part, holds)).collect();
                return if matches!(condition, C::And(_)) == holds { C::And(parts) } else { C::Or(parts) };
            }
            C::Forall(params, inner) | C::Exists(params, inner) => {
                let quantifier =
                    if matches!(condition, C::Forall(..)) == holds { C::Forall } else { C::Exists };
                return quantifier(params.clone(), Box::new(self.condition(inner, holds)));
            }
            C::Not(inner) => return self.condition(inner, !holds),
            C::Imply(left, right) => {
                return self.condition(&C::Or(vec![C::Not(left.clone()), C::clone(right)]), holds);
            }
            C::Atom(atom) if !holds && self.complemented.contains(&atom.predicate) => {
                return C::Atom(Atom { predicate: complement(&atom.predicate), args: atom.args.clone() });
            }
            C::Atom(atom) => holds || is_exact(&atom.predicate, &atom.args),
            C::Equal(left, right) => {
                holds || [left, right].iter().any(|term| matches!(term, Term::Constant(_)))
            }
            C::Compare(_, a, b) => {
                [a, b].into_iter().flat_map(functions).all(|f| is_exact(&f.function, &f.args))
            }
        };
        match (kept, holds) {
            (false, _) => C::TRUE,
            (true, true) => condition.clone(),
            (true, false) => C::Not(Box::new(condition.clone())),
        }
    }
}
