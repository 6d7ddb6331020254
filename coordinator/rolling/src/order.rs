//! Which earlier steps a new step has to wait for: those that use a fact or number in a way that clashes with its own use.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use lamma_planner::timed::{Footprint, Target, Use};
use lamma_protocol::message::Gate;

/// The last uses of each fact and number in one epoch.
#[derive(Debug, Default)]
pub(super) struct Order(BTreeMap<Target, Vec<(Use, Gate)>>);

impl Order {
    /// The gates of the steps that clash with these uses.
    pub(crate) fn clashing<'a>(&'a self, footprint: &'a Footprint) -> impl Iterator<Item = Gate> {
        footprint.iter().flat_map(|(target, how)| {
            let earlier = self.0.get(target).into_iter().flatten();
            earlier.filter(|(other, _)| how.clashes(*other)).map(|(_, gate)| *gate)
        })
    }

    /// Appends a step that may overlap with earlier ones, so that later steps still have to wait for those too.
    pub(crate) fn note(&mut self, footprint: &Footprint, own: Gate) {
        for (target, how) in footprint {
            self.0.entry(target.clone()).or_default().push((*how, own));
        }
    }

    /// Appends a step, which opens this gate. Gives the gates that it waits behind.
    pub(crate) fn append(&mut self, footprint: &Footprint, own: Gate) -> Vec<Gate> {
        let awaited = latest(self.clashing(footprint).filter(|gate| gate.agent != own.agent));
        for uses in Vec::from_iter(footprint).chunk_by(|a, b| a.0 == b.0) {
            let earlier = self.0.entry(uses[0].0.clone()).or_default();
            // A step that reads and writes clashes with every use, so later steps need to wait for it alone.
            let clashes_with_all =
                uses.iter().any(|(_, how)| how.writes()) && uses.iter().any(|(_, how)| !how.writes());
            let is_repeated =
                |(other, gate): &(Use, Gate)| gate.agent == own.agent && uses.iter().any(|it| it.1 == *other);
            earlier.retain(|entry| !clashes_with_all && !is_repeated(entry));
            earlier.extend(uses.iter().map(|(_, how)| (*how, own)));
        }
        awaited
    }
}

/// For each member, the last of its gates. Those that wait for no step are left out.
pub(super) fn latest(gates: impl IntoIterator<Item = Gate>) -> Vec<Gate> {
    let mut gates = Vec::from_iter(gates.into_iter().filter(|gate| gate.done.index() > 0));
    gates.sort_by_key(|gate| (gate.agent, Reverse(gate.done)));
    gates.dedup_by_key(|gate| gate.agent);
    gates
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_ground_atom;
    use lamma_planner::clash;
    use lamma_protocol::{AgentId, StepIndex};

    use super::*;

    #[test]
    fn a_writer_waits_for_all_readers_and_readers_only_for_the_writer() {
        let door = Target::Fact(parse_ground_atom("(open d)").unwrap());
        let using = |uses: &[Use]| Footprint::from_iter(uses.iter().map(|how| (door.clone(), *how)));
        let gate = |agent, done| Gate { agent: AgentId(agent), done: StepIndex(done) };
        let mut order = Order::default();
        assert_eq!(order.append(&using(&[Use::Adds]), gate(0, 1)), []);
        assert_eq!(order.append(&using(&[Use::Reads]), gate(1, 1)), [gate(0, 1)]);
        assert_eq!(order.append(&using(&[Use::Reads]), gate(2, 4)), [gate(0, 1)]);
        let closing = using(&[Use::Reads, Use::Deletes]);
        assert_eq!(order.append(&closing, gate(0, 2)), [gate(1, 1), gate(2, 4)]);
        assert_eq!(order.append(&using(&[Use::Adds]), gate(3, 1)), [gate(0, 2)]);
        assert!(
            clash(&closing, &using(&[Use::Reads])) && !clash(&using(&[Use::Reads]), &using(&[Use::Reads]))
        );
    }
}
