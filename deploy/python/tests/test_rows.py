"""A site in service: jobs and shifts as rows, the table of jobs, and crews with executors."""

import json
import threading
import time
from pathlib import Path

import lamma as package
import pandas
from lamma import Executor, Failed, LammaError, Team, Unknown
from support import InFolder, crash_and_resume, eventually, kill, lamma, processes

SITE = {
    "places": {"store": [0, 0], "row1": [10, 0], "row2": [20, 0]},
    "kinds": {"tech": {"skills": ["wash", "paint", "lift"], "payload": 5}},
    "robots": {"ox": {"kind": "tech", "at": "store"}, "yak": {"kind": "tech", "at": "store"}},
    "work": {"wash": {"takes": 30}, "paint": {"takes": 20}, "raise": {"takes": 40, "crew": ["lift", "lift"]}},
    "jobs": {"wash panel1": {"at": "row1"}},
}


class OnSite(InFolder):
    def start(self, *options, **changes):
        return self.up(package.write_world(SITE | changes, "site"), *options)

    def finish(self, team):
        eventually(lambda: all(job.state != "open" for job in team.jobs()))
        return {job.name: job for job in team.jobs()}

    def submit(self, team, *words):
        return lamma("submit", f"--run={team.run_dir}", *words)


class Rows(OnSite):
    def test_new_jobs_need_no_facts_and_may_use_a_verb_without_a_job(self):
        team = self.start()
        rows = {
            "wash panel9": {"at": "row2"},
            "paint panel9": {"at": "row2", "after": "wash panel9", "wait": 50},
            "carry box1": {"from": "row1", "to": "store", "weight": 2},
        }
        self.assertEqual(sorted(team.submit_jobs(rows).added), sorted(rows))
        jobs = self.finish(team)
        self.assertEqual({name: job.state for name, job in jobs.items()}, dict.fromkeys(rows, "done"))
        self.assertGreaterEqual(jobs["paint panel9"].start, jobs["wash panel9"].end + 50)
        self.assertAlmostEqual(jobs["paint panel9"].end - jobs["paint panel9"].start, 20, 2)

    def test_finished_jobs_are_listed_in_the_order_of_their_ends(self):
        team = self.start()
        team.submit_jobs({f"wash panel{n}": {"at": "row2", "earliest": 1000 - 100 * n} for n in range(2, 10)})
        self.finish(team)
        eventually(lambda: all(mission.state == "done" for mission in team.status().missions))
        self.assertEqual([job.name for job in team.jobs()], [f"wash panel{n}" for n in range(9, 1, -1)])

    def test_a_table_that_is_sent_again_changes_nothing(self):
        team, rows = self.start(), {"wash panel9": {"at": "row2", "deadline": 500}}
        team.pause()
        team.submit_jobs(rows)
        self.assertEqual(team.submit_jobs(rows).unchanged, ["wash panel9"])
        self.assertEqual(team.submit_jobs({"wash panel9": {"at": "row1"}}).changed, ["wash panel9"])
        team.resume()
        team.wait("wash panel9")
        first = self.finish(team)["wash panel9"]
        self.assertEqual((first.place, first.deadline), ("row1", 500))
        self.assertEqual(team.submit_jobs(rows).finished, ["wash panel9"])
        self.assertEqual(team.submit_jobs(rows, again=True, id="twice").added, ["wash panel9"])
        team.wait("wash panel9")
        self.assertGreater(self.finish(team)["wash panel9"].end, first.end)
        self.assertEqual(team.submit_jobs(rows, again=True, id="twice").added, [])

    def test_all_rows_apply_or_none_and_they_survive_a_crash(self):
        team, good = self.start(), {"wash panel8": {"at": "row2"}}
        team.pause()
        for row, cause in [
            ({"at": "row3"}, "there is no place `row3`"),
            ({"at": "row1", "dedline": 5}, "did you mean `deadline`"),
            ({"at": "row1", "after": "wash panel7"}, "wash panel7"),
            ({"at": "row1", "after": "wash panel9"}, "wash panel9"),
            ([1, 2], "wash panel9"),
        ]:
            with self.subTest(cause), self.assertRaisesRegex(LammaError, cause):
                team.submit_jobs(good | {"wash panel9": row})
        with self.assertRaisesRegex(LammaError, "at most 5000"):
            team.submit_jobs({f"wash p{n}": {"at": "row1"} for n in range(5001)})
        with self.assertRaisesRegex(LammaError, "at most 4194304 bytes"):
            team.submit_jobs({"wash p": {"at": "x" * 5_000_000}})
        self.assertEqual(team.jobs(), [])
        team.submit_jobs(good)
        crash_and_resume(team)
        team.resume()
        self.assertEqual(team.wait("wash panel8").outcome, "success")

    def test_an_urgent_job_goes_first_and_a_late_one_is_still_done(self):
        team = self.start(robots={"ox": SITE["robots"]["ox"] | {"shift": [0, 1000]}}, work={"wash": {"takes": 30}})
        rows = {f"wash panel{n}": {"at": "row1"} for n in range(2, 8)}
        Path("rows.json").write_text(json.dumps({"jobs": rows | {"wash far": {"at": "row2", "priority": 1, "due": 10}}}))
        done = self.submit(team, "--jobs=rows.json", "--wait")
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("wash far ended 40 s after it was due", done.stdout)
        jobs = sorted(team.jobs(), key=lambda job: job.end)
        self.assertEqual([jobs[0].name, {job.state for job in jobs}], ["wash far", {"done"}])
        self.assertEqual([event.id for event in team.events() if event.late], ["wash far"])
        self.assertEqual(team.status().metrics.late, 1)

    def test_a_job_that_cannot_be_done_stops_only_its_dependants(self):
        team = self.start()
        Path("rows.csv").write_text("name;At;deadline;after\nwash a;row2;35;\n\npaint a;row2;;wash a\nwash b;row1;;\n")
        done = self.submit(team, "--jobs", "rows.csv", "--wait", "--format=json")
        jobs = {job["name"]: job for job in json.loads(done.stdout)["jobs"]}
        self.assertEqual({name: job["state"] for name, job in jobs.items()}, {"wash a": "missed", "paint a": "missed", "wash b": "done"})
        self.assertIn("wash a", jobs["paint a"]["reason"])
        self.assertEqual(done.returncode, 1)

    def test_the_greater_reward_is_collected_and_the_other_is_no_failure(self):
        jobs = {"wash near": {"at": "row1", "reward": 3, "deadline": 55}, "wash far": {"at": "row2", "reward": 80, "deadline": 55}}
        team = self.start(robots={"ox": SITE["robots"]["ox"]}, work={"wash": {"takes": 30}}, jobs=jobs)
        done = self.submit(team, "--jobs", "--wait")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("reward 80 of 83", lamma("status", f"--run={team.run_dir}", "--jobs").stdout)

    def test_a_job_waits_for_the_next_shift(self):
        team = self.start(robots={"ox": SITE["robots"]["ox"] | {"shift": [0, 20]}}, work={"wash": {"takes": 30}}, jobs={})
        team.submit_jobs({"wash panel2": {"at": "row1"}})
        self.assertEqual(team.wait("wash panel2").state, "blocked")
        self.assertEqual(team.submit_jobs(robots={"ox": {"shift": [100, 200]}}).shifts, ["ox"])
        eventually(lambda: team.mission("wash panel2").state == "done")
        self.assertGreaterEqual(team.jobs()[0].start, 100)

    def test_the_last_job_leaves_the_charge_to_reach_a_charger(self):
        team = self.start(kinds={"tech": SITE["kinds"]["tech"] | {"range": 100, "recharge": 10}}, chargers=["store"])
        team.observe("(= (charge ox) 25)", "(= (charge yak) 25)")
        team.submit_jobs({"wash panel2": {"at": "row2"}})
        self.finish(team)
        self.assertIn(80, [robot.charge for robot in team.status().robots])

    def test_a_data_frame_over_http(self):
        local = self.start("--http=127.0.0.1:0")
        access = json.loads((local.run_dir / "http.json").read_text())
        team = Team(access["url"], token=access["token"])
        frame = pandas.DataFrame({"At": ["row1", "row2"], "takes (min)": [1, None]}, index=["wash a", "paint b"])
        self.assertEqual(team.submit_jobs(frame).added, ["wash a", "paint b"])
        self.assertEqual({name: round(job.end - job.start) for name, job in self.finish(team).items()}, {"wash a": 60, "paint b": 20})

    def test_a_world_without_its_site_says_how_to_generate_it_again(self):
        world = package.write_world(SITE, "site")
        (world / "generated-site.json").unlink()
        team = self.up(world)
        with self.assertRaisesRegex(LammaError, "lamma new --world .*site --site FILE"):
            team.submit_jobs()
        self.assertEqual(team.submit(goal="(washed panel1)").wait().outcome, "success")


