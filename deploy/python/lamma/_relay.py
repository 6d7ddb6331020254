"""The program that lamma starts in place of a Python function. It passes lines to and from the caller's socket.

It runs as a script, and imports nothing of the package, so that it starts quickly.
"""

import contextlib
import json
import os
import select
import socket
import sys

ADDRESS = "LAMMA_RELAY_SOCKET"


def main() -> int:
    if ADDRESS not in os.environ:
        print("this command stands for a Python function: call lamma.run or lamma.study again", file=sys.stderr)
        return 1
    with socket.socket(socket.AF_UNIX) as caller, contextlib.suppress(OSError):
        caller.connect(os.environ[ADDRESS])
        caller.sendall(json.dumps(sys.argv[1:]).encode() + b"\n")
        if sys.argv[1] == "site":
            return 0 if caller.recv(1) else 1
        _pass_lines(caller)
    if sys.argv[1] == "site":
        return 1
    # If the caller has died, an exit would count as a failure of its function. lamma is about to be stopped instead.
    while os.read(0, 1 << 16):
        pass
    return 0


def _pass_lines(caller: socket.socket) -> None:
    """Returns when one side has closed."""
    while True:
        for source in select.select([caller.fileno(), 0], [], [])[0]:
            data = os.read(source, 1 << 16)
            if not data:
                return
            if source == 0:
                caller.sendall(data)
            else:
                sys.stdout.buffer.write(data)
                sys.stdout.buffer.flush()


if __name__ == "__main__":
    sys.exit(main())
