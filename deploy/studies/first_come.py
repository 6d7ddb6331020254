"""An allocator for the couriers of parcels.py: the oldest parcel goes to the free robot that can reach it first.

A robot gets one parcel at a time, and the other parcels are deferred.
"""

from lamma import Assignment, Job, Situation, serve_allocator


def allocate(robots: list[str], jobs: list[Job], situation: Situation) -> Assignment:
    assigned = {next(iter(job.bids)): [job] for job in jobs if job.carried}
    deferred = []
    for job in sorted((job for job in jobs if not job.carried), key=lambda job: job.arrived):
        # A bid is the time until the delivery. Rounding hides the separations between steps.
        offers = [(round(bid, 3), robot) for robot, bid in job.bids.items() if robot not in assigned]
        if offers:
            assigned[min(offers)[1]] = [job]
        else:
            deferred.append(job)
    return Assignment(assigned, deferred=deferred)


if __name__ == "__main__":
    serve_allocator(allocate)
