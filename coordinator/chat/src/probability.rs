//! How far a schema has bent an answer, from the log probabilities of its tokens.
//!
//! A schema lets a model write only legal entries. Where the model would go on with a "lion" that the world lacks, the server
//! takes the likeliest legal token, however unlikely that is.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::json::json_part;

/// Below this probability a token counts as forced. It was chosen on the sentences in `tests/language/chat`.
pub const FORCED: f64 = 0.2;
/// From this probability on, a token is likelier than all others together.
pub const CONFIDENT: f64 = 0.5;

/// A log probability this low belongs to a token that the server has ruled out. vLLM and OpenAI report -9999.
const RULED_OUT: f64 = -100.0;

/// Why a server's probabilities are higher than the model's own. A low one is still evidence, but a high one is not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Distortion {
    /// They are computed among the tokens that the schema allows, as vLLM does.
    Masked,
    /// Tokens from speculative decoding are reported as certain, as llama.cpp does.
    Drafted,
}

impl Distortion {
    fn of(token: &Value) -> Option<Self> {
        let alternatives = token["top_logprobs"].as_array()?;
        if alternatives.is_empty() && token["logprob"].as_f64() == Some(0.0) {
            return Some(Self::Drafted);
        }
        // JSON has no infinity, so some servers write null.
        let is_ruled_out = |it: &Value| it["logprob"].as_f64().is_none_or(|logprob| logprob <= RULED_OUT);
        alternatives.iter().any(is_ruled_out).then_some(Self::Masked)
    }
}

/// For each string in the lists of an answer, the probability of its least likely token. Empty if the server tells none.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Probabilities {
    entries: BTreeMap<String, f64>,
    /// A cassette stores it under a key of its own.
    #[serde(skip)]
    pub distortion: Option<Distortion>,
}

impl Probabilities {
    /// Those of a chat completion.
    pub(crate) fn of(response: &Value) -> Self {
        let tokens = response["choices"][0]["logprobs"]["content"].as_array().into_iter().flatten();
        let distortion = tokens.clone().filter_map(Distortion::of).max();
        let tokens = tokens.filter_map(|it| Some((it["token"].as_str()?, it["logprob"].as_f64()?.exp())));
        let (mut text, mut by_byte) = (String::new(), Vec::new());
        for (token, probability) in tokens {
            text.push_str(token);
            by_byte.resize(text.len(), probability);
        }
        // Thoughts may come before the answer.
        let mut found = Self { distortion, ..Self::default() };
        let Some(first) = json_part(&text).and_then(|answer| text.rfind(answer)) else { return found };
        let quotes = text
            .match_indices('"')
            .map(|(at, _)| at)
            .filter(|at| *at >= first && !text[..*at].ends_with('\\'));
        for pair in Vec::from_iter(quotes).as_chunks::<2>().0.iter().skip(1) {
            // The closing quotation mark is forced where the model had more to say.
            let least = by_byte[pair[0] + 1..=pair[1]].iter().copied().fold(1.0, f64::min);
            found.lower(&text[pair[0] + 1..pair[1]], least);
        }
        found
    }

    fn lower(&mut self, entry: &str, probability: f64) {
        let own = self.entries.entry(entry.to_owned()).or_insert(probability);
        *own = own.min(probability);
    }

    /// Takes in those of a repair. That copies the entries of the answer before it, however unlikely they were.
    pub(crate) fn merge(&mut self, later: &Self) {
        self.distortion = self.distortion.max(later.distortion);
        later.entries.iter().for_each(|(entry, probability)| self.lower(entry, *probability));
    }

    /// Whether the server has told none.
    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The lowest among the entries that `matter`.
    pub fn least(&self, matter: impl Fn(&str) -> bool) -> Option<f64> {
        self.entries
            .iter()
            .filter(|(entry, _)| matter(entry))
            .map(|(_, probability)| *probability)
            .reduce(f64::min)
    }

    /// Whether a high probability shows that the model is sure.
    pub fn is_reliable(&self) -> bool {
        !self.is_empty() && self.distortion.is_none()
    }

    /// The first entry that has less than its `needed` probability.
    pub fn unlikely(&self, needed: impl Fn(&str) -> f64) -> Option<&str> {
        let (entry, _) = self.entries.iter().find(|(entry, probability)| **probability < needed(entry))?;
        Some(entry)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn of(tokens: &[(&str, i32)]) -> Probabilities {
        let content = tokens.iter().map(|(token, logprob)| json!({"token": token, "logprob": logprob}));
        Probabilities::of(&json!({"choices": [{"logprobs": {"content": Vec::from_iter(content)}}]}))
    }

    #[test]
    fn thoughts_and_layout_do_not_count_but_the_end_of_an_entry_does() {
        let all =
            of(&[("\"Hm", -9), ("{\"steps\" :[\n\"", -9), ("ä\",", 0), (" \"b", 0), ("\"]", -9), ("}", -9)]);
        assert_eq!(all.least(|entry| entry != "b"), Some(1.0));
        assert_eq!(all.unlikely(|_| FORCED), Some("b"));
    }

    #[test]
    fn drafted_and_masked_tokens_are_not_trusted() {
        for (alternatives, distortion) in [
            (json!([{"logprob": 0}, {"logprob": -20}]), None),
            (json!([{"logprob": 0}, {"logprob": -9999}]), Some(Distortion::Masked)),
            (json!([{"logprob": 0}, {"logprob": null}]), Some(Distortion::Masked)),
            (json!([]), Some(Distortion::Drafted)),
        ] {
            let token = json!({"token": "{\"1\": [\"a\"]}", "logprob": 0, "top_logprobs": alternatives});
            let all = Probabilities::of(&json!({"choices": [{"logprobs": {"content": [token]}}]}));
            assert_eq!((all.distortion, all.is_reliable()), (distortion, distortion.is_none()));
        }
    }

    #[test]
    fn a_copy_stays_forced_and_silence_is_no_confidence() {
        let mut all = of(&[("{\"1\":[\"a\"]}", -9)]);
        all.merge(&of(&[("{\"1\":[\"a\"]}", 0)]));
        assert!(all.unlikely(|_| FORCED).is_some());
        assert_eq!(of(&[]).least(|_| true), None);
    }
}
