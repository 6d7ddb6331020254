//! Worlds on site layouts are scheduled, dispatched and carried out, and their robots keep their distance.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use lamma_world::{World, positions};
use serde_json::Value;

use crate::tools::{Folder, eventually, json, output, workspace_data};

const OWN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../shared/layout/tests/data");
/// Between two looks at the robots, in seconds. They drive at 1.5 m/s at most.
const SAMPLING: f64 = 0.05;

fn succeed(folder: &Folder, args: &[&str]) -> String {
    let result = output(folder, args);
    assert!(result.status.success(), "{args:?}: {}", String::from_utf8_lossy(&result.stderr));
    String::from_utf8(result.stdout).unwrap()
}

/// Writes the world `site`, and gives what the command has printed.
fn import(folder: &Folder, map: impl AsRef<Path>, flags: &str) -> String {
    let _ = fs::remove_dir_all(folder.0.join("site"));
    let mut args = vec!["new", "--world", "site", "--map", map.as_ref().to_str().unwrap()];
    args.extend(flags.split_whitespace());
    succeed(folder, &args)
}

/// The steps with which `solve` or `run` reaches the goal. The scheduler must have made them.
fn scheduled_steps(folder: &Folder, command: &str) -> Vec<Value> {
    let args = [command, "--world", "site", "--format", "json", "--effort", "quick", "--no-improve"];
    let (code, result) = json(&output(folder, &args));
    assert_eq!((code, &result["plan"]["allocator"]), (0, &"scheduler".into()), "{result}");
    result["plan"]["actions"].as_array().unwrap().clone()
}

fn count(steps: &[Value], action: &str) -> usize {
    steps.iter().filter(|step| step["action"].as_str().unwrap().starts_with(action)).count()
}

/// How close two robots come if they drive in straight lines. One that rides a lift counts as in its lobby.
fn least_distance(folder: &Folder, steps: &[Value]) -> f64 {
    let world = World::load(folder.0.join("site")).unwrap();
    let position = |place: &str| positions(&world.settings)[place];
    let problem = fs::read_to_string(folder.0.join("site/problem.pddl")).unwrap();
    let starts = problem.split("(robot-at ").skip(1).map(|rest| rest.split(')').next().unwrap());
    let mut robots = BTreeMap::from_iter(
        starts.map(|fact| fact.split_once(' ').unwrap()).map(|(robot, place)| (robot, position(place))),
    );
    let span = |step: &Value| (step["start"].as_f64().unwrap(), step["duration"].as_f64().unwrap_or(1.0));
    let end = steps.iter().map(span).map(|(start, duration)| start + duration).fold(0.0, f64::max);
    let mut moves = Vec::new();
    for step in steps {
        let action = step["action"].as_str().unwrap();
        if action.starts_with("drive") || action.starts_with("ride") {
            let ends = [0, 1].map(|end| position(step["args"][end].as_str().unwrap()));
            moves.push((span(step), step["robot"].as_str().unwrap(), ends, action.starts_with("ride")));
        }
    }
    moves.sort_by(|a, b| a.0.0.total_cmp(&b.0.0));
    let mut least = f64::INFINITY;
    for time in (0..=(end / SAMPLING) as usize).map(|tick| tick as f64 * SAMPLING) {
        for &((start, duration), robot, [from, to], is_ride) in moves.iter().take_while(|it| it.0.0 <= time) {
            let share = ((time - start) / duration).min(1.0);
            let share = if is_ride { share.floor() } else { share };
            robots.insert(robot, [0, 1].map(|axis| from[axis] + share * (to[axis] - from[axis])));
        }
        moves.retain(|((start, duration), ..)| start + duration > time);
        for (index, a) in robots.values().enumerate() {
            least =
                robots.values().take(index).map(|b| (a[0] - b[0]).hypot(a[1] - b[1])).fold(least, f64::min);
        }
    }
    least
}

#[test]
#[ignore = "long"]
fn robots_on_each_format_are_scheduled_and_keep_their_size_apart() {
    let folder = Folder::new("layouts-own");
    for (file, robots) in
        [("hall.xml", 3), ("rack.json", 2), ("tower.building.yaml", 2), ("corridor.yaml", 2)]
    {
        import(&folder, format!("{OWN}/{file}"), &format!("--robots {robots} --goals 4 --seed 1"));
        let steps = scheduled_steps(&folder, "run");
        assert_eq!(count(&steps, "unload"), 4, "{file}");
        assert_eq!(count(&steps, "ride") > 0, file.starts_with("tower"), "{file}");
        assert!(least_distance(&folder, &steps) >= 1.0, "{file}");
    }
}

