//! Actions that a standing rule forbids.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::act::Act;

/// A pattern of ground actions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Prohibition {
    /// The action.
    pub action: String,
    /// Its arguments, the actor first.
    pub args: Vec<Argument>,
}

/// The objects that a [`Prohibition`] matches at one position.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Argument {
    /// All.
    Any,
    /// This one.
    Object(String),
    /// Those of a type, also if they are added later.
    OfType {
        /// The PDDL type.
        object_type: String,
        /// Objects that it does not match.
        except: Vec<String>,
    },
    /// Those of a type that fit a description when the step starts.
    Described {
        /// The PDDL type.
        object_type: String,
        /// Objects that it does not match.
        except: Vec<String>,
        /// A PDDL condition, in which the variable [`Argument::SUBJECT`] stands for the object.
        condition: String,
    },
}

impl Argument {
    /// The name of the variable in a description.
    pub const SUBJECT: &str = "it";
}

impl Prohibition {
    /// Whether it forbids a ground action. `is_of_type` takes an object and a type, and `fits` an object and the
    /// condition of a description.
    pub fn forbids(
        &self,
        act: &Act,
        is_of_type: impl Fn(&str, &str) -> bool,
        fits: impl Fn(&str, &str) -> bool,
    ) -> bool {
        let is_among = |object: &str, object_type: &str, except: &[String]| {
            is_of_type(object, object_type) && !except.iter().any(|name| name.eq_ignore_ascii_case(object))
        };
        let matches = |(pattern, object): (&Argument, &String)| match pattern {
            Argument::Any => true,
            Argument::Object(name) => name.eq_ignore_ascii_case(object),
            Argument::OfType { object_type, except } => is_among(object, object_type, except),
            Argument::Described { object_type, except, condition } => {
                is_among(object, object_type, except) && fits(object, condition)
            }
        };
        self.action.eq_ignore_ascii_case(&act.action) && self.args.iter().zip(&act.args).all(matches)
    }

    /// The conditions of its descriptions.
    pub fn descriptions(&self) -> impl Iterator<Item = &str> {
        self.args.iter().filter_map(|argument| match argument {
            Argument::Described { condition, .. } => Some(condition.as_str()),
            _ => None,
        })
    }
}

fn any_but(object_type: &str, except: &[String]) -> String {
    let but = if except.is_empty() { "" } else { " but " };
    format!("any {object_type}{but}{}", except.join(", "))
}

impl fmt::Display for Prohibition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({}", self.action)?;
        for arg in &self.args {
            match arg {
                Argument::Any => write!(f, " *")?,
                Argument::Object(name) => write!(f, " {name}")?,
                Argument::OfType { object_type, except } => write!(f, " [{}]", any_but(object_type, except))?,
                Argument::Described { object_type, except, condition } => {
                    write!(f, " [{} with {condition}]", any_but(object_type, except))?
                }
            }
        }
        write!(f, ")")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_prohibition_matches_by_name_and_by_type() {
        let forklifts = Argument::OfType { object_type: "forklift".into(), except: vec!["f1".into()] };
        let args = vec![forklifts, Argument::Any, Argument::Object("Dock".into())];
        let prohibition = Prohibition { action: "drive".into(), args };
        assert_eq!(prohibition.to_string(), "(drive [any forklift but f1] * Dock)");
        let forbids = |action, args| {
            prohibition.forbids(&Act::new(action, args), |name, _| name.starts_with('f'), |_, _| false)
        };
        assert!(forbids("DRIVE", ["f9", "hall", "dock"]));
        assert!(!forbids("drive", ["f1", "hall", "dock"]) && !forbids("drive", ["r1", "hall", "dock"]));
        assert!(!forbids("drive", ["f9", "dock", "hall"]) && !forbids("tow", ["f9", "hall", "dock"]));
    }
}
