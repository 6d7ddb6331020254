"""A grid with its robots and their errands, and the pieces of its PDDL encodings, for the benchmark `turning`."""

import random
from dataclasses import dataclass, field
from pathlib import Path

Cell = tuple[int, int]
# Clockwise.
WAYS = {"east": (1, 0), "south": (0, 1), "west": (-1, 0), "north": (0, -1)}
HEADINGS = list(WAYS)
OBSTACLES = 0.1


def turned(heading: str, quarters: int) -> str:
    return HEADINGS[(HEADINGS.index(heading) + quarters) % 4]


def ahead(cell: Cell, heading: str) -> Cell:
    return cell[0] + WAYS[heading][0], cell[1] + WAYS[heading][1]


def largest_part(cells: set[Cell]) -> list[Cell]:
    largest: list[Cell] = []
    unseen = set(cells)
    while unseen:
        part = [min(unseen)]
        unseen.remove(part[0])
        for cell in part:
            neighbours = unseen.intersection(ahead(cell, heading) for heading in HEADINGS)
            unseen -= neighbours
            part.extend(neighbours)
        if len(part) > len(largest):
            largest = part
    return sorted(largest)


def draw_grid(side: int, seed: int) -> list[Cell]:
    cells = [(x, y) for x in range(side) for y in range(side)]
    return largest_part(set(random.Random(seed).sample(cells, round(len(cells) * (1 - OBSTACLES)))))


def read_grid(file: Path) -> list[Cell]:
    """From a Moving AI map."""
    rows = file.read_text().splitlines()[4:]
    return largest_part({(x, y) for y, row in enumerate(rows) for x, mark in enumerate(row) if mark == "."})


class Site:
    """All that is drawn, so that every encoding describes the same task."""

    def __init__(self, cells: list[Cell], robots: int, seed: int) -> None:
        if not 0 < robots <= len(cells) // 2:
            raise SystemExit(f"a grid of {len(cells)} free cells takes 1 to {len(cells) // 2} robots")
        rng = random.Random(seed)
        self.names = {cell: f"c{cell[0]}-{cell[1]}" for cell in cells}
        self.places = list(self.names.values())
        self.side = 1 + max(map(max, cells))
        self.lanes = [
            (name, self.names[ahead(cell, heading)], heading)
            for cell, name in self.names.items()
            for heading in HEADINGS
            if ahead(cell, heading) in self.names
        ]
        self.robots = [f"r{number}" for number in range(robots)]
        self.starts = dict(zip(self.robots, rng.sample(self.places, robots), strict=True))
        self.headings = {robot: rng.choice(HEADINGS) for robot in self.robots}
        # Two places for each robot: those of its errands, or the origin and the target of a load.
        self.trips = {robot: rng.sample(self.places, 2) for robot in self.robots}
        self.stations = rng.sample(self.places, 1 + robots // 5)
        # The heading for work at each place.
        self.docks = {place: rng.choice(HEADINGS) for place in self.places}


@dataclass(frozen=True)
class Action:
    """Its first parameter is the robot `?r`."""

    name: str
    parameters: str
    # Conditions at the start, and those that last.
    needs: tuple[str, ...] = ()
    keeps: tuple[str, ...] = ()
    # Facts that are needed and deleted at the start, and effects at the end.
    takes: tuple[str, ...] = ()
    gives: tuple[str, ...] = ()
    duration: float = 1

    def text(self, is_durative: bool) -> str:
        head = f"{self.name}\n    :parameters ({f'?r - robot {self.parameters}'.strip()})"
        deletes = [f"(not {fact})" for fact in self.takes]
        if not is_durative:
            return (
                f"(:action {head}\n    :precondition (and {' '.join([*self.takes, *self.keeps, *self.needs])})\n"
                f"    :effect (and {' '.join([*deletes, *self.gives])}))"
            )
        conditions = [f"(at start {it})" for it in (*self.takes, *self.needs)]
        conditions += [f"(over all {it})" for it in self.keeps]
        effects = [f"(at start {it})" for it in deletes] + [f"(at end {it})" for it in self.gives]
        return (
            f"(:durative-action {head}\n    :duration (= ?duration {self.duration})\n"
            f"    :condition (and {' '.join(conditions)})\n    :effect (and {' '.join(effects)}))"
        )


@dataclass
class Part:
    """A share of the domain and of the problem."""

    predicates: list[str]
    actions: list[Action]
    init: list[str]
    functions: list[str] = field(default_factory=list)
    # By type. Constants are objects that the actions name.
    objects: dict[str, list[str]] = field(default_factory=dict)
    constants: dict[str, list[str]] = field(default_factory=dict)
    goal: list[str] = field(default_factory=list)


@dataclass
class Motion(Part):
    """How robots get about."""

    is_durative: bool = False
    # When the robot `?r` can work at the place `?p`, and the further parameters in that.
    can_work: tuple[str, ...] = ("(at ?r ?p)",)
    work_parameters: str = ""
