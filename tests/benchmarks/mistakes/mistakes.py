"""Single mistakes that a beginner makes in the worlds of this folder. Models wrote them.

The checks were developed with the first set. The author of the second had read a summary of them, but not their code.
The author of the third had read only the tutorial and the reference on worlds and PDDL, without the list of warnings.
"""

from dataclasses import dataclass


@dataclass(frozen=True)
class Mistake:
    name: str
    # The world's folder, and the file in it.
    file: str
    right: str
    wrong: str
    # A message that matches this expression names the cause. One that has the mistake's line names the place.
    cause: str


CAFE, CAFE_PROBLEM = "cafe/domain.pddl", "cafe/problem.pddl"
CLINIC, CLINIC_PROBLEM = "clinic/domain.pddl", "clinic/problem.pddl"
TRACTOR, SPRAYER = "orchard/robots/tractor.pddl", "orchard/robots/sprayer.pddl"
ORCHARD_PROBLEM = "orchard/problem.pddl"

FIRST = [
    Mistake(
        "a bracket is missing",
        CAFE,
        "(cup-on ?c ?s) (hand-empty ?r))",
        "(cup-on ?c ?s) (hand-empty ?r)",
        "`take`",
    ),
    Mistake(
        "a predicate is misspelt",
        CAFE,
        "(machine-at ?s) (holding",
        "(machine_at ?s) (holding",
        "machine_at",
    ),
    Mistake(
        "a move keeps its origin",
        CAFE,
        "(not (stands ?r ?from)) ",
        "",
        "`walk`.*stands",
    ),
    Mistake(
        "a cup that is taken stays on the shelf",
        CAFE,
        " (not (cup-on ?c ?s))",
        "",
        "`take`.*cup-on",
    ),
    Mistake(
        "the hand stays full",
        CAFE,
        "(not (holding ?r ?c)) (hand-empty ?r)",
        "(not (holding ?r ?c))",
        "hand-empty",
    ),
    Mistake(
        "wiping needs no presence",
        CAFE,
        "(stands ?r ?s) (has-cloth ?r)",
        "(has-cloth ?r)",
        "`wipe`.*stands",
    ),
    Mistake(
        "a cup is put down that is not held",
        CAFE,
        "(holding ?r ?c) (not (dirty",
        "(not (dirty",
        "`put`.*holding",
    ),
    Mistake(
        "the machine stands nowhere",
        CAFE_PROBLEM,
        "    (machine-at counter)\n",
        "",
        "machine-at",
    ),
    Mistake(
        "a way back is missing",
        CAFE_PROBLEM,
        "(next-to shelf counter) ",
        "",
        "next-to shelf|leaves? `?shelf",
    ),
    Mistake(
        "a robot has no hand", CAFE_PROBLEM, " (hand-empty ben)", "", "hand-empty ben"
    ),
    Mistake(
        "arguments are swapped",
        CLINIC_PROBLEM,
        "(lies-in blood ward1)",
        "(lies-in ward1 blood)",
        "lies-in",
    ),
    Mistake(
        "a condition has no time",
        CLINIC,
        "(at start (has-badge ?c))",
        "(has-badge ?c)",
        "at start",
    ),
    Mistake(
        "the origin is left at the end",
        CLINIC,
        "(at start (not (in ?c ?a)))",
        "(at end (not (in ?c ?a)))",
        "`go`.*at (start|end)",
    ),
    Mistake("a room is never vacated", CLINIC, " (at end (vacant ?a))", "", "vacant"),
    Mistake(
        "driving charges the battery",
        CLINIC,
        "(decrease (battery",
        "(increase (battery",
        "`go`.*battery",
    ),
    Mistake(
        "the courier may leave during the work",
        CLINIC,
        "(over all (in ?c ?r)) (at start (aboard",
        "(at start (in ?c ?r)) (at start (aboard",
        "`analyse`.*over all",
    ),
    Mistake(
        "a distance is missing",
        CLINIC_PROBLEM,
        " (= (distance hall lab) 7)",
        "",
        "distance hall lab",
    ),
    Mistake("nobody has a badge", CLINIC_PROBLEM, " (has-badge c1)", "", "has-badge"),
    Mistake(
        "an occupied room is vacant",
        CLINIC_PROBLEM,
        "(vacant hall)",
        "(vacant hall) (vacant ward1)",
        "vacant ward1",
    ),
    Mistake(
        "the agent type is wrong",
        "clinic/world.toml",
        '"courier"',
        '"robot"',
        "robot.*type|type.*robot",
    ),
    Mistake(
        "an object is not declared",
        ORCHARD_PROBLEM,
        "apples pears plums - crate",
        "apples pears - crate",
        "plums",
    ),
    Mistake(
        "a robot starts nowhere", ORCHARD_PROBLEM, "(at s1 barn) ", "", r"\(at s1 "
    ),
    Mistake(
        "a crate starts in two places",
        ORCHARD_PROBLEM,
        "(at pears row2)",
        "(at pears row2) (at pears barn)",
        "pears",
    ),
    Mistake(
        "a number has no initial value",
        ORCHARD_PROBLEM,
        " (= (payload t1) 0)",
        "",
        "payload t1",
    ),
    Mistake(
        "a crate is too heavy",
        ORCHARD_PROBLEM,
        "(weight plums) 30",
        "(weight plums) 300",
        "weight plums|max-payload",
    ),
    Mistake("a comparison is reversed", TRACTOR, "(<= (+", "(>= (+", "payload"),
    Mistake(
        "unloading frees no payload",
        TRACTOR,
        " (decrease (payload ?t) (weight ?c))",
        "",
        "payload",
    ),
    Mistake(
        "loading needs no crate there",
        TRACTOR,
        "(at ?t ?f) (at ?c ?f)",
        "(at ?t ?f)",
        r"`load`.*\(at \?c",
    ),
    Mistake(
        "spraying needs no water", SPRAYER, " (>= (water ?s) 10)", "", "`spray`.*water"
    ),
    Mistake(
        "a move goes backwards",
        "orchard/domain.pddl",
        "(not (at ?m ?a)) (at ?m ?b)",
        "(not (at ?m ?b)) (at ?m ?a)",
        "`drive`",
    ),
]

