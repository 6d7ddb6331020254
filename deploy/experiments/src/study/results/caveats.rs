//! The sentences with which a study's answer opens if not all went as it was asked for.

use std::collections::BTreeSet;

use super::table::Finished;
use crate::engine::deviations::{ATTEMPTS, RunRecord, by_code};
use crate::study::design::Design;
use crate::study::provenance::differences;

pub fn of(design: &Design, runs: &[(usize, Finished)]) -> Vec<String> {
    let (mut sentences, all) = (Vec::new(), runs.len());
    for (code, (affected, _)) in by_code(runs) {
        let methods = BTreeSet::from_iter(affected.iter().map(|run| format!("“{}”", design.method_of(*run))));
        let (count, methods) = (affected.len(), Vec::from_iter(methods).join(", "));
        sentences.push(format!("In {count} of {all} runs, with {methods}, {} ({code}).", code.meaning()));
    }
    let disturbed = runs.iter().filter(|(_, run)| run.disturbance().is_some()).count();
    if disturbed > 0 {
        sentences.push(format!(
            "{disturbed} of {all} runs were disturbed {ATTEMPTS} times and are left out; the same \
             command makes them again."
        ));
    }
    let differences = differences(&Vec::from_iter(runs.iter().map(|(_, run)| run.provenance.as_ref())));
    if !differences.is_empty() {
        sentences.push(format!("The runs were made with different {}.", differences.join(" and ")));
    }
    sentences
}
