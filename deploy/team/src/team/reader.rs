//! The coordinator's access to the language model: for reading the instruction, choosing robots, and ordering or writing
//! plans.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use lamma_lm::{LanguageModel, Script, Setting};
use lamma_machine::baselines::written::{NotWritten, WriteInput};
use lamma_machine::household::decompose::{interpret_in_household, write};
use lamma_machine::language::allocation::assign;
use lamma_machine::language::author::Author;
use lamma_machine::language::interpreted::Interpreted;
use lamma_machine::language::known::known_facts;
use lamma_machine::language::selection::Listing;
use lamma_machine::machine::ModelAllocator;
use lamma_pddl::ast::GroundAtom;
use lamma_planning::mission::instruction::Instruction;
use lamma_planning::mission::method::Steps;
use lamma_planning::mission::understand::Understood;
use lamma_planning::plan::own_methods::{AllocatorRequest, Assignment, OwnAllocator, TravelTimes};

use super::journals::is_standing;
use crate::error::Failure;
use crate::inject::model::broken_model;
use crate::permissions::Permissions;
use crate::record::{Cause, recorded};
use crate::run::model_usage::accounted;
use crate::run::project::is_project;
use crate::run::reading::at_start;
use crate::run::spec::{Allocator, LmSpec, RunSpec};
use crate::run::world::{World, WorldSource};

/// The error if the model is asked to read or write in a run without an instruction.
const NO_INSTRUCTION: &str = "this run has no instruction";

/// The language model of the run. Its key, if it needs one, comes from the environment alone.
pub fn language_model(lm: &LmSpec, seed: u64) -> Result<Box<dyn LanguageModel>, Failure> {
    let defaults = lamma_lm::Options::default();
    let mut options = lamma_lm::Options {
        base_url: lm.url.clone(),
        model: lm.model.clone(),
        seed,
        lexicon: lm.lexicon.clone(),
        wording: lm.wording,
        prompts: lm.prompts.clone(),
        fallback: !lm.alone,
        repairs: if lm.unchecked { 0 } else { defaults.repairs },
        longest: lm.longest.unwrap_or(defaults.longest),
        budget: lm.budget,
        extra: lm.extra.clone(),
        insecure: Permissions::current().insecure,
        ..defaults
    };
    if lm.is_served() {
        options.model = options.model_name().or_else(|| lm.listed_model.clone());
    }
    let mut model = lamma_lm::from_spec(&lm.spec, &options).map_err(Failure::bad_input)?;
    if lm.longest.is_none() {
        model.adjust(Setting::LongerAnswers);
    }
    Ok(match &lm.account {
        Some(file) if lm.spec != "offline" => accounted(model, file, lm.price),
        _ => model,
    })
}

/// A run's language model, which is loaded once there is need.
struct LazyModel {
    spec: RunSpec,
    folder: PathBuf,
    cause: Cause,
    model: Option<Box<dyn LanguageModel>>,
}

impl LazyModel {
    fn get(&mut self) -> Result<&mut dyn LanguageModel, Failure> {
        let model = match self.model.take() {
            Some(model) => model,
            None => match broken_model(&self.spec, &self.folder)? {
                Some(model) => self.prepared(model),
                None => self.prepared(language_model(&self.spec.lm, self.spec.seed)?),
            },
        };
        Ok(self.model.insert(model).as_mut())
    }

    fn prepared(&self, mut model: Box<dyn LanguageModel>) -> Box<dyn LanguageModel> {
        if self.spec.options.withholds_domains {
            model.adjust(Setting::WithoutDomains);
        }
        if let Some(temperature) = self.spec.options.lm_temperature {
            model.adjust(Setting::Temperature(temperature));
        }
        // Only experiments have this option, and they score the answers that the model does give as they are.
        if self.spec.options.falls_back {
            model.adjust(Setting::WithoutSecondReader);
        }
        if self.spec.method.steps == Steps::WrittenForAdvice {
            model.adjust(Setting::SmartLlm);
        }
        match self.spec.pen(&self.folder) {
            Some(pen) => recorded(model, pen, self.cause.clone()),
            None => model,
        }
    }

    /// How long one question may take.
    fn patience(&self) -> Duration {
        Duration::from_millis(self.spec.lm.timeout_ms.unwrap_or(self.spec.time_limit_ms / 2))
    }
}

/// The reader and the auction share the model, with its account and its cassette.
struct SharedModel(Mutex<LazyModel>);

