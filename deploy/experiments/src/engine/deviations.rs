//! What experiments make of their runs' deviations. A *disturbance* is one for which a run is made again.

use std::collections::{BTreeMap, BTreeSet};

use lamma_planning::mission::result::{Deviation, DeviationCode};
use serde::Deserialize;
use serde_json::{Value, json};

/// The column of `runs.csv`, and the key of a JSON result.
pub const DEVIATIONS: &str = "deviations";

/// How often one command makes a run that keeps being disturbed.
pub const ATTEMPTS: usize = 3;

/// What an experiment keeps of a run, or of the runs of one case.
pub trait RunRecord {
    /// Empty if all went as it was asked for.
    fn deviations(&self) -> Vec<Deviation>;

    /// Whether an invariant was broken. No lost process excuses that, and a repetition must not hide it.
    fn is_unsafe(&self) -> bool {
        false
    }

    /// Whether its logical times show what its faults have cost. Those on the wall clock cost none.
    fn is_priced(&self) -> bool {
        self.deviations().iter().all(|it| it.code != DeviationCode::WallClockFault)
    }

    /// Why it is no result, if it is none.
    fn disturbance(&self) -> Option<Deviation> {
        self.deviations().into_iter().find(Deviation::is_external).filter(|_| !self.is_unsafe())
    }
}

impl<T: RunRecord> RunRecord for Vec<T> {
    fn deviations(&self) -> Vec<Deviation> {
        self.iter().flat_map(T::deviations).collect()
    }

    fn is_unsafe(&self) -> bool {
        self.iter().any(T::is_unsafe)
    }
}

/// The deviations in a run's JSON result.
pub fn in_json(result: &Value) -> Vec<Deviation> {
    // A task that was not run has none.
    Vec::deserialize(&result[DEVIATIONS]).unwrap_or_default()
}

/// The column with the codes, separated by spaces.
pub fn field(deviations: &[Deviation]) -> (&'static str, Value) {
    let codes = BTreeSet::from_iter(deviations.iter().map(|deviation| deviation.code.to_string()));
    (DEVIATIONS, json!(Vec::from_iter(codes).join(" ")))
}

/// For each code, the numbers of the runs that have it and the text of the first.
pub fn by_code<T: RunRecord>(runs: &[(usize, T)]) -> BTreeMap<DeviationCode, (Vec<usize>, String)> {
    let mut found = BTreeMap::new();
    for (run, record) in runs {
        for Deviation { code, text, .. } in record.deviations() {
            let (runs, _) = found.entry(code).or_insert((Vec::new(), text));
            if runs.last() != Some(run) {
                runs.push(*run);
            }
        }
    }
    found
}

/// A warning for each code, and one that counts the attempts that were `discarded`.
pub fn warnings<T: RunRecord>(
    runs: &[(usize, T)],
    name_of: &dyn Fn(usize) -> String,
    discarded: &[Deviation],
) -> Vec<String> {
    let mut warnings = Vec::new();
    for (code, (affected, text)) in by_code(runs) {
        let (count, all, first) = (affected.len(), runs.len(), name_of(affected[0]));
        warnings.push(format!(
            "Deviation {code} occurred in {count} of {all} runs (first in {first}): \
            {text}"
        ));
    }
    if let Some(example) = discarded.first() {
        let count = discarded.len();
        warnings.push(format!(
            "Attempts disturbed by external events: {count} (for example, by {example}). Disturbed runs are \
             repeated."
        ));
    }
    warnings
}

#[cfg(test)]
mod tests {
    use super::*;

    impl RunRecord for (DeviationCode, bool) {
        fn deviations(&self) -> Vec<Deviation> {
            vec![Deviation::new(self.0, "why"); 2]
        }

        fn is_unsafe(&self) -> bool {
            self.1
        }
    }

    #[test]
    fn neither_a_methods_failure_nor_an_unsafe_run_is_made_again() {
        let runs = [
            (DeviationCode::MemberLost, false),
            (DeviationCode::MemberLost, true),
            (DeviationCode::MethodFailed, false),
        ];
        assert_eq!(runs.map(|run| run.disturbance().is_some()), [true, false, false]);
        assert_eq!(field(&runs.to_vec().deviations()).1, "member-lost method-failed");
        let numbered = Vec::from_iter(runs.into_iter().enumerate());
        assert_eq!(by_code(&numbered)[&DeviationCode::MemberLost].0, [0, 1]);
    }
}
