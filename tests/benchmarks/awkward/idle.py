"""Finds a job that is in no plan from some time on, although robots without any planned step could then have done it."""

from collections.abc import Iterator
from dataclasses import replace

from combined.rules import Finding, Table

from awkward.model import GAP, INF, Job
from awkward.prospects import with_leeway
from awkward.schedules import Pose, Schedule, extensions, home
from awkward.timeline import Timeline

DEVIATIONS = 3.5


def check(timeline: Timeline) -> Iterator[Finding]:
    replay, run = timeline.replay, timeline.run
    if not run.steps and run.result["outcome"] != "success" or not (account := run.result.get("account")):
        return
    end = account["end"]
    idle = {it["name"]: [span for span in it["intervals"] if span["state"] == "idle"] for it in account["robots"]}
    for name, row in run.rows.items():
        job = run.site.jobs.get(name)
        if not job or row["state"] not in ("skipped", "missed") or name in replay.hands or not replay.done.keys() >= set(job.after):
            continue
        known = max(min(timeline.planned_until(name), end), row["arrived"] or 0, *(replay.done[it] for it in job.after))
        for time in sorted({known, end, *(it["start"] for spans in idle.values() for it in spans if it["start"] > known)}):
            if time > end or run.is_silent("coordinator", time):
                continue
            if who := witness(timeline, with_leeway(run.site, job), free_robots(timeline, idle, time, end)):
                yield "idle-robot", f"at {time:.3f}, {who} could have done {name} ({row['state']}: {row['reason']})"
                break


def free_robots(timeline: Timeline, idle: dict[str, list[Table]], time: float, end: float) -> dict[str, Pose]:
    run, poses = timeline.run, {}
    for robot, spans in idle.items():
        is_free = any(it["start"] <= time < it["end"] for it in spans) or time == end and robot not in run.lost
        pose = timeline.replay.pose(robot, time + GAP)
        if is_free and not run.is_silent(robot, time) and not pose.load and all(run.slowness(robot, it) == 1 for it in (0, time, end)):
            poses[robot] = replace(pose, time=max(time, run.site.shift(robot)[0]) + 0.01)
    return poses


def witness(timeline: Timeline, job: Job, poses: dict[str, Pose]) -> str | None:
    site = timeline.run.site
    stations = {it.args[-1]: it.end for it in timeline.run.steps if "stations" in site.work.get(it.action, {})}
    start = Schedule(poses, timeline.replay.done, stations)
    for step in extensions(site, job, start):
        if not step.ends_job and step.end < INF:
            step = next(extensions(site, job, replace(start, poses=step.moved)))
        latest = {it: site.shift(it)[1] - margin_for_return(timeline, it, poses[it].time) for it in step.moved}
        are_home = all(home(site, it, pose) + 0.05 < latest[it] for it, pose in step.moved.items())
        if step.end + 0.05 < job.deadline and are_home:
            return f"{'+'.join(step.moved)} (until {step.end:.1f})"
    return None


def margin_for_return(timeline: Timeline, robot: str, now: float) -> float:
    """The most that docs/scheduling.md lets the planner keep before the end of a shift, for a robot with a final place."""
    site, share = timeline.run.site, DEVIATIONS * timeline.run.spread()
    closes = site.shift(robot)[1]
    return (closes - now) * share / (1 + share) if "end" in site.robots[robot] and closes < INF else 0
