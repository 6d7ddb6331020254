"""Tools and stations. Each verb has an action, types replace skills, and stations are counters.

A tool is put back before another is taken. That takes no time, and all racks are at one place, so a change costs the same.
"""

from itertools import permutations

from records.rewritten.problem import World, atom
from records.rules import Site

DOMAIN = """
  (:requirements :typing :durative-actions :fluents :equality :negative-preconditions)
  (:types bot waypoint panel sample implement - object scout technician - bot washer mechanic - technician)
  (:constants brush spanner - implement)
  (:predicates
    (at ?b - bot ?w - waypoint) (idle ?b - bot) (has-camera ?b - bot)
    (hand-empty ?b - technician) (holding ?b - technician ?i - implement) (tool-store ?w - waypoint)
    (mounted ?p - panel ?w - waypoint) (unchecked ?p - panel) (dirty ?p - panel) (broken ?p - panel)
    (checked ?p - panel) (clean ?p - panel) (working ?p - panel) (analysed ?s - sample))
  (:functions
    (metres ?from ?to - waypoint) (seconds-per-metre ?b - bot) (fitting-time ?i - implement)
    (service-time ?p - panel) (analysis-time ?s - sample) (free-benches ?w - waypoint))

  (:durative-action navigate
    :parameters (?b - bot ?from ?to - waypoint)
    :duration (= ?duration (* (seconds-per-metre ?b) (metres ?from ?to)))
    :condition (and (at start (at ?b ?from)) (at start (idle ?b)) (at start (not (= ?from ?to))))
    :effect (and
      (at start (not (at ?b ?from))) (at start (not (idle ?b))) (at end (at ?b ?to)) (at end (idle ?b))))

  (:durative-action take
    :parameters (?b - technician ?i - implement ?w - waypoint)
    :duration (= ?duration (fitting-time ?i))
    :condition (and (over all (at ?b ?w)) (at start (idle ?b)) (at start (tool-store ?w)) (at start (hand-empty ?b)))
    :effect (and
      (at start (not (idle ?b))) (at start (not (hand-empty ?b))) (at end (holding ?b ?i)) (at end (idle ?b))))

  (:action put-back
    :parameters (?b - technician ?i - implement ?w - waypoint)
    :precondition (and (at ?b ?w) (idle ?b) (tool-store ?w) (holding ?b ?i))
    :effect (and (not (holding ?b ?i)) (hand-empty ?b)))

  (:durative-action check
    :parameters (?b - bot ?w - waypoint ?p - panel)
    :duration (= ?duration (service-time ?p))
    :condition (and
      (over all (at ?b ?w)) (at start (idle ?b)) (at start (has-camera ?b))
      (at start (mounted ?p ?w)) (at start (unchecked ?p)))
    :effect (and
      (at start (not (idle ?b))) (at start (not (unchecked ?p))) (at end (checked ?p)) (at end (idle ?b))))

  (:durative-action scrub
    :parameters (?b - technician ?w - waypoint ?p - panel)
    :duration (= ?duration (service-time ?p))
    :condition (and
      (over all (at ?b ?w)) (at start (idle ?b)) (over all (holding ?b brush))
      (at start (mounted ?p ?w)) (at start (dirty ?p)))
    :effect (and (at start (not (idle ?b))) (at end (not (dirty ?p))) (at end (clean ?p)) (at end (idle ?b))))

  (:durative-action fix
    :parameters (?b - mechanic ?w - waypoint ?p - panel)
    :duration (= ?duration (service-time ?p))
    :condition (and
      (over all (at ?b ?w)) (at start (idle ?b)) (over all (holding ?b spanner))
      (at start (mounted ?p ?w)) (at start (broken ?p)))
    :effect (and (at start (not (idle ?b))) (at end (not (broken ?p))) (at end (working ?p)) (at end (idle ?b))))

  (:durative-action analyse
    :parameters (?b - technician ?w - waypoint ?s - sample)
    :duration (= ?duration (analysis-time ?s))
    :condition (and (over all (at ?b ?w)) (at start (idle ?b)) (at start (>= (free-benches ?w) 1)))
    :effect (and
      (at start (not (idle ?b))) (at start (decrease (free-benches ?w) 1))
      (at end (increase (free-benches ?w) 1)) (at end (analysed ?s)) (at end (idle ?b))))
"""
# A panel's state before and after each verb.
STATES = {"inspect": ("unchecked", "checked"), "wash": ("dirty", "clean"), "repair": ("broken", "working")}


def encode(site: Site) -> World:
    world = World("solar-farm", "bot", DOMAIN)
    world.objects["waypoint"] += site.places
    for a, b in permutations(site.places, 2):
        world.value(site.length(a, b), "metres", a, b)
    for name, robot in site.robots.items():
        world.objects[robot["kind"]].append(name)
        world.fact("at", name, robot["at"])
        world.fact("idle", name)
        world.value(1 / robot["speed"], "seconds-per-metre", name)
        if "inspect" in robot["skills"]:
            world.fact("has-camera", name)
        if robot["kind"] != "scout":
            world.fact("hand-empty", name)
    (store,) = {rack["at"] for rack in site.tools.values()}
    world.fact("tool-store", store)
    for name, rack in site.tools.items():
        world.value(rack["takes"], "fitting-time", name)
    stations = set()
    for name, job in site.jobs.items():
        verb, thing = name.split()
        if verb == "test":
            stations.update(job["stations"])
            world.objects["sample"].append(thing)
            world.value(job["takes"], "analysis-time", thing)
            world.goal.append(atom("analysed", thing))
        else:
            before, after = STATES[verb]
            world.objects["panel"].append(thing)
            world.fact("mounted", thing, job["at"])
            world.fact(before, thing)
            world.value(job["takes"], "service-time", thing)
            world.goal.append(atom(after, thing))
    for place in site.places:
        world.value(int(place in stations), "free-benches", place)
    return world
