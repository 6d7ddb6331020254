"""`--executor vda5050:…` on a small world: the version 3.0, vehicles that are not as expected, mistakes, and TLS."""

import itertools
import json
import re
import shlex
import shutil
import subprocess
import threading
import unittest
import urllib.request
from collections import Counter

import audit
from mock_vehicle import Mock
from rig import HERE, ROOT, SCHEMAS, Rig, Team, eventually, fleet, free_port, schema

PASSWORD = "correct-horse-7"


class Case(unittest.TestCase):
    def rig(self, *settings):
        rig = self.enterContext(Rig(*settings))
        shutil.copytree(HERE / "site", rig.world)
        return rig


class Schemas(unittest.TestCase):
    @unittest.skipUnless(SCHEMAS.is_dir(), "needs third-party data; without it no message is checked against a schema")
    def test_messages_are_checked_against_the_standard(self):
        for version in ("2.0.0", "2.1.0", "3.0.0"):
            self.assertFalse(schema(version, "order").is_valid({"version": version}), version)


def mocks(rig, charge=100):
    return Mock(rig, "maker/C1", "siding1", -3, 2, charge), Mock(rig, "maker/0042", "siding2", -3, -2)


class Obstructed(Mock):
    """It takes its first order for the main lane, and then finds a pallet there."""

    def drive(self, order):
        if [edge["edgeId"] for edge in order["edges"]] != ["Main lane"] or "cancelOrder" in self.did:
            super().drive(order)
            return
        first, last = order["nodes"]
        self.state |= {
            "orderId": order["orderId"],
            "orderUpdateId": order["orderUpdateId"],
            "lastNodeSequenceId": first["sequenceId"],
            "nodeStates": [{key: last[key] for key in ("nodeId", "sequenceId", "released")}],
            "errors": [{"errorType": "pathBlocked", "errorLevel": "WARNING"}],
        }

    def act(self, action, states):
        if action["actionType"] == "cancelOrder":
            self.state |= {"nodeStates": [], "errors": []}
        super().act(action, states)


class Disoriented(Mock):
    """It loses its position and its order when it begins its first move."""

    def drive(self, order):
        if not order["edges"] or "lost" in self.did:
            super().drive(order)
            return
        self.did.append("lost")
        self.state["mobileRobotPosition"]["localized"] = False


class Trickling(Mock):
    """Its level keeps rising, and never gets far."""

    def act(self, action, states):
        super().act(action, states)
        if action["actionType"] == "startCharging":
            self.state["powerSupply"]["stateOfCharge"] = 86
            threading.Thread(target=self.trickle, daemon=True).start()

    def trickle(self):
        while not threading.Event().wait(0.2) and self.state["powerSupply"]["charging"]:
            with self.lock:
                self.state["powerSupply"]["stateOfCharge"] += 0.01
                self.update()


class Docked(Mock):
    """It charges on the contacts of its siding, and has no `stopCharging`."""

    def update(self, **changes):
        self.state["powerSupply"]["charging"] = self.state["lastNodeId"] == "siding1"
        super().update(**changes)

    def act(self, action, states):
        super().act(action, states)
        if action["actionType"] == "stopCharging":
            self.state[states][-1]["actionStatus"] = "FAILED"


class LineGuided(Mock):
    """It knows nodes by their ids alone, and has little room for those."""

    def act(self, action, states):
        if action["actionType"] == "factsheetRequest":
            factsheet = {
                "typeSpecification": {"navigationTypes": ["PHYSICAL_LINE_GUIDED"]},
                "protocolLimits": {"maximumStringLengths": {"maximumIdLength": 10}},
                "protocolFeatures": {"optionalParameters": [{"parameter": "order.edges.maximumSpeed", "support": "SUPPORTED"}]},
            }
            self.client.publish(f"{self.prefix}/factsheet", json.dumps(factsheet))
            self.state.pop("mobileRobotPosition", None)
        super().act(action, states)


class Sparing(Mock):
    """Its factsheet keeps its battery between 60 and 80 %."""

    def act(self, action, states):
        if action["actionType"] == "factsheetRequest":
            levels = {"criticalLowChargingLevel": 60, "maximumDesiredChargingLevel": 80}
            self.client.publish(f"{self.prefix}/factsheet", json.dumps({"mobileRobotConfiguration": {"batteryCharging": levels}}))
        super().act(action, states)
        if action["actionType"] == "startCharging":
            self.state["powerSupply"]["stateOfCharge"] = 80


