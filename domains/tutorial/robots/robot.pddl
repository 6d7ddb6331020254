(define (domain site)
  (:requirements :typing :conditional-effects)
  (:types robot place box)
  (:predicates (free ?p - place) (box-at ?b - box ?p - place) (carries ?r - robot ?b - box)
               (empty ?r - robot) (robot-at ?r - robot ?p - place))
  (:action clear-away
    :parameters (?r - robot)
    :effect (and
      (forall (?b - box ?p - place)
        (when (and (carries ?r ?b) (robot-at ?r ?p))
          (and (not (carries ?r ?b)) (empty ?r) (box-at ?b ?p))))
      (forall (?p - place)
        (when (robot-at ?r ?p) (and (not (robot-at ?r ?p)) (free ?p)))))))