impl SharedModel {
    fn with<A>(&self, ask: impl FnOnce(&mut LazyModel) -> A) -> A {
        ask(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl fmt::Debug for SharedModel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SharedModel").finish_non_exhaustive()
    }
}

impl OwnAllocator for SharedModel {
    fn assign(
        &self,
        request: &AllocatorRequest,
        _: &mut TravelTimes<'_>,
        limit: Duration,
        cancel: &AtomicBool,
    ) -> Result<Assignment, String> {
        let assignment = self.with(|lazy| {
            let (start, patience) = (Instant::now(), lazy.patience());
            lazy.cause.set(Some(&request.why));
            let model = lazy.get().map_err(|failure| failure.text)?;
            let time = || patience.min(limit.saturating_sub(start.elapsed()));
            assign(request, |choices| model.choose(choices, time(), cancel))
                .map_err(|error| error.to_string())
        });
        assignment.map_err(|why| format!("the language model did not allocate the jobs ({why})"))
    }
}

pub(super) struct Reader {
    model: Arc<SharedModel>,
    instruction: Option<Instruction>,
    household: Option<Arc<World>>,
    is_tidy: bool,
    /// What the coordinator is given for `--allocator lm`.
    pub allocator: Option<ModelAllocator>,
}

impl Reader {
    pub fn new(spec: &RunSpec, folder: &Path, household: Option<Arc<World>>, is_tidy: bool) -> Self {
        let (mut spec, instruction) = (spec.clone(), spec.instruction());
        let allocates = spec.allocator == Allocator::Lm
            && spec.method.steps == Steps::Planned
            && spec.lm.spec != "offline"
            && (!is_standing(folder) || is_project(&spec).unwrap_or(false));
        // Outside the household, the model is asked once the robots have bid, since it cannot judge distances by itself.
        let advises = instruction.is_some()
            && (!allocates
                || matches!(spec.source, WorldSource::Household(_))
                || lamma_lm::stored::has_robots_in_goals(&spec.lm.spec));
        spec.lm.wording.allocate &= advises;
        let lazy = LazyModel { spec, folder: folder.to_owned(), cause: Cause::default(), model: None };
        let model = Arc::new(SharedModel(Mutex::new(lazy)));
        let allocator = allocates.then(|| ModelAllocator { model: model.clone(), advises });
        Reader { model, instruction, household, is_tidy, allocator }
    }

    /// Loads the model now if there is an instruction, so that a wrong setting is reported at once.
    pub fn load(&self) -> Result<(), Failure> {
        if self.instruction.is_some() { self.model.with(|lazy| lazy.get().map(drop)) } else { Ok(()) }
    }

    /// Sets why the next questions are asked.
    pub fn set_cause(&self, why: Option<&str>) {
        self.model.with(|lazy| lazy.cause.set(why));
    }

    fn read(
        &self,
        lazy: &mut LazyModel,
        facts: &BTreeSet<GroundAtom>,
        cancel: &AtomicBool,
    ) -> Result<Interpreted, Failure> {
        let instruction = self.instruction.as_ref().ok_or_else(|| Failure::fault(NO_INSTRUCTION))?;
        if let Some(World::Household(setup)) = self.household.as_deref() {
            return Ok(interpret_in_household(lazy.get()?, setup, facts, instruction, self.is_tidy, cancel));
        }
        let world = lazy.spec.source.user_world()?;
        let world = world
            .ok_or_else(|| Failure::bad_input("an instruction needs --world, --scene or --agent-type"))?;
        let rewards = world.constraints.has_timed_rewards(&world.timing).then_some(&world.constraints);
        let listing = Listing { found_by: &world.found_by.0, rewards };
        Ok(listing.interpret(lazy.get()?, at_start(&world)?, &known_facts(facts), instruction, cancel))
    }
}

impl Author for Reader {
    fn interpret(
        &mut self,
        facts: BTreeSet<GroundAtom>,
        why: Option<&str>,
        cancel: &AtomicBool,
    ) -> Interpreted {
        self.model.with(|lazy| {
            if let (Some(why), Ok(model)) = (why, lazy.get()) {
                model.object(why);
            }
            self.read(lazy, &facts, cancel).unwrap_or_else(|failure| Understood::Failed(failure.text).into())
        })
    }

    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, String> {
        self.model.with(|lazy| {
            let time = lazy.patience();
            let model = lazy.get().map_err(|failure| failure.text)?;
            model.order(plans, check, time, cancel).map_err(|error| error.to_string())
        })
    }

    fn write(
        &mut self,
        input: &WriteInput,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, NotWritten> {
        let (Some(instruction), Some(World::Household(setup))) =
            (&self.instruction, self.household.as_deref())
        else {
            return Err(NotWritten::Failed(NO_INSTRUCTION.into()));
        };
        self.model.with(|lazy| {
            let model = lazy.get().map_err(|failure| NotWritten::Failed(failure.text))?;
            write(model, setup, input, instruction, check, cancel)
        })
    }
}
