//! Language models behind one trait: the built-in model and a chat-completions client.
//!
//! The main items:
//!
//! - [`LanguageModel`], the trait, and [`from_spec`], which makes the model that `--lm` names from [`Options`].
//! - [`Offline`], the built-in model, and [`ChatModel`], the client.
//! - [`Request`] and [`Answer`]: an instruction in the household, and its sub-tasks or a question.
//! - [`world::WorldRequest`] and [`world::Interpretation`]: the same in any PDDL world, whose names are a
//!   [`world::Vocabulary`].
//!
//! The source has a folder for each of the four readers:
//!
//! | | built-in | chat model |
//! |---|---|---|
//! | the household | `household/built_in` | `household/chat` |
//! | any PDDL world | `world/built_in` | `world/chat` |
//!
//! ```
//! use lamma_lm::{Answer, Offline, Request};
//!
//! let kitchen = lamma_domains::setup("FloorPlan6", &[], None, 0)?;
//! let answer = Offline::new()?.read(&Request {
//!     instruction: "Slice the tomato, then switch off the light".into(),
//!     objects: lamma_domains::view::views(&kitchen, kitchen.facts()),
//!     robots: Vec::new(),
//!     assume: false,
//!     deadline: std::time::Duration::from_secs(5),
//! });
//! assert!(matches!(answer, Answer::Understood(reading) if reading.subtasks[1].after == ["s1"]));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod allocation;
pub mod chat;
mod household;
mod in_world;
mod models;
mod prompting;
mod reading;
mod site_draft;
mod text;
mod weights;
pub mod world;

pub use allocation::{Choice, Choices};
pub use chat::ChatModel;
pub use household::built_in::Offline;
pub use household::built_in::common_sense::{doubts, with_common_sense};
pub use household::built_in::nouns::named_types;
pub use household::built_in::parsed::Constraints;
pub use household::built_in::robots::named_robots;
pub use household::built_in::squash;
pub use household::chat::Prompts;
pub use household::decode::decode;
pub use household::placements::named_placements;
pub use household::script;
pub use household::script::{Allotted, Script, ScriptRequest, ScriptStep};
pub use household::{HouseholdRequest, Needs, SubtaskPlanner};
pub use lamma_chat::client::refusal_note;
pub use lamma_chat::extra::Extra;
pub use lamma_chat::models::models;
pub use lamma_chat::secret::{has_secret, without_secrets};
pub use lamma_chat::usage::{Ledger, Spent, Usage};
pub use models::fallback::Fallback;
pub use models::overheard::{Call, Overheard};
pub use models::probe::{Abilities, Schemas, probe};
pub use models::spec::{Options, from_spec};
pub use models::trial::{Trial, trials};
pub use models::{cassette, http, stored};
pub use prompting::checks::switch_off_checks;
pub use prompting::profile::Profile;
pub use prompting::setting::Setting;
pub use prompting::transcript::{Event, Exchange, Observer, ReadSubtask, Reading, Verdict};
pub use prompting::wording::Wording;
pub use reading::answer::{Answer, Clarification, Decomposition, LmError, Provenance, Subtask};
pub use reading::assumption::{Assumption, Note};
pub use reading::rejection::Rejection;
pub use reading::request::{ObjectView, Request, RobotView};
pub use reading::restrictions::{Ban, Instrument, Prohibition, Restrictions};
pub use reading::risk::Risk;
pub use reading::stand_in::StandIn;
pub use site_draft::{DraftNumber, INVENTED, SiteDraft, SiteRequest};
pub use world::built_in::grammar::{Heard, Question, read, read_back, samples};
pub use world::dialogue::answers::{MOST_ANSWERS, Response, completions, split, with_answer};
pub use world::dialogue::correction::{corrected, may_correct};
pub use world::dialogue::follow_up::{back, only_names, same_for};
pub use world::dialogue::reader::is_prohibition;
pub use world::dialogue::turn::{Delay, FollowUp, Turn};
pub use world::effects::is_only_added;
pub use world::extent::{Extent, Stay, Times};
pub use world::meaning::{MOST_READINGS, step};
pub use world::same_robot::{Follows, has_no_subject};

use std::sync::atomic::AtomicBool;
use std::time::Duration;

/// Something that turns an instruction into sub-tasks. It is not trusted: whatever it answers is checked.
pub trait LanguageModel: Send {
    /// A name for the event log: `offline`, `openai gpt-4o`.
    fn name(&self) -> String;

    /// Reads an instruction in the household. Returns within the request's deadline, or soon after `cancel` is set.
    fn decompose(&mut self, asked: &HouseholdRequest<'_>, cancel: &AtomicBool) -> Result<Answer, LmError>;

    /// Reads an instruction in any PDDL world.
    fn interpret(
        &mut self,
        request: &world::WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<world::Interpretation, LmError>;

    /// Drafts the `[names]` and `[phrases]` of a world's `world.toml`. Only chat models can.
    fn glossary(
        &mut self,
        vocabulary: &world::Vocabulary,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<String, LmError> {
        let _ = (vocabulary, time, cancel);
        Err(LmError::Configuration(format!(
            "{} cannot draft phrases: specify a model with --lm openai, record:FILE or replay:FILE",
            self.name()
        )))
    }

    /// Drafts a site file from a description. Only chat models can.
    fn site(
        &mut self,
        request: &SiteRequest<'_>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<SiteDraft, LmError> {
        let _ = (request, time, cancel);
        Err(LmError::Configuration(format!("the model `{}` cannot draft a site file", self.name())))
    }

    /// What the built-in model has done in this model's place, in the last reading.
    fn stand_in(&self) -> Option<StandIn> {
        None
    }

    /// Changes how a chat model is asked.
    fn adjust(&mut self, setting: Setting) {
        let _ = setting;
    }

    /// Tells the model why its last reading cannot be achieved. The next reading takes that into account.
    fn object(&mut self, why: &str) {
        let _ = why;
    }

    /// Writes the plan of the whole team itself. What `check` finds wrong with an answer is sent back with it. Only
    /// chat models can.
    fn write(
        &mut self,
        asked: &ScriptRequest,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, LmError> {
        let _ = (asked, check, cancel);
        Err(LmError::Configuration(format!(
            "{} cannot write plans: specify a model with --lm openai, record:FILE or replay:FILE",
            self.name()
        )))
    }

    /// Says which plans wait for which, a list of earlier ones for each. What `check` finds wrong with an answer is sent back
    /// with it. Only chat models can.
    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, LmError> {
        let _ = (plans, check, time, cancel);
        Err(LmError::Configuration(format!(
            "{} cannot combine plans: specify a model with --lm openai, record:FILE or replay:FILE",
            self.name()
        )))
    }

    /// Chooses one of the listed crews for each job: its position, or `None` for nobody. Only chat models can.
    fn choose(
        &mut self,
        choices: &Choices,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Option<usize>>, LmError> {
        let _ = (choices, time, cancel);
        Err(LmError::Configuration(format!("the model `{}` cannot allocate jobs", self.name())))
    }

    /// The tokens used so far; none for the built-in model.
    fn usage(&self) -> Usage {
        Usage::default()
    }

    /// The tokens and the time that were used, question by question.
    fn ledger(&self) -> Ledger {
        Ledger::default()
    }
}
