//! The *projection*: the committed steps of one epoch, and the state that they lead to.
//!
//! New steps are applied in a `Trial`, judged by the interpreter and the rules' monitors, and then committed or taken back. A
//! committed step gets gates (precedence constraints) on the earlier steps that it clashes with, by their *footprints*: the facts
//! and numbers that a step reads and writes. A *time bound* is a constraint's running deadline. A *whole plan* is a planner's
//! plan for one mission, travel included.

use std::collections::{BTreeMap, BTreeSet};

use lamma_bidding::schema::fluents;
use lamma_dispatch::Progress;
use lamma_pddl::ast::GroundAtom;
use lamma_pddl::durative::Moment;
use lamma_pddl::{Name, Timing};
use lamma_planner::interpreter::{Change, Outcome};
use lamma_planner::timed::{Footprint, Target, TimedInterpreter};
use lamma_planner::{
    GroundAct, GroundAction, Interpreter, Literal, Monitors, Snapshot, UndoLog, WorldState, clash,
};
use lamma_planning::mission::bans::Ban;
use lamma_planning::plan::team_plan::ground_act;
use lamma_planning::team::Team;
use lamma_planning::team::equipment::Channels;
use lamma_protocol::message::{Act, Gate, Step};
use lamma_protocol::timing::Time;
use lamma_protocol::{AgentId, StepIndex};
use lamma_structure::{Clock, Statics, World};

use super::independence::are_independent;
use super::order::{Order, latest};
use super::pending::{Committed, Kind, PendingSteps};
use super::rules::{Obligations, Restraints, Rules};
use super::time_bounds::{Room, TimeBounds};

/// From so many combinations of steps in doubt on, a further step no longer doubles them. Each combination costs a copy
/// of the state, and one that is left out could hide a breach of a rule.
const MOST_COMBINATIONS: usize = 16;

/// What the actions of a team mean, among its present objects.
#[derive(Clone, Copy)]
pub struct Semantics<'a> {
    pub team: &'a Team,
    pub timing: &'a Timing,
    pub interpreter: &'a Interpreter,
    pub timed: &'a TimedInterpreter,
    /// The time that timed literals and constraints speak of.
    pub now: f64,
}

impl<'a> Semantics<'a> {
    /// Whether time is the number of steps that all robots have taken, as in a world without durations.
    pub(crate) fn counts_steps(self) -> bool {
        self.timing.is_empty()
    }

    pub(crate) fn after_steps(self, steps: usize) -> Semantics<'a> {
        if self.counts_steps() { Semantics { now: self.now + steps as f64, ..self } } else { self }
    }

    /// Every projected state counts as the present one. That is safe, since only a whole plan may start a time bound, and it
    /// keeps count of the time itself.
    pub fn snapshot(self, state: &'a WorldState) -> Snapshot<'a> {
        Snapshot { interpreter: self.interpreter, state, time: self.now }
    }

    /// Applies the effects of a step's start and end, whatever its conditions say.
    pub(crate) fn force(self, state: &mut WorldState, act: &GroundAct, duration: f64) -> Vec<Change> {
        let Ok(action) = self.timed.action(act) else { return Vec::new() };
        let moments = [Moment::Start, Moment::End].into_iter();
        moments.filter_map(|at| self.timed.force(state, &action, at, duration).ok()).collect()
    }
}

/// The open steps of a robot that hangs, whose effects the projection has. For each, the last first: the literals that hold
/// until it has ended.
#[derive(Debug)]
pub struct Unended(pub Vec<Vec<Literal>>);

