//! The dialogue with a standing team: instructions are read, questions answered, and impossible missions reconsidered.

use std::collections::BTreeSet;

use lamma_lm::internal::{MOST_ANSWERS, Response, with_answer};
use lamma_pddl::{parse_condition, parse_ground_atom};
use lamma_protocol::JobId;
use lamma_protocol::internal::{OperatorInput, Output};

use super::requests::check_text;
use crate::language::interpreted::CONFIRMATION;
use crate::language::question::objection;
use crate::language::rule::RuleMeaning;
use crate::language::turn::{Directive, Previous, TurnMeaning, TurnReading, Verdict};
use crate::machine::work::{Work, WorkKind};
use crate::mission::result::OutcomeKind;
use crate::mission::understand::MissionSpec;
use crate::standing::Standing;
use crate::standing::api::{Answer, MissionStatus, Notice, Objective, Rejection, State, Submission, Ticket};
use crate::standing::missions::jobs::StandingJob;
use crate::standing::missions::timers::check_times;
use crate::standing::state::conversation::{Conversation, MOST_QUESTIONS};
use crate::standing::state::store::{Key, MAX_OPEN, Open};

/// The job that seeks another reading of an impossible mission.
pub(crate) const RECONSIDERING_JOB: JobId = JobId(1 << 61);
/// Under this ticket the arbiter is asked for a rule that an instruction sets. Clients' tickets count up from 1.
const RULE_TICKET: Ticket = Ticket(u64::MAX);

#[derive(Debug, Default)]
pub(crate) struct Dialogue {
    pub conversation: Conversation,
    /// The mission whose rule is with the arbiter.
    imposing: Option<Key>,
    /// The mission about which the model is being asked again.
    reconsidering: Option<Key>,
    /// The impossible missions about which it has yet to be asked, and those about which it has been.
    impossible: BTreeSet<Key>,
    reconsidered: BTreeSet<Key>,
}

/// A mission's instruction with the answers in words.
fn full_text(status: &MissionStatus) -> String {
    let words = status.answers.iter().filter(|answer| Response::of(answer) == Response::Words);
    words
        .fold(status.submission.objective.text().trim().to_owned(), |text, answer| with_answer(&text, answer))
}

impl Standing {
    /// A client's submission, to which the next one may refer.
    pub(super) fn submit_in_dialogue(&mut self, submission: Submission) -> Result<Answer, Rejection> {
        let id = submission.id.clone();
        let is_new = self.store.find(&id).is_none();
        let answer = self.submit(submission)?;
        if let Some(key) = self.store.key_of(&id).filter(|_| is_new && self.rules.has_dialogue) {
            self.dialogue.conversation.begin(key, &id);
        }
        Ok(answer)
    }

    /// The job that reads a mission's instruction; `None` while it waits for its rule.
    pub(crate) fn reading_job(&self, mission: &Open) -> Option<StandingJob> {
        if !self.rules.has_dialogue {
            return Some(StandingJob::Read(
                mission.status.submission.clone(),
                self.core.expected_state()?.facts,
            ));
        }
        if self.dialogue.conversation.get(mission.key).is_some_and(|exchange| exchange.pending.is_some()) {
            return None;
        }
        self.turn_job(mission, None)
    }

    pub(crate) fn turn_job(&self, mission: &Open, objection: Option<String>) -> Option<StandingJob> {
        let reading = TurnReading {
            text: full_text(&mission.status),
            assume: mission.status.submission.assume,
            state: self.core.expected_state()?,
            markers: self.core.markers(),
            team: self.core.team().clone(),
            previous: self.previous(mission.key),
            objection,
        };
        Some(StandingJob::Core(Work(WorkKind::ReadTurn(Box::new(reading)))))
    }

    fn previous(&self, key: Key) -> Option<Previous> {
        let (key, exchange) = self.dialogue.conversation.before(key)?;
        let status = self.store.find(&exchange.id)?;
        let is_open = self.store.get(key).is_some();
        let mission = match &status.submission.objective {
            Objective::Goal(goal) => parse_condition(goal).ok().map(|goal| self.parts_task(&goal)),
            Objective::Instruction(_) => exchange.mission.clone(),
        };
        let origins = match &exchange.origins {
            Some(facts) => facts.iter().filter_map(|fact| parse_ground_atom(fact).ok()).collect(),
            // It has not begun, so its objects are where they were.
            None if is_open => self.core.expected_state()?.facts,
            None => BTreeSet::new(),
        };
        let asked = (status.state == State::NeedsClarification).then(|| full_text(status));
        let has_rule = self.core.rules().any(|rule| rule.id == exchange.id);
        Some(Previous { id: exchange.id.clone(), is_open, has_rule, asked, mission, origins })
    }

