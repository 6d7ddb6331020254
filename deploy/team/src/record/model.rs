//! A language model whose calls are logged.

use lamma_lm::{LanguageModel, Overheard};
use lamma_protocol::record::{Entry, Model};

use super::modules::language::{Cause, observer};
use super::pen::Pen;

/// Wraps the model. Each call's duration and tokens go to the event log, and its prompts and answers to `modules/`.
pub fn recorded(model: Box<dyn LanguageModel>, pen: Pen, cause: Cause) -> Box<dyn LanguageModel> {
    let observer = observer(pen.folder().to_owned(), cause);
    let overheard = Overheard::new(model, move |model, call| {
        let (before, after) = (call.before, model.usage());
        pen.write(
            "coordinator",
            &Entry::Model(Model {
                model: model.name(),
                asked_to: call.asked_to.into(),
                us: u64::try_from(call.took.as_micros()).unwrap_or(u64::MAX),
                requests: after.requests - before.requests,
                prompt_tokens: after.prompt_tokens - before.prompt_tokens,
                completion_tokens: after.completion_tokens - before.completion_tokens,
                estimated: after.estimated,
            }),
        );
    });
    Box::new(overheard.observed_by(observer))
}
