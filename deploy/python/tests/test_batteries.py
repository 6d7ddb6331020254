"""A standing team keeps its robots charged, says what is wrong, and lets the operator step in.

The world is a model-written sterile-supply floor: a ring corridor c0 to c11, rooms on spurs, doors that close again, two
chargers and a washer. Every place holds one tug, and a move uses 2 of 100 units of charge.
"""

import json
import sys
import threading
from pathlib import Path

from lamma import Executor, Failed
from support import HANG, InFolder, eventually, lamma, serve

ROOMS = ["store", "charger1", "washroom", "park1", "pharmacy", "ward", "theatre1", "charger2", "theatre2", "park2", "lab", "park3"]
DOORS = {"washroom": "wash-door", "pharmacy": "pharmacy-door", "theatre1": "door1", "theatre2": "door2"}
STOPS = ["store", "washroom", "pharmacy", "ward", "theatre1", "theatre2", "lab"]
ACTIONS = ["drive", "pass", "open-door", "hitch", "unhitch", "sterilise", "recharge"]
IDLE_RULE = '[idle]\nwhen = "(< (charge ?r) 40)"\ngoal = "(>= (charge ?r) 90)"\n'
FULL_ON_THE_CHARGERS = {"tug3": ("charger2", 100), "tug4": ("charger1", 100)}


def write_clinic(folder, tugs, carts, settings=IDLE_RULE):
    """`tugs` has each tug's place and charge, and `carts` each cart's place."""
    cells = [f"c{n}" for n in range(len(ROOMS))]
    facts = ["(charger charger1) (charger charger2) (washer washroom)", *(f"(stop {room})" for room in STOPS)]
    for cell, after, room in zip(cells, cells[1:] + cells[:1], ROOMS, strict=True):
        way = f"doorway {DOORS[room]}" if room in DOORS else "lane"
        facts.append(f"(lane {cell} {after}) (lane {after} {cell}) ({way} {cell} {room}) ({way} {room} {cell})")
    facts += [f"(free {place})" for place in cells + ROOMS if all(place != taken for taken, _ in tugs.values())]
    facts += [f"(cart-at {cart} {place})" for cart, place in carts.items()]
    facts += [f"(tug-at {tug} {at}) (unhitched {tug}) (= (charge {tug}) {charge})" for tug, (at, charge) in tugs.items()]
    kinds = {"tug": tugs, "cart": carts, "place": cells + ROOMS, "door": DOORS.values()}
    objects = " ".join(f"{' '.join(names)} - {kind}" for kind, names in kinds.items())
    Path(folder).mkdir()
    Path(folder, "domain.pddl").write_text(Path(__file__).with_name("clinic.pddl").read_text())
    Path(folder, "problem.pddl").write_text(f"(define (problem floor) (:domain clinic) (:objects {objects}) (:init {' '.join(facts)}))")
    Path(folder, "world.toml").write_text(f'agent_types = ["tug"]\ntime_unit = "100ms"\n{settings}')


class InClinic(InFolder):
    def start(self, tugs, carts, conduct=None, settings=IDLE_RULE):
        """With `conduct`, an executor carries the steps out, and gives each to that function with its text."""
        self.ended = []
        folder = f"world{len(list(Path().glob('world*')))}"
        write_clinic(folder, tugs, carts, settings)

        def act(step, *args):
            text = " ".join([step.action, *args])
            conduct(step, text)
            self.ended.append(text)

        executor = Executor()
        for action in ACTIONS:
            executor.action(action)(act)
        options = [f"--{kind}={address}" for address in [serve(executor)] for kind in ("executor", "equipment")] if conduct else []
        self.team = self.up(folder, *options)

    def done(self, instruction):
        mission = self.team.submit(instruction).wait(HANG)
        self.assertEqual(mission.state, "done", mission.reason)

    def cli(self, *args):
        return lamma(*args, "--run", self.team.run_dir).stdout


