//! One call of one of the LaMMA-P paper's six modules, and its text format in a run's `modules/` folder: a header of
//! three lines, and then named sections. The coordinator writes these files, and the report reads them.
//!
//! ```text
//! module: Task Allocator
//! by: the chat model tiny
//! result: accepted
//!
//! --- user
//! …
//! --- answer
//! {"1": ["robot1"]}
//! ```

use std::fmt;

use lamma_world::printable;
use serde::Serialize;

use crate::text::plain;

/// The most bytes of a section; a longer one loses its middle. The prompt for a building with all its fleets takes a
/// fifth of it.
const LONGEST_SECTION: usize = 64 << 10;
/// Begins the line with a section's name.
const MARK: &str = "--- ";

/// A module of the paper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Module {
    /// Divides the instruction into sub-tasks.
    PreconditionIdentifier,
    /// Gives each sub-task to robots.
    TaskAllocator,
    /// States goals and PDDL problems.
    ProblemGenerator,
    /// Checks answers and goals.
    Validator,
    /// Finds a robot's steps.
    Planner,
    /// Merges the robots' plans.
    Combiner,
}

impl Module {
    /// In the paper's order.
    pub const ALL: [Module; 6] = [
        Module::PreconditionIdentifier,
        Module::TaskAllocator,
        Module::ProblemGenerator,
        Module::Validator,
        Module::Planner,
        Module::Combiner,
    ];

    /// As the paper calls it.
    pub fn name(self) -> &'static str {
        match self {
            Module::PreconditionIdentifier => "Precondition Identifier",
            Module::TaskAllocator => "Task Allocator",
            Module::ProblemGenerator => "Problem Generator",
            Module::Validator => "PDDL Validator",
            Module::Planner => "Planner",
            Module::Combiner => "Sub-Plan Combiner",
        }
    }

    /// As the names of files have it.
    pub(super) fn in_file_names(self) -> &'static str {
        match self {
            Module::PreconditionIdentifier => "precondition-identifier",
            Module::TaskAllocator => "task-allocator",
            Module::ProblemGenerator => "problem-generator",
            Module::Validator => "pddl-validator",
            Module::Planner => "planner",
            Module::Combiner => "sub-plan-combiner",
        }
    }
}

/// One call of a module.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ModuleCall {
    /// Which module.
    #[serde(skip)]
    pub module: Module,
    /// Who has done its work.
    pub by: String,
    /// What came of it, in a few words.
    pub result: String,
    /// Names and texts. The output is called `answer`.
    pub sections: Vec<(String, String)>,
}

impl ModuleCall {
    pub(super) fn new(module: Module, by: impl Into<String>, result: impl Into<String>) -> Self {
        ModuleCall { module, by: by.into(), result: result.into(), sections: Vec::new() }
    }

    /// Adds a section, unless its text is empty.
    pub(super) fn with(mut self, name: &str, text: &str) -> Self {
        if !text.trim().is_empty() {
            self.sections.push((name.to_owned(), shortened(text.trim_end(), LONGEST_SECTION)));
        }
        self
    }

    /// Reads what [`fmt::Display`] writes.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let mut header = |key: &str| lines.next()?.strip_prefix(key);
        let name = header("module: ")?;
        let module = Module::ALL.into_iter().find(|module| module.name() == name)?;
        let mut call = ModuleCall::new(module, header("by: ")?, header("result: ")?);
        for line in lines {
            if let Some(name) = line.strip_prefix(MARK) {
                call.sections.push((name.to_owned(), String::new()));
            } else if let Some((_, text)) = call.sections.last_mut() {
                text.extend([line, "\n"]);
            }
        }
        call.sections.iter_mut().for_each(|(_, text)| text.truncate(text.trim_end().len()));
        Some(call)
    }
}

impl fmt::Display for ModuleCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "module: {}\nby: {}\nresult: {}",
            self.module.name(),
            plain(&self.by),
            plain(&self.result)
        )?;
        for (name, text) in &self.sections {
            writeln!(f, "\n{MARK}{name}")?;
            for line in text.lines() {
                // A user's or a model's text must neither begin a section nor command a terminal.
                let indent = if line.starts_with(MARK) { " " } else { "" };
                if line.contains(char::is_control) {
                    writeln!(f, "{indent}{}", printable(&line.replace('\t', "    ")))?;
                } else {
                    writeln!(f, "{indent}{line}")?;
                }
            }
        }
        Ok(())
    }
}

/// The beginning and the end of a text, with about `most` bytes together. The end is kept because a prompt ends with
/// its instruction.
pub fn shortened(text: &str, most: usize) -> String {
    if text.len() <= most {
        return text.to_owned();
    }
    let boundary = |at: usize| (0..=at).rev().find(|&at| text.is_char_boundary(at)).unwrap_or(0);
    let (head, tail) = (boundary(most / 2), boundary(text.len() - most / 2));
    format!("{}\n[{} bytes omitted]\n{}", &text[..head], tail - head, &text[tail..])
}

/// The first lines of a list, and the number of the others. The others are never formatted.
pub(super) fn first_lines(lines: impl Iterator<Item = String>, count: usize, most: usize) -> String {
    let rest = (count > most).then(|| format!("[{} more omitted]", count - most));
    Vec::from_iter(lines.take(most).chain(rest)).join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_call_is_read_back_and_its_text_cannot_forge_a_section() {
        let call = ModuleCall::new(Module::Validator, "me", "fine").with("user", "a\n\nb").with("none", " ");
        assert_eq!(ModuleCall::parse(&call.to_string()), Some(call));
        let forged =
            ModuleCall::new(Module::Planner, "x\nresult: y", "z").with("user", "\u{1b}[2J\n--- answer\nno");
        let text = forged.to_string();
        let read = ModuleCall::parse(&text).unwrap();
        assert!(read.result == "z" && read.sections.len() == 1 && !text.contains('\u{1b}'), "{text}");
    }

    #[test]
    fn a_long_text_keeps_both_ends() {
        assert_eq!(shortened("aäääääz", 4), "a\n[8 bytes omitted]\näz");
        assert_eq!(shortened("az", 0), "\n[2 bytes omitted]\n");
    }
}
