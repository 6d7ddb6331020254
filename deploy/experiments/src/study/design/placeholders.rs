//! The `{name}`s in a study's commands and options.

use std::ops::Range;

use lamma_protocol::shell_word;

use super::file::key_of;

/// Names with their byte ranges.
type Placeholders = Vec<(String, Range<usize>)>;

/// Each `{name}` of a command. A shell's `${name}` is not a placeholder.
pub fn placeholders(command: &str) -> Placeholders {
    let placeholder = |(start, _): (usize, &str)| {
        let rest = &command[start + 1..];
        let length = rest.find(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '-')?;
        let is_name = rest.starts_with(|c: char| c.is_ascii_alphabetic()) && rest[length..].starts_with('}');
        (is_name && !command[..start].ends_with('$'))
            .then(|| (key_of(&rest[..length]), start..start + length + 2))
    };
    command.match_indices('{').filter_map(placeholder).collect()
}

/// The command with each placeholder that has a value replaced by one word of a shell.
pub fn filled(command: &str, value: impl Fn(&str) -> Option<String>) -> String {
    replaced(command, placeholders(command), true, value)
}

/// The words of a method, with each placeholder that has a value replaced.
pub fn filled_options(words: &[String], value: impl Fn(&str) -> Option<String>) -> Vec<String> {
    in_options(words).map(|(word, places, is_command)| replaced(word, places, is_command, &value)).collect()
}

/// The names that [`filled_options`] looks up.
pub fn placeholders_of_options(words: &[String]) -> Vec<String> {
    in_options(words).flat_map(|(_, places, _)| places).map(|(name, _)| name).collect()
}

/// Each word of a method with its placeholders, and whether they stand among the words of a command.
fn in_options(words: &[String]) -> impl Iterator<Item = (&String, Placeholders, bool)> {
    const WITH_COMMANDS: [&str; 4] = ["--allocator", "--planner", "--executor", "--equipment"];
    // lamma fills these in for each bid, whatever the factors are called.
    const OF_PLANNER: [&str; 3] = ["{domain}", "{problem}", "{plan}"];
    let mut option = "";
    words.iter().map(move |word| {
        if word.starts_with("--") {
            option = word;
        }
        // A level may be a whole command.
        let is_whole =
            word.rsplit(['=', ':']).next().is_some_and(|it| it.starts_with('{')) && !word.contains(' ');
        let is_command = !is_whole && WITH_COMMANDS.iter().any(|name| option.starts_with(name));
        let mut places = placeholders(word);
        if is_command && option.starts_with("--planner") {
            places.retain(|(_, place)| !OF_PLANNER.contains(&&word[place.clone()]));
        }
        (word, places, is_command)
    })
}

fn replaced(
    text: &str,
    places: Placeholders,
    is_command: bool,
    value: impl Fn(&str) -> Option<String>,
) -> String {
    let mut replaced = text.to_string();
    for (name, place) in places.into_iter().rev() {
        let Some(mut value) = value(&name) else { continue };
        if is_command {
            // Inside the user's own quotes, ours would be taken literally. So theirs are closed around the value.
            let quote = String::from_iter(open_quote(&text[..place.start]));
            value = format!("{quote}{}{quote}", shell_word(value));
        }
        replaced.replace_range(place, &value);
    }
    replaced
}

/// The quotation mark that is open at the end of a piece of a shell's command.
fn open_quote(text: &str) -> Option<char> {
    // Quoting begins anew within `$(…)`.
    let (mut open, mut outer) = (None, Vec::new());
    let mut characters = text.chars().peekable();
    while let Some(character) = characters.next() {
        match (open, character) {
            (Some(quote), _) if quote == character => open = None,
            (Some('\''), _) => {}
            (_, '\\') => {
                characters.next();
            }
            (_, '$') if characters.next_if_eq(&'(').is_some() => outer.push(open.take()),
            (None, '(') => outer.push(None),
            (None, ')') => open = outer.pop().flatten(),
            (None, '\'' | '"') => open = Some(character),
            _ => {}
        }
    }
    open
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn a_level_stays_one_word() {
        let value = |name: &str| Some(if name == "mix" { "a; rm {seed}".into() } else { "7".to_string() });
        let command = filled(r#"printf '%s|' {mix} "{mix}" "l={mix}" 's {seed}' "$(echo {mix})""#, value);
        let words = Command::new("sh").args(["-c", &command]).output().unwrap().stdout;
        assert_eq!(words, b"a; rm {seed}|a; rm {seed}|l=a; rm {seed}|s 7|a; rm {seed}|");
    }

    #[test]
    fn only_commands_get_quotes_and_unknown_names_stay() {
        let words =
            ["--planner", "p {plan} {x}", "--lm-model={x}", "--allocator=command:{x}"].map(String::from);
        let words = filled_options(&words, |name| (name == "x").then(|| "a b".into()));
        assert_eq!(words[1..], ["p {plan} 'a b'", "--lm-model=a b", "--allocator=command:a b"]);
    }
}
