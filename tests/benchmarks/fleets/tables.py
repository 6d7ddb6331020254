"""The benchmark's Markdown tables."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from statistics import geometric_mean

from families import Row


@dataclass(frozen=True)
class Measured:
    row: Row
    best: float | None
    value: float | None
    note: str  # the plan's origin, or why there is no valid plan
    cpu_s: float
    peak_mib: float
    peers: dict[str, float | None]  # of those that have a model for the family

    def ratio(self, value: float | None) -> float | None:
        return value / self.best if value and self.best else None


def family(*names: str) -> Callable[[Row], bool]:
    return lambda row: row.family in names


GROUPS: dict[str, Callable[[Row], bool]] = {
    "tours with return to base (mTSPLib)": family("mtsp"),
    "the same, where arriving counts as visiting": family("mtsp-arrive"),
    "several items to a robot, least distance (CVRPLIB)": family("cvrp"),
    "the same with 100 to 490 customers (CVRPLIB's X set)": family("cvrp-x"),
    "pick-up and delivery with time windows (Li & Lim)": family("pdptw"),
    "shared stations (job shop, flexible job shop)": family("jobshop", "fjsp"),
    "job shops with 225 and 450 operations (Taillard)": family("taillard"),
    "the hospital, 50 robots and 100 goals": family("hospital"),
    "paths, 5 to 50 robots": lambda row: row.family == "mapf" and row.robots <= 50 and not row.only_a_bound,
    "paths, 100 robots": lambda row: row.family == "mapf" and row.robots > 50 and not row.only_a_bound,
    "paths without a known plan, against the lower bound": lambda row: row.only_a_bound,
    "deliveries, one robot to a cell": family("mapd"),
    "deliveries on large maps": family("large"),
    "Nav2's warehouse graph, against a PIBT dispatcher": family("nav2"),
}


def line(*cells: object) -> None:
    print("|", " | ".join(map(str, cells)), "|", flush=True)


def head(*cells: str) -> None:
    line(*cells)
    line(*["---"] * len(cells))


def number(value: float | None, digits: int) -> str:
    return "-" if value is None else f"{value:.{digits}f}"


def rows_head(peers: list[str]) -> None:
    head("instance", "best known", "ours", "ratio", "CPU, s", "largest process, MiB", *peers, "origin")


def one_row(one: Measured, peers: list[str]) -> None:
    values = number(one.best, 2), number(one.value, 2), number(one.ratio(one.value), 3)
    others = [
        (number(one.peers[peer], 2) if one.peers[peer] else "none") if peer in one.peers else "-" for peer in peers
    ]
    line(one.row, *values, f"{one.cpu_s:.2f}", f"{one.peak_mib:.0f}", *others, one.note)


def mean_and_count(ratios: Iterable[float | None]) -> tuple[str, str]:
    """The geometric mean over the solved rows, and how many they are."""
    every = list(ratios)
    solved = [ratio for ratio in every if ratio]
    return number(geometric_mean(solved) if solved else None, 3), f"{len(solved)} of {len(every)}"


def peer_cell(group: list[Measured], peer: str) -> str:
    if peer not in group[0].peers:
        return "-"
    mean, count = mean_and_count(one.ratio(one.peers[peer]) for one in group)
    return mean if all(one.peers[peer] for one in group) else f"{mean} ({count})"


def summary(measured: list[Measured], peers: list[str]) -> None:
    groups = {title: group for title, holds in GROUPS.items() if (group := [m for m in measured if holds(m.row)])}
    if groups:
        print()
        head("family", "ours ÷ best known", "solved", "most CPU, s", "largest process, MiB", *peers)
    for title, group in groups.items():
        cost = f"{max(one.cpu_s for one in group):.1f}", f"{max(one.peak_mib for one in group):.0f}"
        ours = mean_and_count(one.ratio(one.value) for one in group)
        line(title, *ours, *cost, *(peer_cell(group, peer) for peer in peers))


def growth(measured: list[Measured]) -> None:
    solved = {one.row.name: one for one in measured if one.row.family == "growth" and one.value}
    kinds = [kind for kind in ("shared", "exclusive") if {f"{kind}-1000", f"{kind}-10000"} <= solved.keys()]
    if kinds:
        print()
        head("from 1,000 to 10,000 places", "factor of CPU time", "factor of the largest process")
    for kind in kinds:
        small, large = solved[f"{kind}-1000"], solved[f"{kind}-10000"]
        line(f"{kind} places", f"{large.cpu_s / small.cpu_s:.1f}", f"{large.peak_mib / small.peak_mib:.1f}")
