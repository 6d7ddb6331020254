"""Ways to write in PDDL how a robot moves, with a state of its own beside its place, for the benchmark `turning`.

Each function in `MOTIONS` gives the predicates, actions and initial facts of one way, for a drawn grid (`Site`).
"""

from collections.abc import Callable
from dataclasses import replace

from .site import HEADINGS, WAYS, Action, Motion, Site, ahead, turned

AT = "(at ?r - robot ?p - place)"
LANE = "(lane ?a ?b - place)"
FACES = "(faces ?r - robot ?h - heading)"
SIDES = {"right": 1, "left": -1}


def move(name: str, parameters: str, needs: tuple[str, ...], keeps: tuple[str, ...] = ()) -> Action:
    takes, gives = ("(at ?r ?a)", "(free ?b)"), ("(at ?r ?b)", "(free ?a)")
    return Action(name, f"?a ?b - place {parameters}", needs, keeps, takes, gives, duration=2)


def extended(
    action: Action, needs: tuple[str, ...] = (), takes: tuple[str, ...] = (), gives: tuple[str, ...] = ()
) -> Action:
    return replace(action, needs=action.needs + needs, takes=action.takes + takes, gives=action.gives + gives)


def starts(site: Site) -> list[str]:
    return [f"(at {robot} {place})" for robot, place in site.starts.items()]


def quarter_turns() -> list[str]:
    return [f"(beside {heading} {turned(heading, by)})" for heading in HEADINGS for by in SIDES.values()]


def plain(site: Site) -> Motion:
    """No state beside the place."""
    lanes = [f"(lane {a} {b})" for a, b, _ in site.lanes]
    return Motion([AT, LANE], [move("drive", "", ("(lane ?a ?b)",))], starts(site) + lanes)


def plain_durative(site: Site) -> Motion:
    """No state beside the place, and moves have durations."""
    return replace(plain(site), is_durative=True)


def objects(site: Site) -> Motion:
    """Headings are objects, and a quarter turn is a step."""
    drive = move("drive", "?h - heading", ("(lane ?a ?b ?h)",), ("(faces ?r ?h)",))
    turn = Action("turn", "?g ?h - heading", ("(beside ?g ?h)",), takes=("(faces ?r ?g)",), gives=("(faces ?r ?h)",))
    init = starts(site) + quarter_turns() + [f"(lane {a} {b} {heading})" for a, b, heading in site.lanes]
    init += [f"(faces {robot} {heading})" for robot, heading in site.headings.items()]
    predicates = [AT, FACES, "(lane ?a ?b - place ?h - heading)", "(beside ?g ?h - heading)"]
    return Motion(predicates, [drive, turn], init, objects={"heading": HEADINGS})


def predicates(site: Site) -> Motion:
    """Each heading has its own predicates and actions."""
    motion = Motion([AT], [], starts(site))
    for heading in HEADINGS:
        facing = f"(facing-{heading} ?r)"
        motion.predicates += [f"(facing-{heading} ?r - robot)", f"({heading}-of ?b ?a - place)"]
        motion.actions.append(move(f"drive-{heading}", "", (f"({heading}-of ?b ?a)",), (facing,)))
        for side, by in SIDES.items():
            after = f"(facing-{turned(heading, by)} ?r)"
            motion.actions.append(Action(f"{side}-from-{heading}", "", takes=(facing,), gives=(after,)))
    motion.init += [f"({heading}-of {b} {a})" for a, b, heading in site.lanes]
    motion.init += [f"(facing-{heading} {robot})" for robot, heading in site.headings.items()]
    return motion


def pose(site: Site) -> Motion:
    """One fact has both the place and the heading."""
    takes, gives = ("(pose ?r ?a ?h)", "(free ?b)"), ("(pose ?r ?b ?h)", "(free ?a)")
    drive = Action("drive", "?a ?b - place ?h - heading", ("(lane ?a ?b ?h)",), (), takes, gives)
    before, after = ("(pose ?r ?p ?g)",), ("(pose ?r ?p ?h)",)
    turn = Action("turn", "?p - place ?g ?h - heading", ("(beside ?g ?h)",), (), before, after)
    init = quarter_turns() + [f"(lane {a} {b} {heading})" for a, b, heading in site.lanes]
    init += [f"(pose {robot} {place} {site.headings[robot]})" for robot, place in site.starts.items()]
    return Motion(
        ["(pose ?r - robot ?p - place ?h - heading)", "(lane ?a ?b - place ?h - heading)", "(beside ?g ?h - heading)"],
        [drive, turn],
        init,
        objects={"heading": HEADINGS},
        can_work=("(pose ?r ?p ?h)",),
        work_parameters="?h - heading",
    )


