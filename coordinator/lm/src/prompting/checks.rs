//! The checks of a chat model's answer that a benchmark can switch off, to measure what each one stops.

use std::sync::OnceLock;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Check {
    /// Each name, negation and deadline of the instruction is used or listed.
    Accounting,
    /// The answer neither lacks nor contradicts a goal or a prohibition that the built-in reader is sure of.
    SecondReader,
    /// The answer adds nothing to the built-in reader's sure reading.
    Additions,
    /// Each goal has words in the instruction, and each phrase matches something in the world.
    Unrequested,
    /// Words for an order, a count, a group, a condition or a duration are kept.
    Unkept,
    /// No entry has an unlikely token.
    Probabilities,
    /// No list ends at the limit of its schema.
    FullList,
}

const NAMES: [(Check, &str); 7] = [
    (Check::Accounting, "accounting"),
    (Check::SecondReader, "second-reader"),
    (Check::Additions, "additions"),
    (Check::Unrequested, "unrequested"),
    (Check::Unkept, "unkept"),
    (Check::Probabilities, "probabilities"),
    (Check::FullList, "full-list"),
];

static SWITCHED_OFF: OnceLock<Vec<Check>> = OnceLock::new();

impl Check {
    fn named(name: &str) -> Option<Self> {
        NAMES.into_iter().find(|(_, own)| own.eq_ignore_ascii_case(name)).map(|(check, _)| check)
    }

    pub(crate) fn is_on(self) -> bool {
        SWITCHED_OFF.get().is_none_or(|off| !off.contains(&self))
    }

    /// What the check finds, or nothing if it is switched off.
    pub fn run<T: Default>(self, check: impl FnOnce() -> T) -> T {
        if self.is_on() { check() } else { T::default() }
    }
}

/// Switches off the checks in a list for this process, and returns the list's other names. Only the first call has an effect.
pub fn switch_off_checks(names: &str) -> String {
    let names = names.split([',', ' ']);
    SWITCHED_OFF.get_or_init(|| names.clone().filter_map(Check::named).collect());
    Vec::from_iter(names.filter(|name| Check::named(name).is_none())).join(",")
}
