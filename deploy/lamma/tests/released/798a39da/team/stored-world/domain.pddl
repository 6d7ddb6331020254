; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: b7403f8e88bada69
; What the robots can do. Distances are in metres, and times are in seconds.
(define (domain site)
  (:requirements :typing :durative-actions :fluents :negative-preconditions :equality)
  (:types
    place robot target item - object
    aerial ground - robot
    drone - aerial
    washer - ground
    panel - target
    fuse - item)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (lane ?from ?to - place)
    (charger-free ?p - place)
    (target-at ?x - target ?p - place)
    (can-inspect ?r - robot)
    (inspected ?x - target)
    (can-wash ?r - robot)
    (washed ?x - target)
    (item-at ?x - item ?p - place)
    (carries ?r - robot ?x - item))
  (:functions
    (speed ?r - robot)
    (distance ?from ?to - place)
    (charge ?r - robot)
    (drain ?r - robot)
    (recharge-time ?r - robot)
    (weight ?x - item)
    (payload ?r - robot)
    (carried-weight ?r - robot))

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
      (at start (not (= ?from ?to)))
      (at start (>= (charge ?r) (* (distance ?from ?to) (drain ?r)))))
    :effect (and
      (at start (not (robot-at ?r ?from)))
      (at end (robot-at ?r ?to))
      (at end (decrease (charge ?r) (* (distance ?from ?to) (drain ?r))))))

  ; The charge is a percentage, and the drain is per metre. A charger serves one robot at a time.
  (:durative-action recharge
    :parameters (?r - aerial ?p - place)
    :duration (= ?duration (recharge-time ?r))
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (charger-free ?p)))
    :effect (and
      (at start (not (charger-free ?p)))
      (at end (charger-free ?p))
      (at end (assign (charge ?r) 100))))

  ; A robot works on ?x at its place.
  (:durative-action inspect
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 20)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (can-inspect ?r))
      (at start (target-at ?x ?p)))
    :effect (and
      (at end (inspected ?x))))

  ; A robot works on ?x at its place.
  (:durative-action wash
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 60)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (can-wash ?r))
      (at start (target-at ?x ?p))
      (at start (inspected ?x)))
    :effect (and
      (at end (washed ?x))))

  ; A robot can carry several items, up to its payload.
  (:durative-action pick-up
    :parameters (?r - robot ?x - item ?p - place)
    :duration (= ?duration 5)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (item-at ?x ?p))
      (at start (<= (+ (carried-weight ?r) (weight ?x)) (payload ?r))))
    :effect (and
      (at start (not (item-at ?x ?p)))
      (at start (increase (carried-weight ?r) (weight ?x)))
      (at end (carries ?r ?x))))

  ; Unload one item.
  (:durative-action put-down
    :parameters (?r - robot ?x - item ?p - place)
    :duration (= ?duration 5)
    :condition (and
      (over all (robot-at ?r ?p))
      (at start (carries ?r ?x)))
    :effect (and
      (at start (not (carries ?r ?x)))
      (at end (decrease (carried-weight ?r) (weight ?x)))
      (at end (item-at ?x ?p)))))
