//! Finds and replaces the names of files in options and shell commands.

use std::path::PathBuf;

/// A word with such an ending is taken for a script.
pub const SCRIPT_ENDINGS: [&str; 2] = [".py", ".sh"];

const QUOTES: [char; 2] = ['\'', '"'];

/// The words of an option or a command that may name files. A quoted text is one word if `is_path` accepts it.
/// Otherwise it may be a command of its own, as after `sh -c`.
pub fn path_words(text: &str, is_path: impl Fn(&str) -> bool) -> Vec<&str> {
    let is_separator = |c: char| c.is_whitespace() || "'\"=:,;|&<>()".contains(c);
    let (mut words, mut rest) = (Vec::new(), text);
    while let Some(first) = rest.chars().next() {
        let after = &rest[first.len_utf8()..];
        let quoted = QUOTES.contains(&first).then(|| after.split_once(first)).flatten();
        if let Some((path, beyond)) = quoted.filter(|(path, _)| !path.is_empty() && is_path(path)) {
            words.push(path);
            rest = beyond;
        } else if is_separator(first) {
            rest = after;
        } else {
            let (word, beyond) = rest.split_at(rest.find(is_separator).unwrap_or(rest.len()));
            words.push(word);
            rest = beyond;
        }
    }
    words
}

/// The file that a shell would run for this name.
pub fn on_path(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .map(|folder| folder.join(program))
        .find(|file| file.is_absolute() && file.is_file())
}

/// The text with some of its [`path_words`] replaced. A replacement that starts with a quote is a word for a shell, and is
/// escaped for the quotes around it.
pub fn replace_words(text: &str, replacement: impl Fn(&str) -> Option<String>) -> String {
    let (mut replaced, mut copied) = (String::new(), 0);
    for word in path_words(text, |quoted| replacement(quoted).is_some()) {
        let Some(mut new) = replacement(word) else { continue };
        let mut start = word.as_ptr().addr() - text.as_ptr().addr();
        let mut end = start + word.len();
        if new.starts_with(QUOTES) {
            let mut open = open_quotes(&text[..start]);
            if let Some(&(at, quote)) = open.last() {
                let before = &text[at + 1..start];
                let after = text[end..].split(quote).next().unwrap_or_default();
                if before.is_empty() && text[end..].starts_with(quote) {
                    // The replacement's quotes take the place of the word's own.
                    (start, end) = (at, end + 1);
                    open.pop();
                } else if ![before, after].iter().any(|part| part.contains(char::is_whitespace)) {
                    // The quoted text is one argument, such as `--script=FILE`, which no further shell reads.
                    new = format!("{quote}{new}{quote}");
                    open.pop();
                }
            }
            new = open.iter().rev().fold(new, |new, &(_, quote)| escaped(&new, quote));
        }
        replaced.extend([&text[copied..start], &new]);
        copied = end;
    }
    replaced + &text[copied..]
}

/// The quotes that are open at the end of a text, with their positions, from the outermost inwards.
fn open_quotes(text: &str) -> Vec<(usize, char)> {
    let mut open: Vec<(usize, char)> = Vec::new();
    for (at, quote) in text.char_indices().filter(|(_, c)| QUOTES.contains(c)) {
        match open.iter().position(|&(_, other)| other == quote) {
            Some(depth) => open.truncate(depth),
            None => open.push((at, quote)),
        }
    }
    open
}

/// What has to stand between these quotes for a shell to read the text unchanged.
fn escaped(text: &str, quote: char) -> String {
    if quote == '\'' {
        return text.replace('\'', r"'\''");
    }
    ['\\', '"', '$', '`'].iter().fold(text.to_owned(), |text, c| text.replace(*c, &format!("\\{c}")))
}

#[cfg(test)]
mod tests {
    use lamma_protocol::shell_word;

    use super::*;

    #[test]
    fn a_quoted_path_is_one_word_and_a_quoted_command_is_not() {
        let words = |text| path_words(text, |quoted| quoted == "my alloc.py");
        assert_eq!(words("command:python3 'my alloc.py' -v"), ["command", "python3", "my alloc.py", "-v"]);
        assert_eq!(words("sh -c 'python3 \"my alloc.py\"'"), ["sh", "-c", "python3", "my alloc.py"]);
        let new = |word: &str| (word == "my alloc.py").then(|| "'in/my alloc.py'".to_string());
        assert_eq!(replace_words("python3 'my alloc.py'", new), "python3 'in/my alloc.py'");
    }

    #[test]
    fn whole_words_are_replaced() {
        let new = |word: &str| (word == "../m.py").then(|| "m.py".to_string());
        assert_eq!(
            replace_words("command:python3 '../m.py' x../m.py", new),
            "command:python3 'm.py' x../m.py"
        );
    }

    #[test]
    fn a_shell_reads_the_replacement_as_one_word_at_every_depth() {
        let path = "/my runs/it's \"$HOME\"/a.py";
        let new = |word: &str| ["a.py", "my a.py"].contains(&word).then(|| shell_word(path));
        for (command, prefix) in [
            ("printf %s, a.py", ""),
            ("printf %s, \"my a.py\"", ""),
            ("printf %s, '--script=a.py'", "--script="),
            ("sh -c 'printf %s, a.py'", ""),
            ("sh -c \"printf %s, a.py\"", ""),
            ("sh -c 'printf %s, \"my a.py\"'", ""),
            ("sh -c \"printf %s, 'my a.py'\"", ""),
            ("sh -c 'printf %s, \"--script=a.py\"'", "--script="),
        ] {
            let command = replace_words(command, new);
            let output = std::process::Command::new("sh").args(["-c", &command]).output().unwrap();
            assert_eq!(String::from_utf8_lossy(&output.stdout), format!("{prefix}{path},"), "{command}");
        }
    }
}
