"""The domain of `generated.py`, put together from a kind of load and a set of features."""

LOADS = ("single", "weight", "room", "slots", "counter")
FEATURES = ("battery", "crane", "windows", "exclusive")
# Doors stay open, or close behind each robot. The lift has two seats. Some parcels must be delivered before others.
TWISTS = ("doors", "closing doors", "seats", "precedence")
# Each is negated or not, by the renaming.
POLAR = ("free", "empty", "vacant", "idle", "open", "delivered", "ajar")

DECLARATIONS = """\
(define (domain mixed)
  (:requirements :typing :durative-actions :numeric-fluents :timed-initial-literals)
  (:types robot place parcel slot level crane door)
  (:predicates (robot-at ?r - robot ?p - place) (road ?a ?b - place) (free ?p - place) (charger ?p - place)
    (parcel-at ?x - parcel ?p - place) (address ?x - parcel ?p - place) (delivered ?x - parcel)
    (carries ?r - robot ?x - parcel) (empty ?r - robot)
    (has ?r - robot ?s - slot) (vacant ?s - slot) (fills ?x - parcel ?s - slot)
    (count ?r - robot ?n - level) (next ?n ?m - level)
    (idle ?k - crane) (serves ?k - crane ?p - place) (open ?p - place)
    (doorway ?d - door ?a ?b - place) (ajar ?d - door) (follows ?x ?y - parcel)
    (cabin ?p - place) (shaft ?a ?b - place) (inside ?r - robot))
  (:functions (length ?a ?b - place) (charge ?r - robot) (weight ?x - parcel) (load ?r - robot) (room ?r - robot)
    (travel-time ?a ?b - place) (riders))
"""

# For each kind of load: further parameters, and what picking up and dropping need and do.
CARRYING = {
    "single": ("", ["(empty ?r)"], ["(not (empty ?r))"], [], ["(empty ?r)"]),
    "weight": (
        "",
        ["(<= (+ (load ?r) (weight ?x)) 5)"],
        ["(increase (load ?r) (weight ?x))"],
        [],
        ["(decrease (load ?r) (weight ?x))"],
    ),
    "room": (
        "",
        ["(>= (room ?r) (weight ?x))"],
        ["(decrease (room ?r) (weight ?x))"],
        [],
        ["(increase (room ?r) (weight ?x))"],
    ),
    "slots": (
        " ?s - slot",
        ["(has ?r ?s)", "(vacant ?s)"],
        ["(not (vacant ?s))", "(fills ?x ?s)"],
        ["(has ?r ?s)", "(fills ?x ?s)"],
        ["(vacant ?s)", "(not (fills ?x ?s))"],
    ),
    "counter": (
        " ?n ?m - level",
        ["(count ?r ?n)", "(next ?n ?m)"],
        ["(not (count ?r ?n))", "(count ?r ?m)"],
        ["(count ?r ?m)", "(next ?n ?m)"],
        ["(not (count ?r ?m))", "(count ?r ?n)"],
    ),
}
PICK, DROP, RECHARGE = 1, 3, 6
PUSH, BOARD, HOIST = 2, 1, 4
SEATS = 2
WIDTH, HEIGHT = 4, 3
LONGEST_ROAD = 4
# Enough for the three legs from a dock to a parcel, to its address and back.
FULL = LONGEST_ROAD * (3 * (WIDTH + HEIGHT - 2) + 2)


def at(when: str, parts: list[str]) -> list[str]:
    return [f"(at {when} {part})" for part in parts]


def action(name: str, parameters: str, duration: object, needs: list[str], does: list[str]) -> str:
    return (
        f"  (:durative-action {name}\n    :parameters (?r - robot {parameters})\n"
        f"    :duration (= ?duration {duration})\n"
        f"    :condition (and {' '.join(needs)})\n    :effect (and {' '.join(does)}))\n"
    )


STAYS = ["(over all (robot-at ?r ?p))"]


