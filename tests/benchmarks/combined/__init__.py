"""Random sites under arrivals, faults and overload, and a checker of their runs that reads no PDDL."""
