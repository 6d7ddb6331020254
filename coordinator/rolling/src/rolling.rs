//! The rolling plan: the jobs of all missions, the committed steps, and what happens to both when the world changes.
//!
//! A standing team extends this plan a few steps at a time. The dispatcher chooses robots and routes, and the *projection*,
//! the state after all committed steps, judges each step. A mission enters as jobs, which come from bids as `Offer`s, or as a
//! *whole plan*: a planner's steps with their travel. The *survey* is the map as recognised from the PDDL. A robot's *agenda*
//! is the work that it will do next. An `Outage` is something that cannot be used now, such as a step that hangs.

mod energy;
mod finished_work;
mod without_map;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_dispatch::{
    self as dispatch, Dispatcher, Duty, Floor, JobId, Obstruction, Prospect, Purpose, Reached, Retry, Urgency,
};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{GroundAct, Literal, Monitors, WorldState};
use lamma_planning::mission::bans::Ban;
use lamma_planning::operations::{Errand, Offer, Stage, Survey};
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::team::Team;
use lamma_protocol::message::Act;
use lamma_protocol::{AgentId, StepIndex};
use lamma_structure::Place;
use lamma_structure::energy::EnergyPolicy;

use super::charges::Charges;
use super::closures::ClosedWays;
use super::floor::{Availability, JobBefore, Outcome, ProjectedFloor};
use super::interludes;
use super::jobs::{Begun, Job, Jobs, Partner};
use super::obstacles::Obstacles;
use super::outage::{FailingStep, Outage};
use super::pending::{Committed, Kind};
use super::projection::{Projection, Semantics, Trial, Unended};
use super::results::Results;
use super::rules::Restraints;
use super::sequence::Sequence;
use super::site::Site;
use super::stays::Stays;
use super::timed_plan::TimedPlan;
use super::whole_plan::{Misfit, Ordering, WholePlan};
use super::work_log::{Settlement, WorkLog};

/// Numbers that differ by less are the same.
const TOLERANCE: f64 = 1e-6;
/// A place to set a load down is looked for among so many near its robot. Each costs a few trial steps.
const MOST_RESTING_PLACES: usize = 512;

pub(crate) type MissionKey = u64;

/// How a mission with jobs stands.
#[derive(Clone, Debug, PartialEq)]
pub enum Outlook {
    /// Each job has a robot.
    Assigned {
        /// The logical time until the last ends.
        time: f64,
        /// Unless a robot is on its way for it: one that has it later, and the mission that it serves first.
        behind: Option<(usize, MissionKey)>,
        /// The step that one of those robots hangs in.
        hung: Option<Outage>,
    },
    /// A job waits for a robot.
    Waiting,
    /// The robot that has begun a job has no way, and is in this step, which hangs.
    Hung(Outage),
    /// An outage cuts a job off from its places or its work.
    CutOff(Outage),
    /// The way for a job leads through the place of a robot that does not move, or a reserved one.
    Closed,
    /// No robot can get to the places of a job.
    Impossible,
    /// None of those that can has the charge for it.
    OutOfRange,
}

impl Outlook {
    /// The outlook of two jobs together: the worse one, or the later end if both have robots.
    fn and(self, other: Outlook) -> Outlook {
        match (self, other) {
            (
                Outlook::Assigned { time, behind, hung },
                Outlook::Assigned { time: other_time, behind: other_behind, hung: other_hung },
            ) => Outlook::Assigned {
                time: time.max(other_time),
                behind: other_behind.and(behind),
                hung: hung.or(other_hung),
            },
            (Outlook::Impossible, _) | (_, Outlook::Impossible) => Outlook::Impossible,
            (Outlook::OutOfRange, _) | (_, Outlook::OutOfRange) => Outlook::OutOfRange,
            (cut_off @ Outlook::CutOff(_), _) | (_, cut_off @ Outlook::CutOff(_)) => cut_off,
            (Outlook::Closed, _) | (_, Outlook::Closed) => Outlook::Closed,
            (hung @ Outlook::Hung(_), _) | (_, hung @ Outlook::Hung(_)) => hung,
            _ => Outlook::Waiting,
        }
    }
}

/// What the plan has to know of the team before it commits steps.
pub struct Situation {
    /// By member.
    pub availability: Vec<Availability>,
    pub outages: Vec<Outage>,
    /// The recharges that have failed and not worked since, each with who may try it again now.
    pub failed_chargers: BTreeMap<FailingStep, Option<Retry>>,
    pub unended: Vec<Unended>,
    /// The steps of earlier epochs that still run and do not hang, each with its member.
    pub carried: Vec<(AgentId, GroundAct)>,
    /// In logical time: robots do not wait for a longer step of the equipment.
    pub long_step: Option<f64>,
    /// The robots and places that are kept for whole plans which are being made.
    pub reserved: BTreeSet<Name>,
    /// The missions whose robots get no further step once they have done their part of the present stage.
    pub staying: BTreeSet<MissionKey>,
}

/// A whole plan that is committed.
struct Appended {
    /// The members that have to stay as they are until it ends.
    staying: BTreeSet<usize>,
    /// It reaches its goal before overlapping steps have ended, and nothing has disturbed it.
    reaches_goal_on_the_way: bool,
}

pub struct RollingPlan {
    site: Site,
    dispatcher: Dispatcher,
    projection: Projection,
    jobs: Jobs,
    /// The urgency of each mission that has been given jobs or a whole plan, even if all its steps are committed.
    urgencies: BTreeMap<MissionKey, Urgency>,
    next_job: u64,
    /// The missions whose plans are committed whole.
    whole: BTreeMap<MissionKey, Appended>,
    /// The members that are given no steps while a whole plan is made for them.
    reserved: BTreeSet<usize>,
    stays: Stays,
    sequence: Sequence,
    results: Results,
    work_log: WorkLog<JobBefore>,
    /// By member.
    availability: Vec<Availability>,
    /// The places that are kept for a whole plan which is being made.
    reserved_places: BTreeSet<dispatch::Place>,
    obstacles: Obstacles,
    charges: Charges,
    failed_chargers: BTreeMap<FailingStep, Option<Retry>>,
    /// The members that reach no charger, each with its place. They take no steps, and do not make way.
    stranded: BTreeMap<usize, dispatch::Place>,
    /// The members at their critical level whose routes have been dropped for that in this epoch.
    turned_back: BTreeSet<usize>,
    /// The missions whose loads have been set down for more urgent jobs, since that was last asked.
    pub interrupted: Vec<MissionKey>,
    /// What the obstacles close; `None` if that has to be found again.
    closed: Option<ClosedWays>,
    /// By member: how many steps it had been given when the dispatcher last forgot them.
    forgotten: BTreeMap<usize, usize>,
    /// Something has changed that the survey depends on.
    pub is_outdated: bool,
}

