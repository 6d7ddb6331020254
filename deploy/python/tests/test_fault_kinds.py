"""Faults that name a kind of robot, and deaths at a rate."""

import json
import tempfile
from pathlib import Path

from studies import Experimenting, rows, write
from support import lamma

DOMAIN = """(define (domain field) (:requirements :typing :durative-actions)
 (:types medic flyer - robot drone - flyer plot)
 (:predicates (seen ?p - plot) (free ?r - robot))
 (:durative-action look :parameters (?r - robot ?p - plot) :duration (= ?duration 10)
  :condition (at start (free ?r))
  :effect (and (at start (not (free ?r))) (at end (free ?r)) (at end (seen ?p)))))"""
PLOTS = [f"p{number}" for number in range(16)]
PATIENT = ["--effort=quick", "--stall-limit=60", "--join-limit=120"]


def write_field(medics="m1 m2"):
    Path("field").mkdir(exist_ok=True)
    free = " ".join(f"(free {robot})" for robot in f"{medics} d1 d2".split())
    objects = f"{medics} - medic d1 d2 - drone {' '.join(PLOTS)} - plot"
    goal = " ".join(f"(seen {plot})" for plot in PLOTS)
    write("field/domain.pddl", DOMAIN)
    write("field/problem.pddl", f"(define (problem day) (:domain field) (:objects {objects}) (:init {free}) (:goal (and {goal})))")
    write("field/world.toml", 'agent_types = ["robot"]')


class Kinds(Experimenting):
    def setUp(self):
        super().setUp()
        write_field()

    def run_with(self, fault, *options, bus="inproc"):
        folder = Path(tempfile.mkdtemp(dir="."))
        printed = self.ok("run", "--world=field", f"--fault={fault}", f"--bus={bus}", f"--run-dir={folder}", "--format=json", *PATIENT, *options)
        return json.loads(printed), [json.loads(line) for line in (folder / "record.jsonl").read_text().splitlines()]

    def faults(self, fault, *options):
        return [it["fault"] for it in self.run_with(fault, *options)[0]["injected"]]

    def deaths(self, fault, *options, bus="inproc"):
        result, log = self.run_with(fault, *options, bus=bus)
        self.assertEqual(result["deviations"], [])
        return result, [(it["start"], it["member"], it.get("end")) for it in log if it["kind"] == "outage"]

    def test_any_draws_among_the_kind_by_the_seed(self):
        drawn = {fault for seed in range(8) for fault in self.faults("kill any medic at time 5", f"--seed={seed}")}
        self.assertEqual(drawn, {"kill m1 at time 5", "kill m2 at time 5"})
        self.assertRegex(self.faults("unable any Drone look at time 5")[0], "^unable d[12] look")
        self.assertRegex(self.faults("delay 1ms of any flyer")[0], "^delay 1ms of d[12]$")

    def test_a_plural_means_all_of_a_type_or_supertype(self):
        self.assertEqual(self.faults("kill flyers at time 5"), ["kill d1 at time 5", "kill d2 at time 5"])
        result, log = self.run_with("slow drones at time 0 by 2")
        self.assertEqual([(it["fault"], it["landed"]) for it in result["injected"]], [("slow drones at time 0 by 2", True)])
        durations = {(it["robot"], round(it["end"] - it["start"], 3)) for it in log if it["kind"] == "applied"}
        self.assertEqual(durations, {("m1", 10), ("m2", 10), ("d1", 20), ("d2", 20)})

    def test_a_robots_own_name_comes_first(self):
        write_field("m1 drones")
        self.assertEqual(self.faults("kill drones at time 5"), ["kill drones at time 5"])
        self.assertEqual(self.deaths("pause drones at time 5 for 2")[1], [(5, "drones", 7)])

    def test_each_tries_the_robots_of_the_kind(self):
        self.ok("fault", "--world=field", "--fault=kill each medic at time 5", "--bus=inproc", *PATIENT, "--out=out")
        self.assertEqual([run["fault"] for run in rows("out/results.csv")], ["kill m1 at time 5", "kill m2 at time 5"])

    def test_an_unknown_kind_is_refused_with_the_known_ones(self):
        for fault, says in [
            ("kill any medik at time 5", "its kinds are drone, flyer, medic, robot; did you mean `medic`?"),
            ("slow dronez at time 0 by 2", "did you mean `drones`?"),
            ("kill plots at rate 0.1", "its kinds are drones, flyers, medics, robots"),
            ("kill medic at time 5", "write `any medic` for one of them, or `medics` for all"),
        ]:
            done = lamma("run", "--world=field", f"--fault={fault}")
            self.assertEqual(done.returncode, 20, done.stderr)
            self.assertIn(says, done.stderr)

    def test_robots_die_at_a_rate_once_and_at_the_same_times_for_every_method(self):
        result, deaths = self.deaths("kill medics at rate 0.2")
        self.assertEqual(sorted((robot, end) for _, robot, end in deaths), [("m1", None), ("m2", None)])
        died = {robot: time for time, robot, _ in deaths}
        self.assertTrue(all(step["start"] < died.get(step["robot"], 1e9) for step in result["plan"]["actions"]))
        self.assertEqual(self.deaths("kill each medic at rate 0.2", "--recovery=replan")[1], deaths)
        self.assertNotEqual(self.deaths("kill medics at rate 0.2", "--seed=1")[1], deaths)
        apart, same = self.deaths("kill medics at rate 0.2", bus="iceoryx2")
        self.assertEqual((same, apart["plan"]["actions"]), (deaths, result["plan"]["actions"]))

    def test_deaths_with_a_return_cost_what_pauses_cost(self):
        paused, pauses = self.deaths("pause each at rate 0.05 for 3")
        self.assertGreater(len(pauses), 4)
        for bus in ("inproc", "iceoryx2"):
            killed, deaths = self.deaths("kill each at rate 0.05 back 3", bus=bus)
            self.assertEqual((deaths, killed["plan"]["actions"]), (pauses, paused["plan"]["actions"]))

    def test_a_study_gives_all_methods_the_same_faults(self):
        faults = "faults = ['kill any medic at time random', 'kill drones at rate 0.1']"
        methods = "[methods]\nlamma = []\nreplan = ['--recovery=replan']"
        self.study(f"seeds = 2\ntask.world = 'field'\n[factors]\n{faults}\nbus = 'inproc'\neffort = 'quick'\nstall_limit = 60\n{methods}")
        runs = rows("out/runs.csv")
        met = [[(run["faults_injected"], run["case"]) for run in runs if run["method"] == name] for name in ("lamma", "replan")]
        self.assertEqual(met[0], met[1])
        self.assertEqual({(run["faults"][:8], run["robots_lost"], run["verdict"]) for run in runs}, {("kill any", "1", "recovered"), ("kill dro", "2", "recovered")})
