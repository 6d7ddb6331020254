//! Rotates a standing team's event log (the *record*) when it grows too long. Each file can be read alone: it opens
//! with the lines that still hold from the file before, such as the open missions, and with the world state.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::{fs, io};

use lamma_protocol::record::{Change, Entry, RawLine};
use lamma_standing::MissionStatus;

use crate::record::{FILE, LogReader, line_text, rotated_file};

/// The number of rotated files that are kept.
const KEPT: u32 = 4;

/// What a line is about, if it holds until a later line about the same replaces it.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Begin,
    Task,
    Room,
    Map,
    Understood,
    Plan,
    Epoch,
    Phase,
    Restrictions,
    OpenJobs,
    Process(String),
    Mission(String),
}

/// What the `truth` and `belief` lines have led to.
#[derive(Default)]
struct HiddenState {
    /// What still holds of the `truth` line. A `world` line may lack these facts.
    truth: BTreeSet<String>,
    time: f64,
    believed: BTreeSet<String>,
    unknown: BTreeSet<String>,
}

/// What still holds at the end of the lines so far.
#[derive(Default)]
struct Summary {
    /// Each with its number in the file.
    lasting: BTreeMap<Subject, (usize, RawLine)>,
    facts: BTreeSet<String>,
    hidden: Option<HiddenState>,
    now: u64,
}

impl Summary {
    fn learn(&mut self, number: usize, line: RawLine) {
        let Some(entry) = line.entry() else { return };
        self.now = self.now.max(line.t);
        let keep = |subject| drop(self.lasting.insert(subject, (number, line)));
        match entry {
            Entry::Begin(_) => keep(Subject::Begin),
            Entry::Task(_) => keep(Subject::Task),
            Entry::Room(_) => keep(Subject::Room),
            Entry::Map(_) => keep(Subject::Map),
            Entry::Understood(_) => keep(Subject::Understood),
            Entry::Plan(_) => keep(Subject::Plan),
            Entry::Epoch { .. } => keep(Subject::Epoch),
            Entry::Phase { .. } => keep(Subject::Phase),
            Entry::Restrictions { .. } => keep(Subject::Restrictions),
            Entry::OpenJobs { .. } => keep(Subject::OpenJobs),
            Entry::Started { name, .. } => keep(Subject::Process(name)),
            Entry::Removed { name } => drop(self.lasting.remove(&Subject::Process(name))),
            Entry::Mission(status) => {
                let Some(MissionStatus { submission, state, .. }) = status.read() else { return };
                if state.is_final() {
                    self.lasting.remove(&Subject::Mission(submission.id));
                } else {
                    keep(Subject::Mission(submission.id));
                }
            }
            Entry::World { facts, .. } => self.facts = BTreeSet::from_iter(facts),
            Entry::Truth { facts } => {
                self.hidden =
                    Some(HiddenState { truth: BTreeSet::from_iter(facts), ..HiddenState::default() });
            }
            Entry::Belief { time, change, unknown, known } => {
                let hidden = self.hidden.get_or_insert_default();
                hidden.time = time;
                apply(&mut hidden.believed, &change.deleted, change.added);
                apply(&mut hidden.unknown, &known, unknown);
            }
            Entry::Begun { step, .. } | Entry::Applied(step) | Entry::Aborted { step, .. } => {
                self.change(step.change)
            }
            Entry::Happened { event, .. } => self.change(event.change),
            Entry::Observed { change, .. } | Entry::WorldEnd(change) => self.change(change),
            // Every kind is named, so that a new one is not forgotten here.
            Entry::Arrived { .. }
            | Entry::Awarded(_)
            | Entry::Deviation { .. }
            | Entry::Detected { .. }
            | Entry::Died { .. }
            | Entry::End { .. }
            | Entry::Fault { .. }
            | Entry::Heard { .. }
            | Entry::InDoubt { .. }
            | Entry::Injected(_)
            | Entry::Killed { .. }
            | Entry::Lost { .. }
            | Entry::Metrics(_)
            | Entry::Model(_)
            | Entry::Note { .. }
            | Entry::Numbers { .. }
            | Entry::Ordered { .. }
            | Entry::Outage { .. }
            | Entry::Outcome(_)
            | Entry::Planned { .. }
            | Entry::Progress { .. }
            | Entry::ReadBack { .. }
            | Entry::Refused(_)
            | Entry::Replanned { .. }
            | Entry::Requested { .. }
            | Entry::Returned { .. }
            | Entry::Stage(_)
            | Entry::TimedLiterals { .. }
            | Entry::Unknown => {}
        }
    }

    fn change(&mut self, change: Change) {
        if let Some(hidden) = &mut self.hidden {
            apply(&mut hidden.truth, &change.deleted, Vec::new());
        }
        apply(&mut self.facts, &change.deleted, change.added);
    }