/// Missions.
impl RollingPlan {
    /// Without jobs, in the state that was surveyed. It takes no step before [`RollingPlan::restart`].
    pub fn new(survey: Arc<Survey>, state: WorldState, policy: EnergyPolicy) -> RollingPlan {
        let site = Site::new(survey, policy);
        RollingPlan {
            dispatcher: site.dispatcher(),
            charges: Charges::new(&site, &state),
            site,
            projection: Projection::at(state),
            jobs: Jobs::default(),
            urgencies: BTreeMap::new(),
            next_job: 0,
            whole: BTreeMap::new(),
            reserved: BTreeSet::new(),
            stays: Stays::default(),
            sequence: Sequence::default(),
            results: Results::default(),
            work_log: WorkLog::default(),
            availability: Vec::new(),
            reserved_places: BTreeSet::new(),
            obstacles: Obstacles::default(),
            stranded: BTreeMap::new(),
            turned_back: BTreeSet::new(),
            failed_chargers: BTreeMap::new(),
            interrupted: Vec::new(),
            closed: None,
            forgotten: BTreeMap::new(),
            is_outdated: false,
        }
    }

    pub fn survey(&self) -> &Arc<Survey> {
        &self.site.survey
    }

    /// Whether an action is neither a move, nor prepares one or recharges for it.
    pub fn is_work(&self, action: &str) -> bool {
        self.site.map().roles.is_work(&Name::new(action))
    }

    pub fn is_refill(&self, action: &Name) -> bool {
        self.site.map().roles.refills.contains(action)
    }

    /// Goes on with another map. Missions whose places it lacks are withdrawn.
    pub fn resurvey(&mut self, survey: Arc<Survey>) {
        let chargers = self.chosen_chargers();
        self.site = Site::new(survey, self.site.policy);
        self.dispatcher = self.site.dispatcher();
        self.keep_chargers(chargers);
        self.work_log = WorkLog::default();
        self.reserved_places.clear();
        self.locate();
        for id in Vec::from_iter(self.jobs.keys().copied()) {
            self.enter(id);
        }
    }

    /// Tells the dispatcher where the robots are after their committed steps.
    fn locate(&mut self) {
        self.closed = None;
        if self.dispatcher.locate(&self.site.places(&self.projection.state)) {
            self.forget_steps();
        }
    }

    /// From now on the dispatcher knows of the committed steps only how long they keep each robot.
    fn forget_steps(&mut self) {
        self.dispatcher.forget_steps();
        self.work_log = WorkLog::default();
        let members = self.site.robot_ids().map(|robot| self.site.member(robot));
        self.forgotten = members.map(|member| (member, self.projection.progress(member).committed)).collect();
    }

    /// The missions that it has been given jobs for, and that have not been withdrawn since.
    pub fn missions(&self) -> impl Iterator<Item = MissionKey> {
        self.urgencies.keys().copied()
    }

    pub fn has(&self, mission: MissionKey) -> bool {
        self.urgencies.contains_key(&mission)
    }

    /// Adds a mission's jobs. Says whether the map has their places and robots; if not, the mission is withdrawn.
    pub fn add(
        &mut self,
        team: &Team,
        mission: MissionKey,
        offers: Vec<Offer>,
        bans: &[Ban],
        urgency: Urgency,
    ) -> bool {
        self.urgencies.insert(mission, urgency);
        let first = self.next_job;
        for offer in interludes::split(team, offers) {
            let id = JobId(self.next_job);
            self.next_job += 1;
            let begun = offer.carrier.map(|member| Begun { member, recipe: 0, stages: 0 });
            let after = offer.after.iter().map(|&position| JobId(first + position as u64)).collect();
            let partner =
                offer.partner.as_ref().map(|(position, _)| Partner::Coming(JobId(first + *position as u64)));
            self.jobs.insert(id, Job { mission, offer, bans: bans.to_vec(), begun, after, partner });
            if !self.enter(id) {
                return false;
            }
        }
        true
    }

    /// Hands a job to the dispatcher, unless it waits for others. Withdraws its mission if the map lacks its places or its robot.
    fn enter(&mut self, id: JobId) -> bool {
        let Some(job) = self.jobs.get(&id) else { return false };
        if !job.after.is_empty() {
            return true;
        }
        let site = &self.site;
        let recipes = job.offer.recipes.iter().map(|stages| stages.iter().map(|it| site.stop(it)).collect());
        let recipes: Option<Vec<Vec<dispatch::Stop>>> = recipes.collect();
        let begun = |Begun { member, recipe, stages }| {
            Some(dispatch::Begun { robot: site.robot(member)?, recipe, stops: stages })
        };
        let begun = job.begun.map_or(Some(None), |it| begun(it).map(Some));
        let (Some(recipes), Some(begun)) = (recipes, begun) else {
            self.withdraw(job.mission);
            return false;
        };
        let robots = job.offer.members.as_ref().map(|members| {
            let mut robots = self.site.robots_among(members);
            if let Some(waiter) = job.waiter().and_then(|member| self.site.robot(member)) {
                Arc::make_mut(&mut robots).remove(&waiter);
            }
            robots
        });
        let urgency = self.urgencies.get(&job.mission).copied().unwrap_or_default();
        self.dispatcher.insert(id, dispatch::Job { recipes, robots, urgency }, begun);
        true
    }

    /// The missions for which the equipment has work left.
    pub fn awaiting_equipment(&self, team: &Team) -> BTreeSet<MissionKey> {
        let work =
            self.pending().filter(|step| step.kind == Kind::Work && team.is_channel(step.agent.index()));
        work.filter_map(|step| step.mission).collect()
    }

