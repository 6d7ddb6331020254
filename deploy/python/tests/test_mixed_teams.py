"""Teams of different robots: their roles, their reasons, their standing missions and their measures."""

import json
import sys
import threading
from collections import Counter
from pathlib import Path

from lamma import Executor
from studies import Experimenting, rows, write
from support import HANG, eventually, lamma

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests/benchmarks/fleets"))
from fresh_worlds import ROWS, UNSEEN

QUICK = ("--bus=inproc", "--no-improve", "--format=json")


def write_world(domain, objects, init, goal="", name="w"):
    write(f"{name}/domain.pddl", f"(define (domain d) (:requirements :adl :durative-actions :numeric-fluents) {domain})")
    write(f"{name}/problem.pddl", f"(define (problem p) (:domain d) (:objects {objects}) (:init {init}) (:goal (and {goal})))")


def lanes(*paths):
    pairs = [pair for path in paths for pair in zip(path.split(), path.split()[1:])]
    return " ".join(f"(lane {a} {b}) (lane {b} {a})" for a, b in pairs)


def steps(folder):
    log = map(json.loads, Path(folder, "record.jsonl").read_text().splitlines())
    return [entry for entry in log if entry["kind"] == "applied"]


GO = """(:action go :parameters (?r - robot ?a ?b - place) :precondition (and (at ?r ?a) (lane ?a ?b) NEEDS)
  :effect (and (not (at ?r ?a)) (at ?r ?b) TAKES))"""
FREE_GO = GO.replace("NEEDS", "").replace("TAKES", "")
HANDLING = """(:action take :parameters (?r - robot ?x - item ?p - place) :precondition (and (at ?r ?p) (lies ?x ?p) (empty ?r))
  :effect (and (not (lies ?x ?p)) (not (empty ?r)) (has ?r ?x)))
  (:action leave :parameters (?r - robot ?x - item ?p - place) :precondition (and (at ?r ?p) (has ?r ?x))
  :effect (and (not (has ?r ?x)) (empty ?r) (lies ?x ?p)))"""
FACTS = """(at ?r - robot ?p - place) (lane ?a ?b - place) (lies ?x - item ?p - place) (has ?r - robot ?x - item)
  (empty ?r - robot)"""
FARM = f"""(:types robot place - object drone washer - robot)
  (:predicates (at ?r - robot ?p - place) (lane ?a ?b - place) (inspected ?p - place) (washed ?p - place)) {FREE_GO}
  (:action inspect :parameters (?r - INSPECTOR ?p - place) :precondition (at ?r ?p) :effect (inspected ?p))
  (:action wash :parameters (?r - washer ?p - place) :precondition (and (at ?r ?p) (inspected ?p)) :effect (washed ?p))"""


class Roles(Experimenting):
    def test_a_machine_that_passes_parts_on_does_not_make_them_robots(self):
        write_world(
            f"""(:types robot place item colour) (:constants inlet outlet - place bare - colour)
            (:predicates {FACTS} (coat ?x - item ?c - colour) (used ?c - colour)) {FREE_GO} {HANDLING}
            (:action paint :parameters (?x - item ?c - colour) :precondition (and (lies ?x inlet) (coat ?x bare))
              :effect (and (not (lies ?x inlet)) (lies ?x outlet) (not (coat ?x bare)) (coat ?x ?c) (used ?c)))""",
            "r1 r2 - robot x1 x2 - item red - colour",
            f"{lanes('inlet outlet')} (at r1 outlet) (at r2 outlet) (empty r1) (empty r2) (lies x1 outlet) (coat x1 bare)",
        )
        shown = json.loads(self.ok("show", "--world=w", "--format=json"))
        self.assertEqual([name for group in shown["robots"] for name in group["names"]], ["r1", "r2"])
        self.assertIn("(has ?r ?x): the robot ?r carries ?x", shown["roles"])

    def test_a_load_on_a_tray_is_shown_and_returned(self):
        write_world(
            f"""(:types robot place item tray) (:predicates {FACTS} (mounted ?t - tray ?r - robot) (on ?x - item ?t - tray))
            {GO.replace("NEEDS", "(empty ?r)").replace("TAKES", "")} {HANDLING}
            (:action stow :parameters (?r - robot ?x - item ?t - tray) :precondition (and (has ?r ?x) (mounted ?t ?r))
              :effect (and (not (has ?r ?x)) (empty ?r) (on ?x ?t)))
            (:action unstow :parameters (?r - robot ?x - item ?t - tray) :precondition (and (on ?x ?t) (mounted ?t ?r) (empty ?r))
              :effect (and (has ?r ?x) (not (empty ?r)) (not (on ?x ?t))))""",
            "r1 - robot x - item t - tray a b c d - place",
            f"{lanes('a b c d')} (at r1 a) (empty r1) (mounted t r1) (lies x a)",
        )
        done, may_drive = [], threading.Event()
        self.addCleanup(may_drive.set)

        def act(step, *args):
            done.append((step.action, *args))
            if step.action == "go":
                may_drive.wait(HANG)

        robot = Executor()
        for action in ("go", "take", "leave", "stow", "unstow"):
            robot.action(action)(act)
        team = self.up("w", self.serve(robot))
        team.submit(goal="(lies x d)", id="job")
        eventually(lambda: done and done[-1][0] == "go")
        self.assertEqual(team.status().robots[0].load, ["x"])
        team.cancel("job")
        may_drive.set()
        eventually(lambda: any(mission.id == "job/return" for mission in team.status().missions))
        self.assertEqual((team.wait("job/return", HANG).state, done[-1]), ("done", ("leave", "x", "a")))

    def test_a_load_that_is_observed_elsewhere_frees_the_hand_where_a_robot_is_a_location(self):
        handling = HANDLING.replace("(lies ", "(at ").replace("(has ?r ?x)", "(at ?x ?r)")
        write_world(
            f"(:types robot place item) (:predicates (at ?x ?y) (lane ?a ?b - place) (empty ?r - robot)) {FREE_GO} {handling}",
            "r1 - robot x - item a b c - place",
            f"{lanes('a b c')} (at r1 a) (at x r1)",
        )
        team = self.up("w")
        team.observe("(at x b)")
        self.assertEqual(team.submit(goal="(at x c)").wait(HANG).state, "done")


