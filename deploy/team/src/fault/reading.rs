//! One fault, as a person writes it: `kill robot2 before 3`, `loss 30% in bursts of 4 for 2s`.
//!
//! The same text stands on the command line, in a campaign file and in the folder of a run.

mod outages;

use std::str::FromStr;
use std::time::Duration;

use super::grammar::{
    Blow, Fault, KINDS, Mishap, Moment, NONSENSE, PHASES, Phase, Point, Trigger, Weather, Whom,
};
use super::rate::FailureRate;
use super::slowdown::Slowdown;
use super::target::Target;
use super::variation::{Variation, WIDEST};
use super::words::{Word, Wrong, unknown, words};

/// The longest time that anything may take: a day.
const LONGEST: f64 = 86_400.0;

/// The latest logical time that may be a fraction. Later ones would lose their last digits.
const LATEST_FRACTION: f64 = 1e9;

/// The largest factor of a slowdown.
const SLOWEST: f64 = 1000.0;

/// The largest rate of failures or outages. Every step of one unit fails long before.
const HIGHEST_RATE: f64 = 10.0;

impl FromStr for Fault {
    type Err = Wrong;

    fn from_str(text: &str) -> Result<Fault, Wrong> {
        parse(text, &single(text)?)
    }
}

impl TryFrom<String> for Fault {
    type Error = Wrong;

    fn try_from(text: String) -> Result<Fault, Wrong> {
        text.parse()
    }
}

/// The words of a text without lists.
fn single(text: &str) -> Result<Vec<Word>, Wrong> {
    let words = words(text)?;
    if let Some(list) = words.iter().find(|word| word.choices.len() > 1) {
        let what =
            "only one fault is allowed here: use `lamma fault run` to try a list of faults".to_string();
        return Err(Wrong { text: text.into(), place: list.place.clone(), what });
    }
    Ok(words)
}

/// Whether the `each` of a fault means all robots in one run, as it does with `vary` and with `at rate`.
pub fn hits_each_at_once(text: &str) -> bool {
    let words = Vec::from_iter(text.split_whitespace());
    words.first() == Some(&"vary") || words.windows(2).any(|pair| pair == ["at", "rate"])
}

/// The share of `kill 25% …`.
pub(super) fn killed_share(text: &str, words: &[Word]) -> Result<Option<f64>, Wrong> {
    let mut reader = Reader { text, words, next: 0 };
    let is_share = reader.took("kill") && reader.peek().is_some_and(|word| word.ends_with('%'));
    is_share.then(|| reader.share()).transpose()
}

/// Reads the words of a fault; of a list its first word.
pub(super) fn parse(text: &str, words: &[Word]) -> Result<Fault, Wrong> {
    let mut reader = Reader { text, words, next: 0 };
    if let Some(cause) = outages::cause_of(words) {
        return reader.outage(cause).map(Fault::Outage);
    }
    if reader.took("vary") {
        return reader.variation().map(Fault::Variation);
    }
    if words.iter().map(Word::text).skip(2).take(2).eq(["at", "rate"]) {
        return reader.failure_rate().map(Fault::Failures);
    }
    if reader.took("slow") {
        return reader.slowdown().map(Fault::Slowdown);
    }
    let fault = reader.fault()?;
    let instant = matches!(fault, Fault::World(..) | Fault::Process(Whom::Robot(_), Blow::Kill(None), _));
    if fault.time().is_some() && !instant {
        return Err(reader.at(
            0,
            "`at time` does not work with `holder of`, or with faults of single messages, which depend on the wall \
             clock: for a bad link in logical time, write `cut each at rate 0.02 for 5`",
        ));
    }
    match reader.peek() {
        Some(word) => {
            let what =
                format!("unexpected `{word}` in this fault: {}", form(words.first().map_or("", Word::text)));
            Err(reader.here(what))
        }
        None => Ok(fault),
    }
}

