"""A reference dispatcher for deliveries on exclusive places.

Each robot takes the nearest open delivery, and moves by priority inheritance with backtracking (Okumura et al. 2019).
Plans are in the words of the first encoding.
"""

import random
from collections import defaultdict, deque

from instances import Site

TRIES = 50
MOST_ROUNDS = 1000
# Priority inheritance alone can be stuck for ever at a dead end.
RESHUFFLE = 0.05

Plan = list[tuple[int, str]]  # each step with its start


def distances_to(goal: str, site: Site) -> dict[str, int]:
    found, queue = {goal: 0}, deque([goal])
    while queue:
        place = queue.popleft()
        for origin, to in site.edges:
            if to == place and origin not in found:
                found[origin] = found[place] + 1
                queue.append(origin)
    return found


class Dispatcher:
    def __init__(self, site: Site, distance: dict[str, dict[str, int]], seed: int) -> None:
        self.site, self.distance, self.rng = site, distance, random.Random(seed)
        self.exits = {place: [to for origin, to in site.edges if origin == place] for place in site.places}
        self.at = list(site.starts)
        self.open = list(range(len(site.trips)))
        self.job: dict[int, int] = {}
        self.loaded: set[int] = set()
        self.parking = list(site.starts)
        self.decided: set[int] = set()
        self.plan: Plan = []
        self.ready: dict[int | str, int] = defaultdict(int)

    def record(self, step: str, *uses: int | str) -> None:
        """Starts the step as soon as the robot and the places that it uses have done their earlier steps."""
        start = max(self.ready[used] for used in uses)
        self.ready.update(dict.fromkeys(uses, start + 1))
        self.plan.append((start, step))

    def goal(self, robot: int) -> str:
        return self.site.trips[self.job[robot]][robot in self.loaded] if robot in self.job else self.parking[robot]

    def work(self, robot: int) -> None:
        here = self.at[robot]
        if robot in self.loaded and self.goal(robot) == here:
            self.record(f"(unload r{robot} t{self.job.pop(robot)} {here})", robot)
            self.loaded.remove(robot)
            self.parking[robot] = here
        if robot not in self.job and self.open:
            self.job[robot] = min(self.open, key=lambda job: self.distance[self.site.trips[job][0]][here])
            self.open.remove(self.job[robot])
        if robot in self.job and robot not in self.loaded and self.goal(robot) == here:
            self.record(f"(load r{robot} t{self.job[robot]} {here})", robot)
            self.loaded.add(robot)

    def move(self, robot: int, pushed: bool) -> bool:
        """Takes the best place that is free or whose robot can be pushed away. False if the robot stays."""
        self.decided.add(robot)
        here, distance = self.at[robot], self.distance[self.goal(robot)]
        options = self.exits[here] + ([] if pushed else [here])
        for place in sorted(options, key=lambda place: (distance[place], self.rng.random())):
            if place == here:
                break
            other = self.at.index(place) if place in self.at else None
            if other is None or (other not in self.decided and self.move(other, pushed=True)):
                self.record(f"(drive r{robot} {here} {place})", robot, here, place)
                self.at[robot] = place
                if pushed and self.parking[robot] == here:
                    self.parking[robot] = place
                return True
        if pushed and self.parking[robot] == here:
            # An idle robot that cannot give way, as in a dead end, leaves of its own accord.
            self.parking[robot] = self.rng.choice(self.site.places)
        return False

    def run(self) -> Plan | None:
        order = list(range(len(self.at)))
        for _ in range(MOST_ROUNDS):
            for robot in order:
                self.work(robot)
            if not self.job:
                end = max(start for start, step in self.plan if step.startswith("(unload"))
                return sorted(step for step in self.plan if step[0] <= end)
            if self.rng.random() < RESHUFFLE:
                self.rng.shuffle(order)
            self.decided.clear()
            for robot in order:
                if self.goal(robot) != self.at[robot] and robot not in self.decided:
                    self.move(robot, pushed=False)
        return None


def dispatch(site: Site) -> Plan:
    """The shortest plan of all tries."""
    distance = {place: distances_to(place, site) for place in site.places}
    plans = [plan for seed in range(TRIES) if (plan := Dispatcher(site, distance, seed).run())]
    if not plans:
        raise SystemExit("the reference dispatcher found no plan")
    return min(plans, key=lambda plan: plan[-1][0])
