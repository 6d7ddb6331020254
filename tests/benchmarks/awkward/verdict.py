"""All checks of one run."""

from collections import Counter

from combined.rules import Finding

from awkward import account, idle, reasons, rows
from awkward.codes import ABOUT_REASONS
from awkward.replay import Replay
from awkward.timeline import Timeline
from awkward.trial import Run

MOST_CPU_S = 8


def check(run: Run, verdicts: reasons.Verdicts | None = None) -> list[Finding]:
    if run.result["outcome"] == "error":
        return [("error", run.result["reason"])]
    replay = Replay(run)
    timeline = Timeline(replay)
    findings = [*replay.findings, *rows.check(replay), *account.check(run), *idle.check(timeline)]
    findings += reasons.check(timeline, Counter() if verdicts is None else verdicts)
    for deviation in run.result["deviations"]:
        if deviation["code"] in ("cut-short", "member-lost"):
            findings.append((deviation["code"], f"after {run.cpu_s:.1f} CPU s: {deviation['text']}"))
    if run.cpu_s > MOST_CPU_S:
        findings.append(("costly", f"{run.cpu_s:.1f} CPU s"))
    return findings


def about_reasons(findings: list[Finding]) -> list[Finding]:
    """A run without a result has no reasons to check, which must not look like a pass."""
    return [it for it in findings if it[0] in {*ABOUT_REASONS, "error", "refused"}]
