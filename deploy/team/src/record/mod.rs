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
pub use modules::entry::{Module, ModuleCall, shortened};
pub use modules::folder::module_calls;
pub use modules::language::Cause;
pub(crate) use modules::planning::PlanningLog;
pub use pen::Pen;
pub(crate) use pen::line_text;
pub(crate) use pen::put_aside;
pub use reader::FILE;
pub use reader::LogReader;
pub(crate) use reader::rotated_file;
