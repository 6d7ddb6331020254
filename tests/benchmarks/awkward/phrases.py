"""The parts that many reasons share: times, lists of robots, and what a site's author should never see."""

import re
from dataclasses import dataclass

from awkward.trial import Run

SECONDS = r"\d+(?:\.\d+)? s"
TIME = rf"(?:\d+ h(?: \d+ min)?(?: {SECONDS})?|\d+ min(?: {SECONDS})?|{SECONDS})"
UNITS = {"h": 3600, "min": 60, "s": 1}
# Names have no punctuation but hyphens.
NAME = r"[\w -]+?"
ROBOTS = r"[\w, -]+?"
LOST = rf"({ROBOTS}) (?:was|were) lost"
SHIFTS = rf"the shifts? of ({ROBOTS}), which (?:ends at|end by) ({TIME})"
# PDDL's keywords and variables, and the generated names that have no hyphen.
GENERATED = r"`|:init|:goal|\?\w+|\b(?:aerials?|grounds?|s\d+)\b"


class Unreadable(Exception):
    """A text that is none of the known sentences."""


@dataclass(frozen=True)
class Robots:
    named: list[str]
    # The number in "and 2 more".
    more: int


def seconds(text: str) -> float:
    return sum(float(count) * UNITS[unit] for count, unit in re.findall(r"([\d.]+) (\w+)", text))


def robots_in(text: str) -> Robots:
    *names, last = re.split(", | and ", text)
    more = re.fullmatch(r"(\d+) more", last)
    return Robots(names, int(more[1])) if more else Robots([*names, last], 0)


def jargon(run: Run, text: str) -> str | None:
    """A piece of PDDL, a backtick, or a name that the site does not have."""
    site = run.site
    tables = site.robots, site.places, site.jobs, site.work, site.data["kinds"], site.data.get("tools", {})
    own = {word for table in tables for name in table for word in name.split()} | {"--best-effort"}
    # Brackets are also used for remarks on robots, as in "(bot1 went offline)".
    for inside in re.findall(r"\(([^()]*)", text):
        if not any(inside.startswith(f"{robot} ") for robot in site.robots):
            return f"({inside})"
    words = (it for it in re.findall(r"[\w-]+", text) if "-" in it or run.labels.get(it, it).lower() != it.lower())
    return next((it for it in [*re.findall(GENERATED, text), *words] if it not in own), None)
