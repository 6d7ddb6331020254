//! The dialogue with a standing team: instructions are read, questions answered, and impossible missions reconsidered.
//!
//! `Clients` passes in the requests, and the results of the workers that read instructions. A *reading* is one meaning
//! that an instruction may have, and a `Directive` is what that meaning has the team do. A *read-back* states it in
//! English. If a mission is blocked, the language model may be asked to *reconsider*: to offer another reading.

use std::collections::BTreeSet;

use lamma_lm::{FollowUp, MOST_ANSWERS, Response, Times, with_answer};
use lamma_machine::language::confirmation::Confirmation;
use lamma_machine::language::question::objection;
use lamma_machine::language::rule::RuleMeaning;
use lamma_machine::language::turn::{Directive, Previous, TurnReading, Verdict};
use lamma_machine::machine::service::ServiceView;
use lamma_machine::machine::work::Work;
use lamma_pddl::{Name, parse_condition, parse_ground_atom};
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_protocol::Output;
use lamma_protocol::message::OperatorInput;

use super::conversation::{Conversation, Exchange, MOST_QUESTIONS};
use super::finished_work::with_finished_work;
use crate::api::{Answer, MissionStatus, Objective, Rejection, State, Submission};
use crate::commands::Commands;
use crate::context::Context;
use crate::jobs::{RECONSIDERING, StandingJob};
use crate::lifecycle::endings::{cancel, wind_up, withdraw};
use crate::lifecycle::extent::{extended, in_force};
use crate::lifecycle::goals::{take_deadline, understand};
use crate::lifecycle::series::read_each_turn;
use crate::lifecycle::submission::{check_id, check_room, check_text, check_times, set_timer, submit};
use crate::missions::{Key, Mission, Missions, Phase};
use crate::outbox::Outbox;
use crate::vocabulary::Vocabulary;

/// The client of the submissions that name none: the programs on the control socket.
const SOCKET: &str = "socket";

#[derive(Debug, Default)]
pub(crate) struct Dialogue {
    pub conversation: Conversation,
    /// The mission whose rule has been sent to the arbiter, which has not answered yet.
    imposing: Option<Key>,
    /// The mission about which the model is being asked again.
    reconsidering: Option<Key>,
    /// The blocked missions about which the model has yet to be asked.
    impossible: BTreeSet<Key>,
    /// The blocked missions that have been queued for reconsidering, which happens once for each.
    reconsidered: BTreeSet<Key>,
}

fn is_blocked(mission: &Mission) -> bool {
    mission.status.state == State::Blocked
}

/// The robots that an instruction takes last, where it leaves the choice: those off duty, staying, paused or bound to a series.
pub(super) fn unfree_robots(core: &ServiceView, missions: &Missions) -> BTreeSet<Name> {
    let roster = core.roster();
    let away = roster.off_duty.iter().chain(&roster.halted).map(|agent| Name::new(core.name_of(*agent)));
    let series = missions.unusual(Mission::is_series);
    let bound = series.flat_map(Mission::subgoals).flat_map(|subgoal| &subgoal.meant_for);
    away.chain(bound.map(Name::new)).collect()
}

/// A mission's instruction with the answers in words.
pub(super) fn full_text(status: &MissionStatus) -> String {
    let words = status.answers.iter().filter(|answer| Response::of(answer) == Response::Words);
    words
        .fold(status.submission.objective.text().trim().to_owned(), |text, answer| with_answer(&text, answer))
}

impl Dialogue {
    /// A client's submission, to which its next one may refer.
    pub fn submit(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        mut submission: Submission,
    ) -> Result<Answer, Rejection> {
        let client = submission.client.take().unwrap_or_else(|| SOCKET.into());
        check_id(&client, "client")?;
        let id = submission.id.clone();
        let is_new = missions.find(&id).is_none();
        let answer = submit(&cx.core, &cx.vocabulary, missions, submission)?;
        if let Some(key) = missions.key_of(&id).filter(|_| is_new) {
            self.conversation.begin(key, &id, Some(client));
        }
        Ok(answer)
    }

