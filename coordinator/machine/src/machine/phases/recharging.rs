//! Between a plan and its repair: robots whose vehicles are at their critical battery level recharge first.
//!
//! The domain does not know that level, so the repair would send them on. One epoch therefore gets a plan that only leads
//! them to their chargers, and the next one gets the repair. A standing team's dispatcher orders such recharges itself.

use lamma_pddl::ast::Condition;
use lamma_pddl::{Name, parse_condition};
use lamma_planning::auction::{Planned, Request, Scope};
use lamma_planning::mission::result::{DeviationCode, OutcomeKind};
use lamma_planning::mission::understand::Subgoal;
use lamma_planning::plan::allocation::{AllocationRule, NoAllocation};
use lamma_planning::plan::team_plan::TeamPlan;
use lamma_protocol::attempt::{FULL_BATTERY, LOW_BATTERY, begins_with};
use lamma_protocol::message::{Act, EventKind};
use lamma_structure::energy::ample;
use lamma_structure::{Robot, RobotId, Structure, World, personal};

use crate::machine::{Coordinator, Recovery};

impl Coordinator {
    /// Takes note of what the reason of a failed step says about its robot's battery.
    pub(crate) fn note_battery(&mut self, act: &Act, reason: &str) {
        let member = act.args.first().and_then(|actor| self.config.team.member(&Name::new(actor)));
        let Some(member) = member.filter(|_| self.fleet.policy.plans_by_itself) else { return };
        if begins_with(reason, LOW_BATTERY) {
            self.mission.low_batteries.insert(member);
        } else if begins_with(reason, FULL_BATTERY) {
            self.mission.low_batteries.remove(&member);
        }
    }

    /// The available members that have to recharge before any other work.
    pub(crate) fn due_for_recharge(&self) -> Vec<usize> {
        let mut members = self.fleet.roster.available();
        members.retain(|member| self.mission.low_batteries.contains(member));
        members
    }

    /// Whether this epoch's plan only recharges robots.
    pub(crate) fn is_recharging(&self) -> bool {
        self.mission.recharge_epoch == Some(self.fleet.epoch)
    }

    /// Auctions the recharges in place of what the request asks for.
    pub(crate) fn auction_recharges(&mut self, mut request: Request) {
        if !matches!(self.options.recovery, Recovery::Repair | Recovery::Replan) {
            return self.give_up_recharging("this recovery policy does not replan");
        }
        request.subgoals.clear();
        for member in self.due_for_recharge() {
            let name = request.team.members[member].name.to_string();
            let Some(goal) = recharged(&request, member) else {
                return self.give_up_recharging(&format!("no action that recharges {name} was recognised"));
            };
            let subgoal = Subgoal::new(format!("recharge-{name}"), format!("recharge {name}"), goal);
            request.subgoals.push(Subgoal { meant_for: vec![name], ..subgoal });
        }
        request.bans.retain(|ban| !ban.is_deadline());
        request.constraints.preferred.clear();
        request.constraints.optional.clear();
        self.mission.recharge_epoch = Some(self.fleet.epoch);
        self.start_auction(Request {
            kept: Vec::new(),
            restore: None,
            may_withhold: false,
            scope: Scope::Everything,
            rule: AllocationRule::Shortest,
            improvement: None,
            ..request
        });
    }

    pub(crate) fn execute_recharges(&mut self, planned: Result<Box<Planned>, NoAllocation>) {
        let plan = match planned {
            // Its steps serve none of the mission's sub-goals.
            Ok(planned) => TeamPlan { ends: Vec::new(), ..planned.plan },
            Err(
                NoAllocation::Infeasible(why) | NoAllocation::NotThisWay(why) | NoAllocation::GaveUp(why),
            ) => {
                let why = self.wording().explanation(&why);
                return self.give_up_recharging(&format!("no plan was found for that: {why}"));
            }
        };
        let text = self.need_to_recharge();
        if self.fleet.roster.available().len() > self.due_for_recharge().len() {
            self.deviate(DeviationCode::TeamWaited, format!("the other robots waited, since {text}"));
        }
        self.event(EventKind::Note, text);
        let index = self.job_index();
        self.note_duties(&plan, None, &index);
        self.write_team_plan(&plan, 0.0, &index);
        self.mission.plan_epoch = self.fleet.epoch;
        self.execute(plan);
    }

    pub(crate) fn end_recharges(&mut self) {
        for member in self.due_for_recharge() {
            self.mission.low_batteries.remove(&member);
        }
        self.begin_epoch();
    }

    fn need_to_recharge(&self) -> String {
        let members = &self.config.team.members;
        let names = Vec::from_iter(self.due_for_recharge().into_iter().map(|it| members[it].name.as_str()));
        format!("{} must recharge before any other step", names.join(", "))
    }

    fn give_up_recharging(&mut self, why: &str) {
        let reason = format!("{}, but {why}", self.need_to_recharge());
        self.finish(OutcomeKind::GaveUp, Some(reason));
    }
}

/// The goal that takes a member to a charger: ample charge, or else more than it has. None if it cannot recharge.
fn recharged(request: &Request, member: usize) -> Option<Condition> {
    let Request { team, timing, state, .. } = request;
    let (name, actions) = (&team.members[member].name, &team.members[member].domain.actions);
    let robot = Robot { name: name.clone(), skills: actions.iter().map(|it| it.name.clone()).collect() };
    let battery_of =
        |world: &World<'_>| Structure::at_start(world).ok()?.map.graph(RobotId(0)).battery.clone();
    let battery = World::at_start(&team.domain, timing, &team.objects, state, vec![robot], battery_of)??;
    let level = battery.level(name, state).filter(|_| !battery.refills.is_empty())?;
    let enough = battery.floor + ample(battery.full() - battery.floor);
    let bound = if enough.is_finite() { enough.max(level) } else { level };
    let (function, comparison) =
        (personal(&battery.function, name), if battery.sign > 0.0 { '>' } else { '<' });
    parse_condition(&format!("({comparison} {function} {})", battery.sign * bound)).ok()
}
