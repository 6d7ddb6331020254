//! Clients' requests.

use lamma_bidding::schema::named_objects;
use lamma_pddl::ast::{Condition, Problem, TypedName};
use lamma_pddl::{Name, Report, Source, check_problem, parse_condition};
use lamma_planner::interpreter::InterpretError;
use lamma_protocol::control::MAX_INTERVENTIONS;
use lamma_protocol::internal::{Object, OperatorInput};

use crate::machine::service::Activity;
use crate::standing::Standing;
use crate::standing::api::{Answer, Notice, Objective, Rejection, Request, State, Submission, Ticket};
use crate::standing::missions::timers::check_times;
use crate::standing::state::store::{MAX_ID_BYTES, MAX_OPEN};

const MAX_TEXT_BYTES: usize = 16 << 10;
/// How long running steps may take to end when the team goes down. Those that do not are in doubt when it is resumed.
const DRAIN_MS: u64 = 10_000;

/// What kind of request the arbiter has to answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Forwarded {
    AddRule,
    RemoveRule,
    Other,
}

/// Why a goal or a rule in PDDL is not accepted. `what` says which of the two it is.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ConditionError {
    #[error(transparent)]
    Syntax(#[from] Report),
    #[error("in the {what}: {message}{}", .help.as_ref().map(|help| format!("; {help}")).unwrap_or_default())]
    Invalid { what: &'static str, message: String, help: Option<String> },
    #[error("in the {what}: {object} is being removed")]
    BeingRemoved { what: &'static str, object: Name },
    #[error(transparent)]
    Grounding(#[from] InterpretError),
    #[error(
        "a rule is made of `always`, `at-most-once` and `sometime-before`, with `and` and `forall`; \
         what has to be done is a mission, for `lamma submit`"
    )]
    NoRule,
}

impl From<ConditionError> for Rejection {
    fn from(error: ConditionError) -> Rejection {
        Rejection::BadRequest(error.to_string())
    }
}

pub(super) fn check_id(id: &str, of: &str) -> Result<(), Rejection> {
    if id.is_empty() || id.len() > MAX_ID_BYTES || id.contains(char::is_control) {
        let why = format!("a {of} id has 1 to {MAX_ID_BYTES} bytes and no control characters");
        return Err(Rejection::BadRequest(why));
    }
    Ok(())
}

pub(super) fn check_text(text: &str) -> Result<(), Rejection> {
    if text.trim().is_empty() || text.len() > MAX_TEXT_BYTES {
        let why = format!(
            "an instruction, goal or constraint must not be empty or longer than {MAX_TEXT_BYTES} bytes"
        );
        return Err(Rejection::BadRequest(why));
    }
    Ok(())
}

/// Nobody is there to confirm each turn of a series.
fn check_confirmation(submission: &Submission) -> Result<(), Rejection> {
    let is_read = matches!(submission.objective, Objective::Instruction(_));
    if submission.confirm && is_read && submission.every_ms.is_some() {
        let why = "a recurring instruction is read anew at each turn, so it cannot be confirmed: submit the goal of \
                   its reading instead";
        return Err(Rejection::BadRequest(why.into()));
    }
    Ok(())
}

impl Standing {
    pub(crate) fn request(&mut self, ticket: Ticket, request: Request) {
        if self.must_defer(&request) {
            return self.deferred.push((ticket, request));
        }
        let answer = match request {
            Request::Submit(submission) => self.submit_in_dialogue(submission),
            Request::Answer { id, answer } => self.answer(&id, &answer),
            Request::Status { id } => self.status(id.as_deref()),
            Request::Wait { id } => self.mission(&id),
            Request::Cancel { id } => self.cancel(&id),
            Request::AddRule { id, text } => match self.add_rule(ticket, id, text).transpose() {
                Some(answer) => answer,
                None => return,
            },
            Request::Rules => Ok(self.list_rules()),
            Request::RemoveRule { id } => return self.forward(ticket, OperatorInput::RemoveRule { id }),
            Request::Pause => return self.pause(ticket),
            Request::Resume => {
                self.set_paused(false);
                Ok(Answer::default())
            }
            Request::Events { after } => {
                self.store.events.after(after).map(|events| Answer { events, ..Answer::default() })
            }
            Request::Observe { observations } => {
                return self.forward(ticket, OperatorInput::Observe(observations));
            }
            Request::Resolve { attempt, done, observations: observed } => {
                return self.forward(ticket, OperatorInput::Resolve { attempt, done, observed });
            }
            Request::Add { name, object_type, facts } => {
                return self
                    .forward(ticket, OperatorInput::Add { object: Object { name, object_type }, facts });
            }
            Request::Remove { name } => match self.may_remove(&name) {
                Ok(()) => {
                    // Otherwise the robot might take up a load while the request is on its way.
                    if self.core.team().member(&Name::new(&name)).is_some() {
                        self.core.fence();
                    }
                    return self.forward(ticket, OperatorInput::Remove { name });
                }
                Err(rejection) => Err(rejection),
            },
            Request::Leave { robot } => self.set_duty(&robot, false),
            Request::Join { robot } => self.set_duty(&robot, true),
            Request::Down => {
                self.stopping.get_or_insert(self.core.now());
                self.core.interrupt();
                Ok(Answer::default())
            }
        };
        self.notices.push_back(Notice::Answer(ticket, answer));
    }

    pub(crate) fn take_up_deferred(&mut self) {
        for (ticket, request) in std::mem::take(&mut self.deferred) {
            self.request(ticket, request);
        }
    }

    pub(crate) fn mission(&self, id: &str) -> Result<Answer, Rejection> {
        let unknown =
            || Rejection::NotFound(format!("there is no mission {id:?}; `lamma status` lists them"));
        self.store.find(id).cloned().map(Answer::from).ok_or_else(unknown)
    }

    pub(crate) fn cancel(&mut self, id: &str) -> Result<Answer, Rejection> {
        self.reopen_question(id);
        let open = self.store.submitted().find(|mission| mission.id() == id);
        let keys = open.map(|mission| [Some(mission.key), self.open_occurrence(mission)]);
        for key in keys.into_iter().flatten().flatten() {
            if !self.store.is(key, State::Cancelling) {
                self.withdraw(key, None);
            }
        }
        self.mission(id)
    }

    pub(crate) fn submit(&mut self, submission: Submission) -> Result<Answer, Rejection> {
        let id = submission.id.clone();
        let text = submission.objective.text();
        if let Some(known) = self.store.find(&id) {
            return submission.repeating(known.clone());
        }
        check_id(&id, "mission")?;
        check_text(text)?;
        check_times(&submission)?;
        check_confirmation(&submission)?;
        if self.store.submitted().count() >= MAX_OPEN {
            return Err(Rejection::Limit(format!(
                "{MAX_OPEN} missions are open: wait for some, or cancel them"
            )));
        }
        let understanding = match &submission.objective {
            Objective::Goal(goal) => Some(self.parts_task(&self.condition(goal)?)),
            Objective::Instruction(_) => None,
        };
        let key = self.store.add(submission, self.core.now());
        self.set_timer(key);
        if let Some(understanding) = understanding {
            self.understand(key, understanding);
        }
        self.mission(&id)
    }

    /// Parses a condition and checks it against the world.
    pub(crate) fn condition(&self, text: &str) -> Result<Condition, ConditionError> {
        let goal = parse_condition(text)?;
        self.check_condition(&goal, text, "goal")?;
        self.core.interpreter().ground_condition(&goal)?;
        Ok(goal)
    }

    /// Checks the names and types in a condition of the `text`, which is a goal or a rule.
    pub(super) fn check_condition(
        &self,
        condition: &Condition,
        text: &str,
        what: &'static str,
    ) -> Result<(), ConditionError> {
        let team = self.core.team();
        let check = |objects: Vec<TypedName>| {
            let problem = Problem {
                name: Name::new(what),
                domain: team.domain.name.clone(),
                objects,
                init: Vec::new(),
                goal: condition.clone(),
                metric: None,
            };
            check_problem(&team.domain, &problem, &Source::new(format!("<{what}>"), text))
        };
        // The other objects of a large world are needed only for the advice in a message.
        let named = named_objects(condition);
        let mut report = check(team.objects.iter().filter(|it| named.contains(&it.name)).cloned().collect());
        if report.errors().next().is_some() {
            report = check(team.objects.clone());
        }
        if let Some(error) = report.errors().next() {
            return Err(ConditionError::Invalid {
                what,
                message: error.message.clone(),
                help: error.help.clone(),
            });
        }
        if let Some(gone) = self.pending_removals().find(|name| named.contains(name)) {
            return Err(ConditionError::BeingRemoved { what, object: gone });
        }
        Ok(())
    }

    fn status(&self, id: Option<&str>) -> Result<Answer, Rejection> {
        let missions = match id {
            Some(id) => self.mission(id)?.missions,
            None => self.store.all().cloned().collect(),
        };
        let robots = self.robot_statuses(&self.listed_agents());
        let metrics = id.is_none().then(|| self.metrics());
        let rounds = self.why_rounds().filter(|_| id.is_none());
        Ok(Answer { missions, robots, metrics, rounds, ..self.list_rules() })
    }

    /// Passes a request on to the arbiter. It is answered when a frame shows it, and so once it is journalled there.
    pub(super) fn forward(&mut self, ticket: Ticket, intervention: OperatorInput) {
        let kind = match intervention {
            OperatorInput::AddRule { .. } => Forwarded::AddRule,
            OperatorInput::RemoveRule { .. } => Forwarded::RemoveRule,
            _ => Forwarded::Other,
        };
        if let Some(number) = self.core.intervene(intervention) {
            self.intervening.insert(number, (ticket, kind));
        } else {
            let why = format!("{MAX_INTERVENTIONS} observations are waiting for the simulator: try again");
            self.notices.push_back(Notice::Answer(ticket, Err(Rejection::Limit(why))));
        }
    }

    pub(crate) fn answer_interventions(&mut self) {
        // A client may name an added object in its next request, so the fact table has to be here too.
        if !self.core.view().is_readable() {
            return;
        }
        self.core.drop_handled_inputs();
        let status = self.core.view().status();
        while let Some(waiting) =
            self.intervening.first_entry().filter(|first| *first.key() <= status.handled)
        {
            let (number, (ticket, kind)) = waiting.remove_entry();
            let answer = match (status.rejected.iter().find(|(rejected, _)| *rejected == number), kind) {
                (Some((_, why)), Forwarded::RemoveRule) => Err(Rejection::NotFound(why.clone())),
                (Some((_, why)), _) => Err(Rejection::BadRequest(why.clone())),
                (None, Forwarded::Other) => Ok(Answer::default()),
                (None, _) => Ok(self.list_rules()),
            };
            self.notices.push_back(Notice::Answer(ticket, answer));
        }
    }

    /// Once the steps in flight have ended, publishes a result: that makes the supervisor end the processes.
    pub(crate) fn go_down(&mut self) {
        let Some(since) = self.stopping else { return };
        let drained = self.core.activity() == Activity::Idle && self.core.running_attempts().next().is_none();
        if drained || self.core.now() >= since.after_ms(DRAIN_MS) {
            self.core.shut_down();
        }
    }
}
