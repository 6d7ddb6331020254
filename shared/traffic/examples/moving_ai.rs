//! Routes the Moving AI scenarios (`*.scen`, with their maps) of a folder, and prints each makespan beside the longest
//! shortest path, which is a lower bound.
//!
//! ```sh
//! cargo run -p lamma-traffic --example moving_ai -- FOLDER [EFFORT]
//! ```

use std::error::Error;
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use lamma_traffic::{Edge, Graph, Objective, Place, Problem, Robot, route};

const FLEETS: [usize; 5] = [5, 10, 20, 50, 100];
const DEFAULT_EFFORT: u64 = 10_000_000;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<()> {
    let mut arguments = std::env::args().skip(1);
    let folder = arguments.next().ok_or("usage: moving_ai FOLDER [EFFORT]")?;
    let effort = arguments.next().map_or(Ok(DEFAULT_EFFORT), |effort| effort.parse());
    let effort = effort.map_err(|error| format!("EFFORT must be a whole number: {error}"))?;
    let entries = fs::read_dir(&folder).map_err(|error| format!("{folder}: {error}"))?;
    let mut files: Vec<_> = entries.flatten().map(|entry| entry.path()).collect();
    files.retain(|file| file.extension().is_some_and(|extension| extension == "scen"));
    files.sort();
    println!("{:36} robots bound makespan ratio seconds", "scenario");
    for file in files {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let all = read_scenario(&file).map_err(|error| format!("{}: {error}", file.display()))?;
        for fleet in FLEETS.into_iter().filter(|&fleet| fleet <= all.robots.len()) {
            let with = |robots: &[Robot]| Problem { robots: robots.to_vec(), ..all.clone() };
            let alone = all.robots[..fleet].chunks(1).filter_map(|one| route(&with(one), 0, &|| false).ok());
            let bound = alone.map(|routes| routes.makespan).max().unwrap_or(0);
            let started = Instant::now();
            let result = match route(&with(&all.robots[..fleet]), effort, &|| false) {
                Ok(routes) => format!("{:8} {:5.2}", routes.makespan, routes.makespan as f64 / bound as f64),
                Err(reason) => format!("{:>14}", format!("{reason:?}")),
            };
            println!("{name:36} {fleet:6} {bound:5} {result} {:7.2}", started.elapsed().as_secs_f64());
        }
    }
    Ok(())
}

/// One robot for each trip, on a grid of exclusive cells with moves in four directions.
fn read_scenario(file: &Path) -> Result<Problem> {
    let text = fs::read_to_string(file)?;
    let trips = text.lines().skip(1).map(|line| line.split_whitespace().collect::<Vec<_>>());
    let trips: Vec<_> = trips.filter(|fields| fields.len() >= 8).collect();
    let map = file.with_file_name(trips.first().ok_or("it has no trips")?[1]);
    let map = fs::read_to_string(&map).map_err(|error| format!("{}: {error}", map.display()))?;
    let rows: Vec<&str> = map.lines().skip(4).filter(|row| !row.is_empty()).collect();
    let width = rows.first().map_or(0, |row| row.len());
    let place = |x: usize, y: usize| (x < width && y < rows.len()).then(|| (y * width + x) as Place);

    let capacity: Vec<u32> = rows.concat().bytes().map(|sign| u32::from(sign == b'.')).collect();
    let edges = (0..capacity.len()).map(|cell| {
        let (x, y) = (cell % width, cell / width);
        let near = [(x + 1, y), (x.wrapping_sub(1), y), (x, y + 1), (x, y.wrapping_sub(1))];
        let edge = |to| Edge { to, duration: 1, vacates: 1, lane: None, cost: 1.0, energy: 0.0 };
        near.into_iter().filter_map(|(x, y)| place(x, y)).map(edge).collect()
    });
    let graphs = vec![Graph { edges: edges.collect() }];
    let mut robots = Vec::new();
    for trip in trips {
        let cell = |field: usize| -> Result<Place> {
            Ok(place(trip[field].parse()?, trip[field + 1].parse()?).ok_or("a trip leaves the map")?)
        };
        let (start, end) = (cell(4)?, Some(cell(6)?));
        robots.push(Robot { graph: 0, start, ready: 0, stops: Vec::new(), end, charge: f64::INFINITY });
    }
    Ok(Problem { capacity, zones: Vec::new(), graphs, robots, objective: Objective::Makespan })
}
