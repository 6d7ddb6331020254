//! Distances between points that are given as `[latitude, longitude]` in degrees, on a sphere.

/// The Earth's mean radius in metres.
const RADIUS: f64 = 6_371_008.8;

/// The length of the great circle, by the haversine formula.
pub(super) fn distance(a: [f64; 2], b: [f64; 2]) -> f64 {
    let ([lat1, lon1], [lat2, lon2]) = (a.map(f64::to_radians), b.map(f64::to_radians));
    let haversine = |angle: f64| (angle / 2.0).sin().powi(2);
    let chord = haversine(lat2 - lat1) + lat1.cos() * lat2.cos() * haversine(lon2 - lon1);
    2.0 * RADIUS * chord.sqrt().min(1.0).asin()
}

/// Metres east and north of the origin, in the azimuthal equidistant projection.
pub(super) fn projected(origin: [f64; 2], point: [f64; 2]) -> [f64; 2] {
    let ([lat1, lon1], [lat2, lon2]) = (origin.map(f64::to_radians), point.map(f64::to_radians));
    let east = (lon2 - lon1).sin() * lat2.cos();
    let north = lat1.cos() * lat2.sin() - lat1.sin() * lat2.cos() * (lon2 - lon1).cos();
    let (sin, cos) = east.atan2(north).sin_cos();
    [sin, cos].map(|share| share * distance(origin, point))
}
