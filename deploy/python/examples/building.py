#!/usr/bin/env python3
"""The doors and lifts of a world from `lamma new --map FILE --controlled`:

    lamma up --world site --executor vda5050:mqtt://127.0.0.1:1883 --equipment "python3 building.py"

This building is simulated. For a real one, rewrite `open_door`, `call_lift` and `open_lift` for its controllers. Each must
return only when the equipment is ready, since a vehicle is then released. A door must stay open until that vehicle has
passed. If one can close sooner, write `watch` too.
"""

import argparse
import json
import os
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from lamma import Executor, Failed, Step

DOOR_SECONDS = 3
TRIP_SECONDS = 12


@dataclass
class Building:
    """Its methods may run at the same time, for different doors and lifts. Calling one again does no harm."""

    equipment: Executor
    time_lapse: float
    log: Path | None

    def open_door(self, door: str) -> None:
        time.sleep(DOOR_SECONDS / self.time_lapse)
        self.note("open", door=door)

    def call_lift(self, lift: str, _origin: str, level: str) -> None:
        self.note("moving", lift=lift)
        time.sleep(TRIP_SECONDS / self.time_lapse)
        self.note("arrived", lift=lift, level=level)

    def open_lift(self, lift: str, level: str) -> None:
        """lamma only believes that the cabin is on this level. A real controller must bring it there if it is not."""
        time.sleep(DOOR_SECONDS / self.time_lapse)
        self.note("open", lift=lift, level=level)

    def watch(self) -> None:
        """Runs on a thread from the start. A simulated door stays open for its vehicle, so there is nothing to report.

        lamma believes an unused opening, also after a restart. So observe each real door that is closed now, and then
        each that closes early: `self.equipment.observe("(not (open main-door))", "(not (lift-open lift1 l2))")`.
        """

    def note(self, event: str, **details: object) -> None:
        if self.log:
            with self.log.open("a") as log:
                log.write(json.dumps({"t": time.time(), "event": event, **details}) + "\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--time-lapse", type=float, default=1, metavar="N", help="run N times as fast as real equipment")
    parser.add_argument("--log", type=Path, metavar="FILE", help="append what happens, as JSON lines")
    args = parser.parse_args()
    if not args.time_lapse > 0:
        parser.error("the time lapse is positive")
    equipment = Executor()
    building = Building(equipment, args.time_lapse, args.log)
    actions: dict[str, Callable[..., None]] = {
        "open-door": building.open_door,
        "call-lift": building.call_lift,
        "open-lift": building.open_lift,
    }

    def perform(step: Step, *objects: str) -> None:
        try:
            actions[step.action](*objects)
        except Exception as error:
            if step.action == "call-lift":
                # A failure undoes the step's start, and so would restore an opening on the level that the cabin has left.
                lift, origin, level = objects
                step.observe(f"(not (lift-open {lift} {origin}))", f"(not (lift-open {lift} {level}))")
            # The controllers can safely be asked again, so the step need not be left in doubt.
            raise Failed(repr(error)) from error

    for name in actions:
        equipment.action(name)(perform)

    @equipment.recover
    def finish(step: Step) -> bool:
        """After a crash, a step that was under way is simply completed."""
        perform(step, *step.args)
        return True

    building.note("started", pid=os.getpid())
    threading.Thread(target=building.watch, daemon=True).start()
    equipment.run()


if __name__ == "__main__":
    main()
