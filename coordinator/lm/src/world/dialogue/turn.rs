//! What a sentence says to a standing team beside its goals: that it refers to the last mission, that it is a rule, or
//! that it starts later.
//!
//! The coordinator takes each instruction apart with [`FollowUp::of`] and [`Turn::of`] before a model reads
//! the rest. A *turn* here is one instruction with the user's answers to questions about it. Strings such as
//! `"delay"` name kinds of phrase in the `phrases` module.

use std::time::Duration;

use super::answers::{split, with_answer};
use super::phrases::{self, Found};
use crate::world::words::{Word, words};

/// A sentence about the last mission.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FollowUp {
    /// Withdraw the last mission.
    Cancel,
    /// Carry out the last mission once more.
    Again,
    /// Restore what the last mission has changed, or only for the objects that these words name.
    Back(Option<String>),
    /// Carry out the last mission for the objects that these words name.
    Same(String),
}

impl FollowUp {
    /// The follow-up that is all of a text.
    pub fn of(text: &str) -> Option<Self> {
        let said = words(text);
        let found = |kind: &str| phrases::whole(kind, &said);
        let gap = |found: Found| found.gap.map(|gap| text[phrases::span(&said, &gap)].to_owned());
        found("cancel")
            .map(|_| FollowUp::Cancel)
            .or_else(|| found("again").map(|_| FollowUp::Again))
            .or_else(|| found("back").map(gap).map(FollowUp::Back))
            .or_else(|| found("same").and_then(gap).map(FollowUp::Same))
    }
}

/// A later start.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Delay {
    /// How long from now the work starts.
    pub time: Duration,
    /// The words might be a deadline instead, or be about one clause alone.
    pub is_doubtful: bool,
}

/// An instruction, taken apart.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Turn {
    /// The sentences that state a rule, without their marker such as "from now on".
    pub rule: Option<String>,
    /// When the rest starts.
    pub delay: Option<Delay>,
    /// What is to be done, with the answers about it; empty if there is only a rule.
    pub rest: String,
    /// It names a time that only a question can turn into a delay.
    pub has_vague_time: bool,
}

impl Turn {
    /// Takes apart an instruction and the answers about it.
    pub fn of(text: &str) -> Self {
        let (instruction, answers) = split(text);
        answers.into_iter().fold(Self::of_instruction(instruction), Self::answered)
    }

    /// An answer changes the parts that it speaks of, and leaves the others.
    fn answered(self, answer: &str) -> Self {
        let said = words(answer);
        let mut alone = ["in", "delay"].into_iter().flat_map(|kind| delays(kind, &said, 0));
        if let Some((_, time)) = alone.find(|(it, _)| phrases::is_empty_from(&said, it.words.end)) {
            let delay = Some(Delay { time, is_doubtful: false });
            return Turn { delay, rest: with_answer(&self.rest, "now"), has_vague_time: false, ..self };
        }
        let own = Self::of_instruction(answer);
        if self.rule.is_some() && own.rule.is_some() && own.rest.is_empty() {
            return Turn { rule: own.rule, ..self };
        }
        // The answer is a new instruction, and replaces the old one.
        if own.rule.is_some() || self.rest.is_empty() {
            return own;
        }
        let sets_start = own.delay.is_some() || phrases::occurs("at-once", &said);
        Turn {
            rule: self.rule,
            delay: if sets_start { own.delay } else { self.delay },
            rest: with_answer(&self.rest, &own.rest),
            has_vague_time: own.has_vague_time || self.has_vague_time && !sets_start,
        }
    }

    fn of_instruction(text: &str) -> Self {
        let mut rules = Vec::new();
        let mut rest = String::new();
        for sentence in sentences(text) {
            let said = words(sentence);
            match &phrases::all("standing", &said)[..] {
                [] => rest.push_str(sentence),
                markers => rules.push(phrases::without(sentence, &said, markers)),
            }
        }
        let (delay, rest) = match take_delay(rest.trim()) {
            Some((delay, shorter)) => (Some(delay), shorter),
            None => (None, rest.trim().to_owned()),
        };
        let has_vague_time = phrases::occurs("later", &words(&rest));
        Turn { rule: (!rules.is_empty()).then(|| rules.join(". ")), delay, rest, has_vague_time }
    }
}

