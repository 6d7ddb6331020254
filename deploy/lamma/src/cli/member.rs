//! Arguments of a run's single processes (`lamma robot`, `coordinator`, `simulator`), of the commands that spread a run
//! over several hosts (`prepare`, `host`, `bridge`, `router`), and of `lamma new`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args;
use lamma_team::Transport;
use lamma_team::team::join::{Member, Network};

use super::choice::{Format, seconds};
use super::run::RunArgs;
use super::values;

// How a process finds its run.
#[derive(Debug, Args)]
pub struct ChildArgs {
    /// Run folder.
    #[arg(long)]
    pub run_dir: PathBuf,
    /// Transport between the processes: iceoryx2 on one host, or zenoh between hosts.
    #[arg(long, value_parser = values::transport(), default_value = "iceoryx2")]
    pub bus: Transport,
    /// The run's shared-memory scope for iceoryx2. The launcher sets this option.
    #[arg(long, required_if_eq("bus", "iceoryx2"))]
    pub scope: Option<lamma_bus::iceoryx::Scope>,
    /// Where to join, for zenoh.
    #[command(flatten)]
    pub network: NetworkArgs,
    /// Exit when the launcher exits. The launcher sets this option.
    #[arg(long, hide = true)]
    pub launched: bool,
    /// How many times the launcher has started this process [default: derived from the clock].
    #[arg(long, hide = true)]
    pub incarnation: Option<u32>,
    /// The name of a robot that was added to a standing team.
    #[arg(long, hide = true)]
    pub name: Option<String>,
    /// The robot's index in the team, starting at 0.
    #[arg(long, default_value_t = 0)]
    pub agent: u16,
}

impl ChildArgs {
    pub fn member(&self) -> Member {
        let NetworkArgs { connect, run_id, identity, identity_name, connect_limit } = self.network.clone();
        let connect_limit = Duration::from_secs_f64(connect_limit);
        Member {
            run_dir: self.run_dir.clone(),
            bus: self.bus,
            scope: self.scope.clone(),
            network: Network { connect, run_id, identity, identity_name, connect_limit },
            agent: self.agent,
        }
    }
}

// Where to join a run over a network.
#[derive(Clone, Debug, Args)]
pub struct NetworkArgs {
    /// Zenoh endpoint of the router: tls/HOST:PORT, tcp/127.0.0.1:PORT, unixsock-stream/PATH.
    #[arg(long, value_name = "ENDPOINT", required_if_eq("bus", "zenoh"))]
    pub connect: Option<String>,
    /// The name of the run on the network [default: the id in the run's folder].
    #[arg(long, value_name = "ID")]
    pub run_id: Option<String>,
    /// Folder of TLS certificates and keys from `lamma new --secure`.
    #[arg(long, value_name = "DIR")]
    pub identity: Option<PathBuf>,
    /// Name of the certificate in the identity folder [default: the name of the process, such as robot-0].
    #[arg(long, value_name = "NAME", requires = "identity")]
    pub identity_name: Option<String>,
    /// Timeout for connecting to the router, in seconds.
    #[arg(long, default_value_t = 30.0, value_parser = seconds)]
    pub connect_limit: f64,
}

// The arguments of `lamma coordinator`.
#[derive(Debug, Args)]
pub struct CoordinatorArgs {
    /// As every process.
    #[command(flatten)]
    pub child: ChildArgs,
    /// Output format of the result, when started manually.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
    /// Liveness timeout in seconds, when started manually: a robot that is absent this long is marked lost.
    #[arg(long, default_value_t = 15.0, value_parser = seconds)]
    pub lost_after: f64,
}

// The arguments of `lamma prepare`.
#[derive(Debug, Args)]
pub struct PrepareArgs {
    /// As for a run.
    #[command(flatten)]
    pub run: RunArgs,
    /// Assign robots to another host, as HOST=ROBOT+ROBOT, where `lamma host` starts them; may be repeated.
    #[arg(long, value_name = "HOST=ROBOTS")]
    pub away: Vec<String>,
}

