//! The task as the auction simulates it: prohibitions compiled in, and static facts folded out of states and actions.
//!
//! A [`Model`] is built from a [`Request`], and is shared by all allocators and improvers. It is unrelated to a
//! language model. A *ban* is a prohibition, and an *act* is an action's name with its arguments, the actor first.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use lamma_bidding::schema::{atoms, conjuncts, fluents, named_objects, objects_in};
use lamma_pddl::ast::{Action, Condition, Domain, GroundAtom, Problem};
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::InterpretError;
use lamma_planner::partial_order::TeamStep;
use lamma_planner::{GroundAct, GroundAction, Interpreter, WorldState};
use lamma_roles::Roles;
use lamma_structure::actions::needs_no_robot;
use lamma_structure::{Objective, Statics, fillers};

use super::availability::Pending;
use super::derived::inline_in_moves;
use super::numbering::{Map, Numbering};
use super::request::{Request, RunningStep};
use super::resource::Occupation;
use super::time_limit::TimeLimit;
use crate::jobs::Need;
use crate::jobs::index::{JobIndex, only_fact};
use crate::mission::bans::{Ban, restrict};
use crate::mission::patterns::among;
use crate::team::Team;

pub struct Model {
    /// The team, with forbidden actions inapplicable.
    pub team: Arc<Team>,
    pub timing: Timing,
    pub interpreter: Interpreter,
    /// The preconditions that prohibitions have added, by action.
    pub required: Vec<(Name, Condition)>,
    /// The objects that every problem must declare, since the domain or an invariant names them. Objects that only
    /// prohibitions name are not among them.
    pub named: BTreeSet<Name>,
    /// What never changes.
    pub statics: WorldState,
    /// The changing part of the state at the start. Time windows that open later count as open: scheduling waits for
    /// them.
    pub start: WorldState,
    /// Predicates and functions that may change.
    pub changing: BTreeSet<Name>,
    /// Derived predicates, and what they are derived from.
    pub derived: BTreeSet<Name>,
    pub premises: BTreeSet<Name>,
    /// What says where robots and loads are, and which actions are moves.
    pub roles: Roles,
    /// Whether a robot among another's parameters is busy meanwhile.
    pub partners_are_busy: bool,
    /// Whether some robots are not available. They may be in the way.
    pub has_absent: bool,
    /// See [`Request::has_closures`].
    pub has_closures: bool,
    /// The logical time at which the plan starts, and [`Request::running`].
    pub now: f64,
    pub running: Vec<RunningStep>,
    /// Computed on demand; see [`occupations`](super::running::occupations).
    pub(super) occupations: OnceLock<Vec<Occupation>>,
    /// Computed on demand; see `pending.rs`.
    pub(super) pending: OnceLock<Pending>,
    /// By slow member: the multiple of their durations that its steps take.
    pub paces: BTreeMap<usize, f64>,
    /// Whether the sum of the jobs' ends is minimised. `objective` is then the makespan, which breaks ties.
    pub minimises_service: bool,
    pub time_limit: TimeLimit,
    /// What is minimised, and why the metric is not, if there is one.
    pub objective: Objective,
    pub unused_metric: Option<String>,
    /// The facts that have a reward, if the task's preferences are all of that form.
    pub rewards: BTreeMap<GroundAtom, f64>,
    /// Computed on demand, from the task without hints.
    pub(super) index: OnceLock<JobIndex>,
    pub(super) numbering: Numbering,
    members: Map<Name, usize>,
    actions: Mutex<Map<GroundAct, Arc<GroundAction>>>,
}

fn part_of(state: &WorldState, is_kept: impl Fn(&GroundAtom) -> bool) -> WorldState {
    let values = state.values.iter().filter(|(function, _)| is_kept(function));
    WorldState {
        facts: state.facts.iter().filter(|fact| is_kept(fact)).cloned().collect(),
        values: values.map(|(function, value)| (function.clone(), *value)).collect(),
    }
}

