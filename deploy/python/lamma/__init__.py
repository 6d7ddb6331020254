"""Drive a lamma team from Python, and carry out its robots' steps.

`Team` starts a team and hands it missions. `Executor` maps PDDL actions to your functions.
`serve_allocator` makes a function the team's allocator.
"""

from ._allocator import Assignment, Job, Situation, serve_allocator
from ._executor import Executor, Failed, Step, Unknown
from ._socket import LammaError
from ._team import (
    Event,
    LeftFact,
    Metrics,
    Mission,
    Reading,
    Robot,
    Rule,
    Shares,
    Status,
    Team,
    Tidy,
    Times,
)

__all__ = [
    "Assignment",
    "Event",
    "Executor",
    "Failed",
    "Job",
    "LammaError",
    "LeftFact",
    "Metrics",
    "Mission",
    "Reading",
    "Robot",
    "Rule",
    "Shares",
    "Situation",
    "Status",
    "Step",
    "Team",
    "Tidy",
    "Times",
    "Unknown",
    "serve_allocator",
]
