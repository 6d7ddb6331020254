//! The append-only log of an experiment's results, from which an interrupted experiment resumes.
//!
//! The first line identifies the experiment, each further line is one result, and a last line marks completion.

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

use lamma_bus::process::monotonic_us;
use lamma_domains::seed::Seed;
use lamma_planning::mission::result::Deviation;
use lamma_team::error::{Failure, is_shortage};
use lamma_team::run::folder::{RUNS, RunDir, is_claimed};
use lamma_team::run::output::OutputFile;
use lamma_team::run::spec::RunSpec;
use lamma_team::run::world::World;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

const FILE: &str = "progress.jsonl";
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Files that several kinds of experiment write.
const SHARED: [&str; 5] = ["results.json", "results.csv", "runs.csv", "timings.json", FILE];

/// What `lamma report` may have made of the results.
const REPORTS: [&str; 2] = ["report.html", "report.runs"];

/// The key under which a number is stored as text; see [`protect`].
const EXACT: &str = "$exact";

/// Begins the key of an attempt that was disturbed.
const DISTURBED: &str = "disturbed ";

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    Experiment { lamma: String, fingerprint: String },
    Result { key: String, value: Value },
    Complete {},
}

/// What a log's first line must say.
struct Head {
    fingerprint: String,
    /// The results name their versions themselves, so another version may go on with them.
    is_of_any_version: bool,
}

/// A [`Line`] after the first, without its value.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Outline {
    Result { key: String },
    Complete {},
}

/// The lines of the results, by key. They are kept as text, which takes a fifth of the memory of parsed values.
type Stored = BTreeMap<String, Vec<u8>>;

/// What to do with a folder that holds earlier results. The names are the files and folders about to be written.
#[derive(Clone, Copy)]
pub enum Earlier<'a> {
    /// Reuse results of the same experiment, and refuse a folder with any others.
    Keep(&'a [&'a str]),
    /// Move the results to `earlier/N`, unless they are an unfinished run of the same experiment.
    MoveAside(&'a [&'a str]),
}

/// An open log. Its folder is locked against other experiments.
pub struct ResultLog {
    folder: PathBuf,
    file: Mutex<File>,
    head: Head,
    stored: Stored,
    /// Those since it was opened.
    disturbances: Mutex<Vec<Deviation>>,
    resumed: bool,
    _lock: File,
}

/// The content of a run's world, so that an edited PDDL file makes a different experiment.
pub fn world_identity(spec: &RunSpec) -> Result<String, Failure> {
    Ok(match spec.world()? {
        World::Household(_) => format!("{:?} {:?}", spec.source, spec.events),
        World::Team(task) => {
            let timing = spec.timing()?;
            timing.domain_text(&task.domain) + &timing.problem_text(&task.problem())
        }
    })
}

/// A hash that is equal for runs in the same world. Unlike [`world_identity`], it has what the seed draws in a household.
pub(crate) fn world_fingerprint(spec: &RunSpec) -> Result<u64, Failure> {
    let content = match (spec.world()?, &spec.source) {
        (World::Household(setup), source) => format!("{source:?} {:?}", setup.init),
        (World::Team(_), _) => {
            // Generators often put the seed into the problem's name.
            let is_content = |line: &&str| !line.trim_start().starts_with("(define");
            String::from_iter(world_identity(spec)?.lines().filter(is_content))
        }
    };
    Ok(Seed::new(0, &[&content]).next_u64())
}

impl ResultLog {
    /// Opens the log of the experiment that `identity` describes. Without a folder, it resumes an unfinished log of
    /// that experiment below `.lamma/runs`, or creates a new folder there.
    pub fn open(folder: Option<&Path>, identity: &str, earlier: Earlier<'_>) -> Result<ResultLog, Failure> {
        let head = Head { fingerprint: fingerprint(identity), is_of_any_version: false };
        let unfinished = |folder: &PathBuf| {
            read(folder, &head).is_some_and(|(_, complete)| !complete) && lock(folder).is_ok()
        };
        let runs = || fs::read_dir(RUNS).into_iter().flatten().flatten().map(|entry| entry.path());
        let folder = match folder.map(Path::to_path_buf).or_else(|| runs().filter(unfinished).max()) {
            Some(folder) => folder,
            None => RunDir::create(None).map_err(Failure::bad_input)?.path().to_path_buf(),
        };
        ResultLog::open_in(&folder, head, earlier).map_err(|e| unwritable(&folder, &e))
    }

