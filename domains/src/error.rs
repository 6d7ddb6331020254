//! The errors for a scene, robot, object or rule of the built-in household that a user has named wrongly. The
//! messages suggest a remedy where there is one.

use thiserror::Error;

/// A name or a value that the household does not know.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum HouseError {
    /// No such floor plan.
    #[error(
        "unknown scene `{name}`{hint}; the available scenes are \
        FloorPlan1-30, 201-230, 301-330 and 401-430"
    )]
    UnknownScene {
        /// As given.
        name: String,
        /// `; did you mean …?` or empty.
        hint: String,
    },
    /// No such robot in the catalogue.
    #[error(
        "unknown robot `{name}`{hint}; the catalogue contains robot1 to robot28. To define another robot, \
         list its skills"
    )]
    UnknownRobot {
        /// As given.
        name: String,
        /// `; did you mean …?` or empty.
        hint: String,
    },
    /// No such skill.
    #[error(
        "robot `{robot}`: unknown skill `{skill}`{hint}; the available skills are: {known}. To define a new \
         skill, export the world with `lamma export RUN --to mapddl` and add an action for the skill"
    )]
    UnknownSkill {
        /// The robot.
        robot: String,
        /// As given.
        skill: String,
        /// `; did you mean …?` or empty.
        hint: String,
        /// All skills.
        known: String,
    },
    /// A robot's description is invalid.
    #[error("robot `{robot}`: {what}")]
    BadRobot {
        /// The robot.
        robot: String,
        /// What is wrong.
        what: String,
    },
    /// The team is invalid.
    #[error("the team {0}")]
    BadTeam(String),
    /// No such object type.
    #[error("unknown object type `{name}`{hint}")]
    UnknownType {
        /// As given.
        name: String,
        /// `; did you mean …?` or empty.
        hint: String,
    },
    /// An object of the task is invalid.
    #[error("objects: {0}")]
    BadObject(String),
    /// A rule of the task is invalid.
    #[error("rules: {0}")]
    BadRule(String),
}
