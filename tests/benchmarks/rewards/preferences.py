"""Writes a rescue as ordinary PDDL with preferences, in an encoding that differs from that of `lamma new`."""

from pathlib import Path

from rewards.rescue import BASE, DRONE_SPEED, MEDIC_SPEED, SCOUTING, Rescue

DOMAIN = """(define (domain triage)
  (:requirements :typing :durative-actions :numeric-fluents :timed-initial-literals :preferences)
  (:types unit spot casualty - object medic drone - unit)
  (:predicates (stands ?s - spot ?u - unit) (lies ?s - spot ?c - casualty) (idle ?u - unit)
    (located ?c - casualty) (alive ?c - casualty) (saved ?c - casualty))
  (:functions (metres ?a ?b - spot) (pace ?u - unit) (care ?c - casualty))
  (:durative-action go
    :parameters (?u - unit ?a ?b - spot)
    :duration (= ?duration (* (metres ?a ?b) (pace ?u)))
    :condition (and (at start (stands ?a ?u)) (at start (idle ?u)))
    :effect (and (at start (not (stands ?a ?u))) (at end (stands ?b ?u))))
  (:durative-action locate
    :parameters (?u - drone ?c - casualty ?s - spot)
    :duration (= ?duration {scouting})
    :condition (and (at start (idle ?u)) (at start (lies ?s ?c)) (over all (stands ?s ?u)))
    :effect (and (at start (not (idle ?u))) (at end (idle ?u)) (at end (located ?c))))
  (:durative-action treat
    :parameters (?u - medic ?c - casualty ?s - spot)
    :duration (= ?duration (care ?c))
    :condition (and (at start (idle ?u)) (at start (lies ?s ?c)) (at start (located ?c))
      (over all (stands ?s ?u)) (at end (alive ?c)))
    :effect (and (at start (not (idle ?u))) (at end (idle ?u)) (at end (saved ?c)))))
"""


def write_world(rescue: Rescue, folder: Path) -> Path:
    objects, facts, wishes, penalties = [], [], [], []
    for kind, count, speed in ("medic", rescue.medics, MEDIC_SPEED), ("drone", rescue.drones, DRONE_SPEED):
        for n in range(1, count + 1):
            objects.append(f"{kind}{n} - {kind}")
            facts.append(f"(stands p{BASE} {kind}{n}) (idle {kind}{n}) (= (pace {kind}{n}) {1 / speed:g})")
    for a in range(len(rescue.places)):
        objects.append(f"p{a} - spot")
        facts += [f"(= (metres p{a} p{b}) {rescue.distance(a, b)})" for b in range(len(rescue.places)) if a != b]
    for n, victim in enumerate(rescue.victims):
        name = f"victim{n}"
        objects.append(f"{name} - casualty")
        facts.append(f"(lies p{victim.place} {name}) (= (care {name}) {victim.takes})")
        facts.append(f"(alive {name}) (at {victim.deadline} (not (alive {name})))")
        if not rescue.drones:
            facts.append(f"(located {name})")
        wishes.append(f"(preference save{n} (saved {name}))")
        penalties.append(f"(* (is-violated save{n}) {victim.reward})")
    lines = ["(define (problem rescue) (:domain triage)", "(:objects", *objects, ")", "(:init", *facts, ")"]
    lines += ["(:goal (and", *wishes, "))", "(:metric minimize (+", *penalties, ")))"]
    (folder / "domain.pddl").write_text(DOMAIN.format(scouting=SCOUTING))
    (folder / "problem.pddl").write_text("\n".join(lines) + "\n")
    (folder / "world.toml").write_text('agent_types = ["medic", "drone"]\n')
    return folder
