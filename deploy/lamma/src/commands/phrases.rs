//! `lamma new --phrases`: a chat model drafts other words for a world.

use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::LmError;
use lamma_team::error::Failure;
use lamma_team::exit;
use lamma_team::run::spec::LmSpec;
use lamma_team::run::user_world::{UserWorld, vocabulary};
use lamma_team::team::reader::language_model;

use crate::cli::NewArgs;
use crate::out::say;

const TIME: Duration = Duration::from_secs(300);

/// The chat model that `lamma new` asks.
pub(super) fn model_of(args: &NewArgs) -> LmSpec {
    LmSpec {
        spec: args.lm.clone(),
        url: args.lm_url.clone(),
        model: args.lm_model.clone(),
        extra: args.lm_extra.clone(),
        ..LmSpec::default()
    }
}

/// Prints the two tables. The world's files stay as they are, because a wrong name makes instructions mean something else.
pub fn draft(args: &NewArgs, folder: &Path) -> Result<u8, Failure> {
    let vocabulary = vocabulary(&UserWorld::folder(folder)?.load()?)?;
    match language_model(&model_of(args), args.seed)?.glossary(&vocabulary, TIME, &AtomicBool::new(false)) {
        Ok(tables) => {
            say(tables.trim_end());
            eprintln!(
                "review these tables, then paste them over the existing tables in {}",
                folder.join("world.toml").display()
            );
            Ok(exit::SUCCESS)
        }
        Err(error @ (LmError::Configuration(_) | LmError::Endpoint(_))) => Err(Failure::bad_input(error)),
        Err(error) => {
            eprintln!("gave up: {error}");
            Ok(exit::GAVE_UP)
        }
    }
}
