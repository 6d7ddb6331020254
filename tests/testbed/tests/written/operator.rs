//! The requests and waits that scenarios are written in. A scenario that fails prints its story.

use std::ops::{Deref, DerefMut};

use lamma_protocol::record::{Applied, Entry};
use lamma_standing::{Answer, Request, RuleText, State};
use lamma_testbed::{Conduct, Setup, Step, VirtualTeam};

/// A wait fails after so long without a step.
const PATIENCE_MS: u64 = 40_000;
/// After so long without a step, a team counts as at rest.
const REST_MS: u64 = 5_000;

pub struct Team(VirtualTeam);

impl Deref for Team {
    type Target = VirtualTeam;

    fn deref(&self) -> &VirtualTeam {
        &self.0
    }
}

impl DerefMut for Team {
    fn deref_mut(&mut self) -> &mut VirtualTeam {
        &mut self.0
    }
}

impl Drop for Team {
    fn drop(&mut self) {
        println!("{}effort {:?}, {} searches", self.story(), self.effort, self.searches);
    }
}

pub fn strings(texts: &[&str]) -> Vec<String> {
    texts.iter().map(ToString::to_string).collect()
}

impl Team {
    pub fn up(setup: Setup) -> Team {
        Team(VirtualTeam::up(setup))
    }

    #[track_caller]
    pub fn request(&mut self, request: Request) -> Answer {
        self.ask(request).unwrap()
    }

    pub fn status(&mut self) -> Answer {
        self.request(Request::Status { id: None })
    }

    pub fn observe(&mut self, facts: &[&str]) {
        self.request(Request::Observe { observations: strings(facts) });
    }

    pub fn cancel(&mut self, id: &str) {
        self.request(Request::Cancel { id: id.into() });
    }

    pub fn add_rule(&mut self, constraint: &str) {
        self.request(Request::AddRule { id: "rule".into(), text: RuleText::Constraint(constraint.into()) });
    }

    pub fn add_tote(&mut self, name: &str, fact: &str) {
        self.request(Request::Add {
            name: name.into(),
            object_type: "tote".into(),
            facts: vec![fact.into()],
        });
    }

    /// Adds a tote and a mission for it, and gives the name of both.
    pub fn order(&mut self, tote: &str, from: &str, to: &str) -> String {
        self.add_tote(tote, &format!("(tote-at {tote} {from})"));
        self.submit(tote, &format!("(tote-at {tote} {to})"));
        tote.into()
    }

    /// Submits missions one after the other, and gives their ids.
    pub fn submit_all(&mut self, texts: impl IntoIterator<Item = String>) -> Vec<String> {
        let mut ids = Vec::new();
        for (number, text) in (self.missions().count()..).zip(texts) {
            let id = format!("m{number}");
            self.submit(&id, &text);
            ids.push(id);
        }
        ids
    }

    /// The same during a pause.
    pub fn at_once(&mut self, texts: impl IntoIterator<Item = String>) -> Vec<String> {
        self.request(Request::Pause);
        let ids = self.submit_all(texts);
        self.request(Request::Resume);
        ids
    }

    pub fn set_fault_where(&mut self, conduct: Conduct, is_struck: impl Fn(&Step) -> bool + 'static) {
        self.set_conduct(move |step| if is_struck(step) { conduct } else { Conduct::Succeeds });
    }

    pub fn repair(&mut self) {
        self.set_conduct(|_| Conduct::Succeeds);
    }

    pub fn is(&self, id: &str, state: State) -> bool {
        self.missions().any(|mission| mission.submission.id == id && mission.state == state)
    }

    pub fn reason(&self, id: &str) -> &str {
        self.mission(id).reason.as_deref().unwrap_or_default()
    }

    pub fn loads(&mut self) -> Vec<String> {
        self.status().robots.into_iter().flat_map(|robot| robot.load).collect()
    }

    /// The executor's steps that have these words.
    pub fn taken(&self, words: &str) -> Vec<String> {
        self.steps.iter().filter(|step| step.has(words)).map(ToString::to_string).collect()
    }

    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.record.iter().map(|(_, entry)| entry)
    }

    /// The steps in the event log.
    pub fn applied(&self) -> impl Iterator<Item = &Applied> {
        self.entries().filter_map(|entry| if let Entry::Applied(step) = entry { Some(step) } else { None })
    }

    fn step_count(&self) -> usize {
        if self.steps.is_empty() { self.applied().count() } else { self.steps.len() }
    }

    /// Waits for a condition, during at most so many further steps.
    #[track_caller]
    pub fn within(&mut self, steps: usize, mut condition: impl FnMut(&mut Team) -> bool) {
        let (mut count, mut since) = (self.step_count(), self.now());
        let limit = count + steps;
        while !condition(self) {
            self.wait(20);
            if std::mem::replace(&mut count, self.step_count()) != count {
                since = self.now();
            }
            assert!(count <= limit, "it takes more than {steps} steps");
            assert!(self.now() < since.after_ms(PATIENCE_MS), "the team has stopped");
        }
    }

    #[track_caller]
    pub fn until(&mut self, condition: impl FnMut(&mut Team) -> bool) {
        self.within(5_000, condition);
    }

    #[track_caller]
    pub fn hangs_within(&mut self, steps: usize) {
        self.within(steps, |team| team.hung().next().is_some());
    }

    #[track_caller]
    pub fn done_within(&mut self, steps: usize, ids: &[impl AsRef<str>]) {
        self.within(steps, |team| ids.iter().all(|id| team.is(id.as_ref(), State::Done)));
    }

    /// Waits as `lamma submit --wait` does, so a mission must not be blocked for good on its way.
    #[track_caller]
    pub fn done(&mut self, ids: &[impl AsRef<str>]) {
        for id in ids.iter().map(AsRef::as_ref) {
            self.until(|team| team.mission(id).outcome.is_some());
            assert!(self.is(id, State::Done), "{:?}", self.mission(id));
        }
    }

    #[track_caller]
    pub fn rests_within(&mut self, steps: usize) {
        self.within(steps, |team| {
            team.steps.last().is_none_or(|step| step.began.after_ms(REST_MS) < team.now())
        });
    }

    #[track_caller]
    pub fn assert_no_round(&self) {
        assert!(
            !self.entries().any(|entry| matches!(entry, Entry::Phase { phase } if phase == "allocating"))
        );
    }
}
