"""A client of a standing team."""

from __future__ import annotations

import json
import os
import subprocess
import time
import uuid
import warnings
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

from ._command import not_installed, program
from ._frames import as_csv, is_frame, plain_table
from ._http import Http
from ._jobs import JobResult, Receipt, job_result
from ._socket import LammaError, Socket

# Seconds between two requests for new events.
_EVENT_POLL = 0.1


@dataclass(frozen=True)
class Reading:
    """One way to read an instruction: the mission in English, and its sub-goals in PDDL."""

    text: str
    goal: list[str] = field(hash=False)


@dataclass(frozen=True)
class LeftFact:
    """A PDDL literal that held before a mission, and why the team has not restored it."""

    fact: str
    reason: str


@dataclass(frozen=True)
class Tidy:
    """What became of the facts in the world's `[restore]` table that a mission has changed."""

    restored: list[str] = field(hash=False)
    left: list[LeftFact] = field(hash=False)


@dataclass(frozen=True)
class Mission:
    """A mission at the time of the request."""

    id: str
    state: str
    reason: str | None
    outcome: str | None
    robots: list[str]
    first_step_ms: float | None
    total_ms: float | None
    team: Team = field(repr=False, compare=False)
    expected_ms: float | None = None
    read_back: str | None = None
    readings: list[Reading] = field(default_factory=list, hash=False)
    steps: int | None = None
    turns: int | None = None
    tidy: Tidy | None = None

    def answer(self, answer: int | str) -> Mission:
        """See `Team.answer`."""
        return self.team.answer(self.id, answer)

    def wait(self, timeout: float | None = None) -> Mission:
        """See `Team.wait`."""
        return self.team.wait(self.id, timeout)


@dataclass(frozen=True)
class Robot:
    """A robot at the time of the request. While it is to hold, `hold` is "asked", "held" or "unable"."""

    name: str
    state: str
    reason: str | None
    pid: int | None
    step: str | None
    attempt: str | None
    load: list[str] = field(default_factory=list, hash=False)
    hold: str | None = None
    place: str | None = None
    charge: float | None = None
    reserve: float | None = None
    overdue_ms: int | None = None
    last_error: str | None = None


@dataclass(frozen=True)
class Rule:
    """A standing rule: a PDDL 3 constraint, patterns of forbidden actions, or both."""

    id: str
    instruction: str | None
    constraint: str | None
    forbids: list[str] = field(hash=False)


@dataclass(frozen=True)
class Times:
    """Milliseconds that the missions took."""

    mean: float
    median: float
    p95: float
    max: float


@dataclass(frozen=True)
class Shares:
    """Parts of the robots' time, which add up to 1."""

    working: float
    driving: float
    waiting: float
    idle: float
    unavailable: float


@dataclass(frozen=True)
class Metrics:
    """How the team has served in the last `window_ms`. The times are `None` until a mission is done."""

    window_ms: int
    done: int
    failed: int
    throughput_per_hour: float
    waiting_ms: Times | None
    service_ms: Times | None
    shares: Shares
    robots: dict[str, Shares] = field(hash=False)
    done_without_steps: int = 0
    late: int = 0


@dataclass(frozen=True)
class Alarm:
    """Trouble that needs a person. The `cause` "charger" has the charger's step as its `subject`, and "stranded" has the robot."""

    cause: str
    subject: str
    reason: str


@dataclass(frozen=True)
class Overload:
    """The coordinator is `delay_ms` behind. With `age_ms`, all but the missions' states and reasons is that old."""

    delay_ms: int
    reason: str
    age_ms: int | None = None


@dataclass(frozen=True)
class Status:
    """The open and recently finished missions, and the robots."""

    missions: list[Mission]
    robots: list[Robot]
    paused: bool = False
    rules: list[Rule] = field(default_factory=list)
    metrics: Metrics | None = None
    rounds: str | None = None
    alarms: list[Alarm] = field(default_factory=list)
    overload: Overload | None = None


