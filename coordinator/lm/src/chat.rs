//! [`ChatModel`], the [`LanguageModel`] that asks a chat-completions server. It chooses the prompts and the checks for
//! each call, and the client of `lamma-chat` sends the requests over a [`Transport`].

use std::cell::{Cell, RefCell};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

pub use lamma_chat::client::LONGEST;
use lamma_chat::client::{Client, LenientReader, Reader};
pub(crate) use lamma_chat::client::{Deadline, Said};
use lamma_chat::probability::Probabilities;
use lamma_chat::question::Subject;
pub use lamma_chat::transport::{Reply, Transport, TransportError};
use lamma_chat::usage::Ledger;
pub use lamma_chat::usage::Usage;

use crate::Note;
use crate::household::chat::order_of_plans;
use crate::household::chat::parts::Part;
use crate::household::chat::prompts::{Prompts, Question};
use crate::household::chat::scene;
use crate::household::smart_llm::{self, Stage};
use crate::household::{HouseholdRequest, script};
use crate::prompting::doubts::UNSURE;
use crate::prompting::profile::Profile;
use crate::prompting::query::{Query, household_subject};
use crate::prompting::setting::Setting;
use crate::prompting::transcript::Event;
use crate::prompting::{examples, order, refusal};
use crate::reading::stand_in::StandIn;
use crate::site_draft::{SiteDraft, SiteRequest};
use crate::world::chat::{glossary, subject};
use crate::world::completeness::Checked;
use crate::world::{Interpretation, Vocabulary, WorldRequest};
use crate::{Answer, Choices, LanguageModel, LmError, Offline, Request, Script, ScriptRequest, Wording};

/// The names of the answers that consist of goals: in the household, and in other worlds.
pub(crate) const FACTS: &str = "facts";
pub(crate) const GOALS: &str = "goals";
/// The name of the answer to whether goals mean what was said.
pub(crate) const VERIFICATION: &str = "verification";

/// A chat model.
pub struct ChatModel<T> {
    pub(crate) client: Client<T>,
    pub(crate) wording: Wording,
    prompts: Arc<Prompts>,
    /// The instruction that was last divided, with its parts. They are reused when the planner rejects the
    /// reading.
    pub(crate) divided: Option<(String, Vec<Part>)>,
    /// The planner's reasons for rejecting earlier readings, to be quoted in the next prompt.
    pub(crate) objections: Vec<String>,
    /// How many `objections` there were when it last read an instruction in the household.
    pub(crate) told: usize,
    /// The grammar's part in the last reading.
    pub(crate) stand_in: Option<StandIn>,
    /// The second reader, if there is one.
    pub(crate) built_in: Option<Arc<Offline>>,
    /// The model is scored alone: the built-in readers neither object to an answer nor waive an objection.
    pub(crate) is_scored: bool,
    /// Whether a plan for a whole instruction is written in SMART-LLM's stages.
    writes_in_stages: bool,
    /// Whether it is told the robots' skills, payloads and preconditions.
    pub(crate) knows_domains: bool,
}

impl<T: Transport> ChatModel<T> {
    /// A model of that name over a transport, with at most `repairs` answers sent back for repair.
    pub fn new(transport: T, model: String, repairs: u32, seed: u64, prompts: Prompts) -> Self {
        let mut client = Client::new(transport, model, repairs, seed);
        client.with_probabilities = &[FACTS, GOALS, VERIFICATION];
        client.is_bounded = !prompts.profile.is_large();
        client.key_order = &order::KEYS;
        Self {
            client,
            wording: Wording::default(),
            prompts: Arc::new(prompts),
            divided: None,
            objections: Vec::new(),
            told: 0,
            stand_in: None,
            built_in: None,
            is_scored: false,
            writes_in_stages: false,
            knows_domains: true,
        }
    }

    /// Sets what the model is told and asked for.
    pub fn worded(mut self, wording: Wording) -> Self {
        self.wording = wording;
        self
    }

