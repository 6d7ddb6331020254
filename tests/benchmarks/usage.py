"""Runs `COMMAND...`, then writes the CPU seconds of all its processes and the largest one's KiB to `FILE`.

This is a small process of its own because a child's peak memory starts at that of its parent.
"""

import ctypes
import os
import sys

PR_SET_CHILD_SUBREAPER = 36


def main() -> int:
    file, *command = sys.argv[1:]
    # A process that its parent does not wait for becomes a child of this one, and so is counted too.
    if ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) != 0:
        raise SystemExit("cannot adopt orphaned processes, so their CPU time would be missed")
    launcher = os.posix_spawnp(command[0], command, os.environ)
    code, cpu_s, peak_kib = 0, 0.0, 0
    while True:
        try:
            pid, status, usage = os.wait4(-1, 0)
        except ChildProcessError:
            break
        cpu_s += usage.ru_utime + usage.ru_stime
        peak_kib = max(peak_kib, usage.ru_maxrss)
        if pid == launcher:
            code = os.waitstatus_to_exitcode(status)
    with open(file, "w") as out:
        print(cpu_s, peak_kib, file=out)
    return code


if __name__ == "__main__":
    sys.exit(main())
