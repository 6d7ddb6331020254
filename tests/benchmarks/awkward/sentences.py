"""The sentences about one job or one final place, and their claims."""

import re
from collections.abc import Callable, Iterator

from awkward import causes
from awkward.claims import Claim, decided, own_losses, quote
from awkward.model import EPS, GAP, INF, Job
from awkward.phrases import LOST, NAME, TIME, Unreadable, seconds
from awkward.prospects import LEEWAY, Prospects
from awkward.schedules import home
from awkward.timeline import ROUNDING, Moment, Timeline

LEFT_OUT = rf"({NAME}) was (?:not planned|given up at ({TIME})(?:, after {LOST})?): (.+?)(?:; at ({TIME}), (.+))?"
NOT_HOME = rf"({NAME}) was not at its final place ({NAME}) when its shift ended at ({TIME})"
NO_WAY_HOME = rf"(?:at ({TIME}), )?no way was found for ({NAME}) to its final place ({NAME})(?: before its shift ends at ({TIME}))?"


def of_row(timeline: Timeline, job: Job, text: str) -> Iterator[Claim]:
    if found := re.fullmatch(LEFT_OUT, text):
        yield Claim("it names its own job", found[1] == job.name, f"it is in the row of {job.name}")
        yield from left_out(timeline, *found.groups())
        return
    yield undone(timeline, job)
    if found := re.fullmatch(rf"(?:{LOST}, and )?the run ended at ({TIME}) before it was done", text):
        yield from unfinished(timeline, job, found[1], seconds(found[2]))
    elif found := re.fullmatch(rf"({NAME}) was not done", text):
        finders = job.finders if found[1] == "the job that finds it" else job.finders & {found[1]}
        yield Claim("it names the finder", bool(finders), f"its finders are {sorted(job.finders)}")
        if finders:
            yield Claim("the finder was not done", not timeline.replay.done.keys() >= finders, "that was done")
    elif text == "no plan was made":
        yield Claim("no plan was made", not timeline.plans, "the log has a plan")
    elif text == "the reading of the instruction does not ask for it":
        yield Claim("there was an instruction", False, "the run has none")
    else:
        raise Unreadable(text)


def of_outcome(timeline: Timeline, text: str) -> Iterator[Claim]:
    if found := re.fullmatch(LEFT_OUT, text):
        return left_out(timeline, *found.groups())
    if found := re.fullmatch(NOT_HOME, text):
        return not_home(timeline, *found.groups())
    if found := re.fullmatch(NO_WAY_HOME, text):
        return no_way_home(timeline, *found.groups())
    raise Unreadable(text)


def at_best(timeline: Timeline, time: float, claims: Callable[[Moment], Iterator[Claim]]) -> list[Claim]:
    """The claims for the moment at which the fewest are false, since a rounded time may mean several."""
    readings = (list(claims(it)) for it in timeline.moments(time))
    return min(readings, key=lambda claims: (sum(it.holds is False for it in claims), sum(it.holds is None for it in claims)))


def undone(timeline: Timeline, job: Job) -> Claim:
    done = timeline.replay.done
    return Claim("it was not done", job.name not in done, f"it was done at {done.get(job.name)}")


def plan_began(timeline: Timeline, moment: Moment) -> Claim:
    """A plan without steps may begin no epoch."""
    has_begun = moment in timeline.epochs
    is_possible = any(abs(it - moment.time) <= ROUNDING for it in timeline.news)
    times = ", ".join(f"{it.time:g}" for it in timeline.epochs)
    return Claim("a plan began then", decided(proved=has_begun, refuted=not has_begun and not is_possible), f"plans began at {times}")


