//! Restores the steps and epochs that a killed simulator did not write to the event log. Its journal has them, since it
//! is written before anything is published. A restarted simulator completes the log itself, so this is needed only where
//! none was started.

use std::collections::BTreeSet;
use std::path::Path;

use lamma_protocol::message::{Grant, Request};
use lamma_protocol::record::{Applied, Entry, Line};
use serde::Deserialize;

/// The bytes before the record in a line of the journal: a checksum and a space.
const CHECKSUM: usize = 9;

/// The records that matter here; see `agents/simulator/src/journal.rs`.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kept {
    Judged { at: u64, agent: u16, request: Request },
    Granted { at: u64, grant: Grant },
}

#[derive(Deserialize)]
struct Head {
    began_us: u64,
}

/// A step or an epoch of which only the journal tells: a robot's name (none for an epoch), the epoch, the step from 1.
pub type Unrecorded = BTreeSet<(String, u64, u32)>;

/// Puts what is missing into `lines`, where it belongs. `began_us` is when the record began, in microseconds since 1970.
pub(super) fn fill(lines: &mut Vec<Line>, folder: &Path, team: &[&str], began_us: u64) -> Unrecorded {
    let text = std::fs::read_to_string(folder.join("journal").join("simulator.jsonl")).unwrap_or_default();
    let mut records = text.lines().filter_map(|line| line.get(CHECKSUM..));
    let head: Option<Head> = records.next().and_then(|head| serde_json::from_str(head).ok());
    let Some(Head { began_us: journal_us }) = head else { return Unrecorded::new() };
    let time = |at: u64| (journal_us + at).saturating_sub(began_us);
    let mut missing = Unrecorded::new();
    // Journal and event log have the same order, so a missing entry goes after the last entry that both have.
    let mut place = 0;
    for record in records {
        let Ok(kept) = serde_json::from_str::<Kept>(record) else { continue };
        let (key, t, entry) = match kept {
            Kept::Granted { at, grant } => {
                let names = grant.lost.iter().filter_map(|agent| team.get(agent.index()));
                let lost = names.map(ToString::to_string).collect();
                let epoch = grant.epoch.0;
                ((String::new(), epoch, 0), time(at), Entry::Epoch { epoch, lost, time: None })
            }
            Kept::Judged { at, agent, request } => {
                let robot = team.get(usize::from(agent)).map(ToString::to_string).unwrap_or_default();
                let (epoch, step) = (request.epoch.0, request.step.0 + 1);
                let key = (robot.clone(), epoch, step);
                let (action, args) = (request.act.action, request.act.args.into_iter().skip(1).collect());
                let applied = Applied { robot, epoch, step, action, args, ..Applied::default() };
                (key, time(at), Entry::Applied(applied))
            }
        };
        match lines
            .iter()
            .position(|line| line.by == "simulator" && key_of(&line.entry).as_ref() == Some(&key))
        {
            Some(known) => place = place.max(known + 1),
            None => {
                lines.insert(place, Line { t, by: "simulator".into(), entry });
                place += 1;
                missing.insert(key);
            }
        }
    }
    missing
}

fn key_of(entry: &Entry) -> Option<(String, u64, u32)> {
    match entry {
        Entry::Applied(step) | Entry::Begun { step, .. } => Some((step.robot.clone(), step.epoch, step.step)),
        Entry::Refused(refused) if matches!(refused.cause.as_str(), "precondition" | "not_allowed") => {
            Some((refused.robot.clone(), refused.epoch, refused.step))
        }
        Entry::Epoch { epoch, .. } => Some((String::new(), *epoch, 0)),
        _ => None,
    }
}
