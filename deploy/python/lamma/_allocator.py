"""An allocator of your own, for `lamma run --allocator "command:python3 FILE"`."""

from __future__ import annotations

import contextlib
import inspect
import json
import math
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TextIO


@dataclass(frozen=True, eq=False)
class Job:
    """A part of the goal that one robot or one crew is to take."""

    id: str
    goal: tuple[str, ...]
    """What shall hold, in PDDL."""
    bids: Mapping[str, float]
    """For each robot that can do the job: the time from now until it would be done. There is at least one."""
    origin: str | None = None
    """The place at which it begins, in a world with a map."""
    destination: str | None = None
    """The place at which it ends."""
    work: float | None = None
    """The least time from its begin to its end, with the way between."""
    window: tuple[float, float] | None = None
    """The earliest and the latest logical time of its begin. The latest may be infinite."""
    arrived: float = 0.0
    """The logical time since which the team has known of it."""
    carried: bool = False
    """Whether its load is on board. Only the carrier has a bid then, and it can be neither deferred nor declined."""
    after: tuple[str, ...] = ()
    """The ids of the jobs that must be done first, by any robot. The bids assume that they are done."""
    seats: tuple[tuple[str, ...], ...] = ()
    """For a job that takes a crew: the robots that can fill each seat. `bids` has those of the first."""
    reward: float | None = None
    """Only an optional job has one. Leaving such a job out of the answer declines it."""


@dataclass(frozen=True)
class Assignment:
    """An answer that enforces its order, or does not give every job to a robot. It lists jobs or their ids."""

    robots: Mapping[str, Sequence[Job | str]]
    """The jobs of each robot."""
    deferred: Sequence[Job | str] = ()
    """These are offered again at the next arrival or fault, or when a robot finishes its list."""
    declined: Sequence[Job | str] = ()
    """These are not offered again, and count as unreached."""
    ordered: bool = False
    """Whether each robot starts its jobs in the order of its list. Otherwise lamma sequences them."""


def _job(job: Mapping[str, Any]) -> Job:
    window = None
    if "window" in job:
        earliest, latest = job["window"]
        window = (earliest, math.inf if latest is None else latest)
    details = job.get("from"), job.get("to"), job.get("work"), window
    state = job["arrived"], job.get("carried", False), tuple(job.get("after", ()))
    seats = tuple(tuple(seat) for seat in job.get("seats", ()))
    return Job(job["id"], tuple(job["goal"]), job["bids"], *details, *state, seats, job.get("reward"))


class Situation:
    """The time, the seed and the map of one request. lamma answers questions only until the jobs are assigned."""

    seed: int
    """The run's seed, the same in all its requests."""
    time: float
    """The logical time now."""
    at: Mapping[str, str]
    """The place of each robot that has one, once it is free."""
    free_at: Mapping[str, float]
    """The logical time at which each robot's running step ends. Its bids include that wait."""
    why: str
    """What has happened since the last request, such as "r1 was lost at time 3"."""
    accepts: frozenset[str]
    """Which of "ordered", "deferred" and "declined" the answer may use."""

    def __init__(self, request: Mapping[str, Any], output: TextIO) -> None:
        self.seed, self.time, self.why = request["seed"], request["time"], request["why"]
        self.at = {robot["name"]: robot["at"] for robot in request["robots"] if "at" in robot}
        self.free_at = {robot["name"]: robot["free_at"] for robot in request["robots"]}
        self.accepts = frozenset(request["accepts"])
        self._output = output
        places = {job[end] for job in request["jobs"] for end in ("from", "to") if end in job}
        self._index = {place: index for index, place in enumerate(sorted(places))}
        self._times: dict[str, list[list[float]]] = {}

    def travel_times(self, robot: str, places: Sequence[str]) -> list[list[float]]:
        """The robot's time from each place to each, without traffic. It is infinite where there is no way."""
        print(json.dumps({"type": "travel", "robot": robot, "places": list(places)}), file=self._output, flush=True)
        times = json.loads(sys.stdin.readline())["times"]
        return [[math.inf if time is None else time for time in row] for row in times]

    def duration(self, robot: str, job: Job, after: Job | None = None) -> float:
        """How long the robot takes for a job, with the way from the end of another or else from where it is.

        It is infinite if the robot cannot do the job, and the bid in a world without a map. The wait for the robot's
        running step counts only towards its first job.
        """
        bid = job.bids.get(robot, math.inf)
        if after is None or bid == math.inf:
            return bid
        bid -= self.free_at[robot] - self.time
        if after.destination is None or job.origin is None or robot not in self.at:
            return bid
        if robot not in self._times:
            self._times[robot] = self.travel_times(robot, [*self._index, self.at[robot]])
        times, origin = self._times[robot], self._index[job.origin]
        # A robot that cannot reach the origin has bid with another way to do the job.
        if times[-1][origin] == math.inf:
            return bid
        return max(bid - times[-1][origin], job.work or 0.0) + times[self._index[after.destination]][origin]


_Assignment = Mapping[str, Sequence[Job | str]] | Assignment


def _answer(assigned: _Assignment, ordered: bool = False) -> dict[str, object]:
    def ids(jobs: Sequence[Job | str]) -> list[str]:
        return [job.id if isinstance(job, Job) else job for job in jobs]

    whole = assigned if isinstance(assigned, Assignment) else Assignment(assigned)
    optional = {"ordered": bool(ordered or whole.ordered), "deferred": ids(whole.deferred), "declined": ids(whole.declined)}
    robots = {robot: ids(own) for robot, own in whole.robots.items()}
    return {"type": "assignment", "robots": robots} | {key: value for key, value in optional.items() if value}


def _needs_situation(allocate: Callable[..., object]) -> bool:
    """A third parameter with a default is the function's own."""
    try:
        inspect.signature(allocate).bind([], [])
    except TypeError:
        return True
    except ValueError:  # a compiled function without a signature
        pass
    return False


def serve_allocator(
    allocate: Callable[[list[str], list[Job]], _Assignment] | Callable[[list[str], list[Job], Situation], _Assignment],
    *,
    ordered: bool = False,
) -> None:
    """Answer lamma's requests until it ends the program.

    `allocate(robots, jobs)` or `allocate(robots, jobs, situation)` returns the jobs, or their ids, by robot. Each job
    must go to one robot that has a bid for it, or to one for each of its `seats`, unless it has a `reward` or the
    function returns an `Assignment` that defers or declines it. What the function prints goes to stderr.

    `ordered` sets `Assignment.ordered` for every answer.
    """
    function: Callable[..., _Assignment] = allocate
    for line in sys.stdin:
        request = json.loads(line)
        robots = [robot["name"] for robot in request["robots"]]
        situation = [Situation(request, sys.stdout)] if _needs_situation(allocate) else []
        with contextlib.redirect_stdout(sys.stderr):
            assigned = function(robots, [_job(job) for job in request["jobs"]], *situation)
        print(json.dumps(_answer(assigned, ordered)), flush=True)
