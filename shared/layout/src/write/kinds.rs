//! With several fleets, each is a kind of robot. A fact or number on which the kinds differ gets a name for each.

use std::collections::BTreeSet;

use crate::site::{Load, Service, Site, Terms};

pub(super) fn station_predicate(service: Service) -> &'static str {
    match service {
        Service::Pick => "can-load",
        Service::Drop => "can-unload",
        Service::Charge => "charger",
    }
}

/// The names on which two fleets differ at a node or on a lane that both have.
pub(super) fn split(site: &Site) -> BTreeSet<&'static str> {
    let mut split = BTreeSet::new();
    for lane in &site.lanes {
        let all = Vec::from_iter(lane.terms.values());
        let differs =
            |differ: &dyn Fn(&Terms, &Terms) -> bool| all.windows(2).any(|pair| differ(pair[0], pair[1]));
        if differs(&|a, b| site.travel_time(lane, a) != site.travel_time(lane, b)) {
            split.insert(if lane.lift.is_some() { "ride-time" } else { "travel-time" });
        }
        for (load, name) in [(Load::EmptyOnly, "empty-only"), (Load::LoadedOnly, "loaded-only")] {
            split.extend(differs(&|a, b| (a.load == load) != (b.load == load)).then_some(name));
        }
    }
    for fleet in 0..site.fleet_count() {
        let own = site.nodes.iter().zip(site.nodes_of(fleet)).filter(|(_, is_own)| *is_own);
        for (node, _) in own {
            let lacked =
                node.services.keys().filter(|(service, _)| !node.services.contains_key(&(*service, fleet)));
            split.extend(lacked.map(|(service, _)| station_predicate(*service)));
        }
    }
    split
}