    /// The first lines of the next file. The world state is the last of them.
    fn into_text(self) -> io::Result<String> {
        let lasting: BTreeMap<usize, RawLine> = self.lasting.into_values().collect();
        let mut text: String = lasting.values().flat_map(|line| [line.text(), "\n"]).collect();
        let mut state = Vec::new();
        if let Some(HiddenState { truth, time, believed, unknown }) = self.hidden {
            let change = Change { added: Vec::from_iter(believed), deleted: Vec::new() };
            state.push(Entry::Truth { facts: Vec::from_iter(truth) });
            state.push(Entry::Belief { time, change, unknown: Vec::from_iter(unknown), known: Vec::new() });
        }
        state.push(Entry::World { facts: Vec::from_iter(self.facts), left_out: 0 });
        for entry in &state {
            text += &line_text(self.now, "simulator", entry)?;
        }
        Ok(text)
    }
}

fn apply(facts: &mut BTreeSet<String>, deleted: &[String], added: Vec<String>) {
    for fact in deleted {
        facts.remove(fact);
    }
    facts.extend(added);
}

/// If the record is longer than `limit`, makes it `record.1.jsonl`, begins a new record and returns its size. Writers
/// open the file for each write, so they follow by themselves.
pub(super) fn rotate(folder: &Path, limit: u64) -> io::Result<Option<u64>> {
    let record = folder.join(FILE);
    if record.metadata()?.len() <= limit {
        return Ok(None);
    }
    let (new, numbered) = (record.with_extension("new"), |n: u32| rotated_file(&record, n));
    let mut summary = Summary::default();
    for (number, line) in LogReader::open(folder)?.enumerate() {
        summary.learn(number, line?);
    }
    let lines = summary.into_text()?;
    fs::write(&new, &lines)?;
    for n in (1..KEPT).rev().filter(|n| numbered(*n).exists()) {
        fs::rename(numbered(n), numbered(n + 1))?;
    }
    // The record's name never goes missing, or a process that starts would begin another.
    fs::hard_link(&record, numbered(1))?;
    fs::rename(new, record)?;
    Ok(Some(lines.len() as u64))
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::record::Pen;

    #[test]
    fn a_new_file_opens_with_the_hidden_truth_and_the_belief_apart() {
        let folder = tempfile::tempdir().unwrap();
        let pen = Pen::open(folder.path(), "run").unwrap();
        for line in [
            json!({"kind": "world", "facts": ["(at b)"]}),
            json!({"kind": "truth", "facts": ["(at b)", "(clear)", "(gone)"]}),
            json!({"kind": "belief", "time": 0, "added": ["(at a)"], "unknown": ["(at a)", "(clear)"], "known": []}),
            json!({"kind": "belief", "time": 2, "added": ["(at c)"], "deleted": ["(at a)"], "unknown": [], "known": ["(at a)"]}),
            json!({"kind": "observed", "source": "operator", "deleted": ["(gone)"]}),
        ] {
            pen.write("test", &Entry::from_json(&line).unwrap());
        }
        (0..2).for_each(|_| assert!(rotate(folder.path(), 0).unwrap().is_some()));
        let text = fs::read_to_string(folder.path().join(FILE)).unwrap();
        let lines = Vec::from_iter(text.lines().map(|line| serde_json::from_str::<Value>(line).unwrap()));
        let [_, truth, belief, world] = &lines[..] else { panic!("{text}") };
        assert_eq!(truth["facts"], json!(["(at b)", "(clear)"]));
        assert_eq!((&belief["added"], &belief["unknown"]), (&json!(["(at c)"]), &json!(["(clear)"])));
        assert_eq!(world["facts"], json!(["(at b)"]));
    }

    #[test]
    fn writers_follow_the_rotation_and_the_new_file_opens_with_the_state() {
        let folder = tempfile::tempdir().unwrap();
        let pen = Pen::open(folder.path(), "run").unwrap();
        for line in [
            json!({"kind": "world", "facts": ["(old)"]}),
            json!({"kind": "mission", "goal": "(new)", "robots": [], "id": "over", "state": "queued"}),
            json!({"kind": "mission", "goal": "(new)", "robots": [], "id": "open", "state": "queued"}),
            json!({"kind": "happened", "what": "it", "added": ["(new)"], "deleted": ["(old)"]}),
            json!({"kind": "mission", "goal": "(new)", "robots": [], "id": "over", "state": "done"}),
            json!({"kind": "restrictions", "restrictions": []}),
            json!({"kind": "restrictions", "restrictions": [{"cause": "closed", "text": ""}]}),
            json!({"kind": "started", "role": "robot", "name": "r9", "pid": 1}),
            json!({"kind": "removed", "name": "r9"}),
        ] {
            pen.write("test", &Entry::from_json(&line).unwrap());
        }
        (0..KEPT + 2).for_each(|_| assert!(rotate(folder.path(), 0).unwrap().is_some()));
        pen.write("test", &Entry::Note { text: "afterwards".into() });
        let text = fs::read_to_string(folder.path().join(FILE)).unwrap();
        let expected = ["begin", "open", "closed", r#"["(new)"]"#, "afterwards"];
        assert_eq!(text.lines().count(), expected.len(), "{text}");
        assert!(text.lines().zip(expected).all(|(line, word)| line.contains(word)), "{text}");
        assert_eq!(fs::read_dir(folder.path()).unwrap().count() as u32, KEPT + 1);
    }
}