class WithExecutors(OnSite):
    def test_a_plan_allows_for_running_steps_and_a_leaving_robot_only_ends_its_own(self):
        executor, washing, release = Executor(), [], threading.Event()
        executor.action("drive")(lambda step, *_: None)

        @executor.action
        def wash(step, panel, _):
            washing.append(step.robot)
            release.wait()

        team = self.start(self.serve(executor), work={"wash": {"takes": 3000}}, jobs={})
        team.submit_jobs({f"wash panel{n}": {"at": "store"} for n in range(4)})
        eventually(lambda: len(washing) == 2)
        team.leave("ox")
        eventually(lambda: max(job.expected_end or 0 for job in team.jobs()) > 8000)
        self.assertEqual([round(it / 3000) for it in sorted(job.expected_end for job in team.jobs())], [1, 1, 2, 3])
        self.assertEqual({robot.name: robot.state for robot in team.status().robots}, {"ox": "leaving", "yak": "busy"})
        release.set()
        self.finish(team)
        self.assertEqual(sorted(washing), ["ox", "yak", "yak", "yak"])
        page = lamma("report", team.run_dir, "--out=report.html")
        self.assertIn('"4 of 4 jobs"', Path("report.html").read_text(), page.stderr)

    def test_the_time_that_a_quick_step_has_gained_is_used(self):
        executor, release = Executor(), threading.Event()
        executor.action("wash")(lambda step, *_: release.wait())
        team = self.start(self.serve(executor), robots={"ox": SITE["robots"]["ox"]}, work={"wash": {"takes": 3000}}, jobs={})
        team.submit_jobs({"wash first": {"at": "store"}, "wash second": {"at": "store", "earliest": 600}})
        eventually(lambda: max(job.expected_end or 0 for job in team.jobs()) > 5500)
        release.set()
        eventually(lambda: 3500 < max(job.expected_end or 0 for job in team.jobs()) < 4000)

    def test_an_instruction_on_the_solar_example(self):
        executor = Executor()
        for action in "fly", "drive", "recharge", "inspect", "wash":
            executor.action(action)(lambda step, *_: None)
        lamma("new", "--world=solar", "--example=solar")
        self.assertEqual(self.up("solar", self.serve(executor)).submit("Wash every panel").wait().outcome, "success")


