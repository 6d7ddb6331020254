//! The ways in which each group of robots can do a subjob, found by replaying it with other robots, stations and docks.
//!
//! [`Builder`] turns a *chain*, the work steps of a bid, into a [`Recipe`] for the scheduler. A *subjob* is a part of
//! the chain that stays with one robot, and a *mode* is one way to do a subjob. A *group* is a set of robots that can
//! do the same work. Steps are tried in a *sandbox*, a state without travel whose changes can be undone.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::Literal;
use lamma_planner::interpreter::Outcome;
use lamma_schedule::SubjobOperation;
use lamma_structure::{Paths, Place, RobotId};

use super::analysis::{Analysis, Eligible, Goal};
use super::chain::{Chain, Hold, Part, Replayed, Work, action_of, holds, parts, replay};
use super::demands::{Capacities, Demands, Meter};
use super::sandbox::{Sandbox, is_ruled_out};
use super::unfit::Unfit;

/// The most instances that are tried for one step, and the most modes of a subjob for one group. More give the
/// scheduler more choice, and take longer to replay and to schedule.
const MOST_INSTANCES: usize = 12;
const MOST_MODES: usize = 12;
/// After so many steps have been tried for one recipe, only the bid's own are. The choices of a long bid multiply.
pub(super) const MOST_TRIALS: usize = 2_000;

/// One way to do a job.
pub(super) struct Recipe {
    pub chain: Chain,
    pub subjobs: Vec<Subjob>,
    /// The facts that it changes for good.
    pub changes: BTreeSet<Literal>,
    /// Whether its subjobs are the seats of one step.
    pub is_crew: bool,
}

pub(super) struct Subjob {
    /// The robot that has it in the chain.
    pub robot: RobotId,
    /// For each operation: its step in the chain.
    pub steps: Vec<usize>,
    /// The ways to do it.
    pub modes: Vec<Mode>,
    /// Precedences: the index of one of its operations, and an operation of another subjob that must end first.
    pub after: Vec<(usize, SubjobOperation)>,
    /// The earlier subjobs that overlap with this one, and so need another robot.
    pub apart: Vec<usize>,
    /// What later steps or the goal need of it.
    pub outcome: Vec<Literal>,
    /// Whether the robot holds the job's object already.
    pub is_loaded: bool,
    /// Whether robots act in it together.
    pub is_joint: bool,
    /// See [`Part::is_divisible`].
    pub is_divisible: bool,
}

impl Subjob {
    /// One without modes, which is tied to no other.
    pub fn of(robot: RobotId, steps: Vec<usize>) -> Self {
        Subjob {
            robot,
            steps,
            modes: Vec::new(),
            after: Vec::new(),
            apart: Vec::new(),
            outcome: Vec::new(),
            is_loaded: false,
            is_joint: false,
            is_divisible: false,
        }
    }
}

#[derive(Clone)]
pub(super) struct Mode {
    /// Ascending.
    pub robots: Arc<[RobotId]>,
    pub operations: Vec<Operation>,
}

#[derive(Clone)]
pub(super) struct Operation {
    /// `None` where the robot only takes part in another's step.
    pub work: Option<Work>,
    pub demands: Demands,
}

/// The eligible robots of the last job, by group. Most jobs have the same, and so their modes share the lists.
#[derive(Default)]
pub(super) struct Partition {
    of: Eligible,
    parts: Vec<Arc<[RobotId]>>,
}

impl Partition {
    pub fn parts(&mut self, eligible: &Eligible, groups: &[usize]) -> Vec<Arc<[RobotId]>> {
        if !Arc::ptr_eq(&self.of, eligible) && self.of != *eligible {
            *self = Partition { of: eligible.clone(), parts: by_group(eligible.iter().copied(), groups) };
        }
        self.parts.clone()
    }
}

fn by_group(robots: impl IntoIterator<Item = RobotId>, groups: &[usize]) -> Vec<Arc<[RobotId]>> {
    let mut parts: BTreeMap<usize, Vec<RobotId>> = BTreeMap::new();
    for robot in robots {
        parts.entry(groups[robot]).or_default().push(robot);
    }
    parts.into_values().map(Arc::from).collect()
}