    /// Limits the tokens of one answer, its thoughts included.
    pub(crate) fn with_longest(mut self, tokens: u32) -> Self {
        self.client.longest = tokens;
        self
    }

    /// Limits the tokens of all prompts and answers together.
    pub fn with_budget(mut self, tokens: Option<u64>) -> Self {
        self.client.budget = tokens;
        self
    }

    pub(crate) fn profile(&self) -> Profile {
        self.prompts.profile
    }

    /// Asks until an answer can be read, and sends those that cannot back with what is wrong with them.
    pub(crate) fn insist<A>(
        &mut self,
        query: Query,
        deadline: Deadline,
        cancel: &AtomicBool,
        read: &dyn Fn(&str) -> Result<A, Vec<String>>,
    ) -> Result<Said<A>, LmError> {
        self.insist_with(query, deadline, cancel, (&|text, _| read(text), &|_| None))
    }

    pub(crate) fn insist_with<A>(
        &mut self,
        query: Query,
        deadline: Deadline,
        cancel: &AtomicBool,
        readers: (Reader<'_, A>, LenientReader<'_, A>),
    ) -> Result<Said<A>, LmError> {
        let Query { mut messages, schema, subject } = query;
        // Their examples are made for their schemas.
        if ![GOALS, VERIFICATION].contains(&schema.0) {
            messages = examples::fitted(&messages, &schema.1);
        }
        self.client.transport.set_subject(schema.0, &subject);
        self.client.insist(&messages, &schema, deadline, cancel, readers)
    }

    /// As `insist`, but an answer with omissions or doubtful goals is sent back too. `merge` adds to a repair what it
    /// has lost of the best answer so far. If no flawless answer comes, the best is returned with its flaws.
    pub(crate) fn insist_on_complete<A>(
        &mut self,
        query: Query,
        deadline: Deadline,
        cancel: &AtomicBool,
        read: Reader<'_, Checked<A>>,
        merge: &dyn Fn(&str, &str) -> Option<String>,
    ) -> Result<Said<Checked<A>>, LmError> {
        let (best, repairs) = (RefCell::new(None::<(String, Checked<A>)>), Cell::new(self.client.repairs));
        let read = |text: &str, probabilities: &Probabilities| {
            let read = |text: &str| read(text, probabilities);
            let is_last = repairs.replace(repairs.get().saturating_sub(1)) == 0;
            let mut chosen = (text.to_owned(), read(text)?);
            if let Some(earlier) = best.take() {
                let merged =
                    merge(&earlier.0, text).and_then(|text| read(&text).ok().map(|checked| (text, checked)));
                chosen = merged.filter(|it| it.1.flaws() <= chosen.1.flaws()).unwrap_or(chosen);
                if earlier.1.flaws() < chosen.1.flaws() {
                    chosen = earlier;
                }
            }
            // A repair would only copy a forced entry.
            let is_forced = chosen.1.doubts.iter().any(|doubt| doubt.starts_with(UNSURE));
            if chosen.1.flaws() == 0 || is_last || is_forced {
                return Ok(chosen.1);
            }
            let objections = chosen.1.objections();
            best.replace(Some(chosen));
            Err(objections)
        };
        let read_leniently = |_: &str| Some(Checked::whole(best.take()?.1.answer));
        match self.insist_with(query, deadline, cancel, (&read, &read_leniently)) {
            Err(error) if !matches!(error, LmError::Cancelled) => {
                Ok(Said::Answer(best.take().ok_or(error)?.1))
            }
            said => said,
        }
    }

