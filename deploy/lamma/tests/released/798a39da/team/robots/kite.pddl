(define (domain site)
  (:requirements
    :typing
    :durative-actions
    :fluents
    :negative-preconditions
    :equality
    :conditional-effects)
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
    (speed ?r - robot) - number
    (distance ?from ?to - place) - number
    (charge ?r - robot) - number
    (drain ?r - robot) - number
    (recharge-time ?r - robot) - number
    (weight ?x - item) - number
    (payload ?r - robot) - number
    (carried-weight ?r - robot) - number)
  (:durative-action fly
    :parameters (?r - aerial ?from ?to - place)
    :duration (= ?duration (/ (distance ?from ?to) (speed ?r)))
    :condition (at start
      (and
        (robot-at ?r ?from)
        (not (= ?from ?to))
        (>= (charge ?r) (* (distance ?from ?to) (drain ?r)))))
    :effect (at end
      (and
        (not (robot-at ?r ?from))
        (robot-at ?r ?to)
        (decrease (charge ?r) (* (distance ?from ?to) (drain ?r))))))
  (:durative-action recharge
    :parameters (?r - aerial ?p - place)
    :duration (= ?duration (recharge-time ?r))
    :condition (at start (and (charger-free ?p) (robot-at ?r ?p)))
    :effect (at end (and (not (charger-free ?p)) (charger-free ?p) (assign (charge ?r) 100))))
  (:durative-action inspect
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 20)
    :condition (at start (and (and (can-inspect ?r) (target-at ?x ?p)) (robot-at ?r ?p)))
    :effect (at end (inspected ?x)))
  (:durative-action wash
    :parameters (?r - robot ?x - target ?p - place)
    :duration (= ?duration 60)
    :condition (at start (and (and (can-wash ?r) (target-at ?x ?p) (inspected ?x)) (robot-at ?r ?p)))
    :effect (at end (washed ?x)))
  (:durative-action pick-up
    :parameters (?r - robot ?x - item ?p - place)
    :duration (= ?duration 5)
    :condition (at start
      (and
        (and (item-at ?x ?p) (<= (+ (carried-weight ?r) (weight ?x)) (payload ?r)))
        (robot-at ?r ?p)))
    :effect (at end (and (not (item-at ?x ?p)) (increase (carried-weight ?r) (weight ?x)) (carries ?r ?x))))
  (:durative-action put-down
    :parameters (?r - robot ?x - item ?p - place)
    :duration (= ?duration 5)
    :condition (at start (and (carries ?r ?x) (robot-at ?r ?p)))
    :effect (at end (and (not (carries ?r ?x)) (decrease (carried-weight ?r) (weight ?x)) (item-at ?x ?p)))))
