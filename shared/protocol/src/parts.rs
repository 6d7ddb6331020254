//! The status in a frame (a published version of the world state), as *parts* that are encoded one by one. A robot reads
//! only its own parts, and the coordinator only those that have changed.
//!
//! | words | content |
//! |---|---|
//! | 0 | the length of the parts, in words |
//! | 1 | the length of the index |
//! | then | the parts, each behind a head of two words |
//! | rest | the index: for each robot, 1 + the position of its last part among the parts' words, or 0 |
//!
//! A head has the part's owner and its length (high and low half of the first word). The second word has how many parts of
//! robots precede it, and what the index said of its owner before this part.

use std::borrow::Cow;

use serde::{Deserialize, Serialize};

use crate::codec::{CodecError, append_words, first_items, from_words};
use crate::frame::Frame;
use crate::id::AgentId;
use crate::look_ahead::Readiness;
use crate::message::ObjectEdit;
use crate::status::{Attempt, Session, Share, Status};

/// The owner of all that has no part of its own.
const TEAM: u32 = u32::MAX;
/// The owners of [`Status::new_facts`] and [`Status::object_edits`]. These lists are encoded with the newest first, so
/// that a reader stops at what it knows.
const NEW_FACTS: u32 = TEAM - 1;
const OBJECT_EDITS: u32 = TEAM - 2;

const HEAD: usize = 2;

/// What a status says of one robot.
#[derive(Serialize, Deserialize)]
enum RobotPart<'a> {
    Attempt(Cow<'a, Attempt>),
    Observed(Session, u64),
    Readiness(Readiness),
    Held,
    Share(Box<Share>),
}

struct Writer<'a> {
    frame: &'a mut Vec<u64>,
    /// Where the parts begin.
    start: usize,
    index: Vec<u64>,
    robot_parts: u64,
    buffer: Vec<u8>,
}

impl<'a> Writer<'a> {
    fn new(frame: &'a mut Vec<u64>) -> Self {
        frame.extend([0, 0]);
        Writer { start: frame.len(), frame, index: Vec::new(), robot_parts: 0, buffer: Vec::new() }
    }

    fn add(&mut self, owner: u32, value: &impl Serialize) {
        self.add_with(owner, |buffer, frame| append_words(value, buffer, frame));
    }

    fn add_with(&mut self, owner: u32, write: impl FnOnce(&mut Vec<u8>, &mut Vec<u64>)) {
        let head = self.frame.len();
        self.frame.extend([0; HEAD]);
        write(&mut self.buffer, self.frame);
        self.frame[head] = u64::from(owner) << 32 | (self.frame.len() - head - HEAD) as u64;
        if let Ok(robot) = u16::try_from(owner).map(usize::from) {
            self.index.resize(self.index.len().max(robot + 1), 0);
            let before = std::mem::replace(&mut self.index[robot], (head - self.start + 1) as u64);
            self.frame[head + 1] = self.robot_parts << 32 | before;
            self.robot_parts += 1;
        }
    }

    fn finish(self) {
        self.frame[self.start - 2] = (self.frame.len() - self.start) as u64;
        self.frame[self.start - 1] = self.index.len() as u64;
        self.frame.extend(self.index);
    }
}

#[derive(Clone, Copy)]
struct Part<'a> {
    owner: u32,
    /// How many parts of robots precede it. Attempts come first, so this is an attempt's index in the status.
    number: usize,
    /// Leads to its owner's part before it, as an entry of the index does.
    before: usize,
    words: &'a [u64],
}

#[derive(Clone, Copy, Default)]
struct Parts<'a> {
    words: &'a [u64],
    index: &'a [u64],
}

impl<'a> Parts<'a> {
    /// `None` without a whole status.
    fn of(frame: &Frame<'a>) -> Option<Self> {
        let ([length, robots], rest) = frame.trailer().split_first_chunk()?;
        let (words, rest) = rest.split_at_checked(usize::try_from(*length).ok()?)?;
        Some(Parts { words, index: rest.get(..usize::try_from(*robots).ok()?)? })
    }

    fn at(self, position: usize) -> Option<Part<'a>> {
        let ([first, second], rest) = self.words.get(position..)?.split_first_chunk()?;
        let words = rest.get(..*first as u32 as usize)?;
        let (number, before) = ((second >> 32) as usize, *second as u32 as usize);
        Some(Part { owner: (first >> 32) as u32, number, before, words })
    }

    /// All parts in their order. They end with a `None` if one is damaged.
    fn all(self) -> impl Iterator<Item = Option<Part<'a>>> {
        let mut position = 0;
        std::iter::from_fn(move || {
            let part = (position < self.words.len()).then(|| self.at(position))?;
            position = part.map_or(usize::MAX, |part| position + HEAD + part.words.len());
            Some(part)
        })
    }

    /// The parts of one robot, the last first.
    fn of_robot(self, agent: AgentId) -> impl Iterator<Item = Part<'a>> {
        let mut link = self.index.get(agent.index()).map_or(0, |link| *link as u32 as usize);
        std::iter::from_fn(move || {
            // Links only lead back, so damaged words make no circle.
            let part = self.at(link.checked_sub(1)?).filter(|part| part.before < link)?;
            link = part.before;
            Some(part)
        })
    }

    /// The last `most` items of one of the team's lists.
    fn last_items<T: serde::de::DeserializeOwned>(self, owner: u32, most: usize) -> Option<Vec<T>> {
        let mut of_team = self.all().flatten().take_while(|part| part.owner >= OBJECT_EDITS);
        let Some(part) = of_team.find(|part| part.owner == owner && most > 0) else {
            return Some(Vec::new());
        };
        let mut items = first_items(part.words, most)?;
        items.reverse();
        Some(items)
    }
}