/// Turns chains into recipes.
pub(super) struct Builder<'a, 'b> {
    pub analysis: &'a Analysis<'a>,
    pub sandbox: &'b mut Sandbox<'a>,
    pub paths: &'b mut Paths<'a>,
    pub capacities: &'b mut Capacities,
    /// For each robot, the number of its group.
    pub groups: &'b [usize],
    pub partition: &'b mut Partition,
    pub goal: &'b Goal,
    /// See [`MOST_TRIALS`].
    pub trials_left: usize,
}

/// A mode while its steps are tried.
#[derive(Clone)]
struct Trial<'a> {
    meter: Meter<'a>,
    steps: Vec<Replayed>,
    operations: Vec<Operation>,
}

impl<'a: 'b, 'b> Builder<'a, 'b> {
    /// The recipe of a chain that starts in the sandbox's state.
    pub(crate) fn recipe(&mut self, chain: Chain, carrier: Option<RobotId>) -> Result<Recipe, Unfit> {
        let start = self.sandbox.log.len();
        let steps = chain.replay(self.analysis, self.sandbox, self.goal);
        let changes = self.changes_since(start);
        self.sandbox.roll_back(start);
        let steps = steps.ok_or_else(|| Unfit::InvalidBid { goal: self.goal.text() });
        let subjobs = steps.and_then(|steps| self.subjobs(&chain, &steps, carrier));
        self.sandbox.roll_back(start);
        // If the chain uses an action that fits no recognised pattern, that action is reported as the root cause.
        let cause = |unfit| self.analysis.unfit_among(chain.acts().map(|act| &act.action)).unwrap_or(unfit);
        let subjobs = subjobs.map_err(cause)?;
        Ok(Recipe { chain, subjobs, changes, is_crew: false })
    }

    /// The facts that have changed since the sandbox's log had this length, as they are now.
    pub(crate) fn changes_since(&self, start: usize) -> BTreeSet<Literal> {
        let now = |atom: &GroundAtom| Literal {
            atom: atom.clone(),
            holds: self.sandbox.state.facts.contains(atom),
        };
        self.sandbox.log[start..]
            .iter()
            .filter(|delta| !delta.is_number)
            .map(|delta| now(&delta.atom))
            .collect()
    }

    fn subjobs(
        &mut self,
        chain: &Chain,
        steps: &[Replayed],
        carrier: Option<RobotId>,
    ) -> Result<Vec<Subjob>, Unfit> {
        let shared = steps.iter().find(|step| step.robots.len() > 1);
        if !self.analysis.model.partners_are_busy && shared.is_some() {
            return Err(Unfit::BusyPartner { action: action_of(shared) });
        }
        let parts = parts(self.analysis, self.goal, steps, carrier)?;
        let holds = holds(self.analysis, &Vec::from_iter(steps));
        let mut done = 0;
        let mut subjobs: Vec<Subjob> = Vec::new();
        for part in &parts {
            let first = part.steps[0];
            let last = part.steps[part.steps.len() - 1];
            for delta in steps[done..first].iter().flat_map(|step| &step.deltas) {
                self.sandbox.redo(delta);
            }
            done = first;
            let mut subjob = Subjob {
                robot: part.robot,
                steps: part
                    .steps
                    .iter()
                    .flat_map(|&at| vec![at; if steps[at].robots[0] == part.robot { 1 } else { 2 }])
                    .collect(),
                modes: Vec::new(),
                after: Vec::new(),
                apart: (0..subjobs.len())
                    .filter(|&other| subjobs[other].steps.last() >= Some(&first))
                    .collect(),
                outcome: self.outcome(part, steps),
                is_loaded: carrier == Some(part.robot)
                    && subjobs.iter().all(|subjob| subjob.robot != part.robot),
                is_divisible: part.is_divisible,
                is_joint: last - first >= part.steps.len()
                    || part.steps.iter().any(|&at| steps[at].robots.len() > 1),
            };
            let no_mode = || Unfit::NoMode { action: action_of(steps.get(first)) };
            subjob.modes = self.modes(chain, steps, part, &subjob).ok_or_else(no_mode)?;
            let is_within = |hold: &&Hold| {
                !subjob.is_joint && part.steps.contains(&hold.taken) && part.steps.contains(&hold.given)
            };
            for hold in holds.iter().filter(|hold| !is_within(hold)) {
                let own = |step: usize| {
                    subjob.steps.iter().position(|&at| at == step && steps[at].robots[0] == part.robot)
                };
                for mode in &mut subjob.modes {
                    if let Some(at) = own(hold.taken) {
                        mode.operations[at].demands.takes.push(hold.resource.clone());
                    }
                    if let Some(at) = own(hold.given) {
                        mode.operations[at].demands.gives.push(hold.resource.clone());
                    }
                }
            }
            subjobs.push(subjob);
        }
        link(&mut subjobs, steps).ok_or_else(|| Unfit::NoMode { action: action_of(steps.first()) })?;
        Ok(subjobs)
    }

    /// The changes of a part that the goal or a later step reads, or that a later step takes back.
    fn outcome(&self, part: &Part, steps: &[Replayed]) -> Vec<Literal> {
        let mut changed: BTreeMap<&GroundAtom, bool> = BTreeMap::new();
        for delta in part.steps.iter().flat_map(|&at| &steps[at].deltas).filter(|delta| !delta.is_number) {
            if changed.remove(&delta.atom).is_none() {
                changed.insert(&delta.atom, delta.after > 0.0);
            }
        }
        let mut needed: BTreeSet<&GroundAtom> =
            self.goal.lot.ground.literals().into_iter().map(|l| &l.atom).collect();
        for action in
            steps[part.steps[part.steps.len() - 1] + 1..].iter().filter_map(|step| step.action.as_ref())
        {
            let written = action.effects.iter().filter_map(|effect| match &effect.outcome {
                Outcome::Literal(literal) => Some(literal),
                Outcome::Assign(..) => None,
            });
            let atoms =
                action.precondition.literals().into_iter().chain(written).map(|literal| &literal.atom);
            needed.extend(atoms.filter(|atom| self.analysis.is_shared(atom) || self.is_named(part.robot)));
        }
        let outcome = changed.into_iter().filter(|(atom, _)| needed.contains(atom));
        outcome.map(|(atom, holds)| Literal { atom: atom.clone(), holds }).collect()
    }

    fn is_named(&self, robot: RobotId) -> bool {
        self.goal.lot.objects.contains(self.analysis.name(robot))
    }

    fn modes(
        &mut self,
        chain: &Chain,
        steps: &[Replayed],
        part: &Part,
        subjob: &Subjob,
    ) -> Option<Vec<Mode>> {
        let eligible = &self.goal.eligible;
        let mut groups = if subjob.is_loaded || self.is_named(part.robot) {
            vec![Arc::from([part.robot])]
        } else if !chain.kept.is_empty() && eligible.binary_search(&part.robot).is_err() {
            by_group(BTreeSet::from_iter(eligible.iter().copied().chain([part.robot])), self.groups)
        } else {
            self.partition.parts(eligible, self.groups)
        };
        groups.retain(|robots| !subjob.is_joint || self.groups[robots[0]] == self.groups[part.robot]);
        let work: Vec<&Work> = part.steps.iter().map(|&at| &chain.steps[at].1).collect();
        let mut modes = Vec::new();
        for robots in groups {
            let robot = if robots.binary_search(&part.robot).is_ok() { part.robot } else { robots[0] };
            // If static facts rule out the last step, the group is skipped before the earlier steps are tried in vain.
            // That is common where each robot has jobs of its own.
            if let [_, .., Work::Act(last)] = work[..]
                && !subjob.is_joint
                && is_ruled_out(self.analysis, last, robot, |arg| self.goal.lot.objects.contains(arg))
            {
                continue;
            }
            let meter = Meter {
                analysis: self.analysis,
                goal: self.goal,
                robot,
                is_loaded: subjob.is_loaded,
                changed: Vec::new(),
            };
            let mut found = Vec::new();
            if subjob.is_joint {
                found.push(self.as_planned(meter, chain, steps, part)?);
            } else {
                self.explore(
                    Trial { meter, steps: Vec::new(), operations: Vec::new() },
                    &work,
                    subjob,
                    &mut found,
                );
            }
            for operations in &mut found {
                self.tie_to_visits(operations, robot);
            }
            modes.extend(found.into_iter().map(|operations| Mode { robots: robots.clone(), operations }));
        }
        Some(modes).filter(|modes| !modes.is_empty())
    }

    /// Gives each step that needs a visit the place of that visit, so that other work may come between the two.
    fn tie_to_visits(&self, operations: &mut [Operation], robot: RobotId) {
        let mut visited = None;
        for Operation { work, demands } in operations {
            match work {
                Some(Work::Visit(place)) => visited = Some(*place),
                Some(Work::Act(act)) if self.analysis.needs_visit(self.goal, act, robot) => {
                    (demands.place, demands.exit) = (visited, visited);
                }
                _ => {}
            }
        }
    }

    /// The operations of a part that is interwoven with other robots' steps, and so can only be taken over as it is.
    fn as_planned(
        &mut self,
        mut meter: Meter<'_>,
        chain: &Chain,
        steps: &[Replayed],
        part: &Part,
    ) -> Option<Vec<Operation>> {
        let start = self.sandbox.log.len();
        let mut operations = Vec::new();
        let span = part.steps[0]..=part.steps[part.steps.len() - 1];
        for (at, step) in span.clone().zip(&steps[span]) {
            let work = &chain.steps[at].1;
            if part.steps.contains(&at) {
                let mut demands = self.demands(&meter, work, step)?;
                if let Some(action) = &step.action {
                    meter.after(&mut demands, action, &step.deltas, |_, _| 1);
                }
                if step.robots[0] == part.robot {
                    operations.push(Operation { work: Some(work.clone()), demands });
                } else {
                    let Demands { place, exit, loads, limits, .. } = demands;
                    let halves = [
                        Demands { limits, ..Demands::presence(place, place) },
                        Demands { loads, ..Demands::presence(place, exit) },
                    ];
                    operations.extend(halves.map(|demands| Operation { work: None, demands }));
                }
            }
            for delta in &step.deltas {
                self.sandbox.redo(delta);
            }
        }
        self.sandbox.roll_back(start);
        Some(operations)
    }

    fn demands(&self, meter: &Meter<'_>, work: &Work, step: &Replayed) -> Option<Demands> {
        match (work, &step.action) {
            (Work::Visit(place), _) => Some(Demands::presence(Some(*place), Some(*place))),
            (Work::Act(_), action) => meter.before(action.as_ref()?, &self.sandbox.state),
        }
    }

    /// Tries the instances of the trial's next step in turn, and adds the modes that they lead to.
    fn explore(
        &mut self,
        mut trial: Trial<'_>,
        work: &[&Work],
        subjob: &Subjob,
        found: &mut Vec<Vec<Operation>>,
    ) {
        let (done, rest) = work.split_at(trial.operations.len());
        let Some(next) = rest.first() else {
            for hold in holds(self.analysis, &Vec::from_iter(&trial.steps)) {
                trial.operations[hold.taken].demands.takes.push(hold.resource.clone());
                trial.operations[hold.given].demands.gives.push(hold.resource);
            }
            let is_same = |known: &Vec<Operation>| {
                known.iter().zip(&trial.operations).all(|(a, b)| a.demands == b.demands)
            };
            let holds = |literal: &Literal| self.sandbox.state.facts.contains(&literal.atom) == literal.holds;
            if subjob.outcome.iter().all(holds) && !found.iter().any(is_same) {
                found.push(trial.operations);
            }
            return;
        };
        let robot = trial.meter.robot;
        let start = self.sandbox.log.len();
        let mut tried: Vec<Demands> = Vec::new();
        // Choosing anew for each round of a loop, such as forty scoops from one heap, would take exponential time.
        let rounds =
            Vec::from_iter(done.iter().zip(&trial.operations).filter(|(earlier, _)| *earlier == next));
        self.trials_left = self.trials_left.saturating_sub(1);
        let choices = match rounds[..] {
            [_, .., (_, last)] => Vec::from_iter(last.work.clone()),
            _ if self.trials_left == 0 => self.alternatives(&trial, next).into_iter().take(1).collect(),
            _ => self.alternatives(&trial, next),
        };
        for choice in choices {
            let Some(step) = replay(self.analysis, self.sandbox, robot, &choice) else { continue };
            self.sandbox.roll_back(start);
            let mut longer = trial.clone();
            let Some(mut demands) = self.demands(&longer.meter, &choice, &step) else { continue };
            if let Some(action) = &step.action {
                longer.meter.after(&mut demands, action, &step.deltas, |meter, predicate| {
                    let key = (self.groups[robot], action.act.action.clone(), predicate.clone());
                    *self.capacities.entry(key).or_insert_with(|| meter.room(self.sandbox, action, predicate))
                });
            }
            // One free slot is as good as another.
            let is_own = |arg: &Name| self.analysis.owner(arg).is_some();
            let is_new = matches!(&choice, Work::Act(act) if !act.args[1..].iter().any(is_own))
                || !tried.contains(&demands);
            if is_new && found.len() < MOST_MODES {
                tried.push(demands.clone());
                for delta in &step.deltas {
                    self.sandbox.redo(delta);
                }
                longer.steps.push(step);
                longer.operations.push(Operation { work: Some(choice), demands });
                self.explore(longer, work, subjob, found);
                self.sandbox.roll_back(start);
            }
        }
    }

    /// The step itself, and the like at other stations or places, the nearest first.
    fn alternatives(&mut self, trial: &Trial<'_>, work: &Work) -> Vec<Work> {
        let analysis = self.analysis;
        let robot = trial.meter.robot;
        let act = match work {
            Work::Act(act) => act,
            Work::Visit(_) => return Vec::from_iter(analysis.map.is_mobile(robot).then(|| work.clone())),
        };
        let targets = analysis.model.roles.switches(&act.action);
        let moves = targets.iter().any(|to| analysis.map.roles.positions.contains_key(&to.predicate));
        let goal = self.goal;
        let is_fixed = |arg: &Name| goal.lot.objects.contains(arg) || moves && analysis.places.contains(arg);
        let mut acts = self.sandbox.instances(act, robot, is_fixed);
        let here: Option<Place> = trial.operations.iter().rev().find_map(|operation| operation.demands.exit);
        if let Some(here) = here.filter(|_| acts.len() > MOST_INSTANCES) {
            let way_from = self.paths.to(analysis.map.graph_of[robot], here);
            acts[1..].sort_by_cached_key(|act| {
                let action = analysis.action(act, robot);
                let place = action.and_then(|action| {
                    analysis.place_in(lamma_structure::requirements(&action.precondition), robot)
                });
                place.and_then(&way_from).map_or(u32::MAX, |way| way.time)
            });
        }
        acts.into_iter().take(MOST_INSTANCES).map(Work::Act).collect()
    }
}

/// Orders the operations of different subjobs as their steps are in the chain. A robot that takes part in another's step
/// arrives before it, and is free after it.
fn link(subjobs: &mut [Subjob], steps: &[Replayed]) -> Option<()> {
    let mut previous: Option<SubjobOperation> = None;
    for (at, step) in steps.iter().enumerate() {
        let find = |&robot: &RobotId| {
            let mut own = subjobs.iter().enumerate().filter(|(_, subjob)| subjob.robot == robot);
            own.find_map(|(subjob, own)| {
                Some(SubjobOperation { subjob, index: own.steps.iter().position(|&step| step == at)? })
            })
        };
        let operations = step.robots.iter().map(find).collect::<Option<Vec<_>>>()?;
        let (&lead, partners) = operations.split_first()?;
        let earlier = previous.replace(lead).filter(|previous| previous.subjob != lead.subjob);
        subjobs[lead.subjob].after.extend(earlier.iter().chain(partners).map(|&other| (lead.index, other)));
        for partner in partners {
            subjobs[partner.subjob].after.push((partner.index + 1, lead));
        }
    }
    Some(())
}
