"""The Hungarian method, in rounds: each gives every robot at most one job, for the least sum of bids."""

from lamma import Job, serve_allocator


def match(cost: list[list[float]]) -> dict[int, int]:
    """The row of each matched column, at the least total cost. There are no more rows than columns."""
    row_of: dict[int, int] = {}
    price = [0.0] * len(cost[0])
    for row, own in enumerate(cost):  # Dijkstra's search for the cheapest augmenting path
        waiting, settled = {c: (own[c] - price[c], -1) for c in range(len(own))}, {}
        while (column := min(waiting, key=waiting.__getitem__)) in row_of:
            settled[column] = waiting.pop(column)
            held = cost[row_of[column]]
            offset = settled[column][0] - held[column] + price[column]
            waiting = {c: min(way, (offset + held[c] - price[c], column)) for c, way in waiting.items()}
        settled[column] = waiting[column]
        for c, (distance, _) in settled.items():
            price[c] += distance - settled[column][0]
        while column >= 0:
            previous = settled[column][1]
            row_of[column], column = row_of.get(previous, row), previous
    return row_of


def allocate(robots: list[str], jobs: list[Job]) -> dict[str, list[Job]]:
    assigned: dict[str, list[Job]] = {robot: [] for robot in robots}
    while jobs:
        idle = 1 + sum(max(job.bids.values()) for job in jobs)  # dearer than any jobs
        row_of = match([[job.bids.get(robot, idle) for job in jobs] + [idle] * len(robots) for robot in robots])
        won = {job: robots[row_of[c]] for c, job in enumerate(jobs) if c in row_of and robots[row_of[c]] in job.bids}
        for job, robot in won.items():
            assigned[robot].append(job)
        jobs = [job for job in jobs if job not in won]
    return assigned


if __name__ == "__main__":
    serve_allocator(allocate)
