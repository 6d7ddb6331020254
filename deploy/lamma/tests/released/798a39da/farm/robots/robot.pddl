; Generated from a site file. Once you edit this file, lamma no longer overwrites it. Checksum: 9bfab9e10986fc72
; What happens to a lost robot. It is not in domain.pddl, so that no planner uses it in a plan.
; If you change one of these declarations in domain.pddl, change it here too.
(define (domain site)
  (:requirements :typing :fluents :conditional-effects)
  (:types
    place robot target item - object
    aerial ground - robot
    drone - aerial
    washer - ground
    panel - target
    fuse - item)
  (:predicates
    (robot-at ?r - robot ?p - place)
    (item-at ?x - item ?p - place)
    (carries ?r - robot ?x - item))
  (:functions
    (carried-weight ?r - robot) - number)

  ; The simulator applies this action to a lost robot (see on_lost in world.toml).
  (:action drop-load
    :parameters (?r - robot)
    :effect (and
      (assign (carried-weight ?r) 0)
      (forall (?x - item ?p - place)
        (when (and (carries ?r ?x) (robot-at ?r ?p))
          (and (not (carries ?r ?x)) (item-at ?x ?p)))))))
