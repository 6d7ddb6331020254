//! The sequential auction's first attempt, which starts again whenever an award has made another lot unreachable.

use super::sale::Reached;
use crate::allocators::attempts::{Attempts, Failure, Sold};
use crate::bidding::barred::Barred;
use crate::bidding::market::Market;

/// How many awards are taken back. Each costs a whole further auction.
const MOST_BARS: usize = 4;

pub(super) async fn sell_around_dead_ends<'a>(attempts: &mut Attempts<'a>) -> Result<Sold<'a>, Failure> {
    // The user's allocator has the last word on who does what.
    let barred = Barred { may_grow: attempts.request.allocator.is_none(), ..Barred::default() };
    let failed_before = attempts.failed.clone();
    let market = Market { barred, ..attempts.market_with_kept_steps() };
    let mut sold = attempts.sell_in_turn(market, Reached::MayBeUndone).await;
    let (failed, why, mut bars) = (attempts.failed.clone(), attempts.why.clone(), Vec::new());
    while matches!(sold, Err(Failure::Declined(_)))
        && let Some(bar) = attempts.dead_end.take().filter(|bar| !bars.contains(bar))
        && !attempts.is_late()
    {
        bars.push(bar);
        let barred = Barred { bars: bars.clone(), may_grow: bars.len() < MOST_BARS, ..Barred::default() };
        sold = sell_again(attempts, barred, &failed_before).await;
    }
    // The barred robots' other bids sway the auction too, so the plan has to beat one in which they stand by.
    if !bars.is_empty() && !matches!(sold, Err(Failure::Final(_))) && !attempts.is_late() {
        let idle = bars.iter().flat_map(|bar| &bar.members).copied().collect();
        if let Ok(other) = sell_again(attempts, Barred { idle, ..Barred::default() }, &failed_before).await
            && sold.as_ref().ok().is_none_or(|sold| other.plan.beats(&sold.plan, attempts.model))
        {
            sold = Ok(other);
        }
    }
    // A bar may itself be why a lot has failed, so later attempts learn only from the one without bars.
    (attempts.failed, attempts.why) = (failed, why);
    sold
}

/// `failed` are the lots that go first. One that has failed for an award's sake need not.
async fn sell_again<'a>(
    attempts: &mut Attempts<'a>,
    barred: Barred,
    failed: &[usize],
) -> Result<Sold<'a>, Failure> {
    attempts.failed = failed.to_vec();
    attempts.sell_in_turn(Market { barred, ..attempts.market() }, Reached::MayBeUndone).await
}
