//! The jobs of one auction, with the recipes that bids and kept steps have given so far.
//!
//! A *chain* is the work steps of one bid, without travel. A *recipe* is a chain split into *subjobs*, each for one robot, with
//! the *modes* in which other robots or stations could do them. *Kept* steps are those of the last plan that a repair retains.
//! Steps are tried in the *sandbox*, a state whose changes can be undone. Robots of one *group* can do the same work in the same
//! way. The catalogue also makes the *excerpts*, the small problems that robots are sent to bid on.

use std::collections::{BTreeMap, BTreeSet};

use lamma_pddl::Name;
use lamma_planner::{GroundAct, GroundCondition, Literal};
use lamma_schedule::{OperationId, Worth};
use lamma_structure::{JobId, Paths, Place, RobotId, Time, fillers, requirements};

use super::analysis::{Analysis, Goal};
use super::chain::{Chain, Work};
use super::changeovers::Changeovers;
use super::crew_actions::{CrewAction, crew_actions, needs_crew};
use super::demands::Capacities;
use super::implied_order::without_implied;
use super::modes::{Builder, MOST_TRIALS, Partition, Recipe};
use super::outline::{Excerpt, Index};
use super::sandbox::Sandbox;
use super::unfit::Unfit;
use crate::plan::lots::Lot;
use crate::plan::request::KeptStep;
use crate::plan::team_plan::ground_act;

/// How many stationary robots are tried in turn as the partner in a job with hand-overs. Each costs one central search.
const STATIONS: usize = 7;
/// The most moving robots in one central search, and the most stationary ones. More find more plans, and take longer to ground.
const COALITION: usize = 16;
/// How much a place says about the job that a kept step belongs to, where any other object counts 1.
const PLACE_WEIGHT: f64 = 0.1;

pub(crate) struct Catalogue<'a> {
    pub analysis: &'a Analysis<'a>,
    pub goals: &'a [Goal],
    pub(super) recipes: Vec<Vec<Recipe>>,
    pub paths: Paths<'a>,
    pub(super) index: Index<'a>,
    pub(super) sandbox: Sandbox<'a>,
    capacities: Capacities,
    /// For each robot: its group in the sandbox's state.
    groups: Vec<usize>,
    partition: Partition,
    /// For each job: the robot that holds its object.
    pub carriers: Vec<Option<RobotId>>,
    /// For each job: another one whose steps reach its goal on the way, as the last stage of a part does its first.
    pub included_in: Vec<Option<JobId>>,
    /// The jobs by the first literal of their goals.
    wanting: BTreeMap<&'a Literal, Vec<JobId>>,
    /// In a project, the actions that take several robots.
    crews: Vec<CrewAction<'a>>,
}

/// A subjob that its robot is asked to plan itself.
pub(crate) struct Confirmation {
    pub robot: RobotId,
    pub excerpt: Excerpt,
}

impl<'a> Catalogue<'a> {
    pub fn new(analysis: &'a Analysis<'a>, goals: &'a [Goal]) -> Self {
        let index = Index::new(analysis, goals);
        let sandbox = Sandbox::new(analysis);
        let mut wanting: BTreeMap<&Literal, Vec<JobId>> = BTreeMap::new();
        for (job, goal) in JobId::each(goals) {
            if let Some(&literal) = requirements(&goal.lot.ground).first() {
                wanting.entry(literal).or_default().push(job);
            }
        }
        Catalogue {
            included_in: vec![None; goals.len()],
            wanting,
            crews: if analysis.is_project { crew_actions(analysis.model) } else { Vec::new() },
            recipes: goals.iter().map(|_| Vec::new()).collect(),
            paths: Paths::new(&analysis.map, &analysis.model.objective)
                .preferring(&analysis.finds)
                .doubting(analysis.doubtful_edges.clone()),
            capacities: Capacities::new(),
            groups: analysis.groups(&sandbox.state),
            partition: Partition::default(),
            carriers: goals.iter().map(|goal| index.carrier(goal).filter(|_| !goal.is_given_up)).collect(),
            analysis,
            goals,
            index,
            sandbox,
        }
    }

    pub(crate) fn has_recipe(&self, job: JobId) -> bool {
        !self.recipes[job].is_empty() || self.included_in[job].is_some()
    }

