//! The long work of a team, done at once and remembered: the same questions come up in thousands of runs.

use std::collections::BTreeMap;

use std::sync::atomic::AtomicBool;
use std::time::Duration;

use lamma_lm::Script;
use lamma_machine::baselines::written::{NotWritten, WriteInput};
use lamma_machine::language::author::Author;
use lamma_machine::language::interpreted::Interpreted;
use lamma_machine::machine::work::{Done, Work};
use lamma_pddl::ast::GroundAtom;
use lamma_planner::{Countdown, VirtualClock};
use lamma_planning::mission::understand::{MissionSpec, Understood};
use lamma_protocol::message::{Answer, Call};
use lamma_robot::{RobotDone, RobotJob};

/// What a search is charged for the work between two looks at the clock. More makes schedules quicker, and searches weaker.
const TIME_PER_READING: Duration = Duration::from_millis(2);

/// Makes the time limits of searches count effort, so that a run does not depend on the host's speed.
pub(crate) fn virtual_clock() -> VirtualClock {
    VirtualClock::start(TIME_PER_READING)
}

/// Does some work, and gives the time that has passed on the virtual clock.
pub(crate) fn with_effort<T>(work: impl FnOnce() -> T) -> (T, Duration) {
    const ENOUGH: Duration = Duration::from_secs(1 << 30);
    let countdown = Countdown::from(ENOUGH);
    let result = work();
    (result, ENOUGH - countdown.left().unwrap_or_default())
}

/// The robots' bids, by call, for one scenario.
#[derive(Default)]
pub struct PlanCache {
    packages: BTreeMap<(usize, Call), Answer>,
}

impl PlanCache {
    /// Nothing is known yet.
    pub fn new() -> Self {
        PlanCache::default()
    }

    /// A robot plans.
    pub(crate) fn package(&mut self, robot: usize, job: &RobotJob) -> RobotDone {
        let key = (robot, job.package.call.clone());
        let answer =
            self.packages.entry(key).or_insert_with(|| job.clone().run(&AtomicBool::new(false)).answer);
        RobotDone { id: job.package.id, answer: answer.clone(), elapsed_us: 0 }
    }
}

/// The coordinator works something out. Its language model says what was meant.
pub(crate) fn work(work: Work, meant: &MissionSpec) -> Done {
    work.run(&mut Knowing(meant), &AtomicBool::new(false))
}

/// A language model that knows what is meant, and writes no plans.
struct Knowing<'a>(&'a MissionSpec);

impl Author for Knowing<'_> {
    fn interpret(
        &mut self,
        _: std::collections::BTreeSet<GroundAtom>,
        _: Option<&str>,
        _: &AtomicBool,
    ) -> Interpreted {
        Understood::Yes(self.0.clone()).into()
    }

    fn write(
        &mut self,
        _: &WriteInput,
        _: &dyn Fn(&Script) -> Vec<String>,
        _: &AtomicBool,
    ) -> Result<Script, NotWritten> {
        Err(NotWritten::Failed("nobody writes plans in the testbed".into()))
    }
}
