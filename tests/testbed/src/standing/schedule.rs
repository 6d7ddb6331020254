//! Runs a *schedule*: one seed's simulated run of a standing team, as an event loop over its processes, the network,
//! the executors and the operator, in virtual time. The real state machines run under drawn faults, and each
//! `Invariant` is checked.
//!
//! Some seeds add a part: `Handling` is a pause with changes by hand, a `Routine` is a series, a stay and a hold, and a
//! `Shift` judges the progress on a random site. An `Annex` then edits that site, and a `Breakdown` is a lasting fault
//! on it.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::atomic::AtomicBool;

use lamma_machine::machine::work::{Done, Work};
use lamma_pddl::{Name, Source, Timing, parse_timed_domain};
use lamma_planner::WorldState;
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::understand::MissionSpec;
use lamma_planning::plan::allocation::AllocationRule;
use lamma_planning::team::Member;
use lamma_protocol::liveness::Liveness;
use lamma_protocol::status::Session;
use lamma_protocol::{
    AgentId, Awaits, Envelope, Frame, Input, JobId, Machine, Message, Node, Output, Revision, Tick, Topic,
};
use lamma_robot::executor::wire::{Assignment, FromExecutor, Hello, LinkEvent, ToExecutor};
use lamma_robot::executor::{LinkedDone, LinkedRobot};
use lamma_simulator::{Arbiter, Site, WorldOptions, apply_edits};
use lamma_standing::{Notice, Request, RuleText, Standing, StandingDone, StandingJob, State, Ticket};

use super::breakdown::Breakdown;
use super::changes::ITEMS;
use super::executors::{Executors, Outcome};
use super::handling::Handling;
use super::invariants::{Invariant, SeededBug, Totals, Violation};
use super::model::{Model, Reply};
use super::operator::Operator;
use super::routine::{self, Routine};
use super::rules::Rules;
use super::shift::Shift;
use super::tight::Variety;
use super::truth::Truth;
use crate::faults::{Back, FaultPlan};
use crate::jobs::PlanCache;
use crate::network::{Content, arrivals};
use crate::rng::Rng;
use crate::scenario::Scenario;
use crate::sites::{Annex, Fault};
use crate::stimulus::{Stimulus, feed};

const DURATIVE: &str = include_str!("../../domains/mini-durative.pddl");
const DURATIVE_DRIVE: &str = include_str!("../../domains/traffic-durative.pddl");
/// One in so many groups of four seeds is on the grid, whose plans take longer to make.
const GRID_SHARE: u64 = 4;
/// One in so many seeds draws a site, which takes as long as dozens of the others.
const SITE_SHARE: u64 = 16;
/// On one in so many sites, robots have to turn.
const TURNING_SHARE: u64 = 5;
/// One in so many seeds off the grid has instructions, and a slow model that may fail.
const MODEL_SHARE: u64 = 7;
/// One in so many groups of 16 seeds has a method that plans in rounds, unless it is on the grid or a site.
const ROUNDS_SHARE: u64 = 2;
/// One in so many seeds draws a series, a stay and a hold.
const ROUTINE_SHARE: u64 = 16;
/// One in so many seeds draws a lasting fault in a world that is no delivery site.
const LASTING_SHARE: u64 = 32;
/// How often the operator looks at the team, in microseconds.
const VISIT_US: u64 = 150_000;
/// The robots of the true world, of which the team starts with two or three.
const ROBOTS: u16 = 4;
/// In microseconds: when a robot returns that is said to be gone for good, and the bounds of an executor's absence.
const NEVER_US: u64 = 2_000_000;
const LAST_ABSENCE_US: u64 = 900_000;
const LONGEST_ABSENCE_US: u64 = 2_000_000;
/// On a drawn site: about how many microseconds a unit of planned time takes.
const UNIT_US: f64 = 15_000.0;
/// When every mission must be done.
const DEADLINE: Tick = Tick(120_000_000);
/// When every mission must be done on a drawn site. It is later, since progress is judged by steps there, and a single
/// step may take 30 s.
const DEADLINE_ON_SITE: Tick = Tick(600_000_000);
/// After a lasting fault, a team counts as never coming to rest once it has taken about this many times the fewest
/// steps that the site's orders need.
const RESTLESS: usize = 30;
/// The time limit of a team's searches in the first run on a site.
const SHORT_LIMIT_MS: u64 = 250;
/// The share of the sites whose files are edited before the lasting fault.
const EDITED_SHARE: f64 = 0.3;

/// Runs schedules, and remembers plans between them.
pub struct Schedules {
    worlds: [(Scenario, PlanCache); 2],
    /// The world with all the robots and items that the operator may add.
    whole: Scenario,
    /// Without and with durative actions.
    timings: [Timing; 2],
    /// The world with exclusive cells. `grid_timings` is for it what `timings` is for `worlds`.
    grid: (Scenario, PlanCache),
    grid_timings: [Timing; 2],
    /// What the schedules have exercised so far.
    pub totals: Totals,
    /// Print every record entry.
    pub verbose: bool,
}

impl Default for Schedules {
    fn default() -> Self {
        let worlds = [2, 3].map(|robots| (Scenario::carriers(robots, &ITEMS[..2]), PlanCache::new()));
        let [timings, grid_timings] = [DURATIVE, DURATIVE_DRIVE].map(|text| {
            let domain =
                parse_timed_domain(&Source::new("the durative domain", text)).expect("the domain parses");
            [Timing::default(), Timing::new(domain.value.durative, Vec::new())]
        });
        let grid = (Scenario::grid(), PlanCache::new());
        let whole = Scenario::carriers(ROBOTS.into(), &ITEMS);
        Schedules { worlds, whole, timings, grid, grid_timings, totals: Totals::default(), verbose: false }
    }
}

