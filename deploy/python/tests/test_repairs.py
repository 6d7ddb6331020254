"""Mixed teams in a world that changes: tools, stations, ordered jobs and slow robots, after arrivals and faults."""

import json
import random
from pathlib import Path

from studies import Experimenting, write
from visits import SEEDS, allocator
from visits import Run as QuickRun

DOMAIN = """(define (domain site) (:requirements :adl :durative-actions :numeric-fluents)
  (:types robot place job tool)
  (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (lies ?j - job ?p - place) (before ?k ?j - job)
    (has ?r - robot ?t - tool) (needs ?j - job ?t - tool) (inspects ?r - robot) (works ?r - robot) (idle ?p - place)
    (inspected ?j - job) (done ?j - job))
  (:functions (way ?a ?b - place) (work ?j - job) (slots ?p - place))
  (:durative-action go :parameters (?r - robot ?a ?b - place) :duration (= ?duration (way ?a ?b))
    :condition (and (at start (at ?r ?a)) (at start (lane ?a ?b)))
    :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b))))
  {actions}
  (:durative-action serve :parameters (?r - robot ?j - job ?p - place {parameters}) :duration (= ?duration (work ?j))
    :condition (and (at start (works ?r)) (at start (lies ?j ?p)) (over all (at ?r ?p)) {conditions})
    :effect (and (at end (done ?j)) {effects})))"""
PLAIN = {"actions": "", "parameters": "", "conditions": "", "effects": ""}
TOOLS = {
    "actions": """(:durative-action swap :parameters (?r - robot ?old ?new - tool) :duration (= ?duration 2)
      :condition (at start (has ?r ?old)) :effect (and (at start (not (has ?r ?old))) (at end (has ?r ?new))))""",
    "parameters": "?t - tool",
    "conditions": "(at start (needs ?j ?t)) (over all (has ?r ?t))",
}
INSPECTION = {
    "actions": """(:durative-action inspect :parameters (?r - robot ?j - job ?p - place) :duration (= ?duration 10)
      :condition (and (at start (inspects ?r)) (at start (lies ?j ?p)) (over all (at ?r ?p))) :effect (at end (inspected ?j)))""",
    "conditions": "(at start (inspected ?j))",
}
STATIONS = {"conditions": "(at start (idle ?p))", "effects": "(at start (not (idle ?p))) (at end (idle ?p))"}
SLOTS = {"conditions": "(at start (>= (slots ?p) 1))", "effects": "(at start (decrease (slots ?p) 1)) (at end (increase (slots ?p) 1))"}
ORDER = {"conditions": "(at start (forall (?k - job) (imply (before ?k ?j) (done ?k))))"}
# Gives each job to the robot that would finish it first, and keeps the requests.
EARLIEST = """import json, sys
for line in sys.stdin:
    open("requests.jsonl", "a").write(line)
    request = json.loads(line)
    given = {robot["name"]: [] for robot in request["robots"]}
    for job in request["jobs"]:
        given[min(job["bids"], key=lambda robot: job["bids"][robot] + 20 * len(given[robot]))].append(job["id"])
    print(json.dumps({"type": "assignment", "robots": given}), flush=True)
"""


class Run(QuickRun):
    SETTINGS = ("--bus=inproc", "--stall-limit=60", "--join-limit=100")

    def end_of(self, job):
        return max(step["end"] for step in self.of("applied") if f"(done {job})" in step.get("added", []))

    def service_time(self, arrivals):
        return sum(self.end_of(job) - time for job, time in arrivals.items()) / len(arrivals)

    def doers(self, action):
        return {step[3][0]: step[1] for step in self.steps() if step[2] == action}


def write_world(style, robots, jobs, ways, facts=()):
    """`robots` gives the place of each, `jobs` the work and the places of each, and `ways` the length of each lane."""
    init = [f"(at {robot} {place})" for robot, place in robots.items()] + list(facts)
    init += [f"(works {robot})" for robot in robots if not robot.startswith("scout")]
    init += [f"(lane {a} {b}) (lane {b} {a}) (= (way {a} {b}) {time}) (= (way {b} {a}) {time})" for (a, b), time in ways.items()]
    for job, (work, *places) in jobs.items():
        init += [f"(= (work {job}) {work})", *(f"(lies {job} {place})" for place in places)]
    places = " ".join(sorted({place for way in ways for place in way}))
    write("w/domain.pddl", DOMAIN.format(**PLAIN | style))
    write("w/problem.pddl", f"""(define (problem p) (:domain site)
  (:objects {" ".join(robots)} - robot {" ".join(jobs)} - job {places} - place brush drill - tool)
  (:init {" ".join(init)}) (:goal (and {" ".join(f"(done {job})" for job in jobs)})))""")
    write("earliest.py", EARLIEST)


