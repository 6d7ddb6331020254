//! A scenario of the testbed: the grid with one robot to a cell, for robots that drive only the way they face and have
//! to turn.

use lamma_pddl::ast::{Init, TypedName};
use lamma_pddl::parse_ground_atom;

use super::{Scenario, traffic_problem};
use crate::rng::Rng;

const DOMAIN: &str = include_str!("../../domains/turning.pddl");
/// Clockwise, each with its step in columns and rows.
const HEADINGS: [(&str, (i32, i32)); 4] =
    [("east", (1, 0)), ("south", (0, 1)), ("west", (-1, 0)), ("north", (0, -1))];

/// The column and the row of a cell such as `c3-0`.
fn coordinates(name: &str) -> Option<(i32, i32)> {
    let (column, row) = name.strip_prefix('c')?.split_once('-')?;
    Some((column.parse().ok()?, row.parse().ok()?))
}

impl Scenario {
    /// The world with traffic, in which the seed draws the robots' headings. It is not among [`Scenario::all`], whose
    /// length decides which scenario a seed has.
    pub fn with_headings(seed: u64) -> Self {
        let mut problem = traffic_problem().1;
        let mut rng = Rng::new(seed);
        let is_declared = |name: &str| problem.objects.iter().any(|object| object.name == name);
        let mut facts = Vec::new();
        for object in &problem.objects {
            let name = object.name.as_str();
            if object.types[0].as_str() == "robot" {
                let (heading, _) = HEADINGS[rng.range(0, HEADINGS.len() as u64) as usize];
                facts.push(format!("(heading-of {heading} {name})"));
            }
            let Some((column, row)) = coordinates(name) else { continue };
            for (heading, (right, down)) in HEADINGS {
                let neighbour = format!("c{}-{}", column + right, row + down);
                if is_declared(&neighbour) {
                    facts.push(format!("(bearing {name} {neighbour} {heading})"));
                }
            }
        }
        for (index, (heading, _)) in HEADINGS.into_iter().enumerate() {
            let (next, _) = HEADINGS[(index + 1) % HEADINGS.len()];
            facts.extend([format!("(beside {heading} {next})"), format!("(beside {next} {heading})")]);
            problem.objects.push(TypedName::new(heading, "heading"));
        }
        let facts = facts.iter().map(|fact| parse_ground_atom(fact).expect("the fact parses"));
        problem.init.extend(facts.map(Init::Fact));
        Scenario::on_map(DOMAIN, &problem, &["drive", "turn", "load", "unload"])
    }
}
