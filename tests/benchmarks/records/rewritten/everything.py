"""All features. One action makes all moves, a battery counts the metres used, and a load reduces the capacity left."""

from itertools import permutations

from greedy import HANDLING, Table

from records.rewritten.problem import World, atom, job_object
from records.rules import Site

MAY_BEGIN = "(at start (not (exists (?o - order) (and (blocks ?o ?t) (not (closed ?o))))))"
DOMAIN = f"""
  (:requirements :adl :durative-actions :fluents :timed-initial-literals)
  (:types vehicle point medium gear order - object on-site lab-test shipment - order
    survey cleaning overhaul assembly - on-site)
  (:constants brush spanner - gear)
  (:predicates
    (parked ?v - vehicle ?p - point) (ready ?v - vehicle) (moves-by ?v - vehicle ?m - medium)
    (link ?m - medium ?a ?b - point) (electric ?v - vehicle) (socket ?p - point) (plugged ?p - point)
    (surveyor ?v - vehicle) (cleaner ?v - vehicle) (fitter ?v - vehicle) (analyst ?v - vehicle)
    (equipped ?v - vehicle ?g - gear) (depot ?g - gear ?p - point) (lab ?p - point) (in-use ?p - point)
    (address ?t - on-site ?p - point) (waiting ?t - shipment ?p - point) (aboard ?t - shipment ?v - vehicle)
    (destination ?t - shipment ?p - point) (blocks ?o ?t - order) (due ?t - order) (in-time ?t - order)
    (closed ?t - order))
  (:functions
    (span ?a ?b - point) (cruise ?v - vehicle) (odometer ?v - vehicle) (reach ?v - vehicle) (charging-time ?v - vehicle)
    (capacity-left ?v - vehicle) (mass ?t - shipment) (setup ?g - gear) (labour ?t - order))

  (:durative-action travel
    :parameters (?v - vehicle ?m - medium ?a ?b - point)
    :duration (= ?duration (/ (span ?a ?b) (cruise ?v)))
    :condition (and
      (at start (parked ?v ?a)) (at start (ready ?v)) (at start (moves-by ?v ?m)) (at start (link ?m ?a ?b))
      (at start (<= (+ (odometer ?v) (span ?a ?b)) (reach ?v))))
    :effect (and
      (at start (not (parked ?v ?a))) (at start (increase (odometer ?v) (span ?a ?b))) (at end (parked ?v ?b))))

  (:durative-action plug-in
    :parameters (?v - vehicle ?p - point)
    :duration (= ?duration (charging-time ?v))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v))
      (at start (electric ?v)) (at start (socket ?p)) (at start (not (plugged ?p))))
    :effect (and
      (at start (not (ready ?v))) (at start (plugged ?p))
      (at end (ready ?v)) (at end (not (plugged ?p))) (at end (assign (odometer ?v) 0))))

  (:durative-action equip
    :parameters (?v - vehicle ?g - gear ?p - point)
    :duration (= ?duration (setup ?g))
    :condition (and (over all (parked ?v ?p)) (at start (ready ?v)) (at start (depot ?g ?p)))
    :effect (and
      (at start (not (ready ?v))) (at start (not (equipped ?v brush))) (at start (not (equipped ?v spanner)))
      (at end (ready ?v)) (at end (equipped ?v ?g))))

  (:durative-action do-survey
    :parameters (?v - vehicle ?t - survey ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (surveyor ?v)) (at start (address ?t ?p))
      (at start (due ?t)) (at end (in-time ?t)) {MAY_BEGIN})
    :effect (and (at start (not (ready ?v))) (at end (ready ?v)) (at end (closed ?t))))

  (:durative-action do-cleaning
    :parameters (?v - vehicle ?t - cleaning ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (cleaner ?v)) (at start (address ?t ?p))
      (at start (equipped ?v brush))
      (at start (due ?t)) (at end (in-time ?t)) {MAY_BEGIN})
    :effect (and (at start (not (ready ?v))) (at end (ready ?v)) (at end (closed ?t))))

  (:durative-action do-overhaul
    :parameters (?v - vehicle ?t - overhaul ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (fitter ?v)) (at start (address ?t ?p))
      (at start (equipped ?v spanner))
      (at start (due ?t)) (at end (in-time ?t)) {MAY_BEGIN})
    :effect (and (at start (not (ready ?v))) (at end (ready ?v)) (at end (closed ?t))))

  (:durative-action do-assembly
    :parameters (?watcher ?v - vehicle ?t - assembly ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (fitter ?v)) (at start (address ?t ?p))
      (over all (parked ?watcher ?p)) (at start (ready ?watcher)) (at start (surveyor ?watcher))
      (at start (not (= ?v ?watcher)))
      (at start (due ?t)) (at end (in-time ?t)) {MAY_BEGIN})
    :effect (and
      (at start (not (ready ?v))) (at start (not (ready ?watcher)))
      (at end (ready ?v)) (at end (ready ?watcher)) (at end (closed ?t))))

  (:durative-action do-lab-test
    :parameters (?v - vehicle ?t - lab-test ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (analyst ?v))
      (at start (lab ?p)) (at start (not (in-use ?p)))
      (at start (due ?t)) (at end (in-time ?t)) {MAY_BEGIN})
    :effect (and
      (at start (not (ready ?v))) (at start (in-use ?p))
      (at end (ready ?v)) (at end (not (in-use ?p))) (at end (closed ?t))))

  (:durative-action load
    :parameters (?t - shipment ?v - vehicle ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (waiting ?t ?p))
      (at start (>= (capacity-left ?v) (mass ?t))) (at start (due ?t)) {MAY_BEGIN})
    :effect (and
      (at start (not (ready ?v))) (at start (not (waiting ?t ?p))) (at start (decrease (capacity-left ?v) (mass ?t)))
      (at end (ready ?v)) (at end (aboard ?t ?v))))

  (:durative-action set-down
    :parameters (?t - shipment ?v - vehicle ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (aboard ?t ?v)) (at start (not (destination ?t ?p))))
    :effect (and
      (at start (not (ready ?v))) (at start (not (aboard ?t ?v)))
      (at end (ready ?v)) (at end (increase (capacity-left ?v) (mass ?t))) (at end (waiting ?t ?p))))

  (:durative-action deliver
    :parameters (?t - shipment ?v - vehicle ?p - point)
    :duration (= ?duration (labour ?t))
    :condition (and
      (over all (parked ?v ?p)) (at start (ready ?v)) (at start (aboard ?t ?v)) (at start (destination ?t ?p))
      (at end (in-time ?t)))
    :effect (and
      (at start (not (ready ?v))) (at start (not (aboard ?t ?v)))
      (at end (ready ?v)) (at end (increase (capacity-left ?v) (mass ?t))) (at end (closed ?t))))
"""
ROLES = {"inspect": "surveyor", "wash": "cleaner", "repair": "fitter", "test": "analyst"}
TYPES = {
    "inspect": "survey",
    "wash": "cleaning",
    "repair": "overhaul",
    "install": "assembly",
    "test": "lab-test",
    "carry": "shipment",
}


