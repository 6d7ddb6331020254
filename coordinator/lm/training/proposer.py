"""Trains the proposer's tagger and writes `../proposer.bin`.

The three lower layers of `reader.bin` stay frozen. A copy of its next two layers is fine-tuned on generated sentences.
"""

from __future__ import annotations

import argparse
import time
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import torch
from encoder import HEADS, LAYERS, WIDTH, Encoder, Pair
from proposer_data import KINDS, ORDERS, ROLES, Generator, Word
from torch import Tensor, nn

HERE = Path(__file__).parent
TUNED = 2
BATCH = 24
LONGEST = 40
IGNORED = -100


def loaded(module: nn.Linear | nn.LayerNorm, pair: Pair) -> nn.Module:
    module.weight.data = torch.tensor(pair[0], dtype=torch.float32)
    module.bias.data = torch.tensor(pair[1], dtype=torch.float32)
    return module


class Layer(nn.Module):
    """The parts are in the order of the file: query, key, value, output, norm, up, down, norm."""

    def __init__(self, pairs: list[Pair]) -> None:
        super().__init__()
        empty = (nn.Linear(1, 1) if weight.ndim > 1 else nn.LayerNorm(WIDTH, eps=1e-12) for weight, _ in pairs)
        self.parts = nn.ModuleList(loaded(module, pair) for module, pair in zip(empty, pairs, strict=True))

    def forward(self, x: Tensor) -> Tensor:
        *attention, output, norm1, up, down, norm2 = self.parts
        query, key, value = (part(x).unflatten(2, (HEADS, -1)).transpose(1, 2) for part in attention)
        seen = nn.functional.scaled_dot_product_attention(query, key, value).transpose(1, 2).flatten(2)
        x = norm1(x + output(seen))
        return norm2(x + down(nn.functional.gelu(up(x), approximate="tanh")))


class Tagger(nn.Module):
    def __init__(self, encoder: Encoder) -> None:
        super().__init__()
        self.tokens = torch.tensor(encoder.embeddings, dtype=torch.float32)
        self.positions = torch.tensor(encoder.positions, dtype=torch.float32)
        self.norm = loaded(nn.LayerNorm(WIDTH, eps=1e-12), encoder.norm)
        self.frozen = nn.Sequential(*map(Layer, encoder.layers[:LAYERS]))
        self.kinds = nn.Embedding(1 << len(KINDS), WIDTH)
        nn.init.zeros_(self.kinds.weight)
        self.tuned = nn.Sequential(*map(Layer, encoder.layers[LAYERS:]))
        self.roles = nn.Linear(WIDTH, len(ROLES))
        self.orders = nn.Linear(WIDTH, len(ORDERS))

    def forward(self, ids: Tensor, kinds: Tensor) -> tuple[Tensor, Tensor]:
        with torch.no_grad():
            x = self.frozen(self.norm(self.tokens[ids] + self.positions[: ids.shape[1]]))
        x = self.tuned(nn.functional.dropout(x, 0.1, self.training) + self.kinds(kinds))
        return self.roles(x), self.orders(x[:, 0])


def rows(encoder: Encoder, words: list[Word]) -> list[tuple[int, int, int]]:
    """The id, the kinds and the role of each token. Only a word's first token has a role."""
    found = [(encoder.ids["[CLS]"], 0, IGNORED)]
    for word in words:
        pieces = encoder.tokens(word.text)[1:-1]
        found += [(token, word.kinds, IGNORED if at else word.role) for at, (token, _) in enumerate(pieces)]
    return [*found, (encoder.ids["[SEP]"], 0, IGNORED)]


def batches(encoder: Encoder, generator: Generator) -> Iterator[tuple[Tensor, Tensor]]:
    """Sentences of one length, so that nothing is padded."""
    waiting: dict[int, list[tuple[list[tuple[int, int, int]], int]]] = {}
    while True:
        words, order = generator.sentence()
        tokens = rows(encoder, words)
        if len(tokens) <= LONGEST:
            batch = waiting.setdefault(len(tokens), [])
            batch.append((tokens, order))
            if len(batch) == BATCH:
                del waiting[len(tokens)]
                yield torch.tensor([tokens for tokens, _ in batch]), torch.tensor([order for _, order in batch])


def train(model: Tagger, data: Iterator[tuple[Tensor, Tensor]], steps: int) -> None:
    new = [*model.kinds.parameters(), *model.roles.parameters(), *model.orders.parameters()]
    optimiser = torch.optim.AdamW([{"params": model.tuned.parameters()}, {"params": new}], fused=True)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, [5e-4, 5e-3], steps, pct_start=0.08, anneal_strategy="linear", cycle_momentum=False)
    right = []
    for step in range(1, steps + 1):
        tokens, orders = next(data)
        ids, kinds, roles = tokens.unbind(2)
        role_scores, order_scores = model(ids, kinds)
        loss = nn.functional.cross_entropy(role_scores.flatten(0, 1), roles.flatten(), label_smoothing=0.01)
        loss = loss + 0.3 * nn.functional.cross_entropy(order_scores, orders, label_smoothing=0.01)
        optimiser.zero_grad()
        torch.autograd.backward(loss)
        nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimiser.step()
        schedule.step()
        is_tagged = ((role_scores.argmax(2) == roles) | (roles == IGNORED)).all(1)
        right.append((is_tagged & (order_scores.argmax(1) == orders)).float().mean().item())
        if step % 100 == 0:
            print(f"step {step}: {np.mean(right[-100:]):.1%} of new sentences right, {time.process_time():.0f} CPU s", flush=True)


def numbers(values: Tensor) -> bytes:
    return bytes(values.detach().numpy().astype("<f4").tobytes())


def stored(module: nn.Module) -> bytes:
    """A norm as it is, and a matrix as 8-bit integers with a factor and a bias for each row."""
    weight = module.get_parameter("weight").detach()
    bias = getattr(module, "bias", torch.zeros(len(weight)))
    if weight.ndim == 1:
        return numbers(weight) + numbers(bias)
    factors = weight.abs().amax(1).clamp(min=1e-9) / 127
    return numbers(factors) + numbers(bias) + bytes((weight / factors[:, None]).round().to(torch.int8).numpy().tobytes())


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--steps", type=int, default=1500, help=f"batches of {BATCH} sentences")
    parser.add_argument("--out", type=Path, default=HERE.parent / "proposer.bin")
    given = parser.parse_args()
    torch.manual_seed(0)
    torch.set_num_threads(1)
    encoder = Encoder(HERE.parent / "reader.bin", LAYERS + TUNED)
    model = Tagger(encoder)
    train(model, batches(encoder, Generator(0)), given.steps)
    layers = [part for layer in model.tuned for part in layer.get_submodule("parts").children()]
    given.out.write_bytes(b"".join(map(stored, [model.kinds, *layers, model.roles, model.orders])))


if __name__ == "__main__":
    main()
