//! Lifted regression: what must hold before an effect for a condition to hold after it.
//!
//! A quantified condition is regressed only for the instances that the effect touches, so that steps about other objects
//! stay independent.

use crate::ast::{Atom, Condition, Effect, FunctionTerm, NumericExpr, Term, TypedName};
use crate::formula::{
    Binding, FALSE, Objects, all, any, bind, equal, exists, forall, is_value_of, normalised, not, reads,
    rename_apart, terms,
};
use crate::name::Name;
use crate::rewrite::Rewrite;

/// The function terms that the cases of one comparison may have together.
const MOST_TERMS: usize = 20_000;

/// The precondition under which an effect keeps a condition true that holds before it. `None` if a number changes under
/// `forall`, or in too many ways.
pub fn preserves(condition: &Condition, effect: &Effect) -> Option<Condition> {
    Regression::new(effect, "a", None).preserves(&rename_apart(condition, &mut 0), Instances::AllHold)
}

/// Terms for variables.
type Values = Vec<(Name, Term)>;

/// What is known of the instances of a condition before the effect.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Instances {
    AllHold,
    /// Those that are false may stay so.
    SomeFail,
}

/// One add, delete or assignment, with the quantifiers and conditions around it.
struct Write {
    variables: Vec<TypedName>,
    when: Condition,
    leaf: Effect,
}

impl Write {
    fn target(&self) -> Option<(&Name, &[Term])> {
        match &self.leaf {
            Effect::Add(atom) | Effect::Delete(atom) => Some((&atom.predicate, &atom.args)),
            Effect::Assign(_, term, _) => Some((&term.function, &term.args)),
            _ => None,
        }
    }
}

/// Regresses conditions through one effect. Their quantified variables must be renamed apart.
pub(super) struct Regression<'a> {
    writes: Vec<Write>,
    /// The same with other names for their variables, to quantify over them around a regressed condition.
    outer: Vec<Write>,
    /// The objects and the action's parameters. With them, fewer tests of types are needed.
    scope: Option<(&'a Objects, &'a [TypedName])>,
}

impl<'a> Regression<'a> {
    /// Regressions that are applied one to the result of the other need different tags.
    pub fn new(effect: &Effect, tag: &str, scope: Option<(&'a Objects, &'a [TypedName])>) -> Self {
        let flattened = |tag: &str| {
            let mut writes = Vec::new();
            flatten(effect, tag, &[], &[], &Condition::TRUE, &mut writes);
            writes
        };
        Regression { writes: flattened(tag), outer: flattened(&format!("{tag}-each")), scope }
    }

    /// Whether the effect writes a predicate or function of the condition.
    pub(crate) fn affects(&self, condition: &Condition) -> bool {
        let is_written = |name| self.writes.iter().filter_map(Write::target).any(|(own, _)| own == name);
        condition.leaves().into_iter().flat_map(reads).any(|(name, _)| is_written(name))
    }

    /// When the effect writes what the condition reads, as a test of the action's parameters.
    pub(crate) fn touches(&self, condition: &Condition) -> Condition {
        let read = condition.leaves().into_iter().flat_map(reads);
        any(read.flat_map(|(name, args)| {
            let same_name =
                self.outer.iter().filter(move |write| write.target().is_some_and(|it| it.0 == name));
            same_name.map(move |write| exists(&write.variables, self.unify(&[], args, write).1))
        }))
    }

    /// See [`preserves`].
    pub(crate) fn preserves(&self, condition: &Condition, instances: Instances) -> Option<Condition> {
        self.preserves_each(&[], &normalised(condition), instances)
    }

    fn preserves_each(
        &self,
        variables: &[TypedName],
        body: &Condition,
        instances: Instances,
    ) -> Option<Condition> {
        match body {
            _ if !self.affects(body) => return Some(Condition::TRUE),
            Condition::And(parts) => {
                let each = parts.iter().map(|part| self.preserves_each(variables, part, instances));
                return each.collect::<Option<Vec<_>>>().map(all);
            }
            Condition::Forall(own, inner) => {
                return self.preserves_each(&[variables, own].concat(), inner, instances);
            }
            _ => {}
        }
        // The threats that lead to the same instances, each group with the tests of which one must pass.
        let mut groups: Vec<(&Write, Values, Vec<Condition>)> = Vec::new();
        for (args, write) in self.threats(body) {
            let (values, test) = self.unify(variables, args, write);
            match groups.iter_mut().find(|group| std::ptr::eq(group.0, write) && group.1 == values) {
                _ if test == FALSE => {}
                Some(group) => group.2.push(test),
                None => groups.push((write, values, vec![test])),
            }
        }
        let mut required = Vec::new();
        for (write, values, tests) in groups {
            let before = bind(body, &values);
            let was_false = if instances == Instances::SomeFail { not(before.clone()) } else { FALSE };
            let kept = normalised(&any([self.after(&before)?, was_false]));
            let free =
                variables.iter().filter(|variable| values.iter().all(|(name, _)| *name != variable.name));
            let kept = narrow_forall(&Vec::from_iter(free.cloned()), kept);
            let part = forall(&write.variables, any([not(any(tests)), not(write.when.clone()), kept]));
            if !required.contains(&part) {
                required.push(part);
            }
        }
        Some(all(required))
    }