/// How a fault of the kind is written.
fn form(kind: &str) -> &'static str {
    match kind {
        "kill" => "write `kill WHO before 3`, and add `back 1s` to restart the process",
        "pause" => "write `pause WHO at time 5 for 20` or `pause WHO before 3 for 2s`",
        "cut" => "write `cut WHO at time 5 for 20` or `cut WHO for 2s`",
        "loss" => "write `loss 30%`, optionally with `in bursts of 4`, `of WHO`, `before 3` or `for 2s`",
        "delay" => "write `delay 20ms`, optionally with `of WHO`, `before 3` or `for 2s`",
        "fail" => "write `fail ROBOT at 3`",
        "disturb" => {
            "write `disturb ROBOT before 3`, with `move OBJECT to PLACE`, `close DOOR` or `set (FACT)`"
        }
        "unable" => "write `unable ROBOT SKILL before 3`",
        "slow" => "write `slow ROBOT at time 3 by 5`, and add `for 20` to limit the duration",
        "lm" => "write `lm timeout`, `lm nonsense` or `lm wrong-name`",
        _ => "write `duplicate 50%`, optionally with `of WHO`, `before 3` or `for 2s`",
    }
}

struct Reader<'a> {
    text: &'a str,
    words: &'a [Word],
    next: usize,
}

/// What may follow the kind and its object, in any order.
#[derive(Default)]
struct Clauses {
    point: Option<Point>,
    length: Option<Duration>,
    back: Option<Duration>,
    of: Option<Whom>,
    burst: Option<f64>,
}

