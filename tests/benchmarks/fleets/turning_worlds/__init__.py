"""The worlds of the benchmark `turning`: one task on a grid, in many encodings of a robot's own state.

An encoding is named `MOTION+WORK`: how robots move, such as with a heading, and what they have to do. Any motion goes
with any work.
"""

from world import World

from .motions import MOTIONS
from .site import Site, draw_grid, read_grid
from .works import WORKS

__all__ = ["MOTIONS", "ROWS", "WORKS", "Site", "draw_grid", "encode", "read_grid", "without_state"]

ROWS = [
    *(f"{motion}+errands" for motion in ("objects", "predicates", "pose", "lattice", "degrees", "vector", "neighbour")),
    *(f"{motion}+errands" for motion in ("conditional", "quantified", "durative", "some-places", "battery")),
    *(f"{motion}+errands" for motion in ("steering", "docking", "final-heading", "gears")),
    *(f"{motion}+deliveries" for motion in ("objects", "durative", "docking", "fork", "fork-and-turns")),
    *(f"plain+{work}" for work in ("next-errand", "last-next", "tool", "tool-station")),
    "objects+next-errand",
]
# The motions without state that have the same durations or battery. For all others it is `plain`.
PLAIN = {"durative": "plain-durative", "gears": "plain-durative", "battery": "plain-battery"}
REQUIREMENTS = ":adl :numeric-fluents"


def parts_of(encoding: str) -> tuple[str, str]:
    motion, _, work = encoding.partition("+")
    work = work or "errands"
    if motion not in MOTIONS or work not in WORKS:
        choices = f"a motion is one of {', '.join(MOTIONS)}; work is one of {', '.join(WORKS)}"
        raise SystemExit(f"there is no encoding {encoding}; write MOTION+WORK: {choices}")
    return motion, work


def without_state(encoding: str) -> str:
    """The encoding of the same task for robots that have no state of their own."""
    motion, work = parts_of(encoding)
    plain = motion if motion in PLAIN.values() else PLAIN.get(motion, "plain")
    return f"{plain}+{'deliveries' if work == 'deliveries' else 'errands'}"


def encode(encoding: str, site: Site) -> World:
    motion_name, work_name = parts_of(encoding)
    motion = MOTIONS[motion_name](site)
    work = WORKS[work_name](site, motion)
    objects = {"robot": site.robots, "place": site.places} | motion.objects | work.objects
    sections = {
        "requirements": [REQUIREMENTS + " :durative-actions" * motion.is_durative],
        "types": [*objects, *motion.constants],
        "constants": [f"{' '.join(names)} - {kind}" for kind, names in motion.constants.items()],
        "predicates": ["(free ?p - place)", *motion.predicates, *work.predicates],
        "functions": motion.functions,
    }
    lines = [f"(:{name} {' '.join(items)})" for name, items in sections.items() if items]
    lines += [action.text(motion.is_durative) for action in motion.actions + work.actions]
    domain = "\n  ".join(["(define (domain turning)", *lines]) + ")\n"
    taken = set(site.starts.values())
    free = [f"(free {place})" for place in site.places if place not in taken]
    metric = "(total-time)" if motion.is_durative else ""
    return World(domain, objects, motion.init + work.init + free, work.goal + motion.goal, metric)