// The arguments of `lamma host`.
#[derive(Debug, Args)]
pub struct HostArgs {
    /// This host's name: `hub`, or a name given to `--away` of `lamma prepare` or `lamma up`.
    pub name: String,
    /// Run folder.
    #[arg(long)]
    pub run_dir: PathBuf,
    /// On the hub: the endpoint to listen on, such as tls/0.0.0.0:7447.
    #[arg(long, value_name = "ENDPOINT")]
    pub listen: Option<String>,
    /// On other hosts: the hub's endpoint, such as tls/HUB:7447.
    #[arg(long, value_name = "ENDPOINT", conflicts_with = "listen")]
    pub connect: Option<String>,
    /// Folder of TLS certificates and keys from `lamma new --secure`, for a tls/ endpoint.
    #[arg(long, value_name = "DIR")]
    pub identity: Option<PathBuf>,
    /// Output format of the result, on the hub.
    #[arg(long, value_enum, default_value = "text")]
    pub format: Format,
}

// The arguments of `lamma bridge`.
#[derive(Debug, Args)]
pub struct BridgeArgs {
    /// Run folder.
    #[arg(long)]
    pub run_dir: PathBuf,
    /// This host's shared memory.
    #[arg(long)]
    pub scope: lamma_bus::iceoryx::Scope,
    /// This host's name.
    #[arg(long)]
    pub host: String,
    /// Endpoint to listen on.
    #[arg(long)]
    pub listen: Option<String>,
    /// Endpoint to connect to.
    #[arg(long)]
    pub connect: Option<String>,
    /// Folder of TLS certificates and keys.
    #[arg(long)]
    pub identity: Option<PathBuf>,
    /// Started by a launcher.
    #[arg(long, hide = true)]
    pub launched: bool,
    /// Which start of the process it is.
    #[arg(long, hide = true)]
    pub incarnation: Option<u32>,
}

// The arguments of `lamma new`.
#[derive(Debug, Args)]
pub struct NewArgs {
    /// Write an example world to this folder. You can then edit it and run it with --world.
    #[arg(long, value_name = "DIR", conflicts_with_all = ["secure", "prompts", "agents"])]
    pub world: Option<PathBuf>,
    /// Example to write: warehouse, hospital, assembly, traffic, solar or rescue [default: the example with the same name as
    /// the folder, or warehouse].
    #[arg(long, value_name = "NAME", requires = "world")]
    pub example: Option<Example>,
    /// Generate the world from this site file, which lists places, robots and jobs in TOML or JSON. The `solar` example
    /// includes such a file.
    #[arg(long, value_name = "FILE", requires = "world")]
    #[arg(conflicts_with_all = ["example", "map", "phrases", "robots", "goals", "seed"])]
    pub site: Option<PathBuf>,
    /// Ask a chat model to turn the description in this text file into DIR/site.toml and its world, for you to review.
    #[arg(long, value_name = "FILE", group = "drafting", requires = "world")]
    #[arg(conflicts_with_all = ["example", "map", "site", "robots", "goals"])]
    pub describe: Option<PathBuf>,
    /// Generate a delivery world from this map instead of an example. Supported formats: LIF (.json), openTCS model
    /// (.xml), Open-RMF building or nav graph (.yaml), Nav2 route graph (.geojson) and Moving AI grid (.map). A map can
    /// have up to 125,000 places.
    #[arg(long, value_name = "FILE", requires = "world", conflicts_with = "example")]
    pub map: Option<PathBuf>,
    /// Keep only the largest connected part of a disconnected map.
    #[arg(long, requires = "map")]
    pub largest_part: bool,
    /// Model the layout's doors and lifts as actions without a robot, which the `--equipment` program executes.
    #[arg(long, requires = "map")]
    pub controlled: bool,
    /// Robot diameter in metres. Places and lanes that are closer together than this cannot be used at the same time
    /// [default: the size of the layout's vehicles, or 1].
    #[arg(long, value_name = "METRES", requires = "map", value_parser = robot_size)]
    pub robot_size: Option<f64>,
    /// Fleet to import as a robot type with its own lanes: a LIF vehicle type, an Open-RMF graph index, or `all`; may
    /// be repeated [default: the fleet with the most lanes].
    #[arg(long, value_name = "NAME", requires = "map")]
    pub fleet: Vec<String>,
    /// Ask a chat model to draft the [names] and [phrases] tables for an existing world, and print them. No files are
    /// written.
    #[arg(long, group = "drafting", requires = "world", conflicts_with_all = ["example", "map", "robots", "goals"])]
    pub phrases: bool,
    /// With --describe or --phrases: openai (any chat-completions server), record:FILE or replay:FILE.
    #[arg(long, default_value = "openai", requires = "drafting")]
    pub lm: String,
    /// With --describe or --phrases: base URL of the chat-completions endpoint [env: OPENAI_BASE_URL].
    #[arg(long, requires = "drafting")]
    pub lm_url: Option<String>,
    /// With --describe or --phrases: name of the chat model [env: LAMMA_LM_MODEL].
    #[arg(long, requires = "drafting")]
    pub lm_model: Option<String>,
    /// With --describe or --phrases: JSON object whose fields are added to each chat request, such as '{"enable_thinking": false}'.
    #[arg(long, value_name = "JSON", value_parser = values::ExtraFields, requires = "drafting")]
    pub lm_extra: Option<lamma_lm::Extra>,
    /// Number of robots in the world [default: 4; for a site layout, the number of its vehicles, or else up to 4].
    #[arg(long, value_name = "N", requires = "world")]
    pub robots: Option<usize>,
    /// Number of goals in the world [default: one per robot].
    #[arg(long, value_name = "N", requires = "world")]
    pub goals: Option<usize>,
    /// Random seed for positions in the world.
    #[arg(long, default_value_t = 0, requires = "world")]
    pub seed: u64,
    /// Write a certificate authority, a certificate per process and access rules to this folder.
    #[arg(long, value_name = "DIR", required_unless_present_any = ["prompts", "world"])]
    pub secure: Option<PathBuf>,
    /// Write the prompt templates to this folder. You can then edit them and pass the folder to --lm-prompts.
    #[arg(long, value_name = "DIR", conflicts_with = "secure")]
    pub prompts: Option<PathBuf>,
    /// With --secure: number of robots to issue certificates for.
    #[arg(long, default_value_t = 8, value_parser = clap::value_parser!(u16).range(1..=4096))]
    pub agents: u16,
    /// With --secure: the router's host names and addresses, separated by commas.
    #[arg(long, value_name = "NAME", value_delimiter = ',', default_value = "localhost,127.0.0.1")]
    pub host: Vec<String>,
    /// Validity of the certificates, in days.
    #[arg(long, default_value_t = 365, value_parser = clap::value_parser!(u16).range(1..=3650))]
    pub days: u16,
}

