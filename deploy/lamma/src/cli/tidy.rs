//! `--tidy` and `--no-tidy`.

use clap::Args;
use lamma_machine::machine::Tidy;

// Of the two, the last one given counts.
#[derive(Clone, Debug, Args)]
pub struct TidyArgs {
    /// Restore the facts listed in the world's [restore] table after the task, for example by closing doors and putting
    /// the knife back. This is the default, except for PDDL goals in a scene, in experiments, and when a language model
    /// or your own method does the planning.
    #[arg(long, overrides_with = "no_tidy", help_heading = "Planning")]
    tidy: bool,
    /// Plan only for the goal, and do not restore anything afterwards.
    #[arg(long, overrides_with = "tidy", help_heading = "Planning")]
    no_tidy: bool,
}

impl TidyArgs {
    /// What the user has said, if anything.
    pub(crate) fn wish(&self) -> Option<bool> {
        (self.tidy || self.no_tidy).then_some(self.tidy)
    }

    /// The setting of a run whose command has this default.
    pub fn or(&self, default: Tidy) -> Tidy {
        self.wish().map_or(default, |wish| if wish { Tidy::On } else { Tidy::Off })
    }
}
