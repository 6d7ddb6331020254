//! What all experiments share.
//!
//! The [`runner`] does an experiment's pieces of work, and resumes. Each run is started and measured by [`launch`], and
//! becomes a line of the table of [`runs`], from which means and paired tests are taken. [`inputs`] copies what an
//! experiment reads into its folder, and [`path_words`] finds those files in its options. Stored results are reused only while
//! their [`method`] is the same.

pub mod deviation_counts;
pub mod deviations;
pub mod inputs;
pub mod launch;
pub mod method;
pub mod orphans;
pub mod path_words;
pub mod runner;
pub mod runs;
