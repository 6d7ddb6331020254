"""What people said about a room and what they meant, as examples to learn from and to be scored on."""

from __future__ import annotations

import gzip
import json
import random
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import tomllib

# States that exclude each other stand together. `first …` held on the way and was undone; `never …` must not happen.
GROUPS: list[tuple[str, ...]] = [
    ("on", "off"),
    ("open", "closed"),
    ("clean", "dirty"),
    ("water", "coffee", "wine"),
    ("full", "empty"),
    ("hot", "cold"),
    ("sliced",),
    ("cooked",),
    ("broken",),
    ("held",),
    ("two", "three", "all"),
    ("first on", "first off"),
    ("first open", "first closed"),
    *((f"never {verb}",) for verb in ["open", "close", "switch", "pick", "put", "slice", "break", "clean", "fill", "use", "touch"]),
]
LABELS: list[str] = [label for group in GROUPS for label in group]
NUMBERS = {"2": "two", "3": "three", "4": "three", "all": "all"}
ROBOTS = [f"robot {n}" for n in ("one", "two", "three", "four", "five", "six")]
# People say the one and mean the other.
SAME_PLACE = {"Bathtub": "BathtubBasin", "Sink": "SinkBasin"}
WORD_NUMBERS = {w: str(n) for n, w in enumerate(["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"], 1)}
ROBOT = re.compile(
    r"\b(?:robots?|bots?|number|unit)[ -]?(\d+|" + "|".join(WORD_NUMBERS) + r")\b", re.IGNORECASE
)
# Ways to say that {0} comes before {1}.
FIRST = [
    "before you {1}, {0}", "{0} before you {1}", "after you {0}, {1}", "{1} after you {0}", "{1}, but first {0}", "once you {0}, {1}",
    "first {0} and only then {1}",
]  # fmt: skip
JOINTS = [", then ", ". Then ", ", and after that ", " and ", " and ", ", ", ". ", "; ", ". Also, ", ", and "]
IN_ORDER = JOINTS[:3]  # these say what comes first
DOING = r"(put|place|set|move|take|bring|get|turn|switch|open|close|shut|wash|clean|rinse|slice|cut|chop|cook|heat|chill|cool|fill|empty|pick) "

Fact = tuple[str, str, str]  # thing, `:` or `@`, value


@dataclass(frozen=True)
class Said:
    """A sentence, the room it was said in, and what is right to do."""

    text: str
    plan: str
    kinds: frozenset[str]
    goals: tuple[frozenset[Fact], ...]  # any of them
    hint: bool = False  # at least the facts of a goal
    asks: bool = False
    # (thing, later thing); (robot, thing); only where somebody has written down all of them.
    order: frozenset[tuple[str, str]] | None = None
    robots: frozenset[tuple[str, str]] | None = None
    unsure: frozenset[str] = frozenset()  # states of which the label says nothing
    parts: tuple[tuple[int, int, frozenset[str]], ...] = field(default=())  # letters from, to, things


def spaced(kind: str) -> str:
    return re.sub(r"(?<=[a-z])(?=[A-Z])", " ", kind).lower()


def numbered_robots(text: str) -> tuple[str, dict[str, str]]:
    """"robot17" becomes "robot one", the next one named "robot two": what a robot is called teaches nothing."""
    names: dict[str, str] = {}

    def name(found: re.Match[str]) -> str:
        number = WORD_NUMBERS.get(found[1].lower(), found[1])
        if number not in names and len(names) < len(ROBOTS):
            names[number] = ROBOTS[len(names)]
        return names.get(number, found[0])

    return ROBOT.sub(name, text), names


class Rooms:
    """Which types of things there are, and how many of them each floor plan has."""

    def __init__(self, project: Path) -> None:
        household = project / "domains/household"
        self.types: dict[str, list[str]] = {
            name: facts["affordances"] for name, facts in json.loads((household / "types.json").read_text())["types"].items()
        }
        self.kinds = sorted(self.types)
        self.index = {kind: at for at, kind in enumerate([*self.kinds, *ROBOTS])}
        nouns = tomllib.loads((Path(__file__).parent / "names.toml").read_text())
        unclear = {name for name, kinds in nouns["words"].items() if len(kinds) > 1}
        self.names = {k: [spaced(k), *(n for n in nouns["types"].get(k, []) if n not in unclear)] for k in self.kinds}
        self.alike = {name.replace(" ", ""): set(kinds) for name, kinds in nouns["words"].items()}
        self.scenes = household / "scenes"
        self.known: dict[str, dict[str, int]] = {}

    def counts(self, plan: str) -> dict[str, int]:
        if plan not in self.known:
            found: dict[str, int] = {}
            for thing in json.loads((self.scenes / f"{plan}.json").read_text())["objects"]:
                if thing["type"] in self.index:
                    found[thing["type"]] = found.get(thing["type"], 0) + 1
            self.known[plan] = found
        return self.known[plan]

    def encloses(self, place: str) -> bool:
        """Whether things are in it, not on it."""
        return "openable" in self.types[place] or place in {"GarbageCan", "SinkBasin", "BathtubBasin", "Mug", "Cup", "Bowl", "Pot", "Vase"}


