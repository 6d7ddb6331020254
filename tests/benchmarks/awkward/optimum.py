"""Compares a small run without faults with an exhaustive search."""

from collections import Counter
from collections.abc import Iterator

from combined.rules import Finding

from awkward.schedules import best_score
from awkward.trial import Run


def check(run: Run, tally: Counter[str]) -> Iterator[Finding]:
    if run.faults or len(run.case.site["jobs"]) > 5 or len(run.site.robots) > 6 or (best := best_score(run.site)) is None:
        return
    tally["compared with an exhaustive search"] += 1
    (required, reward, _), makespan = best, -best[2]
    got, outcome = run.score(), run.result["outcome"]
    has_all = required == sum(job.is_required for job in run.site.jobs.values())
    bound = (run.result.get("plan") or {}).get("makespan_lower_bound", 0)
    if outcome != "success":
        if has_all:
            code = "false-proof" if outcome == "infeasible" else "gave-up-on-feasible"
            yield code, f"makespan {makespan:.3f} exists; {run.result['reason']}"
    elif reward > got[1] + 1e-6:
        yield "less-reward", f"{got[1]}, but {reward} is possible"
    elif has_all and reward == got[1] and bound > makespan + 0.03:
        yield "false-bound", f"the bound is {bound}, but {makespan:.3f} is possible"
    elif has_all and reward == got[1] and -got[2] > makespan * 1.02 + 0.03:
        yield "longer", f"{-got[2]:.3f}, but {makespan:.3f} is possible"
    else:
        tally["as good as the exhaustive search"] += 1
