"""Schedules without hand-overs and recharges. Each one that is found is a witness that its jobs can be done."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from itertools import product

from awkward.model import GAP, INF, Job, Site

# The required jobs, the reward, and the negated makespan.
Score = tuple[int, float, float]


@dataclass(frozen=True)
class Pose:
    """A robot, from the time at which it is free."""

    time: float
    place: str
    tool: str | None = None
    # The names of the `carry` jobs aboard.
    load: frozenset[str] = frozenset()
    charge: float = INF


@dataclass(frozen=True)
class Extension:
    """One more step of a job, with the way there."""

    moved: dict[str, Pose]
    end: float
    ends_job: bool = True
    station: str | None = None


@dataclass(frozen=True)
class Schedule:
    poses: dict[str, Pose]
    # When each job ends, and when each station is free.
    done: dict[str, float] = field(default_factory=dict)
    stations: dict[str, float] = field(default_factory=dict)
    busy: frozenset[str] = frozenset()
    # The end of the step that was added last.
    last: float = 0

    def add(self, job: Job, step: Extension) -> "Schedule":
        done = self.done | {job.name: step.end} if step.ends_job else self.done
        stations = self.stations | {step.station: step.end + GAP} if step.station else self.stations
        return Schedule(self.poses | step.moved, done, stations, self.busy.union(step.moved), step.end)


def first_poses(site: Site) -> dict[str, Pose]:
    return {
        name: Pose(site.shift(name)[0] and site.shift(name)[0] + GAP, row["at"], charge=site.kind(name).get("range", INF))
        for name, row in site.robots.items()
    }


def go(site: Site, robot: str, pose: Pose, place: str) -> Pose:
    """Never recharges, and keeps the charge to reach a charger."""
    charge = pose.charge - site.far(robot, pose.place, place)
    reserve = min((site.far(robot, place, it) for it in site.data.get("chargers", [])), default=0)
    is_flat = pose.charge < INF and charge < reserve + 0.05
    return replace(pose, time=INF if is_flat else pose.time + site.trip(robot, pose.place, place), place=place, charge=charge)


def home(site: Site, robot: str, pose: Pose) -> float:
    """When the robot's last step ends, or INF if that is after its shift."""
    end = site.robots[robot].get("end", pose.place)
    time = go(site, robot, pose, end).time if end != pose.place else pose.time
    return time - GAP if time - GAP <= site.shift(robot)[1] else INF


def extensions(site: Site, job: Job, schedule: Schedule) -> Iterator[Extension]:
    """Each way to add the job's next step as early as possible."""
    poses = schedule.poses
    ready = max([job.earliest, *(schedule.done[it] + GAP for it in job.after)]) + (GAP if job.earliest else 0)
    if job.verb == "carry":
        holder = next((it for it, pose in poses.items() if job.name in pose.load), None)
        for robot in [holder] if holder else [crew[0] for crew in site.crews(job, poses)]:
            pose = go(site, robot, poses[robot], job.row["to" if holder else "from"])
            load = pose.load ^ {job.name}
            end = max(pose.time, ready) + site.takes(job, [robot])
            if sum(site.jobs[it].row.get("weight", 1) for it in load) <= site.kind(robot)["payload"]:
                yield Extension({robot: replace(pose, time=end + GAP, load=load)}, end, ends_job=bool(holder))
        return
    verb = site.work.get(job.verb, {})
    for crew, place in product(site.crews(job, poses), site.spots(job)):
        there = {}
        for robot in crew:
            pose = poses[robot]
            if verb.get("tool", pose.tool) != pose.tool:
                rack = site.data["tools"][verb["tool"]]
                pose = go(site, robot, pose, rack["at"])
                pose = replace(pose, time=pose.time + rack.get("takes", 5) + GAP, tool=verb["tool"])
            there[robot] = go(site, robot, pose, place)
        station = place if "stations" in verb else None
        free = schedule.stations.get(station, 0) if station else 0
        end = max(ready, free, *(it.time for it in there.values())) + site.takes(job, crew)
        yield Extension({robot: replace(it, time=end + GAP) for robot, it in there.items()}, end, station=station)


def schedules(site: Site, jobs: Collection[Job], start: Schedule, budget: int) -> Iterator[Schedule]:
    """Up to `budget` schedules of any of these jobs. Their steps keep deadlines and shifts, but the ways home are not checked."""
    todo = [start]
    for _ in range(budget):
        if not todo:
            return
        schedule, longer = todo.pop(), []
        yield schedule
        for job in jobs:
            if job.name not in schedule.done and all(it in schedule.done for it in job.after):
                for step in extensions(site, job, schedule):
                    limit = min(job.deadline, *(site.shift(it)[1] for it in step.moved))
                    # Steps are added in the order of their ends.
                    if schedule.last <= step.end < INF and step.end + 2 * GAP <= limit:
                        longer.append(schedule.add(job, step))
        todo += reversed(longer)


def best_score(site: Site, budget: int = 20_001) -> Score | None:
    scores = []
    for schedule in schedules(site, [site.jobs[it] for it in sorted(site.jobs)], Schedule(first_poses(site)), budget):
        poses, done = schedule.poses, [site.jobs[it] for it in schedule.done]
        moving = [it for it, pose in poses.items() if it in schedule.busy or site.robots[it].get("end", pose.place) != pose.place]
        makespan = max((home(site, it, poses[it]) for it in moving), default=0)
        if makespan < INF and not any(pose.load for pose in poses.values()):
            scores.append(score_of(done, makespan))
    return max(scores, default=None)


def score_of(done: Collection[Job], makespan: float) -> Score:
    return sum(it.is_required for it in done), sum(it.row.get("reward", 0) for it in done), -makespan
