//! Processor time of this process and of the children it has waited for.

/// Seconds so far. Always `Some`: the `Option` remains for compatibility.
pub fn used() -> Option<f64> {
    Some(lamma_bus::process::cpu_time().as_secs_f64())
}