def lattice(site: Site) -> Motion:
    """A robot is at a node of a state lattice. The four nodes of a place hold one robot together."""
    needs = "(edge ?m ?n)", "(over ?m ?a)", "(over ?n ?b)"
    takes, gives = ("(at ?r ?m)", "(free ?b)"), ("(at ?r ?n)", "(free ?a)")
    drive = Action("drive", "?m ?n - node ?a ?b - place", needs, (), takes, gives)
    turn = Action("turn", "?m ?n - node", ("(rotation ?m ?n)",), (), takes[:1], gives[:1])
    nodes = [(place, heading) for place in site.places for heading in HEADINGS]
    init = [f"(at {robot} {place}-{site.headings[robot]})" for robot, place in site.starts.items()]
    init += [f"(edge {a}-{heading} {b}-{heading})" for a, b, heading in site.lanes]
    for place, heading in nodes:
        init.append(f"(over {place}-{heading} {place})")
        init += [f"(rotation {place}-{heading} {place}-{turned(heading, by)})" for by in SIDES.values()]
    return Motion(
        ["(at ?r - robot ?n - node)", "(edge ?m ?n - node)", "(rotation ?m ?n - node)", "(over ?n - node ?p - place)"],
        [drive, turn],
        init,
        objects={"node": [f"{place}-{heading}" for place, heading in nodes]},
        can_work=("(at ?r ?n)", "(over ?n ?p)"),
        work_parameters="?n - node",
    )


def degrees(site: Site) -> Motion:
    """The heading is a number, which wraps round at 360."""
    motion = plain(site)
    motion.functions = ["(angle ?r - robot)", "(bearing ?a ?b - place)"]
    motion.actions = [
        extended(motion.actions[0], needs=("(= (angle ?r) (bearing ?a ?b))",)),
        Action("turn-right", "", ("(< (angle ?r) 270)",), gives=("(increase (angle ?r) 90)",)),
        Action("turn-left", "", ("(> (angle ?r) 0)",), gives=("(decrease (angle ?r) 90)",)),
        Action("wrap-right", "", ("(= (angle ?r) 270)",), gives=("(assign (angle ?r) 0)",)),
        Action("wrap-left", "", ("(= (angle ?r) 0)",), gives=("(assign (angle ?r) 270)",)),
    ]
    motion.init += [f"(= (bearing {a} {b}) {90 * HEADINGS.index(heading)})" for a, b, heading in site.lanes]
    motion.init += [f"(= (angle {robot}) {90 * HEADINGS.index(heading)})" for robot, heading in site.headings.items()]
    return motion


def vector(site: Site) -> Motion:
    """The heading is a unit vector, and places have coordinates."""
    motion = plain(site)
    motion.functions = ["(dx ?r - robot)", "(dy ?r - robot)", "(x ?p - place)", "(y ?p - place)"]
    is_ahead = "(= (x ?b) (+ (x ?a) (dx ?r)))", "(= (y ?b) (+ (y ?a) (dy ?r)))"
    motion.actions = [
        extended(motion.actions[0], needs=is_ahead),
        Action("turn-right", "", gives=("(assign (dx ?r) (- 0 (dy ?r)))", "(assign (dy ?r) (dx ?r))")),
        Action("turn-left", "", gives=("(assign (dx ?r) (dy ?r))", "(assign (dy ?r) (- 0 (dx ?r)))")),
    ]
    motion.init += [f"(= (x {place}) {x}) (= (y {place}) {y})" for (x, y), place in site.names.items()]
    for robot, heading in site.headings.items():
        motion.init.append(f"(= (dx {robot}) {WAYS[heading][0]}) (= (dy {robot}) {WAYS[heading][1]})")
    return motion


