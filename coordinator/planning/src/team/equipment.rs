//! The equipment as planning sees it.
//!
//! Planners and bids treat an action without a robot as an action of the robot that needs it. Only when steps get their
//! times and their order is such a step taken from the robot and given to a channel.

use lamma_pddl::Name;
use lamma_planner::GroundAct;
use lamma_protocol::is_channel;
use lamma_protocol::message::Act;
use lamma_structure::actions::needs_no_robot;

use super::Team;

/// The channels that a plan may use, as members.
#[derive(Clone, Debug, Default)]
pub struct Channels {
    pub idle: Vec<usize>,
    /// They still run a step of an earlier plan.
    pub busy: Vec<usize>,
    /// An executor takes one step on each at a time, so further ones wait for their turn. Simulated steps may overlap.
    pub have_executor: bool,
}

impl Channels {
    /// All channels of a team, as idle.
    pub fn of(team: &Team) -> Self {
        Channels { idle: team.channels().collect(), ..Channels::default() }
    }

    pub fn is_empty(&self) -> bool {
        self.idle.is_empty() && self.busy.is_empty()
    }

    /// The channel for a step that begins at `start`, given when each has done its steps so far. A step waits for those
    /// before it on its channel, and these may be late. So it gets the channel that has been free for longest.
    pub fn choose<T: Ord + Copy>(&self, start: T, free_at: impl Fn(usize) -> Option<T>) -> Option<usize> {
        let rank = |channel: &usize| {
            let free_at = free_at(*channel);
            (free_at > Some(start), self.busy.contains(channel), free_at)
        };
        self.idle.iter().chain(&self.busy).copied().min_by_key(rank)
    }
}

impl Team {
    /// The members that are channels of the equipment. Without any, robots do the actions that name none.
    pub fn channels(&self) -> impl Iterator<Item = usize> {
        (0..self.members.len()).filter(|&member| self.is_channel(member))
    }

    pub fn is_channel(&self, member: usize) -> bool {
        self.members.get(member).is_some_and(|member| is_channel(member.name.as_str()))
    }

    /// The number of members without the channels.
    pub fn robot_count(&self) -> usize {
        self.members.len() - self.channels().count()
    }

    /// The actions that the equipment carries out.
    pub fn equipment_actions(&self) -> impl Iterator<Item = &Name> {
        let unowned = self.domain.actions.iter().filter(|action| needs_no_robot(action));
        unowned.filter(|_| self.channels().next().is_some()).map(|action| &action.name)
    }

    pub fn is_equipment_action(&self, action: &Name) -> bool {
        // This is asked for each step. Channels follow the robots, so the search for one begins at the end.
        self.domain.actions.iter().any(|own| own.name == *action && needs_no_robot(own))
            && (0..self.members.len()).rev().any(|member| self.is_channel(member))
    }

    /// The arguments that take part in a step: all but the robot for which the equipment does it.
    pub fn participants<'a>(&self, act: &'a GroundAct) -> &'a [Name] {
        &act.args[usize::from(self.is_equipment_action(&act.action)).min(act.args.len())..]
    }

    /// A step for people: without the robot for which the equipment does it.
    pub fn describe(&self, act: &Act) -> String {
        let skipped = usize::from(self.is_equipment_action(&Name::new(&act.action)));
        Act::new(&act.action, act.args.iter().skip(skipped)).to_string()
    }

    /// The step with each robot that could be its first argument: the equipment does the same for every robot.
    pub fn equivalents(&self, act: &Act) -> Vec<Act> {
        let action = Name::new(&act.action);
        if !self.is_equipment_action(&action) {
            return vec![act.clone()];
        }
        let spelt = |robot: &Name| {
            Act::new(
                &act.action,
                [robot.as_str()].into_iter().chain(act.args.iter().skip(1).map(String::as_str)),
            )
        };
        self.members.iter().filter(|member| member.can(&action)).map(|member| spelt(&member.name)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_busy_channel_is_chosen_only_to_avoid_an_overlap() {
        let channels = Channels { idle: vec![1, 2], busy: vec![0], have_executor: false };
        let choice = |start, ends: [Option<u32>; 3]| channels.choose(start, |channel| ends[channel]);
        assert_eq!(choice(9, [None, Some(5), None]), Some(2));
        assert_eq!(choice(9, [None, Some(5), Some(7)]), Some(1));
        assert_eq!(choice(4, [None, Some(5), Some(7)]), Some(0));
    }
}
