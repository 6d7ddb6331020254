"""Prints a study's logical measures from a run's event log alone, each with `log_` before its name.

It knows the tests' worlds: their goals are facts, `drive` is the only move, and `(distance)` the only metric.
"""

import json
import sys
from pathlib import Path


def measures(folder: Path) -> dict[str, float | None]:
    log = [json.loads(line) for line in (folder / "record.jsonl").read_text().splitlines()]
    since: dict[str, float] = {}
    arrivals: dict[str, float] = {}
    travel: dict[str, float] = {}
    cost = None
    for line in log:
        match line["kind"]:
            case "world":
                since = dict.fromkeys(line["facts"], 0.0)
            case "understood":
                arrivals = {subtask["goal"]: 0.0 for subtask in line["subtasks"]}
            case "arrived":
                arrivals[line["goal"]] = line["time"]
            case "numbers":
                cost = line["values"].get("(distance)", cost)
            case "begun" | "applied" | "aborted" | "happened":
                for fact in line.get("deleted", []):
                    since.pop(fact, None)
                now = line.get("start" if line["kind"] == "begun" else "end", max(since.values(), default=0))
                since |= dict.fromkeys(line.get("added", []), now)
        if line["kind"] == "applied" and line["action"] == "drive":
            travel[line["robot"]] = travel.get(line["robot"], 0) + line["end"] - line["start"]
    waits = [max(0, since[goal] - time) for goal, time in arrivals.items() if goal in since]
    return {
        "cost": cost,
        "goal_share": len(waits) / max(len(arrivals), 1),
        "jobs_done": len(waits),
        "travel": sum(travel.values()),
        "travel_max": max(travel.values(), default=0),
        "service_time": sum(waits) / len(waits) if waits else None,
        "replans": sum(line["kind"] == "plan" for line in log) - 1,
        "robots_lost": len({line["robot"] for line in log if line["kind"] == "lost"}),
        "tokens": sum(line["prompt_tokens"] + line["completion_tokens"] for line in log if line["kind"] == "model"),
    }


if __name__ == "__main__":
    print(json.dumps({f"log_{name}": value for name, value in measures(Path(sys.argv[1])).items()}))
