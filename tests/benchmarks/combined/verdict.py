"""Compares a run's result with the replay of its event log."""

import json
import re
from collections.abc import Iterator
from statistics import mean

from combined import history
from combined.cases import Case
from combined.leftovers import Leftovers
from combined.replay import Replay
from combined.rules import EPSILON, Finding, Table, is_allowed

OUTCOMES = ("success", "goal_not_reached", "infeasible", "gave_up")
# A run without such events has ended before its time began.
ACTIVITY = ("plan", "begun", "applied", "aborted", "outage", "lost")


def check(case: Case, result: Table, log: list[Table]) -> list[Finding]:
    if result["outcome"] not in OUTCOMES:
        return [("error", result["reason"])]
    replay = Replay(case.site, history.read(case, log))
    return [
        *replay.findings,
        *check_outcome(replay, result),
        *check_leftovers(case, replay, result, log),
        *check_messages(result),
        *check_rows(replay, result),
        *check_measures(case, replay, result),
    ]


def robots_away(replay: Replay) -> list[str]:
    away = []
    for name, row in replay.site["robots"].items():
        if "end" in row and row["end"] != replay.robots[name].pose.place and name not in replay.history.lost | replay.history.dead:
            away.append(name)
    return away


def check_outcome(replay: Replay, result: Table) -> Iterator[Finding]:
    unmet = [name for name, job in replay.jobs.items() if job.is_required and name not in replay.done] + robots_away(replay)
    if result["outcome"] == "success" and unmet:
        yield "false-success", str(unmet)
    if result["outcome"] != "success" and not unmet:
        yield "false-failure", result["reason"]
    if result["outcome"] == "success":
        ends = [step.end for step in replay.history.steps if step.state == "applied"]
        plan = result.get("plan") or {"makespan": 0, "actions": []}
        if differs(plan["makespan"], max(ends, default=0)):
            yield "makespan", f"{plan['makespan']}, but the last step ends at {max(ends, default=0)}"
        if len(plan["actions"]) != len(ends):
            yield "result-differs-from-log", f"{len(plan['actions'])} steps, but the log has {len(ends)}"


def check_leftovers(case: Case, replay: Replay, result: Table, log: list[Table]) -> Iterator[Finding]:
    leftovers, why = Leftovers(replay), f"{result['outcome']}: {result.get('reason')}"
    # A fault permits a partial plan only once it has struck.
    is_undisturbed = "--fault" not in case.options or not any(event["kind"] in ACTIVITY for event in log)
    if result["outcome"] != "success" and is_undisturbed and not {"--best-effort", "--arrivals"} & set(case.options):
        required = sorted((job.deadline, name) for name, job in replay.jobs.items() if job.is_required)
        if replay.history.steps:
            yield "acts-without-a-plan", why
        elif Leftovers(Replay(case.site, history.History([]))).can_do([name for _, name in required]):
            yield "required-jobs-fit", why
        return
    undone = [name for name in replay.site["jobs"] if name not in replay.done]
    for name in undone:
        if leftovers.can_do([name]):
            yield "work-left", f"{name}; {why}"
    for name in robots_away(replay):
        if leftovers.can_end(name, leftovers.start):
            yield "not-at-its-end", f"{name}; {why}"
    has_deadlines = any("deadline" in row or "shift" in row for row in [*replay.site["jobs"].values(), *replay.site["robots"].values()])
    for name in leftovers.start.poses:
        robot = replay.robots[name]
        if robot.load:
            yield "load-aboard", f"{name} has {sorted(robot.load)}"
        needed = [job for job in undone if replay.jobs[job].verb in robot.kind["skills"] and is_allowed(replay.site, replay.jobs[job], name)]
        if needed and not has_deadlines and leftovers.is_stranded(name):
            yield "stranded", f"{name} cannot reach a charger for {needed}"


def check_messages(result: Table) -> Iterator[Finding]:
    for deviation in result["deviations"]:
        if deviation["code"] == "cut-short":
            yield "cut-short", deviation["text"]
    if re.search(r"\bstall", result.get("reason") or ""):
        yield "stall", result["reason"]
    for message in [result.get("reason"), *result.get("jobs", []), *result.get("faults", [])]:
        if "may-" in json.dumps(message):
            yield "generated-predicate", str(message)


def expected_row(replay: Replay, name: str) -> Table:
    job = replay.jobs[name]
    row = {"arrived": replay.history.arrivals.get(job.thing, 0), "deadline": job.row.get("deadline"), "reward": job.row.get("reward")}
    if name not in replay.done:
        return row | {"state": "missed" if job.is_required else "skipped", "robots": [], "start": None, "end": None}
    progress = replay.progress[name]
    return row | {"state": "done", "robots": sorted(progress.robots), "start": progress.start, "end": progress.end, "reason": None}


def is_still_to_arrive(replay: Replay, row: Table) -> bool:
    """A run ends before its last arrival only if no robot is left."""
    arrivals = replay.history.arrivals
    is_later = replay.jobs[row["name"]].thing not in arrivals and row["arrived"] >= max(arrivals.values(), default=0)
    return is_later and replay.history.dead >= replay.robots.keys()


def check_rows(replay: Replay, result: Table) -> Iterator[Finding]:
    names = [row["name"] for row in result.get("jobs", [])]
    if sorted(names) != sorted(replay.site["jobs"]):
        yield "rows", f"the result lists {names}"
        return
    for row in result["jobs"]:
        expected = expected_row(replay, row["name"])
        if is_still_to_arrive(replay, row):
            del expected["arrived"]
        for key, value in expected.items():
            if differs(sorted(row[key]) if key == "robots" else row[key], value):
                yield "row", f"{row['name']} has {key} {row[key]}, not {value}"
        if row["state"] != "done" and not row["reason"]:
            yield "row", f"{row['name']} has no reason"


def check_measures(case: Case, replay: Replay, result: Table) -> Iterator[Finding]:
    jobs = replay.site["jobs"]
    done = [name for name in jobs if name in replay.done]
    offered = sum(row.get("reward", 0) for row in jobs.values())
    reward = sum(jobs[name].get("reward", 0) for name in done)
    expected: Table = {
        "jobs_done": len(done),
        "job_share": len(done) / len(jobs),
        "reward": reward if offered else None,
        "reward_share": reward / offered if offered else None,
    }
    if "--arrivals" in case.options:
        # Each object has one job. That job may be done before it arrives, for the sake of another.
        waits = [max(0, replay.done[name] - replay.history.arrivals.get(replay.jobs[name].thing, 0)) for name in done]
        expected["service_time"] = mean(waits) if waits else None
    measures = result.get("measures") or {}
    for name, value in expected.items():
        if differs(measures.get(name), value):
            yield "measure", f"{name} is {measures.get(name)}, not {value}"


def differs(given: object, expected: object) -> bool:
    if isinstance(given, int | float) and isinstance(expected, int | float):
        return abs(given - expected) > EPSILON
    return given != expected
