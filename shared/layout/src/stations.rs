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

    /// Where the example's totes start, and where they go.
    pub fn or_landmarks(&self, site: &Site) -> [Vec<usize>; 2] {
        [&self.picks, &self.drops].map(|stations| stations.clone().unwrap_or_else(|| landmarks(site)))
    }
}

/// The named places other than chargers, or all if there are too few.
fn landmarks(site: &Site) -> Vec<usize> {
    let is_landmark = |&node: &usize| {
        let node = &site.nodes[node];
        !node.labels.is_empty() && !node.services.contains_key(&Service::Charge)
    };
    let all = 0..site.nodes.len();
    let named = Vec::from_iter(all.clone().filter(is_landmark));
    if named.len() > 1 { named } else { all.collect() }
}
