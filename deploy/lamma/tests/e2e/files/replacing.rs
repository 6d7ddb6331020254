//! No command replaces a file that lamma did not write.

use std::collections::BTreeSet;
use std::fs;

use crate::team::Team;
use crate::tools::{Folder, output};

const MINE: &str = "written by hand\n";
const RUN: &str = "run --world w --bus inproc --effort quick";
const FAULT: &str = "fault|--world|w|--fault|kill r2 at time 1|--bus|inproc|--effort|quick";

/// The words are separated by `|` if there is one, and else by spaces.
fn call(folder: &Folder, line: &str) -> (Option<i32>, String) {
    let out = output(folder, &Vec::from_iter(line.split(if line.contains('|') { '|' } else { ' ' })));
    (out.status.code(), String::from_utf8_lossy(&out.stderr).into_owned())
}

fn succeed(folder: &Folder, line: &str) {
    let (code, errors) = call(folder, line);
    assert_eq!(code, Some(0), "{line}: {errors}");
}

fn with_world(name: &str) -> Folder {
    let folder = Folder::new(name);
    succeed(&folder, "new --world w --example warehouse --robots 2 --goals 2");
    folder
}

/// Puts a file of the user's at `path`, expects the command to refuse and to leave it alone, and removes it again.
fn assert_spared(folder: &Folder, line: &str, path: &str) {
    let file = folder.0.join(path);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(&file, MINE).unwrap();
    let (code, errors) = call(folder, line);
    assert_eq!(fs::read_to_string(&file).ok().as_deref(), Some(MINE), "{line}: {path}");
    assert!(code == Some(20) && errors.contains("choose another"), "{line}: {path}: {code:?} {errors}");
    fs::remove_file(file).unwrap();
}

#[test]
fn a_world_is_neither_a_run_folder_nor_replaced_by_an_export() {
    let folder = with_world("spared-world");
    let content =
        || ["domain.pddl", "problem.pddl"].map(|name| fs::read(folder.0.join("w").join(name)).unwrap());
    let before = content();
    succeed(&folder, RUN);
    for line in [
        format!("{RUN} --run-dir w").as_str(),
        "up --world w --run-dir w",
        "prepare --world w --run-dir w",
        "export --to mapddl --out w",
    ] {
        let (code, errors) = call(&folder, line);
        assert!(code == Some(20) && errors.contains("domain.pddl"), "{line}: {errors}");
    }
    assert!(content() == before && !folder.0.join("w/robots/r1.pddl").exists());
}

#[test]
#[ignore = "long"]
fn a_named_file_is_replaced_only_while_it_is_as_lamma_wrote_it() {
    let folder = with_world("spared-files");
    succeed(&folder, &format!("{RUN} --run-dir run"));
    succeed(&folder, &format!("{FAULT}|--out|faults"));
    let cases = [
        ("plan w/domain.pddl w/problem.pddl --plan-file file", "file"),
        ("solve --world w --bus inproc --effort quick --plan-file file", "file"),
        ("export run --to dot --out file", "file"),
        ("report run --out file", "file"),
        ("scale --agents 2 --rounds 1 --plot file", "file"),
        ("export run --to mapddl --out task", "task/problem.pddl"),
        ("export run --to bt", "run/export/plan.xml"),
        ("report run", "run/report.html"),
        ("report faults", "faults/report.html"),
        ("compare faults --out .", "table.tex"),
    ];
    // The first five commands replace each other's file.
    for (line, path) in cases {
        if !folder.0.join(path).exists() {
            assert_spared(&folder, line, path);
        }
        succeed(&folder, line);
    }
    for (line, path) in cases {
        assert_spared(&folder, line, path);
    }
    let printed = output(&folder, &["plan", "w/domain.pddl", "w/problem.pddl", "--plan-file", "/dev/stderr"]);
    assert!(
        printed.status.success() && String::from_utf8_lossy(&printed.stderr).contains("; cost"),
        "{printed:?}"
    );
}

#[test]
#[ignore = "long"]
fn experiments_spare_the_files_and_folders_that_have_their_names() {
    let folder = with_world("spared-experiments");
    let fault = format!("{FAULT}|--out|.");
    let fault = fault.as_str();
    let scale = "scale --agents 2 --rounds 1 --out out";
    folder.file("study.toml", "seeds = 1\n[task]\nworld = 'w'\n[factors]\nbus = 'inproc'\neffort = 'quick'");
    for (line, path) in [
        ("study study.toml --out .", "tables.tex"),
        (fault, "tables.tex"),
        (scale, "out/table.md"),
        (fault, "runs/run-1/logs/training.log"),
    ] {
        assert_spared(&folder, line, path);
    }
    folder.file("scale.svg", MINE);
    succeed(&folder, scale);
    assert_eq!(fs::read_to_string(folder.0.join("scale.svg")).unwrap(), MINE);
    assert!(folder.0.join("out/scale.svg").is_file());
}

/// This fails if runs or teams gain a file that `lamma_team::run::folder` does not list.
#[test]
#[ignore = "long"]
fn a_run_folder_may_hold_other_files_but_none_with_a_name_that_runs_use() {
    let folder = with_world("spared-run-files");
    fs::create_dir(folder.0.join("once")).unwrap();
    folder.file("once/notes.txt", MINE);
    succeed(&folder, "run|--world|w|--effort|quick|--fault|kill r2 at time 1|--run-dir|once");
    fs::remove_file(folder.0.join("once/notes.txt")).unwrap();
    let team = Team::up(&folder, &["--world", "w", "--http", "0"]);
    team.achieve("(tote-at tote1 bay1)");
    let entries = ["once", "run"].into_iter().flat_map(|name| folder.0.join(name).read_dir().unwrap());
    let names = BTreeSet::from_iter(entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()));
    drop(team);
    for name in names.iter().filter(|name| !name.starts_with('.')) {
        assert_spared(&folder, &format!("{RUN} --run-dir other"), &format!("other/{name}"));
    }
}
