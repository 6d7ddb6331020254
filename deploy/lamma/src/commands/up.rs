//! `lamma up`: starts a standing team, or resumes a stopped one from its folder. Unless `--foreground` is given, the
//! team's launcher goes on in the background.

mod choice;
mod options;

use lamma_machine::machine::Recovery;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::vehicles::check_vehicles;
use lamma_team::stale_world::staleness_of_team;
use lamma_team::standing::{Resumption, TeamDir, prepare, seating_advice, start, supervise};
use serde_json::json;

use super::http::{self, HttpChange};
use crate::cli::{Format, RunArgs, UpArgs};
use crate::console::warnings;
use crate::out::say;
use crate::request::run::{new_folder, spec_of};
use crate::request::world::TeamWorld;

/// The placeholder for the instruction in the team's settings and event log, since a standing team starts without one.
const TASK: &str = "standing team";

/// Starts or resumes a standing team.
pub fn up(mut args: UpArgs) -> Result<u8, Failure> {
    let http = HttpChange::of(&args.http)?;
    let world = args.run.world.as_deref().map(TeamWorld::of).transpose()?;
    let (folder, mismatch) = world.map(|world| (world.folder, world.mismatch)).unzip();
    args.run.world = folder;
    let asked = asked(&mut args.run)?;
    #[cfg(feature = "zenoh")]
    let asked = asked.map(|spec| super::host::place_robots(&args, spec)).transpose()?;
    let common = &args.run.common;
    let known = choice::known_team(common.run_dir.as_deref(), asked.as_ref())?;
    let resumed = known.is_some();
    http.check(known.as_ref())?;
    let mut settings = None;
    let team = match (known, &asked) {
        (Some(team), _) => {
            settings = options::new_settings(&team, &args, asked.as_ref())?;
            if let Some(mismatch) = mismatch.unwrap_or_else(|| staleness_of_team(team.path())) {
                eprintln!(
                    "warning: the team goes on in a world that does not match its site file: {mismatch}"
                );
            }
            team
        }
        (None, Some(spec)) => {
            mismatch.flatten().map_or(Ok(()), Err)?;
            spec.check_standing_jobs()?;
            spec.check_clock()?;
            check_vehicles(spec)?.iter().for_each(|note| eprintln!("note: {note}"));
            if let Some(note) = seating_advice(spec).filter(|_| common.bus == lamma_team::Transport::Iceoryx2)
            {
                eprintln!("note: {note}");
            }
            TeamDir::create(&new_folder(common)?, spec.clone(), common.bus)?
        }
        (None, None) => {
            return Err(Failure::bad_input(
                "there is no team to resume: to start one, pass --world, --scene with --team, or --pddl",
            ));
        }
    };
    if !team.is_up() {
        let how = Resumption { repair: args.repair, asked: asked.as_ref(), settings: settings.as_ref() };
        for note in prepare(&team, how)? {
            eprintln!("note: {note}");
        }
        RunSpec::read(team.path())?.write_site(team.path())?;
        #[cfg(feature = "zenoh")]
        super::host::open_hub(&team, &args)?;
        http.apply(&team)?;
    }
    if args.foreground {
        eprintln!(
            "starting the team in {}; press Ctrl-C or run `lamma down` to stop it",
            team.path().display()
        );
        return supervise(&team, || http::start(&team)).map(|()| exit::SUCCESS);
    }
    let how = if team.is_up() {
        "is already up"
    } else if resumed {
        "has resumed"
    } else {
        "is up"
    };
    let status = start(&team, &std::env::current_exe().map_err(Failure::fault)?)?;
    let open = status.missions.iter().filter(|mission| !mission.state.is_final()).count();
    match common.format {
        Format::Json => say(json!({
            "run_dir": team.path(), "socket": team.socket(), "resumed": resumed, "robots": status.robots,
            "url": http::url(&team)?,
        })),
        Format::Text => {
            say(format_args!("the team {how} (robots: {}, open missions: {open})", status.robots.len()));
            say(format_args!("run folder {}", team.path().display()));
            if let Some(advice) = http::where_to_connect(&team)? {
                say(advice);
            }
        }
    }
    Ok(exit::SUCCESS)
}

/// The team that the arguments describe, if they name a world. Mistakes in that world are warned of.
fn asked(args: &mut RunArgs) -> Result<Option<RunSpec>, Failure> {
    if args.instruction.is_some() || args.goal.is_some() {
        return Err(Failure::bad_input(
            "`lamma up` does not accept a mission: start the team, then use `lamma submit`",
        ));
    }
    if args.confirm {
        return Err(Failure::bad_input(
            "--confirm applies to a single instruction: pass it to `lamma submit` or `lamma run`",
        ));
    }
    if args.codmap.is_some()
        || !args.fault.is_empty()
        || args.report
        || args.plan_file.is_some()
        || args.common.best_effort
        || args.common.makespan_limit.is_some()
    {
        return Err(Failure::bad_input(
            "--codmap, --fault, --report, --plan-file, --best-effort and --makespan-limit only apply to `lamma run`",
        ));
    }
    if matches!(args.common.recovery, Recovery::None | Recovery::Retry) {
        return Err(Failure::bad_input(
            "this recovery policy can drop missions, which a standing team never does: use --recovery \
             repair or replan",
        ));
    }
    if args.world.is_none() && args.scene.is_none() && args.pddl.is_none() {
        return Ok(None);
    }
    args.instruction = (args.pddl.is_none() || !args.agent_type.is_empty()).then(|| TASK.into());
    let spec = spec_of(args)?;
    if let Some(world) = spec.source.user_world()? {
        warnings::print_for_service(&world);
    }
    Ok(Some(spec))
}
