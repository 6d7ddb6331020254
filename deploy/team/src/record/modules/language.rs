//! Writes a language model's work into `modules/` in the run's folder, filed under the LaMMA-P paper's modules. An
//! `Exchange` is one request to a chat model with its answer, and a `Reading` is the sub-tasks that an instruction was
//! turned into.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use lamma_lm::{Event, Exchange, Observer, ReadSubtask, Reading, Verdict};

use super::entry::{Module, ModuleCall};
use super::folder::Folder;

/// What has happened that a model is asked about now, if it is asked during a run.
#[derive(Clone, Debug, Default)]
pub struct Cause(Arc<Mutex<Option<String>>>);

impl Cause {
    pub(crate) fn set(&self, why: Option<&str>) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = why.map(String::from);
    }

    fn get(&self) -> Option<String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

/// Writes what a model is given and answers into the folder of the run in `run`.
pub(in crate::record) fn observer(run: PathBuf, cause: Cause) -> Observer {
    let last_reading = Mutex::new(None);
    Arc::new(move |event: &Event<'_>| match event {
        Event::Exchange(exchange) => write_exchange(&run, exchange, cause.get()),
        Event::Reading(reading) => {
            // Under hidden state the built-in model reads an instruction once for each place where an item may be.
            let before =
                last_reading.lock().unwrap_or_else(PoisonError::into_inner).replace(Reading::clone(reading));
            if before.as_ref() != Some(*reading) {
                write_reading(&run, reading);
            }
        }
    })
}

fn module_of(prompt: &str) -> Module {
    match prompt {
        "facts" => Module::ProblemGenerator,
        "robots" | "coalitions" => Module::TaskAllocator,
        "order" => Module::Combiner,
        "plan" => Module::Planner,
        // `parts`, and the single prompts that ask for sub-tasks together with their goals.
        _ => Module::PreconditionIdentifier,
    }
}

fn write_exchange(run: &Path, exchange: &Exchange<'_>, cause: Option<String>) {
    let (result, objections) = match exchange.verdict {
        Verdict::Accepted => ("accepted".to_owned(), String::new()),
        Verdict::SentBack(objections) => ("sent back".to_owned(), objections.join("\n")),
        Verdict::Rejected(objections) => ("rejected, with no retries left".to_owned(), objections.join("\n")),
        Verdict::Unrepaired(objections) => {
            ("used, as the cassette has no repair".to_owned(), objections.join("\n"))
        }
        Verdict::CutOff(why) => (format!("cut off: {why}"), String::new()),
        Verdict::Refused => ("refused".to_owned(), String::new()),
        Verdict::Failed(why) | Verdict::Overloaded(why) => (format!("failed: {why}"), String::new()),
    };
    let by = format!("the chat model {}", exchange.model);
    let cause = cause.map_or_default(|why| format!("; asked because {why}"));
    let mut call = ModuleCall::new(module_of(exchange.prompt), by, format!("{result}{cause}"));
    for message in exchange.messages {
        let [role, content] = ["role", "content"].map(|key| message[key].as_str().unwrap_or_default());
        call = call.with(role, content);
    }
    let call = call
        .with("schema", exchange.schema.as_deref().unwrap_or_default())
        .with("answer", exchange.answer)
        .with("objections", &objections)
        .with("warning", exchange.warning.unwrap_or_default());
    let mut folder = Folder::open(run);
    let file = folder.add(&call, None);
    if !objections.is_empty() {
        let check = ModuleCall::new(Module::Validator, "the coordinator", format!("{file} is {result}"));
        folder.add(&check.with("given", exchange.answer).with("answer", &objections), None);
    }
}

fn write_reading(run: &Path, reading: &Reading) {
    let lines =
        |line: fn(&ReadSubtask) -> String| Vec::from_iter(reading.subtasks.iter().map(line)).join("\n");
    let subtasks = lines(|subtask| match subtask.after.as_slice() {
        [] => format!("{}: {}", subtask.id, subtask.text),
        earlier => format!("{}: {} (after {})", subtask.id, subtask.text, earlier.join(", ")),
    });
    let goals = lines(|subtask| format!("{}: {}", subtask.id, subtask.goal));
    let by = match &reading.chat_model {
        Some(name) => format!("the coordinator, based on the answers from {name}"),
        None => "the built-in model".to_owned(),
    };
    let identified = |result: &str, answer: &str| {
        let call = ModuleCall::new(Module::PreconditionIdentifier, by.as_str(), result);
        call.with("given", &reading.instruction)
            .with("answer", answer)
            .with("notes", &reading.notes.join("\n"))
    };
    let mut folder = Folder::open(run);
    if let Some(question) = &reading.question {
        folder.add(&identified("a question for the user", question), None);
        return;
    }
    // A chat model's own answer is in the folder already.
    if reading.chat_model.is_none() {
        folder.add(&identified("the sub-tasks", &subtasks), None);
    }
    let generated = ModuleCall::new(Module::ProblemGenerator, by.as_str(), "the goal of each sub-task");
    folder.add(&generated.with("given", &subtasks).with("answer", &goals), None);
}
