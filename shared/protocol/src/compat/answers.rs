//! Converts between an [`Answer`] and the released [`PlanResult`], which released messages and a robot's jobs use.
//!
//! A released plan has each slot as an annotation among its step's arguments, and one more step if it was cut short.

use crate::answer::{Answer, OUT_OF_TIME, PackageReport};
use crate::message::{self, Act, PlanResult};

/// The action of the step that marks a plan as cut short.
const CUT_SHORT: &str = "lamma-cut-short";

#[doc(hidden)]
impl From<Answer> for PlanResult {
    fn from(Answer { result, slots, is_cut_short }: Answer) -> Self {
        let PlanResult::Found(mut acts) = result else { return result };
        for (act, slot) in acts.iter_mut().zip(&slots) {
            act.annotate("slot", slot);
        }
        if is_cut_short {
            acts.push(Act::new(CUT_SHORT, [""; 0]));
        }
        PlanResult::Found(acts)
    }
}

impl Answer {
    /// What a released result means.
    pub fn from_released(result: PlanResult) -> Answer {
        let PlanResult::Found(mut acts) = result else {
            let is_cut_short = matches!(&result, PlanResult::GaveUp(why) if why.ends_with(OUT_OF_TIME));
            return Answer { is_cut_short, ..Answer::new(result) };
        };
        let is_cut_short = acts.pop_if(|act| act.action == CUT_SHORT).is_some();
        let slots = acts.iter().map(Act::slot).collect::<Option<Vec<_>>>().unwrap_or_default();
        if !slots.is_empty() {
            acts = acts.iter().map(Act::plain).collect();
        }
        Answer { result: PlanResult::Found(acts), slots, is_cut_short }
    }
}

#[doc(hidden)]
impl From<PackageReport> for message::PackageReport {
    fn from(PackageReport { id, answer, elapsed_us }: PackageReport) -> Self {
        Self { id, result: answer.into(), elapsed_us }
    }
}

#[doc(hidden)]
impl From<message::PackageReport> for PackageReport {
    fn from(message::PackageReport { id, result, elapsed_us }: message::PackageReport) -> Self {
        Self { id, answer: Answer::from_released(result), elapsed_us }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_survives_its_released_form_and_only_a_search_is_cut_short() {
        for (result, is_search) in [
            (PlanResult::Found(vec![Act::new("light", ["ada"])]), true),
            (PlanResult::Found(Vec::new()), true),
            (PlanResult::GaveUp("no steps were found".into()), true),
            (PlanResult::Infeasible("no lamp".into()), false),
            (PlanResult::Malformed("no PDDL".into()), false),
        ] {
            let (whole, cut_short) = (Answer::new(result.clone()), Answer::new(result).cut_short());
            assert_eq!(cut_short.is_cut_short, is_search);
            for answer in [whole, cut_short] {
                assert_eq!(Answer::from_released(answer.clone().into()), answer);
            }
        }
    }
}
