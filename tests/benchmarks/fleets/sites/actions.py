"""Action schemas that can be extended, and their PDDL."""

from dataclasses import astuple, dataclass, replace


def split(formulas: str) -> list[str]:
    """The PDDL formulas of a list such as "at ?r ?a, -empty ?r", where a minus negates."""
    parts = [part.strip() for part in formulas.split(",")]
    return [f"(not ({part[1:]}))" if part[0] == "-" else f"({part})" for part in parts if part]


def joined(formulas: str, frame: str = "{}") -> str:
    return " ".join(frame.format(formula) for formula in split(formulas))


def typed(letters: str, types: dict[str, str]) -> str:
    """Variables are single letters, and `types` says which letters stand for which type."""
    return " ".join(f"?{letter} - {kind}" for letter in letters for kind, group in types.items() if letter in group)


@dataclass(frozen=True)
class Action:
    """Conditions and effects are lists for `split`."""

    letters: str = ""
    duration: str = ""
    needs: str = ""
    during: str = ""
    start: str = ""
    end: str = ""

    def plus(self, more: "Action") -> "Action":
        return Action(
            letters=self.letters + more.letters,
            duration=more.duration or self.duration,
            needs=f"{self.needs},{more.needs}",
            during=f"{self.during},{more.during}",
            start=f"{self.start},{more.start}",
            end=f"{self.end},{more.end}",
        )

    def renamed(self, old: str, new: str) -> "Action":
        """With another letter, and so another type, for one parameter."""
        letters, *formulas = astuple(self)
        return Action(letters.replace(old, new), *(text.replace(f"?{old}", f"?{new}") for text in formulas))

    def instantaneous(self) -> "Action":
        return replace(self, duration="1", needs=f"{self.needs},{self.during}", during="")

    def durative(self, name: str, types: dict[str, str]) -> str:
        return (
            f"\n (:durative-action {name} :parameters ({typed(self.letters, types)})"
            f" :duration (= ?duration {self.duration})"
            f"\n  :condition (and {joined(self.needs, '(at start {})')} {joined(self.during, '(over all {})')})"
            f"\n  :effect (and {joined(self.start, '(at start {})')} {joined(self.end, '(at end {})')}))"
        )

    def classical(self, name: str, types: dict[str, str]) -> str:
        return (
            f"\n (:action {name} :parameters ({typed(self.letters, types)})"
            f"\n  :precondition (and {joined(f'{self.needs},{self.during}')})"
            f"\n  :effect (and {joined(f'{self.start},{self.end}')}))"
        )
