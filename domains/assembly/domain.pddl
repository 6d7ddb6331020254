; What all robots of the assembly line share. Each kind has its own actions in robots/.
; A cart brings a unit to an arm, the arm takes it over and assembles it, and a cart ships it.
; A bulky unit, once assembled, needs two lifters instead.
(define (domain assembly)
  (:requirements :typing :conditional-effects)
  (:types robot unit spot - object)
  (:predicates
    (robot-at ?r - robot ?s - spot)
    (unit-at ?u - unit ?s - spot)
    (holds ?r - robot ?u - unit)
    (empty ?r - robot))

  ; `on_lost`: what the robot holds is put down.
  (:action release
    :parameters (?r - robot)
    :effect (forall (?u - unit ?s - spot)
              (when (and (holds ?r ?u) (robot-at ?r ?s))
                (and (not (holds ?r ?u)) (empty ?r) (unit-at ?u ?s))))))