    /// The job that reads a mission's instruction, or allocates it again; `None` while it waits for its rule.
    pub(crate) fn reading_job(
        &self,
        cx: &Context,
        missions: &Missions,
        mission: &Mission,
        unfree: &BTreeSet<Name>,
    ) -> Option<StandingJob> {
        if let Phase::Allocating(_) = mission.phase() {
            return self.turn_job(
                &cx.core,
                &cx.vocabulary,
                missions,
                mission,
                unfree,
                mission.history.failed_allocations.last().cloned(),
            );
        }
        if self.awaits_rule(mission.key) {
            return None;
        }
        self.turn_job(&cx.core, &cx.vocabulary, missions, mission, unfree, None)
    }

    /// Whether a mission has been read, and its rule is not in force yet.
    pub(crate) fn awaits_rule(&self, key: Key) -> bool {
        self.conversation.get(key).is_some_and(|exchange| exchange.pending.is_some())
    }

    fn turn_job(
        &self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        missions: &Missions,
        mission: &Mission,
        unfree: &BTreeSet<Name>,
        objection: Option<String>,
    ) -> Option<StandingJob> {
        let reading = TurnReading {
            text: full_text(&mission.status),
            assume: mission.status.submission.assume,
            is_tidy: core.tidies(true, mission.status.submission.tidy),
            state: core.expected_state()?,
            markers: core.markers(),
            team: core.team().clone(),
            off_duty: unfree.clone(),
            previous: self.previous(core, vocabulary, missions, mission.key),
            objection,
        };
        Some(StandingJob::Core(Work::ReadTurn(Box::new(reading))))
    }

    fn previous(
        &self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        missions: &Missions,
        key: Key,
    ) -> Option<Previous> {
        let (key, exchange) = self.conversation.before(key)?;
        let status = missions.find(&exchange.id)?;
        let is_open = missions.get(key).is_some();
        let mission = match &status.submission.objective {
            Objective::Goal(goal) => parse_condition(goal).ok().map(|goal| vocabulary.parts_task(&goal)),
            Objective::Instruction(_) => exchange.mission.clone(),
        };
        let origins = match &exchange.origins {
            Some(facts) => facts.iter().filter_map(|fact| parse_ground_atom(fact).ok()).collect(),
            // The mission has not begun, so its objects are still at their origins.
            None if is_open => core.expected_state()?.facts,
            None => BTreeSet::new(),
        };
        let asked = (status.state == State::NeedsClarification).then(|| full_text(status));
        let has_rule = core.rules().any(|rule| rule.id == exchange.id);
        Some(Previous { id: exchange.id.clone(), is_open, has_rule, asked, mission, origins })
    }

    /// A mission's instruction has been read.
    pub(crate) fn turn_read(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        key: Key,
        verdict: Verdict,
    ) -> Commands {
        let Some(mission) = missions.get(key) else { return Commands::default() };
        let own = &mission.status.submission;
        let settled = if let Verdict::Act(it) = &verdict { it.settles.as_deref() } else { None };
        let is_demanded = |id| missions.find(id).is_some_and(|it| it.submission.confirm == Some(true));
        let wish = if settled.is_some_and(is_demanded) { Some(true) } else { own.confirm };
        let confirmation = Confirmation::of(wish, cx.core.view().status().has_executors);
        match with_finished_work(&cx.core, mission, verdict) {
            Verdict::Act(directive) => {
                if let Some(question) = directive.question(confirmation) {
                    self.ask(missions, key, question, vec![*directive]);
                } else if own.every_ms.is_some() && mission.status.answers.is_empty() {
                    read_each_turn(missions, key, directive.read_back);
                } else {
                    return self.adopt(cx, missions, key, *directive);
                }
            }
            Verdict::Ask(question, offered) => self.ask(missions, key, question, offered),
            Verdict::Fail(outcome, why) => {
                missions.end(key, State::Failed, outcome, Some(why));
            }
        }
        Commands::default()
    }

    fn offer(&mut self, missions: &mut Missions, key: Key, offered: Vec<Directive>) {
        let Some(id) = missions.get(key).map(|mission| mission.id().to_owned()) else { return };
        missions
            .edit(key, |mission| mission.status.readings = offered.iter().map(Directive::reading).collect());
        self.conversation.edit(key, &id, |exchange| exchange.offered = offered);
    }

    fn ask(&mut self, missions: &mut Missions, key: Key, question: String, offered: Vec<Directive>) {
        self.offer(missions, key, offered);
        missions.edit(key, |mission| mission.status.read_back = None);
        missions.end(key, State::NeedsClarification, OutcomeKind::NeedsClarification, Some(question));
    }

