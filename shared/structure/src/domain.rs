//! The part of a world's structure that its actions alone show, and that no state or new object changes.

use lamma_pddl::ast::Domain;

use crate::consumption::Consumables;
use crate::variables::Variables;

/// The structure of a domain whose actions have their actor first. It exists also where robots have no map.
#[derive(Debug)]
pub struct DomainStructure {
    /// The groups of facts of which at most one holds.
    pub variables: Variables,
    /// What moving uses up.
    pub consumables: Consumables,
}

impl DomainStructure {
    /// Analyses a domain.
    pub fn of(domain: &Domain) -> Self {
        DomainStructure { variables: Variables::of(domain), consumables: Consumables::of(domain) }
    }
}