    /// The arguments of each literal or number in a condition in negation normal form, with a write that may harm it.
    fn threats<'c>(&self, condition: &'c Condition) -> Vec<(&'c [Term], &Write)> {
        let (leaf, positive) = match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                return parts.iter().flat_map(|part| self.threats(part)).collect();
            }
            Condition::Exists(_, inner) | Condition::Forall(_, inner) => return self.threats(inner),
            Condition::Not(leaf) => (&**leaf, false),
            leaf => (leaf, true),
        };
        let may_harm = |write: &&Write| match write.leaf {
            Effect::Add(_) => !positive,
            Effect::Delete(_) => positive,
            _ => true,
        };
        let mut found = Vec::new();
        for (name, args) in reads(leaf) {
            let writes = self.outer.iter().filter(|write| write.target().is_some_and(|it| it.0 == name));
            found.extend(writes.filter(may_harm).map(|write| (args, write)));
        }
        found
    }

    /// The values of `variables` for which `args` are the write's, and the test for that. Other variables match anything.
    fn unify(&self, variables: &[TypedName], args: &[Term], write: &Write) -> (Vec<(Name, Term)>, Condition) {
        let (mut values, mut tests) = (Vec::<(Name, Term)>::new(), Vec::new());
        for (arg, written) in args.iter().zip(write.target().map_or(&[][..], |(_, args)| args)) {
            let Term::Variable(name) = arg else {
                tests.push(equal(written, arg));
                continue;
            };
            if let Some((_, known)) = values.iter().find(|(variable, _)| variable == name) {
                tests.push(equal(written, known));
            } else if let Some(variable) = variables.iter().find(|variable| variable.name == *name) {
                tests.push(self.is_of_type(written, variable, write));
                values.push((name.clone(), written.clone()));
            }
        }
        (values, all(tests))
    }

    fn is_of_type(&self, term: &Term, variable: &TypedName, write: &Write) -> Condition {
        match self.scope {
            Some((objects, params)) => {
                objects.type_test(term, variable, write.variables.iter().chain(params))
            }
            None => is_value_of(term, variable),
        }
    }

    /// The weakest precondition of a condition.
    pub fn after(&self, condition: &Condition) -> Option<Condition> {
        let each =
            |parts: &[Condition]| parts.iter().map(|part| self.after(part)).collect::<Option<Vec<_>>>();
        Some(match condition {
            _ if !self.affects(condition) => condition.clone(),
            Condition::And(parts) => all(each(parts)?),
            Condition::Or(parts) => any(each(parts)?),
            Condition::Not(inner) => not(self.after(inner)?),
            Condition::Imply(left, right) => any([not(self.after(left)?), self.after(right)?]),
            Condition::Exists(own, inner) => exists(own, self.after(inner)?),
            Condition::Forall(own, inner) => forall(own, self.after(inner)?),
            Condition::Atom(atom) => {
                any([self.sets(atom, true), all([not(self.sets(atom, false)), condition.clone()])])
            }
            Condition::Compare(by, left, right) => {
                let compared = |case: Case| {
                    let before = |side: &NumericExpr| side.regress(&Vec::from_iter(&case.assignments));
                    all([all(case.tests.clone()), Condition::Compare(*by, before(left), before(right))])
                };
                any(self.cases(left, right)?.into_iter().map(compared))
            }
            Condition::Equal(..) => condition.clone(),
        })
    }

    /// When the effect adds (`value`) or deletes an atom.
    pub(crate) fn sets(&self, atom: &Atom, value: bool) -> Condition {
        any(self.writes.iter().filter_map(|write| match (&write.leaf, value) {
            (Effect::Add(own), true) | (Effect::Delete(own), false) if own.predicate == atom.predicate => {
                Some(exists(&write.variables, all([same(&own.args, &atom.args), write.when.clone()])))
            }
            _ => None,
        }))
    }

    /// The ways in which assignments may hit the terms of a comparison.
    fn cases(&self, left: &NumericExpr, right: &NumericExpr) -> Option<Vec<Case>> {
        let mut terms: Vec<&FunctionTerm> = [left.functions(), right.functions()].concat();
        terms.sort_by_key(|term| (&term.function, &term.args));
        terms.dedup();
        let mut cases = vec![Case::default()];
        for write in &self.writes {
            let Effect::Assign(op, target, value) = &write.leaf else { continue };
            for &term in terms.iter().filter(|term| term.function == target.function) {
                if !write.variables.is_empty() {
                    return None;
                }
                let hit = Effect::Assign(*op, term.clone(), value.clone());
                let split = |case: Case| case.split(&target.args, &term.args, &write.when, &hit);
                cases = cases.into_iter().flat_map(split).collect();
                if cases.len() * terms.len() > MOST_TERMS {
                    return None;
                }
            }
        }
        Some(cases)
    }
}

