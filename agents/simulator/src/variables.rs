//! What follows from an observation: a state variable has one value, so a new one replaces the old.
//!
//! The variables are the domain's mutex groups, and the zones. Only those count that the actions' conditions and the initial
//! state confirm, since a wrong one would delete facts that hold.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_pddl::ast::{Action, Atom, Domain, Effect, GroundAtom, Term};
use lamma_roles::Roles;
use lamma_structure::actions::{atoms, effects};
use lamma_structure::{Invariant, invariants};

use crate::complements::{is_complement, negation, opposite, with_complements, written};
use crate::observation::{Observation, ObservationError};
use crate::work;
use crate::zones::{ZoneId, Zones};

type Facts = BTreeSet<GroundAtom>;

/// A kind of variable, such as the position of a robot or the occupant of a place.
#[derive(Debug)]
struct Group {
    keys: Invariant,
    /// For each predicate, those that actions put in its place.
    successors: BTreeMap<Name, BTreeSet<Name>>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Variable {
    /// The index of its group, and the objects that name it.
    Keyed(usize, Vec<Name>),
    Zone(ZoneId),
}

#[derive(Debug)]
pub(crate) struct Variables {
    groups: Vec<Group>,
    pub zones: Zones,
    pub roles: Roles,
    /// The parameters of each predicate.
    params: BTreeMap<Name, Vec<Name>>,
}

impl Variables {
    pub fn of(domain: &Domain, initial: &Facts, zones: Zones) -> Variables {
        let extended = with_complements(domain);
        let params = extended.predicates.iter().map(|predicate| {
            (predicate.name.clone(), predicate.params.iter().map(|param| param.name.clone()).collect())
        });
        // The search stops at the first group that it finds for a predicate, so the complements could hide others.
        let candidates: BTreeSet<Invariant> = [domain, &extended].into_iter().flat_map(invariants).collect();
        let all: Vec<Group> = candidates.into_iter().filter_map(|keys| Group::of(&extended, keys)).collect();
        let sums: Vec<bool> = all.iter().map(|group| group.is_sum_of(&all)).collect();
        let groups = all.into_iter().zip(sums).filter(|(group, is_sum)| !is_sum && group.holds_in(initial));
        Variables {
            groups: groups.map(|(group, _)| group).collect(),
            zones,
            roles: Roles::of(domain),
            params: params.collect(),
        }
    }

    fn variables_of<'a>(&'a self, fact: &'a GroundAtom) -> impl Iterator<Item = Variable> + 'a {
        let keyed = |(index, group): (usize, &Group)| Some(Variable::Keyed(index, group.key_of(fact)?));
        self.groups.iter().enumerate().filter_map(keyed).chain(self.zones.zone_of(fact).map(Variable::Zone))
    }

    /// Whether the fact is a value of some variable.
    pub(crate) fn is_value(&self, fact: &GroundAtom) -> bool {
        self.variables_of(fact).next().is_some()
    }

    /// Whether an observation only gives first values to the variables of an object that no fact names yet.
    pub(crate) fn replaces_nothing(&self, new: &Name, observation: &Observation) -> bool {
        let is_own = |variable| matches!(variable, Variable::Keyed(_, key) if key.contains(new));
        observation.values_stated().all(|value| {
            self.variables_of(&value).all(is_own) && self.rivals(&value, &Facts::new()).is_empty()
        })
    }

    /// The values that hold and cannot hold together with this one.
    pub(crate) fn rivals(&self, value: &GroundAtom, facts: &Facts) -> Facts {
        let values = self.variables_of(value).flat_map(|variable| match variable {
            Variable::Keyed(group, key) => self.groups[group].values(&key, facts),
            Variable::Zone(zone) => self.zones.values(zone, facts),
        });
        values.filter(|other| other != value).collect()
    }

    /// Whether a robot can be put at this position. A place that another robot is entering or leaving has no value at all.
    pub(crate) fn has_room(&self, robot: &Name, position: &GroundAtom, facts: &Facts) -> bool {
        self.variables_of(position).all(|variable| {
            let values = match variable {
                Variable::Keyed(_, key) if key.is_empty() || key.contains(robot) => return true,
                Variable::Keyed(group, key) => self.groups[group].values(&key, facts),
                Variable::Zone(zone) => self.zones.values(zone, facts),
            };
            !values.is_empty() && !values.iter().any(|value| self.roles.is_position(&value.predicate))
        })
    }

    /// Refuses an observation that itself states two values of a variable.
    pub fn check(&self, observation: &Observation) -> Result<(), ObservationError> {
        let mut stated = BTreeMap::new();
        for value in observation.values_stated() {
            if let Some(other) =
                self.variables_of(&value).find_map(|variable| stated.insert(variable, value.clone()))
            {
                let why = format!("it is mutually exclusive with {}", written(&other));
                return Err(ObservationError::new(written(&value), why));
            }
        }
        Ok(())
    }