impl Schedules {
    /// Runs the schedule of a seed.
    pub fn run(&mut self, seed: u64, bug: Option<SeededBug>) -> Result<(), Violation> {
        if seed % SITE_SHARE == SITE_SHARE / 2 && bug.is_none_or(SeededBug::is_stall) {
            return self.run_site_with(seed / SITE_SHARE, bug);
        }
        if seed % ROUTINE_SHARE == ROUTINE_SHARE / 8 && bug.is_none() {
            return self.run_routine(seed / ROUTINE_SHARE);
        }
        if seed % LASTING_SHARE == LASTING_SHARE - 2 && bug.is_none() {
            return self.run_lasting_fault(seed / LASTING_SHARE);
        }
        let is_grid = seed / 4 % GRID_SHARE == GRID_SHARE - 1;
        let (scenario, plans) = if is_grid { &mut self.grid } else { &mut self.worlds[(seed % 2) as usize] };
        let scenario = &*scenario;
        let timings = if is_grid { &self.grid_timings } else { &self.timings };
        let mut rng = Rng::new(seed);
        let is_declared = |name: &str| scenario.team.objects.iter().any(|object| object.name == name);
        let mut habits = Rng::new(!seed);
        let setting = Setting {
            scenario,
            whole: if is_grid { scenario } else { &self.whole },
            timing: &timings[(seed / 2 % 2) as usize],
            robots: ROBOTS,
            rules: if is_grid { Rules::default() } else { Rules::draw(&mut habits) },
            handling: Handling::draw(&mut habits, is_grid),
            faults: FaultPlan::draw(&mut rng, ROBOTS.into()),
            operator: if is_grid {
                Operator::draw_deliveries(&mut rng)
            } else {
                Operator::draw(&mut rng, is_declared)
            },
            shift: None,
        };
        let mut run = Run::new(setting, plans, &mut self.totals, rng, &mut habits);
        if seed % MODEL_SHARE == MODEL_SHARE - 1 && !is_grid {
            run.model = Some(Model::draw(Rng::new(seed.rotate_left(32)), &mut run.operator));
        }
        if seed / 16 % ROUNDS_SHARE == ROUNDS_SHARE - 1 && !is_grid {
            run.rule = AllocationRule::AsAdvised;
        }
        Run { bug, verbose: self.verbose, ..run }.run(habits)
    }

    /// Runs the dead charger, broken machine or hung appliance that has this number.
    pub fn run_lasting_fault(&mut self, number: u64) -> Result<(), Violation> {
        super::lasting::run(number, &mut self.totals, self.verbose)
    }

    /// Runs the shift on the site with tight batteries that has this number, with a drawn way of charging.
    pub fn run_charging_site(&mut self, number: u64) -> Result<(), Violation> {
        super::tight::run(number, Variety::Full, &mut self.totals, self.verbose)
    }

    /// Runs the same shift with one step that fills the battery, and without standby drain.
    pub fn run_tight_site(&mut self, number: u64) -> Result<(), Violation> {
        super::tight::run(number, Variety::Crowded, &mut self.totals, self.verbose)
    }

    /// Runs the same shift with PDDL goals, and without further robots on the chargers.
    pub fn run_plain_tight_site(&mut self, number: u64) -> Result<(), Violation> {
        super::tight::run(number, Variety::Plain, &mut self.totals, self.verbose)
    }

    /// Runs the schedule with a series, a stay and a hold that has this number.
    pub fn run_routine(&mut self, number: u64) -> Result<(), Violation> {
        let mut rng = Rng::new(number);
        let world = routine::draw_world(&mut rng).map_err(|why| (Invariant::Finishes, why))?;
        let scenario = Scenario::of_world(&world);
        let routine = Some(Routine::draw(&mut rng));
        let setting = Setting {
            scenario: &scenario,
            whole: &scenario,
            timing: &world.timing,
            robots: routine::ROBOTS,
            rules: Rules::default(),
            handling: Handling::none(),
            faults: FaultPlan::draw(&mut rng, routine::ROBOTS.into()),
            operator: Operator::default(),
            shift: None,
        };
        self.totals.routines += 1;
        let (mut plans, mut habits) = (PlanCache::new(), Rng::new(!number));
        let run = Run::new(setting, &mut plans, &mut self.totals, rng, &mut habits);
        Run { verbose: self.verbose, routine, ..run }.run(habits)
    }

    /// Runs the schedule of the drawn site with this number.
    ///
    /// Behind a broken door, many searches are in vain and use up the team's time limit, while no virtual time passes. So the
    /// team has a short limit at first, and the usual one only if it has then made too little progress.
    pub fn run_site(&mut self, number: u64) -> Result<(), Violation> {
        self.run_site_with(number, None)
    }

    fn run_site_with(&mut self, number: u64, bug: Option<SeededBug>) -> Result<(), Violation> {
        let before = self.totals;
        match self.serve_site(number, bug, Some(SHORT_LIMIT_MS)) {
            Err((Invariant::Finishes, _)) => {
                self.totals = before;
                self.serve_site(number, bug, None)
            }
            verdict => verdict,
        }
    }

