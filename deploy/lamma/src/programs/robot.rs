//! `lamma robot` begins here. Its state machine is in `agents/robot`.
//!
//! A *seat* is the range of robots that share one process.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use lamma_protocol::{AgentId, Node};
use lamma_team::error::Failure;
use lamma_team::executor::{Robot, drive_robots, reserve_ledgers};
use lamma_team::exit;
use lamma_team::run::spec::domain_file;
use lamma_team::run::world::WorldSource;
use lamma_team::standing::TeamDir;
use lamma_team::team::join::seat;
use lamma_team::team::machines::{planner, planner_of, robot_parts};

use super::equipment;
use super::member::{FEW_ROBOTS, enter, read_spec, settings};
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
    let mut spec = read_spec(args)?;
    if let Some(name) = &args.name {
        spec = Arc::new(spec.with_robots([(args.agent, name.clone())]));
    }
    let (mut robots, names) = (Vec::<(Node, String, Robot)>::new(), spec.source.names());
    // Robots whose domains have the same text share one parsed copy.
    let may_share = seat.len() > 1 && !matches!(spec.source, WorldSource::Factored(_));
    let mut by_domain = BTreeMap::<Vec<u8>, usize>::new();
    for agent in seat.clone().map(AgentId) {
        let name = names.get(agent.index()).filter(|_| may_share);
        let text = name.and_then(|name| std::fs::read(domain_file(&args.run_dir, name)).ok());
        let mut robot = match text.as_ref().and_then(|text| by_domain.get(text)) {
            Some(&first) => Robot::twin(&robots[first].2, agent),
            None => robot_parts(&spec, &args.run_dir, agent)?.machine,
        };
        // The message about a faulty domain names its robot's own file.
        by_domain.extend(text.filter(|_| robot.has_domain()).map(|text| (text, robots.len())));
        if let Some(name) = &args.name {
            robot = robot.only_as(name);
        }
        if seat.len() > 1 {
            robot = robot.keeping_no_frame();
        }
        robots.push((Node::Robot(agent), names[agent.index()].to_string(), robot));
    }
    let is_standing = TeamDir::at(&args.run_dir).is_some();
    let planner =
        if is_standing && seat.len() > FEW_ROBOTS && spec.options.coordinator.own_methods.planners.is_empty()
        {
            // A planner keeps each robot's last groundings. In a stream of orders they are seldom used again, and those of
            // thousands of robots take gigabytes.
            Box::new(|job, cancel: &AtomicBool| planner()(job, cancel))
        } else {
            planner_of(&spec, &args.run_dir, names.get(first.index()).copied().unwrap_or_default())?
        };
    let executors = spec.endpoints()?;
    if is_standing {
        reserve_ledgers(robots.iter().map(|(_, name, _)| name.as_str()), &executors, &args.run_dir);
    }
    let mut bus = enter(args, &spec, Node::Robot(first))?;
    let settings = settings(args, &spec, Instant::now(), seat);
    // The spec holds the names of the whole team, so it is freed before the long run.
    drop((spec, by_domain));
    drive_robots(robots, &executors, &args.run_dir, bus.as_mut(), settings, planner)
        .map_err(Failure::fault)?;
    Ok(exit::SUCCESS)
}