    /// SMART-LLM's plan. As in the original, the first two answers are passed on unchecked.
    fn write_in_stages(&mut self, request: &Request, cancel: &AtomicBool) -> Result<Script, LmError> {
        let deadline = Deadline::within(request.deadline);
        let mut earlier = [String::new(), String::new()];
        let subject_after =
            |answers: &[String]| Subject { items: answers.to_vec(), ..household_subject(request, false) };
        for (at, stage) in [Stage::Decomposition, Stage::Coalitions].into_iter().enumerate() {
            let (messages, read) =
                (stage.messages(request, &earlier), |text: &str| Ok(smart_llm::lines(text)));
            let query = Query { messages, schema: stage.schema(), subject: subject_after(&earlier[..at]) };
            earlier[at] = self.insist(query, deadline, cancel, &read)?.unless_refused()?;
        }
        let (messages, schema) = if self.prompts.is_changed(Question::Steps) {
            let instruction = format!("{}\n{}", request.instruction, earlier.join("\n"));
            let asked =
                ScriptRequest { request: Request { instruction, ..request.clone() }, parts: Vec::new() };
            let messages = script::messages(&asked, &self.wording, &self.prompts, true);
            (messages, ("plan", script::schema(request, &self.prompts)))
        } else {
            (Stage::Program.messages(request, &earlier), Stage::Program.schema())
        };
        let read = |text: &str| smart_llm::script(text, request).map_err(|why| vec![why]);
        self.insist(Query { messages, schema, subject: subject_after(&earlier) }, deadline, cancel, &read)?
            .unless_refused()
    }

    /// The transport, for tests and records.
    pub fn transport(&self) -> &T {
        &self.client.transport
    }
}

impl<T: Transport> LanguageModel for ChatModel<T> {
    fn name(&self) -> String {
        format!("openai {}", self.client.model)
    }

    fn decompose(&mut self, asked: &HouseholdRequest<'_>, cancel: &AtomicBool) -> Result<Answer, LmError> {
        let (request, deadline) = (asked.request, Deadline::within(asked.request.deadline));
        self.client.take_notes();
        self.stand_in = None;
        let mut answer = match self.by_modules(&self.prompts.clone(), asked, deadline, cancel)? {
            Said::Answer(answer) => answer,
            Said::No(words) => {
                Answer::Clarify(refusal::question(&self.client.model, &words, &request.instruction))
            }
        };
        let notes = self.client.take_notes();
        match &mut answer {
            Answer::Understood(reading) => reading.assumptions.extend(notes.into_iter().map(Note::remark)),
            Answer::Clarify(question) => question.not_understood.extend(notes),
        }
        for reading in answer.readings_mut() {
            reading.provenance.is_scored = self.is_scored;
            if reading.provenance.is_completed_by_grammar {
                self.stand_in = Some(StandIn::Restriction);
            }
        }
        Ok(answer)
    }

    fn interpret(
        &mut self,
        request: &WorldRequest<'_>,
        cancel: &AtomicBool,
    ) -> Result<Interpretation, LmError> {
        self.client.take_notes();
        self.stand_in = None;
        let mut answer = match self.in_world(request, cancel)? {
            Said::Answer(answer) => answer,
            Said::No(words) => Interpretation::Clarify(
                refusal::question(&self.client.model, &words, request.instruction),
                Vec::new(),
            ),
        };
        match &mut answer {
            Interpretation::Understood(meaning) => {
                meaning.assumptions.extend(self.client.take_notes().into_iter().map(Note::remark))
            }
            Interpretation::Clarify(question, _) => question.not_understood.extend(self.client.take_notes()),
        }
        Ok(answer)
    }

