"""A network that gives each token a role and the sentence a class. `../../network/src/roles.rs` runs it.

The three lower layers of `reader.bin` stay frozen. A copy of its next two layers is fine-tuned.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import torch
from encoder import HEADS, LAYERS, WIDTH, Encoder, Pair
from torch import Tensor, nn

HERE = Path(__file__).parent
TUNED = 2
BATCH = 24
IGNORED = -100
# The id, the mark and the role of each token, and the class of the sentence.
Example = tuple[list[tuple[int, int, int]], int]


@dataclass(frozen=True)
class Shape:
    marks: int
    roles: int
    classes: int


def shipped_encoder() -> Encoder:
    return Encoder(HERE.parent / "reader.bin", LAYERS + TUNED)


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
    def __init__(self, encoder: Encoder, shape: Shape) -> None:
        super().__init__()
        self.tokens = torch.tensor(encoder.embeddings, dtype=torch.float32)
        self.positions = torch.tensor(encoder.positions, dtype=torch.float32)
        self.norm = loaded(nn.LayerNorm(WIDTH, eps=1e-12), encoder.norm)
        self.frozen = nn.Sequential(*map(Layer, encoder.layers[:LAYERS]))
        self.marks = nn.Embedding(shape.marks, WIDTH)
        nn.init.zeros_(self.marks.weight)
        self.tuned = nn.Sequential(*map(Layer, encoder.layers[LAYERS:]))
        self.roles = nn.Linear(WIDTH, shape.roles)
        self.classes = nn.Linear(WIDTH, shape.classes)

    def forward(self, ids: Tensor, marks: Tensor) -> tuple[Tensor, Tensor]:
        with torch.no_grad():
            x = self.frozen(self.norm(self.tokens[ids] + self.positions[: ids.shape[1]]))
        x = self.tuned(nn.functional.dropout(x, 0.1, self.training) + self.marks(marks))
        return self.roles(x), self.classes(x[:, 0])


def batches(examples: Iterator[Example]) -> Iterator[tuple[Tensor, Tensor]]:
    """Sentences of one length, so that nothing is padded."""
    waiting: dict[int, list[Example]] = {}
    for example in examples:
        length = len(example[0])
        waiting.setdefault(length, []).append(example)
        if len(waiting[length]) == BATCH:
            tokens, classes = zip(*waiting.pop(length), strict=True)
            yield torch.tensor(tokens), torch.tensor(classes)


def train(model: Tagger, data: Iterator[tuple[Tensor, Tensor]], steps: int) -> None:
    new = [*model.marks.parameters(), *model.roles.parameters(), *model.classes.parameters()]
    optimiser = torch.optim.AdamW([{"params": model.tuned.parameters()}, {"params": new}], fused=True)
    schedule = torch.optim.lr_scheduler.OneCycleLR(optimiser, [5e-4, 5e-3], steps, pct_start=0.08, anneal_strategy="linear", cycle_momentum=False)
    right = []
    for step in range(1, steps + 1):
        tokens, classes = next(data)
        ids, marks, roles = tokens.unbind(2)
        role_scores, class_scores = model(ids, marks)
        loss = nn.functional.cross_entropy(role_scores.flatten(0, 1), roles.flatten(), label_smoothing=0.01)
        loss = loss + 0.3 * nn.functional.cross_entropy(class_scores, classes, label_smoothing=0.01)
        optimiser.zero_grad()
        torch.autograd.backward(loss)
        nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        optimiser.step()
        schedule.step()
        is_tagged = ((role_scores.argmax(2) == roles) | (roles == IGNORED)).all(1)
        right.append((is_tagged & (class_scores.argmax(1) == classes)).float().mean().item())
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


def trained(encoder: Encoder, shape: Shape, examples: Iterator[Example], steps: int) -> bytes:
    """The weight file after so many batches."""
    torch.manual_seed(0)
    model = Tagger(encoder, shape)
    train(model, batches(examples), steps)
    layers = [part for layer in model.tuned for part in layer.get_submodule("parts").children()]
    return b"".join(map(stored, [model.marks, *layers, model.roles, model.classes]))
