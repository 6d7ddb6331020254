"""The executor protocol, with one function for each PDDL action."""

from __future__ import annotations

import asyncio
import contextlib
import inspect
import io
import json
import os
import socket
import sqlite3
import sys
import threading
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path
from typing import BinaryIO, TypeVar, overload

from ._ledger import Ledger, Message

_HEARTBEAT_SECONDS = 2
# Keeps a line within the protocol's 64 KiB.
_MAX_TEXT = 2000
_MAX_AHEAD = 16

F = TypeVar("F", bound=Callable[..., object])


class Failed(Exception):
    """Raise this if the action had none of its effects. Report what did change with `Step.observe`."""


class Unknown(Exception):
    """Raise this if you cannot tell whether the action had its effects: the step is then in doubt."""


class _Link:
    """One connection to a robot's process."""

    def __init__(self, output: BinaryIO, ahead: int, hold: bool) -> None:
        self._output = output
        self._lock = threading.Lock()
        self.closed = threading.Event()
        self.is_held = False
        hello = {"type": "hello", "version": 1, "stop": True, "recover": True, "heartbeat": _HEARTBEAT_SECONDS}
        if hold:
            hello["hold"] = True
        self.send({**hello, "ahead": ahead} if ahead > 1 else hello)
        threading.Thread(target=self._beat, daemon=True).start()

    def send(self, message: Message) -> None:
        # What a dead robot process misses, its successor asks for.
        with self._lock, contextlib.suppress(OSError, ValueError):
            self._output.write(json.dumps(message).encode() + b"\n")
            self._output.flush()

    def _beat(self) -> None:
        while not self.closed.wait(_HEARTBEAT_SECONDS):
            self.send({"type": "heartbeat"})


class Step:
    """One attempt at an action. `stop` is set when lamma asks for it to end early.

    `duration` is the time that the plan allows for it. `crew` lists the robots that do it together, if it takes several.
    With look-ahead, `after` is the id of the step behind which this one was granted.
    """

    def __init__(self, message: Message, link: _Link, changed: threading.Condition | None = None) -> None:
        self.id: str = message["id"]
        self.robot: str = message["robot"]
        self.action: str = message["action"]
        self.args: list[str] = message["args"]
        self.duration: float | None = message.get("duration")
        self.crew: list[str] = message.get("crew", [])
        self.stop = threading.Event()
        self.after: str | None = message.get("after")
        self._next: Step | None = None
        self._answer: Future[Message] = Future()
        self._link = link
        self._observations: list[str] = []
        self._changed = changed or threading.Condition()
        self._is_held = link.is_held
        self._is_waiting = False
        self._is_abandoned = False

    @property
    def next(self) -> Step | None:
        """With look-ahead, the robot's following step, once it is granted and unless it is asked to stop."""
        return None if self._next is None or self._next.stop.is_set() else self._next

    @property
    def is_held(self) -> bool:
        """Whether the operator asks the robot to stand. Brake, and call `wait_while_held`."""
        return self._is_held

    def wait_while_held(self) -> None:
        """Confirm a hold, and return when it ends. Without a hold it returns at once."""
        if not self._outwait_hold(lambda: self._is_abandoned):
            raise Unknown("the executor exited while the step was held")

    def _outwait_hold(self, gives_up: Callable[[], bool]) -> bool:
        with self._changed:
            self._is_waiting = True
            if self._is_held:
                self._link.send({"type": "held", "ok": True})
            self._changed.wait_for(lambda: not self._is_held or gives_up())
            self._is_waiting = False
            return not self._is_held

    def progress(self, text: str) -> None:
        """Write a line into the run's record."""
        self._link.send({"type": "progress", "id": self.id, "text": str(text)[:_MAX_TEXT]})

    def observe(self, *observations: str) -> None:
        """Report PDDL literals or assignments with the end of this step, whether it succeeds or fails."""
        self._observations.extend(map(str, observations))

    def _end(self, ok: bool, reason: str) -> Message:
        end = {"type": "end", "id": self.id, "ok": ok, "observations": self._observations}
        return end if ok else {**end, "reason": reason[:_MAX_TEXT]}

    def _unknown(self, reason: str) -> Message:
        return {"type": "unknown", "id": self.id, "reason": reason[:_MAX_TEXT]}


def _key(action: str) -> str:
    return action.lower().replace("-", "_")


def _boolean(value: object) -> bool | None:
    """The value of a boolean, NumPy's included; `None` for anything else."""
    kind = type(value)
    is_numpy = kind.__module__ == "numpy" and kind.__name__ in ("bool", "bool_")
    return bool(value) if kind is bool or is_numpy else None


def _check_arguments(function: Callable[..., object], step: Step) -> None:
    """A function that does not take the step's arguments cannot begin, so nothing is in doubt."""
    try:
        signature = inspect.signature(function, follow_wrapped=False)
    except (TypeError, ValueError):
        return
    try:
        signature.bind(step, *step.args)
    except TypeError as error:
        raise Failed(f"the function for {step.action} does not take the step and {step.args}: {error}") from error