@dataclass(frozen=True)
class Event:
    """A change. The `type` "mission" has `id`, `state` and `reason`; "team" has `paused`; "overdue" has `robot`, `step` and `attempt`.

    "alarm" has the keys of an `Alarm`, and `active`, which is false once the alarm has ended.
    """

    cursor: int
    type: str
    time_ms: int
    id: str | None = None
    state: str | None = None
    reason: str | None = None
    paused: bool | None = None
    steps: int | None = None
    turns: int | None = None
    robot: str | None = None
    step: str | None = None
    attempt: str | None = None
    cause: str | None = None
    subject: str | None = None
    active: bool | None = None
    late: bool = False


class Team:
    """The team in a run folder, or at a URL. Threads may share it. Leaving a `with` block takes the team down."""

    def __init__(
        self,
        run_dir: str | os.PathLike[str],
        *,
        token: str | None = None,
        cafile: str | os.PathLike[str] | None = None,
    ) -> None:
        """A URL needs `token`, or `$LAMMA_TOKEN`. `cafile` replaces the system's certificate authorities."""
        self._connection: Socket | Http
        if isinstance(run_dir, str) and run_dir.lower().startswith(("http://", "https://")):
            self._connection = Http(run_dir, token or os.environ.get("LAMMA_TOKEN", ""), cafile)
        else:
            self.run_dir = Path(run_dir).absolute()
            self._connection = Socket(self.run_dir)

    @classmethod
    def up(
        cls,
        world: str | os.PathLike[str] | None = None,
        *,
        run_dir: str | os.PathLike[str] | None = None,
        executor: str | None = None,
        equipment: str | None = None,
        options: Sequence[str] = (),
    ) -> Team:
        """Start a team, or resume the one in `run_dir`. `options` are further arguments of `lamma up`.

        A team outlives this process. Without `run_dir`, a warning names each earlier team in `.lamma/runs` that is still up.
        If the world already has a team with this executor, that team is resumed or returned.
        """
        if run_dir is None:
            for manifest in sorted(Path(".lamma/runs").glob("*/standing.json")):
                if Socket(manifest.parent).is_up():
                    advice = f"end it with Team({str(manifest.parent)!r}).down()"
                    warnings.warn(f"an earlier team is still up: {advice}", stacklevel=2)
        flags = {"--world": world, "--run-dir": run_dir, "--executor": executor, "--equipment": equipment}
        given = [f"{flag}={os.fspath(value)}" for flag, value in flags.items() if value is not None]
        return cls(json.loads(command("up", "--format=json", *given, *options))["run_dir"])

    def submit(
        self,
        instruction: str | None = None,
        *,
        goal: str | None = None,
        id: str | None = None,
        priority: int = 0,
        assume: bool = False,
        confirm: bool | None = None,
        time_limit: float | None = None,
        deadline: float | None = None,
        after: float | None = None,
        every: float | None = None,
        times: int | None = None,
        again: bool = False,
        stay: float | Literal["forever"] | None = None,
        tidy: bool | None = None,
    ) -> Mission:
        """Hand in an instruction or a PDDL goal. It is on disk when this returns.

        `deadline` is planned for, and `time_limit` aborts; both are seconds from its start, which is `after` seconds
        from now. With `every`, it recurs with that period until it is cancelled. An `id` that is in use for another
        text is refused.

        With `confirm=True`, the reading of an instruction is only offered, until `answer` accepts it. A team with
        executors does so by default, unless the grammar has read every word and assumed nothing. `confirm=False` waives that.

        `times` makes it a series of so many turns. With `again`, work whose result still holds is done anew. The robots
        that reach the goal `stay` there for so many seconds, or with "forever" until the mission is cancelled.

        `tidy` says whether the robots put back what the world's `[restore]` table lists. The default is the team's.
        """
        stay = "forever" if stay == float("inf") else stay
        return self._call(
            "submit",
            id=f"m-{uuid.uuid4().hex[:12]}" if id is None else id,
            instruction=instruction,
            goal=goal,
            priority=priority,
            assume=assume,
            confirm=confirm,
            time_limit_ms=None if time_limit is None else round(time_limit * 1000),
            deadline_ms=None if deadline is None else round(deadline * 1000),
            after_ms=None if after is None else round(after * 1000),
            every_ms=None if every is None else round(every * 1000),
            times=times,
            again=again or None,
            stay_ms=stay if stay is None or isinstance(stay, str) else round(stay * 1000),
            tidy=tidy,
        ).missions[0]

    def submit_jobs(self, jobs: Any = None, *, robots: Any = None, again: bool = False, id: str | None = None) -> Receipt:
        """Hand in rows of the site file's tables `jobs` and `robots`, each as a dict or a DataFrame. All apply, or none.

        A row adds a job, changes an open one, or gives a robot its next shift. Without either table, the site's own jobs are
        handed in. A finished job is repeated only with `again`, and then once for each `id`.
        """
        id = f"m-{uuid.uuid4().hex[:12]}" if id is None else id
        answer = self._ask("submit_jobs", jobs=_rows(jobs), robots=_rows(robots), again=again, id=id)
        return Receipt(**_known(answer["receipt"], Receipt))

    def jobs(self) -> list[JobResult]:
        """List the jobs of the recently finished missions, and then those of the open ones."""
        return [job_result(job) for job in self._ask("jobs")["jobs"]]

    def wait(self, id: str, timeout: float | None = None) -> Mission:
        """Return the mission once it has an outcome, or raise `TimeoutError` after `timeout` seconds."""
        deadline = time.monotonic() + (float("inf") if timeout is None else timeout)
        while True:
            # The team holds `wait` back for two seconds.
            near = deadline - time.monotonic() < 2
            mission = self._call("status" if near else "wait", id=id).missions[0]
            if mission.outcome is not None:
                return mission
            if time.monotonic() >= deadline:
                raise TimeoutError(f"no outcome after {timeout} s: {mission}")
            time.sleep(0.02 if near else 0)

    def answer(self, id: str, answer: int | str) -> Mission:
        """Settle a question with the number of a reading, from 1, or with words. The mission goes on under its id."""
        return self._call("answer", id=id, answer=str(answer)).missions[0]

    def status(self) -> Status:
        """List missions and robots, with the team's metrics."""
        return self._call("status")

    def mission(self, id: str) -> Mission:
        """Look up a mission of any age."""
        return self._call("status", id=id).missions[0]

    def cancel(self, id: str) -> Mission:
        """Withdraw a mission. Only a carried load is taken back; this is not an emergency stop."""
        return self._call("cancel", id=id).missions[0]

    def observe(self, *observations: str) -> None:
        """Tell the team what is so, such as "(not (free lift))" or "(= (charge r1) 40)"."""
        self._call("observe", observations=observations)

    def resolve(self, attempt: str, done: bool, *observations: str) -> None:
        """Settle a step that is in doubt or overdue."""
        self._call("resolve", attempt=attempt, done=done, observations=observations)

    def leave(self, robot: str) -> None:
        """Take a robot off duty once it has done the steps it was given."""
        self._call("leave", robot=robot)

    def join(self, robot: str) -> None:
        """Put a robot back on duty."""
        self._call("join", robot=robot)

    def add(self, name: str, type: str, *facts: str) -> None:
        """Add an object with its facts. One of an agent type becomes a robot."""
        self._call("add", name=name, object_type=type, facts=facts)

    def remove(self, name: str) -> None:
        """Forget an object or a robot with its facts, unless an open mission or step needs it."""
        self._call("remove", name=name)

    def add_rule(self, instruction: str | None = None, *, constraint: str | None = None, id: str | None = None) -> Rule:
        """Add a prohibition in English or a PDDL 3 constraint. It binds every mission until it is removed."""
        id = f"rule-{uuid.uuid4().hex[:8]}" if id is None else id
        for rule in self._call("add_rule", id=id, instruction=instruction, constraint=constraint).rules:
            if rule.id == id:
                return rule
        raise LammaError("not_found", f"the rule {id} was removed immediately")

    def rules(self) -> list[Rule]:
        """List the rules, oldest first."""
        return self._call("rules").rules

    def remove_rule(self, id: str) -> None:
        """Remove a rule. The missions that it has blocked go on."""
        self._call("remove_rule", id=id)

    def pause(self, *robots: str, now: bool = False) -> None:
        """Let no new step begin, of these robots or of any. This is not an emergency stop.

        With `now`, running steps are asked to hold where they are. `Robot.hold` says who has confirmed that.
        """
        self._call("pause", robots=robots or None, now=now or None)

    def resume(self, *robots: str) -> None:
        """End the pause of these robots, or every pause."""
        self._call("resume", robots=robots or None)

    def events(self, after: int | None = None, *, follow: bool = False) -> Iterator[Event]:
        """Yield the events after a cursor, or all that are kept. With `follow`, go on until the team is down."""
        was_up = False
        while True:
            try:
                events = [Event(**_known(event, Event)) for event in self._ask("events", after=after).get("events", [])]
            except LammaError as error:
                if error.code == "down" and follow and was_up:
                    return
                raise
            was_up = True
            yield from events
            if events:
                after = events[-1].cursor
            elif follow:
                after = after or 0
                time.sleep(_EVENT_POLL)
            else:
                return

    def down(self) -> None:
        """End the team's processes. Open missions go on when it is resumed."""
        if isinstance(self._connection, Http):
            self._connection.down()
        else:
            command("down", f"--run={self.run_dir}")

    def is_up(self) -> bool:
        """Whether the team's supervisor lives. At a URL: whether it can be reached."""
        return self._connection.is_up()

    def __enter__(self) -> Team:  # noqa: PYI034 (Python 3.10 has no Self)
        return self

    def __exit__(self, *_: object) -> None:
        self.down()

    def _call(self, kind: str, **fields: object) -> Status:
        answer = self._ask(kind, **fields)
        missions = [{**mission, "team": self} for mission in answer.get("missions", [])]
        for mission in missions:
            mission["readings"] = [Reading(**_known(reading, Reading)) for reading in mission.get("readings", [])]
            if tidy := mission.get("tidy"):
                mission["tidy"] = Tidy(tidy["restored"], [LeftFact(**_known(left, LeftFact)) for left in tidy["left"]])
        return Status(
            [Mission(**_known(mission, Mission)) for mission in missions],
            [Robot(**_known(robot, Robot)) for robot in answer.get("robots", [])],
            answer.get("paused", False),
            [Rule(**_known(rule, Rule)) for rule in answer.get("rules", [])],
            _metrics(answer["metrics"]) if "metrics" in answer else None,
            answer.get("rounds"),
            [Alarm(**_known(alarm, Alarm)) for alarm in answer.get("alarms", [])],
            Overload(**_known(answer["overload"], Overload)) if "overload" in answer else None,
        )

    def _ask(self, kind: str, **fields: object) -> Any:
        return self._connection.ask(kind, fields)


def _known(fields: dict[str, Any], kind: type) -> dict[str, Any]:
    return {key: value for key, value in fields.items() if key in kind.__annotations__}


def _rows(table: Any) -> Any:
    if isinstance(table, str | os.PathLike):
        raise LammaError("bad_request", "give the rows as a dict or a DataFrame, or hand in a file with `lamma submit --jobs`")
    return as_csv(table, has_names=True) if is_frame(table) else plain_table(table, is_distances=False)


def _metrics(fields: dict[str, Any]) -> Metrics:
    parts = _known(fields, Metrics)
    for key in "waiting_ms", "service_ms":
        parts[key] = fields[key] and Times(**_known(fields[key], Times))
    parts["shares"] = Shares(**_known(fields["shares"], Shares))
    parts["robots"] = {name: Shares(**_known(shares, Shares)) for name, shares in fields.get("robots", {}).items()}
    return Metrics(**parts)


def command(*args: str) -> str:
    """Run the `lamma` command, and return what it prints."""
    try:
        ended = subprocess.run([program(), *args], capture_output=True, text=True, check=False)
    except OSError as error:
        raise not_installed() from error
    if ended.returncode != 0:
        raise LammaError("command", ended.stderr.strip())
    return ended.stdout
