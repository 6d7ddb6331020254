//! A world in which robots deliver totes on a map, one robot to a place.

use std::path::Path;

use super::graph::{Map, Travel};
use crate::error::WorldError;
use crate::generator::{Generator, MAX_JOBS, MAX_ROBOTS, write_new};
use crate::on_lost_file::domain_files;

const STEP_DOMAIN: &str = include_str!("../../data/traffic/domain.pddl");
const TIMED_DOMAIN: &str = include_str!("../../data/traffic/timed.pddl");
const SETTINGS: &str = include_str!("../../data/traffic/world.toml");

/// Nodes may share a position, but a step cannot take no time.
pub const LEAST_TRAVEL_TIME: f64 = 0.01;

/// How many robots and totes are put on a map, at places drawn from the seed.
#[derive(Clone, Copy, Debug)]
pub struct Deliveries {
    /// Robots, each on a place of its own.
    pub robots: usize,
    /// Totes, each with a destination.
    pub jobs: usize,
    /// Of the places.
    pub seed: u64,
}

impl Deliveries {
    /// Writes the world into a folder. A file that is there with other content is an error, and nothing is written.
    pub fn write(self, map: &Map, folder: &Path) -> Result<(), WorldError> {
        let most = (map.places() - 1).min(MAX_ROBOTS);
        if !(1..=most).contains(&self.robots) || self.jobs > MAX_JOBS {
            let places = map.places();
            let message =
                format!("a map of {places} places supports 1 to {most} robots and up to {MAX_JOBS} goals");
            return Err(WorldError::invalid(folder, message));
        }
        let (settings, (domain, problem)) = (settings(map), self.texts(map));
        let mut files = domain_files(folder, domain);
        files.extend([("world.toml", settings), ("problem.pddl", problem)]);
        write_new(folder, &Vec::from_iter(files.iter().map(|(name, text)| (*name, text.as_str()))))
    }

    /// The domain and the problem.
    pub(crate) fn texts(self, map: &Map) -> (&'static str, String) {
        let domain = match map.travel {
            Travel::OneStep => STEP_DOMAIN,
            Travel::Length => TIMED_DOMAIN,
        };
        (domain, self.problem(map))
    }

    fn problem(self, map: &Map) -> String {
        let mut problem = Generator::new(self.seed);
        let names: Vec<&str> = map.places.iter().map(|place| place.name.as_str()).collect();
        problem.declare("r", self.robots, "robot");
        problem.declare("tote", self.jobs, "tote");
        problem.declare_named(&names, "place");
        let mut free = names.clone();
        for r in 1..=self.robots {
            let place = free.swap_remove(problem.draw(free.len()) - 1);
            problem.init.push(format!("(robot-at r{r} {place}) (empty r{r})"));
        }
        for t in 1..=self.jobs {
            let (from, to) = problem.pair(names.len());
            problem.init.push(format!("(tote-at tote{t} {})", names[from - 1]));
            problem.goal.push(format!("(tote-at tote{t} {})", names[to - 1]));
        }
        problem.init.extend(free.chunks(6).map(|places| format!("(free {})", places.join(") (free "))));
        for &(from, to) in &map.lanes {
            let way = format!("{} {}", names[from], names[to]);
            let time = map.length((from, to)).max(LEAST_TRAVEL_TIME);
            problem.init.push(match map.travel {
                Travel::OneStep => format!("(lane {way})"),
                Travel::Length => format!("(lane {way}) (= (travel-time {way}) {time:.2})"),
            });
        }
        problem.text("traffic")
    }
}

fn settings(map: &Map) -> String {
    let mut text = format!("{SETTINGS}\n# Where the report draws each place.\n[positions]\n");
    for place in &map.places {
        let [x, y] = place.position.map(|value| (value * 1e3).round() / 1e3);
        text += &format!("{} = [{x:?}, {y:?}]\n", place.name);
    }
    text
}
