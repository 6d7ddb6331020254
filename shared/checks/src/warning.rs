//! A warning about a world, with its file, line and remedy, and the list to which the checks add their warnings.

use std::fmt;
use std::sync::Arc;

use lamma_world::{Check, printable};

use crate::harm::Harm;
use crate::location::Location;
use crate::witness::Witnesses;

/// How many warnings of one check are kept. A generated domain repeats a mistake in each of its actions.
const MOST_OF_A_CHECK: usize = 10;

/// One finding. It is displayed on one line, as `FILE:LINE: PROBLEM; REMEDY; example: WITNESS`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Warning {
    /// The path of the file.
    pub file: Arc<str>,
    /// Counted from 1.
    pub line: usize,
    /// Its kind.
    pub check: Check,
    /// What is wrong.
    pub problem: String,
    /// What to do.
    pub remedy: String,
    /// Steps from the initial state after which the harm shows. `None` where the files show it without any step.
    pub witness: Option<String>,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Warning { file, line, problem, remedy, .. } = self;
        write!(f, "{}:{line}: {problem}; {remedy}", printable(file))?;
        self.witness.iter().try_for_each(|witness| write!(f, "; example: {witness}"))
    }
}

pub(crate) struct Warnings<'w> {
    allowed: &'w [Check],
    witnesses: Witnesses<'w>,
    found: Vec<Warning>,
}

impl<'w> Warnings<'w> {
    pub(crate) fn except(allowed: &'w [Check], witnesses: Witnesses<'w>) -> Self {
        Warnings { allowed, witnesses, found: Vec::new() }
    }

    /// Warns of what shows without any step.
    pub fn add(&mut self, check: Check, at: Location<'_>, problem: String, remedy: String) {
        self.found.extend(self.wanted(check, at, problem, remedy));
    }

    /// Warns if the harm has a witness.
    pub(crate) fn suspect(
        &mut self,
        harm: &Harm<'_>,
        check: Check,
        at: Location<'_>,
        problem: String,
        remedy: String,
    ) {
        if let Some(warning) = self.wanted(check, at, problem, remedy)
            && let Some(witness) = self.witnesses.find(harm)
        {
            self.found.push(Warning { witness: Some(witness), ..warning });
        }
    }

    /// The warning, unless it is silenced, known or one too many.
    fn wanted(&self, check: Check, at: Location<'_>, problem: String, remedy: String) -> Option<Warning> {
        let alike = || self.found.iter().filter(|warning| warning.check == check);
        if self.allowed.contains(&check) || alike().count() >= MOST_OF_A_CHECK {
            return None;
        }
        let (file, (line, _)) = (at.source.name.clone(), at.source.position(at.span.start as usize));
        let is_known = alike().any(|it| (&it.file, it.line, &it.problem) == (&file, line, &problem));
        (!is_known).then_some(Warning { file, line, check, problem, remedy, witness: None })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.found.is_empty()
    }

    pub(crate) fn sorted(mut self) -> Vec<Warning> {
        self.found.sort();
        self.found
    }
}

/// The suffix ` (and N more)` for a warning that names only the first of `count` findings.
pub(crate) fn and_more(count: usize) -> String {
    if count > 1 { format!(" (and {} more)", count - 1) } else { String::new() }
}
