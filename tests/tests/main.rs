//! The tests that need the whole workspace. In one binary they are linked once, and run side by side.

mod agreement;
mod architecture;
mod house;
mod packages;
mod protocol;
mod recovery;
mod sweep;
mod true_world;
mod work;
