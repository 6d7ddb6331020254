//! What cannot be hidden, and truths that contradict what is said of them.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::ast::{Condition, Effect, GroundAtom, Init, Term};
use lamma_pddl::durative::Around;
use lamma_pddl::{Assumption, Hidden, HiddenPredicate, Name, Objects, Prior, State};

use super::context::Context;
use crate::actors::Skill;

/// The most combinations of objects that are tried to find the candidates of one predicate.
const MOST_COMBINATIONS: usize = 1_000_000;

/// An error is a predicate and why it cannot be hidden so.
pub(super) fn check<'a>(hidden: &'a Hidden, world: &Context<'_>) -> Result<(), (&'a Name, String)> {
    if hidden.is_empty() {
        return Ok(());
    }
    let task = world.task;
    let objects = Objects::new(&task.domain.types, task.domain.constants.iter().chain(&task.objects));
    let (mut facts, mut values) = (BTreeSet::new(), BTreeMap::new());
    for item in &task.init {
        match item {
            Init::Fact(fact) => drop(facts.insert(fact.clone())),
            Init::Value(term, value) => drop(values.insert(term.clone(), value.value())),
        }
    }
    let truth = State { objects: &objects, facts: &facts, values: &values };
    for (name, predicate) in &hidden.0 {
        Limits { hidden, name, predicate, world, truth }.check().map_err(|why| (name, why))?;
    }
    Ok(())
}

/// The checks of one predicate.
struct Limits<'a> {
    hidden: &'a Hidden,
    name: &'a Name,
    predicate: &'a HiddenPredicate,
    world: &'a Context<'a>,
    truth: State<'a>,
}

