//! This crate has no code, and nothing depends on it. Its manifest turns on the features of libraries that Zenoh and
//! the tests need. Cargo unifies the features of the workspace's default members, so `cargo test --workspace` reuses the
//! libraries that `cargo run` has compiled. A test in `tests/tests/packages.rs` names any feature that is missing here.
