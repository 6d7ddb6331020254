//! The owner of the language model.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use lamma_lm::Script;
use lamma_pddl::ast::GroundAtom;

use super::interpreted::Interpreted;
use crate::baselines::written::{NotWritten, WriteInput};

/// Who owns the language model.
pub trait Author {
    /// What the instruction means in a world where these facts hold. `why` is the planner's objection to the last reading.
    fn interpret(
        &mut self,
        facts: BTreeSet<GroundAtom>,
        why: Option<&str>,
        cancel: &AtomicBool,
    ) -> Interpreted;

    /// Which plans wait for which, a list of others for each. What `check` finds wrong goes back to the model.
    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, String> {
        let _ = (plans, check, cancel);
        Err("no language model is available".into())
    }

    /// A plan of the model's own. What `check` finds wrong goes back to the model.
    fn write(
        &mut self,
        input: &WriteInput,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, NotWritten>;
}