/// Steps that are applied to the projection, and are then either committed or taken back.
#[derive(Default)]
pub(super) struct Trial {
    pub steps: Vec<(GroundAct, Footprint, f64)>,
    /// What its last step has changed.
    pub last_change: Change,
    undo: UndoLog,
    /// The monitors as they were before the trial; `None` until a step changes what they read.
    monitors: Option<Monitors>,
    /// What the missions forbid that the next step is for.
    pub bans: Vec<Ban>,
    /// A step has been refused for a rule.
    pub has_breach: bool,
    /// It must not be committed before a step of an earlier epoch has ended.
    pub is_early: bool,
    /// Its steps are a plan to the end, so one may ask for something that a later one does.
    is_whole_plan: bool,
    /// If a time bound that counts steps runs during them: how many other steps it has room for.
    spare_steps: Option<usize>,
}

impl Trial {
    pub(crate) fn of_whole_plan() -> Trial {
        Trial { is_whole_plan: true, ..Trial::default() }
    }

    pub(crate) fn note_spare_steps(&mut self, spare: usize) {
        self.spare_steps = Some(self.spare_steps.map_or(spare, |known| known.min(spare)));
    }

    /// The facts that it has changed.
    pub(crate) fn changed(&self) -> impl Iterator<Item = &GroundAtom> {
        self.undo.facts()
    }
}

#[derive(Debug, Default)]
pub(super) struct Projection {
    pub state: WorldState,
    pub rules: Rules,
    /// The logical time at which the epoch began.
    pub began: f64,
    /// How many steps keep to the clock, and when the last of them ends.
    clocked: u32,
    pub clocked_until: f64,
    /// The ends of the steps that were running when the epoch began.
    pub carried_ends: Vec<f64>,
    /// The robots whose step of an earlier epoch is a refill. The state counts it as done. If it fails, a step of this epoch
    /// would begin all the same, and use charge that is not there.
    pub refilling: BTreeSet<Name>,
    pub time_bounds: TimeBounds,
    /// What steps use that hang or are in doubt. A step that clashed with it would only wait at the arbiter.
    pub reserved: Footprint,
    /// The steps that are in doubt. The state does not have their effects.
    pub in_doubt: Vec<GroundAct>,
    pub unended: Vec<Unended>,
    /// The predicates and functions that actions change.
    changing: BTreeSet<Name>,
    /// For each fact that timed literals will change: when the first does. Until then it counts as fixed.
    expiries: BTreeMap<GroundAtom, f64>,
    /// The team's members by name, and those that are channels. The team itself has to go through all.
    members: BTreeMap<Name, usize>,
    pub channels: Vec<usize>,
    order: Order,
    /// By member: when each step ends, and how many have.
    ends: Vec<Vec<f64>>,
    done: Vec<usize>,
    /// By member: the last step of another robot that it takes part in, until its own next step.
    joined: BTreeMap<AgentId, Gate>,
    pub pending: PendingSteps,
}

impl Projection {
    /// Only a state, to compare another one with.
    pub fn at(state: WorldState) -> Projection {
        Projection { state, ..Projection::default() }
    }

    /// The projection at the start of an epoch, without any step.
    pub fn new(semantics: Semantics<'_>, state: WorldState, restraints: Restraints) -> Projection {
        let domain = &semantics.team.domain;
        let mut changing = fluents(&domain.actions);
        changing.extend(domain.axioms.iter().map(|axiom| axiom.head.name.clone()));
        let mut expiries: BTreeMap<GroundAtom, f64> = BTreeMap::new();
        for literal in semantics.timing.literals.iter().filter(|literal| literal.time > semantics.now) {
            let first = expiries.entry(literal.atom.clone()).or_insert(literal.time);
            *first = first.min(literal.time);
            changing.insert(literal.atom.predicate.clone());
        }
        let members = semantics.team.members.len();
        let ends = vec![Vec::new(); members];
        let rules = Rules::new(restraints, domain, &changing);
        let (began, done) = (semantics.now, vec![0; members]);
        let members = semantics.team.members.iter().map(|member| member.name.clone()).zip(0..).collect();
        let channels = semantics.team.channels().collect();
        Projection {
            state,
            rules,
            began,
            changing,
            expiries,
            members,
            channels,
            ends,
            done,
            ..Projection::default()
        }
    }

    pub(crate) fn member(&self, name: &Name) -> Option<usize> {
        self.members.get(name).copied()
    }

