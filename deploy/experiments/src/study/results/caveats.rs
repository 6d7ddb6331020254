//! The sentences with which a study's answer opens if not all went as it was asked for.

use std::collections::{BTreeMap, BTreeSet};

use lamma_team::text::plain;

use super::measures::View;
use super::selection::Selection;
use super::stored::{of_halts, of_step_faults};
use super::table::{Finished, Measurements};
use crate::engine::deviations::{ATTEMPTS, RunRecord, by_code};
use crate::study::design::{Design, values_of};
use crate::study::provenance::differences;
use crate::study::script::MOST_MEASURES;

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
            "{disturbed} of {all} runs were disturbed {ATTEMPTS} times and were left out; run the same \
             command to retry them."
        ));
    }
    let differences = differences(&Vec::from_iter(runs.iter().map(|(_, run)| run.provenance.as_ref())));
    if !differences.is_empty() {
        sentences.push(format!("The runs were made with different {}.", differences.join(" and ")));
    }
    sentences.extend(of_models(design, runs));
    sentences.extend(of_halts(design, runs));
    sentences.extend(of_step_faults(design, runs));
    sentences
}

/// Where options that choose the same chat model have led to different ones, as after a server has loaded another.
fn of_models(design: &Design, runs: &[(usize, Finished)]) -> BTreeSet<String> {
    let mut models: BTreeMap<_, BTreeSet<String>> = BTreeMap::new();
    for (run, finished) in runs {
        let Some(model) = &finished.observation.model else { continue };
        let options = design.options(&design.run(*run).cell);
        let choice = ["--lm", "--lm-url", "--lm-model"].map(|name| values_of(&options, name));
        models.entry(choice).or_default().insert(plain(model));
    }
    let sentence = |names: BTreeSet<String>| {
        format!(
            "Runs with the same options were answered by different chat models ({}): name the model with `--lm-model`, \
             and rerun the study in a new folder.",
            Vec::from_iter(names).join(", ")
        )
    };
    models.into_values().filter(|names| names.len() > 1).map(sentence).collect()
}

/// The runs that `measure_with` has not measured.
pub fn of_script(design: &Design, measurements: &Measurements) -> Option<String> {
    let mut failures = measurements.scores.iter().filter_map(|(run, it)| Some((*run, it.as_ref().err()?)));
    let (count, all) = (failures.clone().count() + measurements.unscored, measurements.runs.len());
    let why = match failures.next() {
        Some((run, why)) => format!("for {}, it {why}", design.name_of(run)),
        None => "it was interrupted".into(),
    };
    let command = plain(design.script().filter(|_| count > 0)?);
    Some(format!(
        "{count} of {all} runs are missing the measures from `{command}`: {why}. The runs are kept, and \
         running the same command will measure them again."
    ))
}

/// The measures that were asked for and cannot be compared.
pub fn of_measures(view: &View<'_>, selection: &Selection) -> Vec<String> {
    let mut sentences = Vec::new();
    for quantity in selection.named.iter().filter(|it| !view.quantities.contains(it)) {
        let why = if quantity.is_elapsed() && !view.is_alone {
            "runs shared the CPU cores"
        } else {
            "no run reports it"
        };
        sentences.push(format!("`{}` is not compared, since {why}.", plain(quantity.measure.key)));
    }
    if selection.is_truncated {
        sentences.push(format!("Only the first {MOST_MEASURES} names that `measure_with` printed are kept."));
    }
    sentences
}
