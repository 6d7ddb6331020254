"""The domain of `generated.py`, put together from a kind of load and a set of features."""

LOADS = ("single", "weight", "room", "slots", "counter")
FEATURES = ("battery", "crane", "windows", "exclusive")
# Each is negated or not, by the renaming.
POLAR = ("free", "empty", "vacant", "idle", "open", "delivered")

DECLARATIONS = """\
(define (domain mixed)
  (:requirements :typing :durative-actions :numeric-fluents :timed-initial-literals)
  (:types robot place parcel slot level crane)
  (:predicates (robot-at ?r - robot ?p - place) (road ?a ?b - place) (free ?p - place) (charger ?p - place)
    (parcel-at ?x - parcel ?p - place) (address ?x - parcel ?p - place) (delivered ?x - parcel)
    (carries ?r - robot ?x - parcel) (empty ?r - robot)
    (has ?r - robot ?s - slot) (vacant ?s - slot) (fills ?x - parcel ?s - slot)
    (count ?r - robot ?n - level) (next ?n ?m - level)
    (idle ?k - crane) (serves ?k - crane ?p - place) (open ?p - place))
  (:functions (length ?a ?b - place) (charge ?r - robot) (weight ?x - parcel) (load ?r - robot) (room ?r - robot))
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


def mixed_domain(load: str, features: set[str]) -> str:
    battery, crane, windows, exclusive = (feature in features for feature in FEATURES)
    more, pick_needs, pick_does, drop_needs, drop_does = CARRYING[load]
    stays = ["(over all (robot-at ?r ?p))"]

    needs = ["(robot-at ?r ?a)", "(road ?a ?b)"] + ["(free ?b)"] * exclusive
    needs += ["(>= (charge ?r) (length ?a ?b))"] * battery
    start = ["(not (robot-at ?r ?a))"] + ["(not (free ?b))"] * exclusive
    start += ["(decrease (charge ?r) (length ?a ?b))"] * battery
    end = ["(robot-at ?r ?b)"] + ["(free ?a)"] * exclusive
    actions = action(
        "drive", "?a ?b - place", "(length ?a ?b)", at("start", needs), at("start", start) + at("end", end)
    )

    needs = stays + at("start", ["(parcel-at ?x ?p)", *pick_needs])
    does = at("start", ["(not (parcel-at ?x ?p))", *pick_does]) + at("end", ["(carries ?r ?x)"])
    actions += action("pick", f"?x - parcel ?p - place{more}", PICK, needs, does)

    needs = ["(carries ?r ?x)", "(address ?x ?p)", *drop_needs] + ["(open ?p)"] * windows
    needs += ["(serves ?k ?p)", "(idle ?k)"] * crane
    does = at("start", ["(not (carries ?r ?x))"] + ["(not (idle ?k))"] * crane)
    does += at("end", ["(delivered ?x)", *drop_does] + ["(idle ?k)"] * crane)
    parameters = f"?x - parcel ?p - place{more}" + " ?k - crane" * crane
    actions += action("drop", parameters, DROP, stays + at("start", needs), does)

    if battery:
        needs, does = stays + at("start", ["(charger ?p)"]), at("end", [f"(assign (charge ?r) {FULL})"])
        actions += action("recharge", "?p - place", RECHARGE, needs, does)
    return f"{DECLARATIONS}{actions})\n"
