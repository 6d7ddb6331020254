//! The arbiter's collection of open steps. Its indexes make the cost of a request depend on the facts and
//! robots that it touches, and not on the number of open steps.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Index, IndexMut};

use lamma_pddl::Name;
use lamma_pddl::ast::GroundAtom;
use lamma_planner::clash;
use lamma_planner::timed::{Target, Use};
use lamma_protocol::AgentId;
use lamma_protocol::timing::Time;

use crate::open_step::{Begun, OpenStep};
use crate::reservation::{HashedUse, Reservation, uses_of};
use crate::work;

/// Stands for a step while it is open. A step that is opened later has a greater key.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct StepKey(u64);

/// An index from a value to the steps that have it, in the order in which they were opened.
struct Lookup<T>(BTreeSet<(T, StepKey)>);

impl<T> Default for Lookup<T> {
    fn default() -> Self {
        Lookup(BTreeSet::new())
    }
}

impl<T: Ord + Clone> Lookup<T> {
    fn set(&mut self, value: T, key: StepKey, is_listed: bool) {
        if is_listed {
            self.0.insert((value, key));
        } else {
            self.0.remove(&(value, key));
        }
    }

    fn get(&self, value: T) -> impl DoubleEndedIterator<Item = StepKey> {
        self.0.range((value.clone(), StepKey(0))..=(value, StepKey(u64::MAX))).map(|(_, key)| *key)
    }
}

/// Steps that have begun, or are granted ahead, and have not ended. Every iterator gives them in the order in which
/// they were opened, unless it says otherwise.
///
/// Only [`OpenSteps::update`] may take a step's attempt, change its undo or its end, or put it on the clock.
#[derive(Default)]
pub(crate) struct OpenSteps {
    steps: BTreeMap<StepKey, Box<OpenStep>>,
    next: StepKey,
    by_agent: Lookup<AgentId>,
    /// By the arguments after the first.
    by_argument: Lookup<Name>,
    by_use: Lookup<HashedUse>,
    /// By the attempt's id, or `None` without one.
    by_attempt: Lookup<Option<Name>>,
    /// By the facts and numbers that an abort would take back.
    by_undo: Lookup<Name>,
    /// The steps that have had a crew to tell.
    with_crews: BTreeSet<StepKey>,
    /// The steps that were put on the clock of a temporal plan. Some may have left it since.
    clocked: BTreeSet<StepKey>,
    /// The same by their ends.
    by_end: BTreeSet<(Time, StepKey)>,
    /// The steps that may depend on more than they have reserved, since a static fact among that has changed.
    exposed: BTreeSet<StepKey>,
    /// All steps before this one are marked as disturbed.
    first_undisturbed: StepKey,
}

impl OpenSteps {
    pub fn push(&mut self, open: OpenStep) {
        let key = self.next;
        self.next.0 += 1;
        self.list_action(key, &open, true);
        self.list_state(key, &open.begun, true);
        self.with_crews.extend((!open.begun.crew.is_empty()).then_some(key));
        self.steps.insert(key, Box::new(open));
    }

    pub fn remove(&mut self, key: StepKey) -> OpenStep {
        let open = self.steps.remove(&key).expect("the step is open");
        self.list_action(key, &open, false);
        self.exposed.remove(&key);
        self.with_crews.remove(&key);
        self.list_state(key, &open.begun, false);
        *open
    }

    pub fn update<T>(&mut self, key: StepKey, change: impl FnOnce(&mut Begun) -> T) -> T {
        let mut open = self.steps.remove(&key).expect("the step is open");
        self.list_state(key, &open.begun, false);
        let result = change(&mut open.begun);
        self.list_state(key, &open.begun, true);
        self.steps.insert(key, open);
        result
    }

    /// Adds to the indexes, or takes from them, what stays the same while the step is open.
    fn list_action(&mut self, key: StepKey, open: &OpenStep, is_listed: bool) {
        self.by_agent.set(open.begun.agent, key, is_listed);
        for name in open.action.act().args.iter().skip(1) {
            self.by_argument.set(name.clone(), key, is_listed);
        }
        for used in open.reserved.hashed() {
            self.by_use.set(*used, key, is_listed);
        }
    }

    /// Adds to the indexes, or takes from them, what may change while the step is open.
    fn list_state(&mut self, key: StepKey, begun: &Begun, is_listed: bool) {
        self.by_attempt.set(begun.attempt.as_ref().map(|attempt| Name::new(&attempt.id)), key, is_listed);
        for text in begun.undo.texts() {
            self.by_undo.set(Name::new(text), key, is_listed);
        }
        if is_listed && begun.on_clock {
            self.clocked.insert(key);
            self.by_end.insert((begun.end, key));
        } else {
            self.clocked.remove(&key);
            self.by_end.remove(&(begun.end, key));
        }
    }