    /// Does what an instruction says, or first has its rule imposed.
    fn adopt(&mut self, cx: &Context, missions: &mut Missions, key: Key, directive: Directive) -> Commands {
        let mut commands = Commands::default();
        let Some(open) = missions.get(key).filter(|mission| mission.status.state == State::Queued) else {
            return commands;
        };
        let id = open.id().to_owned();
        let own = &open.status.submission;
        let spoken = directive.mission.as_ref().map(|task| task.extent).unwrap_or_default();
        let has_period = own.every_ms.is_some();
        let delayed = Submission { after_ms: directive.after_ms.or(own.after_ms), ..own.clone() };
        // With a period, the words are about each turn, and `times` is about the series.
        let (extent, submission) = if has_period {
            (in_force(spoken, &Submission { times: None, ..own.clone() }, true), delayed)
        } else {
            let extent = in_force(spoken, own, open.series.is_some());
            (extent, extended(delayed, extent))
        };
        if let Err(rejection) = check_times(&submission) {
            self.ask(
                missions,
                key,
                format!("I cannot meet these timing requirements: {rejection}"),
                Vec::new(),
            );
            return commands;
        }
        let read_back = Some(spoken.restate(&directive.read_back, &extent)).filter(|text| !text.is_empty());
        missions.edit(key, |mission| mission.status.read_back = read_back);
        if directive.rule.is_some() {
            self.conversation.edit(key, &id, |exchange| exchange.pending = Some(directive));
            return commands;
        }
        if let Some(other) = &directive.cancels {
            commands = self.cancel(cx, missions, other);
        }
        let cancelled = directive.cancels.and_then(|id| missions.find(&id));
        if let Some(other) = cancelled.filter(|it| !matches!(it.state, State::Cancelling | State::Cancelled))
        {
            let why = format!("{} had already ended", other.submission.id);
            missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
            return commands;
        }
        if let Some(asked) = directive.settles
            && !self.close_question(missions, &asked, &id)
        {
            let why = format!("the question about {asked} had already been answered");
            missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
            return commands;
        }
        let Some(mut task) = directive.mission else {
            missions.end(key, State::Done, OutcomeKind::Success, None);
            return commands;
        };
        if self.conversation.get(key).is_some() {
            self.conversation.edit(key, &id, |exchange| exchange.mission = Some(task.clone()));
        }
        missions.edit(key, |mission| {
            mission.owes_renewal |= extent.again;
            mission.turns.is_endless = extent.times == Some(Times::Endless);
            mission.status.submission = submission;
        });
        if directive.after_ms.is_some() {
            set_timer(missions, key);
        }
        take_deadline(&cx.settings, missions, key, &mut task);
        understand(&cx.core, &cx.vocabulary, missions, key, task);
        commands
    }

    /// Ends the mission `id`, whose question the mission `answered_by` has answered, so that a second answer cannot
    /// have the work done twice. False if it has no open question.
    fn close_question(&mut self, missions: &mut Missions, id: &str, answered_by: &str) -> bool {
        let asked = missions.find(id).filter(|status| status.state == State::NeedsClarification);
        let Some((submission, old)) = asked.map(|it| it.submission.clone()).zip(missions.key_of(id)) else {
            return false;
        };
        let key = self.add_again(missions, old, submission);
        let why = format!("its question was answered by {answered_by}");
        missions.end(key, State::Cancelled, OutcomeKind::GaveUp, Some(why));
        true
    }

    /// Adds a mission again under a new key, since a mission that has ended cannot change.
    fn add_again(&mut self, missions: &mut Missions, old: Key, submission: Submission) -> Key {
        missions.forget(old);
        self.conversation.forget(old);
        missions.add(submission)
    }

