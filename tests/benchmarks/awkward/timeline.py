"""What the event log says about a run's plans, losses and arrivals, in logical time."""

from dataclasses import dataclass

from combined.history import words_of

from awkward.model import EPS, INF, Job
from awkward.replay import DROP, Replay
from awkward.trial import Step

# A reason rounds its times to a tenth of a second.
ROUNDING = 0.05 + EPS


@dataclass(frozen=True)
class Moment:
    """A time at which the team may have planned. Several epochs can begin at one time."""

    time: float
    # The epoch that begins then. If none does, a number between those of the epochs before and after.
    epoch: float
    lost: frozenset[str]


@dataclass
class Plan:
    # The jobs that it ends, and the robots that have a step of each job.
    jobs: set[str]
    robots: dict[str, set[str]]


class Timeline:
    def __init__(self, replay: Replay) -> None:
        self.replay, self.run = replay, replay.run
        run = self.run
        self.epochs = [Moment(it.get("time", 0), it["epoch"], frozenset(map(run.name, it.get("lost", [])))) for it in run.events("epoch")]
        self.plans: dict[float, Plan] = {}
        for event in run.events("plan"):
            plan = self.plans.setdefault(event["epoch"], Plan(set(), {}))
            for step in (run.step_of(it, INF, "planned", event["epoch"]) for it in event["steps"]):
                if job := run.job_of(step):
                    plan.robots.setdefault(job.name, set()).update(step.crew)
                    if job.verb != "carry" or (step.action, step.args[-1]) == ("put-down", job.row["to"]):
                        plan.jobs.add(job.name)
        # The times of all that can make the team plan.
        self.news = [it["time"] for it in run.events("arrived", "killed", "detected", "returned", "refused", "happened") if "time" in it]
        self.news += [0, *(it.end for it in run.steps if it.state != "begun"), *(it.end for it in run.outages if it.end < INF)]
        self.last_step = max((it.end if it.state == "applied" else it.start for it in run.steps), default=0.0)
        losses = [it["time"] for it in run.events("killed", "detected")]
        aborts = [it.end for it in run.steps if it.state == "aborted"]
        # The run has lasted at least so long.
        self.end: float = max([self.last_step, *losses, *aborts, *(it.time for it in self.epochs)])

    def lost_at(self, time: float) -> frozenset[str]:
        run = self.run
        lost: set[str] = set()
        for event in sorted(run.events("killed", "detected", "returned", "epoch"), key=lambda it: it.get("time", 0)):
            if event.get("time", 0) > time + EPS:
                break
            if event["kind"] == "epoch":
                lost.update(map(run.name, event.get("lost", [])))
            else:
                (lost.discard if event["kind"] == "returned" else lost.add)(run.name(event["robot"]))
        # A `lost` event has no time, and no epoch follows the one that ends a run.
        if time >= self.end - ROUNDING:
            lost |= run.lost & {run.name(it["robot"]) for it in run.events("lost")}
        return frozenset(lost)

    def between_epochs(self, time: float) -> Moment:
        return Moment(time, max((it.epoch for it in self.epochs if it.time <= time), default=0) + 0.5, self.lost_at(time))

    def moments(self, time: float) -> list[Moment]:
        """Those that a rounded time may mean."""
        exact = sorted({it for it in self.news if abs(it - time) <= ROUNDING}) or [time]
        return [it for it in self.epochs if abs(it.time - time) <= ROUNDING] or [*map(self.between_epochs, exact)]

    def last_moment(self, time: float) -> Moment:
        return next((it for it in reversed(self.epochs) if it.time <= time + EPS), self.between_epochs(time))

    def plan_before(self, moment: Moment) -> Moment | None:
        return next((it for it in reversed(self.epochs) if it.epoch < moment.epoch and it.epoch in self.plans), None)

    def plan_at(self, moment: Moment) -> Plan:
        """A plan without steps need not be in the log."""
        return self.plans.get(moment.epoch, Plan(set(), {}))

    def planned_until(self, name: str) -> float:
        """When the last plan with the job was replaced."""
        last = max((epoch for epoch, plan in self.plans.items() if name in plan.robots), default=None)
        return 0 if last is None else min((it.time for it in self.epochs if it.epoch > last), default=INF)

    def is_before(self, step: Step, moment: Moment) -> bool:
        """Whether the step has begun before the moment's plan."""
        return step.start <= moment.time + EPS and (step.action == DROP or step.epoch < moment.epoch)

    def running(self, moment: Moment) -> list[Step]:
        return [it for it in self.run.steps if self.is_before(it, moment) and it.end > moment.time + EPS]

    def robots_of(self, job: Job, moment: Moment) -> set[str]:
        """Those that have a step of the job in the moment's plan, or are still busy with one."""
        busy = {robot for step in self.running(moment) if self.run.job_of(step) is job for robot in step.crew}
        return busy | self.plan_at(moment).robots.get(job.name, set())

    def is_intended(self, job: Job, moment: Moment) -> bool:
        """Whether the moment's plan, or a step that is running then, is to end the job."""
        is_ending = any(self.run.job_of(it) is job and it.action not in ("pick-up", "set-down") for it in self.running(moment))
        return is_ending or job.name in self.plan_at(moment).jobs

    def arrival(self, job: Job) -> float:
        """When the team has learnt of the job, or INF."""
        run = self.run
        times = [0.0]
        if "--reveal" not in run.case.options:
            times += [self.replay.done.get(it, INF) for it in job.finders]
        if "--arrivals" in run.case.options:
            own = [it["time"] for it in run.events("arrived") if job.thing in map(run.name, words_of(it["goal"]))]
            times.append(min(own, default=INF))
        return max(times)
