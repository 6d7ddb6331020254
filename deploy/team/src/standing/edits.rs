//! Edits of the world's files between `down` and `up`: applied to the team's state, or refused with their line.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::Path;

use lamma_bus::iceoryx::{Space, address_space_limit, spare_by_address_space, team_by_open_files};
use lamma_bus::process::raise_open_files_limit;
use lamma_pddl::Name;
use lamma_pddl::multi_agent::{TeamAgent, TeamTask};
use lamma_protocol::is_channel;
use lamma_protocol::message::AddedRobot;
use lamma_simulator::{Arbiter, EditError, apply_edits, slots};

use super::folder::{TeamDir, replace_file, write_spec};
use super::robots::write_roster;
use super::rules::Restatement;
use super::stored::is_usable;
use crate::Transport;
use crate::error::Failure;
use crate::run::spec::stored_world::{self, Contents, origin};
use crate::run::spec::{RunSpec, domain_file};
use crate::run::world::{PddlFiles, World, WorldSource};
use crate::team::journals::Kept;
use crate::team::machines::task_world;
use crate::team::options::{with_wall_clock, world_options};
use crate::team::roster::{self, Roster};

/// For more robots' domains than this, waiting once for the whole file system is quicker than waiting for each file.
const MOST_SYNCED_SINGLY: usize = 256;

/// How many added robots a team may have at once.
const MAX_ADDED_ROBOTS: u16 = 1_000;

/// The robots that the bus of this team has room for: fewer where the host lacks shared memory, open files or address
/// space.
fn robot_slots(spec: &RunSpec, bus: Transport) -> Option<u16> {
    let declared = u16::try_from(roster::declared(spec).len()).unwrap_or(u16::MAX);
    let by_files = raise_open_files_limit().map_or(u16::MAX, team_by_open_files);
    let by_memory = Space::now().map_or(u16::MAX, Space::largest_team);
    let seats = declared.div_ceil(spec.per_seat());
    // A seat of several robots needs twice the open files.
    let by_files = by_files.saturating_sub(if spec.per_seat() > 1 { seats } else { 0 });
    let room = by_files.min(by_memory).saturating_sub(seats);
    let mut room = room.min(MAX_ADDED_ROBOTS);
    if let (Some(limit), Transport::Iceoryx2) = (address_space_limit(), bus) {
        let bridged = spec.away.values().map(Vec::len).sum::<usize>() as u16;
        room = spare_by_address_space(limit, declared, spec.per_seat(), bridged, room);
    }
    Some(declared.saturating_add(room).max(spec.team_size()))
}

/// Brings the team's copy of its world up to date, and its state with it. `spec` names the user's files. With
/// `repaired` the state is rewritten even if they are unchanged. Gives what the user should know.
pub(super) fn adopt_world(
    team: &TeamDir,
    mut spec: RunSpec,
    repaired: bool,
) -> Result<Option<String>, Failure> {
    let WorldSource::Pddl(files) = spec.source.clone() else { return Ok(None) };
    let folder = team.path();
    let bus = team.manifest()?.transport();
    let unwritable = |error| Failure::io("write", &folder.join(stored_world::FOLDER), &error);
    stored_world::recover(folder).map_err(unwritable)?;
    let before = RunSpec::read(folder)?;
    let stored = match &before.source {
        WorldSource::Pddl(copy) if folder.join(stored_world::FOLDER).is_dir() => {
            Some(stored_world::read(copy).map_err(|error| Failure::io("read", origin(copy), &error))?)
        }
        _ => None,
    };
    let place = origin(&files).display();
    let has_run = folder.join("missions").exists();
    let (contents, note) = match &stored {
        Some(stored) if !origin(&files).exists() => {
            let note = format!(
                "{place} no longer exists, so the team will use its own \
                 copy; pass --world to set the new location"
            );
            (stored.clone(), Some(note))
        }
        _ => {
            // Mistakes in the files are reported with the user's paths.
            spec.world()?;
            let contents =
                stored_world::read(&files).map_err(|error| Failure::unreadable(origin(&files), &error))?;
            let contents = lamma_site::for_service(contents);
            let note = match &stored {
                Some(stored) => (*stored != contents).then(|| format!("the edits in {place} were applied")),
                None => has_run.then(|| {
                    format!(
                        "lamma assumes that the files in {place} have not been edited so far; any future edits \
                         will be applied"
                    )
                }),
            };
            (contents, note)
        }
    };
    let present = roster::read(folder).unwrap_or_else(|| roster::declared(&spec));
    let is_whole = !repaired && present.values().all(|robot| is_usable(&domain_file(folder, robot)));
    if stored.as_ref() == Some(&contents) && spec.options.robot_slots == robot_slots(&spec, bus) && is_whole {
        return Ok(note);
    }

    let staged = stored_world::stage(folder, &contents).map_err(unwritable)?;
    let mut kept = Kept::open(&spec, folder, "simulator")?;
    let mut old = None;
    if has_run || !kept.records.is_empty() {
        // A team that has kept no copy of its world has not followed the wall clock either.
        let new = arbiter(&before, stored.is_some())?;
        let initial = new.state().clone();
        let replayed = new.replay(kept.lines()).map_err(|error| {
            Failure::bad_input(format!(
                "{error}; restore {place} to the state it was in when the team last \
                 ran, then resume the team once"
            ))
        })?;
        spec = spec.with_robots(used_slots(&replayed, &reading_from(&spec, &staged))?);
        old = Some((replayed, initial));
    }
    let task = team_task(&reading_from(&spec, &staged))?;
    spec = spec.with_robots((0..).zip(task.agents.iter().map(|agent| agent.name.to_string())));
    spec.options.robot_slots = robot_slots(&spec, bus);
    let mut robots: BTreeMap<u16, TeamAgent> = (0..).zip(task.agents.clone()).collect();
    let mut snapshot = None;
    if let Some((old, initial)) = old {
        let files_now = reading_from(&spec, &staged);
        let restatement = Restatement::new(&*team_task(&before)?, &task, files_now.source.user_world()?);
        let new = arbiter(&files_now, true)?;
        let edited = apply_edits(&old, &initial, new, |rules, world| restatement.apply(rules, world));
        let edited = edited.map_err(|error| refusal(&error, &files, &contents, folder))?;
        for AddedRobot { agent, name, skills } in &edited.added_robots {
            robots.insert(
                agent.0,
                TeamAgent { name: Name::new(name), actions: skills.iter().map(Name::new).collect() },
            );
        }
        kept.journal.append([edited.before]).map_err(Failure::fault)?;
        snapshot = Some(edited.record);
    }
    robots.retain(|_, robot| !robot.name.as_str().is_empty() && !is_channel(robot.name.as_str()));
    // In this order, a crash at any point leaves a team from which the same edits lead to the same state.
    write_spec(folder, &spec)?;
    kept.journal.append(snapshot).map_err(Failure::fault)?;
    write_domains(folder, &task, &robots)?;
    // The coordinator takes out those that are removed.
    write_roster(folder, &robots.iter().map(|(slot, robot)| (*slot, robot.name.to_string())).collect())?;
    stored_world::commit(folder).map_err(unwritable)?;
    Ok(note)
}

