"""Crews and order. Jobs are objects, a parameter names the predecessor, and a table gives the travel times."""

from itertools import permutations

from records.rewritten.problem import World, atom, job_object
from records.rules import Site

DOMAIN = """
  (:requirements :typing :durative-actions :fluents :negative-preconditions :equality)
  (:types worker location task trade)
  (:predicates
    (present ?l - location ?w - worker) (busy ?w - worker) (qualified ?s - trade ?w - worker)
    (site-of ?l - location ?t - task) (follows ?t ?previous - task) (complete ?t - task)
    (solo ?t - task ?s - trade) (lead-trade ?t - task ?s - trade) (mate-trade ?t - task ?s - trade))
  (:functions (travel-time ?w - worker ?a ?b - location) (effort ?t - task))

  (:durative-action walk
    :parameters (?a ?b - location ?w - worker)
    :duration (= ?duration (travel-time ?w ?a ?b))
    :condition (and (at start (present ?a ?w)) (at start (not (busy ?w))) (at start (not (= ?a ?b))))
    :effect (and (at start (not (present ?a ?w))) (at end (present ?b ?w))))

  (:durative-action work-alone
    :parameters (?t ?previous - task ?w - worker ?s - trade ?l - location)
    :duration (= ?duration (effort ?t))
    :condition (and
      (at start (present ?l ?w)) (at start (not (busy ?w)))
      (at start (site-of ?l ?t)) (at start (solo ?t ?s)) (at start (qualified ?s ?w))
      (at start (follows ?t ?previous)) (at start (complete ?previous)) (at start (not (complete ?t))))
    :effect (and (at start (busy ?w)) (at end (not (busy ?w))) (at end (complete ?t))))

  (:durative-action work-together
    :parameters (?t ?previous - task ?lead ?mate - worker ?s1 ?s2 - trade ?l - location)
    :duration (= ?duration (effort ?t))
    :condition (and
      (at start (present ?l ?lead)) (at start (not (busy ?lead)))
      (at start (present ?l ?mate)) (at start (not (busy ?mate)))
      (at start (not (= ?lead ?mate))) (at start (site-of ?l ?t))
      (at start (lead-trade ?t ?s1)) (at start (qualified ?s1 ?lead))
      (at start (mate-trade ?t ?s2)) (at start (qualified ?s2 ?mate))
      (at start (follows ?t ?previous)) (at start (complete ?previous)) (at start (not (complete ?t))))
    :effect (and
      (at start (busy ?lead)) (at start (busy ?mate))
      (at end (not (busy ?lead))) (at end (not (busy ?mate))) (at end (complete ?t))))
"""


def encode(site: Site) -> World:
    world = World("maintenance", "worker", DOMAIN)
    world.objects["location"] += site.places
    world.objects["trade"] += ["inspect", "wash", "repair"]
    # The predecessor of the jobs that have none.
    world.objects["task"].append("kick-off")
    world.fact("complete", "kick-off")
    for name, job in site.jobs.items():
        task = job_object(name)
        (previous,) = job["after"] or ["kick-off"]
        world.objects["task"].append(task)
        world.fact("site-of", job["at"], task)
        world.fact("follows", task, job_object(previous))
        world.value(job["takes"], "effort", task)
        if "crew" in job:
            world.fact("lead-trade", task, job["crew"][0])
            world.fact("mate-trade", task, job["crew"][1])
        else:
            world.fact("solo", task, name.split()[0])
        world.goal.append(atom("complete", task))
    for name, robot in site.robots.items():
        world.objects["worker"].append(name)
        world.fact("present", robot["at"], name)
        for skill in robot["skills"]:
            world.fact("qualified", skill, name)
        for a, b in permutations(site.places, 2):
            world.value(round(site.length(a, b) / robot["speed"], 3), "travel-time", name, a, b)
        world.goal.append(atom("present", robot["end"], name))
    return world
