(define (domain rounds)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot place)
  (:predicates (robot-at ?r - robot ?p - place) (inspected ?p - place))
  (:functions (distance ?from ?to - place))
  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (distance ?from ?to))
    :condition (at start (robot-at ?r ?from))
    :effect (and (at start (not (robot-at ?r ?from))) (at end (robot-at ?r ?to))))
  (:action inspect
    :parameters (?r - robot ?p - place)
    :precondition (robot-at ?r ?p)
    :effect (inspected ?p)))
