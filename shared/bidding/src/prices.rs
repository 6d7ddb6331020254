//! Bids under a metric: each action lasts as long as it costs, and the bidder minimises time as usual.

use lamma_pddl::Name;
use lamma_pddl::ast::{ArithmeticOp, Decimal, Domain, Effect, NumericExpr};

/// What a step without a price costs, so that it is not done for nothing.
const LEAST: f64 = 1e-3;

/// Sets each action's duration to its cost. `prices` has that of adding one to each function, and that of `total-time`.
/// Without prices, nothing changes.
pub fn price(domain: &mut Domain, prices: &[(Name, f64)]) {
    let number = |value: f64| NumericExpr::Number(Decimal(value.to_string()));
    let priced = |name: &str, amount: &NumericExpr| {
        let (_, price) = prices.iter().find(|(priced, _)| *priced == name)?;
        Some(NumericExpr::Operation(ArithmeticOp::Multiply, vec![number(*price), amount.clone()]))
    };
    for action in domain.actions.iter_mut().filter(|_| !prices.is_empty()) {
        let amounts = action.effect.conjuncts().into_iter().filter_map(|effect| match effect {
            Effect::Assign(_, term, amount) => priced(term.function.as_str(), amount),
            _ => None,
        });
        let time = priced("total-time", &action.duration.clone().unwrap_or(number(1.0)));
        let sum = |sum, term| NumericExpr::Operation(ArithmeticOp::Add, vec![sum, term]);
        action.duration = Some(amounts.chain(time).fold(number(LEAST), sum));
    }
}