    /// Hands over the jobs whose predecessors are all committed, and done as far as they are the equipment's. Says whether
    /// there are any.
    fn release_jobs(&mut self, semantics: Semantics<'_>) -> bool {
        let awaiting = self.awaiting_equipment(semantics.team);
        let is_released = |job: &Job| {
            !job.after.is_empty()
                && job.after.iter().all(|it| !self.jobs.contains_key(it))
                && !awaiting.contains(&job.mission)
                // The equipment's step may have begun in an earlier epoch.
                && !matches!(self.obstacle_of(semantics, job), Some(Outage::Busy(_)))
        };
        let released =
            Vec::from_iter(self.jobs.iter().filter(|(_, job)| is_released(job)).map(|(&id, _)| id));
        for &id in &released {
            if let Some(job) = self.jobs.get_mut(id) {
                job.after.clear();
            }
            self.enter(id);
        }
        !released.is_empty()
    }

    /// Forgets a mission's jobs. Its committed steps stay.
    pub fn withdraw(&mut self, mission: MissionKey) {
        if self.urgencies.remove(&mission).is_some() {
            self.whole.remove(&mission);
            self.stays.release(mission);
            self.work_log.forget(mission);
            for id in Vec::from_iter(self.jobs.of(mission).map(|(id, _)| id)) {
                self.dispatcher.remove(id);
                self.jobs.remove(id);
            }
            self.leave_sequence(mission);
        }
    }

    /// A job is also due before a timed literal changes what its work needs.
    pub fn set_urgencies(
        &mut self,
        semantics: Semantics<'_>,
        urgency_of: impl Fn(MissionKey) -> Option<Urgency>,
    ) {
        for (&mission, urgency) in &mut self.urgencies {
            *urgency = urgency_of(mission).unwrap_or(*urgency);
        }
        let has_literals = self.next_literal().is_some();
        for (&id, job) in self.jobs.iter() {
            let stages = job.offer.recipes.iter().flatten().filter(|_| has_literals);
            let expiries = stages.filter_map(|stage| match &stage.errand {
                Errand::Act(act) => self.projection.expiry(&self.projection.footprint(semantics, act)?),
                _ => None,
            });
            let urgency = self.urgencies[&job.mission];
            let time_left =
                expiries.map(|time| time - semantics.now).chain(urgency.time_left).reduce(f64::min);
            // A robot that waits for its partner is in everybody's way.
            let is_pressed = urgency.is_pressed || job.waiter().is_some();
            self.dispatcher.set_urgency(id, Urgency { time_left, is_pressed, ..urgency });
        }
    }

    /// The missions that have no job left, and no step but those of robots that make way for a job.
    pub fn spent(&self) -> Vec<MissionKey> {
        // Both are in the order of the missions.
        let mut with_jobs = self.jobs.missions().peekable();
        let is_without_jobs = |mission: &MissionKey| {
            while with_jobs.next_if(|other| other < mission).is_some() {}
            with_jobs.peek() != Some(mission)
        };
        let mut spent = BTreeSet::from_iter(self.missions().filter(is_without_jobs));
        for mission in self.owners_of_steps() {
            spent.remove(&mission);
        }
        spent.into_iter().collect()
    }

    /// The missions that the dispatcher does not get on with, each with what is in its way if that is known. Unless the jobs
    /// `are_complete`, one that no robot can begin may just wait for another.
    pub fn stalled(&self, are_complete: bool) -> BTreeMap<MissionKey, Option<String>> {
        let mission = |id: JobId| {
            let obstruction = self.dispatcher.obstruction(id).map(|it| self.describe(it));
            Some((self.jobs.get(&id)?.mission, obstruction))
        };
        self.dispatcher.stalled(are_complete).into_iter().filter_map(mission).collect()
    }

    fn describe(&self, Obstruction { robot, target, blockers }: &Obstruction) -> String {
        let site = &self.site;
        let blockers = blockers
            .iter()
            .map(|(other, place)| format!("{} at {}", site.name(*other), site.name_of(*place)));
        let blockers = Vec::from_iter(blockers).join(", ");
        let past = if blockers.is_empty() { String::new() } else { format!(" past {blockers}") };
        format!("{} cannot find a route to {}{past}", site.name(*robot), site.name_of(*target))
    }

    /// The outage that stands in the way of a job's work, whichever of its recipes is taken.
    fn obstacle_of(&self, semantics: Semantics<'_>, job: &Job) -> Option<&Outage> {
        if self.obstacles.is_empty() {
            return None;
        }
        let in_way = |stage: &Stage| {
            let Errand::Act(act) = &stage.errand else { return None };
            let mut act = act.clone();
            if let Some(begun) = job.begun {
                *act.args.first_mut()? = semantics.team.members[begun.member].name.clone();
            }
            // Another robot may manage what one keeps failing at.
            let binds = |it: &&Outage| {
                job.begun.is_some() || !matches!(it, Outage::Failing(step) if step.actor.is_some())
            };
            self.obstacles.in_way_of(semantics, &self.projection, &act).filter(binds)
        };
        match job.begun {
            Some(Begun { recipe, stages, .. }) => job.offer.recipes[recipe][stages..].iter().find_map(in_way),
            None => {
                let obstacles = job.offer.recipes.iter().map(|stages| stages.iter().find_map(in_way));
                obstacles.collect::<Option<Vec<_>>>()?.first().copied()
            }
        }
    }

    /// The outage of a member's own step, if that hangs.
    fn hung_step_of(&self, team: &Team, member: usize) -> Option<&Outage> {
        let is_own = |act: &GroundAct| team.participants(act).contains(&team.members[member].name);
        self.obstacles.outages().find(|outage| outage.stuck_step().is_some_and(is_own))
    }

