//! The site's equipment, which carries out the actions that have no robot.
//!
//! A member of the roster takes one step at a time, and gates (precedence constraints) count its steps. Equipment takes
//! many steps at once, so it has several members, its *channels*. A channel is no object of the world and makes no
//! bids. An action without a robot still has a robot as its first argument: the robot that it was planned for, which
//! takes no part in it.

use crate::timing::Slot;
use crate::waits::Waits;

/// The name of the equipment's process, of its log, and of the `robot` in its executor's messages.
pub const EQUIPMENT: &str = "equipment";

/// The name of a channel in the roster. They count from 1.
pub fn channel_name(number: usize) -> String {
    format!("{EQUIPMENT}.{number}")
}

/// Whether a member of the roster is a channel.
pub fn is_channel(name: &str) -> bool {
    let number = name.strip_prefix(EQUIPMENT).and_then(|rest| rest.strip_prefix('.'));
    number.is_some_and(|number| number.parse::<u16>().is_ok())
}

/// Whether the plan may need other steps to end before the step with this slot and these waits ends. A plan with fixed
/// times does not record that, so all its steps count.
pub fn encloses_steps(slot: Option<Slot>, waits: &Waits) -> bool {
    slot.is_some_and(|slot| !slot.flexible) || !waits.end.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_usual_name_is_that_of_a_channel() {
        assert!(is_channel(&channel_name(12)));
        assert!(!["equipment", "equipment1", "equipment-1", "equipment.", ""].into_iter().any(is_channel));
    }
}
