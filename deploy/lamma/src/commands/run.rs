//! `lamma run` and `lamma solve`: turns the arguments into a run's settings, warns of mistakes in the world, launches
//! the team and prints the result. `solve` stops at the plan.

use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::Condition;
use lamma_report::report;
use lamma_team::error::Failure;
use lamma_team::inject::check::check;
use lamma_team::standing::seating_advice;
use lamma_team::{Transport, exit, json};
use lamma_world::left_out_rules;

use lamma_team::run::output::OutputFile;
use lamma_team::run::plan_file::plan_text;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::vehicles::check_vehicles;
use lamma_team::run::world::World;

use super::answer;
use super::measures::add_measures;
use crate::cli::{Format, RunArgs};
use crate::console::progress::Progress;
use crate::console::show;
use crate::console::summary::{ending, summary};
use crate::console::warnings;
use crate::out::{say, say_fitted};
use crate::request::run::{in_folder, spec_of};
use crate::request::world::folder_of;

/// Runs the instruction (or, for `solve_only`, stops at the plan) and prints the outcome.
pub fn run(args: &RunArgs, solve_only: bool) -> Result<u8, Failure> {
    let plan_file = args.plan_file.as_deref().map(OutputFile::at);
    plan_file.map_or(Ok(()), OutputFile::check)?;
    let mut spec = spec_of(args)?;
    spec.solve_only = solve_only;
    let world = Arc::new(spec.world()?);
    check(&spec, &world)?;
    introduce(&spec, &world)?;
    let seating = seating_advice(&spec).filter(|_| args.common.bus == Transport::Iceoryx2);
    spec.check_clock()?;
    seating.iter().for_each(|note| eprintln!("note: {note}"));
    check_vehicles(&spec)?.iter().for_each(|note| eprintln!("note: {note}"));
    let (source, seed) = (spec.source.clone(), spec.seed);

    let robots = spec.source.robot_names().len();
    // The household and factored tasks are never scheduled, and a team of one has nothing to allocate.
    let may_be_scheduled = args.scene.is_none() && args.codmap.is_none() && robots > 1;
    let launch = |spec: RunSpec| {
        let mut progress = Progress::new(args.common.format, &spec, &world);
        let launched = in_folder(spec, world.clone(), &args.common, &mut progress)?;
        let is_brief = progress.is_brief(launched.result.plan.actions.len());
        Ok((launched, is_brief && args.common.format == Format::Text))
    };
    let (launched, is_brief) = answer::until_settled(spec.clone(), args, launch)?;
    if let Some(note) = show::missed_scheduler(&launched.result).filter(|_| may_be_scheduled) {
        eprintln!("{note}");
    }
    let common = &args.common;
    let mut json = json::run(&launched, common.bus, common.seed, &common.lm);
    let left_out =
        args.world.as_deref().map(folder_of).transpose()?.map_or(Vec::new(), |it| left_out_rules(&it));
    if !left_out.is_empty() {
        json["left_out"] = left_out.clone().into();
    }
    let findings = add_measures(&mut json, &spec, &world, &launched)?;
    match common.format {
        Format::Text if is_brief => say_fitted(&summary(&launched, &findings)),
        // The steps are what `solve` is asked for.
        Format::Text => say_fitted(&ending(&launched, &findings, solve_only)),
        Format::Json => say(serde_json::to_string(&json).map_err(Failure::fault)?),
    }
    for rule in left_out.iter().filter(|_| common.format == Format::Text) {
        say(format_args!("left out {rule}"));
    }
    if let Some(file) = plan_file {
        file.write(plan_text(&source, seed, &launched.result)?.as_bytes())?;
    }
    if args.report && !is_brief {
        let file = report::write(&launched.folder, None)?;
        if args.common.format == Format::Text {
            say(format_args!("         report in {}", file.display()));
        }
    }
    Ok(exit::of(launched.result.outcome))
}

/// Warns of mistakes in a world, says who its robots are where the user has not, and refuses a world without a goal.
fn introduce(spec: &RunSpec, world: &World) -> Result<(), Failure> {
    let source = &spec.source;
    let World::Team(task) = world else { return Ok(()) };
    let user_world = source.user_world()?;
    if let Some(user_world) = &user_world {
        warnings::print(user_world);
    }
    match user_world {
        Some(_) if source.task().is_none() && task.goal == Condition::TRUE => {
            return Err(Failure::bad_input("the problem has no goal: pass an instruction or --goal"));
        }
        Some(world) if world.settings.agent_types.is_empty() => {
            let types = Vec::from_iter(world.agent_types.iter().map(ToString::to_string));
            eprintln!("agent types: {} (inferred; use --agent-type to override)", types.join(", "));
            let is_common =
                |action: &&Name| world.task.agents.iter().all(|agent| agent.actions.contains(action));
            let unowned = Vec::from_iter(task.agentless.iter().filter(is_common).map(Name::as_str));
            if !unowned.is_empty() {
                let who = if spec.channels().next().is_some() {
                    "the equipment executes"
                } else {
                    "any robot may execute"
                };
                eprintln!("these actions do not specify an agent, so {who} them: {}", unowned.join(", "));
            }
        }
        None if task.agentless.len() == task.domain.actions.len() => {
            eprintln!(
                "hint: no action has an `:agent`, so the task runs with a single robot; pass --agent-type \
                 TYPE (or auto) to use a team"
            );
        }
        _ => {}
    }
    Ok(())
}
