"""Single runs: `run` and `solve`, and their results."""

from __future__ import annotations

import os
import secrets
import time
import warnings
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._callbacks import Allocator, Callbacks
from ._command import execute, failure, output
from ._display import inline
from ._jobs import JobResult, job_result
from ._progress import Event, Follower, Progress
from ._site import PathLike, World, is_scene, is_site, write_world
from ._socket import LammaError


@dataclass(frozen=True)
class PlanStep:
    """A step of a result. `robots` starts with the robot that leads it, and `args` are the action's other arguments."""

    robots: tuple[str, ...]
    action: str
    args: tuple[str, ...]
    start: float
    end: float


@dataclass(frozen=True)
class Interval:
    """What a robot did between two logical times."""

    robot: str
    state: str
    """working, driving, waiting, idle, silent or lost."""
    start: float
    end: float


@dataclass(frozen=True)
class Strike:
    """One time that a fault has struck. A time is `None` if that has not happened, or has no logical time."""

    member: str | None
    struck: float | None
    noticed: float | None
    ended: float | None


@dataclass(frozen=True)
class Handover:
    """A job that has changed hands. `to_robots` is empty if no robot has taken it over."""

    job: str
    from_robots: tuple[str, ...]
    to_robots: tuple[str, ...]


@dataclass(frozen=True)
class FaultResult:
    """A fault and what came of it. `fault` is `None` unless it was injected."""

    fault: str | None
    landed: bool
    text: str
    strikes: tuple[Strike, ...]
    handovers: tuple[Handover, ...]


@dataclass(frozen=True)
class Deviation:
    """Something in which a run did not go as requested."""

    code: str
    text: str


@dataclass(frozen=True, repr=False)
class Result:
    """How a run ended. A notebook shows it as the run's report."""

    outcome: str
    """success, goal_not_reached, infeasible, gave_up or needs_clarification."""
    reason: str | None
    makespan: float | None
    """`None` unless the run succeeded."""
    steps: list[PlanStep] = field(hash=False)
    jobs: list[JobResult] = field(hash=False)
    measures: Mapping[str, Any] = field(hash=False)
    deviations: list[Deviation] = field(hash=False)
    read_back: str | None
    """The instruction as lamma understood it."""
    run_dir: Path
    raw: Mapping[str, Any] = field(hash=False)
    """All that `--format json` prints."""

    @property
    def ok(self) -> bool:
        """Whether the goal was reached."""
        return self.outcome == "success"

    @property
    def intervals(self) -> list[Interval]:
        """What each robot did, from the start of the run to its end. Empty for `solve`, and without an event log."""
        robots = (self.raw.get("account") or {}).get("robots", ())
        return [Interval(robot["name"], it["state"], it["start"], it["end"]) for robot in robots for it in robot["intervals"]]

    @property
    def faults(self) -> list[FaultResult]:
        """Each fault, whether it was injected or not."""
        return [_fault_result(fault) for fault in (self.raw.get("account") or {}).get("faults", ())]

    def check(self) -> Result:
        """Return the result if it is `ok`, or else raise a `LammaError` whose code is the outcome."""
        if not self.ok:
            raise LammaError(self.outcome, self.reason or self.outcome)
        return self

    def __repr__(self) -> str:
        details = f"{len(self.steps)} steps, makespan {self.makespan:g}" if self.ok else self.reason
        done = sum(job.state == "done" for job in self.jobs)
        jobs = f"{done} of {len(self.jobs)} jobs, " if self.ok and done < len(self.jobs) else ""
        return f"<Result {self.outcome}: {jobs}{details}>"

    def _repr_html_(self) -> str:
        report = self.run_dir / "report.html"
        # A run without an event log has no report, and is shown by its summary.
        if not report.exists() and (self.run_dir / "record.jsonl").exists():
            ended = execute(["report", str(self.run_dir)])
            if ended.returncode != 0:
                raise failure(ended)
        return inline(repr(self).removeprefix("<Result ").removesuffix(">"), report)


def run(
    world: World,
    instruction: str | None = None,
    *,
    goal: str | None = None,
    faults: str | Sequence[str] = (),
    arrivals: str | None = None,
    detection_delay: float | None = None,
    allocator: str | Allocator | None = None,
    seed: int | None = None,
    time_limit: float | None = None,
    run_dir: PathLike | None = None,
    progress: Progress = True,
    options: Sequence[str] = (),
) -> Result:
    """Plan and execute a task, as `lamma run` does.

    `world` is a world's folder, a site file, a dict with a site's content, or a household scene such as "FloorPlan6".
    `allocator` is a value of `--allocator`, or a function as for `serve_allocator`. `progress` may be a function, which
    receives the events of the run's log. `options` are further arguments of the command.

    A task that is infeasible or not understood gives a result. Invalid input and internal errors raise `LammaError`.
    """
    flags = [f"--fault={fault}" for fault in ([faults] if isinstance(faults, str) else faults)]
    values = {"goal": goal, "arrivals": arrivals, "detection-delay": detection_delay, "seed": seed, "time-limit": time_limit}
    flags += _flags(values, options)
    return _launch("run", world, instruction, flags, allocator, run_dir, progress)