    /// Whether a member that is not available holds one of a job's objects.
    pub(crate) fn has_absent_carrier(&self, job: JobId, available: &[usize]) -> bool {
        self.index.holders(&self.goals[job]).any(|member| available.binary_search(&member).is_err())
    }

    /// Whether each job is one robot's from start to end, and independent of the others.
    pub(crate) fn has_only_plain_jobs(&self) -> bool {
        let is_plain = |recipe: &Recipe| matches!(&recipe.subjobs[..], [only] if !only.is_divisible);
        !self.analysis.is_project
            && self.recipes.iter().flatten().all(is_plain)
            && self.included_in.iter().all(Option::is_none)
    }

    /// The robots that share a fact with a job's objects.
    pub(crate) fn robots_near(&self, job: JobId) -> BTreeSet<RobotId> {
        self.index.robots_near(&self.goals[job])
    }

    pub fn group(&self, robot: RobotId) -> usize {
        self.groups[robot]
    }

    /// For each mode in the recipes of a job: a wanted robot that can get there. A mode's robots are of one group, so
    /// it stands for them all.
    pub fn able(&self, job: JobId, is_wanted: impl Fn(&RobotId) -> bool) -> impl Iterator<Item = RobotId> {
        let map = &self.analysis.map;
        let modes =
            self.recipes[job].iter().flat_map(|recipe| &recipe.subjobs).flat_map(|subjob| &subjob.modes);
        modes.filter_map(move |mode| {
            // Kinds of robot may have different facts for one place.
            let has_places = move |&robot: &RobotId| {
                let mut places = mode.operations.iter().filter_map(|operation| operation.demands.place);
                places.all(|place| {
                    map.starts[robot] == Some(place) || !map.graph(robot).incoming[place].is_empty()
                })
            };
            mode.robots.iter().copied().find(|robot| is_wanted(robot) && has_places(robot))
        })
    }

    /// What some robots are shown of a job.
    pub fn excerpt(&mut self, job: JobId, robots: &[RobotId], is_wide: bool) -> Excerpt {
        let placed: Vec<_> = robots.iter().map(|&robot| (robot, self.analysis.map.starts[robot])).collect();
        let start = self.sandbox.log.len();
        self.sandbox.suppose(&self.goals[job].given);
        let excerpt = self.index.excerpt(&self.sandbox, &mut self.paths, &self.goals[job], &placed, is_wide);
        self.sandbox.roll_back(start);
        excerpt
    }

    /// Whether a robot can get to where a job's objects are.
    pub fn reaches(&mut self, robot: RobotId, job: JobId) -> bool {
        let places = self.index.places_of(&self.goals[job]);
        !self.analysis.map.is_mobile(robot) || places.into_iter().all(|place| self.can_go(robot, place))
    }

    /// Whether the map has a way from a robot's start to a place.
    fn can_go(&mut self, robot: RobotId, place: Place) -> bool {
        let map = &self.analysis.map;
        map.starts[robot].and_then(self.paths.to(map.graph_of[robot], place)).is_some()
    }

    /// Whether a robot that is `ready` then can be at a place before its shift ends.
    pub(crate) fn can_end_at(&mut self, robot: RobotId, place: Place, ready: Time) -> bool {
        let (analysis, map) = (self.analysis, &self.analysis.map);
        let Some(way) = map.starts[robot].and_then(self.paths.to(map.graph_of[robot], place)) else {
            return false;
        };
        let arrival = analysis.first_start(robot, ready) + Time::from(way.time);
        way.time == 0 || arrival <= map.shifts[robot].until
    }

    /// Adds the recipe of a chain, unless one with the same actions covers its robot.
    pub fn add(&mut self, job: JobId, chain: Chain) -> Result<(), Unfit> {
        let actions = |chain: &Chain| Vec::from_iter(chain.acts().map(|act| act.action.clone()));
        let covers = |recipe: &Recipe| {
            let has = |robot: &RobotId| {
                recipe
                    .subjobs
                    .iter()
                    .all(|subjob| subjob.modes.iter().any(|mode| mode.robots.binary_search(robot).is_ok()))
            };
            actions(&recipe.chain) == actions(&chain) && chain.robots().iter().all(has)
        };
        if self.included_in[job].is_some() || self.recipes[job].iter().any(covers) {
            return Ok(());
        }
        let carrier = self.carriers[job];
        let recipe = self.build(job, |builder, _| builder.recipe(chain, carrier))?;
        self.enter(job, recipe);
        Ok(())
    }

