"""Gives out one job after the other: always the job and robot that would be done first.

lamma run --world site --allocator "command:python3 greedy_allocator.py"
"""

from lamma import Job, serve_allocator


def allocate(robots: list[str], jobs: list[Job]) -> dict[str, list[Job]]:
    assigned: dict[str, list[Job]] = {robot: [] for robot in robots}
    busy = dict.fromkeys(robots, 0.0)
    left = list(jobs)
    while left:
        ends = ((busy[robot] + bid, at, robot) for at, job in enumerate(left) for robot, bid in job.bids.items())
        end, at, robot = min(ends)
        busy[robot] = end
        assigned[robot].append(left.pop(at))
    return assigned


if __name__ == "__main__":
    serve_allocator(allocate)