    /// Retracts the values that the observed ones replace, and adds what follows from that. A value stays if the one
    /// that replaces it cannot be told; the first of those is the error.
    pub(crate) fn complete(
        &self,
        observation: &mut Observation,
        facts: &Facts,
    ) -> Result<(), ObservationError> {
        let mut stated = BTreeSet::new();
        let mut replaced = BTreeMap::new();
        for value in observation.values_stated() {
            stated.extend(self.variables_of(&value));
            replaced.extend(self.rivals(&value, facts).into_iter().map(|rival| (rival, value.clone())));
        }
        let mut result = Ok(());
        for (old, new) in replaced {
            let mut defaults = Vec::new();
            let mut unknown = Vec::new();
            for variable in self.variables_of(&old).filter(|variable| !stated.contains(variable)) {
                match variable {
                    Variable::Keyed(group, key) => {
                        match self.default_value(&self.groups[group], &key, &old) {
                            Some(value) => defaults.push(value),
                            None => unknown.extend(self.patterns(&self.groups[group], &key, &old)),
                        }
                    }
                    Variable::Zone(zone) => defaults.push(self.zones.vacancy(zone).clone()),
                }
            }
            if !unknown.is_empty() && observation.says(&old).is_none() {
                let (missing, retraction) = (unknown.join(" or "), written(&negation(&old)));
                let why = format!(
                    "it contradicts {}: also observe either {missing} or {retraction}",
                    written(&old)
                );
                result = result.and(Err(ObservationError::new(written(&new), why)));
                continue;
            }
            observation.imply(&negation(&old));
            for value in defaults {
                if self.rivals(&value, facts).iter().all(|rival| observation.says(rival) == Some(false)) {
                    observation.imply(&value);
                }
            }
        }
        result
    }

    /// What follows when an object is removed with these facts: its place, or the hand that held it, becomes free.
    pub(crate) fn vacancies(&self, gone: &Name, deleted: &[GroundAtom], facts: &Facts) -> Observation {
        let mut observation = Observation::default();
        for old in deleted {
            for variable in self.variables_of(old) {
                let vacancy = match variable {
                    Variable::Keyed(group, key) => self.default_value(&self.groups[group], &key, old),
                    Variable::Zone(zone) => Some(self.zones.vacancy(zone).clone()),
                };
                if let Some(vacancy) = vacancy.filter(|vacancy| !vacancy.args.contains(gone))
                    && self.rivals(&vacancy, facts).iter().all(|rival| rival.args.contains(gone))
                {
                    observation.imply(&vacancy);
                }
            }
        }
        observation
    }

    /// The one value that actions exchange for `old` in both directions, such as a free place for an occupied one.
    fn default_value(&self, group: &Group, key: &[Name], old: &GroundAtom) -> Option<GroundAtom> {
        let successors = group.successors.get(&old.predicate).filter(|successors| successors.len() == 1)?;
        let predicate = successors.first()?;
        if !group.successors.get(predicate)?.contains(&old.predicate) {
            return None;
        }
        let args =
            (0..self.params.get(predicate)?.len()).map(|at| group.argument(predicate, at, key).cloned());
        Some(GroundAtom { predicate: predicate.clone(), args: args.collect::<Option<_>>()? })
    }

    /// The values that may follow `old`, with the parameters that are not known.
    fn patterns(&self, group: &Group, key: &[Name], old: &GroundAtom) -> Vec<String> {
        let pattern = |predicate: &Name| {
            let params = self.params.get(predicate).into_iter().flatten().enumerate();
            let args = params.map(|(at, param)| match group.argument(predicate, at, key) {
                Some(object) => object.clone(),
                None => Name::new(format!("?{}", param.as_str().trim_start_matches('?'))),
            });
            written(&GroundAtom { predicate: predicate.clone(), args: args.collect() })
        };
        group.successors.get(&old.predicate).into_iter().flatten().map(pattern).collect()
    }
}

impl Group {
    /// `None` if no action exchanges its facts, or one may add a fact without deleting one that holds.
    fn of(domain: &Domain, keys: Invariant) -> Option<Group> {
        let key_of = |atom: &Atom| -> Option<Vec<Term>> {
            keys.get(&atom.predicate)?.iter().map(|&at| atom.args.get(at).cloned()).collect()
        };
        // Such as `(on ?lamp)` and `(off ?lamp)`: deleting the other is enough.
        let is_whole_key = |name: &Name| {
            domain.predicates.iter().any(|it| it.name == *name && it.params.len() == keys[name].len())
        };
        let is_switch = keys.len() == 2 && keys.keys().all(is_whole_key);
        // A complement holds for endlessly many objects, and says nothing beside its own predicate.
        let is_of_use =
            |name: &Name| !is_complement(name) || is_whole_key(name) && !keys.contains_key(&opposite(name));
        if !keys.keys().all(is_of_use) {
            return None;
        }
        let mut successors: BTreeMap<Name, BTreeSet<Name>> = BTreeMap::new();
        for action in &domain.actions {
            let all = effects(&action.effect);
            for effect in &all {
                let Effect::Add(added) = effect else { continue };
                let Some(key) = key_of(added) else { continue };
                let mut is_balanced = false;
                for effect in &all {
                    let Effect::Delete(deleted) = effect else { continue };
                    if key_of(deleted).as_ref() == Some(&key) {
                        is_balanced |= is_switch || deletes_for_sure(action, deleted);
                        successors
                            .entry(deleted.predicate.clone())
                            .or_default()
                            .insert(added.predicate.clone());
                    }
                }
                if !is_balanced {
                    return None;
                }
            }
        }
        (!successors.is_empty()).then_some(Group { keys, successors })
    }

