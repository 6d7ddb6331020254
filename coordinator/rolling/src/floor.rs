//! Turns the moves and visits that the dispatcher asks for into PDDL steps, and commits or refuses them.
//!
//! The dispatcher knows no PDDL, and calls its view of the world the `Floor`. Here that is the *projection*, the state after all
//! committed steps. Steps are first applied in a `Trial`, which is then committed or taken back. To *suppose* a step is to try
//! it as if its robot were already there. A job's `Offer` comes from bids: alternative *recipes*, each a list of *stages*, which
//! are work at a place. A *visit* is an item of a robot's agenda: a stage, a recharge, or setting a load down.

mod recharging;

use std::collections::{BTreeMap, BTreeSet};

use lamma_dispatch::{
    self as dispatch, Duty, Floor, JobId, Link, Progress, Purpose, Refusal, Retry, RobotId, Time, Visit,
};
use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::interpreter::Change;
use lamma_planner::timed::Target;
use lamma_planner::{GroundAct, GroundAction, GroundCondition, Literal};
use lamma_planning::mission::bans::Ban;
use lamma_planning::operations::{Errand, FULL, Stage, like};
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::team::equipment::Channels;
use lamma_protocol::message::Act;
use lamma_structure::{Edge, Place, personal, requirements};

use super::charges::Charges;
use super::jobs::{Begun, Job, Jobs, Partner};
use super::obstacles::Obstacles;
use super::outage::{FailingStep, Outage};
use super::pending::{Committed, Kind};
use super::probe::Probe;
use super::projection::{Projection, Semantics, Trial};
use super::results::Results;
use super::sequence::{Sequence, Uses};
use super::site::Site;
use super::stays::Stays;
use super::work_log::{Entry, LoggedStage, WorkLog};

/// The most parameters of an action that takes a load up again. All their combinations are tried.
const MOST_PARAMETERS: usize = 5;

/// A job as it was before the work of one stage.
#[derive(Debug)]
pub(super) enum JobBefore {
    /// It has further stages, so the plan still has it.
    Open(Option<Begun>),
    Finished(Box<Job>),
}

pub(super) struct ProjectedFloor<'a> {
    pub semantics: Semantics<'a>,
    pub site: &'a Site,
    pub projection: &'a mut Projection,
    pub jobs: &'a mut Jobs,
    /// The jobs whose missions forbid something, each with the member that has begun it.
    pub banning: BTreeSet<(usize, JobId)>,
    /// The members that cannot be given steps at this moment.
    pub busy: &'a BTreeSet<usize>,
    /// By member.
    pub availability: &'a [Availability],
    pub obstacles: &'a mut Obstacles,
    pub charges: &'a mut Charges,
    pub failed_chargers: &'a BTreeMap<FailingStep, Option<Retry>>,
    pub stays: &'a mut Stays,
    pub sequence: &'a mut Sequence,
    pub results: &'a Results,
    pub work_log: &'a mut WorkLog<JobBefore>,
    pub outcome: Outcome,
}

/// Whether a member can be given steps, how fast it is, and what its loads restrict.
#[derive(Clone, Debug, Default)]
pub struct Availability {
    pub duty: Duty,
    /// The multiple of the usual times that it takes.
    pub pace: f64,
    /// The logical time that is left of its steps that the dispatcher does not know of.
    pub busy_for: f64,
    /// A step of an earlier epoch still runs. The projection counts it as done.
    pub has_carried_step: bool,
    /// The level at which its battery has stopped taking charge.
    pub ceiling: Option<f64>,
    /// The level at which it takes no work before it has recharged.
    pub critical_level: Option<f64>,
    /// What the missions of its loads forbid. They may have no jobs at the moment.
    pub load_bans: Vec<Ban>,
    /// The cancelled destinations of its loads, as facts that must not come true.
    pub revoked: Vec<GroundAtom>,
}

/// What the dispatcher has done.
#[derive(Default)]
pub(super) struct Outcome {
    pub committed: Vec<Committed>,
    /// The missions whose loads have been set down.
    pub interrupted: Vec<u64>,
    /// The members that have begun to wait for another robot.
    pub waiting: BTreeSet<usize>,
    /// Some work has changed what moves depend on.
    pub changes_map: bool,
    /// A move has been refused.
    pub has_refused_move: bool,
    /// Some work or move has been put off until a step has ended.
    pub has_early_work: bool,
}

