"""A small site for tests: its world's files, and an executor that keeps the true state apart from the team's belief.

Places p0, p1, … lie on a ring. Moving takes two units of time and of charge, and p0 has the charger.
"""

import threading
import time
from collections.abc import Callable
from pathlib import Path

from lamma import Executor, Failed, Step

FULL = 40
DOMAIN = f"""(define (domain yard)
  (:requirements :typing :durative-actions :fluents :timed-initial-literals)
  (:types cart box place)
  (:predicates (at ?r - cart ?p - place) (road ?a ?b - place) (stored ?p - place ?b - box)
               (loaded ?r - cart ?b - box) (unladen ?r - cart) (socket ?p - place) (released ?b - box))
  (:functions (charge ?r - cart))
  (:durative-action move :parameters (?r - cart ?a ?b - place) :duration (= ?duration 2)
    :condition (and (at start (at ?r ?a)) (at start (road ?a ?b)) (at start (>= (charge ?r) 2)))
    :effect (and (at start (not (at ?r ?a))) (at end (at ?r ?b)) (at end (decrease (charge ?r) 2))))
  (:durative-action lift :parameters (?r - cart ?b - box ?p - place) :duration (= ?duration 1)
    :condition (and (over all (at ?r ?p)) (at start (stored ?p ?b)) (at start (unladen ?r)) (at start (released ?b)))
    :effect (and (at start (not (stored ?p ?b))) (at start (not (unladen ?r))) (at end (loaded ?r ?b))))
  (:durative-action lower :parameters (?r - cart ?b - box ?p - place) :duration (= ?duration 1)
    :condition (and (over all (at ?r ?p)) (at start (loaded ?r ?b)))
    :effect (and (at start (not (loaded ?r ?b))) (at end (unladen ?r)) (at end (stored ?p ?b))))
  (:durative-action refill :parameters (?r - cart ?p - place) :duration (= ?duration 3)
    :condition (and (over all (at ?r ?p)) (at start (socket ?p)))
    :effect (at end (assign (charge ?r) {FULL}))))
"""


def cart_facts(cart: str, place: str) -> list[str]:
    return [f"(at {cart} {place})", f"(unladen {cart})", f"(= (charge {cart}) {FULL})"]


def box_facts(box: str, place: str) -> list[str]:
    return [f"(stored {place} {box})", f"(released {box})"]


def edit(path: str | Path, old: str, new: str) -> None:
    text = Path(path).read_text()
    assert old in text, old
    Path(path).write_text(text.replace(old, new))


class Yard:
    """`before` is called at the start of each step, and may block or raise."""

    def __init__(self, carts: dict[str, str], boxes: dict[str, str], places: int = 6) -> None:
        self.carts, self.boxes = dict(carts), dict(boxes)
        self.places = [f"p{number}" for number in range(places)]
        self.steps: list[tuple[float, str]] = []
        self.illegal: list[str] = []
        self.before: Callable[[Step], object] = lambda _: None
        self.lock = threading.Lock()
        self.executor = Executor()
        for action in ("move", "lift", "lower", "refill"):
            self.executor.action(action)(self.perform)

    def write(self, folder: str = "world", settings: str = "") -> None:
        ring = zip(self.places, self.places[1:] + self.places[:1], strict=True)
        facts = ["(socket p0)", *(f"(road {a} {b}) (road {b} {a})" for a, b in ring)]
        facts += [fact for cart in self.carts.items() for fact in cart_facts(*cart)]
        facts += [fact for box in self.boxes.items() for fact in box_facts(*box)]
        kinds = (self.carts, "cart"), (self.boxes, "box"), (self.places, "place")
        objects = "\n".join(f"{' '.join(names)} - {kind}" for names, kind in kinds if names)
        init = "\n".join(facts)
        problem = f"(define (problem site) (:domain yard)\n(:objects\n{objects})\n(:init\n{init}))\n"
        toml = f'agent_types = ["cart"]\n{settings}\n[phrases]\nstored = ["bring {{1}} to {{0}}"]\n'
        Path(folder).mkdir(parents=True)
        for name, text in ("domain.pddl", DOMAIN), ("problem.pddl", problem), ("world.toml", toml):
            Path(folder, name).write_text(text)

    def perform(self, step: Step, *args: str) -> None:
        cart, text = step.robot, " ".join([step.robot, step.action, *args])
        self.steps.append((time.monotonic(), text))
        self.before(step)
        with self.lock:
            origin = {"lift": args[-1], "lower": cart}.get(step.action)
            here = args[0] if step.action == "move" else args[-1]
            if self.carts[cart] != here or (origin and self.boxes[args[0]] != origin):
                self.illegal.append(text)
                raise Failed("it is not there")
            if step.action == "move":
                self.carts[cart] = args[1]
            elif origin:
                self.boxes[args[0]] = cart if step.action == "lift" else here

    def started(self, words: str) -> list[float]:
        """When the steps with these words began."""
        return [when for when, text in self.steps if words in text]