    fn serve_site(
        &mut self,
        number: u64,
        bug: Option<SeededBug>,
        time_limit_ms: Option<u64>,
    ) -> Result<(), Violation> {
        let mut rng = Rng::new(number);
        let mut site = crate::sites::Site::draw(&mut rng);
        if number % TURNING_SHARE == TURNING_SHARE - 2 {
            site.draw_headings(&mut Rng::new(number.rotate_left(16)));
        }
        for (name, text) in site.files().iter().filter(|_| self.verbose) {
            println!(";;; {name}\n{text}");
        }
        let no_world = |why: String| (Invariant::Finishes, format!("the site is no world: {why}"));
        let world = site.world().map_err(no_world)?;
        let scenario = Scenario::of_world(&world);
        let robots = scenario.team.members.len();
        let faults = FaultPlan::draw(&mut rng, robots.min(ROBOTS.into()));
        // By then a robot that was not available is back too, and the team has heard of all that.
        let calm = Tick(faults.over_us(NEVER_US).max(LAST_ABSENCE_US + LONGEST_ABSENCE_US) + 1_000_000);
        let goals = site.goals().into_iter().map(|(goal, _)| goal).collect();
        let setting = Setting {
            scenario: &scenario,
            whole: &scenario,
            timing: &world.timing,
            robots: robots as u16,
            rules: Rules::default(),
            handling: Handling::none(),
            faults,
            operator: Operator::draw_orders(&mut rng, goals, calm),
            shift: Some(Shift::new(&site, scenario.interpreter(), calm)),
        };
        self.totals.sites += 1;
        let (mut plans, mut habits) = (PlanCache::new(), Rng::new(!number));
        let least_steps: usize = site.goals().iter().map(|(_, steps)| steps).sum();
        let mut later = Rng::new(number.rotate_left(32));
        let fault = site.draw_fault(&mut later);
        let annex = later.chance(EDITED_SHARE).then(|| site.add_annex()).transpose().map_err(no_world)?;
        let breakdown = Some(Breakdown::new(&site, fault, RESTLESS * (least_steps + 10)));
        let run = Run::new(setting, &mut plans, &mut self.totals, rng, &mut habits);
        Run { bug, verbose: self.verbose, time_limit_ms, breakdown, annex: annex.as_ref(), ..run }.run(habits)
    }
}

/// What a schedule is about.
struct Setting<'a> {
    scenario: &'a Scenario,
    /// The scenario with all that the operator may add.
    whole: &'a Scenario,
    timing: &'a Timing,
    /// The most robots that the team can have.
    robots: u16,
    rules: Rules,
    handling: Handling,
    faults: FaultPlan,
    operator: Operator,
    shift: Option<Shift>,
}

/// The testbed's data about one process, which outlives the process's restarts.
#[derive(Default)]
struct Host {
    revision: Revision,
    journal: Vec<String>,
    timer: Option<Tick>,
    /// The last frame that has arrived for a robot, if it has not been shown it.
    unseen: Option<Rc<[u64]>>,
    /// It dies while it handles its next input.
    doomed: Option<Back>,
}

enum Event {
    /// For one incarnation of a process only.
    Input(Node, u32, Stimulus),
    Doom(Node, Back),
    Start(Node),
    StepEnds(AgentId, String),
    Available(AgentId, bool),
    PlanLong(JobId),
    Visit,
}

struct Run<'a> {
    scenario: &'a Scenario,
    timing: &'a Timing,
    plans: &'a mut PlanCache,
    totals: &'a mut Totals,
    verbose: bool,
    bug: Option<SeededBug>,
    rule: AllocationRule,
    /// In the place of the scenario's.
    time_limit_ms: Option<u64>,
    rng: Rng,
    faults: FaultPlan,
    operator: Operator,
    rules: Rules,
    handling: Handling,
    /// Set on a drawn site.
    shift: Option<Shift>,
    breakdown: Option<Breakdown<'a>>,
    annex: Option<&'a Annex>,
    model: Option<Model>,
    executors: Executors<'a>,
    has_ledger: bool,
    routine: Option<Routine>,
    /// How many open steps each robot's executor takes.
    ahead: Vec<u64>,
    /// The robots that their executors have taken off duty.
    unavailable: BTreeSet<AgentId>,
    now: Tick,
    agenda: BTreeMap<(Tick, u64), Event>,
    scheduled: u64,
    hosts: BTreeMap<Node, Host>,
    /// The robots that the supervisor keeps a process for.
    roster: BTreeMap<AgentId, Member>,
    arbiter: Option<Arbiter>,
    team: Option<Standing>,
    /// The plans that the team wants beside its others, until they are made or cancelled.
    long_plans: BTreeMap<JobId, StandingJob>,
    robots: BTreeMap<AgentId, LinkedRobot>,
    /// `None` while the supervisor has had nothing to say.
    reported_dead: Option<BTreeSet<AgentId>>,
}

impl<'a> Run<'a> {
    fn new(
        setting: Setting<'a>,
        plans: &'a mut PlanCache,
        totals: &'a mut Totals,
        mut rng: Rng,
        habits: &mut Rng,
    ) -> Self {
        let Setting { scenario, whole, timing, robots, rules, handling, faults, operator, shift } = setting;
        let truth =
            Truth { interpreter: whole.interpreter(), state: whole.start(), running: BTreeMap::new() };
        Run {
            scenario,
            timing,
            plans,
            totals,
            verbose: false,
            bug: None,
            rule: AllocationRule::Shortest,
            time_limit_ms: None,
            has_ledger: rng.chance(0.7),
            routine: None,
            rng,
            faults,
            operator,
            rules,
            handling,
            shift,
            breakdown: None,
            annex: None,
            model: None,
            executors: Executors {
                truth,
                starts: BTreeSet::new(),
                outcomes: BTreeMap::new(),
                queued: BTreeMap::new(),
            },
            ahead: (0..robots).map(|_| habits.range(1, 4)).collect(),
            unavailable: BTreeSet::new(),
            now: Tick(0),
            agenda: BTreeMap::new(),
            scheduled: 0,
            hosts: BTreeMap::new(),
            roster: (0..).map(AgentId).zip(scenario.team.members.iter().cloned()).collect(),
            arbiter: None,
            team: None,
            long_plans: BTreeMap::new(),
            robots: BTreeMap::new(),
            reported_dead: None,
        }
    }

