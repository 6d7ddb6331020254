; Operations are objects. Each waits for the one before it and for an arm that suits it.
(define (domain cells)
  (:requirements :typing :durative-actions :numeric-fluents :negative-preconditions)
  (:types operation arm)
  (:predicates (busy ?a - arm) (begun ?o - operation) (finished ?o - operation)
               (follows ?o ?before - operation) (suits ?o - operation ?a - arm))
  (:functions (minutes ?o - operation ?a - arm))
  (:durative-action process
    :parameters (?before ?o - operation ?a - arm)
    :duration (= ?duration (minutes ?o ?a))
    :condition (and (at start (not (busy ?a))) (at start (not (begun ?o))) (at start (finished ?before))
                    (at start (follows ?o ?before)) (at start (suits ?o ?a)))
    :effect (and (at start (busy ?a)) (at start (begun ?o)) (at end (not (busy ?a))) (at end (finished ?o)))))
