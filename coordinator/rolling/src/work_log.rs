//! The committed work that a new epoch can hand back to its job, so that the mission need not be bid for again.
//!
//! Steps end while an epoch is being opened, and not every frame is seen. So it is the new state that tells which work is done:
//! it has to agree with exactly one number of a robot's entries. Work that others have built on, such as a hand-over, has no entry.

use std::collections::BTreeMap;
use std::ops::Range;

use lamma_dispatch::JobId;
use lamma_planner::WorldState;
use lamma_planner::interpreter::Change;

/// The steps of one visit, all of one robot.
#[derive(Debug)]
pub(super) struct Entry<J> {
    pub steps: Range<usize>,
    /// `None` for a recharge on the way, which changes no job.
    pub stage: Option<LoggedStage<J>>,
}

#[derive(Debug)]
pub(super) struct LoggedStage<J> {
    pub mission: u64,
    pub job: JobId,
    pub index: usize,
    /// What its work has changed in the projection.
    pub change: Change,
    /// What it takes to restore the job.
    pub before: J,
}

/// What has become of the logged work at the end of an epoch.
pub(super) struct Settlement<J> {
    /// By member: the steps of its entries, as far as the state has told whether they are done.
    settled: BTreeMap<usize, Vec<Range<usize>>>,
    /// By member: how many of its steps have begun at least.
    pub begun: Vec<usize>,
    /// Each robot's last one first.
    pub undone: Vec<LoggedStage<J>>,
}

impl<J> Settlement<J> {
    pub fn covers(&self, member: usize, step: usize) -> bool {
        self.settled.get(&member).is_some_and(|all| all.iter().any(|steps| steps.contains(&step)))
    }
}

/// By member, in the order of commitment.
#[derive(Debug)]
pub(super) struct WorkLog<J>(BTreeMap<usize, Vec<Entry<J>>>);

impl<J> Default for WorkLog<J> {
    fn default() -> Self {
        WorkLog(BTreeMap::new())
    }
}

impl<J> WorkLog<J> {
    pub fn push(&mut self, member: usize, entry: Entry<J>) {
        self.0.entry(member).or_default().push(entry);
    }

    /// None of a mission's work so far can be handed back.
    pub fn forget(&mut self, mission: u64) {
        self.retain(|_, entry| entry.stage.as_ref().is_none_or(|stage| stage.mission != mission));
    }

    /// Forgets the work that has ended, given how many steps a member has done.
    pub fn follow(&mut self, done: impl Fn(usize) -> usize) {
        self.retain(|member, entry| entry.steps.end > done(member));
    }

    fn retain(&mut self, is_kept: impl Fn(usize, &Entry<J>) -> bool) {
        self.0.retain(|&member, entries| {
            entries.retain(|entry| is_kept(member, entry));
            !entries.is_empty()
        });
    }

    /// `state` is the one after the steps that have begun, and `begun` says by member how many are known to have.
    pub fn settle(self, state: &WorldState, begun: Vec<usize>) -> Settlement<J> {
        let mut settlement = Settlement { settled: BTreeMap::new(), begun, undone: Vec::new() };
        for (member, entries) in self.0 {
            let begun = &mut settlement.begun[member];
            let settled = settlement.settled.entry(member).or_default();
            let mut open = Vec::new();
            for Entry { steps, stage } in entries {
                match stage {
                    Some(stage) if steps.end > *begun => open.push((steps, stage)),
                    _ => settled.push(steps),
                }
            }
            let changes = Vec::from_iter(open.iter().map(|(_, stage)| &stage.change));
            let Some(done) = count_done(&changes, state) else { continue };
            *begun = open[..done].last().map_or(*begun, |(steps, _)| steps.end);
            settled.extend(open.iter().map(|(steps, _)| steps.clone()));
            settlement.undone.extend(open.drain(done..).rev().map(|(_, stage)| stage));
        }
        settlement
    }
}

/// How many of these changes a state has behind it; `None` if no number fits, or several do.
fn count_done(changes: &[&Change], state: &WorldState) -> Option<usize> {
    let fits = |done: &usize| {
        let mut expected = BTreeMap::new();
        let (past, ahead) = changes.split_at(*done);
        let (past, ahead) = (past.iter().map(|it| (it, true)), ahead.iter().rev().map(|it| (it, false)));
        for (change, is_done) in past.chain(ahead) {
            expected.extend(change.added.iter().map(|fact| (fact, is_done)));
            expected.extend(change.deleted.iter().map(|fact| (fact, !is_done)));
        }
        expected.into_iter().all(|(fact, holds)| state.facts.contains(fact) == holds)
    };
    let mut fitting = (0..=changes.len()).filter(fits);
    fitting.next().filter(|_| fitting.next().is_none())
}

#[cfg(test)]
mod tests {
    use lamma_pddl::ast::GroundAtom;

    use super::*;

    fn at(place: &str) -> GroundAtom {
        GroundAtom::new("at", [place])
    }

    /// Steps 1 and 3 of member 0 take a load along these places. Gives the undone stages, and how many steps have begun.
    fn settle(way: [&str; 3], now: &str, begun: usize) -> Option<(Vec<usize>, usize)> {
        let mut log = WorkLog::default();
        for index in 0..2 {
            let change = Change {
                deleted: vec![at(way[index])],
                added: vec![at(way[index + 1])],
                ..Change::default()
            };
            let stage = LoggedStage { mission: 7, job: JobId(0), index, change, before: () };
            log.push(0, Entry { steps: 2 * index + 1..2 * index + 2, stage: Some(stage) });
        }
        let settlement =
            log.settle(&WorldState { facts: [at(now)].into(), ..WorldState::default() }, vec![begun]);
        assert!(!settlement.covers(0, 2));
        let undone = settlement.undone.iter().map(|stage| stage.index).collect();
        settlement.covers(0, 3).then_some((undone, settlement.begun[0]))
    }

    #[test]
    fn the_state_tells_which_work_is_done() {
        let way = ["shelf", "robot", "dock"];
        assert_eq!(settle(way, "shelf", 0), Some((vec![1, 0], 0)));
        assert_eq!(settle(way, "robot", 0), Some((vec![1], 2)));
        assert_eq!(settle(way, "dock", 0), Some((vec![], 4)));
    }

    #[test]
    fn a_state_that_fits_no_progress_or_several_settles_nothing() {
        assert_eq!(settle(["shelf", "robot", "dock"], "floor", 0), None);
        let there_and_back = ["shelf", "robot", "shelf"];
        assert_eq!(settle(there_and_back, "shelf", 0), None);
        assert_eq!(settle(there_and_back, "shelf", 2), Some((vec![], 4)));
    }
}
