"""What the robots could still do from a moment on, once their running steps have ended.

Two views bracket the truth. A *witness* is a schedule from the worst state that the team may have assumed, and proves that a job
was possible. A *bound* starts from the best state, ignores batteries, stations and gaps, and proves that a job was impossible.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import permutations, product

from awkward.model import EPS, GAP, INF, Crew, Job, Site, shortest
from awkward.replay import DROP, nominal
from awkward.schedules import Pose, Schedule, extensions, home, schedules
from awkward.timeline import Moment, Timeline
from awkward.trial import Step

# The place of a robot whose running step is aborted later. It also has every tool.
ANYWHERE = ""
# A window with less than this to spare is an appointment.
LEEWAY = 0.01
BUDGET = 2000


@dataclass(frozen=True)
class Witness:
    robots: Crew
    end: float
    has_hand_over: bool = False

    def __str__(self) -> str:
        return f"{'+'.join(self.robots)} could have ended it at {self.end:.3f}{' with a hand-over' * self.has_hand_over}"


def changed(job: Job, **keys: object) -> Job:
    return replace(job, row=job.row | keys)


def is_appointment(site: Site, job: Job) -> bool:
    return any(abs(job.deadline - job.earliest - site.takes(job, crew)) < LEEWAY for crew in site.crews(job, site.robots))


def with_leeway(site: Site, job: Job) -> Job:
    """An appointment can be kept, although a witness needs room for its gaps."""
    return changed(job, deadline=job.deadline + LEEWAY) if is_appointment(site, job) else job


class Prospects:
    def __init__(self, timeline: Timeline, moment: Moment) -> None:
        self.timeline, self.moment, self.run, self.site = timeline, moment, timeline.run, timeline.run.site
        replay, run, now = timeline.replay, self.run, moment.time
        self.available = [it for it in self.site.robots if it not in moment.lost]
        self.done = {name: step for name, step in replay.endings.items() if timeline.is_before(step, moment)}
        self.lies = {name: (place, step) for step, name, place in replay.unloads if timeline.is_before(step, moment)}
        # The jobs with a running step that is aborted later.
        self.unsure = {job.name for it in timeline.running(moment) if it.state != "applied" and (job := run.job_of(it))}
        self.best: dict[str, Pose] = {}
        self.worst: dict[str, Pose] = {}
        absent = timeline.lost_at(now)
        for robot in self.available:
            trail = [(step, pose) for step, pose in replay.trails[robot] if timeline.is_before(step, moment)]
            step, pose = trail[-1] if trail else (None, replay.first[robot])
            free, is_sure = max(now, self.site.shift(robot)[0]), not step or step.end <= now + EPS or step.state == "applied"
            soonest, latest = self._ends(step) if step else (now, now)
            self.best[robot] = replace(pose, time=max(free, soonest), place=pose.place if is_sure else ANYWHERE)
            is_slow = any(start <= now + EPS for start, _, _ in run.slowdowns(robot))
            if is_sure and not is_slow and robot not in absent and not run.is_silent(robot, now):
                self.worst[robot] = replace(pose, time=max(free, latest) + GAP)

    def _ends(self, step: Step) -> tuple[float, float]:
        """The team cannot know whether a running step will keep its nominal time."""
        now = self.moment.time
        if step.end <= now + EPS or step.action == DROP:
            return now, now
        planned = max(now, step.start + nominal(self.run, step))
        return min(planned, step.end), max(planned, step.end)

    def _where_it_lies(self, job: Job) -> Job:
        if job.name not in self.lies:
            return job
        place, step = self.lies[job.name]
        return changed(job, **{"from": place, "earliest": max(job.earliest, self._ends(step)[1])})

    def witness(self, job: Job, keeps_deadline: bool = True) -> Witness | None:
        """The soonest end that is found for the job and its open predecessors alone."""
        site, names = self.site, self.site.closure([job.name]) - self.done.keys()
        is_known = all(self.timeline.arrival(site.jobs[it]) <= self.moment.time + EPS for it in names)
        if job.name in self.done or not is_known or names & self.unsure:
            return None
        jobs = {it: with_leeway(site, self._where_it_lies(site.jobs[it])) for it in sorted(names)}
        if not keeps_deadline:
            jobs[job.name] = changed(jobs[job.name], deadline=INF)
        # A robot with another load is not free of the other jobs.
        poses = {robot: pose for robot, pose in self.worst.items() if pose.load <= names}
        if any(pose.load & names for robot, pose in self.best.items() if robot not in poses):
            return None
        stations = {it.args[-1]: self._ends(it)[1] + GAP for it in self.timeline.running(self.moment) if it.args}
        start = Schedule(poses, {name: self._ends(step)[1] for name, step in self.done.items()}, stations)
        found = [
            Witness(tuple(sorted(it.busy)), it.done[job.name])
            for it in schedules(site, jobs.values(), start, BUDGET)
            if job.name in it.done and self._are_home(it)
        ]
        if keeps_deadline and not found and job.verb == "carry" and len(names) == 1:
            found = list(self._relays(jobs[job.name], start))
        return min(found, key=lambda it: it.end, default=None)

    def _are_home(self, schedule: Schedule) -> bool:
        return all(home(self.site, it, schedule.poses[it]) + LEEWAY < self.site.shift(it)[1] for it in schedule.busy)

    def _carried(self, job: Job, robot: str, start: Schedule) -> Schedule | None:
        """The schedule after this robot has brought the load to `to`."""
        for _ in "pick-up", "put-down":
            step = next(extensions(self.site, job, replace(start, poses={robot: start.poses[robot]})), None)
            if step is None or step.end == INF:
                return None
            start = start.add(job, step)
            if step.ends_job:
                break
        return start

    def _relays(self, job: Job, start: Schedule) -> Iterator[Witness]:
        carriers = [crew[0] for crew in self.site.crews(job, start.poses)]
        holder = next((it for it in carriers if job.name in start.poses[it].load), None)
        for (first, second), place in product(permutations(carriers, 2), self.site.places):
            if holder not in (None, first) or not (half := self._carried(changed(job, to=place), first, start)):
                continue
            whole = self._carried(changed(job, **{"from": place, "earliest": half.last}), second, half)
            if whole and whole.last + LEEWAY < job.deadline and self._are_home(whole):
                yield Witness((first, second), whole.last, has_hand_over=True)

    def _travel(self, robot: str, a: str, b: str) -> float:
        return 0 if a == ANYWHERE else self.site.far(robot, a, b) / self.site.speed(robot)

    def soonest_home(self, robot: str) -> float:
        pose = self.best[robot]
        return pose.time + self._travel(robot, pose.place, self.site.robots[robot]["end"])

    def late_robots(self) -> list[str]:
        """Those that cannot reach their final places within their shifts."""
        away = [it for it, pose in self.best.items() if self.site.robots[it].get("end", pose.place) != pose.place]
        return [it for it in away if self.soonest_home(it) > self.site.shift(it)[1]]

    def _fits_shift(self, robot: str, place: str, end: float) -> bool:
        closes, final = self.site.shift(robot)[1], self.site.robots[robot].get("end")
        # A final place that is out of reach anyway is no obstacle.
        back = self._travel(robot, place, final) if final and self.soonest_home(robot) <= closes else 0
        return end + back <= closes + EPS

    def bound(self, job: Job) -> float:
        """No schedule ends the job sooner, whatever its own deadline is."""
        if job.name in self.done or job.name in self.unsure:
            return self._ends(self.done[job.name])[0] if job.name in self.done else self.moment.time
        firsts = [self.site.jobs[it] for it in job.after]
        ready = max([job.earliest, *map(self._bound_in_time, firsts)])
        return min(self._deliveries(job, ready) if job.verb == "carry" else self._works(job, ready), default=INF)

    def _bound_in_time(self, job: Job) -> float:
        bound = self.bound(job)
        return bound if bound <= job.deadline + EPS or job.name in self.done or job.name in self.unsure else INF

    def is_impossible(self, job: Job) -> bool:
        return self._bound_in_time(job) == INF

    def _works(self, job: Job, ready: float) -> Iterator[float]:
        site, tool = self.site, self.site.work.get(job.verb, {}).get("tool")

        def arrival(robot: str, place: str) -> float:
            pose = self.best[robot]
            if tool in (None, pose.tool) or pose.place == ANYWHERE:
                return pose.time + self._travel(robot, pose.place, place)
            rack = site.data["tools"][tool]
            way = self._travel(robot, pose.place, rack["at"]) + self._travel(robot, rack["at"], place)
            return pose.time + way + float(rack.get("takes", 5))

        for crew, place in product(site.crews(job, self.available), site.spots(job)):
            end = max(ready, *(arrival(it, place) for it in crew)) + site.takes(job, crew)
            if all(self._fits_shift(it, place, end) for it in crew):
                yield end

    def _deliveries(self, job: Job, ready: float) -> Iterator[float]:
        site, to = self.site, job.row["to"]
        handling = {crew[0]: site.takes(job, crew) for crew in site.crews(job, self.available)}
        holder = next((it for it in handling if job.name in self.best[it].load), None)
        origin = self.best[holder].place if holder else self._where_it_lies(job).row["from"]
        loaded = {holder: self.best[holder].time} if holder else {}
        for robot in [] if holder else handling:
            pose = self.best[robot]
            loaded[robot] = max(ready, pose.time + self._travel(robot, pose.place, origin)) + handling[robot]
        for robot, time in loaded.items():
            if self._fits_shift(robot, to, end := time + self._travel(robot, origin, to) + handling[robot]):
                yield end
        if len(handling) < 2:
            return
        # With hand-overs, the load takes each lane at the pace of the quickest carrier, and is handled at least twice more.
        lanes = {(a, b): min(self._travel(it, a, b) for it in handling) for a, b in permutations(site.places, 2)}
        way = 0 if origin == ANYWHERE else shortest(site.places, lanes)[origin, to][0]
        there = min(loaded.values()) + way + 2 * min(handling.values())
        for robot, takes in handling.items():
            pose = self.best[robot]
            if self._fits_shift(robot, to, end := max(there, pose.time + self._travel(robot, pose.place, to)) + takes):
                yield end
