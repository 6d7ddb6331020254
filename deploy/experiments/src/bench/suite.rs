//! The tasks of a benchmark, from our own files or as MAT-THOR was released.

use std::ffi::OsStr;
use std::fmt;
use std::path::{Path, PathBuf};

use lamma_domains::matthor::{RobotIds, TruthEntry, import};
use lamma_domains::records::records;
use lamma_domains::seed::Seed;
use lamma_domains::{generate, scene, tasks};
use lamma_pddl::decode;
use lamma_team::error::Failure;
use serde::Serialize;

use crate::bench::evaluator::truth_of;
use crate::bench::task::{Task, TaskReader};

/// The releases of MAT-THOR, by the fingerprints of their files.
const VERSIONS: [(u64, &str); 2] = [
    (0x73ab_1918_48d7_0ca2, "MAT-THOR of June 2025 (51 lines)"),
    (0x854e_9d72_ba97_3179, "MAT-THOR at commit 014ec98 of January 2026 (73 lines)"),
];

/// A suite.
pub struct Suite {
    /// From the file or folder.
    pub name: String,
    /// Its tasks.
    pub entries: Vec<Entry>,
    /// What could not be read. The others are run.
    pub unread: Vec<Unread>,
    /// What else the person should know.
    pub notes: Vec<String>,
    /// Whether some tasks are set aside, so that the table tells the others apart.
    pub imported: bool,
    /// Which release of MAT-THOR it is, if it was read from such files.
    pub version: Option<String>,
    /// Whether the tasks' own goals are planned for.
    pub goals_given: bool,
}

/// A task that could not be read.
#[derive(Clone, Debug, Serialize)]
pub struct Unread {
    /// The file.
    pub file: String,
    /// The line, from 1.
    pub line: usize,
    /// What is wrong with it.
    pub what: String,
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: not read: {}", self.file, self.line, self.what)
    }
}

/// A task of a suite.
pub struct Entry {
    /// The task.
    pub task: Task,
    /// What was repaired when it was read.
    pub repairs: Vec<String>,
    /// Why its goal can never hold in its scene, if so.
    pub impossible: Option<String>,
    /// Why it does not count among those whose goal can hold and agrees with the sentence.
    pub set_aside: Option<String>,
    /// Its ground truth in the terms of the released evaluator.
    pub truth: Vec<TruthEntry>,
}

impl Suite {
    /// Whether it is divided as the paper's table is.
    pub fn has_the_papers_categories(&self) -> bool {
        ["compound", "complex", "vague"].iter().all(|c| self.entries.iter().any(|e| e.task.category == *c))
    }
}

/// Tasks made up for every floor plan.
pub fn generated(count: usize, seed: u64) -> Result<Suite, Failure> {
    let mut entries = Vec::new();
    for scene in scene::names() {
        let tasks = generate::tasks(&scene, count, seed).map_err(Failure::bad_input)?;
        entries.extend(tasks.into_iter().map(|task| Entry::of(task.into())));
    }
    let name = format!("{count} generated tasks in each floor plan");
    Ok(Suite {
        name,
        entries,
        unread: Vec::new(),
        notes: Vec::new(),
        imported: false,
        version: None,
        goals_given: false,
    })
}

impl Entry {
    fn of(task: Task) -> Entry {
        let truth = task.household().map_or_default(|task| truth_of(&task.goal));
        Entry { task, repairs: Vec::new(), impossible: None, set_aside: None, truth }
    }
}

/// The text of a file that people bring.
pub(crate) fn read_text(path: &Path) -> Result<String, Failure> {
    let bytes = std::fs::read(path).map_err(|e| Failure::unreadable(path, &e))?;
    decode(&bytes).map_err(|what| Failure::bad_input(format!("{}: {what}", path.display())))
}

/// The tasks of a JSON Lines file.
pub fn own(file: &Path) -> Result<Suite, Failure> {
    let text = read_text(file)?;
    let (mut reader, mut tasks, mut problems) = (TaskReader::new(file), Vec::new(), Vec::new());
    for record in records(&text) {
        match reader.read(&record) {
            Ok(task) => tasks.push(task),
            Err(wrong) => problems.extend(wrong),
        }
    }
    if tasks.is_empty() {
        let lines: Vec<String> = problems.iter().map(|p| format!("{}: {p}", file.display())).collect();
        return Err(Failure::bad_input(match lines.as_slice() {
            [] => format!("{} contains no tasks: expected one JSON object per task", file.display()),
            lines => lines.join("\n"),
        }));
    }
    let unread = |problem: tasks::TaskProblem| Unread {
        file: file.display().to_string(),
        line: problem.line,
        what: problem.what,
    };
    Ok(Suite {
        name: file.display().to_string(),
        entries: tasks.into_iter().map(Entry::of).collect(),
        unread: problems.into_iter().map(unread).collect(),
        notes: Vec::new(),
        imported: false,
        version: None,
        goals_given: false,
    })
}

