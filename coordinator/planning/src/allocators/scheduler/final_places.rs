//! Final places that are out of reach. Each is given up by itself: another allocator would try it all the same, and its
//! invalid step would cost the whole schedule.

use crate::operations::{Analysis, Catalogue, Frame, cannot_finish};
use crate::plan::left_out::LeftOut;
use crate::plan::request::{Request, Scope};
use crate::plan::task::DecomposedTask;

/// After a search without a schedule: gives up the final places that robots cannot reach with their recharges. Says whether
/// there was one.
pub(super) fn give_up_final_places(
    catalogue: &mut Catalogue<'_>,
    frame: &mut Frame,
    request: &Request,
) -> bool {
    let before = frame.homeward.len();
    if request.scope == Scope::BestEffort && frame.ends.iter().any(Option::is_some) {
        for robot in cannot_finish(catalogue, frame) {
            frame.homeward.extend(frame.ends[robot].take().map(|place| (robot, place)));
        }
    }
    frame.homeward.len() > before
}

/// The lots among `ending` whose final places are given up, each with its reason.
pub(super) fn missed_final_places(
    task: &DecomposedTask<'_>,
    analysis: &Analysis<'_>,
    ending: &[usize],
    frame: &Frame,
) -> Vec<(usize, LeftOut)> {
    let mut missed = Vec::new();
    for &lot in ending.iter().filter(|_| !frame.homeward.is_empty()) {
        if analysis.ends(&task.lots[lot]).any(|end| frame.homeward.contains(&end))
            && let Some(cause) = task.missed_final_place(&task.lots[lot])
        {
            missed.push((lot, LeftOut::new(cause, false)));
        }
    }
    missed
}
