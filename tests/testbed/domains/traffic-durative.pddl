; `drive` of the shipped traffic world as a durative action: a robot holds both places meanwhile.
(define (domain traffic)
  (:requirements :typing :durative-actions)
  (:types robot place)
  (:predicates (robot-at ?r - robot ?p - place) (lane ?from ?to - place) (free ?p - place))
  (:durative-action drive :parameters (?r - robot ?from ?to - place) :duration (= ?duration 2)
    :condition (and (at start (robot-at ?r ?from)) (at start (lane ?from ?to)) (at start (free ?to)))
    :effect (and (at start (not (robot-at ?r ?from))) (at start (not (free ?to)))
                 (at end (robot-at ?r ?to)) (at end (free ?from)))))