def put(mock, node, x, y, **more):
    mock.update(lastNodeId=node, mobileRobotPosition=mock.state["mobileRobotPosition"] | {"x": x, "y": y}, **more)


def observed(rig, key):
    return [fact for entry in rig.record() if entry["kind"] == "observed" for fact in entry.get(key, [])]


class Teams(Case):
    def charging_by_the_idle_rule(self):
        rig = self.rig()
        with (rig.world / "world.toml").open("a") as settings:
            settings.write('\n[idle]\nwhen = "(< (energy ?r) 450)"\ngoal = "(>= (energy ?r) 490)"\n')
        # It stays above its working level, since nothing interrupts a charge below that.
        c1, _ = Trickling(rig, "maker/C1", "siding1", -3, 2, 85), Mock(rig, "maker/0042", "siding2", -3, -2)
        team = rig.up()
        eventually("a charge", lambda: "startCharging" in c1.did)
        return team, c1

    def test_a_mission_ends_a_charge(self):
        team, c1 = self.charging_by_the_idle_rule()
        self.assertEqual(team.submit(goal="(stands c1 north)").wait(120).state, "done")
        self.assertEqual(c1.did[:4], ["startCharging", "stopCharging", "siding1-Gate 1", "Main lane"])

    def test_vehicles_outlast_an_idle_period_of_several_battery_lives(self):
        rig = self.rig()
        # A battery lasts for 12 s of standing, and charges in 1 s.
        adapter = {"standbyDrain": 1_000, "fullBatteryChargeTime": 1 / 120}
        rig.start_vehicles(fleet.vehicles_of(rig.world), time_lapse=30, adapter=adapter)
        team = rig.up()
        self.assertEqual(team.submit(goal="(stands c1 north)").wait(120).state, "done")

        def charges(serial):
            return [entry["charge"] for entry in rig.log(serial) if "charge" in entry]

        def used(serial):
            return sum(max(0, before - after) for before, after in itertools.pairwise(charges(serial)))

        serials = ("c1", "0042")
        eventually("two battery lives", lambda: all(used(serial) > 200 or min(charges(serial)) == 0 for serial in serials))
        self.assertGreater(min(min(charges(serial)) for serial in serials), 0)
        self.assertEqual(team.submit(goal="(lies crate1 south)").wait(120).state, "done")

    def test_a_vehicle_that_cannot_stop_charging_gets_its_orders(self):
        rig = self.rig()
        c1, _ = Docked(rig, "maker/C1", "siding1", -3, 2), Mock(rig, "maker/0042", "siding2", -3, -2)
        self.assertEqual(rig.up().submit(goal="(stands c1 north)").wait(120).state, "done")
        self.assertEqual(c1.did[-3:], ["stopCharging", "siding1-Gate 1", "Main lane"])

    def test_orders_keep_to_the_factsheet(self):
        rig = self.rig()
        c1, _ = LineGuided(rig, "maker/C1", "siding1", -3, 2), Mock(rig, "maker/0042", "siding2", -3, -2)
        self.assertEqual(rig.up().submit(goal="(has c1 crate1)").wait(120).state, "done")
        self.assertEqual(c1.did[1:], ["Main lane", "pick"])
        sent = json.dumps(rig.sent)
        self.assertNotIn("nodePosition", sent)
        self.assertLessEqual(max(map(len, re.findall(r'"(?:order|action|edge)Id": "(.*?)"', sent))), 10)
        rig.check_messages()

    def test_a_battery_is_kept_between_the_levels_of_its_factsheet(self):
        rig = self.rig()
        c1, _ = Sparing(rig, "maker/C1", "siding1", -3, 2, 55), Mock(rig, "maker/0042", "siding2", -3, -2)
        team = rig.up()
        self.assertEqual(team.submit(goal="(has c1 crate1)").wait(120).state, "done")
        self.assertEqual(c1.did, ["startCharging", "stopCharging", "siding1-Gate 1", "Main lane", "pick"])
        overcharge = team.submit(goal="(> (energy c1) 450)").wait(120)
        self.assertIn("takes no more charge", overcharge.reason)
        self.assertEqual((overcharge.state, c1.did.count("startCharging"), team.status().alarms), ("failed", 1, []))

    def test_a_vehicle_at_its_critical_level_charges_before_it_leaves_the_charger(self) -> None:
        for is_standing in (False, True):
            with self.subTest(is_standing=is_standing):
                rig = self.rig()
                c1, _ = Sparing(rig, "maker/C1", "siding1", -3, 2, 55), Mock(rig, "maker/0042", "siding2", -3, -2)
                if is_standing:
                    self.assertEqual(rig.up().submit(goal="(stands c1 north)").wait(120).state, "done")
                else:
                    rig.lamma("run", "--world", rig.world, "--goal", "(stands c1 north)", "--executor", rig.url)
                self.assertEqual(c1.did[:4], ["startCharging", "stopCharging", "siding1-Gate 1", "Main lane"])

    def test_leaving_ends_a_charge(self):
        team, c1 = self.charging_by_the_idle_rule()
        team.leave("c1")
        eventually("the end of its duty", lambda: team.status().robots[0].state == "off_duty")
        self.assertEqual(c1.did, ["startCharging", "stopCharging"])

    def test_a_vehicle_of_3_0_delivers_charges_and_is_moved_by_hand(self):
        rig = self.rig()
        c1, c2 = mocks(rig, charge=65)
        team = rig.up()

        def achieve(goal):
            self.assertEqual(team.submit(goal=goal).wait(120).state, "done")

        def robot(index):
            return team.status().robots[index]

        c2.update(operatingMode="MANUAL")
        eventually("manual mode", lambda: "MANUAL" in (robot(1).reason or "") and robot(1).state == "off_duty")
        achieve("(lies crate1 south)")
        self.assertEqual(c1.did, ["siding1-Gate 1", "Main lane", "pick", "N-bay", "bay-dock", "dock-south", "drop"])
        achieve("(> (energy c1) 400)")
        self.assertEqual(c1.did[-2:], ["startCharging", "stopCharging"])

        put(c2, "bay", 8, 0.4)
        eventually("a taken zone", lambda: "(corner-taken)" in observed(rig, "added"))
        put(c2, "", 2, -1, operatingMode="AUTOMATIC")
        eventually("no node", lambda: "not at any node" in (robot(1).reason or ""))
        put(c2, "", 4.2, -2)
        eventually("a vacant zone", lambda: "(corner-taken)" in observed(rig, "deleted") and robot(1).state == "idle")
        put(c2, "south", 4.2, -2)
        achieve("(stands c2 siding2)")
        self.assertEqual(c2.did, ["south-Gate 1", "Gate 1-siding2"])
        self.assertEqual(set(rig.check_messages()), {"order 3.0.0", "instantActions 3.0.0"})

    def test_a_run_begins_where_the_vehicles_stand_and_may_mix_them_with_simulated_robots(self):
        rig = self.rig()
        c1 = Mock(rig, "maker/c1", "south", 4, -2)
        printed = rig.lamma("run", "--world", rig.world, "--goal", "(has c1 crate1)", "--executor", f"c1={rig.url}/vda5050")
        self.assertIn("c1 starts at south", printed)
        self.assertEqual(c1.did, ["south-Gate 1", "Main lane", "pick"])

    def test_a_goal_is_judged_by_the_vehicle_and_not_by_the_problem(self):
        rig = self.rig()
        c1 = Mock(rig, "maker/c1", "south", 4, -2)
        flags = ["--world", rig.world, "--goal", "(stands c1 siding1)", "--executor", f"c1={rig.url}/vda5050"]
        rig.lamma("run", *flags)
        self.assertEqual(c1.did, ["south-Gate 1", "Gate 1-siding1"])
        c1.update(mobileRobotPosition=c1.state["mobileRobotPosition"] | {"localized": False})
        self.assertIn("c1 has not confirmed the goal: the vehicle is not localised", rig.lamma("run", *flags, code=11))

    def test_a_load_that_is_taken_off_is_missed_until_the_operator_says_where_it_is(self):
        rig = self.rig()
        c1, _ = mocks(rig)
        team = rig.up()
        self.assertEqual(team.submit(goal="(has c1 crate1)").wait(120).state, "done")
        c1.update(loads=[])
        eventually("a missed load", lambda: "carrying 0 loads" in (team.status().robots[0].reason or ""))
        team.observe("(lies crate1 bay)")
        eventually("its return to duty", lambda: team.status().robots[0].state == "idle")
        self.assertEqual(team.submit(goal="(lies crate1 dock)").wait(120).state, "done")
        self.assertEqual(c1.did[3:], ["N-bay", "pick", "bay-dock", "drop"])

    def test_a_mission_is_blocked_while_its_vehicle_does_not_confirm_the_goal(self):
        rig = self.rig()
        c1, _ = mocks(rig)
        team = rig.up()
        position = c1.state["mobileRobotPosition"]
        c1.update(mobileRobotPosition=position | {"localized": False})
        eventually("a lost position", lambda: team.status().robots[0].state == "off_duty")
        mission = team.submit(goal="(stands c1 siding1)")
        eventually("a verdict", lambda: team.mission(mission.id).state not in ("queued", "running"))
        self.assertEqual(team.mission(mission.id).state, "blocked")
        self.assertIn("not localised", team.mission(mission.id).reason)
        c1.update(mobileRobotPosition=position)
        eventually("the end", lambda: team.mission(mission.id).state == "done")

    def test_a_lane_on_which_an_order_was_cancelled_is_avoided_at_once(self):
        rig = self.rig()
        problem = rig.world / "problem.pddl"
        problem.write_text(problem.read_text().replace("(way gate north)", "(way gate north) (way gate south) (way south north)"))
        c1 = Obstructed(rig, "maker/C1", "siding1", -3, 2)
        Mock(rig, "maker/0042", "siding2", -3, -2)
        team = rig.up(f"{rig.url}?ahead=1")
        mission = team.submit(goal="(has c1 crate1)")
        eventually("the pick", lambda: team.mission(mission.id).state == "done")
        self.assertEqual(c1.did, ["siding1-Gate 1", "cancelOrder", "Gate 1-south", "south-N", "pick"])

    def rig_with_a_barrier(self):
        rig = self.rig()
        domain = rig.world / "domain.pddl"
        text = domain.read_text().replace("(socket ?s - spot)", "(socket ?s - spot) (raised)")
        text = text.replace("(way ?a ?b) ", "(way ?a ?b) (raised) ").replace(":effect (and", ":effect (and (not (raised))", 1)
        domain.write_text(text.replace("(:action take", "(:action raise :parameters () :effect (raised)) (:action take"))
        return rig

    def test_a_door_is_opened_again_after_a_person_has_failed_a_move_through_it(self):
        rig = self.rig_with_a_barrier()
        c1 = Disoriented(rig, "maker/c1", "Gate 1", 0, 0)
        Mock(rig, "maker/0042", "siding2", -3, -2)
        team = rig.up(f"{rig.url}?ahead=1")
        mission = team.submit(goal="(stands c1 north)")
        (robot,) = eventually("a doubt", lambda: [robot for robot in team.status().robots if robot.state == "in_doubt"])
        team.resolve(robot.attempt, False)
        eventually("a closed door", lambda: "(raised)" in observed(rig, "deleted"))
        c1.update(mobileRobotPosition=c1.state["mobileRobotPosition"] | {"localized": True})
        eventually("the end", lambda: team.mission(mission.id).state == "done")
        self.assertEqual(c1.did, ["raise", "lost", "raise", "Main lane"])

    def test_a_door_is_opened_again_after_a_move_through_it_has_failed(self):
        rig = self.rig_with_a_barrier()
        c1 = Obstructed(rig, "maker/c1", "Gate 1", 0, 0)
        Mock(rig, "maker/0042", "siding2", -3, -2)
        printed = rig.lamma("run", "--world", rig.world, "--goal", "(stands c1 north)", "--executor", f"{rig.url}?ahead=1")
        self.assertEqual(c1.did, ["raise", "cancelOrder", "raise", "Main lane"])
        self.assertIn("actions that involve no robot (raise) will be sent to the vehicles", printed)

    def test_a_loaded_vehicle_gets_the_edge_for_loaded_ones(self):
        rig = self.rig()
        settings = rig.world / "world.toml"
        twins = '"north bay" = { id = "Light", loaded_id = "Heavy" }\n"gate north" = { loaded_id = "Wide lane",'
        settings.write_text(settings.read_text().replace('"gate north" = {', twins))
        c1 = Mock(rig, "maker/c1", "siding1", -3, 2)
        goal = "(and (has c1 crate1) (stands c1 bay))"
        rig.lamma("run", "--world", rig.world, "--goal", goal, "--executor", f"c1={rig.url}/vda5050")
        self.assertEqual(c1.did, ["siding1-Gate 1", "Main lane", "pick", "Heavy"])

    def test_an_action_that_the_vehicle_lacks_ends_the_run_with_its_words(self):
        rig = self.rig()
        settings = rig.world / "world.toml"
        settings.write_text(settings.read_text().replace('"pick"', '"hoist"'))
        rig.start_vehicles(fleet.vehicles_of(rig.world), time_lapse=100)
        printed = rig.lamma("run", "--world", rig.world, "--executor", rig.url, code=11)
        self.assertIn("order action is not executable: not supported, hoist", printed)


