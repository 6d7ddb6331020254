//! The files of a world of suite 3.

use lamma_domains::seed::Seed;
use lamma_world::Generator;

use super::floor::{self, Lane, Place};

pub const ROBOTS: usize = 4;
const TOTES: usize = 8;

const URGENT_TOTES: usize = 3;
/// The time that an urgent tote has beyond its direct delivery by a robot of its own.
const SLACK: usize = 10;

const HIDDEN_TOTES: usize = 4;
/// How likely a hidden tote is at each of its candidates, in tenths.
const PRIOR: [usize; 3] = [5, 3, 2];

const BLOCKED_LANES: usize = 3;

const SETTINGS: &str = "version = 1\nagent_types = [\"robot\"]\non_lost = \"clear-away\"\n";
const HIDE_TOTES: &str = r#"
[hidden.tote-at]
one_of = "?p"
prior = "(prior ?t ?p)"
seen_when = "(robot-at ?r ?p)"
"#;
const HIDE_LANES: &str = r#"
[hidden.clear]
among = "(lane ?from ?to)"
assume = true
seen_when = "(or (robot-at ?r ?from) (robot-at ?r ?to))"
"#;

/// What a world has besides traffic.
#[derive(Clone, Copy, PartialEq)]
pub enum Site {
    Plain,
    UrgentTotes,
    HiddenTotes,
    BlockedLanes,
}

struct Tote {
    place: Place,
    goal: Place,
    /// Where the team may think that it is, with the tenths of that chance.
    candidates: Vec<(Place, usize)>,
}

impl Tote {
    /// The true place is drawn from the prior, so the prior is honest.
    fn draw(random: &mut Seed, prior: &[usize]) -> Tote {
        let places = floor::draw_places(random, prior.len() + 1);
        let candidates = Vec::from_iter(places[1..].iter().copied().zip(prior.iter().copied()));
        let urn = Vec::from_iter(candidates.iter().flat_map(|&(place, tenths)| vec![place; tenths]));
        Tote { place: urn[random.below(urn.len())], goal: places[0], candidates }
    }

    /// The steps in which a robot at `start` delivers it on an empty floor.
    fn steps_from(&self, start: Place) -> usize {
        let moves = floor::distances(self.place, &floor::lanes());
        moves[&start] + 1 + moves[&self.goal] + 1
    }
}

impl Site {
    /// Names and contents.
    pub fn files(self, random: &mut Seed) -> [(&'static str, String); 3] {
        let domain = match self {
            Site::UrgentTotes => include_str!("windows.pddl"),
            Site::Plain | Site::HiddenTotes | Site::BlockedLanes => include_str!("steps.pddl"),
        };
        [
            ("world.toml", self.settings()),
            ("domain.pddl", domain.into()),
            ("problem.pddl", self.problem(random)),
        ]
    }

    fn settings(self) -> String {
        let hidden = match self {
            Site::HiddenTotes => HIDE_TOTES,
            Site::BlockedLanes => HIDE_LANES,
            Site::Plain | Site::UrgentTotes => "",
        };
        let position = |place: Place| format!("{place} = [{}.0, {}.0]\n", place.x, place.y);
        format!(
            "{SETTINGS}{hidden}\n[positions]\n{}",
            String::from_iter(floor::places().into_iter().map(position))
        )
    }

    fn problem(self, random: &mut Seed) -> String {
        let mut problem = Generator::new(0);
        problem.declare("r", ROBOTS, "robot");
        problem.declare("tote", TOTES, "tote");
        problem.declare_named(&Vec::from_iter(floor::places().iter().map(Place::to_string)), "place");
        let starts = floor::draw_places(random, ROBOTS);
        for (r, start) in (1..).zip(&starts) {
            problem.init.push(format!("(robot-at r{r} {start}) (empty r{r})"));
        }
        for t in 1..=TOTES {
            let is_hidden = self == Site::HiddenTotes && t <= HIDDEN_TOTES;
            let tote = Tote::draw(random, if is_hidden { &PRIOR } else { &[10] });
            problem.init.push(format!("(tote-at tote{t} {})", tote.place));
            problem.init.extend(self.more_about(t, &tote, &starts));
            problem.goal.push(format!("(tote-at tote{t} {})", tote.goal));
        }
        let free = floor::places().into_iter().filter(|place| !starts.contains(place));
        problem.init.extend(free.map(|place| format!("(free {place})")));
        let blocked =
            floor::draw_closures(random, if self == Site::BlockedLanes { BLOCKED_LANES } else { 0 });
        for lane in floor::lanes() {
            problem.init.push(both_ways("lane", lane).join(" "));
            problem.init.extend((!blocked.contains(&lane)).then(|| both_ways("clear", lane).join(" ")));
        }
        problem.text("site")
    }

    /// The window or the candidates of the tote with the number `t`.
    fn more_about(self, t: usize, tote: &Tote, starts: &[Place]) -> Vec<String> {
        match self {
            Site::UrgentTotes if t <= URGENT_TOTES => {
                let due = tote.steps_from(starts[t - 1]) + SLACK;
                vec![format!("(accepted tote{t}) (at {due} (not (accepted tote{t})))")]
            }
            Site::UrgentTotes => vec![format!("(accepted tote{t})")],
            Site::HiddenTotes => {
                let prior = |&(place, tenths): &(Place, usize)| {
                    format!("(= (prior tote{t} {place}) {})", tenths as f64 / 10.0)
                };
                tote.candidates.iter().map(prior).collect()
            }
            Site::Plain | Site::BlockedLanes => Vec::new(),
        }
    }
}

/// The facts of a predicate about a lane.
pub fn both_ways(predicate: &str, (a, b): Lane) -> [String; 2] {
    [format!("({predicate} {a} {b})"), format!("({predicate} {b} {a})")]
}
