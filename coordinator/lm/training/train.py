"""Teaches the reader.

    python train.py --project ../../.. --alfred train_compact.json.gz --minutes 180 --out reader.pt

Needs the packages of requirements.txt. Two cores are enough.
"""

from __future__ import annotations

import argparse
import random
import time
from itertools import accumulate
from pathlib import Path

import torch
from export import load
from network import Batch, Reader, loss
from sentences import (
    GROUPS,
    LABELS,
    ROBOTS,
    Fact,
    Phrases,
    Rooms,
    Said,
    elsewhere,
    from_alfred,
    from_lines,
    is_command,
    joined,
    listed,
    mentioned,
    ordered,
    told_to,
)
from torch import nn
from variants import Variants

UNSEEN = ("coverage", "coverage_held_out", "gaps", "guests", "listeners", "lodgers", "newcomers", "plain", "researchers", "strangers", "talkers", "tenants", "visitors")  # scored, not trained on
# Floor plans of which nothing of ALFRED is learned.
HELD_OUT = set((Path(__file__).parent / "held_out.txt").read_text().split())
SIZE = 32
RATES = (1.5e-4, 8e-4)
FEW, MANY = 16, 40  # things that a sentence is read before: few are quick, and at the end rooms are as full as they will be
TELL_EVERY = 900  # seconds


def understood(model: Reader, rooms: Rooms, rows: list[Said]) -> list[frozenset[Fact]]:
    """The likeliest facts, each for itself."""
    model.eval()
    out: list[frozenset[Fact]] = []
    with torch.no_grad():
        for start in range(0, len(rows), 64):
            batch = Batch(model, rooms, rows[start : start + 64])
            states, related, _, _ = model(batch.ids, batch.mask, batch.things, batch.there)
            for i, kinds in enumerate(batch.kinds):
                n, found, first = len(kinds), set(), 0
                for group in GROUPS:
                    best = states[i, :n, first : first + len(group)].max(-1)
                    if not group[0].startswith(("never", "first")):
                        found |= {(kinds[j], ":", LABELS[first + int(best.indices[j])]) for j in range(n) if best.values[j] > 0}
                    first += len(group)
                place = (related[i, 0, :n, :n] - 1e4 * torch.eye(n)).max(-1)
                found |= {(kinds[j], "@", kinds[int(place.indices[j])]) for j in range(n) if place.values[j] > 0}
                out.append(frozenset(found))
    model.train()
    return out


def score(model: Reader, rooms: Rooms, rows: list[Said]) -> str:
    told = []
    for name, some in (("orders", [r for r in rows if not r.hint and not r.asks]), ("hints", [r for r in rows if r.hint])):
        if some:
            pairs = zip(some, understood(model, rooms, some), strict=True)
            right = sum(any(lasting(g) <= got if row.hint else lasting(g) == got for g in row.goals) for row, got in pairs)
            told.append(f"{name} {right / len(some):.3f} of {len(some)}")
    return ", ".join(told)


def lasting(goal: frozenset[Fact]) -> set[Fact]:
    return {fact for fact in goal if not fact[2].startswith(("never", "first"))}


class Lessons:
    """Sentences in the order in which they are learned from: drawn by chance, joined, and of like length together."""

    def __init__(self, rooms: Rooms, phrases: Phrases, own: list[Said], older: list[Said], crowd: list[Said]) -> None:
        self.rooms = phrases.rooms
        self.variants = Variants(phrases, own + older)
        crowd = list(filter(None, map(self.variants.as_said, crowd)))
        self.phrases, self.own, self.older, self.crowd = phrases, own, older, crowd
        # A sentence of many wishes has more to teach, and is rarer.
        self.weights = list(accumulate(2 if said.hint or said.asks else len(said.goals[0]) for said in own))
        self.plans = sorted({said.plan for said in own})
        self.in_plan: dict[str, list[Said]] = {}
        for said in own + older + crowd[::4]:
            if not said.asks:
                self.in_plan.setdefault(said.plan, []).append(said)
        plain = [said for said in own if len(said.text) < 60 and len(said.goals) == 1 and not (said.hint or said.asks or said.robots)]
        self.short = {plan: [said for said in plain if said.plan == plan] for plan in self.plans}
        self.ready: list[list[Said]] = []

    def one(self) -> Said:
        kind = random.random()
        if kind < 0.15 and (phrase := self.phrases.draw(random.choice(self.plans))):
            return phrase
        for _ in range(8 if kind > 0.97 else 0):
            if strange := elsewhere(self.variants.of(random.choice(self.own)), random.choice(self.plans), self.rooms):
                return strange
        if kind < 0.42:
            return self.variants.of(random.choice(self.crowd if kind < 0.34 else self.older))
        return self.variants.of(random.choices(self.own, cum_weights=self.weights)[0])

    def apart(self, count: int) -> list[Said]:
        """Short orders about different things of one room."""
        plan = random.choice(self.plans)
        parts: list[Said] = []
        for _ in range(count):
            one = self.phrases.draw(plan) if random.random() < 0.5 else random.choice(self.short.get(plan) or [None])
            one = one and self.variants.of(one)
            if one and not one.hint and not any(mentioned(one.goals[0]) & things(part.goals[0]) or things(one.goals[0]) & mentioned(part.goals[0]) for part in parts):
                parts.append(one)
        return parts

    def draw(self) -> Said:
        kind = random.random()
        if kind < 0.14 and len(parts := self.apart(random.randint(3, 8))) > 2:
            return listed(parts)
        if 0.14 < kind < 0.2 and len(parts := list(filter(is_command, self.apart(8)))) > 1:
            return ordered(*parts[:2])
        said = self.one()
        while not said.asks and len(said.text) < 350 and random.random() < 0.3:
            other = self.phrases.draw(said.plan) if random.random() < 0.3 else random.choice(self.in_plan[said.plan])
            other = other and self.variants.of(other)
            if other is None or any(a & b for a in map(things, said.goals) for b in map(things, other.goals)):
                break
            said = joined(said, other)
        if said.robots == frozenset() and not said.hint and not said.asks and "robot" not in said.text and random.random() < 0.08:
            said = told_to(said, ROBOTS[0])
        return said

    def batch(self) -> list[Said]:
        if not self.ready:
            drawn = sorted((self.draw() for _ in range(SIZE * 16)), key=lambda said: len(said.text))
            self.ready = [drawn[i : i + SIZE] for i in range(0, len(drawn), SIZE)]
            random.shuffle(self.ready)
        return self.ready.pop()


