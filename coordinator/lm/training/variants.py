"""One sentence said otherwise, so that the network learns what words say and not what usually becomes of a thing."""

from __future__ import annotations

import random
import re
from collections import Counter
from dataclasses import replace

from sentences import NUMBERS, SAME_PLACE, Phrases, Said, mentioned, spaced

# Putting a thing there may be how a sentence asks for a state.
MACHINES = {"Microwave", "Fridge", "SinkBasin", "StoveBurner", "Toaster", "CoffeeMachine", "Faucet", "StoveKnob"}
MADE = {"hot", "cold", "cooked", "clean", "coffee", "water"}
# After a name that is used as a verb: "plate it".
OBJECT = re.compile(r" (the|it|them|an?|up|my|both|all|that|those)\b")
# Without such a word a sentence does not ask for the state.
CUES = {
    "hot": "heat|hot|warm|microwav|nuke",
    "cold": "cold|cool|chill|fro[sz]|freez|frig|fridge|\\bice",
    "clean": "clean|wash|rins|wet|damp|water|sink|soak",
    "sliced": "slic|cut|piece|chop|half|section|wedge|chunk|part",
}
OFTEN = 4  # what fewer sentences want of a type may be a slip


class Variants:
    def __init__(self, phrases: Phrases, seen: list[Said]) -> None:
        self.phrases, self.rooms = phrases, phrases.rooms
        self.meanings: dict[str, set[str]] = {name: set(kinds) for name, kinds in self.rooms.alike.items()}
        for kind, names in self.rooms.names.items():
            for name in names:
                self.meanings.setdefault(name.replace(" ", ""), set()).add(SAME_PLACE.get(kind, kind))
        self.uses = Counter(use for said in seen for use in uses(said))

    def names(self, text: str) -> list[tuple[int, int, set[str]]]:
        """From where to where a name stands, and the types that it may mean."""
        words, found, at = list(re.finditer(r"[a-z]+", text.lower())), [], 0
        while at < len(words):
            for length in range(min(4, len(words) - at), 0, -1):
                begin, end = words[at].start(), words[at + length - 1].end()
                name = text[begin:end].lower().replace(" ", "")
                forms = (name, name.removesuffix("s"), name.removesuffix("es"), name.replace("ives", "ife"))
                if kinds := next(filter(None, map(self.meanings.get, forms)), None):
                    found.append((begin, end, kinds))
                    break
            at += length
        return found

    def named(self, text: str) -> set[str]:
        return set[str]().union(*(kinds for _, _, kinds in self.names(text)))

    def names_all(self, said: Said) -> bool:
        return mentioned(said.goals[0]) <= self.named(said.text) | {"GarbageCan", "StoveKnob"}

    def as_said(self, said: Said) -> Said | None:
        """ALFRED's writers told what they saw in a film, and its goal may hold more: that would teach guessing."""
        goal = frozenset(fact for fact in said.goals[0] if re.search(CUES.get(fact[2], ""), said.text.lower()))
        return replace(said, goals=(goal,)) if self.names_all(said) else None

    def of(self, said: Said) -> Said:
        if not (said.hint or said.asks) and len(said.goals) == 1 and self.names_all(said) and random.random() < 0.75:
            for kind in sorted(mentioned(said.goals[0])):
                said = self.swapped(said, kind) if random.random() < 0.7 else said
        return replace(said, text=hasty(said.text))

    def swapped(self, said: Said, kind: str) -> Said:
        """The same about another thing of the room, of which people want the same."""
        goal, text, names = said.goals[0], said.text, self.names(said.text)
        roles = {role for thing, role in uses(said) if thing == kind}
        spots = [(a, b) for a, b, kinds in names if kind in kinds and text[a:b].lower() not in map(spaced, kinds - {kind})]
        unclear = any(len(kinds & mentioned(goal)) > 1 for _, _, kinds in names if kind in kinds)
        makes = kind in MACHINES and any(value in MADE for _, _, value in goal)
        if len({text[a:b].lower() for a, b in spots}) != 1 or unclear or makes or any(OBJECT.match(text, b) for _, b in spots):
            return said
        if "place" in roles and kind == "GarbageCan":  # "throw away" names it a second time
            return said
        taken = set[str]().union(*(kinds for _, _, kinds in names), mentioned(goal))
        alike = (other for other in sorted(said.kinds - taken) if "place" not in roles or self.rooms.encloses(other) == self.rooms.encloses(kind))
        seen = {other: min(self.uses[other, role] for role in roles) for other in (kind, *alike)}
        fit = [other for other in seen if other == kind or seen[other] >= OFTEN]
        other = random.choices(fit, [(1 + seen[other]) ** 0.5 for other in fit])[0]
        name = self.rooms.names[other][0] if random.random() < 0.5 else self.phrases.name(other)
        for a, b in reversed(spots):
            several = text[b - 1] == "s" and name[-1] != "s" and not roles.isdisjoint(NUMBERS.values())
            text = text[:a] + name + "s" * several + text[b:]

        def new(word: str) -> str:
            return other if word == kind else word

        order, robots = (pairs and frozenset((new(a), new(b)) for a, b in pairs) for pairs in (said.order, said.robots))
        return replace(said, text=text, goals=(frozenset((new(a), sign, new(b)) for a, sign, b in goal),), order=order, robots=robots)


def uses(said: Said) -> set[tuple[str, str]]:
    """What a sentence wants of each type: a state, that it is moved, that it is a place."""
    found = {(thing, "moved" if sign == "@" else value) for thing, sign, value in said.goals[0]}
    return found | {(value, "place") for _, sign, value in said.goals[0] if sign == "@"}


def hasty(text: str) -> str:
    """As typed in a hurry, now and then: without small words, or with a slip."""
    if random.random() < 0.15:
        text = re.sub(r"\b(the|an?) ", "", text)
    if random.random() < 0.2:
        text = re.sub(r"\b(put|place|set|store|move|bring|drop|throw) (?:it|them) (?=in|on|to|away)", r"\1 ", text)
    if random.random() < 0.06 and (words := list(re.finditer(r"\b(?!robot)[a-z]{6,}", text))):
        word = random.choice(words)
        at = random.randrange(word.start() + 2, word.end() - 1)
        a, b = text[at], text[at + 1]
        text = text[:at] + random.choice([b + a, b, a + a + b]) + text[at + 2 :]
    return text
