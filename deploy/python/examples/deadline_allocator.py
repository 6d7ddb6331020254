"""Earliest deadline first, decided online: each robot gets one job at a time, and the other jobs are deferred.

A job goes to the robot or crew that can finish it first. It is passed over if they would be late, and among jobs without a
deadline the nearest comes first.

lamma run --world rescue --allocator "command:python3 deadline_allocator.py"
"""

import math

from lamma import Assignment, Job, Situation, serve_allocator


def deadline(job: Job) -> float:
    return job.window[1] + (job.work or 0.0) if job.window else math.inf


def finish(robot: str, job: Job, situation: Situation) -> float:
    """When the robot could be done with the job. Only the robots of a crew's first seat have bids."""
    if robot in job.bids:
        return situation.time + job.bids[robot]
    way = situation.travel_times(robot, [situation.at[robot], job.origin])[0][1] if job.origin else 0.0
    return situation.free_at[robot] + way + (job.work or 0.0)


def crew_for(job: Job, robots: set[str], situation: Situation) -> list[str]:
    """The quickest of these robots for each seat. Empty if they cannot be in time."""
    crew: list[str] = []
    for seat in job.seats or [tuple(job.bids)]:
        offers = [(finish(robot, job, situation), robot) for robot in seat if robot in robots and robot not in crew]
        if not offers or min(offers)[0] > deadline(job) and not job.carried:
            return []
        crew.append(min(offers)[1])
    return crew


def allocate(robots: list[str], jobs: list[Job], situation: Situation) -> Assignment:
    assigned: dict[str, list[Job]] = {}
    begun: set[str] = set()
    deferred, declined = [], []
    for job in sorted(jobs, key=lambda job: (not job.carried, deadline(job), min(job.bids.values()))):
        free = set(robots) if job.carried else set(robots) - set(assigned)
        if begun.issuperset(job.after) and (crew := crew_for(job, free, situation)):
            begun.add(job.id)
            for robot in crew:
                assigned.setdefault(robot, []).append(job)
        elif crew_for(job, set(robots), situation):
            deferred.append(job)
        else:
            declined.append(job)
    return Assignment(assigned, deferred=deferred, declined=declined)


if __name__ == "__main__":
    serve_allocator(allocate)
