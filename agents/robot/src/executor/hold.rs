//! Passes the operator's hold on to the executor, and keeps its answer.
//!
//! The robot's `Link` feeds in each frame (a published version of the world state) and the executor's
//! messages. The link then sends the `hold` or `proceed` that is due, and reports `state` to the arbiter.

use lamma_protocol::Hold;

use super::wire::ToExecutor;

/// Which of `hold` and `proceed` was last sent on the present connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Sent {
    #[default]
    Nothing,
    Hold,
    Proceed,
}

#[derive(Debug, Default)]
pub(super) struct Holding {
    /// Whether the newest frame asks for a hold; `None` before the first frame.
    is_wanted: Option<bool>,
    sent: Sent,
    /// The executor may have been sent `hold` on an earlier connection, also by an earlier process of this robot.
    was_ever_held: bool,
    /// No frame so far is known to be newer than a hold that an earlier process of this robot may have passed on.
    may_be_stale: bool,
    /// The state of the hold as it is reported to the arbiter. A held executor has one until it is let go.
    pub state: Option<Hold>,
}

impl Holding {
    /// Takes from a frame whether a hold `is_wanted`, and the state of the hold that the frame `shows`. If
    /// the team `is_under_way` at the first frame, an earlier process of this robot may have held the
    /// executor, and died before the arbiter heard of it.
    pub(crate) fn see(&mut self, is_wanted: bool, shows: Option<&Hold>, is_under_way: bool) {
        if self.is_wanted.replace(is_wanted).is_none() {
            self.state = shows.cloned();
            self.was_ever_held = is_under_way;
            self.may_be_stale = is_under_way;
        }
        self.may_be_stale &= !is_wanted && shows.is_none();
    }

    /// The executor on the new connection may be another program, and has confirmed nothing.
    pub fn reconnect(&mut self) {
        self.sent = Sent::Nothing;
        if self.state == Some(Hold::Held) {
            self.state = Some(Hold::Asked);
        }
    }

    /// The executor has spoken without offering `hold`, so no answer will come.
    pub(crate) fn note_no_offer(&mut self) {
        if matches!(self.state, Some(Hold::Asked | Hold::Held)) {
            self.state = None;
        }
    }

    /// The message that is due to an executor which `offers` holding or does not.
    pub(crate) fn next_message(&mut self, offers: bool) -> Option<ToExecutor> {
        match (self.is_wanted?, offers) {
            (true, true) if self.sent != Sent::Hold => {
                self.sent = Sent::Hold;
                self.was_ever_held = true;
                self.state = Some(Hold::Asked);
                return Some(ToExecutor::Hold);
            }
            // Do not release the executor on a frame that may be stale. Report `Asked` first: a frame that
            // shows this report was made after it, and so includes every hold that was ordered before.
            (false, true) if self.may_be_stale => self.state = Some(Hold::Asked),
            (false, true) if self.was_ever_held && self.sent != Sent::Proceed => {
                self.sent = Sent::Proceed;
                self.state = None;
                return Some(ToExecutor::Proceed);
            }
            // An executor that was held before it connected again has yet to send its `hello`.
            (true, false) if self.state.is_none() => {
                self.state = Some(Hold::Unable("its executor does not support `hold`".into()));
            }
            (false, _) if matches!(self.state, Some(Hold::Unable(_))) => self.state = None,
            _ => {}
        }
        None
    }

    /// An answer that arrives after `proceed` is out of date.
    pub fn answer(&mut self, answer: Hold) {
        if self.sent == Sent::Hold {
            self.state = Some(answer);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hold_is_sent_once_on_each_connection_and_ended_once() {
        let mut holding = Holding::default();
        holding.see(true, None, false);
        assert_eq!([holding.next_message(true), holding.next_message(true)], [Some(ToExecutor::Hold), None]);
        holding.answer(Hold::Held);
        holding.reconnect();
        assert_eq!((holding.next_message(false), &holding.state), (None, &Some(Hold::Asked)));
        assert_eq!(
            (holding.next_message(true), &holding.state),
            (Some(ToExecutor::Hold), &Some(Hold::Asked))
        );
        holding.see(false, None, true);
        assert_eq!(
            [holding.next_message(true), holding.next_message(true)],
            [Some(ToExecutor::Proceed), None]
        );
        holding.answer(Hold::Held);
        assert_eq!(holding.state, None);
    }

    #[test]
    fn proceed_is_sent_on_each_connection_once_a_hold_may_have_been_missed() {
        for (is_under_way, message) in [(false, None), (true, Some(ToExecutor::Proceed))] {
            let mut holding = Holding::default();
            holding.see(false, None, is_under_way);
            assert_eq!(holding.next_message(true), None);
            let echo = holding.state.clone();
            holding.see(false, echo.as_ref(), is_under_way);
            assert_eq!(holding.next_message(true), message);
            holding.reconnect();
            assert_eq!([holding.next_message(true), holding.next_message(true)], [message, None]);
        }
    }

    #[test]
    fn a_frame_from_before_the_hold_lets_no_executor_go() {
        let mut holding = Holding::default();
        holding.see(false, None, true);
        assert_eq!(holding.next_message(true), None);
        holding.see(true, None, true);
        assert_eq!(holding.next_message(true), Some(ToExecutor::Hold));
    }

    #[test]
    fn a_restarted_robot_lets_its_held_executor_go() {
        let mut holding = Holding::default();
        assert_eq!(holding.next_message(true), None);
        holding.see(false, Some(&Hold::Held), true);
        assert_eq!(
            [holding.next_message(false), holding.next_message(true)],
            [None, Some(ToExecutor::Proceed)]
        );
    }

    #[test]
    fn a_hold_is_not_awaited_from_an_executor_that_returns_without_the_offer() {
        for is_wanted in [true, false] {
            let mut holding = Holding::default();
            holding.see(true, None, false);
            assert_eq!(holding.next_message(true), Some(ToExecutor::Hold));
            holding.see(is_wanted, None, true);
            holding.reconnect();
            holding.note_no_offer();
            assert_eq!(holding.next_message(false), None);
            assert_eq!(holding.state.map(|it| matches!(it, Hold::Unable(_))), is_wanted.then_some(true));
        }
    }

    #[test]
    fn an_executor_without_the_offer_gets_no_message() {
        let mut holding = Holding::default();
        holding.see(true, None, false);
        assert_eq!(holding.next_message(false), None);
        assert!(matches!(holding.state, Some(Hold::Unable(_))));
        holding.see(false, None, true);
        assert_eq!((holding.next_message(false), holding.state), (None, None));
    }
}
