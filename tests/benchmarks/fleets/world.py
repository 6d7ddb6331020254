"""A world folder in the making."""

from dataclasses import dataclass, field
from pathlib import Path


@dataclass
class World:
    """A domain and the parts of its problem. The first type in `objects` is that of the robots."""

    domain: str
    objects: dict[str, list[str]]
    init: list[str] = field(default_factory=list)
    goal: list[str] = field(default_factory=list)
    metric: str = "(total-time)"

    def problem(self) -> str:
        name = self.domain.split("(domain ")[1].split(")")[0]
        declared = [f"{' '.join(names)} - {kind}" for kind, names in self.objects.items()]
        objects, init, goal = ("\n    ".join(lines) for lines in (declared, self.init, self.goal))
        metric = f"\n  (:metric minimize {self.metric})" if self.metric else ""
        return (
            f"(define (problem day) (:domain {name})\n  (:objects\n    {objects})\n"
            f"  (:init\n    {init})\n  (:goal (and\n    {goal})){metric})\n"
        )

    def write(self, folder: Path) -> None:
        write_world(folder, self.domain, self.problem(), next(iter(self.objects)))


def write_world(folder: Path, domain: str, problem: str, agent_type: str) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "domain.pddl").write_text(domain)
    (folder / "problem.pddl").write_text(problem)
    (folder / "world.toml").write_text(f'version = 1\nagent_types = ["{agent_type}"]\n')


def domain(name: str) -> str:
    return (Path(__file__).parent / "domains" / f"{name}.pddl").read_text()


def names(prefix: str, count: int) -> list[str]:
    return [f"{prefix}{number}" for number in range(count)]
