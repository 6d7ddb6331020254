//! The exchange with one vehicle: finding it, asking for its state, and noticing when it is gone.
//!
//! Messages may be lost, but each direction keeps their order. So the answer to a `stateRequest` shows the effect of all
//! that was sent before the request and will ever arrive. Such a state is called *current*.
//!
//! The master control passes MQTT events and the time to its [`Contact`], which does no I/O. Every order and
//! instant action is sent through it.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use serde_json::Value;

use super::directory::{Address, Directory, Topic};
use super::pause_requests::{PauseRequests, Progress};
use crate::message::{
    ActionStatus, Factsheet, Guess, Header, OrderMessage, Publication, Scope, State, Version, count_in,
    excerpt, instant_actions, instant_blocking_type,
};
use crate::report::Trouble;
use crate::step::Vehicle;

/// How long the broker's retained messages are collected before a vehicle is chosen.
const DISCOVERY: Duration = Duration::from_millis(200);
/// The shortest and the longest pause between two state requests. It grows while they go unanswered.
const REQUEST_PAUSES: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(10));
/// A vehicle with open steps is asked for its state after this long without one.
const BUSY_SILENCE: Duration = Duration::from_secs(10);
/// A vehicle without steps is asked for its state after this long without one. The standard demands a state
/// every 30 s.
const IDLE_SILENCE: Duration = Duration::from_secs(35);
/// How long a vehicle that has listed an instant action before may leave a request unanswered until it counts
/// as silent. It is also the pause between two requests for the factsheet.
const ANSWER: Duration = Duration::from_secs(10);
/// The least time between two instant actions that stop the vehicle's charging or its order.
const STOP_PAUSE: Duration = Duration::from_secs(3);
/// A vehicle that lists no instant actions cannot show that it has discarded one. So it gets a pause request with the other
/// blocking type after this long.
const BLIND_RETRY: Duration = Duration::from_millis(200);
/// Many vehicles have no factsheet, so it is asked for only a few times.
const FACTSHEET_REQUESTS: u32 = 3;
/// The first order waits this long for the factsheet, unless the vehicle lists the request as ended.
const FACTSHEET_WAIT: Duration = Duration::from_secs(1);
/// In 3.0, finished instant actions stay in the state until they are cleared. That is requested once it lists
/// this many.
const MOST_INSTANT_ACTIONS: usize = 16;

/// What happens on the connection to the broker.
#[derive(Clone, Debug)]
pub(crate) enum Input {
    Connected,
    Disconnected(String),
    Message { publication: Publication, is_retained: bool },
}

/// What is to be done on that connection.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Output {
    Subscribe(String),
    Publish(Publication),
}

/// What a process starts with.
#[derive(Clone, Debug)]
pub(crate) struct Setup {
    /// The first level of the topics, or `+`.
    pub interface: String,
    /// Differs for each start, so that the ids of instant actions do.
    pub session: u32,
    /// The Unix time at the time zero.
    pub epoch: Duration,
}

/// State requests that have no answer yet.
#[derive(Clone, Copy, Debug)]
struct Question {
    first_number: u32,
    first_at: Duration,
    next_at: Duration,
}

#[derive(Debug)]
pub(super) struct Contact {
    setup: Setup,
    serial: String,
    directory: Directory,
    connected_at: Option<Duration>,
    address: Option<Address>,
    state: Result<Arc<State>, Trouble>,
    heard_at: Duration,
    /// When the request was first sent that the last state answers, if that state is current.
    current_at: Option<Duration>,
    question: Option<Question>,
    /// Whether the vehicle has ever listed one of the instant actions.
    echoes: bool,
    instant_actions: u32,
    /// Each topic has a counter of its own.
    order_headers: u32,
    instant_headers: u32,
    next_stop: Duration,
    /// The number of the last `stopCharging`, and what the vehicle has said of it.
    charge_stop: Option<(u32, Option<ActionStatus>)>,
    pause_requests: PauseRequests,
    /// The blocking type of the last `stopCharging` or `cancelOrder`.
    stop_guess: Guess,
    /// The last state lists an instant action that has not ended, of this process or an earlier one.
    runs_instant_action: bool,
    pub factsheet: Factsheet,
    factsheet_requests_left: u32,
    next_factsheet_request: Duration,
    /// The number of the first request for the factsheet, and until when its answer is waited for.
    awaited_factsheet: Option<(u32, Duration)>,
    pub outputs: VecDeque<Output>,
}

