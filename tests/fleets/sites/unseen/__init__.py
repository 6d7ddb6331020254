"""Ten further twists, kept for evaluation: nothing in lamma is tuned on them.

Each seed also draws the names, the orders of arguments and the order of declarations.
"""

from pathlib import Path

from sites.grid import Size
from sites.unseen import handling, passages, routines
from sites.unseen.yard import Yard

ROWS: dict[str, type[Yard]] = {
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


def write(row: str, size: Size, seed: int, folder: Path) -> None:
    """Writes the world and `reference.plan`."""
    ROWS[row](size, seed).write(folder)