class Standing(Experimenting):
    def serve_all(self, goals):
        team = self.up("w", "--run-dir=team")
        team.pause()
        ids = [team.submit(goal=goal).id for goal in goals]
        team.resume()
        return team, ids

    def test_work_that_another_mission_has_done_is_not_repeated(self):
        places = [f"p{n}" for n in range(6)]
        write_world(
            # Every wash needs the pump's inspection.
            FARM.replace("INSPECTOR", "robot")
            .replace("(inspected ?p)) :effect", "(inspected pump)) :effect")
            .replace("(:predicates", "(:constants pump - place) (:predicates"),
            f"w1 w2 - washer {' '.join(places)} - place",
            f"{lanes(' '.join(places), 'p2 pump')} (at w1 p0) (at w2 p5)",
        )
        team, ids = self.serve_all([*(f"(washed {place})" for place in places), "(inspected pump)"])
        self.assertEqual({team.wait(id, HANG).state for id in ids}, {"done"})
        team.down()
        work = Counter((step["action"], *step["args"]) for step in steps("team") if step["action"] != "go")
        self.assertEqual((len(work), set(work.values())), (7, {1}), work)

    def finish(self, name, robots):
        world = (ROWS | UNSEEN)[name](robots, 1)
        world.write(Path("w"))
        team, ids = self.serve_all(world.goal)
        self.assertEqual([(it.state, it.reason) for it in (team.wait(id, HANG) for id in ids) if it.state != "done"], [])

    def test_a_bin_that_work_fills_is_not_a_flat_battery(self):
        self.finish("harvest", 2)

    def test_a_step_whose_duration_depends_on_a_tank_is_not_given_to_a_full_one(self):
        self.finish("spill", 4)

    def test_a_mission_that_needs_a_robot_which_has_signed_out_says_so(self):
        write_world(
            FARM.replace("INSPECTOR", "drone").replace("(washed ?p - place)", "(washed ?p - place) (out ?r - robot)")
            + "(:action sign-out :parameters (?r - robot ?p - place) :precondition (at ?r ?p) :effect (and (not (at ?r ?p)) (out ?r)))",
            "d1 - drone w1 - washer a b - place",
            f"{lanes('a b')} (at d1 a) (at w1 a)",
        )
        team = self.up("w")
        self.assertEqual(team.submit(goal="(out d1)").wait(HANG).state, "done")
        team.submit(goal="(washed b)", id="late")
        late = eventually(lambda: next((it for it in team.status().missions if it.state == "blocked"), None))
        self.assertEqual(late.reason, "d1 is not on the map, and no other robot can achieve (washed b)")


