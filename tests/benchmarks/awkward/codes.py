"""The codes of the findings about reasons."""

FALSE = "false-reason"
UNREADABLE = "unreadable-reason"
IN_PDDL = "reason-in-pddl"
MISSING = "no-reason"

# The findings that one of issue 149's faults explains. They are listed apart.
APPOINTMENT = "known-appointment"
LATE_ROBOT = "known-late-robot"
HAND_OVER = "known-hand-over"
EARLY_FINISH = "known-early-finish"
KNOWN_FAULTS = {APPOINTMENT, LATE_ROBOT, HAND_OVER, EARLY_FINISH}

ABOUT_REASONS = {FALSE, UNREADABLE, IN_PDDL, MISSING, *KNOWN_FAULTS}
