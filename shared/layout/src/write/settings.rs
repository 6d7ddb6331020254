//! `world.toml`.

use std::collections::{BTreeMap, BTreeSet};

use lamma_world::{LayoutAction, LayoutEdge, LayoutNode};
use serde::Serialize;
use toml::Value;

use super::domain::action_for;
use super::draft::Draft;
use crate::error::Result;
use crate::geometry::Point;
use crate::site::{Parameters, Service, Site, millimetres};

const HEAD: &str = r#"version = 1
agent_types = ["robot"]
time_unit = "1s"

# Without this line a lost robot stays where it is, as an obstacle.
on_lost = "clear-away"

[phrases]
tote-at = ["bring {0} to {1}"]
"#;
const PARKING_PHRASES: &str = "parked = [\"park {0}\"]\n";
/// See [`Site::charge_levels`].
const DEFAULT_CHARGE_LEVELS: [f64; 2] = [30.0, 90.0];
/// Between two levels in pictures, in metres.
const LEVEL_GAP: f64 = 5.0;

impl Draft {
    pub fn settings(&self) -> Result<String> {
        let (site, names) = (&self.site, &self.names);
        let mut text = HEAD.to_owned();
        if !self.parking_places().is_empty() {
            text += PARKING_PHRASES;
        }
        text += &self.idle_rule();
        // Otherwise "all vehicles" would be those that have the word in their names.
        let robots = ("robot", BTreeSet::from(["vehicle"]));
        text += &table("[names]", [robots].into_iter().chain(self.labels()))?;
        let addresses = names.robots.iter().zip(&self.placement.robots);
        text += &table(
            "[vehicles]",
            addresses.filter_map(|(name, robot)| Some((name, robot.address.as_ref()?))),
        )?;
        let positions = side_by_side(site);
        text +=
            &table("# Where the report draws each place.\n[positions]", names.places.iter().zip(&positions))?;

        let maps = BTreeSet::from_iter(site.nodes.iter().map(|node| &node.map));
        let only_map = site.nodes[0].map.as_ref().filter(|_| maps.len() == 1);
        text += &table("[layout]", only_map.map(|map| ("map", map)))?;
        let places = site.nodes.iter().zip(&positions).map(|(node, drawn)| LayoutNode {
            id: node.id.clone(),
            map: node.map.clone().filter(|_| only_map.is_none()),
            position: Some(node.position).filter(|position| position != drawn),
            tolerance: None,
        });
        text += &table("# What vehicles call the actions.\n[layout.actions]", self.actions())?;
        text += &table("[layout.places]", names.places.iter().zip(places))?;
        text += &table("[layout.lanes]", self.edges())?;
        Ok(text)
    }

    fn idle_rule(&self) -> String {
        let [low, high] = self.site.charge_levels.unwrap_or(DEFAULT_CHARGE_LEVELS);
        let table = match (self.site.has_chargers(), self.parks_idle_robots()) {
            (false, false) => return String::new(),
            (false, true) => "goal = \"(parked ?r)\"".to_owned(),
            (true, false) => format!("when = \"(< (charge ?r) {low})\"\ngoal = \"(>= (charge ?r) {high})\""),
            // With the higher level, a robot would recharge each time that it is parked. `recharge` fills the battery anyway.
            (true, true) => format!("goal = \"(and (parked ?r) (>= (charge ?r) {low}))\""),
        };
        format!("\n[idle]\n{table}\n")
    }

    /// The labels that say more than the place's name.
    fn labels(&self) -> impl Iterator<Item = (&str, BTreeSet<&str>)> {
        let labels = self.names.places.iter().zip(&self.site.nodes).map(|(name, node)| {
            let labels = node.labels.iter().filter(|label| !label.eq_ignore_ascii_case(name));
            (name.as_str(), BTreeSet::from_iter(labels.map(String::as_str)))
        });
        labels.filter(|(_, labels)| !labels.is_empty())
    }