    fn run(mut self, mut habits: Rng) -> Result<(), Violation> {
        let _clock = crate::jobs::virtual_clock();
        if habits.chance(0.25) {
            let agent = AgentId(habits.range(0, self.slots().into()) as u16);
            let from = habits.range(0, LAST_ABSENCE_US);
            self.after(from, Event::Available(agent, false));
            self.after(from + habits.range(1_000, LONGEST_ABSENCE_US), Event::Available(agent, true));
        }
        self.operator.watch(&self.executors.truth.state);
        let unfinished = self.until_served();
        self.totals.urgent_missions += self.operator.urgent();
        self.totals.missions += self.operator.accepted();
        let (items, robots) = self.operator.changes.counts();
        self.totals.item_changes += items;
        self.totals.robot_changes += robots;
        self.totals.rules += self.rules.confirmed;
        self.totals.ruled_steps += self.rules.steps;
        self.totals.observations += self.handling.observations;
        self.totals.steps += self.executors.starts.len();
        let unfinished = unfinished?;
        let Some(shift) = &self.shift else {
            return unfinished.map_or(Ok(()), |missions| Err((Invariant::Finishes, missions)));
        };
        let is_served = unfinished.is_none();
        self.totals.judged_missions += self.operator.accepted();
        self.totals.undecided_missions += shift.judge(self.executors.starts.len(), unfinished)?;
        if !is_served {
            return Ok(());
        }
        self.edit_world()?;
        self.break_down()
    }

    /// Ends every process, and starts it again in the edited world. A refused edit leaves the team as it was.
    fn edit_world(&mut self) -> Result<(), Violation> {
        let (Some(annex), Some(before)) = (self.annex, &self.arbiter) else { return Ok(()) };
        let scenario = annex.scenario(&self.executors.truth.state);
        let unkept = |why: String| (Invariant::MissionKept, why);
        let initial = self.new_arbiter(self.scenario).map_err(unkept)?;
        // An annex brings no new action, so the rules stay as they are.
        let Ok(edited) =
            apply_edits(before, initial.state(), self.new_arbiter(scenario).map_err(unkept)?, |_, _| Ok(()))
        else {
            return Ok(());
        };
        self.totals.edits += 1;
        self.scenario = scenario;
        self.executors.truth.interpreter = scenario.interpreter();
        annex.build(&mut self.executors.truth.state);
        self.host(Node::Simulator).journal = vec![edited.record];
        self.nodes().into_iter().try_for_each(|node| self.start(node)).map_err(unkept)
    }

    fn new_arbiter(&self, scenario: &Scenario) -> Result<Arbiter, String> {
        let real = (0..scenario.team.members.len() as u16).map(AgentId);
        let options = WorldOptions::default()
            .with_executors(real.filter(|_| self.bug != Some(SeededBug::DeadProcessLetsGo)));
        let site =
            Site { agent_types: vec![Name::new("robot")], robot_slots: self.slots(), executor_for_all: true };
        let options = options.with_timing(self.timing.clone()).with_site(site);
        Arbiter::with_options(scenario.world(None), options).map_err(|error| error.to_string())
    }

    /// Goes on with a lasting fault, until the team is at rest.
    fn break_down(&mut self) -> Result<(), Violation> {
        let Some(breakdown) = &mut self.breakdown else { return Ok(()) };
        let steps_before = self.executors.starts.len();
        breakdown.begin(self.now, steps_before, &mut self.executors.truth.state);
        if let Fault::OffDuty(robot) = breakdown.fault {
            let spreads = self.bug == Some(SeededBug::AbsenceSpreads);
            for absent in (0..self.slots()).filter(|other| *other == robot || spreads) {
                self.set_available(AgentId(absent), false);
            }
        }
        // A process that no input has reached since it was doomed would die of the next.
        self.hosts.values_mut().for_each(|host| host.doomed = None);
        self.totals.lasting_faults += 1;
        self.after(VISIT_US, Event::Visit);
        self.follow_agenda(self.now.after_us(DEADLINE_ON_SITE.0))?;
        let steps = self.executors.starts.len();
        self.totals.steps += steps - steps_before;
        let (Some(breakdown), Some(team)) = (&self.breakdown, &self.team) else {
            return Err((Invariant::Finishes, "the coordinator is not running".into()));
        };
        self.totals.judged_missions += breakdown.orders.len();
        let undone = breakdown.judge(team, &self.executors, steps)?;
        self.totals.obstructed_missions += undone.impossible;
        self.totals.undecided_missions += undone.undecided;
        Ok(())
    }

    /// The most robots that the team can have.
    fn slots(&self) -> u16 {
        self.ahead.len() as u16
    }

    /// Starts the team and runs it until all missions are done. If the deadline comes first, describes the unfinished
    /// ones.
    fn until_served(&mut self) -> Result<Option<String>, Violation> {
        self.nodes().into_iter().for_each(|node| self.after(0, Event::Start(node)));
        for kill in self.faults.kills.clone() {
            self.after(kill.at_us, Event::Doom(kill.node, kill.back));
        }
        self.after(0, Event::Visit);
        if self.follow_agenda(if self.shift.is_some() { DEADLINE_ON_SITE } else { DEADLINE })? {
            return Ok(None);
        }
        let missions = self.team.iter().flat_map(Standing::missions).filter(|m| m.state != State::Done);
        Ok(Some(format!("{:?}", Vec::from_iter(missions.map(|m| (&m.submission.id, m.state, &m.reason))))))
    }

    /// Handles the events in the order of their times. True if the operator is satisfied before the deadline.
    fn follow_agenda(&mut self, deadline: Tick) -> Result<bool, Violation> {
        while let Some(((now, _), event)) = self.agenda.pop_first().filter(|((at, _), _)| *at < deadline) {
            self.now = now;
            match event {
                Event::Input(node, incarnation, _) if incarnation != self.host(node).revision.incarnation => {
                }
                Event::Input(node, _, stimulus) => self.deliver(node, stimulus)?,
                Event::Doom(node, back) => self.host(node).doomed = Some(back),
                Event::Start(node) => self.start(node).map_err(|why| (Invariant::MissionKept, why))?,
                Event::StepEnds(agent, id) => self.end_step(agent, id)?,
                Event::Available(agent, ok) => self.set_available(agent, ok),
                Event::PlanLong(id) => {
                    if let Some(job) = self.long_plans.remove(&id) {
                        self.work_for_team(id, job);
                    }
                }
                Event::Visit if self.visit()? => return Ok(true),
                Event::Visit if self.is_hopeless() => break,
                Event::Visit => self.after(VISIT_US, Event::Visit),
            }
        }
        Ok(false)
    }

