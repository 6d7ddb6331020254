//! Arguments in the commands that messages advise, so that these can be pasted into a POSIX shell.

use std::fmt::Display;

/// The text as one word of a shell.
pub fn shell_word(text: impl Display) -> String {
    let text = text.to_string();
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=,%@+".contains(c);
    if !text.is_empty() && text.chars().all(is_plain) {
        text
    } else {
        format!("'{}'", text.replace('\'', "'\\''"))
    }
}

/// The same for a positional argument, which must not be taken for an option.
pub fn shell_operand(text: &str) -> String {
    let end_of_options = if text.starts_with('-') { "-- " } else { "" };
    format!("{end_of_options}{}", shell_word(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_what_a_shell_or_an_option_parser_would_read_is_quoted() {
        let texts = ["runs/m-1", "", "order 17; $(x)", "it's", "~", "-f x"];
        let quoted = ["runs/m-1", "''", "'order 17; $(x)'", r"'it'\''s'", "'~'", "-- '-f x'"];
        assert_eq!(texts.map(shell_operand), quoted);
    }
}
