"""The clauses that say why a plan has left a job out, and their claims."""

import re
from collections.abc import Callable, Iterator

from awkward.claims import Claim, decided, losses, quote
from awkward.model import INF, Job
from awkward.phrases import LOST, NAME, SHIFTS, TIME, Unreadable, robots_in, seconds
from awkward.prospects import Prospects
from awkward.timeline import ROUNDING

# "About": the rounding, the gaps, and the rounding of lanes.
SLACK = 0.25
FITS = rf"(?:meets its deadline of ({TIME})|has room for it)"


def check(clause: str, job: Job, view: Prospects) -> Iterator[Claim]:
    for pattern, claims in CLAUSES.items():
        if found := re.fullmatch(pattern, clause):
            return claims(job, view, *found.groups())
    raise Unreadable(clause)


def impossible(kind: str, job: Job, view: Prospects) -> Claim:
    witness = view.witness(job)
    return Claim(kind, decided(proved=view.is_impossible(job), refuted=witness), str(witness))


def not_found(job: Job, view: Prospects) -> Claim:
    """That a search has failed is certain only if nothing was to be found."""
    return Claim("no schedule had room for it", view.is_impossible(job) or None)


def deadline_quote(job: Job, text: str | None) -> Iterator[Claim]:
    if text:
        yield quote("the deadline", text, job.deadline)


def shift_quote(job: Job, view: Prospects, text: str, end: str) -> Iterator[Claim]:
    robots, able = robots_in(text), view.site.able(job)
    yield Claim("the robots were able", able >= set(robots.named), f"the able robots are {sorted(able)}")
    ends = [view.site.shift(it)[1] for it in robots.named if it in able]
    others = [view.site.shift(it)[1] for it in able.difference(robots.named)] if robots.more else []
    if ends:
        last = min([max(ends), *(it for it in others if it > max(ends))], key=lambda it: abs(it - seconds(end)))
        yield quote("the end of the shift", end, last)


def passed(job: Job, view: Prospects, deadline: str) -> Iterator[Claim]:
    yield from deadline_quote(job, deadline)
    yield Claim("the deadline had passed", view.moment.time >= job.deadline - ROUNDING, f"it was only {view.moment.time:g}")


def overdue(job: Job, view: Prospects, work: str, left: str, deadline: str) -> Iterator[Claim]:
    site, takes = view.site, seconds(work)
    yield from deadline_quote(job, deadline)
    remaining = job.deadline - view.moment.time
    yield Claim("the time that remained", abs(seconds(left) - remaining) <= 2 * ROUNDING, f"{remaining:g} s remained")
    durations = sorted({site.takes(job, crew) for crew in site.crews(job, site.robots)})
    is_quoted = any(abs(it - takes) <= ROUNDING for it in durations)
    is_slow = any(view.run.slowness(it, view.moment.time) > 1 for it in site.able(job))
    yield Claim("the duration", decided(proved=is_quoted, refuted=not is_quoted and not is_slow), f"it takes one of {durations}")
    least = min((site.takes(job, crew) for crew in site.crews(job, view.available)), default=INF)
    is_too_long = least > remaining - ROUNDING
    holds = decided(proved=is_too_long, refuted=not is_too_long and not is_slow)
    yield Claim("the work took longer than that", holds, f"it can be done in {least:g} s")


def too_far(job: Job, view: Prospects, kind: str, until: str, deadline: str) -> Iterator[Claim]:
    site, end = view.site, seconds(until)
    yield from deadline_quote(job, deadline)
    yield Claim("that end was too late", end > job.deadline - ROUNDING and end > seconds(deadline), "that is in time")
    kinds = {site.robots[it]["kind"] for it in site.able(job).intersection(view.available)}
    yield Claim("a robot of that kind was able", kind in kinds, f"the able and available kinds are {sorted(kinds)}")
    found = [it for it in (view.witness(job), view.witness(job, keeps_deadline=False)) if it]
    # The reason speaks of one kind. A robot of another refutes it only by keeping the deadline.
    found = [it for it in found if it.end <= job.deadline or site.robots[it.robots[0]]["kind"] == kind]
    sooner = next((it for it in found if it.end < end - SLACK), None)
    holds = decided(proved=view.bound(job) >= end - SLACK, refuted=sooner)
    yield Claim("nobody could end it sooner", holds, str(sooner))


def others_preferred(job: Job, view: Prospects, deadline: str | None) -> Iterator[Claim]:
    yield from deadline_quote(job, deadline)
    timeline = view.timeline
    others = timeline.plan_at(view.moment).jobs - {job.name}
    has_plan = bool(timeline.plans) and view.moment in timeline.epochs
    is_unknown = not has_plan or any(map(view.run.job_of, timeline.running(view.moment)))
    yield Claim("there were other jobs", decided(proved=others, refuted=not others and not is_unknown), "the plan had no job")
    holds = decided(proved=view.witness(job), refuted=view.is_impossible(job))
    bound = view.bound(job)
    truth = f"even alone it could not end before {bound:.3f}" if bound < INF else "even alone it fitted no available robot"
    yield Claim("it was possible alone", holds, truth)


