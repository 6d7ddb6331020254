//! `lamma show`: what is in a scene, and what a robot can do.

use std::collections::BTreeMap;

use anstyle::Style;
use lamma_domains::inventory::{Inventory, Item, inventory};
use lamma_domains::robots::{Robot, SKILLS, catalogue, find, project, union_domain};
use lamma_domains::scene::{self, Placed};
use lamma_domains::{HouseError, nearest};
use lamma_team::error::Failure;
use lamma_team::exit;
use serde_json::json;

use crate::cli::{Format, ShowArgs};
use crate::out::{columns, padded, say, terminal_columns, wrap};

const HEAD: Style = Style::new().bold();

/// Prints the scene or the robot of that name.
pub fn show(args: &ShowArgs) -> Result<u8, Failure> {
    let name = args.name.as_deref().unwrap_or_default();
    if let Ok(robot) = find(name) {
        return show_robot(robot, args);
    }
    let room = match inventory(name) {
        Err(HouseError::UnknownScene { name, .. }) => return Err(unknown(&name)),
        other => other.map_err(Failure::bad_input)?,
    };
    if args.domain {
        return Err(Failure::bad_input(
            "--domain only applies to robots and worlds: a scene has no domain of its own",
        ));
    }
    match args.format {
        Format::Json => say(serde_json::to_string(&room).map_err(Failure::fault)?),
        Format::Text => scene_lines(&room).into_iter().for_each(say),
    }
    Ok(exit::SUCCESS)
}

fn unknown(name: &str) -> Failure {
    let scenes = scene::names();
    let robots = catalogue().iter().map(|robot| robot.name.as_str());
    let hint = nearest::hint(name, robots.chain(scenes.iter().map(String::as_str)));
    Failure::bad_input(format!(
        "`{name}` is neither a scene nor a robot{hint}; run `lamma list scenes` or `lamma list robots` to \
         see the available names"
    ))
}

fn show_robot(robot: &Robot, args: &ShowArgs) -> Result<u8, Failure> {
    let domain =
        args.domain.then(|| project(union_domain(), robot.skills.iter().map(String::as_str)).to_string());
    match (args.format, domain) {
        (Format::Json, domain) => {
            let mut json = json!({
                "robot": robot.name,
                "skills": robot.skills,
                "capacity_kg": robot.capacity_kg,
                "hands": robot.hands,
            });
            if let Some(domain) = domain {
                json["domain"] = domain.into();
            }
            say(json);
        }
        (Format::Text, Some(domain)) => say(domain.trim_end()),
        (Format::Text, None) => {
            let hands = if robot.hands == 1 { "one hand".into() } else { format!("{} hands", robot.hands) };
            say(format_args!("{HEAD}{}{HEAD:#}: {hands}, lifts up to {} kg", robot.name, robot.capacity_kg));
            let missing = SKILLS.iter().filter(|skill| !robot.has(skill)).map(ToString::to_string);
            rows([("can", robot.skills.clone()), ("cannot", missing.collect())]).into_iter().for_each(say);
        }
    }
    Ok(exit::SUCCESS)
}

/// The room, by where things are.
fn scene_lines(room: &Inventory) -> Vec<String> {
    let how = match room.placed {
        Placed::Measured => "as measured in AI2-THOR",
        Placed::Rule => "small objects are placed heuristically",
    };
    let movable = room.objects.iter().filter(|item| item.can("pickupable")).count();
    let head = format!(
        "{HEAD}{}{HEAD:#}: {}, {} objects, {movable} movable, {:.1} m² of floor; {how}",
        room.scene,
        room.room,
        room.objects.len(),
        room.floor_m2
    );
    let mut inside: BTreeMap<&str, Vec<&Item>> = BTreeMap::new();
    let mut rest: Vec<&Item> = Vec::new();
    for item in &room.objects {
        match item.place.as_deref().filter(|_| item.can("pickupable")) {
            Some(place) => inside.entry(place).or_default().push(item),
            None => rest.push(item),
        }
    }
    let holding = room.objects.iter().filter_map(|item| {
        let things = inside.get(item.name.as_str())?;
        Some((labels(&[item]).remove(0), labels(things)))
    });
    let mut table: Vec<(String, Vec<String>)> = holding.collect();
    rest.retain(|item| !inside.contains_key(item.name.as_str()));
    let (empty, other): (Vec<&Item>, Vec<&Item>) = rest.into_iter().partition(|item| item.can("receptacle"));
    table.extend([("empty".to_string(), labels(&empty)), ("other objects".to_string(), labels(&other))]);
    table.retain(|(_, things)| !things.is_empty());
    [head, String::new()].into_iter().chain(rows(table)).collect()
}

/// Rows of a name and a list, which goes on below itself.
pub(super) fn rows<N: AsRef<str>>(table: impl IntoIterator<Item = (N, Vec<String>)>) -> Vec<String> {
    let table: Vec<(N, Vec<String>)> = table.into_iter().collect();
    let width =
        table.iter().map(|(name, _)| console::measure_text_width(name.as_ref())).max().unwrap_or(0) + 4;
    let line = |(name, things): &(N, Vec<String>)| {
        let room = columns().saturating_sub(width);
        let mut list = wrap(things, ", ", room);
        if terminal_columns().is_some() {
            let words = |line: &String| Vec::from_iter(line.split(' ').map(String::from));
            list = list.iter().flat_map(|line| wrap(&words(line), " ", room + 1)).collect();
        }
        let first = format!("  {}", padded(name.as_ref(), width - 2));
        let heads = std::iter::once(first).chain(std::iter::repeat(" ".repeat(width)));
        heads.zip(list).map(|(head, list)| head + &list).collect::<Vec<_>>()
    };
    table.iter().flat_map(line).collect()
}

/// Names with their states; neighbours of one type that differ in nothing but their number go together.
fn labels(items: &[&Item]) -> Vec<String> {
    let label = |item: &Item| {
        let mut states = item.states();
        if item.can("openable") && item.can("receptacle") && !item.is.contains_key("isOpen") {
            states.insert(0, "closed".to_string());
        }
        if states.is_empty() { String::new() } else { format!(" ({})", states.join(", ")) }
    };
    let mut runs: Vec<(&Item, &Item, String)> = Vec::new();
    for item in items {
        let state = label(item);
        let follows = |(first, last, same): &&mut (&Item, &Item, String)| {
            first.kind == item.kind
                && *same == state
                && number(last).is_some_and(|n| number(item) == Some(n + 1))
        };
        match runs.last_mut().filter(follows) {
            Some((_, last, _)) => *last = item,
            None => runs.push((item, item, state)),
        }
    }
    let text = |(first, last, state): (&Item, &Item, String)| {
        let last = number(last).filter(|_| first.name != last.name);
        let to = last.map(|last| format!(" to {last}")).unwrap_or_default();
        format!("{}{to}{state}", first.name)
    };
    runs.into_iter().map(text).collect()
}

/// The 3 of `Cabinet_3`.
fn number(item: &Item) -> Option<u32> {
    item.name.rsplit('_').next()?.parse().ok()
}
