//! The pool of a standing team's language models: one for each *reading* that is under way. A reading turns an
//! instruction or a rule into PDDL, on one of the coordinator's worker threads.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, RwLock};
use std::time::{Duration, Instant};

use lamma_lm::{Event, LanguageModel, Setting, Verdict};

use crate::error::Failure;
use crate::run::spec::LmSpec;

/// Instructions that a chat service reads at once. More would shorten a burst, and meet a service's rate limit sooner.
const PARALLEL_READINGS: usize = 16;

/// How many instructions are read at once. A budget of tokens can be kept only if each request knows what the others cost.
pub(super) fn parallel_readings(lm: &LmSpec) -> usize {
    if lm.is_served() && lm.budget.is_none() { PARALLEL_READINGS } else { 1 }
}

type MakeModel = dyn Fn() -> Result<Box<dyn LanguageModel>, Failure> + Send + Sync;

struct Numbered {
    number: usize,
    model: Box<dyn LanguageModel>,
}

/// Lends out models, and makes another when all are busy. The coordinator bounds the readings, and so the models.
pub(super) struct Models {
    make: Box<MakeModel>,
    /// False from the moment that simultaneous requests have overloaded the server.
    is_parallel: Arc<AtomicBool>,
    /// The time that a model has for an instruction.
    timeout: Duration,
    /// The model that was returned last is lent first, since it has learnt which parameters the server refuses.
    idle: Mutex<Vec<Numbered>>,
    /// When the server has last answered each model, by its number.
    answered: Arc<Mutex<BTreeMap<usize, Option<Instant>>>>,
    /// Readings share it, and one that must have the server to itself locks it.
    server: RwLock<()>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Models {
    /// The first model is made at once, so that wrong settings show at the start.
    pub fn new(make: Box<MakeModel>, is_parallel: bool, timeout: Duration) -> Result<Models, Failure> {
        let (idle, answered, server) = Default::default();
        let is_parallel = Arc::new(AtomicBool::new(is_parallel));
        let models = Models { make, is_parallel, timeout, idle, answered, server };
        let first = models.another()?;
        lock(&models.idle).push(first);
        Ok(models)
    }

    /// Calls `read` with a model. A server that takes one request at a time lets the last of a burst time out in its queue,
    /// and one whose requests share a context fails them all. Such a reading is repeated alone.
    pub fn with<T>(&self, read: impl Fn(&mut dyn LanguageModel) -> T) -> Result<T, Failure> {
        if self.is_parallel.load(Ordering::Relaxed) {
            let _shared = self.server.read().unwrap_or_else(PoisonError::into_inner);
            let (result, was_crowded_out) = self.attempt(&read)?;
            if !was_crowded_out {
                return Ok(result);
            }
        }
        let _alone = self.server.write().unwrap_or_else(PoisonError::into_inner);
        Ok(self.attempt(&read)?.0)
    }

    /// The result, and whether the reading has failed because of others.
    fn attempt<T>(&self, read: impl Fn(&mut dyn LanguageModel) -> T) -> Result<(T, bool), Failure> {
        let idle = lock(&self.idle).pop();
        let Numbered { number, mut model } = idle.map_or_else(|| self.another(), Ok)?;
        let unanswered = |model: &dyn LanguageModel| model.usage().questions - model.usage().answered;
        let (start, unanswered_before) = (Instant::now(), unanswered(model.as_ref()));
        let result = read(model.as_mut());
        let has_failed = unanswered(model.as_ref()) > unanswered_before;
        let has_timed_out = start.elapsed() >= self.timeout;
        lock(&self.idle).push(Numbered { number, model });
        // A server that works through a queue, and needs less than the timeout for a request, answers in its second half.
        let halfway = Some(start + self.timeout / 2);
        let was_busy = lock(&self.answered).iter().any(|(other, at)| *other != number && *at >= halfway);
        let is_overloaded = !self.is_parallel.load(Ordering::Relaxed);
        Ok((result, has_failed && (is_overloaded || has_timed_out && was_busy)))
    }

    fn another(&self) -> Result<Numbered, Failure> {
        let mut model = (self.make)()?;
        let mut known = lock(&self.answered);
        let number = known.len();
        known.insert(number, None);
        let (answered, is_parallel) = (self.answered.clone(), self.is_parallel.clone());
        model.adjust(Setting::Observer(Arc::new(move |event: &Event<'_>| {
            let Event::Exchange(exchange) = event else { return };
            match exchange.verdict {
                Verdict::Overloaded(_) => is_parallel.store(false, Ordering::Relaxed),
                Verdict::Failed(_) => {}
                _ => {
                    lock(&answered).insert(number, Some(Instant::now()));
                }
            }
        })));
        Ok(Numbered { number, model })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_server_without_a_budget_reads_side_by_side() {
        let readings = |spec: &str, budget| {
            parallel_readings(&LmSpec { spec: spec.into(), budget, ..LmSpec::default() })
        };
        assert_eq!([readings("openai", None), readings("record:a", None)], [PARALLEL_READINGS; 2]);
        assert_eq!(
            [readings("openai", Some(9)), readings("replay:a", None), readings("offline", None)],
            [1; 3]
        );
    }
}
