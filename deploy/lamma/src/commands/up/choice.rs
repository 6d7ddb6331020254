//! Which team `lamma up` means. A new team starts from the world's initial state, so only a new `--run-dir` starts one in
//! the place of a team that knows where real robots are.

use std::io::IsTerminal;
use std::path::Path;

use lamma_protocol::shell_word;
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::standing::{Likeness, TeamDir, has_real_robots_of, likeness, missions_left};
use lamma_team::text::plain;

/// The most open missions of a stopped team that a note names.
const NAMED: usize = 5;

/// The team to resume; `None` for a new one.
pub fn known_team(folder: Option<&Path>, asked: Option<&RunSpec>) -> Result<Option<TeamDir>, Failure> {
    let known = match (folder, asked) {
        (Some(folder), _) => TeamDir::at(folder),
        (None, None) => TeamDir::list("").pop(),
        (None, Some(spec)) => team_with_real_robots(spec)?.or_else(|| crashed_team(spec)),
    };
    let may_ask = folder.is_none() && std::io::stdin().is_terminal() && std::io::stderr().is_terminal();
    Ok(known.or_else(|| stopped_team(asked?, may_ask)))
}

fn is_of_world(team: &TeamDir, asked: &RunSpec) -> bool {
    matches!(likeness(team, asked), Ok(Likeness::Same | Likeness::SameWorld))
}

/// The team that has executors in this world. A command that may not mean it is refused.
fn team_with_real_robots(asked: &RunSpec) -> Result<Option<TeamDir>, Failure> {
    let mut teams = TeamDir::list("");
    teams.retain(|team| has_real_robots_of(team, asked));
    let is_in_service = |team: &TeamDir| team.is_up() || team.has_crashed();
    if teams.iter().any(is_in_service) {
        teams.retain(is_in_service);
    }
    match teams.as_slice() {
        [] => Ok(None),
        [only] if !asked.executors.is_empty() && is_of_world(only, asked) => Ok(Some(only.clone())),
        _ => {
            let mut text = String::from(
                "this world has a team with executors, and a new team would not know where its robots are: to start a \
                 new one all the same, pass a new folder as --run-dir; to resume, run",
            );
            for team in &teams {
                text += &format!("\n  lamma up --run-dir {}", shell_word(team.path().display()));
            }
            Err(Failure::bad_input(text))
        }
    }
}

/// The same command after a crash must not leave the accepted missions behind.
fn crashed_team(asked: &RunSpec) -> Option<TeamDir> {
    let is_same = |team: &TeamDir| likeness(team, asked).is_ok_and(|like| like == Likeness::Same);
    TeamDir::list("").into_iter().rfind(|team| team.has_crashed() && is_same(team))
}

/// Says that a team of the same world is down, if one is, and gives it if the user would rather resume it.
fn stopped_team(asked: &RunSpec, may_ask: bool) -> Option<TeamDir> {
    let stopped: Vec<TeamDir> =
        TeamDir::list("").into_iter().filter(|team| !team.is_up() && is_of_world(team, asked)).collect();
    for (index, team) in stopped.iter().enumerate() {
        let open = missions_left(team);
        if open.is_empty() && index + 1 < stopped.len() {
            continue;
        }
        let mut ids: Vec<String> =
            open.iter().take(NAMED).map(|mission| plain(&mission.submission.id)).collect();
        ids.extend((open.len() > NAMED).then(|| format!("and {} more", open.len() - NAMED)));
        let ids = if ids.is_empty() { "none".into() } else { ids.join(", ") };
        eprintln!(
            "note: there is a stopped team for this world (open missions: {ids}); to resume it, run `lamma \
             up --run-dir {}`",
            shell_word(team.path().display())
        );
    }
    let last = stopped.last()?;
    if may_ask {
        eprint!("Resume the team in {}? [Y/n] ", last.path().display());
        let mut answer = String::new();
        if std::io::stdin().read_line(&mut answer).is_ok() && !answer.trim().to_lowercase().starts_with('n') {
            return Some(last.clone());
        }
    }
    eprintln!(
        "note: the new team starts from the world's initial state, and does not know what the stopped team has done"
    );
    None
}
