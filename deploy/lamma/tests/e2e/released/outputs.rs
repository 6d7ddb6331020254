//! Stored folders open whole: `logs`, the report's data and every export give what `outputs.tar.gz` holds beside them.
//!
//! Release 0.1.9 made these snapshots. To make those of another release, or to accept a deliberate change, set
//! `LAMMA_SNAPSHOTS_BY` to the path of a `lamma` program and run the test of that release.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use super::fixtures;
use crate::tools::Folder;

const ARCHIVE: &str = "outputs.tar.gz";
const EXPORTS: [&str; 6] = ["perfetto", "mcap", "dot", "ai2thor", "bt", "mapddl"];

/// The files below a folder, by their relative paths.
fn files(root: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let (mut found, mut open) = (BTreeMap::new(), vec![root.to_path_buf()]);
    while let Some(folder) = open.pop() {
        for path in folder.read_dir().unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                open.push(path);
            } else {
                found.insert(path.strip_prefix(root).unwrap().to_path_buf(), fs::read(&path).unwrap());
            }
        }
    }
    found
}

fn tar(folder: &Path, args: &[&str]) {
    assert!(Command::new("tar").args(args).current_dir(folder).status().unwrap().success(), "tar {args:?}");
}

/// The JSON from which a report's page draws itself.
fn data_of(page: &str) -> String {
    let element = page.split_once("<script type=\"application/json\"").unwrap().1;
    let json = element.split_once('>').unwrap().1.split_once("</script>").unwrap().0;
    format!("{:#}\n", serde_json::from_str::<Value>(json).unwrap())
}

/// Writes what the program makes of a run or an experiment into `out`. Of a refusal, only the exit code is kept.
fn open(program: &Path, site: &Path, stored: &Path, out: &Path) {
    fs::create_dir_all(out).unwrap();
    // The paths of a study's runs are relative to its folder.
    let here = if stored.starts_with("study") { site.join("study") } else { site.into() };
    let call = |name: &str, args: &[&str]| {
        let mut command = Command::new(program);
        command.arg(args[0]).arg(site.join(stored)).args(&args[1..]).current_dir(&here).stdin(Stdio::null());
        let ended = command.output().unwrap();
        if !ended.status.success() {
            fs::write(out.join(format!("{name}.refused")), format!("{:?}\n", ended.status.code())).unwrap();
        }
        ended.stdout
    };
    call("report", &["report", "--out", out.join("report.html").to_str().unwrap()]);
    if site.join(stored).join("record.jsonl").is_file() {
        fs::write(out.join("logs.txt"), call("logs", &["logs"])).unwrap();
        fs::write(out.join("logs.jsonl"), call("logs", &["logs", "--format=json"])).unwrap();
        for to in EXPORTS {
            call(to, &["export", "--to", to, "--out", out.join(to).to_str().unwrap()]);
        }
    }
}

/// All outputs for the stored folders whose paths begin with one of `prefixes`.
fn outputs(program: &Path, site: &Path, prefixes: &[&str]) -> BTreeMap<PathBuf, Vec<u8>> {
    let (out, here) = (Folder::new("released-outputs"), site.to_str().unwrap());
    let mut stored = BTreeSet::new();
    for (path, content) in files(site) {
        if path.ends_with("run.json") || path.ends_with("results.json") {
            // Exports load the run's world, and an experiment's report opens its runs.
            let text = String::from_utf8(content).unwrap().replace("\"/site", &format!("\"{here}"));
            fs::write(site.join(&path), text).unwrap();
        }
        let is_result = path.ends_with("record.jsonl") || path.ends_with("results.json");
        if is_result && prefixes.iter().any(|prefix| path.starts_with(prefix)) {
            stored.insert(path.parent().unwrap().to_path_buf());
        }
    }
    for folder in &stored {
        open(program, site, folder, &out.0.join(folder));
    }
    let mut outputs = BTreeMap::new();
    for (path, content) in files(&out.0) {
        let text = String::from_utf8(content).map(|text| text.replace(here, "/site"));
        match text {
            _ if path.ends_with(".lamma-written") => None,
            Ok(page) if path.extension().is_some_and(|it| it == "html") => {
                outputs.insert(path.with_extension("json"), data_of(&page).into_bytes())
            }
            Ok(text) => outputs.insert(path, text.into_bytes()),
            Err(binary) => outputs.insert(path, binary.into_bytes()),
        };
    }
    outputs
}

fn first_difference(then: &[u8], now: &[u8]) -> String {
    let (then, now) = (String::from_utf8_lossy(then), String::from_utf8_lossy(now));
    let same = then.lines().zip(now.lines()).take_while(|(then, now)| then == now).count();
    let line =
        |text: &str| String::from_iter(text.lines().nth(same).unwrap_or("(no line)").chars().take(300));
    format!("line {} was {:?}, and is {:?}", same + 1, line(&then), line(&now))
}

fn check(release: &str, prefixes: &[&str]) {
    let (copy, snapshots) = (fixtures("released-inputs"), Folder::new("released-snapshots"));
    let site = copy.0.join(release).canonicalize().unwrap();
    if site.join("study.tar.gz").is_file() {
        tar(&site, &["xzf", "study.tar.gz"]);
    }
    let archive = format!("{}/tests/released/{release}/{ARCHIVE}", env!("CARGO_MANIFEST_DIR"));
    if let Some(program) = std::env::var_os("LAMMA_SNAPSHOTS_BY") {
        for (path, content) in outputs(Path::new(&program), &site, prefixes) {
            let path = snapshots.0.join(path);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        let reproducible = ["--sort=name", "--mtime=@0", "--owner=0", "--group=0", "--numeric-owner"];
        return tar(&snapshots.0, &[&["czf", archive.as_str()], &reproducible[..], &["."]].concat());
    }
    tar(&snapshots.0, &["xzf", &archive]);
    let (then, now) = (files(&snapshots.0), outputs(Path::new(env!("CARGO_BIN_EXE_lamma")), &site, prefixes));
    assert!(!then.is_empty());
    let mut differences = Vec::new();
    for path in BTreeSet::from_iter(then.keys().chain(now.keys())) {
        let difference = match (then.get(path), now.get(path)) {
            _ if !cfg!(feature = "mcap") && path.file_stem().is_some_and(|it| it == "mcap") => continue,
            (Some(then), Some(now)) if then == now => continue,
            (Some(then), Some(now)) => first_difference(then, now),
            (Some(_), None) => "is missing".into(),
            (None, _) => "is new".into(),
        };
        differences.push(format!("{}: {difference}", path.display()));
    }
    assert!(differences.is_empty(), "compared with {archive}:\n{}", differences.join("\n"));
}

macro_rules! releases {
    ($($name:ident: $release:literal $prefixes:expr;)*) => {$(
        #[test]
        #[ignore = "long"]
        fn $name() {
            check($release, &$prefixes);
        }
    )*};
}

releases! {
    of_0_1_1: "." ["run", "bench", "campaign"];
    of_0_1_2: "15a6256" [""];
    of_0_1_3: "adcfa98" [""];
    of_0_1_4: "e10efd25" [""];
    of_0_1_5: "aeeae38f" [""];
    of_0_1_6: "c88245d5" [""];
    of_0_1_7: "1bc984ad" [""];
    of_0_1_8: "95b9f93c" [""];
    of_0_1_9: "798a39da" [""];
    of_0_2_0: "edec5973" [""];
}
