"""Tagged sentences: the reader's training sentences, some with an unknown object or an impossible clause put in."""

from __future__ import annotations

import json
import random
import re
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import numpy as np
import tomllib
from encoder import Encoder
from sentences import numbered_robots, spaced

HERE = Path(__file__).parent
# A text and one tag for each character: `-` nothing, `r` a requested object, `u` an unknown one, `i` impossible, `?` not trained on.
Tagged = tuple[str, str]
TAGS = "-rui"
JOINTS = [" and "] * 6 + [", and ", ", then ", ", then ", " and then ", ". Then ", ". Also ", ". ", ", ", ", ", "; ", ", and after that "]
JOINTS += [", and could you ", ". Please ", ", and while you're at it, ", ", and don't forget to ", ". When that's done, ", " before you "]
JOINTS += [" after you ", ", but first ", ", and afterwards ", " and also ", ". I also need you to ", ". Oh, and ", ", and I'd like you to "]
LIST_JOINTS = [" and the "] * 5 + [" and my ", " and ", " and a ", " and some ", ", the ", " along with the ", " as well as my ", " plus the "]
MODIFIERS = ["old", "new", "spare", "dirty", "empty", "blue", "little", "big", "wet", "leftover", "good", "broken"]
# The affordance that a requested object is chosen by, and the list that has unknown objects of its kind.
CLASSES = [("sliceable", "food"), ("pickupable", "things"), ("toggleable", "devices"), ("receptacle", "places")]


def marked(text: str, tag: str = "-") -> Tagged:
    return text, tag * len(text)


def joined(*parts: Tagged) -> Tagged:
    return "".join(text for text, _ in parts), "".join(tags for _, tags in parts)


def cut(row: Tagged, start: int, end: int | None = None) -> Tagged:
    return row[0][start:end], row[1][start:end]


def unpunctuated(row: Tagged) -> Tagged:
    return cut(row, 0, len(row[0].rstrip(".!?")))


