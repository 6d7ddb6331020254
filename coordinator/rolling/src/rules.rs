//! The standing rules and the problem's constraints, after all committed steps.

use std::collections::BTreeSet;

use lamma_pddl::ast::{Domain, GroundAtom};
use lamma_pddl::{Constraint, Formula, Name, Phase};
use lamma_planner::interpreter::Change;
use lamma_planner::{GroundAct, Monitor, Monitors, Snapshot, WorldState};
use lamma_planning::mission::bans::Ban;
use lamma_planning::mission::constraints::only_forbids;
use lamma_protocol::AgentId;
use lamma_protocol::message::{Act, Gate};

use super::scope::{Occurrence, Scope};

/// The id of the monitor for the missions' own invariants. No rule can have it.
const INVARIANTS: &str = ":invariants";

/// What binds every step, as the arbiter has it in some state.
#[derive(Debug, Default)]
pub struct Restraints {
    pub bans: Vec<Ban>,
    pub monitors: Monitors,
}

impl Restraints {
    /// The same with the invariants of missions, which the arbiter does not know.
    pub fn with_invariants(mut self, invariants: &[Formula], now: Snapshot<'_>) -> Restraints {
        // They were checked when their missions were read.
        let _ = self.monitors.add(INVARIANTS, invariants, now);
        self
    }
}

/// What constraints such as `sometime-after` still ask the team to do.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct Obligations {
    pub count: usize,
    /// One of them has to be met by some time.
    pub is_timed: bool,
}

impl Obligations {
    pub fn of(monitors: &Monitors) -> Obligations {
        let open =
            Vec::from_iter(monitors.phases().filter(|it| matches!(it, Phase::Pending(_) | Phase::Unready)));
        Obligations { count: open.len(), is_timed: open.iter().any(|it| *it != Phase::Pending(None)) }
    }
}

/// The earliest time by which a hard constraint asks for something.
pub(super) fn next_due(monitors: &Monitors) -> Option<f64> {
    monitors.clone().pass_time(f64::MAX).iter().filter_map(|breach| breach.time).reduce(f64::min)
}

#[derive(Debug, Default)]
pub(super) struct Rules {
    pub restraints: Restraints,
    /// A constraint may ask for something to be done.
    pub may_oblige: bool,
    /// A constraint speaks of times.
    pub has_time_bound: bool,
    scope: Scope,
    /// The steps that have not ended and that change what a rule reads, each as the gate that it opens.
    pending: Vec<(Gate, Vec<Occurrence>)>,
    /// The same for the steps that run on from earlier epochs, each as its member. No gate can name them.
    pub carried: Vec<(AgentId, Vec<Occurrence>)>,
}

fn has_time_bound(formula: &Formula) -> bool {
    match formula {
        Formula::Is(one) => !matches!(one, Constraint::SometimeAfter(..)) && !only_forbids(formula),
        Formula::And(parts) => parts.iter().any(has_time_bound),
        Formula::Forall(_, inner) | Formula::Preference(_, inner) => has_time_bound(inner),
    }
}

impl Rules {
    pub fn new(restraints: Restraints, domain: &Domain, changing: &BTreeSet<Name>) -> Rules {
        let scope = Scope::new(restraints.monitors.iter().flat_map(Monitor::formulas), domain, changing);
        let may_oblige = !restraints.monitors.iter().flat_map(Monitor::formulas).all(only_forbids);
        let has_time_bound = restraints.monitors.iter().flat_map(Monitor::formulas).any(has_time_bound);
        Rules { restraints, may_oblige, has_time_bound, scope, ..Rules::default() }
    }

    pub(crate) fn obligations(&self) -> Obligations {
        Obligations::of(&self.restraints.monitors)
    }

    pub(crate) fn next_due(&self) -> Option<f64> {
        self.has_time_bound.then(|| next_due(&self.restraints.monitors)).flatten()
    }

    /// The monitors that the arbiter has too.
    pub(crate) fn lasting_monitors(&self) -> Monitors {
        let mut monitors = self.restraints.monitors.clone();
        monitors.remove(INVARIANTS);
        monitors
    }

    /// Whether these monitors follow the same formulas.
    pub(crate) fn are_those_of(&self, other: &Restraints) -> bool {
        self.restraints
            .monitors
            .iter()
            .map(Monitor::formulas)
            .eq(other.monitors.iter().map(Monitor::formulas))
    }

    pub(crate) fn has_monitors(&self) -> bool {
        !self.restraints.monitors.is_empty()
    }

    pub(crate) fn forbid(&self, GroundAct { action, args }: &GroundAct) -> bool {
        let bans = &self.restraints.bans;
        !bans.is_empty() && bans.iter().any(|ban| ban.forbids(&Act::new(action, args)))
    }

    /// Where the rules read these facts and numbers.
    pub(crate) fn occurrences<'a>(
        &self,
        atoms: impl Iterator<Item = &'a GroundAtom>,
        state: &WorldState,
    ) -> Vec<Occurrence> {
        atoms.flat_map(|atom| self.scope.occurrences(atom, state)).collect()
    }

    /// Whether a state, in which these facts and numbers are new, breaks a rule.
    pub(crate) fn are_broken_by(&self, now: Snapshot<'_>, changed: &[GroundAtom]) -> bool {
        // The monitors only ask what has changed, and not how.
        let change = Change { added: changed.to_vec(), ..Change::default() };
        self.restraints.monitors.would_break(now, &change).is_some()
    }

    /// For each member, the gate of its last step that one with these occurrences must not overlap with.
    pub(crate) fn related(&self, occurrences: &[Occurrence], state: &WorldState) -> Vec<Gate> {
        let mut gates: Vec<Gate> = Vec::new();
        for (gate, earlier) in self.pending.iter().rev().filter(|_| !occurrences.is_empty()) {
            let is_covered = gates.iter().any(|later| later.agent == gate.agent);
            if !is_covered && self.are_related(earlier, occurrences, state) {
                gates.push(*gate);
            }
        }
        gates
    }

    /// The members with a step of an earlier epoch that one with these occurrences must not overlap with.
    pub(crate) fn related_carried(&self, occurrences: &[Occurrence], state: &WorldState) -> Vec<AgentId> {
        let related =
            self.carried.iter().filter(|(_, earlier)| self.are_related(earlier, occurrences, state));
        related.map(|(agent, _)| *agent).collect()
    }

    fn are_related(&self, first: &[Occurrence], second: &[Occurrence], state: &WorldState) -> bool {
        first.iter().any(|a| second.iter().any(|b| self.scope.are_related(a, b, state)))
    }

    /// Appends a step, which opens this gate.
    pub(crate) fn note(&mut self, own: Gate, occurrences: Vec<Occurrence>) {
        if !occurrences.is_empty() {
            self.pending.push((own, occurrences));
        }
    }

    /// Forgets the steps that have ended, given how many each member has done.
    pub(crate) fn follow(&mut self, done: &[usize]) {
        self.pending.retain(|(gate, _)| gate.done.index() > done[gate.agent.index()]);
    }
}