    /// When the next timed literal happens.
    pub(crate) fn next_literal(&self) -> Option<f64> {
        self.expiries.values().copied().reduce(f64::min)
    }

    /// When a timed literal first changes something that a step uses.
    pub(crate) fn expiry(&self, footprint: &Footprint) -> Option<f64> {
        footprint.iter().filter_map(|(target, _)| self.expiries.get(target.atom())).copied().reduce(f64::min)
    }

    /// The logical time that the committed steps still take, at most.
    pub(crate) fn time_left(&self, is_counted: impl Fn(&Committed) -> bool) -> f64 {
        let first = self.pending.iter().map(|step| step.start).fold(f64::INFINITY, f64::min);
        let counted = self.pending.iter().filter(|step| is_counted(step));
        counted.map(|step| step.start + step.duration - first).fold(0.0, f64::max)
    }

    /// The same for the steps of each of some missions.
    pub(crate) fn times_left(&self, missions: impl Iterator<Item = u64>) -> BTreeMap<u64, f64> {
        let first = self.pending.iter().map(|step| step.start).fold(f64::INFINITY, f64::min);
        let mut times = BTreeMap::from_iter(missions.map(|mission| (mission, 0.0_f64)));
        for step in self.pending.iter() {
            if let Some(time) = step.mission.and_then(|mission| times.get_mut(&mission)) {
                *time = time.max(step.start + step.duration - first);
            }
        }
        times
    }

    pub(crate) fn progress(&self, member: usize) -> Progress {
        let committed = self.ends.get(member).map_or(0, Vec::len);
        Progress { done: self.done.get(member).copied().unwrap_or(0), committed }
    }

    /// Takes note of how many steps each member has done.
    pub(crate) fn follow(&mut self, done: impl Fn(AgentId) -> StepIndex) {
        (0..).map(AgentId).zip(&mut self.done).for_each(|(agent, own)| *own = done(agent).index());
        self.pending.remove_ended(|step| step.index.index() < self.done[step.agent.index()]);
        self.rules.follow(&self.done);
        self.time_bounds.follow(&self.done);
    }

    /// Takes over observed facts that concern no rule and no pending or `open` step, and gives those that were news. Otherwise
    /// nothing changes, and the steps have to be replayed.
    pub(crate) fn apply_differences(
        &mut self,
        semantics: Semantics<'_>,
        facts: Vec<Literal>,
        open: &[&Act],
    ) -> Option<Vec<GroundAtom>> {
        let steps = Vec::from_iter(self.pending.iter().map(|it| &it.step.act).chain(open.iter().copied()));
        let atoms = facts.iter().map(|fact| &fact.atom);
        if self.rules.has_monitors() || !are_independent(&semantics.team.domain, atoms, &steps) {
            return None;
        }
        let mut changed = Vec::new();
        for Literal { atom, holds } in facts {
            let is_news =
                if holds { self.state.facts.insert(atom.clone()) } else { self.state.facts.remove(&atom) };
            changed.extend(is_news.then_some(atom));
        }
        Some(changed)
    }

    /// Applies the steps that have not `begun` to an observed state, and goes on from there. Gives the state as it was
    /// before; `None`, without any change, if a step fails or the rules have changed.
    pub(crate) fn replay(
        &mut self,
        semantics: Semantics<'_>,
        mut state: WorldState,
        mut restraints: Restraints,
        begun: impl Fn(&Committed) -> bool,
    ) -> Option<WorldState> {
        if !self.rules.are_those_of(&restraints) {
            return None;
        }
        for committed in self.pending.iter().filter(|step| !begun(step)) {
            let action = semantics.interpreter.instantiate(&ground_act(&committed.step.act)).ok()?;
            if committed.step.slot.is_some() {
                // It may rely on a step that it overlaps with, so only the arbiter can tell whether it still works.
                let end = self.end_of_step(committed);
                let changes = semantics.force(&mut state, &action.act, committed.duration);
                for (change, now) in changes.iter().zip([end - committed.duration, end]) {
                    restraints
                        .monitors
                        .advance_excused(Semantics { now, ..semantics }.snapshot(&state), change);
                }
                continue;
            }
            let change = semantics.interpreter.apply(&mut state, &action).ok()?;
            if !restraints.monitors.advance(semantics.snapshot(&state), &change).is_empty() {
                return None;
            }
        }
        self.rules.restraints = restraints;
        Some(std::mem::replace(&mut self.state, state))
    }