def does_not_fit(job: Job, view: Prospects, deadline: str | None, robots: str | None, end: str, alone: str | None) -> Iterator[Claim]:
    yield from deadline_quote(job, deadline)
    if robots:
        yield from shift_quote(job, view, robots, end)
        named = robots_in(robots)
        others = view.site.able(job).intersection(view.available).difference(named.named, view.timeline.lost_at(view.moment.time))
        yield Claim("those were all the shifts", len(others) <= named.more, f"{sorted(others)} were able too")
    yield impossible("it was impossible alone", job, view) if alone else not_found(job, view)


def no_robot(job: Job, view: Prospects, lost: str | None, robots: str | None, end: str, rest: str) -> Iterator[Claim]:
    if lost:
        able = view.site.able(job)
        yield from losses(view.timeline, lost, view.moment)
        yield Claim("the robots were able", able >= set(robots_in(lost).named), f"the able robots are {sorted(able)}")
    if robots:
        yield from shift_quote(job, view, robots, end)
    if "crew" in rest:
        yield Claim("it needs a crew", bool({"crew", "needs"} & view.site.work.get(job.verb, {}).keys()), "it is for one robot")
    yield impossible("no other robot could do it", job, view)


def predecessor(job: Job, view: Prospects, name: str, clause: str) -> Iterator[Claim]:
    firsts = view.site.closure([job.name]) - {job.name}
    yield Claim("it is a predecessor", name in firsts, f"its predecessors are {sorted(firsts)}")
    if name in firsts:
        first = view.site.jobs[name]
        is_left_out = name not in view.done and name not in view.timeline.plan_at(view.moment).jobs
        yield Claim("the predecessor was left out", is_left_out, f"{name} was done or planned")
        yield from check(clause, first, view)


def needless(job: Job, view: Prospects) -> Iterator[Claim]:
    needed = view.site.closure(view.timeline.plan_at(view.moment).jobs)
    yield Claim("no planned job needed it", job.is_implied and job.name not in needed, "the site or a planned job asks for it")


def optional(job: Job) -> Claim:
    return Claim("it is optional", not job.is_required, "it is required")


def unexplained(job: Job, view: Prospects) -> Iterator[Claim]:
    """For the clauses that name no obstacle. They are findings if the obstacle is another robot's final place."""
    late = [] if job.is_required else view.late_robots()
    if late and (witness := view.witness(job)):
        yield Claim("no schedule had room for it", False, f"only {late} could not get home; {witness}")
    else:
        yield not_found(job, view)


def not_worth_it(job: Job, view: Prospects) -> Iterator[Claim]:
    yield optional(job)
    yield from unexplained(job, view)


def without_rewards(job: Job, view: Prospects) -> Iterator[Claim]:
    yield from not_worth_it(job, view)
    later = {name for epoch, plan in view.timeline.plans.items() if epoch >= view.moment.epoch for name in plan.jobs}
    aboard = {name for pose in view.best.values() for name in pose.load}
    kept = sorted(it for it in later - aboard if not view.site.jobs[it].is_required)
    yield Claim("the team went on without optional jobs", not kept, f"it still planned {kept}")


def own_allocator(_: Job, view: Prospects) -> Iterator[Claim]:
    yield Claim("an allocator has decided", None if view.run.case.values("--allocator") else False, "the run has no --allocator")


def not_replanned(_: Job, view: Prospects) -> Iterator[Claim]:
    yield Claim("the policy does not replan", bool({"none", "retry"} & set(view.run.case.values("--recovery"))), "the policy replans")


NOBODY = "(?:and no other robot had a plan for it|and no crew was found among the others|no robot had a plan for it|no crew was found for it)"
# Each function takes the job, the view, and its pattern's groups.
CLAUSES: dict[str, Callable[..., Iterator[Claim]]] = {
    rf"its deadline of ({TIME}) had passed": passed,
    rf"it takes ({TIME}), and only ({TIME}) remained until its deadline of ({TIME})": overdue,
    rf"the nearest ({NAME}) needed until ({TIME}), but its deadline is ({TIME})": too_far,
    rf"other jobs were preferred, and no schedule with them was found that {FITS}": others_preferred,
    rf"no schedule was found that {FITS}(?: within {SHIFTS})?(, even without the other jobs)?": does_not_fit,
    rf"(?:{LOST}, )?(?:too little was left of {SHIFTS}, )?({NOBODY})": no_robot,
    rf"its predecessor ({NAME}) was left out of the plan: (.+)": predecessor,
    "no planned job needs it": needless,
    "it is optional, and does not fit or is not worth its cost": not_worth_it,
    "no plan was found with the optional jobs, so the team went on without them": without_rewards,
    "the allocator has (?:declined it|deferred it, and no remaining event will trigger a new offer)": own_allocator,
    "this recovery policy does not replan it": not_replanned,
    "no plan was found(?: for it)?": unexplained,
}
