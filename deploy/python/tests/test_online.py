"""Allocation while goals arrive: lamma's own, and that of allocators which defer and decline jobs."""

from pathlib import Path

from studies import Experimenting, write
from test_continuity import ends, write_field
from visits import SEEDS, Run, allocator


def doers(run):
    return {step["args"][0]: step["robot"] for step in run.of("applied") if step["action"] == "serve"}


class ServiceTime(Experimenting):
    def test_a_short_job_goes_first_unless_the_makespan_or_a_metric_is_minimised(self):
        # The long job is on the way to the short one.
        write_field({"a b": 1, "b c": 1}, {"r1": "a"}, {"long": ("b", 100), "short": ("c", 1)})

        def first(*options):
            done = ends(Run("w", "--arrivals=all at 1", *options))
            return min(done, key=done.get)

        self.assertEqual((first(), first("--objective=makespan")), ("short", "long"))
        domain, problem = Path("w/domain.pddl"), Path("w/problem.pddl")
        counted = domain.read_text().replace("(:functions", "(:functions (fuel)")
        domain.write_text(counted.replace("(at end (at ?r ?b))", "(at end (at ?r ?b)) (at end (increase (fuel) 1))"))
        problem.write_text(problem.read_text().replace("(:init", "(:init (= (fuel) 0)")[:-1] + " (:metric minimize (fuel)))")
        self.assertEqual(first(), "long")

    def test_a_job_that_has_not_started_moves_to_make_room_for_a_new_one(self):
        line = {f"p{n} p{n + 1}": 2 for n in range(12)}
        write_field(line, {"r1": "p4", "r2": "p12"}, {"early": ("p7", 20), "late": ("p0", 20)})
        self.assertEqual(doers(Run("w", "--arrivals=at 0 100"))["early"], "r1")
        self.assertEqual(doers(Run("w", "--arrivals=at 0 1")), {"early": "r2", "late": "r1"})


class InTraffic(Experimenting):
    def floor(self, rows, robots, goals, seed):
        write("floor.map", f"type octile\nheight {len(rows)}\nwidth {len(rows[0])}\nmap\n" + "\n".join(rows) + "\n")
        self.ok("new", f"--world=w{seed}", "--map=floor.map", f"--robots={robots}", f"--goals={goals}", f"--seed={seed}")
        return f"w{seed}"

    def test_acting_on_arrivals_is_not_much_worse_than_waiting_for_the_last(self):
        early = waiting = 0
        for seed in (1, 2):
            world = self.floor(["." * 11, ".@@@@.@@@@."] * 2 + ["." * 11], 16, 16, seed)
            waiting += 7 + Run(world, "--bus=inproc").makespan
            early += Run(world, "--bus=inproc", "--arrivals=2 every 1").makespan
        self.assertLessEqual(early, 1.3 * waiting)

    def test_an_arrival_changes_the_routes_of_few_robots(self):
        for seed in SEEDS:
            world = self.floor(["." * 30] * 20, 20, 11, seed)
            soon, never = (Run(world, "--bus=inproc", f"--arrivals=at {'0 ' * 10}{time}").steps(before=500) for time in (2, 500))
            self.assertIn(len({step[1] for step in soon if step not in never}), (1, 2, 3))


class Withholding(Experimenting):
    def test_the_nearest_example_gives_a_deferred_job_to_the_robot_that_is_free_first(self):
        jobs = {"long": ("a", 50), "short": ("b", 5), "third": ("c", 5)}
        write_field({"a b": 2, "b c": 2}, {"r1": "a", "r2": "b"}, jobs)
        run = Run("w", allocator("-m nearest_allocator"))
        self.assertEqual({job: round(end) for job, end in ends(run).items()}, {"long": 50, "short": 5, "third": 12})
        self.assertEqual(run.result["deviations"], [])
        # A fault on the wall clock leaves the run without a common clock.
        late = Run("w", allocator("-m nearest_allocator"), "--fault=fail r1 at 1", "--fault=loss 0%")
        self.assertEqual([it["code"] for it in late.result["deviations"]], ["team-waited", "wall-clock-fault"])

    def test_the_nearest_example_delivers_everything_through_arrivals_and_a_kill(self):
        for example in ("warehouse", "traffic"):
            self.ok("new", f"--world={example}", f"--example={example}", "--robots=4", "--goals=12")
            Run(example, allocator("-m nearest_allocator"), "--arrivals=poisson 0.5", "--fault=kill r2 at time 7")

    def test_a_declined_job_is_unreached_and_a_carried_one_cannot_be_withheld(self):
        write_field({"a b": 2}, {"r1": "a"}, {"near": ("a", 5), "late": ("b", 5)})
        write("mine.py", """import lamma
lamma.serve_allocator(lambda robots, jobs: lamma.Assignment(
    {"r1": [job for job in jobs if not job.arrived]}, declined=[job for job in jobs if job.arrived == 3]))""")
        run = Run("w", allocator("mine.py"), "--arrivals=at 0 3", code=11)
        self.assertEqual((list(ends(run)), run.result["goal"]["missing"]), (["near"], ["(done late)"]))
        self.assertIn("the allocator has declined it", run.result["reason"])

        self.ok("new", "--world=site", "--example=warehouse", "--robots=1", "--goals=12")
        write("mine.py", """import lamma
lamma.serve_allocator(lambda robots, jobs: lamma.Assignment(
    {"r1": [job for job in jobs if not job.carried]}, deferred=[job for job in jobs if job.carried]))""")
        self.assertIn("already carrying", Run("site", allocator("mine.py"), "--arrivals=1 every 1", code=11).result["reason"])
