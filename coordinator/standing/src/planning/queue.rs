//! Which of a standing team's missions gets the one search that runs beside the others, and for how long.
//!
//! A search that uses up its budget while another mission waits is an *overrun*: it is ended, and its mission gets
//! twice the budget next time. `searches` starts and ends the jobs.

use lamma_protocol::{JobId, Tick};

use crate::jobs::FIRST_SEARCH;
use crate::missions::{Key, Mission, Missions};

#[derive(Debug)]
struct Turn<S> {
    job: JobId,
    key: Key,
    began: Tick,
    search: S,
}

/// The queue itself is the missions' phase, so only the running search is kept here. `S` is what has to be known of it.
#[derive(Debug)]
pub(super) struct Queue<S> {
    turn: Option<Turn<S>>,
    count: u64,
}

impl<S> Default for Queue<S> {
    fn default() -> Self {
        Queue { turn: None, count: 0 }
    }
}

impl<S> Queue<S> {
    /// The mission whose turn it is, unless a search runs. A mission that has reserved robots goes first, since they
    /// wait for it.
    pub(crate) fn next(&self, missions: &Missions) -> Option<Key> {
        let waiting =
            missions.unusual_with_chores(|mission| mission.is_being_planned() && self.turn.is_none());
        waiting
            .min_by_key(|it| (it.escalation.reserved.is_empty(), it.history.retry.overruns()))
            .map(|it| it.key)
    }

    pub(crate) fn begin(&mut self, key: Key, now: Tick, search: S) -> JobId {
        let job = JobId(FIRST_SEARCH.0 + self.count);
        self.count += 1;
        self.turn = Some(Turn { job, key, began: now, search });
        job
    }

    /// Ends a search that is no longer wanted or `is_outdated`, or that has used its budget while another mission waits.
    /// Gives its job.
    pub(crate) fn cut_short(
        &mut self,
        missions: &mut Missions,
        now: Tick,
        is_outdated: impl Fn(&S) -> bool,
    ) -> Option<JobId> {
        let Turn { key, began, search, .. } = self.turn.as_ref()?;
        if let Some(own) = missions.get(*key).filter(|it| it.is_being_planned() && !is_outdated(search)) {
            let overruns = own.history.retry.overruns();
            let is_next = |other: &Mission| {
                let has_claim =
                    other.history.retry.overruns() <= overruns || !other.escalation.reserved.is_empty();
                other.key != *key && other.is_being_planned() && has_claim
            };
            if now < began.after_us(overruns.budget_us(0))
                || missions.unusual_with_chores(is_next).next().is_none()
            {
                return None;
            }
            missions.edit(*key, |mission| {
                mission.history.retry.note_overrun();
                mission.escalation.reserved.clear();
            });
        }
        self.turn.take().map(|turn| turn.job)
    }

    /// A search has ended. `None` if it had been cut short.
    pub(crate) fn finish(&mut self, job: JobId) -> Option<(Key, S)> {
        self.turn.take_if(|turn| turn.job == job).map(|turn| (turn.key, turn.search))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::{Objective, Submission};
    use crate::missions::Event;

    const BUDGET_US: u64 = 2_000_000;

    fn enqueue(missions: &mut Missions) -> Key {
        let key = missions.add(Submission::new("m", Objective::Goal(String::new())));
        missions.apply(key, Event::Understood);
        missions.apply(key, Event::NeedsPlan { is_alone: false });
        key
    }

    #[test]
    fn a_hard_mission_gives_way_to_easier_ones_after_turns_that_double() {
        let (mut queue, mut missions) = (Queue::default(), Missions::default());
        let hard = enqueue(&mut missions);
        for turn_us in [BUDGET_US, 2 * BUDGET_US] {
            let job = queue.begin(hard, Tick(0), ());
            let easy = enqueue(&mut missions);
            assert_eq!(queue.next(&missions), None);
            assert_eq!(queue.cut_short(&mut missions, Tick(turn_us - 1), |()| false), None);
            assert_eq!(queue.cut_short(&mut missions, Tick(turn_us), |()| false), Some(job));
            assert!(queue.finish(job).is_none(), "its result comes too late");
            assert_eq!(queue.next(&missions), Some(easy));
            missions.apply(easy, Event::Released);
            assert_eq!(queue.next(&missions), Some(hard));
        }
    }

    #[test]
    fn a_search_that_holds_up_nobody_goes_on_until_it_is_of_no_use() {
        let (mut queue, mut missions) = (Queue::default(), Missions::default());
        let key = enqueue(&mut missions);
        let job = queue.begin(key, Tick(0), ());
        assert_eq!(queue.cut_short(&mut missions, Tick(100 * BUDGET_US), |()| false), None);
        assert_eq!(queue.cut_short(&mut missions, Tick(0), |()| true), Some(job));
        let job = queue.begin(key, Tick(0), ());
        missions.apply(key, Event::Withdrawn(None));
        assert_eq!(queue.cut_short(&mut missions, Tick(0), |()| false), Some(job));
        assert!(!missions.get(key).unwrap().history.retry.has_overrun());
    }

    #[test]
    fn a_mission_for_which_robots_wait_goes_first() {
        let mut missions = Missions::default();
        let [_, reserving] = [(); 2].map(|()| enqueue(&mut missions));
        missions.note(reserving, |mission| mission.escalation.reserved.extend([lamma_pddl::Name::new("r1")]));
        assert_eq!(Queue::<()>::default().next(&missions), Some(reserving));
    }
}