class Measures(Experimenting):
    def test_the_service_time_counts_jobs_in_a_study_and_in_a_single_run(self):
        write_world(
            f"""(:types robot place item) (:predicates {FACTS} (wrapped ?x - item)) {FREE_GO} {HANDLING}
            (:action wrap :parameters (?r - robot ?x - item) :precondition (has ?r ?x) :effect (wrapped ?x))""",
            "r1 r2 - robot x1 x2 - item a b c d e f g - place",
            f"{lanes('a b c d', 'e f g')} (at r1 a) (at r2 e) (empty r1) (empty r2) (lies x1 a) (lies x2 e)",
            "(lies x1 d) (wrapped x1) (lies x2 g) (wrapped x2)",
        )
        # Each robot takes, wraps and leaves its item, and makes three or two moves.
        self.study("seeds = 1\ntask.world = 'w'\n[factors]\narrivals = 'at 5 20'\nbus = 'inproc'")
        (row,) = rows("out/runs.csv")
        result = json.loads(self.ok("run", "--world=w", "--arrivals=at 5 20", "--run-dir=one", *QUICK))
        measures = dict(result["measures"])
        waits = [job["end"] - job["arrived"] for job in result["jobs"]]
        self.assertEqual((len(waits), waits[0], measures.pop("service_time_max"), measures["travel"]), (4, 6, 6, 5))
        self.assertEqual(measures["service_time"], sum(waits) / 4)
        self.assertEqual(measures, {key: float(row[key]) if row.get(key) else None for key in measures})
        self.assertEqual(json.loads(Path("one/result.json").read_text()), result)
        self.assertIn("mean time 3.75, longest 6", self.ok("run", "--world=w", "--arrivals=at 5 20", "--bus=inproc"))

    def test_team_sizes_share_a_map_and_one_that_grows_is_reported(self):
        factors = "[factors]\nrobots = [2, 4]\nbus = 'inproc'\nno_improve = true"
        answer = self.study(f"seeds = 1\ntask = {{ example = 'warehouse', goals = 2, same_map = false }}\n{factors}")["answer"]
        self.assertIn("from 9 places for 2 robots to 16 for 4", answer)
        Path("out").rename("grown")
        answer = self.study(f"seeds = 1\ntask = {{ example = 'warehouse', goals = 2 }}\n{factors}")["answer"]
        self.assertNotIn("places", answer)
        sizes = []
        for row in rows("out/runs.csv"):
            log = map(json.loads, Path("out", row["run"], "record.jsonl").read_text().splitlines())
            plan = next(entry for entry in log if entry["kind"] == "map")
            sizes.append((len(plan["places"]), sum(fact.startswith("(robot-at") for fact in plan["facts"])))
        self.assertEqual(sizes, [(16, 2), (16, 4)])
        self.assertIn("same_map = true", Path("out/study.toml").read_text())
        write("s.toml", Path("s.toml").read_text().replace("[2, 4]", "[2, 4, 9]"))
        self.assertIn("share the map of the largest", lamma("study", "s.toml", "--out=out").stderr)

    def test_a_stored_study_keeps_a_map_for_each_team_size(self):
        text = "task = { example = 'warehouse', goals = 2 }\n[factors]\nrobots = [2, 4]\nbus = 'inproc'\nno_improve = true"
        self.study("seeds = 1\n" + text.replace(" }", ", same_map = false }"))
        # Up to 0.1.9, this folder was written for a study without the key.
        write("out/study.toml", Path("out/study.toml").read_text().replace("same_map = false\n", ""))
        write("out/study-history.json", Path("out/study-history.json").read_text().replace("same_map = false\\n", ""))
        Path("out/.lamma-written").unlink()
        stored = rows("out/runs.csv")
        self.assertIn("from 9 places", self.study(f"seeds = 1\n{text}")["answer"])
        self.assertEqual(rows("out/runs.csv"), stored)
        self.study(f"seeds = 2\n{text}")
        grown = rows("out/runs.csv")
        self.assertEqual((len(grown), grown[:2]), (4, stored))
        self.ok("study", "out/study.toml", "--out=again")
        self.assertEqual([run["case"] for run in rows("again/runs.csv")], [run["case"] for run in grown])

    def test_scale_gives_a_small_team_the_map_of_the_largest_and_jobs_that_it_can_do(self):
        patient = ["--no-improve", "--effort=quick", "--stall-limit=60", "--join-limit=120"]
        for example in ("warehouse", "assembly"):
            self.ok("scale", f"--example={example}", "--agents=2,11", "--repeats=1", f"--out={example}", "--", *patient)
            logs = [Path(example, f"{size}-robots-seed-0", "record.jsonl").read_text().splitlines() for size in (2, 11)]
            small, large = [next(entry for entry in map(json.loads, log) if entry["kind"] == "map") for log in logs]
            self.assertEqual(small["places"], large["places"])
            self.assertEqual([sum(fact.startswith("(robot-at") for fact in it["facts"]) for it in (small, large)], [2, 11])


class Reasons(Experimenting):
    def reason(self, robot):
        done = lamma("run", "--world=w", f"--fault=kill {robot} at time 0", *QUICK)
        self.assertEqual(done.returncode, 10, done.stdout + done.stderr)
        # How the robot was lost follows in parentheses.
        return json.loads(done.stdout)["reason"].partition(f" ({robot} ")[0]

    def test_a_lost_robot_that_blocks_a_place_is_named_with_the_place(self):
        write_world(
            f"""(:types robot place item) (:predicates {FACTS} (free ?p - place)) {HANDLING}
            {GO.replace("NEEDS", "(free ?b)").replace("TAKES", "(not (free ?b)) (free ?a)")}""",
            "r1 r2 - robot x - item dock hall store lab - place",
            f"{lanes('dock hall store', 'hall lab')} (free hall) (free lab) (lies x store) (empty r1) (empty r2) (at r1 dock) (at r2 store)",
            "(lies x lab)",
        )
        self.assertEqual(self.reason("r2"), "r2 was lost, and blocks the way at store")

    def test_the_loss_of_the_only_robot_with_a_skill_is_told_once(self):
        write_world(
            FARM.replace("INSPECTOR", "drone"),
            "d1 - drone w1 - washer a b c d - place",
            f"{lanes('a b c d')} (at d1 a) (at w1 a)",
            "(washed b) (washed c) (washed d)",
        )
        self.assertEqual(self.reason("d1"), "d1 was lost, and no other robot can `inspect`")
