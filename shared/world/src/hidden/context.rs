//! The parts of a world against which its hidden state is read.

use lamma_pddl::multi_agent::TeamTask;
use lamma_pddl::{TaskConstraints, Timing};

use crate::actors::Skill;
use crate::settings::Settings;

pub(crate) struct Context<'a> {
    pub task: &'a TeamTask,
    pub timing: &'a Timing,
    pub constraints: &'a TaskConstraints,
    pub settings: &'a Settings,
    pub skills: &'a [Skill],
}
