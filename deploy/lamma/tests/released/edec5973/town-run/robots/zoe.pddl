(define (domain site)
  (:requirements
    :typing
    :durative-actions
    :fluents
    :negative-preconditions
    :equality
    :timed-initial-literals
    :preferences)
  (:types
    place robot target - object
    aerial ground - robot
    drone - aerial
    medic - ground)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (robot-free ?r - robot)
    (lane ?from ?to - place)
    (target-at ?x - target ?p - place)
    (can-survey ?r - robot)
    (surveyed ?x - target)
    (can-treat ?r - robot)
    (may-treat ?x - target)
    (treated ?x - target))
  (:functions
    (speed ?r - robot) - number
    (distance ?from ?to - place) - number)
  (:durative-action drive
    :parameters (?r - ground ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (at start (and (robot-at ?r ?from) (lane ?from ?to)))
    :effect (at end (and (not (robot-at ?r ?from)) (robot-at ?r ?to))))
  (:durative-action survey
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 10)
    :condition (at start (and (and (robot-free ?r) (can-survey ?r) (target-at ?x ?p)) (robot-at ?r ?p)))
    :effect (at end (and (not (robot-free ?r)) (robot-free ?r) (surveyed ?x))))
  (:durative-action treat
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 40)
    :condition (at start
      (and
        (and (robot-free ?r) (can-treat ?r) (target-at ?x ?p))
        (and (robot-at ?r ?p) (may-treat ?x))))
    :effect (at end (and (not (robot-free ?r)) (robot-free ?r) (treated ?x)))))
