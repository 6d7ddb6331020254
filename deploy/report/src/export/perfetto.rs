//! The run as a trace for Perfetto: TrackEvents in packets, in real time. The numbers of the fields are those of
//! `trace_packet.proto`, `track_descriptor.proto` and `track_event.proto`.

use std::collections::BTreeMap;

use lamma_protocol::counted;
use lamma_protocol::record::{Begin, Entry, Gate, Line};
use lamma_team::account::{History, RunAccount, partners};
use lamma_team::text::plain;

use super::protobuf::Message;
use crate::look::wording::{act, sentence, task};

/// `TrackEvent.Type`
#[derive(Clone, Copy)]
enum Kind {
    Begin = 1,
    End = 2,
    Instant = 3,
}

/// The track that all others are below.
const RUN: u64 = 1;
/// All packets are written by one hand.
const SEQUENCE: u64 = 1;
/// `TracePacket.SEQ_INCREMENTAL_STATE_CLEARED`
const CLEARED: u64 = 1;
/// `TrackDescriptor.EXPLICIT`: tracks are in the order of their ranks.
const EXPLICIT: u64 = 3;

/// The trace file.
pub fn trace(begin: &Begin, lines: impl Iterator<Item = Line>) -> Vec<u8> {
    let mut score = Score::default();
    score.track("coordinator");
    let (mut about, mut end, lines) = (None, 0, Vec::from_iter(lines));
    let history = History::of(lines.clone());
    for line in lines {
        score.take(&line, &history);
        end = line.t;
        if let Entry::Task(asked) = &line.entry {
            about.get_or_insert_with(|| task(asked));
        }
    }
    // The log has some injections only at its end. The account knows when they struck.
    for event in RunAccount::of(&history).faults.into_iter().flat_map(|fault| fault.events) {
        if let Entry::Injected(fault) = &event.entry {
            score.remark(event.t, &event.entry, fault.target.as_deref().unwrap_or("coordinator"), "fault");
        }
    }
    score.finish(end);
    let name = format!("{}: {}", begin.run, about.unwrap_or_default());
    let root = Message::default().int(1, RUN).bytes(2, name).int(11, EXPLICIT);
    let mut packets = vec![Message::default().int(10, SEQUENCE).int(13, CLEARED).bytes(60, root)];
    for (rank, (name, uuid)) in score.tracks.iter().enumerate() {
        let track = Message::default().int(1, *uuid).bytes(2, name).int(5, RUN).int(12, rank as u64);
        packets.push(Message::default().int(10, SEQUENCE).bytes(60, track));
    }
    score.events.sort_by_key(|(t, _)| *t);
    let event =
        |(t, event): &(u64, Message)| Message::default().int(8, t * 1000).int(10, SEQUENCE).bytes(11, event);
    packets.extend(score.events.iter().map(event));
    packets.iter().fold(Message::default(), |file, packet| file.bytes(1, packet)).as_ref().to_vec()
}

/// What one robot is in the middle of.
#[derive(Default)]
struct Lane {
    /// When its last slice ended: slices of one track may touch and not overlap.
    free: u64,
    /// When it asked for the step that it has not done yet.
    asked: Option<u64>,
}

/// The events so far, with their tracks.
#[derive(Default)]
struct Score {
    tracks: Vec<(String, u64)>,
    events: Vec<(u64, Message)>,
    lanes: BTreeMap<String, Lane>,
    phase: Option<String>,
    /// What the steps of the present plan wait for, by robot and number.
    gates: BTreeMap<(String, u32), Vec<Gate>>,
    plan_epoch: Option<u64>,
    /// The arrows that leave a step, by robot and number, and when it was done.
    flows: BTreeMap<(String, u32), Vec<u64>>,
    done: BTreeMap<(String, u32), u64>,
    arrows: u64,
}

impl Score {
    fn track(&mut self, name: &str) -> u64 {
        if let Some((_, uuid)) = self.tracks.iter().find(|(known, _)| known == name) {
            return *uuid;
        }
        let uuid = RUN + 1 + self.tracks.len() as u64;
        self.tracks.push((name.to_string(), uuid));
        uuid
    }

    fn event(&mut self, t: u64, track: &str, kind: Kind, category: &str, name: &str) {
        let event = Message::default().int(9, kind as u64).int(11, self.track(track));
        let event = if name.is_empty() { event } else { event.bytes(22, category).bytes(23, plain(name)) };
        self.events.push((t, event));
    }

    /// Something that took its time, as soon as the track is free; where it began.
    fn slice(&mut self, track: &str, (from, to): (u64, u64), category: &str, name: &str) -> usize {
        let lane = self.lanes.entry(track.to_string()).or_default();
        let from = from.max(lane.free);
        let to = to.max(from);
        lane.free = to;
        self.event(from, track, Kind::Begin, category, name);
        let at = self.events.len() - 1;
        self.event(to, track, Kind::End, "", "");
        at
    }