    /// The projection as a world in which instances of actions can be looked for.
    pub fn world<'a>(&'a self, semantics: Semantics<'a>) -> World<'a> {
        World {
            domain: &semantics.team.domain,
            timing: semantics.timing,
            objects: &semantics.team.objects,
            interpreter: semantics.interpreter,
            statics: Statics { state: &self.state, changing: &self.changing },
            state: &self.state,
            robots: Vec::new(),
            paces: Default::default(),
            clock: Clock::default(),
        }
    }

    /// What both ends of a step read and write in the projection.
    pub(crate) fn footprint(&self, semantics: Semantics<'_>, act: &GroundAct) -> Option<Footprint> {
        self.footprint_in(semantics, &self.state, act)
    }

    fn footprint_in(
        &self,
        semantics: Semantics<'_>,
        state: &WorldState,
        act: &GroundAct,
    ) -> Option<Footprint> {
        let action = semantics.timed.action(act).ok()?;
        let at = |moment| semantics.timed.footprint(state, &action, moment);
        let mut footprint = at(Moment::Start);
        footprint.append(&mut at(Moment::End));
        let domain = &semantics.team.domain;
        let is_static = |symbol: &Name| {
            let mut declared = domain.predicates.iter().chain(&domain.functions);
            !self.changing.contains(symbol) && declared.any(|signature| signature.name == *symbol)
        };
        footprint.retain(|(target, _)| !is_static(&target.atom().predicate));
        Some(footprint)
    }

    /// A step's footprint in some state, unless it clashes with a step that hangs or is in doubt.
    pub(crate) fn free_footprint(
        &self,
        semantics: Semantics<'_>,
        state: &WorldState,
        act: &GroundAct,
    ) -> Option<Footprint> {
        self.footprint_in(semantics, state, act).filter(|footprint| !clash(footprint, &self.reserved))
    }

    /// The projection if steps in doubt have ended after all, or hanging ones never do. The rules have to hold there too.
    pub(crate) fn states_in_doubt(&self, semantics: Semantics<'_>) -> Vec<WorldState> {
        // Each step multiplies the combinations. Past the limit, it is tried alone and with all the others.
        let bases = |states: &[WorldState]| {
            let skipped = if states.len() < MOST_COMBINATIONS { 0 } else { states.len() - 1 };
            Vec::from_iter([&self.state].into_iter().chain(&states[skipped..]).cloned())
        };
        let is_read = |act: &&GroundAct| {
            self.footprint(semantics, act).is_some_and(|it| self.writes_what_rules_read(&it))
        };
        let mut states = Vec::new();
        for act in self.in_doubt.iter().filter(is_read) {
            for mut state in bases(&states) {
                semantics.force(&mut state, act, 0.0);
                states.push(state);
            }
        }
        for Unended(steps) in &self.unended {
            let watched = steps.iter().filter(|literals| self.is_watched(literals.iter().map(|it| &it.atom)));
            let watched = Vec::from_iter(watched);
            for mut state in if watched.is_empty() { Vec::new() } else { bases(&states) } {
                for literals in &watched {
                    state.facts.retain(|fact| literals.iter().all(|it| it.holds || it.atom != *fact));
                    state.facts.extend(literals.iter().filter(|it| it.holds).map(|it| it.atom.clone()));
                    states.push(state.clone());
                }
            }
        }
        states
    }

