//! What must hold before a literal can be achieved.
//!
//! A *prerequisite* of a literal is another one that every action which achieves it requires and leaves true, as washing a
//! panel requires its inspection.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::guard_of;
use lamma_bidding::schema::{conjuncts, effects};
use lamma_pddl::ast::{Action, Atom, Condition, Effect, GroundAtom, Term};
use lamma_pddl::{Name, substitute};
use lamma_planner::{GroundAct, GroundCondition, Literal, WorldState};
use lamma_roles::Role;
use lamma_structure::requirements;

use super::lots::Lot;
use super::model::Model;

/// How many conditions about the robot are followed backwards: putting a load down requires holding it, which requires
/// picking it up.
const DEPTH: usize = 2;

/// The literals that a lot requires.
pub(crate) fn literals_of(lot: &Lot) -> Vec<Literal> {
    requirements(&lot.ground).into_iter().cloned().collect()
}

/// The atom that an effect adds or deletes, and whether it holds afterwards.
fn outcome(effect: &Effect) -> Option<(&Atom, bool)> {
    match effect {
        Effect::Add(atom) => Some((atom, true)),
        Effect::Delete(atom) => Some((atom, false)),
        _ => None,
    }
}

/// An atom's arguments as far as they are known.
type Pattern = Vec<Option<Name>>;

/// The values of some variables of an action.
type Bound<'a> = BTreeMap<&'a Name, Name>;

/// A step without a robot that only lets time pass, such as the drying of paint.
#[derive(Clone, Debug)]
pub(crate) struct Wait {
    /// With any robot as its first argument.
    pub act: GroundAct,
    /// Counted from the end of the work before it, with the waits between them.
    pub end: f64,
}

pub(super) struct Prerequisites<'a> {
    model: &'a Model,
    state: &'a WorldState,
    /// The objects whose place or holder changes.
    loads: BTreeSet<&'a Name>,
    known: BTreeMap<Literal, BTreeSet<Literal>>,
}

impl<'a> Prerequisites<'a> {
    pub fn new(model: &'a Model, state: &'a WorldState) -> Self {
        let mut all = Prerequisites { model, state, loads: BTreeSet::new(), known: BTreeMap::new() };
        let moved = model.changing.iter().filter(|it| {
            all.is_achieved(it, true) && all.is_achieved(it, false) && !model.roles.is_position(it)
        });
        let moved = BTreeSet::from_iter(moved);
        let facts = state.facts.iter().filter(|fact| moved.contains(&fact.predicate));
        all.loads = facts.flat_map(|fact| &fact.args).collect();
        all
    }

    /// Whether one robot can achieve a literal and leave the next step to another.
    pub(crate) fn can_be_handed_over(&self, Literal { atom, holds }: &Literal) -> bool {
        !self.is_achieved(&atom.predicate, !holds)
            && self.is_achieved(&atom.predicate, *holds)
            && atom.args.iter().all(|arg| !self.loads.contains(arg) && self.model.member(arg).is_none())
    }

    /// Whether a prerequisite of a lot can be a job of its own. So can the delivery of a load that the lot is not about.
    pub(crate) fn can_be_a_job(&self, literal: &Literal, lot: &Lot) -> bool {
        let subject = self.model.roles.subject(&literal.atom.predicate, &Role::Lying);
        let load = subject.filter(|_| literal.holds).and_then(|at| literal.atom.args.get(at));
        self.can_be_handed_over(literal)
            || load.is_some_and(|load| !lot.objects.contains(load) && self.model.member(load).is_none())
    }

    /// The prerequisites that take work, and those that only waits bring about. Each wait comes after those that it needs.
    pub fn with_waits(&mut self, literal: &Literal) -> (BTreeSet<Literal>, Vec<(Literal, Wait)>) {
        self.behind_waits(literal, &mut vec![literal.clone()])
    }

    /// `path` has the literals that need this one, so that a cycle ends.
    fn behind_waits(
        &mut self,
        literal: &Literal,
        path: &mut Vec<Literal>,
    ) -> (BTreeSet<Literal>, Vec<(Literal, Wait)>) {
        let (mut work, mut waits) = (BTreeSet::new(), Vec::new());
        for earlier in self.of(literal) {
            let Some(mut wait) = self.wait_for(&earlier).filter(|_| !path.contains(&earlier)) else {
                work.insert(earlier);
                continue;
            };
            path.push(earlier.clone());
            let (its_work, its_waits) = self.behind_waits(&earlier, path);
            path.pop();
            wait.end += its_waits.iter().map(|(_, it)| it.end).fold(0.0, f64::max);
            work.extend(its_work);
            waits.extend(its_waits.into_iter().chain([(earlier, wait)]));
        }
        (work, waits)
    }

