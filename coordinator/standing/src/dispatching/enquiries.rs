//! An *enquiry* calls for bids on the missions that have no jobs yet, and turns the bids into jobs for the dispatcher.
//!
//! One runs at a time, beside the robots' work. It alternates between computing on a worker and waiting for the robots' bids.

use std::collections::BTreeSet;

use lamma_machine::machine::phase::CancelOnDrop;
use lamma_machine::machine::service::{Service, ServiceView};
use lamma_machine::machine::work::Work;
use lamma_pddl::Name;
use lamma_planning::auction::{Addressed, Auction, Enquiry, Offers, Progress, Undispatchable};
use lamma_planning::mission::bans::Ban;
use lamma_protocol::message::Answer;
use lamma_protocol::{AgentId, JobId, PackageId};

use crate::jobs::FIRST_ENQUIRY;
use crate::missions::Key;
use crate::outbox::Outbox;

/// An enquiry starts again once so many robots have come back, as those of a restarted worker do. Its survey would lack them.
const MANY_RETURNED: usize = 64;

type Bidding = Auction<'static, Result<Offers, Undispatchable>>;

#[derive(Default)]
pub(super) struct Enquiries {
    running: Option<Running>,
    /// Why the dispatcher cannot work in this world, and the robots and rules with which that was found.
    refusal: Option<(Setting, String)>,
    /// How often an enquiry has been given to a worker. It numbers the worker's jobs and the rounds of calls.
    count: u32,
    /// The objects of what has been observed since the running enquiry began.
    changed: BTreeSet<Name>,
}

/// The available members, and what the rules forbid. With others, the dispatcher may be able to work.
#[derive(PartialEq)]
struct Setting(Vec<usize>, Vec<Ban>);

impl Setting {
    fn of(core: &ServiceView) -> Setting {
        Setting(core.roster().available(), core.rule_bans())
    }
}

/// What an enquiry has brought.
pub(super) struct Answered {
    pub missions: Vec<Key>,
    /// `None` if the dispatcher cannot work in this world.
    pub offers: Option<Offers>,
    /// The objects of what has been observed meanwhile, for which the bids may be out of date.
    pub changed: BTreeSet<Name>,
}

struct Running {
    missions: Vec<Key>,
    setting: Setting,
    awaited: Awaited,
    cancel: CancelOnDrop,
}

enum Awaited {
    Worker(JobId),
    Bids { auction: Bidding, calls: Vec<Addressed>, ids: Vec<(AgentId, PackageId)> },
}

impl Enquiries {
    pub fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Whether the running enquiry has begun without many of the robots that are available now.
    pub(crate) fn lacks_many_robots(&self, core: &ServiceView) -> bool {
        self.running
            .as_ref()
            .map(|running| running.setting.0.len() + MANY_RETURNED)
            .is_some_and(|many| many <= core.team().members.len() && many <= core.roster().available().len())
    }

    /// The members that have calls to answer.
    pub fn bidders(&self) -> BTreeSet<usize> {
        match self.running.as_ref().map(|running| &running.awaited) {
            Some(Awaited::Bids { calls, .. }) => calls.iter().map(|(member, _)| *member).collect(),
            _ => BTreeSet::new(),
        }
    }

    pub(crate) fn note_changes(&mut self, objects: BTreeSet<Name>) {
        if self.is_running() {
            self.changed.extend(objects);
        }
    }

    /// Why the dispatcher cannot work in this world, if an enquiry with these robots and rules has found that.
    pub fn refusal(&self, core: &ServiceView) -> Option<&str> {
        let (setting, why) = self.refusal.as_ref()?;
        (*setting == Setting::of(core)).then_some(why)
    }

    pub fn start(&mut self, core: &ServiceView, outbox: &mut Outbox, missions: Vec<Key>, enquiry: Enquiry) {
        let cancel = CancelOnDrop::default();
        let awaited = self.hand_out(outbox, Auction::for_offers(enquiry, cancel.0.clone()), Vec::new());
        self.running = Some(Running { missions, setting: Setting::of(core), awaited, cancel });
        self.changed.clear();
    }

    fn hand_out(&mut self, outbox: &mut Outbox, auction: Bidding, bids: Vec<Answer>) -> Awaited {
        self.count = self.count.wrapping_add(1);
        let job = JobId(FIRST_ENQUIRY.0 + u64::from(self.count));
        outbox.spawn(job, Work::Enquire(auction, bids));
        Awaited::Worker(job)
    }

    /// Drops the running enquiry, and says whether there was one.
    pub fn end(&mut self, outbox: &mut Outbox) -> bool {
        let Some(running) = self.running.take() else { return false };
        if let Awaited::Worker(job) = running.awaited {
            outbox.cancel(job);
        }
        true
    }

    /// The worker has come back with the enquiry. Gives its result, if it has ended.
    pub fn resume(
        &mut self,
        outbox: &mut Outbox,
        job: JobId,
        progress: Progress<'static, Result<Offers, Undispatchable>>,
    ) -> Option<Answered> {
        let is_awaited = |running: &mut Running| matches!(running.awaited, Awaited::Worker(id) if id == job);
        let mut running = self.running.take_if(is_awaited)?;
        running.awaited = match progress {
            Progress::Calls(auction, calls) => Awaited::Bids { auction, calls, ids: Vec::new() },
            Progress::Stage(auction, _) => self.hand_out(outbox, auction, Vec::new()),
            Progress::Done(offers) => {
                if let Err(why) = &offers {
                    self.refusal = Some((running.setting, why.to_string()));
                }
                let changed = std::mem::take(&mut self.changed);
                return Some(Answered { missions: running.missions, offers: offers.ok(), changed });
            }
        };
        self.running = Some(running);
        None
    }

    /// Whether the running enquiry has calls that have not been sent yet.
    pub(crate) fn has_unsent_calls(&self) -> bool {
        matches!(&self.running, Some(Running { awaited: Awaited::Bids { ids, .. }, .. }) if ids.is_empty())
    }

    /// Sends the calls that are open. A new epoch voids calls, so they are then sent again.
    pub fn call(&mut self, core: &mut Service) {
        if let Some(Running { awaited: Awaited::Bids { calls, ids, .. }, .. }) = &mut self.running {
            *ids = core.call(calls, self.count);
        }
    }

    /// Resumes the enquiry once all its calls are answered. Says whether it has, so that the bidders take steps again.
    pub(crate) fn collect_bids(&mut self, core: &mut Service, outbox: &mut Outbox) -> bool {
        let bids = match self.running.as_ref().map(|running| &running.awaited) {
            Some(Awaited::Bids { ids, .. }) => ids.iter().map(|id| core.bid(id).cloned()).collect(),
            _ => None,
        };
        let Some(bids) = bids else { return false };
        let Some(Running { missions, setting, awaited: Awaited::Bids { auction, ids, .. }, cancel }) =
            self.running.take()
        else {
            return false;
        };
        core.repeat_steps(ids.into_iter().map(|(agent, _)| agent).collect());
        let awaited = self.hand_out(outbox, auction, bids);
        self.running = Some(Running { missions, setting, awaited, cancel });
        true
    }
}
