"""The lower layers of `reader.bin`, frozen, in NumPy."""

from __future__ import annotations

import json
import re
from collections import defaultdict
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

Array = NDArray[Any]
Pair = tuple[Array, Array]
WIDTH, HEADS, LAYERS, LONGEST = 384, 12, 3, 128


def linear(x: Array, layer: Pair) -> Array:
    out: Array = x @ layer[0].T
    out += layer[1]
    return out


def normalised(x: Array, norm: Pair) -> Array:
    x = x - x.mean(-1, keepdims=True)
    return np.asarray(x / np.sqrt((x * x).mean(-1, keepdims=True) + 1e-12) * norm[0] + norm[1])


class Encoder:
    def __init__(self, path: Path, layers: int = LAYERS) -> None:
        with path.open("rb") as file:

            def pair(count: int) -> Pair:
                return np.frombuffer(file.read(4 * count), "<f4"), np.frombuffer(file.read(4 * count), "<f4")

            def matrix(rows: int = WIDTH, columns: int = WIDTH) -> Pair:
                factors, bias = pair(rows)
                return np.frombuffer(file.read(rows * columns), np.int8).reshape(rows, columns) * factors[:, None], bias

            known = file.read(json.loads(file.readline())["vocabulary"]).decode().removesuffix("\n").split("\n")
            self.ids = {token: at for at, token in enumerate(known)}
            self.embeddings, self.positions, self.norm = matrix(len(known))[0], matrix(LONGEST)[0], pair(WIDTH)
            self.layers = [
                [matrix(), matrix(), matrix(), matrix(), pair(WIDTH), matrix(4 * WIDTH), matrix(WIDTH, 4 * WIDTH), pair(WIDTH)]
                for _ in range(layers)
            ]

    def tokens(self, text: str) -> list[tuple[int, int]]:
        """WordPiece ids of an ASCII text with their offsets; -1 for the marks at its ends."""
        found = [(self.ids["[CLS]"], -1)]
        for word in re.finditer(r"[a-z0-9]+|\S", text.lower()):
            start = 0
            while start < len(word[0]):
                pieces = ((("##" if start else "") + word[0][start:end], end) for end in range(len(word[0]), start, -1))
                piece, end = next((known for known in pieces if known[0] in self.ids), ("[UNK]", len(word[0])))
                found.append((self.ids[piece], word.start() + start))
                start = end
        return [*found[: LONGEST - 1], (self.ids["[SEP]"], -1)]

    def encode(self, texts: list[str]) -> list[Array]:
        """A vector for each token of each text."""
        ids = [[token for token, _ in self.tokens(text)] for text in texts]
        by_length: dict[int, list[int]] = defaultdict(list)
        for at, row in enumerate(ids):
            by_length[len(row)].append(at)
        out: dict[int, Array] = {}
        for length, rows in by_length.items():
            for start in range(0, len(rows), 512 // length):
                batch = rows[start : start + 512 // length]
                out.update(zip(batch, self.forward(np.array([ids[at] for at in batch])), strict=True))
        return [out[at] for at in range(len(texts))]

    def forward(self, ids: Array) -> Array:
        count, length = ids.shape
        x = normalised(self.embeddings[ids] + self.positions[:length], self.norm).reshape(-1, WIDTH)
        for *attention, take, norm1, up, down, norm2 in self.layers:
            q, k, v = (linear(x, part).reshape(count, length, HEADS, -1).swapaxes(1, 2) for part in attention)
            scores = q @ k.swapaxes(2, 3) / (WIDTH // HEADS) ** 0.5
            shares = np.exp(scores - scores.max(-1, keepdims=True))
            seen = (shares / shares.sum(-1, keepdims=True) @ v).swapaxes(1, 2).reshape(-1, WIDTH)
            x = normalised(x + linear(seen, take), norm1)
            h = linear(x, up)
            h /= 1 + np.exp(np.minimum(h * (-1.5957691 - 0.0713548 * h * h), 60))  # GELU, tanh form
            x = normalised(x + linear(h, down), norm2)
        return x.reshape(count, length, WIDTH)
