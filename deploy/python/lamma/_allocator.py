"""An allocator of your own, for `lamma run --allocator "command:python3 FILE"`."""

from __future__ import annotations

import contextlib
import json
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass


@dataclass(frozen=True, eq=False)
class Job:
    """A part of the goal that one robot is to take."""

    id: str
    goal: tuple[str, ...]
    """What shall hold, in PDDL."""
    bids: Mapping[str, float]
    """For each robot that can do the job: how long it takes if it starts now. There is at least one."""


def serve_allocator(allocate: Callable[[list[str], list[Job]], Mapping[str, Sequence[Job | str]]]) -> None:
    """Answer lamma's requests until it ends the program.

    `allocate(robots, jobs)` returns the jobs, or their ids, by robot. Each job must go to exactly one robot that has a
    bid for it. What the function prints goes to stderr.
    """
    for line in sys.stdin:
        request = json.loads(line)
        robots = [robot["name"] for robot in request["robots"]]
        jobs = [Job(job["id"], tuple(job["goal"]), job["bids"]) for job in request["jobs"]]
        with contextlib.redirect_stdout(sys.stderr):
            assigned = allocate(robots, jobs)
        ids = {robot: [job.id if isinstance(job, Job) else job for job in own] for robot, own in assigned.items()}
        print(json.dumps({"type": "assignment", "robots": ids}), flush=True)
