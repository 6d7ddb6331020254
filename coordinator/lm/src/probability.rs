//! How far a schema has bent an answer, from the log probabilities of its tokens.
//!
//! A schema lets a model write only legal goals. Where the model would go on with a "lion" that the world lacks, the server
//! takes the likeliest legal token, however unlikely that is.

use serde_json::Value;

/// Below this probability a token counts as forced. It was chosen on the sentences in `tests/language/chat`.
pub const FORCED: f64 = 0.2;

/// The doubt about an answer with such a token.
pub const UNSURE: &str = "the model has found no command that says just this";

/// The probability of the least likely token in the list of a response's `steps`, if the server tells it.
pub fn least(response: &Value) -> Option<f64> {
    let tokens = response["choices"][0]["logprobs"]["content"].as_array()?;
    let texts = Vec::from_iter(tokens.iter().map(|it| it["token"].as_str().unwrap_or_default()));
    let (whole, mut at) = (texts.concat(), 0);
    // Thoughts may come before it.
    let list = whole.rfind("\"steps\"")? + "\"steps\":[".len()..=whole.rfind(']')?;
    let inside = texts.iter().zip(tokens).filter(|(text, _)| {
        at += text.len();
        list.contains(&(at - text.len())) && !text.trim().is_empty()
    });
    inside.filter_map(|(_, token)| token["logprob"].as_f64()).min_by(f64::total_cmp).map(f64::exp)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn thoughts_and_layout_do_not_count() {
        let tokens =
            [("Hm", -9), ("{\"steps", -9), ("\":[", -9), ("\n", -9), ("\"a", -1), ("\"]", 0), ("}", -9)];
        let content = tokens.map(|(token, logprob)| json!({"token": token, "logprob": logprob}));
        assert_eq!(least(&json!({"choices": [{"logprobs": {"content": content}}]})), Some((-1f64).exp()));
        assert_eq!(least(&json!({"choices": [{"logprobs": null}]})), None);
    }
}
