//! The outermost layer of the auction. It sorts the request, plans through `same_robot`, and restores the request's
//! numbering in the result. So the plan does not depend on the order in which the task is written.

use std::sync::atomic::AtomicBool;

use super::same_robot;
use crate::bidding::exchange::{Course, Exchange};
use crate::plan::allocation::NoAllocation;
use crate::plan::canonical;
use crate::plan::request::{Planned, Request};

pub fn plan<'a>(
    mut request: Request,
    exchange: &'a Exchange,
    cancel: &'a AtomicBool,
) -> Course<'a, Result<Planned, NoAllocation>> {
    Box::pin(async move {
        let Some(numbering) = canonical::sort(&mut request) else {
            return same_robot::plan(request, exchange, cancel).await;
        };
        exchange.set_addresses(numbering.members.clone());
        let mut planned = same_robot::plan(request, exchange, cancel).await?;
        numbering.restore(&mut planned);
        Ok(planned)
    })
}
