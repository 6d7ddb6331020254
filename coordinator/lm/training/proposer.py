"""Trains the proposer's tagger on generated sentences, and writes `../proposer.bin`."""

from __future__ import annotations

import argparse
from collections.abc import Iterator
from pathlib import Path

import torch
from encoder import Encoder
from proposer_data import KINDS, ORDERS, ROLES, Generator, Word
from roles import BATCH, HERE, IGNORED, Example, Shape, shipped_encoder, trained

LONGEST = 40


def rows(encoder: Encoder, words: list[Word]) -> list[tuple[int, int, int]]:
    """The id, the kinds and the role of each token. Only a word's first token has a role."""
    found = [(encoder.ids["[CLS]"], 0, IGNORED)]
    for word in words:
        pieces = encoder.tokens(word.text)[1:-1]
        found += [(token, word.kinds, IGNORED if at else word.role) for at, (token, _) in enumerate(pieces)]
    return [*found, (encoder.ids["[SEP]"], 0, IGNORED)]


def examples(encoder: Encoder) -> Iterator[Example]:
    generator = Generator(0)
    while True:
        words, order = generator.sentence()
        tokens = rows(encoder, words)
        if len(tokens) <= LONGEST:
            yield tokens, order


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--steps", type=int, default=1500, help=f"batches of {BATCH} sentences")
    parser.add_argument("--out", type=Path, default=HERE.parent / "proposer.bin")
    given = parser.parse_args()
    torch.set_num_threads(1)
    encoder = shipped_encoder()
    shape = Shape(marks=1 << len(KINDS), roles=len(ROLES), classes=len(ORDERS))
    given.out.write_bytes(trained(encoder, shape, examples(encoder), given.steps))


if __name__ == "__main__":
    main()
