; A sliding puzzle, where each arm pushes only some tiles. Every goal has to be undone for the others.
(define (domain tiles)
  (:requirements :typing)
  (:types arm tile cell)
  (:predicates (at ?t - tile ?c - cell) (gap ?c - cell) (beside ?from ?to - cell) (reaches ?a - arm ?t - tile))
  (:action push :parameters (?a - arm ?t - tile ?from ?to - cell)
    :precondition (and (reaches ?a ?t) (at ?t ?from) (gap ?to) (beside ?from ?to))
    :effect (and (at ?t ?to) (gap ?from) (not (at ?t ?from)) (not (gap ?to)))))
