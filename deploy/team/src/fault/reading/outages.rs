//! Reads an outage in logical time: `pause r1 at time 5 for 20`, `cut each at rate 0.02 for 5`.

use lamma_protocol::OutageCause;

use super::{Reader, Word, Wrong};
use crate::fault::grammar::Point;
use crate::fault::outage::{LONGEST_OUTAGE, Members, Onset, Outage};
use crate::fault::target::Target;

/// The largest product of rate and length. A member is then silent for over 99 % of the time, and beyond it soon for ever.
const MOST_OVERLAP: f64 = 5.0;

/// The cause of the outage that the words describe. `None` for all other faults, and for a robot's plain kill.
pub(super) fn cause_of(words: &[Word]) -> Option<OutageCause> {
    let causes = [OutageCause::Pause, OutageCause::Cut, OutageCause::Kill];
    let cause = causes.into_iter().find(|cause| words.first().is_some_and(|it| it.text() == cause.name()))?;
    let texts = Vec::from_iter(words.iter().map(Word::text));
    let has_pair = |pair: [&str; 2]| texts.windows(2).any(|it| it == pair);
    let mut after_keyword = texts.iter().skip(1).skip_while(|it| !matches!(**it, "for" | "back")).skip(1);
    let length = after_keyword.find(|it| **it != "after");
    let is_plain_kill = cause == OutageCause::Kill
        && !texts.iter().any(|it| matches!(*it, "back" | "for" | "coordinator" | "simulator"));
    let is_logical = has_pair(["at", "rate"])
        || has_pair(["at", "time"]) && !is_plain_kill
        || length.is_some_and(|it| it.parse::<f64>().is_ok());
    is_logical.then_some(cause)
}

impl Reader<'_> {
    pub(super) fn outage(&mut self, cause: OutageCause) -> Result<Outage, Wrong> {
        let (kind, keyword) = (cause.name(), if cause == OutageCause::Kill { "back" } else { "for" });
        let form = format!("write `{kind} WHO at time 5 {keyword} 20`");
        self.next = 1;
        let members = self.members(cause)?;
        let (mut onset, mut length) = (None, None);
        while let Some(word) = self.peek() {
            let begin = self.next;
            self.next += 1;
            let is_repeated = match word {
                "at" | "before" | "during" | "after" | "in" => {
                    onset.replace(self.onset(word, &members)?).is_some()
                }
                _ if word == keyword => {
                    self.took("after");
                    length.replace((self.next, self.outage_length()?)).is_some()
                }
                _ => return Err(self.at(begin, format!("unexpected `{word}` in this fault: {form}"))),
            };
            if is_repeated {
                return Err(self.at(begin, format!("`{word}` repeats a setting that was already given")));
            }
        }
        let onset = onset.ok_or_else(|| {
            self.here(format!(
                "a length without a unit is logical, and needs a start: {form}, or add a unit such as `s`"
            ))
        })?;
        let outage = Outage { cause, members, onset, length: length.map(|(_, length)| length) };
        match (onset, length) {
            (Onset::Rate(_), None) if cause != OutageCause::Kill => {
                Err(self.here("outages at a rate need a length: add `for 5`"))
            }
            (Onset::Rate(rate), Some((word, length))) if rate * length > MOST_OVERLAP => Err(self.at(
                word,
                format!(
                    "these outages would hardly ever end: rate times length must be at most {MOST_OVERLAP}"
                ),
            )),
            (_, None) if outage.hits_coordinator() => {
                Err(self.here(format!("an outage of the coordinator needs an end: add `{keyword} 20`")))
            }
            _ => Ok(outage),
        }
    }

    fn members(&mut self, cause: OutageCause) -> Result<Members, Wrong> {
        let members = match self.peek() {
            Some("simulator") => {
                return Err(self.here(
                    "the simulator keeps the logical clock, so it cannot have an outage in logical time: name a robot or \
                     the coordinator, or use a step and seconds, as in `kill simulator before 3 back 1s`",
                ));
            }
            Some("holder") => return Err(self.here("an outage in logical time needs the name of a robot")),
            Some("at" | "for") if cause == OutageCause::Cut => return Ok(Members::All),
            Some("all") if cause == OutageCause::Cut => Members::All,
            Some("coordinator") => Members::Coordinator,
            Some("each") => Members::Robots(Target::Share(1.0)),
            _ => return self.target().map(Members::Robots),
        };
        self.next += 1;
        Ok(members)
    }

    /// What follows `word`.
    fn onset(&mut self, word: &str, members: &Members) -> Result<Onset, Wrong> {
        let begin = self.next - 1;
        if word == "at" && self.took("time") {
            return self.logical_time().map(Onset::Time);
        }
        if word == "at" && begin == 2 && self.took("rate") {
            return self.rate().map(Onset::Rate);
        }
        match (self.point(word), members) {
            (Ok(Point::Step(moment, step)), Members::Robots(_)) if word != "in" => Ok(Onset::Step(moment, step)),
            (Err(wrong), _) if word != "in" && word != "at" => Err(wrong),
            _ => Err(self.at(
                begin,
                "an outage whose length has no unit begins `at time 5`, `at rate 0.02` or at a robot's step: use one of \
                 these after the target, or add a unit such as `s` to the length",
            )),
        }
    }

    fn outage_length(&mut self) -> Result<f64, Wrong> {
        let word = self.take("the length")?;
        let length = word.parse::<f64>().ok().filter(|length| (0.0..=LONGEST_OUTAGE).contains(length));
        let what = format!(
            "`{word}` is not a length in logical time: write a number from 0 to {LONGEST_OUTAGE}, without a unit"
        );
        length.map(f64::abs).ok_or_else(|| self.at(self.next - 1, what))
    }
}