    fn breaks_rule_in_doubt(&self, semantics: Semantics<'_>, act: &GroundAct, duration: f64) -> bool {
        self.states_in_doubt(semantics).into_iter().any(|mut state| {
            let changes = semantics.force(&mut state, act, duration);
            let changed = Vec::from_iter(changes.iter().flat_map(atoms).cloned());
            self.rules.are_broken_by(semantics.snapshot(&state), &changed)
        })
    }

    /// Applies a step that may be committed afterwards, unless it is impossible.
    pub fn attempt(
        &mut self,
        semantics: Semantics<'_>,
        trial: &mut Trial,
        action: &GroundAction,
    ) -> Option<()> {
        let footprint = self.free_footprint(semantics, &self.state, &action.act)?;
        let duration = semantics.interpreter.duration(&self.state, action).ok()?;
        if let Some(expiry) = self.expiry(&footprint) {
            // It may have to wait for every step before it.
            let wait = self.time_left(|_| true) + trial.steps.iter().map(|step| step.2).sum::<f64>();
            if semantics.now + wait + duration >= expiry {
                return None;
            }
        }
        if self.writes_what_rules_read(&footprint)
            && (self.start_breaks_rule(semantics, action, &footprint, duration)
                || self.breaks_rule_in_doubt(semantics, &action.act, duration))
        {
            trial.has_breach = true;
            return None;
        }
        self.suppose(semantics, trial, action, &[], |_, _| false)?;
        trial.is_early |= self.awaits_carried_step(semantics.team, &action.act, &footprint);
        trial.steps.push((action.act.clone(), footprint, duration));
        Some(())
    }

    /// Takes note of the steps of earlier epochs that later ones may have to wait for.
    pub(crate) fn set_carried_steps(&mut self, semantics: Semantics<'_>, steps: &[(AgentId, GroundAct)]) {
        let watched = steps.iter().filter(|_| self.rules.has_monitors()).filter_map(|(agent, act)| {
            let footprint = self.footprint(semantics, act)?;
            // The state is past the step, so it no longer tells which of its conditional effects happen.
            let action = semantics.interpreter.instantiate(act).ok()?;
            let targets = action.effects.iter().map(|effect| match &effect.outcome {
                Outcome::Literal(literal) => &literal.atom,
                Outcome::Assign(_, function, _) => function,
            });
            let atoms = BTreeSet::from_iter(written(&footprint).chain(targets));
            let occurrences = self.rules.occurrences(atoms.into_iter(), &self.state);
            (!occurrences.is_empty()).then_some((*agent, occurrences))
        });
        self.rules.carried = watched.collect();
    }

    /// Whether a step must not overlap with one of an earlier epoch, since it counts on that refill, or a rule reads what both
    /// change. No gate can say so. A robot's own steps keep their order without one.
    pub(crate) fn awaits_carried_step(&self, team: &Team, act: &GroundAct, footprint: &Footprint) -> bool {
        if act.args.iter().any(|arg| self.refilling.contains(arg)) {
            return true;
        }
        if self.rules.carried.is_empty() {
            return false;
        }
        let robot = act.args.iter().find_map(|arg| self.member(arg));
        let own = robot.filter(|_| !team.is_equipment_action(&act.action));
        let occurrences = self.rules.occurrences(written(footprint), &self.state);
        self.rules.related_carried(&occurrences, &self.state).iter().any(|agent| Some(agent.index()) != own)
    }

    fn writes_what_rules_read(&self, footprint: &Footprint) -> bool {
        self.is_watched(written(footprint))
    }

