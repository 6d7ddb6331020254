"""Crews, tools, stations, order and windows. Skills and tools are parameters, and work deletes a `todo` fact."""

from itertools import permutations

from greedy import Table

from records.rewritten.problem import World, atom, job_object
from records.rules import Site

DOMAIN = """
  (:requirements :adl :durative-actions :fluents :timed-initial-literals)
  (:types unit area ticket skill attachment)
  (:predicates
    (in ?u - unit ?a - area) (engaged ?u - unit) (knows ?u - unit ?s - skill)
    (fitted ?k - attachment ?u - unit) (stocked ?a - area ?k - attachment) (occupied ?a - area)
    (todo ?t - ticket) (locked ?t - ticket) (depends-on ?t ?other - ticket)
    (field-job ?t - ticket ?a - area) (bench-job ?t - ticket ?a - area) (team-job ?t - ticket ?a - area)
    (calls-for ?t - ticket ?s - skill) (helper-skill ?t - ticket ?s - skill) (suits ?k - attachment ?t - ticket))
  (:functions (gap ?a ?b - area) (pace ?u - unit) (swap-time ?k - attachment) (length ?t - ticket))

  (:durative-action relocate
    :parameters (?u - unit ?to ?from - area)
    :duration (= ?duration (/ (gap ?from ?to) (pace ?u)))
    :condition (and (at start (in ?u ?from)) (at start (not (engaged ?u))) (at start (not (= ?from ?to))))
    :effect (and (at start (not (in ?u ?from))) (at end (in ?u ?to))))

  (:durative-action swap
    :parameters (?u - unit ?a - area ?on ?off - attachment)
    :duration (= ?duration (swap-time ?on))
    :condition (and
      (over all (in ?u ?a)) (at start (not (engaged ?u)))
      (at start (stocked ?a ?on)) (at start (fitted ?off ?u)) (at start (not (= ?on ?off))))
    :effect (and
      (at start (engaged ?u)) (at end (not (engaged ?u))) (at end (not (fitted ?off ?u))) (at end (fitted ?on ?u))))

  (:durative-action work
    :parameters (?u - unit ?t - ticket ?s - skill ?k - attachment ?a - area)
    :duration (= ?duration (length ?t))
    :condition (and
      (over all (in ?u ?a)) (at start (not (engaged ?u))) (at start (field-job ?t ?a))
      (at start (calls-for ?t ?s)) (at start (knows ?u ?s)) (at start (suits ?k ?t)) (at start (fitted ?k ?u))
      (at start (todo ?t)) (over all (not (locked ?t)))
      (at start (forall (?o - ticket) (or (not (depends-on ?t ?o)) (not (todo ?o))))))
    :effect (and (at start (engaged ?u)) (at end (not (engaged ?u))) (at end (not (todo ?t)))))

  (:durative-action work-at-bench
    :parameters (?u - unit ?t - ticket ?s - skill ?a - area)
    :duration (= ?duration (length ?t))
    :condition (and
      (over all (in ?u ?a)) (at start (not (engaged ?u))) (at start (bench-job ?t ?a)) (at start (not (occupied ?a)))
      (at start (calls-for ?t ?s)) (at start (knows ?u ?s))
      (at start (todo ?t)) (over all (not (locked ?t)))
      (at start (forall (?o - ticket) (or (not (depends-on ?t ?o)) (not (todo ?o))))))
    :effect (and
      (at start (engaged ?u)) (at start (occupied ?a))
      (at end (not (engaged ?u))) (at end (not (occupied ?a))) (at end (not (todo ?t)))))

  (:durative-action work-with-helper
    :parameters (?u - unit ?s - skill ?h - unit ?hs - skill ?t - ticket ?a - area)
    :duration (= ?duration (length ?t))
    :condition (and
      (over all (in ?u ?a)) (at start (not (engaged ?u))) (over all (in ?h ?a)) (at start (not (engaged ?h)))
      (at start (not (= ?u ?h))) (at start (team-job ?t ?a))
      (at start (calls-for ?t ?s)) (at start (knows ?u ?s)) (at start (helper-skill ?t ?hs)) (at start (knows ?h ?hs))
      (at start (todo ?t)) (over all (not (locked ?t)))
      (at start (forall (?o - ticket) (or (not (depends-on ?t ?o)) (not (todo ?o))))))
    :effect (and
      (at start (engaged ?u)) (at start (engaged ?h))
      (at end (not (engaged ?u))) (at end (not (engaged ?h))) (at end (not (todo ?t)))))
"""


def encode(site: Site) -> World:
    world = World("service-desk", "unit", DOMAIN)
    world.objects["area"] += site.places
    world.objects["skill"] += ["inspect", "wash", "repair", "test"]
    world.objects["attachment"] += ["bare", *site.tools]
    for a, b in permutations(site.places, 2):
        world.value(site.length(a, b), "gap", a, b)
    for name, rack in site.tools.items():
        world.fact("stocked", rack["at"], name)
        world.value(rack["takes"], "swap-time", name)
    for name, job in site.jobs.items():
        add_ticket(world, name, job)
    for name, robot in site.robots.items():
        world.objects["unit"].append(name)
        world.fact("in", name, robot["at"])
        world.fact("fitted", "bare", name)
        world.value(robot["speed"], "pace", name)
        for skill in robot["skills"]:
            world.fact("knows", name, skill)
        world.goal.append(atom("in", name, robot["end"]))
    return world


def add_ticket(world: World, name: str, job: Table) -> None:
    ticket = job_object(name)
    crew = job.get("crew", [name.split()[0]])
    world.objects["ticket"].append(ticket)
    world.fact("todo", ticket)
    world.fact("calls-for", ticket, crew[0])
    world.value(job["takes"], "length", ticket)
    if "crew" in job:
        world.fact("team-job", ticket, job["at"])
        world.fact("helper-skill", ticket, crew[1])
    elif "stations" in job:
        for station in job["stations"]:
            world.fact("bench-job", ticket, station)
    else:
        world.fact("field-job", ticket, job["at"])
        for tool in [job["tool"]] if "tool" in job else world.objects["attachment"]:
            world.fact("suits", tool, ticket)
    for other in job["after"]:
        world.fact("depends-on", ticket, job_object(other))
    if "earliest" in job:
        world.fact("locked", ticket)
        world.timed(job["earliest"], atom("not", atom("locked", ticket)))
    if "deadline" in job:
        world.timed(job["deadline"], atom("locked", ticket))
    world.goal.append(atom("not", atom("todo", ticket)))
