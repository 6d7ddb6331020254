"""Writes a task another way: names, orders of arguments and declarations, and polarities are drawn at random."""

import random
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from world import write_world

Tree = list[Any]  # of words and trees
SYLLABLES = [consonant + vowel for consonant in "bdgklmnprstvz" for vowel in "aeiou"]
ACTIONS = (":action", ":durative-action")


def parse(text: str) -> Tree:
    stack: list[Tree] = [[]]
    for word in re.findall(r"[()]|[^\s()]+", re.sub(r";.*", "", text)):
        if word == "(":
            stack.append([])
        else:
            done = stack.pop() if word == ")" else word
            stack[-1].append(done)
    return list(stack[0][0])


def text(node: Tree | str, depth: int = 0) -> str:
    if isinstance(node, str):
        return node
    gap = "\n" + "  " * (depth + 1) if depth == 0 or node[:1] == [":init"] else " "
    return "(" + gap.join(text(child, depth + 1) for child in node) + ")"


def sections(tree: Tree, *keys: str) -> list[Tree]:
    return [part for part in tree if part[0] in keys]


def typed(words: Tree) -> Iterator[tuple[str, str]]:
    """The names of a typed list, each with its type."""
    for group, kind in re.findall(r"(.+?)(?: - (\S+)|$)", " ".join(words)):
        yield from ((name, kind or "object") for name in group.split())


class Rewriting:
    """`negated` are predicates of one argument. Each is replaced by its opposite."""

    def __init__(self, domain: str, problem: str, negated: list[str], seed: int) -> None:
        self.domain, self.problem, self.negated = parse(domain), parse(problem), negated
        self.rng = random.Random(seed)
        self.objects = list(typed(sections(self.problem, ":objects")[0][1:]))
        declared = [atom for part in sections(self.domain, ":predicates", ":functions") for atom in part[1:]]
        self.parameters = {atom[0]: list(typed(atom[1:])) for atom in declared if isinstance(atom, list)}
        self.parameters |= {action[1]: list(typed(action[3])) for action in sections(self.domain, *ACTIONS)}
        self.orders = {name: self.shuffled(list(range(len(each)))) for name, each in self.parameters.items()}
        types = list(typed(sections(self.domain, ":types")[0][1:]))
        self.supertypes = dict(types)
        old = [*self.parameters, *(name for name, _ in [*types, *self.objects])]
        new: dict[str, None] = {}
        while len(new) < len(old):
            new["".join(self.rng.choices(SYLLABLES, k=3))] = None
        self.names = dict(zip(old, new))

    def shuffled(self, items: Tree) -> Tree:
        return self.rng.sample(items, len(items))

    def declaration(self, pairs: list[tuple[str, str]]) -> Tree:
        return [self.names.get(word, word) for name, kind in pairs for word in (name, "-", kind)]

    def signature(self, name: str) -> Tree:
        return self.declaration([self.parameters[name][at] for at in self.orders[name]])

    def atom(self, node: Tree) -> Tree:
        head, *args = node
        return [self.names[head], *(self.formula(args[at]) for at in self.orders[head])]

    def formula(self, node: Tree | str) -> Tree | str:
        """A condition, an effect, an initial fact or a plan's step in the new words."""
        match node:
            case str():
                return self.names.get(node, node)
            case ["at", "start" | "end" as moment, list(inner)]:
                return ["at", moment, self.formula(inner)]
            case ["not", [head, *_] as inner] if head in self.negated:
                return self.atom(inner)
            case [str(head), *_] if head in self.orders:
                return ["not", self.atom(node)] if head in self.negated else self.atom(node)
        return [self.formula(child) for child in node]

    def is_of(self, kind: str, wanted: str) -> bool:
        return kind == wanted or kind in self.supertypes and self.is_of(self.supertypes[kind], wanted)

    def initial(self, facts: Tree) -> Tree:
        kept = [self.formula(fact) for fact in facts if fact[0] not in self.negated]
        for head in self.negated:
            [(_, wanted)] = self.parameters[head]
            every = [[head, name] for name, kind in self.objects if self.is_of(kind, wanted)]
            kept += [self.atom(fact) for fact in every if fact not in facts]
        return self.shuffled(kept)

    def section(self, part: Tree) -> Tree | str:
        match part:
            case [":requirements", *rest]:
                return [":requirements", *dict.fromkeys([*rest, ":negative-preconditions"])]
            case [":predicates" | ":functions" as key, *rest]:
                heads = [atom[0] for atom in rest if isinstance(atom, list)]
                return [key, *([self.names[head], *self.signature(head)] for head in self.shuffled(heads))]
            case [key, name, ":parameters", _, *rest]:
                return [key, self.names[name], ":parameters", self.signature(name), *map(self.formula, rest)]
            case [":objects", *_]:
                return [":objects", *self.declaration(self.shuffled(self.objects))]
            case [":init", *facts]:
                return [":init", *self.initial(facts)]
            case [":goal", ["and", *goals]]:
                return [":goal", self.formula(["and", *self.shuffled(goals)])]
        return self.formula(part)

    def write(self, folder: Path, agent_type: str) -> None:
        actions = sections(self.domain, *ACTIONS)
        domain = [part for part in self.domain[1:] if part not in actions] + self.shuffled(actions)
        files = [text(["define", *map(self.section, parts)]) + "\n" for parts in (domain, self.problem[1:])]
        write_world(folder, files[0], files[1], self.names[agent_type])

    def plan(self, plan: str) -> str:
        return re.sub(r"\(.*\)", lambda step: text(self.formula(parse(step[0])), depth=1), plan)
