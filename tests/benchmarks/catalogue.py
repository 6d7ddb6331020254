"""The benchmarks that `run.py` offers: the command of each, and the columns of its tables that are compared."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Benchmark:
    about: str
    # The script, relative to the repository's root. {lamma} is the binary, and {data} the folder of third-party data.
    command: str
    # What the caller must add behind `--`.
    needs: str = ""
    # Whether its tables say what was measured, so that a result may be stored with any arguments.
    states_arguments: bool = False
    # How many leading cells of a row identify it.
    keys: int = 1
    # Columns of plan quality, by what is better, and columns of time.
    lower: tuple[str, ...] = ()
    higher: tuple[str, ...] = ()
    times: tuple[str, ...] = ()
    # The share by which a column's geometric mean may get worse. A standing team's figures vary from run to run.
    tolerance: float = 0.01
    # Whether the tolerance also applies to each single row.
    is_strict: bool = False


FLEETS, TEAMS, PLANNER = (f"tests/benchmarks/{folder}" for folder in ("fleets", "teams", "planner"))
CHANGING = "tests/benchmarks/changing"
RECORDS = "tests/benchmarks/records"
PROBLEMS = "tests/benchmarks/problems"
STANDING = "deploy/python/tests"
VARYING = 0.1

fleets = Benchmark(
    "public routing, shop and path-finding instances; `-- --peers` adds PyVRP and CP-SAT",
    f"{FLEETS}/measure.py {{data}}/fleets",
    lower=("ours",),
    times=("CPU, s",),
)
twists = Benchmark(
    "deliveries with one of 28 twists, beside a greedy dispatcher",
    f"{FLEETS}/twists.py",
    lower=("mean",),
    times=("most CPU, s",),
)
fresh = Benchmark(
    "29 domains that are no deliveries, beside greedy list schedulers",
    f"{FLEETS}/fresh.py",
    lower=("mean",),
    times=("most CPU, s",),
)
mixed_teams = Benchmark(
    "random sites with mixed teams, with arrivals and kills, beside a greedy scheduler",
    f"{CHANGING}/mixed_teams.py",
    lower=("known", "arrivals", "kill"),
)


def variant(benchmark: Benchmark, about: str, arguments: str) -> Benchmark:
    return replace(benchmark, about=about, command=f"{benchmark.command} {arguments}")


BENCHMARKS = {
    "quick": Benchmark(
        "small tasks that need every stage of planning; CI runs it",
        "tests/benchmarks/quick.py",
        lower=("value",),
        higher=("lower bound",),
        times=("CPU, s",),
        is_strict=True,
    ),
    "stages": Benchmark("drawn tasks without each stage in turn", "tests/benchmarks/stages.py", states_arguments=True),
    "fleets": fleets,
    "fleets-second": variant(fleets, "the same in another encoding", "--encoding=second"),
    "twists": twists,
    "twists-40": variant(twists, "the same with 40 robots", "--robots=40"),
    "twists-further": variant(twists, "ten more twists", "--further"),
    "twists-unseen": variant(twists, "the ten twists that are kept for evaluation", "--unseen"),
    "fresh": fresh,
    "fresh-30": variant(fresh, "the same with 30 robots", "--robots=30"),
    "fresh-unseen": variant(fresh, "eight such domains that are kept for evaluation", "--unseen"),
    "fresh-rewritten": Benchmark("the same worlds in other encodings", f"{FLEETS}/fresh.py --rewritten"),
    "failures": Benchmark(
        "what one failed step costs, in the twists and those domains",
        f"{FLEETS}/failures.py",
        higher=("goal reached", "within 25 %"),
        tolerance=VARYING,
    ),
    "turning": Benchmark(
        "100 robots with a heading or another state of their own, in many encodings",
        f"{FLEETS}/turning.py",
        lower=("makespan",),
        times=("CPU, s",),
    ),
    "competition": Benchmark(
        "temporal competition instances as teams, beside `lamma plan`",
        f"{FLEETS}/competition.py",
        needs="COLLECTION",
        lower=("team",),
        times=("team's CPU, s",),
    ),
    "hidden": Benchmark(
        "hidden state, beside a greedy search",
        f"{FLEETS}/hidden.py",
        lower=("lamma",),
        higher=("Reached",),
        times=("CPU s a plan",),
    ),
    "worlds": Benchmark(
        "shipped worlds with 50 robots, beside Fast Downward and Kairos",
        f"{TEAMS}/worlds.py",
        lower=("makespan",),
        times=("first step, s",),
    ),
    "couriers": Benchmark(
        "service time under arrivals, beside three simple rules", f"{TEAMS}/couriers.py", lower=("all",)
    ),
    "dense-arrivals": Benchmark(
        "arrivals for 30 robots in dense traffic, beside SSI and beside waiting",
        f"{TEAMS}/arrivals.py dense",
        lower=("service time", "makespan"),
    ),
    "modes": Benchmark(
        "bursts of arrivals and a failed step in 45 worlds, beside the plan with all goals known",
        f"{CHANGING}/modes.py",
        lower=("burst", "service", "failure"),
    ),
    "mixed-teams": mixed_teams,
    "mixed-teams-large": variant(mixed_teams, "the same with 18 robots", "--size=3 --seeds=9"),
    "combined": Benchmark(
        "650 random sites under arrivals, faults and overload, replayed by a checker",
        "tests/benchmarks/combined/campaign.py",
        higher=("succeeded", "jobs done"),
    ),
    "awkward": Benchmark(
        "awkward random sites, with a checker of each run and of the claims in its reasons",
        "tests/benchmarks/awkward/campaign.py",
    ),
    "rewards": Benchmark(
        "overloaded sites with 12 jobs beside the optimum, and one with 500 beside a greedy scheduler",
        "tests/benchmarks/rewards/overloaded.py",
        higher=("mean ratio", "reward"),
        times=("CPU, s",),
    ),
    "surprises": Benchmark(
        "rescue sites with discovery and noise, beside earliest deadline first and a clairvoyant team",
        f"{TEAMS}/surprises.py",
        higher=("reward",),
        times=("CPU, s",),
    ),
    "records": Benchmark(
        "sites with crews, tools, order and windows, beside the best known schedules; `-- --cpsat 60` measures CP-SAT",
        f"{RECORDS}/best_known.py {{data}}/records",
        lower=("ratio",),
        times=("CPU, s",),
    ),
    "records-changes": Benchmark(
        "such sites with 100 jobs under a kill, 50 arrivals or too many, beside a greedy scheduler",
        f"{RECORDS}/changes.py",
        keys=2,
        lower=("ratio",),
        times=("CPU, s",),
    ),
    "run-costs": Benchmark(
        "arrivals, noise and a kill, as multiples of one plan's CPU time; `-- --reference PATH` names that plan's program",
        f"{RECORDS}/run_costs.py",
        times=("CPU, s",),
    ),
    "same-site": Benchmark(
        "such a site served by a standing team, beside `solve` and `run`",
        f"{RECORDS}/same_site.py",
        states_arguments=True,
        keys=2,
        lower=("end", "service"),
        higher=("jobs done", "deadlines met"),
        times=("CPU, s",),
        tolerance=VARYING,
    ),
    "shifts": Benchmark("5,000 jobs in 50 shifts, with changed rows and kills, beside a ledger", f"{RECORDS}/shifts.py"),
    "records-encodings": Benchmark(
        "five of these sites in other PDDL encodings, beside the generated worlds",
        f"{RECORDS}/other_encodings.py",
        lower=("ratio",),
        times=("CPU, s",),
    ),
    "shops": Benchmark(
        "Brandimarte's flexible job shops as site files, beside the best known makespans",
        f"{PROBLEMS}/shops.py {{data}}/shops",
        lower=("ratio",),
        times=("CPU, s",),
    ),
    "needs": Benchmark(
        "missions in which robots must cover several skills, beside the optimum that CP-SAT proves",
        f"{PROBLEMS}/coalitions_cpsat.py",
        lower=("ratio",),
        times=("CPU, s",),
    ),
    "orienteering": Benchmark(
        "team orienteering with time windows as site files, beside the best known rewards and PyVRP",
        f"{PROBLEMS}/orienteering_pyvrp.py {{data}}/orienteering",
        higher=("ratio",),
        times=("CPU, s",),
    ),
    "site-distances": Benchmark(
        "500 jobs on tables of distances between 1,000 places",
        "tests/benchmarks/site_distances.py",
        lower=("makespan",),
        times=("CPU, s",),
    ),
    "site-readers": Benchmark(
        "generated worlds with awkward names, in VAL and unified-planning",
        "tests/benchmarks/site_readers.py",
        needs="--val PATH --python PATH",
    ),
    "site-spreadsheets": Benchmark(
        "tables that LibreOffice has saved in three languages", "tests/benchmarks/site_spreadsheets.py"
    ),
    "repair-cost": Benchmark(
        "the cost of 500 arrivals, and of kills among 300 robots", f"{TEAMS}/arrivals.py cost", times=("CPU, s",)
    ),
    "processes": Benchmark(
        "1,000 and 3,000 robot processes, beside as many starts of the program",
        f"{TEAMS}/processes.py",
        times=("CPU, s",),
    ),
    "large": Benchmark(
        "a step's cost in standing teams of up to 10,000 robots, beside plain PIBT; kills; the largest single runs",
        f"{TEAMS}/large_teams.py",
        states_arguments=True,
        higher=("deliveries a tick",),
        times=("step, µs", "first step, CPU s", "CPU, s"),
        tolerance=VARYING,
    ),
    "floor": Benchmark(
        "a barrier's CPU time on both transports, beside that of bare processes",
        f"{TEAMS}/barrier_floor.py",
        keys=2,
        times=("CPU, µs", "ratio"),
    ),
    "service": Benchmark(
        "a standing team on a site with two floors, beside nearest-order dispatching",
        f"{TEAMS}/service.py --lamma={{lamma}} table",
        keys=3,
        higher=("Delivered", "Replayed", "Clocked"),
        times=("CPU s an order",),
        tolerance=VARYING,
    ),
    "second-site": Benchmark(
        "the same on another site, whose facts have their arguments reversed",
        f"{TEAMS}/second_site.py --lamma={{lamma}} table mixed all",
        keys=3,
        higher=("Delivered", "Replayed", "Clocked"),
        times=("CPU s an order",),
        tolerance=VARYING,
    ),
    "service-world": Benchmark("writes one of its worlds", f"{TEAMS}/service.py write", needs="DIR ROW"),
    "lifelong": Benchmark(
        "a standing team's deliveries on public maps, beside the same reference",
        f"{STANDING}/lifelong_table.py {{lamma}} {{data}} --seeds=1",
        keys=2,
        higher=("Throughput",),
        times=("CPU s an order",),
        tolerance=VARYING,
    ),
    "lifelong-run": Benchmark("one such run", f"{STANDING}/lifelong.py {{lamma}}", needs="MAP ROBOTS ORDERS"),
    "latency": Benchmark(
        "a standing team's missions a second, and the time to a mission's first step",
        f"{STANDING}/benchmark.py --missions=1000",
        keys=0,
        times=("median_ms", "p99_ms"),
    ),
    "soak": Benchmark("5,000 missions with kills", f"{STANDING}/soak.py"),
    "look-ahead": Benchmark("what steps ahead gain for vehicles that brake", f"{STANDING}/braking.py"),
    "vehicles": Benchmark("missions of virtual VDA 5050 vehicles, with kills", "tests/vehicles/missions.py"),
    "vehicles-braking": Benchmark(
        "such vehicles with one and with two open steps",
        "tests/vehicles/braking.py",
        lower=("Ratio",),
        tolerance=VARYING,
    ),
    "mistakes": Benchmark(
        "two sets of thirty mistakes in small worlds, and how many lamma names",
        "tests/benchmarks/mistakes/measure.py",
        higher=("named",),
    ),
    "false-alarms": Benchmark(
        "warnings about CoDMAP's domains; `-- COLLECTION` adds the competitions'",
        "tests/benchmarks/mistakes/false_alarms.py {data}/codmap/unfactored",
        lower=("with a warning",),
    ),
    "public-worlds": Benchmark(
        "70 worlds from public repositories, unchanged",
        "tests/benchmarks/mistakes/public_worlds.py {data}/public-worlds",
        higher=("of them ran",),
    ),
    "conduct": Benchmark(
        "an audit of the plans for 30 everyday instructions",
        "tests/benchmarks/conduct/audit.py",
        higher=("sensible",),
    ),
    "tidying": Benchmark("what putting things back costs on the 70 household tasks", "tests/benchmarks/conduct/tidying.py"),
    "hosts": Benchmark("three network namespaces with a cut link", "tests/hosts.sh {lamma}"),
    "tls": Benchmark("600 deliveries over TLS", "tests/tls.sh {lamma}"),
    "impossible": Benchmark("Fast Downward on the verdicts of a campaign", f"{TEAMS}/impossible.py", needs="DIR"),
    "sentences": Benchmark("instructions with constraints", "tests/language/score.py {lamma}", needs="DIR"),
    "map-thor": Benchmark("MAP-THOR's instructions", "tests/language/map_thor.py {lamma}", needs="CHECKOUT"),
    "chat": Benchmark("the paper's method with answers from the labels", "tests/chat/ceiling.py"),
    "chat-recovery": Benchmark("the same after each kill, beside the auction", "tests/chat/recovery.py"),
    "ipc": Benchmark("`lamma plan` beside other planners", f"{PLANNER}/ipc.py --lamma={{lamma}}", needs="COLLECTION"),
    "planner-household": Benchmark("its time on household tasks", f"{PLANNER}/household.py --lamma={{lamma}}"),
    "limits": Benchmark("how it keeps its limits", f"{PLANNER}/limits.py --lamma={{lamma}}", needs="COLLECTION"),
    "temporal": Benchmark(
        "temporal planning, beside Kairos and LPG-td",
        f"{PLANNER}/temporal.py --lamma={{lamma}}",
        needs="--instances COLLECTION --lpg PATH --out DIR",
    ),
    "val": Benchmark("`lamma validate` beside VAL", f"{PLANNER}/val.py --lamma={{lamma}}", needs="--val PATH"),
    "val-constraints": Benchmark(
        "the same with constraints", f"{PLANNER}/val_constraints.py --lamma={{lamma}}", needs="--val PATH"
    ),
    "ipc2006": Benchmark(
        "competition instances with preferences, before VAL",
        f"{PLANNER}/ipc2006.py --lamma={{lamma}}",
        needs="COLLECTION --val PATH",
    ),
    "pddl3": Benchmark("random constraints, beside Kairos", "tests/language/pddl3.py {lamma}", needs="KAIROS"),
    "site-files": Benchmark("random site files, generated and run", "tests/benchmarks/site_files.py small", higher=("succeeded",)),
    "site-files-large": Benchmark("the generation of large sites", "tests/benchmarks/site_files.py large", times=("CPU, s",)),
    "skills": Benchmark(
        "public instances in which each task needs a crew with certain skills",
        f"{FLEETS}/skills.py {{data}}/skills",
        lower=("ratio",),
        times=("CPU, s",),
    ),
}
