(define (domain site)
  (:requirements :typing :durative-actions :fluents :negative-preconditions :equality :preferences)
  (:types
    place robot target - object
    ground - robot
    gardener sprinkler - ground)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (robot-free ?r - robot)
    (target-at ?x - target ?p - place)
    (can-sweep ?r - robot)
    (sweeped ?x - target)
    (can-water ?r - robot)
    (to-water ?x - target)
    (watered ?x - target))
  (:functions
    (speed ?r - robot) - number
    (distance ?from ?to - place) - number
    (water-time ?x - target) - number)
  (:durative-action drive
    :parameters (?r - ground ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (at start (and (robot-at ?r ?from) (not (= ?from ?to))))
    :effect (at end (and (not (robot-at ?r ?from)) (robot-at ?r ?to))))
  (:durative-action sweep
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 30)
    :condition (at start (and (and (robot-free ?r) (can-sweep ?r) (target-at ?x ?p)) (robot-at ?r ?p)))
    :effect (at end (and (not (robot-free ?r)) (robot-free ?r) (sweeped ?x))))
  (:durative-action water
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration (water-time ?x))
    :condition (at start
      (and (and (robot-free ?r) (can-water ?r) (target-at ?x ?p) (to-water ?x)) (robot-at ?r ?p)))
    :effect (at end (and (not (robot-free ?r)) (robot-free ?r) (watered ?x)))))
