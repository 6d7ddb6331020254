//! Chooses the robots for a step of the relaxed plan.

use smallvec::SmallVec;

use super::exploration::Exploration;
use super::goals::Goals;
use super::state::State;
use super::threats::breaks;
use crate::ground::lifted::Binding;
use crate::ground::relaxation::{Direction, Node, Source};
use crate::ids::{Fluent, NodeId, Object, RuleId, Set};
use crate::value::{NEVER, Ticks};

/// Of robots that are equally good, the one that has waited least is chosen, so that the others stay free for earlier
/// steps. Its wait counts by this part.
const WAIT_WEIGHT: Ticks = 16;

/// A rule's action with its robots.
pub(super) struct Cast {
    pub rule: RuleId,
    pub binding: Binding,
    /// Those of the robots too.
    pub needs: SmallVec<NodeId, 8>,
    /// An estimate.
    pub start: Ticks,
    /// The rule by which the robot with most to prepare has its role. It is the likeliest cause of a failure.
    pub least_ready: Option<RuleId>,
}

/// A robot for a role.
struct Offer {
    rule: RuleId,
    robot: Object,
    start: Ticks,
    work: Ticks,
    price: Ticks,
}

impl Cast {
    /// Gives each role the robot that suits it best, and that has no other role.
    pub fn new(state: &State<'_>, exploration: &Exploration, goals: &Goals, id: RuleId) -> Option<Self> {
        let graph = state.graph;
        let (rule, action) = (&graph.rules[id], graph.action(id)?);
        let is_role = |need: &NodeId| action.roles.iter().any(|(_, node)| node == need);
        let own_needs: SmallVec<_, _> = rule.needs.iter().copied().filter(|need| !is_role(need)).collect();
        let times = own_needs.iter().map(|&need| exploration.labels[need].time);
        let from = times.fold(exploration.postponement(id), Ticks::max);
        let mut cast = Cast {
            rule: id,
            binding: action.binding.clone(),
            needs: own_needs.clone(),
            start: from,
            least_ready: None,
        };
        let is_named = |slot: &usize| action.roles.iter().all(|(own, _)| own != slot);
        let mut taken: Binding = (0..state.model.ground.schemas[action.schema].parameters.len())
            .filter(is_named)
            .map(|slot| action.binding[slot])
            .collect();
        let mut most_work = None;
        for &(slot, node) in &action.roles {
            let rules = graph.achievers[node].iter().filter(|&&rule| !exploration.is_banned(rule));
            let mut offers =
                Vec::from_iter(rules.filter_map(|&own| offer(state, exploration, own, from, rule.duration)));
            offers.retain(|offer| slot > 0 || goals.allows(rule.head, offer.robot));
            offers.sort_by_key(|offer| (taken.contains(&offer.robot), offer.price));
            // A robot may be kept where it is by the very thing that the step needs.
            let is_harmless = |offer: &&Offer| {
                let changes = changes_of(
                    state,
                    exploration,
                    &preparation(exploration, state, &graph.rules[offer.rule].needs),
                );
                !own_needs.iter().any(|&need| breaks(state, need, &changes))
            };
            let mut free = offers.iter().take_while(|offer| !taken.contains(&offer.robot));
            let best = free.find(is_harmless).or(offers.first())?;
            let needs = &graph.rules[best.rule].needs;
            if needs.iter().any(|&need| !state.holds(need)) && most_work < Some(best.work) {
                (most_work, cast.least_ready) = (Some(best.work), Some(best.rule));
            }
            cast.binding[slot] = best.robot;
            cast.needs.extend(needs);
            cast.start = cast.start.max(best.start);
            taken.push(best.robot);
        }
        goals.allows(rule.head, cast.binding[0]).then_some(cast)
    }

    /// The nodes that are brought about for it, and what their steps and its own do to shared fluents.
    pub(crate) fn consequences(
        &self,
        state: &State<'_>,
        exploration: &Exploration,
    ) -> (Set<NodeId>, Vec<(Fluent, Direction)>) {
        let nodes = preparation(exploration, state, &self.needs);
        let mut changes = changes_of(state, exploration, &nodes);
        changes.extend(state.graph.changes(self.rule));
        (nodes, changes)
    }
}

fn offer(
    state: &State<'_>,
    exploration: &Exploration,
    id: RuleId,
    from: Ticks,
    duration: Ticks,
) -> Option<Offer> {
    let rule = &state.graph.rules[id];
    let Source::Robot(robot) = rule.source else { return None };
    let (mut start, mut work, mut occupied) = (from, 0, None);
    for &need in &rule.needs {
        let label = &exploration.labels[need];
        match state.graph.nodes[need] {
            // It may have a gap before its last step.
            Node::Free(own) => occupied = Some(own),
            _ => (start, work) = (start.max(label.time), work + label.work),
        }
    }
    (start < NEVER).then_some(())?;
    let start = occupied.map_or(start, |robot| state.timelines.gap(robot, start, duration));
    let wait = occupied.map_or(0, |robot| (start - state.timelines.free_from(robot)).max(0));
    Some(Offer { rule: id, robot, start, work, price: start + rule.duration + work + wait / WAIT_WEIGHT })
}

/// The nodes that have to be reached for these needs, the nearest first.
fn preparation(exploration: &Exploration, state: &State<'_>, needs: &[NodeId]) -> Set<NodeId> {
    let supporter = |node: NodeId| exploration.labels[node].supporter;
    let mut nodes = Set::from_iter(needs.iter().copied().filter(|&need| supporter(need).is_some()));
    let mut next = 0;
    while let Some(rule) = nodes.get_index(next).and_then(|&node| supporter(node)) {
        next += 1;
        nodes.extend(state.graph.rules[rule].needs.iter().filter(|&&need| supporter(need).is_some()));
    }
    nodes
}

fn changes_of(state: &State<'_>, exploration: &Exploration, nodes: &Set<NodeId>) -> Vec<(Fluent, Direction)> {
    let rules = nodes.iter().rev().filter_map(|&node| exploration.labels[node].supporter);
    rules.flat_map(|rule| state.graph.changes(rule)).copied().collect()
}
