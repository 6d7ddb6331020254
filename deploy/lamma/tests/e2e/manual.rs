//! The manual says what works: every `lamma`, `cp` or `diff` command in a block marked `sh` of README.md and docs/ is run,
//! in order, in a folder of its own for each page. In blocks marked `console`, commands stand behind `$` and are looked up
//! only.
//!
//! A comment `# exit 12` at a command's end names the exit code that is right; 0 otherwise. Blocks marked `sh elsewhere` need
//! what a test does not have (other people's files, several hosts, a chat model, minutes): of these only the flags are
//! looked up in the command's help. Of `cargo` and script lines it is looked up that what they name is there.
//!
//! A block marked `LANGUAGE file=PATH` is written to that file. One marked `diff` begins with `--- PATH` and is applied to
//! that file; `@@` separates its changes. The lines of a block marked `text output` must be among those that the last `sh`
//! block printed, in this order; `...` stands for the rest of a line, or for lines that are left out.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").canonicalize().unwrap()
}

/// A command of the manual: where it stands, and itself on one line.
struct Line {
    at: String,
    text: String,
}

/// A fenced block of a page.
struct Block {
    page: String,
    /// The number of the line with the opening fence.
    line: usize,
    /// What follows that fence.
    kind: String,
    text: String,
}

fn blocks(page: &Path) -> Vec<Block> {
    let name = page.strip_prefix(root()).unwrap().display().to_string();
    let mut found = Vec::new();
    let mut open: Option<Block> = None;
    for (index, line) in fs::read_to_string(page).unwrap().lines().enumerate() {
        match (line.trim_start().strip_prefix("```"), &mut open) {
            (Some(kind), None) => {
                let kind = kind.trim().to_owned();
                open = Some(Block { page: name.clone(), line: index + 1, kind, text: String::new() });
            }
            (Some(_), Some(_)) => found.extend(open.take()),
            (None, Some(block)) => block.text.extend([line, "\n"]),
            (None, None) => {}
        }
    }
    found
}

fn commands(block: &Block) -> Vec<Line> {
    let mut whole = String::new();
    let mut found = Vec::new();
    for (index, line) in block.text.lines().enumerate() {
        let line = match (block.kind.as_str(), line.strip_prefix("$ ")) {
            ("sh" | "sh elsewhere", _) => line,
            // Here commands stand behind a prompt, and what they print beside them.
            ("console", Some(command)) => command,
            _ => continue,
        };
        whole.push_str(line.trim());
        if whole.ends_with('\\') {
            whole.pop();
            continue;
        }
        let text = std::mem::take(&mut whole);
        if !text.is_empty() && !text.starts_with('#') {
            found.push(Line { at: format!("{}:{}", block.page, block.line + index + 1), text });
        }
    }
    found
}

fn pages_in(folder: &str) -> Vec<PathBuf> {
    let files = fs::read_dir(root().join(folder)).unwrap().map(|entry| entry.unwrap().path());
    let mut pages: Vec<PathBuf> = files.filter(|page| page.extension().is_some_and(|e| e == "md")).collect();
    pages.sort();
    pages
}

fn pages() -> Vec<PathBuf> {
    [vec![root().join("README.md")], pages_in("docs"), pages_in("docs/modelling")].concat()
}

/// The words of a `lamma` command, however the line calls it.
fn arguments(text: &str) -> Option<&str> {
    let rest =
        text.strip_prefix("cargo run --no-default-features -- ").or_else(|| text.strip_prefix("lamma "));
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
#[ignore = "long"]
fn the_readmes_commands_work_in_order_in_an_empty_folder() {
    run_pages([root().join("README.md")]);
}

#[test]
#[ignore = "long"]
fn every_command_of_the_manual_works() {
    run_pages(pages_in("docs"));
}

#[test]
#[ignore = "long"]
fn the_modelling_guide_shows_what_its_commands_print() {
    run_pages(pages_in("docs/modelling"));
}

#[test]
fn every_page_is_in_the_book() {
    let docs = root().join("docs");
    let summary = fs::read_to_string(docs.join("SUMMARY.md")).unwrap();
    for page in pages() {
        let Ok(name) = page.strip_prefix(&docs) else { continue };
        let link = format!("]({})", name.display());
        assert!(page.ends_with("SUMMARY.md") || summary.contains(&link), "docs/SUMMARY.md lacks {link}");
    }
}

#[test]
fn the_table_of_world_toml_has_every_key() {
    let folder = std::env::temp_dir().join(format!("lamma-manual-{}-settings", std::process::id()));
    fs::create_dir_all(&folder).unwrap();
    assert!(run(&folder, "lamma new --world site").status.success());
    let page = fs::read_to_string(root().join("docs/worlds.md")).unwrap();
    let rows = page.split("## world.toml").nth(1).unwrap().split("\n#").next().unwrap().lines();
    let listed: String = rows.filter_map(|row| row.split('|').nth(1)).collect();
    // The refusal of an unknown key lists the known ones.
    for settings in ["unknown = 1", "[idle]\nunknown = 1"] {
        fs::write(folder.join("site/world.toml"), settings).unwrap();
        let refusal = String::from_utf8(run(&folder, "lamma show --world site").stderr).unwrap();
        let known: Vec<&str> =
            refusal.split_once("expected").unwrap().1.split('`').skip(1).step_by(2).collect();
        assert!(!known.is_empty(), "{refusal}");
        for key in known {
            let is_listed = listed.contains(&format!("`{key}`")) || listed.contains(&format!("`[{key}"));
            assert!(is_listed, "docs/worlds.md does not describe `{key}`");
        }
    }
    fs::remove_dir_all(&folder).unwrap();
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
        let mut printed = String::new();
        for block in blocks(&page) {
            if let Some((_, file)) = block.kind.split_once(" file=") {
                write_file(&folder.join(file), &block.text);
            } else if block.kind == "diff" {
                apply_diff(&folder, &block);
            } else if block.kind == "sh" {
                printed = run_block(&folder, &block, &mut wrong);
            } else if block.kind == "text output"
                && let Some(line) = first_missing_line(&block.text, &printed)
            {
                wrong.push(format!(
                    "{}:{}: `{line}` is not in this output:\n{printed}",
                    block.page, block.line
                ));
            }
        }
        fs::remove_dir_all(&folder).unwrap();
    }
    assert!(wrong.is_empty(), "commands of the manual fail:\n  {}", wrong.join("\n  "));
}

