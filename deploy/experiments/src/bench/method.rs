//! The values of `--method` and `--without` of `lamma bench`: the methods, and the modules that an ablation can leave
//! out.
//!
//! The command uses `Switch` and `Switches`. `Module` and `Without` are their released forms, which cannot leave out
//! the robots' domains.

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
#[doc(hidden)]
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
    pub fn letter(self) -> char {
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
#[doc(hidden)]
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

/// A module of LaMMA-P that a `Variant` can leave out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Module {
    /// Precondition identifier: what things afford, what holds and what actions need is told to the model.
    Preconditions,
    /// PDDL validator: what the model answers is checked, and sent back if it cannot be used.
    Validator,
    /// Problem generator: each robot's planner gets a PDDL problem.
    Generator,
    /// Decomposition into sub-tasks that may be done side by side. Its letter is `S`: the paper's `D` is the robots' domains.
    Decomposition,
}

/// All, in the order of the table.
pub const MODULES: [Module; 4] =
    [Module::Preconditions, Module::Validator, Module::Generator, Module::Decomposition];

impl Module {
    pub(crate) fn switch(self) -> Switch {
        match self {
            Module::Preconditions => Switch::Preconditions,
            Module::Validator => Switch::Validator,
            Module::Generator => Switch::Generator,
            Module::Decomposition => Switch::Subtasks,
        }
    }

    /// `P`
    pub fn letter(self) -> char {
        self.switch().letter()
    }

    /// Whether leaving it out changes only what a chat model is told and asked for.
    pub fn needs_a_model(self) -> bool {
        self != Module::Decomposition
    }
}

/// The modules that are left out together, such as `P` or `PV`. Both `S` and the released `D` read as the decomposition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Without(pub Vec<Module>);

impl FromStr for Without {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let Switches(switches) = text.replace(['D', 'd'], "S").parse()?;
        Ok(Without(MODULES.into_iter().filter(|module| switches.contains(&module.switch())).collect()))
    }
}
