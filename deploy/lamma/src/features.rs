//! What a build answers to a command whose Cargo feature it lacks.

use lamma_team::error::Failure;

pub fn missing(feature: &str) -> Failure {
    Failure::bad_input(format!(
        "this build does not include the feature `{feature}`: build `lamma` with its default features, or add \
         `--features {feature}`"
    ))
}