def solve(
    world: World,
    instruction: str | None = None,
    *,
    goal: str | None = None,
    allocator: str | Allocator | None = None,
    seed: int | None = None,
    time_limit: float | None = None,
    run_dir: PathLike | None = None,
    progress: Progress = True,
    options: Sequence[str] = (),
) -> Result:
    """Plan a task without executing it, as `lamma solve` does. The parameters are those of `run`."""
    flags = _flags({"goal": goal, "seed": seed, "time-limit": time_limit}, options)
    return _launch("solve", world, instruction, flags, allocator, run_dir, progress)


def new_folder(parent: str) -> Path:
    return Path(".lamma", parent, f"{time.strftime('%Y%m%d-%H%M%S', time.gmtime())}-{os.getpid()}-{secrets.token_hex(2)}")


def _flags(values: Mapping[str, object], options: Sequence[str]) -> list[str]:
    if isinstance(options, str):
        raise TypeError(f"`options` is a list of arguments, such as {options.split()!r}")
    return [*(f"--{name}={value}" for name, value in values.items() if value is not None), *map(str, options)]


def _launch(
    command: str,
    world: World,
    instruction: str | None,
    flags: list[str],
    allocator: str | Allocator | None,
    run_dir: PathLike | None,
    progress: Progress,
) -> Result:
    folder = Path(new_folder("runs") if run_dir is None else run_dir).absolute()
    if (folder / "run.json").exists():
        raise LammaError("bad_input", f"{folder} already contains a run: choose another `run_dir`")
    if isinstance(world, Mapping) or is_site(world):
        world = write_world(world, folder / "world")
    source = f"--scene={world}" if is_scene(world) else f"--world={os.fspath(world)}"
    callbacks = Callbacks()
    if allocator is not None:
        flags.append(f"--allocator={callbacks.allocator(allocator) if callable(allocator) else allocator}")
    words = [] if instruction is None else ["--", instruction]
    args = [command, source, f"--run-dir={folder}", "--format=json", *flags, *words]
    ended = execute(args, callbacks, Follower(folder / "record.jsonl", progress, _StepCounter()))
    printed = output(ended)
    if printed.get("outcome", "error") == "error":
        raise failure(ended)
    result = _result(printed, folder, callbacks)
    for text in _warnings(result, callbacks.readable(ended.stderr)):
        warnings.warn(text, stacklevel=3)
    return result


def _warnings(result: Result, stderr: str) -> list[str]:
    deviations = [deviation.text for deviation in result.deviations]
    missed = [fault for fault in result.raw.get("injected", []) if not fault["landed"]]
    texts = deviations + [f"the fault `{fault['fault']}` had no effect: {fault['proof']}" for fault in missed]
    printed = [line.removeprefix("warning: ") for line in stderr.splitlines() if line.startswith("warning: ")]
    return texts + [line for line in printed if not any(deviation in line for deviation in deviations)]


def _result(printed: Mapping[str, Any], folder: Path, callbacks: Callbacks) -> Result:
    steps = []
    for step in printed["plan"]["actions"]:
        robots = tuple(step.get("robots", [step["robot"]]))
        args = tuple(arg for arg in step["args"] if arg not in robots[1:])
        steps.append(PlanStep(robots, step["action"], args, step["start"], round(step["start"] + step.get("duration", 1), 9)))
    return Result(
        outcome=printed["outcome"],
        reason=callbacks.readable(printed.get("reason") or "") or None,
        makespan=printed["plan"]["makespan"] if printed["outcome"] == "success" else None,
        steps=steps,
        jobs=[_job_result(job, callbacks) for job in printed.get("jobs", ())],
        measures=printed.get("measures") or {},
        deviations=[Deviation(it["code"], callbacks.readable(it["text"])) for it in printed["deviations"]],
        read_back=printed["understood"].get("read_back"),
        run_dir=folder,
        raw=printed,
    )


def _job_result(job: Mapping[str, Any], callbacks: Callbacks) -> JobResult:
    return job_result({**job, "reason": job["reason"] and callbacks.readable(job["reason"])})


def _fault_result(fault: Mapping[str, Any]) -> FaultResult:
    strikes = tuple(Strike(it["member"], it["struck"], it["noticed"], it["ended"]) for it in fault["strikes"])
    handovers = tuple(Handover(it["job"], tuple(it["from"]), tuple(it["to"])) for it in fault["handovers"])
    return FaultResult(fault["fault"], fault["landed"], fault["text"], strikes, handovers)


class _StepCounter:
    """Describes a run's progress from its events."""

    def __init__(self) -> None:
        self.done = self.total = 0

    def __call__(self, event: Event) -> str | None:
        if event.get("kind") == "phase":
            return str(event["phase"])
        if event.get("kind") == "plan":
            self.total = self.done + len(event.get("steps", ()))
        if event.get("kind") != "applied":
            return None
        self.done += 1
        return f"step {self.done} of {max(self.total, self.done)}"