class Batteries(InClinic):
    def test_every_client_hears_of_a_stranded_tug_and_of_its_rescue(self):
        self.start({"tug1": ("ward", 100)}, {"cart1": "store"}, settings="")
        self.team.observe("(= (charge tug1) 1)")
        (alarm,) = eventually(lambda: self.team.status().alarms)
        self.assertEqual((alarm.cause, alarm.subject), ("stranded", "tug1"))
        for printed in (self.cli("status"), lamma("top", self.team.run_dir, "--once").stdout):
            self.assertIn(f"alarm: {alarm.reason}", printed)
        self.team.observe("(= (charge tug1) 100)")
        eventually(lambda: not self.team.status().alarms)
        events = [json.loads(line) for line in self.cli("events", "--format", "json").splitlines()]
        self.assertEqual([(it["type"], it["subject"], it["active"]) for it in events], [("alarm", "tug1", True), ("alarm", "tug1", False)])
        self.assertIn(alarm.reason, self.cli("events"))

    def test_a_rule_about_charge_raises_the_reserve(self):
        self.start({"tug1": ("park1", 100)}, {"cart1": "store"}, settings="")
        self.team.add_rule("Every tug's charge must stay above 20")
        for room in ["ward", "lab"] * 6:
            self.done(f"Bring cart1 to {room}")
        # With little charge, it would not stay in the lab.
        self.done("Recharge tug1")
        self.done("Send tug1 to lab")
        (tug,) = self.team.status().robots
        self.assertEqual((tug.place, tug.reserve), ("lab", 30))
        self.assertRegex(self.cli("status"), r"tug1 +idle +at lab; charge \d+ \(reserve 30\)")
        self.assertEqual(json.loads(lamma("top", self.team.run_dir, "--once", "--format=json").stdout)["robots"][0]["reserve"], 30)

    def test_an_order_is_done_beside_tugs_that_are_half_empty(self):
        for first, second, origin, target in [
            (("park1", 44), ("washroom", 40), "ward", "theatre2"),
            (("store", 40), ("washroom", 44), "lab", "pharmacy"),
            (("park2", 50), ("ward", 48), "theatre2", "ward"),
        ]:
            self.start({"tug1": first, "tug2": second, **FULL_ON_THE_CHARGERS}, {"cart1": origin})
            self.done(f"Sterilise cart1 and bring it to {target} in any order")
            self.team.down()

    def test_no_tug_is_left_flat_in_front_of_a_charger(self):
        for first, second, origin, target in [
            (("lab", 46), ("theatre1", 42), "washroom", "theatre1"),
            (("park3", 46), ("store", 46), "theatre1", "store"),
        ]:
            self.start({"tug1": first, "tug2": second, **FULL_ON_THE_CHARGERS}, {"cart1": origin})
            self.done(f"Sterilise cart1 and bring it to {target} in any order")
            for tug in ("tug4", "tug3", "tug2", "tug1"):
                self.done(f"Send {tug} to the lab")
            self.team.down()

    def test_without_a_charger_the_tugs_keep_their_charge_until_the_repair(self):
        repaired = threading.Event()

        def conduct(_, text):
            if text.startswith("recharge") and not repaired.is_set():
                raise Failed("no voltage")

        tugs = {"tug1": ("store", 36), "tug2": ("theatre2", 30), "tug3": ("park2", 38), "tug4": ("lab", 34)}
        orders = {"cart1": ("lab", "theatre1"), "cart2": ("ward", "store"), "cart3": ("store", "pharmacy")}
        self.start(tugs, {cart: origin for cart, (origin, _) in orders.items()}, conduct)
        for cart, (_, target) in orders.items():
            self.team.submit(f"Bring {cart} to {target}", id=cart)
        eventually(lambda: all(it.state == "done" or "no voltage" in (it.reason or "") for it in self.team.status().missions))
        eventually(lambda: any("cannot recharge" in (tug.reason or "") for tug in self.team.status().robots))
        self.assertGreaterEqual(min(eventually(lambda: [tug.charge for tug in self.team.status().robots if tug.charge])), 6)
        repaired.set()
        self.team.join("tug1")
        self.assertEqual([self.team.wait(cart, HANG).state for cart in orders], ["done"] * 3)

    def test_a_drain_factor_below_one_is_refused(self):
        write_clinic("world", {"tug1": ("store", 100)}, {"cart1": "lab"}, "drain_factor = 0.5")
        self.assertIn("drain_factor must be a number of at least 1", lamma("show", "--world=world").stderr)


class Trouble(InClinic):
    def test_a_move_that_is_done_without_an_effect_counts_as_failed(self):
        def conduct(step, text):
            if text == "drive c0 c1":
                step.observe("(tug-at tug1 c0)")

        self.start({"tug1": ("store", 100)}, {"cart1": "store"}, conduct)
        self.done("Bring cart1 to the ward")
        self.assertIn(self.ended.count("drive c0 c1"), range(1, 9))

    def test_a_reason_quotes_the_executor(self):
        def conduct(_, text):
            if text == "open-door door2":
                raise Failed("motor overcurrent E17")

        self.start({"tug1": ("park2", 100), "tug2": ("park3", 100)}, {"cart1": "lab"}, conduct)
        self.assertIn("motor overcurrent E17", self.team.submit("Bring cart1 to theatre2").wait(HANG).reason)

    def test_an_executor_that_cannot_start_shows_its_error(self):
        write_clinic("world", {"tug1": ("store", 100)}, {"cart1": "lab"})
        self.team = self.up("world", f"--executor={sys.executable} -c 'import time; time.sleep(1); import vendor_base_driver'")
        mission = self.team.submit("Bring cart1 to the ward").wait(HANG)
        self.assertEqual(mission.state, "blocked")
        self.assertIn("No module named 'vendor_base_driver'", self.cli("status"))

    def hung_door(self, origin):
        """Starts an order whose last door hangs until its step is stopped."""
        self.door = None

        def conduct(step, text):
            if text == "open-door door2" and self.door is None:
                self.door = step
                self.addCleanup(step.stop.set)
                step.stop.wait(HANG)

        self.start({"tug1": ("park3", 100), "tug2": ("park1", 100)}, {"cart1": origin}, conduct)
        self.team.submit("Bring cart1 to theatre2", id="order")

    def test_the_operator_settles_a_door_that_hangs(self):
        self.hung_door("lab")
        event = eventually(lambda: next((it for it in self.team.events() if it.type == "overdue" and "door2" in it.step), None))
        self.assertIn(f"lamma resolve {event.attempt} done", self.cli("observe", "(open door2)"))
        self.assertIn(event.attempt, [it.attempt for it in self.team.status().robots if it.overdue_ms is not None])
        self.team.resolve(event.attempt, True)
        self.assertEqual(self.team.wait("order", HANG).state, "done")
        self.assertTrue(self.door.stop.wait(HANG))

    def test_a_load_that_was_set_down_on_the_way_goes_back(self):
        self.hung_door("store")
        eventually(lambda: any(text.startswith("unhitch") for text in self.ended))
        self.team.cancel("order")
        eventually(lambda: self.door).stop.set()
        eventually(lambda: any(mission.id == "order/return" for mission in self.team.status().missions))
        self.assertEqual(self.team.wait("order/return", HANG).state, "done")
        self.assertEqual([text for text in self.ended if text.startswith("unhitch")][-1], "unhitch cart1 store")
