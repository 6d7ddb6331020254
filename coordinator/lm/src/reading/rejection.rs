//! What the planner has rejected in a chat model's answer, and the stored form of its objection.
//!
//! Journals hold an objection as one string, so its kind is a tag before its
//! text. The tag is a file format, and never changes.

const ALLOCATION_TAG: &str = "your last allocation leads to no plan: ";

/// The part of an answer that an objection is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// The goals are out of reach.
    Goals,
    /// The chosen robots have no plan.
    Allocation,
}

impl Rejection {
    /// The stored form of an objection of this kind.
    pub fn encode(self, why: &str) -> String {
        match self {
            Self::Goals => why.to_owned(),
            Self::Allocation => format!("{ALLOCATION_TAG}{why}"),
        }
    }

    /// The kind of a stored objection.
    pub fn of(stored: &str) -> Self {
        if stored.starts_with(ALLOCATION_TAG) { Self::Allocation } else { Self::Goals }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn objections_in_stored_journals_keep_their_kinds() {
        let stored = ["x", "your last allocation leads to no plan: x"];
        let kinds = [Rejection::Goals, Rejection::Allocation];
        assert_eq!(stored.map(Rejection::of), kinds);
        assert_eq!(kinds.map(|kind| kind.encode("x")), stored);
    }
}
