//! The things that can be unavailable. A standing team keeps one table of them, which the rolling plan reads.
//!
//! The *rolling plan* is the plan that the dispatcher extends a few steps at a time. A robot *makes way* when it is moved
//! aside for another.

use lamma_pddl::Name;
use lamma_planner::{GroundAct, Literal};
use lamma_planning::mission::bans::Ban;
use lamma_protocol::AgentId;

/// Something that cannot be used now.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outage {
    /// A step is overdue or granted to follow such a step, and holds all that it uses.
    Hung(GroundAct),
    /// The outcome of a step is unknown, and it holds all that it uses.
    InDoubt(GroundAct),
    /// The operator has stopped a running step with a hold. The step keeps all that it uses.
    Held(GroundAct),
    /// The equipment is at a long step, such as a machine's cycle, or will be soon.
    Busy(GroundAct),
    /// A step keeps failing.
    Failing(FailingStep),
    /// Recharging at a place keeps failing. The dispatcher tries it again, for no mission.
    Charger(FailingStep),
    /// The equipment takes no steps.
    Equipment,
    /// A robot rests after failed steps.
    Resting(AgentId),
    /// A robot is paused, or stays at the goal of a mission. It does not make way.
    Halted(AgentId),
    /// A robot takes no steps for another reason, and does not make way.
    Robot(AgentId),
    /// An observation has made this literal false, and no action makes it true: a closed lane, for example.
    Closed(Literal),
    /// The operator or its executor has taken a robot off duty. It does not make way. It comes last, since of two causes the
    /// first is named.
    OffDuty(AgentId),
}

impl Outage {
    /// The open step that has not ended as it should have.
    pub fn stuck_step(&self) -> Option<&GroundAct> {
        match self {
            Outage::Hung(act) | Outage::InDoubt(act) | Outage::Held(act) => Some(act),
            _ => None,
        }
    }

    /// The robot that takes no steps until it has rested, or is back on duty.
    pub fn absent_robot(&self) -> Option<AgentId> {
        match self {
            Outage::Resting(agent) | Outage::OffDuty(agent) => Some(*agent),
            _ => None,
        }
    }

    /// Whether something is broken or stopped that the world state does not show, so that searches have to be told.
    pub fn is_fault(&self) -> bool {
        self.stuck_step().is_some()
            || matches!(self, Outage::Failing(_) | Outage::Charger(_) | Outage::Equipment | Outage::Halted(_))
    }
}

/// A step that keeps failing for one robot, or for all.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FailingStep {
    pub action: Name,
    /// Without the actor.
    pub args: Vec<Name>,
    /// `None` for any.
    pub actor: Option<Name>,
}

impl FailingStep {
    pub fn by_anyone(act: &GroundAct) -> FailingStep {
        FailingStep {
            action: act.action.clone(),
            args: act.args.iter().skip(1).cloned().collect(),
            actor: None,
        }
    }

    pub fn is(&self, act: &GroundAct) -> bool {
        self.is_but_for_the_actor(act)
            && self.actor.as_ref().is_none_or(|actor| act.args.first() == Some(actor))
    }

    pub fn is_but_for_the_actor(&self, act: &GroundAct) -> bool {
        self.action == act.action && act.args.get(1..) == Some(&self.args[..])
    }

    pub fn ban(&self) -> Ban {
        let args = std::iter::once(self.actor.as_ref()).chain(self.args.iter().map(Some));
        Ban::matching(self.action.as_str(), &Vec::from_iter(args.map(|arg| arg.map(Name::as_str))))
    }
}
