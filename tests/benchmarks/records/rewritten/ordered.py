"""Order and windows. One action does all work, order is a static relation, and a window is two conditions."""

from itertools import permutations

from records.rewritten.problem import World, atom, job_object
from records.rules import Site

DOMAIN = """
  (:requirements :adl :durative-actions :fluents :timed-initial-literals)
  (:types agent node job)
  (:predicates
    (position ?a - agent ?n - node) (available ?a - agent) (capable ?a - agent ?j - job)
    (job-node ?j - job ?n - node) (precedes ?first ?second - job)
    (released ?j - job) (overdue ?j - job) (started ?j - job) (done ?j - job))
  (:functions (dist ?m ?n - node) (velocity ?a - agent) (processing-time ?j - job))

  (:durative-action goto
    :parameters (?a - agent ?m ?n - node)
    :duration (= ?duration (/ (dist ?m ?n) (velocity ?a)))
    :condition (and (at start (position ?a ?m)) (over all (available ?a)) (at start (not (= ?m ?n))))
    :effect (and (at start (not (position ?a ?m))) (at end (position ?a ?n))))

  (:durative-action process
    :parameters (?a - agent ?j - job ?n - node)
    :duration (= ?duration (processing-time ?j))
    :condition (and
      (at start (position ?a ?n)) (over all (position ?a ?n)) (at start (available ?a))
      (at start (capable ?a ?j)) (at start (job-node ?j ?n)) (at start (not (started ?j)))
      (at start (forall (?k - job) (imply (precedes ?k ?j) (done ?k))))
      (at start (released ?j)) (at end (not (overdue ?j))))
    :effect (and
      (at start (not (available ?a))) (at start (started ?j)) (at end (available ?a)) (at end (done ?j))))
"""


def encode(site: Site) -> World:
    world = World("work-orders", "agent", DOMAIN)
    world.objects["node"] += site.places
    for a, b in permutations(site.places, 2):
        world.value(site.length(a, b), "dist", a, b)
    for name, robot in site.robots.items():
        world.objects["agent"].append(name)
        world.fact("position", name, robot["at"])
        world.fact("available", name)
        world.value(robot["speed"], "velocity", name)
    for name, job in site.jobs.items():
        task = job_object(name)
        world.objects["job"].append(task)
        world.fact("job-node", task, job["at"])
        world.value(job["takes"], "processing-time", task)
        for able in site.with_skill(name.split()[0]):
            world.fact("capable", able, task)
        for other in job["after"]:
            world.fact("precedes", job_object(other), task)
        if "earliest" in job:
            world.timed(job["earliest"], atom("released", task))
        else:
            world.fact("released", task)
        if "deadline" in job:
            world.timed(job["deadline"], atom("overdue", task))
        world.goal.append(atom("done", task))
    return world
