#!/usr/bin/env python3
"""Generates worlds from random site files. `small` runs them, and `large` measures the generator."""

import argparse
import json
import math
import random
import resource
import shlex
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import program

Site = dict[str, Any]
FEATURES = ["lanes", "flies", "range", "carry", "chain", "order", "window", "crew", "tool", "station", "end"]


def draw(rng: random.Random, features: set[str], robots: int, places: int, jobs: int) -> Site:
    """A feasible site. Its area grows with the number of places."""
    side = round(30 * math.sqrt(places))
    points = {f"spot{n}": [rng.randrange(side), rng.randrange(side)] for n in range(1, places + 1)}
    names = list(points)
    skills = {"scout": ["inspect"], "washer": ["wash", "inspect", "test"], "mechanic": ["repair", "wash", "test"]}
    kinds: Site = {kind: {"speed": rng.choice([1, 1.5, 2]), "skills": own} for kind, own in skills.items()}
    team = {f"unit{n + 1}": {"kind": list(kinds)[n % 3], "at": rng.choice(names)} for n in range(robots)}
    work: Site = {"inspect": {"takes": 15}, "wash": {"takes": 30}, "repair": {"takes": 40}}
    site: Site = {"places": points, "kinds": kinds, "robots": team, "work": work}
    # No shortest path is longer than this.
    longest = 1.5 * side
    if "lanes" in features:
        site["lanes"] = []
        for n, name in enumerate(names):
            nearest = sorted((math.dist(points[name], points[other]), other) for other in names[:n])
            site["lanes"] += [[name, other] for _, other in nearest[: 1 + n % 2]]
        longest = sum(math.dist(points[a], points[b]) for a, b in site["lanes"])
    if "flies" in features:
        kinds["scout"] |= {"flies": True, "speed": 5}
    if "range" in features:
        site["chargers"] = names[:2]
        kinds["scout"] |= {"range": math.ceil(3 * side if "flies" in features else 2 * longest), "recharge": 30}
    if "chain" in features:
        work["wash"]["after"] = "inspect"
    if "tool" in features:
        site["tools"] = {tool: {"at": names[0], "takes": 10} for tool in ("brush", "spanner")}
        work["wash"]["tool"], work["repair"]["tool"] = site["tools"]
    if "crew" in features:
        work["install"] = {"takes": 30, "crew": ["repair", "inspect"]}
    if "station" in features:
        work["test"] = {"takes": 25, "stations": names[-2:]}
    if "carry" in features:
        work["carry"] = {"takes": 5}
        kinds["washer"]["payload"], kinds["mechanic"]["payload"] = 4, 8
    if "end" in features:
        for robot in team.values():
            robot["end"] = robot["at"]
    return site | {"jobs": draw_jobs(rng, features, names, list(work), jobs, longest)}


def draw_jobs(rng: random.Random, features: set[str], places: list[str], verbs: list[str], count: int, longest: float) -> Site:
    jobs: Site = {}
    for n in range(count):
        verb, (here, there) = verbs[n % len(verbs)], rng.sample(places, 2)
        job: Site = {"from": here, "to": there, "weight": rng.randint(2, 6)} if verb == "carry" else {"takes": rng.randint(10, 60)}
        if verb not in ("carry", "test"):
            job["at"] = here
        if "window" in features and n < 2:
            job["earliest"] = rng.randint(1, 100)
            job["deadline"] = job["earliest"] + math.ceil(2 * longest) + 200
        elif "order" in features and jobs and rng.random() < 0.35:
            job["after"] = rng.choice(list(jobs))
        noun = {"carry": "crate", "test": "sample"}.get(verb, "panel")
        jobs[f"{verb} {noun}{n + 1}"] = job
    return jobs


def write_world(lamma: program.Lamma, site: Site, folder: Path) -> Path:
    (folder / "site.json").write_text(json.dumps(site, indent=1))
    lamma.output("new", "--world", folder / "world", "--site", folder / "site.json")
    return folder / "world"


