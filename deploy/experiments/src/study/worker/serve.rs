//! The hidden command `lamma study-worker`: a process that carries out one `Order` of a study in the study's folder,
//! and prints the answer. An order checks runs, draws a case, makes a run or measures the transport.

use std::io::{BufRead, Read, Write};
use std::path::Path;
use std::time::Duration;

use crate::result_log::fresh_run_folder;
use lamma_bus::process::signal_self;
use lamma_pddl::ast::Condition;
use lamma_team::error::Failure;
use lamma_team::fault::Robots;
use lamma_team::inject::check::check;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use lamma_team::{Transport, exit};
use rustix::process::Signal;
use serde_json::{Value, json};

use super::case::{Case, draw};
use super::order::{Order, Refusal, RunOrder};
use super::world;
use crate::engine::orphans::adopt_orphans;
use crate::fault::campaign::Resolve;
use crate::fault::observation::Observation;
use crate::scale::{self, Sizes};

/// The time limit of the transport benchmark.
const BARRIER_LIMIT: Duration = Duration::from_secs(600);

/// How long a run gets to shut down after SIGTERM, before the worker exits anyway.
const TEARDOWN: Duration = Duration::from_secs(10);

/// Reads an order from the standard input, and prints its answer as a line of JSON.
pub fn serve_order(resolve: Resolve) -> Result<u8, Failure> {
    let mut line = String::new();
    std::io::stdin().lock().read_line(&mut line).map_err(Failure::fault)?;
    let order = serde_json::from_str(&line).map_err(|e| {
        Failure::bad_input(format!("this process can only be started by `lamma study` ({e})"))
    })?;
    // The input ends when the study is interrupted or killed. After a SIGTERM, a run leaves nothing behind.
    let watch = || {
        let _ = std::io::stdin().read(&mut [0]);
        let _ = signal_self(Signal::TERM);
        // Once a run is over the signal does nothing, and judging a large team may take minutes.
        std::thread::sleep(TEARDOWN);
        std::process::exit(exit::GAVE_UP.into());
    };
    std::thread::Builder::new().spawn(watch).map_err(Failure::fault)?;
    let here = std::env::current_dir().map_err(Failure::fault)?;
    let refusal = |failure: Failure| {
        let mut deviations = failure.deviations.clone();
        deviations.iter_mut().for_each(|it| it.text = without_prefix(&it.text, &here));
        Refusal { code: failure.code, text: without_prefix(&failure.text, &here), deviations }
    };
    let answer = answer(order, resolve).map_err(refusal);
    writeln!(std::io::stdout(), "{}", json!(answer)).map_err(Failure::host)?;
    Ok(exit::SUCCESS)
}

fn answer(order: Order, resolve: Resolve) -> Result<Value, Failure> {
    Ok(match order {
        Order::Check(runs) => {
            for (description, run) in runs {
                let described =
                    |failure: Failure| Failure { text: format!("{description}: {failure}"), ..failure };
                check_run(&run, resolve).map_err(described)?;
            }
            Value::Null
        }
        Order::Draw { subject, wanted, seed } => {
            world::write(&subject)?;
            json!(Case::draw(&subject, &wanted, seed, resolve)?)
        }
        Order::Run { run, folder, is_kept_if_completed } => {
            adopt_orphans()?;
            json!(observe(run, Path::new(&folder), is_kept_if_completed, resolve)?)
        }
        Order::Barrier { is_zenoh, robots, seed } => {
            let sizes = Sizes {
                bus: if is_zenoh { Transport::Zenoh } else { Transport::Iceoryx2 },
                agents: robots,
                workers: None,
                rounds: Sizes::default_rounds(robots),
                seed,
                limit: BARRIER_LIMIT,
                recorded: false,
            };
            let scratch = tempfile::tempdir().map_err(Failure::fault)?;
            let folder = scratch.path().join("run");
            fresh_run_folder(&folder)?;
            json!(scale::run(&sizes, &folder)?.barrier_us)
        }
    })
}

