"""The rows of the benchmark, and the world of each."""

import csv
from dataclasses import dataclass
from pathlib import Path

import first
import pibt
import second
from instances import Site, hall, read_route_graph, read_scenario
from program import Lamma
from rewriting import Rewriting

# Each family with its files' extension. The other families are generated or lie elsewhere.
EXTENSIONS = {
    "mtsp": "tsp",
    "mtsp-arrive": "tsp",
    "cvrp": "vrp",
    "cvrp-x": "vrp",
    "pdptw": "txt",
    "jobshop": "jsp",
    "taillard": "jsp",
    "fjsp": "fjs",
    "mapf": "map",
    "mapd": "map",
    "large": "map",
}
ROUTE_GRAPH = "../maps/nav2/warehouse_graph.geojson"
HOSPITAL_BEST = 273.08


@dataclass(frozen=True)
class Row:
    family: str
    name: str
    robots: int
    best: float | None = None
    only_a_bound: bool = False
    folder: Path | None = None  # where its file is, if not among the other instances

    def __str__(self) -> str:
        return f"{self.family}:{self.name}:{self.robots}"

    def matches(self, selector: str) -> bool:
        return f"{self}:".startswith(f"{selector}:")

    def minimises_cost(self) -> bool:
        return self.family in ("cvrp", "cvrp-x", "pdptw")

    def file(self, data: Path) -> Path:
        if self.folder:
            # JSPLIB's files have no extension.
            found = sorted([*self.folder.rglob(self.name), *self.folder.rglob(f"{self.name}.{EXTENSIONS[self.family]}")])
            if not found:
                raise SystemExit(f"there is no instance {self.name} below {self.folder}")
            return found[0]
        return data / (ROUTE_GRAPH if self.family == "nav2" else f"{self.name}.{EXTENSIONS[self.family]}")

    def site(self, data: Path) -> Site:
        if self.family == "nav2":
            return read_route_graph(self.file(data), self.robots, seed=int(self.name.split("-")[1]))
        if self.family == "growth":
            return hall(int(self.name.split("-")[1]), self.robots)
        return read_scenario(self.file(data), self.robots, deliveries=self.family != "mapf")


# The best known values are those of CVRPLIB's solution files, and JSPLIB's optima.
LARGER = [
    Row("cvrp-x", "X-n101-k25", 26, 27591),
    Row("cvrp-x", "X-n251-k28", 28, 38684),
    Row("cvrp-x", "X-n491-k59", 60, 66483),
    Row("taillard", "ta01", 15, 1231),
    Row("taillard", "ta31", 30, 1764),
]


def all_rows(data: Path) -> list[Row]:
    with (data / "best-known.csv").open(newline="") as file:
        rows = [
            Row(r["family"], r["instance"], int(r["robots"]), float(r["best"]), "no plan is known" in r["source"])
            for r in csv.DictReader(file)
        ]
    rows += [Row("mtsp-arrive", row.name, row.robots, row.best) for row in rows if row.family == "mtsp"]
    rows.append(Row("hospital", "100-goals", 50, HOSPITAL_BEST))
    rows += [Row("nav2", f"seed-{seed}", robots) for robots in (8, 16) for seed in range(3)]
    rows += [Row("growth", f"{kind}-{places}", 20) for kind in ("shared", "exclusive") for places in (1000, 10000)]
    return rows


def write_hospital(lamma: Lamma, robots: int, encoding: str, folder: Path) -> None:
    shipped = folder if encoding == "first" else folder / "shipped"
    lamma.output("new", "--world", shipped, "--example=hospital", f"--robots={robots}", "--goals=100")
    union = lamma.output("show", "--world", shipped, "--domain")
    (shipped / "union.pddl").write_text(union)
    if encoding == "second":
        problem = (shipped / "problem.pddl").read_text()
        Rewriting(union, problem, ["free", "empty", "open", "usable"], seed=0).write(folder, "robot")


def write(row: Row, data: Path, encoding: str, lamma: Lamma, folder: Path) -> None:
    worlds = first if encoding == "first" else second
    match row.family:
        case "hospital":
            return write_hospital(lamma, row.robots, encoding, folder)
        case "mtsp" | "mtsp-arrive":
            world = worlds.mtsp(row.file(data), row.robots, row.family)
        case "cvrp" | "cvrp-x":
            world = worlds.cvrp(row.file(data), row.robots)
        case "pdptw":
            world = worlds.pdptw(row.file(data), row.robots)
        case "jobshop" | "taillard":
            world = worlds.job_shop(row.file(data), row.robots)
        case "fjsp":
            world = worlds.flexible_shop(row.file(data), row.robots)
        case "mapf":
            world = worlds.paths(row.site(data))
        case _:
            shared = row.family == "large" or (row.family == "growth" and row.name.startswith("shared"))
            world = worlds.deliveries(row.site(data), exclusive=not shared)
    world.write(folder)


def reference(row: Row, data: Path, lamma: Lamma, folder: Path) -> float | None:
    """The best known value, or the makespan of the reference dispatcher's validated plan."""
    if row.family != "nav2":
        return row.best
    site = row.site(data)
    first.deliveries(site, exclusive=True).write(folder / "dispatcher")
    steps = [(float(start), step) for start, step in pibt.dispatch(site)]
    return lamma.validate_parallel(folder / "dispatcher", "pibt.plan", steps).makespan
