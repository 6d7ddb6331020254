"""A weak greedy dispatcher, which writes the reference plan for the delivery world of the benchmark `twists`.

It is a discrete-event simulation with a process for each robot and the lift. A process is a generator that yields its
next step, or None to wait. `site.has` tests for a twist: an optional feature of the world, such as batteries.
"""

import heapq
from enum import IntEnum, auto

from sites.standard.site import Job, Site
from sites.standard.travel import Process, Travel, until

FULL = 80  # a battery's level
TICKS = 1000  # in a unit of time
GAP = 2  # the ticks between two happenings, so that their order is never in doubt
MOMENT = 100  # the ticks after which a waiting process looks again
PATIENCE = 99 * TICKS


class Stage(IntEnum):
    OPEN = auto()
    CLAIMED = auto()
    PICKED_UP = auto()
    DONE = auto()


class Dispatcher(Travel):
    """A free robot takes a job that is near and long."""

    def __init__(self, site: Site) -> None:
        super().__init__(site)
        self.stages = dict.fromkeys(site.trips(), Stage.OPEN)
        self.tool = dict(site.tool)
        self.calls: list[Job] = []  # the jobs that want a partner
        self.helped: dict[str, str] = {}  # for each partner that has arrived, the item of its last call
        self.booked: list[str] = []  # machines
        self.delivered: dict[str, float] = {}

    def follows(self, job: Job, stage: Stage) -> bool:
        """Whether the job before this one, if any, has reached the stage."""
        return job.after is None or self.stages[job.after] >= stage

    def hub(self, a: str, b: str) -> str:
        return min(self.site.hubs, key=lambda hub: self.time(a, hub, b))

    def racks(self, r: str, job: Job) -> list[str]:
        """The rack on the way to the job, if the robot needs another tool."""
        is_needed = self.site.has("tools") and self.tool[r] != self.tool[job.item]
        return [self.hub(self.at[r], job.source)] if is_needed else []

    def open_jobs(self, r: str) -> list[Job]:
        needed = Stage.DONE if self.site.has("relay") else Stage.CLAIMED
        ready = (job for job, stage in self.stages.items() if stage == Stage.OPEN and self.follows(job, needed))
        return [job for job in ready if self.site.may(r, job.source, job.target)]

    def worker(self, r: str) -> Process:
        def score(job: Job) -> float:
            return self.time(self.at[r], *self.racks(r, job), job.source) - self.time(job.source, job.target) / 2

        while True:
            yield from until(lambda: self.calls or self.open_jobs(r))
            if self.calls:
                yield from self.assist(r, self.calls.pop())
            else:
                yield from self.deliver(r, min(self.open_jobs(r), key=score))

    def assist(self, r: str, job: Job) -> Process:
        yield from self.go(r, job.target)
        self.helped[r] = job.item
        yield from until(lambda: self.stages[job] == Stage.DONE)

    def deliver(self, r: str, job: Job) -> Process:
        site = self.site
        home = job.source if site.has("kiva") else job.target
        self.stages[job] = Stage.CLAIMED
        if job.item in site.heavy:
            self.calls.append(job)
        yield from self.prepare(r, job, home)
        yield from self.fetch(r, job)
        if site.has("machine", "oven"):
            yield from self.bake(r, job, home)
        if site.has("kiva"):
            yield from self.go(r, job.target)
            yield self.do("show", r=r, o=f"o{job.item}", i=job.item, a=job.target)
        yield from self.go(r, home)
        if site.has("order"):
            yield from until(lambda: self.follows(job, Stage.DONE))
        yield self.do("drop", r=r, i=job.item, a=home, c="c0")
        if job.item in site.heavy:
            yield from until(lambda: job.item in self.helped.values())
            partner = next(s for s, item in self.helped.items() if item == job.item)
            yield self.do("fit", r=r, s=partner, i=job.item, a=home)
        self.stages[job] = Stage.DONE
        self.delivered[job.item] = self.now

    def prepare(self, r: str, job: Job, home: str) -> Process:
        """Charges, and changes the tool."""
        racks = self.racks(r, job)
        trip = self.time(self.at[r], job.source, job.target, home, self.hub(home, home))
        if self.site.has("charge") and 2 * self.level[r] < trip:
            charger = self.hub(self.at[r], self.at[r])
            yield from self.go(r, charger)
            yield from self.using(charger, 2, self.do("charge", (FULL - self.level[r]) / 4, r=r, a=charger))
            self.level[r] = FULL
        for rack in racks:
            yield from self.go(r, rack)
            yield self.do("swap", r=r, t=self.tool[r], u=self.tool[job.item], a=rack)
            self.tool[r] = self.tool[job.item]

    def fetch(self, r: str, job: Job) -> Process:
        yield from self.go(r, job.source)
        below = None
        if self.site.has("stacks"):
            yield from until(lambda: self.follows(job, Stage.PICKED_UP))
            below = next((other for other in self.stages if other.after is job), None)
        if below:
            yield self.do("unstack", r=r, i=job.item, j=below.item, a=job.source)
        else:
            yield self.do("pick", r=r, i=job.item, a=job.source, t=self.tool[job.item], c="c0")
        self.stages[job] = Stage.PICKED_UP

    def bake(self, r: str, job: Job, home: str) -> Process:
        machines = self.site.machines
        m = min(machines, key=lambda m: self.time(job.source, machines[m], home) + 16 * self.booked.count(m))
        self.booked.append(m)
        yield from self.go(r, machines[m])
        steps = [self.do(name, r=r, i=job.item, m=m, a=machines[m]) for name in ("load", "bake", "unload")]
        yield from self.using(m, 1, *steps)
        self.booked.remove(m)

    def processes(self) -> list[Process]:
        def pairs(kind: str) -> list[tuple[str, str]]:
            links = self.site.links
            return [(a, b) for a in links for b, link in links[a].items() if a > b and link.kind == kind]

        robots = list(self.at)[:: 2 if self.site.has("carrier") else 1]  # a truck has no process of its own
        doormen = [self.doorman(robots.pop(), a, b) for a, b in pairs("door") if self.site.has("held")]
        return [*doormen, *map(self.worker, robots), *(self.lift(a, b) for a, b in pairs("shaft"))]

    def plan(self) -> str:
        processes = self.processes()
        queue = [(0, number) for number in range(len(processes))]
        happenings: set[int] = set()
        start = -GAP
        lines = []
        while any(stage != Stage.DONE for stage in self.stages.values()):
            tick, number = heapq.heappop(queue)
            if tick >= start + PATIENCE:
                raise RuntimeError(f"the dispatcher is stuck after {start / TICKS}")
            self.now = tick / TICKS
            step = next(processes[number])
            if step is None:
                heapq.heappush(queue, (tick + MOMENT, number))
                continue
            start = max(tick, start + GAP)
            length = round(step.duration * TICKS)
            while {start, start + length} & happenings:
                start += GAP
            happenings |= {start, start + length}
            lines.append(f"{start / TICKS:.3f}: {step.text} [{step.duration:.3f}]\n")
            heapq.heappush(queue, (start + length + GAP, number))
        return "".join(lines)
