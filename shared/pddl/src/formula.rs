//! Building conditions with constants folded, and evaluating them in a state.

use std::collections::{BTreeMap, BTreeSet};

use crate::ast::{ArithmeticOp, Condition, GroundAtom, NumericExpr, Term, TypedName};
use crate::name::Name;
use crate::rewrite::Rewrite;

pub(crate) const FALSE: Condition = Condition::Or(Vec::new());

/// The conjunction.
pub fn all(parts: impl IntoIterator<Item = Condition>) -> Condition {
    let mut kept = Vec::new();
    for part in parts {
        match part {
            Condition::And(inner) => kept.extend(inner),
            part if part == FALSE => return FALSE,
            part => kept.push(part),
        }
    }
    <[_; 1]>::try_from(kept).map_or_else(Condition::And, |[only]| only)
}

/// The disjunction.
pub fn any(parts: impl IntoIterator<Item = Condition>) -> Condition {
    let mut kept = Vec::new();
    for part in parts {
        match part {
            Condition::Or(inner) => kept.extend(inner),
            part if part == Condition::TRUE => return Condition::TRUE,
            part => kept.push(part),
        }
    }
    <[_; 1]>::try_from(kept).map_or_else(Condition::Or, |[only]| only)
}

/// The negation, moved inwards to the leaves.
pub fn not(condition: Condition) -> Condition {
    match condition {
        Condition::And(parts) => any(parts.into_iter().map(not)),
        Condition::Or(parts) => all(parts.into_iter().map(not)),
        Condition::Not(inner) => *inner,
        Condition::Imply(left, right) => all([*left, not(*right)]),
        Condition::Exists(variables, inner) => Condition::Forall(variables, Box::new(not(*inner))),
        Condition::Forall(variables, inner) => Condition::Exists(variables, Box::new(not(*inner))),
        leaf => Condition::Not(Box::new(leaf)),
    }
}

pub(crate) fn equal(left: &Term, right: &Term) -> Condition {
    match (left, right) {
        _ if left == right => Condition::TRUE,
        (Term::Constant(_), Term::Constant(_)) => FALSE,
        _ => Condition::Equal(left.clone(), right.clone()),
    }
}

/// The negation normal form, with constants folded.
pub fn normalised(condition: &Condition) -> Condition {
    with_polarity(condition, true)
}

fn with_polarity(condition: &Condition, positive: bool) -> Condition {
    let each = |parts: &[Condition]| Vec::from_iter(parts.iter().map(|part| with_polarity(part, positive)));
    match (condition, positive) {
        (Condition::And(parts), true) | (Condition::Or(parts), false) => all(each(parts)),
        (Condition::Or(parts), true) | (Condition::And(parts), false) => any(each(parts)),
        (Condition::Not(inner), _) => with_polarity(inner, !positive),
        (Condition::Imply(left, right), true) => {
            any([with_polarity(left, false), with_polarity(right, true)])
        }
        (Condition::Imply(left, right), false) => {
            all([with_polarity(left, true), with_polarity(right, false)])
        }
        (Condition::Forall(own, inner), true) | (Condition::Exists(own, inner), false) => {
            forall(own, with_polarity(inner, positive))
        }
        (Condition::Exists(own, inner), true) | (Condition::Forall(own, inner), false) => {
            exists(own, with_polarity(inner, positive))
        }
        (Condition::Equal(left, right), true) => equal(left, right),
        (Condition::Equal(left, right), false) => not(equal(left, right)),
        (leaf, true) => leaf.clone(),
        (leaf, false) => not(leaf.clone()),
    }
}

pub(crate) fn forall(variables: &[TypedName], body: Condition) -> Condition {
    if variables.is_empty() || body == Condition::TRUE {
        return body;
    }
    Condition::Forall(variables.to_vec(), Box::new(body))
}

pub(crate) fn exists(variables: &[TypedName], body: Condition) -> Condition {
    if variables.is_empty() || body == FALSE {
        return body;
    }
    Condition::Exists(variables.to_vec(), Box::new(body))
}

/// That a term is of a variable's type.
pub(crate) fn is_value_of(term: &Term, variable: &TypedName) -> Condition {
    exists(std::slice::from_ref(variable), equal(&Term::Variable(variable.name.clone()), term))
}

/// The condition with an object for a free variable.
pub fn substitute(condition: &Condition, variable: &Name, object: &Name) -> Condition {
    bind(condition, &[(variable.clone(), Term::Constant(object.clone()))])
}

