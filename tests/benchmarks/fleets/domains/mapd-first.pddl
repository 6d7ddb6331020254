(define (domain grid)
  (:requirements :typing)
  (:types robot cell tote)
  (:predicates (robot-at ?r - robot ?c - cell) (next ?from ?to - cell) (free ?c - cell)
               (tote-at ?t - tote ?c - cell) (carries ?r - robot ?t - tote) (empty ?r - robot))
  (:action drive
    :parameters (?r - robot ?from ?to - cell)
    :precondition (and (robot-at ?r ?from) (next ?from ?to) (free ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to) (not (free ?to)) (free ?from)))
  (:action load
    :parameters (?r - robot ?t - tote ?c - cell)
    :precondition (and (robot-at ?r ?c) (tote-at ?t ?c) (empty ?r))
    :effect (and (not (tote-at ?t ?c)) (not (empty ?r)) (carries ?r ?t)))
  (:action unload
    :parameters (?r - robot ?t - tote ?c - cell)
    :precondition (and (robot-at ?r ?c) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?c))))