/// Does all that can be done short of starting the run. Its faults have not been drawn yet.
fn check_run(run: &RunOrder, resolve: Resolve) -> Result<(), Failure> {
    world::write(&run.subject)?;
    let (spec, bus) = run.subject.spec(&run.options, resolve)?;
    let inject = draw(&run.faults, &Robots::of(&spec.source), None, spec.seed)?;
    let spec = RunSpec { inject, ..spec };
    if spec.workers.is_some() && bus != Transport::Iceoryx2 {
        return Err(Failure::bad_input("--workers needs --bus iceoryx2"));
    }
    let world = spec.world()?;
    if let World::Team(task) = &world
        && spec.source.task().is_none()
        && task.goal == Condition::TRUE
    {
        return Err(Failure::bad_input(
            "the problem has no goal: specify an `instruction` or a `goal` under [task]",
        ));
    }
    spec.judging_goal(&world)?;
    check(&spec, &world)?;
    spec.write(tempfile::tempdir().map_err(Failure::fault)?.path(), &world)
}

fn observe(
    run: RunOrder,
    folder: &Path,
    is_kept_if_completed: bool,
    resolve: Resolve,
) -> Result<Observation, Failure> {
    let (spec, bus) = run.subject.spec(&run.options, resolve)?;
    // The run of a study that was killed may still be writing when the next attempt begins.
    let draft = world::draft_beside(folder)?;
    let working = draft.path().join(folder.file_name().unwrap_or_default());
    let inject = run.faults.iter().map(|fault| fault.parse()).collect::<Result<_, _>>();
    let inject = inject.map_err(Failure::bad_input)?;
    let mut observation = Observation::of(&RunSpec { inject, ..spec }, bus, &working)?;
    let here = std::env::current_dir().map_err(Failure::fault)?;
    let relative = |text: &str| without_prefix(&replaced(text, &working, folder), &here);
    let why = relative(&observation.why);
    observation.why = why;
    observation.deviations.iter_mut().for_each(|it| it.text = relative(&it.text));
    if is_kept_if_completed || observation.makespan.is_none() {
        let unwritable = |error: std::io::Error| Failure::io("write", folder, &error);
        // The journals are removed: only a restart needs them, and their checksums forbid rewriting the paths in them.
        let _ = std::fs::remove_dir_all(working.join("journal"));
        rewrite_files(&working, &relative).map_err(unwritable)?;
        let _ = std::fs::remove_dir_all(folder);
        std::fs::rename(&working, folder).map_err(unwritable)?;
    }
    Ok(observation)
}

/// Replaces the path `old` by `new` in the text, also where it is escaped as in JSON.
fn replaced(text: &str, old: &Path, new: &Path) -> String {
    let (old, new) = (old.to_string_lossy(), new.to_string_lossy());
    let escaped = json!(old).to_string();
    text.replace(&*old, &new).replace(&escaped[1..escaped.len() - 1], &new)
}

/// The text with the paths in `folder` made relative to it.
fn without_prefix(text: &str, folder: &Path) -> String {
    replaced(&replaced(text, &folder.join(""), Path::new("")), folder, Path::new("."))
}

fn rewrite_files(folder: &Path, rewrite: &dyn Fn(&str) -> String) -> std::io::Result<()> {
    for entry in std::fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            rewrite_files(&entry.path(), rewrite)?;
        } else if entry.file_type()?.is_file()
            && let Ok(text) = std::fs::read_to_string(entry.path())
        {
            let rewritten = rewrite(&text);
            if rewritten != text {
                std::fs::write(entry.path(), rewritten)?;
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_become_relative_in_logs_and_in_json() {
        let text = r#"/a "b"/w/p.pddl {"directory": "/a \"b\"", "file": "/a \"b\"/w"}"#;
        assert_eq!(
            without_prefix(text, Path::new("/a \"b\"")),
            r#"w/p.pddl {"directory": ".", "file": "w"}"#
        );
    }
}
