//! Points, segments and curves in the plane, in metres.

/// With y pointing up.
pub(crate) type Point = [f64; 2];

/// How many straight pieces stand for one span of a curve.
const PIECES_PER_SPAN: usize = 12;
/// Bounds the work for one point of a curve.
const MAX_DEGREE: usize = 16;

pub(crate) fn distance(a: Point, b: Point) -> f64 {
    (b[0] - a[0]).hypot(b[1] - a[1])
}

pub(crate) fn length(line: &[Point]) -> f64 {
    line.windows(2).map(|pair| distance(pair[0], pair[1])).sum()
}

/// A straight line on one level. Its ends may be the same point.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Segment {
    pub level: usize,
    pub from: Point,
    pub to: Point,
}

impl Segment {
    pub(crate) fn length(&self) -> f64 {
        distance(self.from, self.to)
    }

    /// The point at a share of its length.
    pub fn at(&self, share: f64) -> Point {
        [0, 1].map(|axis| self.from[axis] + share * (self.to[axis] - self.from[axis]))
    }

    /// The least distance between two segments; infinite on different levels.
    pub(crate) fn distance(&self, other: &Segment) -> f64 {
        if self.level != other.level {
            return f64::INFINITY;
        }
        if self.separates(other) && other.separates(self) {
            return 0.0;
        }
        let from_ends = |a: &Segment, b: &Segment| a.distance_to(b.from).min(a.distance_to(b.to));
        from_ends(self, other).min(from_ends(other, self))
    }

    fn distance_to(&self, point: Point) -> f64 {
        let [x, y] = self.direction();
        let squared = x * x + y * y;
        let along = (point[0] - self.from[0]) * x + (point[1] - self.from[1]) * y;
        let share = if squared > 0.0 { (along / squared).clamp(0.0, 1.0) } else { 0.0 };
        distance(self.at(share), point)
    }

    /// Whether the other's ends lie on different sides of this one's line, by more than rounding explains.
    fn separates(&self, other: &Segment) -> bool {
        let [x, y] = self.direction();
        let side = |point: Point| x * (point[1] - self.from[1]) - y * (point[0] - self.from[0]);
        let (first, second) = (side(other.from), side(other.to));
        first.min(second) < -1e-9 && first.max(second) > 1e-9
    }

    fn direction(&self) -> [f64; 2] {
        [self.to[0] - self.from[0], self.to[1] - self.from[1]]
    }
}

/// A non-uniform rational B-spline.
pub(crate) struct Nurbs {
    pub degree: usize,
    pub knots: Vec<f64>,
    /// Each with its weight.
    pub controls: Vec<(Point, f64)>,
}

impl Nurbs {
    /// The curve from the first control point to the last, with evenly spaced knots. With one control point more than
    /// its degree it is a Bézier curve.
    pub(crate) fn clamped(degree: usize, controls: Vec<(Point, f64)>) -> Nurbs {
        let degree = degree.min(MAX_DEGREE + 1);
        let spans = controls.len().saturating_sub(degree);
        let knots = (0..=controls.len() + degree).map(|at| at.saturating_sub(degree).min(spans) as f64);
        Nurbs { degree, knots: knots.collect(), controls }
    }

    /// Points along it; `None` if its degree, knots and weights do not make a curve.
    pub fn line(&self) -> Option<Vec<Point>> {
        let is_valid = (1..=MAX_DEGREE).contains(&self.degree)
            && self.knots.len() == self.controls.len() + self.degree + 1
            && self.knots.is_sorted()
            && self.controls.iter().all(|(_, weight)| *weight >= 0.0);
        if !is_valid {
            return None;
        }
        let pieces = if self.degree == 1 { 1 } else { PIECES_PER_SPAN };
        let mut line = Vec::new();
        for span in (self.degree..self.controls.len()).filter(|&at| self.knots[at] < self.knots[at + 1]) {
            let (start, end) = (self.knots[span], self.knots[span + 1]);
            let first = usize::from(!line.is_empty());
            let steps = (first..=pieces).map(|step| start + (end - start) * step as f64 / pieces as f64);
            line.extend(steps.map(|parameter| self.point(span, parameter)));
        }
        let is_finite = line.iter().flatten().all(|value| value.is_finite());
        (is_finite && !line.is_empty()).then_some(line)
    }

    /// De Boor's algorithm, in homogeneous coordinates.
    fn point(&self, span: usize, parameter: f64) -> Point {
        let first = span - self.degree;
        let controls = self.controls[first..=span].iter();
        let mut points = Vec::from_iter(controls.map(|&([x, y], weight)| [x * weight, y * weight, weight]));
        for round in 1..=self.degree {
            for at in (round..=self.degree).rev() {
                let (low, high) = (self.knots[first + at], self.knots[span + 1 + at - round]);
                let share = (parameter - low) / (high - low);
                points[at] =
                    [0, 1, 2].map(|axis| (1.0 - share) * points[at - 1][axis] + share * points[at][axis]);
            }
        }
        let [x, y, weight] = points[self.degree];
        [x / weight, y / weight]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn segments_cross_pass_or_lie_on_other_levels() {
        let segment = |level, from, to| Segment { level, from, to };
        let base = segment(0, [0.0, 0.0], [4.0, 0.0]);
        assert_eq!(base.distance(&segment(0, [2.0, -5.0], [2.0, 5.0])), 0.0);
        assert_eq!(base.distance(&segment(0, [2.0, 3.0], [2.0, 5.0])), 3.0);
        assert_eq!(base.distance(&segment(0, [6.0, 0.0], [9.0, 0.0])), 2.0);
        assert_eq!(base.distance(&segment(0, [7.0, 4.0], [7.0, 4.0])), 5.0);
        assert_eq!(base.distance(&segment(1, [2.0, -5.0], [2.0, 5.0])), f64::INFINITY);
    }

    #[test]
    fn weights_make_a_quarter_circle() {
        let controls = vec![([5.0, 0.0], 1.0), ([5.0, 5.0], 0.5_f64.sqrt()), ([0.0, 5.0], 1.0)];
        let line = Nurbs::clamped(2, controls.clone()).line().unwrap();
        assert!(line.iter().all(|&point| (distance(point, [0.0, 0.0]) - 5.0).abs() < 1e-9));
        assert!((length(&line) - 7.85).abs() < 0.01);
        assert!(Nurbs::clamped(3, controls).line().is_none());
    }
}
