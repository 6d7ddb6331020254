//! The numeric values that have changed, for the frame and the record.

use std::collections::BTreeMap;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::WorldState;
use lamma_protocol::record::Entry;
use lamma_protocol::timing::Time;

/// Follows the changes, so that a frame does not carry constants such as a table of distances.
#[derive(Debug)]
pub(crate) struct Numbers {
    initial: BTreeMap<GroundAtom, f64>,
    /// The last sample of each function that has changed.
    changed: BTreeMap<GroundAtom, Sample>,
    /// What they take in a frame.
    bytes: usize,
}

#[derive(Debug)]
struct Sample {
    /// The function as text, which every frame repeats.
    term: String,
    time: Time,
    value: f64,
}

impl Sample {
    fn bytes(&self) -> usize {
        self.term.len() + size_of::<f64>()
    }
}

impl Numbers {
    pub fn of(state: &WorldState) -> Self {
        Numbers { initial: state.values.clone(), changed: BTreeMap::new(), bytes: 0 }
    }

    /// Takes up a state that was restored from the journal.
    pub fn restore(&mut self, state: &WorldState) {
        let changed = state.values.iter().filter(|(term, value)| self.initial.get(term) != Some(value));
        self.changed = changed
            .map(|(term, value)| {
                (term.clone(), Sample { term: term.to_string(), time: Time::default(), value: *value })
            })
            .collect();
        self.count_bytes();
    }

    fn count_bytes(&mut self) {
        self.bytes = self.changed.values().map(Sample::bytes).sum();
    }

    /// Values have moved linearly between two times, which are equal for a jump. Gives the samples to record.
    pub fn change(&mut self, from: Time, to: Time, values: &[(GroundAtom, f64)]) -> Vec<Entry> {
        let (mut before, mut after) = (BTreeMap::new(), BTreeMap::new());
        for (term, value) in values {
            let sample = Sample { term: term.to_string(), time: to, value: *value };
            self.bytes += sample.bytes();
            let last = self.changed.insert(term.clone(), sample);
            self.bytes -= last.as_ref().map_or(0, Sample::bytes);
            let last = last.map(|last| (last.time, last.value));
            if term.predicate == "total-cost" {
                continue;
            }
            let last = last.or_else(|| Some((Time::default(), *self.initial.get(term)?)));
            before.extend(last.filter(|(time, _)| *time < from).map(|(_, value)| (term.to_string(), value)));
            after.insert(term.to_string(), *value);
        }
        let samples = [(from, before), (to, after)].into_iter().filter(|(_, values)| !values.is_empty());
        samples.map(|(time, values)| Entry::Numbers { time: time.units(), values }).collect()
    }

    /// Objects are gone. The numbers of one count as changed if it is added again.
    pub(crate) fn forget(&mut self, is_gone: impl Fn(&Name) -> bool) {
        self.initial.retain(|term, _| !term.args.iter().any(&is_gone));
        self.changed.retain(|term, _| !term.args.iter().any(&is_gone));
        self.count_bytes();
    }

    pub(crate) fn changed(&self) -> Vec<(String, f64)> {
        self.changed.values().map(|sample| (sample.term.clone(), sample.value)).collect()
    }

    /// What the changed numbers take in a frame.
    pub fn bytes(&self) -> usize {
        self.bytes
    }
}