    /// Opens the log with this [`fingerprint`], whichever version has begun it.
    pub(crate) fn open_across_versions(folder: &Path, fingerprint: &str) -> Result<ResultLog, Failure> {
        let head = Head { fingerprint: fingerprint.into(), is_of_any_version: true };
        ResultLog::open_in(folder, head, Earlier::Keep(&[])).map_err(|e| unwritable(folder, &e))
    }

    fn open_in(folder: &Path, head: Head, earlier: Earlier<'_>) -> io::Result<ResultLog> {
        fs::create_dir_all(folder)?;
        let lock = lock(folder)?;
        let (stored, resumed) = match (read(folder, &head), earlier) {
            (Some((stored, false)), _) | (Some((stored, true)), Earlier::Keep(_)) => {
                eprintln!("resuming {}: runs already stored there will be skipped", folder.display());
                (stored, true)
            }
            _ => {
                make_room(folder, earlier)?;
                let first = Line::Experiment { lamma: VERSION.into(), fingerprint: head.fingerprint.clone() };
                OutputFile::within(folder, FILE).replace(format!("{}\n", json!(first)).as_bytes(), None)?;
                (BTreeMap::new(), false)
            }
        };
        let mut file = File::options().append(true).open(folder.join(FILE))?;
        // A kill may have cut the last line short.
        if !fs::read(folder.join(FILE))?.ends_with(b"\n") {
            file.write_all(b"\n")?;
        }
        Ok(ResultLog {
            folder: std::path::absolute(folder)?,
            file: Mutex::new(file),
            head,
            stored,
            disturbances: Mutex::default(),
            resumed,
            _lock: lock,
        })
    }

    /// The experiment's folder, as an absolute path.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Whether an earlier invocation began it.
    pub fn resumed(&self) -> bool {
        self.resumed
    }

    /// Takes in the results that a shard of the same experiment has logged in its folder.
    pub(crate) fn merge(&mut self, shard: &Path) -> Result<(), Failure> {
        let refusal = |why: &str| Failure::bad_input(format!("{}: {why}", shard.display()));
        let _lock = lock(shard).map_err(|_| refusal("this shard is still running: wait for it to finish"))?;
        if shard.join(FILE).exists() {
            let other = "this shard was run with different inputs: choose another folder";
            self.stored.extend(read(shard, &self.head).ok_or_else(|| refusal(other))?.0);
        }
        Ok(())
    }

    /// Takes in what another process of the same experiment has logged so far, if anything.
    pub(crate) fn merge_so_far(&mut self, folder: &Path) {
        self.stored.extend(read(folder, &self.head).into_iter().flat_map(|(stored, _)| stored));
    }

    /// Notes that an attempt at the result under `key` was disturbed.
    pub(crate) fn put_disturbance(&self, key: &str, cause: Deviation) -> Result<(), Failure> {
        // The time only keeps the attempts' keys apart.
        self.put(&format!("{DISTURBED}{key} at {}", monotonic_us()), &cause)?;
        self.disturbances.lock().unwrap_or_else(|e| e.into_inner()).push(cause);
        Ok(())
    }

    /// The cause of each attempt that was disturbed, also in earlier invocations.
    pub(crate) fn disturbances(&self) -> Vec<Deviation> {
        self.under(DISTURBED)
            .chain(self.disturbances.lock().unwrap_or_else(|e| e.into_inner()).clone())
            .collect()
    }

    /// Removes the log of an experiment that is refused before its first run.
    pub fn discard(self) {
        let _ = fs::remove_file(self.folder.join(FILE));
    }

