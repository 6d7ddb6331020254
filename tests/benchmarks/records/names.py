"""The site file that a row's name stands for."""

import re
from pathlib import Path

import drawn_sites
from greedy import Table

from records import public_sites, random_sites


def site_file(name: str, data: Path = Path()) -> Table:
    """`data` is the folder of the public instances."""
    family = name.partition("-")[0]
    if family == "coalition":
        return public_sites.coalition(data / f"{name}.json")
    if family == "skills":
        return public_sites.skills(data / f"{name}.json")
    if family == "shop":
        return public_sites.shop(data / f"{name}.txt")
    return without_defaults(drawn(name))


def drawn(name: str) -> Table:
    if small := re.fullmatch(r"small-(\d+)", name):
        return drawn_sites.draw(int(small[1]), size=1)[0]
    parts = re.fullmatch(r"(\w+)-(\d+)-(\d+)", name)
    families, sizes = list(random_sites.FAMILIES), list(random_sites.ROBOTS)
    if not parts or parts[1] not in families or int(parts[2]) not in sizes:
        raise SystemExit(f"there is no site {name}; write FAMILY-JOBS-SEED, with one of {families} and one of {sizes}")
    return random_sites.draw(parts[1], int(parts[2]), int(parts[3]))


def without_defaults(site: Table) -> Table:
    for job in site["jobs"].values():
        if job.get("earliest") == 0:
            del job["earliest"]
    return site | {"work": {verb: how for verb, how in site["work"].items() if how}}


def group(name: str) -> str:
    family, second, *_ = name.split("-")
    return f"{second} jobs" if family in random_sites.FAMILIES else family
