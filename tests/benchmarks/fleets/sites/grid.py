"""The square grid that all worlds stand on."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Size:
    robots: int
    jobs: int
    side: int


def place(x: int, y: int) -> str:
    return f"p{x}-{y}"


class Grid:
    def __init__(self, side: int) -> None:
        self.side = side
        self.half = side // 2
        self.quarters = [side // 4, 3 * side // 4]
        self.xy = {place(x, y): (x, y) for x in range(side) for y in range(side)}

    def blocks(self, a: str, b: str) -> int:
        """The distance if there are no walls."""
        return sum(abs(u - v) for u, v in zip(self.xy[a], self.xy[b], strict=True))