impl Contact {
    pub fn new(vehicle: &Vehicle, setup: Setup) -> Contact {
        Contact {
            setup,
            serial: vehicle.serial.clone(),
            directory: Directory::new(vehicle),
            connected_at: None,
            address: None,
            state: Err(Trouble::NoBroker("it is not responding".into())),
            heard_at: Duration::ZERO,
            current_at: None,
            question: None,
            echoes: false,
            instant_actions: 0,
            order_headers: 0,
            instant_headers: 0,
            next_stop: Duration::ZERO,
            charge_stop: None,
            pause_requests: PauseRequests::default(),
            stop_guess: Guess::None,
            runs_instant_action: false,
            factsheet: Factsheet::default(),
            factsheet_requests_left: FACTSHEET_REQUESTS,
            next_factsheet_request: Duration::ZERO,
            awaited_factsheet: None,
            outputs: VecDeque::new(),
        }
    }

    /// The last state, while the vehicle is in contact.
    pub fn state(&self) -> Result<Arc<State>, Trouble> {
        self.state.clone()
    }

    pub fn handle(&mut self, now: Duration, input: &Input) {
        match input {
            Input::Connected => {
                self.connected_at = Some(now);
                self.lose(Trouble::Silent);
                let interface = &self.setup.interface;
                self.outputs.push_back(Output::Subscribe(format!("{interface}/+/+/+/connection")));
                // A broker that was restarted may have lost the retained `connection`.
                self.outputs.push_back(Output::Subscribe(format!("{interface}/+/+/{}/state", self.serial)));
                if let Some(address) = self.address.clone() {
                    self.subscribe(&address);
                }
            }
            Input::Disconnected(why) => {
                self.connected_at = None;
                self.outputs.clear();
                self.lose(Trouble::NoBroker(why.clone()));
            }
            Input::Message { publication, is_retained } => self.receive(now, publication, *is_retained),
        }
    }

    fn subscribe(&mut self, Address { prefix, serial, .. }: &Address) {
        self.outputs.push_back(Output::Subscribe(format!("{prefix}/factsheet")));
        // The vehicle may write its serial number in another letter case.
        if *serial != self.serial {
            self.outputs.push_back(Output::Subscribe(format!("{prefix}/state")));
        }
    }

    fn lose(&mut self, trouble: Trouble) {
        self.state = Err(trouble);
        self.outdate();
    }

    /// The last state no longer counts as current, and neither do the answers to earlier requests.
    pub(crate) fn outdate(&mut self) {
        self.current_at = None;
        self.question = None;
    }

    fn receive(&mut self, now: Duration, publication: &Publication, is_retained: bool) {
        let Publication { topic, payload } = publication;
        let Some(topic) = Topic::parse(topic) else { return };
        let is_own = self.address.as_ref().is_some_and(|address| address.prefix == topic.prefix);
        match topic.kind {
            "connection" => match self.directory.note(&topic, payload) {
                Some(false) if is_own => self.lose(Trouble::Offline),
                Some(true) if is_own && self.state.is_err() => self.lose(Trouble::Silent),
                _ => {}
            },
            // A retained state may be of any age.
            "state" if is_retained => {}
            "state" if is_own => self.receive_state(now, payload),
            "state" => drop(self.directory.note(&topic, payload)),
            "factsheet" if is_own => {
                self.factsheet = Factsheet::parse(payload);
                self.factsheet_requests_left = 0;
                self.awaited_factsheet = None;
            }
            _ => {}
        }
    }

    fn receive_state(&mut self, now: Duration, payload: &[u8]) {
        let mut state: State = match serde_json::from_slice(payload) {
            Ok(state) => state,
            Err(error) => {
                self.state = Err(Trouble::Unreadable(excerpt(&error.to_string())));
                self.current_at = None;
                return;
            }
        };
        let own = state.actions().filter_map(|it| Some((self.number_of(&it.action_id)?, it.action_status)));
        let statuses = BTreeMap::from_iter(own);
        let echoed = statuses.last_key_value().map(|(number, _)| *number);
        self.echoes |= echoed.is_some();
        if let Some((number, status)) = &mut self.charge_stop {
            *status = statuses.get(number).copied();
        }
        self.note_pause_progress(&state);
        self.awaited_factsheet.take_if(|(number, _)| statuses.get(number).is_some_and(|it| it.has_ended()));
        state.ignore_actions(|id| self.number_of(id).is_some());
        let is_answer = |question: &mut Question| match self.echoes {
            true => echoed >= Some(question.first_number),
            false => now >= question.first_at + REQUEST_PAUSES.0,
        };
        if let Some(question) = self.question.take_if(is_answer) {
            self.current_at = Some(question.first_at);
        }
        self.state = Ok(Arc::new(state));
        self.heard_at = now;
        if let Some(address) = &self.address {
            self.directory.confirm(address);
        }
    }

