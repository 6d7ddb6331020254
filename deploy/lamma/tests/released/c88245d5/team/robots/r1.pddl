(define (domain watch)
  (:requirements :typing :negative-preconditions)
  (:types
    robot place meter)
  (:predicates
    (at ?r - robot ?p - place)
    (way ?a ?b - place)
    (taken ?p - place)
    (bay ?r - robot ?p - place)
    (hangs ?m - meter ?p - place)
    (inspected ?m - meter))
  (:action drive
    :parameters (?r - robot ?a ?b - place)
    :precondition (and (at ?r ?a) (way ?a ?b) (not (taken ?b)))
    :effect (and (not (at ?r ?a)) (at ?r ?b) (not (taken ?a)) (taken ?b)))
  (:action inspect
    :parameters (?r - robot ?m - meter ?p - place)
    :precondition (and (at ?r ?p) (hangs ?m ?p))
    :effect (inspected ?m)))
