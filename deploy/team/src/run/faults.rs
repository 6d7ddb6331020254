//! The faults of a single run.

use super::spec::RunSpec;
use crate::error::Failure;
use crate::fault::sweep::Course;

/// The faults of `--fault`, settled: who `any` is, the seed says.
pub fn single_faults(lines: &[String], spec: &RunSpec) -> Result<Vec<String>, Failure> {
    let team = Course::unknown(spec.source.robot_names());
    let mut earlier = Vec::new();
    let one = |line: &String| {
        let faults = team.injections(line, spec.seed, &earlier).map_err(Failure::bad_input)?;
        earlier.extend(faults.first().cloned());
        match faults.as_slice() {
            [one] => Ok(one.to_string()),
            _ => Err(Failure::bad_input(format!(
                "`{line}` expands to several faults, but a run takes only one of them: `lamma fault` tries them all"
            ))),
        }
    };
    lines.iter().map(one).collect()
}