/// Writes the robots' domains, and waits until they are on the disk.
fn write_domains(folder: &Path, task: &TeamTask, robots: &BTreeMap<u16, TeamAgent>) -> Result<(), Failure> {
    let mut files =
        robots.values().map(|it| (domain_file(folder, it.name.as_str()), task.domain_of(it).to_string()));
    if robots.len() <= MOST_SYNCED_SINGLY {
        return files.try_for_each(|(path, text)| replace_file(&path, text.as_bytes()));
    }
    for (path, text) in files.filter(|(path, text)| !fs::read(path).is_ok_and(|old| old == text.as_bytes())) {
        let new = path.with_extension("new");
        fs::write(&new, text)
            .and_then(|()| fs::rename(&new, &path))
            .map_err(|e| Failure::io("write", &path, &e))?;
    }
    File::open(folder)
        .and_then(|it| Ok(rustix::fs::syncfs(it)?))
        .map_err(|e| Failure::io("write", folder, &e))
}

/// The slots that added robots have used, which newly declared robots must not get. One keeps a name only if the edited
/// files declare its robot.
fn used_slots(old: &Arbiter, edited: &RunSpec) -> Result<Roster, Failure> {
    let (owned, task) = (roster::declared(edited), team_task(edited)?);
    let name_in_files = |name: &Name| {
        let declared = task.agents.iter().find(|agent| agent.name == *name);
        declared.map(|agent| agent.name.to_string()).unwrap_or_default()
    };
    let used = (0..).zip(slots(old)).filter(|(slot, _)| !owned.contains_key(slot));
    Ok(used.map(|(slot, name)| (slot, name_in_files(&name))).collect())
}

fn reading_from(spec: &RunSpec, copy: &Path) -> RunSpec {
    let mut spec = spec.clone();
    if let WorldSource::Pddl(files) = &mut spec.source {
        stored_world::point_to(files, copy);
    }
    spec
}

fn team_task(spec: &RunSpec) -> Result<Box<TeamTask>, Failure> {
    match spec.world()? {
        World::Team(task) => Ok(task),
        World::Household(_) => Err(Failure::fault("expected a PDDL task, but found a household scene")),
    }
}

pub(super) fn arbiter(spec: &RunSpec, wall_clock: bool) -> Result<Arbiter, Failure> {
    let task = team_task(spec)?;
    let config = task_world(spec, &task)?;
    let mut options = world_options(spec, &World::Team(task), true)?;
    if wall_clock {
        options = with_wall_clock(options, spec)?;
    }
    Arbiter::with_options(config, options).map_err(Failure::bad_input)
}

fn refusal(error: &EditError, files: &PddlFiles, contents: &Contents, folder: &Path) -> Failure {
    let place = match &error.subject {
        Some(subject) => {
            let problem =
                contents.iter().find(|(name, _)| name.as_os_str().eq_ignore_ascii_case("problem.pddl"));
            let line = problem.and_then(|(_, bytes)| line_of(subject, &String::from_utf8_lossy(bytes)));
            format!("{}{}", files.problem.display(), line.map(|line| format!(":{line}")).unwrap_or_default())
        }
        None => origin(files).display().to_string(),
    };
    let copy = folder.join(stored_world::FOLDER);
    Failure::bad_input(format!(
        "{place}: this edit cannot be applied: {error}. Undo it (the team's copy of the files is in {}), or start a new team",
        copy.display()
    ))
}

/// The first line with these words and parentheses, whatever their case and spacing.
fn line_of(subject: &str, text: &str) -> Option<usize> {
    let spaced = |text: &str| {
        let text = text.to_lowercase().replace('(', " ( ").replace(')', " ) ");
        format!(" {} ", text.split_whitespace().collect::<Vec<_>>().join(" "))
    };
    let wanted = spaced(subject);
    let mut code = text.lines().map(|line| line.split(';').next().unwrap_or_default());
    code.position(|line| spaced(line).contains(&wanted)).map(|index| index + 1)
}