    /// The only step that achieves a literal, if it is the equipment's and takes nothing away.
    fn wait_for(&self, Literal { atom, holds }: &Literal) -> Option<Wait> {
        let (model, mut achievers) = (self.model, self.achievers(&atom.predicate, *holds));
        let (action, _) = achievers.next().filter(|_| achievers.next().is_none())?;
        let only_adds = action.effect.conjuncts().iter().all(|effect| matches!(effect, Effect::Add(_)));
        let is_wait = only_adds && model.team.is_equipment_action(&action.name) && !model.timing.is_empty();
        let mut args = is_wait.then(|| bindings_achieving(action, atom, *holds).pop())??;
        args[0] = Some(model.team.members.iter().find(|member| member.can(&action.name))?.name.clone());
        let act = GroundAct { action: action.name.clone(), args: args.into_iter().collect::<Option<_>>()? };
        let end = model.interpreter.duration(self.state, &model.step(&act)?.action).ok()?;
        Some(Wait { act, end })
    }

    /// The prerequisites that do not hold yet. A literal that holds has none.
    fn of(&mut self, literal: &Literal) -> BTreeSet<Literal> {
        if !self.known.contains_key(literal) {
            let pattern = Vec::from_iter(literal.atom.args.iter().cloned().map(Some));
            let mut all = self.of_pattern((&literal.atom.predicate, literal.holds), &pattern, DEPTH);
            all.remove(literal);
            self.known.insert(literal.clone(), all);
        }
        self.known[literal].clone()
    }

    fn is_achieved(&self, predicate: &Name, holds: bool) -> bool {
        self.achievers(predicate, holds).next().is_some()
    }

    fn achievers(&self, predicate: &Name, holds: bool) -> impl Iterator<Item = (&'a Action, &'a Atom)> {
        self.model.team.domain.actions.iter().flat_map(move |action| {
            let outcomes = effects(&action.effect).into_iter().filter_map(outcome);
            let own = outcomes.filter(move |it| it.0.predicate == *predicate && it.1 == holds);
            own.map(move |(atom, _)| (action, atom))
        })
    }

    fn of_pattern(
        &self,
        (predicate, holds): (&Name, bool),
        pattern: &Pattern,
        depth: usize,
    ) -> BTreeSet<Literal> {
        if matching(self.state, predicate, pattern).next().is_some() == holds {
            return BTreeSet::new();
        }
        let each = self
            .achievers(predicate, holds)
            .filter_map(|(action, atom)| self.required(action, atom, pattern, depth));
        each.reduce(|common, next| &common & &next).unwrap_or_default()
    }

    /// What an action requires where its effect `achieved` fits the pattern. `None` if it cannot fit.
    fn required(
        &self,
        action: &'a Action,
        achieved: &'a Atom,
        pattern: &Pattern,
        depth: usize,
    ) -> Option<BTreeSet<Literal>> {
        let mut bound = Bound::new();
        for (term, known) in achieved.args.iter().zip(pattern) {
            match (term, known) {
                (Term::Variable(variable), Some(object)) => drop(bound.insert(variable, object.clone())),
                (Term::Constant(constant), Some(object)) if constant != object => return None,
                _ => {}
            }
        }
        self.bind_by_statics(action, &mut bound)?;
        let mut required = BTreeSet::new();
        for conjunct in conjuncts(&action.precondition).into_iter().filter(|it| !is_for_another(it, &bound)) {
            let conjunct =
                bound.iter().fold(conjunct.clone(), |it, (name, object)| substitute(&it, name, object));
            // Grounding fails for a condition on a parameter that is still open.
            if let Ok(mut ground) = self.model.interpreter.ground_condition(&conjunct) {
                self.model.statics().fold(&mut ground);
                if ground == GroundCondition::FALSE {
                    return None;
                }
                let is_open = |it: &&Literal| it.holds != self.state.facts.contains(&it.atom);
                required.extend(requirements(&ground).into_iter().filter(is_open).cloned());
            } else if let Condition::Atom(atom) = &conjunct
                && depth > 0
                && self.model.changing.contains(&atom.predicate)
                && !self.model.roles.is_position(&atom.predicate)
            {
                required.extend(self.of_pattern(
                    (&atom.predicate, true),
                    &pattern_of(atom, &bound),
                    depth - 1,
                ));
            }
        }
        for (atom, holds) in effects(&action.effect).into_iter().filter_map(outcome) {
            let changed = pattern_of(atom, &bound);
            required.retain(|it| {
                it.holds == holds || it.atom.predicate != atom.predicate || !fits(&it.atom, &changed)
            });
        }
        Some(required)
    }

