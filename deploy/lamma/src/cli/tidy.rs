//! `--tidy` and `--no-tidy`.

use clap::Args;
use lamma_coordinator::internal::Tidy;

// Of the two, the last one given counts.
#[derive(Clone, Debug, Args)]
pub struct TidyArgs {
    /// Put back what the world's [restore] table lists, such as doors, switches and the knife. This is the default,
    /// except for a scene's PDDL goals, in experiments, and with a model's or your own method.
    #[arg(long, overrides_with = "no_tidy", help_heading = "Planning")]
    tidy: bool,
    /// Plan for the goal alone, and put nothing back.
    #[arg(long, overrides_with = "tidy", help_heading = "Planning")]
    no_tidy: bool,
}

impl TidyArgs {
    /// What the user has said, if anything.
    pub fn wish(&self) -> Option<bool> {
        (self.tidy || self.no_tidy).then_some(self.tidy)
    }

    /// The setting of a run whose command has this default.
    pub fn or(&self, default: Tidy) -> Tidy {
        self.wish().map_or(default, |wish| if wish { Tidy::On } else { Tidy::Off })
    }
}
