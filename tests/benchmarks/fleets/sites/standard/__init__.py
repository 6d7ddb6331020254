"""A durative delivery world with a reference plan, for `twists` and other benchmarks.

A twist is an optional feature of the world, such as batteries or a lift. Each of `ROWS` names the twists of one
benchmark row, joined by `+`.
"""

from pathlib import Path

from sites.grid import Size
from sites.standard import task
from sites.standard.dispatcher import Dispatcher
from sites.standard.site import Site

ROWS = [
    *("plain", "speed", "charge", "heading", "lift", "spring", "held", "tools", "pairs", "relay", "kiva", "stacks"),
    *("forall", "anyshelf", "anysku", "stock", "order", "within", "always", "prefer", "carrier", "machine", "oven"),
    *("briefcase", "trays", "heading+kiva+charge", "lift+spring+order", "tools+pairs+machine"),
]


def write(row: str, size: Size, seed: int, folder: Path) -> None:
    """Writes the world and `reference.plan`."""
    site = Site(set(row.split("+")), size, seed)
    dispatcher = Dispatcher(site)
    plan = dispatcher.plan()
    folder.mkdir(parents=True, exist_ok=True)
    for name, text in {"reference.plan": plan, **task.files(site, dispatcher.delivered)}.items():
        (folder / name).write_text(text)
