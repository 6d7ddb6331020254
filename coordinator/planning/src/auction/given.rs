//! The user's own plan in place of the first auction. It is explained like any other, so that repairs know its jobs.

use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};

use lamma_planner::Countdown;

use super::Auction;
use crate::allocators::attempts::Attempts;
use crate::allocators::report::Report;
use crate::bidding::exchange::Exchange;
use crate::operations::Analysis;
use crate::plan::allocation::NoAllocation;
use crate::plan::given::{GIVEN, GivenPlan};
use crate::plan::model::Model;
use crate::plan::request::{Planned, Request};

impl Auction<'static> {
    /// An auction without bids. Its plan may have steps of robots that the request lists as not available.
    pub fn of_given_plan(request: Request, given: Arc<GivenPlan>, cancel: Arc<AtomicBool>) -> Self {
        let exchange = Exchange::default();
        let inner = exchange.clone();
        let course = async move { planned(request, &given, &inner, &cancel).map(Box::new) };
        Auction { exchange, course: Mutex::new(Box::pin(course)) }
    }
}

fn planned(
    request: Request,
    given: &GivenPlan,
    exchange: &Exchange,
    cancel: &AtomicBool,
) -> Result<Planned, NoAllocation> {
    let team = &request.team;
    let available = (0..team.members.len()).filter(|&member| !team.is_channel(member)).collect();
    // The user has asked for each step, also for one that the world allows only on request.
    let request = &Request { available, bans: Vec::new(), ..request };
    let model = &Model::new(request).map_err(|error| NoAllocation::GaveUp(error.to_string()))?;
    let attempts = Attempts::new(request, model, exchange, cancel, Countdown::from(request.time))?;
    let has_traffic = Analysis::new(request, model, &model.start, &[]).is_ok_and(|it| it.map.has_traffic());
    let (market, report) = (attempts.market(), Report { has_traffic, ..Report::of(GIVEN) });
    let unfit = |why| {
        NoAllocation::GaveUp(format!("the supplied plan is not valid in the current world state: {why}"))
    };
    let mut planned = market.explain(given.plan(&market.task).map_err(unfit)?, &report, Vec::new());
    // They are about what planning optimises.
    planned.allocation.notes.clear();
    Ok(planned)
}
