"""Output in a terminal of 80 columns."""

import contextlib
import fcntl
import os
import pty
import re
import struct
import subprocess
import termios

from studies import Experimenting
from support import HANG

COLUMNS = 80


def on_terminal(*args):
    """All that the command has shown, with each redrawn line as a line of its own."""
    screen, terminal = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 50, COLUMNS, 0, 0))
    environment = os.environ | {"TERM": "xterm"}
    with subprocess.Popen([os.environ.get("LAMMA", "lamma"), *args], stdout=terminal, stderr=terminal, env=environment) as process:
        os.close(terminal)
        shown = b""
        # Reading fails once the last process has closed the terminal.
        with contextlib.suppress(OSError):
            while part := os.read(screen, 1 << 16):
                shown += part
        os.close(screen)
        assert process.wait(HANG) == 0, shown.decode()
    # The bar pads a line to the terminal's width in place of a line break.
    return [line.rstrip() for line in re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", shown.decode()).splitlines()]


class Terminal(Experimenting):
    def fitted(self, *args):
        lines = on_terminal(*args)
        too_long = [line for line in lines if len(line) > COLUMNS and "█" not in line and "░" not in line and " " in line.strip()]
        self.assertEqual(too_long, [])
        return "\n".join(lines)

    def test_tables_and_timelines_break_between_words_and_steps(self):
        self.ok("new", "--world=w", "--robots=2", "--goals=4")
        quick = ["--world=w", "--bus=inproc", "--no-improve"]
        timeline = self.fitted("solve", *quick).split("timeline")[1].split("\n\n")[0].splitlines()[1:]
        self.assertGreater(len(timeline), 2)
        for line in timeline:
            self.assertRegex(line, r"^  (r\d|  )(  \d+:\w+\([^()]*\)( at \d+)?)+$")
        self.assertRegex(self.fitted("run", *quick), r"[█░]+ \d+/\d+ steps")
        few = self.fitted("fault", *quick, "--fault=fail any at time random")
        self.assertIn("1 run with faults and 1 fault-free run in", few)
        self.assertNotIn("Verdicts", few)
        self.assertIn("reassigned", self.fitted("fault", *quick, "--fault=fail each at every"))
        self.assertIn("bottleneck", self.fitted("scale", "--world=w", "--agents=1,2", "--repeats=1"))
        self.assertIn("barrier", self.fitted("scale", "--agents=2", "--rounds=5"))
        self.fitted("show", "--world=w")

    def test_one_step_is_singular(self):
        self.ok("new", "--world=w", "--robots=1", "--goals=0")
        for bay in range(1, 10):
            shown = self.ok("run", "--world=w", "--bus=inproc", f"--goal=(robot-at r1 bay{bay})")
            if "makespan 1 " in shown:
                self.assertIn("plan     1 step, makespan 1", shown)
                self.assertNotIn("1 steps", shown)
                return
        self.fail("no bay is next to the robot")