    /// The outage that keeps a job from getting on. A robot that hangs with the job's load comes first.
    fn hindrance_of(
        &self,
        semantics: Semantics<'_>,
        id: JobId,
        job: &Job,
        prospect: Prospect,
    ) -> Option<Outlook> {
        let needs_charger = || {
            let has_failed = |it: &Stage| matches!(it.errand, Errand::Recharge) && self.is_failed_charger(it);
            prospect == Prospect::AwaitsCharger
                || job.offer.recipes.iter().all(|stages| stages.iter().any(has_failed))
        };
        if let Some(outage) = self.failed_charger().filter(|_| needs_charger()) {
            return Some(Outlook::CutOff(outage));
        }
        if let Some(member) = self.stranded_in_way_of(id, job, prospect) {
            return Some(Outlook::CutOff(Outage::Robot(AgentId(member as u16))));
        }
        if self.obstacles.is_empty() {
            return None;
        }
        let assigned = match prospect {
            Prospect::Assigned(robot, _) => Some(self.site.member(robot)),
            _ => None,
        };
        let member = job.begun.map(|begun| begun.member).or(assigned);
        if let Some(outage) = member.and_then(|member| self.hung_step_of(semantics.team, member)) {
            return Some(Outlook::Hung(outage.clone()));
        }
        let on_way = || self.closed.as_ref()?.cause(self.dispatcher.barrier(id)?);
        let on_way = (prospect == Prospect::Closed).then(on_way).flatten();
        on_way.or_else(|| self.obstacle_of(semantics, job)).cloned().map(Outlook::CutOff)
    }

    /// The outlook of each mission that has jobs, or steps that have not ended.
    pub fn outlooks(&self, semantics: Semantics<'_>) -> BTreeMap<MissionKey, Outlook> {
        let mut pending: BTreeMap<usize, f64> = BTreeMap::new();
        self.pending().for_each(|step| *pending.entry(step.agent.index()).or_default() += step.duration);
        let (has_waiters, has_reservations) = (!self.waiters().is_empty(), self.has_reservations());
        let mut outlooks = BTreeMap::new();
        let committed = self.moving().into_iter().filter(|it| self.has(*it) && !self.jobs.has_mission(*it));
        let committed = BTreeSet::from_iter(committed);
        for (mission, time) in self.projection.times_left(committed.iter().chain(self.whole.keys()).copied())
        {
            outlooks.insert(mission, Outlook::Assigned { time, behind: None, hung: None });
        }
        let mut finishing: BTreeMap<usize, Vec<MissionKey>> = BTreeMap::new();
        for step in self.pending().filter(|step| step.kind != Kind::MakingWay) {
            finishing
                .entry(step.agent.index())
                .or_default()
                .extend(step.mission.filter(|it| committed.contains(it)));
        }
        for (&id, job) in self.jobs.iter().filter(|(_, job)| job.after.is_empty()) {
            // Robots that wait for a hand-over are soon out of the way, unless they keep their own partners out.
            let is_behind_waiters = has_waiters && job.waiter().is_none();
            let prospect = match self.dispatcher.prospect(id) {
                // The way to a charger that works may be closed only for the moment.
                Prospect::AwaitsCharger if is_behind_waiters || has_reservations => Prospect::Waiting,
                prospect => prospect,
            };
            let usual = match prospect {
                Prospect::Assigned(robot, time) => {
                    let mut stops =
                        self.dispatcher.agenda(robot).iter().filter(|it| it.purpose != Purpose::SetDown);
                    let first = stops.find_map(|visit| Some(self.jobs.get(&visit.job)?.mission));
                    let member = self.site.member(robot);
                    let first = first
                        .filter(|first| *first != job.mission)
                        .or_else(|| self.more_urgent_than(job.mission, finishing.get(&member)?));
                    let time = pending.get(&member).unwrap_or(&0.0) + time;
                    Outlook::Assigned { time, behind: first.map(|first| (member, first)), hung: None }
                }
                Prospect::Waiting => Outlook::Waiting,
                Prospect::Closed if is_behind_waiters => Outlook::Waiting,
                Prospect::Closed => Outlook::Closed,
                Prospect::Unreachable => Outlook::Impossible,
                Prospect::OutOfRange | Prospect::AwaitsCharger => Outlook::OutOfRange,
            };
            let own = match (self.hindrance_of(semantics, id, job, prospect), usual) {
                (Some(Outlook::Hung(step)), Outlook::Assigned { time, behind, .. }) => {
                    Outlook::Assigned { time, behind, hung: Some(step) }
                }
                (hindered, usual) => hindered.unwrap_or(usual),
            };
            let known: Option<Outlook> = outlooks.remove(&job.mission);
            outlooks.insert(job.mission, known.into_iter().fold(own, |own, known| known.and(own)));
        }
        for job in self.sequence.jobs().filter_map(|id| self.jobs.get(&id)) {
            if job.after.iter().filter_map(|id| self.jobs.get(id)).any(|other| other.mission != job.mission) {
                outlooks.entry(job.mission).or_insert(Outlook::Waiting);
            }
        }
        outlooks
    }

    /// The first of the `others` that is more urgent than a mission.
    fn more_urgent_than(&self, mission: MissionKey, others: &[MissionKey]) -> Option<MissionKey> {
        let rank = |key: &MissionKey| self.urgencies.get(key).map(|it| (it.priority, it.time_left.is_some()));
        others.iter().copied().find(|other| rank(other) > rank(&mission))
    }

    /// Those of some robots that take room on the map, each with its place, for a message.
    pub fn whereabouts(&self, robots: &[&Name]) -> Vec<String> {
        let places = robots.iter().zip(self.site.map().locate(robots, self.state()));
        let cells = places.filter_map(|(robot, place)| Some((robot, self.site.cell_of(place?))));
        let taken = cells.filter(|(_, cell)| self.site.is_exclusive(*cell));
        taken.map(|(robot, cell)| format!("{robot} at {}", self.site.name_of(cell))).collect()
    }

    /// The missions that have steps of their own pending.
    pub fn moving(&self) -> BTreeSet<MissionKey> {
        self.owners_of_steps().collect()
    }

    /// The mission of each pending step, except where a robot only makes way for a job.
    fn owners_of_steps(&self) -> impl Iterator<Item = MissionKey> {
        let is_own = move |step: &&Committed| {
            step.kind != Kind::MakingWay || step.mission.is_some_and(|it| self.whole.contains_key(&it))
        };
        self.pending().filter(is_own).filter_map(|step| step.mission)
    }

    /// How many jobs have no robot.
    pub fn waiting_jobs(&self) -> usize {
        self.dispatcher.waiting()
    }