LIBRARY = "library/domain.pddl"
LIBRARY_PROBLEM = "library/problem.pddl"
GREENHOUSE = "greenhouse/domain.pddl"
GREENHOUSE_PROBLEM = "greenhouse/problem.pddl"
CRANE = "harbour/robots/crane.pddl"
TRUCK = "harbour/robots/truck.pddl"
HARBOUR_PROBLEM = "harbour/problem.pddl"

SECOND = [
    Mistake(
        "walk keeps the old room",
        LIBRARY,
        "(and (not (hosts ?from ?p)) (hosts ?to ?p)",
        "(and (hosts ?to ?p)",
        "`walk`",
    ),
    Mistake(
        "walk ignores doorways",
        LIBRARY,
        "(and (hosts ?from ?p) (doorway ?from ?to))",
        "(hosts ?from ?p)",
        "doorway",
    ),
    Mistake(
        "a carried book stays behind too",
        LIBRARY,
        "(and (not (shelves ?from ?b)) (shelves ?to ?b))",
        "(shelves ?to ?b)",
        "`walk`",
    ),
    Mistake(
        "stack without the porter there",
        LIBRARY,
        "(shelves ?x ?b) (hosts ?x ?p)",
        "(shelves ?x ?b)",
        "`stack`",
    ),
    Mistake(
        "unstack does not empty the trolley",
        LIBRARY,
        "(and (not (on-trolley ?b ?p)) (trolley-empty ?p))",
        "(not (on-trolley ?b ?p))",
        "trolley-empty",
    ),
    Mistake(
        "no room has a scanner",
        LIBRARY_PROBLEM,
        "(has-scanner office)",
        "",
        "has-scanner",
    ),
    Mistake(
        "a doorway in one direction only",
        LIBRARY_PROBLEM,
        "(doorway hall archive) (doorway archive hall)",
        "(doorway archive hall)",
        "doorway",
    ),
    Mistake(
        "arguments swapped in a fact",
        LIBRARY_PROBLEM,
        "(shelves archive manual)",
        "(shelves manual archive)",
        "problem.pddl:5",
    ),
    Mistake(
        "a book starts nowhere",
        LIBRARY_PROBLEM,
        "(shelves lobby novel) ",
        "",
        r"\(shelves \? novel\)|novel is nowhere|novel has no",
    ),
    Mistake(
        "a book is wanted in two rooms",
        LIBRARY_PROBLEM,
        "(shelves lobby manual)",
        "(shelves lobby atlas)",
        r"\(shelves lobby atlas\)",
    ),
    Mistake(
        "drive does not need its origin",
        GREENHOUSE,
        "(and (at start (at ?r ?a)) (over all (path ?a ?b)))",
        "(over all (path ?a ?b))",
        "`drive`",
    ),
    Mistake(
        "drive needs its origin over all",
        GREENHOUSE,
        "(at start (at ?r ?a))",
        "(over all (at ?r ?a))",
        "`drive`",
    ),
    Mistake(
        "drive arrives at its start",
        GREENHOUSE,
        "(at end (at ?r ?b))",
        "(at start (at ?r ?b))",
        "`drive`",
    ),
    Mistake(
        "the hose is never given back",
        GREENHOUSE,
        " (at end (hose-free))",
        "",
        "hose-free",
    ),
    Mistake(
        "sprinkling adds water",
        GREENHOUSE,
        "(decrease (water ?r)",
        "(increase (water ?r)",
        r"water \?r",
    ),
    Mistake(
        "prune anywhere",
        GREENHOUSE,
        "(over all (at ?r ?s)) (at start (beside ?b ?s)))",
        "(over all (at ?r ?s)))",
        "`prune`",
    ),
    Mistake(
        "a path has no length",
        GREENHOUSE_PROBLEM,
        "(= (metres well west) 6) ",
        "",
        "metres",
    ),
    Mistake(
        "nobody has shears", GREENHOUSE_PROBLEM, " (has-shears r2)", "", "has-shears"
    ),
    Mistake(
        "a bed needs more than a tank holds",
        GREENHOUSE_PROBLEM,
        "(thirst roses) 8",
        "(thirst roses) 80",
        r"thirst|\(water",
    ),
    Mistake(
        "a condition without its time",
        GREENHOUSE,
        "(at start (tap ?s))",
        "(tap ?s)",
        "domain.pddl:16",
    ),
    Mistake(
        "hoist leaves the box on the ground",
        CRANE,
        "(and (not (at ?x ?b)) (not (idle ?c))",
        "(and (not (idle ?c))",
        "`hoist`",
    ),
    Mistake(
        "lower does not put the box down",
        CRANE,
        "(not (hanging ?x ?c)) (at ?x ?b) (idle ?c)",
        "(not (hanging ?x ?c)) (idle ?c)",
        "`lower`|no action adds|nothing adds",
    ),
    Mistake(
        "unload from a truck that is elsewhere",
        CRANE,
        "(aboard ?x ?t) (at ?t ?b))",
        "(aboard ?x ?t))",
        "`unload`",
    ),
    Mistake(
        "load onto a full truck",
        CRANE,
        "(at ?t ?b) (unladen ?t))",
        "(at ?t ?b))",
        "unladen",
    ),
    Mistake("drive does not vacate its bay", TRUCK, " (vacant ?a)", "", "vacant"),
    Mistake(
        "a misspelt variable",
        TRUCK,
        "(at ?t ?b) (not",
        "(at ?r ?b) (not",
        "truck.pddl:10",
    ),
    Mistake("too little fuel", HARBOUR_PROBLEM, "(fuel t1) 12", "(fuel t1) 5", "fuel"),
    Mistake(
        "a truck starts in two bays",
        HARBOUR_PROBLEM,
        "(at t1 gate)",
        "(at t1 gate) (at t1 yard)",
        r"\(at t1 yard\)|two places",
    ),
    Mistake(
        "a crane is not idle at the start",
        HARBOUR_PROBLEM,
        " (idle c2)",
        "",
        r"\(idle c2\)",
    ),
    Mistake(
        "a misspelt type in the settings",
        "harbour/world.toml",
        '"crane"',
        '"cranes"',
        "cranes",
    ),
]

