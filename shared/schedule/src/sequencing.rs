//! All itineraries and the order on each resource, and the times that follow from them: the longest paths in the
//! disjunctive graph.

use crate::events::{Action, Entry, Itinerary};
use crate::ids::RobotId;
use crate::model::Model;
use crate::problem::Time;

/// An event of a robot. It is small, since the search copies many.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EventId {
    robot: u32,
    index: u32,
}

impl EventId {
    pub fn new(robot: RobotId, index: usize) -> Self {
        EventId { robot: robot.0 as u32, index: index as u32 }
    }

    #[inline]
    pub fn robot(self) -> RobotId {
        RobotId(self.robot as usize)
    }

    /// Its position among its robot's events.
    #[inline]
    pub fn index(self) -> usize {
        self.index as usize
    }
}

#[derive(Clone)]
pub(crate) struct Sequencing {
    pub itineraries: Vec<Itinerary>,
    /// For each resource: its takes in order.
    pub orders: Vec<Vec<EventId>>,
    /// For each tag: which vehicle the ride takes.
    pub vehicles: Vec<u8>,
    pub times: Times,
}

/// When an event is over.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Moment {
    pub time: Time,
    /// The part of its wait that was set-up.
    pub setup: Time,
    /// The event that it must follow, and whether it had to wait for that.
    pub follows: Option<EventId>,
    pub waited: bool,
}

#[derive(Clone, Default)]
pub(crate) struct Times {
    /// For each robot and event.
    pub moments: Vec<Vec<Moment>>,
    /// For each robot; 0 if it does nothing.
    pub ends: Vec<Time>,
    /// For each step that is awaited and done.
    pub signals: Vec<Option<(Time, EventId)>>,
    /// By how much windows are missed in all, and the last event that misses one.
    pub lateness: Time,
    pub late: Option<EventId>,
}

impl Times {
    pub fn at(&self, event: EventId) -> &Moment {
        &self.moments[event.robot()][event.index()]
    }

    pub fn makespan(&self) -> Time {
        self.ends.iter().copied().max().unwrap_or(0)
    }

    pub fn start(&self, model: &Model<'_>, robot: RobotId, activity: &Entry) -> Time {
        let last = activity.events.checked_sub(1).map(|event| self.moments[robot][event].time);
        last.unwrap_or(model.problem.robots[robot].ready) + activity.offset
    }
}

#[derive(Clone, Copy, Default)]
struct Use {
    /// The position in its order of the present or next user.
    turn: usize,
    is_held: bool,
    free: Time,
    state: usize,
    given: Option<EventId>,
}

/// Computes times. It keeps its buffers from call to call.
#[derive(Default)]
pub(crate) struct Clock {
    resources: Vec<Use>,
    runnable: Vec<RobotId>,
    /// Robots that wait, each with the step that it waits for.
    waiting: Vec<(RobotId, usize)>,
}

impl Clock {
    /// Runs each robot until it must wait, and again when that wait is over. Without `orders`, robots do not wait for
    /// resources. Says whether all get to their ends.
    pub fn run(
        &mut self,
        model: &Model<'_>,
        itineraries: &[Itinerary],
        orders: Option<&[Vec<EventId>]>,
        times: &mut Times,
    ) -> bool {
        let problem = model.problem;
        self.resources.clear();
        self.resources.extend(problem.resources.iter().map(|spec| Use {
            free: spec.ready,
            state: spec.state,
            ..Use::default()
        }));
        self.waiting.clear();
        self.runnable.clear();
        self.runnable.extend(RobotId::all(itineraries.len()).rev());
        times.moments.resize(itineraries.len(), Vec::new());
        for moments in &mut times.moments {
            moments.clear();
        }
        times.ends.resize(itineraries.len(), 0);
        times.signals.clear();
        times.signals.resize(model.steps, None);
        times.lateness = 0;
        times.late = None;
        while let Some(robot) = self.runnable.pop() {
            let itinerary = &itineraries[robot];
            let done = &times.moments[robot];
            let first = done.len();
            let mut now = done.last().map_or(problem.robots[robot].ready, |last| last.time);
            for (index, event) in itinerary.events.iter().enumerate().skip(first) {
                let id = EventId::new(robot, index);
                let Some(moment) = self.pass(model, id, event.action, now + event.delay, orders, times)
                else {
                    break;
                };
                now = moment.time;
                times.moments[robot].push(moment);
            }
            times.ends[robot] = if itinerary.busy == 0 { 0 } else { now + itinerary.rest };
        }
        itineraries.iter().zip(&times.moments).all(|(itinerary, done)| itinerary.events.len() == done.len())
    }

    /// The moment of an event that its robot reaches at `time`; `None` if it has to wait for one that has none yet.
    #[inline]
    fn pass(
        &mut self,
        model: &Model<'_>,
        id: EventId,
        action: Action,
        time: Time,
        orders: Option<&[Vec<EventId>]>,
        times: &mut Times,
    ) -> Option<Moment> {
        let at_once = Moment { time, ..Moment::default() };
        match (action, orders) {
            (Action::Take { resource, state, .. }, Some(orders)) => {
                let used = &mut self.resources[resource];
                if used.is_held || orders[resource].get(used.turn) != Some(&id) {
                    return None;
                }
                used.is_held = true;
                let setup =
                    model.problem.resources[resource].setup.get(used.state).map_or(0, |row| row[state]);
                let waited = used.free >= time && used.given.is_some();
                Some(Moment { time: time.max(used.free) + setup, setup, follows: used.given, waited })
            }
            (Action::Give { resource, state }, Some(orders)) => {
                let used = &mut self.resources[resource];
                let turn = used.turn + usize::from(used.is_held);
                *used = Use { turn, is_held: false, free: time, state, given: Some(id) };
                self.runnable.extend(orders[resource].get(turn).map(|next| next.robot()));
                Some(at_once)
            }
            (Action::Take { .. } | Action::Give { .. }, None) => Some(at_once),
            (Action::Await(step), _) => {
                let Some((end, signal)) = times.signals[step] else {
                    self.waiting.push((id.robot(), step));
                    return None;
                };
                Some(Moment { time: time.max(end), setup: 0, follows: Some(signal), waited: end > time })
            }
            (Action::Signal(step), _) => {
                times.signals[step] = Some((time, id));
                while let Some(at) = self.waiting.iter().position(|&(_, awaited)| awaited == step) {
                    self.runnable.push(self.waiting.swap_remove(at).0);
                }
                Some(at_once)
            }
            (Action::Window { earliest, latest }, _) => {
                if time > latest {
                    times.lateness += time - latest;
                    times.late = Some(id);
                }
                Some(Moment { time: time.max(earliest), ..at_once })
            }
        }
    }
}
