//! The `startPause` or `stopPause` requests for the operator's present wish, and the search for a blocking type that the
//! vehicle takes. One that takes only `HARD` without saying so discards the first request, or lists it as failed.

use std::time::Duration;

use crate::message::{ActionStatus, Guess};

/// What the vehicle has said of an instant action.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Progress {
    /// It is not listed, or has finished.
    Quiet,
    Running,
    /// With the vehicle's words.
    Failed(String),
}

#[derive(Debug)]
struct Sent {
    number: u32,
    at: Duration,
    /// `None` if the standard or the factsheet gives the blocking type.
    guess: Option<Guess>,
    progress: Progress,
}

#[derive(Debug, Default)]
pub(super) struct PauseRequests {
    /// The last request of each blocking type, the latest last.
    sent: Vec<Sent>,
    /// The type of the last request that the vehicle has accepted.
    accepted: Option<Guess>,
}

impl PauseRequests {
    pub(crate) fn best_guess(&self) -> Guess {
        self.accepted.unwrap_or(Guess::None)
    }

    /// Repetitions alternate.
    pub(crate) fn next_guess(&self) -> Guess {
        self.sent.last().and_then(|last| last.guess).map_or(self.best_guess(), Guess::other)
    }

    pub(crate) fn note_sent(&mut self, number: u32, at: Duration, guess: Option<Guess>) {
        self.sent.retain(|earlier| earlier.guess != guess);
        self.sent.push(Sent { number, at, guess, progress: Progress::Quiet });
    }

    pub fn forget(&mut self) {
        self.sent.clear();
    }

    /// Takes note of a state. `listed` gives the status of the instant action with a number, and the words for a failure.
    pub fn follow(&mut self, listed: impl Fn(u32) -> Option<(ActionStatus, String)>) {
        // A failure may be listed only for a moment.
        for sent in self.sent.iter_mut().filter(|sent| !matches!(sent.progress, Progress::Failed(_))) {
            sent.progress = match listed(sent.number) {
                Some((status, words)) if status.has_failed() => Progress::Failed(words),
                Some((status, _)) => {
                    self.accepted = sent.guess.or(self.accepted);
                    if status.has_ended() { Progress::Quiet } else { Progress::Running }
                }
                None => Progress::Quiet,
            };
        }
    }

    /// When the only request was sent and whether it has failed, if the other blocking type may be the right one.
    pub fn first_try(&self) -> Option<(Duration, bool)> {
        let [only] = &self.sent[..] else { return None };
        (only.guess.is_some() && self.accepted.is_none())
            .then_some((only.at, only.progress != Progress::Quiet))
    }

    /// A failure counts only once the blocking type cannot be its cause.
    pub fn progress(&self) -> Progress {
        if self.sent.iter().any(|sent| sent.progress == Progress::Running) {
            return Progress::Running;
        }
        self.sent
            .last()
            .filter(|_| self.first_try().is_none())
            .map_or(Progress::Quiet, |it| it.progress.clone())
    }
}
