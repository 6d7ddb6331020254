//! The curves that paths are drawn as. Their control points are pixels of the model editor, with y pointing down.

use super::properties::property;
use crate::error::Result;
use crate::formats::xml::Element;
use crate::geometry::{Nurbs, Point};

/// Millimetres for a pixel, where the model does not say.
const DEFAULT_SCALE: f64 = 50.0;

pub(super) struct Drawing {
    /// Metres for a pixel, on each axis.
    scale: [f64; 2],
}

impl Drawing {
    pub fn of(model: Element<'_>) -> Result<Drawing> {
        let layout = model.children("visualLayout").next().unwrap_or(model);
        let x = layout.optional_number("scaleX")?.unwrap_or(DEFAULT_SCALE);
        let y = layout.optional_number("scaleY")?.unwrap_or(DEFAULT_SCALE);
        Ok(Drawing { scale: [x / 1e3, -y / 1e3] })
    }

    /// The points along a path between its ends; none if it is straight.
    pub(crate) fn curve(&self, path: Element<'_>, [start, end]: [Point; 2]) -> Result<Vec<Point>> {
        let Some(layout) = path.children("pathLayout").next() else { return Ok(Vec::new()) };
        let mut controls = Vec::new();
        for control in layout.children("controlPoint") {
            controls.push([control.number("x")? * self.scale[0], control.number("y")? * self.scale[1]]);
        }
        let kind = layout.attribute("connectionType").unwrap_or_default().to_ascii_uppercase();
        Ok(match (kind.as_str(), &controls[..]) {
            ("POLYPATH", _) => controls,
            ("BEZIER", &[a]) => bezier(&[start, a, end]),
            ("BEZIER", &[a, b]) => bezier(&[start, a, b, end]),
            ("BEZIER_3", &[a, b, middle, c, d]) => {
                [bezier(&[start, a, b, middle]), bezier(&[middle, c, d, end])].concat()
            }
            _ => Vec::new(),
        })
    }
}

/// The paths with a curve in a model before version 0.0.4, which has it in the drawing and not in the path.
pub(super) fn paths_with_old_curves(model: Element<'_>) -> impl Iterator<Item = &str> {
    let elements = model.children("visualLayout").flat_map(|layout| layout.children("modelLayoutElement"));
    let curved = elements.filter(|element| property(*element, "CONTROL_POINTS").is_some());
    curved.filter_map(|element| element.attribute("visualizedObjectName"))
}

fn bezier(controls: &[Point]) -> Vec<Point> {
    let weighted = controls.iter().map(|&point| (point, 1.0)).collect();
    Nurbs::clamped(controls.len() - 1, weighted).line().unwrap_or_default()
}
