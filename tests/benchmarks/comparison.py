"""What has become better or worse between two measurements of a benchmark."""

from dataclasses import dataclass, field
from statistics import geometric_mean

from catalogue import Benchmark
from markdown import Table, number

# A smaller change of time is noise.
TIME_TOLERANCE = 0.2


@dataclass
class Comparison:
    lines: list[str] = field(default_factory=list)
    # Only plan quality counts: times depend on the host's load.
    is_worse: bool = False


def column(tables: list[Table], name: str, keys: int) -> dict[str, float | None]:
    """Each row's figure. Zero stands for none, as in a lower bound."""
    return {
        " ".join(row[:keys]): number(row[table.head.index(name)]) or None
        for table in tables
        if name in table.head
        for row in table.rows
    }


def verdict(growth: float, tolerance: float) -> str:
    """For a figure that should be low."""
    if growth > 1 + tolerance:
        return "worse"
    return "better" if growth < 1 / (1 + tolerance) else "the same"


def compare_quality(benchmark: Benchmark, name: str, old: list[Table], new: list[Table], into: Comparison) -> None:
    before, after = column(old, name, benchmark.keys), column(new, name, benchmark.keys)
    direction = 1 if name in benchmark.lower else -1
    growths = []
    for row in (row for row in after if row in before):
        was, now = before[row], after[row]
        if was and now:
            growths.append(now / was)
            change = verdict(growths[-1] ** direction, benchmark.tolerance)
            into.is_worse |= change == "worse" and benchmark.is_strict
        else:
            change = "worse" if was else "better" if now else "the same"
            into.is_worse |= change == "worse"
        if change != "the same":
            into.lines.append(f"  {change}: {row}: {name} {shown(was)} -> {shown(now)}")
    if growths:
        mean = geometric_mean(growths)
        change = verdict(mean**direction, benchmark.tolerance)
        into.is_worse |= change == "worse"
        into.lines.append(f"{name}: {change}, {mean:.3f} times (geometric mean of {len(growths)} rows)")
    elif any(before.values()):
        into.is_worse |= not after
        into.lines.append(f"{name}: no row has a figure in both measurements")


def compare_time(benchmark: Benchmark, name: str, old: list[Table], new: list[Table], into: Comparison) -> None:
    before, after = column(old, name, benchmark.keys), column(new, name, benchmark.keys)
    pairs = [(was, now) for row, now in after.items() if now and (was := before.get(row))]
    if pairs:
        # Sums, since the shortest runs vary most.
        was_sum, now_sum = (sum(side) for side in zip(*pairs, strict=True))
        growth = now_sum / was_sum
        change = verdict(growth, TIME_TOLERANCE)
        into.lines.append(f"{name}: {change}, {growth:.2f} times (in all {was_sum:.3g} -> {now_sum:.3g})")


def shown(figure: float | None) -> str:
    return f"{figure:g}" if figure else "none"


def compare(benchmark: Benchmark, old: list[Table], new: list[Table], with_times: bool) -> Comparison:
    """Only rows that both have are compared, so a part of a benchmark can be."""
    comparison = Comparison()
    for name in (*benchmark.lower, *benchmark.higher):
        compare_quality(benchmark, name, old, new, comparison)
    for name in benchmark.times if with_times else ():
        compare_time(benchmark, name, old, new, comparison)
    return comparison