impl Limits<'_> {
    fn check(&self) -> Result<(), String> {
        self.derived()?;
        self.readers()?;
        self.conditions()?;
        self.prior()?;
        self.combinations()?;
        self.groups()
    }

    fn is_read_by(&self, condition: &Condition) -> bool {
        predicates(condition).any(|name| name == self.name)
    }

    fn is_derived(&self, name: &Name) -> bool {
        self.world.task.domain.axioms.iter().any(|axiom| axiom.head.name == *name)
    }

    fn derived(&self) -> Result<(), String> {
        if self.is_derived(self.name) {
            return Err("is a derived predicate, which cannot be hidden: state its facts in :init".into());
        }
        match self.world.task.domain.axioms.iter().find(|axiom| self.is_read_by(&axiom.body)) {
            Some(axiom) => Err(format!(
                "cannot be read by the derived predicate `{}`: inline its definition where it is used",
                axiom.head.name
            )),
            None => Ok(()),
        }
    }

    /// What would depend on an unknown fact without any step requiring it.
    fn readers(&self) -> Result<(), String> {
        let Context { timing, constraints, .. } = *self.world;
        // The arbiter checks that a step's conditions are known only when it begins.
        let reads = |skill: &&Skill| {
            skill.durative.is_some() && effect_conditions(skill).into_iter().any(|when| self.is_read_by(when))
        };
        if let Some(skill) = self.world.skills.iter().find(reads) {
            return Err(format!(
                "cannot be read by a conditional effect of a durative action, as in `{}`: write one action for \
                 each case, with the fact in its condition",
                skill.action.name
            ));
        }
        if let Some(literal) = timing.literals.iter().find(|literal| literal.atom.predicate == *self.name) {
            return Err(format!(
                "cannot be changed by a timed literal (found {} at time {}): use a separate predicate for \
                 scheduled facts",
                literal.atom, literal.time
            ));
        }
        let mut formulas =
            constraints.formulas.iter().chain(constraints.in_actions.iter().map(|it| &it.formula));
        if formulas.any(|formula| self.is_read_by(&formula.conditions())) {
            return Err(
                "cannot be read by a constraint or preference: put the condition into the goal or a \
                precondition"
                    .into(),
            );
        }
        Ok(())
    }

    fn conditions(&self) -> Result<(), String> {
        let HiddenPredicate { among, seen_when, .. } = self.predicate;
        for (key, condition) in [("among", among), ("seen_when", seen_when)] {
            if let Some(name) = predicates(condition).find(|name| self.is_derived(name)) {
                return Err(format!(
                    "{key}: the condition cannot use the derived predicate `{name}`; inline its definition"
                ));
            }
        }
        match predicates(among).find(|name| self.hidden.0.contains_key(*name)) {
            Some(name) => Err(format!(
                "among: `{name}` is hidden; select the candidates using facts that the team knows"
            )),
            None => Ok(()),
        }
    }

    fn prior(&self) -> Result<(), String> {
        let Prior::Function(term) = &self.predicate.prior else { return Ok(()) };
        let function = &term.function;
        let assigns =
            |effect: &Effect| matches!(effect, Effect::Assign(_, to, _) if to.function == *function);
        let changes = |skill: &&Skill| skill.action.effect.leaves().into_iter().any(assigns);
        if let Some(skill) = self.world.skills.iter().find(changes) {
            let action = &skill.action.name;
            return Err(format!(
                "prior: `{action}` changes `{function}`; use a function that no action changes"
            ));
        }
        match self.truth.values.iter().find(|(term, value)| term.predicate == *function && **value < 0.0) {
            Some((term, value)) => Err(format!("prior: {term} is {value}; give it a weight of 0 or more")),
            None => Ok(()),
        }
    }

    fn combinations(&self) -> Result<(), String> {
        let HiddenPredicate { params, among, prior, .. } = self.predicate;
        let naming_all = among.conjuncts().into_iter().find_map(|conjunct| match conjunct {
            Condition::Atom(atom) => {
                let names_all = params.iter().all(|p| atom.args.contains(&Term::Variable(p.name.clone())));
                names_all.then_some(&atom.predicate)
            }
            _ => None,
        });
        let count = match (prior, naming_all) {
            (Prior::Listed(facts), _) => facts.len(),
            (Prior::Function(term), _) => {
                self.truth.values.keys().filter(|it| it.predicate == term.function).count()
            }
            (Prior::Uniform, Some(name)) => {
                self.truth.facts.iter().filter(|it| it.predicate == *name).count()
            }
            (Prior::Uniform, None) => self.truth.objects.combinations(params),
        };
        if count > MOST_COMBINATIONS {
            return Err(format!(
                "has {count} combinations of objects to try, but the limit is {MOST_COMBINATIONS}: narrow \
                 down the candidates with `prior`, or with a fact in `among` that uses every parameter"
            ));
        }
        Ok(())
    }

    /// At most one fact holds of each group that has candidates.
    fn groups(&self) -> Result<(), String> {
        let Assumption::OneOf(position) = self.predicate.assumption else { return Ok(()) };
        let mut groups: BTreeMap<Option<GroundAtom>, Vec<&GroundAtom>> = BTreeMap::new();
        for fact in self.truth.facts.iter().filter(|fact| fact.predicate == *self.name) {
            groups.entry(self.hidden.group(fact)).or_default().push(fact);
        }
        for facts in groups.values() {
            if let [first, second, ..] = facts[..]
                && self.has_candidate(first, position)
            {
                return Err(format!(
                    "has two true facts in one group, {first} and {second}: state one of them in :init, or \
                     hide the facts independently, without a group"
                ));
            }
        }
        Ok(())
    }

    fn has_candidate(&self, member: &GroundAtom, position: usize) -> bool {
        let predicate = self.predicate;
        self.truth.objects.values(&predicate.params[position]).any(|object| {
            let mut fact = member.clone();
            fact.args[position] = object.clone();
            predicate.weight(&fact, self.truth.values) > 0.0
                && self.truth.holds(&predicate.bound(&predicate.among, &fact))
        })
    }
}

fn predicates(condition: &Condition) -> impl Iterator<Item = &Name> {
    condition.leaves().into_iter().filter_map(|leaf| match leaf {
        Condition::Atom(atom) => Some(&atom.predicate),
        _ => None,
    })
}

/// The flat action lacks what a durative one does at its start and takes back at its end.
fn effect_conditions(skill: &Skill) -> Vec<&Condition> {
    let mut conditions = skill.action.effect.conditions();
    for timed in skill.durative.iter().flat_map(|durative| &durative.effects) {
        conditions.extend(timed.effect.conditions());
        conditions.extend(timed.around.iter().filter_map(|around| match around {
            Around::When(_, condition) => Some(condition),
            Around::Forall(_) => None,
        }));
    }
    conditions
}
