//! `lamma router`: what the processes of a run on several hosts meet at.

use lamma_team::error::Failure;

use crate::cli::RouterArgs;

/// Relays until a signal ends it.
pub fn router(args: &RouterArgs) -> Result<u8, Failure> {
    use crate::out::say;
    use lamma_bus::zenoh::{Identity, Router};
    use lamma_team::secure::exposure;
    use lamma_team::team::supervise::{Grace, Supervisor};

    for endpoint in args.listen.iter().chain(&args.connect) {
        exposure::check(endpoint, args.identity.is_some())?;
    }
    lamma_bus::process::raise_open_files_limit().map_err(Failure::fault)?;
    let identity = args.identity.clone().map(|folder| Identity { folder, name: "router".into() });
    let rules = match (&args.rules, &args.identity) {
        (Some(rules), _) => Some(rules.clone()),
        (None, Some(folder)) => Some(folder.join("rules.json5")),
        (None, None) => None,
    };
    let router = Router::open(&args.listen, &args.connect, identity.as_ref(), rules.as_deref());
    let router = router.map_err(Failure::bad_input)?;
    say(format_args!("the router is listening on {}", router.endpoints().join(", ")));
    // It has no children; what it hears of is Ctrl-C and its like.
    let (supervisor, events) = Supervisor::start(None).map_err(Failure::fault)?;
    let _ = events.recv();
    supervisor.end(Grace::NONE);
    drop(router);
    Ok(lamma_team::exit::SUCCESS)
}
