//! Which steps take away what others need.

use super::state::State;
use crate::ground::relaxation::{Direction, Node};
use crate::ids::{Fluent, NodeId, RuleId};

/// Shifts that cancel each other leave a rounding error.
const ROUNDING: f64 = 1e-9;

/// Whether these changes together take a condition nearer to failing, or further from holding.
pub(super) fn hurts(state: &State<'_>, node: NodeId, changes: &[(Fluent, Direction)]) -> bool {
    let Node::Simple(condition) = &state.graph.nodes[node] else { return false };
    !changes.is_empty()
        && state.margin_after(condition, changes) + ROUNDING < state.margin_after(condition, &[])
}

/// Whether a condition holds, but no longer after these changes.
pub(super) fn breaks(state: &State<'_>, node: NodeId, changes: &[(Fluent, Direction)]) -> bool {
    let Node::Simple(condition) = &state.graph.nodes[node] else { return false };
    state.holds(node) && hurts(state, node, changes) && state.margin_after(condition, changes) < 0.0
}

/// The rules that hurt one of these conditions by what they do to a fluent.
pub(super) fn harmful_rules(
    state: &State<'_>,
    fluent: Fluent,
    nodes: &[NodeId],
) -> impl Iterator<Item = RuleId> {
    let is_harmful = move |direction| nodes.iter().any(|&node| hurts(state, node, &[(fluent, direction)]));
    let writers = state.graph.writers(fluent).iter().filter(move |(direction, _)| is_harmful(*direction));
    writers.flat_map(|(_, rules)| rules).copied()
}
