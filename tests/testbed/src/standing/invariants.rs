//! The invariants that the testbed checks in every *schedule*, which is one simulated run of a standing team under the
//! faults that a seed draws. Also the seeded bugs that show that the checks work, and counts of what the schedules have
//! exercised.

/// A property of every schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Invariant {
    /// No executor is told twice to start one attempt.
    StartedOnce,
    /// No two steps run at once of which one writes what the other uses.
    NoOverlap,
    /// A mission whose submission was answered survives every restart.
    MissionKept,
    /// Steps start only where they truly can, and without open attempts the arbiter's state is the true one.
    BeliefIsTruth,
    /// The goal of a mission that is reported done has truly held, as often and as long as was asked.
    DoneIsTrue,
    /// Every mission is done soon after the last fault; on a drawn site, in few enough steps. While a fault
    /// lasts, every mission is done or names it.
    Finishes,
    /// No step breaks a rule that the team has confirmed.
    RulesKept,
    /// No step begins between a confirmed pause and its end.
    PauseKept,
    /// Every robot has the charge to reach a charger that works.
    CanRecharge,
    /// No robot keeps driving or charging without getting closer to finishing a job, charging or making way.
    GetsCloser,
    /// No charger that works is said to fail, and a mission behind a stranded robot waits and names it.
    BlamesTheCause,
}

/// A broken invariant, and how it was broken.
pub type Violation = (Invariant, String);

/// A mistake that is put in on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeededBug {
    /// A restarted robot uses its old session.
    SessionReused,
    /// A step is reported as ended when it starts, which releases its reservations.
    ReleasedAtStart,
    /// The coordinator's last journal record does not survive a crash.
    JournalNotSynced,
    /// A step in doubt is taken to have failed.
    DoubtMeansFailure,
    /// The arbiter applies `on_lost` to a real robot.
    DeadProcessLetsGo,
    /// A failure's observations are dropped.
    ObservationsDropped,
    /// A rule reaches the team as one that forbids nothing.
    RuleDropped,
    /// A pause is confirmed, and has no effect.
    PauseIgnored,
    /// An executor begins a step that was granted ahead although the one before it has failed.
    GoesOnAfterFailure,
    /// On a drawn site, the team's computations never return once the faults are over.
    ResultsLost,
    /// On a drawn site, a robot that goes off duty for good takes all others with it.
    AbsenceSpreads,
}

impl SeededBug {
    /// Whether it only keeps the team from making progress, which is judged on drawn sites.
    pub(super) fn is_stall(self) -> bool {
        matches!(self, SeededBug::ResultsLost | SeededBug::AbsenceSpreads)
    }
}

/// What the schedules have exercised.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Missions that were accepted.
    pub missions: usize,
    /// Steps that executors started.
    pub steps: usize,
    /// Restarts of lamma's processes.
    pub restarts: usize,
    /// `recover` messages.
    pub recoveries: usize,
    /// `resolve` requests.
    pub resolutions: usize,
    /// Additions and removals of items.
    pub item_changes: usize,
    /// Additions and removals of robots.
    pub robot_changes: usize,
    /// Rules that the team has confirmed.
    pub rules: usize,
    /// Steps that succeeded while a rule was in force.
    pub ruled_steps: usize,
    /// Changes by hand that were reported during a pause.
    pub observations: usize,
    /// Steps that were started behind an open one.
    pub steps_ahead: usize,
    /// Steps ahead that were given up because an earlier step failed.
    pub void_steps: usize,
    /// Missions of a higher priority than the one before.
    pub urgent_missions: usize,
    /// Times that an executor took its robot off duty.
    pub absences: usize,
    /// Schedules with a series, a stay and a hold.
    pub routines: usize,
    /// Schedules on a drawn site.
    pub sites: usize,
    /// Schedules on a drawn site on which something then broke for good.
    pub lasting_faults: usize,
    /// Orders that are proved impossible after such a fault.
    pub obstructed_missions: usize,
    /// Missions on drawn sites, before and after such a fault.
    pub judged_missions: usize,
    /// Those of them of which the judge could not tell whether the team has done enough.
    pub undecided_missions: usize,
    /// Edits of a site's files that a restarted team has taken over.
    pub edits: usize,
    /// Robots that were stranded on a site whose battery cannot cover the allowances.
    pub excused_robots: usize,
    /// Trips on tight sites: a robot's moves between two of its other steps.
    pub trips: usize,
    /// Those of them that visit a place four times or more.
    pub wandering_trips: usize,
}

impl Totals {
    pub(super) fn add(&mut self, other: Totals) {
        self.missions += other.missions;
        self.steps += other.steps;
        self.restarts += other.restarts;
        self.recoveries += other.recoveries;
        self.resolutions += other.resolutions;
        self.item_changes += other.item_changes;
        self.robot_changes += other.robot_changes;
        self.rules += other.rules;
        self.ruled_steps += other.ruled_steps;
        self.observations += other.observations;
        self.steps_ahead += other.steps_ahead;
        self.void_steps += other.void_steps;
        self.urgent_missions += other.urgent_missions;
        self.absences += other.absences;
        self.routines += other.routines;
        self.sites += other.sites;
        self.lasting_faults += other.lasting_faults;
        self.obstructed_missions += other.obstructed_missions;
        self.judged_missions += other.judged_missions;
        self.undecided_missions += other.undecided_missions;
        self.edits += other.edits;
        self.excused_robots += other.excused_robots;
        self.trips += other.trips;
        self.wandering_trips += other.wandering_trips;
    }
}