#[cfg(test)]
mod tests {
    use crate::fault::grammar::Fault;

    #[test]
    fn an_outage_or_a_fractional_time_is_read_as_it_is_written() {
        for text in [
            "pause r1 at time 5 for 20",
            "pause r1 at time 5",
            "cut 25% at time 0.5 for 1.25",
            "cut all at time 5 for 20",
            "cut each at rate 0.02 for 5",
            "pause coordinator at rate 0.01 for 30",
            "kill coordinator at time 5 back 20",
            "kill r1 during 2 back 20",
            "kill each at rate 0.01",
            "kill medics at rate 0.01 back 20",
            "kill r1 at time 2.5",
            "disturb r1 at time 0.25 set (not (open d1))",
            "slow r1 at time 2.5 by 2 for 0.5",
        ] {
            assert_eq!(text.parse::<Fault>().expect(text).to_string(), text);
        }
    }

    #[test]
    fn a_wrong_outage_is_refused_at_the_wrong_word() {
        for (text, word, says) in [
            ("pause r1 at time 5 for -1", "-1", "from 0 to 1000000"),
            ("pause r1 at time 5 for 1e30", "1e30", "from 0 to 1000000"),
            ("cut r1 at time 5 for NaN", "NaN", "from 0 to 1000000"),
            ("cut r1 at time 5 for 2s", "2s", "without a unit"),
            ("pause r1 at time -5 for 2", "-5", "not a logical time"),
            ("pause simulator at time 5 for 2", "simulator", "keeps the logical clock"),
            ("kill coordinator at time 5", "", "add `back 20`"),
            ("kill r1 at time 5 for 3", "for", "back 20"),
            ("kill coordinator at rate 0.1", "", "add `back 20`"),
            ("cut each at rate 0.1", "", "need a length"),
            ("cut each at rate 2 for 50", "50", "hardly ever end"),
            ("cut r1 for 5", "", "needs a start"),
            ("pause r1 at 2s for 5", "at", "add a unit"),
            ("pause coordinator before 2 for 5", "before", "a robot's step"),
        ] {
            let wrong = text.parse::<Fault>().expect_err(text);
            assert!(wrong.what.contains(says) && &text[wrong.place.clone()] == word, "{wrong}");
        }
    }
}
