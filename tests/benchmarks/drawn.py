"""Small tasks that a seed draws from each family of worlds, for `stages.py`.

No task has an option that changes its planning.
"""

import csv
import itertools
import json
import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

import program
import quick
import skills
from fresh_worlds import ROWS as FRESH
from sites import standard
from sites.grid import Size
from skills_worlds import read_instance, read_schedule
from stored import DATA, ROOT

# These limits keep a task to a few CPU seconds. Larger tasks may need other stages of planning.
SMALLEST_PROBLEMS = 3
MOST_CREW_TASKS = 30


@dataclass(frozen=True)
class Drawn:
    name: str
    task: quick.Task


def generated(name: str, source: str, robots: int, goals: int, seed: int) -> Drawn:
    def write(lamma: program.Lamma, folder: Path) -> list[str]:
        lamma.output("new", "--world", folder / "w", source, f"--robots={robots}", f"--goals={goals}", f"--seed={seed}")
        return ["--world=w"]

    return Drawn(f"{name}-{robots}x{goals}", write)


def written(name: str, writer: Callable[[Path], object]) -> Drawn:
    def write(_: program.Lamma, folder: Path) -> list[str]:
        writer(folder / "w")
        return ["--world=w"]

    return Drawn(name, write)


def shipped(rng: random.Random) -> Drawn:
    example, robots = rng.choice(["warehouse", "hospital", "assembly", "traffic"]), rng.randint(4, 12)
    return generated(example, f"--example={example}", robots, rng.randint(robots, 2 * robots), rng.randrange(1000))


def traffic(rng: random.Random) -> Drawn:
    """One robot to a place, on route graphs that range from roomy to crowded."""
    maps = [("dead-ends", quick.CASES / "fleets/crowded-map/map.geojson", 10)]
    maps += [(f"nav2-{name}", DATA / f"maps/nav2/{name}_graph.geojson", 16) for name in ("depot", "warehouse")]
    name, file, most_robots = rng.choice([entry for entry in maps if entry[1].is_file()])
    robots = rng.randint(most_robots // 2, most_robots)
    return generated(name, f"--map={file}", robots, rng.randint(robots, 2 * robots), rng.randrange(1000))


def household(rng: random.Random) -> Drawn:
    lines = (ROOT / "domains/tasks/mat-thor.jsonl").read_text().splitlines()
    # `--team` takes only the catalogue's names.
    tasks = [task for task in map(json.loads, lines) if all(isinstance(robot, str) for robot in task["team"])]
    task = rng.choice(tasks)
    arguments = [task["instruction"], f"--scene={task['scene']}", f"--team={','.join(task['team'])}"]
    return Drawn(task["id"], lambda lamma, _folder: [*arguments, *lamma.literal()])


def twist(rng: random.Random) -> Drawn:
    row, robots, seed = rng.choice(standard.ROWS), rng.choice([4, 6, 8]), rng.randrange(1000)
    size = Size(robots, 2 * robots, side=8)
    return written(f"{row}-{robots}", lambda folder: standard.write(row, size, seed, folder))


def fresh(rng: random.Random) -> Drawn:
    row, seed = rng.choice(list(FRESH)), rng.randrange(1000)
    return written(row, lambda folder: FRESH[row](8, seed).write(folder))


def crews(rng: random.Random) -> Drawn:
    data = DATA / "skills"
    with (data / "best-known.csv").open(newline="") as file:
        instances = {row["instance"]: read_instance(data, row["instance"]) for row in csv.DictReader(file)}
    name = rng.choice([name for name, instance in instances.items() if len(instance.tasks) <= MOST_CREW_TASKS])
    largest = instances[name].crew_sizes[-1]
    style = rng.choice([style for style, encoding in skills.ENCODINGS.items() if largest <= encoding.LARGEST_CREW])
    world = skills.ENCODINGS[style](instances[name])
    return written(f"{name}-{style}", lambda folder: world.write(folder, read_schedule(data, name)))


def codmap(rng: random.Random) -> Drawn:
    domain = rng.choice(sorted(path for path in (DATA / "codmap/unfactored").iterdir() if path.is_dir()))
    problems = sorted(domain.glob("*/problem.pddl"), key=lambda file: (file.stat().st_size, file))
    problem = rng.choice(problems[:SMALLEST_PROBLEMS]).parent
    return Drawn(f"{domain.name}-{problem.name}", quick.pddl(problem))


def families() -> dict[str, Callable[[random.Random], Drawn]]:
    """The families by name. Those that need third-party data are left out if it is absent."""
    found: dict[str, Callable[[random.Random], Drawn]] = {"shipped": shipped, "traffic": traffic}
    found |= {"household": household, "twists": twist, "fresh": fresh}
    if (DATA / "skills").is_dir():
        found["crews"] = crews
    if (DATA / "codmap").is_dir():
        found["codmap"] = codmap
    return found


def tasks(seed: int, names: list[str]) -> Iterator[Drawn]:
    """From each family in turn, without end. A larger sample begins with the tasks of a smaller one."""
    for turn in itertools.count():
        for name in names:
            yield families()[name](random.Random(f"{seed} {name} {turn}"))