impl<'a> Reader<'a> {
    fn peek(&self) -> Option<&'a str> {
        self.words.get(self.next).map(Word::text)
    }

    /// An error at the next word, or behind the last.
    fn here(&self, what: impl Into<String>) -> Wrong {
        self.at(self.next, what)
    }

    fn at(&self, word: usize, what: impl Into<String>) -> Wrong {
        let end = self.text.trim_end().len();
        let place = self.words.get(word).map_or(end..end, |word| word.place.clone());
        Wrong { text: self.text.into(), place, what: what.into() }
    }

    fn take(&mut self, what: &str) -> Result<&'a str, Wrong> {
        let word = self.peek().ok_or_else(|| self.here(format!("{what} is missing")))?;
        self.next += 1;
        Ok(word)
    }

    fn took(&mut self, word: &str) -> bool {
        let is = self.peek() == Some(word);
        self.next += usize::from(is);
        is
    }

    fn expect(&mut self, word: &str, form: &str) -> Result<(), Wrong> {
        if self.took(word) { Ok(()) } else { Err(self.here(format!("expected `{word}` here: {form}"))) }
    }

    fn fault(&mut self) -> Result<Fault, Wrong> {
        let kind = self.take("the fault")?;
        match kind {
            "kill" | "pause" => self.blow(kind),
            "cut" => {
                let everybody = self.took("all") || matches!(self.peek(), None | Some("for" | "at" | "in"));
                let whom = if everybody { None } else { Some(self.whom()?) };
                self.link(whom, Weather::Cut)
            }
            "loss" => {
                let share = self.share()?;
                self.link(None, Weather::Loss(share, None))
            }
            "delay" => {
                let time = self.time()?;
                self.link(None, Weather::Delay(time))
            }
            "duplicate" | "reorder" | "corrupt" => {
                let share = self.share()?;
                let weather = match kind {
                    "duplicate" => Weather::Duplicate(share),
                    "reorder" => Weather::Reorder(share),
                    _ => Weather::Corrupt(share),
                };
                self.link(None, weather)
            }
            "fail" | "disturb" | "unable" => self.mishap(kind),
            "lm" => {
                let word = self.take("a language model fault")?;
                let found = NONSENSE.iter().find(|(name, _)| *name == word);
                let known = NONSENSE.map(|(name, _)| name);
                let wrong = || self.at(self.next - 1, unknown(word, "language model fault", &known));
                found.map(|(_, harm)| Fault::Model(*harm)).ok_or_else(wrong)
            }
            _ => Err(self.at(0, unknown(kind, "fault", &KINDS))),
        }
    }

    fn blow(&mut self, kind: &str) -> Result<Fault, Wrong> {
        let whom = self.whom()?;
        let clauses = self.clauses(if kind == "kill" { &["back"] } else { &["for"] })?;
        let blow = if kind == "kill" { Blow::Kill(clauses.back) } else { Blow::Pause(clauses.length) };
        let point = match (clauses.point, &whom) {
            (Some(point), _) => point,
            (None, Whom::Holder(_)) => Point::Start,
            (None, _) => {
                let what = "the fault needs a trigger: write `at time 3`, `before 3`, `during 3`, `after 3`, `in \
                 planning`, `at 2s` or `after fault 1`";
                return Err(self.here(what));
            }
        };
        Ok(Fault::Process(whom, blow, point))
    }

    fn link(&mut self, whom: Option<Whom>, weather: Weather) -> Result<Fault, Wrong> {
        let allowed: &[&str] = match weather {
            Weather::Cut => &["for"],
            Weather::Loss(..) => &["for", "of", "bursts"],
            _ => &["for", "of"],
        };
        let clauses = self.clauses(allowed)?;
        let weather = match weather {
            Weather::Loss(share, _) => Weather::Loss(share, clauses.burst),
            other => other,
        };
        let whom = whom.or(clauses.of);
        let point = clauses.point.unwrap_or(Point::Start);
        if whom.is_none() && matches!(point, Point::Step(..)) {
            return Err(self.here(
                "a step number needs a robot: specify whose step it is, as \
                    in `of robot2` or `cut robot2`",
            ));
        }
        Ok(Fault::Link(whom, weather, point, clauses.length))
    }

    fn mishap(&mut self, kind: &str) -> Result<Fault, Wrong> {
        let robot = self.take("the robot")?.to_string();
        let skill = if kind == "unable" { Some(self.take("the skill")?.to_string()) } else { None };
        let word = if kind == "fail" { "at" } else { "before" };
        let trigger = if self.words.get(self.next + 1).is_some_and(|word| word.text() == "time") {
            self.expect("at", "write `at time 3`")?;
            self.next += 1;
            Trigger::Time(self.logical_time()?)
        } else {
            self.expect(word, form(kind))?;
            Trigger::Step(self.step()?)
        };
        let mishap = match (kind, skill) {
            ("fail", _) => Mishap::Fail,
            (_, Some(skill)) => Mishap::Unable(skill),
            _ if self.took("move") => {
                let thing = self.take("the object")?.to_string();
                self.expect("to", form(kind))?;
                Mishap::Move(thing, self.take("the place")?.to_string())
            }
            _ if self.took("close") => Mishap::Close(self.take("the door")?.to_string()),
            _ if self.took("set") => {
                let mut facts = vec![self.take("a fact such as (not (door-open d1))")?];
                facts.extend(self.words[self.next..].iter().map(Word::text));
                self.next = self.words.len();
                Mishap::Set(facts.join(" "))
            }
            _ => Mishap::Any,
        };
        Ok(Fault::World(robot, trigger, mishap))
    }

    fn target(&mut self) -> Result<Target, Wrong> {
        Ok(match self.peek() {
            Some(word) if word.ends_with('%') => Target::Share(self.share()?),
            _ => Target::Robot(
                self.take(
                    "the target (a robot, or a percentage of the team such as \
                20%)",
                )?
                .into(),
            ),
        })
    }

    fn failure_rate(&mut self) -> Result<FailureRate, Wrong> {
        const FORM: &str = "specify a rate as `fail each at rate 0.02`";
        self.expect("fail", FORM)?;
        let target = if self.took("each") { Target::Share(1.0) } else { self.target()? };
        self.expect("at", FORM)?;
        self.expect("rate", FORM)?;
        let rate = self.rate()?;
        match self.peek() {
            Some(word) => Err(self.here(format!("unexpected `{word}` in this fault: {FORM}"))),
            None => Ok(FailureRate { target, rate }),
        }
    }

    fn rate(&mut self) -> Result<f64, Wrong> {
        let word = self.take("the rate")?;
        let what = format!(
            "`{word}` is not a valid rate: write the number of faults per time unit, from 0 to {HIGHEST_RATE}"
        );
        let rate = word.parse().ok().filter(|rate| (0.0..=HIGHEST_RATE).contains(rate));
        rate.ok_or_else(|| self.at(self.next - 1, what))
    }

    fn slowdown(&mut self) -> Result<Slowdown, Wrong> {
        let target = self.target()?;
        self.expect("at", form("slow"))?;
        self.expect("time", form("slow"))?;
        let from = self.logical_time()?;
        self.expect("by", form("slow"))?;
        let word = self.take("the factor")?;
        let wrong = || {
            self.at(
                self.next - 1,
                format!(
                    "`{word}` is not a valid slowdown factor: write a number \
            from 1 to {SLOWEST}"
                ),
            )
        };
        let factor = word.parse().ok().filter(|factor| (1.0..=SLOWEST).contains(factor)).ok_or_else(wrong)?;
        let length = if self.took("for") { Some(self.logical_time()?) } else { None };
        match self.peek() {
            Some(word) => Err(self.here(format!("unexpected `{word}` in this fault: {}", form("slow")))),
            None => Ok(Slowdown { target, from, length, factor }),
        }
    }

    fn variation(&mut self) -> Result<Variation, Wrong> {
        const FORM: &str =
            "write `vary each by 30%`, or name a robot, a kind or an action in place of `each`";
        if matches!(self.peek(), None | Some("by")) {
            return Err(self.here(format!("the target is missing: {FORM}")));
        }
        let target = if self.took("each") { Target::Share(1.0) } else { self.target()? };
        self.expect("by", FORM)?;
        let word = self.take("the spread, such as 30%,")?;
        let spread = fraction(word).filter(|spread| (0.0..=WIDEST).contains(spread)).ok_or_else(|| {
            let what = format!(
                "`{word}` is not a valid spread: write the standard deviation as a share of the duration, from 0% to {}%",
                100.0 * WIDEST
            );
            self.at(self.next - 1, what)
        })?;
        match self.peek() {
            Some(word) => Err(self.here(format!("unexpected `{word}` in this fault: {FORM}"))),
            None => Ok(Variation { target, spread: spread.abs() }),
        }
    }

    fn whom(&mut self) -> Result<Whom, Wrong> {
        Ok(match self.take("the target (a robot, `holder of OBJECT`, coordinator or simulator)")? {
            "coordinator" => Whom::Coordinator,
            "simulator" => Whom::Simulator,
            "holder" => {
                self.expect("of", "write `holder of Apple_1`")?;
                Whom::Holder(self.take("the object being held")?.into())
            }
            robot => Whom::Robot(robot.into()),
        })
    }

    fn clauses(&mut self, allowed: &[&str]) -> Result<Clauses, Wrong> {
        let mut clauses = Clauses::default();
        while let Some(word) = self.peek() {
            let begin = self.next;
            self.next += 1;
            let twice = match word {
                "before" | "during" | "after" | "at" => clauses.point.replace(self.point(word)?).is_some(),
                "in" if self.peek() == Some("bursts") && allowed.contains(&"bursts") => {
                    self.next += 1;
                    self.expect("of", "write `in bursts of 4`")?;
                    clauses.burst.replace(self.number(1.0, "a burst length of 1 or more")?).is_some()
                }
                "in" => clauses.point.replace(Point::Phase(self.phase()?)).is_some(),
                "for" if allowed.contains(&"for") => clauses.length.replace(self.time()?).is_some(),
                "of" if allowed.contains(&"of") => clauses.of.replace(self.whom()?).is_some(),
                "back" if allowed.contains(&"back") => {
                    self.took("after");
                    clauses.back.replace(self.time()?).is_some()
                }
                _ => {
                    self.next = begin;
                    return Ok(clauses);
                }
            };
            if twice {
                return Err(self.at(begin, format!("`{word}` repeats a setting that was already given")));
            }
        }
        Ok(clauses)
    }

    fn point(&mut self, word: &str) -> Result<Point, Wrong> {
        if word == "after" && self.took("fault") {
            let number = self.step()?;
            let delay = if self.took("by") { self.time()? } else { Duration::ZERO };
            return Ok(Point::Following(u32::try_from(number).unwrap_or(u32::MAX), delay));
        }
        Ok(match word {
            "before" => Point::Step(Moment::Before, self.step()?),
            "during" => Point::Step(Moment::During, self.step()?),
            "after" => Point::Step(Moment::After, self.step()?),
            _ if self.took("time") => Point::Time(self.logical_time()?),
            _ => Point::At(self.time()?),
        })
    }

    fn phase(&mut self) -> Result<Phase, Wrong> {
        let word = self.take("the phase")?;
        let found = PHASES.iter().find(|phase| **phase == word);
        found.map(|phase| Phase(phase)).ok_or_else(|| self.at(self.next - 1, unknown(word, "phase", &PHASES)))
    }

    fn logical_time(&mut self) -> Result<f64, Wrong> {
        let word = self.take("the logical time")?;
        let fraction = || word.parse::<f64>().ok().filter(|time| (0.0..=LATEST_FRACTION).contains(time));
        let time = word.parse::<u64>().ok().map(|time| time as f64).or_else(fraction);
        let what = format!(
            "`{word}` is not a logical time: write a number of 0 or more, in the same unit as the makespan"
        );
        time.map(f64::abs).ok_or_else(|| self.at(self.next - 1, what))
    }

    fn step(&mut self) -> Result<u64, Wrong> {
        let word = self.take("a number of 1 or more")?;
        let number = word.parse::<u64>().ok().filter(|n| (1..=1_000_000).contains(n));
        number.ok_or_else(|| {
            self.at(self.next - 1, format!("`{word}` is not a step number: steps are counted from 1"))
        })
    }

    fn number(&mut self, least: f64, what: &str) -> Result<f64, Wrong> {
        let word = self.take(what)?;
        let number = word.parse::<f64>().ok().filter(|n| (least..=1e6).contains(n));
        number.ok_or_else(|| self.at(self.next - 1, format!("`{word}` is not {what}")))
    }

    fn share(&mut self) -> Result<f64, Wrong> {
        let word = self.take("a probability, such as 30%")?;
        let share = fraction(word).filter(|s| (0.0..=1.0).contains(s));
        share
            .ok_or_else(|| self.at(self.next - 1, format!("`{word}` is not a probability: write 30% or 0.3")))
    }

    fn time(&mut self) -> Result<Duration, Wrong> {
        let word = self.take("a time, such as 2s")?;
        duration(word).ok_or_else(|| {
            self.at(self.next - 1, format!("`{word}` is not a duration: write 20ms, 1.5s or 2min"))
        })
    }
}

