//! A call for bids and its text: a PDDL problem, preceded by its terms as comments. Any planner can read one.

use std::fmt;

use lamma_pddl::ast::{Condition, Effect, Init, Problem};
use lamma_pddl::internal::parse_effect;
use lamma_pddl::{Name, Report, Source, parse_condition, parse_problem};
use thiserror::Error;

use crate::outline::{Outline, Way};

/// What a bid must respect beside the problem.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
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
    #[doc(hidden)]
    pub outline: Outline,
    /// Under a metric: the price of adding one to each function, and that of `total-time`.
    #[doc(hidden)]
    pub prices: Vec<(Name, f64)>,
    /// Under constraints: more predicates with their arities, more functions without parameters, and more effects by action.
    #[doc(hidden)]
    pub predicates: Vec<(Name, usize)>,
    #[doc(hidden)]
    pub functions: Vec<Name>,
    #[doc(hidden)]
    pub effects: Vec<(Name, Effect)>,
}

/// A call for bids.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Call {
    /// Its terms.
    pub terms: Terms,
    /// The state to start from and the goal.
    pub problem: Problem,
}

/// Text that is no call.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum CallError {
    /// The PDDL is wrong.
    #[error(transparent)]
    Pddl(#[from] Report),
    /// A term is wrong.
    #[error("cannot parse the term `{0}`")]
    Term(String),
}

impl Call {
    /// The call for this problem under these terms.
    pub fn new(terms: Terms, problem: Problem) -> Self {
        Call { terms, problem }
    }

    /// Reads what [`fmt::Display`] writes. A plain problem is a call without terms.
    pub fn parse(source: &Source) -> Result<Self, CallError> {
        let mut terms = Terms::default();
        for line in source.text.lines().map_while(|line| line.strip_prefix("; ")) {
            let wrong = || CallError::Term(line.to_owned());
            match line.split_once(' ').unwrap_or((line, "")) {
                ("actor", name) => terms.actor = Some(Name::new(name)),
                ("reserve", _) => terms.reserve = true,
                ("expansions", count) => terms.expansions = Some(count.parse().map_err(|_| wrong())?),
                ("require", rest) => {
                    let (action, condition) = rest.split_once(' ').ok_or_else(wrong)?;
                    terms.required.push((Name::new(action), parse_condition(condition)?));
                }
                ("predicate", rest) => {
                    let (name, arity) = rest.split_once(' ').ok_or_else(wrong)?;
                    terms
                        .predicates
                        .push((Name::new(name), arity.parse::<u8>().map_err(|_| wrong())?.into()));
                }
                ("function", name) => terms.functions.push(Name::new(name)),
                ("effect", rest) => {
                    let (action, effect) = rest.split_once(' ').ok_or_else(wrong)?;
                    terms.effects.push((Name::new(action), parse_effect(effect)?));
                }
                ("without", action) => terms.outline.without.push(Name::new(action)),
                ("price", rest) => {
                    let (function, price) = rest.split_once(' ').ok_or_else(wrong)?;
                    terms.prices.push((Name::new(function), amount(price).ok_or_else(wrong)?));
                }
                ("way", rest) => terms.outline.ways.push(way(rest).ok_or_else(wrong)?),
                _ => {}
            }
        }
        Ok(Call { terms, problem: parse_problem(source)?.value })
    }
}

fn amount(text: &str) -> Option<f64> {
    text.parse().ok().filter(|amount: &f64| amount.is_finite() && *amount >= 0.0)
}

/// Reads `ROBOT COST (and ORIGIN ARRIVAL)`.
fn way(text: &str) -> Option<Way> {
    let (robot, rest) = text.split_once(' ')?;
    let (cost, rest) = rest.split_once(' ')?;
    let Condition::And(parts) = parse_condition(rest).ok()? else { return None };
    let [Condition::Atom(from), arrival] = <[Condition; 2]>::try_from(parts).ok()? else { return None };
    Some(Way { robot: Name::new(robot), cost: amount(cost)?, from, arrival })
}

impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Call { terms, problem } = self;
        // Every term is named, so that a new one does not compile until it reaches the robot.
        let Terms { actor, required, reserve, expansions, outline, prices, predicates, functions, effects } =
            terms;
        actor.iter().try_for_each(|actor| writeln!(f, "; actor {actor}"))?;
        expansions.iter().try_for_each(|count| writeln!(f, "; expansions {count}"))?;
        if *reserve {
            writeln!(f, "; reserve")?;
        }
        for (action, condition) in required {
            writeln!(f, "; require {action} {}", condition.to_string().replace('\n', " "))?;
        }
        predicates.iter().try_for_each(|(name, arity)| writeln!(f, "; predicate {name} {arity}"))?;
        functions.iter().try_for_each(|name| writeln!(f, "; function {name}"))?;
        for (action, effect) in effects {
            writeln!(f, "; effect {action} {}", effect.to_string().replace('\n', " "))?;
        }
        prices.iter().try_for_each(|(function, price)| writeln!(f, "; price {function} {price}"))?;
        outline.without.iter().try_for_each(|action| writeln!(f, "; without {action}"))?;
        for Way { robot, cost, from, arrival } in &outline.ways {
            let from = Condition::Atom(from.clone());
            writeln!(f, "; way {robot} {cost} (and {from} {})", arrival.to_string().replace('\n', " "))?;
        }
        // Without the printer's layout: a large auction writes thousands of these.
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
