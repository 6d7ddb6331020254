; A crossing takes along whatever is on board, so it moves a van only under a condition.
(define (domain ferry)
  (:requirements :typing :conditional-effects)
  (:types robot van port)
  (:predicates (robot-at ?r - robot ?p - port) (van-at ?v - van ?p - port) (aboard ?v - van ?r - robot))
  (:action cross
    :parameters (?r - robot ?from ?to - port)
    :precondition (robot-at ?r ?from)
    :effect (and (not (robot-at ?r ?from)) (robot-at ?r ?to)
                 (forall (?v - van) (when (aboard ?v ?r) (and (not (van-at ?v ?from)) (van-at ?v ?to))))))
  (:action board
    :parameters (?r - robot ?v - van ?p - port)
    :precondition (and (robot-at ?r ?p) (van-at ?v ?p))
    :effect (aboard ?v ?r)))