/// Why steps cannot be committed.
enum Obstacle {
    /// A step of an earlier epoch has to end first.
    CarriedStep,
    Rule,
    Other,
}

/// How a step is applied.
#[derive(Clone, Copy, PartialEq)]
enum Mode {
    /// To be committed, where the robot is.
    Real,
    /// To be taken back, wherever it needs the robot.
    Supposed,
}

impl ProjectedFloor<'_> {
    /// Where the equipment's steps can go.
    pub fn channels(&self) -> Channels {
        let is_working =
            |channel: &usize| self.availability.get(*channel).is_some_and(|it| it.duty == Duty::Working);
        let working = self.projection.channels.iter().copied().filter(is_working);
        let (busy, idle) = working.partition(|&channel| self.availability[channel].busy_for > 0.0);
        Channels { idle, busy, ..Channels::default() }
    }

    /// The step of a stage for this robot, which is its actor or, in a joint step, fills the argument that has no name.
    /// `None` if the actor lacks the skill.
    fn action(&self, robot: RobotId, act: &GroundAct) -> Option<GroundAction> {
        let mut own = act.clone();
        let position = own.args.iter().position(|arg| arg.as_str().is_empty()).unwrap_or(0);
        *own.args.get_mut(position)? = self.site.name(robot).clone();
        let team = self.semantics.team;
        let actor =
            if position == 0 { self.site.member(robot) } else { self.projection.member(&own.args[0])? };
        let is_able = team.members.get(actor)?.can(&act.action)
            && (position == 0 || self.availability.get(actor)?.duty.moves())
            && (!team.is_equipment_action(&act.action) || !self.channels().is_empty());
        is_able.then(|| self.semantics.interpreter.instantiate(&own).ok())?
    }

    fn apply(&mut self, trial: &mut Trial, robot: RobotId, act: &GroundAct, mode: Mode) -> Option<()> {
        let action = self.action(robot, act)?;
        if trial.bans.iter().any(|ban| ban.forbids(&Act::new(&action.act.action, &action.act.args))) {
            return None;
        }
        // Whatever a robot does next comes after its own step, so that step rules out no agenda for it.
        let is_own = |step: &GroundAct| mode == Mode::Supposed && step.args.contains(self.site.name(robot));
        let obstacle = self.obstacles.in_way_of(self.semantics, self.projection, &action.act);
        if obstacle.is_some_and(|outage| !outage.stuck_step().is_some_and(is_own)) {
            return None;
        }
        match mode {
            Mode::Real => self.projection.attempt(self.semantics, trial, &action),
            Mode::Supposed => self.suppose(trial, robot, &action),
        }
    }

    /// Applies a work step with the robots wherever and however turned that needs them, and with all the charge that it needs.
    fn suppose(&mut self, trial: &mut Trial, robot: RobotId, action: &GroundAction) -> Option<()> {
        let (semantics, roles) = (self.semantics, &self.site.map().roles);
        let needed = requirements(&action.precondition);
        let places = needed.iter().filter(|it| it.holds && roles.positions.contains_key(&it.atom.predicate));
        let mut assumed = Vec::from_iter(places.map(|literal| literal.atom.clone()));
        assumed.retain(|fact| self.projection.state.facts.insert(fact.clone()));
        // By the time of the step all robots will be elsewhere, so it is enough if it keeps the rules with this one alone.
        let is_kept_alone = |projection: &mut Projection, new: &[GroundAtom]| {
            let is_elsewhere = |fact: &&GroundAtom| {
                roles.positions.contains_key(&fact.predicate) && needed.iter().all(|it| it.atom != **fact)
            };
            let others = Vec::from_iter(projection.state.facts.iter().filter(is_elsewhere).cloned());
            for fact in &others {
                projection.state.facts.remove(fact);
            }
            let is_kept = !projection.rules.are_broken_by(semantics.snapshot(&projection.state), new);
            projection.state.facts.extend(others);
            is_kept
        };
        let battery = self.site.graph(robot).battery.as_ref();
        let full =
            battery.map(|battery| (personal(&battery.function, self.site.name(robot)), battery.sign * FULL));
        let charge = full.and_then(|(function, full)| {
            Some((function.clone(), self.projection.assume(trial, function, full)?))
        });
        let turned = self.site.map().has_poses().then(|| roles.postures.assumed_in(action));
        let action = turned.as_ref().unwrap_or(action);
        let applied = self.projection.suppose(semantics, trial, action, &assumed, is_kept_alone);
        self.projection.state.values.extend(charge);
        for fact in &assumed {
            self.projection.state.facts.remove(fact);
        }
        applied
    }

    /// Applies a step, after the turn that it needs, and after opening the door or calling the lift.
    fn prepare_and_apply(&mut self, trial: &mut Trial, robot: RobotId, act: &GroundAct) -> Option<()> {
        self.apply(trial, robot, act, Mode::Real).or_else(|| {
            let action = self.action(robot, act)?;
            let map = self.site.map();
            let as_it_stands = map.without_turn(&action, &self.projection.state);
            if as_it_stands.is_some_and(|act| self.apply(trial, robot, &act, Mode::Real).is_some()) {
                return Some(());
            }
            self.turn_for(trial, robot, &action.precondition);
            let state = &self.projection.state;
            let mut positions =
                requirements(&action.precondition).into_iter().filter(|literal| literal.holds);
            let here = positions.find_map(|literal| map.place_of(&literal.atom, self.site.name(robot)))?;
            let enabling = self.site.graph(robot).enablers.for_action(&map.places[here], &action, state)?;
            enabling.iter().chain([act]).try_for_each(|act| self.apply(trial, robot, act, Mode::Real))
        })
    }

    /// Turns a robot as a condition needs it to, if it can.
    fn turn_for(&mut self, trial: &mut Trial, robot: RobotId, condition: &GroundCondition) -> Option<()> {
        let site = self.site;
        let turns =
            site.map().turns_for(site.graph(robot), site.name(robot), condition, &self.projection.state)?;
        turns.into_iter().try_for_each(|turn| self.apply(trial, robot, turn, Mode::Real))
    }

    /// Applies a work step, if need be with another slot or gripper than the bid has.
    fn apply_work(
        &mut self,
        trial: &mut Trial,
        robot: RobotId,
        job: JobId,
        act: &GroundAct,
        mode: Mode,
    ) -> Option<()> {
        let as_bid = match mode {
            Mode::Real => self.prepare_and_apply(trial, robot, act),
            Mode::Supposed => self.apply(trial, robot, act, mode),
        };
        // Later jobs count on the very nest that its plan names.
        if self.sequence.has(job) {
            return as_bid;
        }
        as_bid.or_else(|| {
            let own = self.action(robot, act)?.act;
            let objects = &self.jobs.get(&job)?.offer.objects;
            let survey = &self.site.survey;
            let stays = |arg: &Name| {
                objects.contains(arg) || survey.places.contains(arg) || self.projection.member(arg).is_some()
            };
            let world = self.projection.world(self.semantics);
            let others =
                like(&world, &self.projection.state, &own, &self.site.map().roles.left_to_travel(), stays);
            others.into_iter().filter(|other| *other != own).find_map(|mut other| {
                if let Some(position) = act.args.iter().position(|arg| arg.as_str().is_empty()) {
                    other.args[position] = Name::new("");
                }
                self.apply(trial, robot, &other, mode)
            })
        })
    }

    /// What is forbidden to a robot that takes a step for a job, for the others that it has begun, and for its loads.
    pub fn bans(&self, robot: RobotId, cause: Option<JobId>) -> Vec<Ban> {
        let member = self.site.member(robot);
        let own = self.banning.range((member, JobId(0))..=(member, JobId::NONE)).map(|(_, id)| *id);
        let jobs = own.chain(cause).filter_map(|id| self.jobs.get(&id));
        let of_loads = self.availability.get(member).into_iter().flat_map(|it| &it.load_bans);
        jobs.flat_map(|job| &job.bans).chain(of_loads).cloned().collect()
    }

    /// The stage of a visit to a job's stop.
    fn stage(&self, job: JobId, recipe: usize, index: usize) -> Option<Stage> {
        let job = self.jobs.get(&job)?;
        let mut stage = job.offer.recipes.get(recipe)?.get(index)?.clone();
        if let (Some((_, name)), Errand::Act(act) | Errand::Joint(act)) =
            (&job.offer.partner, &mut stage.errand)
        {
            let member = match job.partner? {
                Partner::Coming(other) => self.jobs.get(&other)?.begun?.member,
                Partner::Waiting(member) => member,
            };
            for arg in act.args.iter_mut().filter(|arg| *arg == name) {
                *arg = self.semantics.team.members[member].name.clone();
            }
        }
        Some(stage)
    }

    /// The step of a stage at another place.
    fn relocated(&self, stage: &Stage, cell: dispatch::Place) -> Option<GroundAct> {
        let Errand::Act(act) = &stage.errand else { return None };
        let map = self.site.map();
        Some(map.relocated(act, map.place(stage.place.as_ref()?)?, Place(cell)))
    }

    /// Does a job's last step here, if the robot could then take the load up again.
    fn set_down(&mut self, trial: &mut Trial, robot: RobotId, visit: &Visit, mode: Mode) -> Option<()> {
        let job = self.jobs.get(&visit.job)?;
        let last = job.offer.recipes[job.begun?.recipe].last()?;
        let put_down = self.relocated(last, visit.stop.place?)?;
        self.apply_work(trial, robot, visit.job, &put_down, mode)?;
        let objects = self.jobs.get(&visit.job)?.offer.objects.clone();
        self.can_take_up_again(trial, robot, &put_down, &objects).then_some(())
    }

    /// What would hold of a load after the robot has put it down at the place of these objects, if it could take it up there again. `carrying`
    /// is the fact that says that it carries the load.
    pub fn resting_place(
        &mut self,
        robot: RobotId,
        carrying: &GroundAtom,
        load: &Name,
        place: &[&Name],
    ) -> Option<Vec<GroundAtom>> {
        let others = carrying.args.iter().filter(|arg| *arg != self.site.name(robot));
        let objects = Vec::from_iter(others.chain(place.iter().copied()).cloned());
        let loads = BTreeSet::from([load.clone()]);
        self.acts_with(robot, &objects).into_iter().find_map(|act| {
            let action = self.action(robot, &act)?;
            let unloads = |(_, it): (_, &Literal)| !it.holds && it.atom == *carrying;
            action.literal_effects().any(unloads).then_some(())?;
            let mut trial = Trial::default();
            trial.bans = self.bans(robot, None);
            let is_possible = self.apply(&mut trial, robot, &act, Mode::Supposed).is_some()
                && self.can_take_up_again(&trial, robot, &act, &loads);
            let is_new =
                |fact: &&GroundAtom| fact.args.contains(load) && self.projection.state.facts.contains(fact);
            let facts = Vec::from_iter(trial.changed().filter(is_new).cloned());
            self.projection.take_back(trial);
            (is_possible && !facts.is_empty()).then_some(facts)
        })
    }

    /// Whether the objects that a trial has put down can be taken up again, and are not at a revoked destination.
    fn can_take_up_again(
        &mut self,
        trial: &Trial,
        robot: RobotId,
        put_down: &GroundAct,
        objects: &BTreeSet<Name>,
    ) -> bool {
        let own = self.availability.get(self.site.member(robot));
        if own.is_none_or(|own| own.revoked.iter().any(|fact| self.projection.state.facts.contains(fact))) {
            return false;
        }
        let is_lost = |fact: &&GroundAtom| {
            fact.args.iter().any(|arg| objects.contains(arg)) && !self.projection.state.facts.contains(fact)
        };
        let held = Vec::from_iter(trial.changed().filter(is_lost).cloned());
        let mut candidates = self.acts_with(robot, &put_down.args[1..]).into_iter();
        candidates.any(|act| self.restores(robot, &act, &held))
    }

    /// The robot's work steps whose other arguments are among these objects.
    fn acts_with(&self, robot: RobotId, objects: &[Name]) -> Vec<GroundAct> {
        let actions = &self.semantics.team.domain.actions;
        let work = actions.iter().filter(|action| self.site.map().roles.is_work(&action.name));
        let mut acts = Vec::new();
        for action in work.filter(|action| action.params.len() <= MOST_PARAMETERS.min(objects.len() + 1)) {
            let mut lists = vec![vec![self.site.name(robot).clone()]];
            for _ in 1..action.params.len() {
                let longer = |list: &Vec<Name>| {
                    Vec::from_iter(objects.iter().map(|it| [&list[..], std::slice::from_ref(it)].concat()))
                };
                lists = lists.iter().flat_map(longer).collect();
            }
            acts.extend(lists.into_iter().map(|args| GroundAct { action: action.name.clone(), args }));
        }
        acts
    }

    /// Whether a step would make some of these facts hold again.
    fn restores(&mut self, robot: RobotId, act: &GroundAct, facts: &[GroundAtom]) -> bool {
        let mut trial = Trial::default();
        let is_applied = self.apply(&mut trial, robot, act, Mode::Supposed).is_some();
        let restores = is_applied && facts.iter().any(|fact| self.projection.state.facts.contains(fact));
        self.projection.take_back(trial);
        restores
    }

    fn apply_visit(&mut self, trial: &mut Trial, robot: RobotId, visit: &Visit, mode: Mode) -> Option<()> {
        trial.bans = self.bans(robot, Some(visit.job));
        let (errand, place) = match visit.purpose {
            Purpose::Stop { recipe, index } => {
                self.stage(visit.job, recipe, index).map(|it| (it.errand, it.place))?
            }
            Purpose::SetDown => return self.set_down(trial, robot, visit, mode),
            Purpose::Recharge => (Errand::Recharge, None),
        };
        // The place may hold a heading, and the route leads only to its cell.
        if let (Errand::Stand | Errand::Wait, Some(place), Mode::Real) = (&errand, place, mode) {
            let there = Literal { atom: personal(&place, self.site.name(robot)), holds: true };
            self.turn_for(trial, robot, &GroundCondition::Literal(there));
        }
        match errand {
            Errand::Act(act) | Errand::Joint(act) if self.results.is_done(&act, &self.projection.state) => {
                Some(())
            }
            Errand::Act(act) if self.is_needless_docking(robot, &act) => Some(()),
            Errand::Act(act) | Errand::Joint(act) => {
                if self.site.map().roles.is_work(&act.action) {
                    self.undock(trial, robot, mode)?;
                }
                self.apply_work(trial, robot, visit.job, &act, mode)
            }
            // Only the dispatcher's own visits try a charger again.
            Errand::Recharge
                if visit.purpose != Purpose::Recharge && self.is_dead_charger(visit.stop.place) =>
            {
                None
            }
            Errand::Recharge if mode == Mode::Real => self.fill(trial, robot, visit.stop.place, 0.0),
            Errand::Pass | Errand::Stand | Errand::Wait | Errand::Recharge => Some(()),
        }
    }

    /// Whether the charger at a place has failed, or hangs while another does not.
    fn is_dead_charger(&self, place: Option<dispatch::Place>) -> bool {
        let Some(place) = place else { return false };
        if self
            .failed_chargers
            .keys()
            .any(|step| self.site.chargers_where(|act| step.is(act)).contains(&place))
        {
            return true;
        }
        if self.obstacles.is_empty() {
            return false;
        }
        let dead = self.site.chargers_where(|act| {
            self.obstacles.in_way_of_travel(self.semantics, self.projection, act).is_some()
        });
        dead.contains(&place) && dead != self.site.chargers_where(|_| true)
    }

    /// Whether a visit's work has to wait a moment.
    fn is_early(&self, robot: RobotId, visit: &Visit) -> bool {
        let Purpose::Stop { recipe, index } = visit.purpose else { return false };
        match self.stage(visit.job, recipe, index).map(|stage| stage.errand) {
            // Its goal is checked once its mission has no steps left. A robot that had driven on by then would be sent back.
            Some(Errand::Stand) => self.is_in_motion(robot) || self.has_pending_steps(visit.job),
            Some(Errand::Wait) => self.is_in_motion(robot),
            Some(Errand::Joint(act)) => {
                self.projection.member(&act.args[0]).is_some_and(|actor| self.busy.contains(&actor))
            }
            _ => false,
        }
    }

    /// Whether a robot has steps that have not ended, of this epoch or an earlier one.
    fn is_in_motion(&self, robot: RobotId) -> bool {
        let Progress { done, committed } = self.progress(robot);
        done < committed
            || self.availability.get(self.site.member(robot)).is_some_and(|it| it.has_carried_step)
    }

    /// Whether a step of a job's mission has not ended, such as the closing of a door behind its robot.
    fn has_pending_steps(&self, job: JobId) -> bool {
        self.jobs.get(&job).is_some_and(|job| self.projection.pending.serves(job.mission))
    }

    /// The visits of an agenda that finish jobs which have begun.
    pub(crate) fn begun_visits(&self, agenda: &[Visit]) -> Vec<Visit> {
        let has_begun = |visit: &&Visit| self.jobs.get(&visit.job).is_some_and(|job| job.begun.is_some());
        agenda
            .iter()
            .filter(has_begun)
            .filter(|it| matches!(it.purpose, Purpose::Stop { .. }))
            .copied()
            .collect()
    }

    pub(crate) fn suppose_begun(&mut self, trial: &mut Trial, robot: RobotId, agenda: &[Visit]) {
        for visit in self.begun_visits(agenda) {
            if !self.sequence.has(visit.job) {
                self.apply_visit(trial, robot, &visit, Mode::Supposed);
            }
        }
    }

    /// Supposes what is left of a job that only one robot can do, and gives what it uses.
    pub(crate) fn suppose_job(&mut self, trial: &mut Trial, id: JobId) -> Option<Uses> {
        let job = self.jobs.get(&id)?;
        let robot = self.site.robot(job.only_member()?)?;
        let (recipe, done) = job.begun.map_or((0, 0), |begun| (begun.recipe, begun.stages));
        let stages = job.offer.recipes.get(recipe)?.get(done..)?.to_vec();
        let (mut uses, mut own_facts) = (Uses::default(), BTreeMap::new());
        trial.bans = self.bans(robot, Some(id));
        for stage in stages {
            let (Errand::Act(act) | Errand::Joint(act)) = stage.errand else { continue };
            for (target, how) in self.projection.footprint(self.semantics, &self.action(robot, &act)?.act)? {
                let atom = target.atom();
                if matches!(target, Target::Fact(_)) && atom.args.contains(self.site.name(robot)) {
                    own_facts.entry(atom.clone()).or_insert(self.projection.state.facts.contains(atom));
                } else if how.writes() && !self.site.map().roles.tallies.contains(&atom.predicate) {
                    uses.changed.insert(atom.clone());
                }
                uses.all.insert(atom.clone());
            }
            self.apply(trial, robot, &act, Mode::Supposed)?;
        }
        // A robot does one job at a time, so a hand that is free again afterwards orders none.
        own_facts.retain(|fact, held| self.projection.state.facts.contains(fact) != *held);
        uses.changed.extend(own_facts.into_keys());
        Some(uses)
    }

    /// Has any able robot take over from each that is on its way to a hand-over, or waits for one.
    pub(crate) fn suppose_hand_overs(&mut self, trial: &mut Trial) {
        let open = self.jobs.iter().filter(|(_, job)| job.partner.is_some() && job.begun.is_none());
        for (job, stages) in Vec::from_iter(open.map(|(&id, job)| (id, job.offer.recipes[0].len()))) {
            let stop = dispatch::Stop { place: None, duration: 0.0, energy: 0.0 };
            let visit = |index| Visit { job, purpose: Purpose::Stop { recipe: 0, index }, stop };
            let visits = Vec::from_iter((0..stages).map(visit));
            if let Some(robot) = self.site.robot_ids().find(|&robot| self.can_do(robot, &visits)) {
                for visit in &visits {
                    self.apply_visit(trial, robot, visit, Mode::Supposed);
                }
            }
        }
    }

    /// Commits the steps that `attempt` applies and gives their time, or else takes them back.
    fn commit(
        &mut self,
        robot: RobotId,
        job: Option<JobId>,
        kind: Kind,
        attempt: impl FnOnce(&mut Self, &mut Trial) -> Option<()>,
    ) -> Result<Time, Obstacle> {
        let (mut trial, level) = (Trial::default(), self.site.level(robot, &self.projection.state));
        if attempt(self, &mut trial).is_none() {
            let obstacle = if trial.has_breach { Obstacle::Rule } else { Obstacle::Other };
            self.projection.take_back(trial);
            return Err(obstacle);
        }
        if trial.is_early {
            self.projection.take_back(trial);
            self.outcome.has_early_work = true;
            return Err(Obstacle::CarriedStep);
        }
        let is_of_map = |atom: &GroundAtom| {
            self.site.survey.watched.contains(&atom.predicate)
                && !atom.args.contains(self.site.name(robot))
                && !self.site.map().roles.docking.has(&atom.predicate)
        };
        self.outcome.changes_map |= kind == Kind::Work && trial.changed().any(is_of_map);
        let mission = job.and_then(|job| self.jobs.get(&job)).map(|job| job.mission);
        let is_equipment =
            |(act, ..): &(GroundAct, _, _)| self.semantics.team.is_equipment_action(&act.action);
        let channels =
            if trial.steps.iter().any(is_equipment) { self.channels() } else { Channels::default() };
        let committed = self.projection.commit(self.semantics.team, &channels, trial, mission, |_| kind);
        self.charges.note_since(self.site, self.projection, robot, level);
        // A real robot takes its time for an instantaneous action too.
        // It waits for the door or the lift of a move, but not for the equipment's work.
        let is_awaited =
            |step: &&Committed| kind != Kind::Work || !self.semantics.team.is_channel(step.agent.index());
        let time = committed
            .iter()
            .filter(is_awaited)
            .map(|step| if step.duration > 0.0 { step.duration } else { 1.0 })
            .sum();
        let is_long = |step: &&Committed| self.obstacles.long_step.is_some_and(|long| step.duration > long);
        for step in Vec::from_iter(committed.iter().filter(|step| !is_awaited(step)).filter(is_long)) {
            self.obstacles.add(self.semantics, self.projection, Outage::Busy(ground_act(&step.step.act)));
        }
        self.outcome.committed.extend(committed);
        Ok(time)
    }

    /// Commits and logs the steps of a visit that `attempt` applies.
    fn commit_visit(
        &mut self,
        robot: RobotId,
        visit: &Visit,
        attempt: impl FnOnce(&mut Self, &mut Trial) -> Option<()>,
    ) -> Result<Time, Refusal> {
        let (first, mut change) = (self.outcome.committed.len(), Change::default());
        let time = self.commit(robot, Some(visit.job), Kind::Work, |floor, trial| {
            attempt(floor, trial)?;
            change = std::mem::take(&mut trial.last_change);
            Some(())
        });
        let time = time.map_err(|obstacle| match obstacle {
            Obstacle::CarriedStep => Refusal::NotYet,
            Obstacle::Rule | Obstacle::Other => Refusal::Impossible,
        })?;
        self.log_work(robot, visit, first, change);
        Ok(time)
    }

    /// Whether a stage's work changes nothing of the plan but its own job.
    fn is_self_contained(&self, id: JobId, job: &Job, is_last: bool) -> bool {
        // A job of another mission follows it only in the sequence.
        let follows = |(_, other): (JobId, &Job)| {
            other.after.contains(&id) || matches!(other.partner, Some(Partner::Coming(it)) if it == id)
        };
        let has_sequel =
            || self.stays.missions.contains(&job.mission) || self.jobs.of(job.mission).any(follows);
        job.partner.is_none() && !self.sequence.has(id) && !(is_last && has_sequel())
    }

    /// Takes note of a visit's work, whose steps are those of the outcome from `first` on, and logs it if it can be taken back.
    fn log_work(&mut self, robot: RobotId, visit: &Visit, first: usize, change: Change) {
        let member = self.site.member(robot);
        let committed = &self.outcome.committed[first..];
        let is_own = !committed.is_empty() && committed.iter().all(|step| step.agent.index() == member);
        let steps = is_own.then(|| committed[0].index.index()..self.progress(robot).committed);
        match (visit.purpose, self.jobs.get(&visit.job)) {
            // A station may take some of its steps.
            (Purpose::Recharge, _) => {
                for own in committed.chunk_by(|a, b| a.agent == b.agent) {
                    let first = own[0].index.index();
                    self.work_log
                        .push(own[0].agent.index(), Entry { steps: first..first + own.len(), stage: None });
                }
            }
            (Purpose::SetDown, Some(job)) => self.outcome.interrupted.push(job.mission),
            (Purpose::Stop { recipe, index }, Some(job)) => {
                let (mission, is_last) = (job.mission, index + 1 >= job.offer.recipes[recipe].len());
                let steps = steps.filter(|_| self.is_self_contained(visit.job, job, is_last));
                let before = if is_last {
                    self.finish(visit.job, member).map(Box::new).map(JobBefore::Finished)
                } else {
                    let begun = Begun { member, recipe, stages: index + 1 };
                    self.banning.extend((!job.bans.is_empty()).then_some((member, visit.job)));
                    self.jobs.get_mut(visit.job).map(|job| JobBefore::Open(job.begun.replace(begun)))
                };
                // Earlier work cannot be taken back without this.
                let Some((steps, before)) = steps.zip(before) else { return self.work_log.forget(mission) };
                let stage = LoggedStage { mission, job: visit.job, index, change, before };
                self.work_log.push(member, Entry { steps, stage: Some(stage) });
            }
            (_, None) => {}
        }
    }

    /// Removes a job whose last stage a member has been given.
    fn finish(&mut self, id: JobId, member: usize) -> Option<Job> {
        let job = self.jobs.remove(id)?;
        self.sequence.retain(self.jobs);
        if !self.jobs.of(job.mission).any(|(_, other)| other.may_need(member)) {
            self.stays.arrive(member, job.mission);
        }
        let is_awaiting =
            |(_, other): &(JobId, &Job)| matches!(other.partner, Some(Partner::Coming(own)) if own == id);
        for other in Vec::from_iter(self.jobs.of(job.mission).filter(is_awaiting).map(|(other, _)| other)) {
            self.jobs.get_mut(other)?.partner = Some(Partner::Waiting(member));
            self.outcome.waiting.insert(member);
        }
        Some(job)
    }
}

