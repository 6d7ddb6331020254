; What happens to a lost robot. It is not in domain.pddl, so that no planner uses it in a plan.
; If you change one of these declarations in domain.pddl, change it here too.
(define (domain warehouse)
  (:requirements :typing :conditional-effects)
  (:types
    robot tote bay)
  (:predicates
    (robot-at ?r - robot ?b - bay)
    (tote-at ?t - tote ?b - bay)
    (carries ?r - robot ?t - tote)
    (empty ?r - robot))

  ; No robot plans with this: it is `on_lost` in world.toml.
  (:action drop-load
    :parameters (?r - robot)
    :effect (forall (?t - tote ?b - bay)
              (when (and (carries ?r ?t) (robot-at ?r ?b))
                (and (not (carries ?r ?t)) (empty ?r) (tote-at ?t ?b))))))
