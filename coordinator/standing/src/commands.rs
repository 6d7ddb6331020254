//! What a function that only reads the fleet wants done about the robots' steps. It returns `Commands`, and the caller
//! that has the coordinator carries them out.

use lamma_machine::machine::service::Service;
use lamma_protocol::message::OperatorInput;

use super::epochs::{Cause, Epochs};

#[derive(Debug, PartialEq)]
enum Command {
    Epoch(Cause),
    Stop { attempt: String },
}

#[derive(Debug, Default, PartialEq)]
#[must_use = "nothing happens until they are carried out"]
pub(super) struct Commands(Vec<Command>);

impl Commands {
    /// Has the steps taken back that have not begun. See [`Epochs::request`].
    pub(crate) fn request_epoch(&mut self, cause: Cause) {
        self.0.push(Command::Epoch(cause));
    }

    /// Asks an executor to stop a running step. The request is dropped if too many inputs wait for the arbiter.
    pub(crate) fn stop(&mut self, attempt: String) {
        self.0.push(Command::Stop { attempt });
    }

    pub(crate) fn append(&mut self, later: Commands) {
        self.0.extend(later.0);
    }

    pub(crate) fn requests_epoch(&self, cause: Cause) -> bool {
        self.0.contains(&Command::Epoch(cause))
    }

    pub(crate) fn carry_out(self, core: &mut Service, epochs: &mut Epochs) {
        for command in self.0 {
            match command {
                Command::Epoch(cause) => {
                    epochs.request(core, cause);
                }
                Command::Stop { attempt } => {
                    let stop = OperatorInput::Stop { attempt };
                    if !core.pending_inputs().any(|pending| *pending == stop) {
                        core.intervene(stop);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::yard;

    #[test]
    fn a_step_is_asked_to_stop_once_while_the_arbiter_has_not_answered() {
        let (mut core, _) = yard(&[]);
        let mut commands = Commands::default();
        for attempt in ["one", "other", "one"] {
            commands.stop(attempt.into());
        }
        commands.carry_out(&mut core, &mut Epochs::default());
        assert_eq!(core.pending_inputs().count(), 2);
    }
}
