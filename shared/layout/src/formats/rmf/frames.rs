//! From a level's coordinates to metres in the building's frame, as Open-RMF's own tools compute it.

use std::collections::BTreeMap;

use super::file::{File, coordinates, ends, parameter};
use crate::error::{LayoutError, Result};
use crate::formats::field::{Field, NUMBER, is_in_range};
use crate::geometry::{Point, distance};
use crate::site::Site;

/// The equatorial radius in metres, and the squared eccentricity, of WGS 84.
const EARTH_RADIUS: f64 = 6_378_137.0;
const EARTH_ECCENTRICITY: f64 = 0.006_694_38;

/// An affine map.
#[derive(Clone, Copy)]
pub(super) struct Frame {
    /// The coordinates that become `target`.
    origin: Point,
    target: Point,
    matrix: [[f64; 2]; 2],
}

impl Frame {
    fn scaled(origin: Point, x: f64, y: f64) -> Frame {
        Frame { origin, target: [0.0, 0.0], matrix: [[x, 0.0], [0.0, y]] }
    }

    pub fn apply(&self, point: Point) -> Point {
        let (x, y) = (point[0] - self.origin[0], point[1] - self.origin[1]);
        [0, 1].map(|axis| self.target[axis] + self.matrix[axis][0] * x + self.matrix[axis][1] * y)
    }

    pub(crate) fn position(&self, vertex: &Field<'_>) -> Result<Point> {
        let position = self.apply(coordinates(vertex)?);
        if position.into_iter().all(is_in_range) { Ok(position) } else { Err(vertex.needs(NUMBER)) }
    }
}

/// One for each level; `None` for a level without lanes whose scale is unknown.
pub(super) fn frames(file: &File, site: &mut Site) -> Result<Vec<Option<Frame>>> {
    let levels = file.levels();
    let everywhere = |frame: Frame| Ok(vec![Some(frame); levels.len()]);
    if !file.is_building() {
        return everywhere(Frame::scaled([0.0, 0.0], 1.0, 1.0));
    }
    match file.coordinate_system().text()?.map(|name| name.trim().to_lowercase()).as_deref() {
        None | Some("reference_image") => from_pixels(file, site),
        // Its offset moves only the simulated world, and not the waypoints of the nav graph.
        Some("cartesian_meters") => everywhere(Frame::scaled([0.0, 0.0], 1.0, 1.0)),
        Some("wgs84") => {
            let first = levels.iter().map(|(_, level)| level.get("vertices").at(0)).find(Field::is_present);
            let [longitude, latitude] = first.as_ref().map_or(Ok([0.0, 0.0]), coordinates)?;
            site.remarks.insert(format!(
                "positions are metres east and north of {longitude:.7}, {latitude:.7} (WGS 84); to use the \
                 vehicles' own coordinate frame, import the nav graph"
            ));
            everywhere(tangent_plane(longitude, latitude))
        }
        Some(name) => Err(LayoutError::CoordinateSystem { name: name.to_owned() }),
    }
}

/// By the ellipsoid's radii of curvature at the origin.
fn tangent_plane(longitude: f64, latitude: f64) -> Frame {
    let (sin, cos) = latitude.to_radians().sin_cos();
    let flattening = 1.0 - EARTH_ECCENTRICITY * sin * sin;
    let east = EARTH_RADIUS / flattening.sqrt() * cos;
    let north = EARTH_RADIUS * (1.0 - EARTH_ECCENTRICITY) / flattening.powf(1.5);
    Frame::scaled([longitude, latitude], east.to_radians(), north.to_radians())
}

/// The reference level has the scale of its measurements. The others are laid over it by their fiducials.
fn from_pixels(file: &File, site: &mut Site) -> Result<Vec<Option<Frame>>> {
    let levels = file.levels();
    let reference = &levels[file.reference_level()?];
    let mut anchors = BTreeMap::new();
    if let Some(frame) = measured(&reference.1)? {
        anchors.extend(fiducials(&reference.1)?.into_iter().map(|(name, pixel)| (name, frame.apply(pixel))));
    }
    let mut frames = Vec::new();
    for (name, level) in &levels {
        let pairs =
            fiducials(level)?.into_iter().filter_map(|(name, pixel)| Some((pixel, *anchors.get(&name)?)));
        let aligned = fitted(&Vec::from_iter(pairs)).filter(|_| *name != reference.0);
        let frame = aligned.or(measured(level)?);
        let has_lanes = !level.get("lanes").items()?.is_empty();
        if has_lanes && frame.is_none() {
            return Err(LayoutError::NoScale { level: (*name).to_owned() });
        }
        if has_lanes && aligned.is_none() && *name != reference.0 {
            site.leave_out(
                "the alignment of levels that share fewer than two fiducials with the reference level",
                *name,
            );
        }
        frames.push(frame);
    }
    Ok(frames)
}

/// With the mean scale of a level's measurements, and y turned to point up.
fn measured(level: &Field<'_>) -> Result<Option<Frame>> {
    let vertices = level.get("vertices").items()?;
    let mut scales = Vec::new();
    for measurement in level.get("measurements").items()? {
        let [from, to] = ends(&measurement, &vertices)?;
        let pixels = distance(coordinates(&vertices[from])?, coordinates(&vertices[to])?);
        let metres = parameter(&measurement.at(2), &["distance"]).number()?;
        scales.extend((pixels > 0.0 && metres > 0.0).then_some(metres / pixels));
    }
    let scale = scales.iter().sum::<f64>() / scales.len() as f64;
    Ok((!scales.is_empty()).then_some(Frame::scaled([0.0, 0.0], scale, -scale)))
}

fn fiducials(level: &Field<'_>) -> Result<Vec<(String, Point)>> {
    let mut named = Vec::new();
    for fiducial in level.get("fiducials").items()? {
        let pixel = coordinates(&fiducial)?;
        named.extend(fiducial.at(2).text()?.map(|name| (name, pixel)));
    }
    Ok(named)
}

/// The similarity that takes pixels to metres with the least squared error; `None` without two different pixels.
fn fitted(pairs: &[(Point, Point)]) -> Option<Frame> {
    let count = pairs.len() as f64;
    let origin = [0, 1].map(|axis| pairs.iter().map(|pair| pair.0[axis]).sum::<f64>() / count);
    let target = [0, 1].map(|axis| pairs.iter().map(|pair| pair.1[axis]).sum::<f64>() / count);
    let (mut along, mut across, mut spread) = (0.0, 0.0, 0.0);
    for (pixel, metres) in pairs {
        let (x, y) = (pixel[0] - origin[0], origin[1] - pixel[1]);
        let (u, v) = (metres[0] - target[0], metres[1] - target[1]);
        along += x * u + y * v;
        across += x * v - y * u;
        spread += x * x + y * y;
    }
    let (cos, sin) = (along / spread, across / spread);
    (cos.hypot(sin) > 0.0).then_some(Frame { origin, target, matrix: [[cos, sin], [sin, -cos]] })
}