    /// The lasting fault, once it has begun.
    fn broken(&self) -> Option<&Breakdown<'a>> {
        self.breakdown.as_ref().filter(|it| it.has_begun())
    }

    fn is_hopeless(&self) -> bool {
        let steps = self.executors.starts.len();
        self.broken().is_none() && self.shift.as_ref().is_some_and(|shift| shift.is_hopeless(steps))
    }

    /// The lasting fault, if it strikes an attempt that runs.
    fn fault_of(&self, attempt: &str) -> Option<&Fault> {
        let step = self.executors.truth.running.get(attempt)?;
        self.broken().map(|it| &it.fault).filter(|fault| fault.strikes(&step.act))
    }

    fn nodes(&self) -> Vec<Node> {
        [Node::Coordinator, Node::Simulator]
            .into_iter()
            .chain(self.roster.keys().copied().map(Node::Robot))
            .collect()
    }

    fn host(&mut self, node: Node) -> &mut Host {
        self.hosts.entry(node).or_default()
    }

    fn after(&mut self, us: u64, event: Event) {
        self.scheduled += 1;
        self.agenda.insert((self.now.after_us(us), self.scheduled), event);
    }

    /// Inputs for a paused process wait, in their order.
    fn input(&mut self, us: u64, node: Node, stimulus: Stimulus) {
        let us = self.faults.paused_until_us(node, self.now.0 + us).map_or(us, |until| until - self.now.0);
        let incarnation = self.host(node).revision.incarnation;
        self.after(us, Event::Input(node, incarnation, stimulus));
    }

    fn start(&mut self, node: Node) -> Result<(), String> {
        let host = self.hosts.entry(node).or_default();
        host.revision = Revision { incarnation: host.revision.incarnation + 1, number: 0 };
        host.timer = Some(self.now);
        let host = &self.hosts[&node];
        let records = host.journal.iter().map(String::as_str);
        match node {
            Node::Robot(agent) => {
                let Some(member) = self.roster.get(&agent) else { return Ok(()) };
                let session =
                    if self.bug == Some(SeededBug::SessionReused) { 0 } else { host.revision.incarnation };
                self.robots.insert(
                    agent,
                    LinkedRobot::new(
                        Scenario::robot_of(agent.index(), member),
                        Some(Session(session.into())),
                    )
                    .asking_with_end(true),
                );
                self.reported_dead.iter_mut().for_each(|dead| dead.retain(|other| *other != agent));
                self.connect(agent);
            }
            Node::Simulator => {
                let new = self.new_arbiter(self.scenario)?.with_batched_frames();
                self.arbiter = Some(new.replay(records).map_err(|error| error.to_string())?);
            }
            Node::Coordinator | Node::Supervisor => {
                self.long_plans.clear();
                let core = self
                    .scenario
                    .new_coordinator(self.rule, self.time_limit_ms)
                    .with_timing(self.timing.clone());
                self.team = Some(Standing::resume(core, records, self.now).map_err(|e| e.to_string())?);
                if let Some(model) = &mut self.model {
                    self.team = self.team.take().map(|team| model.serve(team));
                }
            }
        }
        self.input(0, node, Stimulus::Timeout);
        Ok(())
    }

    /// Notes a process's death and schedules its restart. The caller drops the state machine.
    fn kill(&mut self, node: Node, back: Back) {
        if (node, self.bug) == (Node::Coordinator, Some(SeededBug::JournalNotSynced)) {
            self.host(node).journal.pop();
        }
        if let (Node::Robot(agent), Back::Never | Back::Unexpected(_)) = (node, back) {
            self.reported_dead.get_or_insert_default().insert(agent);
        }
        self.totals.restarts += 1;
        // Every robot returns in the end: it may hold what a mission needs.
        let away = if let Back::After(us) | Back::Unexpected(us) = back { us } else { NEVER_US };
        self.after(away, Event::Start(node));
    }

    fn deliver(&mut self, node: Node, stimulus: Stimulus) -> Result<(), Violation> {
        let now = self.now;
        if matches!(stimulus, Stimulus::Timeout) && self.host(node).timer.take_if(|at| *at <= now).is_none() {
            return Ok(());
        }
        match node {
            Node::Simulator => {
                let Some(mut arbiter) = self.arbiter.take() else { return Ok(()) };
                let open = BTreeSet::from_iter(arbiter.attempts().map(|attempt| attempt.id.clone()));
                feed(&mut arbiter, now, stimulus);
                let is_paused = |agent| {
                    self.handling.is_paused() || self.routine.as_ref().is_some_and(|it| it.keeps(agent))
                };
                if let Some(attempt) =
                    arbiter.attempts().find(|it| !open.contains(&it.id) && is_paused(it.agent))
                {
                    return Err((Invariant::PauseKept, format!("{} begins", attempt.act)));
                }
                self.arbiter = self.drain(node, &mut arbiter).map(|_| arbiter);
            }
            Node::Robot(agent) => self.deliver_to_robot(agent, stimulus)?,
            Node::Coordinator | Node::Supervisor => self.deliver_to_team(stimulus)?,
        }
        Ok(())
    }

    fn deliver_to_robot(&mut self, agent: AgentId, stimulus: Stimulus) -> Result<(), Violation> {
        let Some(mut robot) = self.robots.remove(&agent) else { return Ok(()) };
        match stimulus {
            Stimulus::Robot(job, done) => robot.handle(self.now, Input::Done(job, done)),
            Stimulus::Bus(Content::Frame(words)) => self.host(Node::Robot(agent)).unseen = Some(words),
            other => feed(&mut robot, self.now, other),
        }
        // As in a process that hosts many robots, it sees only the frames that it waits for.
        let is_awaited = |words: &mut Rc<[u64]>| match robot.awaits() {
            Awaits::AnyFrame => true,
            Awaits::Opening(gate) => Frame::new(words).is_ok_and(|frame| frame.open(gate)),
            Awaits::NoFrame => false,
        };
        if let Some(words) = self.host(Node::Robot(agent)).unseen.take_if(is_awaited) {
            feed(&mut robot, self.now, Stimulus::Bus(Content::Frame(words)));
        }
        let Some(jobs) = self.drain(Node::Robot(agent), &mut robot) else { return Ok(()) };
        // Robots with equally many skills have the same skills, so they can share cached plans.
        let kind = self.roster.get(&agent).map_or(0, |member| member.domain.actions.len());
        for (id, job) in jobs {
            let done = LinkedDone::Planned(self.plans.package(kind, &job));
            self.input(1_000, Node::Robot(agent), Stimulus::Robot(id, done));
        }
        while let Some(command) = robot.poll_command() {
            self.command(agent, command)?;
        }
        self.robots.insert(agent, robot);
        Ok(())
    }

    fn deliver_to_team(&mut self, stimulus: Stimulus) -> Result<(), Violation> {
        let Some(mut team) = self.team.take() else { return Ok(()) };
        match stimulus {
            Stimulus::Team(job, done) => team.handle(self.now, Input::Done(job, *done)),
            other => feed(&mut team, self.now, other),
        }
        let Some(jobs) = self.drain(Node::Coordinator, &mut team) else { return Ok(()) };
        for (id, job) in jobs {
            // While lost robots bar the way, such a search is long and in vain. Their return cancels it.
            if let Some(shift) = self.shift.as_ref().filter(|_| lamma_standing::is_long_plan(id)) {
                let wait_us = shift.calm.since_us(self.now);
                self.long_plans.insert(id, job);
                self.after(wait_us, Event::PlanLong(id));
            } else {
                self.work_for_team(id, job);
            }
        }
        while let Some(notice) = team.poll_notice() {
            if let Notice::Answer(ticket, answer) = &notice {
                self.rules.hear(*ticket, answer);
                self.handling.hear(*ticket, answer);
                self.shift.iter_mut().for_each(|shift| shift.hear(*ticket, answer));
                self.breakdown.iter_mut().for_each(|breakdown| breakdown.hear(*ticket, answer));
            }
            if let Some(routine) = &mut self.routine {
                routine.hear(&notice, &self.executors.truth, self.now)?;
            }
            self.operator.hear(notice)?;
        }
        self.team = Some(team);
        Ok(())
    }

    fn work_for_team(&mut self, id: JobId, job: StandingJob) {
        let is_calm = self.shift.as_ref().is_some_and(|shift| self.now >= shift.calm);
        if is_calm && self.bug == Some(SeededBug::ResultsLost) {
            return;
        }
        let reply = match &mut self.model {
            Some(model) => model.reply(id, job),
            None => Reply::Usual(Box::new(job), 0),
        };
        let (job, delay_us) = match reply {
            Reply::Usual(job, delay_us) => (*job, delay_us),
            Reply::After(us, done) => return self.input(us, Node::Coordinator, Stimulus::Team(id, done)),
            Reply::Withheld => return,
        };
        let (done, effort) = crate::jobs::with_effort(|| match job {
            StandingJob::Core(Work::ReadRule(rule)) => StandingDone::Core(Done::RuleRead(
                rule.meaning(&no_going_to_the_cupboard(), &BTreeSet::new()),
            )),
            StandingJob::Core(work) => {
                StandingDone::Core(crate::jobs::work(work, self.scenario.understanding()))
            }
            StandingJob::Check(check) => StandingDone::Checked(check.run(&AtomicBool::new(false))),
        });
        if self.verbose {
            println!("{} job {:x} takes an effort of {effort:?}", self.now.0, id.0);
        }
        if let Some(breakdown) = &mut self.breakdown {
            breakdown.note_effort(effort);
        }
        self.input(1_000 + delay_us, Node::Coordinator, Stimulus::Team(id, Box::new(done)));
    }

    /// Journals and publishes a machine's outputs, and gives its jobs. `None` if its process dies meanwhile, before or
    /// after writing the journal.
    fn drain<M: Machine>(&mut self, node: Node, machine: &mut M) -> Option<Vec<(JobId, M::Job)>> {
        let doomed = self.host(node).doomed.take();
        let journalled = doomed.is_none() || self.rng.chance(0.5);
        let mut jobs = Vec::new();
        while let Some(output) = machine.poll_output() {
            match output {
                Output::Persist(record) if journalled => self.host(node).journal.push(record),
                _ if doomed.is_some() => {}
                Output::Publish(topic, message) => self.publish(topic, message),
                Output::PublishFrame(words) => self.broadcast(Content::Frame(words.into())),
                Output::Spawn(id, job) => jobs.push((id, job)),
                Output::Cancel(id) => drop(self.long_plans.remove(&id)),
                Output::Record(entry) if self.verbose => {
                    println!("{} {node} {}", self.now.0, serde_json::json!(entry))
                }
                _ => {}
            }
        }
        if let Some(back) = doomed {
            self.kill(node, back);
            return None;
        }
        if let Some(at) =
            machine.poll_timeout().filter(|at| self.host(node).timer.is_none_or(|set| *at < set))
        {
            self.host(node).timer = Some(at);
            self.input(at.since_us(self.now).max(100), node, Stimulus::Timeout);
        }
        Some(jobs)
    }

    fn publish(&mut self, topic: Topic, message: Message) {
        let host = self.host(topic.publisher());
        host.revision = host.revision.next();
        let envelope = Rc::new(Envelope { revision: host.revision, message });
        self.broadcast(Content::Message(topic, envelope));
    }

    fn broadcast(&mut self, content: Content) {
        let topic = content.topic();
        for reader in self.nodes().into_iter().filter(|node| topic.read_by(*node)) {
            for at in arrivals(&self.faults, &mut self.rng, (topic.publisher(), reader), self.now) {
                self.input(at.since_us(self.now), reader, Stimulus::Bus(content.clone()));
            }
        }
    }

    fn link(&mut self, agent: AgentId, event: LinkEvent) {
        self.input(100, Node::Robot(agent), Stimulus::Robot(JobId(0), LinkedDone::Link(event)));
    }

    fn connect(&mut self, agent: AgentId) {
        let hello = Hello {
            recover: self.has_ledger,
            hold: self.routine.is_some(),
            ahead: Some(self.ahead[agent.index()]).filter(|ahead| *ahead > 1),
            ..Hello::default()
        };
        self.link(agent, LinkEvent::Connected);
        self.link(agent, LinkEvent::Message(FromExecutor::Hello(hello)));
        if self.unavailable.contains(&agent) {
            self.link(agent, LinkEvent::Message(FromExecutor::Available { ok: false, reason: None }));
        }
    }

    fn set_available(&mut self, agent: AgentId, ok: bool) {
        if ok {
            self.unavailable.remove(&agent);
        } else {
            self.unavailable.insert(agent);
            self.totals.absences += 1;
        }
        self.link(agent, LinkEvent::Message(FromExecutor::Available { ok, reason: None }));
    }

    fn command(&mut self, agent: AgentId, command: ToExecutor) -> Result<(), Violation> {
        match command {
            // The true world follows a crew's first robot, and the others stand by.
            ToExecutor::Start(step) | ToExecutor::Recover(step)
                if step.crew.first().is_some_and(|it| *it != step.robot) =>
            {
                self.link(
                    agent,
                    LinkEvent::Message(Outcome { ok: true, ..Outcome::default() }.message(step.id)),
                );
            }
            ToExecutor::Start(step) => {
                self.executors.receive(&step)?;
                self.totals.steps_ahead += usize::from(step.after.is_some());
                let is_barred = self.executors.outcomes.contains_key(&step.id);
                match step.after.clone().filter(|before| self.executors.is_open(before)) {
                    _ if is_barred || self.unavailable.contains(&agent) => self.answer(agent, step.id),
                    Some(before) => drop(self.executors.queued.insert(before, step)),
                    None => self.take_turn(agent, step)?,
                }
            }
            ToExecutor::Recover(step) => {
                self.totals.recoveries += 1;
                self.answer(agent, step.id);
            }
            ToExecutor::Hold => {
                self.routine.iter_mut().for_each(|routine| routine.holding.extend([agent]));
                self.link(agent, LinkEvent::Message(FromExecutor::Held { ok: true, reason: None }));
            }
            ToExecutor::Proceed => self.proceed(agent)?,
            _ => {}
        }
        Ok(())
    }

    /// A held executor goes on with its step.
    fn proceed(&mut self, agent: AgentId) -> Result<(), Violation> {
        let Some(routine) = &mut self.routine else { return Ok(()) };
        // A restarted robot sends `proceed` to be sure, which lets nobody go if no `hold` has come before it.
        if routine.holding.remove(&agent) && routine.keeps(agent) {
            return Err((Invariant::PauseKept, format!("the robot {} is let go during its hold", agent.0)));
        }
        for (agent, id) in std::mem::take(&mut routine.frozen) {
            self.after(1_000, Event::StepEnds(agent, id));
        }
        Ok(())
    }

    /// Says what has become of an attempt. One that is not known has failed.
    fn answer(&mut self, agent: AgentId, id: String) {
        let running = FromExecutor::Progress { id: id.clone(), text: None, fraction: None };
        let message = self.executors.look_up(&id).map_or(running, |outcome| outcome.message(id));
        self.link(agent, LinkEvent::Message(message));
    }

    /// Begins a step once the robot has no open step before it, or gives it up if the step before has failed.
    fn take_turn(&mut self, agent: AgentId, step: Assignment) -> Result<(), Violation> {
        let is_void = step.after.as_ref().is_some_and(|before| !self.executors.has_succeeded(before));
        if is_void && self.bug != Some(SeededBug::GoesOnAfterFailure) {
            self.totals.void_steps += 1;
            self.answer(agent, step.id.clone());
            return self.executors.queued.remove(&step.id).map_or(Ok(()), |next| self.take_turn(agent, next));
        }
        self.executors.begin(&step)?;
        // Some steps outlast the stall timeout.
        let longest = if self.rng.chance(0.005) { 8_000_000 } else { 150_000 };
        let duration = match self.shift {
            Some(_) => (step.duration * UNIT_US * (0.7 + self.rng.fraction(0.6))) as u64,
            None => self.rng.range(1_000, longest),
        };
        match self.fault_of(&step.id) {
            Some(Fault::Hangs(_)) => return Ok(()),
            Some(_) => {}
            None => self.breakdown.iter_mut().for_each(|it| it.note_step(self.now.after_us(duration))),
        }
        self.after(duration, Event::StepEnds(agent, step.id.clone()));
        if self.bug == Some(SeededBug::ReleasedAtStart) {
            self.link(agent, LinkEvent::Message(Outcome { ok: true, ..Outcome::default() }.message(step.id)));
        }
        Ok(())
    }

    /// While faults last, a step may fail, and its executor may crash before it reports.
    fn end_step(&mut self, agent: AgentId, id: String) -> Result<(), Violation> {
        if let Some(routine) = self.routine.as_mut().filter(|routine| routine.holding.contains(&agent)) {
            routine.frozen.push((agent, id));
            return Ok(());
        }
        // A site has ten times as many steps while the faults last, so each step fails a tenth as often.
        let share = if self.shift.is_some() { 0.1 } else { 1.0 };
        let [fails, crashes, forgets] =
            [0.15 * share, 0.1 * share, 0.5].map(|p| self.now.0 < self.faults.quiet_us && self.rng.chance(p));
        let fails = fails || self.fault_of(&id).is_some();
        let before = self.executors.truth.state.clone();
        if let (Some(routine), Some(step), false) =
            (&mut self.routine, self.executors.truth.running.get(&id), fails)
        {
            routine.note_success(step.act.clone(), self.now);
        }
        let mut outcome = self.executors.finish(&id, !fails, crashes && forgets)?;
        if !fails {
            self.judge_by_rules(&before)?;
        }
        self.operator.watch(&self.executors.truth.state);
        outcome.observations.retain(|_| self.bug != Some(SeededBug::ObservationsDropped));
        if crashes {
            self.link(agent, LinkEvent::Closed("the executor crashed".into()));
            self.connect(agent);
        } else {
            self.link(agent, LinkEvent::Message(outcome.message(id.clone())));
        }
        // A vehicle finishes what it was granted, also if its executor has crashed.
        self.executors.queued.remove(&id).map_or(Ok(()), |next| self.take_turn(agent, next))
    }

    fn judge_by_rules(&mut self, before: &WorldState) -> Result<(), Violation> {
        let truth = &self.executors.truth;
        if let Some(shift) = &self.shift {
            return shift.keeps_rule(truth.interpreter, &truth.state);
        }
        // With durations, a robot has left its place as soon as it sets off.
        let has_left = |robot: &str| {
            let mut going = truth.running.values().filter(|step| step.act.action == "Go");
            !self.timing.is_empty() && going.any(|step| step.act.args[0] == robot)
        };
        let counts = |robot: &str| !has_left(robot) && !self.operator.changes.is_unsettled(robot, self.now);
        self.rules.judge(before, &truth.state, counts)
    }

    /// Starts and ends the processes of robots that were added and removed.
    fn follow_roster(&mut self) {
        let Some(standing) = &self.team else { return };
        let Some(team) = standing.team() else { return };
        let present = standing.robots().into_iter().map(|agent| (agent, team.members[agent.index()].clone()));
        let before = std::mem::replace(&mut self.roster, present.collect());
        for agent in (0..self.slots()).map(AgentId) {
            let [old, new] = [&before, &self.roster]
                .map(|roster| roster.get(&agent).map(|it| (&it.name, &it.domain.actions)));
            if old != new {
                self.robots.remove(&agent);
                self.after(20_000, Event::Start(Node::Robot(agent)));
            }
        }
    }

    /// The operator submits what is due and resolves the doubts that no ledger can. True when all is done.
    fn visit(&mut self) -> Result<bool, Violation> {
        self.follow_roster();
        if let (Some(model), Some(team)) = (&mut self.model, &self.team) {
            for (id, done) in model.release(&self.operator, team) {
                self.input(0, Node::Coordinator, Stimulus::Team(id, Box::new(done)));
            }
        }
        if let Some(dead) = &self.reported_dead {
            let mut liveness = Liveness::default();
            liveness.dead.extend(dead);
            self.publish(Topic::Command, Message::Liveness(liveness));
        }
        let (Some(arbiter), Some(team)) = (&self.arbiter, &self.team) else { return Ok(false) };
        let settled = arbiter.attempts().next().is_none() && self.executors.truth.running.is_empty();
        if settled && !self.handling.is_reporting() && !self.broken().is_some_and(Breakdown::is_reporting) {
            let is_exempt = |name: &str| {
                self.operator.changes.is_unsettled(name, self.now)
                    || self.routine.is_some() && routine::is_meter(name)
            };
            self.executors.truth.compare(arbiter.state(), is_exempt)?;
            self.handling.act(&mut self.executors.truth.state);
            self.operator.watch(&self.executors.truth.state);
        }
        let served = self.operator.is_served(team)? && self.rules.are_done() && self.handling.is_done();
        let served = served && self.routine.as_ref().is_none_or(|routine| routine.is_over(team));
        let mut requests = match self.shift.as_ref().and_then(Shift::request) {
            Some(rule) => vec![rule],
            None => self.operator.requests(self.now, &self.executors.truth.state),
        };
        if let Some(shift) = self.shift.as_mut().filter(|_| self.operator.has_submitted_all()) {
            shift.begin_counting(team, self.executors.starts.len());
        }
        requests.extend(self.rules.requests(self.now));
        requests.extend(self.routine.iter_mut().flat_map(|routine| routine.requests(self.now)));
        requests.extend(self.broken().into_iter().flat_map(|breakdown| breakdown.requests(team)));
        if let Some(breakdown) = &mut self.breakdown {
            breakdown.judge_pause(team, &self.executors, self.now, self.executors.starts.len());
        }
        let is_over = match self.broken() {
            Some(breakdown) => breakdown.is_over(team, self.now, self.executors.starts.len()),
            None => served && settled,
        };
        let incarnation = self.hosts.get(&Node::Coordinator).map_or(0, |host| host.revision.incarnation);
        requests.extend(self.handling.request(self.now, incarnation));
        for attempt in arbiter.attempts().filter(|attempt| attempt.doubt.is_some()) {
            let outcome =
                self.executors.look_up(&attempt.id).filter(|outcome| outcome.forgotten || !self.has_ledger);
            let Some(Outcome { ok, observations, .. }) = outcome else { continue };
            let done = ok && self.bug != Some(SeededBug::DoubtMeansFailure);
            self.totals.resolutions += 1;
            requests.push((Ticket(0), Request::Resolve { attempt: attempt.id.clone(), done, observations }));
        }
        for (ticket, request) in requests {
            let request = match (self.bug, request) {
                (Some(SeededBug::PauseIgnored), Request::Pause) => Request::Resume,
                (Some(SeededBug::RuleDropped), Request::AddRule { id, .. }) => {
                    Request::AddRule { id, text: RuleText::Constraint("(always (open table))".into()) }
                }
                (_, request) => request,
            };
            self.input(
                0,
                Node::Coordinator,
                Stimulus::Team(JobId(0), Box::new(StandingDone::Request(ticket, request))),
            );
        }
        Ok(is_over)
    }
}

/// What a language model makes of the one rule in English.
fn no_going_to_the_cupboard() -> MissionSpec {
    let bans = vec![Ban::matching("Go", &[None, Some("cupboard")])];
    MissionSpec { subgoals: Vec::new(), bans, ..MissionSpec::of_goal(&lamma_pddl::ast::Condition::TRUE) }
}
