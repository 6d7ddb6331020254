//! The *extent* of a standing team's mission: how often it is carried out, whether finished work is done
//! anew, and how long its robots stay afterwards. It is read from an instruction, and written into the
//! *read-back*, the mission in English as the user is shown it.

use serde::{Deserialize, Serialize};

/// How often a mission is carried out, and how long its robots stay afterwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Extent {
    /// Work whose result still holds is done anew.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub again: bool,
    /// The mission is a series.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub times: Option<Times>,
    /// The robots that reach the goal stay there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stay: Option<Stay>,
}

/// The turns of a series.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Times {
    /// This number of turns in all.
    Count(u32),
    /// Until it is cancelled.
    Endless,
}

/// How long robots stay.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Stay {
    /// For this many seconds of wall time.
    Seconds(f64),
    /// Until the mission is cancelled.
    Forever,
}

impl Extent {
    /// Whether the mission is its goals and no more.
    pub fn is_empty(&self) -> bool {
        *self == Extent::default()
    }

    /// Whether the mission has more than one turn.
    pub(crate) fn is_series(&self) -> bool {
        self.times.is_some_and(|times| times != Times::Count(1))
    }

    /// "Once" matters only while the words are read: it keeps other words from making a series.
    pub(crate) fn drop_single_turn(&mut self) {
        self.times.take_if(|times| *times == Times::Count(1));
    }

    /// The extent as sentences of a read-back, which the grammar reads as this extent.
    pub(crate) fn in_words(&self) -> Vec<String> {
        let stay = self.stay.map(|stay| match stay {
            Stay::Seconds(seconds) => format!("then stay there for {}", span_in_words(seconds)),
            Stay::Forever => "then stay there until cancelled".to_owned(),
        });
        let again = self.again.then(|| "do all of it anew".to_owned());
        let times = self.times.map(|times| match times {
            Times::Count(count) => format!("do all of it {count} times"),
            Times::Endless => "do all of it over and over until cancelled".to_owned(),
        });
        [stay, again, times].into_iter().flatten().collect()
    }

    /// Rewrites the `read_back` of a mission with this extent so that it states the `other`.
    pub fn restate(&self, read_back: &str, other: &Extent) -> String {
        let text = |extent: &Extent| {
            let sentence = |words: String| format!(" {}{}.", words[..1].to_uppercase(), &words[1..]);
            String::from_iter(extent.in_words().into_iter().map(sentence))
        };
        if self.is_empty() { read_back.to_owned() } else { read_back.replacen(&text(self), &text(other), 1) }
    }
}

/// A duration in words, in the largest unit of which it is a whole number.
fn span_in_words(seconds: f64) -> String {
    let is_whole = |(_, size): &(&str, f64)| seconds > 0.0 && (seconds / size).fract() == 0.0;
    let (unit, size) =
        [("hour", 3600.0), ("minute", 60.0)].into_iter().find(is_whole).unwrap_or(("second", 1.0));
    let count = (seconds / size).to_string();
    format!("{count} {unit}{}", if count == "1" { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn it_is_stored_without_what_it_lacks() {
        let extent = Extent { times: Some(Times::Count(3)), ..Extent::default() };
        assert_eq!(json!(extent), json!({"times": {"count": 3}}));
        assert_eq!(serde_json::from_value::<Extent>(json!(extent)).unwrap(), extent);
    }
}
