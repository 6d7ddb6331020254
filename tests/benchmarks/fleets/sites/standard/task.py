"""Writes the PDDL files and world.toml of a drawn delivery site, for the benchmark `twists`.

A twist is an optional feature of the world, such as batteries or a lift.
"""

import json
import re
from collections.abc import Iterator

from world import names

from sites.actions import joined, typed
from sites.standard.schemas import TYPES
from sites.standard.site import KINDS, UNITS, Site

REQUIREMENTS = ":adl :durative-actions :fluents :constraints :preferences"
# A job's goal is that of the first twist here that the site has.
GOALS = {
    "kiva": "filled o{item}, lies {item} {source}",
    "forall": "lies {item} {target}, loose {item}",
    "trays": "lies {item} {target}, loose {item}",
    "stock": ">= (stock {item} {target}) {units}",
    "anyshelf": "exists (?a - place) (and (shelf ?a) (lies {item} ?a) (done {item}))",
    "anysku": "exists (?i - item) (and (kind ?i k{kind}) (lies ?i {target}))",
    "any": "lies {item} {target}",
}


def facts(site: Site) -> Iterator[str]:
    """The initial facts of all twists, several to a line."""
    for a, links in site.links.items():
        yield from (f"{link.kind} {a} {b}, toward {a} {b} w{link.heading}" for b, link in links.items())
    yield from (f"beside w{n} w{(n + 1) % 4}, beside w{n} w{(n + 3) % 4}" for n in range(4))
    yield from (f"charger {a}, = (slots {a}) 2, rack {a}" for a in site.hubs)
    yield from (f"stands {m} {a}, idle {m}" for m, a in site.machines.items())
    yield f"cabin {site.cabin}, = (riders) 0"
    yield from (f"= (drag {p}) {drag}" for p, drag in site.drag.items())
    for n, (r, a) in enumerate(site.at.items()):
        yield f"at {r} {a}, empty {r}, facing {r} w0, has {r} {site.tool[r]}, = (level {r}) {site.level[r]}"
        yield f"= (burden {r}) 0, spare c0 {r}, spare c1 {r}"
        yield f"deck {r}, = (pace {r}) 2" if n % 2 else f"handler {r}, = (pace {r}) 10"
        yield from (f"may {r} {p}" for p in site.xy if site.may(r, p))
    for n, job in enumerate(site.orders):
        i = job.item
        yield f"on {i} i{n + 1}, clear {i}" if site.has("stacks") and n % 2 == 0 else f"lies {i} {job.source}"
        yield f"wants {i} {site.tool[i]}, target {i} {job.target}, asks o{i} {i} {job.target}"
        yield f"loose {i}, kind {i} k{n % KINDS}, shelf {job.target}, vacant {job.target}"
        yield from (f"= (stock {i} {p}) {UNITS if p == job.source else 0}" for p in site.xy)
        if job.after:
            yield f"before {job.after.item} {i}"


def aim(site: Site, delivered: dict[str, float]) -> str:
    """The goal, constraints and metric. Every fourth job may be optional, or due 10 % after the dispatcher's time."""
    goals = ""
    prices = ""
    rules = "".join(f" (always (forall (?r - robot) (not (at ?r {p}))))" for p in site.banned)
    for n, job in enumerate(site.orders):
        pattern = "fitted {item}" if job.item in site.heavy else next(GOALS[key] for key in GOALS if site.has(key))
        if site.has("machine", "oven"):
            pattern += ", baked {item}"
        goal = joined(pattern.format(item=job.item, source=job.source, target=job.target, kind=n % KINDS, units=UNITS))
        if site.has("within") and n % 4 == 0:
            rules += f" (within {round(delivered[job.item] * 1.1) + 1} {goal})"
        if site.has("prefer") and n % 4 == 0:
            goal = f"(preference w{job.item} {goal})"
            prices += f" (* 20 (is-violated w{job.item}))"
        goals += f"\n  {goal}"
    constraints = f"(:constraints (and{rules}))" if rules else ""
    metric = f"(:metric minimize (+ (total-time){prices}))" if prices else ""
    return f"(:goal (and{goals}))\n {constraints}{metric}"


def objects(site: Site) -> dict[str, list[str]]:
    return {
        "robot": list(site.at),
        "place": list(site.xy),
        "item": [job.item for job in site.orders],
        "way": names("w", 4),
        "tool": names("t", 3),
        "unit": list(site.machines),
        "order": [f"o{job.item}" for job in site.orders],
        "sku": names("k", KINDS),
        "tray": names("c", 2),
    }


def files(site: Site, delivered: dict[str, float]) -> dict[str, str]:
    """Only what the site's actions and goals mention is declared and written."""
    actions = "".join(action.durative(name, TYPES) for name, action in site.actions.items())
    in_goals = ("(shelf ?a)" if site.has("anyshelf") else "") + ("(kind ?i ?k)" if site.has("anysku") else "")
    atoms = re.findall(r"\(([a-z]+)((?: \?\w)*)\)", actions + in_goals)
    declared = {name: f"({name} {typed(variables[2::3], TYPES)})" for name, variables in atoms}

    init = ""
    numeric = set()
    for fact in ", ".join(facts(site)).split(", "):
        name = re.findall("[a-z]+", fact)[0]
        if name in declared:
            init += f"\n  ({fact})"
            if fact.startswith("="):
                numeric.add(name)

    symbols = f"(:predicates {' '.join(text for name, text in declared.items() if name not in numeric)})"
    if numeric:
        symbols += f" (:functions {' '.join(text for name, text in declared.items() if name in numeric)})"
    kinds = {kind: f"{' '.join(each)} - {kind}" for kind, each in objects(site).items() if f"- {kind}" in symbols}
    domain = f"(:requirements {REQUIREMENTS}) (:types {' '.join(kinds)})\n {symbols}{actions}"
    problem = f"(:objects {' '.join(kinds.values())})\n (:init{init})\n {aim(site, delivered)}"
    agent_types = ["robot", "unit"] if site.has("machine") else ["robot"]
    return {
        "domain.pddl": f"(define (domain site)\n {domain})\n",
        "problem.pddl": f"(define (problem day) (:domain site)\n {problem})\n",
        "world.toml": f"version = 1\nagent_types = {json.dumps(agent_types)}\n",
    }