    fn is_watched<'a>(&self, atoms: impl Iterator<Item = &'a GroundAtom>) -> bool {
        self.rules.has_monitors() && !self.rules.occurrences(atoms, &self.state).is_empty()
    }

    /// Whether the state between a step's start and its end breaks a rule, or starts a time bound.
    fn start_breaks_rule(
        &mut self,
        semantics: Semantics<'_>,
        action: &GroundAction,
        footprint: &Footprint,
        duration: f64,
    ) -> bool {
        let Some(timed) = semantics.timed.action(&action.act).ok().filter(|it| it.is_durative()) else {
            return false;
        };
        let mut undo = UndoLog::default();
        for (target, _) in footprint {
            if let Target::Number(number) = target {
                undo.note_number(&self.state, number.clone());
            }
        }
        let change =
            semantics.timed.force(&mut self.state, &timed, Moment::Start, duration).unwrap_or_default();
        undo.note_facts(&change);
        let new = Vec::from_iter(atoms(&change).cloned());
        let breaks = self.rules.are_broken_by(semantics.snapshot(&self.state), &new)
            || self.rules.has_time_bound && self.obligations_after(semantics, &change).is_timed;
        undo.revert(&mut self.state);
        breaks
    }

    /// Applies a step that will be taken back, unless it is impossible. The `assumed` facts count as new too. If a rule
    /// is broken, `is_excused` has the last word, on the state and what is new in it.
    pub(crate) fn suppose(
        &mut self,
        semantics: Semantics<'_>,
        trial: &mut Trial,
        action: &GroundAction,
        assumed: &[GroundAtom],
        is_excused: impl FnOnce(&mut Projection, &[GroundAtom]) -> bool,
    ) -> Option<()> {
        if self.rules.forbid(&action.act) {
            return None;
        }
        let mut undo = UndoLog::default();
        for effect in &action.effects {
            if let Outcome::Assign(_, function, _) = &effect.outcome {
                trial.undo.note_number(&self.state, function.clone());
                undo.note_number(&self.state, function.clone());
            }
        }
        let change = semantics.interpreter.apply(&mut self.state, action).ok()?;
        if self.is_watched(atoms(&change).chain(assumed)) {
            let new = Vec::from_iter(atoms(&change).chain(assumed).cloned());
            if self.rules.are_broken_by(semantics.snapshot(&self.state), &new) && !is_excused(self, &new)
                || self.obliges_too_much(semantics, trial, &change)
            {
                undo.note_facts(&change);
                undo.revert(&mut self.state);
                trial.has_breach = true;
                return None;
            }
            let monitors = &mut self.rules.restraints.monitors;
            trial.monitors.get_or_insert_with(|| monitors.clone());
            monitors.advance_excused(semantics.snapshot(&self.state), &change);
        }
        trial.undo.note_facts(&change);
        trial.last_change = change;
        Some(())
    }

    /// Whether a constraint asks for something after a change that the trial's later steps cannot be relied on to do.
    fn obliges_too_much(&self, semantics: Semantics<'_>, trial: &Trial, change: &Change) -> bool {
        if !self.rules.may_oblige {
            return false;
        }
        let after = self.obligations_after(semantics, change);
        if trial.is_whole_plan {
            after.is_timed && !semantics.counts_steps()
        } else {
            after.is_timed || after.count > self.rules.obligations().count
        }
    }

    fn obligations_after(&self, semantics: Semantics<'_>, change: &Change) -> Obligations {
        let mut monitors = self.rules.restraints.monitors.clone();
        monitors.advance_excused(semantics.snapshot(&self.state), change);
        Obligations::of(&monitors)
    }

    /// Gives a number another value until the trial is taken back.
    pub fn assume(&mut self, trial: &mut Trial, function: GroundAtom, value: f64) -> Option<f64> {
        trial.undo.note_number(&self.state, function.clone());
        self.state.values.get_mut(&function).map(|own| std::mem::replace(own, value))
    }

    pub(crate) fn take_back(&mut self, trial: Trial) {
        trial.undo.revert(&mut self.state);
        if let Some(monitors) = trial.monitors {
            self.rules.restraints.monitors = monitors;
        }
    }

    /// Gives the steps of a trial to their robots, or to channels of the equipment.
    pub(crate) fn commit(
        &mut self,
        team: &Team,
        channels: &Channels,
        trial: Trial,
        mission: Option<u64>,
        kind_of: impl Fn(&GroundAct) -> Kind,
    ) -> Vec<Committed> {
        let mut committed = Vec::new();
        // Under a time bound that counts steps, each waits for the one before it, so that the count is the planned one.
        // The first waits for all pending steps if the bound has no room for them.
        let mut before = Vec::new();
        let room = trial.spare_steps.map(|spare| {
            let spare = spare.saturating_sub(self.carried_ends.len());
            spare.checked_sub(self.pending.len()).unwrap_or_else(|| {
                before.extend((0..self.ends.len()).map(|member| self.last_step(AgentId(member as u16))));
                spare
            })
        });
        for (act, footprint, duration) in trial.steps {
            let mut robots =
                act.args.iter().filter_map(|arg| self.members.get(arg)).map(|&it| AgentId(it as u16));
            let Some(robot) = robots.next() else { continue };
            let channel = team.is_equipment_action(&act.action).then(|| self.freest(channels)).flatten();
            let agent = channel.unwrap_or(robot);
            let index = StepIndex(self.ends[agent.index()].len() as u32);
            let partners = Vec::from_iter(robots.filter(|&partner| partner != agent));
            // A door opens, and a lift comes, while the robot takes its last step before it, and no sooner.
            let done = StepIndex(self.ends[robot.index()].len().saturating_sub(1) as u32);
            let approach = channel.map(|_| Gate { agent: robot, done });
            let own = Gate { agent, done: index.next() };
            let mut gates = self.gates(own, &footprint, &partners);
            gates.extend(approach);
            if room.is_some() {
                gates.extend(std::mem::replace(&mut before, vec![own]));
            }
            let gates = self.within_time_bounds(agent, gates, duration);
            let start = self.last_end(gates.iter().copied().chain([self.last_step(agent)]));
            self.ends[agent.index()].push(start + duration);
            committed.push(Committed {
                agent,
                index,
                step: Step::new(Act::new(&act.action, &act.args), gates),
                start,
                duration,
                mission,
                kind: kind_of(&act),
            });
        }
        if let Some((room, last)) = room.zip(before.pop()) {
            self.time_bounds.add(Room::Steps(room), last);
        }
        for step in &committed {
            self.pending.push(step.clone());
        }
        committed
    }

    /// The channel with the fewest steps that have not ended.
    pub(crate) fn freest(&self, channels: &Channels) -> Option<AgentId> {
        let pending = |channel: usize| Some(self.ends[channel].len().saturating_sub(self.done[channel]));
        channels.choose(0, pending).map(|channel| AgentId(channel as u16))
    }

    /// Notes a new step, whose end opens the gate `own`, and gives the gates of the steps that it depends on.
    fn gates(&mut self, own: Gate, footprint: &Footprint, partners: &[AgentId]) -> Vec<Gate> {
        let mut gates = self.order.append(footprint, own);
        let occurrences = self.rules.occurrences(written(footprint), &self.state);
        gates.extend(self.rules.related(&occurrences, &self.state));
        self.rules.note(own, occurrences);
        gates.extend(self.joined.remove(&own.agent));
        // A robot that takes part in a step does nothing else meanwhile.
        for &agent in partners {
            gates.extend(self.joined.insert(agent, own).into_iter().chain([self.last_step(agent)]));
        }
        gates
    }

    /// All that a member's next step waits for.
    fn within_time_bounds(&mut self, agent: AgentId, mut gates: Vec<Gate>, duration: f64) -> Vec<Gate> {
        gates.push(self.last_step(agent));
        let mut bounds = std::mem::take(&mut self.time_bounds);
        bounds.admit(&mut gates, |gates| self.end_of(gates) + duration);
        self.time_bounds = bounds;
        latest(gates.into_iter().filter(|gate| gate.agent != agent))
    }

    /// The gate that opens once a member has done all its steps so far.
    pub(crate) fn last_step(&self, agent: AgentId) -> Gate {
        Gate { agent, done: StepIndex(self.ends[agent.index()].len() as u32) }
    }

    /// When these gates are open, since the epoch began.
    fn last_end(&self, gates: impl Iterator<Item = Gate>) -> f64 {
        let ends = gates.filter_map(|it| self.ends[it.agent.index()].get(it.done.index().checked_sub(1)?));
        ends.copied().fold(0.0, f64::max)
    }
}