impl Model {
    pub fn new(request: &Request) -> Result<Self, InterpretError> {
        let given = &request.team;
        let plain = given.interpreter()?;
        let bans =
            [request.bans.clone(), absent_partners(request, &plain), absent_equipment(request)].concat();
        let mut domain = restrict(&given.domain, &bans);
        let mut required = Vec::new();
        for (action, before) in domain.actions.iter().zip(&given.domain.actions) {
            let known = conjuncts(&before.precondition);
            let added = conjuncts(&action.precondition).into_iter().filter(|c| !known.contains(c));
            required.extend(added.map(|condition| (action.name.clone(), condition.clone())));
        }
        let mut named = objects_in(&given.domain);
        named.extend(bans.iter().filter_map(Ban::invariant).flat_map(named_objects));
        let mut timing = Timing::clone(&request.timing);
        for action in &mut timing.durative {
            let added = required.iter().filter(|(name, _)| *name == action.name).map(|(_, c)| c.clone());
            action.at_start = Condition::And(added.chain([action.at_start.clone()]).collect());
        }
        let roles = Roles::of(&given.domain);
        let is_rewritten = inline_in_moves(&mut domain, &mut timing, roles.moves()) || !bans.is_empty();
        let team = Team { domain: Arc::new(domain), ..given.with_numbers(&request.state) };
        let domain = &team.domain;
        let derived: BTreeSet<Name> = domain.axioms.iter().map(|axiom| axiom.head.name.clone()).collect();
        let premises = domain.axioms.iter().flat_map(|axiom| atoms(&axiom.body));
        let mut premises: BTreeSet<Name> = premises.map(|atom| atom.predicate.clone()).collect();
        if !derived.is_empty() {
            premises.extend(domain.functions.iter().map(|function| function.name.clone()));
        }
        let mut changing = fluents(&domain.actions);
        changing.extend(derived.iter().cloned());
        changing.extend(timing.literals.iter().map(|literal| literal.atom.predicate.clone()));
        changing.extend(team.travel.iter().flat_map(|travel| [travel.at.clone(), travel.inside.clone()]));

        let in_state =
            |atom: &GroundAtom| changing.contains(&atom.predicate) || premises.contains(&atom.predicate);
        let mut start = part_of(&request.state, in_state);
        let statics = part_of(&request.state, |atom| !changing.contains(&atom.predicate));
        let negated = negated_only(&domain.actions);
        for literal in timing.literals.iter().filter(|literal| literal.time >= request.now) {
            match (literal.holds, negated.contains(&literal.atom.predicate)) {
                (true, false) => drop(start.facts.insert(literal.atom.clone())),
                (false, true) => drop(start.facts.remove(&literal.atom)),
                _ => {}
            }
        }
        let effects = domain.actions.iter().map(|action| &action.effect);
        let fixed = Statics { state: &statics, changing: &changing };
        let objective = request
            .metric
            .as_ref()
            .map_or(Ok(Objective::default()), |metric| Objective::of(metric, fixed, effects));
        let slow = request.delays.iter().filter(|(_, delay)| delay.pace > 1.0);
        let has_metric = objective.as_ref().is_ok_and(|objective| !objective.is_makespan());
        Ok(Model {
            pending: OnceLock::new(),
            rewards: scheduled_rewards(request),
            index: OnceLock::new(),
            paces: slow.map(|(&member, delay)| (member, delay.pace)).collect(),
            minimises_service: request.minimises_service && !has_metric,
            interpreter: if is_rewritten { team.interpreter()? } else { plain },
            roles,
            members: team.members.iter().enumerate().map(|(at, m)| (m.name.clone(), at)).collect(),
            partners_are_busy: !request.ma_pddl,
            has_absent: request.available.len() < team.robot_count(),
            has_closures: request.has_closures,
            now: request.now,
            running: request.running.clone(),
            occupations: OnceLock::new(),
            time_limit: TimeLimit::start(request.is_online.then_some(request.time)),
            numbering: Numbering::default(),
            actions: Mutex::default(),
            unused_metric: objective.as_ref().err().map(ToString::to_string),
            objective: objective.unwrap_or_default(),
            team: Arc::new(team),
            timing,
            required,
            named,
            statics,
            start,
            changing,
            derived,
            premises,
        })
    }

    pub(crate) fn pace(&self, member: usize) -> f64 {
        self.paces.get(&member).copied().unwrap_or(1.0)
    }

    /// Whether a plan is judged by its own makespan alone, as lower bounds and exact searches assume.
    pub(crate) fn minimises_makespan(&self) -> bool {
        self.objective.is_makespan() && !self.minimises_service && self.paces.is_empty()
    }

    pub(crate) fn member(&self, name: &Name) -> Option<usize> {
        self.members.get(name).copied()
    }

    /// Whether the working hours of some robot end.
    pub(crate) fn has_shifts(&self) -> bool {
        let is_of_robot = |fact: &GroundAtom| matches!(&fact.args[..], [only] if self.member(only).is_some());
        self.timing.literals.iter().any(|timed| !timed.holds && is_of_robot(&timed.atom))
    }

    pub(crate) fn is_move(&self, act: &GroundAct) -> bool {
        self.roles.moves().contains(&act.action)
    }

    pub fn name(&self, member: usize) -> &Name {
        &self.team.members[member].name
    }