/// The sentences of a text, each with its final mark. A point within a number ends none.
fn sentences(text: &str) -> Vec<&str> {
    let ends = words(text).into_iter().filter(|word| word.is(". ; !") || word.text == "\n");
    let mut start = 0;
    let mut found = Vec::new();
    for end in ends.map(|word| word.span.end).chain([text.len()]) {
        found.push(&text[start..end]);
        start = end;
    }
    found
}

/// The phrases of a kind that begin at a word and have a duration, the longest first.
fn delays(kind: &str, said: &[Word], start: usize) -> Vec<(Found, Duration)> {
    let timed = |found: Found| duration(&said[found.gap.clone()?]).map(|time| (found, time));
    let mut found = Vec::from_iter(phrases::at(kind, said, start).into_iter().filter_map(timed));
    found.sort_by_key(|(it, _)| std::cmp::Reverse(it.words.end));
    found
}

/// A delay at either end of a text, and the text without it.
fn take_delay(text: &str) -> Option<(Delay, String)> {
    let said = words(text);
    if let Some((found, time)) = ["delay", "in"].into_iter().flat_map(|kind| delays(kind, &said, 0)).next() {
        let joins = said[found.words.end..].iter().take_while(|word| word.is(", : . from now and then"));
        let end = found.words.end + joins.count();
        let rest = phrases::without(text, &said, std::slice::from_ref(&(0..end)));
        let work = &said[end..];
        let has_sentences = sentences(&rest).iter().filter(|it| !it.trim().is_empty()).count() > 1;
        let has_earlier_work = phrases::occurs("at-once", work) || phrases::occurs("sooner", work);
        let may_be_deadline = said[0].is("in") && phrases::occurs("due", work);
        let is_doubtful = has_sentences || has_earlier_work || may_be_deadline;
        return (!rest.is_empty()).then_some((Delay { time, is_doubtful }, rest));
    }
    // A delay has few words, so only the end of a long text is searched.
    for start in said.len().saturating_sub(16).max(1)..said.len() {
        // "Go to the ward and wait five minutes" waits afterwards.
        if said[start].is("wait") && said[start - 1].is("and then") {
            return None;
        }
        for kind in ["delay", "in"] {
            let mut found = delays(kind, &said, start).into_iter();
            let Some((found, time)) = found.find(|(it, _)| phrases::is_empty_from(&said, it.words.end))
            else {
                continue;
            };
            let before = &said[..start - usize::from(said[start - 1].is(","))];
            let has_clauses = before.iter().any(|word| phrases::is_mark(word) || word.is("then and"));
            let cut =
                found.words.start - usize::from(kind == "delay" && said[start - 1].is("in"))..said.len();
            let delay = Delay { time, is_doubtful: kind == "in" || has_clauses };
            return Some((delay, phrases::without(text, &said, &[cut])));
        }
    }
    None
}

/// "10 minutes", "an hour and 5 min", "half an hour".
fn duration(mut said: &[Word]) -> Option<Duration> {
    let mut seconds = 0.0;
    while !said.is_empty() {
        let (count, rest) = match said {
            [half, a, rest @ ..] if half.is("half") && a.is("a an") => (0.5, rest),
            [a, rest @ ..] if a.is("a an") => (1.0, rest),
            _ => (said[0].value()?, &said[1..]),
        };
        let (unit, rest) = rest.split_first()?;
        seconds += count * seconds_in(unit)?;
        said = match rest {
            [and, more @ ..] if and.is("and") && !more.is_empty() => more,
            _ => rest,
        };
    }
    Duration::try_from_secs_f64(seconds).ok()
}

