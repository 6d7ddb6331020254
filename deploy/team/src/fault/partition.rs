//! `--fault-bus`: the names in it are those of the team.
//!
//! The bus itself knows robots by their places, from 0: `partition=robot-1@2s+5s` cuts off the second. That spelling
//! still works, with a warning where it is not what one would think.

use lamma_bus::faulty::Plan;
use lamma_domains::nearest;

/// A part with a name, and what is left and right of that.
fn named(part: &str) -> Option<(&str, &str)> {
    part.trim().strip_prefix("partition=")?.split_once('@')
}

/// Checks everything but the names: those are known when the team is.
pub fn checked_bus(text: &str) -> Result<String, String> {
    let plain = text.split(',').map(|part| match named(part) {
        Some((_, times)) => format!("partition=simulator@{times}"),
        None => part.to_string(),
    });
    let plain: Vec<String> = plain.collect();
    plain.join(",").parse::<Plan>().map(|_| text.to_string()).map_err(|e| e.to_string())
}

/// The plan for a team.
pub fn bus_plan(text: &str, team: &[&str]) -> Result<Plan, String> {
    let part = |part: &str| {
        let Some((name, times)) = named(part) else { return Ok(part.to_string()) };
        let place = team
            .iter()
            .position(|known| *known == name)
            .or_else(|| old_place(name).filter(|i| *i < team.len()));
        match (name, place) {
            (_, Some(place)) => Ok(format!("partition=robot-{place}@{times}")),
            ("coordinator" | "simulator", None) => Ok(part.to_string()),
            _ => {
                let all = team.iter().copied().chain(["coordinator", "simulator"]);
                let hint = nearest::hint(name, all);
                Err(format!(
                    "--fault-bus: the team has no member named `{name}`; its members are {}{hint}",
                    team.join(", ")
                ))
            }
        }
    };
    let parts = text.split(',').map(part).collect::<Result<Vec<_>, _>>()?;
    parts.join(",").parse().map_err(|e: lamma_bus::faulty::PlanError| e.to_string())
}

/// Where the old spelling hits somebody else than one would think.
pub fn misleading(text: &str, team: &[&str]) -> Option<String> {
    let (name, _) = text
        .split(',')
        .filter_map(named)
        .find(|(name, _)| !team.contains(name) && old_place(name).is_some())?;
    let who = team.get(old_place(name)?)?;
    Some(format!(
        "--fault-bus: indices start at 0, so `{name}` refers to {who}; write `partition={who}@…` instead"
    ))
}

/// `robot-1`, by its place from 0.
fn old_place(name: &str) -> Option<usize> {
    name.strip_prefix("robot-")?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_those_of_the_team_and_the_old_ones_still_work() {
        let team = ["robot1", "robot17"];
        let cut = |name: &str| bus_plan(&format!("loss=0.1,partition={name}@1s+2s"), &team);
        assert_eq!(cut("robot17"), cut("robot-1"));
        assert_ne!(cut("robot1"), cut("robot-1"));
        assert!(cut("simulator").is_ok());
        for stranger in ["robot-9", "robot2", "robt1"] {
            assert!(cut(stranger).is_err_and(|e| e.contains("members are robot1, robot17")), "{stranger}");
        }
        let warning = misleading("partition=robot-1@1s+2s", &team).unwrap_or_default();
        assert!(warning.contains("refers to robot17"), "{warning}");
        assert_eq!(misleading("partition=robot1@1s+2s,loss=0.1", &team), None);
        assert_eq!(misleading("partition=robot-0@1s+2s", &["robot-0", "x"]), None);
        assert!(checked_bus("partition=anybody@1s+2s").is_ok() && checked_bus("partition=x@1s").is_err());
    }
}
