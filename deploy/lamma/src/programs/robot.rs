//! `lamma robot` begins here. Its state machine is in `agents/robot`.
//!
//! A *seat* is the range of robots that share one process.

use std::sync::Arc;
use std::time::Instant;

use lamma_protocol::{AgentId, Node};
use lamma_team::error::Failure;
use lamma_team::executor::{drive_robots_typed, reserve_ledgers};
use lamma_team::exit;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::TeamDir;
use lamma_team::team::join::seat;
use lamma_team::team::machines::{planner_of, robot_parts};

use super::equipment;
use super::member::{enter, settings};
use crate::cli::ChildArgs;

/// A robot, or all that share its process, until the run is over.
pub fn main(args: &ChildArgs) -> Result<u8, Failure> {
    if equipment::is_meant(args) {
        return equipment::serve(args);
    }
    let (first, seat) = (AgentId(args.agent), seat(&args.member()));
    if seat.len() == 1 {
        lamma_bus::process::use_one_heap();
    }
    let mut spec = RunSpec::read(&args.run_dir)?;
    if let Some(name) = &args.name {
        spec = Arc::new(spec.with_robots([(args.agent, name.clone())]));
    }
    let (mut robots, names) = (Vec::new(), spec.source.names());
    for agent in seat.clone().map(AgentId) {
        let mut robot = robot_parts(&spec, &args.run_dir, agent)?.machine;
        if let Some(name) = &args.name {
            robot = robot.only_as(name);
        }
        if seat.len() > 1 {
            robot = robot.keeping_no_frame();
        }
        robots.push((Node::Robot(agent), names[agent.index()].to_string(), robot));
    }
    let planner = planner_of(&spec, &args.run_dir, names.get(first.index()).copied().unwrap_or_default())?;
    let executors = spec.endpoints()?;
    if TeamDir::at(&args.run_dir).is_some() {
        reserve_ledgers(robots.iter().map(|(_, name, _)| name.as_str()), &executors, &args.run_dir);
    }
    let mut bus = enter(args, &spec, Node::Robot(first))?;
    let settings = settings(args, &spec, Instant::now(), seat);
    // The spec holds the names of the whole team, so it is freed before the long run.
    drop(spec);
    drive_robots_typed(robots, &executors, &args.run_dir, bus.as_mut(), settings, planner)
        .map_err(Failure::fault)?;
    Ok(exit::SUCCESS)
}
