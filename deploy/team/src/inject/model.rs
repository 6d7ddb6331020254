//! A language model that fails by design, behind the same checks and with the same stand-in as any other.

use std::path::Path;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

use lamma_bus::faulty::{Board, Landing};
use lamma_bus::process::monotonic_us;
use lamma_lm::chat::{Reply, Transport, TransportError};
use lamma_lm::{ChatModel, Fallback, LanguageModel, Offline, Profile, Prompts};
use serde_json::{Value, json};

use super::stage::nonsense;
use crate::error::Failure;
use crate::fault::grammar::Nonsense;
use crate::run::spec::RunSpec;

/// How often its answers are sent back, as for any chat model.
const REPAIRS: u32 = 2;

/// What answers in its place.
struct Broken {
    harm: Nonsense,
    fault: u32,
    board: Board,
}

impl Transport for Broken {
    fn send(&mut self, _: &Value, _: Instant, _: &AtomicBool) -> Result<Reply, TransportError> {
        let what = match self.harm {
            Nonsense::Timeout => "the language model did not answer",
            Nonsense::Garbage => "the language model answered with nonsense",
            Nonsense::WrongName => "the language model named an object that does not exist",
        };
        self.board.land(&Landing {
            fault: self.fault,
            node: "coordinator".into(),
            pid: std::process::id(),
            at_us: monotonic_us(),
            what: what.into(),
        });
        let content = match self.harm {
            // As if the time were over: nobody learns more by waiting for it.
            Nonsense::Timeout => return Err(TransportError::Deadline),
            Nonsense::Garbage => "Certainly! The robots should do their best, and }{ then some.".to_string(),
            Nonsense::WrongName => {
                let goal = json!([{ "object": "Zeppelin", "is": { "isOpen": true } }]);
                json!({ "subtasks": [{ "id": "s1", "text": "open the zeppelin", "goal": goal, "after": [] }] })
                    .to_string()
            }
        };
        Ok(Reply { content, usage: None })
    }
}

/// The language model of a run that has such a fault, with the embedded default behind it.
pub(crate) fn broken_model(spec: &RunSpec, folder: &Path) -> Result<Option<Box<dyn LanguageModel>>, Failure> {
    let Some((fault, harm)) = nonsense(&spec.injected()) else { return Ok(None) };
    let board = Board::of(folder).map_err(|e| Failure::io("create", folder, &e))?;
    let mut offline = Offline::new().map_err(Failure::fault)?;
    if let Some(path) = &spec.lm.lexicon {
        let text = lamma_pddl::read_text(path).map_err(|e| Failure::unreadable(path, &e))?;
        offline.extend(&path.display().to_string(), &text).map_err(Failure::bad_input)?;
    }
    let model = ChatModel::new(
        Broken { harm, fault, board },
        "a broken model".into(),
        REPAIRS,
        spec.seed,
        Prompts::built_in(Profile::Small),
    );
    Ok(Some(if spec.lm.alone { Box::new(model) } else { Box::new(Fallback::new(model, offline)) }))
}
