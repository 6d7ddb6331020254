"""Finds work that idle robots could still have done, by constructing a schedule for it.

The schedule only extends the run, and begins after the last surprise. The team thus knew all that it needed to find it.
"""

import math
from dataclasses import dataclass, replace

from combined.replay import Pose, Replay
from combined.rules import Job, crews, distances, duration, shift

# Covers the gaps between dependent steps, and the rounding of distances.
SPARE_S, SPARE_M = 0.25, 0.05


@dataclass(frozen=True)
class Schedule:
    poses: dict[str, Pose]
    done: dict[str, float]
    taken: dict[tuple[str, str], float]

    def copy(self) -> "Schedule":
        return Schedule(dict(self.poses), dict(self.done), dict(self.taken))


class Leftovers:
    def __init__(self, replay: Replay) -> None:
        self.replay, self.site = replay, replay.site
        self.far = {name: distances(self.site, robot.kind) for name, robot in replay.robots.items()}
        self.start = Schedule({}, replay.done, replay.taken)
        for name, robot in replay.robots.items():
            if name not in replay.history.dead:
                # A robot that has gone home could have stayed out instead.
                later = [pose for pose in robot.idle if pose.time >= replay.calm]
                self.start.poses[name] = later[0] if later else replace(robot.pose, time=replay.calm)

    def can_do(self, names: list[str]) -> bool:
        """Whether these jobs fit together, in this order."""
        schedule = self.start
        for name in names:
            longer = self.with_job(schedule, name)
            if longer is None:
                return False
            schedule = longer
        return True

    def can_end(self, robot: str, schedule: Schedule) -> bool:
        end = self.site["robots"][robot].get("end")
        trial = schedule.copy()
        return end is None or self.travel(trial, robot, end) and trial.poses[robot].time < math.inf

    def is_stranded(self, robot: str) -> bool:
        pose = self.replay.robots[robot].pose
        return pose.charge < self.reserve(robot, pose.place) - SPARE_M

    def with_job(self, schedule: Schedule, name: str) -> Schedule | None:
        """Adds the job and its missing predecessors, each with the robots that end it first."""
        if name in schedule.done:
            return schedule
        job = self.replay.jobs[name]
        for first in job.after:
            longer = self.with_job(schedule, first)
            if longer is None:
                return None
            schedule = longer
        ready = max([job.earliest, *(schedule.done[first] for first in job.after)])
        verb = self.site["work"].get(job.verb, {})
        best = None
        for crew in crews(self.site, job, schedule.poses):
            for place in verb.get("stations", [job.row.get("at")]):
                trial = schedule.copy()
                end = self.carry(trial, job, crew[0], ready) if job.verb == "carry" else self.work(trial, job, crew, place, ready)
                if end + SPARE_S < job.deadline and all(self.can_end(robot, trial) for robot in crew):
                    trial.done[name] = end
                    if best is None or end < best.done[name]:
                        best = trial
        return best

    def carry(self, schedule: Schedule, job: Job, name: str, ready: float) -> float:
        """Returns the job's end, which is infinite if the robot cannot do it."""
        robot = self.replay.robots[name]
        if robot.load or job.thing not in self.replay.lies:
            return math.inf
        # The item may lie there only since another robot has put it down.
        if progress := self.replay.progress.get(f"carry {job.thing}"):
            ready = max(ready, progress.end or 0)
        for place in self.replay.lies[job.thing], job.row["to"]:
            if not self.travel(schedule, name, place):
                return math.inf
            ready = self.spend(schedule, (name,), ready, duration(self.site, job, [name]))
        return ready

    def work(self, schedule: Schedule, job: Job, crew: tuple[str, ...], place: str, ready: float) -> float:
        """Returns the job's end, which is infinite if the crew cannot do it."""
        verb = self.site["work"][job.verb]
        for name in crew:
            if "tool" in verb and schedule.poses[name].tool != verb["tool"]:
                rack = self.site["tools"][verb["tool"]]
                if not self.travel(schedule, name, rack["at"]):
                    return math.inf
                self.spend(schedule, (name,), 0, rack["takes"])
                schedule.poses[name] = replace(schedule.poses[name], tool=verb["tool"])
            if not self.travel(schedule, name, place):
                return math.inf
        if "stations" not in verb:
            return self.spend(schedule, crew, ready, duration(self.site, job, crew))
        return self.use(schedule, ("station", place), crew, ready, duration(self.site, job, crew))

    def travel(self, schedule: Schedule, name: str, place: str) -> bool:
        """Recharges on the way if the robot could not otherwise go on from there to a charger."""
        far, kind = self.far[name], self.replay.robots[name].kind
        pose, reserve = schedule.poses[name], self.reserve(name, place) + SPARE_M
        if far[pose.place][place] + reserve > pose.charge:
            detours = []
            for charger in self.site["chargers"]:
                if far[pose.place][charger] <= pose.charge and far[charger][place] + reserve <= kind["range"]:
                    detours.append((far[pose.place][charger] + far[charger][place], charger))
            if not detours:
                return False
            _, charger = min(detours)
            self.move(schedule, name, charger)
            self.use(schedule, ("charger", charger), (name,), 0, kind["recharge"])
            schedule.poses[name] = replace(schedule.poses[name], charge=kind["range"])
        self.move(schedule, name, place)
        return True

    def reserve(self, name: str, place: str) -> float:
        return min((self.far[name][place][charger] for charger in self.site.get("chargers", [])), default=0)

    def move(self, schedule: Schedule, name: str, place: str) -> None:
        pose = schedule.poses[name]
        way = self.far[name][pose.place][place]
        schedule.poses[name] = replace(pose, place=place, charge=pose.charge - way)
        self.spend(schedule, (name,), 0, way / self.replay.robots[name].kind["speed"])

    def use(self, schedule: Schedule, what: tuple[str, str], crew: tuple[str, ...], ready: float, takes: float) -> float:
        schedule.taken[what] = self.spend(schedule, crew, max(ready, schedule.taken.get(what, 0)), takes)
        return schedule.taken[what]

    def spend(self, schedule: Schedule, crew: tuple[str, ...], ready: float, takes: float) -> float:
        """Returns the end, which is infinite if it is after a member's shift."""
        starts, ends = zip(*(shift(self.site, name) for name in crew), strict=True)
        end = max(ready, *starts, *(schedule.poses[name].time for name in crew)) + takes * max(map(self.replay.history.slowness, crew))
        if end + SPARE_S > min(ends):
            end = math.inf
        for name in crew:
            schedule.poses[name] = replace(schedule.poses[name], time=end)
        return end
