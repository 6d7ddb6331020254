//! The manual says what works: every `lamma` command in a block marked `sh` of README.md and docs/ is run, in order, in
//! a folder of its own for each page. In blocks marked `console`, commands stand behind `$` and are looked up only.
//!
//! A comment `# exit 12` at a command's end names the exit code that is right; 0 otherwise. Blocks marked `sh elsewhere` need
//! what a test does not have (other people's files, several hosts, a chat model, minutes): of these only the flags are
//! looked up in the command's help. Of `cargo` and script lines it is looked up that what they name is there.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

/// A command of the manual: where it stands, whether it is run, and itself on one line.
struct Line {
    at: String,
    runs: bool,
    text: String,
}

fn lines(page: &Path) -> Vec<Line> {
    let text = fs::read_to_string(page).unwrap();
    let (mut block, mut whole, mut found) = (None, String::new(), Vec::new());
    for (number, line) in text.lines().enumerate() {
        if let Some(kind) = line.trim_start().strip_prefix("```") {
            block = if block.is_none() { Some(kind.trim()) } else { None };
            continue;
        }
        let runs = match block {
            Some("sh") => true,
            Some("sh elsewhere") => false,
            // Here commands stand behind a prompt, and what they print beside them.
            Some("console") if line.starts_with("$ ") => false,
            _ => continue,
        };
        let line = line.strip_prefix("$ ").unwrap_or(line);
        whole.push_str(line.trim());
        if whole.ends_with('\\') {
            whole.pop();
            continue;
        }
        let text = std::mem::take(&mut whole);
        if !text.is_empty() && !text.starts_with('#') {
            let name = page.strip_prefix(root()).unwrap().display().to_string();
            found.push(Line { at: format!("{name}:{}", number + 1), runs, text });
        }
    }
    found
}

fn pages() -> Vec<PathBuf> {
    let docs = fs::read_dir(root().join("docs")).unwrap().map(|entry| entry.unwrap().path());
    let mut pages: Vec<PathBuf> = docs.filter(|page| page.extension().is_some_and(|e| e == "md")).collect();
    pages.push(root().join("README.md"));
    pages.sort();
    pages
}

/// The words of a `lamma` command, however the line calls it.
fn arguments(text: &str) -> Option<&str> {
    let rest = text.strip_prefix("cargo run -- ").or_else(|| text.strip_prefix("lamma "));
    rest.or((text == "lamma").then_some(""))
}

fn run(folder: &Path, text: &str) -> Output {
    let path = format!(
        "{}:{}",
        Path::new(env!("CARGO_BIN_EXE_lamma")).parent().unwrap().display(),
        std::env::var("PATH").unwrap()
    );
    // The commands are the project's own, and quote and redirect as a shell does.
    let text = format!("timeout 120 {text}");
    Command::new("sh")
        .args(["-c", &text])
        .current_dir(folder)
        .env("PATH", path)
        .env("PYTHONPATH", root().join("deploy/python"))
        .output()
        .unwrap()
}

#[test]
fn the_readmes_commands_work_in_order_in_an_empty_folder() {
    run_pages([root().join("README.md")]);
}

#[test]
fn every_command_of_the_manual_works() {
    run_pages(pages().into_iter().filter(|page| !page.ends_with("README.md")));
}

#[test]
fn links_lead_to_files() {
    for page in pages() {
        for link in fs::read_to_string(&page).unwrap().split("](").skip(1) {
            let file = link.split([')', '#']).next().unwrap();
            assert!(file.contains("://") || page.with_file_name(file).exists(), "{}: {file}", page.display());
        }
    }
}

fn run_pages(pages: impl IntoIterator<Item = PathBuf>) {
    let mut wrong = Vec::new();
    for page in pages {
        let name = page.file_stem().unwrap().to_string_lossy().into_owned();
        let folder = std::env::temp_dir().join(format!("lamma-manual-{}-{name}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        // Files that the manual speaks of are named from the project's root. The README needs none.
        for shown in ["deploy", "domains", "tests"].into_iter().filter(|_| name != "README") {
            std::os::unix::fs::symlink(root().join(shown), folder.join(shown)).unwrap();
        }
        // Tutorials ask the reader to save their first Python listing under this name.
        if let Some(listing) =
            fs::read_to_string(&page).unwrap().split("```").find_map(|b| b.strip_prefix("python\n"))
        {
            fs::write(folder.join("robot.py"), listing).unwrap();
        }
        for line in lines(&page).into_iter().filter(|line| line.runs) {
            let Some(arguments) = arguments(&line.text) else { continue };
            let (command, right) = match arguments.rsplit_once("# exit ") {
                Some((command, code)) => (command, code.trim().parse().unwrap()),
                None => (arguments, 0),
            };
            let output = run(&folder, &format!("lamma {command}"));
            if output.status.code() != Some(right) {
                let told = String::from_utf8_lossy(&output.stderr).into_owned();
                wrong.push(format!(
                    "{}: {}\n    {:?}: {}",
                    line.at,
                    line.text,
                    output.status.code(),
                    told.trim()
                ));
            }
        }
        fs::remove_dir_all(&folder).unwrap();
    }
    assert!(wrong.is_empty(), "commands of the manual fail:\n  {}", wrong.join("\n  "));
}

#[test]
fn what_the_manual_names_is_there() {
    let mut helps: BTreeMap<String, String> = BTreeMap::new();
    let mut wrong = Vec::new();
    for line in pages().iter().flat_map(|page| lines(page)) {
        let words: Vec<&str> = line.text.split('#').next().unwrap_or_default().split_whitespace().collect();
        let after = |flag: &str| words.iter().position(|w| *w == flag).and_then(|at| words.get(at + 1));
        if let Some(arguments) = arguments(&line.text) {
            let name = arguments.split_whitespace().next().unwrap_or_default().to_owned();
            let nested =
                arguments.split_whitespace().nth(1).filter(|w| name == "fault" && !w.starts_with(['-', '"']));
            let path: Vec<&str> = std::iter::once(name.as_str()).chain(nested).collect();
            let help = helps.entry(path.join(" ")).or_insert_with(|| {
                let output =
                    Command::new(env!("CARGO_BIN_EXE_lamma")).args(&path).arg("--help").output().unwrap();
                String::from_utf8_lossy(&output.stdout).into_owned()
            });
            let unquoted: String = arguments.split('"').step_by(2).collect::<Vec<_>>().join(" ");
            for flag in unquoted.split_whitespace().filter(|w| w.starts_with("--") && w.len() > 2) {
                let flag = flag.split('=').next().unwrap_or_default();
                if !help.contains(flag) {
                    wrong.push(format!("{}: `lamma {}` has no {flag}", line.at, path.join(" ")));
                }
            }
        } else if let Some(example) = after("--example") {
            let there = ["shared", "agents", "coordinator", "domains", "tests", "deploy"].iter().any(|top| {
                let found = Command::new("find")
                    .arg(root().join(top))
                    .args(["-path", &format!("*/examples/{example}*")])
                    .output();
                !found.unwrap().stdout.is_empty()
            });
            if !there {
                wrong.push(format!("{}: there is no example {example}", line.at));
            }
        } else if let Some(script) = words.iter().find(|w| w.starts_with("tests/") && w.contains('.'))
            && !root().join(script).exists()
        {
            wrong.push(format!("{}: there is no {script}", line.at));
        }
    }
    assert!(wrong.is_empty(), "the manual names what is not there:\n  {}", wrong.join("\n  "));
}