impl Status {
    /// Appends the status to the words of a frame.
    pub fn append_to(&self, frame: &mut Vec<u64>) {
        self.clone().move_to(frame);
    }

    /// Like [`Status::append_to`], without a copy.
    pub(crate) fn move_to(mut self, frame: &mut Vec<u64>) {
        let attempts = std::mem::take(&mut self.attempts);
        let (facts, edits) = (std::mem::take(&mut self.new_facts), std::mem::take(&mut self.object_edits));
        self.move_with(attempts.iter(), &facts, &edits, frame);
    }

    /// Like [`Status::move_to`], for a status whose long lists are left empty and given beside it.
    pub fn move_with<'a>(
        mut self,
        attempts: impl Iterator<Item = &'a Attempt>,
        new_facts: &[String],
        object_edits: &[ObjectEdit],
        frame: &mut Vec<u64>,
    ) {
        let attempts = attempts.map(|it| (it.agent, RobotPart::Attempt(Cow::Borrowed(it))));
        let observed = std::mem::take(&mut self.observed).into_iter();
        let observed = observed.map(|(agent, session, number)| (agent, RobotPart::Observed(session, number)));
        let readiness = std::mem::take(&mut self.readiness).into_iter();
        let readiness = readiness.map(|(agent, readiness)| (agent, RobotPart::Readiness(readiness)));
        let held = std::mem::take(&mut self.held).into_iter().map(|agent| (agent, RobotPart::Held));
        let shares = std::mem::take(&mut self.shares).into_iter();
        let shares = shares.map(|share| (share.attempt.agent, RobotPart::Share(Box::new(share))));
        let mut writer = Writer::new(frame);
        writer.add(TEAM, &self);
        writer.add(NEW_FACTS, &Vec::from_iter(new_facts.iter().rev()));
        writer.add(OBJECT_EDITS, &Vec::from_iter(object_edits.iter().rev()));
        for (agent, part) in attempts.chain(observed).chain(readiness).chain(held).chain(shares) {
            writer.add(agent.0.into(), &part);
        }
        writer.finish();
    }

    fn add_part(&mut self, agent: AgentId, words: &[u64]) -> Option<()> {
        match from_words(words)? {
            RobotPart::Attempt(attempt) => self.attempts.push(attempt.into_owned()),
            RobotPart::Observed(session, number) => self.observed.push((agent, session, number)),
            RobotPart::Readiness(readiness) => drop(self.readiness.insert(agent, readiness)),
            RobotPart::Held => self.held.extend([agent]),
            RobotPart::Share(share) => self.shares.push(*share),
        }
        Some(())
    }
}

impl<'a> Frame<'a> {
    /// Decodes the status. A frame without a readable one has whole-numbered time and nothing else.
    pub fn status(&self) -> Status {
        self.checked_status().unwrap_or_else(|_| self.plain_status())
    }

    /// Like [`Frame::status`], but a status that cannot be decoded is an error.
    pub fn checked_status(&self) -> Result<Status, CodecError> {
        let mut status = self.status_after(None, Vec::new())?;
        status.new_facts = self.last_facts(usize::MAX).ok_or_else(undecodable)?;
        status.object_edits = self.last_object_edits(usize::MAX).ok_or_else(undecodable)?;
        Ok(status)
    }

    /// Like [`Frame::checked_status`], without the new facts and the edits of objects. `attempts` are all those of the
    /// `earlier` frame. Those that have not changed are taken over, and not decoded again.
    pub fn status_after(
        &self,
        earlier: Option<Frame<'_>>,
        attempts: Vec<Attempt>,
    ) -> Result<Status, CodecError> {
        if self.trailer().is_empty() {
            return Ok(self.plain_status());
        }
        let earlier = earlier.as_ref().and_then(Parts::of).unwrap_or_default();
        Parts::of(self).and_then(|parts| decode(parts, earlier, attempts)).ok_or_else(undecodable)
    }

    /// The last `most` of [`Status::new_facts`]; `None` if they cannot be decoded.
    pub fn last_facts(&self, most: usize) -> Option<Vec<String>> {
        Parts::of(self).unwrap_or_default().last_items(NEW_FACTS, most)
    }

    /// The last `most` of [`Status::object_edits`]; `None` if they cannot be decoded.
    pub fn last_object_edits(&self, most: usize) -> Option<Vec<ObjectEdit>> {
        Parts::of(self).unwrap_or_default().last_items(OBJECT_EDITS, most)
    }

    fn plain_status(&self) -> Status {
        let whole = self.makespan() as f64;
        Status { time: whole, makespan: whole, ..Status::default() }
    }

