//! The few characters that stand for each robot on a map.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::is_channel;

/// A tag for each name, and no two robots have the same. A robot's number is enough if that tells all apart. Otherwise
/// letters precede it: `drone1`, `digger1` and `medic1` are `dr1`, `di1` and `m1`. The equipment's tags are empty.
pub(super) fn tags(names: &[String]) -> Vec<String> {
    let robots = Vec::from_iter(names.iter().filter(|name| !is_channel(name)).map(|name| split(name)));
    let numbers = BTreeSet::from_iter(robots.iter().map(|(_, number)| *number).filter(|it| !it.is_empty()));
    let are_numbers_distinct = numbers.len() == robots.iter().filter(|(_, it)| !it.is_empty()).count();
    let stems = Vec::from_iter(BTreeSet::from_iter(robots.iter().map(|(stem, _)| *stem)));
    let letters = abbreviations(&stems);
    let (mut tags, mut taken) = (Vec::new(), BTreeSet::new());
    for name in names {
        let (stem, number) = split(name);
        let shares_initial =
            || stems.iter().any(|it| *it != stem && it.chars().next() == stem.chars().next());
        let tag = match letters.get(stem).filter(|_| !is_channel(name)) {
            None => String::new(),
            Some(_) if !number.is_empty() && are_numbers_distinct => number.to_owned(),
            Some(letters) if number.is_empty() || shares_initial() => format!("{letters}{number}"),
            Some(letters) => letters.chars().take(1).chain(number.chars()).collect(),
        };
        tags.push(if tag.is_empty() || taken.insert(tag.clone()) { tag } else { name.clone() });
    }
    tags
}

/// A name's stem, and the number that ends it.
fn split(name: &str) -> (&str, &str) {
    name.split_at(name.trim_end_matches(|c: char| c.is_ascii_digit()).len())
}

/// Each stem's initial, followed by a letter from where it first differs from all other stems.
fn abbreviations<'a>(stems: &[&'a str]) -> BTreeMap<&'a str, String> {
    let (mut all, mut taken) = (BTreeMap::new(), BTreeSet::new());
    // A stem that is the beginning of another has no letter of its own, so it chooses last.
    for &stem in stems.iter().rev() {
        let shared = |other: &&str| stem.chars().zip(other.chars()).take_while(|(a, b)| a == b).count();
        let differs_at = stems.iter().filter(|other| **other != stem).map(shared).max().unwrap_or(0);
        let initial = String::from_iter(stem.chars().take(1));
        let letters = stem.chars().skip(differs_at.max(1)).chain(stem.chars().skip(1));
        let mut pairs = letters.filter(|it| it.is_alphanumeric()).map(|letter| format!("{initial}{letter}"));
        all.insert(stem, pairs.find(|pair| taken.insert(pair.clone())).unwrap_or_else(|| stem.to_owned()));
    }
    all
}

#[test]
fn no_two_robots_have_the_same_tag() {
    let of = |names: &str| tags(&Vec::from_iter(names.split(' ').map(String::from))).join(" ");
    assert_eq!(of("robot1 robot17 tug24 spot"), "1 17 24 sp");
    assert_eq!(of("drone1 drone2 medic1 digger1"), "dr1 dr2 m1 di1");
    assert_eq!(of("spot sparrow husky"), "so sa hu");
    assert_eq!(of("arm_left arm_right a"), "al ar a");
    assert_eq!(of("cart-a1 cart-b1 cart1"), "ca1 cb1 cr1");
}
