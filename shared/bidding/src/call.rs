//! The terms of a call for bids, and how a call is made of them and a PDDL problem.

use std::fmt;

use lamma_pddl::ast::{Condition, Effect, Init, Problem};
use lamma_pddl::{Name, Report, Source, parse_problem};
use lamma_protocol::codec::{decode_value, encode_value};
use lamma_protocol::message::Call;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use crate::outline::Outline;

/// What a bid must respect beside the problem.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Terms {
    /// The only robot that acts. Others in the problem stand still.
    pub actor: Option<Name>,
    /// More preconditions, by action: prohibitions, and lost robots that cannot be partners.
    pub required: Vec<(Name, Condition)>,
    /// Other work may follow, so the robot should end where it can still recharge.
    pub reserve: bool,
    /// States that the search may expand, if fewer than the robot's own limit.
    pub expansions: Option<u64>,
    /// What replaces the map.
    pub outline: Outline,
    /// Under a metric: the price of adding one to each function, and that of `total-time`.
    pub prices: Vec<(Name, f64)>,
    /// Under constraints: more predicates with their arities, more functions without parameters, and more effects by action.
    pub predicates: Vec<(Name, usize)>,
    pub functions: Vec<Name>,
    pub effects: Vec<(Name, Effect)>,
}

/// A call that cannot be read.
#[derive(Debug, Error)]
pub enum CallError {
    #[error(transparent)]
    Pddl(#[from] Report),
    #[error("cannot read the terms of the call")]
    Terms,
}

impl Terms {
    /// The call for a problem under these terms.
    pub fn call(&self, problem: &Problem) -> Call {
        self.call_of_text(Compact(problem).to_string())
    }

    /// The same for a problem in PDDL.
    pub fn call_of_text(&self, problem: String) -> Call {
        let mut terms = Vec::new();
        encode_value(self, &mut terms);
        Call::Own { terms, problem }
    }

    /// The terms of a call that [`Terms::call`] has made.
    pub fn of(call: &Call) -> Result<Terms, CallError> {
        let Call::Own { terms, .. } = call else { return Err(CallError::Terms) };
        decode_value(terms).ok_or(CallError::Terms)
    }
}

pub(crate) fn problem_of(call: &Call) -> Result<Problem, CallError> {
    Ok(parse_problem(&Source::new("call for bids", call.problem()))?.value)
}

/// A problem without the printer's layout: a large auction writes thousands.
pub(crate) struct Compact<'a>(pub &'a Problem);

impl fmt::Display for Compact<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let problem = self.0;
        write!(f, "(define (problem {}) (:domain {})\n(:objects", problem.name, problem.domain)?;
        for object in &problem.objects {
            match object.types.as_slice() {
                [] => write!(f, " {} - object", object.name)?,
                [only] => write!(f, " {} - {only}", object.name)?,
                several => {
                    let types: Vec<&str> = several.iter().map(Name::as_str).collect();
                    write!(f, " {} - (either {})", object.name, types.join(" "))?;
                }
            }
        }
        f.write_str(")\n(:init ")?;
        for item in &problem.init {
            match item {
                Init::Fact(fact) => write!(f, "{fact}")?,
                Init::Value(function, value) => write!(f, "(= {function} {})", value.0)?,
            }
        }
        write!(f, ")\n(:goal {}))", problem.goal)
    }
}
