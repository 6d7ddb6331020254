"""The codes of the findings about reasons."""

FALSE = "false-reason"
UNREADABLE = "unreadable-reason"
IN_PDDL = "reason-in-pddl"
MISSING = "no-reason"

ABOUT_REASONS = {FALSE, UNREADABLE, IN_PDDL, MISSING}
