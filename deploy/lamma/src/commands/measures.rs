//! Adds its measures to the result of a run that has ended.

use lamma_experiments::fault::SingleRunMeasures;
use lamma_planning::mission::result::OutcomeKind;
use lamma_team::error::Failure;
use lamma_team::launch::Launched;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use serde_json::Value;

/// Puts the key `measures` into the run's JSON and into `result.json`. Gives the mean and the longest service time if goals
/// have arrived over time, for the text.
pub fn add_measures(
    json: &mut Value,
    spec: &RunSpec,
    world: &World,
    launched: &Launched,
) -> Result<Option<(f64, f64)>, Failure> {
    if spec.solve_only {
        return Ok(None);
    }
    let measures = measure(spec, world, launched);
    json["measures"] = serde_json::to_value(measures).map_err(Failure::fault)?;
    let file = launched.folder.join("result.json");
    std::fs::write(&file, format!("{json:#}")).map_err(|e| Failure::io("write", &file, &e))?;
    let has_arrivals =
        spec.options.arrivals.is_some() || launched.result.jobs.iter().any(|job| job.arrived > 0.0);
    Ok(measures.and_then(|it| it.service_times()).filter(|_| has_arrivals))
}

/// `None` without a whole event log. The run's outcome stands even if its measures cannot be computed.
fn measure(spec: &RunSpec, world: &World, launched: &Launched) -> Option<SingleRunMeasures> {
    let result = &launched.result;
    if spec.unrecorded || result.outcome == OutcomeKind::Error || result.is_interrupted {
        return None;
    }
    SingleRunMeasures::of(spec, world, launched)
        .inspect_err(|failure| eprintln!("warning: the run's measures could not be computed: {failure}"))
        .ok()
}
