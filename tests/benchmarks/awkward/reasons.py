"""Tests the claims of a result's reasons against the site, the options and the event log."""

import re
from collections import Counter
from collections.abc import Iterator

from combined.rules import Finding

from awkward import sentences
from awkward.claims import Claim, decided, losses
from awkward.codes import FALSE, IN_PDDL, MISSING, UNREADABLE
from awkward.phrases import NAME, TIME, Unreadable, jargon
from awkward.timeline import ROUNDING, Timeline

# How often each kind of claim was true, false or undecided.
Verdicts = Counter[tuple[str, bool | None]]
LOSS = rf"({NAME}) (?:went offline|is silent, and counts as lost at (?:time ([\d.]+)|{TIME}))"
# A semicolon also joins the two causes of one job.
NEXT_SENTENCE = rf"; (?!at {TIME}, (?!no way was found))"
ADVICE = r"(?:, and \d+ more jobs? do(?:es)? not fit)?\. Pass --best-effort to do the jobs that fit, or make jobs optional with a `?reward`?"
NO_JOINT_PLAN = "joint planning: no timed plan was found, which does not prove that there is none"


def check(timeline: Timeline, verdicts: Verdicts) -> Iterator[Finding]:
    run = timeline.run
    reasons = {"the outcome": run.result.get("reason")} if run.result["outcome"] != "success" else {}
    reasons |= {name: row.get("reason") for name, row in run.rows.items() if row.get("reason") or row["state"] != "done"}
    for about, text in reasons.items():
        if not text:
            yield MISSING, about
            continue
        if word := jargon(run, re.sub(ADVICE, "", text)):
            yield IN_PDDL, f'{about}: {word} in "{text}"'
        if about in run.site.jobs:
            parts = [sentences.of_row(timeline, run.site.jobs[about], text)]
        else:
            parts = list(of_outcome(timeline, text))
        for part in parts:
            try:
                for claim in part:
                    verdicts[claim.kind, claim.holds] += 1
                    if claim.holds is False:
                        yield FALSE, f'{about}: not true that {claim.kind}: {claim.truth}. "{text}"'
            except Unreadable as error:
                yield UNREADABLE, f'{about}: "{error}"' + f' in "{text}"' * (str(error) != text)


def of_outcome(timeline: Timeline, text: str) -> Iterator[Iterator[Claim]]:
    """The claims of each sentence. They are read one by one, so that an unreadable one hides no other."""
    if found := re.fullmatch(rf"(.+) \(({LOSS}(?:; {LOSS})*)\)", text):
        text = found[1]
        yield from (loss(timeline, it) for it in found[2].split("; "))
    text = re.sub(ADVICE, "", text.removeprefix("with the planned durations: "))
    for opening, claim in OPENINGS.items():
        if text.startswith(opening):
            text = text.removeprefix(opening)
            yield claim(timeline)
    yield from (sentence(timeline, it) for it in re.split(NEXT_SENTENCE, text))


def sentence(timeline: Timeline, text: str) -> Iterator[Claim]:
    if text == "no robot is left":
        left = timeline.run.site.robots.keys() - timeline.run.lost
        yield Claim("no robot was left", not left, f"{sorted(left)} were left")
    elif text in ("no plan was found", NO_JOINT_PLAN):
        yield Claim("no plan existed", None)
    elif text in ("out of time while planning", "out of time while allocating"):
        is_cut = any(it["code"] == "cut-short" for it in timeline.run.result["deviations"])
        yield Claim("the time limit ended a search", is_cut, "the result has no such deviation")
    elif not re.fullmatch(r"and \d+ more", text):
        yield from sentences.of_outcome(timeline, text)


def loss(timeline: Timeline, text: str) -> Iterator[Claim]:
    found = re.fullmatch(LOSS, text)
    assert found
    for time in {timeline.end, float(found[2] or timeline.end)}:
        moments = [*timeline.moments(time), timeline.between_epochs(time + ROUNDING)]
        yield max((claim for it in moments for claim in losses(timeline, found[1], it)), key=lambda it: bool(it.holds))


def before_any_step(timeline: Timeline) -> Iterator[Claim]:
    yield Claim("no step was taken", not timeline.run.steps, "the log has steps")


def only_lost_goals(timeline: Timeline) -> Iterator[Claim]:
    run, replay = timeline.run, timeline.replay
    away = {it for it, row in run.site.robots.items() if row.get("end", replay.pose(it).place) != replay.pose(it).place}
    unmet = [name for name, job in run.site.jobs.items() if job.is_required and name not in replay.done] + sorted(away - run.lost)
    yield Claim("only a lost robot's goal was open", decided(proved=away & run.lost, refuted=unmet), f"{unmet} were open too")


OPENINGS = {"before any step, ": before_any_step, "all work is done except a goal that belongs to a lost robot: ": only_lost_goals}
