(define (domain warehouse)
  (:requirements :typing :negative-preconditions :disjunctive-preconditions :conditional-effects)
  (:types
    robot tote bay)
  (:predicates
    (robot-at ?r - robot ?b - bay)
    (tote-at ?t - tote ?b - bay)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot)
    (next ?from ?to - bay)
    (strong ?r - robot)
    (heavy ?t - tote))
  (:action drive
    :parameters (?r - robot ?from ?to - bay)
    :precondition (and (robot-at ?r ?from) (next ?from ?to))
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))
  (:action load
    :parameters (?r - robot ?t - tote ?b - bay)
    :precondition (and (robot-at ?r ?b) (tote-at ?t ?b) (empty ?r) (or (strong ?r) (not (heavy ?t))))
    :effect (and (not (tote-at ?t ?b)) (not (empty ?r)) (carries ?r ?t)))
  (:action unload
    :parameters (?r - robot ?t - tote ?b - bay)
    :precondition (and (robot-at ?r ?b) (carries ?r ?t))
    :effect (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?b))))
