"""The codes of the findings about reasons."""

FALSE = "false-reason"
UNREADABLE = "unreadable-reason"
IN_PDDL = "reason-in-pddl"
MISSING = "no-reason"

# The findings that one of issue 149's faults explains. They are listed apart.
APPOINTMENT = "149-appointment"
LATE_ROBOT = "149-late-robot"
HAND_OVER = "149-hand-over"
EARLY_FINISH = "149-early-finish"
KNOWN_FAULTS = {APPOINTMENT, LATE_ROBOT, HAND_OVER, EARLY_FINISH}

ABOUT_REASONS = {FALSE, UNREADABLE, IN_PDDL, MISSING, *KNOWN_FAULTS}
