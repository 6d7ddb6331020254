//! The rows of a ranking: a campaign's runs, each time with another option of `lamma run`.

use std::path::Path;

use lamma_experiments::fault::campaign::Campaign;
use lamma_experiments::fault::experiment::Plan;
use lamma_experiments::fault::{Contest, Method, write_examples};
use lamma_machine::machine::Recovery;
use lamma_protocol::shell_word;
use lamma_team::error::Failure;

use super::campaign::{program, resolve};

/// The options that a ranking sets itself, and what to do instead of having them in the campaign.
const RESERVED: [(&str, &str); 2] =
    [("--allocator", "pass it to `lamma fault rank`"), ("--recovery", "list the policies under `recovery`")];

/// What is to be ranked.
pub struct Request {
    pub campaign: Campaign,
    /// Its faults.
    pub arms: Vec<Vec<String>>,
    /// The user's own, as `--allocator` takes them.
    pub allocators: Vec<String>,
    pub deadline: Option<f64>,
}

impl Request {
    /// The contest of the policies and the user's allocators, and the campaign as a file that makes it again.
    pub(crate) fn contest(&self) -> Result<(Contest, String), Failure> {
        self.check()?;
        let program = program(&self.campaign, self.arms.clone())?;
        let policies =
            if self.campaign.recovery.is_empty() { &Recovery::ALL[..] } else { &program.plan.policies };
        let mut methods = Vec::new();
        for policy in policies {
            methods.push(self.method(&policy.to_string(), format!("--recovery={policy}"))?);
        }
        for allocator in &self.allocators {
            if methods.iter().all(|method| method.name != *allocator) {
                methods.push(self.method(allocator, format!("--allocator={allocator}"))?);
            }
        }
        let plan = Plan { subjects: resolve(&self.revealed())?.subjects, ..program.plan };
        Ok((Contest { plan, methods, deadline: self.deadline }, program.text))
    }

    /// Writes the example allocators into a folder, and gives their rows.
    pub(crate) fn examples(&self, folder: &Path) -> Result<Vec<Method>, Failure> {
        let row = |(name, script): (&str, std::path::PathBuf)| {
            self.method(name, format!("--allocator=command:python3 {}", shell_word(script.display())))
        };
        write_examples(folder)?.into_iter().map(row).collect()
    }

    fn check(&self) -> Result<(), Failure> {
        for (flag, remedy) in RESERVED {
            if self.campaign.options.iter().any(|option| option.split('=').next() == Some(flag)) {
                return Err(Failure::bad_input(format!(
                    "{flag} is not allowed in the campaign's `options`, because the ranking controls this \
                     option: {remedy}"
                )));
            }
        }
        if self.campaign.expect.is_some() {
            eprintln!(
                "warning: a ranking does not check the campaign's `[expect]` table; use `lamma fault run` to check it"
            );
        }
        Ok(())
    }

    fn method(&self, name: &str, option: String) -> Result<Method, Failure> {
        let mut campaign = self.campaign.clone();
        campaign.options.push(option);
        let specs = resolve(&campaign)?.subjects.into_iter().map(|subject| subject.spec).collect();
        Ok(Method { name: name.into(), specs })
    }

    /// The campaign with nothing hidden. The household hides only with `--hide`; worlds and PDDL tasks do unless revealed.
    fn revealed(&self) -> Campaign {
        let mut campaign = self.campaign.clone();
        campaign.options.retain(|option| option != "--hide" && option != "--reveal");
        if campaign.world.is_some()
            || !campaign.pddl.is_empty()
            || campaign.tasks.as_deref() == Some("suite-3")
        {
            campaign.options.push("--reveal".into());
        }
        campaign
    }
}
