//! `--fault-bus`, a short way to write faults of all links: `loss=0.1,delay=20ms,partition=robot1@2s+5s`.
//!
//! A partition names a member of the team, or a robot by its place from 0: `partition=robot-1@2s+5s` cuts off the second.

use std::time::Duration;

use lamma_domains::nearest;

use super::grammar::{Fault, Point, Weather, Whom};
use super::reading::duration;

/// The faults, with the names as they are written.
fn read(text: &str) -> Result<Vec<Fault>, String> {
    let (mut faults, mut burst) = (Vec::new(), None);
    for part in text.split(',').map(str::trim) {
        let wrong = |reason: &str| {
            format!(
                "`{part}` is not a bus fault ({reason}): expected loss=0.1 (with burst=4), dup=0.1, reorder=0.1, \
                 corrupt=0.01 (probabilities), delay=20ms, partition=2s+5s or partition=robot-1@2s+5s, separated by \
                 commas"
            )
        };
        let (key, value) = part.split_once('=').ok_or_else(|| wrong("no `=`"))?;
        let number = |least: f64, most: f64| value.parse().ok().filter(|it| (least..=most).contains(it));
        let share = || number(0.0, 1.0).ok_or_else(|| wrong("expected a probability from 0 to 1"));
        let time = |text: &str| duration(text).ok_or_else(|| wrong("not a duration"));
        let weather = match key {
            "loss" => Weather::Loss(share()?, None),
            "dup" => Weather::Duplicate(share()?),
            "reorder" => Weather::Reorder(share()?),
            "corrupt" => Weather::Corrupt(share()?),
            "delay" => Weather::Delay(time(value)?),
            "burst" => {
                burst = Some(number(1.0, 1e6).ok_or_else(|| wrong("expected a number of at least 1"))?);
                continue;
            }
            "partition" => {
                let (whom, times) = match value.split_once('@') {
                    Some((name, times)) => (Some(Whom::Robot(name.into())), times),
                    None => (None, value),
                };
                let (start, length) =
                    times.split_once('+').ok_or_else(|| wrong("START+LENGTH is expected"))?;
                let point = match time(start)? {
                    Duration::ZERO => Point::Start,
                    start => Point::At(start),
                };
                faults.push(Fault::Link(whom, Weather::Cut, point, Some(time(length)?)));
                continue;
            }
            _ => return Err(wrong("no such fault")),
        };
        faults.push(Fault::Link(None, weather, Point::Start, None));
    }
    for fault in &mut faults {
        if let Fault::Link(_, Weather::Loss(_, length), ..) = fault {
            *length = burst;
        }
    }
    Ok(faults)
}

/// Checks everything but the names: those are known when the team is.
pub fn checked_bus(text: &str) -> Result<String, String> {
    read(text).map(|_| text.to_string())
}

/// The faults for a team.
pub(crate) fn faults(text: &str, team: &[&str]) -> Result<Vec<Fault>, String> {
    let mut faults = read(text)?;
    for fault in &mut faults {
        let Fault::Link(Some(whom), ..) = fault else { continue };
        let name = whom.to_string();
        *whom = match (name.as_str(), by_place(&name, team)) {
            (name, _) if team.contains(&name) => continue,
            (_, Some(robot)) => Whom::Robot(robot.into()),
            ("coordinator", None) => Whom::Coordinator,
            ("simulator", None) => Whom::Simulator,
            (name, None) => {
                let hint = nearest::hint(name, team.iter().copied().chain(["coordinator", "simulator"]));
                return Err(format!(
                    "--fault-bus: the team has no member named `{name}`; its members are {}{hint}",
                    team.join(", ")
                ));
            }
        };
    }
    Ok(faults)
}

/// A warning where a place hits somebody else than one would think.
pub(crate) fn misleading(text: &str, team: &[&str]) -> Option<String> {
    let faults = read(text).ok()?;
    let mut places = faults.iter().filter_map(Fault::robot).filter(|name| !team.contains(name));
    let (name, who) = places.find_map(|name| Some((name, by_place(name, team)?)))?;
    Some(format!(
        "--fault-bus: indices start at 0, so `{name}` refers to {who}; write `partition={who}@…` instead"
    ))
}

fn by_place<'a>(name: &str, team: &[&'a str]) -> Option<&'a str> {
    team.get(name.strip_prefix("robot-")?.parse::<usize>().ok()?).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEAM: [&str; 2] = ["robot1", "robot17"];

    #[test]
    fn each_part_is_a_fault_of_the_links() {
        let text = "burst=4,loss=0.1,dup=0.25,delay=20ms,partition=0s+500ms,partition=robot-1@2s+5s,\
                    partition=robot1@1s+1s,partition=simulator@1s+2s";
        let written = Vec::from_iter(faults(text, &TEAM).unwrap().iter().map(ToString::to_string));
        let expected = [
            "loss 10% in bursts of 4",
            "duplicate 25%",
            "delay 20ms",
            "cut all for 500ms",
            "cut robot17 at 2s for 5s",
            "cut robot1 at 1s for 1s",
            "cut simulator at 1s for 2s",
        ];
        assert_eq!(written, expected);
    }

    #[test]
    fn what_is_no_fault_is_named() {
        let bad = ["", "loss", "loss=2", "loss=NaN", "los=0.1", "delay=20", "delay=-1s", "delay=1e99s"];
        for bad in bad.into_iter().chain(["partition=1s", "partition=x@1s", "delay=1ä"]) {
            let error = checked_bus(bad).unwrap_err();
            assert!(error.contains(&format!("`{bad}`")) && error.contains("loss=0.1"), "{error}");
        }
        for stranger in ["robot-9", "robot2", "ä"] {
            let error = faults(&format!("partition={stranger}@1s+2s"), &TEAM).unwrap_err();
            assert!(error.contains("members are robot1, robot17"), "{error}");
        }
    }

    #[test]
    fn a_place_gets_a_warning_and_a_name_none() {
        let warning = misleading("partition=robot-1@1s+2s", &TEAM).unwrap_or_default();
        assert!(warning.contains("refers to robot17"), "{warning}");
        assert_eq!(misleading("partition=robot1@1s+2s,loss=0.1", &TEAM), None);
        assert_eq!(misleading("partition=robot-0@1s+2s", &["robot-0", "x"]), None);
    }
}
