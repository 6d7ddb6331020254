(define (domain hidden)
  (:requirements :typing :numeric-fluents)
  (:types
    robot tote place)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (tote-at ?t - tote ?p - place)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)
    (lane ?from ?to - place)
    (clear ?from ?to - place))
  (:functions
    (prior ?t - tote ?p - place) - number)
  (:action drive
    :parameters (?r - robot ?from ?to - place)
    :precondition (and (robot-at ?r ?from) (lane ?from ?to) (clear ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  (:action load
    :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (tote-at ?t ?p) (empty ?r))
    :effect (and (not (tote-at ?t ?p)) (not (empty ?r)) (carries ?r ?t)))
  (:action unload
    :parameters (?r - robot ?t - tote ?p - place)
    :precondition (and (robot-at ?r ?p) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?p))))
