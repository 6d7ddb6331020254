//! What a build without Zenoh answers to the commands that need it.

use lamma_team::error::Failure;

pub fn unavailable() -> Failure {
    Failure::bad_input("this build does not include Zenoh: build `lamma` with its default features")
}
