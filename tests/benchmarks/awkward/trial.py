"""Runs lamma on a case, stores the run in a folder, and reads it from there."""

import json
import re
from dataclasses import dataclass
from pathlib import Path

import program
import tomllib
from combined import history
from combined.cases import Case
from combined.history import Outage
from combined.rules import Table
from runs import read_log

from awkward.model import INF, Job, Site
from awkward.schedules import Score, score_of

TIME_LIMIT = 40
MOVES, UNLOADS = ("drive", "fly"), ("put-down", "set-down")
# What a folder has beside the site, the world and the run. It is written last.
SUMMARY = "trial.json"


class Refused(Exception):
    """`lamma new` has not taken the site."""


@dataclass
class Step(history.Step):
    epoch: int = 0


class Run:
    def __init__(self, case: Case, result: Table, log: list[Table], labels: dict[str, str], cpu_s: float = 0) -> None:
        self.case, self.result, self.log, self.labels, self.cpu_s = case, result, log, labels, cpu_s
        self.site, self.faults = Site(case.site), case.values("--fault")
        self.rows: dict[str, Table] = {row["name"]: row for row in result.get("jobs") or []}
        steps = {}
        for it in self.events("begun", "applied", "aborted"):
            steps[it["robot"], it["epoch"], it["step"], it["action"], it["start"]] = self.step_of(it, it["end"], it["kind"], it["epoch"])
        self.steps = sorted(steps.values(), key=lambda it: (it.start, it.end))
        self.outages = [Outage(self.name(it["member"]), it["cause"], it["start"], it.get("end", INF)) for it in self.events("outage")]
        self.outages += [Outage(self.name(it["robot"]), "kill", it["time"], INF) for it in self.events("killed")]
        # The robots that are lost or dead when the run ends.
        self.lost: set[str] = set()
        for event in self.events("lost", "returned"):
            (self.lost.add if event["kind"] == "lost" else self.lost.discard)(self.name(event["robot"]))
        self.lost |= {it.member for it in self.outages if it.end == INF}

    def events(self, *kinds: str) -> list[Table]:
        return [it for it in self.log if it["kind"] in kinds]

    def name(self, words: str) -> str:
        """As the site writes it."""
        return " ".join(self.labels.get(word, word) for word in words.split())

    def step_of(self, entry: Table, end: float, state: str, epoch: int) -> Step:
        words = [self.name(it) for it in [entry["robot"], *entry["args"]]]
        crew = list(dict.fromkeys(it for it in words if it in self.site.robots))
        return Step(crew, self.name(entry["action"]), [it for it in words if it not in crew], entry["start"], end, state, epoch)

    def job_of(self, step: Step) -> Job | None:
        verb = "carry" if step.action in ("pick-up", *UNLOADS) else step.action
        return self.site.jobs.get(f"{verb} {step.args[0]}") if step.args else None

    def is_silent(self, member: str, time: float) -> bool:
        return any(it.member == member and it.start <= time <= it.end for it in self.outages)

    def concerns(self, who: str, robot: str) -> bool:
        """Whether a fault that names `who` may strike the robot."""
        kind = self.site.robots[robot]["kind"]
        return who in (robot, kind, kind + "s", "each", "each " + kind) or "%" in who

    def slowdowns(self, robot: str) -> list[tuple[float, float, float]]:
        """The start, the end and the factor of each."""
        found = (re.fullmatch(r"slow (.+) at time (\S+) by (\S+)(?: for (\S+))?", it) for it in self.faults)
        return [(float(it[2]), float(it[2]) + float(it[4] or INF), float(it[3])) for it in found if it and self.concerns(it[1], robot)]

    def slowness(self, robot: str, time: float) -> float:
        return max((factor for start, end, factor in self.slowdowns(robot) if start <= time < end), default=1)

    def varied(self) -> list[str]:
        """The robots, kinds and actions whose durations vary."""
        return [it[1] for fault in self.faults if (it := re.fullmatch(r"vary (.+) by (?!0%).*", fault))]

    def spread(self) -> float:
        return max((float(it[1]) / 100 for fault in self.faults if (it := re.fullmatch(r"vary .+ by (\S+)%", fault))), default=0)

    def score(self) -> Score:
        done = [job for name, job in self.site.jobs.items() if self.rows.get(name, {}).get("state") == "done"]
        return score_of(done, max((it.end for it in self.steps if it.state == "applied"), default=0))

    def is_disturbed(self) -> bool:
        return any(it["code"] in ("cut-short", "member-lost", "host") for it in self.result.get("deviations", []))


def store(lamma: program.Lamma, case: Case, folder: Path, limit: int = TIME_LIMIT) -> None:
    folder.mkdir(parents=True)
    (folder / "site.json").write_text(json.dumps(case.site, ensure_ascii=False))
    summary: Table = {"site": case.site, "options": case.options}
    made = lamma.call("new", "--world=world", "--site=site.json", folder=folder)
    if made.returncode:
        summary["refusal"] = made.stderr.strip() or f"exit code {made.returncode}"
    else:
        bus = [] if "--bus" in case.options else ["--bus=inproc"]
        command = [lamma.path, "run", "--world=world", "--run-dir=run", f"--time-limit={limit}", *bus, *case.options]
        # A run that hangs must not stop the campaign.
        ran = program.Lamma("timeout").measure("--kill-after=5", 3 * limit, *command, folder=folder)
        summary |= {"result": ran.result, "cpu_s": ran.cpu_s}
    (folder / SUMMARY).write_text(json.dumps(summary))


def load(case: Case, folder: Path) -> Run:
    if not (folder / SUMMARY).exists():
        raise SystemExit(f"{folder} has no finished run; store one with --keep")
    summary = json.loads((folder / SUMMARY).read_text())
    if (summary["site"], summary["options"]) != (case.site, case.options):
        raise SystemExit(f"{folder} has another site or other options than its seed; store it again with --keep")
    if "refusal" in summary:
        raise Refused(summary["refusal"])
    labels = tomllib.loads((folder / "world/world.toml").read_text()).get("labels", {})
    return Run(case, summary["result"], read_log(folder / "run"), labels, summary["cpu_s"])