    /// Whether it only counts the values of finer groups, as "some robot is somewhere" does while there is one robot.
    fn is_sum_of(&self, all: &[Group]) -> bool {
        self.keys.iter().all(|(predicate, key)| {
            let is_finer = |other: &Group| {
                let own = other.keys.get(predicate);
                own.is_some_and(|own| own.len() > key.len() && key.iter().all(|at| own.contains(at)))
                    && (key.is_empty() || other.keys.keys().eq(self.keys.keys()))
            };
            all.iter().any(is_finer)
        })
    }

    fn holds_in(&self, facts: &Facts) -> bool {
        let mut seen = BTreeSet::new();
        let mut keys = facts.iter().filter_map(|fact| self.key_of(fact));
        keys.all(|key| self.complements(&key, facts).next().is_none() && seen.insert(key))
    }

    fn key_of(&self, fact: &GroundAtom) -> Option<Vec<Name>> {
        self.keys.get(&fact.predicate)?.iter().map(|&at| fact.args.get(at).cloned()).collect()
    }

    /// The object of the key that stands at this position of the predicate.
    fn argument<'a>(&self, predicate: &Name, position: usize, key: &'a [Name]) -> Option<&'a Name> {
        key.get(self.keys.get(predicate)?.iter().position(|&at| at == position)?)
    }

    /// The predicate with as many leading arguments as the key tells.
    fn first_fact(&self, predicate: &Name, key: &[Name]) -> GroundAtom {
        let known = (0..).map_while(|at| self.argument(predicate, at, key));
        GroundAtom { predicate: predicate.clone(), args: known.cloned().collect() }
    }

    /// The values of a variable that hold because a fact does not.
    fn complements(&self, key: &[Name], facts: &Facts) -> impl Iterator<Item = GroundAtom> {
        let complements = self.keys.keys().filter(|predicate| is_complement(predicate));
        complements
            .map(|predicate| self.first_fact(predicate, key))
            .filter(|value| !facts.contains(&negation(value)))
    }

    fn values(&self, key: &[Name], facts: &Facts) -> Vec<GroundAtom> {
        let mut values: Vec<GroundAtom> = self.complements(key, facts).collect();
        for predicate in self.keys.keys() {
            let first = self.first_fact(predicate, key);
            let is_near =
                |fact: &&GroundAtom| fact.predicate == *predicate && fact.args.starts_with(&first.args);
            let near = facts.range(&first..).take_while(is_near).inspect(|_| work::count(1));
            values.extend(near.filter(|fact| self.key_of(fact).as_deref() == Some(key)).cloned());
        }
        values
    }
}

/// Whether the atom is tested before it is deleted, or is deleted for all objects.
fn deletes_for_sure(action: &Action, deleted: &Atom) -> bool {
    let is_quantified = |term: &Term| match term {
        Term::Variable(name) => action.params.iter().all(|param| param.name != *name),
        Term::Constant(_) => false,
    };
    let conditions = effects(&action.effect).into_iter().filter_map(|effect| match effect {
        Effect::When(condition, _) => Some(condition),
        _ => None,
    });
    deleted.args.iter().any(is_quantified)
        || conditions.chain([&action.precondition]).flat_map(atoms).any(|tested| tested == deleted)
}

#[cfg(test)]
mod tests {
    use lamma_pddl::{Source, parse_domain, parse_ground_atom};

    use super::*;

