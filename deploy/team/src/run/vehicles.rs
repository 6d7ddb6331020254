//! Asks a new team's vehicles where they are, so that a mistake shows before anything is started.

use std::collections::BTreeMap;

use lamma_structure::actions::needs_no_robot;
use lamma_vda5050::{Broker, Login, Trouble, survey};

use super::spec::RunSpec;
use crate::error::Failure;
use crate::executor::Endpoint;
use crate::permissions::Permissions;

/// So many vehicles with a mistake are named.
const NAMED: usize = 5;
const STILL_BUSY: &str = "the vehicle is still busy with an order; wait for it to stop";

/// Refuses a team whose broker or vehicles cannot be found, and gives notes on vehicles that are not as expected.
pub fn check_vehicles(spec: &RunSpec) -> Result<Vec<String>, Failure> {
    let Some(site) = spec.site()? else { return Ok(Vec::new()) };
    let endpoints = spec.endpoints()?;
    let mut fleets: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    // This host need not reach the brokers of other hosts' robots.
    let is_here = |agent: u16| !spec.away.values().any(|robots| robots.contains(&agent));
    for (_, robot) in spec.agents().filter(|(agent, _)| is_here(agent.0)) {
        if let Some(Endpoint::Vehicle { url, directory }) = endpoints.get(robot) {
            fleets.entry((url, directory)).or_default().push(robot);
        }
    }
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(Failure::fault)?;
    let unused = site.unused_lanes().into_iter().take(NAMED);
    let mut notes = Vec::from_iter(unused.map(|lane| {
        format!("[layout.lanes] \"{lane}\" is not a lane that any robot can use; check its place names")
    }));
    notes.extend(equipment_note(spec)?);
    let mut mistakes = Vec::new();
    for ((url, directory), robots) in fleets {
        let broker: Broker = url.parse().map_err(Failure::bad_input)?;
        let login = Login::from_environment(&broker, directory, Permissions::current().insecure)
            .map_err(Failure::bad_input)?;
        let vehicles = Vec::from_iter(robots.iter().map(|robot| site.vehicle(robot)));
        for (robot, place) in robots.into_iter().zip(runtime.block_on(survey(login, &vehicles))) {
            match place {
                Ok(Some(place)) if site.start(robot) == Some(&place) => {}
                Ok(Some(place)) => {
                    notes.push(format!("{robot} starts at {place}, the current position of its vehicle"))
                }
                Ok(None) => mistakes.push(format!("{robot}: {STILL_BUSY}")),
                Err(trouble @ Trouble::NoBroker(_)) => return Err(Failure::bad_input(trouble)),
                Err(trouble) if trouble.is_of_configuration() => mistakes.push(format!("{robot}: {trouble}")),
                Err(trouble) => notes.push(format!("{robot} is off duty: {trouble}")),
            }
        }
    }
    if mistakes.len() > NAMED {
        let more = mistakes.drain(NAMED..).count();
        mistakes.push(format!("... and {more} more"));
    }
    if mistakes.is_empty() { Ok(notes) } else { Err(Failure::bad_input(mistakes.join("\n"))) }
}

/// A vehicle may call any action finished, and then drive through a door that nobody has opened.
fn equipment_note(spec: &RunSpec) -> Result<Option<String>, Failure> {
    if spec.executors.has_equipment() {
        return Ok(None);
    }
    let Some(world) = spec.source.user_world()? else { return Ok(None) };
    let actions = world.task.domain.actions.iter().filter(|action| needs_no_robot(action));
    let names = Vec::from_iter(actions.map(|action| action.name.as_str())).join(", ");
    Ok((!names.is_empty()).then(|| {
        format!(
            "actions that involve no robot ({names}) will be sent to the vehicles; pass --equipment if \
            doors or lifts should execute them"
        )
    }))
}
