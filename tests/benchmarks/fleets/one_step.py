"""Writes a team's rule into a temporal task: a robot does one step at a time."""

from rewriting import Tree, parse, sections, text, typed

IDLE = "robot-is-idle"


def robot_types(domain: Tree, agent_types: list[str]) -> set[str]:
    """The agent types and all below them."""
    declared = list(typed(sections(domain, ":types")[0][1:]))
    kinds = set(agent_types)
    while more := {kind for kind, parent in declared if parent in kinds} - kinds:
        kinds |= more
    return kinds


def conjoin(action: Tree, key: str, parts: list[Tree]) -> None:
    at = action.index(key) + 1
    old = action[at]
    action[at] = [*old, *parts] if old[0] == "and" else ["and", old, *parts]


def rewrite(domain_text: str, problem_text: str, agent_types: list[str]) -> tuple[str, str]:
    """Each action takes a fact of every robot among its parameters at its start, and gives it back at its end."""
    domain = parse(domain_text.lower())
    problem = parse(problem_text.lower())
    kinds = robot_types(domain, agent_types)

    def facts(declarations: Tree) -> list[Tree]:
        return [[IDLE, name] for name, kind in typed(declarations) if kind in kinds]

    sections(domain, ":predicates")[0].append([IDLE, "?r", "-", "object"])
    for action in sections(domain, ":durative-action"):
        for fact in facts(action[action.index(":parameters") + 1]):
            conjoin(action, ":condition", [["at", "start", fact]])
            conjoin(action, ":effect", [["at", "start", ["not", fact]], ["at", "end", fact]])
    sections(problem, ":init")[0].extend(facts(sections(problem, ":objects")[0][1:]))
    return text(domain) + "\n", text(problem) + "\n"
