"""Secrets and control stay on the host. Tests that name another address have a network namespace of their own."""

import json
import os
import shlex
import socket
import subprocess
import threading
from pathlib import Path

import lamma as package
from lamma import Team
from support import HANG, PACKAGE, eventually, isolated, lamma
from test_method import KITCHEN, SAID, Service, WithService

# It is not loopback, and exists only in the test's namespace.
ADDRESS = "192.0.2.7"
SECRET = "made-up-secret-0123456789"


@isolated
class OnANetwork(WithService):
    def setUp(self) -> None:
        super().setUp()
        subprocess.check_call(["ip", "addr", "replace", f"{ADDRESS}/32", "dev", "lo"])
        self.succeed("new", "--world=w")

    def refused(self, *words: str) -> str:
        done = lamma(*words)
        printed = done.stdout + done.stderr
        self.assertNotEqual(done.returncode, 0, printed)
        self.assertIn("--insecure", printed)
        self.assertNotIn(SECRET, printed)
        return printed

    def start(self, *words: str) -> subprocess.Popen[bytes]:
        process = subprocess.Popen([os.environ["LAMMA"], *words], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        return process

    def is_open(self, port: int) -> bool:
        with socket.socket() as client:
            return client.connect_ex((ADDRESS, port)) == 0

    def model(self) -> Service:
        service = Service(host=ADDRESS)
        self.addCleanup(service.server_close)
        self.addCleanup(service.shutdown)
        return service

    def test_nothing_listens_or_connects_without_tls(self) -> None:
        self.succeed("prepare", "--world=w", "--run-dir=run", "--away=west=r3")
        self.succeed("new", "--secure=identity")
        anywhere, there = "tcp/0.0.0.0:7447", f"tcp/{ADDRESS}:7447"
        for words in [
            ["router", f"--listen={anywhere}"],
            ["router", f"--listen=tls/0.0.0.0:7448,{anywhere}", "--identity=identity"],
            ["router", "--listen=tls/0.0.0.0:7447#enable_mtls=false", "--identity=identity"],
            ["router", "--listen=tcp/127.0.0.1:0", f"--connect={there}"],
            ["up", "--world=w", "--run-dir=team", "--away=west=r3", f"--listen={anywhere}"],
            ["host", "hub", "--run-dir=run", f"--listen={anywhere}"],
            ["host", "west", "--run-dir=run", f"--connect={there}"],
            *([role, "--bus=zenoh", "--run-dir=run", f"--connect={there}"] for role in ("robot", "simulator", "coordinator")),
        ]:
            self.assertIn("--identity", self.refused(*words))
        self.assertFalse(self.is_open(7447) or Path("team").exists())

    def test_the_commands_that_prepare_prints_work(self) -> None:
        for number, options in enumerate([[], ["--away=west=r3"], ["--insecure"], ["--insecure", "--away=west=r3"]]):
            Path(str(number)).mkdir()
            os.chdir(str(number))
            advice = self.succeed("prepare", "--world=../w", "--run-dir=run", "--no-improve", "--join-limit=120", *options)
            self.assertEqual("tcp/" in advice, "--insecure" in options)
            lines = advice.replace("HUB", ADDRESS).replace(":7447", f":{7500 + number}").splitlines()
            started = {}
            for line in filter(lambda line: line.startswith("  lamma "), lines):
                words = shlex.split(line, comments=True)[1:]
                if words[0] == "new":
                    self.succeed(*words)
                else:
                    started["prints the outcome" in line] = self.start(*words)
            self.assertEqual(started[True].wait(HANG), 0)
            os.chdir("..")

    def test_a_hub_keeps_its_waiver_and_one_without_it_is_not_resumed(self) -> None:
        hub = ["--away=west=r3", "--listen=tcp/0.0.0.0:7448", "--join-limit=1"]
        team = self.up("w", "--run-dir=team", *hub, "--insecure")
        team.down()
        Team.up(run_dir="team")
        eventually(lambda: self.is_open(7448))
        team.down()
        # As earlier releases wrote it.
        manifest = json.loads(Path("team/standing.json").read_text())
        del manifest["permissions"]
        Path("team/standing.json").write_text(json.dumps(manifest))
        self.refused("up", "--run-dir=team")
        self.assertFalse(self.is_open(7448))
        Team.up(run_dir="team", options=["--insecure"])
        eventually(lambda: self.is_open(7448))

    def test_a_key_is_not_sent_unencrypted(self) -> None:
        service = self.model()
        solve, url = ["solve", SAID, *KITCHEN], service.flags[1]
        self.succeed(*solve, *service.flags)
        os.environ["OPENAI_BASE_URL"] = url.replace("//", f"//me:{SECRET}@")
        self.refused(*solve, "--lm-model=mock")
        os.environ["OPENAI_API_KEY"] = SECRET
        for words in solve, ["up", "--world=w"], ["new", "--phrases", "--world=w"], ["doctor"]:
            self.assertIn("OPENAI_API_KEY", self.refused(*words, *service.flags))
        self.assertEqual(set(service.keys), {None})
        self.succeed(*solve, *service.flags, "--insecure")
        self.assertEqual(service.keys[-1], f"Bearer {SECRET}")

    def test_a_resumed_team_does_not_send_a_new_key(self) -> None:
        service = self.model()
        self.up("w", "--run-dir=team", *service.flags).down()
        os.environ["OPENAI_API_KEY"] = SECRET
        self.refused("up", "--run-dir=team")
        Team.up(run_dir="team", options=["--insecure"]).submit("Bring tote1 to bay3").wait(HANG)
        self.assertEqual(set(service.keys), {f"Bearer {SECRET}"})

    def test_the_login_of_a_proxy_is_not_sent_unencrypted(self) -> None:
        os.environ["https_proxy"] = f"http://me:{SECRET}@{ADDRESS}:3128"
        self.assertIn("proxy", self.refused("solve", SAID, *KITCHEN, f"--lm-url=https://{ADDRESS}/v1", "--lm-model=mock"))

    def test_the_password_of_a_broker_is_not_sent_unencrypted(self) -> None:
        broker, received = socket.create_server((ADDRESS, 0)), []
        self.addCleanup(broker.close)

        def listen() -> None:
            with broker, broker.accept()[0] as client:
                received.append(client.recv(4096))

        threading.Thread(target=listen, daemon=True).start()
        os.environ.update(LAMMA_MQTT_USERNAME="master", LAMMA_MQTT_PASSWORD=SECRET)
        world = PACKAGE.parents[1] / "tests/vehicles/site"
        run = ["run", f"--world={world}", f"--executor=vda5050:mqtt://{ADDRESS}:{broker.getsockname()[1]}"]
        self.assertIn("mqtts://", self.refused(*run))
        self.assertEqual(received, [])
        lamma(*run, "--insecure")
        self.assertIn(SECRET.encode(), eventually(lambda: received)[0])


class OwnPrograms(WithService):
    def setUp(self) -> None:
        super().setUp()
        os.environ.update(dict.fromkeys(["OPENAI_API_KEY", "LAMMA_MQTT_PASSWORD", "LAMMA_TOKEN"], SECRET))
        os.environ.update(OPENAI_BASE_URL=f"http://me:{SECRET}@127.0.0.1:1/v1", OWN_SETTING="kept")
        self.succeed("new", "--world=w", "--robots=1", "--goals=1")
        self.seen = Path("seen").absolute()
        Path("tell.sh").write_text(f"env > {self.seen}.$$ && mv {self.seen}.$$ {self.seen}\n")
        self.program = f"sh {Path('tell.sh').absolute()}"

    def secrets_seen(self) -> list[str]:
        eventually(self.seen.exists)
        lines = self.seen.read_text().splitlines()
        self.seen.unlink()
        self.assertIn("OWN_SETTING=kept", lines)
        return [line.split("=")[0] for line in lines if SECRET in line]

    def test_they_get_only_the_secrets_that_are_passed(self) -> None:
        Path("study.toml").write_text(f'version = 1\nseeds = 1\n[task]\ngenerator = "{self.program} {{folder}}"\n[methods]\nlamma = []')
        for passed in [], ["OPENAI_API_KEY"]:
            for words in [
                ["solve", "--world=w", f"--planner={self.program} {{domain}} {{problem}} {{plan}}"],
                ["solve", "--world=w", f"--allocator=command:{self.program}", "--bus=inproc"],
                ["fault", "--world=w", f"--allocator=command:{self.program}"],
                ["study", "study.toml", f"--out=out{len(passed)}"],
            ]:
                lamma(*words, *(f"--pass-env={name}" for name in passed))
                self.assertEqual(self.secrets_seen(), passed, words)

    def test_a_study_in_python_passes_them_too(self) -> None:
        methods = {"mine": {"allocator": f"command:{self.program}"}}
        with self.assertWarns(UserWarning):
            package.study("w", methods=methods, seeds=1, progress=False, options=["--pass-env=LAMMA_TOKEN"])
        self.assertEqual(self.secrets_seen(), ["LAMMA_TOKEN"])

    def test_a_team_keeps_what_its_executors_get(self) -> None:
        team = self.up("w", "--run-dir=team", f"--executor={self.program}; sleep {HANG}", "--join-limit=1")
        self.assertEqual(self.secrets_seen(), [])
        self.assertIn("lamma down", lamma("up", "--run-dir=team", "--pass-env=LAMMA_TOKEN").stderr)
        for options in ["--pass-env=LAMMA_TOKEN"], []:
            team.down()
            self.seen.unlink(missing_ok=True)
            Team.up(run_dir="team", options=options)
            self.assertEqual(self.secrets_seen(), ["LAMMA_TOKEN"])
