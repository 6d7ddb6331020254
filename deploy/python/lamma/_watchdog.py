"""Stops a `lamma` command when the Python process that started it has died. Its arguments are the ids of both.

It runs as a script, and imports nothing of the package, so that it starts quickly.
"""

import contextlib
import os
import signal
import sys
import time

# In seconds.
_POLL, _REPEAT, _PATIENCE = 0.05, 3, 60


def main(caller: int, command: int) -> None:
    # Unlike the end of a pipe, this shows the caller's death even if it has forked.
    while os.getppid() == caller:
        time.sleep(_POLL)
    with contextlib.suppress(ProcessLookupError):
        # An experiment misses a signal that comes between two of its stages. A second one cuts a run's clean-up short.
        for _ in range(_PATIENCE // _REPEAT):
            os.kill(command, signal.SIGTERM)
            time.sleep(_REPEAT)
        os.kill(command, signal.SIGKILL)


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