    /// Settles a question. The mission is queued again under its id, behind those that have come meanwhile.
    pub fn answer(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        id: &str,
        words: &str,
    ) -> Result<Commands, Rejection> {
        if words.trim().is_empty() {
            return Err(Rejection::BadRequest(
                "the answer is empty: give the number of a reading, or describe what you want".into(),
            ));
        }
        check_text(words)?;
        let Some((mut status, key)) = missions.find(id).cloned().zip(missions.key_of(id)) else {
            return Err(Rejection::NotFound(format!(
                "there is no recent mission {id:?}; `lamma status` lists those that can be answered"
            )));
        };
        let is_settled = missions.get(key).is_some_and(|mission| mission.attempts.is_empty());
        let is_offered = status.state == State::Blocked && !status.readings.is_empty() && is_settled;
        let is_asked = status.state == State::NeedsClarification || is_offered;
        let response = self.response(key, words);
        // A client repeats a request whose answer it has not got. The same choice may be meant for a new question.
        let is_repeated = status.answers.last().is_some_and(|last| last == words);
        if is_repeated && (!is_asked || response == Response::Words) {
            return Ok(Commands::default());
        }
        if !is_asked {
            return Err(Rejection::BadRequest(format!("{id} has no open question: it is {}", status.state)));
        }
        let chosen = self.chosen(key, &status, response)?;
        check_room(missions.count() - usize::from(is_offered))?;
        status.answers.push(words.to_owned());
        let key = self.reopen(missions, key, status);
        let commands = match chosen {
            Some(directive) => self.adopt(cx, missions, key, directive),
            None if response == Response::No => withdraw(&cx.core, &cx.progress, missions, key, None),
            None => Commands::default(),
        };
        Ok(wind_up(cx, missions, commands))
    }

    /// "Again" accepts an offer to do finished work anew. Otherwise it would be about the mission before.
    fn response(&self, key: Key, words: &str) -> Response {
        let first =
            self.conversation.get(key).and_then(|exchange| exchange.offered.first()?.mission.as_ref());
        if first.is_some_and(|task| task.extent.again) && FollowUp::of(words) == Some(FollowUp::Again) {
            return Response::Reading(1);
        }
        Response::of(words)
    }

    fn chosen(
        &self,
        key: Key,
        status: &MissionStatus,
        response: Response,
    ) -> Result<Option<Directive>, Rejection> {
        let id = &status.submission.id;
        let offered = self.conversation.get(key).map_or(&[][..], |exchange| &exchange.offered);
        let why = match (response, offered.len()) {
            (Response::Words | Response::No, _) => return Ok(None),
            (Response::Yes, 1) => return Ok(offered.first().cloned()),
            (Response::Reading(number), count) if (1..=count).contains(&number) => {
                return Ok(Some(offered[number - 1].clone()));
            }
            (_, 0) if status.readings.is_empty() => {
                format!("{id} has no readings to choose from: describe what you want instead")
            }
            (_, 0) => {
                format!(
                    "readings are only kept for the last {MOST_QUESTIONS} questions: describe what you \
                 want instead"
                )
            }
            (_, 1) => format!("{id} offers one reading: answer 1 to accept it, or describe what you want"),
            (_, count) => {
                format!(
                    "{id} offers {count} readings: answer with a number from 1 to {count}, or \
                 describe what you want"
                )
            }
        };
        Err(Rejection::BadRequest(why))
    }

    /// Withdraws a mission. A mission that has a question is queued again first, so that it ends like any open mission.
    pub fn cancel(&mut self, cx: &Context, missions: &mut Missions, id: &str) -> Commands {
        let asked = missions.find(id).filter(|status| status.state == State::NeedsClarification);
        if let Some((status, key)) = asked.cloned().zip(missions.key_of(id)) {
            self.reopen(missions, key, status);
        }
        cancel(cx, missions, id)
    }

    fn reopen(&mut self, missions: &mut Missions, old: Key, status: MissionStatus) -> Key {
        let MissionStatus { submission, mut answers, robots, .. } = status;
        answers.drain(..answers.len().saturating_sub(MOST_ANSWERS));
        let id = submission.id.clone();
        let origins = missions.get(old).and_then(|mission| mission.origins.clone());
        let client = self.conversation.get(old).and_then(|exchange| exchange.client.clone());
        let key = self.add_again(missions, old, submission);
        missions.edit(key, |mission| {
            mission.status.answers = answers;
            mission.status.robots = robots;
            mission.origins = origins;
        });
        self.conversation.begin(key, &id, client);
        key
    }

    /// Called after each input, before its news are passed on.
    pub(crate) fn follow(&mut self, cx: &Context, missions: &mut Missions, outbox: &mut Outbox) {
        self.note_beginnings(missions);
        if cx.settings.reconsiders {
            self.watch_impossible_missions(missions);
            self.reconsider_next(&cx.core, &cx.vocabulary, missions, outbox);
        }
    }