    /// The missions with a job that has begun.
    pub fn begun(&self) -> BTreeSet<MissionKey> {
        self.jobs.values().filter(|job| job.begun.is_some()).map(|job| job.mission).collect()
    }

    /// Whether a robot that takes jobs has nothing to do.
    pub fn has_idle_robot(&self, available: &[usize]) -> bool {
        available.iter().any(|&member| {
            let progress = self.projection.progress(member);
            progress.done == progress.committed && self.agenda(member).next().is_none()
        })
    }

    /// The agendas that are not empty, by member.
    pub fn agendas(&self) -> BTreeMap<usize, Vec<MissionKey>> {
        let members = self.site.robot_ids().map(|robot| self.site.member(robot));
        let all = members.map(|member| (member, Vec::from_iter(self.agenda(member))));
        all.filter(|(_, agenda)| !agenda.is_empty()).collect()
    }

    /// The missions on a member's agenda, in order and with repetitions.
    fn agenda(&self, member: usize) -> impl Iterator<Item = MissionKey> {
        let visits = self.site.robot(member).into_iter().flat_map(|robot| self.dispatcher.agenda(robot));
        visits.filter_map(|visit| Some(self.jobs.get(&visit.job)?.mission))
    }
}

/// Steps.
impl RollingPlan {
    /// The committed steps that have not ended.
    fn pending(&self) -> impl Iterator<Item = &Committed> {
        self.projection.pending.iter()
    }

    /// The state after all committed steps.
    pub fn state(&self) -> &WorldState {
        &self.projection.state
    }

    /// What the rules forbid.
    pub fn bans(&self) -> &[Ban] {
        &self.projection.rules.restraints.bans
    }

    /// The rules and the problem's constraints after all committed steps.
    pub fn monitors(&self) -> Monitors {
        self.projection.rules.lasting_monitors()
    }

    /// Whether a constraint asks for something that no committed step does.
    pub fn has_obligations(&self) -> bool {
        self.projection.rules.obligations().count > 0
    }

    /// Whether a constraint with a deadline asks for something that no committed step does.
    pub fn has_timed_obligations(&self) -> bool {
        self.projection.rules.obligations().is_timed
    }

    /// When the next timed literal happens, which ends the epoch.
    pub fn next_literal(&self) -> Option<f64> {
        self.projection.next_literal()
    }

    /// The logical time until a member has done its committed steps and its agenda.
    pub fn busy_for(&self, member: usize) -> f64 {
        let last = self.site.robot(member).and_then(|robot| self.dispatcher.agenda(robot).last());
        let agenda = match last.map(|visit| self.dispatcher.prospect(visit.job)) {
            Some(Prospect::Assigned(_, time)) => time,
            _ => 0.0,
        };
        self.projection.time_left(|step| step.agent.index() == member) + agenda
    }

    pub fn follow(&mut self, now: f64, done: impl Fn(AgentId) -> StepIndex) {
        self.projection.follow(done);
        self.charges.follow(|member| self.projection.progress(member).done);
        self.work_log.follow(|member| self.projection.progress(member).done);
        // A bound that has been missed asks for nothing any more.
        self.projection.rules.restraints.monitors.pass_time(now);
    }

