"""Runs schemathesis with all its checks against the OpenAPI document of a working team. Exits with 1 on a finding."""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from lamma import Team
from lamma._team import command
from support import processes
from web import Web

# The stream has no end. Names of the world let some requests get past the team's own checks.
CONFIGURATION = """
max-stream-events = 1
generation.dictionaries.string = { dictionary = "world", probability = 0.3 }
dictionaries.world.values = [
    "r1", "tote", "(tote-at tote1 bay3)", "(tote-at tote2 bay5)", "(heavy tote1)", "(always (empty r2))",
    "Bring tote1 to bay9", "Bring it to bay2", "No robot may enter bay7",
]
"""


def fuzz(team: Team, *options: str) -> bool:
    web = Web(team)
    Path("schemathesis.toml").write_text(CONFIGURATION)
    run = [sys.executable, "-m", "schemathesis.cli", "run", f"{web.url}/openapi.json", "--checks=all", "--no-color"]
    run += [f"--header=Authorization: Bearer {web.token}", "--request-timeout=30", *options]
    return subprocess.run(run, check=False).returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--examples", type=int, default=200, help="for each operation")
    parser.add_argument("--phases", default="coverage,fuzzing,stateful")
    parser.add_argument("--seed", type=int, default=0)
    args = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="lamma-fuzz-") as folder:
        os.chdir(folder)
        command("new", "--world=w", "--robots=2")
        with Team.up("w", options=["--http=0"]) as team:
            team.submit(goal="(tote-at tote1 bay3)").wait()
            # Robots may be removed by a request.
            started = {pid: role for pid, role in processes(team).items() if role != "robot"}
            options = [f"--max-examples={args.examples}", f"--phases={args.phases}", f"--seed={args.seed}"]
            is_clean = fuzz(team, "--exclude-operation-id=down", *options)
            # A crash would otherwise go unseen: the process is restarted, and the request repeated.
            crashed = sorted(role for pid, role in started.items() if pid not in processes(team))
    print(json.dumps({"clean": is_clean, "crashed": crashed}))
    return 0 if is_clean and not crashed else 1


if __name__ == "__main__":
    sys.exit(main())
