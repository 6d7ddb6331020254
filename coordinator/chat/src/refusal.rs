//! Recognises an answer in which a model refuses. Such an answer is shown to the user, and is not sent back.

/// How refusals begin, in lower case. Chat interfaces have a field for them, which few servers fill in.
const BEGIN: [&str; 16] = [
    "i can't",
    "i cannot",
    "i can not",
    "i won't",
    "i will not",
    "i'm unable",
    "i am unable",
    "i'm not able",
    "i am not able",
    "i'm not comfortable",
    "i must decline",
    "i have to decline",
    "i refuse",
    "i'd rather not",
    "i would rather not",
    "i am not allowed",
];

/// So far into an answer a refusal has begun, in letters.
const BY: usize = 160;

/// Longer ones are cut, in letters.
const LONGEST: usize = 400;

/// What a model says instead of an answer, if it refuses. The text holds no JSON object.
pub fn in_words(text: &str) -> Option<String> {
    let start: String =
        text.trim().chars().take(BY).collect::<String>().to_lowercase().replace('\u{2019}', "'");
    BEGIN.iter().any(|begin| start.contains(begin)).then(|| text.trim().chars().take(LONGEST).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_told_from_nonsense() {
        for text in [
            "I\u{2019}m sorry, but I can\u{2019}t help with that.",
            "I would rather not.",
            "Sorry. I must decline.",
        ] {
            assert_eq!(in_words(text).as_deref(), Some(text));
        }
        for text in ["", "Sure, here is what we do: slice the apple.", "It can't be sliced"] {
            assert_eq!(in_words(text), None, "{text}");
        }
    }
}
