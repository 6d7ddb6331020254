//! What only the journal can make.

/// Shows that a record is being applied. A new version needs one.
pub(in crate::arbiter) struct Recording(pub(super) ());

/// The version of the world.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::arbiter) struct Version(pub(super) u64);

impl Version {
    pub fn get(self) -> u64 {
        self.0
    }
}
