; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: f3191308bab9f5f5
; What the robots can do. Distances are in metres, and times are in seconds.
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
    (speed ?r - robot)
    (distance ?from ?to - place)
    (water-time ?x - target))

  ; Move in a straight line to any other place.
  (:durative-action drive
    :parameters (?r - ground ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and
      (at start (robot-at ?r ?from))
      (at start (not (= ?from ?to))))
    :effect (and
      (at start (not (robot-at ?r ?from)))
      (at end (robot-at ?r ?to))))

  ; A robot works on ?x at its place.
  (:durative-action sweep
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 30)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (robot-free ?r))
      (at start (can-sweep ?r))
      (at start (target-at ?x ?p)))
    :effect (and
      (at start (not (robot-free ?r)))
      (at end (robot-free ?r))
      (at end (sweeped ?x))))

  ; A robot works on ?x at its place.
  (:durative-action water
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration (water-time ?x))
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (robot-free ?r))
      (at start (can-water ?r))
      (at start (target-at ?x ?p))
      (at start (to-water ?x)))
    :effect (and
      (at start (not (robot-free ?r)))
      (at end (robot-free ?r))
      (at end (watered ?x)))))
