//! `--method` and `--without`: what can be compared, and which of the paper's modules can be left out.

use std::str::FromStr;

/// Methods that can be compared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MethodKind {
    /// Sub-tasks by the language model, allocation, and a PDDL planner in every robot.
    LammaP,
    /// Sub-tasks, allocation and steps by the language model; no planner (after SMART-LLM, 2023).
    SmartLlm,
    /// The whole plan by the language model in one answer, thinking step by step.
    Cot,
}

/// A module of LaMMA-P.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Module {
    /// Precondition identifier: what things afford, what holds and what actions need is told to the model.
    Preconditions,
    /// PDDL validator: what the model answers is checked, and sent back if it cannot be used.
    Validator,
    /// Problem generator: each robot's planner gets a PDDL problem.
    Generator,
    /// Decomposition into sub-tasks that may be done side by side.
    Decomposition,
}

use Module::{Decomposition, Generator, Preconditions, Validator};

/// All, in the order of the table.
pub const MODULES: [Module; 4] = [Preconditions, Validator, Generator, Decomposition];

impl Module {
    /// `P`
    pub fn letter(self) -> char {
        match self {
            Preconditions => 'P',
            Validator => 'V',
            Generator => 'G',
            Decomposition => 'D',
        }
    }

    /// Whether leaving it out changes only what a chat model is told and asked for.
    pub fn needs_a_model(self) -> bool {
        self != Decomposition
    }
}

/// One row of the ablation: the modules that are left out together, such as `P` or `PV`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Without(pub Vec<Module>);

impl FromStr for Without {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let module = |letter: char| MODULES.into_iter().find(|m| m.letter() == letter.to_ascii_uppercase());
        let mut modules = Vec::new();
        for letter in text.trim().chars() {
            modules.push(module(letter).ok_or_else(|| {
                format!(
                    "`{letter}` is not a module: P (precondition identifier), V (PDDL validator), G \
                     (problem generator), D (decomposition); P,V is two runs, PV one without both"
                )
            })?);
        }
        modules.sort_unstable();
        modules.dedup();
        if modules.is_empty() { Err("name a module: P, V, G or D".into()) } else { Ok(Without(modules)) }
    }
}
