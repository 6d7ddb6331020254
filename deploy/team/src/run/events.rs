//! `--events FILE` and `--random-events N`: what happens to the home while the team works.
//!
//! A script has a JSON object for each event, tied to a step of a robot (counted from 1 over the whole run):
//!
//! ```json
//! {"robot": "robot1", "before_step": 3, "move": "Apple_1", "to": "DiningTable_1"}
//! {"robot": "robot2", "before_step": 2, "close": "Fridge_1"}
//! {"robot": "robot1", "before_step": 5, "fail": true}
//! ```

use std::fmt::Display;
use std::path::Path;

use lamma_domains::nearest;
use lamma_domains::records::records;
use lamma_domains::seed::Seed;
use lamma_domains::spelling;
use lamma_domains::world::WorldSetup;
use lamma_pddl::decode;
use serde::{Deserialize, Serialize};

use crate::error::Failure;
use crate::fault::grammar::{Fault, Mishap, Trigger};

/// The steps before which random events happen: early ones, so that they meet most plans.
const EARLY: usize = 6;

/// A line of a script.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScriptLine {
    /// Whose step it comes before.
    robot: String,
    /// Which, from 1.
    #[serde(deserialize_with = "spelling::in_number")]
    before_step: u64,
    /// A thing that somebody carries elsewhere, with `to`.
    #[serde(default, rename = "move", skip_serializing_if = "Option::is_none")]
    moved: Option<String>,
    /// Where to.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    to: Option<String>,
    /// A door that somebody shuts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    close: Option<String>,
    /// The step itself fails.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    fail: bool,
}

/// Reads a script. Names are checked when the world is known.
pub fn read(path: &Path) -> Result<Vec<ScriptLine>, Failure> {
    let bytes = std::fs::read(path).map_err(|e| Failure::unreadable(path, &e))?;
    let wrong = |what: &dyn Display| Failure::bad_input(format!("{}: {what}", path.display()));
    let text = decode(&bytes).map_err(|what| wrong(&what))?;
    records(&text).iter().map(|record| record.read().map_err(|flaw| wrong(&flaw))).collect()
}

/// So many events, drawn by the seed.
pub fn random(setup: &WorldSetup, count: u32, seed: u64) -> Vec<ScriptLine> {
    let mut random = Seed::new(seed, &["events"]);
    let movable: Vec<&str> =
        setup.things.iter().filter(|t| t.can("pickupable")).map(|t| t.name.as_str()).collect();
    let places: Vec<&str> = setup
        .things
        .iter()
        .filter(|t| t.can("receptacle") && !t.can("pickupable") && !t.can("openable"))
        .map(|t| t.name.as_str())
        .collect();
    let doors: Vec<&str> =
        setup.things.iter().filter(|t| t.can("openable")).map(|t| t.name.as_str()).collect();
    let pick = |list: &[&str], random: &mut Seed| list.get(random.below(list.len())).map(ToString::to_string);
    (0..count)
        .map(|_| {
            let robot = setup.members.get(random.below(setup.members.len())).map(|m| m.name.clone());
            let before_step = 1 + random.below(EARLY) as u64;
            let mut line = ScriptLine {
                robot: robot.unwrap_or_default(),
                before_step,
                moved: None,
                to: None,
                close: None,
                fail: false,
            };
            match random.below(3) {
                0 => line.fail = true,
                1 => line.close = pick(&doors, &mut random),
                _ => (line.moved, line.to) = (pick(&movable, &mut random), pick(&places, &mut random)),
            }
            line.fail |= line.close.is_none() && (line.moved.is_none() || line.to.is_none());
            line
        })
        .collect()
}

impl ScriptLine {
    /// The event as a fault, with the names of the world.
    pub(crate) fn fault(&self, setup: &WorldSetup) -> Result<Fault, Failure> {
        let robot = setup.members.iter().find(|m| nearest::same(&m.name, &self.robot)).ok_or_else(|| {
            let hint = nearest::hint(&self.robot, setup.members.iter().map(|m| m.name.as_str()));
            Failure::bad_input(format!("events: the team has no robot named `{}`{hint}", self.robot))
        })?;
        let thing = |name: &String| {
            setup.thing(&spelling::object(name)).map(|t| t.name.clone()).ok_or_else(|| {
                let hint = nearest::hint(name, setup.things.iter().map(|t| t.name.as_str()));
                Failure::bad_input(format!("events: the scene has no object named `{name}`{hint}"))
            })
        };
        let mishap = match (&self.moved, &self.to, &self.close, self.fail) {
            (Some(x), Some(to), None, false) => Mishap::Move(thing(x)?, thing(to)?),
            (None, None, Some(door), false) => Mishap::Close(thing(door)?),
            (None, None, None, true) => Mishap::Fail,
            _ => {
                let what = "events: each event needs exactly one of: `move` (with `to`), `close`, or `\"fail\": true`";
                return Err(Failure::bad_input(what.to_string()));
            }
        };
        Ok(Fault::World(robot.name.clone(), Trigger::Step(self.before_step), mishap))
    }
}
