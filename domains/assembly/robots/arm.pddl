; An arm stays at its station and assembles what is brought to it.
(define (domain assembly)
  (:requirements :typing :conditional-effects)
  (:types robot unit spot - object arm - robot)
  (:predicates
    (robot-at ?r - robot ?s - spot) (unit-at ?u - unit ?s - spot) (holds ?r - robot ?u - unit) (empty ?r - robot)
    (bulky ?u - unit)                ; too large for a cart once it is assembled
    (portable ?u - unit)
    (assembled ?u - unit))

  (:action grip
    :parameters (?a - arm ?u - unit ?s - spot)
    :precondition (and (robot-at ?a ?s) (unit-at ?u ?s) (empty ?a))
    :effect (and (not (unit-at ?u ?s)) (not (empty ?a)) (holds ?a ?u)))

  (:action assemble
    :parameters (?a - arm ?u - unit)
    :precondition (holds ?a ?u)
    :effect (and (assembled ?u) (when (bulky ?u) (not (portable ?u)))))

  (:action put-down
    :parameters (?a - arm ?u - unit ?s - spot)
    :precondition (and (robot-at ?a ?s) (holds ?a ?u))
    :effect (and (not (holds ?a ?u)) (empty ?a) (unit-at ?u ?s))))
