//! The kinds of move. Each is an action of its own, since a move whose effects depend on the state is not recognised.

use std::collections::BTreeSet;

use super::draft::Draft;
use crate::site::Lane;

/// What a lane needs beside room at its end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Move {
    pub is_ride: bool,
    /// It leads into the cabin of a controlled lift, or out of it.
    pub is_landing: bool,
    pub doors: usize,
    pub crosses: bool,
    pub leaves_zone: bool,
    pub enters_zone: bool,
}

impl Move {
    /// The move along the lane with this index, and the objects for its [`Move::equipment`].
    pub(crate) fn along(draft: &Draft, index: usize) -> (Move, Vec<&str>) {
        let Lane { from, to, doors, lift, .. } = &draft.site.lanes[index];
        let (names, zones) = (&draft.names, &draft.exclusion.zones.of);
        let crossing = draft.exclusion.crossings.of[index];
        let [old, new] = [zones[*from], zones[*to]].map(|zone| zone.filter(|_| zones[*from] != zones[*to]));
        let mut objects = Vec::from_iter(lift.map(|lift| &names.lifts[&lift]));
        let landing = draft.site.landing(&draft.site.lanes[index]);
        objects.extend(
            landing.into_iter().flat_map(|(lift, level)| [&names.lifts[&lift], &names.levels[&level]]),
        );
        objects.extend(doors.iter().map(|door| &names.doors[door]));
        objects.extend(crossing.map(|crossing| &names.crossings[crossing]));
        objects.extend(old.into_iter().chain(new).map(|zone| &names.zones[zone]));
        let kind = Move {
            is_ride: lift.is_some(),
            is_landing: landing.is_some(),
            doors: doors.len(),
            crosses: crossing.is_some(),
            leaves_zone: old.is_some(),
            enters_zone: new.is_some(),
        };
        (kind, objects.into_iter().map(String::as_str).collect())
    }

    /// Those that a fleet has.
    pub fn all(draft: &Draft, fleet: usize) -> BTreeSet<Move> {
        let own =
            (0..draft.site.lanes.len()).filter(|&lane| draft.site.lanes[lane].terms.contains_key(&fleet));
        own.map(|lane| Move::along(draft, lane).0).collect()
    }

    /// Whether it is a drive that needs more than `lane` and `free`.
    pub(crate) fn is_guarded(self) -> bool {
        !self.is_ride && self != Move::default()
    }

    pub fn action(self) -> String {
        format!("{}{}", if self.is_ride { "ride" } else { "drive" }, self.suffix())
    }

    /// The predicate that lists its lanes, each with its equipment.
    pub(crate) fn predicate(self) -> String {
        format!("{}{}", if self.is_ride { "shaft" } else { "lane" }, self.suffix())
    }

    /// The variables that follow `?from ?to`, with their types.
    pub(crate) fn equipment(self) -> Vec<(String, &'static str)> {
        let mut variables = Vec::from_iter(self.is_ride.then(|| ("?l".to_owned(), "lift")));
        if self.is_landing {
            variables.extend([("?l".to_owned(), "lift"), ("?v".to_owned(), "level")]);
        }
        variables.extend(self.door_variables().map(|door| (door, "door")));
        variables.extend(self.crosses.then(|| ("?x".to_owned(), "crossing")));
        variables.extend(self.leaves_zone.then(|| ("?old".to_owned(), "zone")));
        variables.extend(self.enters_zone.then(|| ("?new".to_owned(), "zone")));
        variables
    }

    pub(crate) fn door_variables(self) -> impl Iterator<Item = String> {
        (1..=self.doors)
            .map(move |number| if self.doors == 1 { "?d".to_owned() } else { format!("?d{number}") })
    }

    fn suffix(self) -> String {
        let doors = match self.doors {
            0 => String::new(),
            1 => "-through-door".to_owned(),
            count => format!("-through-{count}-doors"),
        };
        let crossing = if self.crosses { "-over-crossing" } else { "" };
        let zones = match (self.leaves_zone, self.enters_zone) {
            (false, false) => "",
            (false, true) => "-into-zone",
            (true, false) => "-out-of-zone",
            (true, true) => "-between-zones",
        };
        let landing = if self.is_landing { "-at-lift" } else { "" };
        format!("{landing}{doors}{crossing}{zones}")
    }
}
