//! The repair of an entry that is no command: it names the closest legal one.

use lamma_domains::nearest::distance;

use super::arguments::Argument;
use super::commands::Command;
use super::prompt::Prompt;

/// Only so many characters of an entry are compared.
const LONGEST: usize = 80;

/// The command with the arguments that come closest to a text. They are chosen one slot at a time. A second round corrects
/// the choices that were made while later slots were still empty.
fn closest_form(text: &str, command: &Command, slots: &[Vec<Argument>]) -> Option<String> {
    let mut chosen = vec![""; slots.len()];
    for at in (0..slots.len()).chain(0..slots.len()) {
        let with = |argument: &&Argument| {
            let mut arguments = chosen.clone();
            arguments[at] = &argument.text;
            distance(text, &command.text(&arguments).to_lowercase())
        };
        chosen[at] = &slots[at].iter().min_by_key(with)?.text;
    }
    Some(command.text(&chosen))
}

impl Prompt<'_> {
    pub(super) fn no_command(&self, entry: &str) -> String {
        let entry = String::from_iter(entry.chars().take(LONGEST));
        let text = entry.to_lowercase();
        let commands =
            self.goals.commands.iter().filter_map(|(command, slots)| closest_form(&text, command, slots));
        let all = commands.chain(self.modifiers.iter().map(|(text, _)| text.clone()));
        let closest = all.min_by_key(|it| distance(&text, &it.to_lowercase()));
        let advice = closest.map(|it| {
            format!(
                " The closest match is \"{it}\"; use it only if it has the \
            same meaning."
            )
        });
        format!(
            "\"{entry}\" is not a command in this world.{} If no command has that \
                meaning, answer \"impossible\"",
            advice.unwrap_or_default()
        )
    }
}
