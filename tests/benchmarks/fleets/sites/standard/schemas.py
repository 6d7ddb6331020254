"""The actions of the delivery world of the benchmark `twists`, in parts that each twist adds.

A twist is an optional feature of the world, such as batteries or a lift. An action's parameters are single letters,
whose types are in `TYPES`. Facts are separated by commas, and a leading `-` negates one.
"""

from sites.actions import Action

TYPES = {
    "robot": "rs",
    "place": "ab",
    "item": "ij",
    "way": "de",
    "tool": "tu",
    "unit": "m",
    "order": "o",
    "sku": "k",
    "tray": "c",
}
# Each entry: the twists that use it, an action's name, and a part of that action. The parts of an action add up.
PARTS = [
    ("any", "move", Action("rab", "2", needs="at ?r ?a, road ?a ?b", start="-at ?r ?a", end="at ?r ?b")),
    ("speed", "move", Action(duration="(drag ?b)")),
    ("hand", "pick", Action("ria", "2", needs="empty ?r", during="at ?r ?a", start="-empty ?r", end="holds ?r ?i")),
    ("hand", "drop", Action("ria", "2", needs="holds ?r ?i", during="at ?r ?a", start="-holds ?r ?i", end="empty ?r")),
    ("items", "pick", Action(needs="lies ?i ?a", start="-lies ?i ?a")),
    ("items forall", "drop", Action(end="lies ?i ?a")),
    ("relay", "move", Action(needs="may ?r ?b")),
    (
        "charge",
        "charge",
        Action(
            "ra",
            "(/ (- 80 (level ?r)) 4)",
            needs="charger ?a, >= (slots ?a) 1",
            start="decrease (slots ?a) 1",
            end="assign (level ?r) 80",
        ),
    ),
    ("charge", "charge", Action(during="at ?r ?a", end="increase (slots ?a) 1")),
    ("charge", "move", Action(needs=">= (level ?r) 1", start="decrease (level ?r) 1")),
    ("heading", "move", Action("d", needs="toward ?a ?b ?d", during="facing ?r ?d")),
    (
        "heading",
        "turn",
        Action("rde", "1", needs="facing ?r ?d, beside ?d ?e", start="-facing ?r ?d", end="facing ?r ?e"),
    ),
    (
        "lift",
        "board",
        Action(
            "ra",
            "1",
            needs="at ?r ?a, < (riders) 4",
            during="cabin ?a",
            start="-at ?r ?a, increase (riders) 1",
            end="inside ?r",
        ),
    ),
    (
        "lift",
        "leave",
        Action(
            "ra", "1", needs="inside ?r", during="cabin ?a", start="-inside ?r", end="at ?r ?a, decrease (riders) 1"
        ),
    ),
    ("lift", "hoist", Action("ab", "8", needs="cabin ?a, shaft ?a ?b", start="-cabin ?a", end="cabin ?b")),
    ("spring held", "pass", Action("rab", "2", needs="at ?r ?a, door ?a ?b", start="-at ?r ?a", end="at ?r ?b")),
    ("spring", "push", Action("rab", "3", needs="door ?a ?b", during="at ?r ?a", end="open ?a ?b")),
    ("spring", "pass", Action(needs="open ?a ?b", end="-open ?a ?b")),
    (
        "held",
        "hold",
        Action(
            "rab",
            "6",
            needs="door ?a ?b",
            during="at ?r ?a",
            start="open ?a ?b, open ?b ?a",
            end="-open ?a ?b, -open ?b ?a",
        ),
    ),
    ("held", "pass", Action(during="open ?a ?b")),
    (
        "carrier",
        "mount",
        Action(
            "rsa",
            "1",
            needs="at ?r ?a, handler ?r, deck ?s",
            during="at ?s ?a",
            start="-at ?r ?a, -deck ?s",
            end="aboard ?r ?s",
        ),
    ),
    ("carrier", "move", Action(duration="(pace ?r)")),
    (
        "carrier",
        "dismount",
        Action("rsa", "1", needs="aboard ?r ?s", during="at ?s ?a", start="-aboard ?r ?s", end="at ?r ?a, deck ?s"),
    ),
    ("carrier", "pick", Action(needs="handler ?r")),
    (
        "tools",
        "swap",
        Action(
            "rtua", "4", needs="has ?r ?t, rack ?a, empty ?r", during="at ?r ?a", start="-has ?r ?t", end="has ?r ?u"
        ),
    ),
    ("tools", "pick", Action("t", needs="wants ?i ?t", during="has ?r ?t")),
    (
        "pairs",
        "fit",
        Action("rsia", "6", needs="-= ?r ?s, target ?i ?a", during="at ?r ?a, at ?s ?a, lies ?i ?a", end="fitted ?i"),
    ),
    ("kiva", "show", Action("roia", "4", needs="asks ?o ?i ?a", during="at ?r ?a, holds ?r ?i", end="filled ?o")),
    ("stacks", "pick", Action(needs="clear ?i")),
    (
        "stacks",
        "unstack",
        Action(
            "rija",
            "2",
            needs="on ?i ?j, lies ?j ?a, empty ?r",
            during="at ?r ?a",
            start="-on ?i ?j, -empty ?r",
            end="holds ?r ?i, clear ?j",
        ),
    ),
    ("forall", "move", Action(end="forall (?i - item) (when (holds ?r ?i) (and (not (lies ?i ?a)) (lies ?i ?b)))")),
    ("forall", "pick", Action(needs="lies ?i ?a, loose ?i", start="-loose ?i")),
    ("forall", "drop", Action(end="loose ?i")),
    # The load has no place during a move, the capacity is a number, and putting down names no place.
    (
        "briefcase",
        "move",
        Action(
            start="forall (?i - item) (when (packed ?i ?r) (not (lies ?i ?a)))",
            end="forall (?i - item) (when (packed ?i ?r) (lies ?i ?b))",
        ),
    ),
    ("briefcase trays", "pick", Action("ria", "2", needs="lies ?i ?a, loose ?i", during="at ?r ?a", start="-loose ?i")),
    ("briefcase", "pick", Action(needs="< (burden ?r) 1", start="increase (burden ?r) 1", end="packed ?i ?r")),
    (
        "briefcase",
        "drop",
        Action("ri", "2", needs="packed ?i ?r", start="-packed ?i ?r", end="loose ?i, decrease (burden ?r) 1"),
    ),
    # A robot has two trays, and putting down asks where the load is.
    (
        "trays",
        "move",
        Action(
            end="forall (?c - tray) (forall (?i - item)"
            " (when (and (stowed ?c ?i ?r) (lies ?i ?a)) (and (lies ?i ?b) (not (lies ?i ?a)))))"
        ),
    ),
    ("trays", "pick", Action("c", needs="spare ?c ?r", start="-spare ?c ?r", end="stowed ?c ?i ?r")),
    ("trays", "drop", Action("rcia", "2", needs="stowed ?c ?i ?r, lies ?i ?a", during="at ?r ?a")),
    ("trays", "drop", Action(start="-stowed ?c ?i ?r", end="spare ?c ?r, loose ?i")),
    ("anyshelf", "drop", Action(needs="vacant ?a", start="-vacant ?a", end="done ?i")),
    ("stock", "pick", Action(needs=">= (stock ?i ?a) 1", start="decrease (stock ?i ?a) 1")),
    ("stock", "drop", Action(end="increase (stock ?i ?a) 1")),
    ("order", "drop", Action(needs="target ?i ?a, forall (?j - item) (imply (before ?j ?i) (done ?j))", end="done ?i")),
    (
        "machine oven",
        "load",
        Action(
            "rima",
            "2",
            needs="holds ?r ?i, idle ?m, stands ?m ?a",
            during="at ?r ?a",
            start="-holds ?r ?i, -idle ?m",
            end="in ?i ?m, empty ?r",
        ),
    ),
    ("machine oven", "bake", Action("mi", "12", needs="in ?i ?m", start="-in ?i ?m", end="in ?i ?m, baked ?i")),
    (
        "machine oven",
        "unload",
        Action(
            "rima",
            "2",
            needs="in ?i ?m, empty ?r, stands ?m ?a",
            during="at ?r ?a",
            start="-in ?i ?m, -empty ?r",
            end="holds ?r ?i, idle ?m",
        ),
    ),
]
