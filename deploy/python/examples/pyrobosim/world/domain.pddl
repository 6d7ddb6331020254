(define (domain flat)
  (:requirements :typing)
  (:types robot item location)
  (:predicates
    (robot-at ?r - robot ?l - location)
    (on ?i - item ?l - location)
    (holding ?r - robot ?i - item)
    (hand-empty ?r - robot))

  (:action navigate
    :parameters (?r - robot ?from ?to - location)
    :precondition (robot-at ?r ?from)
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)))

  (:action pick
    :parameters (?r - robot ?i - item ?l - location)
    :precondition (and (robot-at ?r ?l) (on ?i ?l) (hand-empty ?r))
    :effect (and (not (on ?i ?l)) (not (hand-empty ?r)) (holding ?r ?i)))

  (:action place
    :parameters (?r - robot ?i - item ?l - location)
    :precondition (and (robot-at ?r ?l) (holding ?r ?i))
    :effect (and (not (holding ?r ?i)) (hand-empty ?r) (on ?i ?l))))
