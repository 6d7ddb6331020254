//! `measure_with`: the user's command that prints further measures of a run.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_domains::nearest;
use lamma_team::text::plain;

use super::design::placeholders::filled;
use super::design::{Design, RUN};
use super::stored::FREE_FOR_SCRIPTS;
use super::{quantities, shell};

/// A script that takes longer for one run is taken to hang.
const LIMIT: Duration = Duration::from_secs(60);
/// Each measure gets its own tables and figures.
pub const MOST_MEASURES: usize = 64;
const LONGEST_NAME: usize = 64;
const LONGEST_OUTPUT: u64 = 1 << 20;
const SHOWN_CHARS: usize = 200;
/// The statistics square the values.
const LARGEST: f64 = 1e100;

/// A run's measures by name. The error reads after the command's name.
pub type Scores = Result<BTreeMap<String, Option<f64>>, String>;

/// Runs the command in the study's folder `out`, for the run whose folder is `run`.
pub fn measure(design: &Design, command: &str, out: &Path, run: &str, interrupted: &AtomicBool) -> Scores {
    if !out.join(run).is_dir() {
        return Err(format!("could not read {run}, because that run folder was not kept"));
    }
    let output =
        shell::run(&filled(command, |name| (name == RUN).then(|| run.into())), out, LIMIT, interrupted)?;
    let mut bytes = Vec::new();
    output.take(LONGEST_OUTPUT).read_to_end(&mut bytes).map_err(|e| format!("cannot be read: {e}"))?;
    read(&String::from_utf8_lossy(&bytes), |name| design.has_column(name))
}

/// A warning for each name under `measures` that is not built in, and that the script has printed for none of these runs.
pub fn unprinted<'a>(design: &Design, scores: impl Iterator<Item = &'a Scores>) -> Vec<String> {
    let scores = Vec::from_iter(scores.flatten());
    let printed = BTreeSet::from_iter(scores.iter().flat_map(|it| it.keys()).map(String::as_str));
    let warning = |name: &String| {
        let built_in: Vec<&str> = quantities::built_in().map(|quantity| quantity.measure.key).collect();
        let hint = nearest::hint(name, printed.iter().copied().chain(built_in));
        format!("`measures` lists `{}`, which `measure_with` did not print{hint}", plain(name))
    };
    let names =
        design.measures_of_script().filter(|name| !scores.is_empty() && !printed.contains(name.as_str()));
    names.map(warning).collect()
}

/// Tries the script on the first completed run, so that a misspelt name shows at once. It is no error yet, since the script
/// may print a name for other runs only.
pub fn warn_of_unprinted(design: &Design, out: &Path, run: &str, interrupted: &AtomicBool) {
    let Some(command) = design.script().filter(|_| design.measures_of_script().next().is_some()) else {
        return;
    };
    for warning in unprinted(design, [measure(design, command, out, run, interrupted)].iter()) {
        eprintln!("warning: after the first run, {warning}");
    }
}

fn read(text: &str, is_taken: impl Fn(&str) -> bool) -> Scores {
    let shown = |text: &str| plain(&String::from_iter(text.chars().take(SHOWN_CHARS)));
    let scores: BTreeMap<String, Option<f64>> = serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|_| {
            format!(
                r#"printed `{}`, which is not a JSON object of numbers such as {{"gini": 0.21}}: print null for no value or NaN, and 1 or 0 for true or false"#,
                shown(text)
            )
        })?;
    if scores.len() > MOST_MEASURES {
        return Err(format!("printed more than {MOST_MEASURES} measures"));
    }
    for (name, value) in &scores {
        // It becomes the name of a column and of files.
        let is_plain = name.starts_with(char::is_alphanumeric)
            && name.len() <= LONGEST_NAME
            && name.chars().all(|it| it.is_alphanumeric() || "_-. ".contains(it));
        if !is_plain {
            return Err(format!(
                "printed an invalid name `{}`: use up to {LONGEST_NAME} letters, digits and `_`",
                shown(name)
            ));
        } else if quantities::is_column(name) && !FREE_FOR_SCRIPTS.contains(&name.as_str()) || is_taken(name)
        {
            return Err(format!("printed `{name}`, which is already a column: choose another name"));
        } else if value.is_some_and(|value| value.abs() > LARGEST) {
            return Err(format!(
                "printed a value of `{name}` whose magnitude exceeds {LARGEST:e}: print null for a missing \
                 value"
            ));
        }
    }
    Ok(scores)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_numbers_with_free_and_plain_names_are_read() {
        let read = |text: &str| read(text, |name| name == "robots");
        let expected = [("a".into(), Some(-2.0)), ("b".into(), None)];
        assert_eq!(read("\u{feff}{\r\n\"a\": -2, \"b\": null}\r\n"), Ok(expected.into()));
        for wrong in [
            "",
            "3",
            r#"{"a": NaN}"#,
            r#"{"a": "1"}"#,
            r#"{"../a": 1}"#,
            r#"{"steps": 1}"#,
            r#"{"robots": 1}"#,
        ] {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }
}
