"""An executor that keeps its own account of a site, and notes each rule that a step breaks."""

import threading
import time
from collections import Counter, defaultdict
from pathlib import Path

from greedy import Table
from lamma import Executor, Step

from records.rules import NO_TOOL, Site, predecessors


class Ledger:
    """`rows` has every version of each job's keys, with its times in Unix time. A step may follow any of them."""

    def __init__(self, given: Table, unit_s: float) -> None:
        self.site, self.work, self.unit_s = Site(given), given["work"], unit_s
        self.rows: dict[str, list[Table]] = defaultdict(list)
        self.done: Counter[str] = Counter()
        self.broken: list[str] = []
        self.places = {name: row["at"] for name, row in self.site.robots.items()}
        self.tools = dict.fromkeys(self.site.robots, NO_TOOL)
        self.occupied: set[str] = set()
        # By the id of a crew's attempt: the members that have done their part.
        self.shares: Counter[str] = Counter()
        self.lock = threading.Lock()

    def serve(self, path: Path) -> None:
        executor = Executor()
        for action in "drive", "change-tool", *self.work:
            executor.action(action)(self.perform)
        Path(f"{path}.ledger").touch()
        threading.Thread(target=executor.serve, args=(path,), daemon=True).start()

    def need(self, holds: object, rule: str, step: Step) -> None:
        if not holds:
            self.broken.append(f"{rule}: {step.robot} {step.action} {' '.join(step.args)}")

    def perform(self, step: Step, *words: str) -> bool:
        args = [word for word in words if word not in self.site.robots]
        taken = {step.robot, *([f"station {args[-1]}"] if "stations" in self.work.get(step.action, {}) else [])}
        with self.lock:
            self.need(not taken & self.occupied, "occupied", step)
            self.need(self.places[step.robot] == args[0 if step.action == "drive" else -1], "not there", step)
            self.occupied |= taken
            if step.action in self.work:
                self.check_work(step, args[0], args[-1])
        is_stopped = step.stop.wait((step.duration or 0) * self.unit_s)
        with self.lock:
            self.occupied -= taken
            if not is_stopped:
                self.finish(step, args)
        return not is_stopped

    def check_work(self, step: Step, thing: str, place: str) -> None:
        verb, versions = self.work[step.action], self.rows[f"{step.action} {thing}"]
        role = step.crew.index(step.robot) if step.crew else 0
        self.need(versions, "not a job", step)
        self.need(len(step.crew) == len(verb.get("crew", ())), "wrong size of crew", step)
        self.need(verb.get("crew", [step.action])[role] in self.site.robots[step.robot]["skills"], "no skill", step)
        self.need(verb.get("tool") in (None, self.tools[step.robot]), "wrong tool", step)
        self.need(any(place in verb.get("stations", [row.get("at")]) for row in versions), "wrong place", step)
        self.need(any(time.time() >= row.get("earliest", 0) for row in versions), "too early", step)
        self.need(any(time.time() <= row.get("deadline", time.time() + 1) for row in versions), "too late", step)
        earlier = [f"{other} {thing}" for other in predecessors(verb)]
        self.need(any(all(self.done[it] for it in earlier + predecessors(row)) for row in versions), "out of order", step)

    def finish(self, step: Step, args: list[str]) -> None:
        if step.action == "drive":
            self.places[step.robot] = args[1]
        elif step.action == "change-tool":
            self.tools[step.robot] = args[-2]
        else:
            attempt = step.id.removesuffix(f"-{step.robot}")
            self.shares[attempt] += 1
            self.done[f"{step.action} {args[0]}"] += self.shares[attempt] == max(1, len(step.crew))