    fn note_pause_progress(&mut self, state: &State) {
        let mut open = state.actions().filter(|action| !action.action_status.has_ended());
        self.runs_instant_action = open.any(|action| count_in(&action.action_id, u64::MAX).is_some());
        let mut requests = std::mem::take(&mut self.pause_requests);
        requests.follow(|number| {
            let action = state.actions().find(|it| self.number_of(&it.action_id) == Some(number))?;
            Some((action.action_status, state.explain(action)))
        });
        self.pause_requests = requests;
    }

    /// Looks for the vehicle, and watches over its silence.
    pub fn tick(&mut self, now: Duration, has_steps: bool) {
        let Some(connected_at) = self.connected_at else { return };
        if self.state.is_err() && now >= connected_at + DISCOVERY {
            self.discover();
        }
        let Ok(state) = &self.state else { return self.ask(now) };
        if !state.is_automatic() {
            // No instant action may be sent in the other modes.
            self.question = None;
            return;
        }
        if self.factsheet_requests_left > 0 && now >= self.next_factsheet_request {
            if self.factsheet_requests_left == FACTSHEET_REQUESTS {
                self.awaited_factsheet = Some((self.instant_actions + 1, now + FACTSHEET_WAIT));
            }
            self.factsheet_requests_left -= 1;
            self.next_factsheet_request = now + ANSWER;
            self.send_instant(now, &["factsheetRequest"], Guess::None);
        }
        let patience = if self.echoes { ANSWER } else { IDLE_SILENCE };
        let silent_since = self.question.map(|question| question.first_at.max(self.heard_at));
        if silent_since.is_some_and(|since| now >= since + patience) {
            self.lose(Trouble::Silent);
        } else if now >= self.heard_at + if has_steps { BUSY_SILENCE } else { IDLE_SILENCE } {
            self.ask(now);
        }
    }

    /// Whether a factsheet may be on its way, to which the first order would have to keep.
    pub(crate) fn awaits_factsheet(&self, now: Duration) -> bool {
        self.awaited_factsheet.is_some_and(|(_, until)| now < until)
    }

    fn discover(&mut self) {
        match self.directory.find() {
            Ok(address) if self.address.as_ref() != Some(&address) => {
                self.subscribe(&address);
                self.lose(if self.directory.is_online(&address) {
                    Trouble::Silent
                } else {
                    Trouble::Offline
                });
                self.address = Some(address);
            }
            Err(trouble) if self.address.is_none() => self.state = Err(trouble),
            Ok(_) | Err(_) => {}
        }
    }

    /// Whether the last state is current, and was asked for at `since` or later. If not, one is asked for in due time.
    ///
    /// Outside the automatic modes a vehicle takes neither requests nor orders, so any state that late will do.
    pub(crate) fn require_current(&mut self, now: Duration, since: Duration) -> bool {
        if self.state.as_ref().is_ok_and(|state| !state.is_automatic()) {
            return self.heard_at >= since;
        }
        if self.current_at.is_some_and(|at| at >= since) {
            return true;
        }
        if now >= since {
            self.question.take_if(|question| question.first_at < since);
            self.ask(now);
        }
        false
    }

    fn ask(&mut self, now: Duration) {
        let may_send =
            self.address.is_some() && !self.state.as_ref().is_ok_and(|state| !state.is_automatic());
        if !may_send || self.question.is_some_and(|question| now < question.next_at) {
            return;
        }
        let first = Question { first_number: self.instant_actions + 1, first_at: now, next_at: now };
        let question = self.question.get_or_insert(first);
        question.next_at = now + ((now - question.first_at) / 4).clamp(REQUEST_PAUSES.0, REQUEST_PAUSES.1);
        let listed = self.state.as_ref().map_or(0, |state| state.instant_action_states.len());
        let can_clear = self.address.as_ref().is_some_and(|address| address.version == Version::V3_0)
            && self.factsheet.takes("clearInstantActions", Scope::Instant);
        match can_clear && listed >= MOST_INSTANT_ACTIONS {
            true => self.send_instant(now, &["clearInstantActions", "stateRequest"], Guess::None),
            false => self.send_instant(now, &["stateRequest"], Guess::None),
        }
    }

    /// Whether `STOP_PAUSE` has passed since the last `stopCharging` or `cancelOrder`.
    pub(crate) fn may_stop(&self, now: Duration) -> bool {
        now >= self.next_stop
    }

    pub(crate) fn stop_charging(&mut self, now: Duration) {
        self.stop(now, "stopCharging");
        self.charge_stop = Some((self.instant_actions, None));
    }

