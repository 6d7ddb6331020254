//! No-break spaces. Web pages have them for spaces, but one within an id must reach the vehicles unchanged.

use std::borrow::Cow;

const NO_BREAK_SPACE: char = '\u{a0}';
/// What cannot be within a YAML value that has no quotes.
const PUNCTUATION: &str = ",:[]{}#";

#[derive(Clone, Copy, PartialEq)]
enum Language {
    Json,
    Xml,
    Yaml,
}

/// With spaces for the no-break spaces that are not within a value.
pub(super) fn with_plain_spacing(text: &str) -> Cow<'_, str> {
    if !text.contains(NO_BREAK_SPACE) {
        return text.into();
    }
    let language = match text.trim_start().chars().next() {
        Some('{') => Language::Json,
        Some('<') => Language::Xml,
        _ => Language::Yaml,
    };
    // Line by line, so that a stray quote in a comment affects nothing else.
    text.split_inclusive('\n').map(|line| respaced(line, language)).collect()
}

fn respaced(mut rest: &str, language: Language) -> String {
    let mut line = String::new();
    let mut is_in_bare_value = false;
    while !rest.is_empty() {
        let (blanks, after) = rest.split_at(rest.len() - rest.trim_start().len());
        let next = after.chars().next();
        let is_text = next.is_some_and(|next| !PUNCTUATION.contains(next));
        is_in_bare_value &= is_text;
        match is_in_bare_value {
            true => line += blanks,
            false => line += &blanks.replace(NO_BREAK_SPACE, " "),
        }
        let length = match next {
            Some(quote @ ('"' | '\'')) if !is_in_bare_value => quoted_length(after, quote, language),
            Some(next) => {
                // A dash in front of a value marks an item of a list.
                is_in_bare_value |= language == Language::Yaml && is_text && next != '-';
                next.len_utf8()
            }
            None => 0,
        };
        line += &after[..length];
        rest = &after[length..];
    }
    line
}

/// Of the value at the start of the text, with its quotes.
fn quoted_length(text: &str, quote: char, language: Language) -> usize {
    let has_escapes = quote == '"' && language != Language::Xml;
    let mut is_escaped = false;
    for (at, character) in text.char_indices().skip(1) {
        if character == quote && !is_escaped {
            return at + 1;
        }
        is_escaped = has_escapes && character == '\\' && !is_escaped;
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_those_within_values_stay() {
        // Each `_` becomes a space, and each `~` stays.
        for case in [
            r#"_{"a~b":_["c\"~\\",_1]_}"#,
            "<point_name=\"a~\\\"_type='b~c'/>\n<!--_it's -->\n<a_b=\"é~\"/>",
            "levels:_\n__-_[0,_-1,_{name:_it's~a~-~b_,_door:_'x:~y'}]_#_note\n",
        ] {
            let text = case.replace(['_', '~'], "\u{a0}");
            assert_eq!(with_plain_spacing(&text), case.replace('_', " ").replace('~', "\u{a0}"));
        }
    }
}