def makespan(lamma: program.Lamma, world: Path) -> float | None:
    result = program.result_of(lamma.call("run", "--world=.", "--bus=inproc", "--format=json", folder=world))
    if result["outcome"] != "success":
        print(f"{world.name}: {result['outcome']}: {result.get('reason')}", file=sys.stderr)
        return None
    return float(result["plan"]["makespan"])


def is_solved_by_lpg(lamma: program.Lamma, lpg: str, world: Path) -> bool:
    """Whether LPG reads the world and finds a plan."""
    command = [lpg, "-o", "domain.pddl", "-f", "problem.pddl", "-n", "1", "-seed", "1", "-cputime", "5", "-out", "lpg"]
    subprocess.run(command, cwd=world, capture_output=True, timeout=60, check=False)
    return any(world.glob("lpg*.SOL"))


def small(lamma: program.Lamma, args: argparse.Namespace) -> int:
    solved, warned, by_lpg, ratios = 0, 0, 0, []
    for seed in range(args.sites):
        rng = random.Random(seed)
        site = draw(rng, {feature for feature in FEATURES if rng.random() < 0.35}, robots=4, places=6, jobs=6)
        with tempfile.TemporaryDirectory() as name:
            world = write_world(lamma, site, Path(name))
            warned += bool(json.loads(lamma.output("show", "--world", world, "--format=json"))["warnings"])
            ours = makespan(lamma, world)
            solved += ours is not None
            if args.lpg and seed < 10:
                by_lpg += is_solved_by_lpg(lamma, args.lpg, world)
            if args.encoder:
                subprocess.run([*shlex.split(args.encoder), f"{name}/site.json", f"{name}/other"], check=True)
                if (theirs := makespan(lamma, Path(name, "other"))) and ours:
                    ratios.append(ours / theirs)
    row: dict[str, object] = {"sites": args.sites, "succeeded": solved, "with warnings": warned}
    if args.lpg:
        row["of the first 10, solved by LPG"] = by_lpg
    if ratios:
        row |= {"compared": len(ratios), "ratio": round(statistics.geometric_mean(ratios), 4), "worst": round(max(ratios), 3)}
    print(json.dumps(row))
    return int(solved < args.sites or warned > 0)


def cpu_of_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def large(lamma: program.Lamma, args: argparse.Namespace) -> int:
    for robots, places, jobs in (50, 250, 1250), (200, 1000, 5000), (800, 4000, 20000):
        site = draw(random.Random(0), set(FEATURES), robots, places, jobs)
        with tempfile.TemporaryDirectory() as name:
            before = cpu_of_children()
            world = write_world(lamma, site, Path(name))
            cpu_s, size = cpu_of_children() - before, sum(file.stat().st_size for file in world.rglob("*.*"))
        print(json.dumps({"robots": robots, "places": places, "jobs": jobs, "CPU, s": round(cpu_s, 2), "kB": size // 1000}))
    if args.plan is not None:
        with tempfile.TemporaryDirectory() as name:
            world = write_world(lamma, draw(random.Random(0), set(args.plan), 50, 100, 500), Path(name))
            solved = lamma.solve(world, ["--bus=inproc"])
        plan = solved.result.get("plan", {})
        row = {"robots": 50, "places": 100, "jobs": 500, "outcome": solved.result["outcome"]}
        print(json.dumps(row | {"allocator": plan.get("allocator"), "makespan": plan.get("makespan"), "CPU, s": round(solved.cpu_s, 1)}))
    return 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    program.add_option(parser)
    parser.add_argument("size", choices=["small", "large"])
    parser.add_argument("--sites", type=int, default=100, help="small: the number of sites")
    parser.add_argument("--lpg", metavar="PATH", help="small: also give the first ten worlds to this LPG")
    parser.add_argument("--encoder", metavar="COMMAND", help="small: compare with the world that `COMMAND SITE.json FOLDER` writes")
    parser.add_argument("--plan", nargs="*", choices=FEATURES, help="large: also plan 500 jobs for 50 robots, with these features")
    args = parser.parse_args()
    return (small if args.size == "small" else large)(program.find(args.lamma), args)


if __name__ == "__main__":
    sys.exit(main())