def left_out(timeline: Timeline, name: str, time: str | None, lost: str | None, clause: str, later: str | None, more: str) -> Iterator[Claim]:
    if not (job := timeline.run.site.jobs.get(name)):
        raise Unreadable(f"{name} is no job")
    yield undone(timeline, job)
    arrival = timeline.arrival(job)

    def given_up(moment: Moment) -> Iterator[Claim]:
        plans = [it.time for it in timeline.epochs if it.epoch >= moment.epoch and name in timeline.plan_at(it).jobs]
        yield Claim("it was in no plan from then on", not plans, f"it is in the plans of {plans}")
        if time:
            yield plan_began(timeline, moment)
            yield Claim("it had arrived", arrival <= moment.time + ROUNDING, f"it arrived at {arrival:g}")
            yield still_intended(timeline, job, moment)
        if lost:
            yield from own_losses(timeline, lost, job, moment)
        yield from causes.check(clause, job, Prospects(timeline, moment))

    def afterwards(moment: Moment) -> Iterator[Claim]:
        yield plan_began(timeline, moment)
        yield from causes.check(more, job, Prospects(timeline, moment))

    first = seconds(time) if time else min(arrival, timeline.end)
    yield from at_best(timeline, first, given_up)
    if later:
        yield Claim("the second cause came later", seconds(later) >= first, "it is earlier")
        yield from at_best(timeline, seconds(later), afterwards)


def still_intended(timeline: Timeline, job: Job, moment: Moment) -> Claim:
    """The plan before had the job, unless that or a predecessor has arrived since."""
    site, before = timeline.run.site, timeline.plan_before(moment)
    known = max(timeline.arrival(site.jobs[it]) for it in site.closure([job.name]))
    if not before or timeline.is_intended(job, before) or known > before.time + EPS:
        return Claim("it was not given up earlier", True)
    # Nothing follows from a plan that began at the same time.
    holds = False if before.time < moment.time - ROUNDING else None
    return Claim("it was not given up earlier", holds, f"the plan of {before.time:g} had left it out")


def unfinished(timeline: Timeline, job: Job, lost: str | None, time: float) -> Iterator[Claim]:
    # The clock may have run on to a fault or a deadline that has changed nothing.
    latest = max(timeline.end, *timeline.news, *(it.start for it in timeline.run.outages))
    holds = decided(proved=abs(time - timeline.end) <= ROUNDING, refuted=not timeline.last_step - ROUNDING <= time <= latest + ROUNDING)
    yield Claim("the run ended then", holds, f"it ended at {timeline.end:g}")
    end = timeline.between_epochs(max(time, timeline.end))
    yield still_intended(timeline, job, end)
    if lost:
        yield from own_losses(timeline, lost, job, end)


def final_place(timeline: Timeline, robot: str, place: str, shift_end: str | None) -> Iterator[Claim]:
    site = timeline.run.site
    if robot not in site.robots:
        raise Unreadable(f"{robot} is no robot")
    yield Claim("the final place", site.robots[robot].get("end") == place, f"it is {site.robots[robot].get('end')}")
    if shift_end:
        yield quote("the end of the shift", shift_end, site.shift(robot)[1])


def not_home(timeline: Timeline, robot: str, place: str, shift_end: str) -> Iterator[Claim]:
    yield from final_place(timeline, robot, place, shift_end)
    pose = timeline.replay.pose(robot, timeline.run.site.shift(robot)[1] + GAP)
    yield Claim("the robot was not at its final place", pose.place != place, f"it was there at {pose.time:g}")


def no_way_home(timeline: Timeline, time: str | None, robot: str, place: str, shift_end: str | None) -> Iterator[Claim]:
    yield from final_place(timeline, robot, place, shift_end)
    site = timeline.run.site
    if site.robots[robot].get("end") != place:
        return
    yield Claim("the robot was not at its final place", timeline.replay.pose(robot).place != place, "it ended there")

    def no_way(moment: Moment) -> Iterator[Claim]:
        view, closes = Prospects(timeline, moment), site.shift(robot)[1]
        if time:
            yield plan_began(timeline, moment)
        pose = view.worst.get(robot)
        arrival = home(site, robot, pose) if pose and not pose.load else INF
        holds = decided(proved=robot in view.late_robots() or robot in moment.lost, refuted=arrival + LEEWAY < closes)
        yield Claim("there was no way to the final place", holds, f"it could have been there at {arrival:.3f}")

    yield from at_best(timeline, seconds(time or ""), no_way)
