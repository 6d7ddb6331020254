//! `lamma new`: files to begin with.

use std::path::Path;

use lamma_protocol::{counted, shell_word};
use lamma_site::{Generated, generate};
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_world::{DEFAULT_ROBOTS, Shipped};

use crate::cli::{Example, NewArgs};
use crate::out::say;

/// Writes what is asked for.
pub fn new(args: &NewArgs) -> Result<u8, Failure> {
    if let Some(folder) = args.world.as_ref().filter(|_| args.phrases) {
        return super::phrases::draft(args, folder);
    }
    if let Some((file, folder)) = args.describe.as_ref().zip(args.world.as_ref()) {
        return super::describe::draft(args, file, folder);
    }
    if let Some(folder) = &args.world {
        let (what, at) = (world(args, folder)?, shell_word(folder.display()));
        say(format_args!(
            "created {what} in {at}. Try:\n  lamma show --world {at}\n  lamma run --world {at}"
        ));
        return Ok(exit::SUCCESS);
    }
    match &args.prompts {
        Some(folder) => prompts(folder),
        None => identities(args),
    }
}

/// Writes an example, the world of a site file or a world on a map, and says what it is.
fn world(args: &NewArgs, folder: &Path) -> Result<String, Failure> {
    if let Some(file) = &args.site {
        return Ok(describe(&generate(file, folder)?));
    }
    match &args.map {
        #[cfg(feature = "layouts")]
        Some(file) => super::layout::world_on_map(args, file, folder),
        #[cfg(not(feature = "layouts"))]
        Some(_) => Err(crate::features::missing("layouts")),
        None => example(args, folder),
    }
}

fn example(args: &NewArgs, folder: &Path) -> Result<String, Failure> {
    let has_size = args.robots.is_some() || args.goals.is_some();
    let named = folder.file_name().and_then(|name| name.to_str()?.parse().ok());
    let shipped = match (args.example, named) {
        (Some(Example::Site(site)), _) if has_size => {
            return Err(Failure::bad_input(format!(
                "the {} example has a fixed size: omit --robots and --goals, and edit its site.toml instead",
                site.name
            )));
        }
        (Some(Example::Site(site)), _) | (None, Some(Example::Site(site))) if !has_size => {
            return Ok(format!("site.toml and {}", describe(&site.generate(folder)?)));
        }
        (Some(Example::Sized(shipped)), _) | (None, Some(Example::Sized(shipped))) => shipped,
        _ => Shipped::Warehouse,
    };
    let robots = args.robots.unwrap_or(DEFAULT_ROBOTS);
    shipped.write(folder, robots, args.goals.unwrap_or(robots), args.seed)?;
    Ok(format!("the {shipped} world"))
}

/// Prints the notes on a site's world, and says what it contains.
fn describe(world: &Generated) -> String {
    super::describe::print_notes(world);
    let (places, robots) = (counted(world.places, "place"), counted(world.robots, "robot"));
    format!("a world with {places}, {robots} and {}", counted(world.jobs, "job"))
}

/// The questions that a chat model is asked, each in a file.
fn prompts(folder: &Path) -> Result<u8, Failure> {
    std::fs::create_dir_all(folder).map_err(|e| Failure::io("create", folder, &e))?;
    for (name, text) in lamma_lm::Prompts::files() {
        let path = folder.join(name);
        if path.exists() {
            let path = path.display();
            return Err(Failure::bad_input(format!(
                "{path} already exists: choose another folder, or remove the file"
            )));
        }
        std::fs::write(&path, text).map_err(|e| Failure::io("write", &path, &e))?;
    }
    let at = shell_word(folder.display());
    say(format_args!(
        "wrote the prompt templates to {at}: edit them, update each template's version, then run with \
         --lm-prompts {at}"
    ));
    Ok(exit::SUCCESS)
}

#[cfg(not(feature = "zenoh"))]
fn identities(_: &NewArgs) -> Result<u8, Failure> {
    Err(crate::features::missing("zenoh"))
}

/// The identities of a team on several hosts.
#[cfg(feature = "zenoh")]
fn identities(args: &NewArgs) -> Result<u8, Failure> {
    let folder = args.secure.as_deref().ok_or_else(|| {
        Failure::bad_input("specify what to generate: --world DIR, --secure DIR or --prompts DIR")
    })?;
    let order = lamma_team::secure::Order { agents: args.agents, hosts: args.host.clone(), days: args.days };
    lamma_team::secure::write(folder, &order)?;
    let at = shell_word(folder.display());
    say(format_args!(
        "created {} identities in {at}: ca.pem, NAME.pem and NAME-key.pem, rules.json5",
        args.agents + 4
    ));
    say(format_args!("  lamma router --listen tls/0.0.0.0:7447 --identity {at}"));
    say(format_args!("  lamma robot --bus zenoh --connect tls/{}:7447 --identity {at} …", args.host[0]));
    say("copy only ca.pem and the robot's own two files to each robot's host, and keep ca-key.pem offline");
    Ok(exit::SUCCESS)
}