    /// The result that an earlier invocation stored under `key`.
    pub(crate) fn get<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        let Line::Result { mut value, .. } = serde_json::from_slice(self.stored.get(key)?).ok()? else {
            return None;
        };
        visit(&mut value, restore);
        T::deserialize(value).ok()
    }

    /// Whether an earlier invocation stored a result under `key`.
    pub(crate) fn has(&self, key: &str) -> bool {
        self.stored.contains_key(key)
    }

    /// The results that earlier invocations stored under keys with this beginning.
    pub(crate) fn under<T: DeserializeOwned>(&self, prefix: &str) -> impl Iterator<Item = T> {
        self.stored.keys().filter(move |key| key.starts_with(prefix)).filter_map(|key| self.get(key))
    }

    /// All results of that type that earlier invocations stored.
    pub fn all<T: DeserializeOwned>(&self) -> impl Iterator<Item = T> {
        self.stored.keys().filter_map(|key| self.get(key))
    }

    /// Appends a result; it is on disk when this returns.
    pub(crate) fn put(&self, key: &str, result: &impl Serialize) -> Result<(), Failure> {
        let mut value = serde_json::to_value(result).map_err(Failure::fault)?;
        visit(&mut value, protect);
        self.append(&Line::Result { key: key.into(), value })
    }

    /// Marks the experiment as complete, once its output is written.
    pub fn complete(&self) -> Result<(), Failure> {
        self.append(&Line::Complete {})
    }

    fn append(&self, line: &Line) -> Result<(), Failure> {
        let mut file = self.file.lock().unwrap_or_else(|e| e.into_inner());
        let written = file.write_all(format!("{}\n", json!(line)).as_bytes()).and_then(|()| file.sync_data());
        written.map_err(|e| unwritable(&self.folder, &e))
    }
}

/// What a log's first line has of the experiment that `identity` describes.
pub(crate) fn fingerprint(identity: &str) -> String {
    format!("{:016x}", Seed::new(0, &[identity]).next_u64())
}

/// The version and the [`fingerprint`] in the first line of a folder's log.
pub(crate) fn first_line(folder: &Path) -> Option<(String, String)> {
    let line = BufReader::new(File::open(folder.join(FILE)).ok()?).lines().next()?.ok()?;
    let Line::Experiment { lamma, fingerprint } = serde_json::from_str(&line).ok()? else { return None };
    Some((lamma, fingerprint))
}

/// Writes one of an experiment's files; see [`OutputFile`].
pub fn write_file(folder: &Path, name: &str, text: &str) -> Result<(), Failure> {
    OutputFile::within(folder, name).replace(text.as_bytes(), None).map_err(|e| unwritable(folder, &e))
}

/// Makes the folder of one run, without what an interrupted attempt left in it.
pub fn fresh_run_folder(folder: &Path) -> Result<(), Failure> {
    // The note is kept outside the folder, so that it outlasts a removal that is interrupted.
    let place = OutputFile::at(folder);
    if folder.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        if !is_claimed(folder) && !place.is_reserved() {
            let why = "it has files that lamma did not write: move them, or choose another folder";
            return Err(unwritable(folder, &io::Error::other(why)));
        }
        fs::remove_dir_all(folder).map_err(|e| Failure::io("clear", folder, &e))?;
    }
    let made = fs::create_dir_all(folder).and_then(|()| place.reserve());
    made.and_then(|()| fs::create_dir(folder.join("logs"))).map_err(|e| Failure::io("create", folder, &e))
}

/// The notice that partial output carries; None if all is done.
pub fn partial(done: usize, planned: usize) -> Option<String> {
    (done < planned).then(|| format!("PARTIAL: {done} of {planned} runs (run the same command to resume)"))
}

pub(crate) fn unwritable(folder: &Path, error: &io::Error) -> Failure {
    let text = format!("cannot write to {}: {error}", folder.display());
    if is_shortage(error) {
        Failure::host(format!("{text}; free some space, then run the same command to resume"))
    } else {
        Failure::bad_input(text)
    }
}

