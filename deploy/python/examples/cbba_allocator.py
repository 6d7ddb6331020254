"""The consensus-based bundle algorithm, CBBA (Choi, Brunet and How, 2009), for robots that all hear each other.

In each round, every robot adds the jobs to its bundle for which it outbids all that it has heard of, and then sends its
bids. One that is outbid drops that job and all that it added later. A job's reward falls with the time at which it is
done. Each robot keeps to its path, which ignores time windows.

The rounds are simulated in one process, and lamma needs exactly one robot for each job. Robots that do not agree would have
their conflicts settled centrally, at no cost. So the share of lost messages, the first argument, must be 0, and the program
fails if there is no agreement after the most rounds, which is the second.

lamma run --world site --allocator "command:python3 cbba_allocator.py"
"""

import math
import sys
from functools import partial

from lamma import Job, Situation, serve_allocator

# What is left of a reward after the time of a mean bid.
DISCOUNT = 0.8


class Agent:
    def __init__(self, name: str, situation: Situation, unit: float, first: list[Job]) -> None:
        self.name, self.situation, self.unit = name, situation, unit
        self.first = self.path = tuple(first)
        # Its bids, in the order in which it made them.
        self.bundle: dict[Job, float] = {}
        self.heard: dict[str, dict[Job, float]] = {}
        self.known: dict[tuple[Job, ...], float] = {}

    def reward(self, path: tuple[Job, ...]) -> float:
        if path not in self.known:
            time = total = 0.0
            for before, job in zip((None, *path), path, strict=False):
                time += self.situation.duration(self.name, job, before)
                total += DISCOUNT ** (time / self.unit)
            self.known[path] = total
        return self.known[path]

    def build_bundle(self, jobs: list[Job]) -> None:
        """Builds it anew, which keeps it up to the first job at which the news matter."""
        rivals = {job: (-math.inf, "") for job in jobs if self.name in job.bids and job not in self.first}
        for rival, bids in self.heard.items():
            rivals.update({job: max(rivals[job], (bid, rival)) for job, bid in bids.items() if job in rivals})
        self.path, self.bundle, ceiling = self.first, {}, math.inf
        while True:
            path, offers = self.path, []
            for job, to_beat in rivals.items():
                longer = max(((*path[:at], job, *path[at:]) for at in range(len(self.first), len(path) + 1)), key=self.reward)
                gain = self.reward(longer) - self.reward(path)
                # The rounds converge only if no bid exceeds an earlier one of its bundle.
                if (min(gain, ceiling), self.name) > to_beat:
                    offers.append((gain, job, longer))
            if not offers:
                return
            gain, job, self.path = max(offers, key=lambda offer: offer[0])
            self.bundle[job] = ceiling = min(gain, ceiling)
            del rivals[job]


def allocate(rounds: int, robots: list[str], jobs: list[Job], situation: Situation) -> dict[str, tuple[Job, ...]]:
    bids = [bid for job in jobs for bid in job.bids.values()]
    # Loads that are on board are delivered first.
    carried = {robot: [job for job in jobs if job.carried and robot in job.bids] for robot in robots}
    agents = [Agent(robot, situation, sum(bids) / len(bids) or 1.0, carried[robot]) for robot in robots]
    informed = set(agents)
    for _ in range(rounds):
        while informed:
            informed.pop().build_bundle(jobs)
        news = [(a, b) for a in agents for b in agents if a is not b and b.heard.get(a.name) != a.bundle]
        if not news:
            return {agent.name: agent.path for agent in agents}
        for sender, receiver in news:
            receiver.heard[sender.name] = sender.bundle
            informed.add(receiver)
    sys.exit(f"the robots do not agree after {rounds} rounds: allow more")


if __name__ == "__main__":
    if len(sys.argv) > 1 and float(sys.argv[1]) != 0:
        sys.exit("the share of lost messages must be 0: conflicts would be settled centrally, so a loss would seem to cost nothing")
    serve_allocator(partial(allocate, int(sys.argv[2]) if len(sys.argv) > 2 else 1000), ordered=True)
