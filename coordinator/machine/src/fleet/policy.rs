//! What a coordinator does by itself, and what it leaves to an owner such as a standing team.

#[derive(Clone, Copy, Debug)]
pub(crate) struct Policy {
    /// The end of a plan is judged, and is the run's result. Otherwise the owner takes it, and the next epoch opens.
    pub gives_result: bool,
    /// It decides when and what to plan, waits for absent robots, and asks the model again. Otherwise it is idle in each
    /// new epoch until its owner gives it work.
    pub plans_by_itself: bool,
    /// The constraints that ask for something by the end count, beside those that last.
    pub has_final_state: bool,
    /// Improvers shorten a plan, and each stage of planning is recorded.
    pub improves_plans: bool,
    /// An owner's task is planned like a run's with arrivals: the plan does what fits.
    pub plans_projects: bool,
    /// The mission's history has all steps since the start.
    pub keeps_history: bool,
    /// The time limit covers the whole run, and the arbiter's grant has a deadline. Otherwise only planning is limited.
    pub limits_execution: bool,
    /// Events, such as a step in doubt, go to the supervisor for the console.
    pub tells_supervisor: bool,
    /// No epoch waits for running steps, and the owner accounts for them.
    pub always_carries_over: bool,
    /// A member that is silent or broken is lost, even if nothing waits for it.
    pub watches_idle_members: bool,
    /// A lost member may come back at any time, and any number of times.
    pub always_readmits: bool,
}

impl Policy {
    /// For one run, without an owner.
    pub const RUN: Policy = Policy {
        gives_result: true,
        plans_by_itself: true,
        has_final_state: true,
        improves_plans: true,
        plans_projects: false,
        keeps_history: true,
        limits_execution: true,
        tells_supervisor: true,
        always_carries_over: false,
        watches_idle_members: false,
        always_readmits: false,
    };
}
