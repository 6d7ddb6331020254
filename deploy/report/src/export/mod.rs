//! Handing a run on to other tools, from its record.

mod ai2thor;
mod behaviour_tree;
mod course;
mod dot;
mod ma_pddl;
#[cfg(feature = "mcap")]
mod mcap;
mod overlap;
mod perfetto;
mod protobuf;

use std::path::Path;

use lamma_protocol::record::{Begin, RawLine};
use lamma_team::error::Failure;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;

use crate::look::reader::Reader;
use course::Course;
use overlap::StartWaits;

/// Formats of other tools.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExportTo {
    /// A trace for ui.perfetto.dev: who did what when, in real time.
    Perfetto,
    /// A recording for Foxglove, Lichtblick or PlotJuggler.
    Mcap,
    /// A graph of the plan for Graphviz: what had to wait for what.
    Dot,
    /// Python for AI2-THOR, in the shape of LaMMA-P's generated code: a thread for each robot.
    Ai2thor,
    /// A behaviour tree for BehaviorTree.CPP 4 and Groot2.
    Bt,
    /// The task as multi-agent PDDL: a domain and a problem, which `lamma run --pddl` takes.
    Mapddl,
}

/// A file that was made of a run.
pub struct Export {
    /// What it is called if nobody says otherwise.
    pub name: &'static str,
    /// What is in it.
    pub bytes: Vec<u8>,
}

fn one(name: &'static str, bytes: impl Into<Vec<u8>>) -> Vec<Export> {
    vec![Export { name, bytes: bytes.into() }]
}

fn start_waits(folder: &Path, course: &Course) -> Result<StartWaits, Failure> {
    let spec = RunSpec::read(folder)?;
    let timing = spec.timing()?;
    if timing.durative.is_empty() {
        return Ok(StartWaits::new());
    }
    Ok(match spec.world()? {
        World::Team(task) => overlap::start_waits(course, &task, &timing),
        World::Household(_) => StartWaits::new(),
    })
}

/// Says that an export has what the run's team could not see, if anything was hidden. Gives the warning.
fn warn_of_truth(folder: &Path, subject: &str) -> Option<String> {
    let hidden = RunSpec::read(folder).and_then(|spec| spec.hidden()).ok().filter(|it| !it.is_empty())?;
    let predicates = Vec::from_iter(hidden.0.keys().map(ToString::to_string)).join(", ");
    let warning = format!("{subject} contains the true facts that were hidden from the team: {predicates}");
    eprintln!("warning: {warning}");
    Some(warning)
}

/// What the run in `folder` is in another tool's format: one file, or a domain and a problem.
pub fn export(folder: &Path, to: ExportTo) -> Result<Vec<Export>, Failure> {
    let mut reader = Reader::open(folder)?;
    let lines = reader.raw_lines();
    let parsed = |lines: Vec<RawLine>| lines.into_iter().filter_map(RawLine::parse);
    let course = |lines| {
        let course = Course::of(parsed(lines));
        match course.steps.is_empty() {
            true => Err(Failure::bad_input(
                "this run has no executed or planned steps: there is nothing to export",
            )),
            false => Ok(course),
        }
    };
    Ok(match to {
        ExportTo::Perfetto => one("trace.pftrace", perfetto::trace(&reader.begin, parsed(lines))),
        ExportTo::Mcap => {
            let recording = recording(&reader.begin, lines)?;
            warn_of_truth(folder, "the recording");
            one("run.mcap", recording)
        }
        ExportTo::Dot => one("plan.dot", dot::graph(&course(lines)?)),
        ExportTo::Ai2thor => {
            let course = course(lines)?;
            ai2thor::check(&course).map_err(Failure::bad_input)?;
            one("plan.py", ai2thor::module(&course))
        }
        ExportTo::Bt => {
            let course = course(lines)?;
            behaviour_tree::check(&course).map_err(Failure::bad_input)?;
            let waits = start_waits(folder, &course).unwrap_or_else(|failure| {
                eprintln!(
                    "warning: {failure}; the task could not be loaded, so the behaviour tree \
                    can make a step wait for another step to finish, but not for one to start"
                );
                StartWaits::new()
            });
            one("plan.xml", behaviour_tree::tree(&course, &waits))
        }
        ExportTo::Mapddl => {
            let (domain, mut problem) = ma_pddl::task(folder, parsed(lines))?;
            if let Some(warning) = warn_of_truth(folder, "problem.pddl") {
                problem.insert_str(0, &format!("; {warning}\n"));
            }
            vec![
                Export { name: "domain.pddl", bytes: domain.into() },
                Export { name: "problem.pddl", bytes: problem.into() },
            ]
        }
    })
}

#[cfg(feature = "mcap")]
fn recording(begin: &Begin, lines: Vec<RawLine>) -> Result<Vec<u8>, Failure> {
    mcap::recording(begin, lines).map_err(Failure::fault)
}

#[cfg(not(feature = "mcap"))]
fn recording(_begin: &Begin, _lines: Vec<RawLine>) -> Result<Vec<u8>, Failure> {
    Err(Failure::bad_input(
        "lamma was built without MCAP support; to enable it, run: cargo build --release -p lamma --features mcap",
    ))
}
