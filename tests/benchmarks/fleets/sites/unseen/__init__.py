"""Twenty further twists. `FURTHER` have been used in development, and `ROWS` are kept for evaluation.

Each seed also draws the names, the orders of arguments and the order of declarations.
"""

from pathlib import Path

from sites.grid import Size
from sites.unseen import handling, obstacles, passages, routines, supplies
from sites.unseen.yard import Yard

FURTHER: dict[str, type[Yard]] = {
    "airlock": passages.Airlock,
    "bridge": passages.Bridge,
    "conveyor": passages.Conveyor,
    "trolleys": handling.Trolleys,
    "pallets": handling.Pallets,
    "rearrange": handling.Rearrange,
    "hygiene": routines.Hygiene,
    "inspection": routines.Inspection,
    "shifts": routines.Shifts,
    "cooldown": routines.Cooldown,
}
ROWS: dict[str, type[Yard]] = {
    "keycards": supplies.Keycards,
    "kitting": supplies.Kitting,
    "permits": supplies.Permits,
    "wear": supplies.Wear,
    "payload": supplies.Payload,
    "reversible": obstacles.Reversible,
    "rubble": obstacles.Rubble,
    "spills": obstacles.Spills,
    "clutter": obstacles.Clutter,
    "spotters": obstacles.Spotters,
}


def write(row: str, size: Size, seed: int, folder: Path) -> None:
    """Writes the world and `reference.plan`."""
    (FURTHER | ROWS)[row](size, seed).write(folder)
