; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: 7a0ba2399768f4b8
; What the robots can do. Distances are in metres, and times are in seconds.
(define (domain site)
  (:requirements :typing :durative-actions :fluents :negative-preconditions :equality :timed-initial-literals :preferences)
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
    (speed ?r - robot)
    (distance ?from ?to - place))

  ; Move along one lane.
  (:durative-action drive
    :parameters (?r - ground ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and
      (at start (robot-at ?r ?from))
      (at start (lane ?from ?to)))
    :effect (and
      (at start (not (robot-at ?r ?from)))
      (at end (robot-at ?r ?to))))

  ; Move in a straight line to any other place.
  (:durative-action fly
    :parameters (?r - aerial ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (and
      (at start (robot-at ?r ?from))
      (at start (not (= ?from ?to))))
    :effect (and
      (at start (not (robot-at ?r ?from)))
      (at end (robot-at ?r ?to))))

  ; A robot works on ?x at its place.
  (:durative-action survey
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 10)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (robot-free ?r))
      (at start (can-survey ?r))
      (at start (target-at ?x ?p)))
    :effect (and
      (at start (not (robot-free ?r)))
      (at end (robot-free ?r))
      (at end (surveyed ?x))))

  ; A robot works on ?x at its place.
  (:durative-action treat
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 40)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (robot-free ?r))
      (at start (can-treat ?r))
      (at start (target-at ?x ?p))
      (over all (may-treat ?x)))
    :effect (and
      (at start (not (robot-free ?r)))
      (at end (robot-free ?r))
      (at end (treated ?x)))))
