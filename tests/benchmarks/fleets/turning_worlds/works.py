"""Ways to write in PDDL what the robots have to do, for the benchmark `turning`.

Each function in `WORKS` gives one such part of a world, for a drawn grid (`Site`) and a way to move (`Motion`). Some
have a state of the robot that only work changes, such as its tool.
"""

from collections.abc import Callable
from dataclasses import replace

from .motions import extended
from .site import Action, Motion, Part, Site

TOOLS = ["brush", "drill", "probe"]


def on_the_spot(motion: Motion, name: str, parameters: str) -> Action:
    return Action(name, f"{parameters} ?p - place {motion.work_parameters}", keeps=motion.can_work)


def errand_sites(site: Site) -> Part:
    """The errands of `r0` are `r0-1` and `r0-2`."""
    places = {f"{robot}-{turn}": place for robot, trip in site.trips.items() for turn, place in enumerate(trip, 1)}
    return Part(
        ["(errand-at ?e - errand ?p - place)", "(follows ?e ?d - errand)", "(done ?e - errand)"],
        [],
        [f"(errand-at {errand} {place})" for errand, place in places.items()],
        objects={"errand": list(places)},
        goal=[f"(done {errand})" for errand in places],
    )


def errands(site: Site, motion: Motion) -> Part:
    """Each robot has two errands, and an errand needs the last one done."""
    work = errand_sites(site)
    needs = "(errand-of ?e ?r)", "(errand-at ?e ?p)", "(follows ?e ?d)", "(done ?d)"
    work.actions.append(extended(on_the_spot(motion, "serve", "?e ?d - errand"), needs, gives=("(done ?e)",)))
    work.predicates.append("(errand-of ?e - errand ?r - robot)")
    work.objects["errand"].append("begin")
    work.init.append("(done begin)")
    for robot in site.robots:
        for errand, before in (f"{robot}-1", "begin"), (f"{robot}-2", f"{robot}-1"):
            work.init.append(f"(errand-of {errand} {robot}) (follows {errand} {before})")
    return work


def next_errand(site: Site, motion: Motion) -> Part:
    """A fact names each robot's next errand."""
    work = errand_sites(site)
    needs, gives = ("(errand-at ?e ?p)", "(follows ?f ?e)"), ("(next ?r ?f)", "(done ?e)")
    work.actions.append(extended(on_the_spot(motion, "serve", "?e ?f - errand"), needs, ("(next ?r ?e)",), gives))
    work.predicates.append("(next ?r - robot ?e - errand)")
    work.objects["errand"].append("rest")
    for robot in site.robots:
        work.init.append(f"(next {robot} {robot}-1) (follows {robot}-2 {robot}-1) (follows rest {robot}-2)")
    return work


def last_next(site: Site, motion: Motion) -> Part:
    """As `next_errand`, without `done`: the goal is each robot's last `next` fact."""
    work = next_errand(site, motion)
    work.predicates.remove("(done ?e - errand)")
    work.actions = [replace(work.actions[0], gives=("(next ?r ?f)",))]
    return replace(work, goal=[f"(next {robot} rest)" for robot in site.robots])


def with_tools(site: Site, motion: Motion, change: Action) -> Part:
    work = errands(site, motion)
    serve = extended(work.actions[0], needs=("(needs ?e ?t)", "(holds ?r ?t)"))
    work.actions = [
        replace(serve, parameters=f"{serve.parameters} ?t - tool"),
        extended(change, ("(not (= ?t ?u))",), ("(holds ?r ?t)",), ("(holds ?r ?u)",)),
    ]
    work.predicates += ["(holds ?r - robot ?t - tool)", "(needs ?e - errand ?t - tool)"]
    work.objects["tool"] = TOOLS
    for number, robot in enumerate(site.robots):
        # A robot changes its tool once or twice.
        held, first, second = (TOOLS[(number + by) % 3] for by in (0, number % 2, 2))
        work.init.append(f"(holds {robot} {held}) (needs {robot}-1 {first}) (needs {robot}-2 {second})")
    return work


def tool(site: Site, motion: Motion) -> Part:
    """An errand needs a tool, which is changed anywhere."""
    return with_tools(site, motion, Action("change", "?t ?u - tool"))


def tool_station(site: Site, motion: Motion) -> Part:
    """Tools are changed at stations."""
    work = with_tools(site, motion, extended(on_the_spot(motion, "change", "?t ?u - tool"), ("(rack ?p)",)))
    work.predicates.append("(rack ?p - place)")
    work.init += [f"(rack {place})" for place in site.stations]
    return work


def deliveries(site: Site, motion: Motion) -> Part:
    """There are as many loads as robots, and any robot may take any."""
    lies, carries = ("(tote-at ?t ?p)", "(empty ?r)"), ("(carries ?r ?t)",)
    trips = {f"t{number}": trip for number, trip in enumerate(site.trips.values())}
    return Part(
        ["(tote-at ?t - tote ?p - place)", "(carries ?r - robot ?t - tote)", "(empty ?r - robot)"],
        [
            extended(on_the_spot(motion, "load", "?t - tote"), takes=lies, gives=carries),
            extended(on_the_spot(motion, "unload", "?t - tote"), takes=carries, gives=lies),
        ],
        [f"(empty {robot})" for robot in site.robots] + [f"(tote-at {tote} {trip[0]})" for tote, trip in trips.items()],
        objects={"tote": list(trips)},
        goal=[f"(tote-at {tote} {trip[1]})" for tote, trip in trips.items()],
    )


WORKS: dict[str, Callable[[Site, Motion], Part]] = {
    work.__name__.replace("_", "-"): work for work in (errands, next_errand, last_next, tool, tool_station, deliveries)
}