    /// A mission's instruction has been read.
    pub(crate) fn turn_read(&mut self, key: Key, TurnMeaning(verdict): TurnMeaning) {
        let settled = if let Verdict::Act(it) = &verdict { it.settles.as_deref() } else { None };
        let must_confirm = self.store.get(key).is_some_and(|mission| mission.status.submission.confirm)
            || settled.and_then(|id| self.store.find(id)).is_some_and(|asked| asked.submission.confirm);
        match verdict {
            Verdict::Act(directive) if must_confirm => {
                self.ask(key, CONFIRMATION.to_owned(), vec![*directive])
            }
            Verdict::Act(directive) => self.adopt(key, *directive),
            Verdict::Ask(question, offered) => self.ask(key, question, offered),
            Verdict::Fail(outcome, why) => {
                self.store.end(key, State::Failed, outcome, Some(why), self.core.now())
            }
        }
    }

    fn offer(&mut self, key: Key, offered: Vec<Directive>) {
        let Some(id) = self.store.get(key).map(|mission| mission.id().to_owned()) else { return };
        self.store
            .edit(key, |mission| mission.status.readings = offered.iter().map(Directive::reading).collect());
        if self.rules.has_dialogue {
            self.dialogue.conversation.edit(key, &id, |exchange| exchange.offered = offered);
        }
    }

    fn ask(&mut self, key: Key, question: String, offered: Vec<Directive>) {
        self.offer(key, offered);
        self.store.edit(key, |mission| mission.status.read_back = None);
        let now = self.core.now();
        self.store.end(key, State::NeedsClarification, OutcomeKind::NeedsClarification, Some(question), now);
    }

    /// Does what an instruction says, or first has its rule imposed.
    fn adopt(&mut self, key: Key, directive: Directive) {
        let Some(open) = self.store.get(key).filter(|mission| mission.is(State::Queued)) else { return };
        let id = open.id().to_owned();
        let delayed = Submission { after_ms: directive.after_ms, ..open.status.submission.clone() };
        if let Err(rejection) = check_times(&delayed) {
            return self.ask(key, format!("I cannot wait so long: {rejection}"), Vec::new());
        }
        let read_back = Some(directive.read_back.clone()).filter(|text| !text.is_empty());
        self.store.edit(key, |mission| mission.status.read_back = read_back);
        if directive.rule.is_some() {
            return self.dialogue.conversation.edit(key, &id, |exchange| exchange.pending = Some(directive));
        }
        let cancelled = directive.cancels.and_then(|id| self.cancel(&id).ok()?.missions.pop());
        if let Some(other) = cancelled.filter(|it| !matches!(it.state, State::Cancelling | State::Cancelled))
        {
            let why = format!("{} had ended already", other.submission.id);
            return self.store.end(key, State::Failed, OutcomeKind::GaveUp, Some(why), self.core.now());
        }
        if let Some(asked) = directive.settles
            && !self.close_question(&asked, &id)
        {
            let why = format!("the question about {asked} had been answered already");
            return self.store.end(key, State::Failed, OutcomeKind::GaveUp, Some(why), self.core.now());
        }
        let Some(mut task) = directive.mission else {
            return self.store.end(key, State::Done, OutcomeKind::Success, None, self.core.now());
        };
        if self.dialogue.conversation.get(key).is_some() {
            self.dialogue.conversation.edit(key, &id, |exchange| exchange.mission = Some(task.clone()));
        }
        if delayed.after_ms.is_some() {
            self.store.edit(key, |mission| mission.status.submission = delayed);
            self.set_timer(key);
        }
        self.take_deadline(key, &mut task);
        self.understand(key, task);
    }

    /// Ends a mission whose work another one does, so that no second answer has it done twice. False if it has no question.
    fn close_question(&mut self, id: &str, answered_by: &str) -> bool {
        let asked = self.store.find(id).filter(|status| status.state == State::NeedsClarification);
        let Some((submission, old)) = asked.map(|it| it.submission.clone()).zip(self.store.key_of(id)) else {
            return false;
        };
        let key = self.add_again(old, submission);
        let why = format!("its question is answered by {answered_by}");
        self.store.end(key, State::Cancelled, OutcomeKind::GaveUp, Some(why), self.core.now());
        true
    }

