//! The subcommands of `lamma`, as clap parses them. Their arguments are in the submodules, and `commands` carries them
//! out.

use clap::{Parser, Subcommand};
#[cfg(not(feature = "zenoh"))]
use lamma_team::Transport;

#[cfg(feature = "experiments")]
mod bench;
mod choice;
mod experiment;
mod export;
#[cfg(feature = "experiments")]
mod fault;
mod host;
#[cfg(feature = "experiments")]
mod list;
mod look;
mod mcp;
mod member;
mod own_methods;
mod permissions;
mod plan;
mod report;
mod run;
#[cfg(feature = "experiments")]
mod scale;
mod standing;
#[cfg(feature = "experiments")]
mod study;
mod team;
mod tidy;
mod values;

#[cfg(feature = "experiments")]
pub use bench::*;
pub use choice::{CombinerArg, Format};
pub use experiment::ExperimentCommand;
pub use export::*;
#[cfg(feature = "experiments")]
pub use fault::{CampaignArgs, FaultArgs, FaultCommand, RankArgs, ReplayArgs, SimArgs, SuiteArgs};
pub use host::*;
pub use look::*;
pub use mcp::McpArgs;
pub use member::*;
pub use plan::*;
pub use report::ReportArgs;
pub use run::*;
#[cfg(feature = "experiments")]
pub use scale::*;
pub use standing::*;
#[cfg(feature = "experiments")]
pub use study::StudyArgs;

/// Plan and execute tasks with teams of robots, and recover when robots fail.
#[derive(Debug, Parser)]
#[command(name = "lamma", version, about, max_term_width = 100, subcommand_required = true)]
pub struct Cli {
    /// What to do.
    #[command(subcommand)]
    pub command: Command,

    /// Print more detail. -v adds each step of a run and informational logs, -vv debug logs, and -vvv trace logs.
    #[arg(short, long, global = true, action = clap::ArgAction::Count)]
    pub verbose: u8,

    /// What may be done with this host's secrets.
    #[command(flatten)]
    pub permissions: permissions::PermissionArgs,
}

/// The commands. Only the flags of the one asked for are built: a short `lamma plan` is mostly its start.
#[derive(Debug, Subcommand)]
#[command(defer = true)]
pub enum Command {
    /// Plan and execute a task with a team of robot processes.
    Run(RunArgs),
    /// Plan without executing: print the team's plan, its makespan and a lower bound.
    Solve(SolveArgs),
    /// Start or resume a standing team, which keeps running and accepts missions.
    Up(UpArgs),
    #[command(flatten)]
    Client(ClientCommand),
    /// Serve a world or a standing team to a language-model agent over the Model Context Protocol.
    Mcp(McpArgs),
    /// Solve one PDDL task and print the plan in the IPC format.
    Plan(PlanArgs),
    /// Validate a plan. Exits with 0 if it is valid; otherwise prints the failing step and exits with 1.
    Validate(ValidateArgs),
    #[command(flatten)]
    Experiment(ExperimentCommand),
    /// Write a self-contained HTML report of a run or an experiment.
    Report(ReportArgs),
    /// Remove the files that crashed runs have left behind.
    Clean(CleanArgs),
    /// Check this host: shared memory, resource limits, stale runs, clock, model endpoint.
    Doctor(DoctorArgs),
    /// Explain a diagnostic code, such as `pddl::unknown-predicate`.
    Explain {
        /// The diagnostic code to explain.
        code: String,
    },
    /// List scenes, robots or runs. Each line starts with the name.
    List(ListArgs),
    /// Describe a scene, a robot or a world.
    Show(ShowArgs),
    /// Monitor a run: each robot's state, current action, CPU and memory.
    Top(TopArgs),
    /// Print a run's events and process logs in time order.
    Logs(LogsArgs),
    /// Export a run to Perfetto, MCAP, Graphviz, AI2-THOR, BehaviorTree.CPP or MA-PDDL.
    Export(ExportArgs),
    /// Print a completion script for a shell.
    Completions {
        /// The shell to generate the script for.
        shell: clap_complete::Shell,
    },
    /// Write a run folder for a team that is started manually on several hosts.
    Prepare(PrepareArgs),
    /// Start the processes of a prepared run that belong to this host.
    Host(HostArgs),
    /// The bridge process between hosts (started by `lamma host`).
    #[command(hide = true)]
    Bridge(BridgeArgs),
    /// Generate starter files: a world (--world), TLS certificates (--secure) or prompts (--prompts).
    New(NewArgs),
    /// Start a Zenoh router for a team on several hosts.
    Router(RouterArgs),
    /// Run a robot process. `lamma run` does this for you; use --bus zenoh to start one manually.
    Robot(ChildArgs),
    /// Run the coordinator process, which prints the outcome if you start it manually with --bus zenoh.
    Coordinator(CoordinatorArgs),
    /// Run the simulator process. `lamma run` does this for you; use --bus zenoh to start it manually.
    Simulator(ChildArgs),
}

impl Command {
    /// Whether it is one process of a team, which its launcher watches over.
    pub(crate) fn is_member(&self) -> bool {
        matches!(
            self,
            Command::Robot(_)
                | Command::Coordinator(_)
                | Command::Simulator(_)
                | Command::Bridge(_)
                | Command::Experiment(ExperimentCommand::Rally(_))
        )
    }

