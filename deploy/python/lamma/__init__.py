"""Run lamma from Python, drive a standing team, and carry out its robots' steps.

`run`, `solve` and `study` return results that a notebook shows as reports. `write_world` turns a site into PDDL.
`Team` starts a team and hands it missions. `Executor` maps PDDL actions to your functions.
`serve_allocator` makes a function the team's allocator.
"""

from ._allocator import Assignment, Job, Situation, serve_allocator
from ._executor import Executor, Failed, Step, Unknown
from ._jobs import JobResult, Receipt
from ._run import (
    Deviation,
    FaultResult,
    Handover,
    Interval,
    PlanStep,
    Result,
    Strike,
    run,
    solve,
)
from ._site import write_world
from ._socket import LammaError
from ._study import Study, study
from ._team import (
    Alarm,
    Event,
    LeftFact,
    Metrics,
    Mission,
    Overload,
    Reading,
    Robot,
    Rule,
    Shares,
    Status,
    Team,
    Tidy,
    Times,
)

__version__ = "0.3.0"

__all__ = [
    "Alarm",
    "Assignment",
    "Deviation",
    "Event",
    "Executor",
    "Failed",
    "FaultResult",
    "Handover",
    "Interval",
    "Job",
    "JobResult",
    "LammaError",
    "LeftFact",
    "Metrics",
    "Mission",
    "Overload",
    "PlanStep",
    "Reading",
    "Receipt",
    "Result",
    "Robot",
    "Rule",
    "Shares",
    "Situation",
    "Status",
    "Step",
    "Strike",
    "Study",
    "Team",
    "Tidy",
    "Times",
    "Unknown",
    "__version__",
    "run",
    "serve_allocator",
    "solve",
    "study",
    "write_world",
]
