"""Writes what was learned as the file that the program reads: `python export.py --project ../../.. reader.pt ../reader.bin`.

Weights become whole numbers of 8 bits, with one factor for each row; `lamma-network` reads them in the same order.
"""

from __future__ import annotations

import argparse
import io
import json
import struct
from collections.abc import Iterator
from pathlib import Path

import torch
from network import WIDTH, Reader
from sentences import LABELS, ROBOTS, Rooms
from torch import Tensor, nn

VERSION = 1


def checksum(body: bytes) -> int:
    total, mask = 0, 2**64 - 1
    for at in range(0, len(body) // 8 * 8, 8):
        total = ((total ^ int.from_bytes(body[at : at + 8], "little")) * 0x9E3779B97F4A7C15) & mask
        total = (total << 29 | total >> 35) & mask
    rest = int.from_bytes(body[len(body) // 8 * 8 :], "little")
    return ((total ^ rest) * 0x9E3779B97F4A7C15) & mask


def numbers(values: Tensor) -> bytes:
    return bytes(values.detach().float().contiguous().numpy().astype("<f4").tobytes())


def matrix(weight: Tensor, bias: Tensor | None = None) -> bytes:
    factors = weight.abs().amax(1).clamp(min=1e-9) / 127
    whole = (weight / factors[:, None]).round().to(torch.int8)
    return numbers(factors) + numbers(torch.zeros(len(weight)) if bias is None else bias) + bytes(whole.contiguous().numpy().tobytes())


def layout(model: Reader) -> Iterator[tuple[Tensor, Tensor | None]]:
    """What follows the tokens' and places' vectors in the file: matrices with their biases, and plain numbers."""

    def parts(*modules: nn.Module) -> Iterator[tuple[Tensor, Tensor | None]]:
        for module in modules:
            yield from [(module.weight, module.bias)] if module.weight.ndim > 1 else [(module.weight, None), (module.bias, None)]

    yield from parts(model.norm)
    for layer in model.layers:
        yield from zip(layer.look.weight.data.split(WIDTH), layer.look.bias.data.split(WIDTH), strict=True)
        yield from parts(layer.take, layer.norm1, layer.up, layer.down, layer.norm2)
    yield model.things, None
    yield from parts(model.think, model.states, model.one, model.other)
    yield model.bias, None
    yield from parts(model.said, model.word, model.whole)


def learned(model: Reader) -> bytes:
    return b"".join(matrix(weight.data, bias) if weight.ndim > 1 else numbers(weight) for weight, bias in layout(model))


def load(model: Reader, path: Path) -> None:
    """Takes the weights of a training run, or those of the program's file."""
    if path.suffix != ".bin":
        model.load_state_dict(torch.load(path))
        return
    file = io.BytesIO(path.read_bytes()[-len(learned(model)) - 8 :])

    def take(count: int, sort: torch.dtype = torch.float32) -> Tensor:
        return torch.frombuffer(bytearray(file.read(count * sort.itemsize)), dtype=sort)

    for weight, bias in layout(model):
        values = take(len(weight))
        if weight.ndim > 1:
            shifts = take(len(weight))
            values = take(weight.numel(), torch.int8).view(weight.shape) * values[:, None]
            if bias is not None:
                bias.data.copy_(shifts)
        weight.data.copy_(values)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--project", type=Path, required=True)
    parser.add_argument("learned", type=Path)
    parser.add_argument("out", type=Path)
    given = parser.parse_args()
    rooms = Rooms(given.project)
    model = Reader(rooms)
    load(model, given.learned)
    # Tokens of other alphabets never come up, and the program looks the rest up by the alphabet.
    known = {t: i for t, i in model.words.get_vocab().items() if t.isascii() and not t.startswith("[unused")}
    order = sorted(known)
    vocabulary = "\n".join(order).encode()
    header = {"version": VERSION, "vocabulary": len(vocabulary), "kinds": [*rooms.kinds, *ROBOTS], "labels": LABELS}
    body = json.dumps(header).encode() + b"\n" + vocabulary
    body += matrix(model.tokens.weight[[known[t] for t in order]]) + matrix(model.places.weight) + learned(model)
    given.out.write_bytes(body + struct.pack("<Q", checksum(body)))
    print(f"{len(body) + 8:,} bytes, {len(order):,} tokens")


if __name__ == "__main__":
    main()
