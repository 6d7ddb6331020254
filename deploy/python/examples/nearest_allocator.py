"""A dispatcher that plans nothing ahead: it gives each robot without a load the nearest job, and defers the others.

lamma run --world site --arrivals "poisson 0.5" --allocator "command:python3 nearest_allocator.py"
"""

from lamma import Assignment, Job, Situation, serve_allocator


def allocate(robots: list[str], jobs: list[Job], situation: Situation) -> Assignment:
    assigned: dict[str, list[Job]] = {robot: [] for robot in robots}
    for job in jobs:
        if job.carried:
            assigned[next(iter(job.bids))].append(job)
    waiting = [job for job in jobs if not job.carried]

    def approach(pair: tuple[str, Job]) -> tuple[float, float]:
        robot, job = pair
        return job.bids[robot] - (job.work or 0.0), job.arrived

    pairs = [(robot, job) for job in waiting for robot in job.bids if not assigned[robot]]
    for robot, job in sorted(pairs, key=approach):
        if not assigned[robot] and job in waiting:
            assigned[robot].append(job)
            waiting.remove(job)
    return Assignment(assigned, deferred=waiting)


if __name__ == "__main__":
    serve_allocator(allocate)
