//! The faults of a single run.

use super::spec::RunSpec;
use crate::error::Failure;
use crate::fault::Robots;
use crate::fault::grammar::Fault;
use crate::fault::sweep::Course;

/// The faults of `--fault`, settled: who `any` is, the seed says.
pub fn single_faults(lines: &[String], spec: &RunSpec) -> Result<Vec<Fault>, Failure> {
    let (course, team) = (Course::unknown(spec.source.robot_names()), Robots::of(&spec.source));
    let mut settled = Vec::new();
    for line in lines {
        let runs = course.faults(line, &team, spec.seed, &settled).map_err(Failure::bad_input)?;
        let [faults] = runs.as_slice() else {
            return Err(Failure::bad_input(format!(
                "`{line}` expands to several faults, but `lamma run` accepts only one per --fault: use `lamma \
                 fault` to try them all"
            )));
        };
        settled.extend_from_slice(faults);
    }
    Ok(settled)
}