    /// The `--world` on which it begins new work. `lamma up` is not among these, since it may also resume a team.
    pub(crate) fn world_of_new_work(&self) -> Option<&std::path::Path> {
        match self {
            Command::Run(run) | Command::Solve(SolveArgs { run }) => run.world.as_deref(),
            Command::Prepare(args) => args.run.world.as_deref(),
            Command::Mcp(args) => args.world.as_deref(),
            #[cfg(feature = "experiments")]
            Command::Experiment(ExperimentCommand::Fault(args)) => args.world.as_deref(),
            #[cfg(feature = "experiments")]
            Command::Experiment(ExperimentCommand::Scale(args)) => args.world.as_deref(),
            _ => None,
        }
    }

    /// Whether it joins or relays a run over TLS.
    #[cfg(feature = "zenoh")]
    pub(crate) fn uses_tls(&self) -> bool {
        match self {
            Command::Router(args) => args.identity.is_some(),
            Command::Bridge(args) => args.identity.is_some(),
            Command::Robot(child) | Command::Simulator(child) => child.network.identity.is_some(),
            Command::Coordinator(args) => args.child.network.identity.is_some(),
            _ => false,
        }
    }

    /// Whether the arguments ask for Zenoh as the transport.
    #[cfg(not(feature = "zenoh"))]
    pub(crate) fn is_over_a_network(&self) -> bool {
        match self {
            Command::Run(args) | Command::Solve(SolveArgs { run: args }) => {
                args.common.bus == Transport::Zenoh
            }
            Command::Up(args) => args.run.common.bus == Transport::Zenoh || args.listen.is_some(),
            #[cfg(feature = "experiments")]
            Command::Experiment(command) => command.is_over_a_network(),
            Command::Robot(child) | Command::Simulator(child) => child.bus == Transport::Zenoh,
            Command::Coordinator(args) => args.child.bus == Transport::Zenoh,
            _ => false,
        }
    }

    /// Whether the command has anything to log. The other commands start faster without a logger.
    pub(crate) fn logs(&self) -> bool {
        !matches!(
            self,
            Command::Plan(_)
                | Command::Validate(_)
                | Command::Explain { .. }
                | Command::List(_)
                | Command::Show(_)
                | Command::Top(_)
                | Command::Logs(_)
                | Command::Export(_)
                | Command::Completions { .. }
        )
    }
}

#[cfg(test)]
mod tests {
    use clap::{Command, CommandFactory};

    /// A command and all below it, with their names from the first word on.
    fn all<'c>(command: &'c Command, name: &str, found: &mut Vec<(String, &'c Command)>) {
        for sub in command.get_subcommands().filter(|sub| sub.get_name() != "help") {
            let name = format!("{name} {}", sub.get_name());
            found.push((name.clone(), sub));
            all(sub, &name, found);
        }
    }

    /// What of a help text speaks to those who have the source.
    fn inner(text: &str) -> Vec<&str> {
        let is_path = |word: &str| {
            let crate_path = word.split("::").count() > 1 && word.contains(|c: char| c.is_ascii_uppercase());
            let file = [".rs", ".md"].iter().any(|ending| word.ends_with(ending));
            let folder = ["domains/", "docs/", "deploy/", "coordinator/", "shared/", "tests/"];
            crate_path || file || folder.iter().any(|folder| word.starts_with(folder))
        };
        let words = text.split(|c: char| c.is_whitespace() || "()`,;".contains(c));
        words
            .map(|word| word.trim_end_matches(['.', ':']))
            .filter(|w| w.starts_with("[`") || is_path(w))
            .collect()
    }

    #[test]
    fn help_begins_with_what_a_command_does_and_is_for_users() {
        let mut cli = super::Cli::command();
        // Before the arguments are built, a command is called what the list of commands says of it.
        let said: Vec<String> = cli
            .get_subcommands()
            .map(|sub| sub.get_about().map(ToString::to_string).unwrap_or_default())
            .collect();
        cli.build();
        for (sub, said) in cli.get_subcommands().zip(said) {
            assert!(!said.is_empty(), "lamma {} does not say what it does", sub.get_name());
            let about = sub.get_long_about().or(sub.get_about()).map(ToString::to_string).unwrap_or_default();
            assert!(
                about.starts_with(&said),
                "lamma {} --help begins with {about:?}: clap takes it from the doc comment of the arguments' struct; make \
                 that a plain comment",
                sub.get_name()
            );
        }
        let mut found = vec![("lamma".to_string(), &cli)];
        all(&cli, "lamma", &mut found);
        assert!(found.len() > 15, "{}", found.len());
        for (name, command) in found {
            let text = command.clone().render_long_help().to_string();
            assert_eq!(inner(&text), Vec::<&str>::new(), "{name} --help");
        }
        assert_eq!(
            inner("see [`Command::Plan`], `run::spec`, domains/README.md."),
            ["Command::Plan", "domains/README.md"]
        );
        assert_eq!(
            inner("such as `pddl::unknown-predicate`, tcp/HOST:PORT, .lamma/runs/<id>"),
            Vec::<&str>::new()
        );
    }

    #[test]
    fn a_chat_model_is_meant_where_one_is_named() {
        use clap::Parser;
        let lm = |more: &[&str]| {
            let args = [&["lamma", "run", "x", "--scene", "6", "--team", "robot1"], more].concat();
            match super::Cli::try_parse_from(args).map(|cli| cli.command) {
                Ok(super::Command::Run(args)) => args.common.lm,
                other => panic!("{other:?}"),
            }
        };
        assert_eq!(lm(&[]), "offline");
        assert_eq!(lm(&["--lm-url", "http://127.0.0.1:1/v1"]), "openai");
        assert_eq!(lm(&["--lm-model", "tiny"]), "openai");
        assert_eq!(lm(&["--lm-model", "tiny", "--lm", "replay:x"]), "replay:x");
    }
}
