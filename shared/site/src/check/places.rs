//! Reads the places, with coordinates in metres or in degrees.

use super::row::Row;
use super::table::Table;
use crate::error::Result;
use crate::site::{Place, Position, Site};

pub(super) fn read(table: &Table, has_distances: bool) -> Result<Vec<Place>> {
    let mut places = Vec::new();
    let mut in_degrees = None;
    for (label, row) in table.iter() {
        let position = position(row)?;
        if position.is_none() && !has_distances {
            return Err(
                row.error("give `x` and `y` in metres, or `lat` and `lon`, or give the site `distances`")
            );
        }
        let is_in_degrees = position.map(|it| matches!(it, Position::Degrees { .. }));
        if is_in_degrees.is_some_and(|own| *in_degrees.get_or_insert(own) != own) {
            return Err(
                row.error("some places have `x` and `y`, and others `lat` and `lon`: use the same for all")
            );
        }
        places.push(Place { label: label.clone(), position });
    }
    let metres = places.iter().filter_map(|place| match place.position? {
        Position::Metres(point) => Some(point),
        Position::Degrees { .. } => None,
    });
    if are_degrees(&Vec::from_iter(metres)) {
        return Err(places[0].label.at.error(
            "the coordinates seem to be degrees, but `x` and `y` are metres: call them `lat` and `lon`, as in shed = { lat \
             = 52.09, lon = 5.12 }. If they are metres, move the origin to one of the places",
        ));
    }
    Ok(places)
}

/// Checks that a place without coordinates needs none.
pub(super) fn check_coordinates(site: &Site) -> Result<()> {
    let lacks = |place: &usize| site.places[*place].position.is_none();
    let refuse = |place: usize, why: &str| {
        let label = &site.places[place].label;
        Err(label.at.error(format!("place `{}` has no coordinates, {why}", label.text)))
    };
    for &(a, b) in site.lanes.iter().filter(|&&(a, b)| !site.has_distance(a, b)) {
        if let Some(place) = [a, b].into_iter().find(lacks) {
            return refuse(place, "so one of its `lanes` has no length: add that lane to `distances`");
        }
    }
    let flies_straight =
        site.team().any(|(_, kind)| kind.flies) && site.places.iter().any(|place| place.position.is_some());
    match (0..site.places.len()).find(lacks).filter(|_| flies_straight) {
        Some(place) => {
            refuse(place, "but robots fly in straight lines: give coordinates to all places, or to none")
        }
        None => Ok(()),
    }
}

fn position(row: &Row) -> Result<Option<Position>> {
    match [row.signed("x")?, row.signed("y")?, row.signed("lat")?, row.signed("lon")?] {
        [None, None, None, None] => Ok(None),
        [Some(x), Some(y), None, None] => Ok(Some(Position::Metres([x, y]))),
        [None, None, Some(lat), Some(lon)] if lat.abs() <= 90.0 && lon.abs() <= 180.0 => {
            Ok(Some(Position::Degrees { lat, lon }))
        }
        [None, None, Some(_), Some(_)] => {
            Err(row
                .error("`lat` must be between -90 and 90, and `lon` between -180 and 180: are they swapped?"))
        }
        _ => Err(row.error("give both `x` and `y` in metres, or else both `lat` and `lon`")),
    }
}

/// Whether the points lie close together, far from the origin, within the range of degrees, and have their many decimals.
fn are_degrees(points: &[[f64; 2]]) -> bool {
    let [(width, x), (height, y)] = [0, 1].map(|axis| {
        let values = || points.iter().map(|point| point[axis]);
        let (least, most) = (values().fold(f64::MAX, f64::min), values().fold(f64::MIN, f64::max));
        (most - least, least.abs().max(most.abs()))
    });
    let (size, offset) = (width.hypot(height), x.hypot(y));
    let most_have = |decimals: std::ops::RangeInclusive<usize>| {
        let count = |value: &f64| value.to_string().split_once('.').map_or(0, |(_, fraction)| fraction.len());
        points.iter().flatten().filter(|value| decimals.contains(&count(value))).count() > points.len()
    };
    let is_in_range = x.max(y) <= 180.0 && x.min(y) <= 90.0;
    let is_town = size < 1.0 && offset > 5.0 && most_have(2..=usize::MAX);
    let is_country = size < offset / 5.0 && size < 15.0 && most_have(4..=8);
    is_in_range && size > 0.0 && (is_town || is_country)
}

#[cfg(test)]
mod tests {
    use super::are_degrees;

    #[test]
    fn degrees_are_told_from_small_sites_in_metres() {
        assert!(are_degrees(&[[52.09, 5.12], [52.1, 5.21]]));
        assert!(are_degrees(&[[13.4050, 52.5201], [11.5821, 48.1351], [9.9937, 53.5511]]));
        assert!(!are_degrees(&[[0.25, 0.75], [0.81, 0.13]]));
        assert!(!are_degrees(&[[100.0, 50.0], [100.5, 50.0]]));
        assert!(!are_degrees(&[[12.345, 40.221], [14.102, 41.937]]));
        assert!(!are_degrees(&[[52.09, 5.12]]) && !are_degrees(&[]));
    }
}