class Tutorial(Case):
    def test_its_five_commands_deliver_the_totes_and_serve_the_page(self):
        rig = self.enterContext(Rig())
        rig.run = rig.folder / "shift"
        for name in ("deploy", "tests"):
            (rig.folder / name).symlink_to(ROOT / name)
        block = (ROOT / "docs/vehicles-tutorial.md").read_text().split("```sh elsewhere\n")[2].split("```")[0]
        new, vehicles, up, submit, report = map(shlex.split, block.replace("1884", str(free_port())).splitlines())

        def first_line(command):
            process = self.enterContext(subprocess.Popen(command, cwd=rig.folder, stdout=subprocess.PIPE, text=True))
            self.addCleanup(process.terminate)
            return process.stdout.readline()

        rig.lamma(*new[1:])
        self.assertIn("4 vehicles wait for", first_line([*vehicles[:-1], "--time-lapse", "100"]))
        self.addCleanup(rig.end_team)
        rig.lamma(*up[1:])
        rig.lamma(*submit[1:])
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(first_line([fleet.LAMMA, *report[1:]]).strip()) as page:
            self.assertEqual(page.status, 200)
        self.assertEqual(Team(rig.run).status().missions[0].wait(120).state, "done")


class Mistakes(Case):
    def test_they_are_told_before_anything_starts(self):
        rig = self.rig()
        Mock(rig, "maker/c1", "siding1", -3, 2)
        other = Mock(rig, "maker/42", "siding2", -3, -2)
        other.client.publish("uagv/v1/maker/0042/connection", '{"version": "1.1.0", "connectionState": "ONLINE"}', retain=True)
        for url, expected in [
            (f"vda5050:mqtt://127.0.0.1:{free_port()}", "no connection to the broker"),
            (f"vda5050:mqtt://user:{PASSWORD}@127.0.0.1:{rig.port}", "LAMMA_MQTT_PASSWORD"),
            (f"mqtt://127.0.0.1:{rig.port}", "vda5050:mqtt://HOST:PORT"),
            (rig.url, "c2: the vehicle uses VDA 5050 version `1.1.0`"),
            (f"{rig.url}/vda5050", "c2: no vehicle `maker/0042` found on the broker (available: maker/42, maker/c1)"),
        ]:
            printed = rig.lamma("up", "--world", rig.world, "--run-dir", rig.run, "--executor", url, code=20)
            self.assertIn(expected, printed)
            self.assertNotIn(PASSWORD, printed)
            self.assertFalse(rig.run.exists())
        printed = rig.lamma("run", "Open the fridge", "--scene", "FloorPlan6", "--team", "robot1", "--executor", rig.url, code=20)
        self.assertIn("vehicles need a --world", printed)


