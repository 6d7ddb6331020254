//! The calls of the LaMMA-P paper's six modules, read from `modules/` in a run's folder and shortened for its HTML
//! report.

use std::path::Path;

use lamma_team::record::{Module, ModuleCall, module_calls, shortened};
use serde::Serialize;

/// The bytes of all calls that a page shows in full. More would enlarge a benchmark's report, which has a page for each
/// run.
const MOST_BYTES: usize = 96 << 10;
/// Replaces `MOST_BYTES` for a run with a PDDL goal, whose page may have thousands of steps.
const MOST_BYTES_WITH_GOAL: usize = 16 << 10;
/// The bytes that a section keeps once the page is full. The call's file has the rest.
const EXCERPT: usize = 600;

/// A module with its calls.
#[derive(Serialize)]
pub(super) struct ShownModule {
    name: &'static str,
    calls: Vec<ShownCall>,
}

#[derive(Serialize)]
struct ShownCall {
    file: String,
    #[serde(flatten)]
    call: ModuleCall,
}

/// All six in the paper's order, or none if the run has kept nothing of them.
pub(super) fn of_run(folder: &Path) -> Vec<ShownModule> {
    let mut calls = module_calls(folder);
    if calls.is_empty() {
        return Vec::new();
    }
    let is_domain = |file: &str| file.starts_with("domain-");
    calls.sort_by_key(|(file, _)| is_domain(file));
    let has_instruction = calls.iter().any(|(_, call)| call.module == Module::PreconditionIdentifier);
    let mut left = if has_instruction { MOST_BYTES } else { MOST_BYTES_WITH_GOAL };
    // Prompts and answers say more than the PDDL files, which resemble each other.
    let (pddl, others): (Vec<_>, Vec<_>) = calls.iter_mut().partition(|(file, _)| file.ends_with(".pddl"));
    for (_, text) in others.into_iter().chain(pddl).flat_map(|(_, call)| &mut call.sections) {
        if text.len() > left {
            *text = shortened(text, EXCERPT);
        }
        left = left.saturating_sub(text.len());
    }
    let shown = |module: Module| {
        let own = calls.extract_if(.., |(_, call)| call.module == module);
        ShownModule { name: module.name(), calls: own.map(|(file, call)| ShownCall { file, call }).collect() }
    };
    Module::ALL.into_iter().map(shown).collect()
}
