//! The attempt at a step that occupies several robots. Each member with an executor has a *share* in it.
//!
//! The members are first *called*, and answer with their sessions. Only then does any of them start, so that no robot lifts
//! its end of a beam while the other's executor is down. The step is done when all have succeeded, and in doubt while one is.
//! If one fails, the others are asked to stop, and the step fails once they have ended.

use lamma_protocol::attempt::{AttemptState, Ending};
use lamma_protocol::status::{Attempt, Session, Share, ShareStage};
use lamma_protocol::{Act, AgentId};

use super::Arbiter;
use super::inputs::Outside;
use crate::open_step::Member;
use crate::open_steps::StepKey;

impl Arbiter {
    /// The robots of a step that have executors. Empty if no robot but the first has one.
    pub(super) fn crew_to_tell(&self, agent: AgentId, act: &Act) -> Vec<AgentId> {
        if self.executors.is_empty() || self.is_channel(agent) {
            return Vec::new();
        }
        let mut crew = self.crew_of(agent, act);
        crew.retain(|member| self.executors.contains(member));
        if crew == [agent] { Vec::new() } else { crew }
    }

    fn crew_of(&self, agent: AgentId, act: &Act) -> Vec<AgentId> {
        let mut crew = Vec::new();
        for member in self.members_in(agent, act) {
            if !crew.contains(&member) && !self.is_channel(member) {
                crew.push(member);
            }
        }
        crew
    }

    pub(super) fn call(&mut self, crew: &[AgentId]) -> Vec<Member> {
        for agent in crew {
            // A robot says nothing while it waits.
            self.reported_at.remove(agent);
        }
        crew.iter().map(|&agent| Member { agent, session: None, state: AttemptState::Running }).collect()
    }

    fn name_of(&self, agent: AgentId) -> String {
        self.agents[agent.index()].name.to_string()
    }

    /// Executors that share a ledger need different ids.
    fn share_id(&self, attempt: &Attempt, member: AgentId) -> String {
        if member == attempt.agent {
            attempt.id.clone()
        } else {
            format!("{}-{}", attempt.id, self.name_of(member))
        }
    }

    pub(super) fn shares(&self) -> Vec<Share> {
        let mut shares = Vec::new();
        for begun in self.open.with_crews().map(|key| &self.open[key].begun) {
            let Some(whole) = &begun.attempt else { continue };
            let crew =
                Vec::from_iter(self.crew_of(begun.agent, &whole.act).into_iter().map(|it| self.name_of(it)));
            for Member { agent, session, state } in &begun.crew {
                let (stage, doubt) = match state {
                    _ if begun.is_gathering() => (ShareStage::Called, None),
                    AttemptState::Running => (ShareStage::Begun, None),
                    AttemptState::InDoubt(reason) => (ShareStage::Begun, Some(reason.clone())),
                    AttemptState::Ended(_) => (ShareStage::Ended, None),
                };
                let (id, session) = (self.share_id(whole, *agent), session.unwrap_or(Session(0)));
                let attempt = Attempt { id, agent: *agent, session, doubt, ..whole.clone() };
                shares.push(Share {
                    of: whole.id.clone(),
                    attempt,
                    robot: self.name_of(*agent),
                    crew: crew.clone(),
                    stage,
                });
            }
        }
        shares
    }

    /// The open step in which a robot has the share with this id.
    pub(super) fn step_of_share(&self, agent: AgentId, id: &str) -> Option<StepKey> {
        self.open.with_crews().find(|&key| {
            let begun = &self.open[key].begun;
            begun.crew.iter().any(|member| member.agent == agent)
                && begun.attempt.as_ref().is_some_and(|attempt| self.share_id(attempt, agent) == id)
        })
    }