    /// A status with nothing but one robot's attempts, shares, observations, readiness and hold.
    pub fn status_of(&self, agent: AgentId) -> Status {
        let mut status = Status::default();
        let read = self.parts_of(agent).into_iter().try_for_each(|words| status.add_part(agent, words));
        read.map_or_else(Status::default, |()| status)
    }

    /// The encoded parts of one robot.
    pub(crate) fn parts_of(&self, agent: AgentId) -> Vec<&'a [u64]> {
        let mut own = Vec::from_iter(Parts::of(self).unwrap_or_default().of_robot(agent).map(|it| it.words));
        own.reverse();
        own
    }
}

fn decode(parts: Parts<'_>, earlier: Parts<'_>, attempts: Vec<Attempt>) -> Option<Status> {
    let mut known = Vec::from_iter(attempts.into_iter().map(Some));
    let mut status = Status::default();
    for part in parts.all() {
        let Part { owner, words, .. } = part?;
        match owner {
            TEAM => status = Status { attempts: Vec::with_capacity(known.len()), ..from_words(words)? },
            NEW_FACTS | OBJECT_EDITS => {}
            robot => {
                let agent = AgentId(u16::try_from(robot).ok()?);
                let same = earlier.of_robot(agent).find(|old| old.words == words);
                match same.and_then(|old| known.get_mut(old.number)?.take()) {
                    Some(attempt) => status.attempts.push(attempt),
                    None => status.add_part(agent, words)?,
                }
            }
        }
    }
    Some(status)
}

fn undecodable() -> CodecError {
    let why = "cannot decode the status of the world state: use the same build on both sides";
    CodecError::Malformed(why.into())
}

/// Appends a status that has only these encoded parts of one robot.
pub(crate) fn append_parts(agent: AgentId, parts: &[Vec<u64>], frame: &mut Vec<u64>) {
    let mut writer = Writer::new(frame);
    for part in parts {
        writer.add_with(agent.0.into(), |_, frame| frame.extend(part));
    }
    writer.finish();
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::frame::{FrameHeader, write_frame};
    use crate::id::{Epoch, StepIndex};
    use crate::message::Act;

    fn attempt(agent: u16, step: u32) -> Attempt {
        Attempt {
            id: format!("r{agent}-{step}"),
            agent: AgentId(agent),
            session: Session(7),
            epoch: Epoch(1),
            step: StepIndex(step),
            act: Act::new("go", ["a"]),
            duration: 1.0,
            doubt: None,
            stop: false,
        }
    }

    fn words_of(status: &Status) -> Vec<u64> {
        let mut words = write_frame(&FrameHeader::default(), &[]);
        status.append_to(&mut words);
        words
    }

    #[test]
    fn a_robot_reads_no_word_of_another_robots_parts() {
        let attempts = (0..100).map(|agent| attempt(agent, 0)).collect();
        let mut words = words_of(&Status { attempts, ..Status::default() });
        let parts = Parts::of(&Frame::new(&words).unwrap()).unwrap();
        let start = words.len() - parts.index.len() - parts.words.len();
        let [own, next] = [50, 51].map(|agent| start + parts.index[agent] as usize - 1);
        let end = start + parts.words.len();
        words[start..own].fill(u64::MAX);
        words[next..end].fill(u64::MAX);
        let frame = Frame::new(&words).unwrap();
        assert_eq!(frame.status_of(AgentId(50)).attempts, [attempt(50, 0)]);
        assert_eq!(frame.status_of(AgentId(49)), Status::default());
        assert!(frame.checked_status().is_err());
    }

    #[test]
    fn only_the_attempts_that_have_changed_are_decoded_again() {
        let before = Status {
            attempts: vec![attempt(2, 0), attempt(0, 0), attempt(1, 0), attempt(0, 1)],
            held: [AgentId(0)].into(),
            ..Status::default()
        };
        let attempts = vec![Attempt { stop: true, ..attempt(1, 0) }, attempt(0, 1), attempt(2, 1)];
        let after = Status { attempts, ..before.clone() };
        let (earlier, later) = (words_of(&before), words_of(&after));
        let kept = before.attempts[3].id.as_ptr();
        let read =
            Frame::new(&later).unwrap().status_after(Frame::new(&earlier).ok(), before.attempts).unwrap();
        assert_eq!(read, after);
        assert_eq!(read.attempts[1].id.as_ptr(), kept);
    }

    #[test]
    fn a_reader_takes_only_the_end_of_the_new_facts_and_edits() {
        let new_facts = Vec::from(["(a)", "(b)", "(c)"].map(String::from));
        let object_edits = Vec::from(["a", "b"].map(|name| ObjectEdit::Removed(name.into())));
        let status = Status { new_facts, object_edits, ..Status::default() };
        let words = words_of(&status);
        let frame = Frame::new(&words).unwrap();
        assert_eq!(frame.last_facts(2).unwrap(), ["(b)", "(c)"]);
        assert_eq!(frame.last_object_edits(1).unwrap(), status.object_edits[1..]);
        assert_eq!(frame.status(), status);
    }
}