/// The JSON files of a folder; where it has none, those of its folders, down to a depth.
fn task_files(folder: &Path, depth: u32) -> Result<Vec<PathBuf>, Failure> {
    let listing = std::fs::read_dir(folder).map_err(|e| Failure::unreadable(folder, &e))?;
    let shown = listing.flatten().filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b"."));
    let mut found: Vec<PathBuf> = shown.map(|entry| entry.path()).collect();
    found.sort();
    let is_json = |ending: &OsStr| ["json", "jsonl"].iter().any(|known| ending.eq_ignore_ascii_case(known));
    let (mut files, others): (Vec<_>, Vec<_>) =
        found.into_iter().partition(|f| f.extension().is_some_and(is_json));
    if files.is_empty() && depth > 0 {
        for below in others.iter().filter(|path| path.is_dir()) {
            files.extend(task_files(below, depth - 1)?);
        }
    }
    Ok(files)
}

/// The tasks of a MAT-THOR folder or file.
pub fn mat_thor(folder: &Path, robots: Option<&Path>) -> Result<Suite, Failure> {
    let robots = match robots {
        Some(path) => RobotIds::from_json(&read_text(path)?)
            .map_err(|e| Failure::bad_input(format!("{}: {e}", path.display())))?,
        None => RobotIds::default(),
    };
    let (files, above) = match folder.parent() {
        Some(above) if folder.is_file() => (vec![folder.to_owned()], above),
        _ => (task_files(folder, 2)?, folder),
    };
    if files.is_empty() {
        return Err(Failure::bad_input(format!("{} contains no .json file", folder.display())));
    }
    let mut suite = Suite {
        name: folder.display().to_string(),
        entries: Vec::new(),
        unread: Vec::new(),
        notes: Vec::new(),
        imported: true,
        version: None,
        goals_given: false,
    };
    let mut contents = Vec::new();
    for file in files {
        let text = read_text(&file)?;
        contents.push(String::from_iter(text.split_whitespace()));
        let name = file.strip_prefix(above).unwrap_or(&file).to_string_lossy().into_owned();
        // Folders say the category as names do, and keep the ids of files of one name apart.
        let found = import(&name.replace('/', "-"), &text, "mat-thor", &robots);
        for line in found.unread {
            suite.unread.push(Unread { file: name.clone(), line: line.line, what: line.what });
        }
        for line in found.tasks {
            let disagrees = (!line.agreement.agrees).then(|| line.agreement.reasons.join("; "));
            suite.entries.push(Entry {
                task: line.task.into(),
                repairs: line.repairs,
                set_aside: line.impossible.clone().or(disagrees),
                impossible: line.impossible,
                truth: line.truth,
            });
        }
    }
    if suite.entries.is_empty() {
        let why: String =
            suite.unread.iter().take(10).flat_map(|line| ["\n".to_owned(), line.to_string()]).collect();
        let wanted = "expected one line per task, with \"task\", \"robot list\" and \"object_states\"";
        return Err(Failure::bad_input(format!("{} contains no tasks: {wanted}{why}", folder.display())));
    }
    let (all, aside) = (suite.entries.len(), suite.entries.iter().filter(|e| e.set_aside.is_some()).count());
    suite.notes.push(format!(
        "{all} lines read, {} unreadable; {aside} set aside (goal impossible in the scene, or inconsistent \
         with the instruction)",
        suite.unread.len()
    ));
    suite.version = Some(version(contents, all + suite.unread.len()));
    Ok(suite)
}

fn version(mut contents: Vec<String>, lines: usize) -> String {
    contents.sort();
    let fingerprint = Seed::new(0, &Vec::from_iter(contents.iter().map(String::as_str))).next_u64();
    match VERSIONS.iter().find(|(known, _)| *known == fingerprint) {
        Some((_, name)) => (*name).to_owned(),
        None => format!("no whole release of MAT-THOR ({lines} lines, fingerprint {fingerprint:016x})"),
    }
}
