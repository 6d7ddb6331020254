//! Which members of the team are present, lost or unable to take work, and the newest report of each.
//!
//! The coordinator feeds in the robots' reports and what the supervisor (the launcher) knows of their processes, and
//! asks who can be given work. A *place* here is a member's index in the roster.

use std::collections::{BTreeMap, BTreeSet};

use lamma_protocol::message::Report;
use lamma_protocol::{AgentId, Revision};
use serde::{Deserialize, Serialize};

/// How often a lost member may return. Each return makes the team replan, so a robot that keeps failing is left out.
const RETURNS: u32 = 3;

/// The members of the team as processes.
#[derive(Debug)]
pub struct Roster {
    reports: Vec<Option<(Revision, Report)>>,
    /// How many places have got their first report.
    first_reports: usize,
    losses: Losses,
    /// Those whose process has ended, as the supervisor has said last.
    dead: BTreeSet<AgentId>,
    /// Members whose process is stopped, as the supervisor has said last.
    paused: BTreeSet<AgentId>,
    /// Those whose last step is in doubt: they get no work.
    pub in_doubt: BTreeSet<AgentId>,
    /// Those that the operator has taken off duty.
    pub off_duty: BTreeSet<AgentId>,
    /// Those whose executor takes no steps for now, with its reason.
    pub unavailable: BTreeMap<AgentId, String>,
    /// A run may still wait for the `unavailable` members: no such wait has timed out yet.
    pub awaits_unavailable: bool,
    /// Those that pause after failed steps.
    pub resting: BTreeSet<AgentId>,
    /// Those that stand where they are for now: the operator has paused them, or they stay for a mission.
    pub halted: BTreeSet<AgentId>,
    /// Places whose robot was removed from the world.
    vacant: BTreeSet<AgentId>,
    /// Those that were added, and whose process has not reported since.
    joining: BTreeSet<AgentId>,
}

/// Who is lost, and who has come back. This part of the roster is journalled, since no message would repeat it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Losses {
    lost: BTreeMap<AgentId, Loss>,
    /// How often each was counted in again.
    returns: BTreeMap<AgentId, u32>,
}

/// Why a member is lost, and what there is to tell that it is back.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Loss {
    reason: String,
    /// Its process had ended. A member that only failed to answer is readmitted only with a new process.
    dead: bool,
    /// Which start of its process was heard last.
    heard: Option<u32>,
    /// Its last report, while it is worth waiting for a newer one.
    #[serde(default)]
    awaited: Option<Revision>,
    /// It had reported that it cannot work, and is back when it no longer does.
    #[serde(default)]
    broken: bool,
    /// It is lost in an outage in logical time, and is back only when the world state says so.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    in_outage: bool,
}

impl Roster {
    pub fn new(members: usize) -> Self {
        Roster {
            reports: vec![None; members],
            first_reports: 0,
            losses: Losses::default(),
            dead: BTreeSet::new(),
            paused: BTreeSet::new(),
            in_doubt: BTreeSet::new(),
            off_duty: BTreeSet::new(),
            unavailable: BTreeMap::new(),
            awaits_unavailable: false,
            resting: BTreeSet::new(),
            halted: BTreeSet::new(),
            vacant: BTreeSet::new(),
            joining: BTreeSet::new(),
        }
    }

    /// Follows added or removed robots: the roster now has `places` places, of which those in `vacant` are empty.
    pub(crate) fn reseat(&mut self, places: usize, vacant: BTreeSet<AgentId>) {
        let new = (self.reports.len()..places).map(|place| AgentId(place as u16));
        self.joining.extend(new.chain(self.vacant.iter().copied()));
        self.joining.retain(|agent| !vacant.contains(agent));
        self.reports.resize(places, None);
        let is_taken = |agent: &AgentId| agent.index() < places && !vacant.contains(agent);
        self.losses.lost.retain(|agent, _| is_taken(agent));
        self.off_duty.retain(is_taken);
        self.unavailable.retain(|agent, _| is_taken(agent));
        self.vacant = vacant;
    }

    /// After a restart, the place of a robot that was added and removed again may lie beyond the roster's end.
    pub fn is_vacant(&self, agent: AgentId) -> bool {
        agent.index() >= self.reports.len() || self.vacant.contains(&agent)
    }

    pub fn is_joining(&self, agent: AgentId) -> bool {
        self.joining.contains(&agent) || self.report(agent).is_none()
    }

    /// Whether a robot is out that may return by itself.
    pub fn is_short_handed(&self) -> bool {
        let sets = [&self.in_doubt, &self.resting, &self.joining];
        !self.losses.lost.is_empty() || !self.unavailable.is_empty() || sets.iter().any(|set| !set.is_empty())
    }

    fn is_member(&self, agent: AgentId) -> bool {
        !self.is_vacant(agent) && !self.joining.contains(&agent)
    }

    pub(crate) fn losses(&self) -> Losses {
        self.losses.clone()
    }

