//! Facts in which some arguments are left open, and the scopes that bind variables. With them, a failed search is
//! explained without grounding the task.

use lamma_pddl::ast::{Condition, Term, TypedName};
use lamma_pddl::{Name, substitute};

/// What an argument stands for.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Value {
    Object(Name),
    /// Any object of one of these types. No type means `object`.
    Any(Vec<Name>),
}

/// All facts of a predicate, or all numbers of a function, whose arguments fit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Pattern {
    pub name: Name,
    pub args: Vec<Value>,
}

/// What each variable stands for, the innermost last.
#[derive(Clone, Debug, Default)]
pub(super) struct Scope(Vec<(Name, Value)>);

impl Scope {
    /// With these variables added, each left open.
    pub fn with(&self, variables: &[TypedName]) -> Scope {
        let open =
            variables.iter().map(|variable| (variable.name.clone(), Value::Any(variable.types.clone())));
        Scope(self.0.iter().cloned().chain(open).collect())
    }

    pub fn value(&self, term: &Term) -> Value {
        match term {
            Term::Constant(object) => Value::Object(object.clone()),
            Term::Variable(name) => {
                let innermost = self.0.iter().rfind(|(variable, _)| variable == name);
                innermost.map_or(Value::Any(Vec::new()), |(_, value)| value.clone())
            }
        }
    }

    /// Narrows what a variable stands for. A constant stays what it is.
    pub(crate) fn bind(&mut self, term: &Term, value: Value) {
        if let Term::Variable(name) = term
            && let Some(innermost) = self.0.iter_mut().rfind(|(variable, _)| variable == name)
        {
            innermost.1 = value;
        }
    }

    pub(crate) fn pattern(&self, name: &Name, args: &[Term]) -> Pattern {
        Pattern { name: name.clone(), args: args.iter().map(|term| self.value(term)).collect() }
    }

    /// A fact or number as PDDL, with the objects that its variables stand for.
    pub(crate) fn term_text(&self, name: &Name, args: &[Term]) -> String {
        let text = |term: &Term| match self.value(term) {
            Value::Object(object) => format!(" {object}"),
            Value::Any(_) => format!(" {term}"),
        };
        format!("({name}{})", String::from_iter(args.iter().map(text)))
    }

    /// A condition as PDDL on one line, with the objects that its variables stand for.
    pub(crate) fn condition_text(&self, condition: &Condition) -> String {
        let mut bound = condition.clone();
        for (variable, _) in &self.0 {
            if let Value::Object(object) = self.value(&Term::Variable(variable.clone())) {
                bound = substitute(&bound, variable, &object);
            }
        }
        Vec::from_iter(bound.to_string().split_whitespace()).join(" ")
    }
}
