//! A pattern over ground actions that nobody may do.

use lamma_protocol::message::Act;
use serde::{Deserialize, Serialize};

/// An act that nobody may do to a thing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ActionBan {
    /// `OpenObject`
    pub skill: String,
    /// `Fridge_1`, or an argument pattern in parentheses: see [`ActionBan::matching`].
    pub object: String,
    /// Only with this in hand: `Egg_1` may not be put into `Microwave_1`.
    pub item: Option<String>,
}

impl ActionBan {
    /// Forbids an action with these arguments, the actor first. `None` and missing arguments match any object.
    pub fn matching(action: &str, args: &[Option<impl AsRef<str>>]) -> Self {
        let args: Vec<&str> = args.iter().map(|arg| arg.as_ref().map_or("*", AsRef::as_ref)).collect();
        Self { skill: action.to_owned(), object: format!("({})", args.join(" ")), item: None }
    }

    /// The forbidden arguments, as given to [`ActionBan::matching`].
    pub fn pattern(&self) -> Vec<Option<&str>> {
        match self.object.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')) {
            Some(args) => args.split_whitespace().map(|arg| (arg != "*").then_some(arg)).collect(),
            // In the short form, which stored records have, the object of putting is the destination.
            None if self.item.is_some() || self.skill == "PutObject" => {
                vec![None, self.item.as_deref(), Some(&self.object)]
            }
            None => vec![None, Some(&self.object)],
        }
    }

    /// Whether a ground action is forbidden.
    pub fn forbids(&self, act: &Act) -> bool {
        let matches = |(at, name): (usize, Option<&str>)| {
            name.is_none_or(|name| act.args.get(at).is_some_and(|arg| arg.eq_ignore_ascii_case(name)))
        };
        act.action.eq_ignore_ascii_case(&self.skill) && self.pattern().into_iter().enumerate().all(matches)
    }
}