fn seconds_in(unit: &Word) -> Option<f64> {
    const UNITS: [(&str, f64); 4] = [
        ("s sec secs second seconds", 1.0),
        ("min mins minute minutes", 60.0),
        ("h hr hrs hour hours", 3600.0),
        ("day days", 86_400.0),
    ];
    UNITS.into_iter().find(|(names, _)| unit.is(names)).map(|(_, seconds)| seconds)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delay_is_taken_from_either_end() {
        for (text, seconds, is_doubtful) in [
            ("In half an hour, tote 1 to bay 2", 1800, false),
            ("wait 1 hour and 5 min, then tote 1 to bay 2", 3900, false),
            ("tote 1 to bay 2 after ten seconds.", 10, false),
            ("tote 1 to bay 2 in 2 minutes from now", 120, false),
            ("tote 1 to bay 2 in 2 minutes", 120, true),
        ] {
            let turn = Turn::of(text);
            assert_eq!(turn.delay, Some(Delay { time: Duration::from_secs(seconds), is_doubtful }), "{text}");
            assert_eq!(turn.rest, "tote 1 to bay 2", "{text}");
        }
        for text in [
            "tote 1 to bay 2 within 2 minutes",
            "after tote 1, tote 2",
            "in -5 s go",
            "wait 5 s",
            "go and wait 5 s",
        ] {
            assert_eq!(Turn::of(text).delay, None, "{text}");
        }
    }

    #[test]
    fn a_leading_delay_may_be_about_a_part_or_be_a_deadline() {
        for text in [
            "After 10 minutes move tote 1 to bay 2. Move tote 2 to bay 3",
            "after 10 minutes move tote 1 to bay 2, and tote 2 right away",
            "in 10 minutes move tote 1 to bay 2, but first charge r1",
            "In 5 minutes I need tote 1 in bay 2",
        ] {
            assert!(Turn::of(text).delay.unwrap().is_doubtful, "{text}");
        }
    }

    #[test]
    fn an_answer_leaves_the_parts_that_it_does_not_speak_of() {
        let answered = |text: &str, answer: &str| Turn::of(&with_answer(text, answer));
        let turn = answered("From now on avoid bay 6. Take it to bay 3", "in 5 minutes, tote 1 to bay 3");
        assert_eq!(turn.rule.as_deref(), Some("avoid bay 6"));
        assert_eq!(turn.delay.map(|delay| delay.time.as_secs()), Some(300));
        let turn = answered("From now on avoid the bay. Tote 1 to bay 2", "from now on avoid bay 6");
        assert_eq!((turn.rule.as_deref(), turn.rest.as_str()), (Some("avoid bay 6"), "Tote 1 to bay 2"));
        assert_eq!(answered("avoid bay 6", "from now on avoid bay 6").rest, "");
        assert!(answered("In 2 hours take it to bay 3", "tote 2").delay.is_some());
        assert_eq!(answered("In 2 hours take it to bay 3", "tote 2 to bay 4 now").delay, None);
        assert_eq!(answered("tote 1 to bay 2 in 2 minutes", "now").delay, None);
    }

    #[test]
    fn a_rule_is_a_sentence_of_its_own() {
        let turn = Turn::of("From now on, nobody enter bay 6. Charge r1 to 99.5");
        assert_eq!(turn.rule.as_deref(), Some("nobody enter bay 6"));
        assert_eq!(turn.rest, "Charge r1 to 99.5");
    }

    #[test]
    fn an_answer_gives_a_vague_time_its_delay() {
        assert!(Turn::of("tote 1 to bay 2 tonight").has_vague_time);
        let turn = Turn::of(&with_answer("tote 1 to bay 2 tonight", "in 3 hours"));
        assert_eq!(turn.delay.map(|delay| delay.time.as_secs()), Some(10_800));
    }

    #[test]
    fn follow_ups_keep_the_names() {
        assert_eq!(FollowUp::of("Put it back."), Some(FollowUp::Back(None)));
        assert_eq!(FollowUp::of("put tote 1 back"), Some(FollowUp::Back(Some("tote 1".into()))));
        assert_eq!(FollowUp::of("same for totes 2 and 3"), Some(FollowUp::Same("totes 2 and 3".into())));
        assert_eq!(FollowUp::of("put it back in bay 3"), None);
    }
}
