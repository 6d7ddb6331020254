"""Replays the steps of a run against its site."""

from dataclasses import replace

from combined.history import words_of
from combined.rules import Finding

from awkward.model import EPS, FEW_GAPS, GAP, INF, Job
from awkward.schedules import Pose, first_poses
from awkward.trial import MOVES, UNLOADS, Run, Step

# The action that stands for the drop of a lost robot's load.
DROP = "drop"


def nominal(run: Run, step: Step) -> float:
    """How long the step takes without a fault."""
    site, lead = run.site, step.crew[0]
    if step.action in MOVES:
        return site.lane(lead, step.args[0], step.args[1]) / site.speed(lead)
    if step.action == "recharge":
        return float(site.kind(lead).get("recharge", 1))
    if step.action == "change-tool":
        return float(site.data["tools"][step.args[1]].get("takes", 5))
    job = run.job_of(step)
    return site.takes(job, step.crew) if job else step.end - step.start


class Replay:
    def __init__(self, run: Run) -> None:
        # Deadlines and shifts are extended by the gaps between the steps, or by a few gaps in any case.
        self.allowance = GAP * max(FEW_GAPS, len(run.steps)) + EPS
        self.run, self.site = run, run.site
        self.findings: list[Finding] = []
        # For each job: the step that has ended it, the start of its first one, and its robots.
        self.endings: dict[str, Step] = {}
        self.began: dict[str, float] = {}
        self.hands: dict[str, set[str]] = {}
        self.first = {name: replace(pose, time=0) for name, pose in first_poses(self.site).items()}
        # Each robot after each of its steps, and where each step has left a load.
        self.trails: dict[str, list[tuple[Step, Pose]]] = {name: [] for name in self.site.robots}
        self.unloads: list[tuple[Step, str, str]] = []
        self._lies = {job.name: (job.row["from"], 0.0) for job in self.site.jobs.values() if job.verb == "carry"}
        self._taken: dict[tuple[str, str], float] = {}
        drops = [
            Step([robot], DROP, [], it.get("time", 0), it.get("time", 0))
            for it in run.events("happened")
            if "drop-load" in it["what"]
            for robot in self.site.robots.keys() & map(run.name, words_of(it["what"]))
        ]
        for step in sorted(run.steps + drops, key=lambda it: (it.start, it.action != DROP)):
            if step.action == DROP:
                self._drop(step)
            else:
                self._take(step)
        self.done = {name: step.end for name, step in self.endings.items()}

    def pose(self, robot: str, time: float = INF) -> Pose:
        """After the robot's last step that has ended by then."""
        return next((pose for _, pose in reversed(self.trails[robot]) if pose.time <= time), self.first[robot])

    def _say(self, code: str, text: object) -> None:
        self.findings.append((code, str(text)))

    def _drop(self, step: Step) -> None:
        pose = self.pose(step.crew[0])
        for job in (self.site.jobs[it] for it in pose.load):
            self._unload(step, job, pose.place)
            if pose.place == job.row["to"] and step.end <= job.deadline:
                self.endings[job.name] = step
        self.trails[step.crew[0]].append((step, replace(pose, time=max(step.end, pose.time), load=frozenset())))

    def _unload(self, step: Step, job: Job, place: str) -> None:
        self._lies[job.name] = place, step.end
        self.unloads.append((step, job.name, place))

    def _take(self, step: Step) -> None:
        for robot in step.crew:
            self._check_member(step, robot)
        self._check_duration(step)
        lead, *others = step.crew
        before = self.pose(lead)
        after = self._effect(step, before)
        self.trails[lead].append((step, replace(after if step.state == "applied" else before, time=step.end)))
        for robot in others:
            self.trails[robot].append((step, replace(self.pose(robot), time=step.end)))

    def _check_member(self, step: Step, robot: str) -> None:
        own, (opens, closes) = self.pose(robot), self.site.shift(robot)
        if step.start < own.time - EPS:
            self._say("overlap", f"{step}: {robot} is busy until {own.time}")
        if own.place != step.args[0 if step.action in MOVES else -1]:
            self._say("place", f"{step}: {robot} is at {own.place}")
        if step.start < opens - EPS or step.state == "applied" and step.end > closes + self.allowance:
            self._say("shift", f"{step}: {robot} has {opens, closes}")
        if any(it.member == robot and it.start + EPS < step.start < it.end - EPS for it in self.run.outages):
            self._say("silent-robot-acts", step)

    def _check_duration(self, step: Step) -> None:
        run = self.run
        if step.state != "applied" or any(who == step.action or run.concerns(who, it) for who in run.varied() for it in step.crew):
            return
        expected, actual = nominal(run, step) * max(run.slowness(it, step.start) for it in step.crew), step.end - step.start
        slack = 0.002 + 2e-6 * expected + (0.011 / self.site.speed(step.crew[0]) if step.action in MOVES else 0)
        is_held = any(it.cause != "cut" and it.start < step.end and it.end > step.start for it in run.outages)
        if actual < expected - slack or actual > expected + slack and not is_held:
            self._say("duration", f"{step} should take {expected:.3f}")

    def _effect(self, step: Step, pose: Pose) -> Pose:
        """Checks the step's conditions, and gives its first robot's pose if it is applied."""
        site, lead = self.site, step.crew[0]
        if step.action in MOVES:
            far = site.lane(lead, step.args[0], step.args[1])
            if far == INF or far > pose.charge + 0.05 + 1e-5 * far:
                self._say("lane-or-charge", f"{step}: {far} m with a charge for {pose.charge} m")
            return replace(pose, place=step.args[1], charge=pose.charge - far)
        if step.action == "recharge":
            self._occupy(step, "charger", site.data["chargers"])
            return replace(pose, charge=site.kind(lead).get("range", INF))
        if step.action == "change-tool":
            if site.data["tools"][step.args[1]]["at"] != pose.place:
                self._say("rack", step)
            return replace(pose, tool=step.args[1])
        job = self.run.job_of(step)
        if job is None:
            self._say("no-such-job", step)
        elif job.verb == "carry":
            self._handle(step, job, pose)
            return replace(pose, load=pose.load ^ {job.name})
        else:
            self._work(step, job, pose)
        return pose

    def _handle(self, step: Step, job: Job, pose: Pose) -> None:
        is_applied = step.state == "applied"
        if step.action not in UNLOADS:
            self._check_start(step, job)
            where, since = self._lies.get(job.name, (None, 0))
            weight = sum(self.site.jobs[it].row.get("weight", 1) for it in pose.load | {job.name})
            if where != pose.place or since > step.start + EPS or weight > self.site.kind(step.crew[0]).get("payload", 0) + 1e-9:
                self._say("load", f"{step}: it lies at {where} from {since}; weight {weight}")
            if is_applied:
                self._lies.pop(job.name, None)
                self.endings.pop(job.name, None)
        elif job.name not in pose.load:
            self._say("load", f"{step}: not aboard")
        elif is_applied:
            self._unload(step, job, pose.place)
            if step.action == "put-down" and pose.place == job.row["to"]:
                self._end(step, job)
        if is_applied:
            self.began.setdefault(job.name, step.start)
            self.hands.setdefault(job.name, set()).add(step.crew[0])

    def _work(self, step: Step, job: Job, pose: Pose) -> None:
        verb = self.site.work.get(job.verb, {})
        self._check_start(step, job)
        if verb.get("tool", pose.tool) != pose.tool or pose.place not in self.site.spots(job):
            self._say("tool-or-spot", step)
        if "stations" in verb:
            self._occupy(step, "station", verb["stations"])
        if job.name in self.endings:
            self._say("done-twice", step)
        if step.state == "applied":
            self._end(step, job)
            self.began[job.name], self.hands[job.name] = step.start, set(step.crew)

    def _occupy(self, step: Step, what: str, places: list[str]) -> None:
        if step.args[-1] not in places or self._taken.get((what, step.args[-1]), 0) > step.start + EPS:
            self._say(what, step)
        self._taken[what, step.args[-1]] = step.end

    def _check_start(self, step: Step, job: Job) -> None:
        if tuple(sorted(step.crew)) not in self.site.crews(job, step.crew):
            self._say("crew", step)
        if step.start < job.earliest - EPS:
            self._say("earliest", step)
        for first in [*job.after, *([] if "--reveal" in self.run.case.options else sorted(job.finders))]:
            if first not in self.endings or self.endings[first].end > step.start + EPS:
                self._say("order" if first in job.after else "hidden-job-begun", f"{step} before the end of {first}")

    def _end(self, step: Step, job: Job) -> None:
        self.endings[job.name] = step
        # Appointments without a break get the gaps added to their deadlines.
        if step.end > job.deadline + self.allowance:
            self._say("deadline", f"{step}: {job.deadline}")