    fn note_beginnings(&mut self, missions: &Missions) {
        let unknown = self.conversation.all().filter(|(_, exchange)| exchange.origins.is_none());
        let begun = Vec::from_iter(
            unknown.filter_map(|(key, _)| missions.get(key)).filter(|it| it.origins.is_some()),
        );
        for mission in begun {
            let origins = mission.origins.clone();
            self.conversation.edit(mission.key, mission.id(), |exchange| exchange.origins = origins);
        }
    }

    /// The next rule that an instruction sets, for the arbiter.
    pub(crate) fn next_rule(&mut self, missions: &Missions) -> Option<OperatorInput> {
        if self.imposing.is_some() {
            return None;
        }
        let pending =
            |(key, it): (Key, &Exchange)| Some((key, it.id.clone(), it.pending.as_ref()?.rule.clone()?));
        let (key, id, (source, RuleMeaning { prohibitions, constraint })) =
            self.conversation.all().find_map(pending)?;
        if !missions.is(key, |mission| mission.status.state == State::Queued) {
            self.conversation.edit(key, &id, |exchange| exchange.pending = None);
            return None;
        }
        self.imposing = Some(key);
        Some(OperatorInput::AddRule { id, constraint, source: Some(source), prohibitions })
    }

    /// The arbiter has accepted or refused the rule from `next_rule`: its mission goes on, or fails.
    pub(crate) fn rule_imposed(
        &mut self,
        cx: &Context,
        missions: &mut Missions,
        answer: Result<(), Rejection>,
    ) -> Commands {
        let Some(key) = self.imposing.take() else { return Commands::default() };
        let Some(exchange) = self.conversation.get(key).cloned() else { return Commands::default() };
        self.conversation.edit(key, &exchange.id, |exchange| exchange.pending = None);
        match (answer, exchange.pending) {
            (Ok(()), Some(directive)) => {
                return self.adopt(cx, missions, key, Directive { rule: None, ..directive });
            }
            (Ok(()), None) => {}
            (Err(why), _) => {
                let why = format!("its rule was rejected, so nothing was done: {why}");
                missions.end(key, State::Failed, OutcomeKind::GaveUp, Some(why));
            }
        }
        Commands::default()
    }

    /// Queues newly blocked missions for reconsidering, and withdraws the readings of missions that go on again.
    fn watch_impossible_missions(&mut self, missions: &mut Missions) {
        let changed =
            Vec::from_iter(missions.news().iter().filter_map(|it| missions.key_of(&it.submission.id)));
        for key in changed {
            let Some(mission) = missions.get(key) else {
                self.reconsidered.remove(&key);
                continue;
            };
            let is_read = matches!(mission.status.submission.objective, Objective::Instruction(_));
            if !is_blocked(mission) && !mission.status.readings.is_empty() {
                self.offer(missions, key, Vec::new());
            } else if is_blocked(mission) && is_read && self.reconsidered.insert(key) {
                self.impossible.insert(key);
            }
        }
    }

    fn reconsider_next(
        &mut self,
        core: &ServiceView,
        vocabulary: &Vocabulary,
        missions: &Missions,
        outbox: &mut Outbox,
    ) {
        if self.reconsidering.is_some() || !core.view().is_readable() {
            return;
        }
        let Some(key) = self.impossible.pop_first() else { return };
        let job = missions.get(key).filter(|mission| is_blocked(mission)).and_then(|mission| {
            let why = objection(mission.status.read_back.as_deref(), mission.status.reason.as_deref()?);
            self.turn_job(core, vocabulary, missions, mission, &unfree_robots(core, missions), Some(why))
        });
        if let Some(job) = job {
            self.reconsidering = Some(key);
            outbox.outputs.push_back(Output::Spawn(RECONSIDERING, job));
        }
    }

    /// The model has answered about an impossible mission. Whatever it says is only offered.
    pub(crate) fn reconsidered(&mut self, missions: &mut Missions, verdict: Verdict) {
        let Some(key) = self.reconsidering.take() else { return };
        let Some(mission) = missions.get(key).filter(|mission| is_blocked(mission)) else { return };
        let mut others = match verdict {
            Verdict::Act(directive) => vec![*directive],
            Verdict::Ask(_, offered) => offered,
            Verdict::Fail(..) => Vec::new(),
        };
        let is_new =
            |other: &MissionSpec| !mission.understanding.as_ref().is_some_and(|it| it.asks_the_same(other));
        others.retain(|other| other.mission.as_ref().is_some_and(is_new));
        self.offer(missions, key, others);
    }
}
