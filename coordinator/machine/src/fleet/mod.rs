//! The fleet: members, liveness and the world state. It outlives every mission.
//!
//! `Coordinator` owns one `Fleet`. A *frame* is one published version of the world state, and the *supervisor* is the
//! launcher.

mod fact_table;
pub(crate) mod members;
pub mod patience;
pub(crate) mod policy;
pub mod receipts;
pub(crate) mod roster;
pub mod tempo;
pub(crate) mod world_view;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lamma_pddl::Name;
use lamma_pddl::multi_agent::Part;
use lamma_planning::team::Team;
use lamma_protocol::message::{AddedRobot, OperatorInput, Share};
use lamma_protocol::{AgentId, Epoch, Revision, StepIndex, Tick};

use crate::fleet::world_view::WorldView;
use members::Members;
use policy::Policy;
use tempo::Tempo;

/// How the present team differs from the declared one, apart from the added objects.
#[derive(Debug)]
pub(crate) struct Followed {
    pub removed: BTreeSet<String>,
    pub robots: Vec<AddedRobot>,
    /// The position of the first added object among the team's.
    pub first_added: usize,
}

/// The coordinator's state that belongs to no mission.
#[derive(Debug)]
pub(crate) struct Fleet {
    pub policy: Policy,
    pub roster: Members,
    /// When each robot last reported.
    pub heard_at: BTreeMap<AgentId, Tick>,
    /// When the coordinator last went on after it had stood still itself.
    pub woken_at: Option<Tick>,
    pub view: WorldView,
    /// When the newest frame arrived.
    pub seen_at: Tick,
    /// The team as the world's files declare it and the names of its objects, once these have changed.
    pub declared: Option<(Arc<Team>, BTreeSet<Name>)>,
    pub followed: Option<Followed>,
    /// The epoch last requested from the arbiter.
    pub epoch: Epoch,
    /// The members that the request for `epoch` named as lost.
    pub granted_lost: Vec<AgentId>,
    /// The last robot is lost, and the outcome waits for the names of the facts in the newest frame.
    pub awaits_last_state: bool,
    /// The requested epoch opens without waiting for running steps, as every epoch of a standing team does.
    pub carries_over: bool,
    /// The open steps that are in a run's history already.
    pub carried_over: BTreeSet<(AgentId, Epoch, StepIndex)>,
    pub tempo: Tempo,
    /// The robots' parts of a factored task.
    pub shares: BTreeMap<AgentId, Share>,
    /// The parsed `shares`, by member.
    pub knowledge: Arc<BTreeMap<usize, Part>>,
    /// The actions that members have not announced although the world has them, by member.
    pub lacking: BTreeMap<usize, Vec<String>>,
    /// The revision of the supervisor's newest command.
    pub commanded: Option<Revision>,
    /// When an executor's step was last seen running.
    pub active_at: Tick,
    /// The attempts whose doubt the user was told of.
    pub told_doubts: BTreeSet<String>,
    /// The count of disturbances against which the plan was last checked.
    pub disturbances: u64,
    /// The count of discoveries and disturbances when hidden state last led to a new plan.
    pub news_at_replan: u64,
    /// How many plans in a row were made for hidden state without a new discovery or disturbance.
    pub fruitless_plans: u32,
    /// Input for the arbiter that it has not acknowledged.
    pub interventions: Vec<(u64, OperatorInput)>,
}

impl Fleet {
    pub fn new(members: usize) -> Self {
        Fleet {
            policy: Policy::RUN,
            roster: Members::new(members),
            heard_at: BTreeMap::new(),
            woken_at: None,
            view: WorldView::default(),
            seen_at: Tick(0),
            declared: None,
            followed: None,
            epoch: Epoch(0),
            granted_lost: Vec::new(),
            awaits_last_state: false,
            carries_over: false,
            carried_over: BTreeSet::new(),
            tempo: Tempo::default(),
            shares: BTreeMap::new(),
            knowledge: Arc::default(),
            lacking: BTreeMap::new(),
            commanded: None,
            active_at: Tick(0),
            told_doubts: BTreeSet::new(),
            disturbances: 0,
            news_at_replan: 0,
            fruitless_plans: 0,
            interventions: Vec::new(),
        }
    }
}