    fn floor<'a>(
        &'a mut self,
        semantics: Semantics<'a>,
        busy: &'a BTreeSet<usize>,
    ) -> (&'a mut Dispatcher, ProjectedFloor<'a>) {
        let RollingPlan {
            site,
            dispatcher,
            projection,
            jobs,
            availability,
            obstacles,
            charges,
            failed_chargers,
            stays,
            sequence,
            results,
            work_log,
            ..
        } = self;
        let outcome = Outcome::default();
        let banning = jobs.iter().filter(|(_, job)| !job.bans.is_empty());
        let banning = banning.filter_map(|(id, job)| Some((job.begun?.member, *id))).collect();
        (
            dispatcher,
            ProjectedFloor {
                semantics,
                site,
                projection,
                banning,
                jobs,
                busy,
                availability,
                obstacles,
                charges,
                failed_chargers,
                stays,
                sequence,
                results,
                work_log,
                outcome,
            },
        )
    }

    /// Commits further steps for the members that are not `busy`, up to `horizon` pending ones each. A mission whose load is
    /// set down is withdrawn, to be bid for again.
    pub fn advance(
        &mut self,
        semantics: Semantics<'_>,
        busy: &BTreeSet<usize>,
        horizon: usize,
    ) -> Vec<Committed> {
        self.pass_stuck_missions();
        self.drop_finished_work();
        let mut committed = Vec::new();
        loop {
            let (waiters, arrivals) = (self.waiters(), self.stays.count());
            self.apply_duties(semantics, &waiters);
            let (dispatcher, mut floor) = self.floor(semantics, busy);
            dispatcher.advance(&mut floor, horizon);
            let Outcome { committed: steps, interrupted, changes_map, has_refused_move, .. } = floor.outcome;
            // A door that was open may have closed since, with nothing to open it again.
            if has_refused_move && !self.obstacles.is_empty() {
                self.closed = None;
                self.apply_duties(semantics, &waiters);
            }
            committed.extend(steps);
            self.is_outdated |= changes_map;
            interrupted.iter().for_each(|&mission| self.withdraw(mission));
            self.interrupted.extend(interrupted);
            self.drop_finished_work();
            let is_settled =
                !self.release_jobs(semantics) && self.waiters() == waiters && self.stays.count() == arrivals;
            if is_settled || self.is_behind() {
                return committed;
            }
        }
    }

    /// Whether [`RollingPlan::advance`] has run out of effort, and should soon be called again.
    pub fn is_behind(&self) -> bool {
        self.dispatcher.is_behind()
    }

    /// The members that wait for another robot to come for a step.
    fn waiters(&self) -> BTreeSet<usize> {
        self.jobs.values().filter_map(Job::waiter).collect()
    }

    /// Tells the dispatcher which robots move, and closes the places of the others.
    fn apply_duties(&mut self, semantics: Semantics<'_>, waiters: &BTreeSet<usize>) {
        let mut closures = self.closed_ways(semantics).closures();
        self.close_chargers(&mut closures);
        self.find_stranded();
        self.recharge_critical();
        let site = &self.site;
        let mut closed = self.reserved_places.clone();
        for robot in site.robot_ids() {
            let Availability { mut duty, pace, .. } = self.availability[site.member(robot)];
            let member = site.member(robot);
            let is_kept = waiters.contains(&member) || self.reserved.contains(&member) || self.stays(member);
            if duty.moves() && (is_kept || self.stranded.contains_key(&member)) {
                duty = Duty::Stuck;
            }
            self.dispatcher.set_duty(robot, duty, pace);
            closed.extend(self.dispatcher.place(robot).filter(|_| !duty.moves()));
        }
        closures.places.extend(closed.into_iter().filter(|&cell| site.is_exclusive(cell)));
        self.dispatcher.close(closures);
    }

    fn closed_ways(&mut self, semantics: Semantics<'_>) -> &ClosedWays {
        let RollingPlan { closed, site, projection, obstacles, .. } = self;
        closed.get_or_insert_with(|| ClosedWays::find(semantics, site, projection, obstacles))
    }

    /// The moves that an outage closes, for a search.
    pub fn moves_closed_by(&mut self, semantics: Semantics<'_>, outage: &Outage) -> Vec<Ban> {
        self.closed_ways(semantics).bans(outage)
    }

    /// The outage that a whole plan would have to wait for.
    pub fn obstacle_to(&self, semantics: Semantics<'_>, plan: &WholePlan) -> Option<&Outage> {
        let mut robots = plan.acts.iter().flat_map(|act| semantics.team.participants(act));
        let hung = robots.find_map(|it| self.hung_step_of(semantics.team, semantics.team.member(it)?));
        hung.or_else(|| {
            plan.acts.iter().find_map(|act| self.obstacles.in_way_of(semantics, &self.projection, act))
        })
    }

    /// What would hold of a load at the nearest place where its carrier can set it down, and take it up again later.
    pub fn resting_place(
        &mut self,
        semantics: Semantics<'_>,
        member: usize,
        carrying: &GroundAtom,
        load: &Name,
    ) -> Option<Vec<GroundAtom>> {
        let robot = self.site.robot(member)?;
        self.apply_duties(semantics, &self.waiters());
        let nobody = BTreeSet::new();
        let (dispatcher, mut floor) = self.floor(semantics, &nobody);
        let map = floor.site.map();
        let places: Vec<Vec<&Name>> = if dispatcher.place(robot).is_some() {
            let near = dispatcher.places_near(robot, MOST_RESTING_PLACES);
            near.into_iter().map(|cell| map.objects(Place(cell)).collect()).collect()
        } else {
            // Any object may be a shelf that a fixed robot reaches.
            semantics.team.objects.iter().map(|object| vec![&object.name]).collect()
        };
        places.iter().find_map(|place| floor.resting_place(robot, carrying, load, place))
    }

    /// The state once the robots have also finished the jobs that they have begun and those of the sequence, but stand where
    /// they are. Bids and plans for further jobs start from it.
    pub fn state_for_bids(&mut self, semantics: Semantics<'_>) -> WorldState {
        self.after_jobs(semantics, |floor, _| floor.projection.state.clone())
    }

    /// Does something while the projection is in the state for bids.
    fn after_jobs<T>(
        &mut self,
        semantics: Semantics<'_>,
        work: impl FnOnce(&mut ProjectedFloor<'_>, &mut Trial) -> T,
    ) -> T {
        let nobody = BTreeSet::new();
        let (dispatcher, mut floor) = self.floor(semantics, &nobody);
        let mut trial = Trial::default();
        for robot in floor.site.robot_ids() {
            floor.suppose_begun(&mut trial, robot, dispatcher.agenda(robot));
        }
        floor.suppose_hand_overs(&mut trial);
        // What takes long will have ended by then.
        let obstacles = std::mem::take(floor.obstacles);
        for job in Vec::from_iter(floor.sequence.jobs()) {
            floor.suppose_job(&mut trial, job);
        }
        let result = work(&mut floor, &mut trial);
        self.obstacles = obstacles;
        self.projection.take_back(trial);
        result
    }

    pub fn set_situation(&mut self, semantics: Semantics<'_>, situation: Situation) {
        let Situation {
            mut availability,
            mut outages,
            failed_chargers,
            unended,
            carried,
            long_step,
            reserved,
            staying,
        } = situation;
        let is_forgotten =
            |step: &&Committed| self.forgotten.get(&step.agent.index()) > Some(&step.index.index());
        for step in self.projection.pending.iter().filter(is_forgotten) {
            availability[step.agent.index()].busy_for += step.duration;
        }
        self.reserved = reserved.iter().filter_map(|object| semantics.team.member(object)).collect();
        self.reserved_places = self.site.cells_among(&reserved).into_iter().collect();
        let stuck = outages.iter().filter_map(Outage::stuck_step);
        let footprints = stuck.filter_map(|act| self.projection.footprint(semantics, act));
        self.projection.reserved = footprints.flatten().collect();
        self.projection.in_doubt = Vec::from_iter(outages.iter().filter_map(|outage| match outage {
            Outage::InDoubt(act) => Some(act.clone()),
            _ => None,
        }));
        self.projection.unended = unended;
        self.projection.set_carried_steps(semantics, &carried);
        let refills = carried.iter().filter(|(_, act)| self.is_refill(&act.action));
        self.projection.refilling = refills.filter_map(|(_, act)| act.args.first().cloned()).collect();
        self.stays.missions = staying;
        self.charges.retain_carried(|member| availability.get(member).is_some_and(|it| it.has_carried_step));
        self.failed_chargers = failed_chargers;
        // The duties close the place of a robot that stands, and the chargers have a table of their own.
        outages.retain(|it| !matches!(it, Outage::Halted(_) | Outage::Charger(_)));
        // A robot does wait for a slow door or lift: that is part of its travel.
        let roles = &self.site.map().roles;
        outages.retain(|it| it.is_fault() || matches!(it, Outage::Busy(act) if roles.is_work(&act.action)));
        self.obstacles.long_step = long_step;
        if self.obstacles.set(semantics, &self.projection, outages) {
            self.closed = None;
            self.dispatcher.try_again();
        }
        self.availability = availability;
    }
}