    /// The members among these objects.
    pub(crate) fn members_in<'a>(
        &self,
        names: impl IntoIterator<Item = &'a Name>,
    ) -> impl Iterator<Item = usize> {
        names.into_iter().filter_map(|name| self.member(name))
    }

    /// The positions of an action's robots among its parameters. The equipment's actor is none of them.
    pub(crate) fn seats(&self, action: &Action) -> Vec<usize> {
        let is_robot = |&position: &usize| {
            let objects = fillers(&self.interpreter, &action.params[position]);
            position == 0 || !objects.is_empty() && objects.iter().all(|it| self.member(it).is_some())
        };
        (usize::from(needs_no_robot(action))..action.params.len()).filter(is_robot).collect()
    }

    /// The actions that a member can do.
    pub(crate) fn skills(&self, member: usize) -> impl Iterator<Item = &Action> {
        self.team.domain.actions.iter().filter(move |action| self.team.members[member].can(&action.name))
    }

    /// The step of an act, if it is one that its actor has the skill for.
    pub fn step(&self, act: &GroundAct) -> Option<TeamStep> {
        let agent = self.member(act.args.first()?).filter(|&m| self.team.members[m].can(&act.action))?;
        let mut known = self.actions.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(action) = known.get(act) {
            return Some(TeamStep { agent, action: action.clone() });
        }
        let action = self.statics().instantiate(&self.interpreter, act)?;
        Some(TeamStep { agent, action: known.entry(act.clone()).or_insert(Arc::new(action)).clone() })
    }

    /// What prohibitions add to the actions of a member, in a problem that may lack some objects.
    pub(crate) fn required_in(&self, member: usize, problem: &Problem) -> Vec<(Name, Condition)> {
        let declared = LazyCell::new(|| self.declared_in(problem));
        let own = self.required.iter().filter(|(action, _)| self.team.members[member].can(action));
        let left = own.map(|(action, condition)| (action.clone(), among(condition, &declared)));
        left.filter(|(_, condition)| *condition != Condition::TRUE).collect()
    }

    /// [`Team::joint`] for a problem that may lack some objects.
    pub(crate) fn joint_in(&self, members: &[usize], problem: &Problem) -> (Domain, Vec<GroundAtom>) {
        let (mut domain, skills) = self.team.joint(members);
        if !self.required.is_empty() {
            let declared = self.declared_in(problem);
            for action in &mut domain.actions {
                action.precondition = among(&action.precondition, &declared);
            }
        }
        (domain, skills)
    }

    fn declared_in<'a>(&'a self, problem: &'a Problem) -> BTreeSet<&'a Name> {
        problem.objects.iter().chain(&self.team.domain.constants).map(|object| &object.name).collect()
    }

    /// Whether every step takes one unit of time.
    pub(crate) fn has_unit_steps(&self) -> bool {
        let domain = &self.team.domain;
        self.timing.is_empty()
            && self.team.travel.is_none()
            && domain.actions.iter().all(|a| a.duration.is_none())
    }

    pub(crate) fn statics(&self) -> Statics<'_> {
        Statics { state: &self.statics, changing: &self.changing }
    }

    /// A state with the static facts put back.
    pub fn whole(&self, state: &WorldState) -> WorldState {
        let mut whole = self.statics.clone();
        whole.facts.extend(state.facts.iter().cloned());
        whole.values.extend(state.values.clone());
        whole
    }
}

/// The optional facts with their rewards. Empty unless the scheduler chooses among them.
fn scheduled_rewards(request: &Request) -> BTreeMap<GroundAtom, f64> {
    let constraints = &request.constraints;
    if constraints.optional.is_empty() || !constraints.task.has_scheduled_rewards(&request.timing) {
        return BTreeMap::new();
    }
    let planned = request.jobs.iter().filter(|(_, job)| job.need == Need::Optional && job.subgoal.is_some());
    planned.filter_map(|(_, job)| Some((only_fact(&job.goal)?, job.reward?))).collect()
}

/// The predicates that preconditions only ever require to be false: such a window opens when its fact ceases to hold.
fn negated_only(actions: &[Action]) -> BTreeSet<Name> {
    let uses = std::cell::RefCell::new(BTreeSet::new());
    for action in actions {
        action.precondition.map_leaves(true, &|leaf, positive| {
            uses.borrow_mut().extend(atoms(leaf).map(|atom| (atom.predicate.clone(), positive)));
            leaf.clone()
        });
    }
    let uses = uses.into_inner();
    let negated = uses.iter().filter(|(predicate, _)| !uses.contains(&(predicate.clone(), true)));
    negated.map(|(predicate, _)| predicate.clone()).collect()
}

/// Equipment that takes no steps is not planned with.
fn absent_equipment(request: &Request) -> Vec<Ban> {
    let actions = request.team.equipment_actions().filter(|_| request.channels.is_empty());
    actions.map(|action| Ban::matching(action.as_str(), &[None::<Name>])).collect()
}

/// A robot that is not available takes part in nothing, not as another's parameter either.
fn absent_partners(request: &Request, interpreter: &Interpreter) -> Vec<Ban> {
    let members = request.team.members.iter().enumerate();
    let absent = members
        .filter(|(at, _)| request.available.binary_search(at).is_err() && !request.team.is_channel(*at));
    let absent: BTreeSet<&Name> = absent.map(|(_, member)| &member.name).collect();
    let mut bans = Vec::new();
    for action in request.team.domain.actions.iter().filter(|_| !absent.is_empty()) {
        for (at, param) in action.params.iter().enumerate().skip(1) {
            for name in fillers(interpreter, param).into_iter().filter(|name| absent.contains(name)) {
                let pattern = [vec![None; at], vec![Some(name)]].concat();
                bans.push(Ban::matching(action.name.as_str(), &pattern));
            }
        }
    }
    bans
}
