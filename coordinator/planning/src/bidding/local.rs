//! Answers an auction's calls with a local `Bidder`, in the place of the robots.

use std::sync::atomic::AtomicBool;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use lamma_bidding::Bidder;
use lamma_planner::Countdown;
use lamma_protocol::message::{Answer, PlanResult};

use super::exchange::{Exchange, Round};
use crate::plan::request::Request;

pub(crate) const OUT_OF_TIME: &str = "no plan was found within the time limit";

/// Runs a part of an auction to its end, and answers its calls in this process.
pub(crate) fn with_local_bids<T>(
    course: impl Future<Output = T>,
    exchange: &Exchange,
    request: &Request,
    cancel: &AtomicBool,
) -> T {
    let mut course = Box::pin(course);
    let mut bidder = Bidder::default();
    let countdown = Countdown::from(request.time);
    loop {
        if let Poll::Ready(result) = course.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return result;
        }
        let calls = match exchange.replace(None) {
            Some(Round::Calls(calls)) => calls,
            Some(Round::Stage(_) | Round::Bids(_)) | None => Vec::new(),
        };
        let bids = calls.iter().map(|(member, call)| {
            // Robots bid side by side. Here they do in turn, which may take many times the limit.
            let time = countdown.left();
            if request.cut_short.set_if(time == Some(Duration::ZERO)) {
                return Answer::new(PlanResult::GaveUp(OUT_OF_TIME.into()));
            }
            let bid =
                bidder.bid(&request.team.members[*member].domain, call, request.expansions, time, cancel);
            request.cut_short.set_if(countdown.left() == Some(Duration::ZERO));
            bid
        });
        exchange.replace(Some(Round::Bids(bids.collect())));
    }
}