def moves(features: set[str], scale: int) -> str:
    battery, exclusive = "battery" in features, "exclusive" in features
    needs = ["(robot-at ?r ?a)"] + ["(free ?b)"] * exclusive + ["(>= (charge ?r) (length ?a ?b))"] * battery
    start = ["(not (robot-at ?r ?a))"] + ["(not (free ?b))"] * exclusive
    start += ["(decrease (charge ?r) (length ?a ?b))"] * battery
    does = at("start", start) + at("end", ["(robot-at ?r ?b)"] + ["(free ?a)"] * exclusive)
    actions = action("drive", "?a ?b - place", "(travel-time ?a ?b)", at("start", [*needs, "(road ?a ?b)"]), does)
    if features & {"doors", "closing doors"}:
        needs = at("start", [*needs, "(doorway ?d ?a ?b)", "(ajar ?d)"])
        does += at("start", ["(not (ajar ?d))"] * ("closing doors" in features))
        actions += action("pass", "?a ?b - place ?d - door", "(travel-time ?a ?b)", needs, does)
        needs = STAYS + at("start", ["(doorway ?d ?p ?b)"])
        actions += action("push", "?p ?b - place ?d - door", PUSH * scale, needs, at("end", ["(ajar ?d)"]))
    return actions


def lift(exclusive: bool, scale: int) -> str:
    waits = ["(over all (cabin ?p))"]
    needs = waits + at("start", ["(robot-at ?r ?p)", f"(< (riders) {SEATS})"])
    does = at("start", ["(not (robot-at ?r ?p))", "(increase (riders) 1)"])
    does += at("end", ["(inside ?r)"] + ["(free ?p)"] * exclusive)
    actions = action("board", "?p - place", BOARD * scale, needs, does)
    needs = waits + at("start", ["(inside ?r)"] + ["(free ?p)"] * exclusive)
    does = at("start", ["(not (inside ?r))"] + ["(not (free ?p))"] * exclusive)
    does += at("end", ["(robot-at ?r ?p)", "(decrease (riders) 1)"])
    actions += action("alight", "?p - place", BOARD * scale, needs, does)
    does = at("start", ["(not (cabin ?a))"]) + at("end", ["(cabin ?b)"])
    return actions + action("hoist", "?a ?b - place", HOIST * scale, at("start", ["(cabin ?a)", "(shaft ?a ?b)"]), does)


def mixed_domain(load: str, features: set[str], scale: int) -> str:
    battery, crane, windows, exclusive = (feature in features for feature in FEATURES)
    ordered = "precedence" in features
    more, pick_needs, pick_does, drop_needs, drop_does = CARRYING[load]
    actions = moves(features, scale) + lift(exclusive, scale) * ("seats" in features)

    needs = STAYS + at("start", ["(parcel-at ?x ?p)", *pick_needs])
    does = at("start", ["(not (parcel-at ?x ?p))", *pick_does]) + at("end", ["(carries ?r ?x)"])
    actions += action("pick", f"?x - parcel ?p - place{more}", PICK * scale, needs, does)

    needs = ["(carries ?r ?x)", "(address ?x ?p)", *drop_needs] + ["(open ?p)"] * windows
    needs += ["(serves ?k ?p)", "(idle ?k)"] * crane + ["(follows ?x ?y)", "(delivered ?y)"] * ordered
    does = at("start", ["(not (carries ?r ?x))"] + ["(not (idle ?k))"] * crane)
    does += at("end", ["(delivered ?x)", *drop_does] + ["(idle ?k)"] * crane)
    parameters = f"?x - parcel ?p - place{more}" + " ?k - crane" * crane + " ?y - parcel" * ordered
    actions += action("drop", parameters, DROP * scale, STAYS + at("start", needs), does)

    if battery:
        needs, does = STAYS + at("start", ["(charger ?p)"]), at("end", [f"(assign (charge ?r) {FULL})"])
        actions += action("recharge", "?p - place", RECHARGE * scale, needs, does)
    return f"{DECLARATIONS}{actions})\n"