def neighbour(site: Site) -> Motion:
    """A robot looks at a neighbouring place, or at its own if it faces a wall. Any turn is one step."""
    motion = plain(site)
    motion.predicates += ["(looks-at ?r - robot ?p - place)", "(straight ?a ?b ?c - place)"]
    looks = ("(looks-at ?r ?b)",), ("(looks-at ?r ?c)",)
    motion.actions = [
        extended(move("drive", "?c - place", ("(straight ?a ?b ?c)",)), (), *looks),
        Action("turn", "?a ?b ?c - place", ("(lane ?a ?c)",), ("(at ?r ?a)",), *looks),
    ]
    beyond = {(a, heading): b for a, b, heading in site.lanes}
    motion.init += [f"(straight {a} {b} {beyond.get((b, heading), b)})" for a, b, heading in site.lanes]
    for robot, place in site.starts.items():
        motion.init.append(f"(looks-at {robot} {beyond.get((place, site.headings[robot]), place)})")
    return motion


def conditional(site: Site) -> Motion:
    """A turn to the left or right has a conditional effect for each heading, and the headings are constants."""
    motion = objects(site)
    motion.actions.pop()
    for side, by in SIDES.items():
        cases = [(f"(faces ?r {heading})", f"(faces ?r {turned(heading, by)})") for heading in HEADINGS]
        effects = tuple(f"(when {old} (and (not {old}) {new}))" for old, new in cases)
        motion.actions.append(Action(f"turn-{side}", "", gives=effects))
    return replace(motion, objects={}, constants=motion.objects)


def quantified(site: Site) -> Motion:
    """No action has a heading as a parameter: quantifiers find it."""
    motion = objects(site)
    motion.actions = [move("drive", "", ("(exists (?h - heading) (and (faces ?r ?h) (lane ?a ?b ?h)))",))]
    for side, order in ("right", "?g ?h"), ("left", "?h ?g"):
        change = f"(when (and (faces ?r ?g) (clockwise {order})) (and (not (faces ?r ?g)) (faces ?r ?h)))"
        motion.actions.append(Action(f"turn-{side}", "", gives=(f"(forall (?g ?h - heading) {change})",)))
    motion.predicates.append("(clockwise ?g ?h - heading)")
    motion.init += [f"(clockwise {heading} {turned(heading, 1)})" for heading in HEADINGS]
    return motion


def durative(site: Site) -> Motion:
    """A move takes 2, a quarter turn 1 and a half turn 1.5."""
    motion = objects(site)
    motion.actions.append(replace(motion.actions[1], name="turn-round", needs=("(opposite ?g ?h)",), duration=1.5))
    motion.predicates.append("(opposite ?g ?h - heading)")
    motion.init += [f"(opposite {heading} {turned(heading, 2)})" for heading in HEADINGS]
    return replace(motion, is_durative=True)


def some_places(site: Site) -> Motion:
    """Some places have no room to turn. A ring of places with room surrounds each, so none is cut off."""
    motion = objects(site)
    turn = extended(motion.actions[1], needs=("(at ?r ?p)", "(roomy ?p)"))
    motion.actions[1] = replace(turn, parameters=f"?p - place {turn.parameters}")
    motion.predicates.append("(roomy ?p - place)")
    for cell, place in site.names.items():
        sides = [ahead(cell, heading) for heading in HEADINGS]
        corners = [ahead(ahead(cell, heading), turned(heading, 1)) for heading in HEADINGS]
        is_tight = cell[0] % 2 == cell[1] % 2 == 1 and all(other in site.names for other in sides + corners)
        if not is_tight:
            motion.init.append(f"(roomy {place})")
    return motion


