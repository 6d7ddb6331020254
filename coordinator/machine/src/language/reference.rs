//! Detects whether an instruction to a standing team may refer to the submission before it, as "do that again" does.
//!
//! Workers read instructions in parallel. If an instruction may refer back while its predecessor is still unread, the
//! result is marked, so that the team does not act on it.

use lamma_lm::world::{Meaning, WorldRequest};
use lamma_lm::{FollowUp, Turn};
use lamma_pddl::ast::Condition;
use lamma_planning::mission::understand::Understood;

use super::turn::Verdict;
use super::turn::{TurnReader, TurnReading, Words};

/// What a worker makes of a [`TurnReading`].
#[derive(Debug)]
pub struct ReadTurn {
    pub meaning: Verdict,
    /// The instruction may depend on the meaning of the previous submission, which was not known yet.
    pub lacks_previous: bool,
}

impl From<Understood> for ReadTurn {
    fn from(understood: Understood) -> Self {
        ReadTurn { meaning: understood.into(), lacks_previous: false }
    }
}

impl TurnReader<'_> {
    /// As [`TurnReader::read`], where the submission before may not have been read yet.
    pub fn read_beside_others(self, said: &TurnReading) -> ReadTurn {
        let is_unknown = said.previous.as_ref().is_some_and(|it| it.is_open && it.mission.is_none());
        let lacks_previous = is_unknown && self.may_refer_back(said);
        ReadTurn { meaning: self.read(said), lacks_previous }
    }

    fn may_refer_back(&self, said: &TurnReading) -> bool {
        let rest = Turn::of(&said.text).rest;
        if needs_last_goals(&said.text) || needs_last_goals(&rest) {
            return true;
        }
        let Words::World(vocabulary) = self.words else { return lamma_lm::may_correct(&said.text, None) };
        let (facts, instruction) = (&said.state.facts, said.text.as_str());
        let request = WorldRequest { vocabulary, facts, instruction, assume: false, deadline: self.deadline };
        // The unread mission may be about any object that this text names.
        let mut step = lamma_lm::step(Condition::TRUE);
        step.robots.extend(vocabulary.objects_named(facts, instruction));
        let mut any_mission = Meaning::default();
        any_mission.steps.push(step);
        // Names alone answer the question that the unread instruction may end in.
        lamma_lm::only_names(&request, &rest).is_some()
            || lamma_lm::may_correct(instruction, Some((&request, &any_mission)))
    }
}

/// "Cancel that" needs only the last mission's id, so it does not wait for a slow model.
fn needs_last_goals(text: &str) -> bool {
    let (instruction, answers) = lamma_lm::split(text);
    let mut follow_ups = answers.into_iter().chain([instruction]).filter_map(FollowUp::of);
    follow_ups.any(|follow_up| follow_up != FollowUp::Cancel)
}
