//! What an instruction was taken to mean, with its read-back or the readings that its question offers.
//!
//! A *reading* is one mission that the instruction may mean, and a *read-back* states a mission in English for the user
//! to check. The readers of instructions return an `Interpreted`, and the coordinator acts on it or asks the user.

use lamma_lm::{Clarification, MOST_READINGS, StandIn};
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::reading::{Choice, Reading};
use lamma_planning::mission::understand::{MissionSpec, Understood};

use super::confirmation::Confirmation;

/// A question as a standing team's operator gets it. If a chat model has failed, that is the cause to mend, and not the
/// words that the built-in model then stumbles over.
pub(crate) fn for_operator(asked: Clarification, stand_in: Option<StandIn>) -> String {
    match stand_in {
        Some(StandIn::Reading(failure)) => format!("{failure}. {}", asked.question),
        Some(StandIn::Restriction) | None => asked.question,
    }
}

/// A mission that may be meant.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Candidate {
    /// Generated from the mission, not from the user's words.
    pub(crate) read_back: String,
    pub(crate) mission: MissionSpec,
    /// The bans that only enforce an instrument, which the read-back names instead.
    pub(crate) implied_bans: Vec<Ban>,
}

impl Candidate {
    /// `unused` is what a chat model says leads to no goal. Nothing can check that, so the user is shown it.
    pub(crate) fn new(mut read_back: String, mission: MissionSpec, unused: &[String]) -> Self {
        if !unused.is_empty() {
            read_back.push_str(&format!(" Not used: {}.", unused.join(", ")));
        }
        Candidate { read_back, mission, implied_bans: Vec::new() }
    }

    pub(crate) fn reading(&self) -> Reading {
        Reading::new(&self.read_back, Some(&self.mission))
    }
}

/// An [`Understood`] and what the dialogue needs beside it.
#[derive(Clone, Debug, PartialEq)]
pub struct Interpreted {
    pub(crate) understood: Understood,
    /// The read-back of the understood mission.
    pub(crate) read_back: Option<String>,
    /// See [`Candidate::implied_bans`].
    pub(crate) implied_bans: Vec<Ban>,
    /// What a question offers, the likeliest first.
    pub(crate) candidates: Vec<Candidate>,
    /// The mission is the reading with this number, which the user has chosen.
    pub(crate) chosen: Option<usize>,
    /// What the built-in model has done in a chat model's place.
    pub(crate) stand_in: Option<StandIn>,
    /// The grammar has read every word of the understood mission.
    pub(crate) is_parsed: bool,
}

impl From<Understood> for Interpreted {
    fn from(understood: Understood) -> Self {
        Interpreted {
            understood,
            read_back: None,
            implied_bans: Vec::new(),
            candidates: Vec::new(),
            chosen: None,
            stand_in: None,
            is_parsed: false,
        }
    }
}

impl Interpreted {
    pub(crate) fn sure(candidate: Candidate) -> Self {
        Interpreted {
            read_back: Some(candidate.read_back),
            implied_bans: candidate.implied_bans,
            ..Understood::Yes(candidate.mission).into()
        }
    }

    pub(crate) fn asking(question: Clarification, mut candidates: Vec<Candidate>) -> Self {
        candidates.truncate(MOST_READINGS);
        Interpreted { candidates, ..Understood::Ask(question).into() }
    }

    /// Without read-back and readings.
    pub fn into_understood(self) -> Understood {
        self.understood
    }

    /// The mission that is understood, or else those that are offered.
    pub(crate) fn into_candidates(self) -> Vec<Candidate> {
        match self.understood {
            Understood::Yes(mission) => {
                let goal = || mission.final_goal().to_string();
                let read_back = self.read_back.unwrap_or_else(goal);
                vec![Candidate { read_back, mission, implied_bans: self.implied_bans }]
            }
            _ => self.candidates,
        }
    }

    /// Turns an understood mission that has to be confirmed into a question that offers it.
    pub(crate) fn unconfirmed(self, confirmation: Confirmation) -> Self {
        let Understood::Yes(mission) = &self.understood else { return self };
        let Some(question) = confirmation.question(self.is_parsed, &mission.assumptions) else { return self };
        Self::asking(Clarification { question, ..Clarification::default() }, self.into_candidates())
    }

    /// Settles a question by the user's choice. An instruction that is understood has one reading, and a choice of any other
    /// makes a question of it.
    pub(crate) fn choose(self, choice: Option<&Choice>) -> Self {
        let Some(choice) = choice else { return self };
        let candidates = self.clone().into_candidates();
        let position = match &choice.text {
            Some(text) => candidates.iter().position(|candidate| candidate.read_back == *text),
            None => choice.number.checked_sub(1).filter(|at| *at < candidates.len()),
        };
        match (&self.understood, position) {
            (Understood::Ask(_), Some(at)) => {
                Interpreted { chosen: Some(at + 1), ..Self::sure(candidates[at].clone()) }
            }
            (Understood::Yes(_), None) => {
                let question =
                    "The instruction has only one interpretation. Is this what you mean?".to_owned();
                Self::asking(Clarification { question, ..Clarification::default() }, candidates)
            }
            _ => self,
        }
    }
}

#[cfg(test)]
mod tests {
    use lamma_pddl::parse_condition;

    use super::*;

    fn candidate(goal: &str) -> Candidate {
        Candidate::new(goal.into(), MissionSpec::of_goal(&parse_condition(goal).unwrap()), &[])
    }

    #[test]
    fn a_reading_that_was_seen_is_found_by_its_text_or_asked_about_again() {
        let question =
            Interpreted::asking(Clarification::default(), vec![candidate("(a)"), candidate("(b)")]);
        let seen = |text: &str| Choice { number: 1, text: Some(text.into()) };
        assert_eq!(question.clone().choose(Some(&seen("(b)"))).read_back.as_deref(), Some("(b)"));
        assert_eq!(question.clone().choose(Some(&seen("(c)"))), question);
        let second = Interpreted::sure(candidate("(a)")).choose(Some(&Choice { number: 2, text: None }));
        assert!(matches!(second.understood, Understood::Ask(_)));
    }
}
