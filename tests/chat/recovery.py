#!/usr/bin/env python3
"""Whether the paper's method survives each kill that the auction survives, and how many more questions that costs.

    python3 tests/chat/recovery.py [--tasks N] [--sites N] [--model URL NAME]

Each robot is killed before each of its steps, in the 20 tasks of deploy/studies/chores.jsonl and on ten random sites. The
scripted endpoint of ceiling.py answers, so the result says nothing of any model's skill. With --model, that model answers, and
each household task gets one kill: the robot with the most steps dies before its second. LAMMA names the program, if it is not
on the PATH. Without --model, the exit code is 1 if the paper's method loses a run that the auction completes.
"""

import argparse
import json
import os
import random
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

from ceiling import Json, facts_of, serve

TASKS = Path(__file__).resolve().parents[2] / "deploy/studies/chores.jsonl"
LAMMA = os.environ.get("LAMMA", "lamma")
HOUSEHOLD_METHOD = ["--allocator=lm", "--combiner=lm"]


def run(options: list[str]) -> Json:
    command = [
        LAMMA,
        "run",
        "--format=json",
        "--bus=inproc",
        "--effort=quick",
        "--no-tidy",
        "--time-limit=3600",
        *options,
    ]
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            [*command, f"--run-dir={folder}/run"],
            capture_output=True,
            text=True,
            check=False,
        )
    return json.loads(done.stdout or sys.exit(done.stderr))


def questions(result: Json) -> int:
    return int(
        result.get("model", {})
        .get("by_question", {})
        .get("robots", {})
        .get("questions", 0)
    )


def is_completed(result: Json) -> bool:
    """The auction's work in the model's place does not count."""
    return result["outcome"] == "success" and all(
        it["code"] != "model-replaced" for it in result["deviations"]
    )


def steps(result: Json) -> Counter[str]:
    return Counter(step["robot"] for step in result["plan"]["actions"])


def site(seed: int) -> Json:
    """Four robots and eight jobs, with a crew, a delivery, an order and two deadlines."""
    draw = random.Random(seed)
    places = {
        f"spot{n}": [draw.randrange(200), draw.randrange(200)] for n in range(1, 7)
    }
    names = list(places)
    jobs: dict[str, Json] = {
        f"wash panel{n}": {"at": draw.choice(names)} for n in range(1, 6)
    }
    for name in "wash panel1", "wash panel2":
        jobs[name]["deadline"] = draw.randrange(900, 1500)
    start, end = draw.sample(names, 2)
    jobs["carry fuse1"] = {"from": start, "to": end}
    jobs["mend tracker1"] = {"at": end, "after": "carry fuse1"}
    jobs["lift beam1"] = {"at": draw.choice(names)}
    return {
        "places": places,
        "kinds": {
            "washer": {"skills": ["wash"]},
            "fitter": {"skills": ["mend", "wash"], "payload": 5},
        },
        "robots": {
            f"{kind}{n}": {"kind": kind, "at": draw.choice(names)}
            for kind in ("washer", "fitter")
            for n in (1, 2)
        },
        "work": {
            "wash": {"takes": 40},
            "mend": {"takes": 60},
            "lift": {"takes": 30, "crew": ["mend", "wash"]},
        },
        "jobs": jobs,
    }


def sites(count: int, folder: Path) -> Iterator[list[str]]:
    for seed in range(count):
        (folder / f"site{seed}.json").write_text(json.dumps(site(seed)))
        world = f"--world={folder}/site{seed}"
        subprocess.run(
            [LAMMA, "new", world, f"--site={folder}/site{seed}.json"],
            capture_output=True,
            check=True,
        )
        yield [world]


def household(task: Json) -> list[str]:
    return [
        task["instruction"],
        f"--scene={task['scene']}",
        f"--team={','.join(task['team'])}",
    ]


def sweep(
    title: str, cases: list[list[str]], model: list[str], method: list[str]
) -> int:
    """Prints the counts of some tasks, and returns how many runs only the auction completes."""
    counts: Counter[str] = Counter()
    extra: Counter[int] = Counter()
    for case in cases:
        clean = run([*case, *model, *method])
        if not is_completed(clean):
            sys.exit(f"{case[0]} fails without a fault: {clean.get('reason')}")
        for robot, count in steps(clean).items():
            for step in range(1, count + 1):
                kill = f"--fault=kill {robot} before {step}"
                paper, auction = (
                    run([*case, *model, *method, kill]),
                    run([*case, *model, kill]),
                )
                counts.update(
                    kills=1, paper=is_completed(paper), auction=is_completed(auction)
                )
                extra[questions(paper) - questions(clean)] += 1
                if is_completed(auction) and not is_completed(paper):
                    counts.update(lost=1)
                    print(
                        f"    {case[0]} {kill}: {paper['outcome']}: {paper.get('reason')}"
                    )
    by_count = ", ".join(f"{more} in {runs}" for more, runs in sorted(extra.items()))
    print(
        f"{title}: of {counts['kills']} kills, the paper's method completes {counts['paper']} and the auction ",
        end="",
    )
    print(
        f"{counts['auction']}; only the auction {counts['lost']}; further allocation questions: {by_count}",
        flush=True,
    )
    return counts["lost"]


def try_model(tasks: list[Json], model: list[str]) -> None:
    completed = 0
    for task in tasks:
        options = [*household(task), *model, *HOUSEHOLD_METHOD]
        clean = run(options)
        if clean["outcome"] != "success":
            print(f"{task['id']}: without a fault: {clean['outcome']}", flush=True)
            continue
        result = run(
            [*options, f"--fault=kill {steps(clean).most_common(1)[0][0]} before 2"]
        )
        completed += is_completed(result)
        deviations = [
            it["text"] for it in result["deviations"] if it["code"] == "model-replaced"
        ]
        print(
            f"{task['id']}: {result['outcome']}, {questions(result) - questions(clean)} more questions {deviations}",
            flush=True,
        )
    print(f"the model recovers from {completed} of {len(tasks)} kills")


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument(
        "--tasks",
        type=int,
        default=20,
        metavar="N",
        help="only the first household tasks",
    )
    parser.add_argument("--sites", type=int, default=10, metavar="N")
    parser.add_argument("--model", nargs=2, metavar=("URL", "NAME"))
    args = parser.parse_args()
    tasks = [json.loads(line) for line in TASKS.read_text().splitlines()[: args.tasks]]
    if args.model:
        try_model(
            tasks,
            [
                f"--lm-url={args.model[0]}",
                f"--lm-model={args.model[1]}",
                "--lm-max-tokens=1000",
            ],
        )
        return 0
    labels = {
        task["instruction"]: [
            fact for entry in task["goal"] for fact in facts_of(entry)
        ]
        for task in tasks
    }
    with serve(labels) as server, tempfile.TemporaryDirectory() as folder:
        model = [
            f"--lm-url=http://127.0.0.1:{server.server_port}/v1",
            "--lm-model=scripted",
        ]
        lost = sweep(
            "household", [household(task) for task in tasks], model, HOUSEHOLD_METHOD
        )
        lost += sweep(
            "sites", list(sites(args.sites, Path(folder))), model, ["--allocator=lm"]
        )
        server.shutdown()
    return int(lost > 0)


if __name__ == "__main__":
    sys.exit(main())