def things(goal: frozenset[Fact]) -> set[str]:
    return {thing for thing, _, _ in goal}


def some_kinds(rows: list[Said], variants: Variants, least: int) -> list[list[str]]:
    """What is wanted, then what a word might be taken for, then some of the rest: equally many for each sentence."""
    wanted = [set[str]().union(*map(mentioned, row.goals), (robot for robot in ROBOTS if robot in row.text.lower())) for row in rows]
    count, found = max(least, *map(len, wanted)), []
    for row, kinds in zip(rows, wanted, strict=True):
        named, rest = variants.named(row.text), sorted(row.kinds - kinds)
        random.shuffle(rest)
        found.append([*sorted(kinds), *sorted(rest, key=named.__contains__, reverse=True)][:count])
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--project", type=Path, required=True)
    parser.add_argument("--alfred", type=Path, required=True)
    parser.add_argument("--minutes", type=float, default=180)
    parser.add_argument("--out", type=Path, default=Path("reader.pt"))
    parser.add_argument("--start", type=Path, help="go on from these weights: reader.pt or ../reader.bin")
    parser.add_argument("--past", type=float, default=0, help="the share of the way that was gone before them")
    given = parser.parse_args()
    random.seed(0 if given.start is None else 1)
    torch.manual_seed(0)
    torch.set_flush_denormal(True)
    rooms = Rooms(given.project)
    here, tests = Path(__file__).parent, given.project / "coordinator/lm/tests/data"
    own = [said for file in sorted((here / "sentences").glob("*.txt")) for said in from_lines(file, rooms, whole=True)]
    older = [said for file in sorted(tests.glob("*.txt")) if file.stem not in UNSEEN for said in from_lines(file, rooms, whole=False)]
    crowd = list(from_alfred(given.alfred, rooms, HELD_OUT))
    unseen = {file.stem: list(from_lines(file, rooms, whole=True)) for file in sorted(tests.glob("*.txt")) if file.stem in UNSEEN}
    held_out = [s for s in from_alfred(given.alfred, rooms, set()) if s.plan in HELD_OUT]
    unseen["ALFRED"] = random.sample(held_out, 400)
    print(f"{len(own)} sentences of our own, {len(older)} older ones, {len(crowd)} of ALFRED, {len(held_out)} held out", flush=True)
    lessons = Lessons(rooms, Phrases(here / "phrases.txt", rooms, own + older), own, older, crowd)
    model = Reader(rooms)
    if given.start:
        load(model, given.start)
    body = [p for p in model.layers.parameters() if p.requires_grad]
    head = [p for name, p in model.named_parameters() if p.requires_grad and not name.startswith("layers")]
    steps = torch.optim.AdamW([{"params": body}, {"params": head}], weight_decay=0.01, fused=True)
    start = told = time.time()
    count, lately = 0, 0.0
    while (past := given.past + (1 - given.past) * (time.time() - start) / 60 / given.minutes) < 1:
        for group, rate in zip(steps.param_groups, RATES, strict=True):
            group["lr"] = rate * min(1, (count + 1) / 100) * (1 - 0.98 * past)
        rows = lessons.batch()
        batch = Batch(model, rooms, rows, some_kinds(rows, lessons.variants, FEW if past < 0.88 else MANY))
        # A word now and then goes missing.
        gone = (torch.rand(batch.ids.shape) < 0.04) & (batch.ids > 1000)
        batch.ids = batch.ids.masked_fill(gone, model.words.mask_token_id)
        cost = loss(model, batch)
        steps.zero_grad()
        cost.backward()
        nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        steps.step()
        count += 1
        lately = 0.99 * lately + 0.01 * cost.item()
        if time.time() - told > TELL_EVERY:
            told = time.time()
            print(f"{(told - start) / 60:.0f} min, {count * SIZE} sentences, loss {lately / (1 - 0.99**count):.2f}", flush=True)
            torch.save(model.state_dict(), given.out)
            for name, rows in unseen.items():
                print(f"    {name}: {score(model, rooms, rows)}", flush=True)
    torch.save(model.state_dict(), given.out)
    print(f"end, {count * SIZE} sentences", flush=True)
    for name, rows in unseen.items():
        print(f"    {name}: {score(model, rooms, rows)}")


if __name__ == "__main__":
    main()
