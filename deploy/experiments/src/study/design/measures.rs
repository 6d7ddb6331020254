//! The keys `measures` and `measure_with` of a study's file.

use lamma_domains::nearest;
use lamma_team::error::Failure;

use super::file::{StudyFile, items, key_of, label};
use super::placeholders::placeholders;
use crate::study::quantities;

/// The placeholder of `measure_with`.
pub const RUN: &str = "run";

/// The names under `measures`, each once. Those of a script are not known before it has run.
pub fn named(file: &StudyFile) -> Result<Vec<String>, Failure> {
    if let Some(script) = &file.measure_with
        && placeholders(&label(&script.value)).iter().all(|(name, _)| name != RUN)
    {
        return Err(file.error(
            script.line,
            "`measure_with` must contain `{run}`, the placeholder for the folder of \
                the run to measure",
        ));
    }
    let Some(entry) = &file.measures else { return Ok(Vec::new()) };
    let known = Vec::from_iter(quantities::built_in().map(|quantity| quantity.measure.key));
    let mut names = Vec::new();
    for written in items(&entry.value).iter().map(label) {
        let key = key_of(written.trim());
        let name = if known.contains(&key.as_str()) {
            key
        } else if file.measure_with.is_some() && !quantities::is_column(&written) {
            written
        } else {
            let (all, hint) = (known.join(", "), nearest::hint(&key, known.iter().copied()));
            let what = format!(
                "`{written}` is not a measure: specify one that `measure_with` prints, or one of {all}{hint}"
            );
            return Err(file.error(entry.line, what));
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() {
        return Err(
            file.error(entry.line, "`measures` is empty: list at least one measure, or remove the key")
        );
    }
    Ok(names)
}