def _interrupted(_: Step) -> bool:
    raise Unknown("the executor has no record of how the step ended")


class Executor:
    """Carries out steps, each on a thread of its own, and starts none twice.

    With `ahead`, a robot is granted up to that many steps at once. Their functions are still called one after the
    other, and one that sees `Step.next` need not bring its vehicle to a stand unless it fails.

    With `hold`, it takes `lamma pause --now`. No function is then called during a hold, and one that runs has to look at
    `Step.is_held`, or call `Step.wait_while_held` now and then.
    """

    def __init__(self, *, ahead: int = 1, hold: bool = False) -> None:
        if type(ahead) is not int or not 1 <= ahead <= _MAX_AHEAD:
            raise ValueError(f"ahead is {ahead!r}: give a whole number from 1 to {_MAX_AHEAD}")
        self._ahead = ahead
        self._hold = hold
        # The last `available` message for all robots, under `None`, and the later ones for single robots.
        self._availability: dict[str | None, Message] = {}
        self._actions: dict[str, Callable[..., object]] = {}
        self._recover: Callable[[Step], bool] = _interrupted
        self._running: dict[str, Step] = {}
        self._links: list[_Link] = []
        self._lock = threading.Condition()

    @overload
    def action(self, named: str, /) -> Callable[[F], F]: ...
    @overload
    def action(self, named: F, /) -> F: ...
    def action(self, named: str | F, /) -> F | Callable[[F], F]:
        """Decorate `function(step, *args)` for the action of its name, or of the name given.

        The arguments are the action's without the robot. Returning `None` or `True` is a success, and returning `False`
        or raising `Failed` is a failure without any effect. Any other value or exception leaves the step in doubt.
        """

        def register(function: F) -> F:
            self._actions[_key(named if isinstance(named, str) else function.__name__)] = function
            return function

        return register if isinstance(named, str) else register(named)

    def recover(self, function: Callable[[Step], bool]) -> Callable[[Step], bool]:
        """Decorate a function that finds out whether a step that a crash interrupted had its effects."""
        self._recover = function
        return function

    def observe(self, *observations: str) -> None:
        """Tell the team what is so, from any thread. Waits up to ten seconds for a connection."""
        with self._lock:
            if not self._lock.wait_for(lambda: self._links, timeout=10):
                raise ConnectionError("no robot is connected to this executor")
            link = self._links[-1]
        link.send({"type": "observe", "observations": observations})

    def available(self, ok: bool, reason: str = "", *, robot: str | None = None) -> None:
        """Take a robot off duty or put it back, from any thread; without a name, all robots that this executor serves.

        Steps that it has been given go on. This may be called before `run` or `serve`.
        """
        message: Message = {"type": "available", "ok": bool(ok), "reason": str(reason)[:_MAX_TEXT] or None}
        with self._lock:
            if robot is None:
                self._availability.clear()
            else:
                message["robot"] = robot = robot.lower()
            self._availability[robot] = message
            for link in self._links:
                link.send(message)

    def run(self) -> None:
        """Serve one robot over the standard streams, as `--executor COMMAND` expects."""
        if "LAMMA_LEDGER" not in os.environ:
            sys.exit(f'this program must be started by lamma: lamma up … --executor "python3 {sys.argv[0]}"')
        # The protocol moves to private descriptors. Prints, C libraries' too, go to the robot's log.
        lines, output = os.fdopen(os.dup(0), "rb"), os.fdopen(os.dup(1), "wb")
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(2, 1)
        if isinstance(sys.stdout, io.TextIOWrapper):
            sys.stdout.reconfigure(line_buffering=True)
        # Ends any line that was printed earlier.
        output.write(b"\n")
        self._converse(lines, _Link(output, self._ahead, self._hold), Ledger(Path(os.environ["LAMMA_LEDGER"])))
        with self._lock:
            for step in self._running.values():
                step.stop.set()
                step._is_abandoned = True
            self._lock.notify_all()

    def serve(self, path: str | os.PathLike[str]) -> None:
        """Serve all robots on a Unix socket for ever, as `--executor unix:PATH` expects."""
        path = Path(path)
        ledger = Ledger(Path(f"{path}.ledger"))

        def converse(connection: socket.socket) -> None:
            with contextlib.suppress(OSError), connection, connection.makefile("wb") as output:
                self._converse(connection.makefile("rb"), _Link(output, self._ahead, self._hold), ledger)

        if path.is_socket():
            path.unlink()
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(path))
            path.chmod(0o600)
            listener.listen()
            while True:
                threading.Thread(target=converse, args=(listener.accept()[0],), daemon=True).start()

    def _converse(self, lines: BinaryIO, link: _Link, ledger: Ledger) -> None:
        with self._lock:
            for message in self._availability.values():
                link.send(message)
            self._links.append(link)
            self._lock.notify_all()
        try:
            for line in lines:
                # A robot that is killed may leave half a line.
                if line.endswith(b"\n") and line.strip():
                    with self._lock:
                        self._handle(json.loads(line), link, ledger)
        finally:
            link.closed.set()
            with self._lock:
                self._links.remove(link)

    def _handle(self, message: Message, link: _Link, ledger: Ledger) -> None:
        kind, running = message.get("type"), self._running.get(message.get("id", ""))
        if kind == "stop" and running:
            running.stop.set()
            self._lock.notify_all()
        if kind in ("hold", "proceed"):
            self._set_held(link, kind == "hold")
        if kind not in ("start", "recover"):
            return
        if running:
            # A `start` that was in transit on an old connection must not divert the answer.
            if kind == "recover" or running._link.closed.is_set():
                running._link = link
                # A new connection begins with `hold` or `proceed` if one of them is due.
                running._is_held = link.is_held
                self._lock.notify_all()
                self._confirm_hold(link)
            running.progress("still running")
            return
        step = Step(message, link, self._lock)
        before = self._running.get(step.after or "")
        self._running[step.id] = step
        availability = self._availability.get(step.robot.lower()) or self._availability.get(None)
        refusal = None
        if kind == "start" and availability and not availability["ok"]:
            refusal = f"the robot is not available: {availability['reason'] or 'no reason was given'}"
        threading.Thread(target=self._attempt, args=(step, kind == "start", before, refusal, ledger)).start()

    def _set_held(self, link: _Link, is_held: bool) -> None:
        link.is_held = is_held
        for step in self._running.values():
            if step._link is link:
                step._is_held = is_held
        self._lock.notify_all()
        self._confirm_hold(link)

    def _confirm_hold(self, link: _Link) -> None:
        """Says that the robot stands, if it has no step or its first one waits."""
        steps = [step for step in self._running.values() if step._link is link]
        # A step of a connection that has closed may be this robot's, until `recover` tells.
        has_orphan = any(step._link.closed.is_set() and not step._is_waiting for step in self._running.values())
        if link.is_held and (steps[0]._is_waiting if steps else not has_orphan):
            link.send({"type": "held", "ok": True})

    def _perform(self, step: Step) -> bool:
        if not step._outwait_hold(step.stop.is_set):
            raise Failed("it was asked to stop before it began")
        function = self._actions.get(_key(step.action))
        if function is None:
            raise Failed(f"the executor has no function for the action {step.action}")
        _check_arguments(function, step)
        result = function(step, *step.args)
        if inspect.iscoroutine(result):
            result = asyncio.run(result)
        if inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise Failed(f"the function for {step.action} is a generator, so it did not run: remove its `yield`")
        done = True if result is None else _boolean(result)
        if done is None:
            raise Unknown(f"the function for {step.action} returned {result!r}: return None, True or False")
        return done

    def _investigate(self, step: Step) -> bool:
        try:
            done = _boolean(self._recover(step))
        except (Failed, Unknown):
            raise
        except BaseException as error:
            raise Unknown(f"the recovery function raised {error!r}") from error
        if done is None:
            raise Unknown("the recovery function returned neither True nor False")
        return done

    def _attempt(self, step: Step, is_start: bool, before: Step | None, refusal: str | None, ledger: Ledger) -> None:
        answer = step._unknown("the executor failed; see its error output")
        try:
            try:
                # The entry for an unknown step also bars a `start` that is still in transit.
                never = None if is_start else step._end(False, "it was never started")
                new, known = ledger.claim(step.id, step.robot, never)
                earlier = ledger.outcome(step.after) if step.after and not before else None
            except sqlite3.Error as error:
                reason = f"the executor's ledger cannot be written: {error}"
                answer = step._end(False, reason) if is_start else step._unknown(reason)
                return
            if known:
                answer = known
                return
            if new and is_start:
                answer = step._end(False, refusal) if refusal else self._take_turn(step, before, earlier)
            else:
                if before:
                    before._answer.result()
                answer = _answer_of(self._investigate, step)
            if answer["type"] == "end":
                ledger.close(answer)
        finally:
            if before:
                before._answer.result()
            with self._lock:
                del self._running[step.id]
                step._link.send(answer)
                self._confirm_hold(step._link)
            step._answer.set_result(answer)

    def _take_turn(self, step: Step, before: Step | None, earlier: Message | None) -> Message:
        """Carries the step out once the one before it has succeeded. That is still open, or has ended as `earlier`."""
        if before:
            # Only now that it is in the ledger may a vehicle roll on into this step.
            before._next = step
            earlier = before._answer.result()
            if earlier["type"] == "unknown":
                return step._unknown("the outcome of the previous step is not known")
        if step.after and not (earlier and earlier["ok"]):
            return step._end(False, "the previous step did not succeed")
        return _answer_of(self._perform, step)


def _answer_of(work: Callable[[Step], bool], step: Step) -> Message:
    try:
        return step._end(work(step), "the executor's function returned False")
    except Unknown as error:
        return step._unknown(str(error))
    except Failed as error:
        return step._end(False, str(error))
    except BaseException as error:  # noqa: BLE001 - a cancelled coroutine or `sys.exit` must end the step too
        traceback.print_exc()
        # It may have come after the robot had acted, and a failure would have the step repeated.
        return step._unknown(f"the function for {step.action} raised {error!r}: raise Failed if an action had no effect")
