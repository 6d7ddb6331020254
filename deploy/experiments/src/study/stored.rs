//! What the studies of earlier releases lack, and how each gap is read.
//!
//! | Up to | Missing | Read as |
//! |---|---|---|
//! | 0.1.6 | the provenance, deviations and further measures of a run; the lock file; the hash of the inputs | [`FIRST_VERSION`]; `cut_short` alone; none |
//! | 0.1.7 | `steps_continue`; the variants of a case | false; all runs have met the case's own faults |
//! | 0.1.8 | `sequences_step_faults`; the size of the map | false; unknown |
//! | 0.1.9 | the measures of jobs | none, and they do not give the answer unasked |
//! | 0.1.9 | `same_map` in a study of several team sizes | false |
//! | 0.2.0 | `draws_by_task` in the history; the chat model of a run | false; unknown |

use crate::fault::verdict::Verdict;

/// The only release whose runs have no provenance.
pub const FIRST_VERSION: &str = "0.1.6";

/// The scripts of stored studies may print these names. Such a script keeps its column, as a factor does.
pub const FREE_FOR_SCRIPTS: [&str; 4] = ["jobs_done", "job_share", "reward", "reward_share"];

/// Up to release 0.1.9, a run with a fault on the wall clock could be `unharmed` by its makespan.
pub(super) fn verdict(logged: Verdict, is_priced: bool) -> Verdict {
    if logged == Verdict::Unharmed && !is_priced { Verdict::Recovered } else { logged }
}
