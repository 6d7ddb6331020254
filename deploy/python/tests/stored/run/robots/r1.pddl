(define (domain yard)
  (:requirements :typing :durative-actions :fluents :timed-initial-literals)
  (:types
    cart box place)
  (:predicates
    (at ?r - cart ?p - place)
    (road ?a ?b - place)
    (stored ?p - place ?b - box)
    (loaded ?r - cart ?b - box)
    (unladen ?r - cart)
    (socket ?p - place)
    (released ?b - box))
  (:functions
    (charge ?r - cart) - number)
  (:durative-action move
    :parameters (?r - cart ?a ?b - place)
    :duration (= ?duration 2)
    :condition (at start (and (at ?r ?a) (road ?a ?b) (>= (charge ?r) 2)))
    :effect (at end (and (not (at ?r ?a)) (at ?r ?b) (decrease (charge ?r) 2))))
  (:durative-action lift
    :parameters (?r - cart ?b - box ?p - place)
    :duration (= ?duration 1)
    :condition (at start (and (and (stored ?p ?b) (unladen ?r) (released ?b)) (at ?r ?p)))
    :effect (at end (and (not (stored ?p ?b)) (not (unladen ?r)) (loaded ?r ?b))))
  (:durative-action lower
    :parameters (?r - cart ?b - box ?p - place)
    :duration (= ?duration 1)
    :condition (at start (and (loaded ?r ?b) (at ?r ?p)))
    :effect (at end (and (not (loaded ?r ?b)) (unladen ?r) (stored ?p ?b))))
  (:durative-action refill
    :parameters (?r - cart ?p - place)
    :duration (= ?duration 3)
    :condition (at start (and (socket ?p) (at ?r ?p)))
    :effect (at end (assign (charge ?r) 40))))
