; Two lifters together move a bulky unit. `drive` and `ship` are defined differently here than for a cart.
(define (domain assembly)
  (:requirements :typing :equality :negative-preconditions)
  (:types robot unit spot - object lifter - robot)
  (:predicates
    (robot-at ?r - robot ?s - spot) (unit-at ?u - unit ?s - spot)
    (next ?from ?to - spot) (dock ?s - spot) (bulky ?u - unit) (assembled ?u - unit) (shipped ?u - unit))

  (:action drive
    :parameters (?l - lifter ?from ?to - spot)
    :precondition (and (robot-at ?l ?from) (next ?from ?to))
    :effect (and (not (robot-at ?l ?from)) (robot-at ?l ?to)))

  (:action carry-together
    :parameters (?l ?mate - lifter ?u - unit ?from ?to - spot)
    :precondition (and (not (= ?l ?mate)) (robot-at ?l ?from) (robot-at ?mate ?from) (unit-at ?u ?from)
                       (next ?from ?to) (bulky ?u) (assembled ?u))
    :effect (and (not (robot-at ?l ?from)) (not (robot-at ?mate ?from)) (not (unit-at ?u ?from))
                 (robot-at ?l ?to) (robot-at ?mate ?to) (unit-at ?u ?to)))

  (:action ship
    :parameters (?l - lifter ?u - unit ?s - spot)
    :precondition (and (robot-at ?l ?s) (dock ?s) (unit-at ?u ?s) (bulky ?u) (assembled ?u))
    :effect (and (not (unit-at ?u ?s)) (shipped ?u))))
