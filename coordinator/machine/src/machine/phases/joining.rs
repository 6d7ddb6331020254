//! Everybody joins, and tells what it can do.

use std::collections::BTreeMap;
use std::sync::Arc;

use lamma_pddl::multi_agent::{Part, union};
use lamma_pddl::{Name, Source, Timing, parse_domain, parse_timed_domain, parse_timed_problem};
use lamma_planning::mission::Mission;
use lamma_planning::mission::result::OutcomeKind;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::team::Team;
use lamma_protocol::AgentId;
use lamma_protocol::message::{EventKind, Share};

use crate::machine::phase::Phase;
use crate::machine::{Coordinator, Objective};

impl Coordinator {
    pub(crate) fn try_leave_joining(&mut self) {
        self.note_channels();
        for agent in self.fleet.roster.alive().collect::<Vec<_>>() {
            if let Some(why) = self.fleet.roster.report(agent).and_then(|r| r.broken.clone()) {
                self.lose(agent, format!("cannot work: {why}"));
            }
        }
        if self.nobody_left() {
            return;
        }
        if self.fleet.roster.all_joined() && self.fleet.view.state().is_some() {
            if let Err(why) = self.meet_team() {
                return self.finish(OutcomeKind::Error, Some(why));
            }
            // Where there is nothing to read.
            self.write_understanding();
            self.event(EventKind::Note, crowd(self.fleet.roster.available().len()));
            self.begin_epoch();
        }
    }

    /// Everybody is here: what they have told of themselves makes the task, if it was not known before.
    pub(crate) fn meet_team(&mut self) -> Result<(), String> {
        if !matches!(self.config.mission, Mission::JointAsTold) || self.mission.understanding.is_some() {
            return self.hear_domains();
        }
        for agent in self.fleet.roster.alive() {
            let share = self.fleet.roster.report(agent).and_then(|report| report.share.clone());
            let share = share
                .ok_or_else(|| format!("{} has not sent its domain and problem", self.name_of(agent)))?;
            self.fleet.shares.insert(agent, share);
        }
        self.learn_task()
    }

    /// A robot's skills are those actions of the domain it announces that the world allows it.
    fn hear_domains(&mut self) -> Result<(), String> {
        let mut parsed = BTreeMap::new();
        for agent in self.fleet.roster.alive().filter(|_| self.fleet.shares.is_empty()) {
            let Some(share) = self.fleet.roster.report(agent).and_then(|report| report.share.as_ref()) else {
                continue;
            };
            let member = &self.config.team.members[agent.index()];
            let parse = || parse_domain(&Source::new(format!("domain of {}", member.name), &share.domain));
            let announced = &parsed
                .entry(&share.domain)
                .or_insert_with(parse)
                .as_ref()
                .map_err(ToString::to_string)?
                .value;
            for action in
                member.domain.actions.iter().filter(|a| announced.actions.iter().all(|b| b.name != a.name))
            {
                self.fleet.lacking.entry(agent.index()).or_default().push(action.name.to_string());
            }
        }
        self.withdraw_lacking_actions();
        Ok(())
    }

    pub(crate) fn withdraw_lacking_actions(&mut self) {
        for (&member, lacking) in &self.fleet.lacking {
            if let Some(member) = Arc::make_mut(&mut self.config.team).members.get_mut(member) {
                Arc::make_mut(&mut member.domain)
                    .actions
                    .retain(|a| lacking.iter().all(|name| a.name != name.as_str()));
            }
        }
    }

    /// Puts the task together from what the robots have told.
    pub(crate) fn learn_task(&mut self) -> Result<(), String> {
        let members = &self.config.team.members;
        let parts =
            self.fleet.shares.iter().map(|(agent, share)| part_of(&members[agent.index()].name, share));
        let parts = parts.collect::<Result<Vec<Part>, String>>()?;
        let mut task = union(&parts).map_err(|e| e.to_string())?;
        self.timing = Arc::new(Timing::unpack(&mut task.domain, &mut task.init));
        let names: Vec<Name> = self.config.team.members.iter().map(|member| member.name.clone()).collect();
        self.metric = task.metric.clone().filter(|_| self.options.objective == Objective::Metric);
        let team = if self.metric.is_some() {
            Team::of_priced_task(&task, &names)
        } else {
            Team::of_task(&task, &names)
        };
        self.interpreter = team.interpreter().map_err(|e| e.to_string())?;
        self.config.team = Arc::new(team);
        self.fleet.knowledge =
            Arc::new(self.fleet.shares.keys().map(|agent| agent.index()).zip(parts).collect());
        self.set_mission(MissionSpec::of_goal(&task.goal));
        Ok(())
    }

    pub(crate) fn nobody_left(&mut self) -> bool {
        let nobody = self.fleet.policy.gives_result
            && self.fleet.roster.living_robots().next().is_none()
            && !self.is_return_due();
        if nobody && (matches!(self.phase, Phase::Joining) || !self.wait_for_absent()) {
            let why = (0..self.outbox.directives.agents() as u16)
                .map(AgentId)
                .find_map(|a| self.fleet.roster.lost_reason(a).map(|r| format!("{} {r}", self.name_of(a))))
                .unwrap_or_default();
            if self.has_only_rewards_left() {
                self.finish(OutcomeKind::Success, None);
            } else {
                self.finish(OutcomeKind::Infeasible, Some(format!("no robot is left ({why})")));
            }
        }
        nobody
    }

    /// Whether the run is under way, and all required jobs are done.
    fn has_only_rewards_left(&self) -> bool {
        let goal = self.mission.understanding.as_ref().map(|it| &it.goal);
        self.has_timed_rewards()
            && self.mission.first_plan.is_some()
            && goal.is_some_and(|goal| self.judge(goal, &self.final_state()).1)
    }
}

fn crowd(robots: usize) -> String {
    match robots {
        1 => "one robot has joined".into(),
        n => format!("{n} robots have joined"),
    }
}

/// One agent's part, from the text it shares.
fn part_of(name: &Name, share: &Share) -> Result<Part, String> {
    let domain = parse_timed_domain(&Source::new(format!("domain of {name}"), share.domain.as_str()));
    let problem = parse_timed_problem(&Source::new(format!("problem of {name}"), share.problem.as_str()));
    let domain = domain.map_err(|report| report.to_string())?.value;
    let problem = problem.map_err(|report| report.to_string())?.value;
    let timing = Timing::new(domain.durative, problem.literals);
    let (mut domain, mut problem) = (domain.domain, problem.problem);
    timing.pack(&mut domain, &mut problem.init);
    Ok(Part::new(name, &domain, &problem))
}