/// Returns what the commands printed, and adds those with a wrong exit code to `wrong`.
fn run_block(folder: &Path, block: &Block, wrong: &mut Vec<String>) -> String {
    let mut printed = String::new();
    for line in commands(block) {
        if line.text.starts_with("cp ") || line.text.starts_with("diff ") {
            let output = run(folder, &line.text);
            assert!(output.status.success(), "{}: {output:?}", line.at);
        }
        let Some(arguments) = arguments(&line.text) else { continue };
        let (command, right) = match arguments.rsplit_once("# exit ") {
            Some((command, code)) => (command, code.trim().parse().unwrap()),
            None => (arguments, 0),
        };
        let output = run(folder, &format!("lamma {command}"));
        let errors = String::from_utf8_lossy(&output.stderr);
        if output.status.code() != Some(right) {
            wrong.push(format!(
                "{}: {}\n    {:?}: {}",
                line.at,
                line.text,
                output.status.code(),
                errors.trim()
            ));
        }
        printed.push_str(&errors);
        printed.push_str(&String::from_utf8_lossy(&output.stdout));
    }
    printed
}

fn write_file(file: &Path, text: &str) {
    let folder = file.parent().unwrap();
    fs::create_dir_all(folder).unwrap();
    // The page's folder has links into the source.
    let is_source = folder.canonicalize().unwrap().starts_with(root().join("domains"));
    assert!(!is_source, "{}: a page must edit a copy of the world", file.display());
    fs::write(file, text).unwrap();
}

fn apply_diff(folder: &Path, block: &Block) {
    let (header, changes) = block.text.split_once('\n').unwrap();
    let file = folder.join(header.strip_prefix("--- ").unwrap());
    let mut text = fs::read_to_string(&file).unwrap();
    for change in changes.split("@@\n") {
        let without = |mark: char| -> String {
            let kept = change.lines().filter(|line| !line.starts_with(mark));
            kept.flat_map(|line| [line.get(1..).unwrap_or_default(), "\n"]).collect()
        };
        let old = without('+');
        assert_eq!(
            text.matches(&old).count(),
            1,
            "{}:{}: the file must have once:\n{old}",
            block.page,
            block.line
        );
        text = text.replace(&old, &without('-'));
    }
    write_file(&file, &text);
}

fn first_missing_line<'a>(shown: &'a str, printed: &str) -> Option<&'a str> {
    let mut rest = printed.lines().map(str::trim);
    let mut shown = shown.lines().map(str::trim).filter(|line| !line.is_empty() && *line != "...");
    shown.find(|line| match line.strip_suffix("...") {
        Some(start) => !rest.any(|other| other.starts_with(start.trim_end())),
        None => !rest.any(|other| other == *line),
    })
}

#[test]
fn shown_output_must_be_printed_in_order() {
    let printed = "first\nsecond line\nthird\n";
    assert_eq!(first_missing_line("first\n...\nthird", printed), None);
    assert_eq!(first_missing_line("second ...", printed), None);
    assert_eq!(first_missing_line("second", printed), Some("second"));
    assert_eq!(first_missing_line("third\nfirst", printed), Some("first"));
}

#[test]
fn what_the_manual_names_is_there() {
    let mut helps: BTreeMap<String, String> = BTreeMap::new();
    let mut wrong = Vec::new();
    for line in pages().iter().flat_map(|page| blocks(page)).flat_map(|block| commands(&block)) {
        let words: Vec<&str> = line.text.split('#').next().unwrap_or_default().split_whitespace().collect();
        let after = |flag: &str| words.iter().position(|w| *w == flag).and_then(|at| words.get(at + 1));
        if let Some(arguments) = arguments(&line.text) {
            let name = arguments.split_whitespace().next().unwrap_or_default().to_owned();
            let nested = arguments
                .split_whitespace()
                .nth(1)
                .filter(|w| matches!(&*name, "fault" | "rule") && !w.starts_with(['-', '"']));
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