    pub(crate) fn remember(&mut self, losses: Losses) {
        self.losses = losses;
    }

    /// Keeps the newest report. True if it is newer than the one known.
    pub(crate) fn hear(&mut self, agent: AgentId, revision: Revision, report: Report) -> bool {
        let Some(slot) = self.reports.get_mut(agent.index()) else { return false };
        if slot.as_ref().is_some_and(|(seen, _)| revision <= *seen) {
            return false;
        }
        self.first_reports += usize::from(slot.is_none());
        *slot = Some((revision, report));
        if !self.dead.contains(&agent) {
            self.joining.remove(&agent);
        }
        true
    }

    /// Takes the supervisor's whole view of who has ended.
    pub(crate) fn declare_dead(&mut self, dead: &[AgentId]) {
        self.dead = dead.iter().copied().collect();
    }

    /// Takes the supervisor's whole view of who is paused, and returns those that were not before.
    pub(crate) fn declare_paused(&mut self, paused: BTreeSet<AgentId>) -> Vec<AgentId> {
        let before = std::mem::replace(&mut self.paused, paused);
        self.paused.difference(&before).copied().collect()
    }

    /// Whether the supervisor has seen the member's process end or stop.
    pub(crate) fn is_down(&self, agent: AgentId) -> bool {
        self.dead.contains(&agent) || self.paused.contains(&agent)
    }

    /// Lost members whose process may still be alive, and that have not been waited for in vain.
    pub(crate) fn absent(&self) -> Vec<AgentId> {
        let awaited = self.losses.lost.iter().filter(|(_, loss)| loss.awaited.is_some());
        awaited.map(|(agent, _)| *agent).filter(|agent| !self.dead.contains(agent)).collect()
    }

    /// The absent members, and those whose executor may take steps again.
    pub(crate) fn awaited(&self) -> Vec<AgentId> {
        let unavailable =
            self.alive().filter(|agent| self.awaits_unavailable && self.unavailable.contains_key(agent));
        self.absent().into_iter().chain(unavailable).collect()
    }

    /// Lets every member return again, however often it has.
    pub(crate) fn forget_returns(&mut self) {
        self.losses.returns.clear();
    }

    pub(crate) fn give_up_absent(&mut self) {
        self.losses.lost.values_mut().for_each(|loss| loss.awaited = None);
        self.awaits_unavailable = false;
    }

    /// Counts in again, and returns, the absent members that have reported since they were lost.
    pub(crate) fn take_woken(&mut self) -> Vec<AgentId> {
        let mut woken = self.absent();
        woken.retain(|agent| {
            let newest = self.reports[agent.index()].as_ref().map(|(revision, _)| *revision);
            newest > self.losses.lost[agent].awaited
        });
        self.losses.lost.retain(|agent, _| !woken.contains(agent));
        woken
    }

    /// Counts a member as lost, with the reason. True if it was not before.
    pub(crate) fn lose(&mut self, agent: AgentId, reason: impl Into<String>) -> bool {
        if !self.is_member(agent) || self.losses.lost.contains_key(&agent) {
            return false;
        }
        let (dead, heard) = (self.dead.contains(&agent), self.incarnation(agent));
        let working = self.reports[agent.index()].as_ref().filter(|(_, report)| report.broken.is_none());
        let unheard = self.paused.contains(&agent).then_some(Revision { incarnation: 0, number: 0 });
        let awaited = working.map(|(revision, _)| *revision).or(unheard).filter(|_| !dead);
        let broken = self.report(agent).is_some_and(|report| report.broken.is_some());
        let loss = Loss { reason: reason.into(), dead, heard, awaited, broken, in_outage: false };
        self.losses.lost.insert(agent, loss);
        true
    }

    /// Takes the world state's whole view of who is lost in an outage. Returns who is newly lost, and who is back.
    pub(crate) fn follow_outages(
        &mut self,
        absent: &BTreeSet<AgentId>,
        reason: &str,
    ) -> (Vec<AgentId>, Vec<AgentId>) {
        let mut back = Vec::from_iter(self.in_outage().filter(|agent| !absent.contains(agent)));
        self.losses.lost.retain(|agent, _| !back.contains(agent));
        // A process may have died meanwhile, for another reason.
        back.retain(|agent| !(self.dead.contains(agent) && self.lose(*agent, "went offline")));
        let lost = Vec::from_iter(absent.iter().copied().filter(|agent| self.lose(*agent, reason)));
        for (_, loss) in self.losses.lost.iter_mut().filter(|(agent, _)| lost.contains(agent)) {
            (loss.in_outage, loss.awaited) = (true, None);
        }
        (lost, back)
    }

