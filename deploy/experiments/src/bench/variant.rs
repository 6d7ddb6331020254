//! `--method` and `--without`: which way `lamma bench` takes from an instruction to a plan, and the paper's ablation.

use std::fmt;

use lamma_coordinator::{Method, Steps};
use lamma_lm::Wording;
use lamma_team::run::spec::Allocator;
use lamma_team::run::spec::RunSpec;

use crate::bench::method::{MethodKind, Module};
use Module::{Decomposition, Generator, Preconditions, Validator};

/// A way to run a suite.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variant {
    /// Which method.
    pub method: MethodKind,
    /// Without what.
    pub without: Vec<Module>,
}

impl fmt::Display for Variant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.method {
            MethodKind::LammaP => "lamma-p",
            MethodKind::SmartLlm => "smart-llm",
            MethodKind::Cot => "cot",
        })?;
        if !self.without.is_empty() {
            f.write_str("-without-")?;
        }
        self.without.iter().try_for_each(|module| write!(f, "{}", module.letter()))
    }
}

impl Variant {
    /// Whether it needs a chat model.
    pub fn needs_a_model(&self) -> bool {
        self.method != MethodKind::LammaP || self.without.iter().any(|m| m.needs_a_model())
    }

    /// Whether a module is left out.
    pub fn lacks(&self, module: Module) -> bool {
        self.without.contains(&module)
    }

    /// The run in this way.
    pub fn apply(&self, spec: &mut RunSpec) {
        let lamma_p = self.method == MethodKind::LammaP;
        spec.method = Method {
            divide: !self.lacks(Decomposition),
            steps: match self.method {
                MethodKind::LammaP if self.lacks(Generator) => Steps::WrittenForAllocation,
                MethodKind::LammaP => Steps::Planned,
                MethodKind::SmartLlm => Steps::WrittenForAdvice,
                MethodKind::Cot => Steps::Written,
            },
            checked: lamma_p && !self.lacks(Validator),
            refinements: if lamma_p && !self.lacks(Validator) { spec.method.refinements } else { 0 },
            model_combines: lamma_p && spec.method.model_combines,
        };
        if self.method == MethodKind::SmartLlm {
            spec.allocator = Allocator::Lm;
        }
        // The methods to compare with have none of these modules, but they are told the scene.
        spec.lm.wording = Wording {
            bare: self.lacks(Preconditions),
            allocate: spec.allocator == Allocator::Lm,
            whole: self.lacks(Decomposition),
        };
        spec.lm.unchecked = self.lacks(Validator);
        spec.lm.alone = self.lacks(Validator) || !lamma_p;
    }
}

impl Default for Variant {
    fn default() -> Self {
        Variant { method: MethodKind::LammaP, without: Vec::new() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::bench::method::Without;

    #[test]
    fn modules_are_read_by_their_letters() {
        assert_eq!("vP".parse(), Ok(Without(vec![Preconditions, Validator])));
        for wrong in ["", "X", "P V"] {
            assert!(wrong.parse::<Without>().is_err(), "{wrong}");
        }
        let variant = Variant { method: MethodKind::LammaP, without: vec![Preconditions, Validator] };
        assert_eq!(variant.to_string(), "lamma-p-without-PV");
    }
}
