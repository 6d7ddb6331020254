#!/usr/bin/env python3
"""Plans for the first instance of each preference and constraint family of the 2006 planning competition.

Fails if a family is not read, or if VAL rejects a plan or gives it another metric. The files are those of
github.com/potassco/pddl-instances. Its variants with `grounded` in their names are other encodings of a family.
"""

import argparse
import json
import math
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from val_constraints import by_val


def families(instances: Path) -> list[Path]:
    folders = sorted((instances / "ipc-2006/domains").iterdir())
    return [it for it in folders if ("preferences" in it.name or "constraints" in it.name) and "grounded" not in it.name]


def for_val(problem: str) -> str:
    """The same problem without what VAL misreads: it drops the metric after `(:constraints (and))`, and `(> 0 0)` holds."""
    problem = re.sub(r"\(:constraints\s*\(and\s*\)\s*\)", "", problem)
    return re.sub(r"\(> (\([^()]*\)) 0\)", r"(> \1 0.001)", problem)


def agree(cost: float, theirs: float | str) -> bool:
    """VAL prints six digits."""
    return isinstance(theirs, float) and math.isclose(cost, theirs, rel_tol=1e-5)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("instances", type=Path, help="a clone of pddl-instances")
    parser.add_argument("--val", required=True, help="VAL's program Validate")
    parser.add_argument("--lamma", default="target/release/lamma")
    parser.add_argument("--time-limit", default="30")
    parser.add_argument("--only", default="", help="a part of the families' names")
    args = parser.parse_args()
    chosen = [family for family in families(args.instances) if args.only in family.name]
    planned = failures = 0
    for family in chosen:
        domain = next(path for path in (family / "domain.pddl", family / "domains/domain-1.pddl") if path.exists())
        task = [str(domain), str(family / "instances/instance-1.pddl")]
        with tempfile.TemporaryDirectory() as folder:
            plan = str(Path(folder, "plan"))
            command = [args.lamma, "plan", *task, "--time-limit", args.time_limit, "--plan-file", plan, "--format", "json"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            answer = json.loads(done.stdout)
            if done.returncode != 0:
                failures += done.returncode != 11
                print(f"{family.name}: exit {done.returncode}: {answer.get('reason')}", flush=True)
                continue
            cost, theirs = answer["plan"]["cost"], by_val(args.val, [*task, plan])
            note = ""
            if not agree(cost, theirs):
                note = f" (with the problem as it stands, {theirs})"
                rewritten = Path(folder, "problem.pddl")
                rewritten.write_text(for_val(Path(task[1]).read_text(encoding="utf-8")), encoding="utf-8")
                theirs = by_val(args.val, [task[0], str(rewritten), plan])
        planned += agree(cost, theirs)
        failures += not agree(cost, theirs)
        print(f"{family.name}: metric {cost}, VAL {theirs}{note}, {answer['time_ms']['total'] / 1000:.1f} s", flush=True)
    print(f"{planned} of {len(chosen)} families have a plan that VAL confirms; {failures} failures")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
