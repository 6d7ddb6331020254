"""A first-come dispatcher: the oldest job goes to the robot without a load that can finish it first.

A robot gets one job at a time, and the other jobs are deferred.

lamma run --world site --arrivals "poisson 0.5" --allocator "command:python3 first_come_allocator.py"
"""

from lamma import Assignment, Job, Situation, serve_allocator


def allocate(robots: list[str], jobs: list[Job], situation: Situation) -> Assignment:
    assigned = {next(iter(job.bids)): [job] for job in jobs if job.carried}
    deferred = []
    for job in sorted((job for job in jobs if not job.carried), key=lambda job: job.arrived):
        offers = [(round(bid, 3), robot) for robot, bid in job.bids.items() if robot not in assigned]
        if offers:
            assigned[min(offers)[1]] = [job]
        else:
            deferred.append(job)
    return Assignment(assigned, deferred=deferred)


if __name__ == "__main__":
    serve_allocator(allocate)
