//! Numbers as the page's data has them.

use lamma_team::account::Spans;
use serde::{Serialize, Serializer};

/// A time or a coordinate, written with three decimals at most.
#[derive(Clone, Copy)]
pub(super) struct Short(pub f64);

impl Serialize for Short {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let rounded = (self.0 * 1e3).round() / 1e3;
        if rounded.fract() == 0.0 {
            serializer.serialize_i64(rounded as i64)
        } else {
            serializer.serialize_f64(rounded)
        }
    }
}

pub(super) fn spans(spans: &Spans) -> Vec<(Short, Option<Short>)> {
    spans.0.iter().map(|span| (Short(span.from), span.to.map(Short))).collect()
}