    const DOMAIN: &str = "(define (domain d)
      (:predicates (on ?p ?r) (clear ?p) (lies ?t ?p) (has ?r ?t) (idle ?r) (sent ?t) (dirty ?p) (tinted ?t ?c) (raw ?t)
                   (lit ?p) (dark ?p) (ferry-at ?p) (hovers ?d ?p) (taken ?p))
      (:action fly :parameters (?d ?a ?b) :precondition (and (hovers ?d ?a) (not (taken ?b)))
        :effect (and (not (hovers ?d ?a)) (hovers ?d ?b) (taken ?b) (not (taken ?a))))
      (:action go :parameters (?r ?a ?b) :precondition (and (on ?a ?r) (clear ?b))
        :effect (and (not (on ?a ?r)) (on ?b ?r) (not (clear ?b)) (clear ?a)))
      (:action take :parameters (?r ?t ?p) :precondition (and (lies ?t ?p) (idle ?r))
        :effect (and (not (lies ?t ?p)) (not (idle ?r)) (has ?r ?t)))
      (:action send :parameters (?r ?t) :precondition (has ?r ?t) :effect (and (not (has ?r ?t)) (idle ?r) (sent ?t)))
      (:action sweep :parameters (?r ?p) :precondition (dirty ?p) :effect (not (dirty ?p)))
      (:action tint :parameters (?r ?t ?c) :effect (and (tinted ?t ?c) (not (raw ?t))))
      (:action light :parameters (?r ?p) :effect (and (lit ?p) (not (dark ?p))))
      (:action sail :parameters (?r ?a ?b) :precondition (ferry-at ?a) :effect (and (not (ferry-at ?a)) (ferry-at ?b))))";
    const STATE: &str = "(on a r1),(on b r2),(clear c),(has r1 t1),(idle r2),(lies t2 a),(dirty a),(tinted t1 red),\
        (dark a),(ferry-at a),(hovers d1 a),(taken a)";

    /// What changes beyond the stated literals, or the refusal. `!` negates.
    fn follows(stated: &[&str]) -> String {
        let domain = parse_domain(&Source::new("d", DOMAIN)).unwrap().value;
        let facts: Facts = STATE.split(',').map(|fact| parse_ground_atom(fact).unwrap()).collect();
        let literal =
            |text: &&str| (parse_ground_atom(text.trim_start_matches('!')).unwrap(), !text.starts_with('!'));
        let mut observation =
            Observation { facts: stated.iter().map(literal).collect(), ..Observation::default() };
        let variables = Variables::of(&domain, &facts, Zones::default());
        if let Err(error) = variables.check(&observation).and(variables.complete(&mut observation, &facts)) {
            return error.to_string();
        }
        let all =
            observation.facts.iter().map(|(fact, holds)| format!("{}{fact}", if *holds { "" } else { "!" }));
        all.filter(|text| !stated.contains(&text.as_str())).collect()
    }

    #[test]
    fn a_new_value_replaces_the_old_with_what_follows() {
        assert_eq!(follows(&["(on c r1)"]), "(clear a)!(clear c)!(on a r1)");
        assert_eq!(follows(&["(on c r1)", "!(on a r1)", "!(clear a)"]), "!(clear c)");
        assert_eq!(follows(&["(on b r1)", "(on a r2)"]), "!(on a r1)!(on b r2)");
        assert_eq!(follows(&["(lies t1 c)"]), "!(has r1 t1)(idle r1)");
        assert_eq!(follows(&["(has r2 t2)"]), "!(idle r2)!(lies t2 a)");
        assert_eq!(follows(&["(hovers d1 b)"]), "!(hovers d1 a)!(taken a)(taken b)");
        assert_eq!(follows(&["(lit a)", "(ferry-at b)"]), "!(dark a)!(ferry-at a)");
    }

    #[test]
    fn facts_that_may_hold_together_stay() {
        for stated in
            ["(dirty b)", "(tinted t1 blue)", "(clear d)", "(lies t3 a)", "!(on a r1)", "!(clear c)"]
        {
            assert_eq!(follows(&[stated]), "", "{stated}");
        }
    }

    #[test]
    fn a_value_that_cannot_be_told_is_asked_for() {
        let refusal = follows(&["(on b r1)"]);
        assert!(
            refusal.ends_with("contradicts (on b r2): also observe either (on ?p r2) or (not (on b r2))"),
            "{refusal}"
        );
        assert!(
            follows(&["!(taken a)"])
                .starts_with("`(not (taken a))` cannot be observed: it contradicts (hovers d1 a)")
        );
        assert!(
            follows(&["(idle r1)"]).contains("also observe either (sent t1)"),
            "an end state is never guessed"
        );
        assert!(follows(&["(on c r1)", "(on d r1)"]).contains("mutually exclusive with (on c r1)"));
        assert_eq!(follows(&["(on b r1)", "!(on b r2)"]), "(clear a)!(on a r1)");
    }
}
