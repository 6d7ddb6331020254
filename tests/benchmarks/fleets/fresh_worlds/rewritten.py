"""The same world in other encodings."""

import json
import random
import re
from collections.abc import Iterator
from pathlib import Path

from rewriting import Rewriting, parse, sections

# For some domains: facts that say that something is free, each with the fact that occupies it.
FREE = {
    "machining": {"empty": "(holds \\1 ?any)", "vacant": "(clamped ?any \\1)"},
    "pottery": {"empty": "(holds \\1 ?any)"},
}
LOADS = {"machining": "part", "pottery": "piece"}


def encodings(world: Path, seed: int) -> Iterator[Path]:
    """Writes them beside the world: other names and orders; the same with polarities flipped; and quantifiers."""
    domain, problem = ((world / "domain.pddl").read_text(), (world / "problem.pddl").read_text())
    tree = parse(domain)
    unary = [atom[0] for atom in sections(tree, ":predicates")[0][1:] if sum(word[0] == "?" for word in atom) == 1]
    flipped = random.Random(seed).sample(unary, (len(unary) + 1) // 2)
    yield write(world, "renamed", Rewriting(domain, problem, [], seed))
    yield write(world, "flipped", Rewriting(domain, problem, flipped, seed))
    if (name := tree[1][1]) in FREE:
        for free, occupied in FREE[name].items():
            condition = f"(at start (forall (?any - {LOADS[name]}) (not {occupied})))"
            domain = re.sub(rf"\(at start \({free} (\S+?)\)\)", condition, domain)
            domain = re.sub(rf"\(at start \(not \({free} \S+?\)\)\)|\(at end \({free} \S+?\)\)", "", domain)
            problem = re.sub(rf"\({free} \S+?\)", "", problem)
        # What was no longer free from a step's start on is now occupied from then on.
        domain = domain.replace("(at end (clamped", "(at start (clamped")
        domain = domain.replace(":typing", ":typing :universal-preconditions")
        yield write(world, "quantified", Rewriting(domain, problem, [], seed))


def write(world: Path, name: str, rewriting: Rewriting) -> Path:
    folder = world.with_name(f"{world.name}-{name}")
    agents = json.loads((world / "world.toml").read_text().partition("=")[2])
    rewriting.write(folder, agents[0])
    (folder / "world.toml").write_text(f"agent_types = {json.dumps([rewriting.names[kind] for kind in agents])}\n")
    (folder / "reference.plan").write_text(rewriting.plan((world / "reference.plan").read_text()))
    return folder