    /// Binds the parameters for which static facts leave one value, such as a task's predecessor. `None` if they leave none.
    fn bind_by_statics(&self, action: &'a Action, bound: &mut Bound<'a>) -> Option<()> {
        loop {
            let known = bound.len();
            for conjunct in conjuncts(&action.precondition) {
                let Condition::Atom(atom) = conjunct else { continue };
                let pattern = pattern_of(atom, bound);
                let is_partly_known = pattern.contains(&None) && pattern.iter().any(Option::is_some);
                if !is_partly_known || self.model.changing.contains(&atom.predicate) {
                    continue;
                }
                let mut facts = matching(&self.model.statics, &atom.predicate, &pattern);
                let first = facts.next()?;
                if facts.next().is_some() {
                    continue;
                }
                for (term, object) in atom.args.iter().zip(&first.args) {
                    // What is required of one robot is a part of that robot's work.
                    if let (Term::Variable(variable), None) = (term, self.model.member(object)) {
                        bound.insert(variable, object.clone());
                    }
                }
            }
            if bound.len() == known {
                return Some(());
            }
        }
    }
}

/// For each effect of an action that can give a fact this truth: the values that this gives the parameters.
pub(crate) fn bindings_achieving(action: &Action, fact: &GroundAtom, holds: bool) -> Vec<Pattern> {
    let mut all = Vec::new();
    for effect in action.effect.leaves() {
        let atom = match effect {
            Effect::Add(atom) if holds => atom,
            Effect::Delete(atom) if !holds => atom,
            _ => continue,
        };
        let mut binding = vec![None; action.params.len()];
        let fits = |(term, object): (&Term, &Name)| match term {
            Term::Constant(constant) => constant == object,
            Term::Variable(variable) => {
                let position = action.params.iter().position(|param| param.name == *variable);
                position.is_none_or(|at| binding[at].get_or_insert_with(|| object.clone()) == object)
            }
        };
        if atom.predicate == fact.predicate && atom.args.iter().zip(&fact.args).all(fits) {
            all.push(binding);
        }
    }
    all
}

/// Whether types and static facts allow an action with these values of its parameters.
pub(crate) fn is_possible(model: &Model, action: &Action, values: &[Option<Name>]) -> bool {
    let mut bound = Bound::new();
    for (param, value) in action.params.iter().zip(values) {
        let Some(object) = value else { continue };
        let has = |kind: &Name| model.interpreter.is_of_type(object, kind);
        if !param.types.is_empty() && !param.types.iter().any(has) {
            return false;
        }
        bound.insert(&param.name, object.clone());
    }
    conjuncts(&action.precondition).into_iter().all(|conjunct| {
        let Condition::Atom(atom) = conjunct else { return true };
        model.changing.contains(&atom.predicate)
            || matching(&model.statics, &atom.predicate, &pattern_of(atom, &bound)).next().is_some()
    })
}

fn pattern_of(atom: &Atom, bound: &Bound<'_>) -> Pattern {
    let known = |term: &Term| match term {
        Term::Constant(object) => Some(object.clone()),
        Term::Variable(variable) => bound.get(variable).cloned(),
    };
    atom.args.iter().map(known).collect()
}

fn fits(fact: &GroundAtom, pattern: &Pattern) -> bool {
    fact.args.iter().zip(pattern).all(|(arg, known)| known.as_ref().is_none_or(|known| known == arg))
}

fn matching<'s>(
    state: &'s WorldState,
    predicate: &Name,
    pattern: &'s Pattern,
) -> impl Iterator<Item = &'s GroundAtom> + use<'s> {
    let first =
        GroundAtom { predicate: predicate.clone(), args: pattern.iter().map_while(Clone::clone).collect() };
    let later = state.facts.range(&first..);
    let alike =
        later.take_while(move |fact| fact.predicate == first.predicate && fact.args.starts_with(&first.args));
    alike.filter(move |fact| fits(fact, pattern))
}

fn is_for_another(condition: &Condition, bound: &Bound<'_>) -> bool {
    guard_of(condition).is_some_and(|(variable, object)| bound.get(variable).is_some_and(|own| own != object))
}
