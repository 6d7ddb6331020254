//! What a robot has to do on the spot before a move, such as turning to face it or changing gear.

use std::sync::Arc;

/// A robot's heading or other state that moves depend on. Each place has its own numbers for those that are possible there.
pub type Pose = u8;
/// The pose of a robot that needs none, or whose pose is not known. Every move is then open to it at once.
pub const ANY_POSE: Pose = Pose::MAX;

/// The steps on the spot between a pose and a move, in sum. There may be none.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Turn<T> {
    /// How long they take.
    pub duration: T,
    /// What they add to a metric.
    pub cost: f64,
    /// What they use of the battery.
    pub energy: f64,
    /// The pose at the move's target.
    pub arrival: Pose,
}

/// By the pose at a move's origin: the turn before it, if it can be made from there. Empty if the move needs no pose.
pub type Turns<T> = Arc<[Option<Turn<T>>]>;

/// The turn between a pose and a move, if the move can be made from it.
pub fn turn_from<T: Copy + Default>(turns: &[Option<Turn<T>>], pose: Pose) -> Option<Turn<T>> {
    turns.get(usize::from(pose)).copied().unwrap_or_else(|| {
        let arrival = turns.iter().flatten().next().map_or(ANY_POSE, |turn| turn.arrival);
        Some(Turn { arrival, ..Turn::default() })
    })
}

#[test]
fn an_unknown_pose_rules_no_move_out_and_is_known_after_one() {
    let turns = [None, Some(Turn { duration: 2, arrival: 3, ..Turn::default() })];
    assert_eq!([0, 1].map(|pose| turn_from(&turns, pose)), turns);
    assert_eq!(turn_from(&turns, ANY_POSE), Some(Turn { arrival: 3, ..Turn::default() }));
    assert_eq!(turn_from::<u8>(&[], 0).map(|turn| turn.arrival), Some(ANY_POSE));
}
