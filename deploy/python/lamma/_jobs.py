"""The table of jobs, of a run or a standing team."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, fields
from typing import Any


@dataclass(frozen=True)
class JobResult:
    """What has become of a job. `start` and `end` are `None` unless steps have done it, and exclude the way there."""

    name: str
    state: str
    """done, missed (required, but not done), skipped (optional), undiscovered or, in a standing team, open."""
    robots: tuple[str, ...]
    start: float | None
    end: float | None
    arrived: float | None
    """`None` if it was never discovered."""
    deadline: float | None
    reward: float | None
    reason: str | None
    """Why it was not done, or how late it is."""
    place: str | None = None
    """Where it is done, or where its load goes."""
    due: float | None = None
    mission: str | None = None
    """In a standing team, the id of its mission."""
    expected_end: float | None = None
    """When the team's plan ends an open job."""


@dataclass(frozen=True)
class Receipt:
    """What has become of rows. The jobs are listed by the ids of their missions, and the shifts by their robots."""

    added: list[str] = field(hash=False)
    changed: list[str] = field(hash=False)
    unchanged: list[str] = field(hash=False)
    finished: list[str] = field(hash=False)
    """Ended earlier, and not repeated."""
    shifts: list[str] = field(hash=False)


def job_result(job: Mapping[str, Any]) -> JobResult:
    known: dict[str, Any] = {it.name: job.get(it.name) for it in fields(JobResult)}
    known["robots"] = tuple(job["robots"])
    return JobResult(**known)
