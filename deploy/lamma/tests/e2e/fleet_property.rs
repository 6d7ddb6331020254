//! Over the solvable worlds of `tests/benchmarks/fleets/generated.py`, which mix loads, batteries, a shared resource, windows,
//! exclusive places, doors, a lift with seats and precedence: the team's plan is valid, and its makespan hardly depends on
//! how the world is written, or on its unit of time.
//!
//! `LAMMA_SEEDS=FROM..TO` chooses the seeds.

use std::process::Command;

use crate::tools::{Folder, json, output};

const GENERATOR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/benchmarks/fleets/generated.py");

/// The first has readable names. The others draw names, orders and polarities.
const RENAMINGS: [&str; 3] = ["0", "1", "2"];

/// The longest makespan of a world's renamings is at most this many times the shortest of those that the scheduler made.
/// Insertion is a random search, which may find a shorter plan for one renaming only.
const SPREAD: f64 = 1.05;
/// The same for a world and its copy in another unit of time.
const SCALED_SPREAD: f64 = 1.02;

/// The makespan of a plan in the world, if the validator accepts it.
fn validate(folder: &Folder, world: &str, plan: &str) -> Result<f64, String> {
    let [domain, problem, plan] = ["domain.pddl", "problem.pddl", plan].map(|file| format!("{world}/{file}"));
    let (code, verdict) = json(&output(folder, &["validate", &domain, &problem, &plan, "--format", "json"]));
    match code {
        0 => Ok(verdict["makespan"].as_f64().unwrap()),
        _ => Err(format!("{plan}: {}", verdict["reason"])),
    }
}

struct Solved {
    /// In the unscaled unit.
    makespan: f64,
    is_scheduled: bool,
}

/// Writes one renaming of the seed's world, and has the team solve it.
fn solve(folder: &Folder, seed: u64, renaming: &str, options: &[&str]) -> Result<Solved, String> {
    let world = format!("renaming-{renaming}{}", options.concat());
    let mut generator = Command::new("python3");
    generator
        .args(["-B", GENERATOR, &seed.to_string(), renaming, &world])
        .args(options)
        .current_dir(&folder.0);
    let written = generator.output().unwrap();
    assert!(written.status.success(), "{}", String::from_utf8_lossy(&written.stderr));
    validate(folder, &world, "witness.plan")?;

    let plan = format!("{world}/team.plan");
    let args = ["solve", "--world", &world, "--plan-file", &plan, "--bus", "inproc", "--format", "json"];
    let (code, result) = json(&output(folder, &args));
    if code != 0 {
        return Err(format!("{world}: exit code {code}: {}", result["reason"]));
    }
    let scale = std::fs::read_to_string(folder.0.join(&world).join("scale.txt")).unwrap();
    let makespan = validate(folder, &world, "team.plan")? / scale.parse::<f64>().unwrap();
    let plan = &result["plan"];
    let is_scheduled = plan["allocator"] == "scheduler" && plan["declined"] == serde_json::json!([]);
    Ok(Solved { makespan, is_scheduled })
}

fn check(folder: &Folder, seed: u64) -> Result<(), String> {
    let mut makespans = Vec::new();
    let mut shortest_schedule = f64::INFINITY;
    for renaming in RENAMINGS {
        let solved = solve(folder, seed, renaming, &[])?;
        makespans.push(solved.makespan);
        if solved.is_scheduled {
            shortest_schedule = shortest_schedule.min(solved.makespan);
        }
    }
    let scaled = solve(folder, seed, RENAMINGS[0], &["--scaled"])?.makespan;
    if scaled.max(makespans[0]) > SCALED_SPREAD * scaled.min(makespans[0]) {
        return Err(format!("in another unit of time the makespan is {scaled} instead of {}", makespans[0]));
    }
    if makespans.iter().any(|&makespan| makespan > SPREAD * shortest_schedule) {
        return Err(format!("the makespans are {makespans:?}"));
    }
    Ok(())
}

#[test]
#[ignore = "needs Python"]
fn plans_are_valid_and_as_short_however_a_world_is_written() {
    // Five consecutive seeds have every kind of load, and every twist.
    let seeds = std::env::var("LAMMA_SEEDS").unwrap_or("0..5".into());
    let (from, to) = seeds.split_once("..").expect("LAMMA_SEEDS is FROM..TO");
    let mut failures = Vec::new();
    for seed in from.parse::<u64>().unwrap()..to.parse().unwrap() {
        let folder = Folder::new(&format!("fleet-property-{seed}"));
        if let Err(why) = check(&folder, seed) {
            failures.push(format!("seed {seed}, kept in {}: {why}", folder.0.display()));
            std::mem::forget(folder);
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
