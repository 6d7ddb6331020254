//! `lamma export`: a run in the formats of other tools.

use std::io::Write;
use std::path::Path;

use lamma_report::export;
use lamma_report::export::ExportTo;
use lamma_report::look::find;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::output::OutputFile;

use crate::cli::ExportArgs;
use crate::out::say;

/// Writes the files and says where they are.
pub fn export(args: &ExportArgs) -> Result<u8, Failure> {
    let folder = find::folder(args.run.run.as_deref())?;
    let files = export::export(&folder, args.to)?;
    if args.out.as_deref() == Some(Path::new("-")) {
        let [file] = files.as_slice() else {
            return Err(Failure::bad_input("this format consists of two files: pass a folder with --out"));
        };
        // A reader that has gone has seen what it wanted.
        let _ = std::io::stdout().write_all(&file.bytes);
        return Ok(exit::SUCCESS);
    }
    let mut paths = Vec::new();
    for file in &files {
        paths.push(match &args.out {
            // Two files go into a folder of that name.
            Some(out) if files.len() > 1 => out.join(file.name),
            Some(out) => out.clone(),
            None => Path::new("export").join(file.name),
        });
    }
    let output =
        |path| if args.out.is_some() { OutputFile::at(path) } else { OutputFile::within(&folder, path) };
    // A domain without its problem is of no use.
    paths.iter().try_for_each(|path| output(path.as_path()).check())?;
    for (file, path) in files.iter().zip(&paths) {
        let shown = if args.out.is_some() { path.clone() } else { folder.join(path) };
        create_parent(&shown)?;
        output(path.as_path()).write(&file.bytes)?;
        say(shown.display());
    }
    eprintln!("{}", hint(args.to));
    Ok(exit::SUCCESS)
}

fn create_parent(path: &Path) -> Result<(), Failure> {
    path.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(|e| {
        Failure::bad_input(format!("cannot write {}: {e}; choose another path with --out", path.display()))
    })
}

/// What to do with it.
fn hint(to: ExportTo) -> &'static str {
    match to {
        ExportTo::Perfetto => "open it at https://ui.perfetto.dev (the file is not uploaded)",
        ExportTo::Mcap => "open it with Foxglove, Lichtblick or PlotJuggler",
        ExportTo::Dot => "render it with: dot -Tsvg FILE -o plan.svg",
        ExportTo::Ai2thor => "append it to LaMMA-P's AI2-THOR connector script, and run the result",
        ExportTo::Bt => "open it with Groot2, or load it with BehaviorTree.CPP 4.6 or later",
        ExportTo::Mapddl => "run it in that folder: lamma run --pddl domain.pddl problem.pddl",
    }
}