/// The condition with one object in the place of another.
pub fn with_object(condition: &Condition, old: &Name, new: &Name) -> Condition {
    struct Replacement(Term, Term);
    impl Rewrite for Replacement {
        fn term(&self, term: &Term) -> Term {
            if *term == self.0 { self.1.clone() } else { term.clone() }
        }
    }
    Replacement(Term::Constant(old.clone()), Term::Constant(new.clone())).condition(condition)
}

/// Terms for variables. Of two for one variable, the later counts.
pub(crate) struct Binding<'a>(pub &'a [(Name, Term)]);

impl Rewrite for Binding<'_> {
    fn term(&self, term: &Term) -> Term {
        let Term::Variable(name) = term else { return term.clone() };
        self.0.iter().rfind(|(variable, _)| variable == name).map_or(term, |(_, value)| value).clone()
    }
}

/// The condition with terms for free variables. No quantifier in it may bind a variable among those terms.
pub(crate) fn bind(condition: &Condition, values: &[(Name, Term)]) -> Condition {
    rebuild(condition, values, &mut |variable| variable.clone())
}

/// The condition with a new name for each quantified variable, so that none captures another.
pub(crate) fn rename_apart(condition: &Condition, renamed: &mut usize) -> Condition {
    rebuild(condition, &[], &mut |variable| {
        *renamed += 1;
        Name::new(format!("{variable}--{renamed}"))
    })
}

fn rebuild(
    condition: &Condition,
    values: &[(Name, Term)],
    rename: &mut dyn FnMut(&Name) -> Name,
) -> Condition {
    let mut one = |inner: &Condition| rebuild(inner, values, rename);
    match condition {
        Condition::And(parts) => Condition::And(parts.iter().map(one).collect()),
        Condition::Or(parts) => Condition::Or(parts.iter().map(one).collect()),
        Condition::Not(inner) => Condition::Not(Box::new(one(inner))),
        Condition::Imply(left, right) => Condition::Imply(Box::new(one(left)), Box::new(one(right))),
        Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
            let mut values = values.to_vec();
            let mut variables = own.clone();
            for variable in &mut variables {
                let name = rename(&variable.name);
                values.push((std::mem::replace(&mut variable.name, name.clone()), Term::Variable(name)));
            }
            let inner = Box::new(rebuild(inner, &values, rename));
            match condition {
                Condition::Exists(..) => Condition::Exists(variables, inner),
                _ => Condition::Forall(variables, inner),
            }
        }
        leaf => Binding(values).condition(leaf),
    }
}

/// The facts or numbers that a leaf reads, each as its name and arguments.
pub fn reads(leaf: &Condition) -> Vec<(&Name, &[Term])> {
    match leaf {
        Condition::Atom(atom) => vec![(&atom.predicate, &atom.args)],
        Condition::Compare(_, left, right) => {
            let functions = left.functions().into_iter().chain(right.functions());
            functions.map(|term| (&term.function, term.args.as_slice())).collect()
        }
        _ => Vec::new(),
    }
}

/// The objects and variables in a condition.
pub fn terms(condition: &Condition) -> impl Iterator<Item = &Term> {
    condition.leaves().into_iter().flat_map(|leaf| match leaf {
        Condition::Equal(left, right) => vec![left, right],
        _ => reads(leaf).into_iter().flat_map(|(_, args)| args).collect(),
    })
}

/// The objects of a task with their types.
#[derive(Clone, Debug, Default)]
pub struct Objects {
    /// In the order of their declaration.
    pub declared: Vec<TypedName>,
    /// Of each object: its types and all their supertypes.
    pub types: BTreeMap<Name, BTreeSet<Name>>,
}

