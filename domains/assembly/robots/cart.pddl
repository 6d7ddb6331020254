; A cart carries one unit, as long as that fits on it.
(define (domain assembly)
  (:requirements :typing)
  (:types robot unit spot - object cart - robot)
  (:predicates
    (robot-at ?r - robot ?s - spot) (unit-at ?u - unit ?s - spot) (holds ?r - robot ?u - unit) (empty ?r - robot)
    (next ?from ?to - spot)
    (dock ?s - spot)
    (portable ?u - unit)             ; fits on a cart
    (assembled ?u - unit)
    (shipped ?u - unit))

  (:action drive
    :parameters (?c - cart ?from ?to - spot)
    :precondition (and (robot-at ?c ?from) (next ?from ?to))
    :effect (and (not (robot-at ?c ?from)) (robot-at ?c ?to)))

  (:action load
    :parameters (?c - cart ?u - unit ?s - spot)
    :precondition (and (robot-at ?c ?s) (unit-at ?u ?s) (empty ?c) (portable ?u))
    :effect (and (not (unit-at ?u ?s)) (not (empty ?c)) (holds ?c ?u)))

  (:action unload
    :parameters (?c - cart ?u - unit ?s - spot)
    :precondition (and (robot-at ?c ?s) (holds ?c ?u))
    :effect (and (not (holds ?c ?u)) (empty ?c) (unit-at ?u ?s)))

  (:action ship
    :parameters (?c - cart ?u - unit ?s - spot)
    :precondition (and (robot-at ?c ?s) (dock ?s) (holds ?c ?u) (assembled ?u))
    :effect (and (not (holds ?c ?u)) (empty ?c) (shipped ?u))))