#[test]
fn no_valid_plan_has_two_robots_in_a_zone_or_on_a_crossing() {
    let folder = Folder::new("layouts-validate");
    import(&folder, format!("{OWN}/hall.xml"), "--robots 2 --goals 0");
    let problem = fs::read_to_string(folder.0.join("site/problem.pddl")).unwrap();
    let statics = problem.lines().filter(|line| !line.contains("(robot-at") && !line.contains("(free"));
    let problem = Vec::from_iter(statics).join("\n");
    let is_valid = |[first, second]: [&str; 2], plan: &str| {
        let others = ["a", "b", "c", "d", "e", "f", "g", "h", "bay-1"].into_iter();
        let free =
            others.filter(|place| ![first, second].contains(place)).map(|place| format!("(free {place})"));
        let robots =
            format!("(robot-at r1 {first}) (robot-at r2 {second}) (= (charge r1) 90) (= (charge r2) 90)");
        folder.file(
            "moved.pddl",
            &problem.replace("(:init", &format!("(:init {robots} {}", String::from_iter(free))),
        );
        folder.file("plan", plan);
        let code = output(&folder, &["validate", "site/domain.pddl", "moved.pddl", "plan"]).status.code();
        assert!(matches!(code, Some(0 | 1)), "{code:?}");
        code == Some(0)
    };
    let across = |start: u32| {
        format!(
            "0: (drive-over-crossing r1 b f crossing1) [8.49]\n{start}: (drive-over-crossing r2 c e crossing1) [8.48]"
        )
    };
    assert!(is_valid(["b", "c"], &across(9)));
    assert!(!is_valid(["b", "c"], &across(8)));
    assert!(!is_valid(["b", "c"], "0: (drive r1 b f) [8.49]"));
    let following = "0: (drive-into-zone r1 f g zone1) [12]\n13: (drive r1 g d) [6]\n\
                     13: (drive-over-crossing r2 b f crossing1) [8.49]\n";
    let enters = "30: (drive-into-zone r2 f g zone1) [12]\n";
    assert!(is_valid(["f", "b"], &format!("{following}20: (drive-out-of-zone r1 d c zone1) [6]\n{enters}")));
    assert!(!is_valid(["f", "b"], &format!("{following}{enters}")));
}

#[test]
#[ignore = "long"]
fn robots_on_a_route_graph_keep_a_metre_apart_unless_they_have_another_size() {
    let folder = Folder::new("layouts-nav2");
    let points = [[0.0, 0.0], [4.0, 0.0], [4.5, 0.0], [9.0, 0.0], [9.0, 5.0], [0.0, 5.0]];
    let mut features = Vec::new();
    for (id, point) in points.iter().enumerate() {
        let geometry = serde_json::json!({"type": "Point", "coordinates": point});
        features.push(serde_json::json!({"properties": {"id": id}, "geometry": geometry}));
        features.push(serde_json::json!({"properties": {"startid": id, "endid": (id + 1) % points.len()}}));
    }
    let map = folder.file("ring.geojson", &serde_json::json!({"features": features}).to_string());
    let printed = import(&folder, &map, "--robots 3 --goals 6");
    assert!(printed.contains("set it with --robot-size"), "{printed}");
    assert!(least_distance(&folder, &scheduled_steps(&folder, "solve")) >= 1.0);
    let smaller = import(&folder, &map, "--robots 3 --goals 6 --robot-size 0.4");
    assert!(printed.contains("zones") && !smaller.contains("zones"), "{printed}{smaller}");
    for size in ["0", "nan", "800"] {
        let refused = output(&folder, &["new", "--world", "w", "--map", &map, "--robot-size", size]);
        assert_eq!(refused.status.code(), Some(20), "{size}");
    }
}

#[test]
fn crossing_lanes_of_a_route_graph_exclude_each_other_by_default() {
    let folder = Folder::new("layouts-diagonals");
    let corners = [[0.0, 0.0], [8.0, 0.0], [8.0, 8.0], [0.0, 8.0]];
    for (tour, crosses) in [([0, 2, 1, 3], true), ([0, 1, 2, 3], false)] {
        let mut features = Vec::new();
        for (id, corner) in tour.into_iter().enumerate() {
            let geometry = serde_json::json!({"type": "Point", "coordinates": corners[corner]});
            features.push(serde_json::json!({"properties": {"id": id}, "geometry": geometry}));
            features.push(serde_json::json!({"properties": {"startid": id, "endid": (id + 1) % tour.len()}}));
        }
        let map = folder.file("square.geojson", &serde_json::json!({"features": features}).to_string());
        import(&folder, &map, "--robots 2 --goals 2");
        let problem = fs::read_to_string(folder.0.join("site/problem.pddl")).unwrap();
        assert_eq!(problem.contains("crossing1"), crosses, "{problem}");
    }
}

/// Ends the team, also if the test fails.
struct Standing<'a>(&'a Folder);

impl Drop for Standing<'_> {
    fn drop(&mut self) {
        output(self.0, &["down", "--run", "team"]);
    }
}

