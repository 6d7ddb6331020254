//! Durations that vary at random.

use lamma_protocol::AgentId;
use lamma_protocol::message::Act;

/// Draws the factors on the steps' durations. A restarted process must draw the same ones.
pub trait Noise: Send + Sync {
    /// Names the job or the lane of a step, whichever robots take it.
    fn task(&self, act: &Act) -> String;

    /// The factor for a step of these robots, after so many earlier steps with the same task.
    fn factor(&self, act: &Act, robots: &[AgentId], repetition: u32) -> f64;
}