impl Floor for ProjectedFloor<'_> {
    fn progress(&self, robot: RobotId) -> Progress {
        self.projection.progress(self.site.member(robot))
    }

    fn takes_steps(&self, robot: RobotId) -> bool {
        let member = self.site.member(robot);
        !self.busy.contains(&member) && !self.outcome.waiting.contains(&member) && !self.stays.keeps(member)
    }

    fn has_early_work(&self) -> bool {
        self.outcome.has_early_work
    }

    fn busy_for(&self, robot: RobotId) -> Time {
        self.availability.get(self.site.member(robot)).map_or(0.0, |own| own.busy_for)
    }

    fn charge(&self, robot: RobotId) -> f64 {
        self.charges.charge(self.site, robot, &self.projection.state)
    }

    fn range(&self, robot: RobotId) -> Option<f64> {
        self.charges.range(self.site, robot)
    }

    fn limits(&self, robot: RobotId) -> dispatch::Limits {
        self.charges.limits(self.site, robot, self.ceiling(robot))
    }

    fn may_recharge(&self, robot: RobotId) -> bool {
        self.has_load_fit_for_refill(robot)
    }

    fn recharge(&mut self, robot: RobotId, visit: &Visit, wanted: f64) -> Result<Time, Refusal> {
        self.commit_visit(robot, visit, |floor, trial| {
            trial.bans = floor.bans(robot, Some(visit.job));
            floor.fill(trial, robot, visit.stop.place, wanted)
        })
    }

    fn pose(&self, robot: RobotId) -> dispatch::Pose {
        self.site.map().pose(self.site.graph(robot), self.site.name(robot), &self.projection.state)
    }

    fn restricted_graph(&self, robot: RobotId) -> Option<usize> {
        self.site.restricted_graph(robot, &self.projection.state)
    }

    fn drive(&mut self, robot: RobotId, link: &Link, cause: dispatch::Cause) -> Result<Time, Refusal> {
        let edge: &Edge = &self.site.graph(robot).edges[link.id];
        let kind = if cause.is_making_way { Kind::MakingWay } else { Kind::Travel };
        let time = self.commit(robot, cause.job, kind, |floor, trial| {
            trial.bans = floor.bans(robot, cause.job);
            floor.undock(trial, robot, Mode::Real)?;
            edge.acts().try_for_each(|act| floor.prepare_and_apply(trial, robot, act))
        });
        self.outcome.has_refused_move |= matches!(time, Err(Obstacle::Rule | Obstacle::Other));
        let probe = Probe { semantics: self.semantics, site: self.site, projection: self.projection };
        time.map_err(|obstacle| match obstacle {
            Obstacle::CarriedStep => Refusal::NotYet,
            Obstacle::Rule => probe.explain(robot, edge),
            Obstacle::Other => Refusal::Impossible,
        })
    }

    fn work(&mut self, robot: RobotId, visit: &Visit) -> Result<Time, Refusal> {
        if self.is_early(robot, visit) {
            self.outcome.has_early_work = true;
            return Err(Refusal::NotYet);
        }
        self.commit_visit(robot, visit, |floor, trial| floor.apply_visit(trial, robot, visit, Mode::Real))
    }

    fn can_do(&mut self, robot: RobotId, visits: &[Visit]) -> bool {
        let mut trial = Trial::default();
        let is_possible =
            visits.iter().all(|visit| self.apply_visit(&mut trial, robot, visit, Mode::Supposed).is_some());
        self.projection.take_back(trial);
        is_possible
    }
}
