//! Adds its measures and its account to the result of a run that has ended.

use lamma_measures::SingleRunMeasures;
use lamma_planning::mission::result::OutcomeKind;
use lamma_protocol::timing::Rounding;
use lamma_team::account::RunAccount;
use lamma_team::error::Failure;
use lamma_team::launch::Launched;
use lamma_team::run::labels::WrittenNames;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use serde_json::Value;

use crate::console::summary::Findings;

/// Puts the keys `measures` and `account` into the run's JSON and into `result.json`. Gives what the text needs.
pub fn add_measures(
    json: &mut Value,
    spec: &RunSpec,
    world: &World,
    launched: &Launched,
) -> Result<Findings, Failure> {
    let (names, is_in_seconds) = (WrittenNames::of(&spec.source), spec.timing()?.is_in_seconds);
    let (rounding, is_site) = (Rounding { is_in_seconds }, spec.source.is_site()?);
    let mut findings = Findings { account: None, service: None, names, rounding, is_site };
    if spec.solve_only {
        return Ok(findings);
    }
    let (measures, mut account) = measure(spec, world, launched).unzip();
    account.iter_mut().for_each(|account| account.show_names(&findings.names));
    json["measures"] = serde_json::to_value(measures).map_err(Failure::fault)?;
    json["account"] = serde_json::to_value(&account).map_err(Failure::fault)?;
    let file = launched.folder.join("result.json");
    std::fs::write(&file, format!("{json:#}")).map_err(|e| Failure::io("write", &file, &e))?;
    let has_arrivals =
        spec.options.arrivals.is_some() || launched.result.jobs.iter().any(|job| job.arrived > Some(0.0));
    findings.service = measures.and_then(|it| it.service_times()).filter(|_| has_arrivals);
    Ok(Findings { account, ..findings })
}

/// `None` without a whole event log. The run's outcome stands even if its measures cannot be computed.
fn measure(spec: &RunSpec, world: &World, launched: &Launched) -> Option<(SingleRunMeasures, RunAccount)> {
    let result = &launched.result;
    if spec.unrecorded || result.outcome == OutcomeKind::Error || result.is_interrupted {
        return None;
    }
    SingleRunMeasures::of(spec, world, launched)
        .inspect_err(|failure| eprintln!("warning: the run's measures could not be computed: {failure}"))
        .ok()
}
