//! PDDL text to a spanned abstract syntax tree, with diagnostics a person or a language model can act on.
//!
//! For users: [`parse_domain`] and [`parse_problem`] on a [`Source`], [`check_domain`], and the types of [`ast`], which
//! print as PDDL. The rest serves lamma's other crates.
//!
//! ```
//! use lamma_pddl::{Source, check_domain, parse_domain};
//!
//! let text = "(define (domain lamp) (:predicates (lit)) (:action press :effect (litt)))";
//! let source = Source::new("lamp.pddl", text);
//! let domain = parse_domain(&source).expect("the syntax is right").value;
//! assert!(check_domain(&domain, &source).render().contains("did you mean `lit`?"));
//! ```

pub mod ast;
pub mod check;
mod check_constraints;
pub mod codes;
mod constraints;
pub mod diagnostic;
pub mod durative;
mod encoding;
mod formula;
mod hidden;
mod layout;
pub mod multi_agent;
pub mod name;
mod pack;
pub mod parse;
mod print;
mod relation_index;
mod relations;
mod render;
mod rewrite;
mod serde_text;
mod sexpr;
pub mod source;
pub mod suggest;
pub mod timing;
mod walk;
mod windows;

pub use check::{check_domain, check_problem, check_timed_problem};
pub use codes::explain;
pub use constraints::{
    ActionPreference, Clock, Compiled, ConstrainedDomain, ConstrainedProblem, Constraint, Formula, Hints,
    Phase, Preference, Task, TaskConstraints, Tracked, compile, preserves, stored,
};
pub use diagnostic::{Diagnostic, Parsed, Report, Severity};
pub use durative::{DurativeAction, TimedDomain};
pub use encoding::{decode, decode_as, read_text};
pub use formula::{Objects, State, all, any, ground, normalised, not, reads, substitute, terms, with_object};
pub use hidden::{Assumption, Hidden, HiddenPredicate, Prior, marked, marker};
pub use name::{Name, Span};
pub use parse::{
    parse_condition, parse_domain, parse_ground_atom, parse_problem, parse_timed_domain, parse_timed_problem,
};
pub use parse::{
    parse_constrained_domain, parse_constrained_problem, parse_constraint, parse_effect, without_constraints,
};
pub use relation_index::Relations;
pub use relations::{relations_of, selector};
pub use sexpr::MAX_TOKENS;
pub use source::Source;
pub use timing::{TimedLiteral, TimedProblem, Timing, Urgency};