HOTEL, HOTEL_PROBLEM = "hotel/domain.pddl", "hotel/problem.pddl"
FACTORY, FACTORY_PROBLEM = "factory/domain.pddl", "factory/problem.pddl"
QUARRY, QUARRY_PROBLEM = "quarry/domain.pddl", "quarry/problem.pddl"


def together(*expressions: str) -> str:
    """An expression for a line that has each of these as whole PDDL names, in any order."""
    return "".join(rf"(?=.*(?<![\w-])(?:{each})(?![\w-]))" for each in expressions)


THIRD = [
    Mistake(
        "a predicate has an underscore for its hyphen",
        HOTEL,
        "(suitcase-at ?s ?p) (hands-free ?r))",
        "(suitcase-at ?s ?p) (hands_free ?r))",
        "hands_free",
    ),
    Mistake(
        "a variable lacks its question mark",
        HOTEL,
        ":effect (unlocked ?room)",
        ":effect (unlocked room)",
        r"[`'\"]room[`'\"]|\(unlocked room\)",
    ),
    Mistake(
        "two effects are not joined by `and`",
        HOTEL,
        "(and (not (dirty ?p)) (tidy ?p))",
        "(not (dirty ?p)) (tidy ?p)",
        together("vacuum|:effect", r"\(and|`and`"),
    ),
    Mistake(
        "a move does not delete the old place",
        HOTEL,
        "(and (not (robot-at ?r ?from)) (robot-at ?r ?to))",
        "(and (robot-at ?r ?to))",
        together("move", "robot-at"),
    ),
    Mistake(
        "putting down does not free the hands",
        HOTEL,
        "(not (carrying ?r ?s)) (hands-free ?r)",
        "(not (carrying ?r ?s))",
        together(
            "hands-free",
            r"put-down|runs out|back|again|restor\w+|no action|nothing|never",
        ),
    ),
    Mistake(
        "a door opens without holding its card",
        HOTEL,
        "(has-card ?r ?k) (opens ?k ?room)",
        "(opens ?k ?room)",
        together("has-card"),
    ),
    Mistake(
        "a fact has its arguments in the wrong order",
        HOTEL_PROBLEM,
        "(opens card2 room2)",
        "(opens room2 card2)",
        "opens room2 card2|" + together("opens", "types?|order|swapped"),
    ),
    Mistake(
        "the way out of the laundry is missing",
        HOTEL_PROBLEM,
        "(connected corridor laundry) (connected laundry corridor)",
        "(connected corridor laundry)",
        together("laundry", "connected|one-way|dead end|leaves?|out of"),
    ),
    Mistake(
        "a corridor without a door is not stated to be unlocked",
        HOTEL_PROBLEM,
        "(unlocked reception) (unlocked corridor)",
        "(unlocked reception)",
        together("unlocked|opens", "corridor"),
    ),
    Mistake(
        "a robot is declared with the general type",
        HOTEL_PROBLEM,
        "rosie - housekeeper",
        "rosie - robot",
        together("housekeeper"),
    ),
    Mistake(
        "a condition has no time specifier",
        FACTORY,
        "(at start (raw ?x))",
        "(raw ?x)",
        together("raw|drill", "at start|over all|time specifier"),
    ),
    Mistake(
        "a durative action has a `:precondition`",
        FACTORY,
        ":condition (and (at start (robot-at ?r ?from))",
        ":precondition (and (at start (robot-at ?r ?from))",
        together(":precondition", ":condition|durative|:durative-action"),
    ),
    Mistake(
        "a duration is a bare number",
        FACTORY,
        ":duration (= ?duration 12)",
        ":duration 12",
        r"\(= \?duration|" + together("paint|12", "duration"),
    ),
    Mistake(
        "a part leaves its place only at the end of grabbing",
        FACTORY,
        "(at start (not (part-at ?x ?p)))",
        "(at end (not (part-at ?x ?p)))",
        together("grab", "part-at", "end|start"),
    ),
    Mistake(
        "a robot must stay at the place that it drives away from",
        FACTORY,
        "(at start (robot-at ?r ?from))",
        "(over all (robot-at ?r ?from))",
        together("drive", "robot-at", "over all|invariant|throughout"),
    ),
    Mistake(
        "a robot arrives when it sets off",
        FACTORY,
        "(at end (robot-at ?r ?to))",
        "(at start (robot-at ?r ?to))",
        together("drive", "robot-at", "start|starts|end|ends"),
    ),
    Mistake(
        "a copied action keeps the original's effect",
        FACTORY,
        "(at end (painted ?x))",
        "(at end (drilled ?x))",
        together("paint", "drilled|painted")
        + "|"
        + together("painted", "no action|no effect|nothing|never"),
    ),
    Mistake(
        "a travel time is given in one direction only",
        FACTORY_PROBLEM,
        "(= (travel-time workshop booth) 3) (= (travel-time booth workshop) 3)",
        "(= (travel-time workshop booth) 3)",
        together("travel-time", r"booth,? workshop"),
    ),
    Mistake(
        "the second robot's gripper is not stated to be empty",
        FACTORY_PROBLEM,
        "(robot-at arm2 crossing) (gripper-empty arm2)",
        "(robot-at arm2 crossing)",
        together("gripper-empty", "arm2"),
    ),
    Mistake(
        "the goal lists a place that a part only passes through",
        FACTORY_PROBLEM,
        "(painted flange) (part-at flange shipping)",
        "(painted flange) (part-at flange booth) (part-at flange shipping)",
        together(
            "flange",
            "booth",
            "shipping",
            r"both|together|at once|same time|only one|exclu\w+|contradict\w*|conflict\w*",
        ),
    ),
    Mistake(
        "a comparison is written infix",
        QUARRY,
        "(>= (stock ?p) 1)",
        "((stock ?p) >= 1)",
        "infix|prefix|" + together("stock", ">=", "first|before|expected|write"),
    ),
    Mistake(
        "an effect sets a number with `=`",
        QUARRY,
        "(assign (cargo ?d) 0)",
        "(= (cargo ?d) 0)",
        together("assign|effects?", "="),
    ),
    Mistake(
        "driving does not check the battery",
        QUARRY,
        "(>= (battery ?d) (distance ?from ?to))",
        "",
        together("battery", r"drive|negative|below|no condition|never read"),
    ),
    Mistake(
        "the comparison with the capacity is reversed",
        QUARRY,
        "(<= (+ (cargo ?d) 1) (capacity ?d))",
        "(>= (+ (cargo ?d) 1) (capacity ?d))",
        together("capacity", "scoop|cargo"),
    ),
    Mistake(
        "tipping does not empty the dumper",
        QUARRY,
        "(assign (cargo ?d) 0)",
        "",
        together("cargo", r"tip|never|no action|nothing|only"),
    ),
    Mistake(
        "recharging does not need the dumper to be at the charger",
        QUARRY,
        "(and (dumper-at ?d ?p) (has-charger ?p))",
        "(has-charger ?p)",
        together("recharge", r"dumper-at|anywhere|afar|where|wherever"),
    ),
    Mistake(
        "a counter is not set to zero",
        QUARRY_PROBLEM,
        "(= (cargo dumper2) 0) (= (capacity dumper2) 2)",
        "(= (capacity dumper2) 2)",
        together("cargo", "dumper2"),
    ),
    Mistake(
        "a number is stated like a fact",
        QUARRY_PROBLEM,
        "(= (battery dumper1) 30)",
        "(battery dumper1 30)",
        r"\(= \(battery|" + together("battery", "function|predicate"),
    ),
    Mistake(
        "a place's name is misspelt",
        QUARRY_PROBLEM,
        "(track ramp south-pit)",
        "(track ramp southpit)",
        "southpit",
    ),
    Mistake(
        "the goal asks for more stone than the pits have",
        QUARRY_PROBLEM,
        "(>= (delivered crusher) 4)",
        "(>= (delivered crusher) 6)",
        together("stock"),
    ),
]

SETS = {
    "cafe, clinic, orchard": FIRST,
    "library, greenhouse, harbour": SECOND,
    "hotel, factory, quarry": THIRD,
}