def at(arrivals):
    return "--arrivals=at " + " ".join(map(str, arrivals.values()))


def requests():
    return [json.loads(line) for line in Path("requests.jsonl").read_text().splitlines()]


class Arrivals(Experimenting):
    def write_tools(self):
        robots, arrivals = {f"r{n}": "a" for n in range(6)}, {f"j{n}": 3 * n for n in range(6)}
        facts = [f"(has {robot} brush)" for robot in robots] + [f"(needs {job} drill)" for job in arrivals]
        write_world(TOOLS, robots, dict.fromkeys(arrivals, (20, "a")), {("a", "b"): 1}, facts)
        return arrivals

    def test_idle_robots_mount_a_tool_instead_of_leaving_all_jobs_to_the_one_that_has_it(self):
        arrivals = self.write_tools()
        self.assertAlmostEqual(Run("w", at(arrivals)).service_time(arrivals), 22, delta=0.1)
        self.assertEqual(len(set(Run("w", at(arrivals), "--no-improve").doers("serve").values())), 6)

    def test_a_users_allocator_gets_a_bid_from_each_robot_whatever_its_tool(self):
        arrivals = self.write_tools()
        self.assertAlmostEqual(Run("w", at(arrivals), allocator("earliest.py")).service_time(arrivals), 22, delta=0.1)
        for request in requests():
            self.assertEqual([(len(job["bids"]), job["from"]) for job in request["jobs"]], [(6, "a")] * len(request["jobs"]))

    def test_a_job_goes_to_the_idle_station(self):
        arrivals, ways = {"long": 0, "short": 10}, {("store", "north"): 2, ("store", "south"): 3}
        jobs = {"long": (100, "north", "south"), "short": (5, "north", "south")}
        stations = [(STATIONS, "(idle north) (idle south)"), (SLOTS, "(= (slots north) 1) (= (slots south) 1)")]
        for style, facts in stations:
            for options in ([], ["--no-improve"]):
                write_world(style, {"r1": "store", "r2": "store"}, jobs, ways, [facts])
                self.assertAlmostEqual(Run("w", at(arrivals), *options).end_of("short"), 18, delta=0.1)

    def test_a_station_with_a_free_slot_is_shared_with_a_running_step(self):
        jobs, ways = {"long": (100, "north", "south"), "short": (5, "north", "south")}, {("store", "north"): 2, ("store", "south"): 30}
        write_world(SLOTS, {"r1": "store", "r2": "store"}, jobs, ways, ["(= (slots north) 2) (= (slots south) 2)"])
        self.assertAlmostEqual(Run("w", "--arrivals=at 0 10").end_of("short"), 17, delta=0.1)

    def test_an_order_written_with_forall_holds_up_only_the_jobs_that_it_names(self):
        robots, jobs = dict.fromkeys(["r1", "r2", "r3"], "a"), {"long": (100, "a"), "free": (5, "a"), "later": (5, "a")}
        write_world(ORDER, robots, jobs, {("a", "b"): 1}, ["(before long later)"])
        for options in ([], ["--no-improve"]):
            run = Run("w", "--arrivals=at 0 10 20", *options)
            self.assertEqual([round(run.end_of(job)) for job in jobs], [100, 15, 105])

    def test_the_steps_of_an_arriving_job_go_to_different_robots(self):
        # The washer could inspect too, but the scout is there already and does that while the washer is on its way.
        robots, jobs = {"washer": "shed", "scout": "field"}, {"first": (1, "shed"), "panel": (20, "field")}
        write_world(INSPECTION, robots, jobs, {("shed", "field"): 10}, ["(inspects washer) (inspects scout) (inspected first)"])
        run = Run("w", "--arrivals=at 0 5")
        self.assertEqual((run.doers("inspect"), round(run.end_of("panel"))), ({"panel": "scout"}, 35))

    def test_an_arrival_changes_no_step_on_an_unconnected_site_with_tools(self):
        for seed in SEEDS:
            draw = random.Random(seed)
            robots = {f"{site}{n}": f"{site}-a" for site in ("near", "far") for n in range(3)}
            jobs = {f"{site}-j{n}": (draw.randint(5, 30), f"{site}-{draw.choice('ab')}") for site in ("near", "far") for n in range(5)}
            facts = [f"(has {robot} brush)" for robot in robots] + [f"(needs {job} {draw.choice(['brush', 'drill'])})" for job in jobs]
            write_world(TOOLS, robots, jobs, {("near-a", "near-b"): 4, ("far-a", "far-b"): 4}, facts)
            near = []
            for time in (1, 1000):
                run = Run("w", at({job: time + int(job[-1]) if job.startswith("far") else 0 for job in jobs}))
                near.append(sorted((step[1], round(step[0], 1), *step[2:]) for step in run.steps() if step[1].startswith("near")))
            self.assertEqual(near[0], near[1], seed)