    fn take(&mut self, line: &Line, history: &History) {
        match &line.entry {
            Entry::Task(about) => {
                for robot in &about.team {
                    self.track(&robot.name);
                }
            }
            Entry::Phase { phase } => {
                if self.phase.replace(phase.clone()).is_some() {
                    self.event(line.t, "coordinator", Kind::End, "", "");
                }
                self.event(line.t, "coordinator", Kind::Begin, "phase", phase);
            }
            Entry::Plan(plan) => {
                let gates =
                    |s: &lamma_protocol::record::PlannedStep| ((s.robot.clone(), s.step), s.after.clone());
                // A standing team may hand out the steps of one epoch in many parts.
                if self.plan_epoch.replace(plan.epoch) != Some(plan.epoch) {
                    self.gates.clear();
                    self.flows.clear();
                    self.done.clear();
                }
                self.gates.extend(plan.steps.iter().map(gates));
                // An arrow needs both its ends at hand.
                let is_ahead = |gate: &&Gate| !self.done.contains_key(&(gate.robot.clone(), gate.step));
                for gate in plan.steps.iter().flat_map(|step| &step.after).filter(is_ahead) {
                    self.arrows += 1;
                    self.flows.entry((gate.robot.clone(), gate.step)).or_default().push(self.arrows);
                }
            }
            Entry::Planned { us, steps, .. } => {
                let name =
                    steps.map_or("no plan".to_string(), |steps| format!("plans {}", counted(steps, "step")));
                self.slice(&line.by, (line.t.saturating_sub(*us), line.t), "planning", &name);
            }
            Entry::Requested { .. } => {
                self.lanes.entry(line.by.clone()).or_default().asked.get_or_insert(line.t);
            }
            Entry::Applied(applied) => self.step(line.t, applied, history),
            Entry::Refused(refused) => {
                self.lanes.entry(refused.robot.clone()).or_default().asked = None;
                self.remark(line.t, &line.entry, &refused.robot, "refusal");
            }
            Entry::Happened { event, .. } => {
                self.remark(line.t, &line.entry, event.before.as_deref().unwrap_or("world"), "event")
            }
            Entry::Died { name, .. } | Entry::Outage { member: name, .. } => {
                self.remark(line.t, &line.entry, name, "fault")
            }
            Entry::Lost { robot, .. } => self.remark(line.t, &line.entry, robot, "fault"),
            Entry::Fault { .. } | Entry::Replanned { .. } => {
                self.remark(line.t, &line.entry, "coordinator", "fault")
            }
            _ => {}
        }
    }

    /// A moment on somebody's track, in the words of the logs.
    fn remark(&mut self, t: u64, entry: &Entry, track: &str, category: &str) {
        if let Some((_, text)) = sentence(entry) {
            self.event(t, track, Kind::Instant, category, &text);
        }
    }

    /// A step, after what it had to wait for, with arrows to and from others.
    fn step(&mut self, t: u64, applied: &lamma_protocol::record::Applied, history: &History) {
        let key = (applied.robot.clone(), applied.step);
        let gates = self.gates.get(&key).cloned().unwrap_or_default();
        let asked = self.lanes.entry(applied.robot.clone()).or_default().asked.take();
        let open =
            gates.iter().filter_map(|gate| self.done.get(&(gate.robot.clone(), gate.step))).max().copied();
        let free = self.lanes.get(&applied.robot).map_or(0, |lane| lane.free);
        if let Some(open) = open.filter(|open| *open > free && free > 0) {
            self.slice(&applied.robot, (free, open), "wait", "waits");
        }
        let from = asked.unwrap_or(t).min(t).max(open.unwrap_or(0));
        let name = act(&applied.action, &applied.args);
        let own = history.names.find(&applied.robot).unwrap_or_default();
        for partner in partners(&applied.args, own, &history.names) {
            self.slice(&history.names.all()[partner], (from, t), "action", &name);
        }
        let at = self.slice(&applied.robot, (from, t), "action", &name);
        let leaving = self.flows.get(&key).cloned().unwrap_or_default();
        let coming: Vec<u64> = gates
            .iter()
            .filter_map(|gate| self.flows.get_mut(&(gate.robot.clone(), gate.step))?.pop())
            .collect();
        let mut event = std::mem::take(&mut self.events[at].1);
        event = leaving.into_iter().fold(event, |event, flow| event.fixed64(47, flow));
        event = coming.into_iter().fold(event, |event, flow| event.fixed64(48, flow));
        let detail = |name: &str, value: String| Message::default().bytes(10, name).bytes(6, value);
        event = event.bytes(4, detail("start in steps", applied.start.to_string()));
        if !applied.change.added.is_empty() {
            event = event.bytes(4, detail("holds now", applied.change.added.join(" ")));
        }
        if !applied.change.deleted.is_empty() {
            event = event.bytes(4, detail("no longer holds", applied.change.deleted.join(" ")));
        }
        self.events[at].1 = event;
        self.done.insert(key, t);
    }

    /// The phase that the run was in when its record ended.
    fn finish(&mut self, t: u64) {
        if self.phase.is_some() {
            self.event(t, "coordinator", Kind::End, "", "");
        }
    }
}