    fn edges(&self) -> Vec<(String, LayoutEdge)> {
        let mut edges = Vec::new();
        for lane in self.site.lanes.iter().filter(|lane| lane.lift.is_none()) {
            let [from, to] = [lane.from, lane.to].map(|node| &self.names.places[node]);
            let own = lane.terms.iter().map(|(&fleet, terms)| {
                let id = terms.id.clone().unwrap_or_else(|| format!("{from}-{to}"));
                let edge = LayoutEdge { id, max_speed: terms.max_speed, loaded_id: terms.loaded_id.clone() };
                (fleet, (terms.id.is_some() || terms.max_speed.is_some()).then_some(edge))
            });
            edges.extend(self.rows(&format!("{from} {to}"), own.collect()));
        }
        edges
    }

    fn actions(&self) -> Vec<(String, LayoutAction)> {
        let mut actions = Vec::new();
        for service in Service::ALL {
            if self.stations.restricts(service) && self.site.offering(service).is_empty() {
                continue;
            }
            let name = action_for(service);
            let action = |parameters| LayoutAction {
                action_type: service.action_type().to_owned(),
                parameters,
                blocking: None,
            };
            actions.push((name.to_owned(), action(Parameters::new())));
            for (place, node) in self.names.places.iter().zip(&self.site.nodes) {
                let offered = node.services.iter().filter(|((offered, _), _)| *offered == service);
                let own =
                    offered.map(|(&(_, fleet), it)| (fleet, (!it.is_empty()).then(|| action(it.clone()))));
                actions.extend(self.rows(&format!("{name} {place}"), own.collect()));
            }
        }
        actions
    }

    /// One row if the fleets agree. Otherwise each has its own, whose key ends in its kind of robot.
    fn rows<T: PartialEq>(&self, key: &str, mut values: Vec<(usize, Option<T>)>) -> Vec<(String, T)> {
        if values.windows(2).all(|pair| pair[0].1 == pair[1].1) {
            return Vec::from_iter(values.pop().and_then(|(_, value)| Some((format!("\"{key}\""), value?))));
        }
        let row = |(fleet, value): (usize, Option<T>)| {
            Some((format!("\"{key} {}\"", self.names.kinds[fleet]), value?))
        };
        values.into_iter().filter_map(row).collect()
    }
}

/// A table with one line for each row, or nothing without rows. The keys are valid TOML already.
fn table(heading: &str, rows: impl IntoIterator<Item = (impl AsRef<str>, impl Serialize)>) -> Result<String> {
    let mut lines = String::new();
    for (key, value) in rows {
        lines += &format!("{} = {}\n", key.as_ref(), inline(&Value::try_from(value)?));
    }
    Ok(if lines.is_empty() { lines } else { format!("\n{heading}\n{lines}") })
}

/// A value on one line. No-break spaces are escaped, since a world's files are read with spaces for them.
fn inline(value: &Value) -> String {
    let text = value.to_string();
    match value {
        _ if !text.contains('\u{a0}') => text,
        Value::String(string) => escaped(string),
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(inline)).join(", ")),
        Value::Table(table) => {
            let entries = table.iter().map(|(key, value)| format!("{} = {}", escaped(key), inline(value)));
            format!("{{ {} }}", Vec::from_iter(entries).join(", "))
        }
        _ => text,
    }
}

fn escaped(string: &str) -> String {
    let is_special = |c: char| c.is_control() || matches!(c, '"' | '\\' | '\u{a0}');
    let letter = |c: char| if is_special(c) { format!("\\u{:04X}", u32::from(c)) } else { c.to_string() };
    format!("\"{}\"", String::from_iter(string.chars().map(letter)))
}

/// The nodes' positions, with each level to the right of the one before.
fn side_by_side(site: &Site) -> Vec<Point> {
    let mut extents: BTreeMap<usize, (f64, f64)> = BTreeMap::new();
    for node in &site.nodes {
        let x = node.position[0];
        let (left, right) = extents.entry(node.level).or_insert((x, x));
        *left = left.min(x);
        *right = right.max(x);
    }
    let mut shifts = BTreeMap::new();
    let mut edge = None;
    for (level, (left, right)) in extents {
        let shift = edge.map_or(0.0, |edge: f64| (edge + LEVEL_GAP - left).ceil());
        shifts.insert(level, shift);
        edge = Some(right + shift);
    }
    let drawn =
        site.nodes.iter().map(|node| [millimetres(node.position[0] + shifts[&node.level]), node.position[1]]);
    drawn.collect()
}
