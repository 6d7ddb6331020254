//! The values of `--method` and `--without` of `lamma bench`: the methods, and the modules that an ablation can leave
//! out.

use std::collections::BTreeSet;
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

/// What an ablation can leave out: the four of the paper's table, and the division into sub-tasks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Switch {
    /// Precondition Identifier: the model is told what things afford, what holds and what actions need.
    Preconditions,
    /// PDDL Validator: what the model answers is checked, and sent back if it cannot be used.
    Validator,
    /// Problem Generator: each robot's planner gets a PDDL problem.
    Generator,
    /// The robots' pre-defined domains: the model is told each robot's skills and payload, and the actions' preconditions.
    Domains,
    /// The instruction is divided into sub-tasks that may be done side by side.
    Subtasks,
}

impl Switch {
    /// All, in the order of the table.
    pub const ALL: [Switch; 5] =
        [Switch::Preconditions, Switch::Validator, Switch::Generator, Switch::Domains, Switch::Subtasks];

    /// `P`
    pub(crate) fn letter(self) -> char {
        match self {
            Switch::Preconditions => 'P',
            Switch::Validator => 'V',
            Switch::Generator => 'G',
            Switch::Domains => 'D',
            Switch::Subtasks => 'S',
        }
    }
}

/// What one row of the ablation leaves out, such as `P` or `PV`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Switches(pub BTreeSet<Switch>);

impl FromStr for Switches {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let switch = |letter: char| {
            Switch::ALL.into_iter().find(|switch| switch.letter() == letter.to_ascii_uppercase()).ok_or_else(
                || {
                    format!(
                        "`{letter}` is not a module: expected P (precondition identifier), V (PDDL \
                         validator), G (problem generator), D (the robots' domains) or S (sub-tasks). Use \
                         P,V for two separate runs, or PV for one run with both modules disabled"
                    )
                },
            )
        };
        let switches: BTreeSet<Switch> = text.trim().chars().map(switch).collect::<Result<_, _>>()?;
        if switches.is_empty() {
            Err("name a module: P, V, G, D or S".into())
        } else {
            Ok(Switches(switches))
        }
    }
}
