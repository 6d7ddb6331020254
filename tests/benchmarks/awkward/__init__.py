"""Awkward but legitimate sites, and a checker of their runs and reasons that reads no PDDL."""
