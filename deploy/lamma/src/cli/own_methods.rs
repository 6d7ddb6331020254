//! The value of `--allocator`, which may be a command.

use std::fmt;
use std::str::FromStr;

use lamma_team::run::spec::Allocator;

/// What `--allocator` names.
#[derive(Clone, PartialEq, Eq)]
pub enum AllocatorArg {
    BuiltIn(Allocator),
    Command(String),
}

impl AllocatorArg {
    /// A command gets the bids of all robots, as the default does.
    pub(crate) fn built_in(&self) -> Allocator {
        match self {
            AllocatorArg::BuiltIn(allocator) => *allocator,
            AllocatorArg::Command(_) => Allocator::Shortest,
        }
    }

    pub fn command(&self) -> Option<&str> {
        match self {
            AllocatorArg::BuiltIn(_) => None,
            AllocatorArg::Command(line) => Some(line),
        }
    }
}

impl FromStr for AllocatorArg {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match (text, text.strip_prefix("command:").map(str::trim)) {
            ("shortest", _) => Ok(AllocatorArg::BuiltIn(Allocator::Shortest)),
            ("lm", _) => Ok(AllocatorArg::BuiltIn(Allocator::Lm)),
            (_, Some(line)) if !line.is_empty() => Ok(AllocatorArg::Command(line.into())),
            _ => Err("expected shortest, lm, or command:COMMAND, such as \"command:python3 allocator.py\""),
        }
    }
}

// This text identifies a benchmark that is resumed.
impl fmt::Debug for AllocatorArg {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AllocatorArg::BuiltIn(allocator) => write!(f, "{allocator:?}"),
            AllocatorArg::Command(line) => write!(f, "Command({line:?})"),
        }
    }
}