/// Plans that rely on their times.
impl Projection {
    /// The committed steps that have to end before these members take steps with these footprints.
    pub(crate) fn predecessors<'a>(
        &self,
        members: &BTreeSet<AgentId>,
        footprints: impl Iterator<Item = &'a Footprint>,
    ) -> Vec<Gate> {
        let mut gates = Vec::from_iter(members.iter().map(|&member| self.last_step(member)));
        gates.extend(members.iter().filter_map(|member| self.joined.get(member)));
        for footprint in footprints {
            gates.extend(self.order.clashing(footprint));
            gates.extend(
                self.rules.related(&self.rules.occurrences(written(footprint), &self.state), &self.state),
            );
        }
        latest(gates)
    }

    /// The logical time at which these gates are open.
    pub(crate) fn end_of(&self, gates: &[Gate]) -> f64 {
        self.began + self.last_end(gates.iter().copied())
    }

    /// The logical time at which the last step ends that has not ended.
    pub(crate) fn latest_end(&self) -> f64 {
        let pending = self.pending.iter().map(|step| self.end_of_step(step));
        pending.chain(self.carried_ends.iter().copied()).fold(0.0, f64::max)
    }

    pub(crate) fn end_of_step(&self, step: &Committed) -> f64 {
        self.began + step.start + step.duration
    }

    /// The gates of the pending steps that end after a logical time.
    pub(crate) fn ending_after(&self, time: f64) -> Vec<Gate> {
        let late = self.pending.iter().filter(|step| self.end_of_step(step) > time);
        latest(late.map(|step| Gate { agent: step.agent, done: step.index.next() }))
    }

    /// Takes the state after a plan that relies on its times. The timed literals up to its `end` are undone, since they have
    /// not happened yet for the other steps.
    pub(crate) fn go_on_from(&mut self, mut state: WorldState, end: f64, monitors: Monitors) {
        for (fact, _) in self.expiries.iter().filter(|(_, time)| **time <= end) {
            if self.state.facts.contains(fact) {
                state.facts.insert(fact.clone());
            } else {
                state.facts.remove(fact);
            }
        }
        self.state = state;
        self.rules.restraints.monitors = monitors;
    }

    /// The rank of the next step that keeps to the clock, which ends at this time.
    pub(crate) fn take_rank(&mut self, end: Time) -> u32 {
        self.clocked_until = self.clocked_until.max(end.units());
        self.clocked += 1;
        self.clocked - 1
    }

    /// Takes note of a step whose gates are settled already. The gate `own` is not open before it has ended.
    pub(crate) fn commit_timed(&mut self, step: &Committed, own: Gate, footprint: &Footprint) {
        let act = ground_act(&step.step.act);
        self.order.note(footprint, own);
        self.rules.note(own, self.rules.occurrences(written(footprint), &self.state));
        for partner in act.args.iter().skip(1).filter_map(|arg| self.members.get(arg).copied()) {
            self.joined.insert(AgentId(partner as u16), own);
        }
        // With overlapping steps, a member is not free before its longest has ended.
        let ends = &mut self.ends[step.agent.index()];
        ends.push(ends.last().copied().unwrap_or(0.0).max(step.start + step.duration));
        self.pending.push(step.clone());
    }
}

fn written(footprint: &Footprint) -> impl Iterator<Item = &GroundAtom> {
    footprint.iter().filter(|(_, how)| how.writes()).map(|(target, _)| target.atom())
}

fn atoms(change: &Change) -> impl Iterator<Item = &GroundAtom> {
    change.added.iter().chain(&change.deleted).chain(change.values.iter().map(|(function, _)| function))
}
