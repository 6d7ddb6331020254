"""A claim that a reason makes, and the claims that many reasons share."""

from collections.abc import Iterator
from dataclasses import dataclass

from awkward.model import Job
from awkward.phrases import robots_in, seconds
from awkward.timeline import ROUNDING, Moment, Timeline


@dataclass(frozen=True)
class Claim:
    # What is claimed, in the words of the summary's table.
    kind: str
    # None if the checker cannot decide it.
    holds: bool | None
    # What is the case instead, if it does not hold.
    truth: str = ""


def decided(*, proved: object, refuted: object) -> bool | None:
    return False if refuted else True if proved else None


def quote(kind: str, text: str, actual: float) -> Claim:
    return Claim(kind, abs(seconds(text) - actual) <= ROUNDING, f"the time is {actual:g}, not {text}")


def losses(timeline: Timeline, text: str, moment: Moment) -> Iterator[Claim]:
    robots, lost = robots_in(text), moment.lost | timeline.lost_at(moment.time)
    holds = lost >= set(robots.named) and len(lost) >= len(robots.named) + robots.more
    yield Claim("the robots were lost", holds, f"lost at {moment.time:g}: {', '.join(sorted(lost)) or 'nobody'}")


def own_losses(timeline: Timeline, text: str, job: Job, moment: Moment) -> Iterator[Claim]:
    """The robots were lost, and were to do the job."""
    yield from losses(timeline, text, moment)
    before = timeline.plan_before(moment)
    own, robots = timeline.robots_of(job, before) if before else set(), robots_in(text)
    holds = own >= set(robots.named) and len(own) >= len(robots.named) + robots.more
    yield Claim("the lost robots had the job", holds, f"the plan before gave it to {', '.join(sorted(own)) or 'nobody'}")
