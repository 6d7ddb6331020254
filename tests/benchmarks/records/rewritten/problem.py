"""A world whose problem is put together fact by fact."""

from collections import defaultdict
from pathlib import Path


def atom(*words: str) -> str:
    return f"({' '.join(words)})"


def job_object(job: str) -> str:
    return job.replace(" ", "-")


class World:
    def __init__(self, name: str, robot_type: str, domain: str) -> None:
        self.name, self.robot_type, self.domain = name, robot_type, domain
        self.objects: dict[str, list[str]] = defaultdict(list)
        self.init: list[str] = []
        self.goal: list[str] = []

    def fact(self, *words: str) -> None:
        self.init.append(atom(*words))

    def value(self, number: float, *words: str) -> None:
        self.init.append(f"(= {atom(*words)} {number:.10g})")

    def timed(self, time: float, literal: str) -> None:
        self.init.append(f"(at {time:.10g} {literal})")

    def write(self, folder: Path) -> None:
        lines = [f"(define (problem shift) (:domain {self.name})", "  (:objects"]
        lines += [f"    {' '.join(names)} - {kind}" for kind, names in self.objects.items()]
        lines += ["  )", "  (:init", *(f"    {fact}" for fact in self.init), "  )"]
        lines += ["  (:goal (and", *(f"    {fact}" for fact in self.goal), "  ))"]
        lines += ["  (:metric minimize (total-time)))", ""]
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "domain.pddl").write_text(f"(define (domain {self.name}){self.domain})\n")
        (folder / "problem.pddl").write_text("\n".join(lines))
        (folder / "world.toml").write_text(f'version = 1\nagent_types = ["{self.robot_type}"]\n')
