//! The doubts about an answer that its schema may have bent or cut.

use lamma_chat::probability::{Distortion, Probabilities};
use serde_json::Value;

use super::checks::Check;
use super::profile::Profile;

/// The beginning of the doubt about a forced entry.
pub const UNSURE: &str = "the model has found no command that says just this";

/// The assumption that stands in for all checks of words in another language.
pub const TRANSLATED: &str = "the chat model has translated the instruction";

/// The doubt about an entry that has less than its `needed` probability.
pub fn unsure(probabilities: &Probabilities, needed: impl Fn(&str) -> f64) -> Option<String> {
    let entry = Check::Probabilities.run(|| probabilities.unlikely(needed))?;
    Some(format!("{UNSURE}, and has taken \"{entry}\""))
}

/// Whether a goal without words of its own is taken for a paraphrase. A server that drafts tokens hides how unsure the
/// model was of exactly such a goal.
pub fn may_paraphrase(profile: Profile, probabilities: &Probabilities) -> bool {
    profile.is_large() && probabilities.distortion != Some(Distortion::Drafted)
}

/// The doubt about a list that has as many entries as its schema allows. A model that ends by repeating itself had no more to say.
pub fn full_list(entries: &Value, most: usize) -> Option<String> {
    let (last, earlier) = entries.as_array()?.split_last()?;
    (Check::FullList.is_on() && earlier.len() + 1 == most && !earlier.contains(last))
        .then(|| format!("the list has reached its limit of {most} entries, so it may lack further ones"))
}