    /// A mission that has ended can change only under a new key.
    fn add_again(&mut self, old: Key, submission: Submission) -> Key {
        self.store.forget(old);
        self.dialogue.conversation.forget(old);
        self.store.add(submission, self.core.now())
    }

    /// Settles a question. The mission is queued again under its id, behind those that have come meanwhile.
    pub(crate) fn answer(&mut self, id: &str, words: &str) -> Result<Answer, Rejection> {
        if words.trim().is_empty() {
            return Err(Rejection::BadRequest(
                "the answer is empty: give a reading's number, or words".into(),
            ));
        }
        check_text(words)?;
        let Some((mut status, key)) = self.store.find(id).cloned().zip(self.store.key_of(id)) else {
            return Err(Rejection::NotFound(format!(
                "there is no recent mission {id:?}; `lamma status` lists those that can be answered"
            )));
        };
        let is_settled = self.store.get(key).is_some_and(|mission| mission.attempts.is_empty());
        let is_offered = status.state == State::Blocked && !status.readings.is_empty() && is_settled;
        let is_asked = status.state == State::NeedsClarification || is_offered;
        let response = Response::of(words);
        // A client repeats a request whose answer it has not got. The same choice may be meant for a new question.
        let is_repeated = status.answers.last().is_some_and(|last| last == words);
        if is_repeated && (!is_asked || response == Response::Words) {
            return Ok(status.into());
        }
        if !is_asked {
            return Err(Rejection::BadRequest(format!("{id} has no open question: it is {}", status.state)));
        }
        let chosen = self.chosen(key, &status, response)?;
        if self.store.submitted().count() >= MAX_OPEN + usize::from(is_offered) {
            return Err(Rejection::Limit(format!(
                "{MAX_OPEN} missions are open: wait for some, or cancel them"
            )));
        }
        status.answers.push(words.to_owned());
        let key = self.reopen(key, status);
        match chosen {
            Some(directive) => self.adopt(key, directive),
            None if response == Response::No => self.withdraw(key, None),
            None => {}
        }
        self.mission(id)
    }

    fn chosen(
        &self,
        key: Key,
        status: &MissionStatus,
        response: Response,
    ) -> Result<Option<Directive>, Rejection> {
        let id = &status.submission.id;
        let offered = self.dialogue.conversation.get(key).map_or(&[][..], |exchange| &exchange.offered);
        let why = match (response, offered.len()) {
            (Response::Words | Response::No, _) => return Ok(None),
            (Response::Yes, 1) => return Ok(offered.first().cloned()),
            (Response::Reading(number), count) if (1..=count).contains(&number) => {
                return Ok(Some(offered[number - 1].clone()));
            }
            (_, 0) if status.readings.is_empty() => format!("{id} offers no reading: answer in words"),
            (_, 0) => {
                format!("only the last {MOST_QUESTIONS} questions keep their readings: answer in words")
            }
            (_, 1) => format!("{id} offers one reading: answer with 1, or in words"),
            (_, count) => format!("{id} offers {count} readings: answer with 1 to {count}, or in words"),
        };
        Err(Rejection::BadRequest(why))
    }

    /// Queues a mission again if it has a question, so that it can be withdrawn as any open one.
    pub(super) fn reopen_question(&mut self, id: &str) {
        let asked = self.store.find(id).filter(|status| status.state == State::NeedsClarification);
        if let Some((status, key)) = asked.cloned().zip(self.store.key_of(id)) {
            self.reopen(key, status);
        }
    }

    fn reopen(&mut self, old: Key, status: MissionStatus) -> Key {
        let MissionStatus { submission, mut answers, robots, .. } = status;
        answers.drain(..answers.len().saturating_sub(MOST_ANSWERS));
        let id = submission.id.clone();
        let origins = self.store.get(old).and_then(|mission| mission.origins.clone());
        let key = self.add_again(old, submission);
        self.store.edit(key, |mission| {
            mission.status.answers = answers;
            mission.status.robots = robots;
            mission.origins = origins;
        });
        self.dialogue.conversation.begin(key, &id);
        key
    }

    /// Called after each input, before its news are passed on.
    pub(crate) fn follow_dialogue(&mut self) {
        self.note_beginnings();
        self.take_rule_answer();
        self.impose_next_rule();
        if self.rules.reconsiders {
            self.watch_impossible_missions();
            self.reconsider_next();
        }
    }