impl Objects {
    /// Of an object that is declared twice, the first declaration counts.
    pub fn new<'a>(hierarchy: &[TypedName], objects: impl IntoIterator<Item = &'a TypedName>) -> Self {
        let mut all = Objects::default();
        for object in objects {
            let (mut open, mut types) = (object.types.clone(), BTreeSet::from([Name::new("object")]));
            while let Some(kind) = open.pop() {
                if types.insert(kind.clone()) {
                    open.extend(hierarchy.iter().filter(|t| t.name == kind).flat_map(|t| t.types.clone()));
                }
            }
            if !all.types.contains_key(&object.name) {
                all.types.insert(object.name.clone(), types);
                all.declared.push(object.clone());
            }
        }
        all
    }

    /// Whether an object can be the value of a variable.
    pub fn fits(&self, object: &Name, variable: &TypedName) -> bool {
        let is_of = |all: &BTreeSet<Name>| variable.types.iter().any(|kind| all.contains(kind));
        variable.types.is_empty() || self.types.get(object).is_some_and(is_of)
    }

    /// The values of a variable.
    pub fn values(&self, variable: &TypedName) -> impl Iterator<Item = &Name> {
        self.declared.iter().map(|object| &object.name).filter(|object| self.fits(object, variable))
    }

    /// The condition under which a term can be the value of a variable. `scope` declares the term's variable.
    pub(crate) fn type_test<'s>(
        &self,
        term: &Term,
        variable: &TypedName,
        mut scope: impl Iterator<Item = &'s TypedName>,
    ) -> Condition {
        let candidates = match term {
            Term::Constant(object) => vec![object],
            Term::Variable(name) => {
                scope.find(|it| it.name == *name).into_iter().flat_map(|it| self.values(it)).collect()
            }
        };
        match candidates.iter().filter(|object| self.fits(object, variable)).count() {
            fitting if fitting == candidates.len() => Condition::TRUE,
            0 => FALSE,
            _ => is_value_of(term, variable),
        }
    }

    /// In how many ways objects can be given to these variables.
    pub fn combinations(&self, variables: &[TypedName]) -> usize {
        variables.iter().fold(1, |count, variable| count.saturating_mul(self.values(variable).count()))
    }

    /// How many leaves a condition has once its quantifiers are written out.
    pub fn size(&self, condition: &Condition) -> usize {
        match condition {
            Condition::And(parts) | Condition::Or(parts) => {
                parts.iter().fold(0, |sum, part| sum.saturating_add(self.size(part)))
            }
            Condition::Not(inner) => self.size(inner),
            Condition::Imply(left, right) => self.size(left).saturating_add(self.size(right)),
            Condition::Exists(own, inner) | Condition::Forall(own, inner) => {
                self.combinations(own).saturating_mul(self.size(inner).max(1))
            }
            _ => 1,
        }
    }

    /// A condition for each way to give objects to these variables.
    pub fn instances(&self, variables: &[TypedName], body: &Condition) -> Vec<Condition> {
        variables.iter().fold(vec![body.clone()], |bodies, variable| {
            let each =
                |body| self.values(variable).map(move |object| substitute(body, &variable.name, object));
            bodies.iter().flat_map(each).collect()
        })
    }
}

/// A state without derived predicates. Plans are judged by the planner's interpreter, not by this.
#[derive(Clone, Copy, Debug)]
pub struct State<'a> {
    /// What quantifiers range over.
    pub objects: &'a Objects,
    /// What holds.
    pub facts: &'a BTreeSet<GroundAtom>,
    /// The numbers that have a value.
    pub values: &'a BTreeMap<GroundAtom, f64>,
}

/// The atom over these terms, unless one is a variable.
pub fn ground(name: &Name, args: &[Term]) -> Option<GroundAtom> {
    let object = |term: &Term| match term {
        Term::Constant(object) => Some(object.clone()),
        Term::Variable(_) => None,
    };
    Some(GroundAtom { predicate: name.clone(), args: args.iter().map(object).collect::<Option<_>>()? })
}

impl State<'_> {
    /// Whether a closed condition holds. A comparison with an undefined number does not.
    pub fn holds(&self, condition: &Condition) -> bool {
        match condition {
            Condition::And(parts) => parts.iter().all(|part| self.holds(part)),
            Condition::Or(parts) => parts.iter().any(|part| self.holds(part)),
            Condition::Not(inner) => !self.holds(inner),
            Condition::Imply(left, right) => !self.holds(left) || self.holds(right),
            Condition::Exists(own, inner) => self.objects.instances(own, inner).iter().any(|c| self.holds(c)),
            Condition::Forall(own, inner) => self.objects.instances(own, inner).iter().all(|c| self.holds(c)),
            Condition::Atom(atom) => {
                ground(&atom.predicate, &atom.args).is_some_and(|fact| self.facts.contains(&fact))
            }
            Condition::Equal(left, right) => left == right,
            Condition::Compare(by, left, right) => {
                self.value(left).zip(self.value(right)).is_some_and(|(left, right)| by.holds(left, right))
            }
        }
    }

    /// The value of a ground expression, if it is defined.
    pub fn value(&self, expression: &NumericExpr) -> Option<f64> {
        match expression {
            NumericExpr::Number(number) => Some(number.value()),
            NumericExpr::Function(term) => self.values.get(&ground(&term.function, &term.args)?).copied(),
            NumericExpr::Operation(op, operands) => {
                let values: Vec<f64> = operands.iter().map(|o| self.value(o)).collect::<Option<_>>()?;
                if let (ArithmeticOp::Subtract, [only]) = (op, &values[..]) {
                    return Some(-only);
                }
                values.into_iter().reduce(|left, right| match op {
                    ArithmeticOp::Add => left + right,
                    ArithmeticOp::Subtract => left - right,
                    ArithmeticOp::Multiply => left * right,
                    ArithmeticOp::Divide => left / right,
                })
            }
        }
    }
}