class Audit(unittest.TestCase):
    def test_it_finds_what_it_looks_for(self):
        def pick(time, action):
            return {"t": time, "action": action, "type": "pick", "status": "FINISHED"}

        logs = {
            "a": [{"t": 0, "x": 0, "y": 0}, {"t": 0, "node": "A"}, pick(1, "one"), pick(2, "two")],
            "b": [{"t": 0, "x": 3, "y": 0}, {"t": 1, "x": 0.5, "y": 0}, {"t": 2, "x": 3, "y": 0}],
        }
        self.assertEqual(len(audit.repeated_picks(logs, Counter(A=2))), 1)
        step = {"robot": "a", "epoch": 1, "step": 1}
        record = [step | {"kind": "begun", "attempt": "one"}, step | {"kind": "aborted"}]
        self.assertEqual(len(audit.denied_actions(logs, record)), 1)
        self.assertEqual(audit.denied_actions(logs, [record[0], record[1] | {"step": 2}]), [])
        self.assertEqual(len(audit.false_missions(logs, [(3, "A")])), 1)
        claimed = Counter({("a", "pick"): 2, ("b", "pick"): 1})
        self.assertEqual(audit.false_handlings(logs, claimed), ["b has not made 1 of its picks"])
        begun = {"a": [pick(time, "one") | {"status": "RUNNING"} for time in (1, 2)]}
        self.assertEqual(audit.repeated_picks(begun, Counter()), ["one was begun 2 times"])
        self.assertEqual(audit.false_moves(logs, {"a": ["A", "B"]}), ["a has not reached B"])
        self.assertEqual(audit.least_distance(logs)[0], 0.5)
        self.assertEqual([audit.metres_driven(logs["b"], start, 1.5) for start in (0, 1)], [2.5, 0])
        route = [{"t": time, "node": node} for time, node in enumerate("AAXBXAXB")]
        self.assertEqual([len(audit.wrong_rounds("a", route, ["A", "B"], rounds)) for rounds in (1, 2, 3)], [1, 0, 1])
        self.assertEqual(audit.longest_stay([{"t": 1, "node": "A"}, {"t": 4, "leaves": "A"}], "A", 9), 3)


