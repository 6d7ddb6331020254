(define (domain grid)
  (:requirements :typing)
  (:types robot cell)
  (:predicates (robot-at ?r - robot ?c - cell) (next ?from ?to - cell) (free ?c - cell))
  (:action drive
    :parameters (?r - robot ?from ?to - cell)
    :precondition (and (robot-at ?r ?from) (next ?from ?to) (free ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to) (not (free ?to)) (free ?from))))
