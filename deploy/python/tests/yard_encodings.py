"""One yard, written in equivalent ways: five bays in a row, the cart r1 in bay1, crate1 in bay2 and crate2 in bay4."""

import re
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Form:
    """A way of carrying. `load` asks for `needs`, and turns the facts `before` into those `after`; `unload` turns them back."""

    declared: str
    before: tuple[str, ...]
    after: tuple[str, ...]
    init: str
    needs: tuple[str, ...] = ()
    parameters: str = ""
    constants: str = ""
    ride: str = ""
    cart_at: str = "cart-at"
    crate_at: str = "crate-at"


LIES, HOLDS = "(crate-at ?c ?b)", "(carries ?r ?c)"
CARRIES = "(carries ?r - cart ?c - crate)"
FORMS = {
    "plain": Form(f"{CARRIES} (empty ?r - cart)", (LIES, "(empty ?r)"), (HOLDS,), "(empty r1)"),
    "shared predicate": Form(
        "(empty ?r - cart)", ("(at ?c ?b)", "(empty ?r)"), ("(at ?c ?r)",), "(empty r1)", cart_at="at", crate_at="at"
    ),
    "named gripper": Form(
        "(carries ?r - cart ?g - gripper ?c - crate) (open ?r - cart ?g - gripper)",
        (LIES, "(open ?r ?g)"),
        ("(carries ?r ?g ?c)",),
        "(open r1 left)",
        parameters="?g - gripper",
    ),
    "own gripper": Form(
        "(grips ?g - gripper ?c - crate) (open ?g - gripper) (part-of ?g - gripper ?r - cart)",
        (LIES, "(open ?g)"),
        ("(grips ?g ?c)",),
        "(open left) (part-of left r1)",
        needs=("(part-of ?g ?r)",),
        parameters="?g - gripper",
    ),
    "rides along": Form(
        f"{CARRIES} (empty ?r - cart) (loose ?c - crate)",
        ("(loose ?c)", "(empty ?r)"),
        (HOLDS,),
        "(empty r1) (loose crate1) (loose crate2)",
        needs=(LIES,),
        ride=f"(forall (?c - crate) (when {HOLDS} (and (not (crate-at ?c ?a)) {LIES})))",
    ),
    "mirrored": Form(
        f"{CARRIES} (empty ?r - cart) (stocks ?b - bay ?c - crate)",
        (LIES, "(stocks ?b ?c)", "(empty ?r)"),
        (HOLDS,),
        "(empty r1) (stocks bay2 crate1) (stocks bay4 crate2)",
    ),
    "a constant for no load": Form(
        CARRIES, (LIES, "(carries ?r nothing)"), (HOLDS,), "(carries r1 nothing)", constants="nothing - crate"
    ),
    "state variables": Form(
        CARRIES, (LIES, "(carries ?r nothing)"), (HOLDS, "(crate-at ?c ?r)"), "(carries r1 nothing)", constants="nothing - crate"
    ),
}
TYPED = re.compile(r"(\S+) - (\w+)")


@dataclass(frozen=True)
class Encoding:
    form: str
    is_reversed: bool = False
    is_untyped: bool = False
    is_durative: bool = False

    def lying(self, crate: str, bay: str) -> str:
        return self._ordered(f"({FORMS[self.form].crate_at} {crate} {bay})")

    def write(self, folder: Path) -> None:
        form = FORMS[self.form]
        places = "(cart-at ?r - cart ?b - bay) (crate-at ?c - crate ?b - bay)"
        if form.cart_at == form.crate_at:
            places = "(at ?x - object ?y - object)"
        here, there = f"({form.cart_at} ?r ?a)", f"({form.cart_at} ?r ?b)"
        handling = f"?r - cart ?c - crate ?b - bay {form.parameters}"
        actions = [
            self._action("drive", "?r - cart ?a - bay ?b - bay", ("(lane ?a ?b)",), (here,), (there,), form.ride),
            self._action("load", handling, (there, *form.needs), form.before, form.after),
            self._action("unload", handling, (there, *form.needs), form.after, form.before),
        ]
        objects = "r1 - cart crate1 - crate crate2 - crate left - gripper " + " ".join(f"bay{n} - bay" for n in range(1, 6))
        lanes = " ".join(f"(lane bay{n} bay{n + 1}) (lane bay{n + 1} bay{n})" for n in range(1, 5))
        init = self._ordered(f"{lanes} ({form.cart_at} r1 bay1) {form.init}")
        init += self.lying("crate1", "bay2") + self.lying("crate2", "bay4")
        declared = self._ordered(f"{places} (lane ?a - bay ?b - bay) {form.declared}")
        types = "(:types cart crate bay gripper)"
        if self.is_untyped:
            types, declared = "", f"{declared} (cart ?x) (crate ?x) (bay ?x) (gripper ?x)"
            init += " ".join(f"({kind} {name})" for name, kind in TYPED.findall(f"{objects} {form.constants}"))
        texts = {
            "domain": f"(define (domain yard) (:requirements :adl :durative-actions) {types} (:constants {form.constants})"
            f" (:predicates {declared}) {' '.join(actions)})",
            "problem": f"(define (problem p) (:domain yard) (:objects {objects}) (:init {init}))",
        }
        folder.mkdir()
        for name, text in texts.items():
            (folder / f"{name}.pddl").write_text(TYPED.sub(r"\1", text) if self.is_untyped else text)

    def _action(
        self, name: str, parameters: str, needs: tuple[str, ...], old: tuple[str, ...], new: tuple[str, ...], ride: str = ""
    ) -> str:
        typed = TYPED.findall(parameters)
        listed = " ".join(f"{variable} - {kind}" for variable, kind in (reversed(typed) if self.is_reversed else typed))
        conditions = [*needs, *old, *(f"({kind} {variable})" for variable, kind in typed if self.is_untyped)]
        deletes, adds = [f"(not {fact})" for fact in old], [*new, *filter(None, [ride])]
        if not self.is_durative:
            body = f":precondition (and {' '.join(conditions)}) :effect (and {' '.join(deletes + adds)})"
            return f"(:action {name} :parameters ({listed}) {self._ordered(body)})"
        at_start = " ".join(f"(at start {part})" for part in conditions)
        effects = " ".join([*(f"(at start {part})" for part in deletes), *(f"(at end {part})" for part in adds)])
        body = self._ordered(f":condition (and {at_start}) :effect (and {effects})")
        return f"(:durative-action {name} :parameters ({listed}) :duration (= ?duration 2) {body})"

    def _ordered(self, text: str) -> str:
        """The text with the arguments of each atom or declaration in this encoding's order."""

        def flip(atom: re.Match[str]) -> str:
            return f"({atom[1]} {' '.join(reversed(re.findall('[^ ]+(?: - [^ ]+)?', atom[2])))})"

        return re.sub(r"\((\w[\w-]*) ([^()]+)\)", flip, text) if self.is_reversed else text
