//! Processes of the testbed die and are started again, and its supervisor sees to that.

use lamma_planning::mission::result::RunResult;
use lamma_protocol::liveness::Liveness;
use lamma_protocol::{AgentId, Message, Node, Topic};

use super::{Delivery, End, Testbed};
use crate::bugs::Bug;
use crate::faults::Back;
use crate::network::{Content, arrivals};

impl Testbed<'_> {
    /// The process is gone, with all it had in mind.
    pub(super) fn die(&mut self, node: Node, back: Back) {
        self.trace.tell(self.now, node, || format!("dies; back: {back:?}"));
        match node {
            Node::Supervisor => return,
            Node::Simulator => self.arbiter.die(),
            Node::Coordinator => {
                self.coordinator.die();
                self.understood = false;
            }
            Node::Robot(agent) => self.robots[agent.index()].die(),
        }
        let told = self.now.after_us(self.faults.notice_us);
        let agent = if let Node::Robot(agent) = node { Some(agent) } else { None };
        match (back, agent) {
            (Back::After(away), _) => self.push(self.now.after_us(away), node, Delivery::Start),
            (Back::Unexpected(away), Some(agent)) => {
                self.push(told, Node::Supervisor, Delivery::Noticed(agent));
                self.push(told.after_us(away), node, Delivery::Start);
            }
            (_, Some(agent)) => self.push(told, Node::Supervisor, Delivery::Noticed(agent)),
            (_, None) => self.push(told, node, Delivery::Start),
        }
    }

    /// A process is started again, and finds what was said last.
    pub(super) fn start_again(&mut self, node: Node) {
        self.restarts += 1;
        self.trace.tell(self.now, node, || "is started again".into());
        self.doomed.remove(&node);
        match node {
            Node::Supervisor => return,
            Node::Simulator => {
                if !self.start_arbiter() {
                    return;
                }
            }
            Node::Coordinator => {
                let records = self.coordinator_disk.open(self.bug != Some(Bug::TornTailStays));
                let records = match records {
                    Ok(_) if self.bug == Some(Bug::PlanForgotten) => Vec::new(),
                    Ok(records) => records,
                    Err(damage) => return self.checker.violated("GOES-ON", format!("coordinator: {damage}")),
                };
                self.coordinator.start(self.scenario.coordinator(self.bug, &records, self.now));
            }
            Node::Robot(agent) => {
                self.robots[agent.index()].start(self.scenario.robot(agent.index()));
                if self.supervisor.dead.remove(&agent) {
                    self.tell_the_dead();
                }
            }
        }
        let known: Vec<Content> = self.newest.values().filter(|c| c.topic().read_by(node)).cloned().collect();
        for content in known {
            let from = content.topic().publisher();
            for at in arrivals(&self.faults, &mut self.rng, (from, node), self.now) {
                self.push(at, node, Delivery::Content(content.clone()));
            }
        }
        self.drain(node);
    }

    /// True if it could be.
    fn start_arbiter(&mut self) -> bool {
        let damaged = self.faults.damage && self.arbiter_disk.bytes.len() > 400;
        if damaged {
            self.arbiter_disk.bytes[150] ^= 4;
        }
        let records = match self.arbiter_disk.open(self.bug != Some(Bug::TornTailStays)) {
            _ if self.bug == Some(Bug::JournalIgnored) => Ok(Vec::new()),
            Err(_) if self.bug == Some(Bug::DamageAccepted) => Ok(Vec::new()),
            records => records.map_err(|damage| damage.to_string()),
        };
        let arbiter = records.and_then(|records| Ok((self.scenario.arbiter(self.bug, &records)?, records)));
        match (arbiter, damaged) {
            (Ok(_), true) => self.checker.violated("GOES-ON", "a damaged journal was gone on from"),
            (Err(why), true) => self.supervisor.end = Some(End::Refused(why)),
            (Err(why), false) => self.checker.violated("GOES-ON", format!("simulator: {why}")),
            (Ok((arbiter, records)), false) => {
                // A write that was cut short may have left the first few of its records.
                let unchecked = records.get(self.checked_records..).filter(|it| !it.is_empty());
                if let Some(unchecked) = unchecked.filter(|_| self.scenario.has_hidden_state()) {
                    self.checker.kept_records(unchecked, arbiter.arbiter());
                    self.checked_records = records.len();
                }
                self.checker.restored(arbiter.arbiter());
                self.arbiter.start(arbiter);
                return true;
            }
        }
        false
    }

    /// The supervisor learns of a death.
    pub(super) fn notice(&mut self, agent: AgentId) {
        if self.bug != Some(Bug::EndlessPatience) && self.robots[agent.index()].machine.is_none() {
            self.supervisor.dead.insert(agent);
            self.tell_the_dead();
        }
    }

    /// It says who is dead, and repeats itself until well after the network heals.
    fn tell_the_dead(&mut self) {
        self.supervisor.revision = self.supervisor.revision.next();
        let mut liveness = Liveness::default();
        liveness.dead.extend(&self.supervisor.dead);
        let command = Message::Liveness(liveness);
        for again in 0..60 {
            let at = self.now.after_ms(100 * again);
            self.publish(Node::Supervisor, at, Topic::Command, self.supervisor.revision, command.clone());
        }
    }

    /// What the supervisor is told.
    pub(super) fn hear(&mut self, what: &Delivery) {
        let Delivery::Content(Content::Message(_, envelope)) = what else { return };
        let Message::Outcome(outcome) = &envelope.message else { return };
        if envelope.revision <= self.supervisor.heard {
            return;
        }
        self.supervisor.heard = envelope.revision;
        let Some(json) = &outcome.result else { return };
        self.trace.text(json);
        match serde_json::from_str::<RunResult>(json) {
            Err(error) => self.checker.violated("NO-ERROR", error),
            Ok(mut result) => {
                if self.bug == Some(Bug::SuccessClaimed) {
                    result.outcome = lamma_planning::mission::result::OutcomeKind::Success;
                }
                self.checker.ended(&result, &self.faults);
                self.supervisor.end = Some(End::Told(Box::new(result)));
            }
        }
    }
}