    fn note_beginnings(&mut self) {
        let unknown = self.dialogue.conversation.all().filter(|(_, exchange)| exchange.origins.is_none());
        let begun = Vec::from_iter(
            unknown.filter_map(|(key, _)| self.store.get(key)).filter(|it| it.origins.is_some()),
        );
        for mission in begun {
            let origins = mission.origins.clone();
            self.dialogue.conversation.edit(mission.key, mission.id(), |exchange| exchange.origins = origins);
        }
    }

    fn impose_next_rule(&mut self) {
        let next = self
            .dialogue
            .conversation
            .all()
            .find_map(|(key, it)| Some((key, it.id.clone(), it.pending.as_ref()?.rule.clone()?)));
        let Some((key, id, (source, RuleMeaning { prohibitions, constraint }))) = next else { return };
        if self.dialogue.imposing.is_some() || self.must_defer_rule() {
            return;
        }
        if !self.store.is(key, State::Queued) {
            return self.dialogue.conversation.edit(key, &id, |exchange| exchange.pending = None);
        }
        self.dialogue.imposing = Some(key);
        self.impose(
            RULE_TICKET,
            OperatorInput::AddRule { id, constraint, source: Some(source), prohibitions },
        );
    }

    fn take_rule_answer(&mut self) {
        let is_ours = |notice: &Notice| matches!(notice, Notice::Answer(RULE_TICKET, _));
        let Some(key) = self.dialogue.imposing else { return };
        let notice = self.notices.iter().position(is_ours).and_then(|at| self.notices.remove(at));
        let Some(Notice::Answer(_, answer)) = notice else { return };
        self.dialogue.imposing = None;
        let Some(exchange) = self.dialogue.conversation.get(key).cloned() else { return };
        self.dialogue.conversation.edit(key, &exchange.id, |exchange| exchange.pending = None);
        match (answer, exchange.pending) {
            (Ok(_), Some(directive)) => self.adopt(key, Directive { rule: None, ..directive }),
            (Ok(_), None) => {}
            (Err(why), _) => {
                let why = format!("its rule is refused, so nothing is done: {why}");
                self.store.end(key, State::Failed, OutcomeKind::GaveUp, Some(why), self.core.now());
            }
        }
    }

    /// A mission that goes on again no longer offers another reading.
    fn watch_impossible_missions(&mut self) {
        let changed =
            Vec::from_iter(self.store.news.iter().filter_map(|it| self.store.key_of(&it.submission.id)));
        for key in changed {
            let Some(mission) = self.store.get(key) else {
                self.dialogue.reconsidered.remove(&key);
                continue;
            };
            let is_read = matches!(mission.status.submission.objective, Objective::Instruction(_));
            if !mission.is(State::Blocked) && !mission.status.readings.is_empty() {
                self.offer(key, Vec::new());
            } else if mission.is(State::Blocked) && is_read && self.dialogue.reconsidered.insert(key) {
                self.dialogue.impossible.insert(key);
            }
        }
    }

    fn reconsider_next(&mut self) {
        if self.dialogue.reconsidering.is_some() || !self.core.view().is_readable() {
            return;
        }
        let Some(key) = self.dialogue.impossible.pop_first() else { return };
        let job = self.store.get(key).filter(|mission| mission.is(State::Blocked)).and_then(|mission| {
            let why = objection(mission.status.read_back.as_deref(), mission.status.reason.as_deref()?);
            self.turn_job(mission, Some(why))
        });
        if let Some(job) = job {
            self.dialogue.reconsidering = Some(key);
            self.outputs.push_back(Output::Spawn(RECONSIDERING_JOB, job));
        }
    }

    /// The model has answered about an impossible mission. Whatever it says is only offered.
    pub(crate) fn reconsidered(&mut self, TurnMeaning(verdict): TurnMeaning) {
        let Some(key) = self.dialogue.reconsidering.take() else { return };
        let Some(mission) = self.store.get(key).filter(|mission| mission.is(State::Blocked)) else { return };
        let mut others = match verdict {
            Verdict::Act(directive) => vec![*directive],
            Verdict::Ask(_, offered) => offered,
            Verdict::Fail(..) => Vec::new(),
        };
        let is_new =
            |other: &MissionSpec| !mission.understanding.as_ref().is_some_and(|it| it.asks_the_same(other));
        others.retain(|other| other.mission.as_ref().is_some_and(is_new));
        self.offer(key, others);
    }
}
