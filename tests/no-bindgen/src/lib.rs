//! This crate has no code. iceoryx2 compiles bindgen and a dozen of its dependencies on every system, but calls it only
//! on QNX, where lamma does not run.