def facts(text: str, counts: dict[str, int]) -> Iterator[Fact]:
    for part in text.strip().lstrip("~").split(";"):
        found = re.match(r"(?:(\d|all) )?(\w+)([@:])(\w+)$", part.strip())
        if not found:
            continue
        number, thing, sign, value = found.groups()
        thing, value = SAME_PLACE.get(thing, thing), SAME_PLACE.get(value, value)
        if sign == "@" or value in LABELS:
            yield thing, sign, value
        if value in ("water", "coffee", "wine"):
            yield thing, ":", "full"
        if number in NUMBERS and counts.get(thing, 1) > 1:
            yield thing, ":", NUMBERS[number]


def mentioned(goal: frozenset[Fact]) -> set[str]:
    return {thing for thing, _, _ in goal} | {value for _, sign, value in goal if sign == "@"}


def extras(text: str, goal: set[Fact], names: dict[str, str], counts: dict[str, int]) -> tuple[set[Fact], set[tuple[str, str]], set[tuple[str, str]]]:
    """What must not happen and what held on the way, as facts; the order; who was named for what."""
    more: set[Fact] = set()
    order: set[tuple[str, str]] = set()
    robots: set[tuple[str, str]] = set()
    for part in filter(None, (part.strip() for part in text.split(";"))):
        if found := re.match(r"never (\w+) (\w+)$", part):
            more.add((SAME_PLACE.get(found[2], found[2]), ":", f"never {found[1]}"))
        elif found := re.match(r"robot(\d+) = (.+)$", part):
            for thing, _, _ in facts(found[2], counts):
                if found[1] in names:
                    robots.add((names[found[1]], thing))
        elif found := re.match(r"(.+) < (.+)$", part):
            for one, sign, value in facts(found[1], counts):
                for other, _, _ in facts(found[2], counts):
                    if one != other:
                        order.add((one, other))
                    elif f"first {value}" in LABELS and (one, sign, value) not in goal:
                        more.add((one, ":", f"first {value}"))
    return more, order, robots


def from_lines(path: Path, rooms: Rooms, *, whole: bool) -> Iterator[Said]:
    """Lines of SCENE | SENTENCE | GOAL | EXTRA; `whole` where the extras were written down."""
    for line in path.read_text().splitlines():
        part = [p.strip() for p in line.split(" | ")]
        if len(part) < 3 or not part[0].startswith("FloorPlan"):
            continue
        if not whole and re.search(r"\b(without|never|don't|do not|leave|stays?|keep|not to)\b", part[1], re.IGNORECASE):
            continue  # written down as states that hold at the end
        counts = rooms.counts(part[0])
        text, names = numbered_robots(part[1])
        goals = [set(facts(option, counts)) for option in part[2].split(" / ")]
        more, order, robots = extras(part[3] if len(part) > 3 else "", goals[0], names, counts)
        found = tuple(frozenset(goal | more) for goal in goals)
        kinds = frozenset(counts) | frozenset().union(*map(mentioned, found))
        if not kinds <= rooms.index.keys():
            continue
        yield Said(
            text, part[0], kinds, found, part[2][0] == "~", part[2] == "?",
            frozenset(order) if whole else None, frozenset(robots) if whole else None,
        )  # fmt: skip