/// Plans that are committed whole, with their travel.
impl RollingPlan {
    /// Whether robots are kept from the dispatcher for a whole plan, so that other jobs may have to wait.
    pub fn has_reservations(&self) -> bool {
        !self.reserved.is_empty() || self.whole.values().any(|plan| !plan.staying.is_empty())
    }

    /// The members that have work left in a whole plan.
    pub fn members_in_whole_plans(&self) -> BTreeSet<usize> {
        let is_whole =
            |step: &&Committed| step.mission.is_some_and(|mission| self.whole.contains_key(&mission));
        self.pending()
            .filter(is_whole)
            .filter(|it| it.kind == Kind::Work)
            .map(|it| it.agent.index())
            .collect()
    }

    pub fn has_whole_plan(&self) -> bool {
        !self.whole.is_empty()
    }

    pub fn reaches_goal_on_the_way(&self, mission: MissionKey) -> bool {
        self.whole.get(&mission).is_some_and(|plan| plan.reaches_goal_on_the_way)
    }

    fn note_disturbance(&mut self) {
        self.whole.values_mut().for_each(|plan| plan.reaches_goal_on_the_way = false);
    }

    /// The most steps that a member has had in this epoch. Those of a whole plan, which may be many, count once they are done.
    pub fn most_steps(&self) -> usize {
        (0..self.availability.len())
            .map(|member| self.projection.progress(member))
            .map(|own| if self.has_whole_plan() { own.done } else { own.committed })
            .max()
            .unwrap_or(0)
    }

    /// When a plan that relies on its times should be made again, if it would stand still for long.
    pub fn due(&mut self, semantics: Semantics<'_>, plan: &WholePlan) -> Option<f64> {
        let channels = self.floor(semantics, &BTreeSet::new()).1.channels();
        TimedPlan::new(plan, semantics, &self.projection, &channels).ok()?.due(&semantics.timing.literals)
    }

    fn stays(&self, member: usize) -> bool {
        self.stays.keeps(member) || self.whole.values().any(|plan| plan.staying.contains(&member))
    }

    /// Gives these members no further steps: they are about to stay for a mission.
    pub fn set_arriving(&mut self, members: BTreeSet<usize>) {
        self.stays.arriving = members;
    }

    /// The members that have been given their last step for a mission at whose goal they are to stay.
    pub fn arrivals(&self, mission: MissionKey) -> impl Iterator<Item = usize> {
        self.stays.members_of(mission)
    }

    /// Commits all steps of a whole plan behind the others. Gives them, and the objects that they change. Missions with jobs
    /// about these objects are withdrawn.
    pub fn append(
        &mut self,
        semantics: Semantics<'_>,
        busy: &BTreeSet<usize>,
        plan: &WholePlan,
        ordering: Ordering,
    ) -> Result<(Vec<Committed>, BTreeSet<Name>), Misfit> {
        let members = plan.members(semantics.team);
        let waiters = self.waiters();
        if members.iter().any(|&member| busy.contains(&member) || self.stays(member)) {
            return Err(Misfit::NotYet);
        } else if members.iter().any(|it| waiters.contains(it) || !self.availability[*it].duty.moves()) {
            return Err(Misfit::Outdated);
        }
        // Another mission has done some of its work since it was made.
        if !plan.is_search && plan.acts.iter().any(|act| self.results.is_done_for_good(act, self.state())) {
            return Err(Misfit::Outdated);
        }
        self.apply_duties(semantics, &waiters);
        let drains = self.check_charges(semantics, plan).map_err(Misfit::Drains)?;
        let counts =
            Vec::from_iter((0..self.availability.len()).map(|it| self.projection.progress(it).committed));
        let (_, floor) = self.floor(semantics, busy);
        let bans =
            members.iter().filter_map(|&it| Some((it, floor.bans(floor.site.robot(it)?, None)))).collect();
        let channels = floor.channels();
        let before = self.projection.state.clone();
        let kind_of = plan.kinds(semantics.team, &self.site.map().roles);
        let projection = &mut self.projection;
        let committed = match ordering {
            Ordering::ByFootprint => {
                let trial = plan.apply(semantics, projection, &bans)?;
                projection.commit(semantics.team, &channels, trial, Some(plan.mission), kind_of)
            }
            Ordering::ByTime => {
                let timed = TimedPlan::new(plan, semantics, projection, &channels)?;
                timed.apply(semantics, projection, &bans)?;
                timed.commit(projection, plan.mission, kind_of)
            }
        };
        self.note_drains(&drains, plan, &counts);
        self.urgencies.insert(plan.mission, Urgency::default());
        let work = committed.iter().filter(|step| step.kind == Kind::Work && !plan.is_search);
        for member in work.map(|step| step.agent.index()).filter(|it| !semantics.team.is_channel(*it)) {
            self.stays.arrive(member, plan.mission);
        }
        let reaches_goal_on_the_way = ordering == Ordering::ByTime && !plan.is_search;
        self.whole.insert(plan.mission, Appended { staying: plan.named.clone(), reaches_goal_on_the_way });
        self.forget_steps();
        self.relocate(semantics);
        let is_outdated = self.is_outdated;
        let changed = self.take_note(differences(&before, &self.projection.state));
        // Moves change much that the survey has read, but nothing that it depends on.
        self.is_outdated &= is_outdated || committed.iter().any(|step| step.kind == Kind::Work);
        Ok((committed, changed))
    }
}

