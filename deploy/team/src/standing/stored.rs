//! What the team folders of earlier releases have.

use std::fs;
use std::path::Path;

use lamma_pddl::Name;
use lamma_pddl::stored::is_monitor_fact;

/// Whether a robot's domain is there, and has no constraints compiled into it as release adcfa98 wrote them.
pub(super) fn is_usable(domain: &Path) -> bool {
    let is_compiled =
        |text: String| text.split([' ', '(', ')', '\n']).any(|word| is_monitor_fact(&Name::new(word)));
    fs::read_to_string(domain).is_ok_and(|text| !is_compiled(text))
}
