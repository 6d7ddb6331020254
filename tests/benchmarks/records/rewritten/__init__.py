"""Other PDDL encodings of the random sites, one for each of five families. Each keeps the meaning of the site file."""

from records.rewritten import crew, everything, full, ordered, tool

ENCODINGS = {
    "crew": crew.encode,
    "tool": tool.encode,
    "ordered": ordered.encode,
    "full": full.encode,
    "all": everything.encode,
}