/// Changes from outside.
impl RollingPlan {
    /// Begins a new epoch in this state. The steps that have `begun` count as done in it. The others go back into the routes, to
    /// be judged and committed again. Gives the objects of what has changed, and withdraws the missions that name them or
    /// whose work cannot be handed back to its job.
    pub fn restart(
        &mut self,
        semantics: Semantics<'_>,
        state: WorldState,
        restraints: Restraints,
        begun: impl Fn(&Committed) -> bool,
    ) -> BTreeSet<Name> {
        let has_same_rules = self.projection.rules.are_those_of(&restraints);
        let old = std::mem::replace(&mut self.projection, Projection::new(semantics, state, restraints));
        self.projection.carried_ends =
            old.pending.iter().filter(|it| begun(it)).map(|it| old.end_of_step(it)).collect();
        self.forgotten.clear();
        self.turned_back.clear();
        self.results = Results::of(&semantics.team.domain, &self.site.map().roles);
        self.note_disturbance();
        if !has_same_rules {
            // A new dispatcher forgets what the old rules have meant for the map.
            self.resurvey(self.site.survey.clone());
        }
        let mut known = Vec::from_iter((0..semantics.team.members.len()).map(|it| old.progress(it).done));
        for step in old.pending.iter().filter(|step| begun(step)) {
            known[step.agent.index()] = step.index.index() + 1;
        }
        self.charges.restart(semantics, &self.site, &self.projection, &known);
        let settlement = std::mem::take(&mut self.work_log).settle(&self.projection.state, known);
        let (mut lost, mut explained) = (BTreeSet::new(), BTreeSet::new());
        for step in old.pending.iter().filter(|step| !begun(step)) {
            let is_work =
                step.kind == Kind::Work || step.mission.is_some_and(|it| self.whole.contains_key(&it));
            if is_work && !settlement.covers(step.agent.index(), step.index.index()) {
                lost.extend(step.mission);
                continue;
            }
            let footprint = old.footprint(semantics, &ground_act(&step.step.act)).unwrap_or_default();
            // If what work only reads has changed, its bid may be out of date.
            let own = footprint.iter().filter(|(_, how)| !is_work || how.writes());
            explained.extend(own.map(|(target, _)| target.atom().clone()));
        }
        lost.into_iter().for_each(|mission| self.withdraw(mission));
        self.take_back(settlement);
        let mut changed = differences(&old.state, &self.projection.state);
        changed.retain(|atom| !explained.contains(atom));
        self.relocate(semantics);
        self.take_note(changed)
    }

    /// Hands the undone work back to its jobs, and the steps back to the dispatcher.
    fn take_back(&mut self, Settlement { begun, undone, .. }: Settlement<JobBefore>) {
        let mut first_stages = BTreeMap::new();
        for stage in undone.into_iter().filter(|stage| self.urgencies.contains_key(&stage.mission)) {
            first_stages.insert(stage.job, stage.index);
            match stage.before {
                JobBefore::Finished(job) => self.jobs.insert(stage.job, *job),
                JobBefore::Open(begun) => {
                    if let Some(job) = self.jobs.get_mut(stage.job) {
                        job.begun = begun;
                    }
                }
            }
        }
        let places = self.site.robot_ids().zip(self.site.places(&self.projection.state));
        let reached = places.map(|(robot, place)| Reached { place, steps: begun[self.site.member(robot)] });
        self.dispatcher.take_back_steps(&Vec::from_iter(reached), &first_stages);
    }

    /// Goes on from an observed state, in which the steps that have `begun` count as done. Gives the objects of what has
    /// changed, and withdraws the missions that name them. `None` if a committed step no longer works.
    pub fn observe(
        &mut self,
        semantics: Semantics<'_>,
        state: WorldState,
        restraints: Restraints,
        begun: impl Fn(&Committed) -> bool,
    ) -> Option<BTreeSet<Name>> {
        let before = self.projection.replay(semantics, state, restraints, begun)?;
        let changed = differences(&before, &self.projection.state);
        Some(self.follow_observation(semantics, changed))
    }

    /// The same at the cost of these facts, if nothing else has changed. `None` if they may concern a rule, or a committed or
    /// `open` step.
    pub fn observe_differences(
        &mut self,
        semantics: Semantics<'_>,
        facts: Vec<Literal>,
        open: &[&Act],
    ) -> Option<BTreeSet<Name>> {
        let changed = self.projection.apply_differences(semantics, facts, open)?;
        Some(self.follow_observation(semantics, changed))
    }

    fn follow_observation(&mut self, semantics: Semantics<'_>, changed: Vec<GroundAtom>) -> BTreeSet<Name> {
        if !changed.is_empty() {
            self.note_disturbance();
        }
        if changed.iter().flat_map(|atom| &atom.args).any(|object| self.projection.member(object).is_some()) {
            self.relocate(semantics);
        }
        self.take_note(changed)
    }

    /// Gives the objects of changed facts, other than places and members, and withdraws the missions whose jobs name them.
    fn take_note(&mut self, changed: Vec<GroundAtom>) -> BTreeSet<Name> {
        let survey = self.site.survey.clone();
        self.is_outdated |= changed.iter().any(|atom| survey.watched.contains(&atom.predicate));
        let mut objects = BTreeSet::from_iter(changed.into_iter().flat_map(|atom| atom.args));
        objects.retain(|object| !survey.places.contains(object) && self.projection.member(object).is_none());
        let touched = self.jobs.values().filter(|job| !job.offer.objects.is_disjoint(&objects));
        Vec::from_iter(touched.map(|job| job.mission)).into_iter().for_each(|mission| self.withdraw(mission));
        objects
    }

    /// Tells the dispatcher where the robots are, and withdraws the missions that their robots can no longer finish.
    fn relocate(&mut self, semantics: Semantics<'_>) {
        self.locate();
        let nobody = BTreeSet::new();
        let (dispatcher, mut floor) = self.floor(semantics, &nobody);
        let mut broken = Vec::new();
        for robot in floor.site.robot_ids() {
            let visits = floor.begun_visits(dispatcher.agenda(robot));
            if !floor.can_do(robot, &visits) {
                broken.extend(visits.iter().map(|visit| floor.jobs[&visit.job].mission));
            }
        }
        broken.into_iter().for_each(|mission| self.withdraw(mission));
    }
}

/// The facts and numbers in which two states differ.
fn differences(a: &WorldState, b: &WorldState) -> Vec<GroundAtom> {
    let mut changed = Vec::from_iter(a.facts.symmetric_difference(&b.facts).cloned());
    let mut before = a.values.iter().peekable();
    for (function, value) in &b.values {
        while let Some((gone, _)) = before.next_if(|(other, _)| *other < function) {
            changed.push(gone.clone());
        }
        let earlier = before.next_if(|(other, _)| *other == function);
        if earlier.is_none_or(|(_, earlier)| (earlier - value).abs() > TOLERANCE) {
            changed.push(function.clone());
        }
    }
    changed.extend(before.map(|(gone, _)| gone.clone()));
    changed
}
