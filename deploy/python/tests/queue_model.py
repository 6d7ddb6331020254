"""A queue with first-come service and failing attempts, as a SimPy model and as a lamma world with its allocator.

The model shares no code with lamma. Run as a program, this file is the allocator.
"""

import json
import sys
from collections.abc import Generator, Mapping, Sequence
from typing import Any

DOMAIN = """(define (domain shop) (:requirements :typing :durative-actions :numeric-fluents) (:types robot job)
  (:predicates (idle ?r - robot) (open ?j - job) (done ?j - job)) (:functions (length ?j - job))
  (:durative-action work :parameters (?r - robot ?j - job) :duration (= ?duration (length ?j))
    :condition (and (at start (idle ?r)) (at start (open ?j)))
    :effect (and (at start (not (idle ?r))) (at start (not (open ?j))) (at end (idle ?r)) (at end (done ?j)))))"""


def problem(robots: Sequence[str], lengths: Mapping[str, float]) -> str:
    init = [f"(idle {robot})" for robot in robots] + [f"(open {job}) (= (length {job}) {time})" for job, time in lengths.items()]
    return f"""(define (problem day) (:domain shop) (:objects {" ".join(robots)} - robot {" ".join(lengths)} - job)
  (:init {" ".join(init)}) (:goal (and {" ".join(f"(done {job})" for job in lengths)})))"""


def completions(
    robots: Sequence[str], lengths: Mapping[str, float], arrivals: Mapping[str, float], failures: Mapping[str, Sequence[float]]
) -> dict[str, float]:
    """When each job is done. A robot's first attempt from each of its failure times on fails, and the job queues again."""
    import simpy  # The allocator runs without site packages.

    env = simpy.Environment()
    queue, idle = simpy.PriorityStore(env), simpy.PriorityStore(env)
    pending = {robot: sorted(failures.get(robot, [])) for robot in robots}
    done: dict[str, float] = {}

    def arrive(job: str) -> Generator[Any, Any, None]:
        yield env.timeout(arrivals[job])
        yield queue.put((arrivals[job], job))

    def attempt(robot: str, job: str) -> Generator[Any, Any, None]:
        fails = bool(pending[robot]) and pending[robot][0] <= env.now
        yield env.timeout(lengths[job])
        if fails:
            pending[robot].pop(0)
            yield queue.put((arrivals[job], job))
        else:
            done[job] = env.now
        yield idle.put(robot)

    def dispatch() -> Generator[Any, Any, None]:
        while True:
            # Each choice waits until both a robot and a job are there, and then takes the first of each.
            robot = yield idle.get()
            entry = yield queue.get()
            yield idle.put(robot) & queue.put(entry)
            robot, (_, job) = (yield idle.get()), (yield queue.get())
            env.process(attempt(robot, job))

    for robot in robots:
        idle.put(robot)
    for job in lengths:
        env.process(arrive(job))
    env.process(dispatch())
    env.run()
    return done


def allocate() -> None:
    """Give each job, in the order in which they were first offered, to the robot that is free first."""
    first_seen: dict[str, float] = {}
    for line in sys.stdin:
        request = json.loads(line)
        waits = {robot["name"]: robot["free_at"] - request["time"] for robot in request["robots"]}
        free = dict(waits)
        lists: dict[str, list[str]] = {robot: [] for robot in waits}
        for job in sorted(request["jobs"], key=lambda job: (first_seen.setdefault(job["goal"][0], request["time"]), job["goal"])):
            robot = min(free, key=lambda robot: (free[robot], robot))
            free[robot] += job["bids"][robot] - waits[robot]
            lists[robot].append(job["id"])
        print(json.dumps({"type": "assignment", "robots": lists, "ordered": True}), flush=True)


if __name__ == "__main__":
    allocate()
