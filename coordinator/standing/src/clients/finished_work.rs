//! An instruction whose work was finished earlier. Its goal holds, yet the user may want the work done anew, as the
//! option `again` would have it. Neither is guessed: the user is asked.

use lamma_lm::{MOST_READINGS, Note};
use lamma_machine::language::turn::{Directive, Verdict};
use lamma_machine::machine::service::ServiceView;
use lamma_planner::WorldState;

use crate::lifecycle::goals::supporting_facts;
use crate::lifecycle::renewal::is_renewable;
use crate::missions::Mission;

/// The most facts that a question or a remark lists.
const MOST_LISTED: usize = 8;

/// How much of a reading's work was done before it.
#[derive(Default)]
struct Earlier {
    /// The facts that record that work.
    records: Vec<String>,
    /// Other work that leaves a record is still to be done.
    has_new_work: bool,
    has_open_goals: bool,
}

impl Earlier {
    fn of(core: &ServiceView, state: &WorldState, directive: &Directive) -> Earlier {
        let mut earlier = Earlier::default();
        let task = directive.mission.iter().filter(|task| !task.extent.again && task.extent.times.is_none());
        for subgoal in task.flat_map(|task| &task.subgoals) {
            let Ok(goal) = core.interpreter().ground_condition(&subgoal.goal) else { continue };
            if core.reaches(state, &subgoal.goal) {
                let facts = supporting_facts(core, state, &goal).into_iter();
                earlier.records.extend(facts.filter(|it| is_renewable(core, it)).map(ToString::to_string));
            } else {
                earlier.has_open_goals = true;
                earlier.has_new_work |=
                    goal.literals().iter().any(|it| it.holds && is_renewable(core, &it.atom));
            }
        }
        earlier
    }

    fn is_finished(&self) -> bool {
        !self.records.is_empty() && !self.has_new_work
    }

    fn listed(&self) -> String {
        let more = if self.records.len() > MOST_LISTED { ", …" } else { "" };
        format!("{}{more}", self.records[..self.records.len().min(MOST_LISTED)].join(", "))
    }

    /// What may be meant: all of it anew and, if anything else is left to do, only that.
    fn readings(&self, directive: Directive) -> Vec<Directive> {
        if !self.is_finished() {
            return vec![directive];
        }
        let mut anew = directive.clone();
        anew.mission.iter_mut().for_each(|task| task.extent.again = true);
        anew.read_back.push_str(" Do all of it anew.");
        let stays = directive.mission.as_ref().is_some_and(|task| task.extent.stay.is_some());
        let has_rest =
            self.has_open_goals || stays || directive.rule.is_some() || directive.cancels.is_some();
        if has_rest { vec![anew, directive] } else { vec![anew] }
    }
}

/// Makes a question of a reading whose work is finished, and offers each such reading as one that is done anew.
pub(super) fn with_finished_work(core: &ServiceView, mission: &Mission, verdict: Verdict) -> Verdict {
    let own = &mission.status.submission;
    // A series asks for its repetitions itself.
    let repeats = own.again || own.every_ms.is_some() || own.times > Some(1) || mission.series.is_some();
    if repeats {
        return verdict;
    }
    let Some(state) = core.world_state() else { return verdict };
    match verdict {
        Verdict::Act(mut directive) => {
            let earlier = Earlier::of(core, &state, &directive);
            if earlier.is_finished() {
                let question = format!(
                    "This work was finished earlier: {}. Should it be done again? To repeat work without this \
                     question, pass --again (`again: true` in a request).",
                    earlier.listed()
                );
                return Verdict::Ask(question, earlier.readings(*directive));
            }
            if let Some(task) = directive.mission.as_mut().filter(|_| !earlier.records.is_empty()) {
                let text = format!("what was finished earlier is not done again: {}", earlier.listed());
                task.assumptions.push(Note::remark(text));
            }
            Verdict::Act(directive)
        }
        Verdict::Ask(question, offered) => {
            let mut readings = Vec::new();
            for directive in offered {
                readings.extend(Earlier::of(core, &state, &directive).readings(directive));
            }
            readings.truncate(MOST_READINGS);
            Verdict::Ask(question, readings)
        }
        Verdict::Fail(..) => verdict,
    }
}
