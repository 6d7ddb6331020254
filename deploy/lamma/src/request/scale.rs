//! The runs that `lamma scale` measures.

use std::path::Path;

use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::{PddlFiles, WorldSource};

use super::campaign::run_of;
use crate::cli::ScaleArgs;

/// The run of one size and seed. A shipped world is generated in `folder`.
pub fn spec(args: &ScaleArgs, robots: u16, seed: u64, folder: &Path) -> Result<RunSpec, Failure> {
    let mut line =
        vec!["run".to_string(), format!("--seed={seed}"), format!("--time-limit={}", args.time_limit)];
    line.extend(args.workers.map(|workers| format!("--workers={workers}")));
    line.extend(args.no_record.then(|| "--no-record".into()));
    if let Some(scene) = &args.scene {
        line.extend([format!("--scene={scene}"), format!("--team={robots}")]);
    }
    let robots = usize::from(robots);
    if let Some(example) = args.example {
        example.write(folder, robots, robots * usize::from(args.goals_per_robot), seed)?;
    }
    let world = args.world.as_deref().or(args.example.map(|_| folder));
    line.extend(world.map(|world| format!("--world={}", world.display())));
    line.extend(args.goal.iter().map(|goal| format!("--goal={goal}")));
    line.extend(args.agent_type.iter().map(|types| format!("--agent-type={types}")));
    line.extend(args.reveal.then(|| "--reveal".into()));
    line.extend(args.run_options());
    line.extend(args.instruction.iter().flat_map(|text| ["--".into(), text.clone()]));
    let mut spec = run_of(&line)?.0;
    if let WorldSource::Pddl(PddlFiles { world: Some(mut world), agents, task, .. }) = spec.source.clone() {
        if agents.len() < robots {
            let most = agents.len();
            return Err(Failure::bad_input(format!(
                "--agents {robots}: the world has {most} robots; name sizes up to {most}"
            )));
        }
        world.first = Some(robots);
        spec.source = WorldSource::of_world(world, task)?;
    }
    Ok(spec)
}