    fn glossary(
        &mut self,
        vocabulary: &Vocabulary,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<String, LmError> {
        let query = Query {
            messages: glossary::messages(vocabulary),
            schema: ("glossary", glossary::schema()),
            subject: subject::of_vocabulary(vocabulary),
        };
        self.insist(query, Deadline::within(time), cancel, &|text| glossary::read(text, vocabulary))?
            .unless_refused()
    }

    fn site(
        &mut self,
        request: &SiteRequest<'_>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<SiteDraft, LmError> {
        let query = Query {
            messages: request.messages(),
            schema: ("site", SiteRequest::schema()),
            subject: Subject { instruction: request.description.to_owned(), ..Subject::default() },
        };
        // Differences in the numbers go back once. They may be false alarms, so those that remain are only marked.
        let doubted = RefCell::new(None);
        let read = |text: &str| {
            let (draft, differences) = request.read(text).map_err(|error| vec![error])?;
            if differences.is_empty() || doubted.borrow().is_some() {
                return Ok(draft);
            }
            doubted.replace(Some(draft));
            Err(differences)
        };
        match self.insist(query, Deadline::within(time), cancel, &read).and_then(Said::unless_refused) {
            Err(error) if !matches!(error, LmError::Cancelled) => doubted.take().ok_or(error),
            drafted => drafted,
        }
    }

    fn stand_in(&self) -> Option<StandIn> {
        self.stand_in.clone()
    }

    fn adjust(&mut self, setting: Setting) {
        match setting {
            Setting::Observer(observer) => self
                .client
                .observers
                .push(Box::new(move |exchange| observer(&Event::Exchange(exchange.clone())))),
            Setting::WithoutDomains => self.knows_domains = false,
            Setting::LongerAnswers => self.client.may_lengthen = true,
            Setting::WithoutSecondReader => (self.built_in, self.is_scored) = (None, true),
            Setting::Temperature(temperature) => self.client.temperature = Some(temperature),
            Setting::SmartLlm => self.writes_in_stages = true,
        }
    }

    fn object(&mut self, why: &str) {
        self.objections.push(why.to_owned());
    }

    fn write(
        &mut self,
        asked: &ScriptRequest,
        check: &dyn Fn(&Script) -> Vec<String>,
        cancel: &AtomicBool,
    ) -> Result<Script, LmError> {
        if self.writes_in_stages && asked.parts.is_empty() {
            return self.write_in_stages(&asked.request, cancel);
        }
        let mut asked = asked.clone();
        if !self.knows_domains {
            asked.request = scene::with_all_skills(&asked.request);
        }
        let messages = script::messages(&asked, &self.wording, &self.prompts, self.knows_domains);
        let schema = script::schema(&asked.request, &self.prompts);
        let read = |text: &str| {
            let script = script::decode(text, &asked.request)?;
            let errors = check(&script);
            if errors.is_empty() { Ok(script) } else { Err(errors) }
        };
        let deadline = Deadline::within(asked.request.deadline);
        let items = asked.parts.iter().map(script::allotment).collect();
        let subject = Subject { items, ..household_subject(&asked.request, self.wording.bare) };
        self.insist(Query { messages, schema: ("plan", schema), subject }, deadline, cancel, &read)?
            .unless_refused()
    }

    fn order(
        &mut self,
        plans: &[String],
        check: &dyn Fn(&[Vec<usize>]) -> Vec<String>,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Vec<usize>>, LmError> {
        let query = Query {
            messages: order_of_plans::messages(plans, &self.prompts),
            schema: ("order", order_of_plans::schema(plans.len())),
            subject: Subject { items: plans.to_vec(), ..Subject::default() },
        };
        let read = |text: &str| {
            let order = order_of_plans::read(text, plans.len())?;
            let errors = check(&order);
            if errors.is_empty() { Ok(order) } else { Err(errors) }
        };
        self.insist(query, Deadline::within(time), cancel, &read)?.unless_refused()
    }

    fn choose(
        &mut self,
        choices: &Choices,
        time: Duration,
        cancel: &AtomicBool,
    ) -> Result<Vec<Option<usize>>, LmError> {
        let query = choices.query(&self.prompts);
        self.insist(query, Deadline::within(time), cancel, &|answer| choices.read(answer))?.unless_refused()
    }

    fn usage(&self) -> Usage {
        self.client.ledger.usage()
    }

    fn ledger(&self) -> Ledger {
        self.client.ledger.clone()
    }
}
