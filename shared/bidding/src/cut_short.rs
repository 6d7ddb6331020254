//! How an answer to a call says that the time limit has ended its search. The released [`PlanResult`] has no field for it.

use lamma_protocol::message::{Act, PlanResult};

/// The action name of the pseudo-step that is appended to a plan as the mark.
const LAST_STEP: &str = "lamma-cut-short";
/// The text that is appended to a reason for giving up as the mark.
const END_OF_REASON: &str = " (the time limit ended the search)";

/// The answer of a search that the time limit has ended. A proof and an error stay as they are.
pub fn mark_cut_short(mut answer: PlanResult) -> PlanResult {
    match &mut answer {
        PlanResult::Found(acts) => acts.push(Act::new(LAST_STEP, [""; 0])),
        PlanResult::GaveUp(why) => why.push_str(END_OF_REASON),
        PlanResult::Infeasible(_) | PlanResult::Malformed(_) => {}
    }
    answer
}

/// Whether an answer is marked by [`mark_cut_short`]. A plan loses the mark, and a reason keeps it for the user.
pub fn take_cut_short(answer: &mut PlanResult) -> bool {
    match answer {
        PlanResult::Found(acts) => acts.pop_if(|act| act.action == LAST_STEP).is_some(),
        PlanResult::GaveUp(why) => why.ends_with(END_OF_REASON),
        PlanResult::Infeasible(_) | PlanResult::Malformed(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_plan_is_the_same_once_its_mark_is_taken() {
        let plan = PlanResult::Found(vec![Act::new("light", ["ada"])]);
        let mut marked = mark_cut_short(plan.clone());
        assert!(take_cut_short(&mut marked));
        assert!(!take_cut_short(&mut marked));
        assert_eq!(marked, plan);
    }

    #[test]
    fn giving_up_is_marked_only_if_the_time_was_the_cause() {
        let mut plain = PlanResult::GaveUp("no steps were found".into());
        assert!(!take_cut_short(&mut plain));
        assert!(take_cut_short(&mut mark_cut_short(plain)));
    }
}
