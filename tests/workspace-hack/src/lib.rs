//! This crate has no code, and nothing depends on it. Its manifest turns on the features of libraries that the feature
//! `extras` and the tests need. Cargo unifies the features of the workspace's default members, so the README's test command
//! reuses the libraries that its first command has compiled. A test in `tests/tests/packages.rs` names any feature that is
//! missing here.