def encode(site: Site) -> World:
    world = World("plant", "vehicle", DOMAIN)
    add_map(world, site)
    for name, job in site.jobs.items():
        add_order(world, name, job)
    for name, robot in site.robots.items():
        add_vehicle(world, name, robot)
    return world


def add_map(world: World, site: Site) -> None:
    world.objects["point"] += site.places
    world.objects["medium"] += ["air", "road"]
    for a, b in permutations(site.places, 2):
        world.value(site.length(a, b), "span", a, b)
        world.fact("link", "air", a, b)
        if site.is_one_move(False, a, b):
            world.fact("link", "road", a, b)
    for place in site.chargers:
        world.fact("socket", place)
    for name, rack in site.tools.items():
        world.fact("depot", name, rack["at"])
        world.value(rack["takes"], "setup", name)
    stations = set()
    for job in site.jobs.values():
        stations.update(job.get("stations", []))
    for place in sorted(stations):
        world.fact("lab", place)


def add_vehicle(world: World, name: str, robot: Table) -> None:
    world.objects["vehicle"].append(name)
    world.fact("parked", name, robot["at"])
    world.fact("ready", name)
    world.fact("moves-by", name, "air" if robot["flies"] else "road")
    world.value(robot["speed"], "cruise", name)
    world.value(0, "odometer", name)
    world.value(robot["range"], "reach", name)
    world.value(robot["payload"], "capacity-left", name)
    if robot["recharge"]:
        world.fact("electric", name)
        world.value(robot["recharge"], "charging-time", name)
    for skill in robot["skills"]:
        world.fact(ROLES[skill], name)
    world.goal.append(atom("parked", name, robot["end"]))


def add_order(world: World, name: str, job: Table) -> None:
    order, verb = job_object(name), name.split()[0]
    world.objects[TYPES[verb]].append(order)
    world.value(job.get("takes", HANDLING), "labour", order)
    if verb == "carry":
        world.fact("waiting", order, job["from"])
        world.fact("destination", order, job["to"])
        world.value(job["weight"], "mass", order)
    elif "stations" not in job:
        world.fact("address", order, job["at"])
    for other in job["after"]:
        world.fact("blocks", job_object(other), order)
    if "earliest" in job:
        world.timed(job["earliest"], atom("due", order))
    else:
        world.fact("due", order)
    world.fact("in-time", order)
    if "deadline" in job:
        world.timed(job["deadline"], atom("not", atom("in-time", order)))
    world.goal.append(atom("closed", order))
