"""The benchmark of `service.py` on three smaller floors, told in other words: every fact has its arguments reversed, and
places are `taken` or not where they were `free`. Takes the arguments of that script."""

import re
import sys

import service

FLOOR = ["L..D.....", ". s c w .", ".   n   ?", ". a . z .", "...D.....", ". s . z !", "c..D....L"]


class Reversed(service.Wording):
    def files(self, site: service.Site) -> dict[str, str]:
        domain, problem, settings = super().files(site).values()
        taken = " ".join(f"(taken {place})" for place in site.named("place") if f"(free {place})" not in site.facts)
        problem = re.sub(r"\(free \S+\)", "", problem).replace("(:init ", f"(:init {taken}")
        domain = domain.replace("(free ?p - place)", "(taken ?p - place)")
        domain = domain.replace(":typing", ":typing :negative-preconditions")
        return dict(zip(service.FILES, map(self.say, (domain, problem, settings)), strict=True))

    def say(self, text: str) -> str:
        text = re.sub(r"\(not \(free ([^\s()]+)\)\)", r"(taken \1)", text)
        text = re.sub(r"\(free ([^\s()]+)\)", r"(not (taken \1))", text)
        names = "|".join(re.findall(r"\(([a-z-]+) ", service.PREDICATES))
        return re.sub(rf"\(({names}) ([^()]+)\)", lambda fact: f"({fact[1]} {reverse(fact[2])})", text)


def reverse(arguments: str) -> str:
    """In a declaration, each keeps its type."""
    groups = re.findall(r"(.+?) - (\S+)", arguments)
    typed = [f"{name} - {kind}" for names, kind in groups for name in names.split()]
    return " ".join(reversed(typed or arguments.split()))


if __name__ == "__main__":
    sys.exit(service.main(FLOOR, 3, Reversed()))
