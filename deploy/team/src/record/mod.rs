//! The record (event log) of a run: one file that every process of it appends to, a line for each thing that happened.
//!
//! The lines are those of [`lamma_protocol::record`]; `docs/record.md` describes them. A [`Pen`] appends lines, and the
//! [`Chronicle`] writes the launcher's. `LogReader` reads them. Beside the file, `modules/` has what each module of the
//! LaMMA-P paper was given and has answered.

mod chronicle;
mod clock;
pub(crate) mod completion;
mod landmarks;
mod map;
mod model;
mod modules;
mod movement;
mod opening;
mod pen;
mod reader;
mod workplaces;

pub use chronicle::{Chronicle, ProcessRecord};
pub use model::recorded;
pub(crate) use modules::planning::PlanningLog;
pub(crate) use pen::line_text;
pub use pen::{Pen, put_aside};
pub use reader::FILE;
pub(crate) use reader::{LogReader, rotated_file};

/// For lamma's other crates; not a stable interface.
#[doc(hidden)]
pub mod internal {
    pub use super::modules::entry::{Module, ModuleCall, shortened};
    pub use super::modules::folder::module_calls;
    pub use super::reader::LogReader;
}
