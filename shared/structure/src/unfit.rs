//! Why an action is no part of a world's structure.

use lamma_pddl::Name;
use lamma_pddl::multi_agent::own_name;
use thiserror::Error;

/// An action's name in its own file. The team's domain renames actions that two files define differently.
pub fn written(action: &Name) -> &str {
    own_name(action.as_str(), "")
}

/// An action that fits none of the recognised patterns. Plans may still use it, but the scheduler may not.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum Unfit {
    /// Its steps change a whole set of facts, so they belong to no single job. Name the objects as parameters instead.
    #[error("`{}` has a `forall` effect", written(.action))]
    QuantifiedEffect { action: Name },
    /// What the move does depends on the state. Write one move for each case instead.
    #[error("`{}` moves a robot and also has a conditional effect", written(.action))]
    ConditionalMove { action: Name },
    /// The move changes a fact that is neither room, nor a vehicle, nor a lasting mark of the visit.
    #[error("`{}` moves a robot and also changes `{predicate}`", written(.action))]
    MoveWithSideEffect { action: Name, predicate: Name },
    /// The robot has a tool or a mode that is no posture, so what a job takes depends on the job before it.
    #[error("`{}` changes `{predicate}`, a robot state that carries over from one job to the next", written(.action))]
    SecondState { action: Name, predicate: Name },
    /// The map would not fit into memory. Restrict the move to neighbouring places.
    #[error("`{}` has more than {most} ground actions per robot", written(.action))]
    TooManyMoves { action: Name, most: usize },
}

impl Unfit {
    /// The action.
    pub fn action(&self) -> &Name {
        match self {
            Unfit::QuantifiedEffect { action }
            | Unfit::ConditionalMove { action }
            | Unfit::MoveWithSideEffect { action, .. }
            | Unfit::SecondState { action, .. }
            | Unfit::TooManyMoves { action, .. } => action,
        }
    }
}