def with_battery(site: Site, motion: Motion) -> Motion:
    use = ("(>= (charge ?r) 1)",), (), ("(decrease (charge ?r) 1)",)
    motion.actions = [extended(action, *use) for action in motion.actions]
    full = 8 * site.side
    refill = f"(assign (charge ?r) {full})"
    motion.actions.append(Action("recharge", "?p - place", ("(charger ?p)",), ("(at ?r ?p)",), gives=(refill,)))
    motion.predicates.append("(charger ?p - place)")
    motion.functions.append("(charge ?r - robot)")
    motion.init += [f"(charger {place})" for place in site.stations]
    for number, robot in enumerate(site.robots):
        # Every third robot may have to recharge on its way.
        motion.init.append(f"(= (charge {robot}) {full if number % 3 else 2 * site.side + 4})")
    return motion


def plain_battery(site: Site) -> Motion:
    """Moves use a battery, and there are no turns."""
    return with_battery(site, plain(site))


def battery(site: Site) -> Motion:
    """Turns use the battery as moves do."""
    return with_battery(site, objects(site))


def steering(site: Site) -> Motion:
    """No turn on the spot: a move to the side changes the heading, and one backwards keeps it."""
    motion = objects(site)
    curve = move("curve", "?g ?h - heading", ("(lane ?a ?b ?h)", "(beside ?g ?h)"))
    motion.actions[1:] = [
        extended(curve, takes=("(faces ?r ?g)",), gives=("(faces ?r ?h)",)),
        move("reverse", "?h - heading", ("(lane ?b ?a ?h)",), ("(faces ?r ?h)",)),
    ]
    return motion


def docking(site: Site) -> Motion:
    """Work at a place needs a certain heading."""
    motion = objects(site)
    motion.predicates.append("(dock ?p - place ?h - heading)")
    motion.init += [f"(dock {place} {heading})" for place, heading in site.docks.items()]
    return replace(motion, can_work=("(at ?r ?p)", "(faces ?r ?h)", "(dock ?p ?h)"), work_parameters="?h - heading")


def final_heading(site: Site) -> Motion:
    """The goal names each robot's last heading."""
    goal = [f"(faces {robot} {site.docks[trip[-1]]})" for robot, trip in site.trips.items()]
    return replace(objects(site), goal=goal)


def with_fork(motion: Motion) -> Motion:
    motion.actions = [extended(action, needs=("(raised ?r)",)) for action in motion.actions]
    motion.actions += [
        Action("raise", "", ("(not (raised ?r))",), gives=("(raised ?r)",)),
        Action("lower", "", takes=("(raised ?r)",)),
    ]
    motion.predicates.append("(raised ?r - robot)")
    return replace(motion, can_work=(*motion.can_work, "(not (raised ?r))"))


def fork(site: Site) -> Motion:
    """The fork is raised for driving, and lowered for work."""
    return with_fork(plain(site))


def fork_and_turns(site: Site) -> Motion:
    """Both a fork and a heading."""
    return with_fork(objects(site))


def gears(site: Site) -> Motion:
    """The high gear is twice as fast, but only for every fourth row and column. Work needs the low one."""
    motion = plain_durative(site)
    motion.actions = [
        move("creep", "", ("(lane ?a ?b)",), ("(in-gear ?r low)",)),
        replace(move("cruise", "", ("(fast-lane ?a ?b)",), ("(in-gear ?r high)",)), duration=1),
        Action("shift", "?g ?h - gear", ("(not (= ?g ?h))",), takes=("(in-gear ?r ?g)",), gives=("(in-gear ?r ?h)",)),
    ]
    motion.predicates += ["(in-gear ?r - robot ?g - gear)", "(fast-lane ?a ?b - place)"]
    motion.init += [f"(in-gear {robot} low)" for robot in site.robots]
    wide = {place for (x, y), place in site.names.items() if x % 4 == 0 or y % 4 == 0}
    motion.init += [f"(fast-lane {a} {b})" for a, b, _ in site.lanes if a in wide and b in wide]
    return replace(motion, constants={"gear": ["low", "high"]}, can_work=("(at ?r ?p)", "(in-gear ?r low)"))


MOTIONS: dict[str, Callable[[Site], Motion]] = {
    motion.__name__.replace("_", "-"): motion
    for motion in (
        *(plain, plain_durative, plain_battery, objects, predicates, pose, lattice, degrees, vector, neighbour),
        *(conditional, quantified, durative, some_places, battery, steering, docking, final_heading),
        *(fork, fork_and_turns, gears),
    )
}
