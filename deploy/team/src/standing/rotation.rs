//! Rotation of the record. Each file can be read alone: it opens with what the one before it had led to.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader};
use std::path::Path;

use lamma_coordinator::standing::State;
use serde::Deserialize;
use serde_json::json;

use crate::record::FILE;

/// Rotated files that are kept.
const KEPT: u32 = 4;

/// What rotation needs of a line of any kind.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Line {
    t: u64,
    kind: String,
    #[serde(alias = "id")]
    name: String,
    state: Option<State>,
    facts: BTreeSet<String>,
    added: Vec<String>,
    deleted: Vec<String>,
}

/// If the record is longer than `limit`, makes it `record.1.jsonl` and begins a new one. Writers follow by themselves.
pub(super) fn rotate(folder: &Path, limit: u64) -> io::Result<()> {
    let record = folder.join(FILE);
    if record.metadata()?.len() <= limit {
        return Ok(());
    }
    let (new, numbered) =
        (record.with_extension("new"), |n: u32| record.with_extension(format!("{n}.jsonl")));
    fs::write(&new, opening(File::open(&record)?)?)?;
    for n in (1..KEPT).rev().filter(|n| numbered(*n).exists()) {
        fs::rename(numbered(n), numbered(n + 1))?;
    }
    // The record's name never goes missing, or a process that starts would begin another.
    fs::hard_link(&record, numbered(1))?;
    fs::rename(new, record)
}

/// The lines that still hold at the end of a record, and the facts there.
fn opening(record: File) -> io::Result<String> {
    let (mut lasting, mut facts, mut now) = (BTreeMap::new(), BTreeSet::new(), 0);
    for (number, text) in BufReader::new(record).split(b'\n').enumerate() {
        let text = text?;
        let Ok(line) = serde_json::from_slice::<Line>(&text) else { continue };
        now = now.max(line.t);
        match line.kind.as_str() {
            "mission" if line.state.is_some_and(State::is_final) => {
                drop(lasting.remove(&(line.kind, line.name)))
            }
            "begin" | "task" | "room" | "map" | "started" | "mission" | "understood" | "plan" | "epoch"
            | "phase" => {
                lasting.insert((line.kind, line.name), (number, text));
            }
            "removed" => drop(lasting.remove(&("started".into(), line.name))),
            "world" => facts = line.facts,
            _ => {
                for fact in &line.deleted {
                    facts.remove(fact);
                }
                facts.extend(line.added);
            }
        }
    }
    let lines: BTreeMap<usize, Vec<u8>> = lasting.into_values().collect();
    let lines: String = lines.values().map(|line| String::from_utf8_lossy(line) + "\n").collect();
    Ok(format!("{lines}{}\n", json!({"t": now, "by": "simulator", "kind": "world", "facts": facts})))
}

#[cfg(test)]
mod tests {
    use lamma_protocol::record::Entry;

    use super::*;
    use crate::record::Pen;

    #[test]
    fn writers_follow_the_rotation_and_the_new_file_opens_with_the_state() {
        let folder = tempfile::tempdir().unwrap();
        let pen = Pen::open(folder.path(), "run").unwrap();
        for line in [
            json!({"kind": "world", "facts": ["(old)"]}),
            json!({"kind": "mission", "id": "over", "state": "queued"}),
            json!({"kind": "mission", "id": "open", "state": "queued"}),
            json!({"kind": "applied", "added": ["(new)"], "deleted": ["(old)"]}),
            json!({"kind": "mission", "id": "over", "state": "done"}),
            json!({"kind": "started", "name": "r9"}),
            json!({"kind": "removed", "name": "r9"}),
        ] {
            pen.write("test", &Entry::extension(&line));
        }
        (0..KEPT + 2).for_each(|_| rotate(folder.path(), 0).unwrap());
        pen.write("test", &Entry::Note { text: "afterwards".into() });
        let text = fs::read_to_string(folder.path().join(FILE)).unwrap();
        let expected = ["begin", "open", r#"["(new)"]"#, "afterwards"];
        assert_eq!(text.lines().count(), expected.len(), "{text}");
        assert!(text.lines().zip(expected).all(|(line, word)| line.contains(word)), "{text}");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count() as u32, KEPT + 1);
    }
}