    pub(crate) fn in_outage(&self) -> impl Iterator<Item = AgentId> + '_ {
        self.losses.lost.iter().filter(|(_, loss)| loss.in_outage).map(|(agent, _)| *agent)
    }

    fn incarnation(&self, agent: AgentId) -> Option<u32> {
        self.reports.get(agent.index())?.as_ref().map(|(revision, _)| revision.incarnation)
    }

    /// Readmits and returns the lost members that work again: revived, restarted or no longer broken. A process that
    /// merely answers late is not readmitted, since its work has gone to others.
    pub(crate) fn take_returned(&mut self) -> Vec<AgentId> {
        let is_back = |(agent, loss): &(&AgentId, &Loss)| {
            let works = self.report(**agent).is_some_and(|report| report.broken.is_none());
            let returns = self.losses.returns.get(*agent).copied().unwrap_or_default();
            let speaks = loss.dead || loss.broken || self.incarnation(**agent) > loss.heard;
            works && speaks && !loss.in_outage && !self.dead.contains(*agent) && returns < RETURNS
        };
        let back: Vec<AgentId> = self.losses.lost.iter().filter(is_back).map(|(agent, _)| *agent).collect();
        for agent in &back {
            self.losses.lost.remove(agent);
            *self.losses.returns.entry(*agent).or_default() += 1;
        }
        back
    }

    pub fn lost(&self) -> Vec<AgentId> {
        self.losses.lost.keys().copied().collect()
    }

    pub fn lost_reason(&self, agent: AgentId) -> Option<&str> {
        self.losses.lost.get(&agent).map(|loss| loss.reason.as_str())
    }

    /// Members that can be given work, by index.
    pub(crate) fn available(&self) -> Vec<usize> {
        self.alive()
            .filter(|agent| !self.in_doubt.contains(agent) && !self.off_duty.contains(agent))
            .filter(|agent| !self.resting.contains(agent) && !self.unavailable.contains_key(agent))
            .filter(|agent| !self.halted.contains(agent))
            .map(AgentId::index)
            .collect()
    }

    pub(crate) fn alive(&self) -> impl Iterator<Item = AgentId> + '_ {
        (0..self.reports.len() as u16)
            .map(AgentId)
            .filter(|a| self.is_member(*a) && !self.losses.lost.contains_key(a))
    }

    pub fn report(&self, agent: AgentId) -> Option<&Report> {
        self.reports.get(agent.index())?.as_ref().map(|(_, report)| report)
    }

    /// True only if some member has not reported yet. Unlike [`Roster::all_joined`], it takes constant time.
    pub(crate) fn lacks_reports(&self) -> bool {
        let excused = self.losses.lost.len() + self.vacant.len() + self.joining.len();
        self.first_reports + excused < self.reports.len()
    }

    /// Whether everybody who is alive has said that it is here.
    pub(crate) fn all_joined(&self) -> bool {
        self.alive().all(|a| self.report(a).is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lamma_protocol::{Epoch, StepIndex};

    fn hear(roster: &mut Roster, agent: AgentId, incarnation: u32) {
        let report = Report {
            epoch: Epoch(0),
            pid: 1,
            plans: Vec::new(),
            done: StepIndex(0),
            refused: None,
            broken: None,
            share: None,
        };
        roster.hear(agent, Revision { incarnation, number: 1 }, report);
    }

    #[test]
    fn who_died_is_back_when_the_supervisor_says_so_and_who_was_silent_as_another_process() {
        let (died, slow) = (AgentId(0), AgentId(1));
        let mut roster = Roster::new(2);
        hear(&mut roster, died, 0);
        hear(&mut roster, slow, 0);
        roster.declare_dead(&[died]);
        assert!(roster.lose(died, "went offline") && roster.lose(slow, "does not answer"));
        hear(&mut roster, died, 1);
        hear(&mut roster, slow, 0);
        assert_eq!(roster.take_returned(), [], "one is called dead, the other has only woken up");
        roster.declare_dead(&[]);
        assert_eq!(roster.take_returned(), [died]);
        hear(&mut roster, slow, 1);
        assert_eq!(roster.take_returned(), [slow]);
        assert!(roster.lost().is_empty());
    }

    #[test]
    fn what_a_journal_says_of_a_place_beyond_the_end_is_forgotten() {
        let removed = AgentId(2);
        let mut before = Roster::new(3);
        assert!(before.lose(removed, "went offline"));
        let mut roster = Roster::new(2);
        roster.remember(before.losses());
        roster.off_duty.insert(removed);
        roster.reseat(2, BTreeSet::new());
        assert!(roster.is_vacant(removed) && roster.lost().is_empty() && roster.off_duty.is_empty());
    }

    #[test]
    fn who_is_lost_again_and_again_stays_away() {
        let agent = AgentId(0);
        let mut roster = Roster::new(1);
        for incarnation in 0..RETURNS {
            hear(&mut roster, agent, incarnation);
            roster.lose(agent, "does not answer");
            hear(&mut roster, agent, incarnation + 1);
            assert_eq!(roster.take_returned(), [agent]);
        }
        roster.lose(agent, "does not answer");
        hear(&mut roster, agent, 99);
        assert_eq!(roster.take_returned(), []);
    }
}
