//! Turns a site file into a world. It serves `lamma new --site`, `--world` and studies, and is not a stable interface.
//!
//! `read` parses TOML, JSON and CSV into one tree whose values know their lines. `check` builds a `Site` from the
//! tree, and refuses a site whose jobs cannot be done. `write` produces the PDDL. `service` gives a standing team a
//! world for any job, and turns later rows into facts of it. `docs/sites.md` describes the format.

mod check;
mod draft;
mod error;
mod folder;
mod generate;
mod moves;
mod names;
mod read;
mod service;
mod site;
#[cfg(test)]
mod tests;
mod write;

pub use draft::{SiteNumber, left_out_rules, numbers, with_left_out};
pub use generate::{Generated, SiteExample, csv_files, generate, generate_below};
pub use service::{Accepted, Ended, KEPT_SITE_FILE, MOST_ROWS, Rows, Service, Team, for_service};