    /// Takes what is new in a member's report.
    pub(super) fn member_report(
        &mut self,
        key: StepKey,
        (agent, session): (AgentId, Session),
        state: AttemptState,
    ) {
        let open = &self.open[key];
        let member = open.begun.crew.iter().find(|member| member.agent == agent);
        let (Some(member), Some(attempt)) = (member, &open.begun.attempt) else { return };
        let state = match (state, &member.state) {
            (_, AttemptState::Ended(_)) => return,
            (AttemptState::Ended(ending), _) => AttemptState::Ended(self.judged(open, ending)),
            (AttemptState::Running, _) if self.lost.contains(&agent) => return,
            (AttemptState::Running, _) if open.begun.is_gathering() && member.session != Some(session) => {
                AttemptState::Running
            }
            (state, known) if state == *known => return,
            (state, _) => state,
        };
        self.accept(Outside::Member { id: attempt.id.clone(), agent, session: Some(session), state });
    }

    pub(super) fn update_member(
        &mut self,
        key: StepKey,
        (agent, session): (AgentId, Option<Session>),
        state: AttemptState,
    ) {
        let name = self.name_of(agent);
        let begun = &mut self.open[key].begun;
        let is_gathering = begun.is_gathering();
        let has_failed =
            begun.crew.iter().any(|it| matches!(&it.state, AttemptState::Ended(it) if it.failure.is_some()));
        let Some(member) = begun.crew.iter_mut().find(|member| member.agent == agent) else { return };
        match state {
            AttemptState::Running if is_gathering => member.session = session,
            // No executor has been told, so nothing is in doubt.
            AttemptState::InDoubt(why) | AttemptState::Ended(Ending { failure: Some(why), .. })
                if is_gathering =>
            {
                let failure = Some(format!("{name} could not take part: {why}"));
                return self.conclude(key, Ending { failure, observed: Vec::new() });
            }
            _ if is_gathering => {}
            // The first failure is the cause, and the later ones follow from the stop.
            AttemptState::Ended(ending) if has_failed => {
                member.state = AttemptState::Ended(Ending { failure: None, ..ending })
            }
            state => member.state = state,
        }
        let whole = self.state_of_crew(key);
        self.update_attempt(key, whole);
    }

    fn state_of_crew(&mut self, key: StepKey) -> AttemptState {
        let (mut whole, mut doubt, mut is_running) = (Ending::default(), None, false);
        for Member { agent, state, .. } in &self.open[key].begun.crew {
            let named = |why: &String| format!("{}: {why}", self.name_of(*agent));
            match state {
                AttemptState::Running => is_running = true,
                AttemptState::InDoubt(why) => doubt = doubt.or(Some(named(why))),
                AttemptState::Ended(Ending { failure, observed }) => {
                    whole.failure = whole.failure.or(failure.as_ref().map(named));
                    whole.observed.extend_from_slice(observed);
                }
            }
        }
        match doubt {
            None if !is_running => AttemptState::Ended(whole),
            _ => {
                if whole.failure.is_some() {
                    self.open[key].ask_to_stop();
                }
                doubt.map_or(AttemptState::Running, AttemptState::InDoubt)
            }
        }
    }

    /// Puts the shares of lost robots in doubt. Returns whether the step needs nothing else: a member that has done its share may go.
    pub(super) fn lose_members(&mut self, key: StepKey, lost: &[AgentId]) -> bool {
        let begun = &self.open[key].begun;
        let is_lost = |member: &&Member| {
            lost.contains(&member.agent) && !matches!(member.state, AttemptState::Ended(_))
        };
        let (members, is_gathering) =
            (Vec::from_iter(begun.crew.iter().filter(is_lost).map(|it| it.agent)), begun.is_gathering());
        let is_settled = !members.is_empty() || begun.crew.iter().any(|member| member.agent == begun.agent);
        // While the crew gathers, the first loss ends the step.
        for &agent in members.iter().take(if is_gathering { 1 } else { usize::MAX }) {
            self.update_member(
                key,
                (agent, None),
                AttemptState::InDoubt("it was lost during the step".into()),
            );
        }
        is_settled
    }
}