#[test]
#[ignore = "long"]
fn a_standing_team_dispatches_across_a_lift_and_waits_for_a_closed_door() {
    let folder = Folder::new("layouts-standing");
    import(&folder, format!("{OWN}/tower.building.yaml"), "--goals 2");
    succeed(&folder, &["up", "--world", "site", "--run-dir", "team"]);
    let _team = Standing(&folder);
    let wait_for = |state: &str| {
        eventually(Duration::from_secs(60), state, || {
            let (_, status) = json(&output(&folder, &["status", "--run", "team", "--format", "json"]));
            // That a mission is impossible is proved in a round.
            assert!(status["rounds"].is_null() || state == "blocked", "{status}");
            status["missions"]
                .as_array()
                .unwrap()
                .iter()
                .all(|mission| mission["state"] == state)
                .then_some(())
        });
    };
    succeed(&folder, &["observe", "--run", "team", "(not (open kitchen-door))"]);
    succeed(&folder, &["submit", "--run", "team", "Bring tote1 to n201"]);
    wait_for("blocked");
    succeed(&folder, &["observe", "--run", "team", "(open kitchen-door)"]);
    succeed(&folder, &["submit", "--run", "team", "--goal", "(tote-at tote2 no)"]);
    wait_for("done");
}

#[test]
#[ignore = "needs third-party data"]
fn the_published_layouts_are_imported_and_carried_out() {
    let data = workspace_data().join("layouts");
    let folder = Folder::new("layouts-published");
    for (file, flags, size, expected) in [
        ("lif-station.json", "--robots 2", 1.0, "5 places and 6 lanes"),
        ("lif-load-restrictions.json", "", 1.0, "2 for empty vehicles only, 2 for loaded"),
        ("office.building.yaml", "", 1.0, "29 places and 60 lanes"),
        ("office_nav.yaml", "", 1.0, "24 places and 54 lanes"),
        ("Demo-01.xml", "", 1.42, "59 places and 75 lanes"),
        ("hotel.building.yaml", "--robots 4 --goals 6 --seed 1", 1.0, "49 on 3 levels"),
    ] {
        let printed = import(&folder, data.join(file), flags);
        assert!(printed.contains(expected), "{printed}");
        let steps = scheduled_steps(&folder, "run");
        assert!(least_distance(&folder, &steps) >= size, "{file}");
        assert_eq!(count(&steps, "ride") > 0, file.starts_with("hotel"), "{file}");
    }
}

#[test]
#[ignore = "long"]
fn each_fleet_keeps_to_its_own_lanes_and_avoids_the_other() {
    let folder = Folder::new("layouts-fleets");
    import(&folder, format!("{OWN}/two-fleets.building.yaml"), "--fleet all --goals 0");
    let goal = "(and (robot-at hauler yard) (robot-at mouse west))";
    let (code, result) =
        json(&output(&folder, &["run", "--world", "site", "--goal", goal, "--format", "json"]));
    assert_eq!(code, 0, "{result}");
    let steps = result["plan"]["actions"].as_array().unwrap();
    let way = |robot: &str| {
        let own = steps.iter().filter(|step| step["robot"] == robot);
        Vec::from_iter(own.map(|step| step["args"][1].as_str().unwrap()))
    };
    assert_eq!(way("hauler"), ["west", "south-west", "south-east", "east", "yard"]);
    assert_eq!(way("mouse"), ["narrows", "west"]);
    assert!(least_distance(&folder, steps) >= 1.0);
    let foreign = output(&folder, &["solve", "--world", "site", "--goal", "(robot-at mouse yard)"]);
    assert_eq!(foreign.status.code(), Some(10));
}

#[test]
fn robots_park_when_they_are_told_to_and_when_they_are_idle() {
    let folder = Folder::new("layouts-parking");
    import(&folder, format!("{OWN}/ward.yaml"), "--robots 2 --goals 0");
    succeed(&folder, &["up", "--world", "site", "--run-dir", "team"]);
    let _team = Standing(&folder);
    let submit = |words: &[&str]| succeed(&folder, &[&["submit", "--run", "team", "--wait"], words].concat());
    submit(&["--goal", "(robot-at r1 nurses)"]);
    eventually(Duration::from_secs(60), "r1 leaves the station", || {
        let record = fs::read_to_string(folder.0.join("team/record.jsonl")).unwrap();
        let entries = record.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let moves = entries.filter(|entry| entry["kind"] == "applied" && entry["robot"] == "r1");
        let mut targets = moves.map(|step| step["args"][1].as_str().unwrap().to_owned());
        (targets.any(|place| place == "nurses") && targets.any(|place| place.starts_with("nook")))
            .then_some(())
    });
    assert!(submit(&["park r1"]).contains("done"));
    assert!(submit(&["Park all robots"]).contains("r2"));
    assert!(submit(&["Park every vehicle"]).contains("r2"));
}
