"""Orders that a standing team gets at once, beside `lamma run` for the same goals, on imported layouts.

Both have simulated robots. Makespans are in the layout's seconds. The exit code is 1 if an order is not delivered.
"""

import argparse
import json
import os
import statistics
import tempfile
from dataclasses import replace
from pathlib import Path

import program
import service
from lamma import Team

ROBOTS = {
    "hotel.building.yaml": 8,
    "office.building.yaml": 4,
    "battle_royale.building.yaml": 4,
    "clinic.building.yaml": 12,
    "airport_terminal.building.yaml": 12,
    "Demo-01.xml": 12,
}
PATIENCE_S = 300


def last_delivery(record: Path) -> float:
    """Robots may still park afterwards."""
    entries = map(json.loads, record.read_text().splitlines())
    steps = (entry for entry in entries if entry["kind"] == "applied")
    return max(float(step["end"]) for step in steps if any(arg[0] == "t" and arg[1:].isdigit() for arg in step["args"]))


def standing(world: Path, goals: list[str]) -> float:
    with Team.up(world, run_dir=world / "team") as team:
        team.pause()
        missions = [team.submit(goal=goal) for goal in goals]
        team.resume()
        for mission in missions:
            if (ended := mission.wait(PATIENCE_S)).state != "done":
                raise SystemExit(f"not delivered: {ended}")
    return last_delivery(world / "team" / "record.jsonl")


def planned(lamma: program.Lamma, world: Path, goals: list[str]) -> float | None:
    done = lamma.call("run", "--world", world, "--goal", f"(and {' '.join(goals)})", "--run-dir", world / "run")
    return last_delivery(world / "run" / "record.jsonl") if done.returncode == 0 else None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("layouts", type=Path, help="the folder of the layouts")
    parser.add_argument("names", nargs="*", default=list(ROBOTS), help="some of its files")
    parser.add_argument("--orders", type=int, default=20)
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3])
    program.add_option(parser)
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    os.environ["LAMMA"] = lamma.path

    print("| Layout | Robots | Standing team | `lamma run` | Ratio | Worst seed |\n|---|--:|--:|--:|--:|--:|")
    for name in args.names:
        pairs = []
        robots = ROBOTS.get(name, 8)
        for seed in args.seeds:
            site = service.layout(str(args.layouts / name), robots, seed)
            orders = site.orders[: args.orders]
            objects = site.objects | {order.tote: "tote" for order in orders}
            site = replace(site, objects=objects, facts=site.facts + [fact for it in orders for fact in it.facts])
            goals = [order.goal for order in orders]
            with tempfile.TemporaryDirectory() as scratch:
                service.write(site, service.Wording(), world := Path(scratch, "world"))
                pairs.append((standing(world, goals), planned(lamma, world, goals)))
        solved = [(ours, theirs) for ours, theirs in pairs if theirs]
        cells = [f"{statistics.mean(ours for ours, _ in pairs):.0f}", "no plan", "", ""]
        if solved:
            ours, theirs = (statistics.mean(column) for column in zip(*solved, strict=True))
            worst = max(one / other for one, other in solved)
            missing = f" ({len(solved)} of {len(pairs)} seeds)" * (len(solved) < len(pairs))
            cells = [f"{ours:.0f}", f"{theirs:.0f}{missing}", f"{ours / theirs:.2f}", f"{worst:.2f}"]
        print(f"| {name} | {robots} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
