#!/usr/bin/env python3
"""Gives the worlds of random sites with awkward names to other tools: VAL validates lamma's plan, and unified-planning reads them."""

import argparse
import json
import random
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

import program
from site_files import FEATURES, Site, draw, write_world

# Keywords of PDDL's parsers, lamma's own symbols, and words that the sites use for something else.
AWKWARD = """after all always assign at define domain duration either end increase maximize name number object over preference
problem sometime start total-time total-cost within aerial ground place target item tool robot no-tool speed distance lane airway
charge drain weight payload carries robot-at robot-free item-at on-shift drive fly recharge pick-up set-down washed can-wash
wash-time panel crate scout 7 Склад 台车 太车 Łódź"""
READ_WITH_UP = "import sys; from unified_planning.io import PDDLReader; PDDLReader().parse_problem(*sys.argv[1:])"


def add_keys(rng: random.Random, site: Site) -> None:
    """Adds keys that leave the site feasible."""
    work, places = site["work"], list(site["places"])
    for verb in work.values():
        if rng.random() < 0.4:
            verb["takes"] = {kind: rng.randint(5, 40) for kind in site["kinds"]}
    for name, job in site["jobs"].items():
        if isinstance(work[name.split()[0]]["takes"], dict) and rng.random() < 0.7:
            job["takes"] = {"washer": rng.randint(5, 40)}
    if "install" in work and rng.random() < 0.5:
        work["install"]["needs"] = work["install"].pop("crew")[:1] + ["wash", "inspect"]
    if rng.random() < 0.4:
        work["wash"]["by"] = ["mechanic", "washer"]
    if rng.random() < 0.4:
        site["robots"]["unit4"]["shift"] = [30, 100_000]
    if rng.random() < 0.4 and "chargers" not in site:
        site["distances"] = {a: {b: rng.randint(1, 40) for b in places if b != a} for a in places}
    if rng.random() < 0.3:
        list(site["jobs"].values())[-1]["reward"] = 5


def with_awkward_names(rng: random.Random, site: Site) -> Site:
    text = json.dumps(site)
    verbs = [verb for verb in site["work"] if verb != "carry"]
    objects = [*site["places"], *site["robots"], *site.get("tools", {}), *(job.split()[1] for job in site["jobs"])]
    awkward, built_in = AWKWARD.split(), ("drive", "fly", "recharge", "pick-up")
    names = dict(zip(verbs, rng.sample([word for word in awkward if word not in built_in], len(verbs))))
    names |= zip(objects, rng.sample(sorted({*awkward, *names.values()}), len(objects)))
    # `by` cannot tell a robot from a kind with the same name.
    kinds = [word for word in awkward if word not in [names[robot] for robot in site["robots"]]]
    names |= zip(site["kinds"], rng.sample(kinds, len(site["kinds"])))
    return dict(json.loads(re.sub(r"\w+", lambda word: names.get(word[0], word[0]), text)))


def verdicts(lamma: program.Lamma, site: Site, args: argparse.Namespace) -> dict[str, str | None]:
    """For each tool that was asked: its complaint, if any."""
    with tempfile.TemporaryDirectory() as name:
        world = write_world(lamma, site, Path(name))
        result = lamma.solve(world, ["--bus=inproc", "--effort=quick"]).result
        found: dict[str, str | None] = {"planned": None if result["outcome"] == "success" else result["reason"]}
        files = ["domain.pddl", "problem.pddl"]
        if args.val and not found["planned"]:
            val = subprocess.run([args.val, "-t", "0.001", *files, "team.plan"], cwd=world, capture_output=True, text=True, check=False)
            found["valid for VAL"] = None if "Plan valid" in val.stdout else val.stdout + val.stderr
        if args.python and not any("reward" in job for job in site["jobs"].values()):
            read = subprocess.run([args.python, "-c", READ_WITH_UP, *files], cwd=world, capture_output=True, text=True, check=False)
            found["read by unified-planning"] = read.stderr[-400:] if read.returncode else None
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    program.add_option(parser)
    parser.add_argument("--val", metavar="PATH", help="VAL's program Validate")
    parser.add_argument("--python", metavar="PATH", help="a Python that has unified-planning")
    parser.add_argument("--sites", type=int, default=40)
    parser.add_argument("--first-seed", type=int, default=0)
    args = parser.parse_args()
    lamma = program.find(args.lamma)
    asked: Counter[str] = Counter()
    passed: Counter[str] = Counter()
    for seed in range(args.first_seed, args.first_seed + args.sites):
        rng = random.Random(seed)
        site = draw(rng, {feature for feature in FEATURES if rng.random() < 0.5}, robots=4, places=6, jobs=6)
        add_keys(rng, site)
        for tool, complaint in verdicts(lamma, with_awkward_names(rng, site), args).items():
            asked[tool] += 1
            passed[tool] += complaint is None
            if complaint:
                print(f"seed {seed} is not {tool}: {complaint}", file=sys.stderr)
    print(json.dumps({tool: f"{passed[tool]} of {count}" for tool, count in asked.items()}))
    return int(passed != asked)


if __name__ == "__main__":
    sys.exit(main())
