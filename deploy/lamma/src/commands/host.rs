//! `lamma host NAME`: one host's part of a prepared run whose team is spread over several.

use lamma_bus::zenoh::Router;
use lamma_team::Transport;
use lamma_team::error::Failure;
use lamma_team::run::spec::{HUB, RunSpec};
use lamma_team::standing::TeamDir;
use lamma_team::team::processes::LISTEN_FILE;

use super::prepare::away;
use crate::cli::{HostArgs, UpArgs};

/// Puts the robots of `up --away` on their hosts.
pub fn place_robots(args: &UpArgs, mut spec: RunSpec) -> Result<RunSpec, Failure> {
    spec.away = away(&args.away, &spec)?;
    if !spec.away.is_empty() && (args.run.common.bus != Transport::Iceoryx2 || spec.workers.is_some()) {
        return Err(Failure::bad_input(
            "--away bridges the hosts' shared memory: leave --bus and --workers out",
        ));
    }
    Ok(spec)
}

/// Before a standing team with robots on other hosts starts: keeps where it listens, and says what to start there.
pub fn open_hub(team: &TeamDir, listen: Option<&str>) -> Result<(), Failure> {
    let (spec, file) = (RunSpec::read(team.path())?, team.path().join(LISTEN_FILE));
    let listen = match listen {
        None if spec.away.is_empty() => return Ok(()),
        Some(_) if spec.away.is_empty() => {
            return Err(Failure::bad_input("--listen is for a team that was started with --away"));
        }
        Some(listen) => listen.to_owned(),
        None => std::fs::read_to_string(&file)
            .map_err(|_| Failure::bad_input("this team has robots on other hosts: give --listen ENDPOINT"))?,
    };
    // The bridge could say this only in its log.
    drop(Router::open(std::slice::from_ref(&listen), &[], None, None).map_err(Failure::bad_input)?);
    std::fs::write(&file, &listen).map_err(|e| Failure::io("write", &file, &e))?;
    let connect = listen.replace("0.0.0.0", "HUB").replace("[::]", "HUB");
    eprintln!("copy {} to each other host, and start there:", team.path().display());
    for name in spec.away.keys() {
        eprintln!("  lamma host {name} --connect {connect} --run-dir COPY");
    }
    Ok(())
}

/// Starts this host's processes and sees them to their end. The hub's prints the outcome.
pub fn host(args: &HostArgs) -> Result<u8, Failure> {
    let spec = RunSpec::read(&args.run_dir)?;
    let known = spec.away.keys().map(String::as_str).chain([HUB]);
    if !known.clone().any(|name| name == args.name) {
        let known: Vec<&str> = known.collect();
        let text = format!("this run has no host {:?}: it has {}", args.name, known.join(", "));
        return Err(Failure::bad_input(text));
    }
    match args.name == HUB {
        true if TeamDir::at(&args.run_dir).is_some() => {
            Err(Failure::bad_input("the hub of a standing team is started by `lamma up --run-dir`"))
        }
        true => spread::hub(args, &spec),
        false => spread::other(args, &spec),
    }
}

mod spread {
    use std::sync::Arc;
    use std::sync::mpsc::RecvTimeoutError;
    use std::time::Duration;

    use lamma_bus::iceoryx::Run;

    use super::{Failure, HostArgs};
    use crate::commands::by_hand::see_through;
    use lamma_team::Transport;
    use lamma_team::exit;
    use lamma_team::run::spec::RunSpec;
    use lamma_team::standing::TeamDir;
    use lamma_team::team::comeback::Comebacks;
    use lamma_team::team::host::Host;
    use lamma_team::team::join::Place;
    use lamma_team::team::processes::{ProcessHost, member};
    use lamma_team::team::supervise::{Ending, Event, Grace, Supervisor};

    /// Starts of a bridge that fails again and again.
    const TRIES: u32 = 5;
    /// How often the host looks for robots that are due to be restarted.
    const PULSE: Duration = Duration::from_millis(200);

    /// The coordinator's, the simulator's and the supervisor's host.
    pub fn hub(args: &HostArgs, spec: &Arc<RunSpec>) -> Result<u8, Failure> {
        let listen =
            args.listen.as_ref().ok_or_else(|| Failure::bad_input("the hub needs --listen ENDPOINT"))?;
        let bridge = vec!["--listen".into(), listen.into()];
        let start = || -> Result<Box<dyn Host>, Failure> {
            Ok(Box::new(ProcessHost::start_hub(spec, &args.run_dir, bridge)?))
        };
        see_through(start, spec, Transport::Iceoryx2, &args.run_dir, args.format)
    }

    /// A host of robots. Ends when they have.
    pub fn other(args: &HostArgs, spec: &Arc<RunSpec>) -> Result<u8, Failure> {
        let connect =
            args.connect.as_ref().ok_or_else(|| Failure::bad_input("--connect ENDPOINT is missing"))?;
        std::fs::create_dir_all(args.run_dir.join("logs"))
            .map_err(|e| Failure::io("create", &args.run_dir.join("logs"), &e))?;
        lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
        let run = Run::create(Place::of(spec).agents).map_err(Failure::fault)?;
        let (supervisor, events) = Supervisor::start(None).map_err(Failure::fault)?;
        let join = vec!["--scope".into(), run.scope().to_string().into()];
        let place =
            [join.clone(), vec!["--host".into(), (&args.name).into(), "--connect".into(), connect.into()]];
        let bridge = member("bridge", "bridge", &args.run_dir, place.concat(), None);
        supervisor.spawn(bridge.clone()).map_err(Failure::fault)?;
        let standing = TeamDir::at(&args.run_dir).is_some();
        let back = spec.back_ms.filter(|_| standing).map(Duration::from_millis);
        let mut comebacks = Comebacks::default();
        comebacks.standing = standing;
        let mut living = 0;
        for (agent, name) in spec.agents() {
            if spec.away.get(&args.name).is_some_and(|here| here.contains(&agent.0)) {
                let robot = member("robot", name, &args.run_dir, join.clone(), Some(agent));
                let pid = supervisor.spawn(robot.clone()).map_err(Failure::fault)?;
                comebacks.started(robot, pid, back);
                living += 1;
            }
        }
        let mut tries = 0;
        while living > 0 {
            for due in comebacks.due() {
                supervisor.spawn(due.spec).map_err(Failure::fault)?;
            }
            let event = match events.recv_timeout(PULSE) {
                Err(RecvTimeoutError::Timeout) => continue,
                received => received.map_err(Failure::fault)?,
            };
            match event {
                Event::Interrupted { .. } => break,
                Event::Ended { name, how, .. } if name == "bridge" => {
                    run.bury_the_dead();
                    // A standing team's hub may be away for any time.
                    tries += u32::from(!standing);
                    // One that ends in order has heard that the run is over.
                    if how != Ending::Exited(0) && tries < TRIES {
                        tracing::warn!("the bridge {how}: restarting it");
                        std::thread::sleep(PULSE);
                        supervisor.spawn(bridge.clone()).map_err(Failure::fault)?;
                    } else if how != Ending::Exited(0) {
                        return Err(Failure::fault(format!("the bridge {how} repeatedly; see its log")));
                    } else if standing {
                        break;
                    }
                }
                Event::Ended { name, how, .. } => {
                    run.bury_the_dead();
                    if how != Ending::Exited(0) {
                        tracing::warn!("{name} {how}");
                        if comebacks.ended(&name, how) {
                            continue;
                        }
                    }
                    living -= 1;
                }
            }
        }
        supervisor.end(Grace::default());
        run.end().map_err(Failure::fault)?;
        Ok(exit::SUCCESS)
    }
}