class Generator:
    def __init__(self, encoder: Encoder) -> None:
        self.random = random.Random(1)
        self.lists: dict[str, list[str]] = tomllib.loads((HERE / "unsupported.toml").read_text())
        self.types = json.loads((HERE / "../../../domains/household/types.json").read_text())["types"]
        names = tomllib.loads((HERE / "names.toml").read_text())
        self.kinds: dict[str, set[str]] = {word: set(kinds) for word, kinds in names["words"].items()}
        for kind in self.types:
            for name in [spaced(kind), kind.lower(), *names["types"].get(kind, [])]:
                self.kinds.setdefault(name, set()).add(kind)
        for word in names["lookalikes"]["words"]:
            self.kinds.pop(word, None)
        data = HERE / "../tests/data"
        files = [*sorted(HERE.glob("sentences/*.txt")), *(data / f"{name}.txt" for name in ("commands", "complex", "wordings", "crowd"))]
        rows = [line.split(" | ") for file in files for line in file.read_text().splitlines() if line.isascii()]
        rows = [row for row in rows if len(row) > 2 and row[2].strip() != "?" and len(row[1]) < 170]
        self.sentences = [self.tagged(numbered_robots(row[1])[0], row[2]) for row in rows]
        self.random.shuffle(self.sentences)
        self.orders = [row for row in self.sentences if "r" in row[1] and len(row[0]) < 80]
        self.short = [row for row in self.orders if len(row[0]) < 50]
        self.similar = self.neighbours(encoder)

    def neighbours(self, encoder: Encoder) -> dict[str, list[str]]:
        """Words like those of the lists that doable orders hardly use. Without them the tagger learns the lists by heart."""
        used = Counter(word for text, _ in self.orders for word in re.findall(r"[a-z]+", text.lower()))
        rare = [w for w in encoder.ids if re.fullmatch(r"[a-z]{3,}(?<!ed)(?<!ing)(?<!ly)", w) and used[w] < 2 and not self.kinds_of(w)]
        vectors = encoder.embeddings - encoder.embeddings.mean(0)
        vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)
        pool, found = vectors[[encoder.ids[word] for word in rare]], {}
        for name in ("food", "things", "devices", "places", "verbs"):
            seeds = vectors[[encoder.ids[word] for word in self.lists[name] if word in encoder.ids]]
            nearest = [rare[at] for at in np.argsort(-np.sort(pool @ seeds.T)[:, -8:].sum(1))]
            found[name] = [w for w in nearest if name != "verbs" or f"{w.removesuffix('e')}ing" in encoder.ids][:600]
        return found

    def kinds_of(self, name: str) -> set[str]:
        name = name.lower()
        return self.kinds.get(name) or self.kinds.get(name.removesuffix("s")) or self.kinds.get(name.removesuffix("es"), set())

    def tagged(self, text: str, goal: str) -> Tagged:
        wanted, words, tags = set(re.findall(r"\w+", goal)), list(re.finditer(r"\w+", text)), ""
        for at, word in enumerate(words):
            for last in reversed(words[at : at + 4]):
                name = text[word.start() : last.end()]
                if word.start() >= len(tags) and (kinds := self.kinds_of(name)):
                    tag = "-" if kinds.isdisjoint(wanted) else "?" if "~" in goal else "r"
                    tags = tags.ljust(word.start(), "-") + tag * len(name)
        return text, tags.ljust(len(text), "-")

    def pick(self, name: str) -> str:
        return self.random.choice((self.similar if name in self.similar and self.random.random() < 0.3 else self.lists)[name])

    def known(self, affordance: str | None = None) -> str:
        fitting = [kind for kind, facts in self.types.items() if affordance is None or affordance in facts["affordances"]]
        return spaced(self.random.choice(fitting).removesuffix("Sliced").removesuffix("Cracked"))

    def name(self, kind: tuple[str, str], tag: str) -> Tagged:
        modifier = f"{self.random.choice(MODIFIERS)} " if self.random.random() < 0.08 else ""
        return joined(marked(modifier, "?"), marked(self.pick(kind[1]) if tag == "u" else self.known(kind[0]), tag))

    def with_object(self, tag: str) -> Tagged:
        """Replaces a requested object, or lists a second one before or after it."""
        row = self.random.choice(self.orders)
        start, end = self.random.choice(list(re.finditer("r+", row[1]))).span()
        can = {a for kind in self.kinds_of(row[0][start:end]) for a in self.types.get(kind, {}).get("affordances", [])}
        kind = next((pair for pair in CLASSES if pair[0] in can), CLASSES[-1])
        old, new, joint = cut(row, start, end), self.name(kind, tag), marked(self.random.choice(LIST_JOINTS))
        middle = [new] if kind == CLASSES[-1] else self.random.choice([[new], [new], [old, joint, new], [new, joint, old]])
        return joined(cut(row, 0, start), *middle, cut(row, end))

    def filled(self, frame: str, tag: str = "-") -> Tagged:
        """Fills the slots of a frame. Of those for objects, one gets the tag `u` or `r`; with `i` the whole is impossible."""
        parts, kinds = re.split(r"[{}]", frame), {name: (affordance, name) for affordance, name in CLASSES}
        slots = [at for at in range(1, len(parts), 2) if parts[at] in kinds]
        chosen = self.random.choice(slots) if slots else None

        def part(at: int, text: str) -> Tagged:
            if at in slots:
                return self.name(kinds[text], "u" if at == chosen and tag == "u" else "r")
            return marked(self.pick(text) if at % 2 else text)

        row = joined(*(part(at, text) for at, text in enumerate(parts)))
        return marked(row[0], "i") if tag == "i" else row

    def with_clause(self, clause: Tagged) -> Tagged:
        """Puts a clause before, after or between doable instructions."""
        parts = [unpunctuated(self.random.choice(self.short if self.random.random() < 0.8 else self.orders)), clause]
        if self.random.random() < 0.35:
            parts.reverse()
        if self.random.random() < 0.12:
            parts[0] = joined(unpunctuated(self.random.choice(self.short)), marked(", "), parts[0])
        opening = self.random.choice([""] * 8 + ["Could you ", "Please ", f"{self.pick('asides')}, so ", f"{self.pick('asides')}. "])
        end = self.random.choice([".", ".", ".", ".", "", ", please.", "?", " too.", " for me.", f", {self.pick('asides')}."])
        return joined(marked(opening), parts[0], marked(self.random.choice(JOINTS)), parts[1], marked(end))

    def with_sequel(self, name: str, tag: str) -> Tagged:
        """Continues a doable instruction with words that depend on it."""
        return joined(unpunctuated(self.random.choice(self.short)), self.filled(self.pick(name), tag), marked("."))

    def impossible(self) -> Tagged:
        thing = self.random.choice([f"the {self.known()}"] * 6 + [f"my {self.pick('things')}", f"the {self.pick('places')}", "it", "them"])
        draw = self.random.random()
        return self.filled(self.pick("chores") if draw < 0.45 else self.pick("demands") if draw < 0.6 else f"{self.pick('verbs')} {thing}", "i")

    def doable(self, count: int) -> list[Tagged]:
        """Half of them are those with the rarest words, which are the easiest to mistake for unknown ones."""
        used = Counter(word for text, _ in self.sentences for word in re.findall(r"[a-z]+", text.lower()))
        rest = sorted(self.sentences[count // 2 :], key=lambda row: min((used[w] for w in re.findall(r"[a-z]+", row[0].lower())), default=0))
        return self.sentences[: count // 2] + rest[: count // 2]

    def altered(self, count: int) -> list[Tagged]:
        """Flawed instructions, and doable ones of the same forms."""
        shares: list[tuple[float, Callable[[], Tagged]]] = [
            (0.22, lambda: self.with_object("u")),
            (0.03, lambda: self.with_object("r")),
            (0.11, lambda: self.with_clause(self.filled(self.pick("requests"), "u"))),
            (0.05, lambda: self.with_clause(self.filled(self.pick("requests"), "r"))),
            (0.04, lambda: self.with_sequel("additions", "u")),
            (0.02, lambda: self.with_sequel("additions", "r")),
            (0.40, lambda: self.with_clause(self.impossible())),
            (0.03, lambda: self.with_sequel("sequels", "i")),
            (0.05, lambda: self.with_clause(unpunctuated(self.random.choice(self.short)))),
            (0.05, lambda: self.with_clause(marked(self.pick("asides")))),
        ]
        return [make() for share, make in shares for _ in range(int(share * count))]
