"""Tagged sentences: the reader's training sentences, some with an unknown object or an impossible clause put in."""

from __future__ import annotations

import json
import random
import re
from collections import Counter
from pathlib import Path

import numpy as np
import tomllib
from encoder import Encoder
from sentences import numbered_robots, spaced

HERE = Path(__file__).parent
# A text and one tag for each character: `-` nothing, `r` a requested object, `u` an unknown one, `i` impossible, `?` not trained on.
Tagged = tuple[str, str]
TAGS = "-rui"
JOINTS = [" and ", " and ", " and ", ", and ", ", then ", ", then ", " and then ", ". Then ", ". Also ", ". ", ", ", "; ", ", and after that "]
JOINTS += [", and could you ", ". Please ", ", and while you're at it, ", ", and don't forget to ", ". When that's done, ", " before you "]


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
        rows = [row for row in rows if len(row) > 2 and row[2].strip() != "?" and len(row[1]) < 130]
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
            found[name] = [w for w in nearest if name != "verbs" or f"{w.removesuffix('e')}ing" in encoder.ids][:400]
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
        return self.random.choice((self.similar if name in self.similar and self.random.random() < 0.4 else self.lists)[name])

    def known(self, affordance: str | None = None) -> str:
        fitting = [kind for kind, facts in self.types.items() if affordance is None or affordance in facts["affordances"]]
        return spaced(self.random.choice(fitting).removesuffix("Sliced").removesuffix("Cracked"))

    def with_object(self, tag: str) -> Tagged:
        """Replaces a requested object, or adds a second one to it."""
        text, tags = self.random.choice(self.orders)
        start, end = self.random.choice(list(re.finditer("r+", tags))).span()
        can = {a for kind in self.kinds_of(text[start:end]) for a in self.types.get(kind, {}).get("affordances", [])}
        classes = [("sliceable", "food"), ("pickupable", "things"), ("toggleable", "devices")]
        affordance, name = next((pair for pair in classes if pair[0] in can), ("receptacle", "places"))
        new = self.pick(name) if tag == "u" else self.known(affordance)
        joint = ""
        if name != "places" and self.random.random() < 0.3:
            start, joint = end, self.random.choice([" and the ", " and the ", " and my ", " and ", " and a "])
        return text[:start] + joint + new + text[end:], tags[:start] + "-" * len(joint) + tag * len(new) + tags[end:]

    def with_clause(self, clause: Tagged) -> Tagged:
        first, second = self.random.choice(self.short if self.random.random() < 0.7 else self.orders), clause
        if self.random.random() < 0.3:
            first, second = second, first
        head, joint, tail = first[0].rstrip(".!?"), self.random.choice(JOINTS), second[0].rstrip(".!?")
        end = self.random.choice([".", ".", ".", "", ", please.", "?", f", {self.pick('asides')}."])
        return head + joint + tail + end, first[1][: len(head)] + "-" * len(joint) + second[1][: len(tail)] + "-" * len(end)

    def impossible(self) -> Tagged:
        thing = self.random.choice([f"the {self.known()}"] * 4 + [f"my {self.pick('things')}", f"the {self.pick('places')}", "it"])
        text = self.pick("chores") if self.random.random() < 0.45 else f"{self.pick('verbs')} {thing}"
        return text, "i" * len(text)

    def sample(self, count: int) -> list[Tagged]:
        rows = self.sentences[: count // 2]
        rows += [self.with_object("u") for _ in range(count // 5)]
        rows += [self.with_object("r") for _ in range(count // 25)]
        rows += [self.with_clause(self.impossible()) for _ in range(count // 5)]
        rows += [self.with_clause(self.random.choice(self.short)) for _ in range(count // 25)]
        return rows + [self.with_clause((aside := self.pick("asides"), "-" * len(aside))) for _ in range(count // 50)]
