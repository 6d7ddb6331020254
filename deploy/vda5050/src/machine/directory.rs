//! Finds a vehicle among the topics `INTERFACE/vMAJOR/MANUFACTURER/SERIAL/…` of a broker.

use std::collections::{BTreeMap, BTreeSet};

use serde::Deserialize;

use crate::message::{Version, excerpt};
use crate::report::Trouble;
use crate::step::Vehicle;

/// So many other vehicles are named if the wanted one is missing, and so many with its serial number are compared.
const MOST_LISTED: usize = 8;

/// The parts of a vehicle's topic.
pub(super) struct Topic<'a> {
    /// All but the last level.
    pub prefix: &'a str,
    manufacturer: &'a str,
    serial: &'a str,
    pub kind: &'a str,
}

impl<'a> Topic<'a> {
    pub(crate) fn parse(topic: &'a str) -> Option<Topic<'a>> {
        let (prefix, kind) = topic.rsplit_once('/')?;
        let mut levels = prefix.rsplit('/');
        let serial = levels.next()?;
        Some(Topic { prefix, manufacturer: levels.next()?, serial, kind })
    }
}

/// Where a vehicle is, and how to speak to it.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Address {
    pub prefix: String,
    pub manufacturer: String,
    pub serial: String,
    pub version: Version,
    pub version_text: String,
}

/// What the header of a vehicle's message says. A state has no `connectionState`.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Heading {
    #[serde(default)]
    version: String,
    connection_state: Option<String>,
}

#[derive(Debug)]
struct Entry {
    manufacturer: String,
    serial: String,
    version: String,
    is_online: bool,
}

#[derive(Debug)]
pub(super) struct Directory {
    manufacturer: Option<String>,
    serial: String,
    /// The vehicles that fit, by the prefix of their topics.
    candidates: BTreeMap<String, Entry>,
    others: BTreeSet<String>,
}

impl Directory {
    pub fn new(vehicle: &Vehicle) -> Directory {
        Directory {
            manufacturer: vehicle.manufacturer.clone(),
            serial: vehicle.serial.clone(),
            candidates: BTreeMap::new(),
            others: BTreeSet::new(),
        }
    }

    /// Takes in a `connection` or a `state`. Gives whether the sender is online, if it may be the wanted vehicle.
    pub fn note(&mut self, topic: &Topic<'_>, payload: &[u8]) -> Option<bool> {
        let is_wanted = topic.serial.eq_ignore_ascii_case(&self.serial)
            && self.manufacturer.as_ref().is_none_or(|name| name.eq_ignore_ascii_case(topic.manufacturer));
        if !is_wanted {
            if self.others.len() < MOST_LISTED {
                self.others.insert(excerpt(&format!("{}/{}", topic.manufacturer, topic.serial)));
            }
            return None;
        }
        let heading: Heading = serde_json::from_slice(payload).ok()?;
        let is_online = topic.kind == "state" || heading.connection_state.as_deref() == Some("ONLINE");
        if self.candidates.len() < MOST_LISTED || self.candidates.contains_key(topic.prefix) {
            let entry = Entry {
                manufacturer: topic.manufacturer.into(),
                serial: topic.serial.into(),
                version: excerpt(&heading.version),
                is_online,
            };
            self.candidates.insert(topic.prefix.into(), entry);
        }
        Some(is_online)
    }

    /// The vehicle has answered. From now on no other manufacturer's fits.
    pub fn confirm(&mut self, address: &Address) {
        self.manufacturer.get_or_insert_with(|| address.manufacturer.clone());
        self.candidates.retain(|_, entry| entry.manufacturer == address.manufacturer);
    }

    /// Whether the last word of the vehicle with this address was that it is online.
    pub(crate) fn is_online(&self, address: &Address) -> bool {
        self.candidates.get(&address.prefix).is_some_and(|entry| entry.is_online)
    }

    /// The one vehicle that fits and is online, or else the only one that fits: some do not say when they are back.
    pub fn find(&self) -> Result<Address, Trouble> {
        let only = self.candidates.first_key_value().filter(|_| self.candidates.len() == 1);
        let mut online = self.candidates.iter().filter(|(_, entry)| entry.is_online);
        let (prefix, entry) = match (online.next().or(only), online.next()) {
            (Some(only), None) => only,
            (Some(one), Some(other)) => return Err(Trouble::Ambiguous(excerpt(one.0), excerpt(other.0))),
            (None, _) if !self.candidates.is_empty() => return Err(Trouble::Offline),
            (None, _) => {
                let manufacturer = self.manufacturer.as_ref().map(|name| format!("{name}/"));
                let wanted = manufacturer.unwrap_or_default() + &self.serial;
                return Err(Trouble::NotFound { wanted, known: self.others.iter().cloned().collect() });
            }
        };
        let version = Version::parse(&entry.version);
        Ok(Address {
            prefix: prefix.clone(),
            manufacturer: entry.manufacturer.clone(),
            serial: entry.serial.clone(),
            version: version.ok_or_else(|| Trouble::UnknownVersion(entry.version.clone()))?,
            version_text: entry.version.clone(),
        })
    }
}