def from_alfred(path: Path, rooms: Rooms, without: set[str]) -> Iterator[Said]:
    """Crowd-written sentences of ALFRED (Shridhar et al., 2020), but for those of some floor plans."""
    lines = (Path(__file__).parent / "alfred_rooms.txt").read_text().splitlines()[1:]
    stands = {plan: frozenset(SAME_PLACE.get(kind, kind) for kind in kinds) for plan, *kinds in map(str.split, lines)}
    with gzip.open(path) as file:
        tasks = json.load(file)["tasks"]
    for task in tasks:
        if task["floor_plan"] in without:
            continue
        if said := alfred_goal(task):
            goal, sort = said
            goal = frozenset((SAME_PLACE.get(a, a), sign, SAME_PLACE.get(b, b)) for a, sign, b in goal)
            kinds = (stands[task["floor_plan"]] | frozenset(task["object_counts"])) & rooms.index.keys() | mentioned(goal)
            if not kinds <= rooms.index.keys():
                continue
            for text in task["sentences"]:
                # Who says "cook" means it, and the label knows only "hot".
                cooks = "heat" in sort and re.search(r"\b(cook|bak|roast|fr[iy]|boil|toast)", text, re.IGNORECASE)
                meant = frozenset((a, sign, "cooked" if b == "hot" else b) for a, sign, b in goal) if cooks else goal
                yield Said(text, task["floor_plan"], kinds, (meant,), unsure=frozenset({"hot", "cold"} if cooks else ()))


def alfred_goal(task: dict[str, object]) -> tuple[frozenset[Fact], str] | None:
    goal, sort = task["goal"], str(task["type"])
    assert isinstance(goal, dict)
    thing, place, vessel = goal["object_target"], goal["parent_target"], goal["mrecep_target"]
    found: set[Fact]
    if sort == "look_at_obj_in_light":
        found = {(thing, ":", "held"), (goal["toggle_target"], ":", "on")}
    elif sort == "pick_and_place_with_movable_recep":
        found = {(thing, "@", vessel), (vessel, "@", place)}
    else:
        states = {"two": "two", "clean": "clean", "heat": "hot", "cool": "cold"}
        found = {(thing, "@", place)} | {(thing, ":", state) for word, state in states.items() if word in sort}
    if goal["object_sliced"]:
        found.add((thing, ":", "sliced"))
    return frozenset(found), sort


class Phrases:
    """Plain sentences about any thing of a room, by its many names."""

    def __init__(self, path: Path, rooms: Rooms, seen: list[Said]) -> None:
        self.rooms = rooms
        self.ways = [[p.strip() for p in f"{line} | ".split(" | ")][:3] for line in path.read_text().splitlines() if line[:1] != "#"]
        self.subjects: dict[str, set[str]] = {}  # which things people want in a state
        self.places: set[str] = set()
        self.homes: dict[str, dict[str, int]] = {}  # how often a thing is wanted where
        for said in seen:
            for thing, sign, value in (fact for goal in said.goals for fact in goal):
                self.subjects.setdefault("@" if sign == "@" else value, set()).add(thing)
                if sign == "@":
                    self.places.add(value)
                    homes = self.homes.setdefault(thing, {})
                    homes[value] = homes.get(value, 0) + 1

    def draw(self, plan: str) -> Said | None:
        goal, text, extra = random.choice(self.ways)
        counts = self.rooms.counts(plan)
        moved = ["@"] if re.search("[@!]", goal) else []
        labels = moved + re.findall(r"\bX:(\w+)", goal) or [" ".join(extra.split()[:2])]
        things = sorted(set(counts).intersection(*(self.subjects.get(label, set()) for label in labels)))
        places = sorted(self.places & counts.keys())
        if not things or not places:
            return None
        place = random.choice(places)
        # "Switch on the television and the lamp": one verb for all.
        together = random.choice([1, 1, 1, 1, 2, 2, 2, 3, 3, 4, 6]) if goal and "!" not in goal and text.count("X") == 1 else 1
        some = random.sample(things, min(together, len(things)))
        thing = some[0]
        if place in some:
            return None
        inside = self.rooms.encloses(place if "Y" in text else thing)
        called = [self.name(thing) for thing in some]
        article = "the " if "the X" in text else ""
        named = {"X": f", {article}".join(called[:-1]) + f" and {article}" * (len(called) > 1) + called[-1], "Y": self.name(place)}
        words = " ".join(
            "in the" if word == "@" and inside else "on the" if word == "@" else named[word[0]] + word[1:] if word[0] in named and not word[1:2].isalpha() else word
            for word in text.split()
        )
        if "!" in goal:
            homes = self.homes.get(thing, {})
            others = sorted((home for home in homes if home in counts and home != place), key=lambda home: -homes[home])
            elsewhere = tuple(frozenset({(thing, "@", home)}) for home in others[:4])
            return Said(words, plan, frozenset(counts), elsewhere, hint=True, order=frozenset(), robots=frozenset()) if elsewhere else None
        wanted: set[Fact] = set()
        for kind in some:
            filled = [re.sub(r"\bY\b", place, re.sub(r"\bX\b", kind, part)) for part in (goal, extra)]
            wanted |= set(facts(filled[0], counts))
            wanted |= extras(filled[1], wanted, {}, counts)[0]
        goals = (frozenset(wanted),)
        return Said(words, plan, frozenset(counts), goals, order=frozenset(), robots=frozenset())

    def name(self, kind: str) -> str:
        names = self.rooms.names[kind]
        return names[0] if random.random() < 0.4 else random.choice(names)