class OrderedJobsOfAnAllocator(Experimenting):
    def setUp(self):
        super().setUp()
        robots, jobs = {"scout": "shed", "w1": "shed", "w2": "shed"}, {"p1": (20, "field"), "p2": (20, "field")}
        write_world(INSPECTION, robots, jobs, {("shed", "field"): 10}, ["(inspects scout) (inspects w1)"])

    def test_each_step_is_a_job_with_its_order_and_a_bid_from_every_able_robot(self):
        run = Run("w", allocator("earliest.py"))
        [request] = requests()
        goal_of = {job["id"]: job["goal"][0] for job in request["jobs"]}
        offered = {goal_of[job["id"]]: (sorted(job["bids"]), [goal_of[it] for it in job.get("after", [])]) for job in request["jobs"]}
        for panel in ("p1", "p2"):
            self.assertEqual(offered.pop(f"(inspected {panel})"), (["scout", "w1"], []))
            self.assertEqual(offered.pop(f"(done {panel})"), (["w1", "w2"], [f"(inspected {panel})"]))
        self.assertEqual(offered, {})
        self.assertEqual((run.doers("inspect"), run.doers("serve")), ({"p1": "scout", "p2": "scout"}, {"p1": "w1", "p2": "w2"}))

    def test_an_order_that_ignores_the_prerequisites_is_corrected_with_a_note(self):
        write("backwards.py", """from lamma import serve_allocator
serve_allocator(lambda robots, jobs: {"w1": sorted(jobs, key=lambda job: not job.after)}, ordered=True)""")
        run = Run("w", allocator("backwards.py"))
        self.assertEqual({step[1] for step in run.steps()}, {"w1"})
        self.assertIn("earlier than the allocator has listed it", json.dumps(run.log))

    def test_declining_a_step_leaves_the_job_after_it_undone(self):
        write("declining.py", """from lamma import Assignment, serve_allocator
def allocate(robots, jobs):
    declined = [job for job in jobs if job.goal == ("(inspected p1)",)]
    return Assignment({"w1": [job for job in jobs if job not in declined]}, declined=declined)
serve_allocator(allocate)""")
        run = Run("w", allocator("declining.py"), code=11)
        self.assertEqual((run.doers("inspect"), run.doers("serve")), ({"p2": "w1"}, {"p2": "w1"}))


class Faults(Experimenting):
    def test_others_take_over_a_slow_robots_jobs_without_traffic(self):
        jobs = {f"j{n}": (10, "a") for n in range(8)}
        tools = ["(has r1 brush) (has r2 brush)", *(f"(needs {job} drill)" for job in jobs)]
        for style, facts in [({}, []), (TOOLS, tools)]:
            write_world(style, {"r1": "a", "r2": "a"}, jobs, {("a", "b"): 1}, facts)
            for recovery in ("repair", "replan"):
                run = Run("w", "--fault=slow r1 at time 0 by 10", f"--recovery={recovery}")
                self.assertLessEqual(list(run.doers("serve").values()).count("r1"), 1, recovery)
                self.assertLess(run.makespan, 135, recovery)

    def test_a_lost_robots_jobs_are_shared_by_robots_that_first_mount_the_tool(self):
        robots, jobs = {f"r{n}": "a" for n in range(4)}, {f"j{n}": (20, "a") for n in range(8)}
        facts = ["(has r0 drill) (has r1 drill) (has r2 brush) (has r3 brush)"]
        facts += [f"(needs {job} {'drill' if n < 6 else 'brush'})" for n, job in enumerate(jobs)]
        write_world(TOOLS, robots, jobs, {("a", "b"): 1}, facts)
        self.assertLess(Run("w", "--fault=kill r0 at time 1").makespan, 66)
