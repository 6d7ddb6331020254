//! What `lamma up` does with options for a team that exists: each is applied or refused.
//!
//! The options are taken from the parser, and their effects from the spec that they give. So a new option needs no code here.

use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Args, Command, CommandFactory, FromArgMatches};
use lamma_machine::machine::Tidy;
use lamma_protocol::shell_word;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::{Likeness, TeamDir, amend, likeness, transport, unchangeable};
use serde_json::json;

use crate::cli::{Cli, CommonArgs, RunArgs, UpArgs};
use crate::request::run::{check_lm_settings, spec_from};

/// The options of `run` that are no setting in a team's spec.
const NO_SETTINGS: [&str; 3] = ["run_dir", "format", "bus"];
const EFFORT: &str = "options.effort";

/// The command line, with what the parsed arguments no longer show: which options were passed.
struct CommandLine {
    matches: ArgMatches,
    /// The options that `up` shares with `run`.
    shared: Command,
    /// Their values if none is passed.
    defaults: CommonArgs,
}

impl CommandLine {
    fn of_process() -> Result<CommandLine, clap::Error> {
        let matches = Cli::command().try_get_matches()?.remove_subcommand().unwrap_or_default().1;
        let none = CommonArgs::augment_args(Command::new("up")).try_get_matches_from(["up"])?;
        let defaults = CommonArgs::from_arg_matches(&none)?;
        Ok(CommandLine { matches, shared: RunArgs::augment_args(Command::new("up")), defaults })
    }

    fn has(&self, id: &str) -> bool {
        self.matches.value_source(id) == Some(ValueSource::CommandLine)
    }

    fn settings(&self) -> Vec<&Arg> {
        let is_passed = |id: &str| self.has(id) && !NO_SETTINGS.contains(&id);
        self.shared.get_arguments().filter(|option| is_passed(option.get_id().as_str())).collect()
    }

    /// The arguments if only this option had been passed.
    fn with_only(&self, option: &Arg) -> Result<CommonArgs, Failure> {
        let (mut matches, mut common) = (self.matches.clone(), self.defaults.clone());
        for other in self.shared.get_arguments().filter(|other| other.get_id() != option.get_id()) {
            matches.try_clear_id(other.get_id().as_str()).map_err(Failure::fault)?;
        }
        common.update_from_arg_matches(&matches).map_err(Failure::fault)?;
        Ok(common)
    }
}

/// The team's new settings, if the options change any. `asked` is their spec, if they name a world. What they leave out
/// stays as it is, so that a forgotten flag cannot turn real robots into simulated ones.
pub fn new_settings(
    team: &TeamDir,
    args: &UpArgs,
    asked: Option<&RunSpec>,
) -> Result<Option<RunSpec>, Failure> {
    let (line, common) = (CommandLine::of_process().map_err(Failure::fault)?, &args.run.common);
    if let Some(asked) = asked {
        check_world(team, asked)?;
    }
    if line.has("bus") && transport(team)? != common.bus {
        return Err(unchangeable(team, "--bus"));
    }
    if team.is_up() && (args.repair || has_other_hosts(team, args)?) {
        return Err(still_running());
    }
    let passed = line.settings();
    if passed.is_empty() {
        return Ok(None);
    }
    let stored = RunSpec::read(team.path())?;
    let spec_with = |common: &CommonArgs| {
        let mut spec = spec_from(common, stored.source.clone());
        spec.options.coordinator.tidy = common.tidy.or(Tidy::Default);
        spec
    };
    let plain = spec_with(&line.defaults);
    let mut amendment = amend(team, &asked.cloned().unwrap_or_else(|| spec_with(common)), &plain)?;
    // The default effort leaves no trace in a spec, and the parser does not know it as a default.
    if let Some(effort) = common.effort.filter(|&effort| effort != amendment.spec.options.coordinator.effort)
    {
        amendment.spec.options.coordinator.effort = effort;
        amendment.kept.retain(|key| key != EFFORT);
        amendment.changed.push(EFFORT.into());
    }
    // The team's processes keep the working directory of its first start.
    let lm = &mut amendment.spec.lm;
    for (key, path, before) in [
        ("lm.lexicon", &mut lm.lexicon, &stored.lm.lexicon),
        ("lm.prompts", &mut lm.prompts, &stored.lm.prompts),
    ] {
        if path != before {
            *path = path.as_deref().map(std::path::absolute).transpose().map_err(Failure::fault)?;
            amendment.changed.retain(|changed| changed != key || path != before);
        }
    }
    for option in passed.into_iter().filter(|option| option.get_id() != "effort") {
        if json!(spec_with(&line.with_only(option)?)) == json!(plain) {
            check_without_effect(team, option, asked.is_some(), &amendment.kept)?;
        }
    }
    if amendment.changed.is_empty() {
        return Ok(None);
    }
    if team.is_up() {
        return Err(still_running());
    }
    let spec = &amendment.spec;
    check_lm_settings(&spec.lm, spec.time_limit_ms, spec.method.model_combines, spec.seed)?;
    eprintln!(
        "note: the options replace these settings in the team's run.json: {}",
        amendment.changed.join(", ")
    );
    Ok(Some(amendment.spec))
}

