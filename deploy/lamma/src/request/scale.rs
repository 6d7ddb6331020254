//! Builds the settings of each run that `lamma scale` measures, by writing and parsing a command line of `lamma run`.

use std::path::Path;

use lamma_experiments::with_first_robots;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;

use super::campaign::run_of;
use crate::cli::ScaleArgs;

/// The run of one size and seed. A shipped world is generated in `folder`, with the map of the largest team.
pub fn spec(args: &ScaleArgs, robots: u16, seed: u64, folder: &Path) -> Result<RunSpec, Failure> {
    let mut line =
        vec!["run".to_string(), format!("--seed={seed}"), format!("--time-limit={}", args.time_limit)];
    line.extend(args.workers.map(|workers| format!("--workers={workers}")));
    line.extend(args.no_record.then(|| "--no-record".into()));
    if let Some(scene) = &args.scene {
        line.extend([format!("--scene={scene}"), format!("--team={robots}")]);
    }
    let robots = usize::from(robots);
    let largest = args.agents.0.iter().map(|size| usize::from(size.get())).fold(robots, usize::max);
    if let Some(example) = args.example {
        example.write_for_team(folder, largest, robots, robots * usize::from(args.goals_per_robot), seed)?;
    }
    let world = args.world.as_deref().or(args.example.map(|_| folder));
    line.extend(world.map(|world| format!("--world={}", world.display())));
    line.extend(args.goal.iter().map(|goal| format!("--goal={goal}")));
    line.extend(args.agent_type.iter().map(|types| format!("--agent-type={types}")));
    line.extend(args.reveal.then(|| "--reveal".into()));
    line.extend(args.run_options());
    line.extend(args.instruction.iter().flat_map(|text| ["--".into(), text.clone()]));
    let spec = run_of(&line)?.0;
    if args.example.is_some() && robots == largest {
        return Ok(spec);
    }
    with_first_robots(spec, robots)
        .map_err(|failure| Failure { text: format!("--agents {robots}: {failure}"), ..failure })
}