class Crews(OnSite):
    def raise_beam(self, lift):
        executor = Executor()
        executor.action("drive")(lambda step, *_: None)
        executor.action("raise")(lift)
        team = self.start(self.serve(executor))
        team.submit_jobs({"raise beam1": {"at": "row1"}})
        return team

    def test_every_member_is_told_and_the_step_ends_with_the_last(self):
        both, steps, release = threading.Barrier(2), {}, threading.Event()

        def lift(step, *_):
            steps[step.robot] = step
            both.wait()
            if step.robot == step.crew[1]:
                release.wait()

        team = self.raise_beam(lift)
        eventually(lambda: len(steps) == 2)
        for robot, step in steps.items():
            self.assertEqual((sorted(step.crew), step.duration), (["ox", "yak"], 40))
            self.assertEqual(sorted(step.args), sorted({"beam1", "row1", "ox", "yak"} - {robot}))
        time.sleep(0.3)
        (job,) = team.jobs()
        self.assertEqual(job.state, "open")
        self.assertIsNotNone(job.expected_end)
        partner = steps["ox"].crew[1]
        team.leave(partner)
        self.assertEqual([robot.state for robot in team.status().robots if robot.name == partner], ["leaving"])
        release.set()
        self.assertEqual(sorted(self.finish(team)["raise beam1"].robots), ["ox", "yak"])

    def test_the_failure_of_a_partner_stops_the_others(self):
        stopped, failed, both = [], [], threading.Barrier(2)

        def lift(step, *_):
            is_first_try = not failed
            both.wait()
            if is_first_try and step.robot == step.crew[1]:
                failed.append(step.robot)
                raise Failed("the grip slipped")
            if is_first_try:
                stopped.append(step.stop.wait())
            return not is_first_try

        team = self.raise_beam(lift)
        eventually(lambda: team.mission("raise beam1").state == "done")
        self.assertEqual(stopped, [True])
        self.assertIn(f"{failed[0]}: the grip slipped", (team.run_dir / "record.jsonl").read_text())

    def test_the_doubt_of_a_partner_is_that_of_the_step(self):
        def lift(step, *_):
            if step.robot == step.crew[1]:
                raise Unknown("the sensor is dark")

        team = self.raise_beam(lift)
        robot = eventually(lambda: next((it for it in team.status().robots if "the sensor is dark" in (it.reason or "")), None))
        self.assertNotEqual(team.mission("raise beam1").state, "done")
        team.resolve(robot.attempt, True)
        eventually(lambda: team.mission("raise beam1").state == "done")

    def test_no_member_starts_twice_when_all_processes_die(self):
        started, release = [], threading.Event()

        def lift(step, *_):
            started.append(step.robot)
            release.wait()

        team = self.raise_beam(lift)
        eventually(lambda: len(started) == 2)
        kill(*(pid for pid, role in processes(team).items() if role == "robot"))
        crash_and_resume(team)
        release.set()
        eventually(lambda: team.mission("raise beam1").state == "done")
        self.assertEqual(sorted(started), ["ox", "yak"])