    /// Makes sure that no abort of an open step takes back this fact or number.
    pub(crate) fn keep_on_abort(&mut self, atom: &GroundAtom) {
        if self.by_undo.0.is_empty() {
            return;
        }
        let text = atom.to_string();
        let keys = Vec::from_iter(self.by_undo.get(Name::new(&text)));
        for key in keys {
            self.update(key, |begun| begun.undo.forget(&text));
        }
    }

    /// Notes in each step that the state has changed outside the plan.
    pub(crate) fn mark_disturbed(&mut self) {
        let first = std::mem::replace(&mut self.first_undisturbed, self.next);
        self.steps.range_mut(first..).for_each(|(_, open)| open.begun.is_disturbed = true);
    }

    pub fn len(&self) -> usize {
        self.steps.len()
    }

    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    pub fn keys(&self) -> Vec<StepKey> {
        work::count(self.len());
        self.steps.keys().copied().collect()
    }

    pub fn iter(&self) -> impl Iterator<Item = &OpenStep> {
        self.steps.values().inspect(|_| work::count(1)).map(|open| &**open)
    }

    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut OpenStep> {
        self.steps.values_mut().inspect(|_| work::count(1)).map(|open| &mut **open)
    }

    pub(crate) fn with_keys(&self) -> impl Iterator<Item = (StepKey, &OpenStep)> {
        self.steps.iter().inspect(|_| work::count(1)).map(|(key, open)| (*key, &**open))
    }

    pub(crate) fn of_agent(&self, agent: AgentId) -> impl DoubleEndedIterator<Item = StepKey> {
        self.by_agent.get(agent)
    }

    pub(crate) fn for_agent(&mut self, agent: AgentId, mut change: impl FnMut(&mut OpenStep)) {
        for key in self.by_agent.get(agent) {
            change(self.steps.get_mut(&key).expect("the step is open"));
        }
    }

    /// The steps that have this object among their arguments after the first.
    pub(crate) fn naming(&self, name: Name) -> impl Iterator<Item = StepKey> {
        self.by_argument.get(name)
    }

    /// The steps whose conditions may depend on these facts and numbers. A reservation leaves out what a static fact makes
    /// irrelevant, so a step counts from then on once such a fact of its own has changed.
    pub(crate) fn affected_by(
        &mut self,
        changed: impl Iterator<Item = Target>,
        is_static: impl Fn(&Target) -> bool,
    ) -> BTreeSet<StepKey> {
        let mut affected = self.exposed.clone();
        for target in changed {
            let users = Vec::from_iter(uses_of(&target).into_iter().flat_map(|used| self.by_use.get(used)));
            self.exposed.extend(users.iter().filter(|_| is_static(&target)));
            affected.extend(users);
        }
        affected
    }

    pub(crate) fn with_crews(&self) -> impl Iterator<Item = StepKey> {
        self.with_crews.iter().copied()
    }

    pub(crate) fn with_attempt(&self, id: &str) -> Option<StepKey> {
        self.by_attempt.get(Some(Name::new(id))).next()
    }

    /// The steps that are simulated, or that their executor has ended.
    pub fn carried_out(&self) -> impl Iterator<Item = StepKey> {
        self.by_attempt.get(None)
    }

    pub(crate) fn on_clock(&self) -> impl Iterator<Item = StepKey> {
        self.clocked.iter().copied().filter(move |key| self[*key].begun.on_clock)
    }

    /// The step on the clock that ends first.
    pub(crate) fn next_end(&self) -> Option<(Time, StepKey)> {
        self.by_end.iter().copied().find(|(_, key)| self[*key].begun.on_clock)
    }

    /// The open steps beside which a step with this reservation must not run: in any order, and some more
    /// than once.
    pub(crate) fn clashing(&self, needed: &Reservation) -> impl Iterator<Item = StepKey> {
        // Most facts are in no open step, which one look shows.
        let is_used = move |hash| {
            self.by_use
                .0
                .range(((hash, Use::Reads), StepKey(0))..)
                .next()
                .is_some_and(|((first, _), _)| *first == hash)
        };
        let candidates = needed.rivals(is_used).flat_map(move |rival| self.by_use.get(rival));
        candidates.filter(move |key| clash(&self[*key].reserved.uses, &needed.uses))
    }
}

impl Index<StepKey> for OpenSteps {
    type Output = OpenStep;

    fn index(&self, key: StepKey) -> &OpenStep {
        work::count(1);
        &self.steps[&key]
    }
}

impl IndexMut<StepKey> for OpenSteps {
    fn index_mut(&mut self, key: StepKey) -> &mut OpenStep {
        self.steps.get_mut(&key).expect("the step is open")
    }
}
