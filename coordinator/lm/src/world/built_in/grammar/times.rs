//! Earliest times: "not before 200 s". The grammar gives them to clauses. They are also found without a world, by the
//! rules `Earliest` of `english.txt`, so that no reader can drop one or take it for a deadline.

use std::ops::Range;

use super::caveats::longest_matches;
use super::discourse::Walk;
use super::tree::Node;
use crate::world::{Meaning, WorldRequest};

const STARTS_NOW: &str = "the work would start now";

/// Words that say when work may begin.
pub struct EarliestTime {
    pub bytes: Range<usize>,
    /// In the world's unit, if that is known.
    pub value: Option<f64>,
}

impl EarliestTime {
    pub fn is_kept(&self, meaning: &Meaning) -> bool {
        self.value.is_some() && meaning.steps.iter().any(|step| step.earliest == self.value)
    }
}

pub fn earliest_times(request: &WorldRequest<'_>) -> Vec<EarliestTime> {
    let value = |time: &Node| {
        let half = if time.has("half") { 0.5 } else { 0.0 };
        request.vocabulary.in_units(time.numbers().next()? + half, time.seconds_per_unit()).ok()
    };
    let mut times = Vec::new();
    for (node, bytes) in longest_matches("Earliest", request.instruction) {
        if node.label == "start" {
            let further = node.get("further").map_or(Some(0.0), |it| value(it));
            times.push(EarliestTime {
                bytes,
                value: value(&node).zip(further).map(|(one, other)| one + other),
            });
        }
    }
    times
}

impl Walk<'_> {
    /// The time of a phrase that postpones work, or else a doubt. After other work, "wait a minute" counts from its end.
    pub fn earliest(&mut self, phrase: &Node, follows_work: bool) -> Option<f64> {
        let is_kept = self.world.vocabulary.has_clock && phrase.has("timed");
        match self.world.time(phrase).ok().filter(|_| is_kept) {
            Some(_) if follows_work && phrase.has("relative") => {
                self.doubt(&phrase.span, "a time can only count from the start: say \"not before …\"", true);
                None
            }
            None => {
                self.doubt(&phrase.span, STARTS_NOW, true);
                None
            }
            time => time,
        }
    }

    /// A time that stands apart from any clause is for the work of its sentence, or else for all work.
    pub fn postpone(&mut self, phrase: &Node) {
        // "Wait a minute before starting" is about the work that has just been asked for.
        let follows_work =
            self.mission.clauses.iter().filter(|it| it.is_work()).count() > usize::from(phrase.has("ahead"));
        let Some(time) = self.earliest(phrase, follows_work) else { return };
        let mut own = Vec::from_iter(self.mission.clauses[self.start..].iter_mut().filter(|it| it.is_work()));
        let is_free = own.iter().all(|clause| clause.earliest.is_none());
        own.iter_mut().for_each(|clause| clause.earliest = clause.earliest.or(Some(time)));
        if own.is_empty() {
            self.mission.earliest = Some(time);
        }
        if follows_work && phrase.has("waiting") || !is_free {
            self.doubt(&phrase.span, "it is not clear which work is to wait", true);
        }
    }
}