    /// The status of the last `stopCharging`, if the last state lists it.
    pub(crate) fn charge_stop_status(&self) -> Option<ActionStatus> {
        self.charge_stop?.1
    }

    /// Sends `startPause` or `stopPause`.
    pub(crate) fn request_pause(&mut self, now: Duration, action_type: &str) {
        let guess = self.pause_requests.next_guess();
        let known = self
            .address
            .as_ref()
            .and_then(|it| instant_blocking_type(it.version, &self.factsheet, action_type));
        self.send_instant(now, &[action_type], guess);
        self.pause_requests.note_sent(self.instant_actions, now, known.is_none().then_some(guess));
        self.outdate();
        if self.echoes && self.pause_requests.first_try().is_some() {
            self.ask(now);
        }
    }

    /// Whether the first pause request has failed or is missing from a current state, so that the other blocking type is due.
    pub(crate) fn needs_other_blocking_type(&mut self, now: Duration) -> bool {
        match self.pause_requests.first_try() {
            Some((_, true)) => true,
            Some((sent_at, false)) if self.echoes => self.require_current(now, sent_at),
            Some((sent_at, false)) => now >= sent_at + BLIND_RETRY,
            None => false,
        }
    }

    pub(crate) fn pause_progress(&self) -> Progress {
        self.pause_requests.progress()
    }

    pub(crate) fn forget_pause_request(&mut self) {
        self.pause_requests.forget();
    }

    pub(crate) fn runs_instant_action(&self) -> bool {
        self.runs_instant_action
    }

    /// Sends `cancelOrder`, at most once in `STOP_PAUSE`. So it may be called until the state shows the
    /// effect.
    pub(crate) fn cancel_order(&mut self, now: Duration) {
        if self.may_stop(now) {
            self.stop(now, "cancelOrder");
        }
    }

    fn stop(&mut self, now: Duration, action_type: &str) {
        let follows_stop = !self.next_stop.is_zero() && now < self.next_stop + STOP_PAUSE;
        self.stop_guess = match action_type {
            "cancelOrder" if follows_stop => self.stop_guess.other(),
            "cancelOrder" => self.pause_requests.best_guess(),
            _ => Guess::None,
        };
        self.next_stop = now + STOP_PAUSE;
        self.send_instant(now, &[action_type], self.stop_guess);
        self.outdate();
    }

    /// The id of the instant action with this number. It counts on from the session, so that sessions differ.
    fn id_of(&self, number: u32) -> String {
        self.factsheet.ids.numeral_of_count(u64::from(self.setup.session) + u64::from(number))
    }

    /// The number of an instant action, if this process has sent it.
    fn number_of(&self, id: &str) -> Option<u32> {
        let session = u64::from(self.setup.session);
        let count = count_in(id, session + u64::from(self.instant_actions))?;
        u32::try_from(count.checked_sub(session)?).ok()
    }

    fn send_instant(&mut self, now: Duration, action_types: &[&str], guess: Guess) {
        let mut actions = Vec::new();
        for action_type in action_types {
            self.instant_actions += 1;
            actions.push((self.id_of(self.instant_actions), *action_type));
        }
        let Some((header, prefix)) = self.header(now, self.instant_headers) else { return };
        let payload = instant_actions(&header, &self.factsheet, &actions, guess);
        self.outputs
            .push_back(Output::Publish(Publication { topic: format!("{prefix}/instantActions"), payload }));
        self.instant_headers = self.instant_headers.wrapping_add(1);
    }

    /// Sends an order, and returns its body so that it can be sent again.
    pub(crate) fn send_order(
        &mut self,
        now: Duration,
        order: &OrderMessage<'_>,
        state: &State,
    ) -> Option<Value> {
        let body = order.body(self.address.as_ref()?.version, state, &self.factsheet);
        self.send(now, body.clone());
        Some(body)
    }

    pub fn send(&mut self, now: Duration, order: Value) {
        let Some((header, prefix)) = self.header(now, self.order_headers) else { return };
        let publication = Publication { topic: format!("{prefix}/order"), payload: header.with(order) };
        self.outputs.push_back(Output::Publish(publication));
        self.order_headers = self.order_headers.wrapping_add(1);
        self.outdate();
    }

    /// The header of a message, and the prefix of the vehicle's topics.
    fn header(&self, now: Duration, id: u32) -> Option<(Header<'_>, &str)> {
        let address = self.address.as_ref()?;
        let header = Header {
            id,
            timestamp: humantime::format_rfc3339_millis(UNIX_EPOCH + self.setup.epoch + now).to_string(),
            version: address.version,
            version_text: &address.version_text,
            manufacturer: &address.manufacturer,
            serial: &address.serial,
        };
        Some((header, &address.prefix))
    }
}