/// `30%` or `0.3`.
fn fraction(word: &str) -> Option<f64> {
    match word.strip_suffix('%') {
        Some(percent) => percent.parse::<f64>().ok().map(|percent| percent / 100.0),
        None => word.parse().ok(),
    }
}

/// `250us`, `20ms`, `1.5s`, `2min`.
pub(super) fn duration(word: &str) -> Option<Duration> {
    let (number, unit) = word.split_at(word.find(|c: char| c.is_ascii_alphabetic())?);
    let scale = match unit {
        "us" => 1e-6,
        "ms" => 1e-3,
        "s" => 1.0,
        "min" => 60.0,
        _ => return None,
    };
    let seconds = number.parse::<f64>().ok()? * scale;
    (0.0..=LONGEST).contains(&seconds).then(|| Duration::from_secs_f64(seconds))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_is_read_as_it_is_written() {
        for text in [
            "kill robot2 before 3",
            "kill holder of Apple_1",
            "kill holder of Apple_1 during 4 back 1s",
            "kill coordinator in planning back 500ms",
            "kill robot1 after fault 2 by 250ms",
            "pause simulator after 5 for 2s",
            "pause robot1 at 1500ms",
            "cut all at 1s for 2s",
            "cut robot2 before 2 for 5s",
            "loss 30%",
            "loss 12.5% in bursts of 4 of robot2 before 3 for 100us",
            "delay 20ms of coordinator",
            "duplicate 50%",
            "reorder 10% in executing",
            "corrupt 1%",
            "fail robot2 at 3",
            "kill robot2 at time 0",
            "fail robot2 at time 3",
            "unable r1 drive at time 2",
            "disturb r1 at time 4 set (not (open d1)) (= (charge ?r) 5)",
            "disturb robot2 before 3",
            "disturb robot2 before 3 move Apple_1 to DiningTable_1",
            "disturb robot2 before 3 close Fridge_1",
            "unable robot2 SliceObject before 1",
            "vary each by 30%",
            "vary drones by 12.5%",
            "lm timeout",
            "lm nonsense",
            "lm wrong-name",
        ] {
            let fault: Fault = text.parse().unwrap_or_else(|e| panic!("{e}"));
            assert_eq!(fault.to_string(), text);
        }
        assert_eq!("loss 0.3".parse::<Fault>().expect("a share").to_string(), "loss 30%");
    }

    #[test]
    fn a_slowdown_is_read_as_it_is_written_or_refused_with_the_reason() {
        for text in ["slow r1 at time 3 by 5", "slow 12.5% at time 0 by 1.5 for 20"] {
            assert_eq!(text.parse::<Fault>().expect(text).to_string(), text);
        }
        for (text, says) in [
            ("slow", "the target"),
            ("slow r1 before 3 by 5", "expected `at`"),
            ("slow r1 at time 3", "expected `by`"),
            ("slow r1 at time 3 by 0.5", "from 1 to 1000"),
            ("slow r1 at time 3 by NaN", "from 1 to 1000"),
            ("slow 120% at time 3 by 5", "write 30%"),
            ("slow r1 at time 3 by 5 for 2s", "not a logical time"),
            ("slow r1 at time 3 by 5 back", "unexpected `back`"),
        ] {
            let wrong = text.parse::<Fault>().expect_err(text);
            assert!(wrong.what.contains(says), "{wrong}");
        }
    }

    #[test]
    fn a_mistake_is_shown_where_it_is_with_what_is_allowed() {
        for (text, at, says) in [
            ("", 0, "the fault is missing"),
            ("kil robot2 before 3", 0, "did you mean `kill`?"),
            ("kill", 4, "the target"),
            ("kill robot2", 11, "needs a trigger"),
            ("kill robot2 before 0", 19, "counted from 1"),
            ("kill robot2 before 3 for 2s", 21, "back 1s"),
            ("kill robot2 before 3 before 4", 21, "already given"),
            ("kill robot2 in plannig", 15, "did you mean `planning`?"),
            ("pause robot2 at 2", 16, "20ms"),
            ("loss 130%", 5, "write 30% or 0.3"),
            ("loss NaN", 5, "write 30% or 0.3"),
            ("loss 30% before 3", 17, "specify whose step it is"),
            ("fail robot2 before 3", 12, "expected `at`"),
            ("loss 30% at time 2", 0, "wall clock"),
            ("kill robot2 at time 2s", 20, "not a logical time"),
            ("lm timeou", 3, "did you mean `timeout`?"),
            ("kill robot2 before [1, 2]", 19, "lamma fault run"),
        ] {
            let wrong = text.parse::<Fault>().expect_err(text);
            assert_eq!(wrong.place.start, at, "{wrong}");
            assert!(wrong.what.contains(says), "{wrong}");
        }
    }
}
