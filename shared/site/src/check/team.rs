//! Reads the lanes, the robots and their tools.

use super::row::Row;
use super::table::Table;
use crate::error::Result;
use crate::read::Value;
use crate::site::{Battery, Kind, Robot, Tool};

const MOST_LANES: usize = 100_000;
const MOST_SKILLS: usize = 250;
/// The default time to change a tool, in seconds.
const TOOL_CHANGE: f64 = 5.0;

pub(super) fn lanes(top: &Row, places: &Table) -> Result<Vec<(usize, usize)>> {
    let Some(node) = top.get("lanes") else { return Ok(Vec::new()) };
    let expected = "`lanes` must be a list of paths, each with two or more places, such as \
                    [[\"shed\", \"well\", \"north\"], [\"well\", \"east\"]]";
    let Value::List(paths) = &node.value else { return Err(node.at.error(expected)) };
    let mut lanes = Vec::new();
    for path in paths {
        let labels = top.labels("lanes", path)?;
        if labels.len() < 2 {
            return Err(path.at.error(expected));
        }
        let stops = labels.iter().map(|label| places.find(label, top)).collect::<Result<Vec<_>>>()?;
        for (pair, label) in stops.windows(2).zip(&labels) {
            if pair[0] == pair[1] {
                return Err(label
                    .at
                    .error(format!("a lane leads from `{}` to itself: remove one of the two", label.text)));
            }
            lanes.push((pair[0], pair[1]));
        }
        if lanes.len() > MOST_LANES {
            return Err(path.at.error(format!("a site can have at most {MOST_LANES} lanes")));
        }
    }
    Ok(lanes)
}

pub(super) fn kinds(table: &Table, has_chargers: bool) -> Result<Vec<Kind>> {
    let mut kinds = Vec::new();
    for (label, row) in table.iter() {
        let battery = match (row.positive("range")?, row.duration("recharge")?) {
            (None, None) => None,
            (Some(range), Some(recharge)) if has_chargers => Some(Battery { range, recharge }),
            (Some(_), Some(_)) => {
                return Err(row.error(
                    "a `range` needs a charger: add `chargers = [\"PLACE\"]` at the top of the file",
                ));
            }
            _ => return Err(row.error("give both `range` (metres) and `recharge` (seconds), or neither")),
        };
        let skills = Vec::from_iter(row.names("skills")?.into_iter().map(|skill| skill.key));
        if skills.len() > MOST_SKILLS {
            return Err(row.error(format!("a kind can have at most {MOST_SKILLS} skills")));
        }
        kinds.push(Kind {
            label: label.clone(),
            speed: row.positive("speed")?.unwrap_or(1.0),
            flies: row.flag("flies")?,
            skills,
            payload: row.positive_or_zero("payload")?.unwrap_or(0.0),
            battery,
        });
    }
    Ok(kinds)
}

pub(super) fn robots(table: &Table, kinds: &Table, places: &Table) -> Result<Vec<Robot>> {
    let mut robots = Vec::new();
    for (label, row) in table.iter() {
        robots.push(Robot {
            label: label.clone(),
            kind: kinds.find(&row.required_name("kind", "one of the [kinds]")?, row)?,
            at: places.find(&row.required_name("at", "the place where the robot starts")?, row)?,
            end: places.find_key(row, "end")?,
            shift: row.interval("shift")?,
        });
    }
    Ok(robots)
}

pub(super) fn tools(table: &Table, places: &Table) -> Result<Vec<Tool>> {
    let mut tools = Vec::new();
    for (label, row) in table.iter() {
        tools.push(Tool {
            label: label.clone(),
            rack: places.find(&row.required_name("at", "the place of the tool's rack")?, row)?,
            takes: row.duration("takes")?.unwrap_or(TOOL_CHANGE),
        });
    }
    Ok(tools)
}
