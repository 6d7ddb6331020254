(define (domain site)
  (:requirements :typing :durative-actions :numeric-fluents)
  (:types robot place box)
  (:predicates
    (charger ?p - place)
    (free ?p - place)
    (box-at ?b - box ?p - place)
    (carries ?r - robot ?b - box)
    (empty ?r - robot)
    (robot-at ?r - robot ?p - place)
    (lane ?from ?to - place))
  (:functions
    (charge ?r - robot)
    (travel-time ?from ?to - place))

  (:action load
    :parameters (?r - robot ?b - box ?p - place)
    :precondition (and (robot-at ?r ?p) (box-at ?b ?p) (empty ?r))
    :effect (and (not (box-at ?b ?p)) (not (empty ?r)) (carries ?r ?b)))

  (:action unload
    :parameters (?r - robot ?b - box ?p - place)
    :precondition (and (robot-at ?r ?p) (carries ?r ?b))
    :effect (and (not (carries ?r ?b)) (empty ?r) (box-at ?b ?p)))

  (:durative-action recharge
    :parameters (?r - robot ?p - place)
    :duration (= ?duration 15)
    :condition (and (at start (charger ?p)) (over all (robot-at ?r ?p)))
    :effect (at end (assign (charge ?r) 100)))

  (:durative-action drive
    :parameters (?r - robot ?from ?to - place)
    :duration (= ?duration (travel-time ?from ?to))
    :condition (and (at start (robot-at ?r ?from)) (at start (lane ?from ?to))
                    (at start (>= (charge ?r) (travel-time ?from ?to)))
                    (at start (free ?to)))
    :effect (and (at start (not (robot-at ?r ?from))) (at end (robot-at ?r ?to))
                 (at end (decrease (charge ?r) (travel-time ?from ?to)))
                 (at start (not (free ?to))) (at end (free ?from))))
)
