//! The words that begin an exception.

use super::text::Text;

pub const EXCEPTIONS: &str = "except for|except|excepting|apart from|aside from|other than|excluding|exclude|minus|barring|bar|\
    besides|save for|save|with the exception of|skip|skipping|ignore|ignoring|omit|omitting|leave out|leaving out|not counting|\
    not including|but for";

/// Where a word for an exception ends if it begins here.
pub fn marker(text: &Text<'_>, at: usize) -> Option<usize> {
    text.past(at, EXCEPTIONS)
        .or_else(|| text.past(at, "all but|but not|but|not"))
        .filter(|_| text.noun_of(at).is_none())
}

/// Whether a word follows a word for an exception, with only a list between them.
pub fn is_excepted(text: &Text<'_>, at: usize) -> bool {
    let is_listed = |word: &usize| text.is_in_list(*word) || text.is(*word, "one ones on in");
    let start = at - (text.sentence(at).start..at).rev().take_while(is_listed).count();
    (start.saturating_sub(4)..start)
        .any(|word| marker(text, word).is_some_and(|end| (start..=at).contains(&end)))
}