/// Assignments that hit terms of a comparison, and the tests under which just these do.
#[derive(Clone, Default)]
struct Case {
    tests: Vec<Condition>,
    /// The objects that the tests give to variables. They rule out other hits, so a sum has one case for each term.
    known: Vec<(Name, Term)>,
    assignments: Vec<Effect>,
}

impl Case {
    fn split(mut self, written: &[Term], read: &[Term], when: &Condition, assignment: &Effect) -> Vec<Case> {
        let known = |args: &[Term]| Vec::from_iter(args.iter().map(|arg| Binding(&self.known).term(arg)));
        let (written, read) = (known(written), known(read));
        let hits = all([same(&written, &read), when.clone()]);
        if hits == FALSE {
            return vec![self];
        }
        let mut hit = self.clone();
        for pair in written.into_iter().zip(read) {
            if let (Term::Variable(name), object @ Term::Constant(_)) = pair {
                hit.known.push((name, object));
            }
        }
        hit.tests.retain(|test| normalised(&bind(test, &hit.known[self.known.len()..])) != Condition::TRUE);
        hit.tests.push(hits.clone());
        hit.assignments.push(assignment.clone());
        if hits == Condition::TRUE {
            return vec![hit];
        }
        self.tests.push(not(hits));
        vec![hit, self]
    }
}

fn same(left: &[Term], right: &[Term]) -> Condition {
    all(left.iter().zip(right).map(|(left, right)| equal(left, right)))
}

/// `forall` around only those alternatives that mention a variable, so that the others are looked at once.
fn narrow_forall(variables: &[TypedName], body: Condition) -> Condition {
    let Condition::Or(parts) = body else { return forall(variables, body) };
    let is_own =
        |term: &Term| matches!(term, Term::Variable(name) if variables.iter().any(|it| it.name == *name));
    let (inside, outside): (Vec<_>, Vec<_>) = parts.into_iter().partition(|part| terms(part).any(is_own));
    any([any(outside), forall(variables, any(inside))])
}

fn flatten(
    effect: &Effect,
    tag: &str,
    variables: &[TypedName],
    renamed: &[(Name, Term)],
    when: &Condition,
    into: &mut Vec<Write>,
) {
    match effect {
        Effect::And(parts) => {
            parts.iter().for_each(|part| flatten(part, tag, variables, renamed, when, into))
        }
        Effect::When(condition, inner) => {
            flatten(inner, tag, variables, renamed, &all([when.clone(), bind(condition, renamed)]), into);
        }
        Effect::Forall(own, inner) => {
            let (mut variables, mut renamed) = (variables.to_vec(), renamed.to_vec());
            for variable in own {
                let name = Name::new(format!("{}--{tag}{}", variable.name, variables.len()));
                renamed.push((variable.name.clone(), Term::Variable(name.clone())));
                variables.push(TypedName { name, ..variable.clone() });
            }
            flatten(inner, tag, &variables, &renamed, when, into);
        }
        leaf => into.push(Write {
            variables: variables.to_vec(),
            when: when.clone(),
            leaf: Binding(renamed).effect(leaf),
        }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse::{parse_condition, parse_effect};

    fn required(condition: &str, effect: &str) -> Option<Condition> {
        preserves(&parse_condition(condition).unwrap(), &parse_effect(effect).unwrap())
    }

    #[test]
    fn a_move_is_asked_about_its_destination_only() {
        let alone = "(forall (?a ?b ?x) (imply (and (in ?a ?x) (in ?b ?x)) (= ?a ?b)))";
        let required = required(alone, "(and (not (in ?r ?from)) (in ?r ?to))").unwrap();
        let places = required.leaves().into_iter().flat_map(reads).map(|(_, args)| args[1].to_string());
        assert_eq!(Vec::from_iter(places), ["?to", "?to"], "{required}");
    }

    #[test]
    fn a_sum_has_one_case_for_each_term() {
        let sum = String::from_iter((0..30).map(|robot| format!(" (draw r{robot})")));
        let required = required(&format!("(<= (+{sum}) 50)"), "(increase (draw ?r) 5)").unwrap();
        let comparisons = required.leaves().into_iter().filter(|leaf| matches!(leaf, Condition::Compare(..)));
        assert_eq!(comparisons.count(), 31);
    }

    #[test]
    fn a_number_that_changes_under_forall_is_not_regressed() {
        assert_eq!(required("(< (draw r1) 5)", "(forall (?r) (increase (draw ?r) 5))"), None);
    }
}
