"""An allocator that gives each robot one job, and defers the others."""

import json
import sys

for line in sys.stdin:
    robots, deferred = {}, []
    for job in sorted(json.loads(line)["jobs"], key=lambda job: not job.get("carried")):
        free = [robot for robot in job["bids"] if robot not in robots]
        if free:
            robots[min(free, key=job["bids"].get)] = [job["id"]]
        else:
            deferred.append(job["id"])
    print(json.dumps({"type": "assignment", "robots": robots, "deferred": deferred}), flush=True)