    /// Whether only a crew can do a job of a project. Nobody bids for it then.
    pub(crate) fn needs_crew(&self, job: JobId) -> bool {
        needs_crew(self.analysis.model, &self.crews, &self.goals[job])
    }

    /// Adds the recipes for a job that needs a crew. Says whether the `kept` chain is among them.
    pub(crate) fn add_crews(&mut self, job: JobId, kept: Option<&Chain>) -> Result<bool, Unfit> {
        if self.included_in[job].is_some() {
            return Ok(false);
        }
        for recipe in self.build(job, |builder, crews| builder.crew_recipes(crews, kept))? {
            self.enter(job, recipe);
        }
        Ok(self.recipes[job].first().is_some_and(|recipe| !recipe.chain.kept.is_empty()))
    }

    /// Lets a builder work on a job, in the state in which the jobs before it are done.
    fn build<T>(&mut self, job: JobId, work: impl FnOnce(&mut Builder<'a, '_>, &[CrewAction<'a>]) -> T) -> T {
        let Catalogue { analysis, sandbox, paths, capacities, groups, partition, goals, crews, .. } = self;
        let (goal, start) = (&goals[job], sandbox.log.len());
        sandbox.suppose(&goal.given);
        let trials_left = MOST_TRIALS;
        let built = work(
            &mut Builder { analysis, sandbox, paths, capacities, groups, partition, goal, trials_left },
            crews,
        );
        sandbox.roll_back(start);
        built
    }

    fn enter(&mut self, job: JobId, recipe: Recipe) {
        for &other in recipe.changes.iter().filter_map(|literal| self.wanting.get(literal)).flatten() {
            let is_reached = self.goals[other]
                .lot
                .ground
                .literals()
                .iter()
                .all(|literal| recipe.changes.contains(literal));
            // Another load of the robot comes along, but is not put down.
            let is_aboard = self.analysis.moves_take_loads() && self.carriers[other].is_some();
            if other != job && is_reached && !is_aboard && self.recipes[job].is_empty() {
                self.included_in[other] = Some(job);
                self.recipes[other].clear();
            }
        }
        self.recipes[job].push(recipe);
    }

    /// Whether an operation's chain has this robot, in any of its seats.
    pub(crate) fn has_in_chain(&self, id: OperationId, robot: RobotId) -> bool {
        self.recipes[id.job][id.recipe].subjobs.iter().any(|subjob| subjob.robot == robot)
    }

    /// The job whose steps reach the goal of this one.
    pub(crate) fn doer(&self, job: JobId) -> JobId {
        let including = std::iter::successors(Some(job), |&other| self.included_in[other]);
        including.take(self.goals.len()).last().unwrap_or(job)
    }

    /// For each job that has steps of its own: those that end before it starts.
    pub fn order(&self) -> Vec<Vec<JobId>> {
        let mut order = vec![Vec::new(); self.goals.len()];
        for (job, goal) in JobId::each(self.goals) {
            let own = self.doer(job);
            order[own].extend(
                goal.after.iter().map(|&earlier| self.doer(earlier)).filter(|&earlier| earlier != own),
            );
        }
        without_implied(order)
    }

    /// For each job that has steps of its own: what they are worth, with the jobs that they include.
    pub(crate) fn worths(&self) -> Vec<Worth> {
        let mut worths = vec![Worth::IMPLIED; self.goals.len()];
        for (job, goal) in JobId::each(self.goals) {
            let own = &mut worths[self.doer(job)];
            own.is_optional &= goal.worth.is_optional;
            own.reward += goal.worth.reward;
        }
        // Without a project, every job is required, whether or not it has steps of its own.
        if self.analysis.is_project { worths } else { vec![Worth::default(); self.goals.len()] }
    }

    /// The set-ups that the recipes so far may need.
    pub(crate) fn changeovers(&self) -> Result<Changeovers, Unfit> {
        Changeovers::new(self.analysis, &self.recipes, &self.groups)
    }

    /// Lets the robots finish the jobs that they carry, so that all other jobs are planned for robots with free hands.
    pub fn unload(&mut self) {
        let analysis = self.analysis;
        let start = self.sandbox.log.len();
        for job in JobId::all(self.goals.len()) {
            if self.carriers[job].is_some() {
                self.suppose(job);
            }
        }
        if self.sandbox.log.len() > start {
            self.groups = analysis.groups(&self.sandbox.state);
            self.partition = Partition::default();
            self.capacities.clear();
        }
    }

    /// Whether the first recipes of these jobs reach all the lots, one after the other and also the other way round.
    pub(crate) fn reach_in_any_order(&mut self, jobs: &[JobId], lots: &[&Lot]) -> bool {
        // Loads that are carried count as delivered already.
        let forwards = Vec::from_iter(jobs.iter().copied().filter(|&job| self.carriers[job].is_none()));
        let backwards = Vec::from_iter(forwards.iter().rev().copied());
        [forwards, backwards].into_iter().all(|order| {
            let start = self.sandbox.log.len();
            for job in order {
                self.suppose(job);
            }
            let is_reached = lots.iter().all(|lot| lot.holds(self.analysis.model, &self.sandbox.state));
            self.sandbox.roll_back(start);
            is_reached
        })
    }

    /// Does a job's first recipe in the sandbox, as far as it works.
    fn suppose(&mut self, job: JobId) {
        let analysis = self.analysis;
        let is_fixed =
            |arg: &Name| self.goals[job].lot.objects.contains(arg) || analysis.places.contains(arg);
        for (robot, work) in self.recipes[job].iter().take(1).flat_map(|recipe| &recipe.chain.steps) {
            match work {
                Work::Act(act) => drop(self.sandbox.apply_like(act, *robot, is_fixed)),
                Work::Visit(_) => drop(super::chain::replay(analysis, &mut self.sandbox, *robot, work)),
            }
        }
    }

    /// The work steps of the last plan, each with the job that shares most objects with it.
    pub(crate) fn kept_chains(&self, kept: &[KeptStep]) -> BTreeMap<JobId, Chain> {
        let analysis = self.analysis;
        let mut jobs_of: BTreeMap<&Name, Vec<JobId>> = BTreeMap::new();
        for (job, goal) in JobId::each(self.goals) {
            for object in &goal.lot.objects {
                jobs_of.entry(object).or_default().push(job);
            }
        }
        let mut chains = BTreeMap::<JobId, Chain>::new();
        let mut broken = BTreeSet::new();
        let mut last_moves = BTreeMap::new();
        let waits = self.goals.iter().flat_map(|goal| &goal.waits);
        let waits = BTreeSet::from_iter(waits.map(|wait| (&wait.act.action, &wait.act.args[1..])));
        for (position, step) in kept.iter().enumerate() {
            let act: GroundAct = ground_act(&step.act);
            if analysis.map.roles.moves.contains(&act.action) {
                last_moves.insert(step.member, act);
                continue;
            } else if analysis.omitted.contains(&act.action)
                || analysis.is_on_the_way(&act)
                || waits.contains(&(&act.action, &act.args[1..]))
            {
                continue;
            }
            let mut scores: BTreeMap<JobId, f64> = BTreeMap::new();
            for (object, jobs) in act.args.iter().filter_map(|arg| jobs_of.get_key_value(arg)) {
                let weight =
                    if analysis.places.contains(*object) { PLACE_WEIGHT } else { 1.0 } / jobs.len() as f64;
                for &job in jobs {
                    *scores.entry(job).or_default() += weight;
                }
            }
            let likeliest = scores.into_iter().max_by(|a, b| a.1.total_cmp(&b.1)).map(|(job, _)| job);
            // The jobs of a project may be about the same object.
            let achieved = || {
                let action = analysis.world.instantiate(&act)?;
                action.literal_effects().find_map(|(_, literal)| self.wanting.get(literal)?.first().copied())
            };
            let Some(job) = analysis.is_project.then(achieved).flatten().or(likeliest) else { continue };
            match analysis.robot_of(step.member) {
                Some(robot) => {
                    let chain = chains.entry(job).or_default();
                    let here = || match last_moves.get(&step.member) {
                        Some(last) => analysis.target_of(last, robot),
                        None => analysis.map.starts[robot],
                    };
                    chain.push(analysis, &self.goals[job], robot, act, here);
                    chain.kept.resize(chain.steps.len(), position);
                }
                None => drop(broken.insert(job)),
            }
        }
        chains.retain(|job, _| !broken.contains(job));
        chains
    }

    /// The teams that a job is planned for if no robot can do it alone: the moving robots of each group with each of the
    /// nearest stationary ones, and at last all together.
    pub(crate) fn coalitions(&mut self, job: JobId) -> (Vec<Vec<RobotId>>, Vec<RobotId>) {
        let analysis = self.analysis;
        let goal = &self.goals[job];
        let map = &self.analysis.map;
        let near = self.index.robots_near(goal);
        let mut robots: Vec<RobotId> = goal.eligible.iter().copied().chain(self.carriers[job]).collect();
        robots.sort_by_key(|robot| (self.carriers[job] != Some(*robot), !near.contains(robot)));
        robots.dedup();
        let takes_partner = |robot: RobotId| {
            let mut others = analysis
                .model
                .skills(analysis.members[robot])
                .flat_map(|action| action.params.iter().skip(1));
            others.any(|param| fillers(analysis.world.interpreter, param).contains(analysis.name(robot)))
        };
        let mut wanted: BTreeMap<usize, usize> = BTreeMap::new();
        robots.retain(|&robot| {
            let left =
                wanted.entry(self.groups[robot]).or_insert_with(|| 1 + usize::from(takes_partner(robot)));
            let is_wanted = *left > 0 || self.carriers[job] == Some(robot);
            *left = left.saturating_sub(1);
            is_wanted
        });
        let is_station = |robot: &RobotId| {
            map.starts[*robot].is_some() && !map.is_mobile(*robot) && self.carriers[job] != Some(*robot)
        };
        let (mut stations, mut others): (Vec<RobotId>, Vec<RobotId>) =
            robots.into_iter().partition(is_station);
        others.truncate(COALITION);
        let guide = others.iter().find(|&&robot| map.is_mobile(robot));
        if let Some((&guide, &place)) = guide.zip(self.index.places_of(goal).first()) {
            let way_from = self.paths.to(map.graph_of[guide], place);
            stations.sort_by_key(|&station| {
                map.starts[station].and_then(&way_from).map_or(u32::MAX, |way| way.time)
            });
        }
        let each =
            stations.iter().take(STATIONS).map(|&station| [&others[..], &[station]].concat()).collect();
        (each, others.into_iter().chain(stations.into_iter().take(COALITION)).collect())
    }

    /// The call in which a robot plans a subjob of a recipe, from the state in which the subjob starts.
    pub fn confirmation(
        &mut self,
        job: JobId,
        recipe: usize,
        subjob: usize,
        robot: RobotId,
    ) -> Option<Confirmation> {
        let analysis = self.analysis;
        let goal = &self.goals[job];
        let Recipe { chain, subjobs, .. } = &self.recipes[job][recipe];
        let subjob = &subjobs[subjob];
        let first =
            &subjob.modes.iter().find(|mode| mode.robots.binary_search(&robot).is_ok())?.operations[0];
        if self.carriers[job].is_some() || subjob.is_joint || subjob.outcome.is_empty() {
            return None;
        }
        let start = self.sandbox.log.len();
        self.sandbox.suppose(&goal.given);
        for (robot, work) in &chain.steps[..subjob.steps[0]] {
            super::chain::replay(analysis, &mut self.sandbox, *robot, work);
        }
        let outcome =
            GroundCondition::And(subjob.outcome.iter().cloned().map(GroundCondition::Literal).collect());
        let mut lot = Lot::new(analysis.model, goal.lot.subgoal, outcome);
        lot.objects.extend(goal.things.iter().cloned());
        let at = analysis.map.starts[robot].or(first.demands.place);
        let part = Goal { lot, ..goal.clone() };
        let excerpt = self.index.excerpt(&self.sandbox, &mut self.paths, &part, &[(robot, at)], false);
        self.sandbox.roll_back(start);
        Some(Confirmation { robot, excerpt })
    }

    /// The call in which a robot plans its way to a place.
    pub(crate) fn journey(&mut self, robot: RobotId, place: Place) -> Confirmation {
        let analysis = self.analysis;
        let atom = lamma_structure::personal(&analysis.map.places[place], analysis.name(robot));
        let lot = Lot::new(analysis.model, 0, GroundCondition::Literal(Literal { atom, holds: true }));
        let goal = Goal::new(lot, BTreeSet::new(), [].into(), None);
        let placed = [(robot, analysis.map.starts[robot])];
        Confirmation {
            robot,
            excerpt: self.index.excerpt(&self.sandbox, &mut self.paths, &goal, &placed, false),
        }
    }
}
