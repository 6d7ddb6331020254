//! Where totes may be picked and dropped.

use crate::site::{Service, Site};

/// `None` stands for anywhere: the file has no such station, so the domain asks for none.
#[derive(Debug)]
pub(crate) struct Stations {
    pub picks: Option<Vec<usize>>,
    pub drops: Option<Vec<usize>>,
}

impl Stations {
    pub fn of(site: &Site) -> Stations {
        let picks = Some(site.offering(Service::Pick)).filter(|picks| !picks.is_empty());
        // From a single station, totes would have nowhere to go.
        let is_destination = |drops: &Vec<usize>| drops.len() > 1 || Some(drops) != picks.as_ref();
        let drops =
            Some(site.offering(Service::Drop)).filter(|drops| !drops.is_empty()).filter(is_destination);
        Stations { picks, drops }
    }

    /// Whether the domain asks for a station.
    pub(crate) fn restricts(&self, service: Service) -> bool {
        match service {
            Service::Pick => self.picks.is_some(),
            Service::Drop => self.drops.is_some(),
            Service::Charge => true,
        }
    }

    /// Where the example's totes for a fleet start, and where they go.
    pub(crate) fn or_landmarks(&self, site: &Site, fleet: usize) -> [Vec<usize>; 2] {
        [Service::Pick, Service::Drop].map(|service| match self.restricts(service) {
            true => site.offering_to(fleet, service),
            false => landmarks(site, fleet),
        })
    }
}

/// The named places other than chargers, or all if there are too few.
fn landmarks(site: &Site, fleet: usize) -> Vec<usize> {
    let is_landmark = |&node: &usize| {
        let node = &site.nodes[node];
        !node.labels.is_empty() && !node.offers(Service::Charge)
    };
    let is_own = site.nodes_of(fleet);
    let all = (0..site.nodes.len()).filter(|&node| is_own[node] && site.nodes[node].cabin.is_none());
    let named = Vec::from_iter(all.clone().filter(is_landmark));
    if named.len() > 1 { named } else { all.collect() }
}
