//! *Numerals*, the ids of digits that the master control sends: for instant actions, and for the orders of
//! vehicles that take only short or numerical ids.
//!
//! A numeral is a 1, a payload and two check digits. The 1 keeps its length through a conversion to a number, and keeps
//! ten digits within 32 bits. The check digits tell it from most ids of others, and one kind of numeral from the other.

use std::hash::Hasher;

use fnv::FnvHasher;

/// With fewer digits, two steps would too often get the same numeral.
pub(super) const FEWEST_DIGITS: usize = 8;
/// The length of a numeral for a vehicle that states no limit.
const USUAL_DIGITS: usize = 10;
/// More would not fit into 64 bits.
const MOST_DIGITS: usize = 18;
/// The id of an order is at most this much longer than that of its step.
const ORDER_AFFIXES: usize = "lamma-:from-100.0".len();

/// What a numeral's payload is: the hash of a text, or the count of an instant action. The variant's number
/// enters the check digits, so that they tell the kinds apart.
#[derive(Clone, Copy)]
enum Kind {
    Hash = 11,
    Count = 53,
}

/// What a factsheet says about ids.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(crate) struct IdLimits {
    pub length: Option<usize>,
    pub is_numerical: bool,
}

impl IdLimits {
    pub(crate) fn is_limited(self) -> bool {
        self != IdLimits::default()
    }

    pub(crate) fn allows(self, id: &str) -> bool {
        let is_number = id.bytes().all(|byte| byte.is_ascii_digit());
        self.length.is_none_or(|most| id.chars().count() <= most) && (is_number || !self.is_numerical)
    }

    fn digits(self) -> usize {
        self.length.map_or(USUAL_DIGITS, |most| most.clamp(FEWEST_DIGITS, MOST_DIGITS))
    }

    /// The numeral that stands for a text.
    pub(crate) fn numeral(self, text: &str) -> String {
        numeral(hash(text), Kind::Hash, self.digits())
    }

    /// The id of both the order and the action of a step, if the vehicle cannot take the usual ones.
    pub(crate) fn numeral_of_step(self, step: &str) -> Option<String> {
        let is_too_long = self.length.is_some_and(|most| step.len() + ORDER_AFFIXES > most);
        (self.is_numerical || is_too_long).then(|| self.numeral(step))
    }

    /// The id of the instant action with this count. It is always a numeral, since the first are sent before a factsheet
    /// is known.
    pub(crate) fn numeral_of_count(self, count: u64) -> String {
        numeral(count, Kind::Count, self.digits())
    }
}

/// FNV-1a. It must never change, since a vehicle's state may show a numeral from before an upgrade.
fn hash(text: &str) -> u64 {
    let mut hasher = FnvHasher::default();
    hasher.write(text.as_bytes());
    hasher.finish()
}

/// How many payloads there are.
fn modulus(digits: usize) -> u64 {
    10_u64.pow(digits as u32 - 3)
}

fn numeral(payload: u64, kind: Kind, digits: usize) -> String {
    let body = modulus(digits) + payload % modulus(digits);
    format!("{body}{:02}", (body + kind as u64) % 97)
}

fn payload(id: &str, kind: Kind) -> Option<u64> {
    let number: u64 = id.parse().ok().filter(|_| (FEWEST_DIGITS..=MOST_DIGITS).contains(&id.len()))?;
    let payload = number / 100 % modulus(id.len());
    (numeral(payload, kind, id.len()) == id).then_some(payload)
}

/// Whether an id stands for some text.
pub(crate) fn is_numeral(id: &str) -> bool {
    payload(id, Kind::Hash).is_some()
}

/// Whether a vehicle's id is this text or its numeral. That needs no factsheet, which may come late after a restart.
pub(crate) fn stands_for(id: &str, text: &str) -> bool {
    id == text || is_numeral(id) && id == numeral(hash(text), Kind::Hash, id.len())
}

/// The highest count up to `latest` that an instant action's numeral may stand for.
pub(crate) fn count_in(id: &str, latest: u64) -> Option<u64> {
    let payload = payload(id, Kind::Count)?;
    let modulus = modulus(id.len());
    latest.checked_sub((latest % modulus + modulus - payload) % modulus)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_numeral_keeps_to_the_limits_and_is_recognised() {
        for length in [None, Some(8), Some(10), Some(16), Some(64)] {
            let limits = IdLimits { length, is_numerical: true };
            let id = limits.numeral_of_step("r1-7-3fa2c1d0").unwrap();
            assert!(limits.allows(&id) && id.parse::<i64>().is_ok(), "{id}");
            assert!(stands_for(&id, "r1-7-3fa2c1d0") && !stands_for(&id, "r1-8-3fa2c1d0"));
            let instant = limits.numeral_of_count(4_299_999_999);
            assert!(limits.allows(&instant) && !is_numeral(&instant), "{instant}");
            assert_eq!(count_in(&instant, 4_300_000_005), Some(4_299_999_999));
            assert_eq!(count_in(&id, 4_300_000_005), None);
        }
    }

    #[test]
    fn usual_ids_stay_where_they_fit() {
        let limits = IdLimits { length: Some(36), is_numerical: false };
        assert_eq!(limits.numeral_of_step("r1-7-3fa2c1d0"), None);
    }

    #[test]
    fn the_hash_is_the_published_one() {
        assert_eq!(hash("a"), 0xaf63_dc4c_8601_ec8c);
    }
}