/// An example of `lamma new`.
#[derive(Clone, Copy, Debug)]
pub enum Example {
    /// A world that is generated at any size.
    Sized(lamma_world::Shipped),
    /// A site file with its world.
    Site(lamma_site::SiteExample),
}

impl std::str::FromStr for Example {
    type Err = &'static str;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        if let Some(site) = lamma_site::SiteExample::named(name) {
            return Ok(Example::Site(site));
        }
        let unknown =
            "no such example: the examples are warehouse, hospital, assembly, traffic, solar and rescue";
        name.parse().map(Example::Sized).map_err(|_| unknown)
    }
}

fn robot_size(text: &str) -> Result<f64, &'static str> {
    let size = text.trim().parse().ok().filter(|size| (0.01..=100.0).contains(size));
    size.ok_or("expected a diameter from 0.01 to 100 metres, such as 0.8")
}

// The arguments of `lamma router`.
#[derive(Debug, Args)]
pub struct RouterArgs {
    /// Endpoints to listen on, separated by commas: tls/0.0.0.0:7447, tcp/127.0.0.1:7447, unixsock-stream/PATH.
    #[arg(long, value_name = "ENDPOINT", value_delimiter = ',', required = true)]
    pub listen: Vec<String>,
    /// Endpoints of other routers to connect to.
    #[arg(long, value_name = "ENDPOINT", value_delimiter = ',')]
    pub connect: Vec<String>,
    /// Folder of TLS certificates and keys from `lamma new --secure`.
    #[arg(long, value_name = "DIR")]
    pub identity: Option<PathBuf>,
    /// Access rules in Zenoh's `access_control` format [default: `rules.json5` in the identity folder].
    #[arg(long, value_name = "FILE")]
    pub rules: Option<PathBuf>,
}
