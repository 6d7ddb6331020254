//! `lamma up`.

use lamma_coordinator::Recovery;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::{TeamDir, start, supervise};
use serde_json::{Value, json};

use crate::cli::{Format, RunArgs, UpArgs};
use crate::out::say;
use crate::request::run::{new_folder, spec_of};

/// Stands in the spec and the record where a run has its instruction.
const TASK: &str = "standing team";

/// Starts or resumes a standing team.
pub fn up(mut args: UpArgs) -> Result<u8, Failure> {
    let asked = asked(&mut args.run)?;
    let common = &args.run.common;
    let known = match (&common.run_dir, &asked) {
        (Some(folder), _) => TeamDir::at(folder),
        (None, None) => TeamDir::list("").pop(),
        // The same command after a crash must not leave the accepted missions behind.
        (None, Some(spec)) => TeamDir::list("").into_iter().rfind(|team| {
            team.has_crashed()
                && RunSpec::read(team.path()).is_ok_and(|kept| settings(&kept) == settings(spec))
        }),
    };
    let resumed = known.is_some();
    let team = match (known, asked) {
        (Some(team), Some(spec)) => compare(&team, &spec).map(|()| team)?,
        (Some(team), None) => team,
        (None, Some(spec)) => TeamDir::create(&new_folder(common)?, spec, common.bus)?,
        (None, None) => {
            return Err(Failure::bad_input(
                "there is no team to resume: give --world, --scene with --team, or --pddl",
            ));
        }
    };
    if args.foreground {
        eprintln!("starting the team in {}; Ctrl-C or `lamma down` ends it", team.path().display());
        return supervise(&team).map(|()| exit::SUCCESS);
    }
    let how = if team.is_up() {
        "is up already"
    } else if resumed {
        "is resumed"
    } else {
        "is up"
    };
    let status = start(&team, &std::env::current_exe().map_err(Failure::fault)?)?;
    let open = status.missions.iter().filter(|mission| !mission.state.is_final()).count();
    match common.format {
        Format::Json => {
            say(
                json!({"run_dir": team.path(), "socket": team.socket(), "resumed": resumed, "robots": status.robots}),
            );
        }
        Format::Text => {
            say(format_args!("the team {how} (robots: {}, open missions: {open})", status.robots.len()));
            say(format_args!("run folder {}", team.path().display()));
        }
    }
    Ok(exit::SUCCESS)
}

/// The team that the arguments describe, if they name a world.
fn asked(args: &mut RunArgs) -> Result<Option<RunSpec>, Failure> {
    if args.instruction.is_some() || args.goal.is_some() {
        return Err(Failure::bad_input(
            "`lamma up` takes no mission: submit it afterwards with `lamma submit`",
        ));
    }
    if args.codmap.is_some()
        || !args.fault.is_empty()
        || args.report
        || args.plan_file.is_some()
        || args.common.best_effort
    {
        return Err(Failure::bad_input(
            "--codmap, --fault, --report, --plan-file and --best-effort are for `lamma run`",
        ));
    }
    if matches!(args.common.recovery, Recovery::None | Recovery::Retry) {
        return Err(Failure::bad_input("a standing team drops no mission: use --recovery repair or replan"));
    }
    if args.world.is_none() && args.scene.is_none() && args.pddl.is_none() {
        return Ok(None);
    }
    args.instruction = (args.pddl.is_none() || !args.agent_type.is_empty()).then(|| TASK.into());
    spec_of(args).map(Some)
}

/// A spec without what creating a team fills in.
fn settings(spec: &RunSpec) -> Value {
    let mut spec = RunSpec { id: String::new(), back_ms: None, ..spec.clone() };
    spec.lm.account = None;
    json!(spec)
}

/// A team is resumed with its own settings, so that a forgotten flag cannot turn real robots into simulated ones.
fn compare(team: &TeamDir, asked: &RunSpec) -> Result<(), Failure> {
    let (kept, asked) = (settings(&*RunSpec::read(team.path())?), settings(asked));
    let folder = team.path().display();
    if kept["source"] != asked["source"] {
        return Err(Failure::bad_input(format!(
            "{folder} holds a team of another world: resume it with `lamma up --run-dir {folder}` alone, or choose another folder"
        )));
    }
    if kept != asked {
        eprintln!("note: the team keeps the settings in {folder}/run.json; edit them there while it is down");
    }
    Ok(())
}
