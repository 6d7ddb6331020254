//! Turns `--method` and `--without` of `lamma bench` into the settings of a run, for the baselines and the paper's
//! ablation.

use std::fmt;

use lamma_lm::Wording;
use lamma_planning::mission::method::{Method, Steps};
use lamma_team::run::spec::{Allocator, RunSpec};

use crate::bench::method::Switch::{Domains, Generator, Preconditions, Subtasks, Validator};
use crate::bench::method::{MethodKind, Switch, Switches};

/// A method, and what it goes without: one row of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Configuration {
    /// Which method.
    pub method: MethodKind,
    /// Without what.
    pub without: Switches,
}

impl Default for Configuration {
    fn default() -> Self {
        Configuration { method: MethodKind::LammaP, without: Switches::default() }
    }
}

impl fmt::Display for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.method {
            MethodKind::LammaP => "lamma-p",
            MethodKind::SmartLlm => "smart-llm",
            MethodKind::Cot => "cot",
        })?;
        if !self.without.0.is_empty() {
            f.write_str("-without-")?;
        }
        self.without.0.iter().try_for_each(|switch| write!(f, "{}", switch.letter()))
    }
}

impl Configuration {
    /// Whether it needs a chat model.
    pub fn needs_a_model(&self) -> bool {
        self.method != MethodKind::LammaP || self.without.0.iter().any(|switch| *switch != Subtasks)
    }

    /// Whether something is left out.
    pub fn lacks(&self, switch: Switch) -> bool {
        self.without.0.contains(&switch)
    }

    /// Makes the run one of this configuration.
    pub fn apply(&self, spec: &mut RunSpec) {
        let lamma_p = self.method == MethodKind::LammaP;
        spec.method = Method {
            divide: !self.lacks(Subtasks),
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
        // The baselines have none of LaMMA-P's modules, but their prompts still describe the scene.
        spec.lm.wording = Wording {
            bare: self.lacks(Preconditions),
            allocate: spec.allocator == Allocator::Lm,
            whole: self.lacks(Subtasks),
        };
        spec.options.withholds_domains = self.lacks(Domains);
        spec.lm.unchecked = self.lacks(Validator);
        spec.lm.alone = self.lacks(Validator) || !lamma_p;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn modules_are_read_by_their_letters() {
        let named = |text: &str| Configuration { without: text.parse().unwrap(), ..Configuration::default() };
        assert_eq!(named("svdP").to_string(), "lamma-p-without-PVDS");
        assert!(named("D").needs_a_model() && !named("S").needs_a_model());
        for wrong in ["", "X", "P V"] {
            assert!(wrong.parse::<Switches>().is_err(), "{wrong}");
        }
    }
}
