"""Compares the result's rows, outcome and measures with the replay."""

from collections.abc import Iterator

from combined.rules import Finding, Table

from awkward.model import EPS, INF, Job
from awkward.replay import Replay
from awkward.schedules import Pose, home


def check(replay: Replay) -> Iterator[Finding]:
    run, result = replay.run, replay.run.result
    jobs = {name: job for name, job in run.site.jobs.items() if not job.is_implied}
    told = f"{result['outcome']}: {result.get('reason')}"
    if run.rows.keys() != jobs.keys():
        yield "rows", f"{sorted(run.rows.keys() ^ jobs.keys())} are missing or extra; {told}"
    for name in sorted(run.rows.keys() & jobs.keys()):
        yield from check_row(replay, jobs[name], run.rows[name])

    ends = {robot: row["end"] for robot, row in run.site.robots.items() if "end" in row and robot not in run.lost}
    away = [robot for robot, end in ends.items() if replay.pose(robot).place != end]
    unmet = [name for name, job in jobs.items() if job.is_required and name not in replay.done] + away
    if (result["outcome"] == "success") == bool(unmet):
        yield "false-success" if unmet else "false-failure", f"{unmet}; {told}"
    yield from (("not-at-final-place", f"{robot}; {told}") for robot in away if run.steps and could_go_home(replay, robot))

    measures, done = result.get("measures") or {}, [job for name, job in jobs.items() if name in replay.done]
    for key, value in ("jobs_done", len(done)), ("reward", sum(it.row.get("reward", 0) for it in done)):
        if abs((measures.get(key) or 0) - value) > 1e-6 * max(1, value):
            yield "measure", f"{key} is {measures.get(key)}, not {value}"
    plan, options = result.get("plan") or {}, run.case.options
    is_calm = not run.faults and "--arrivals" not in options and ("--reveal" in options or not any(it.finders for it in jobs.values()))
    if is_calm and result["outcome"] == "success" and plan.get("makespan_lower_bound", 0) > plan.get("makespan", 0) + EPS:
        yield "bound-above-makespan", f"{plan['makespan_lower_bound']} > {plan['makespan']}"


def check_row(replay: Replay, job: Job, row: Table) -> Iterator[Finding]:
    name, done, options = job.name, replay.done, replay.run.case.options
    is_hidden = "--reveal" not in options and any(it not in done for it in job.finders)
    state = "done" if name in done else "undiscovered" if is_hidden else "missed" if job.is_required else "skipped"
    if row["state"] != state:
        yield "state", f"{name} is {row['state']}, not {state}"
    elif state == "done" and (
        set(row["robots"]) != replay.hands[name]
        or abs((row["start"] or 0) - replay.began[name]) > EPS
        or abs((row["end"] or 0) - done[name]) > EPS
    ):
        yield "row", f"{row}, but the log has {sorted(replay.hands[name])} from {replay.began[name]} to {done[name]}"
    if is_hidden and row["arrived"] is not None:
        yield "arrived", f"{row}, but it was never found"
    elif job.finders and not is_hidden and not {"--reveal", "--arrivals"} & set(options) and "coordinator" not in str(options):
        found = max(done[it] for it in job.finders)
        if abs((row["arrived"] or 0) - found) > 0.01:
            yield "arrived", f"{row}, but it was found at {found}"
    site = replay.site
    places = site.places if job.verb == "carry" else site.spots(job)
    if row.get("place") not in (None, *places):
        yield "row", f"{row}, but its place is {' or '.join(places)}"


def could_go_home(replay: Replay, robot: str) -> bool:
    run, pose = replay.run, replay.pose(robot)
    end = (run.result.get("account") or {}).get("end", 0)
    now = max(pose.time, run.site.shift(robot)[0], end, *(it.end for it in run.outages if it.end < INF))
    return home(run.site, robot, Pose(now + 1, pose.place, charge=pose.charge)) < INF and run.slowness(robot, now) == 1