def joined(one: Said, other: Said, joint: str | None = None) -> Said:
    """Two sentences of one room as one."""
    joint = joint or random.choice(JOINTS)
    text = one.text.rstrip(" .!,") + joint
    keep = re.match(r"(I|I'\w+|robot)\b|[A-Z]{2}", other.text)
    second = other.text if keep or joint.rstrip().endswith(".") else other.text[:1].lower() + other.text[1:]
    goal, then = random.choice(one.goals), random.choice(other.goals)
    order = None
    if one.order is not None and other.order is not None:
        things, later = ({t for t, _, v in g if not v.startswith("never")} for g in (goal, then))
        order = one.order | other.order | ({(a, b) for a in things for b in later} if joint in IN_ORDER else set())
    robots = None if one.robots is None or other.robots is None else one.robots | other.robots
    parts = one.parts or ((0, len(one.text), frozenset(t for t, _, _ in goal)),)
    return Said(
        text + second, one.plan, one.kinds | other.kinds, (goal | then,), one.hint or other.hint, False,
        order, robots, one.unsure | other.unsure,
        (*parts, (len(text), len(text) + len(second), frozenset(t for t, _, _ in then))),
    )  # fmt: skip


def listed(parts: list[Said]) -> Said:
    """Many orders in one breath; every other time each is for a robot."""
    joint = random.choice([", ", ", ", "; ", ". ", " and "])
    last = random.choice([joint, " and ", ", and ", ", then "])
    if random.random() < 0.5:
        team = random.randint(1, 3)
        called: list[int] = []  # who is spoken of first is "robot one"
        for at, part in enumerate(parts):
            robot = random.randrange(team)
            called += [robot] if robot not in called else []
            parts[at] = told_to(part, ROBOTS[called.index(robot)])
    whole = parts[0]
    for part in parts[1:-1]:
        whole = joined(whole, part, joint)
    return joined(whole, parts[-1], last)


def is_command(said: Said) -> bool:
    return re.match(DOING, said.text, re.IGNORECASE) is not None


def ordered(first: Said, later: Said) -> Said:
    """Two commands of which one comes first, whichever is said first."""
    said = [said.text[:1].lower() + said.text[1:].rstrip(" .!,") for said in (first, later)]
    text = random.choice(FIRST).format(*said)
    goal, then = first.goals[0], later.goals[0]
    spans = [(text.find(words), text.find(words) + len(words)) for words in said]
    parts = tuple((*span, frozenset(t for t, _, _ in g)) for span, g in zip(spans, (goal, then), strict=True))
    order = frozenset((a, b) for a, _, _ in goal for b, _, _ in then)
    return Said(text, first.plan, first.kinds, (goal | then,), order=order, robots=frozenset(), parts=parts)


def told_to(said: Said, robot: str) -> Said:
    """The same, with a robot named for it."""
    ways = [f"{robot}, ", f"{robot}: ", f"hey {robot}, ", f"{robot} please "]
    if is_command(said):
        ways += [f"{robot} should ", f"have {robot} ", f"let {robot} ", f"{robot} is to "]
    text = random.choice(ways) + said.text[:1].lower() + said.text[1:]
    things = {thing for goal in said.goals for thing, _, value in goal if not value.startswith("never")}
    return Said(text, said.plan, said.kinds, said.goals, said.hint, False, said.order, frozenset((robot, t) for t in things), said.unsure)


def elsewhere(said: Said, plan: str, rooms: Rooms) -> Said | None:
    """The same said in a room that has no such thing, and nothing that may be called so: one has to ask."""
    counts = rooms.counts(plan)
    if said.hint or said.asks or len(said.goals) > 1:
        return None
    text = said.text.lower()
    for thing, sign, value in said.goals[0]:
        missing = [kind for kind in ((thing, value) if sign == "@" else (thing,)) if kind not in counts and spaced(kind) in text]
        if not missing or rooms.alike.get(missing[0].lower(), set()) & counts.keys():
            return None
    return Said(said.text, plan, frozenset(counts), (frozenset(),), asks=True)