fn lock(folder: &Path) -> io::Result<File> {
    let file = File::options().create(true).append(true).open(folder.join(".lock"))?;
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => {
            Err(io::Error::other("another experiment is running in this folder"))
        }
        // Some network file systems have no locks.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
    }
}

/// The stored results and whether they are complete, if the folder's log starts with `head`. Damaged lines run again.
fn read(folder: &Path, head: &Head) -> Option<(Stored, bool)> {
    let (version, fingerprint) = first_line(folder)?;
    if fingerprint != head.fingerprint || version != VERSION && !head.is_of_any_version {
        return None;
    }
    let lines =
        BufReader::new(File::open(folder.join(FILE)).ok()?).split(b'\n').map_while(Result::ok).skip(1);
    let (mut stored, mut complete) = (BTreeMap::new(), false);
    for line in lines {
        match serde_json::from_slice(&line) {
            Ok(Outline::Result { key }) => {
                complete = false;
                stored.insert(key, line);
            }
            Ok(Outline::Complete {}) => complete = true,
            Err(_) => {}
        }
    }
    Some((stored, complete))
}

fn make_room(folder: &Path, earlier: Earlier<'_>) -> io::Result<()> {
    let (Earlier::Keep(own) | Earlier::MoveAside(own)) = earlier;
    let is_there = |name: &&&str| folder.join(name).exists();
    let mut there = Vec::from_iter(own.iter().chain(&SHARED).filter(is_there));
    let Some(first) = there.first() else { return Ok(()) };
    if first_line(folder).is_none() {
        return Err(io::Error::other(format!(
            "it already contains `{first}`, but no experiment's {FILE}: move that, or choose another folder"
        )));
    }
    if let Earlier::Keep(_) = earlier {
        return Err(io::Error::other("it already contains a different experiment: choose another folder"));
    }
    there.extend(REPORTS.iter().filter(is_there));
    let free = (1..u32::MAX).map(|n| folder.join("earlier").join(n.to_string())).find(|path| !path.exists());
    let aside = free.ok_or(io::ErrorKind::StorageFull)?;
    fs::create_dir_all(&aside)?;
    eprintln!("moving earlier results to {}", aside.display());
    there.iter().try_for_each(|name| fs::rename(folder.join(name), aside.join(name)))
}

fn visit(value: &mut Value, replacement: fn(&Value) -> Option<Value>) {
    match (replacement(value), value) {
        (Some(new), value) => *value = new,
        (None, Value::Array(items)) => items.iter_mut().for_each(|item| visit(item, replacement)),
        (None, Value::Object(fields)) => fields.values_mut().for_each(|field| visit(field, replacement)),
        (None, _) => {}
    }
}

/// `serde_json` parses some doubles one bit off, which would show in resumed results: those are stored as text.
fn protect(value: &Value) -> Option<Value> {
    let text = value.is_f64().then(|| value.to_string())?;
    (serde_json::from_str::<f64>(&text).ok() != value.as_f64()).then(|| json!({ EXACT: text }))
}

fn restore(value: &Value) -> Option<Value> {
    Some(json!(value.get(EXACT)?.as_str()?.parse::<f64>().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_survive_a_torn_line_to_the_last_bit_and_a_folder_has_one_writer() {
        let folder = tempfile::tempdir().unwrap();
        let open = |identity| ResultLog::open(Some(folder.path()), identity, Earlier::Keep(&[]));
        let numbers: Vec<f64> = (1..2000).map(|n| f64::from(n) / 1999.0).collect();
        let log = open("a").unwrap();
        log.put("1", &numbers).unwrap();
        log.file.lock().unwrap().write_all(b"{\"result\":{\"key\":\"\xc3").unwrap();
        assert!(open("a").is_err_and(|e| e.text.contains("is running")));
        drop(log);
        open("a").unwrap().put("2", &7).unwrap();
        assert!(open("b").is_err_and(|e| e.text.contains("a different experiment")));
        let log = open("a").unwrap();
        assert_eq!((log.get("1"), log.get("2")), (Some(numbers), Some(7)));
    }
}
