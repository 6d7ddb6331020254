"""Drive a lamma team from Python, and carry out its robots' steps.

`Team` starts a team and hands it missions. `Executor` maps PDDL actions to your functions.
"""

from ._executor import Executor, Failed, Step, Unknown
from ._team import Event, LammaError, Mission, Reading, Robot, Rule, Status, Team

__all__ = ["Event", "Executor", "Failed", "LammaError", "Mission", "Reading", "Robot", "Rule", "Status", "Step", "Team", "Unknown"]
