//! How a constraint is broken, in the user's terms.

use std::fmt;

use lamma_pddl::{Constraint, Name};

use super::PROBLEM;
use crate::rounding::tidy;

/// An instance of a hard constraint that is broken.
#[derive(Clone, Debug, PartialEq)]
pub struct Breach {
    /// The id of its monitor.
    pub id: String,
    /// The constraint as written, with objects for the variables of a `forall` around it.
    pub constraint: Constraint,
    /// Objects for the variables of a `forall` inside an `always`.
    pub objects: Vec<(Name, Name)>,
    /// When; `None` if it is by the end of the plan.
    pub time: Option<f64>,
}

impl Breach {
    /// For one whose time is not known.
    pub fn without_time(&self) -> String {
        self.describe("has been broken")
    }

    fn describe(&self, how: &str) -> String {
        let subject = match self.id.as_str() {
            PROBLEM => format!("the constraint {}", self.constraint),
            id => format!("the rule {id}, {},", self.constraint),
        };
        let objects =
            Vec::from_iter(self.objects.iter().map(|(variable, object)| format!("?{variable} = {object}")));
        let with = if objects.is_empty() { "" } else { ", with " };
        format!("{subject} {how}{with}{}", objects.join(", "))
    }
}

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&match self.time {
            Some(time) => self.describe(&format!("is violated at time {}", tidy(time))),
            None => self.describe("is not met at the end"),
        })
    }
}

impl std::error::Error for Breach {}