class Tls(Case):
    def settings(self, folder):
        """A second listener, with a certificate for 127.0.0.1 and a password."""

        def certificate(name, *more):
            key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", f"{name}.key"]
            command = ["openssl", "req", "-x509", *key, "-subj", f"/CN={name}", "-out", f"{name}.pem", *more]
            subprocess.run(command, cwd=folder, check=True, capture_output=True)

        certificate("ca")
        signed = ["-CA", "ca.pem", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE"]
        certificate("broker", *signed, "-addext", "subjectAltName=IP:127.0.0.1")
        certificate("client", *signed)
        subprocess.run(["mosquitto_passwd", "-b", "-c", folder / "users", "master", PASSWORD], check=True, capture_output=True)
        # Started by root, Mosquitto reads them as another user.
        folder.chmod(0o755)
        for name in ("users", "broker.key"):
            (folder / name).chmod(0o644)
        self.port, self.mutual_port = free_port(), free_port()
        tls = f"certfile {folder}/broker.pem\nkeyfile {folder}/broker.key\ncafile {folder}/ca.pem"
        return (
            f"allow_anonymous true\npassword_file {folder}/users\nlistener {self.port} 127.0.0.1\n{tls}\n"
            f"listener {self.mutual_port} 127.0.0.1\n{tls}\nrequire_certificate true"
        )

    def test_the_broker_is_verified_and_the_password_reaches_no_file(self):
        rig = self.rig(self.settings)
        c1, _ = mocks(rig)
        login = {"LAMMA_MQTT_USERNAME": "master", "LAMMA_MQTT_PASSWORD": PASSWORD}
        authority = {"LAMMA_MQTT_CA": "ca.pem"}

        def run(port, env, code):
            flags = ["--run-dir", rig.run, "--goal", "(stands c1 gate)", "--executor", f"vda5050:mqtts://127.0.0.1:{port}"]
            return rig.lamma("-vv", "run", "--world", rig.world, *flags, env=env, code=code)

        system = {"SSL_CERT_FILE": str(rig.folder / "client.pem"), "SSL_CERT_DIR": str(rig.logs)}
        self.assertIn("UnknownIssuer", run(self.port, login | system, 20))
        system["SSL_CERT_FILE"] = str(rig.folder / "ca.pem")
        self.assertIn("login was refused", run(self.port, login | system | {"LAMMA_MQTT_PASSWORD": "wrong"}, 20))
        self.assertIn("no connection", run(self.mutual_port, login | authority, 20))
        own = {"LAMMA_MQTT_CERT": "client.pem", "LAMMA_MQTT_KEY": "client.key"}
        self.assertNotIn(PASSWORD, run(self.mutual_port, login | authority | own, 0))
        self.assertEqual(c1.did, ["siding1-Gate 1"])
        for file in filter(lambda path: path.is_file(), rig.run.rglob("*")):
            self.assertNotIn(PASSWORD.encode(), file.read_bytes(), file)


if __name__ == "__main__":
    unittest.main()