fn check_world(team: &TeamDir, asked: &RunSpec) -> Result<(), Failure> {
    let folder = team.path().display();
    match likeness(team, asked)? {
        Likeness::Same => {}
        Likeness::SameWorld | Likeness::WorldGone => {
            eprintln!("note: where you pass no option, the team keeps the setting in {folder}/run.json");
        }
        Likeness::Other => {
            return Err(Failure::bad_input(format!(
                "{folder} contains a team for a different world: resume it with `lamma up --run-dir {}` and \
                 no other options, or choose another folder",
                shell_word(&folder)
            )));
        }
    }
    Ok(())
}

/// An option that changes no setting by itself either has its default value, or takes effect as the world is read.
fn check_without_effect(
    team: &TeamDir,
    option: &Arg,
    names_world: bool,
    kept: &[String],
) -> Result<(), Failure> {
    let (name, folder) = (option.get_long().unwrap_or_default(), team.path().display());
    let has_default = !option.get_default_values().is_empty();
    if has_default && !kept.is_empty() {
        Err(Failure::bad_input(format!(
            "--{name} has its default value, which does not replace a saved setting, and {folder}/run.json has other \
             values than the defaults for {}: omit --{name}, or edit that file while the team is down",
            kept.join(", ")
        )))
    } else if !has_default && !names_world {
        Err(Failure::bad_input(format!(
            "--{name} only applies together with the world of the team in {folder}: if the team was started with it, \
             pass its --world, --scene or --pddl too, and otherwise omit --{name}"
        )))
    } else {
        Ok(())
    }
}

fn still_running() -> Failure {
    Failure::bad_input(
        "the team is already running, so these options cannot take effect: run `lamma down`, then repeat this command",
    )
}

/// Whether the options ask for other hosts or another endpoint than the team has.
#[cfg(feature = "zenoh")]
fn has_other_hosts(team: &TeamDir, args: &UpArgs) -> Result<bool, Failure> {
    let Some(listen) = &args.listen else { return Ok(false) };
    let Some(hub) = lamma_team::standing::hub(team)? else { return Ok(true) };
    let spec = RunSpec::read(team.path())?;
    let identity = args.identity.as_deref().map(std::path::absolute).transpose().map_err(Failure::fault)?;
    Ok(*listen != hub.listen
        || identity.is_some() && identity != hub.identity
        || !args.away.is_empty() && crate::commands::prepare::away(&args.away, &spec)? != spec.away)
}

#[cfg(not(feature = "zenoh"))]
fn has_other_hosts(_: &TeamDir, _: &UpArgs) -> Result<bool, Failure> {
    Ok(false)
}
